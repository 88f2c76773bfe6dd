package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/view"
)

// The tests in this file run on a real cluster, under ./test.sh citus.

// succeed runs the program, and returns its output.
func succeed(t *testing.T, args ...string) string {
	t.Helper()
	status, out, errs := runEnglish("", args...)
	if status != 0 {
		t.Fatalf("%v: exit %d: %s%s", args, status, out, errs)
	}
	return out
}

// auditOf returns the audit of a database, which must find nothing.
func auditOf(t *testing.T, db string) (a struct {
	Fingerprint    string
	Cases, Entries int
}) {
	t.Helper()
	must(t, json.Unmarshal([]byte(succeed(t, "audit", "replay", "--json", "--db", db)), &a))
	return a
}

func TestCitusStoresSameDemoDataAsSQLite(t *testing.T) {
	cluster := pgtest.CitusDatabase(t)
	t.Chdir(t.TempDir())
	if onFile, onCitus := runDemo(t, "--districts", "3", "--db", "city.db"), runDemo(t, "--districts", "3", "--db", cluster); onFile != onCitus {
		t.Errorf("on SQLite\n%s\non Citus\n%s", onFile, onCitus)
	}
	succeed(t, "backup", "copy.db", "--db", cluster)
	want := auditOf(t, "city.db")
	t.Logf("%+v", want)
	if got, copied := auditOf(t, cluster), auditOf(t, "copy.db"); want.Fingerprint == "" || got != want || copied != want {
		t.Errorf("on SQLite %+v, on Citus %+v, in its backup %+v", want, got, copied)
	}
}

// hurried is a procedure whose first timer fires two seconds after the opening.
const hurried = `
language: 1
procedure: permit
version: 1
title: Giấy phép | Permit
legal: {basis: [Luật]}
roles: {desk: Một cửa | Desk}
data: {name: {type: string, personal: true, title: Tên | Name}}
open: {title: Nộp | Submit, by: desk, needs: [name], issues: receipt, to: check}
states:
  check:
    owner: desk
    duty: Kiểm tra | Check
    national_status: 4
    within: 3 minutes
    warn_at: [1%]
    transitions: {give: {title: Trả | Give, issues: result, to: done}}
  done: {title: Xong | Done, outcome: done, national_status: 10}
`

// alwaysOpen is a calendar on which that timer fires whenever the test runs.
const alwaysOpen = `
language: 1
calendar: always
edition: "1"
title: Suốt ngày đêm | Day and night
offset: "+07:00"
from: "2020-01-01"
to: "2100-12-31"
sessions: [{days: mon-sun, hours: ["00:00-24:00"]}]
source: [Mẫu]
`

const hurriedWard = `
language: 1
district: %s
calendar: always
units: {desk: {title: Một cửa | Desk, head: an, officers: {an: [desk]}}}
roles: {desk: [desk]}
procedures: {permit: {version: 1}}
`

// country is six wards on PostgreSQL or Citus, and a clerk's token for each.
type country struct {
	*pgtest.Citus // nil on plain PostgreSQL
	t             *testing.T
	db            *sql.DB // the coordinator, as the superuser
	wards         []string
	tokens        map[string]string
}

// newCountry returns a country of independent wards on Citus.
func newCountry(t *testing.T) *country {
	c := emptyCitusCountry(t)
	c.loadWards(hurriedWard)
	return c
}

func emptyCitusCountry(t *testing.T) *country {
	cluster := pgtest.OwnCitus(t)
	succeed(t, "migrate", "--db", cluster.Address("motcua"))
	c := emptyCountry(t, cluster.Address("motcua_node"), cluster.Address("postgres"))
	c.Citus = cluster
	return c
}

// emptyCountry returns a country without districts. Its parameters are two URLs of one database: that of a node, and
// that of the superuser.
func emptyCountry(t *testing.T, node, superuser string) *country {
	t.Chdir(t.TempDir())
	t.Setenv("MOTCUA_DB", node)
	t.Setenv("MOTCUA_ATTACHMENTS", t.TempDir())
	must(t, os.WriteFile("permit.yaml", []byte(hurried), 0o600))
	must(t, os.WriteFile("always.yaml", []byte(alwaysOpen), 0o600))

	db, err := sql.Open("postgres", superuser)
	must(t, err)
	t.Cleanup(func() { _ = db.Close() })
	return &country{t: t, db: db, tokens: map[string]string{}}
}

// run runs the program on the country's database, and returns its output.
func (c *country) run(args ...string) string {
	c.t.Helper()
	return strings.TrimSpace(succeed(c.t, append(args, "--db", os.Getenv("MOTCUA_DB"))...))
}

// load creates a district from the format of its file, and a token for its officer An.
func (c *country) load(district, format string) {
	must(c.t, os.WriteFile(district+".yaml", fmt.Appendf(nil, format, district), 0o600))
	c.run("district", "load", district+".yaml")
	c.tokens[district] = c.run("token", "new", "--as", "an", "--district", district)
}

func (c *country) loadWards(format string) {
	for i := range 6 {
		c.wards = append(c.wards, fmt.Sprint("ward-", i))
		c.load(c.wards[i], format)
	}
}

// column returns the first column of a query's rows.
func (c *country) column(query string, args ...any) (all []string) {
	c.t.Helper()
	rows, err := c.db.Query(query, args...)
	must(c.t, err)
	defer rows.Close()
	for rows.Next() {
		all = append(all, "")
		must(c.t, rows.Scan(&all[len(all)-1]))
	}
	must(c.t, rows.Err())
	return all
}

// wardsOn returns the wards that a worker has.
func (c *country) wardsOn(w *pgtest.Cluster) []string {
	return c.column(`select d.name from motcua.directory d join citus_shards s on s.shardid = get_shard_id_for_distribution_column('motcua.district', d.id)
		where s.nodename || ':' || s.nodeport = $1 order by d.name`, w.Host())
}

// errUnknown means that a request may or may not have taken effect.
var errUnknown = errors.New("no answer")

// clerk sends the requests of one ward to one server.
type clerk struct{ url, ward, token string }

func (c *country) clerk(url, ward string) clerk { return clerk{url, ward, c.tokens[ward]} }

// ask sends a request with an idempotency key, and decodes the answer into doc unless that is nil.
func (k clerk) ask(ctx context.Context, method, path, key, body string, doc any) error {
	r, err := http.NewRequestWithContext(ctx, method, k.url+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	r.Header.Set("Authorization", "Bearer "+k.token)
	r.Header.Set("Idempotency-Key", key)
	a, err := http.DefaultClient.Do(r)
	if err != nil {
		return fmt.Errorf("%w: %w", errUnknown, err)
	}
	defer a.Body.Close()
	answer, err := io.ReadAll(a.Body)
	switch {
	case err != nil || a.StatusCode == http.StatusServiceUnavailable:
		return fmt.Errorf("%s %s in %s: %w: %s %v", method, path, k.ward, errUnknown, answer, err)
	case a.StatusCode >= 300:
		return fmt.Errorf("%s %s in %s: %d %s", method, path, k.ward, a.StatusCode, answer)
	case doc == nil:
		return nil
	}
	return json.Unmarshal(answer, doc)
}

func (k clerk) open(ctx context.Context, key string) (a view.CommandResult, err error) {
	err = k.ask(ctx, http.MethodPost, "/api/v1/cases", key, `{"procedure": "permit", "input": {"name": "Trần Thị Mai"}}`, &a)
	return a, err
}

func (k clerk) do(ctx context.Context, key, number, event string) error {
	return k.ask(ctx, http.MethodPost, "/api/v1/cases/"+number+"/commands", key, `{"event": "`+event+`"}`, nil)
}

// work does what a clerk does all day, and returns the case that it opens.
func (k clerk) work(ctx context.Context) (id string, err error) {
	a, err := k.open(ctx, uuid.NewString())
	if err != nil {
		return "", err
	}
	errs := []error{k.do(ctx, uuid.NewString(), a.Number, "claim")}
	for _, path := range []string{"/api/v1/cases?order=-opened", "/api/v1/mine", "/api/v1/find?text=" + a.Number} {
		var list json.RawMessage
		if err = k.ask(ctx, http.MethodGet, path, "", "", &list); err == nil && !strings.Contains(string(list), a.ID) {
			err = fmt.Errorf("%s lacks the case %s: %s", path, a.Number, list)
		}
		errs = append(errs, err)
	}
	for _, path := range []string{
		"/api/v1/find?text=tran", "/api/v1/cases/" + a.ID, "/api/v1/cases/" + a.Number + "/due", "/api/v1/cases/" + a.Number + "/values",
		"/api/v1/districts", "/api/v1/districts/" + k.ward, "/api/v1/reports/" + k.ward, "/", "/cases", "/cases/" + a.Number, "/reception",
	} {
		errs = append(errs, k.ask(ctx, http.MethodGet, path, "", "", nil))
	}
	return a.ID, errors.Join(errs...)
}

// The server runs no background work here, so all that the cluster logs comes from the requests.
func TestCitusRoutesOfficersRequestsOnlyToShardsOfOwnDistrict(t *testing.T) {
	c := newCountry(t)
	st, err := postgres.Open(t.Context(), postgres.Config{URL: c.Address("motcua_node")})
	must(t, err)
	defer st.Close()

	target := regexp.MustCompile(`^SELECT motcua\.\w+\('?(-?\d+)|motcua\.[a-z]+_(\d+)\b`) // a function's district, or a shard
	for _, ward := range c.wards {
		eng, err := engine.Open(t.Context(), engine.Config{Store: st, Builtins: engine.AllBuiltins()})
		must(t, err)
		// a running server has already checked the clock and looked for scheduled files
		must(t, eng.RunOnce(t.Context()))
		s, err := server.New(t.Context(), server.Settings{}, server.Backend{Engine: eng}, slog.New(slog.DiscardHandler))
		must(t, err)
		web := httptest.NewServer(s.Handler)
		defer web.Close()
		own := c.column(`select id::text from motcua.directory where name = $1 union all
			select get_shard_id_for_distribution_column(logicalrelid, id)::text from pg_dist_partition, motcua.directory where name = $1`, ward)
		commands, err := c.RemoteCommands(func() error { _, err := c.clerk(web.URL, ward).work(t.Context()); return err })
		must(t, err)
		for _, command := range commands {
			if m := target.FindStringSubmatch(command); m == nil || !slices.Contains(own, m[1]+m[2]) {
				t.Errorf("%s: not for its shard: %.200s", ward, command)
			}
		}
		if t.Logf("%s: %d remote commands for 16 requests", ward, len(commands)); len(commands) < 16 {
			t.Error("commands were not logged")
		}
	}
}

// traffic is a background load of clerks, who open and finish cases in some wards. They repeat each request until it is
// answered.
type traffic struct {
	*country
	stop     atomic.Bool
	clerks   sync.WaitGroup
	repeated atomic.Int64 // requests

	mu      sync.Mutex
	numbers map[string]map[string]string // of the cases that were acknowledged, by ward and id
	longest time.Duration                // of a request, with its repetitions
}

func (c *country) startTraffic(wards []string, urls ...string) *traffic {
	l := &traffic{country: c, numbers: map[string]map[string]string{}}
	for _, ward := range wards {
		l.numbers[ward] = map[string]string{}
	}
	for _, ward := range wards {
		for _, url := range urls {
			l.clerks.Go(func() { l.run(c.clerk(url, ward)) })
		}
	}
	c.t.Cleanup(l.clerks.Wait) // they end with the test's context
	return l
}

func (l *traffic) run(k clerk) {
	ctx := l.t.Context()
	insist := func(request func(key string) error) bool {
		key, from := uuid.NewString(), time.Now()
		err := request(key)
		for ; errors.Is(err, errUnknown) && ctx.Err() == nil; err = request(key) {
			l.repeated.Add(1)
			time.Sleep(200 * time.Millisecond)
		}
		if err != nil && ctx.Err() == nil {
			l.t.Error(err)
		}
		l.mu.Lock()
		defer l.mu.Unlock()
		l.longest = max(l.longest, time.Since(from))
		return err == nil
	}
	for ; !l.stop.Load(); time.Sleep(time.Second) { // the servers share one machine, and must not saturate it
		var a view.CommandResult
		if !insist(func(key string) (err error) { a, err = k.open(ctx, key); return err }) ||
			!insist(func(key string) error { return k.do(ctx, key, a.Number, "give") }) {
			return
		}
		l.mu.Lock()
		l.numbers[k.ward][a.ID] = a.Number
		l.mu.Unlock()
	}
}

// await waits until each of its wards has finished three more cases.
func (l *traffic) await() {
	l.t.Helper()
	done := func(ward string) int {
		l.mu.Lock()
		defer l.mu.Unlock()
		return len(l.numbers[ward])
	}
	for ward := range l.numbers {
		before := done(ward)
		testenv.WaitUntil(l.t, ward+" to finish cases", func() bool { return done(ward) >= before+3 || l.t.Failed() })
	}
}

// finish ends the traffic, and checks that the database has every acknowledged case, under numbers that neither repeat
// nor skip. The parameter more is the number of other cases that the database must have.
func (l *traffic) finish(more int) {
	l.t.Helper()
	l.await()
	l.stop.Store(true)
	testenv.WaitFor(l.t, "the clerks to finish their last cases", l.clerks.Wait)
	cases := 0
	for ward, numbers := range l.numbers {
		stored := l.column(`select c.case_id || ' ' || c.series || lpad(c.number::text, 4, '0') from motcua.cases c
			join motcua.district d using (district_id) where d.name = $1 and c.outcome = 'done'`, ward)
		for id, number := range numbers {
			if cases++; !slices.Contains(stored, id+" "+number) {
				l.t.Errorf("%s has lost the case %s, or its move", ward, number)
			}
		}
	}
	if wrong := l.column(`select series from motcua.cases group by district_id, series
		having count(distinct number) <> count(number) or max(number) <> count(number)`); len(wrong) > 0 {
		l.t.Errorf("numbers repeat or skip in %v", wrong)
	}
	if a := auditOf(l.t, os.Getenv("MOTCUA_DB")); a.Cases != cases+more {
		l.t.Errorf("%d cases were acknowledged, and the database has %d", cases+more, a.Cases)
	}
	l.t.Logf("%d writes acknowledged, %d requests repeated, longest wait %v", 2*cases, l.repeated.Load(), l.longest.Round(time.Millisecond))
}

// Every shard leaves a worker, and then some come back.
func TestCitusKeepsServingRequestsWhileShardsMoveBetweenWorkers(t *testing.T) {
	c := newCountry(t)
	l := c.startTraffic(c.wards, startServer(t)["url"], startServer(t)["url"])
	l.await()
	host, port, _ := strings.Cut(c.Workers[0].Host(), ":")
	before := c.wardsOn(c.Workers[0])
	c.column(`select citus_drain_node($1, $2)`, host, port)
	if left := c.wardsOn(c.Workers[0]); len(before) == 0 || len(left) > 0 {
		t.Fatalf("of %v, the worker still has %v", before, left)
	}
	l.await()
	c.column(`select citus_set_node_property($1, $2, 'shouldhaveshards', true)`, host, port)
	c.column(`select rebalance_table_shards(rebalance_strategy => 'by_shard_count')`)
	if len(c.wardsOn(c.Workers[0])) == 0 {
		t.Error("no ward came back")
	}
	l.finish(0)
}

func TestCitusKeepsServingWardsOnHealthyWorkerWhileAnotherWorkerIsDown(t *testing.T) {
	t.Run("killed", func(t *testing.T) { outliveWorker(t, (*pgtest.Cluster).Crash, (*pgtest.Cluster).Start) })
	t.Run("hung", func(t *testing.T) { outliveWorker(t, (*pgtest.Cluster).Freeze, (*pgtest.Cluster).Thaw) })
}

func outliveWorker(t *testing.T, fail, revive func(*pgtest.Cluster) error) {
	c := newCountry(t)
	servers := []map[string]string{startServer(t), startServer(t)}
	l := c.startTraffic(c.wards, servers[0]["url"], servers[1]["url"])
	l.await()
	lost, others := c.wardsOn(c.Workers[0]), c.wardsOn(c.Workers[1])
	if len(lost) == 0 || len(others) == 0 {
		t.Fatalf("the workers have %v and %v", lost, others)
	}
	must(t, fail(c.Workers[0]))
	servers = append(servers, startServer(t)) // and one that starts meanwhile

	opened := 0
	var slowest time.Duration
	for until := time.Now().Add(20 * time.Second); time.Now().Before(until); { // longer than every timeout
		for i, s := range servers {
			k, from := c.clerk(s["url"], others[(opened+i)%len(others)]), time.Now()
			id, err := k.work(t.Context())
			must(t, errors.Join(err, k.ask(t.Context(), http.MethodGet, "/readyz", "", "", nil)))
			opened, slowest = opened+1, max(slowest, time.Since(from))
			// Query the database directly, because asking a server for the case would itself fire the timer.
			testenv.WaitUntil(t, "a timer to fire in "+k.ward, func() bool {
				const query = `select j.seq from motcua.journal j
					where j.district_id = $1 and j.case_id = $2 and j.command_id is null
					and position($3 in j.bytes) > 0`
				district := c.column(`select id from motcua.directory where name = $1`, k.ward)[0]
				return len(c.column(query, district, id, []byte(journal.Warned))) > 0
			})
		}
	}
	if t.Logf("a clerk's 17 requests took at most %v", slowest.Round(time.Millisecond)); slowest > 9*time.Second {
		t.Error("they waited for the worker")
	}
	var overview struct {
		AsOf view.AsOf `json:"as_of"`
	}
	_, out, errs := runEnglish("", "case", "list", "--json", "--db", c.Address("motcua_node"))
	var named []string
	if err := json.Unmarshal([]byte(out), &overview); err != nil {
		t.Fatalf("decoding the output of case list: %v\n%s", err, errs)
	}
	for _, m := range overview.AsOf.Missing {
		named = append(named, m.District)
	}
	if !slices.Equal(named, lost) {
		t.Errorf("a list of all wards names %v as missing, want %v", named, lost)
	}

	must(t, revive(c.Workers[0]))
	l.finish(opened)
}
