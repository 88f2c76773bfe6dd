package pagetest

import (
	"fmt"
	"html"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

const wardStaff = `Nguyễn Đức Anh	Lãnh đạo UBND	Chủ tịch
Vũ Thị Bích	Lãnh đạo UBND	Phó Chủ tịch
Lê Thu Hà	Trung tâm Phục vụ hành chính công	Giám đốc
Lê Thu Hà	Trung tâm Phục vụ hành chính công	Chuyên viên
Trần Văn Khoa	Văn phòng HĐND và UBND	Chánh Văn phòng
Mai Thị Lan	Văn phòng HĐND và UBND	Văn thư
Hồ Minh Tâm	Văn phòng HĐND và UBND	Tư pháp - hộ tịch
Phạm Quốc Huy	Phòng Kinh tế, Hạ tầng và Đô thị	Trưởng phòng
Đỗ Thị My	Phòng Kinh tế, Hạ tầng và Đô thị	Chuyên viên
Bùi Văn Sơn	Phòng Văn hóa - Xã hội	Trưởng phòng
Lý Thị Thu	Phòng Văn hóa - Xã hội	Chuyên viên`

// newSetup returns a web UI over an empty database, and the address of its set-up.
func newSetup(t *testing.T) (act *fixture, address string) {
	act = newFixtureOf(t, procedures.Load)
	people, err := signin.New(act.Engine, signin.Config{})
	act.check(err)
	link, err := people.NewSetupLink(t.Context())
	act.check(err)
	return act, "/setup?link=" + link
}

var (
	keptInput      = regexp.MustCompile(`<input (?:type="(?:hidden|checkbox)" )?name="([^"]+)"[^>]*? value="([^"]*)"( checked)?`)
	selectedOption = regexp.MustCompile(`<select name="([^"]+)"[^>]*>(?:<option value="[^"]*">[^<]*</option>)*<option value="([^"]*)" selected`)
)

// filledIn returns the form values that a browser would send from a page, together with the values in more.
func filledIn(page response, more url.Values) url.Values {
	form := url.Values{}
	for _, in := range slices.Concat(keptInput.FindAllStringSubmatch(page.Body.String(), -1), selectedOption.FindAllStringSubmatch(page.Body.String(), -1)) {
		if (!strings.Contains(in[0], "checkbox") || in[3] != "") && !more.Has(in[1]) {
			form.Add(in[1], html.UnescapeString(in[2]))
		}
	}
	maps.Copy(form, more)
	return form
}

// A usual ward runs every shipped procedure, and has to fill in only the roles that could be anybody's.
func TestSetupCreatesWardThatRunsEveryShippedProcedure(t *testing.T) {
	act, address := newSetup(t)
	finish := url.Values{"finish": {"1"}}
	page := act.post("", address, filledIn(act.get("", address), finish))
	act.expect(page, http.StatusUnprocessableEntity, "Hãy điền vào đây")
	page = act.post("", address, filledIn(page, url.Values{"ward": {"Phường An Hòa"}, "pasted": {wardStaff + "\nAi Đó\tNơi khác"}}))
	act.expect(page, http.StatusOK, "trùng tên", "Lê Thu Hà (halt), Giám đốc")
	page = act.post("", address, filledIn(page, url.Values{"pasted": {wardStaff}, "remove": {"11"}}))
	if n := len(filledIn(page, nil)["staff.name"]); n != 11 {
		t.Errorf("%d people after pasting again", n)
	}
	page = act.post("", address, filledIn(page, url.Values{
		"procedures": procedures.Names(), "administrator": {"khoatv"}, "finish": {"1"},
	}))
	act.expect(page, http.StatusUnprocessableEntity, "hãy xem lại danh sách và ai làm việc gì")
	form, otherTab := filledIn(page, finish), address
	address = html.UnescapeString(regexp.MustCompile(`action="([^"]+)"`).FindStringSubmatch(page.Body.String())[1])
	done := act.post("", address, form)
	if done.Code != http.StatusSeeOther {
		t.Fatalf("status %d:\n%.3000s", done.Code, done.text)
	}
	to := done.Header().Get("Location")
	if !strings.HasPrefix(to, "/password?invitation=phuong-an-hoa.") ||
		act.post("", address, form).Header().Get("Location") != to {
		t.Errorf("the set-up leads to %q, or a double click elsewhere", to)
	}
	act.expect(act.post("", otherTab, form), http.StatusUnauthorized, "đã dùng hoặc đã hết hạn")
	act.expect(act.get("", otherTab), http.StatusUnauthorized, "đã dùng hoặc đã hết hạn")

	exported, err := admin.For(act.in("phuong-an-hoa")).DistrictFile(t.Context())
	act.check(err)
	f := source.District("", []byte(exported.File)).File
	outside := f.Unit("outside")
	registrars := slices.Sorted(slices.Values(outside.OfficersInRole("officer@van_phong_dang_ky")))
	if len(f.Procedures) != len(procedures.Names()) ||
		outside.Parent != "" || !slices.Equal(registrars, []string{"khoatv", "lanmt"}) ||
		f.Unit("committee").Head != "anhnd" ||
		!slices.Equal(f.Unit("lanh-dao-ubnd").OfficersInRole("decider"), []string{"anhnd"}) {
		t.Errorf("the ward is\n%s", exported.File)
	}
	for _, unit := range f.Units {
		takesTasks := !slices.Contains([]string{"committee", "lanh-dao-ubnd", "outside"}, unit.ID)
		heads, officers := unit.OfficersInRole("head"), unit.OfficersInRole("officer")
		wantOfficers := len(unit.Officers) - 1
		if unit.ListsOfficer("lanmt") { // the registry clerk is not a civil-status officer
			wantOfficers--
		}
		if takesTasks && (len(heads) != 1 || len(officers) != wantOfficers || slices.Contains(officers, "lanmt")) {
			t.Errorf("%s has the heads %v and the officers %v", unit.ID, heads, officers)
		}
		for _, role := range []string{"chu_tri", "phoi_hop"} {
			isBound := slices.ContainsFunc(f.Roles, func(b organisation.Binding) bool {
				return b.Role == role && slices.Contains(b.Units, unit.ID)
			})
			if isBound != takesTasks {
				t.Errorf("%s is bound to %s: %t", role, unit.ID, isBound)
			}
		}
	}
	act.expectOutsideAnswers()
	const administrator = "phuong-an-hoa:khoatv"
	act.expect(act.post("phuong-an-hoa:mydt", "/admin/invitation", nil), http.StatusForbidden)
	if slips := act.post(administrator, "/admin/invitation", nil); strings.Count(slips.Body.String(), "/password?invitation=") != 10 {
		t.Errorf("not everybody else has a slip:\n%s", slips.text)
	}
}

// The list has the usual titles, abbreviations and slips of the pen. No row is typed again.
func TestSetupPageLetsUserFixPastedStaffListWithoutRetypingRows(t *testing.T) {
	act, address := newSetup(t)
	b, site := act.browse(new(string))
	b.Scripts(false)
	b.Open(site + address)
	b.Type("Tên in trên giấy hẹn", "Xã A")
	b.Type("Mã cơ quan", "H99-12")
	b.Type("Dán từ bảng tính", `Nguyễn Đức Anh	UBND	Phó Bí thư, Chủ tịch UBND
Lê Thu Hà	TT PVHCC	Phó Chủ tịch kiêm Giám đốc	ha,lt@xa.example
Đỗ Thị My	Trung tâm Phục vụ hành chính công	Chuyên viên
Đỗ Thị My	Trung tâm Phục vụ hành chính công	Chuyên viên
Mai Thị Lan	nt	Văn thư
Phạm Quốc Huy	P. KT,HT&ĐT	TP
Lý Thị Thu	Phòng Kinh tế, Hạ tầng và Đô thị	Chuyên viên
Bùi Văn Sơn	Địa chính	Chuyên viên`)
	b.Click("Chứng thực bản sao")
	b.Submit("Thêm vào danh sách")
	b.Expect("Mã chỉ gồm chữ cái", "Hãy viết như ten@phuong.gov.vn", "Đỗ Thị My: trùng tên", "6 đơn vị")
	b.Inspect("setup")
	b.Type("Mã cơ quan", "h99.12.07")
	b.Submit("Gộp “TT PVHCC” vào “Trung tâm")
	b.Submit("Gộp “P. KT,HT&ĐT” vào “Phòng Kinh tế")
	b.Click("Trùng với đơn vị khác : Địa chính")
	b.Submit("Phòng Kinh tế, Hạ tầng và Đô thị")
	b.Type("Bạn là ai?", "Mai Thị Lan")
	b.Submit("Hoàn tất")
	b.Expect("hãy sửa những ô được đánh dấu", "3 đơn vị")
	b.Type("Email, dòng 2", "ha.lt@xa.example")
	b.Submit("Hoàn tất")

	exported, err := admin.For(act.in("xa-a")).DistrictFile(t.Context())
	act.check(err)
	f := source.District("", []byte(exported.File)).File
	var units []string
	for _, u := range f.Units {
		units = append(units, fmt.Sprint(u.Title.VI, " ", len(u.Officers), " ", u.Head, " ", u.Parent))
	}
	slices.Sort(units)
	want := []string{"Phòng Kinh tế, Hạ tầng và Đô thị 3 huypq ubnd", "Trung tâm Phục vụ hành chính công 4 halt ubnd", "UBND 1 anhnd "}
	if !slices.Equal(units, want) || f.Code != "H99.12.07" || f.People()["halt"].Email != "ha.lt@xa.example" {
		t.Errorf("the ward is\n%s", exported.File)
	}
}

// No post names the chair, so the ward must say who it is. An administrator can change the answer later.
func TestSetupRequiresChoosingWardChairIfNoJobTitleIdentifiesOne(t *testing.T) {
	act, address := newSetup(t)
	page := act.post("", address, url.Values{"ward": {"Xã A"}, "pasted": {"Lê Thu Hà\tMột cửa\nĐỗ Thị My\tLãnh đạo\tChủ tịch HĐND"}})
	page = act.post("", address, filledIn(page, url.Values{"administrator": {"halt"}, "finish": {"1"}}))
	act.expect(page, http.StatusUnprocessableEntity, `mọi đơn vị.</small> <span class="refusal">Hãy chọn.`)
	act.expect(act.post("", address, filledIn(page, url.Values{"chair": {"no chair"}, "finish": {"1"}})), http.StatusSeeOther)
	page = act.post("xa-a:halt", "/admin/district", filledIn(act.get("xa-a:halt", "/admin/district"), url.Values{"chair": {"mydt"}, "code": {"H99.1"}}))
	digest := regexp.MustCompile(`name="confirm" value="(\w+)"`).FindStringSubmatch(page.text)[1]
	act.expect(act.post("xa-a:halt", "/admin/district", filledIn(page, url.Values{"confirm": {digest}})), http.StatusOK, "Phiếu mời")
	act.expect(act.get("xa-a:halt", "/admin"), http.StatusOK, "Mã cơ quan: H99.1; Chủ tịch: Đỗ Thị My")
	exported, err := admin.For(act.in("xa-a")).DistrictFile(t.Context())
	if act.check(err); source.District("", []byte(exported.File)).File.Unit("mot-cua").Parent != "committee" {
		t.Errorf("the chair does not oversee the desk:\n%s", exported.File)
	}
}

// One person cannot both submit and sign. The ward is told so, and may go on.
func TestSetupPageWarnsButContinuesWhenOnePersonHoldsBothSubmitterAndSignerRoles(t *testing.T) {
	act, address := newSetup(t)
	page := act.post("", address, url.Values{"ward": {"Xã A"}, "pasted": {"Lê Thu Hà\nĐỗ Thị My"}, "procedures": {"certified-copy"}})
	const only = "van-phong halt"
	page = act.post("", address, filledIn(page, url.Values{
		"finish":        {"1"},
		"administrator": {"halt"},
		"chair":         {"no chair"},
		"role.one_stop": {only},
		"role.signer":   {only},
		"role.clerk":    {only},
	}))
	act.expect(page, http.StatusUnprocessableEntity, "để giữ nguyên", "Lê Thu Hà", "chỉ xem")
	act.expect(act.post("", address, filledIn(page, url.Values{"finish": {"1"}})), http.StatusSeeOther)
	act.expect(act.post("xa-a:halt", "/admin/invitation", nil), http.StatusOK, "Đỗ Thị My")
}

func TestSetupPageRejectsRequestsWithoutValidLinkToken(t *testing.T) {
	act, address := newSetup(t)
	for _, wrong := range []string{"/setup", "/setup?link=", address + "A"} {
		act.expect(act.get("", wrong), http.StatusUnauthorized)
		act.expect(act.post("", wrong, url.Values{"ward": {"Xã A"}, "finish": {"1"}}), http.StatusUnauthorized)
	}
	act.expect(act.get("", address), http.StatusOK, "Bốn bước")
}

// expectOutsideAnswers sends a request to a commune that is not in the database, and has the requesting officer record
// its answer.
func (act *fixture) expectOutsideAnswers() {
	ctx, as := act.t.Context(), func(officer string) *engine.Client {
		return act.As(view.Identity{District: "phuong-an-hoa", Officer: officer})
	}
	_, err := as("halt").OpenCase(ctx, engine.Opening{Procedure: "marriage-registration", Key: "wedding", Command: engine.Command{
		Input: map[string]any{"first_name": "A", "second_name": "B", "declaration": engine.OnPaper},
	}})
	act.check(err)
	_, err = as("halt").Do(ctx, "wedding", engine.Command{Event: "accept"})
	act.check(err)
	_, err = as("tamhm").Do(ctx, "wedding", engine.Command{
		Event: "verify",
		Input: map[string]any{
			"commune": "other", "reason": "Từng ở nơi khác", "promised": "2026-11-23", "inquiry": engine.OnPaper,
		},
	})
	act.check(err)
	act.check(act.RunOnce(ctx))
	asked, err := as("tamhm").Case(ctx, "wedding")
	if act.check(err); len(asked.Children) != 1 {
		act.t.Fatalf("the requests are %+v", asked.Children)
	}
	answer := engine.Command{Event: "agree", Input: map[string]any{"opinion": engine.OnPaper}}
	_, err = as("tamhm").Do(ctx, asked.Children[0].ID, answer)
	act.check(err)
}

func TestSetupPageTruncatesLongCellsAndErrorListsOfPastedStaffList(t *testing.T) {
	act, address := newSetup(t)
	pasted := "Lê An\tPhòng " + strings.Repeat("x", 50_000) + "\n" +
		strings.Repeat("Lê Hà\t\tVăn thư\n", 151) + strings.Repeat("?\n", 130)

	page := act.post("", address, filledIn(act.get("", address), url.Values{"ward": {"An Hòa"}, "pasted": {pasted}}))
	act.expect(page, http.StatusOK, "và 30 mục khác")
	page = act.post("", address, filledIn(page, url.Values{"pasted": {pasted}}))
	act.expect(page, http.StatusOK, "và 30 mục khác", "và 52 mục khác")
	if listed := strings.Count(page.text, "“?”"); listed != 100 {
		t.Errorf("%d skipped rows are listed", listed)
	}
	if strings.Contains(page.Body.String(), strings.Repeat("x", 301)) {
		t.Error("the page repeats the long cell")
	}
}

// setUpWard finishes the set-up with the pasted staff and the form's own guesses, and returns the ward's file.
func setUpWard(t *testing.T, pasted string, more url.Values) *organisation.File {
	t.Helper()
	act, address := newSetup(t)
	page := act.post("", address, url.Values{
		"ward": {"Xã A"}, "pasted": {pasted}, "procedures": {"certified-copy", "birth-registration", "assigned-task"},
	})
	more.Set("administrator", "khoatv")
	page = act.post("", address, filledIn(page, more))
	for range 2 { // the first press may show warnings
		if page.Code != http.StatusSeeOther {
			page = act.post("", address, filledIn(page, url.Values{"finish": {"1"}}))
		}
	}
	if page.Code != http.StatusSeeOther {
		t.Fatalf("the set-up is not finished:\n%s", page.text)
	}
	return source.District("", []byte(act.districtFile())).File
}

func rolesOf(f *organisation.File, id string) string {
	var roles []string
	for _, unit := range f.Units {
		for _, officer := range unit.Officers {
			if officer.ID == id {
				roles = append(roles, officer.Roles...)
			}
		}
	}
	return strings.Join(slices.Sorted(slices.Values(roles)), " ")
}

func TestSetupGivesNobodyARoleOnlyBecauseOfTheirUnit(t *testing.T) {
	const support = `
Hà Văn Lái	Văn phòng HĐND và UBND	Nhân viên lái xe
Tô Văn Vệ	Văn phòng HĐND và UBND	Bảo vệ
Cao Thị Vụ	Trung tâm Phục vụ hành chính công	Tạp vụ
Ngô Văn Trống	Trung tâm Phục vụ hành chính công`
	for _, council := range []string{
		"Đinh Văn Đồng\tLãnh đạo UBND\tChủ tịch HĐND\n",
		"Đinh Văn Đồng\tLãnh đạo HĐND\tChủ tịch\n",
	} {
		f := setUpWard(t, council+wardStaff+support, url.Values{})
		for _, id := range []string{"dongdv", "laihv", "vetv", "vuct", "trongnv"} {
			if roles := rolesOf(f, id); roles != organisation.ListReader {
				t.Errorf("%s has the roles %q", id, roles)
			}
		}
		leaders := f.Unit("lanh-dao-ubnd")
		if signers := leaders.OfficersInRole("signer"); !slices.Equal(signers, []string{"anhnd", "bichvt"}) {
			t.Errorf("the signers are %v, want the committee's chair and deputy chair", signers)
		}
		if leaders.Head != "anhnd" || f.Unit("committee").Head != "anhnd" || rolesOf(f, "tamhm") != "officer" {
			t.Errorf("the ward is\n%s", source.FormatDistrict(f))
		}
	}

	// The user knows better than the guess.
	workers := []string{"anhnd", "bichvt", "halt", "halt2", "khoatv", "lanmt", "tamhm", "huypq", "sonbv", "thult", "trongnv"}
	f := setUpWard(t, wardStaff+support, url.Values{"workers": workers})
	if rolesOf(f, "trongnv") != "officer one_stop" || rolesOf(f, "mydt") != organisation.ListReader {
		t.Errorf("the ticks were not followed:\n%s", source.FormatDistrict(f))
	}
}

func TestSetupKeepsNamesakes(t *testing.T) {
	const post = "\tPhòng Văn hóa - Xã hội\tChuyên viên"
	const namesakes = "\nNguyễn Thị Nga (A)" + post + "\nTrần Văn Hùng" + post + "\nTrần Văn Hùng" + post
	people := setUpWard(t, wardStaff+namesakes, url.Values{}).People()
	for login, name := range map[string]string{"ngant": "Nguyễn Thị Nga (A)", "hungtv": "Trần Văn Hùng", "hungtv2": "Trần Văn Hùng"} {
		if people[login].Name != name {
			t.Errorf("%s is %q, want %q", login, people[login].Name, name)
		}
	}

	// A row that is pasted a second time may be a namesake too, so the page says that it was left out.
	act, address := newSetup(t)
	page := act.post("", address, url.Values{"pasted": {namesakes}})
	act.expect(page, http.StatusOK, "Trần Văn Hùng: trùng tên", "Trần Văn Hùng (hungtv2), Chuyên viên")
	page = act.post("", address, filledIn(page, url.Values{"pasted": {"Trần Văn Hùng" + post}}))
	act.expect(page, http.StatusOK, "không được thêm lại: Trần Văn Hùng.")
}
