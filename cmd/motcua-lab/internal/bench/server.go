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
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// ServerResult is the speed of `motcua serve` on a database as large as a city's, with 120 districts.
//
// Most past cases exist only as summaries, which are the cached rows that lists and reports read. Summaries is the
// number of those rows. Cases is the number of real open cases, which are in a few of the districts.
type ServerResult struct {
	Store     string `json:"store"`
	Districts int    `json:"districts"`
	Summaries int    `json:"summaries"`
	Cases     int    `json:"cases"`
	// FirstAnswer is the number of seconds from starting the server to its first response.
	FirstAnswer float64 `json:"first_answer_seconds"`
	// Peak is the server's peak memory in bytes, or null if the system does not report it.
	Peak      *int64    `json:"peak_bytes"`
	Latencies []Latency `json:"answers"`
	// Transitions compares the throughput of transitions over HTTP with that of the Go library, for each number of
	// callers.
	Transitions []TransitionRatio `json:"transitions"`
}

// Latency is the throughput and response time of one kind of request, which Question names. P50 and P99 are percentiles
// in milliseconds.
type Latency struct {
	Question string `json:"question"`
	// Over says how the request was made: "http" (through the server) or "engine" (through the Go library). Transitions
	// are also measured as "bare", through a minimal HTTP handler.
	Over      string  `json:"over"`
	Callers   int     `json:"callers"`
	PerSecond float64 `json:"per_second"`
	P50       float64 `json:"p50_ms"`
	P99       float64 `json:"p99_ms"`
}

const (
	cityDistricts = 120
	busyDistricts = 8 // the number of districts that have real cases
	fullPage      = 5000
	queryCount    = 13
)

// measureServer benchmarks `motcua serve` on a database as large as a city's. It fills db with about opts.City past
// cases, starts the server, and measures typical queries and transitions for each number of concurrent callers.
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

// newCityClient returns an HTTP client with API tokens for the officers of the fixture's districts. The client also has
// a token for the city's auditor, under the key "auditor". Call growToCity first, which creates the auditor.
func (c *fixture) newCityClient(ctx context.Context) (*client, error) {
	auth, err := signin.New(c.engine, signin.Config{})
	if err != nil {
		return nil, err
	}

	jar, err := cookiejar.New(nil) // the applicant's look-up page needs cookies, to pass on the details of the receipt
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

// measureQuery measures one kind of request through the Go library and over HTTP, and appends the results to
// s.Latencies. A web page is measured only over HTTP. The length parameter is the duration of each measurement, which
// follows a warm-up a quarter as long.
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

// growToCity enlarges the fixture's database to the size of a city, with cityDistricts districts. For speed, it stores
// each past case only as a fake summary, which is the cached row that lists and reports read. The rows parameter is the
// approximate number of past cases.
//
// It returns the total number of cases, both fake and real.
func (c *fixture) growToCity(ctx context.Context, rows int) (int, error) {
	names, err := c.loadCityDistricts(ctx)
	if err != nil {
		return 0, err
	}

	// Read a real summary to learn the current Edition (the version of the code and the calendar). With an outdated
	// Edition, the engine would try to recompute the fake summaries from cases that do not exist.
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

	// Fill only the last district through the store, and copy its rows to the others with SQL. The last district has no
	// real cases, whose summaries would be copied too.
	perDistrict := rows / cityDistricts
	last, others := names[len(names)-1], names[:len(names)-1]
	for done := 0; done < perDistrict; done += fullPage {
		page := make([]store.Summary, min(fullPage, perDistrict-done))
		for i := range page {
			page[i] = pastSummary(done+i, made[0].Edition)
		}
		// Passing 0 and 0 writes the rows without recording any progress through the district's log.
		if err := c.store.Summarise(ctx, last, "", 0, 0, page); err != nil {
			return 0, err
		}
	}
	if err := c.db.copySummaries(ctx, last, others); err != nil {
		return 0, err
	}
	return perDistrict*cityDistricts + len(c.cases), nil
}

// loadCityDistricts adds districts until there are cityDistricts of them, and returns all their names, starting with
// the fixture's own districts. It also gives the first district an audit unit, whose officer "chi" is an auditor of
// every district.
func (c *fixture) loadCityDistricts(ctx context.Context) ([]string, error) {
	names := c.districts
	for i := len(names); i < cityDistricts; i++ {
		names = append(names, fmt.Sprintf("city-%03d", i))
	}

	for i, name := range names {
		// The other districts assign their auditor role to the first district's unit, which is written as
		// "district:unit".
		auditUnit := `"` + names[0] + `:audit"`
		units := "units:\n"
		if i == 0 {
			auditUnit = "audit"
			units += "  audit: {title: Thanh tra | Audit, head: chi, officers: {chi: [auditor]}}\n"
		}

		template := districtFile
		// the fixture's districts have real cases, which need this calendar for their due dates
		if i < len(c.districts) {
			template = weekdaysDistrictFile
		}

		edits := strings.NewReplacer("units:\n", units, "roles: {", "roles: {auditor: ["+auditUnit+"], ")
		if err := loadDistrict(ctx, c.engine, name, edits.Replace(template)); err != nil {
			return nil, err
		}
	}
	return names, nil
}

// pastSummary returns the summary of a made-up ended case, for filling a large database quickly. A summary is a cached
// row for use in lists and reports; the case itself is never stored. Each value of n gives a different case.
//
// The edition is a cache version. Copy it from a real summary, or the engine would treat the row as stale and try to
// recompute it.
//
// One case in nine was late, and three in seven have findings. The cases were opened over the course of a year, and all
// ended in the past.
func pastSummary(n int, edition int64) store.Summary {
	const hoursInYear = 8760
	opened := time.Now().UTC().Truncate(time.Hour).Add(-time.Duration(n%hoursInYear+1000) * time.Hour)
	ended := opened.Add(time.Duration(n%900) * time.Hour)
	kind := n % 37 // selects the procedure; 37 is prime, so the choice is independent of lateness and findings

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
	// Kind 0 keeps the procedure that the districts really run. The other procedure names exist only in summaries.
	if kind > 0 {
		summary.Procedure = fmt.Sprint("bench-", kind)
	}
	summary.Figures = pastFigures(totalDay(opened), totalDay(ended), summary.ResolvedLate)
	binary.BigEndian.PutUint64(summary.Case[8:], uint64(n)|1<<63)
	return summary
}

// totalDay returns the date under which reports count an event that happened at the given time. Reports keep totals per
// week, and split a week in two if a month begins in it. The result is therefore the week's Monday or the first of the
// month, whichever is later.
func totalDay(at time.Time) calendar.Date {
	monday, _, _ := view.WeekOf(calendar.DateOf(at.Date())).Dates()
	return max(monday, calendar.DateOf(at.Year(), at.Month(), 1))
}

// pastFigures makes up the report statistics of an ended case that had three steps. If isLate is true, the case missed
// its due date and each step overran by an hour.
//
// The result has five rows:
//
//   - one that says whether the due date was met, with the case's dates packed into its Party field;
//   - one with the totals for the whole case;
//   - one for each of the three steps.
//
// No row names a unit, because the rows are later copied to other districts.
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

// query is one kind of request that the server benchmark measures. It has two implementations: the engine field calls
// the Go library, and the http field calls the server. A web page exists only on the server, so its engine field is
// nil.
type query struct {
	name         string
	engine, http func(context.Context) error
}

// lookupPath returns the URL path at which an applicant would look up the fixture's first case. The path contains the
// case number and the access code from the case's receipt.
func (c *fixture) lookupPath(ctx context.Context) (path string, err error) {
	k := &c.cases[0]
	query := engine.SlipQuery{Kind: view.SlipReceipt, Case: k.id}
	receipt, err := c.engine.Operator().InDistrict(k.district).Slip(ctx, query)
	return "/lookup?" + url.Values{"number": {receipt.Case}, "letters": {receipt.Code}}.Encode(), err
}

// queries returns the typical API requests and page views that the server benchmark measures. Each time that a request
// needs a district or a case, it picks one of the fixture's at random. The lookup parameter is the URL path at which an
// applicant checks on a case.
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
		// Case numbers end in a daily counter, so "0007" finds a district's seventh case of the day.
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
