package e2e

import (
	"io"
	"net/http"
	"path"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/motcua/motcua/adapters/internal/browsertest"
)

// wardSheet is the staff as a ward keeps it: with a title, headings, merged cells, an empty row and namesakes.
const wardSheet = `DANH SÁCH CÁN BỘ, CÔNG CHỨC			
STT	Họ và tên	Chức vụ	Đơn vị
1	NGUYỄN ĐỨC ANH	Chủ tịch	Lãnh đạo UBND

2	Lê Thu Hà	Chuyên viên	Một cửa
3	Mai Thị Lan	Văn thư	
4	Phạm Quốc Huy	Trưởng phòng	Phòng Kinh tế
5	Lê Thu Hà	Chuyên viên	
6	Hồ Minh Tâm	Tư pháp - hộ tịch	
`

// wardStory holds the state of a test that plays through a ward's first week. The administrator uses a browser on the
// server's machine, and all other officers share a second browser.
type wardStory struct {
	*testing.T
	started     map[string]string
	admin, desk *browsertest.Browser
	invitations map[string]string // by login
	paperwork   string            // the URL path of a case that stays open
}

// JavaScript is disabled throughout.
func TestWardCanBeSetUpAndOperatedEntirelyInBrowser(t *testing.T) {
	t.Setenv(envClockShift, clockShift.String())
	w := &wardStory{T: t, admin: browsertest.Start(t), started: startServer(t, "--https", "127.0.0.1:0"), invitations: map[string]string{}}
	w.admin.Scripts(false)
	for i, step := range []func(){
		w.start, w.enterStaff, w.chooseProcedures, w.inviteEverybody, w.reachItFromAnotherDesk, w.writeOwnProcedure, w.workOnFirstCase,
		w.colleagueJoins, w.colleagueLeaves, w.forgetPassword, w.closeForStorm, w.enterNextYear, w.changeLimit,
	} {
		t.Log("step", i+1)
		step()
	}
}

func (w *wardStory) start() {
	w.admin.Open(w.started["url"])
	w.admin.Expect("Chưa thiết lập", "liên kết thiết lập")
	w.admin.Open(w.started["setup_url"])
	w.admin.Type("Tên in trên giấy hẹn", "Phường An Hòa")
}

func (w *wardStory) enterStaff() {
	w.admin.Type("Dán từ bảng tính", wardSheet)
	w.admin.Submit("Thêm vào danh sách")
	w.admin.Expect("Ai là Chủ tịch?", "Lê Thu Hà: trùng tên")
}

func (w *wardStory) chooseProcedures() {
	b := w.admin
	for _, title := range []string{
		"Chứng thực bản sao",
		"Chứng thực chữ ký",
		"Đăng ký khai sinh",
		"Đăng ký thành lập hộ kinh doanh",
		"Xem ",
		"Đăng ký kết hôn",
	} {
		b.Click(title)
	}
	b.Submit("Chọn người làm")
	b.Expect("“Người làm công tác hộ tịch” thuộc đơn vị nào?")
	b.Type("Bạn là ai?", "Phạm Quốc Huy")
	b.Submit("Hoàn tất")
}

func (w *wardStory) inviteEverybody() {
	b := w.admin
	choosePassword(w.T, b)
	b.Expect("5 cán bộ chưa có mật khẩu")
	b.Submit("In 5 phiếu mời")
	b.Inspect("slips")
	w.takeSlips()
	b.Open(w.started["setup_url"])
	b.Expect("đã dùng hoặc đã hết hạn")

	w.administer("/admin/absence?officer=tamhm", "Đến hết ngày", inDays(3), "Người làm thay", "Phạm Quốc Huy")
	b.Expect("6 cán bộ, 5 thủ tục", "vắng")
}

func (w *wardStory) reachItFromAnotherDesk() {
	w.admin.Open(strings.Replace(w.started["https_url"], "https", "http", 1))
	w.admin.Expect("Cài chứng thư một lần")
	w.admin.Inspect("trust")
	answer, err := http.Get(w.admin.Eval(`document.querySelector("main .act").href`))
	must(w.T, err)
	defer answer.Body.Close()
	root, err := io.ReadAll(answer.Body)
	must(w.T, err)
	w.desk = browsertest.StartTrusting(w.T, root)
	w.desk.Scripts(false)
	w.acceptInvitation("halt")
	w.desk.Click("Lê Thu Hà")
	w.desk.Submit("Hướng dẫn")
	w.desk.Inspect("guide")
}

func (w *wardStory) writeOwnProcedure() {
	b := w.admin
	b.Open(w.started["url"] + "/editor/annex")
	b.Type("Dán", "1. Thủ tục xác nhận chỗ ở\nBước\tTrách nhiệm\tNội dung công việc\tThời gian\n"+
		"Bước 1\tBộ phận Một cửa\tTiếp nhận hồ sơ\t1 ngày\nBước 2\tLãnh đạo UBND\tKý xác nhận\t2 ngày\nTổng thời gian\t\t\t3 ngày làm việc\n")
	b.Type("Quyết định", "3/QĐ-UBND")
	b.Submit("Đọc bảng")
	b.Submit("Xem trước việc áp dụng")
	b.Submit("Công bố và áp dụng")
	b.Expect("Đã ghi cho 1 địa phương")
	w.desk.Open(w.started["https_url"] + "/reception?procedure=")
	w.desk.Submit("Xác nhận chỗ ở")
	w.desk.Type("Họ tên người nộp", "Trần Thị Nở")
	w.desk.Submit("Tiếp nhận, in")
	w.desk.Expect("Trần Thị Nở", "Xác nhận chỗ ở")
	w.paperwork = casePath(w.desk)
}

func (w *wardStory) workOnFirstCase() {
	b := w.desk
	b.Open(w.started["https_url"] + "/reception?procedure=certified-copy")
	b.Type("Họ tên người yêu cầu", "Nguyễn Văn A")
	b.Type("Số bản sao", "2")
	b.Eval(`document.querySelectorAll("fieldset [type=checkbox]").forEach((onPaper) => onPaper.click())`)
	b.Submit("Tiếp nhận, in")
	address := w.started["https_url"] + casePath(b)
	for _, turn := range [][2]string{{"", "Trình ký"}, {"anhnd", "Ký chứng thực"}, {"lanmt", "Đã đóng dấu"}, {"halt", "Trả kết quả"}} {
		if login := turn[0]; login == "halt" {
			w.signIn(login)
		} else if login != "" {
			w.acceptInvitation(login)
		}
		b.Open(address)
		b.Submit(turn[1])
	}
	b.Open(address)
	b.Expect("Đã trả kết quả")
}

func (w *wardStory) colleagueJoins() {
	b := w.admin
	b.Open(w.started["url"] + "/admin/officer")
	b.Type("Họ tên", "Đỗ Thị My")
	b.Type("Đơn vị", "Một cửa")
	b.Click("Bộ phận Một cửa")
	b.Submit("Xem trước")
	b.Submit("Thêm và in phiếu mời")
	w.takeSlips()
}

func (w *wardStory) colleagueLeaves() {
	w.administer("/admin/departure?officer=halt")
	w.desk.Open(w.started["https_url"])
	w.desk.Expect("Tên đăng nhập")
	w.acceptInvitation("mydt")
	w.desk.Expect("Quầy một cửa")
	w.desk.Submit("Việc của tôi")
	w.desk.Expect("Trần Thị Nở")
}

func (w *wardStory) forgetPassword() {
	w.admin.Open(w.started["url"] + "/admin/invitation?officer=mydt")
	w.admin.Submit("Cấp lại và in phiếu mời")
	w.takeSlips()
	w.acceptInvitation("mydt")
	w.desk.Expect("Đỗ Thị My")
}

func (w *wardStory) closeForStorm() {
	before := w.headline()
	w.administer("/admin/closure", "Ngày", inDays(1), "Đến hết ngày", inDays(14), "Lý do", "Bão số 3")
	if after := w.headline(); after == before {
		w.Errorf("after a storm the result is still promised for %s", after)
	}
}

func (w *wardStory) enterNextYear() {
	year := fixedTime.Year() + 1
	saturday := time.Date(year, time.June, 14, 0, 0, 0, 0, time.UTC)
	saturday = saturday.AddDate(0, 0, int(time.Saturday-saturday.Weekday()))
	monday := saturday.AddDate(0, 0, 2).Format("02/01")
	const statutory = "1/1 Lễ\n4/2 đến 10/2: Tết\n16/4 Lễ\n30/4 Lễ\n3/5 Lễ\n2/9 Lễ\n3/9 Lễ\n24/11 Lễ\n"
	w.administer("/admin/year?year="+strconv.Itoa(year),
		"Ngày nghỉ", statutory+monday+" Hội làng",
		"Ngày làm bù", saturday.Format("02/01")+" làm bù cho "+monday)
	w.admin.Expect("1 ngày làm bù")
}

func (w *wardStory) changeLimit() {
	b := w.admin
	b.Open(w.started["url"] + "/procedures")
	b.Submit("Xác nhận chỗ ở")
	b.Click("Việc khác")
	b.Submit("Sửa trên một bản sao")
	b.Type("Thời gian, bước 2", "1 ngày")
	b.Type("Tổng thời hạn", "2 ngày làm việc")
	w.publish()
	b.Open(w.started["url"] + "/admin")
	b.Expect("Xác nhận chỗ ở Phiên bản 2")
}

// publish publishes what is in the editor, and puts it in force.
func (w *wardStory) publish() {
	for _, button := range []string{"Công bố", "Công bố cho mọi địa phương", "Xác nhận"} {
		w.admin.Submit(button)
	}
	w.admin.Expect("Đã ghi cho 1 địa phương")
}

// administer makes a change on the administration page at path. The answers are pairs of a label and a value.
func (w *wardStory) administer(path string, answers ...string) {
	w.Helper()
	w.admin.Open(w.started["url"] + path)
	for i := 0; i < len(answers); i += 2 {
		w.admin.Type(answers[i], answers[i+1])
	}
	w.admin.Submit("Xem trước")
	w.admin.Submit("Xác nhận")
	w.admin.Expect("Đã ghi thay đổi")
}

// takeSlips saves the invitation links on the administrator's current page in w.invitations.
func (w *wardStory) takeSlips() {
	slips := w.admin.Eval(`[...document.querySelectorAll(".invitation")]
		.map((s) => s.querySelectorAll("dd")[1].innerText + " " + s.querySelector(".code code").innerText)`)
	for slip := range strings.SplitSeq(slips, ",") {
		login, address, _ := strings.Cut(slip, " ")
		if w.invitations[login] = address; !strings.HasPrefix(address, w.started["https_url"]+"/") {
			w.Fatalf("other desks cannot open %q", address)
		}
	}
}

const wardPassword = "hoa sen nở bên hồ tây"

func (w *wardStory) acceptInvitation(login string) {
	w.desk.Open(w.invitations[login])
	choosePassword(w.T, w.desk)
}

func (w *wardStory) signIn(login string) {
	w.desk.Click(w.desk.Eval(`document.querySelector(".top summary").innerText`))
	w.desk.Submit("Đăng xuất")
	w.desk.Type("Tên đăng nhập", login)
	w.desk.Type("Mật khẩu", wardPassword)
	w.desk.Submit("Đăng nhập")
}

// headline returns the text that says when the case at w.paperwork is due.
func (w *wardStory) headline() string {
	w.desk.Open(w.started["https_url"] + w.paperwork)
	return w.desk.Eval(`document.querySelector(".facts > :last-child").innerText`)
}

// choosePassword fills in an invitation, with the code of an authenticator app if that is required.
func choosePassword(t *testing.T, b *browsertest.Browser) {
	b.Type("Mật khẩu mới", wardPassword)
	if b.Eval(`document.querySelector("[name=code]").required`) == "true" {
		key := b.Eval(`document.querySelector("code").innerText`)
		code, err := totp.GenerateCode(key, time.Now().Add(clockShift))
		must(t, err)
		b.Type("Mã", code)
	}
	b.Submit("Lưu và đăng nhập")
}

// casePath returns the path of the case whose slip is shown.
func casePath(b *browsertest.Browser) string { return path.Dir(b.Eval("location.pathname")) }

// inDays returns the date n days after fixedTime, as a date input holds it.
func inDays(n int) string {
	return fixedTime.AddDate(0, 0, n).Format(time.DateOnly)
}
