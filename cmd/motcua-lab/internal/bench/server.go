package bench

import (
	"context"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// ServerResult is the speed of `motcua serve` on a store that holds a whole city. All 120 districts have summaries;
// some also have real cases, which can be read and moved.
type ServerResult struct {
	Store     string `json:"store"`
	Districts int    `json:"districts"`
	Summaries int    `json:"summaries"`
	Cases     int    `json:"cases"`
	// FirstAnswer is the number of seconds from the start to the first response.
	FirstAnswer float64 `json:"first_answer_seconds"`
	// Peak is the server's peak memory in bytes, or null if the system does not report it.
	Peak      *int64    `json:"peak_bytes"`
	Latencies []Latency `json:"answers"`
	// Moves compares moves over HTTP with those through the library, for each number of callers.
	Moves []MoveRatio `json:"moves"`
}

// Latency is the speed of one query, over HTTP or through the library.
type Latency struct {
	Question  string  `json:"question"`
	Over      string  `json:"over"` // "http" or "engine"; for moves also "bare"
	Callers   int     `json:"callers"`
	PerSecond float64 `json:"per_second"`
	P50       float64 `json:"p50_ms"`
	P99       float64 `json:"p99_ms"`
}

const (
	cityDistricts = 120
	busyDistricts = 8 // the districts with real cases
	fullPage      = 5000
	queryCount    = 13
)

// measureServer fills a city, starts the server on it, and measures typical queries.
func measureServer(ctx context.Context, o Options, p database, steps *progress) (s ServerResult, err error) {
	s = ServerResult{Store: p.name(), Districts: cityDistricts}
	c, err := newFixture(ctx, o, p, busyDistricts)
	if err != nil {
		return s, err
	}
	db, err := p.open(ctx)
	if err != nil {
		return s, err
	}
	defer db.Close()
	reconnect(c.store, db)
	s.Cases = len(c.cases)
	if s.Summaries, err = c.growToCity(ctx, o.City); err != nil {
		return s, fmt.Errorf("filling: %w", err)
	}
	if err := p.vacuum(ctx); err != nil {
		return s, err
	}
	w := &client{http: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 4096}}, tokens: map[string]string{}}
	auth, err := signin.New(c.engine, signin.Config{})
	if err != nil {
		return s, err
	}
	if err := w.issueTokens(ctx, auth, c.districts); err != nil {
		return s, err
	}
	if w.tokens["auditor"], err = newToken(ctx, auth, c.districts[0], "chi"); err != nil {
		return s, err
	}
	lookup, err := c.lookupPath(ctx)
	if err != nil {
		return s, err
	}
	steps.step()
	attachments, err := os.MkdirTemp("", "motcua-attachments-")
	if err != nil {
		return s, err
	}
	defer os.RemoveAll(attachments)
	began := time.Now()
	program, err := w.start(ctx, o.Program, p.address(), attachments)
	if err != nil {
		return s, err
	}
	defer func() {
		if stopped := program.stop(); err == nil {
			err = stopped
		}
	}()
	if err := w.sendAs(ctx, c.districts[0], "binh", http.MethodGet, "/api/v1/mine?limit=50", ""); err != nil {
		return s, err
	}
	s.FirstAnswer = time.Since(began).Seconds()
	for _, callers := range o.Callers {
		for _, q := range c.queries(w, lookup) {
			for _, by := range []struct {
				over string
				ask  func(context.Context) error
			}{{"engine", q.engine}, {"http", q.http}} {
				if by.ask == nil {
					continue
				}
				l, err := runLoad(ctx, callers, o.Time/4, o.Time, func(int) error { return by.ask(ctx) })
				if err != nil {
					return s, fmt.Errorf("%s, %s: %w", q.name, by.over, err)
				}
				s.Latencies = append(s.Latencies, Latency{q.name, by.over, callers, l.rate(), l.quantile(50), l.quantile(99)})
			}
			steps.step()
		}
	}
	if err := s.compareMoves(ctx, o, c, w, steps); err != nil {
		return s, fmt.Errorf("move: %w", err)
	}
	s.Peak = peakMemory(program.Process.Pid)
	return s, nil
}

// growToCity adds the remaining districts, and about as many summaries as rows. It returns the number of summaries.
func (c *fixture) growToCity(ctx context.Context, rows int) (int, error) {
	first := c.districts[0]
	names := c.districts
	for i := len(names); i < cityDistricts; i++ {
		names = append(names, fmt.Sprintf("city-%03d", i))
	}
	for i, name := range names {
		audit, units := `"`+first+`:audit"`, "units:\n" // the first district's auditors see every district
		if i == 0 {
			audit = "audit"
			units = units + "  audit: {title: Thanh tra | Audit, head: chi, officers: {chi: [auditor]}}\n"
		}
		text := strings.NewReplacer("units:\n", units, "roles: {", "roles: {auditor: ["+audit+"], ").Replace(districtFile)
		if err := loadDistrict(ctx, c.engine, name, text); err != nil {
			return 0, err
		}
	}
	if err := c.engine.RunOnce(ctx); err != nil {
		return 0, err
	}
	made, err := c.store.Summaries(ctx, store.SummaryQuery{District: first, Limit: 1})
	if err != nil || len(made) == 0 {
		return 0, fmt.Errorf("no summaries in %s: %w", first, err)
	}
	each, model := rows/cityDistricts, names[len(names)-1]
	for done := 0; done < each; done += fullPage {
		page := make([]store.Summary, min(fullPage, each-done))
		for i := range page {
			page[i] = pastSummary(done+i, made[0].Edition)
		}
		if err := c.store.Summarise(ctx, model, "", 0, 0, page); err != nil {
			return 0, err
		}
	}
	return each*cityDistricts + len(c.cases), c.db.copySummaries(ctx, model, names[:len(names)-1])
}

// pastSummary returns the summary of the nth case of the past year; the case itself does not exist. One in nine was
// late, and three in seven have findings.
func pastSummary(n int, edition int64) store.Summary {
	opened := time.Now().UTC().Truncate(time.Hour).Add(-time.Duration(n%8760+1000) * time.Hour)
	r := store.Summary{
		Case: uuid.UUID{6: 0x70, 8: 0x80}, Seq: int64(n%12) + 3, Edition: edition, Procedure: "bench", State: "done", Outcome: "done",
		Opened: opened, Changed: opened.Add(time.Duration(n%900) * time.Hour), SettledLate: n%9 == 0,
		Found: []string{"", "", "", "", "idle", "idle overdue", "ping-pong"}[n%7],
	}
	if n%37 > 0 {
		r.Procedure = fmt.Sprint("bench-", n%37)
	}
	r.Settled = r.Changed
	r.Month = fmt.Sprint(r.Changed.Format("2006-01"), " unit-", n%37%8) // a procedure has its unit
	binary.BigEndian.PutUint64(r.Case[8:], uint64(n)|1<<63)
	return r
}

// query is a request through the library and over HTTP. For pages, engine is nil.
type query struct {
	name         string
	engine, http func(context.Context) error
}

// lookupPath returns the path that the code on a case's receipt leads to.
func (c *fixture) lookupPath(ctx context.Context) (path string, err error) {
	k := &c.cases[0]
	receipt, err := c.engine.Operator().Within(k.district).Slip(ctx, engine.SlipQuery{Kind: view.SlipReceipt, Case: k.id})
	return "/lookup?" + url.Values{"number": {receipt.Case}, "letters": {receipt.Code}}.Encode(), err
}

// queries returns the queries, which address the districts with real cases. lookup is the result of lookupPath.
func (c *fixture) queries(w *client, lookup string) []query {
	anyDistrict := func() string { return c.districts[rand.IntN(len(c.districts))] }
	get := func(officer, path string) func(context.Context) error {
		return func(ctx context.Context) error {
			d := anyDistrict()
			return w.sendAs(ctx, d, officer, http.MethodGet, strings.ReplaceAll(path, "NAME", d), "")
		}
	}
	list := func(q engine.Query) func(context.Context) error {
		return func(ctx context.Context) error {
			q := q
			q.Limit = 50
			_, err := c.engine.Operator().Within(anyDistrict()).Cases(ctx, q)
			return err
		}
	}
	inspect := func(path string) func(context.Context) error {
		return func(ctx context.Context) error { return w.send(ctx, w.tokens["auditor"], http.MethodGet, path, "") }
	}
	one := func() *benchCase { return &c.cases[rand.IntN(len(c.cases))] }
	return []query{
		{"overview page", nil, inspect("/city")},
		{"coverage", func(ctx context.Context) error {
			_, err := admin.For(c.engine.Operator()).Coverage(ctx)
			return err
		}, inspect("/api/v1/coverage")},
		{"list by due", list(engine.Query{Open: true, Order: view.ByDue}), get("binh", "/api/v1/cases?open=true&order=due&limit=50")},
		{"list latest", list(engine.Query{Order: "-" + view.ByChange}), get("binh", "/api/v1/cases?order=-changed&limit=50")},
		{"find", list(engine.Query{Text: "0007"}), get("binh", "/api/v1/find?text=0007&limit=50")},
		{"mine", list(engine.Query{Mine: "binh"}), get("binh", "/api/v1/mine?limit=50")},
		{"case", func(ctx context.Context) error {
			k := one()
			_, err := c.engine.Operator().Within(k.district).Case(ctx, k.id)
			return err
		}, func(ctx context.Context) error {
			k := one()
			return w.sendAs(ctx, k.district, "binh", http.MethodGet, "/api/v1/cases/"+k.id, "")
		}},
		{"my work page", nil, get("binh", "/")},
		{"reception page", nil, get("an", "/reception")},
		{"procedures page", nil, get("binh", "/procedures")},
		{"audit page", nil, get("an", "/audit")},
		{"case page", nil, func(ctx context.Context) error {
			k := one()
			return w.sendAs(ctx, k.district, "binh", http.MethodGet, "/cases/"+k.id, "")
		}},
		{"look-up page", nil, get("an", lookup)},
	}
}
