package webui_test

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/webui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/procedures"
)

// unmeteredRoutes are exempt. The exports and the feed stream the history. A seal reads the last block of up to 4,096
// entries, which is longer than either history here.
var unmeteredRoutes = []string{"/audit/export/{as}", "/api/v1/feed", "/api/v1/districts/{district}/seal"}

// costQueries are the queries that routes need, or that make them do other work.
var costQueries = map[string][]string{
	"/api/v1/cases":                    {"limit=20", "open=true", "overdue=true", "sample=2&seed=a&opened_from=2026-12-01"},
	"/api/v1/find":                     {"text=Newcomer"},
	"/api/v1/overview":                 {"", "period=2026-11"},
	"/api/v1/reports/{district}":       {"from=2026-12-01", "from=2026-11-01&to=2026-11-30", "from=2026-12-01&procedure=permit&network=true"},
	"/api/v1/reports/{district}/cases": {"finding=overdue&from=2026-12-01"},
	"/api/v1/work-log":                 {"", "month=2026-11"},
	"/audit/cases":                     {"finding=overdue", "between=mot-cua&and=lanh-dao&to=2026-11-30"},
	"/audit/sample":                    {"sample=2&seed=a"},
	"/cases":                           {"", "q=Newcomer"},
	"/city":                            {"", "period=2026-11"},
	"/city/excel":                      {"", "period=2026-11"},
	"/procedures/{name}/migrate":       {"from=1&to=2"},
	"/reassign":                        {"from=an&to=binh"},
	"/register":                        {"", "on=2026-11"},
}

// refusedRoutes need something that the ward of the test lacks. Every other route must answer somebody, because the
// cost of a refusal proves nothing.
var refusedRoutes = []string{
	"/demo", "/docs", "/docs/{name...}", "/setup", "/trust", "/trust/motcua.crt", "/resume/{token}",
	"/decision", "/lists/apologies", "/api/v1/districts/{district}/lists/{digest}",
}

// Law 9: every GET route of the API and the web UI reads as many rows after four quarters as after the last of them.
func TestARequestCostsWhatItAsksFor(t *testing.T) {
	short := newAgedWard(t, 1)
	long := newAgedWard(t, 4)
	for _, route := range short.routes() {
		if slices.Contains(unmeteredRoutes, route) {
			continue
		}
		queries := costQueries[route]
		if queries == nil {
			queries = []string{""}
		}
		for _, query := range queries {
			address := route + "?" + query
			isAnswered := false
			for _, officer := range agedWardOfficers {
				want, wantStatus := short.cost(officer, address)
				got, status := long.cost(officer, address)
				if status != wantStatus || max(got, want)*10 > min(got, want)*11 {
					t.Errorf("%s as %s: %d rows (status %d) after one quarter, %d rows (status %d) after four", address, officer, want, wantStatus, got, status)
				}
				isAnswered = isAnswered || status < http.StatusBadRequest
			}
			if isAnswered == slices.Contains(refusedRoutes, route) {
				t.Errorf("%s: answered is %t, contrary to refusedRoutes", address, isAnswered)
			}
		}
	}
}

// agedWard serves the API and the web UI of a ward that has worked for some quarters, until December 2026.
type agedWard struct {
	*fixture
	api      http.Handler
	meter    *meteredStore
	tokens   map[string]string // by officer
	lastCase string
}

// agedWardOfficers are a clerk, a leader, and an auditor who also administers the ward.
var agedWardOfficers = []string{"an", "chi", "dung"}

func newAgedWard(t *testing.T, quarters int) *agedWard {
	ctx := t.Context()
	meter := &meteredStore{Store: memory.New(memory.Config{Virtual: true})}
	eng, err := engine.Open(ctx, engine.Config{
		Store: meter, Calendars: procedures.Calendar, Attachments: &memory.Attachments{}, Plugins: []engine.Plugin{audit.New()},
		Procedures: func(string) ([]byte, error) { return []byte(permit), nil },
	})
	w := &agedWard{fixture: &fixture{Engine: eng, t: t}, meter: meter, tokens: map[string]string{}}
	w.check(err)
	w.check(eng.Advance(ctx, monday.AddDate(-1, 0, 0)))
	w.load(strings.Replace(wardFile, "roles: {desk", `  van-phong: {title: Văn phòng | Office, officers: {dung: [auditor, administrator]}}
roles: {auditor: [van-phong], administrator: [van-phong], desk`, 1))
	for month := time.Month(13 - 3*quarters); month <= time.December; month++ {
		w.work(month)
	}
	amended := strings.Replace(permit, "version: 1", "version: 2", 1)
	_, err = admin.For(eng.Operator()).Publish(ctx, engine.File{Name: "permit.yaml", Text: []byte(amended)})
	w.check(err)
	_, err = admin.For(w.in("xa-a")).Adopt(ctx, admin.Adoption{Procedure: "permit", Version: 2})
	w.check(err)
	w.check(eng.Advance(ctx, time.Date(2026, time.December, 28, 2, 0, 0, 0, time.UTC)))
	_, err = audit.For(w.in("xa-a")).Request(ctx)
	w.check(err)
	w.check(eng.RunOnce(ctx))

	people, err := signin.New(eng, signin.Config{})
	w.check(err)
	for _, officer := range agedWardOfficers {
		token, err := people.Operator(i18n.EN).NewToken(ctx, "xa-a", officer, time.Hour)
		w.check(err)
		w.tokens[officer] = token.Secret
	}
	w.api, err = httpapi.New(eng, httpapi.Config{Access: people})
	w.check(err)
	w.Handler, err = webui.New(eng, webui.Config{Access: people, Caller: func(ctx context.Context) (engine.Identity, bool) {
		officer, isKnown := ctx.Value(userKey{}).(string)
		return engine.Identity{District: "xa-a", Officer: officer}, isKnown
	}})
	w.check(err)
	return w
}

// work opens the cases of a month, and signs one in ten of them late. In the last quarter, one case a month stays open.
func (w *agedWard) work(month time.Month) {
	ctx := w.t.Context()
	day := time.Date(2026, month, 6, 2, 0, 0, 0, time.UTC)
	var late []string
	for i := range 40 {
		w.check(w.Advance(ctx, day.Add(time.Duration(i)*time.Minute)))
		number := w.fileCase(fmt.Sprint("Resident ", month, i))
		w.move(number, "an", "submit")
		if i%10 == 0 {
			late = append(late, number)
			continue
		}
		w.move(number, "chi", "sign")
	}
	if month >= time.October {
		w.lastCase = w.fileCase(fmt.Sprint("Newcomer ", month))
		w.move(w.lastCase, "an", "ask")
		w.move(w.lastCase, "an", "bring")
		w.move(w.lastCase, "an", "submit")
	}
	w.check(w.Advance(ctx, day.AddDate(0, 0, 18)))
	for _, number := range late {
		w.move(number, "chi", "sign")
		// Until its findings are answered, even an ended case is on a work list.
		_, err := w.in("xa-a").Do(ctx, number, engine.Command{Event: engine.AnswerFinding, Actor: "chi", Values: map[string]string{"reason": "Đi công tác"}})
		w.check(err)
	}
	w.check(w.RunOnce(ctx))
}

// routes returns the paths of all GET routes.
func (w *agedWard) routes() (paths []string) {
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
	for _, pattern := range mountedRoutes(w.t) {
		if !strings.HasPrefix(pattern, "POST ") {
			paths = append(paths, strings.TrimPrefix(pattern, "GET "))
		}
	}
	slices.Sort(paths)
	return paths
}

// cost fills in the wildcards of an address, requests it, and returns how many rows that has read.
func (w *agedWard) cost(officer, address string) (rows int64, status int) {
	address = strings.NewReplacer(
		"{$}", "", "{district}", "xa-a", "{case}", w.lastCase, "{procedure}", "permit", "documents/{name}", "documents/drawing",
		"{name}", "permit", "{slip}", "receipt", "{change}", "closure",
	).Replace(address)
	w.meter.rows.Store(0)
	status = w.request(officer, address).Code
	return w.meter.rows.Load(), status
}

func (w *agedWard) request(officer, address string) *httptest.ResponseRecorder {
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
	rows atomic.Int64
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

func (s *meteredStore) Journals(ctx context.Context, district string, ids []uuid.UUID) ([][]store.Record, error) {
	journals, err := s.Store.Journals(ctx, district, ids)
	for _, journal := range journals {
		s.rows.Add(int64(len(journal)))
	}
	return journals, err
}

func (s *meteredStore) Journal(ctx context.Context, district string, id uuid.UUID, after int64) iter.Seq2[store.Record, error] {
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
