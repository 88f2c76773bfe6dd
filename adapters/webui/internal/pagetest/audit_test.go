package pagetest

import (
	"fmt"
	"math"
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/view"
)

// audit presses the button on an audit page, lets the audit run, and returns the page with the result.
func (p *fixture) audit(who, address string) response {
	p.t.Helper()
	p.post(who, address, nil)
	p.check(p.RunOnce(p.t.Context()))
	return p.get(who, address)
}

// An auditor or a head can audit the journal and gets the result in words.
func TestAuditPageLetsAuditorOrUnitHeadVerifyJournalAndReportsTampering(t *testing.T) {
	p := newFixture(t)
	number := p.fileCase("Trần Thị Nở")
	p.fileCase("Lê Văn Tám")
	p.transition(number, "an", "submit")
	p.expect(p.get("an", "/audit"), 200, `Kiểm tra ngay</button>`, `<a href="/audit" aria-current="page">`)
	p.expect(p.post("binh", "/audit", nil), http.StatusForbidden)
	p.post("an", "/audit", nil)
	p.expect(p.get("an", "/audit?progress"), 200, "đang chờ bắt đầu", "<progress", "Ngừng cập nhật trang này")
	p.expect(p.get("an", "/audit"), 200, "Theo dõi tiến độ")
	p.expect(p.audit("an", "/audit"), 200, "Nhất quán: mọi mục nhật ký đều đúng quy tắc.</h2>", "3 mục của 2 hồ sơ",
		"Không có bản chốt sổ thì không loại trừ được việc nhật ký đã bị viết lại.")
	p.expectNone(p.audit("an", "/audit"), "Mã khởi tạo", "XES", "motcua audit") // a head is no auditor
	audited, _ := newAdministered(t)
	p.expect(audited.audit("oanh", "/audit"), 200, "Dấu đối chiếu", "Mã khởi tạo", "motcua audit witness",
		`name="from" type="date" value="2026-11-01"`)
	p.expect(p.get("an", "/cases/"+number+"?entry=1"), 200,
		"Đã kiểm tra lại <b>2 mục</b>", "Mã băm của mục này: <code>", `rel="next" href="/cases/`+number+`?entry=2"`)
	p.expect(p.get("binh", "/audit"), http.StatusForbidden)
	if page := p.get("binh", "/"); strings.Contains(page.text, `href="/audit"`) {
		t.Error("who may not audit is shown the way there")
	}

	// erase without a journal entry, which the audit must detect
	if n, err := p.store.Erase(t.Context(), "xa-a", uuid.MustParse(p.id(number)), 1, math.MaxInt64, "owner"); n != 1 || err != nil {
		t.Fatalf("Erase = %d, %v; want 1", n, err)
	}
	aboveHeading := p.audit("an", "/audit")
	aboveHeading.text, _, _ = strings.Cut(aboveHeading.text, "<h1>")
	p.expect(aboveHeading, 200, `<a href="/cases/`+number+`">KHÔNG KHỚP: hồ sơ `+number+`, mục 1: `)
	p.expect(aboveHeading, 200, "CHƯA XÁC MINH", "Số hồ sơ đã tính: 2; không tính được: 0.")
}

func TestAuditPageSelectsPeriodAndSaysHowToGetRestOfLongList(t *testing.T) {
	p := newFixture(t)
	numbers := p.fileForSignature(201)
	p.check(p.Advance(t.Context(), monday.AddDate(0, 1, 0)))
	link := func(i int) string { return `<a href="/cases/` + numbers[i] + `">` }

	page := p.audit("an", "/audit")
	p.expect(page, 200, link(199), "200 hồ sơ đầu trong số 201", `href="/audit?district=xa-a&all"`)
	p.expectNone(page, link(200))
	p.expect(p.get("an", "/audit?period=2026-11&all"), 200, link(200), `class="due-late">201<`)
	p.expectNone(p.get("an", "/audit?period=2026-12"), link(0), "due-late")
	p.expect(p.get("an", "/audit?period=soon"), http.StatusUnprocessableEntity)
}

// A case of November is erased in November, which the audit lists. The page is opened in December.
func TestAuditPageKeepsToTheChosenPeriodInItsDocumentAndItsSample(t *testing.T) {
	p, _ := newAdministered(t)
	number := p.fileForSignature(1)[0]
	erasure := engine.Command{Event: engine.Erase, Input: map[string]any{"field": "owner", "reason": "Theo yêu cầu"}}
	_, err := p.As(view.Identity{District: "xa-a", Officer: "chi"}).Do(t.Context(), number, erasure)
	p.check(err)
	p.check(p.Advance(t.Context(), monday.AddDate(0, 1, 0)))
	p.audit("oanh", "/audit")

	const accusation = "16/11/2026 09:"
	p.expect(p.get("oanh", "/audit?period=2026-11"), 200, accusation,
		`name="from" type="date" value="2026-11-01"`, `name="to" type="date" value="2026-11-30"`)
	p.expectNone(p.get("oanh", "/audit?period=2026-12"), accusation)

	reversed := p.getInEnglish("oanh", "/audit/sample?from=2026-11-30&to=2026-11-01&seed=1&sample=5")
	p.expect(reversed, http.StatusUnprocessableEntity, "ends on 01/11/2026, before it begins on 30/11/2026")
}

func TestAuditPageShowsOfficersNamesUntilTheyAreErased(t *testing.T) {
	p := newFixture(t)
	p.expect(p.audit("an", "/audit"), 200, "Chưa có hồ sơ nào")
	p.expectNone(p.get("an", "/audit"), "KHÔNG KHỚP")

	number := p.fileForSignature(1)[0]
	p.transition(number, "chi", engine.Claim)
	erasure := engine.Command{Event: engine.Erase, Input: map[string]any{"field": "owner", "reason": "Theo yêu cầu"}}
	_, err := p.As(view.Identity{District: "xa-a", Officer: "chi"}).Do(t.Context(), number, erasure)
	p.check(err)
	p.check(p.Advance(t.Context(), monday.AddDate(0, 1, 0)))

	page := p.audit("an", "/audit")
	p.expect(page, 200, "Phạm Chi (Lãnh đạo)", "“Phạm Chi”")
	p.expectNone(page, "chi (Lãnh đạo)", "“chi”")

	p.check(admin.For(p.Operator().InDistrict("xa-a")).EraseOfficer(t.Context(), "chi"))
	p.expectNone(p.get("an", "/audit"), "Phạm Chi")
}

func TestAuditPageShowsRefilingToHeadUnlessItIsConfidential(t *testing.T) {
	for _, isConfidential := range []bool{false, true} {
		p := newFixtureWith(t, permit+fmt.Sprintln("confidential:", isConfidential))
		clerk := p.As(view.Identity{District: "xa-a", Officer: "binh"})
		file := func(events ...string) string {
			opening := engine.Opening{Procedure: "permit", Applicant: "001"}
			opening.Input = map[string]any{"owner": "Lê Văn Tám"}
			opened, err := clerk.OpenCase(t.Context(), opening)
			p.check(err)
			for _, event := range events {
				_, err := clerk.Do(t.Context(), opened.Case, engine.Command{Event: event})
				p.check(err)
			}
			return opened.Number
		}
		first, second := file("submit", "withdraw"), file("submit")
		p.check(p.Advance(t.Context(), monday.AddDate(0, 1, 0)))

		page := p.audit("an", "/audit")
		if !isConfidential {
			p.expect(page, 200, second, `nộp lại của <a href="/cases/`+first+`">`)
			continue
		}
		p.expectNone(page, first, second, "nộp lại", "Cấp giấy phép")

		result, err := audit.Replay(t.Context(), p.store, audit.Options{})
		p.check(err)
		if text := render.Text(result, "en"); strings.Contains(text, first) || !strings.Contains(text, "1 case is on time") {
			t.Errorf("an auditor's document must count the withdrawn case without naming it:\n%s", text)
		}
	}
}

// Every page shows the lost period for a week after the restore. The audit page shows it permanently.
func TestDataLossNoticeAfterBackupRestoreExpiresOnHomePageButStaysOnAuditPage(t *testing.T) {
	p := newFixture(t)
	if _, err := backup.BeginEpoch(t.Context(), p.Engine, "xa-a"); err != nil {
		t.Fatal(err)
	}
	const lost = "đến 16/11/2026 09:00:00 có thể không còn"
	p.expect(p.get("binh", "/"), 200, lost, "tiếp nhận lại")
	if err := p.Advance(t.Context(), monday.AddDate(0, 0, 8)); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(p.get("binh", "/").text, lost) {
		t.Error("the notice stays")
	}
	p.expect(p.get("an", "/audit"), 200, lost)
}

func TestInspectorCanDrawSampleOfCases(t *testing.T) {
	p := newFixture(t)
	first := p.fileCase("Trần Thị Nở")
	p.fileCase("Lê Văn Tám")
	p.expect(p.get("an", "/audit/sample?sample=5&seed=48213&entries=1"), 200, "Chọn trong 1 hồ sơ", first)

	// In December, the sample leaves November out unless it is asked for it.
	p.check(p.Advance(t.Context(), monday.AddDate(0, 1, 0)))
	const address = "/audit/sample?sample=5&seed=1"
	page := p.get("an", address)
	p.expect(page, 200, "01/12/2026", "16/12/2026")
	p.expectNone(page, first)
	p.expect(p.get("an", address+"&to=2026-11-16"), 200, first, "01/11/2026", "16/11/2026")
	p.expect(p.get("an", address+"&from=soon"), http.StatusUnprocessableEntity)
}

func TestPreviousAndNextJournalEntryLinksKeepCaseHistoryOpen(t *testing.T) {
	act := newFixture(t)
	number := act.fileForSignature(1)[0]
	act.transition(number, "chi", "send_back")
	address := "/cases/" + number
	act.expect(act.get("an", address+"?history&entry=2"), 200,
		`rel="prev" href="`+address+`?entry=1&history&back"`, `rel="next" href="`+address+`?entry=3&history" autofocus`)
	act.expect(act.get("an", address+"?entry=2&back"), 200, `?entry=1&back" autofocus`, `?entry=3">`)
}
