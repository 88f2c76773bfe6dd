package pagetest

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
)

// newAdministered returns a fixture with two administrators (Khoa and Lan), an auditor and a second ward. It also
// returns the number of a case that is assigned to Binh.
func newAdministered(t *testing.T) (act *fixture, number string) {
	act = newFixture(t)
	const office = `  van-phong: {title: Văn phòng | Office, officers: {khoa: {name: Mai Văn Khoa, roles: [administrator]}, lan: [administrator], oanh: [auditor]}}`
	file := strings.Replace(wardFile, "roles: {desk", office+"\nroles: {desk", 1)
	act.load(file)
	act.load(strings.ReplaceAll(file, "xa-a", "xa-b"))
	number = act.fileCase("Trần Thị Nở")
	act.transition(number, "binh", engine.Claim)
	return act, number
}

var formInput = regexp.MustCompile(`<input type="hidden" name="([^"]+)" value="([^"]*)"|name="(confirm)" value="([^"]*)"`)

// again copies the hidden inputs of a page, and its confirmation if it has one, into form. It returns form.
func again(form url.Values, page response) url.Values {
	for _, found := range formInput.FindAllStringSubmatch(page.text, -1) {
		if name := found[1] + found[3]; !strings.HasPrefix(name, "was.") {
			form.Set(name, found[2]+found[4])
		}
	}
	return form
}

// change previews a form as Khoa, checks the preview for words, and confirms it.
func (act *fixture) change(address string, form url.Values, words ...string) response {
	act.t.Helper()
	before := act.districtFile()
	preview := act.post("khoa", address, form)
	if act.expect(preview, http.StatusOK, words...); act.districtFile() != before {
		act.t.Errorf("the preview of %s has changed the district", address)
	}
	done := act.post("khoa", address, again(form, preview))
	if strings.Contains(done.text, `name="base"`) {
		act.t.Fatalf("%s is not confirmed:\n%s", address, done.text)
	}
	return done
}

func (act *fixture) districtFile() string {
	act.t.Helper()
	doc, err := admin.For(act.in("xa-a")).DistrictFile(act.t.Context())
	act.check(err)
	return doc.File
}

func (act *fixture) expectFile(words ...string) {
	act.t.Helper()
	for _, word := range words {
		word, isUnwanted := strings.CutPrefix(word, "no ")
		if file := act.districtFile(); strings.Contains(file, word) == isUnwanted {
			act.t.Errorf("%q is wanted: %v\n%s", word, !isUnwanted, file)
		}
	}
}

func TestApprovalFormReinstatesOnlyTheTickedTokens(t *testing.T) {
	act, _ := newAdministered(t)
	access, err := signin.New(act.Engine, signin.Config{})
	act.check(err)
	operator := access.Operator(i18n.EN)
	ticked, err := operator.NewToken(t.Context(), "xa-a", "khoa", time.Hour)
	act.check(err)
	_, err = operator.NewToken(t.Context(), "xa-a", "lan", time.Hour)
	act.check(err)
	_, err = backup.BeginEpoch(t.Context(), act.Engine, "")
	act.check(err)

	page := act.get("khoa", "/admin")
	act.expect(page, http.StatusOK, `name="reinstate" value="`+ticked.ID+`">`, "Khóa truy cập của Mai Văn Khoa")
	act.post("khoa", "/admin/approval", again(url.Values{"reinstate": {ticked.ID}}, page))
	left, err := operator.Tokens(t.Context(), "xa-a")
	if act.check(err); len(left.Tokens) != 1 || left.Tokens[0].ID != ticked.ID || left.Tokens[0].IsSuspended {
		t.Errorf("the tokens are %+v, want only the ticked one", left.Tokens)
	}
}

// A ward has no terminal, so its administrator approves a restored database on a page.
func TestAdministratorCanApproveRestoredDatabaseOnAdminPage(t *testing.T) {
	act, number := newAdministered(t)
	declare := func() {
		_, err := backup.BeginEpoch(t.Context(), act.Engine, "")
		act.check(err)
	}
	const waits = "chưa được báo gì cho đến khi"
	declare()
	stale := act.get("khoa", "/admin")
	act.expect(stale, http.StatusOK, "Dữ liệu đang chờ quản trị viên duyệt", "mã hồ sơ cuối cùng còn lại là "+number, "tình trạng hồ sơ cho người nộp: ")
	if strings.Contains(stale.text, "trên trang Quản trị") || strings.Contains(stale.text, "Chú ý: ") {
		t.Errorf("a banner or an alert repeats the form:\n%s", stale.text)
	}
	declare()
	act.post("khoa", "/admin/approval", again(url.Values{}, stale))
	act.post("khoa", "/admin/approval", url.Values{})
	act.expect(act.get("binh", "/"), http.StatusOK, waits)

	act.post("khoa", "/admin/approval", again(url.Values{}, act.get("khoa", "/admin")))
	if page := act.get("khoa", "/admin"); strings.Contains(page.text, waits) || strings.Contains(page.text, "Dữ liệu đang chờ quản trị viên duyệt") {
		t.Error("the ward still awaits approval")
	}
	act.expect(act.get("an", "/history"), http.StatusOK, "Duyệt dữ liệu: ")
	act.expect(act.get("xa-b:binh", "/"), http.StatusOK, waits)
}

func TestAdminPagesRequireAdministrator(t *testing.T) {
	act, _ := newAdministered(t)
	act.change("/admin/closure", url.Values{"date": {"2026-12-01"}, "reason": {"Bão"}})
	before := act.districtFile()
	for _, route := range []string{
		"GET /admin?", "GET /admin/district.yaml?", "GET /admin/tokens?", "POST /admin/tokens?", "POST /admin/cancellation?plan=1", "POST /admin/approval?",
		"/admin/webhooks?", "GET /admin/invitation?officer=an", "POST /admin/invitation?officer=an", "GET /history?",
		"/admin/officer?", "/admin/departure?officer=an", "/admin/absence?officer=an", "/admin/unit?", "/admin/merger?unit=mot-cua",
		"/admin/hours?", "/admin/closure?", "/admin/reopening?date=2026-12-01", "/admin/year?year=2027", "/admin/file?",
	} {
		methods := []string{http.MethodGet, http.MethodPost}
		if method, path, hasMethod := strings.Cut(route, " "); hasMethod {
			methods, route = []string{method}, path
		}
		for _, method := range methods {
			for _, who := range []string{"", "binh", "an", "oanh", "xa-b:khoa", "khoa"} {
				got := act.do(who, method, route+"&district=xa-a", url.Values{})
				isAllowed := who == "khoa" || route == "/history?" && who != "" && who != "xa-b:khoa"
				isRefused := got.Code == http.StatusForbidden || strings.HasPrefix(got.Header().Get("Location"), "/sign-in")
				if isAllowed == isRefused || got.Code >= http.StatusInternalServerError {
					t.Errorf("%s %s by %q: %d", method, route, who, got.Code)
				}
			}
		}
	}
	if act.districtFile() != before || strings.Contains(act.get("an", "/").text, `href="/admin"`) {
		t.Error("the district has changed, or a clerk is offered its administration")
	}
}

func TestPreviewOfClosureAbsenceDepartureOrUnitMergerListsAffectedCases(t *testing.T) {
	act, number := newAdministered(t)
	act.change("/admin/closure", url.Values{"date": {"17/11/2026"}, "reason": {"Bão"}}, "1 hồ sơ đang giải quyết", number, "18/11/2026", "19/11/2026")
	act.change("/admin/reopening?date=2026-11-17", url.Values{}, number)
	act.change("/admin/absence?officer=binh", url.Values{"to": {"2026-11-20"}, "substitute": {"an"}}, number, "Nguyễn Văn An làm thay Lê Thị Bình")
	act.change("/admin/departure?officer=binh", url.Values{}, number, "Lê Thị Bình → Một cửa, chờ phân công")
	act.expectFile("no binh", "no closures")
	act.change("/admin/departure?officer=chi", url.Values{"head.lanh-dao": {"an"}}, "Ở đơn vị “Lãnh đạo” không ai có vai trò “Người ký”")
	act.expect(act.get("khoa", "/admin"), http.StatusOK, "Có đơn vị đang khuyết vai trò", "Chưa ai có vai trò: Người ký")
	act.change("/admin/officer?officer=oanh&unit=van-phong", url.Values{"name": {"Vũ Oanh"}}, "Họ tên: Vũ Oanh")
	act.change("/admin/unit", url.Values{"title": {"Trung tâm"}, "head": {"an"}}, "Không ảnh hưởng hồ sơ nào")
	act.change("/admin/merger?unit=mot-cua", url.Values{"successor": {"trungtam"}}, number, "Một cửa → Trung tâm")
	act.expect(act.get("an", "/history"), http.StatusOK, "Mai Văn Khoa", "Thêm đơn vị Trung tâm")
}

func TestChangePreviewWarnsOfCaseLeftWithoutSigner(t *testing.T) {
	act := newFixtureWith(t, strings.Replace(permit, "sign: {title: Ký | Sign,", "sign: {title: Ký | Sign, not_by: [submit],", 1))
	file := strings.Replace(wardFile, "roles: {desk", "  van-phong: {title: Văn phòng | Office, officers: {khoa: [administrator]}}\nroles: {desk", 1)
	act.load(file)
	number := act.fileCase("Trần Thị Nở")
	act.transition(number, "binh", "submit")
	absence := func(officer, substitute string) response {
		return act.post("khoa", "/admin/absence?officer="+officer, url.Values{"from": {"2026-11-17"}, "to": {"2026-11-20"}, "substitute": {substitute}})
	}
	act.expect(absence("chi", ""), http.StatusOK, number, "Phạm Chi vắng, không ai làm thay")
	act.expect(absence("chi", "an"), http.StatusOK, number, "Nguyễn Văn An làm thay Phạm Chi")
	act.expect(absence("chi", "binh"), http.StatusOK, number, "Lê Thị Bình không làm thay được bước “Ký”")
	act.expect(absence("an", ""), http.StatusOK, "Không ảnh hưởng hồ sơ nào")

	// The other signer has submitted the case.
	act.load(strings.Replace(file, "officers: {chi:", "officers: {binh: [signer], chi:", 1))
	act.expect(absence("chi", ""), http.StatusOK, number, "Phạm Chi vắng")
	act.expect(absence("binh", ""), http.StatusOK, "Không ảnh hưởng hồ sơ nào")
	act.expect(act.post("khoa", "/admin/departure?officer=chi", url.Values{}), http.StatusOK, number, "không còn ai thực hiện được bước hiện tại")
}

func TestMergedUnitKeepsOneHead(t *testing.T) {
	act, _ := newAdministered(t)
	act.change("/admin/merger?unit=mot-cua", url.Values{"successor": {"van-phong"}}, "đứng đầu: Nguyễn Văn An")
	act.expectFile("head: an")
	act.change("/admin/merger?unit=van-phong", url.Values{"successor": {"lanh-dao"}}, "Nguyễn Văn An thôi đứng đầu; Phạm Chi vẫn đứng đầu")
}

func TestOfficeClosurePreviewListsCasesThatWillNoLongerBeLate(t *testing.T) {
	act, number := newAdministered(t)
	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 3))) // the step was due on Wednesday
	act.transition(number, "binh", "withdraw")
	storm := url.Values{"date": {"2026-11-17"}, "reason": {"Bão"}}
	act.change("/admin/closure", storm, "Hồ sơ sẽ không còn bị tính trễ hạn", number, "19/11/2026")
}

func TestNewOfficerNeverReusesIDOfFormerOfficer(t *testing.T) {
	act, _ := newAdministered(t)
	join := func() response {
		return act.change("/admin/officer", url.Values{"name": {"Đỗ Thị My"}, "unit": {"lanh-dao"}, "roles": {"desk"}})
	}
	act.expect(join(), http.StatusOK, "Phiếu mời", "<b>mydt</b>", "/password?invitation=xa-a.")
	act.expectFile("desk: [mot-cua, lanh-dao]")
	act.change("/admin/departure?officer=mydt", url.Values{})
	act.check(admin.For(act.in("xa-a")).EraseOfficer(t.Context(), "mydt"))
	act.expect(join(), http.StatusOK, "<b>mydt2</b>")
}

func TestConcurrentAdminChangesDoNotOverwriteEachOther(t *testing.T) {
	act, _ := newAdministered(t)
	const address = "/admin/officer?officer=binh&unit=mot-cua"
	form := url.Values{"was.name": {"Lê Thị Bình"}, "name": {"Lê Thị Bình"}, "was.roles": {"desk"}, "roles": {"desk", "list_reader"}}
	form = again(form, act.post("lan", address, form))
	act.change(address, url.Values{"name": {"Lê Thanh Bình"}, "roles": {"signer"}}, "Họ tên: Lê Thanh Bình; trước đó: Lê Thị Bình")
	page := act.post("lan", address, form)
	act.expect(page, http.StatusOK, "đã có người khác thay đổi")
	act.expectFile("no list_reader")
	act.expect(act.post("lan", address, again(form, page)), http.StatusSeeOther)
	act.expectFile("binh: {name: Lê Thanh Bình, roles: [desk, signer, list_reader]}")

	// A form that was edited after its preview is previewed again. Uploading a file that was downloaded before a change
	// does not undo that change.
	form = url.Values{"date": {"2026-12-01"}, "reason": {"Bão"}}
	form = again(form, act.post("lan", "/admin/closure", form))
	form.Set("date", "2026-12-02")
	act.expect(act.post("lan", "/admin/closure", form), http.StatusOK, "Sẽ thay đổi")
	old := act.get("lan", "/admin/district.yaml").Body.String()
	act.change("/admin/closure", url.Values{"date": {"2026-12-02"}, "reason": {"Bão"}})
	act.expect(act.post("lan", "/admin/file", url.Values{"upload": {old}}), http.StatusConflict, "đã thay đổi sau khi xuất tệp này", "xuất lại tệp")
}

func TestAdminFormIsRestoredAfterSessionExpires(t *testing.T) {
	act, _ := newAdministered(t)
	const address = "/admin/departure?officer=binh"
	form := again(url.Values{}, act.post("khoa", address, url.Values{}))
	r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, address, strings.NewReader(form.Encode()))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	page := act.get("khoa", act.sendSignedOut(r, act.cookiesOf("khoa")...))
	act.expect(page, http.StatusUnprocessableEntity, "Phiên làm việc đã hết", "Lê Thị Bình thôi ở đơn vị")
	act.expectFile("binh")
}

func TestScheduledAdminChangeTakesEffectOnItsDate(t *testing.T) {
	act, _ := newAdministered(t)
	act.change("/admin/departure?officer=binh", url.Values{"on": {"2026-12-01"}}, "ngày 01/12/2026")
	act.change("/admin/departure?officer=oanh", url.Values{"on": {"2026-12-01"}})
	act.change("/admin/closure", url.Values{"date": {"2026-12-02"}, "reason": {"Bão"}})
	page := act.get("khoa", "/admin")
	act.expect(page, http.StatusOK, "Đang chờ đến ngày", "Lê Thị Bình thôi ở đơn vị")
	cancel := regexp.MustCompile(`(?s)oanh thôi.*?action="([^"]+)"`).FindStringSubmatch(page.text)
	act.expect(act.post("lan", cancel[1], url.Values{"sure": {"1"}}), http.StatusSeeOther)
	act.check(act.Advance(t.Context(), monday.AddDate(0, 1, 0)))
	act.expectFile("no binh", "oanh", "Bão")
}

func TestCancellingScheduledFileShowsWhichVersionNewCasesGet(t *testing.T) {
	act, _ := newAdministered(t)
	file := source.District("", []byte(act.districtFile())).File
	file.Procedures = nil
	files := []source.File{{Name: "xa-a.yaml", Text: source.FormatDistrict(file)}}
	options := admin.LoadOptions{On: calendar.DateOf(2026, 12, 1)}
	_, err := admin.For(act.in("xa-a")).LoadDistricts(t.Context(), files, options)
	act.check(err)

	page := act.get("khoa", "/admin")
	cancel := regexp.MustCompile(`action="(/admin/cancellation[^"]+)"`).FindStringSubmatch(page.text)
	if cancel == nil {
		t.Fatalf("the page has no form that cancels the scheduled file:\n%s", page.text)
	}
	question := act.post("khoa", cancel[1], nil)
	act.expect(question, http.StatusOK, "đã hẹn vào ngày 01/12/2026?")
	act.expect(act.post("khoa", cancel[1], again(url.Values{}, question)), http.StatusOK, "Hủy thay đổi đã hẹn", "01/12/2026: phiên bản 1")
}

func TestAdminFormsRejectInvalidInputWithExplanationAndLeaveDistrictUnchanged(t *testing.T) {
	act, _ := newAdministered(t)
	before := act.districtFile()
	for _, x := range []struct{ address, form, want string }{
		{"departure?officer=khoa", "", "tự bỏ được quyền quản trị"},
		{"officer?officer=khoa&unit=van-phong", "was.roles=administrator&roles=desk", "tự bỏ được quyền quản trị"},
		{"officer", "name=An&unit=mot-cua", "ít nhất một vai trò"},
		{"officer", "name=An&unit=nowhere&roles=desk", "Lựa chọn này không còn"},
		{"officer", "name=An&unit=mot-cua&roles=desk&email=a@b%0d%0aBcc:+c@d", "email"},
		{"officer", "name=An&unit=mot-cua&roles=desk&login=khoa", "“Mai Văn Khoa” đang đăng nhập bằng tên “khoa”"},
		{"departure?officer=binh", "on=2026-01-01", "đã qua"},
		{"absence?officer=binh", "to=2026-01-01", "sớm hơn ngày đầu"},
		{"closure", "date=31/02/2026&reason=x", "Viết ngày như"},
		{"closure", "date=2026-12-01&to=2062-12-01&reason=x", "không quá 60 ngày"},
		{"closure", "date=2062-12-01&sure.date=2062-12-01&reason=x", "ngoài phạm vi"},
		{"year?year=2027", "closed=04/02+và+05/02+Tết", "Không đọc được “04/02 và 05/02 Tết”"},
		{"year?year=2027", "worked=11/02+cho+20/02", "ngày thứ hai phải là ngày được nghỉ"},
		{"file", "text=language:+1%0Adistrict:+xa-a", "Dòng 1"},
	} {
		form, err := url.ParseQuery(x.form)
		act.check(err)
		act.expect(act.post("khoa", "/admin/"+x.address, form), http.StatusUnprocessableEntity, x.want)
	}
	if act.districtFile() != before {
		t.Error("the district has changed")
	}
}

func TestAdministratorCanIssueAndRevokeAPIToken(t *testing.T) {
	act, _ := newAdministered(t)
	page := act.post("khoa", "/admin/tokens", url.Values{"name": {"portal"}, "for": {"applicants"}, "procedures": {"permit"}})
	act.expect(page, http.StatusOK, "<code>xa-a.", "thủ tục Cấp giấy phép; làm thay người nộp")
	id := regexp.MustCompile(`name="revoke" value="(\w+)"`).FindStringSubmatch(page.text)[1]
	act.expect(act.post("lan", "/admin/tokens", url.Values{"revoke": {id}, "sure": {"1"}}), http.StatusSeeOther)
	act.expect(act.get("lan", "/admin/tokens"), http.StatusOK, "Chưa có.")
}

func TestAdministratorCanAddEditAndRemoveWebhook(t *testing.T) {
	act, _ := newAdministered(t)
	act.expect(act.post("khoa", "/admin/webhooks", url.Values{"url": {"ftp://portal.example"}}), http.StatusUnprocessableEntity, `value="ftp://portal.example"`)
	page := act.post("khoa", "/admin/webhooks", url.Values{"url": {"https://portal.example/in"}, "procedures": {"permit"}})
	act.expect(page, http.StatusOK, "<code>whsec_", "<b>https://portal.example/in</b>")
	id := regexp.MustCompile(`name="remove" value="([^"]+)"`).FindStringSubmatch(page.text)[1]
	act.expect(act.get("lan", "/admin/webhooks?change="+id), http.StatusOK, "Sửa webhook https://portal.example/in")
	page = act.post("lan", "/admin/webhooks?change="+id, url.Values{"url": {"https://new.example/in"}, "secret": {"new"}})
	act.expect(page, http.StatusOK, "<code>whsec_", "<b>https://new.example/in</b>")
	act.expect(act.post("lan", "/admin/webhooks", url.Values{"remove": {id}, "sure": {"1"}}), http.StatusSeeOther)
	act.expect(act.get("lan", "/admin/webhooks?dropped=0"), http.StatusOK, "Chưa có.", "bỏ 0 sự kiện")
	act.expect(act.get("an", "/history"), http.StatusOK, "portal.example")
}

// The test makes the changes of a ward's typical year, with JavaScript disabled.
func TestWardAdminTasksWorkInBrowserWithoutJavaScript(t *testing.T) {
	b := browsertest.Start(t)
	act, number := newAdministered(t)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		act.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), userKey{}, "khoa")))
	}))
	defer s.Close()
	b.Scripts(false)
	b.Open(s.URL + "/admin")
	b.Expect("Chưa có lịch")

	b.Submit("Thêm cán bộ")
	b.Type("Họ tên", "Đỗ Thị My")
	b.Type("Đơn vị", "Một cửa")
	b.Click("Một cửa")
	b.Submit("Xem trước")
	b.Inspect("admin-officer")
	b.Submit("Thêm và in phiếu mời")
	b.Inspect("admin-invitation")
	b.Submit("Về trang quản trị")

	b.Click("Thay đổi : Lê Thị Bình")
	b.Submit("Báo vắng")
	b.Type("Đến hết ngày", "2026-11-20")
	b.Type("Người làm thay", "Đỗ Thị My")
	b.Submit("Xem trước")
	b.Expect(number)
	b.Inspect("admin-absence")
	b.Submit("Xác nhận")
	b.Expect("Đã ghi thay đổi", number)
	b.Submit("Tiếp tục")
	b.Inspect("admin")

	b.Submit("Nhập lịch nghỉ 2027")
	b.Type("Ngày nghỉ", "1/1 Tết Dương lịch\n4/2 đến 12/2: Tết Nguyên đán\n"+
		"16/4 Lễ\n30/4 Lễ\n3/5 Lễ\n2/9 Lễ\n3/9 Lễ\n24/11 Lễ")
	b.Type("Ngày làm bù", "20/02 làm bù cho 12/02")
	b.Submit("Xem trước")
	b.Submit("Xác nhận")
	act.expectFile("announced: [2027]", `{date: "2027-02-12", title: Tết Nguyên đán | Lunar New Year}`, `for: "2027-02-12"`)
}

// The form for a year's holidays lists only whole days, so this page is the only place to remove such a closure.
func TestAdminPageListsDistantPartDayClosureButNotDistantHoliday(t *testing.T) {
	act, _ := newAdministered(t)
	act.load(act.districtFile() + `announced: [2027]
closures:
  - {date: "2027-03-10", hours: ["08:00-12:00"], title: Tập huấn}
  - {date: "2027-01-01", title: Tết Dương lịch}
  - {date: "2027-02-04", to: "2027-02-10", title: Tết Nguyên đán}
  - {date: "2027-04-16", title: Giỗ Tổ}
  - {date: "2027-04-30", to: "2027-05-03", title: Lễ}
  - {date: "2027-09-02", to: "2027-09-03", title: Quốc khánh}
  - {date: "2027-11-24", title: Ngày Văn hóa}
`)

	page := act.get("khoa", "/admin")
	act.expect(page, http.StatusOK, "/admin/reopening?date=2027-03-10")
	if strings.Contains(page.text, "/admin/reopening?date=2027-04-30") {
		t.Error("the page lists a holiday that is months ahead")
	}
}

func TestSavingYearlyDaysOffFormKeepsChangesMadeSinceFormWasOpened(t *testing.T) {
	act, _ := newAdministered(t)
	act.change("/admin/closure", url.Values{"date": {"2027-01-06"}, "reason": {"Bão"}})
	act.change("/admin/closure", url.Values{"date": {"2027-01-12"}, "reason": {"Lũ"}})

	// The form was shown before the 6th was closed, and while the 8th still was. Its user replaces the 12th.
	act.change("/admin/year?year=2027", url.Values{
		"was.closed": {"08/01/2027 Hội\r\n12/01/2027 Lũ"},
		"closed":     {"08/01/2027 Hội\r\n14/01/2027 Lũ"},
	})
	act.expectFile("2027-01-06", "no 2027-01-08", "no 2027-01-12", "2027-01-14")
}
