package pagetest

import (
	"context"
	"iter"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/store"
)

// countingStore counts how often rows, journals and private values are read.
type countingStore struct {
	*memory.Store
	rows, journals, private atomic.Int64
	lost                    string      // the id of a case whose journal Load loses
	failsItems              atomic.Bool // makes PutItems fail
}

func (s *countingStore) PutItems(ctx context.Context, district string, items []store.Item) error {
	if s.failsItems.Load() {
		return store.ErrUnavailable
	}
	return s.Store.PutItems(ctx, district, items)
}

func (s *countingStore) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	s.rows.Add(int64(len(keys)))
	return s.Store.Rows(ctx, keys)
}

func (s *countingStore) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	s.rows.Add(int64(len(keys)))
	s.journals.Add(int64(len(keys)))
	all, err := s.Store.Load(ctx, keys)
	for i := range all {
		if keys[i].Case.String() == s.lost {
			all[i].Journal = nil
		}
	}
	return all, err
}

func (s *countingStore) Journal(ctx context.Context, district string, id uuid.UUID, after int64) iter.Seq2[store.Record, error] {
	s.journals.Add(1)
	return s.Store.Journal(ctx, district, id, after)
}

func (s *countingStore) Private(ctx context.Context, district string, ids []uuid.UUID) ([][]store.PrivateValue, error) {
	s.private.Add(int64(len(ids)))
	return s.Store.Private(ctx, district, ids)
}

// reads returns the three counts since it was last called.
func (s *countingStore) reads() [3]int64 {
	return [3]int64{s.rows.Swap(0), s.journals.Swap(0), s.private.Swap(0)}
}

// cityFile has the city's offices, which run no procedure. Khuê audits the ward, and Linh
// administers it.
const cityFile = `language: 1
district: thanh-pho
title: Thành phố | City
calendar: vietnam
units:
  thanh-tra: {title: Thanh tra | Inspectorate, head: khue, officers: {khue: {name: Lý Minh Khuê, roles: [auditor]}}}
  van-phong: {title: Văn phòng | Office, head: vinh, officers: {vinh: [administrator], linh: [administrator]}}
roles: {auditor: [thanh-tra], administrator: [van-phong]}
procedures: {}
`

const cityAuditor, cityAdministrator = "thanh-pho:khue", "thanh-pho:linh"

// newFixtureWithCity is like newFixture, with the offices of cityFile.
func newFixtureWithCity(t *testing.T) *fixture {
	t.Helper()
	p := newFixture(t)
	p.load(cityFile)
	p.load(strings.Replace(wardFile, "roles: {desk", `roles: {auditor: ["thanh-pho:thanh-tra"], administrator: ["thanh-pho:van-phong"], desk`, 1))
	return p
}

// The page of a case without a parent or children reads the row, the journal and the private values once each. That
// holds for any form of its address, and with any section open.
func TestCasePageLoadsCaseRowJournalAndPrivateValuesFromStoreOnceEach(t *testing.T) {
	p := newFixture(t)
	number := p.fileCase("Trần Thị Nở")
	p.transition(number, "an", "submit")
	p.transition(number, "chi", "send_back")
	p.transition(number, "an", "claim")
	p.check(p.RunOnce(t.Context()))
	for address, words := range map[string]string{
		"/cases/" + number:                                "<h1>Trần Thị Nở ",
		"/cases/" + p.id(number):                          "<q>Thiếu bản vẽ</q>",
		"/cases/" + number + "?do=ask":                    `name="value.reason"`,
		"/cases/" + number + "?done=" + number + "&seq=4": "Đã ghi “Nhận xử lý”",
	} {
		p.store.reads()
		p.expect(p.get("an", address), http.StatusOK, words)
		if got := p.store.reads(); got != [3]int64{1, 1, 1} {
			t.Errorf("%s reads the row, the journal and the private values %v times", address, got)
		}
	}
}

// Everybody who sees a case sees its plain values. Only those who may read it see personal ones.
func TestCasePageHidesPersonalDataFromOfficerWhoseUnitNeverHeldCase(t *testing.T) {
	p := newFixtureWith(t, strings.NewReplacer(
		"data:\n", "data:\n  fee: {type: money, title: Lệ phí | Fee}\n", "needs: [floors]", "needs: [floors, fee]").Replace(permit))
	number := p.fileCase("Trần Thị Nở")
	_, err := p.Operator().Do(t.Context(), number, engine.Command{Event: "measure", Actor: "an", Input: map[string]any{"floors": "3", "fee": "1250000"}})
	p.check(err)
	plain := []string{"<dt>Số tầng</dt><dd>3</dd>", "<dt>Lệ phí</dt><dd>1.250.000 đồng</dd>"}
	p.expect(p.get("an", "/cases/"+number), http.StatusOK, append(plain, "<dt>Chủ hộ</dt><dd>Trần Thị Nở</dd>")...)
	other := p.get("chi", "/cases/"+number)
	if p.expect(other, http.StatusOK, plain...); strings.Contains(other.text, "Chủ hộ") || strings.Contains(other.text, "Trần Thị Nở") {
		t.Error("an officer whose unit never had the case reads a personal value")
	}
}

// The page has a single primary button. The other transitions are collapsed, with the most serious last. Impossible
// transitions are not shown.
func TestCasePageHighlightsMainTransitionAndCollapsesOthers(t *testing.T) {
	p := newFixture(t)
	number := p.fileCase("Trần Thị Nở")
	p.transition(number, "binh", "claim")
	page := p.get("binh", "/cases/"+number).text
	row, menu, _ := strings.Cut(page[strings.Index(page, `id="do"`):], `<details class="menu">`)
	menu, _, _ = strings.Cut(menu, "</details>")
	if strings.Count(row, `class="act"`) != 1 || strings.Count(row, `class="act quiet"`) != 0 || !strings.Contains(row, ">Trình ký<") {
		t.Errorf("the row of buttons is %s", row)
	}
	if !strings.Contains(menu, ">Ghi chú<") || !strings.Contains(menu, ">Rút</a></div>") {
		t.Errorf("the menu is %s", menu)
	}
	if strings.Contains(page, "Phân công") {
		t.Error("a move is shown that only the head can make")
	}
}

// Once a head has erased a personal value, the journal names its field and links no file.
func TestErasedValueDisappearsFromCasePage(t *testing.T) {
	p := newFixture(t)
	number := p.fileCase("Trần Thị Nở")
	page := p.submit("an", "/cases/"+number, url.Values{"do": {"erase"}, "etag": {p.etag(number)}, "value.field": {"owner"}, "value.reason": {"Theo yêu cầu"}})
	if p.expect(page, http.StatusOK, "<small>Chủ hộ</small>"); strings.Contains(page.text, "Trần Thị Nở") {
		t.Error("the erased value is still shown")
	}
}

// The city's auditor sees a ward's cases, however they are addressed, with their reasons and
// personal values, and can do nothing to them.
func TestCityAuditorReadsAWardsCases(t *testing.T) {
	p := newFixtureWithCity(t)
	number := p.fileCase("Trần Thị Nở")
	p.transition(number, "an", "ask")
	for _, ref := range []string{number, p.id(number)} {
		page := p.get(cityAuditor, "/cases/"+ref)
		p.expect(page, http.StatusOK, "<q>Thiếu bản vẽ</q>", "<h1>Trần Thị Nở ")
		if strings.Contains(page.text, `name="do"`) || strings.Contains(page.text, "?do=") {
			t.Error("an auditor is offered a move")
		}
	}
	p.expect(p.audit(cityAuditor, "/audit"), http.StatusOK, "2 mục của 1 hồ sơ")
	for _, form := range []url.Values{{"do": {"claim"}, "etag": {p.etag(number)}}, {"do": {"note"}, "draft": {"1"}}} {
		p.expect(p.post(cityAuditor, "/cases/"+number, form), http.StatusForbidden)
	}
	p.expect(p.get(cityAdministrator, "/cases/"+number), http.StatusNotFound)
}

func TestFormWithoutETagIsShownAgainAsStale(t *testing.T) {
	p := newFixture(t)
	number := p.fileCase("Trần Thị Nở")
	etag := p.etag(number)
	got := p.post("an", "/cases/"+number, url.Values{"do": {"note"}, "value.reason": {"Đã gọi điện"}})
	p.expect(got, http.StatusConflict, "Trang đã cũ", "Đã gọi điện", `name="etag" value="`+etag+`"`)
	p.expect(p.post("an", "/many", url.Values{"do": {"claim"}, "case": {number + " 1"}}), http.StatusConflict, "trang đã cũ")
}

// A command that the case cannot have is refused on the case's own page.
func TestPostingUnknownOrEmptyActionShowsConflictErrorOnCasePage(t *testing.T) {
	p := newFixture(t)
	number := p.fileCase("Trần Thị Nở")
	for _, event := range []string{"fly", ""} {
		got := p.post("an", "/cases/"+number, url.Values{"do": {event}, "etag": {p.etag(number)}})
		if p.expect(got, http.StatusConflict, `class="notice is-error"`, "<b>Một cửa</b>"); strings.Contains(got.text, "Xác nhận") {
			t.Errorf("the move %q has a form", event)
		}
	}
}

func TestHomePageLinksAdministratorWhoHandlesNoCasesToProcedureList(t *testing.T) {
	p := newFixtureWithCity(t)
	p.expect(p.get(cityAdministrator, "/"), http.StatusOK, "Vị trí công tác này không xử lý hồ sơ", `<a class="act" href="/procedures">`)
	for _, who := range []string{cityAuditor, "thanh-pho:vinh"} { // each heads a unit
		p.expect(p.get(who, "/"), http.StatusOK, "Không có hồ sơ nào phải xử lý")
	}
	p.expect(p.get("nobody", "/"), http.StatusForbidden, "Không có quyền")
}

func TestWorklistHidesButtonOfTransitionWhoseUseLimitIsReached(t *testing.T) {
	p := newFixtureWith(t, strings.Replace(permit, "      ask: {", "      hurry: {title: Trình gấp | Hurry, at_most: 1, to: sign}\n      ask: {", 1))
	number := p.fileCase("Trần Thị Nở")
	p.transition(number, "an", "claim")
	const button = ">Trình gấp</button>"
	p.expect(p.get("an", "/"), http.StatusOK, button)
	p.transition(number, "an", "hurry")
	p.transition(number, "chi", "send_back")
	p.transition(number, "an", "claim")
	desk := p.get("an", "/")
	if p.expect(desk, http.StatusOK, ">Trình ký</button>"); strings.Contains(desk.text, button) {
		t.Error("the desk offers a move that is used up")
	}
}

// The ward's only signer is told of a case that nobody has claimed, and that it is new.
func TestWorklistCountsUnclaimedCaseAndMarksItNewOnlyOnFirstView(t *testing.T) {
	p := newFixture(t)
	number := p.fileCase("Trần Thị Nở")
	desk := p.get("chi", "/")
	p.expect(desk, http.StatusOK, "Không có hồ sơ nào phải xử lý")
	p.check(p.Advance(t.Context(), monday.Add(time.Hour)))
	p.transition(number, "an", "submit")
	for _, isNew := range []bool{true, false} {
		r := httptest.NewRequestWithContext(context.WithValue(t.Context(), userKey{}, "chi"), http.MethodGet, "/", nil)
		for _, c := range desk.Result().Cookies() {
			r.AddCookie(c)
		}
		desk = response{ResponseRecorder: httptest.NewRecorder()}
		p.ServeHTTP(desk, r)
		desk.text = desk.Body.String()
		p.expect(desk, http.StatusOK, "<title>(1) ", ">Cần làm 1</a>", "1 việc đang chờ", `class="act quiet">Ký<`, `class="act quiet">Nhận xử lý<`)
		if strings.Contains(desk.text, "<mark>Mới</mark> Nguyễn Văn An: trình ký") != isNew {
			t.Errorf("the case is marked as new: %t", !isNew)
		}
	}
}

// Applicants who must bring a paper or collect a result are listed with their telephone numbers,
// and a call is recorded with one click.
func TestCounterPageListsApplicantsToPhoneAboutMissingDocumentsOrReadyResults(t *testing.T) {
	p := newFixtureWith(t, strings.NewReplacer(
		"needs: [owner],", "needs: [owner], issues: receipt,",
		"Sign, to: done}", "Sign, to: collect}",
		"stops: [done]", "stops: [collect]",
		"  done: {", `  collect:
    owner: desk
    waits_for: applicant
    duty: Trả kết quả | Hand over the result
    within: 30 days
    transitions:
      hand_over: {title: Trả kết quả | Hand over, issues: result, to: done}
  done: {`).Replace(permit))
	lacking, err := p.in("xa-a").OpenCase(t.Context(), engine.Opening{Procedure: "permit", Command: engine.Command{
		Actor: "an", Input: map[string]any{"owner": "Hoàng Văn Tú", "phone": "0900 000 417"},
	}})
	p.check(err)
	p.transition(lacking.Number, "an", "ask")
	ready := p.fileCase("Bùi Thị Nga")
	p.transition(ready, "an", "submit")
	p.transition(ready, "chi", "sign")
	p.expect(p.get("an", "/reception"), http.StatusOK, "Kết quả có từ 16/11, chưa đến nhận")
	desk := p.get("an", "/reception?tab=supplements")
	p.expect(desk, http.StatusOK, `<a href="tel:0900000417">0900 000 417`, "Còn thiếu: Bản vẽ",
		`name="do" value="applicant.called"`)
	desk = p.press("an", desk, lacking.Number, "applicant.called", nil)
	p.expect(desk, http.StatusOK, "16/11, Nguyễn Văn An: Đã gọi cho người nộp")
}

func TestCasePageShowsHourlyLimitCalculationToTheMinute(t *testing.T) {
	p := newFixtureWith(t, strings.Replace(permit, "within: 2 working days", "within: 2 working hours", 1))
	p.check(p.Advance(t.Context(), monday.Add(1234567*time.Microsecond)))
	page := p.get("an", "/cases/"+p.fileCase("Trần Thị Nở")+"?history")
	p.expect(page, http.StatusOK, `class="proof">Thời hạn: 2 giờ làm việc`)
	if found := regexp.MustCompile(`\d:\d\d:\d\d|Lịch: `).FindString(page.text); found != "" {
		t.Errorf("the page says %q", found)
	}
}

// Anybody who can see a case can replay it, but only auditors see the audit result and the hash. The replay includes
// entries that are due but not yet written.
func TestJournalEntryViewShowsVerificationResultAndHashOnlyToAuditors(t *testing.T) {
	p := newFixtureWithCity(t)
	number := p.fileCase("Trần Thị Nở")
	address := "/cases/" + number + "?entry="
	p.expect(p.get(cityAuditor, address+"1"), http.StatusOK, "Đã kiểm tra lại <b>1 mục</b>", "Mã băm")
	page := p.get("binh", address+"1")
	p.expect(page, http.StatusOK, "Hồ sơ tại thời điểm", "Mục 1/1")
	if strings.Contains(page.text, "Đã kiểm tra lại") || strings.Contains(page.text, "Mã băm") {
		t.Error("an officer who may not audit is shown the audit")
	}
	// advance only the clock, so that no entry is written
	p.check(p.store.Advance(t.Context(), monday.AddDate(0, 0, 3)))
	p.expect(p.get("binh", address+"99"), http.StatusOK, "<b>Chậm bước</b>")
}

// BenchmarkCase measures the page of an open case that was sent back four times.
func BenchmarkCase(b *testing.B) {
	p := newFixture(b)
	number := p.fileCase("Trần Thị Nở")
	for range 4 {
		p.transition(number, "an", "submit")
		p.transition(number, "chi", "send_back")
	}
	p.transition(number, "an", "claim")
	p.check(p.RunOnce(b.Context()))
	p.benchmark(b, "an", "/cases/"+number)
}

// BenchmarkSampleCase measures the page of a new case in a ward that runs all shipped procedures.
func BenchmarkSampleCase(b *testing.B) {
	p := newSampleWard(b)
	id := p.fileAs("em", "birth-registration", "Trần Thị Nở")
	p.check(p.RunOnce(b.Context()))
	p.benchmark(b, "em", "/cases/"+id)
}

// benchmark requests a page again and again.
func (act *fixture) benchmark(b *testing.B, officer, address string) {
	act.expect(act.get(officer, address), http.StatusOK)
	r := httptest.NewRequestWithContext(context.WithValue(b.Context(), userKey{}, officer), http.MethodGet, address, nil)
	b.ReportAllocs()
	for b.Loop() {
		act.ServeHTTP(&httptest.ResponseRecorder{}, r)
	}
}

func TestCaseIsFoundByURLOrSearchUsingCallerSuppliedKeyContainingSlashes(t *testing.T) {
	p := newFixture(t)
	opened, err := p.in("xa-a").OpenCase(t.Context(), engine.Opening{
		Procedure: "permit", Key: "26/001/FUL", Command: engine.Command{Actor: "an", Input: map[string]any{"owner": "Lê An"}},
	})
	p.check(err)
	p.expect(p.get("an", "/cases/26%2F001%2FFUL"), http.StatusOK, "26/001/FUL", "Lê An")
	for from, want := range map[string]string{"/cases?q=26/001/FUL": "/cases/" + opened.Number, "/cases/26%2F001%2FFUL?lang=en": "/cases/26%2F001%2FFUL"} {
		if to := p.get("an", from).Header().Get("Location"); to != want {
			t.Errorf("%s leads to %q", from, to)
		}
	}
}
