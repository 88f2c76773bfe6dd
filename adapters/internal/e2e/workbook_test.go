package e2e

import (
	"fmt"
	"testing"

	"github.com/motcua/motcua/adapters/internal/browsertest"
)

// An empty folder becomes a province with 12 wards and a land office, and a ward's administrator gets a password.
func TestUploadingDistrictAndStaffSheetsCreatesWardsAndInvitationsForTheirAdministrators(t *testing.T) {
	b := setUpProvince(t)

	wards := "Code,Title,Level,land_office\n900,Văn phòng đăng ký đất đai,province\n"
	staff := "Code,Login,Name,Unit,Roles\n900,binh,Đỗ Bình,Chi nhánh,officer\n"
	for n := 1; n <= 12; n++ {
		wards += fmt.Sprintf("%[1]d,Xã Mẫu %[1]d,,900: Chi nhánh\n", n)
		staff += fmt.Sprintf("%[1]d,anh%[1]d,Lê Anh,Ủy ban nhân dân,administrator\n", n)
	}
	b.uploadSheets(wards, staff+"7,lan,Hồ Lan,Phòng Lạ,officer\n")
	b.Expect("Chưa nạp dòng nào", "can-bo.csv, dòng 15: tài khoản “lan”", "Thêm các xã, phường")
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

// Nobody writes YAML, and nobody has to bind a role.
func TestANewProvinceRegistersABirth(t *testing.T) {
	p := setUpProvince(t)
	p.uploadSheets("Code,Title\n4,Xã Bình An\n", `Code,Login,Name,Unit,Roles
4,anh,Đỗ Đức Anh,Ủy ban nhân dân,Lãnh đạo
4,em,Đỗ Thị Em,Trung tâm Phục vụ hành chính công,Bộ phận Một cửa
4,kim,Đỗ Thị Kim,Văn phòng HĐND và UBND,"Lãnh đạo phòng, Văn thư"
4,minh,Đỗ Văn Minh,Văn phòng HĐND và UBND,Công chức chuyên môn
`)
	p.Submit("Hoặc bắt đầu với các thủ tục có sẵn")
	p.inspectInBothLanguages("shipped-offer")
	p.Submit("Áp dụng 27 thủ tục")
	p.inspectInBothLanguages("shipped-adoption")
	p.Submit("Xác nhận")
	p.Expect("Đã ghi cho 1 địa phương")
	p.Open(p.site + "/admin")
	p.Expect("1 cơ quan trong tỉnh, 27 thủ tục")
	p.inspectInBothLanguages("province-administration")

	p.Submit("Xã Bình An")
	p.Submit("In phiếu mời")
	p.Submit("In 4 phiếu mời")
	desk := browsertest.Start(t)
	signIn := func(name string) {
		slip := fmt.Sprintf(`[...document.querySelectorAll(".invitation")].find((s) => s.innerText.includes(%q))`, name)
		desk.Open(p.Eval(slip + `.querySelector(".code code").innerText`))
		choosePassword(t, desk)
	}

	signIn("Đỗ Thị Em")
	site := desk.Eval("location.origin")
	desk.Open(site + "/reception?procedure=birth-registration")
	desk.Type("Họ tên người đi đăng ký", "Trần Thị Nở")
	desk.Type("Họ tên trẻ", "Trần Bảo An")
	desk.Eval(`document.querySelector("fieldset [type=checkbox]").click()`) // the declaration is on paper
	desk.Submit("Tiếp nhận, in")
	address := site + casePath(desk)

	signIn("Đỗ Văn Minh")
	desk.Open(address + "?do=submit")
	desk.Type("Số định danh cá nhân", "001226000001")
	desk.Submit("Xác nhận")
	for _, turn := range [][2]string{{"Đỗ Đức Anh", "Ký"}, {"Đỗ Thị Kim", "Đã đóng dấu"}} {
		signIn(turn[0])
		desk.Open(address)
		desk.Submit(turn[1])
	}
	desk.Open(address)
	desk.Expect("Trần Bảo An", "Trả giấy khai sinh")
}

// inspectInBothLanguages inspects the current page in English and then in Vietnamese, and leaves it in Vietnamese.
func (p *provinceStory) inspectInBothLanguages(name string) {
	for _, lang := range []string{"en", "vi"} {
		p.Open(p.Eval(fmt.Sprintf(`((to) => (to.searchParams.set("lang", %q), to.href))(new URL(location))`, lang)))
		p.Inspect(name + "-" + lang)
	}
}
