package pagetest

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/public"
	"github.com/motcua/motcua/adapters/webui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// unmeteredRoutes are exempt from the test of rows read. The exports and the feed stream the history. A checkpoint
// reads the last block of up to 4,096 entries, which is longer than either history here.
var unmeteredRoutes = []string{"/audit/export/{as}", "/api/v1/feed", "/api/v1/districts/{district}/checkpoint"}

// costQueries lists, by route, the query strings that the route requires or that make it do different work.
var costQueries = map[string][]string{
	"/api/v1/cases":              {"limit=20", "open=true", "any_overdue=true", "sample=2&seed=a&opened_from=2026-12-01"},
	"/api/v1/find":               {"text=Newcomer"},
	"/api/v1/overview":           {"", "period=2026-11"},
	"/api/v1/reports/{district}": {"from=2026-12-01", "from=2026-11-01&to=2026-11-30", "from=2026-12-01&procedure=permit"},

	"/api/v1/reports/{district}/procedures/{name}": {"", "period=2026-11", "period=2026-W50"},

	"/api/v1/work-log": {"", "month=2026-11"},
	"/audit/sample":    {"sample=2&seed=a"},
	"/cases": {
		"limit=20", "q=Newcomer", "pending", "result_overdue", "suspended", "missed_in=2026-W45..2026-W50",
		"on_time_in=2026-11", "overrun_in=2026-11&charged=an", "step_late", "received_in=2026-11",
		"postponed_in=2026-11",
		"pending_after=2026-11", "passed_in=2026-11", "measured_in=2026-11", "worked_in=2026-11", "found_in=2026-11",
	},
	"/cases.xlsx":                {"procedure=permit&received_in=2026-11"},
	"/city":                      {"", "message", "period=2026-11"},
	"/city/excel":                {"", "period=2026-11"},
	"/fees.xlsx":                 {"on=2026-11"},
	"/procedures/{name}":         {"", "period=2026-11"},
	"/procedures/{name}/migrate": {"from=1&to=2"},
	"/reassign":                  {"from=an&to=binh"},
	"/register":                  {"", "on=2026-11"},
}

// refusedRoutes need something that the test's ward lacks. Every other route must succeed for at least one officer,
// because the cost of a refusal proves nothing.
var refusedRoutes = []string{
	"/demo", "/docs", "/docs/{name...}", "/setup", "/trust", "/trust/motcua.crt", "/resume/{token}",
	"/decision", "/admin/members", "/admin/members.xlsx", "/admin/storm",
}

// Law 9: every GET route of the API and the web UI reads as many rows in a ward with four quarters of history as in a
// ward with only the last two. One quarter would not do, because the 13 weeks that lead up to November begin in the
// quarter before.
//
// Both cost tests run under synctest, which stops real time. The engine reloads the names of officers after some
// seconds, and that read would otherwise be counted in one ward but not in the other.
func TestRowsReadPerRequestDoNotGrowWithHistory(t *testing.T) {
	testenv.NeedFull(t)
	synctest.Test(t, compareHistories)
}

func compareHistories(t *testing.T) {
	short := newAgedWard(t, 2)
	long := newAgedWard(t, 4)
	for _, route := range short.routes() {
		if slices.Contains(unmeteredRoutes, route) {
			continue
		}
		for _, query := range queriesOf(route, costQueries) {
			address := route + "?" + query
			isAnswered := false
			for _, officer := range short.officers {
				want, wantStatus := short.cost(officer, address)
				got, status := long.cost(officer, address)
				if status != wantStatus || max(got, want)*10 > min(got, want)*11 {
					t.Errorf("%s as %s: %d rows (status %d) after two quarters, %d rows (status %d) after four",
						address, officer, want, wantStatus, got, status)
				}
				isAnswered = isAnswered || status < http.StatusBadRequest
			}
			if isAnswered == slices.Contains(refusedRoutes, route) {
				t.Errorf("%s: answered is %t, contrary to refusedRoutes", address, isAnswered)
			}
		}
	}
}

// streamingRoutes yield the whole history, and so may call the store more often as it grows. The feed never ends.
var streamingRoutes = []string{"/audit/export/{as}", "/api/v1/feed"}

// pageQueries overrides costQueries in the test that counts store calls. It adds queries about an earlier time. Its
// samples are large enough to include every case, because a small sample could have cases with children in one ward and
// not in the other.
var pageQueries = map[string][]string{
	"/{$}": {"", "tab=waiting"},
	"/api/v1/cases": {
		"", "limit=20", "open=true", "any_overdue=true", "sample=50&seed=a&opened_from=2026-12-01", "at=2026-12-16T02:00:00Z",
	},
	"/cases": {
		"", "q=Newcomer", "pending&procedure=permit", "result_overdue", "looping", "missed_in=2026-W45..2026-W53",
		"on_time_in=2026-12", "overrun_in=2026-12&charged=an", "received_in=2026-12", "passed_in=2026-12",
		"measured_in=2026-12", "worked_in=2026-12", "found_in=2026-12",
	},
	"/cases.xlsx":      {"procedure=permit"},
	"/api/v1/mine":     {"", "at=2026-12-16T02:00:00Z"},
	"/api/v1/overview": {"", "period=2026-11", "at=2026-12-16T02:00:00Z"},
	"/audit/sample":    {"sample=50&seed=a"},
}

// Law 9: no GET route of the API or the web UI calls the store once for each case that it shows or counts. Unless
// testenv.Full() is set, each route is requested only with its first query, and only at the last stage.
func TestStoreCallsPerPageDoNotGrowWithCaseCount(t *testing.T) { synctest.Test(t, compareFewAndMany) }

func compareFewAndMany(t *testing.T) {
	few := newWardWithCases(t, 5)
	many := newWardWithCases(t, 40)
	stages := []struct {
		name  string
		reach func(*costWard)
	}{
		{"before the summaries are written", func(*costWard) {}},
		{"after the summaries are written", func(w *costWard) { w.check(w.RunOnce(t.Context())) }},
		{"when the summaries are outdated", func(w *costWard) { w.setClock(december(28)) }},
		{"while the parents do not know that children have ended", (*costWard).answerRequests},
	}

	for i, stage := range stages {
		stage.reach(few)
		stage.reach(many)
		if !testenv.Full() && i < len(stages)-1 {
			continue
		}

		for _, route := range few.routes() {
			if slices.Contains(streamingRoutes, route) {
				continue
			}
			for _, query := range firstUnlessFull(queriesOf(route, pageQueries, costQueries)) {
				compareCalls(t, few, many, stage.name, route, query)
			}
		}
	}
}

// allowedGrowth is how many more calls of the store a request may make for 40 cases than for 5.
const allowedGrowth = 2

// compareCalls requests a route in both wards as each officer, and fails if the larger ward calls the store more often.
func compareCalls(t *testing.T, few, many *costWard, stage, route, query string) {
	t.Helper()

	address := route + "?" + query
	isAnswered := false
	for _, officer := range few.officers {
		want, wantStatus := few.calls(officer, address)
		got, status := many.calls(officer, address)
		where := fmt.Sprintf("%s as %s, %s", address, officer, stage)
		if status != wantStatus || status >= http.StatusInternalServerError {
			t.Errorf("%s: status %d for 5 cases, %d for 40", where, wantStatus, status)
		}
		if len(got) > len(want)+allowedGrowth {
			t.Errorf("%s:\n 5 cases: %v\n40 cases: %v", where, tally(want), tally(got))
		}
		isAnswered = isAnswered || status < http.StatusBadRequest
	}

	// Only those who administer every district may confirm the clock, and nobody here does that for the police.
	isRefused := slices.Contains(refusedRoutes, route) || route == "/clock"
	if isAnswered == isRefused {
		t.Errorf("%s, %s: answered is %t, contrary to refusedRoutes", address, stage, isAnswered)
	}
}

// tally returns how often each method was called.
func tally(calls []string) map[string]int {
	counts := map[string]int{}
	for _, method := range calls {
		counts[method]++
	}
	return counts
}

// queriesOf returns the queries with which a route is requested, from the first table that has any.
func queriesOf(route string, tables ...map[string][]string) []string {
	for _, table := range tables {
		if queries := table[route]; queries != nil {
			return queries
		}
	}
	return []string{""}
}

// firstUnlessFull returns all items if testenv.Full() is set, and otherwise only the first.
func firstUnlessFull[T any](items []T) []T {
	if !testenv.Full() {
		return items[:1]
	}
	return items
}

// costWard serves the API and the web UI of a ward, and measures what they ask of the store.
type costWard struct {
	*fixture
	access     *signin.Access
	api        http.Handler // it serves the public pages too
	meter      *meteredStore
	proxy      *storetest.Faulty // injects no fault, and only lists the calls
	officers   []string          // who makes the requests, as [fixture.get] names them
	tokens     map[string]string // by officer
	lastCase   string
	consulting []string // the cases that have children
}

// newCostWard returns a costWard with the given district files, loaded in November 2025. Its requests are made by a
// clerk, a leader, and an auditor who also administers the ward.
func newCostWard(t *testing.T, permitText string, districts ...string) *costWard {
	w := &costWard{
		meter:    &meteredStore{Store: memory.New(memory.Config{Virtual: true})},
		officers: []string{"an", "chi", "dung"},
		tokens:   map[string]string{},
	}
	w.proxy = storetest.NewFaulty(w.meter)
	eng, err := engine.Open(t.Context(), engine.Config{
		Store: w.proxy, Calendars: procedures.Calendar, Attachments: &memory.Attachments{},
		Plugins:    []engine.Plugin{audit.New()},
		Procedures: func(string) ([]byte, error) { return []byte(permitText), nil },
		Builtins:   engine.AllBuiltins(),
		Language:   i18n.VI,
	})
	w.fixture = &fixture{Engine: eng, t: t}
	w.check(err)

	w.check(eng.Advance(t.Context(), monday.AddDate(-1, 0, 0)))
	for _, file := range districts {
		w.load(file)
	}
	return w
}

// auditedWard is [wardFile] with an auditor.
var auditedWard = strings.Replace(wardFile, "roles: {desk",
	`  van-phong: {title: Văn phòng | Office, officers: {dung: [auditor, administrator]}}
roles: {auditor: [van-phong], administrator: [van-phong], desk`, 1)

// adoptSecondVersion gives the open cases a version to which they can migrate.
func (w *costWard) adoptSecondVersion(permitText string) {
	amended := strings.Replace(permitText, "version: 1", "version: 2", 1)
	_, err := admin.For(w.Operator()).Publish(w.t.Context(), source.File{Name: "permit.yaml", Text: []byte(amended)})
	w.check(err)
	_, err = admin.For(w.in("xa-a")).Adopt(w.t.Context(), admin.Adoption{Procedure: "permit", Version: 2})
	w.check(err)
}

// serve starts the API and the web UI, and gives each officer a token.
func (w *costWard) serve() {
	identityOf := func(name string) view.Identity {
		if district, officer, isElsewhere := strings.Cut(name, ":"); isElsewhere {
			return view.Identity{District: district, Officer: officer}
		}
		return view.Identity{District: "xa-a", Officer: name}
	}

	people, err := signin.New(w.Engine, signin.Config{})
	w.check(err)
	for _, name := range w.officers {
		who := identityOf(name)
		token, err := people.Operator(i18n.EN).NewToken(w.t.Context(), who.District, who.Officer, 30*24*time.Hour)
		w.check(err)
		w.tokens[name] = token.Secret
	}

	pages, err := public.New(w.Engine, public.Config{Access: people, Login: loginOf})
	w.check(err)
	w.access = people
	w.api, err = httpapi.New(w.Engine, httpapi.Config{Access: people, Public: pages, Log: slog.New(slog.DiscardHandler)})
	w.check(err)
	caller := func(ctx context.Context) (view.Identity, bool) {
		name, isKnown := ctx.Value(userKey{}).(string)
		return identityOf(name), isKnown
	}
	w.Handler, err = webui.New(w.Engine, webui.Config{Access: people, Caller: caller})
	w.check(err)
}

// newAgedWard returns a ward that has worked for some quarters, until December 2026.
func newAgedWard(t *testing.T, quarters int) *costWard {
	ctx := t.Context()
	w := newCostWard(t, permit, auditedWard)
	for month := time.Month(13 - 3*quarters); month <= time.December; month++ {
		w.work(month)
	}
	w.adoptSecondVersion(permit)

	w.check(w.Advance(ctx, december(28)))
	_, err := audit.For(w.in("xa-a")).Request(ctx)
	w.check(err)
	w.check(w.RunOnce(ctx))

	w.serve()
	return w
}

// december returns 9:00 in the ward on a day of December 2026.
func december(day int) time.Time { return time.Date(2026, time.December, day, 2, 0, 0, 0, time.UTC) }

// consultingPermit is [permit] with a step that opens two children: one in the ward, and one at the police.
var consultingPermit = strings.NewReplacer(
	"roles: {", "roles: {police: Công an | Police, ",
	"starts: [sign]", "starts: [examine]",
	"      measure:", "      consult: {title: Hỏi | Consult, to: consulting}\n      measure:",
	"  supplement:\n", `  consulting:
    owner: desk
    duty: Chờ ý kiến | Await the opinions
    waits_for: child
    within: 4 working days
    opens:
      leaders: {at: signer, within: 3 working days}
      police: {at: police, within: 3 working days}
    transitions:
      answered: {title: Đã có ý kiến | Answered, after: all children, to: sign}
  supplement:
`).Replace(permit)

const policeFile = `language: 1
district: cong-an
answers: [xa-a]
title: Công an | Police
calendar: vietnam
units:
  truc-ban: {title: Trực ban | Duty office, head: em, officers: {em: [auditor]}}
roles: {auditor: [truc-ban]}
procedures: {}
`

// newWardWithCases returns a ward on 17 December 2026 with the given number of cases, of five kinds in equal shares,
// and their children. The scheduler has not yet processed December's transitions. A police officer makes requests too,
// because the parents of the police's cases are in another district.
func newWardWithCases(t *testing.T, cases int) *costWard {
	ward := strings.Replace(auditedWard, "roles: {auditor", `roles: {police: ["cong-an:truc-ban"], auditor`, 1)
	w := newCostWard(t, consultingPermit, policeFile, ward)
	w.officers = append(w.officers, "cong-an:em")
	w.setClock(december(1))
	_, err := audit.For(w.in("xa-a")).Request(t.Context())
	w.check(err)
	w.check(w.RunOnce(t.Context()))

	// file opens a fifth of the cases, and makes the same transitions in each. The applicants differ, because opening a
	// case reads the journals of similar cases.
	filed := 0
	file := func(transitions ...string) (numbers []string) {
		for range cases / 5 {
			filed++
			number := w.fileCase(fmt.Sprint("Newcomer ", filed))
			w.moveAll(number, transitions...)
			numbers = append(numbers, number)
		}
		return numbers
	}
	signedLate := file()
	file("submit", "send_back", "submit", "send_back", "submit", "send_back", "submit") // overdue, and in a loop
	w.consulting = file("ask", "bring", "submit", "send_back", "consult")               // overdue, like its children
	w.lastCase = w.consulting[0]                                                        // it has a document and a receipt
	w.adoptSecondVersion(consultingPermit)

	// Make the desk overrun its step in these cases. Otherwise only the larger ward would reach the 20 punctual steps
	// that earn a unit praise, and an overview makes an extra read of the period's findings before it praises a unit.
	w.setClock(december(4))
	for _, number := range signedLate {
		w.moveAll(number, "submit")
	}

	w.setClock(december(15))
	for _, number := range signedLate {
		w.moveAll(number, "sign")
		w.answerFinding(number)
	}
	file("ask", "bring", engine.Claim) // on time, and with the clerk
	file("ask")                        // waits for the applicant

	w.setClock(december(17))
	w.serve()
	return w
}

// answerRequests has the leader agree to each request for an opinion in the ward.
func (w *costWard) answerRequests() {
	for _, parent := range w.consulting {
		w.transition(parent+".1", "chi", "agree")
	}
}

// setClock advances only the clock, so no timer fires and no summary is written.
func (w *costWard) setClock(to time.Time) { w.check(w.meter.Advance(w.t.Context(), to)) }

// moveAll makes the given transitions in a case, each as an officer who is allowed to.
func (w *costWard) moveAll(number string, events ...string) {
	for _, event := range events {
		officer := "an"
		if event == "sign" || event == "send_back" {
			officer = "chi"
		}
		w.transition(number, officer, event)
	}
}

// work opens the cases of a month, and signs one in ten of them late. In the last quarter, one case a month stays open.
func (w *costWard) work(month time.Month) {
	ctx := w.t.Context()
	day := time.Date(2026, month, 6, 2, 0, 0, 0, time.UTC)
	var late []string
	for i := range 40 {
		w.check(w.Advance(ctx, day.Add(time.Duration(i)*time.Minute)))
		number := w.fileCase(fmt.Sprint("Resident ", month, i))
		w.transition(number, "an", "submit")
		if i%10 == 0 {
			late = append(late, number)
			continue
		}
		w.transition(number, "chi", "sign")
	}
	if month >= time.October {
		w.lastCase = w.fileCase(fmt.Sprint("Newcomer ", month))
		w.transition(w.lastCase, "an", "ask")
		w.transition(w.lastCase, "an", "bring")
		w.transition(w.lastCase, "an", "submit")
	}
	w.check(w.Advance(ctx, day.AddDate(0, 0, 18)))
	for _, number := range late {
		w.transition(number, "chi", "sign")
	}
	w.check(w.RunOnce(ctx))
}

// answerFinding has the leader explain a case.
func (w *costWard) answerFinding(number string) {
	values := map[string]any{"reason": "Đi công tác"}
	answer := engine.Command{Event: engine.AnswerFinding, Actor: "chi", Input: values}
	_, err := w.in("xa-a").Do(w.t.Context(), number, answer)
	w.check(err)
}

// routes returns the paths of all GET routes for officers. Those for applicants have tests of their own, which begin
// with [TestRowsReadPerApplicantRequestDoNotGrowWithWardHistory].
func (w *costWard) routes() []string {
	paths := slices.DeleteFunc(w.apiRoutes(), isApplicantsRoute)
	for _, pattern := range mountedRoutes(w.t) {
		if !strings.HasPrefix(pattern, "POST ") {
			paths = append(paths, strings.TrimPrefix(pattern, "GET "))
		}
	}
	slices.Sort(paths)
	return paths
}

// apiRoutes returns the paths of all GET routes of the API.
func (w *costWard) apiRoutes() (paths []string) {
	var description struct{ Paths map[string]map[string]any }
	w.check(json.Unmarshal(w.request("an", "/api/v1/openapi.json").Body.Bytes(), &description))
	if len(description.Paths) == 0 {
		w.t.Fatal("the API describes no route")
	}
	for path, methods := range description.Paths {
		if methods["get"] != nil {
			paths = append(paths, "/api/v1"+path)
		}
	}
	return paths
}

// cost fills in the wildcards of an address and requests it. It returns the number of rows read, and the HTTP status.
func (w *costWard) cost(officer, address string) (rows int64, status int) {
	address = strings.NewReplacer(
		"{$}", "", "{district}", "xa-a", "{case}", w.lastCase, "{procedure}", "permit", "documents/{name}", "documents/drawing",
		"{name}", "permit", "{officer}", "chi", "{slip}", "receipt", "{change}", "closure",
	).Replace(address)
	w.meter.rows.Store(0)
	status = w.request(officer, address).Code
	return w.meter.rows.Load(), status
}

// calls is like cost, but returns the methods of the store that were called.
func (w *costWard) calls(officer, address string) (methods []string, status int) {
	w.proxy.Inject(storetest.Fault{})
	_, status = w.cost(officer, address)
	return w.proxy.Calls(), status
}

func (w *costWard) request(officer, address string) *httptest.ResponseRecorder {
	if !strings.HasPrefix(address, "/api/") {
		return w.get(officer, address).ResponseRecorder
	}
	r := httptest.NewRequestWithContext(w.t.Context(), http.MethodGet, "http://localhost"+address, nil)
	r.Header.Set("Authorization", "Bearer "+w.tokens[officer])
	got := httptest.NewRecorder()
	w.api.ServeHTTP(got, r)
	return got
}

// meteredStore counts the cases, summaries, entries and items that a store returns.
type meteredStore struct {
	store.Store
	rows, journals atomic.Int64
}

func (s *meteredStore) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	s.rows.Add(int64(len(keys)))
	return s.Store.Rows(ctx, keys)
}

func (s *meteredStore) List(ctx context.Context, q store.Query) ([]store.Row, error) {
	rows, err := s.Store.List(ctx, q)
	s.rows.Add(int64(len(rows)))
	return rows, err
}

func (s *meteredStore) Summaries(ctx context.Context, q store.SummaryQuery) ([]store.Summary, error) {
	rows, err := s.Store.Summaries(ctx, q)
	s.rows.Add(int64(len(rows)))
	return rows, err
}

func (s *meteredStore) Items(ctx context.Context, kind, district string) ([]store.Item, error) {
	items, err := s.Store.Items(ctx, kind, district)
	s.rows.Add(int64(len(items)))
	return items, err
}

func (s *meteredStore) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	s.journals.Add(int64(len(keys)))
	cases, err := s.Store.Load(ctx, keys)
	for i := range cases {
		s.rows.Add(1 + int64(len(cases[i].Journal)))
	}
	return cases, err
}

func (s *meteredStore) Journal(ctx context.Context, district string, id uuid.UUID, after int64) iter.Seq2[store.Record, error] {
	s.journals.Add(1)
	return s.counted(s.Store.Journal(ctx, district, id, after))
}

func (s *meteredStore) Log(ctx context.Context, district string, after int64) iter.Seq2[store.Record, error] {
	return s.counted(s.Store.Log(ctx, district, after))
}

func (s *meteredStore) counted(records iter.Seq2[store.Record, error]) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		for rec, err := range records {
			s.rows.Add(1)
			if !yield(rec, err) {
				return
			}
		}
	}
}
