package e2e

import (
	"fmt"
	"testing"

	"github.com/motcua/motcua/adapters/browsertest"
)

// An empty folder becomes a province with 12 wards and a land office, and a ward's administrator gets a password.
func TestAWorkbookSetsUpAProvince(t *testing.T) {
	b := setUpProvince(t)

	wards := "Code,Title,Level,land_office\n900,Văn phòng đăng ký đất đai,province\n"
	staff := "Code,Login,Name,Unit,Roles\n900,binh,Đỗ Bình,Chi nhánh,officer\n"
	for n := 1; n <= 12; n++ {
		wards += fmt.Sprintf("%[1]d,Xã Mẫu %[1]d,,900: Chi nhánh\n", n)
		staff += fmt.Sprintf("%[1]d,anh%[1]d,Lê Anh,Ủy ban nhân dân,administrator\n", n)
	}
	b.uploadSheets(wards, staff+"7,lan,Hồ Lan,Phòng Lạ,officer\n")
	b.Expect("Chưa nạp dòng nào", "can-bo.csv, dòng 15: tài khoản «lan»", "Thêm các xã, phường")
	b.Inspect("members-refused")
	b.uploadSheets(wards, staff)
	b.Expect("13 cơ quan trong tỉnh", "Tại 12 cơ quan", "Văn phòng đăng ký đất đai")
	b.Inspect("members")

	b.Submit("In phiếu mời các quản trị viên")
	ward := browsertest.Start(t)
	ward.Open(b.Eval(`document.querySelectorAll(".invitation .code code")[11].innerText`))
	choosePassword(t, ward)
	ward.Expect("Lê Anh", "Phòng Kinh tế")
	b.Open(b.site + "/admin/members")
	b.Expect("Tại 11 cơ quan")
}
