package bench

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth/signin"
	"github.com/motcua/motcua/engine/calendar"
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
	// Transitions compares moves over HTTP with those through the library, for each number of callers.
	Transitions []TransitionRatio `json:"transitions"`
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
func measureServer(ctx context.Context, opts Options, db database, steps *progress) (result ServerResult, err error) {
	result = ServerResult{Store: db.name(), Districts: cityDistricts}
	fix, err := newFixture(ctx, opts, db, busyDistricts)
	if err != nil {
		return ServerResult{}, err
	}
	st, err := db.open(ctx)
	if err != nil {
		return ServerResult{}, err
	}
	defer st.Close()
	reconnect(fix.store, st) // newFixture has closed the connections that it used

	result.Cases = len(fix.cases)
	if result.Summaries, err = fix.growToCity(ctx, opts.City); err != nil {
		return ServerResult{}, fmt.Errorf("filling: %w", err)
	}
	if err := db.vacuum(ctx); err != nil {
		return ServerResult{}, err
	}

	web, err := fix.newCityClient(ctx)
	if err != nil {
		return ServerResult{}, err
	}
	lookup, err := fix.lookupPath(ctx)
	if err != nil {
		return ServerResult{}, err
	}
	steps.step()

	attachments, err := os.MkdirTemp("", "motcua-attachments-")
	if err != nil {
		return ServerResult{}, err
	}
	defer os.RemoveAll(attachments)

	began := time.Now()
	server, err := web.start(ctx, opts.Program, db.address(), attachments)
	if err != nil {
		return ServerResult{}, err
	}
	defer func() { err = cmp.Or(err, server.stop()) }()
	if err := web.sendAs(ctx, fix.districts[0], "binh", http.MethodGet, "/api/v1/mine?limit=50", ""); err != nil {
		return ServerResult{}, err
	}
	result.FirstAnswer = time.Since(began).Seconds()

	for _, callers := range opts.Callers {
		for _, q := range fix.queries(web, lookup) {
			if err := result.measureQuery(ctx, q, callers, opts.Time); err != nil {
				return ServerResult{}, err
			}
			steps.step()
		}
	}

	if err := result.compareTransitions(ctx, opts, fix, web, steps); err != nil {
		return ServerResult{}, fmt.Errorf("transition: %w", err)
	}
	result.Peak = peakMemory(server.Process.Pid)
	return result, nil
}

// newCityClient returns a client with tokens for the officers of the busy districts, and for the auditor whom
// growToCity has added.
func (c *fixture) newCityClient(ctx context.Context) (*client, error) {
	auth, err := signin.New(c.engine, signin.Config{})
	if err != nil {
		return nil, err
	}

	jar, err := cookiejar.New(nil) // the look-up hands the receipt to the case's page in a cookie
	if err != nil {
		return nil, err
	}
	web := &client{
		http:   &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 4096}, Jar: jar},
		tokens: map[string]string{},
	}
	if err := web.issueTokens(ctx, auth, c.districts); err != nil {
		return nil, err
	}
	if web.tokens["auditor"], err = newToken(ctx, auth, c.districts[0], "chi"); err != nil {
		return nil, err
	}
	return web, nil
}

// measureQuery measures and records a query over HTTP and, unless it is a page, through the library. Each way runs for
// length, after a warm-up of a quarter of that.
func (s *ServerResult) measureQuery(ctx context.Context, q query, callers int, length time.Duration) error {
	ways := []struct {
		over string
		ask  func(context.Context) error
	}{{"engine", q.engine}, {"http", q.http}}

	for _, way := range ways {
		if way.ask == nil {
			continue // a page exists only over HTTP
		}
		measured, err := runLoad(ctx, callers, length/4, length, func(int) error { return way.ask(ctx) })
		if err != nil {
			return fmt.Errorf("%s, %s: %w", q.name, way.over, err)
		}

		s.Latencies = append(s.Latencies, Latency{
			Question:  q.name,
			Over:      way.over,
			Callers:   callers,
			PerSecond: measured.rate(),
			P50:       measured.quantile(50),
			P99:       measured.quantile(99),
		})
	}
	return nil
}

// growToCity adds the remaining districts, and about as many made-up summaries as rows. It returns their number plus
// that of the fixture's open cases.
func (c *fixture) growToCity(ctx context.Context, rows int) (int, error) {
	names, err := c.loadCityDistricts(ctx)
	if err != nil {
		return 0, err
	}

	// The made-up summaries take their edition from a real one. With an outdated edition the engine would try to
	// recompute them, although their cases do not exist.
	if err := c.engine.RunOnce(ctx); err != nil {
		return 0, err
	}
	first := names[0]
	made, err := c.store.Summaries(ctx, store.SummaryQuery{District: first, Limit: 1})
	if err != nil {
		return 0, err
	}
	if len(made) == 0 { // not expected, because RunOnce has just summarised the fixture's cases
		return 0, fmt.Errorf("no summaries in %s", first)
	}

	// Only the last district is filled through the store, and the database copies its rows to the others. The last is
	// chosen because it has no real cases, whose summaries would be copied too.
	perDistrict := rows / cityDistricts
	last, others := names[len(names)-1], names[:len(names)-1]
	for done := 0; done < perDistrict; done += fullPage {
		page := make([]store.Summary, min(fullPage, perDistrict-done))
		for i := range page {
			page[i] = pastSummary(done+i, made[0].Edition)
		}
		// With equal log positions, Summarise writes the rows without moving any reader's cursor.
		if err := c.store.Summarise(ctx, last, "", 0, 0, page); err != nil {
			return 0, err
		}
	}
	if err := c.db.copySummaries(ctx, last, others); err != nil {
		return 0, err
	}
	return perDistrict*cityDistricts + len(c.cases), nil
}

// loadCityDistricts loads all districts of the city and returns their names, the fixture's own first. The first
// district gets an audit unit, whose auditor sees every district.
func (c *fixture) loadCityDistricts(ctx context.Context) ([]string, error) {
	names := c.districts
	for i := len(names); i < cityDistricts; i++ {
		names = append(names, fmt.Sprintf("city-%03d", i))
	}

	for i, name := range names {
		// The other districts bind their role auditor to the first district's unit, written as district:unit.
		auditUnit := `"` + names[0] + `:audit"`
		units := "units:\n"
		if i == 0 {
			auditUnit = "audit"
			units += "  audit: {title: Thanh tra | Audit, head: chi, officers: {chi: [auditor]}}\n"
		}

		template := districtFile
		if i < len(c.districts) { // the fixture's own keep their calendar
			template = weekdaysDistrictFile
		}

		edits := strings.NewReplacer("units:\n", units, "roles: {", "roles: {auditor: ["+auditUnit+"], ")
		if err := loadDistrict(ctx, c.engine, name, edits.Replace(template)); err != nil {
			return nil, err
		}
	}
	return names, nil
}

// pastSummary returns the summary of the nth past case; the case itself does not exist. One in nine was late, and three
// in seven have findings. The openings spread over a year that ended 1,000 hours ago, and a case lasts less than 900,
// so that it has ended by now. Its id has the form of a version 7 UUID: n makes it unique, and 1<<63 sets the variant.
func pastSummary(n int, edition int64) store.Summary {
	const hoursInYear = 8760
	opened := time.Now().UTC().Truncate(time.Hour).Add(-time.Duration(n%hoursInYear+1000) * time.Hour)
	ended := opened.Add(time.Duration(n%900) * time.Hour)
	kind := n % 37 // selects the procedure; a prime, so that it varies independently of lateness and findings

	summary := store.Summary{
		Case:         uuid.UUID{6: 0x70, 8: 0x80},
		Seq:          int64(n%12) + 3,
		Edition:      edition,
		Procedure:    "bench",
		State:        "done",
		Outcome:      "done",
		Opened:       opened,
		Changed:      ended,
		Received:     opened,
		Resolved:     ended,
		ResolvedLate: n%9 == 0,
		Found:        []string{"", "", "", "", "idle", "idle overdue", "ping-pong"}[n%7],
		Month:        ended.Format("2006-01"),
		CountsIn:     totalDay(ended).String(),
	}
	// Kind 0 keeps the procedure that the districts really run. The other names exist only in summaries.
	if kind > 0 {
		summary.Procedure = fmt.Sprint("bench-", kind)
	}
	summary.Figures = pastFigures(totalDay(opened), totalDay(ended), summary.ResolvedLate)
	binary.BigEndian.PutUint64(summary.Case[8:], uint64(n)|1<<63)
	return summary
}

// totalDay returns the day of Summary.CountsIn for a time.
func totalDay(at time.Time) calendar.Date {
	monday, _, _ := view.WeekOf(calendar.DateOf(at.Date())).Dates()
	return max(monday, calendar.DateOf(at.Year(), at.Month(), 1))
}

// pastFigures returns the figures of a past case of three steps, each of which was an hour over if the case was late.
// They name no unit, because the rows are copied between districts, and a unit belongs to one.
func pastFigures(received, ended calendar.Date, isLate bool) store.Figures {
	ofDays := store.Figure{Step: "promise:kept", Party: fmt.Sprintf("%d %d 0 %[2]d 0", received, ended)}
	ofCase, ofStep := store.Amounts{Count: 1}, store.Amounts{Count: 1}
	if isLate {
		const whole = 1_000_000 // fractions are counted in millionths
		ofCase.Over = whole
		ofStep.Over = whole
		ofStep.Overrun = 3600
		ofDays = store.Figure{Step: "promise:late", Party: fmt.Sprintf("%d 0 %d 0 0", received, ended)}
	}

	ofDays.Count = 1
	figures := []store.Figure{ofDays, {Amounts: ofCase}}
	for _, step := range []string{"check", "review", "sign"} {
		figures = append(figures, store.Figure{Step: step, Amounts: ofStep})
	}
	return store.FiguresOf(figures)
}

// query is a request through the library and over HTTP. For pages, engine is nil.
type query struct {
	name         string
	engine, http func(context.Context) error
}

// lookupPath returns the path that the code on a case's receipt leads to.
func (c *fixture) lookupPath(ctx context.Context) (path string, err error) {
	k := &c.cases[0]
	query := engine.SlipQuery{Kind: view.SlipReceipt, Case: k.id}
	receipt, err := c.engine.Operator().InDistrict(k.district).Slip(ctx, query)
	return "/lookup?" + url.Values{"number": {receipt.Case}, "letters": {receipt.Code}}.Encode(), err
}

// queries returns the queries to measure. Those about one district go to a district with real cases. lookup is the
// result of lookupPath.
func (c *fixture) queries(web *client, lookup string) []query {
	type request = func(context.Context) error
	anyDistrict := func() string { return c.districts[rand.IntN(len(c.districts))] }
	anyCase := func() *benchCase { return &c.cases[rand.IntN(len(c.cases))] }

	// The requests over HTTP.
	get := func(officer, path string) request {
		return func(ctx context.Context) error {
			return web.sendAs(ctx, anyDistrict(), officer, http.MethodGet, path, "")
		}
	}
	getAsAuditor := func(path string) request {
		return func(ctx context.Context) error { return web.send(ctx, web.tokens["auditor"], http.MethodGet, path, "") }
	}
	getCase := func(prefix string) request {
		return func(ctx context.Context) error {
			k := anyCase()
			return web.sendAs(ctx, k.district, "binh", http.MethodGet, prefix+k.id, "")
		}
	}

	// The requests through the library.
	list := func(q view.Query) request {
		q.Limit = 50
		return func(ctx context.Context) error {
			_, err := c.engine.Operator().InDistrict(anyDistrict()).Cases(ctx, q)
			return err
		}
	}
	readCoverage := func(ctx context.Context) error {
		_, err := admin.For(c.engine.Operator()).Coverage(ctx)
		return err
	}
	readCase := func(ctx context.Context) error {
		k := anyCase()
		_, err := c.engine.Operator().InDistrict(k.district).Case(ctx, k.id)
		return err
	}

	return []query{
		{"overview page", nil, getAsAuditor("/city")},
		{"coverage", readCoverage, getAsAuditor("/api/v1/coverage")},
		{
			"list by due",
			list(view.Query{Open: true, Order: view.ByDue}),
			get("binh", "/api/v1/cases?open=true&order=due&limit=50"),
		},
		{"list latest", list(view.Query{Order: "-" + view.ByChange}), get("binh", "/api/v1/cases?order=-changed&limit=50")},
		// 0007 is the end of the number of a district's seventh case of the day.
		{"find", list(view.Query{Text: "0007"}), get("binh", "/api/v1/find?text=0007&limit=50")},
		{"mine", list(view.Query{Mine: "binh"}), get("binh", "/api/v1/mine?limit=50")},
		{"case", readCase, getCase("/api/v1/cases/")},
		{"my work page", nil, get("binh", "/")},
		{"reception page", nil, get("an", "/reception")},
		{"procedures page", nil, get("binh", "/procedures")},
		{"audit page", nil, get("an", "/audit")},
		{"case page", nil, getCase("/cases/")},
		{"look-up page", nil, get("an", lookup)},
	}
}
