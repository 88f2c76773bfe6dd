package bench

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/signin"
)

// ServerResult is the throughput of transitions through `motcua serve`.
type ServerResult struct {
	Store     string `json:"store"`
	Districts int    `json:"districts"`
	Cases     int    `json:"cases"`
	// Peak is the server's peak memory in bytes, or null if the system does not report it.
	Peak      *int64    `json:"peak_bytes"`
	Latencies []Latency `json:"answers"`
	// Transitions compares the throughput over HTTP with that of the Go library, for each number of callers.
	Transitions []TransitionRatio `json:"transitions"`
}

// Latency is the throughput and response time of transitions. P50 and P99 are percentiles in milliseconds.
type Latency struct {
	// Over says how the commands were sent: "http" (through the server), "engine" (through the Go library) or "bare"
	// (through a minimal HTTP handler).
	Over      string  `json:"over"`
	Callers   int     `json:"callers"`
	PerSecond float64 `json:"per_second"`
	P50       float64 `json:"p50_ms"`
	P99       float64 `json:"p99_ms"`
	// CPU is the processor time of one transition in microseconds: that of the callers, the server and the database.
	CPU *float64 `json:"cpu_us"`
}

// TransitionRatio compares the throughput of transitions over HTTP with that of direct calls to the Go library. Ratio
// is the median of the HTTP rate divided by the library's rate, over several rounds. Lowest and Highest give the range.
//
// Each rate includes the time to update one case summary for each transition. The callers, the server and the database
// share one machine.
type TransitionRatio struct {
	Callers int     `json:"callers"`
	Ratio   float64 `json:"ratio"`
	Lowest  float64 `json:"ratio_lowest"`
	Highest float64 `json:"ratio_highest"`
	// Ceiling is the same ratio for a minimal HTTP handler that only calls the library, and so shows the cost of HTTP
	// itself. That handler runs in the callers' process. It checks no token, builds no response and writes no log.
	Ceiling float64 `json:"ratio_ceiling"`
}

const servedDistricts = 8

// measureServer starts `motcua serve` on db, and measures its transitions for each number of concurrent callers.
func measureServer(ctx context.Context, opts Options, db database, steps *progress) (result ServerResult, err error) {
	fix, err := newFixture(ctx, opts, db, servedDistricts)
	if err != nil {
		return ServerResult{}, err
	}
	st, err := db.open(ctx)
	if err != nil {
		return ServerResult{}, err
	}
	defer st.Close()
	reconnect(fix.store, st) // newFixture has closed the connections that it used
	if err := errors.Join(fix.engine.RunOnce(ctx), db.vacuum(ctx)); err != nil {
		return ServerResult{}, err
	}

	access, err := signin.New(fix.engine, signin.Config{})
	if err != nil {
		return ServerResult{}, err
	}
	web := &client{http: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 4096}}, tokens: map[string]string{}}
	if err := web.issueTokens(ctx, access, fix.districts); err != nil {
		return ServerResult{}, err
	}
	steps.step()

	attachments, err := os.MkdirTemp("", "motcua-attachments-")
	if err != nil {
		return ServerResult{}, err
	}
	defer os.RemoveAll(attachments)
	server, err := web.start(ctx, opts.Program, db.address(), attachments)
	if err != nil {
		return ServerResult{}, err
	}
	defer func() { err = cmp.Or(err, server.stop()) }()

	result = ServerResult{Store: db.name(), Districts: servedDistricts, Cases: len(fix.cases)}
	cpu := func() time.Duration { return totalCPU(ctx, db) + processCPU(server.Process.Pid) }
	if err := result.compareTransitions(ctx, opts, fix, web, cpu, steps); err != nil {
		return ServerResult{}, err
	}
	result.Peak = peakMemory(server.Process.Pid)
	return result, nil
}

// servedCases returns the second half of the fixture's cases, which is reserved for transitions through `motcua serve`.
// Direct calls to the library use the first half.
func (c *fixture) servedCases() []benchCase { return c.cases[len(c.cases)/2:] }

// compareTransitions measures the throughput of transitions by three routes: direct calls to the Go library, a minimal
// HTTP handler, and `motcua serve`. It adds the results to s. cpu returns the processor time used so far.
//
// An engine caches the cases that it has written, and the server has its own engine. For a fair comparison, the server
// therefore gets its own cases, and warms its cache with one transition on each.
func (s *ServerResult) compareTransitions(
	ctx context.Context, opts Options, fix *fixture, web *client, cpu func() time.Duration, steps *progress,
) error {
	served := fix.servedCases()
	own := fix.cases[:len(fix.cases)-len(served)]
	if err := inParallel(len(served), func(i int) error { return served[i].transition(ctx, web.transition) }); err != nil {
		return err
	}
	// Finish the background work for those transitions, so that the first round does not pay for it.
	if err := fix.engine.RunOnce(ctx); err != nil {
		return err
	}
	fix.countChanged()

	bare, stop := serveBare(fix.engine, web.http)
	defer stop()
	transitions := [...]func(int) error{
		moveRandomCase(ctx, own, direct(fix.engine)),
		moveRandomCase(ctx, own, bare),
		moveRandomCase(ctx, served, web.transition),
	}

	for _, callers := range opts.Callers {
		var ways [len(transitions)]contender
		for round := range opts.Rounds {
			for i := range ways {
				next := (i + round) % len(ways) // rotate the order in each round
				before := cpu()
				measured, err := runLoad(ctx, callers, opts.Time/4, opts.Time, transitions[next])
				if err != nil {
					return err
				}
				spent, err := catchUp(ctx, fix.engine)
				if err != nil {
					return err
				}
				measured.cpu = cpu() - before
				measured.chargeSummaries(spent, fix.countChanged())
				ways[next].samples = append(ways[next].samples, measured)
			}
			steps.step()
		}

		library := ways[0].samples
		s.addTransitions(callers, ways[0].summarise(library), ways[1].summarise(library), ways[2].summarise(library))
	}
	return nil
}

// addTransitions adds to s the speed of transitions for one number of concurrent callers. The three rows are the
// results for direct calls to the library, for a minimal HTTP handler, and for `motcua serve`.
func (s *ServerResult) addTransitions(callers int, library, bare, server Row) {
	latency := func(over string, row Row) Latency {
		return Latency{Over: over, Callers: callers, PerSecond: row.PerSecond, P50: row.P50, P99: row.P99, CPU: row.CPU}
	}
	s.Latencies = append(s.Latencies, latency("engine", library), latency("bare", bare), latency("http", server))

	s.Transitions = append(s.Transitions, TransitionRatio{
		Callers: callers,
		Ratio:   server.Ratio,
		Lowest:  server.RatioLowest,
		Highest: server.RatioHighest,
		Ceiling: bare.Ratio,
	})
}

// serveBare starts a minimal HTTP server that only passes commands to eng, as a baseline for the cost of HTTP itself.
// It returns a function that sends a command to that server, and a function that stops the server.
func serveBare(eng *engine.Engine, caller *http.Client) (transition mover, stop func()) {
	// The whole command is in the path: /district/case/event/actor.
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		parts := strings.Split(r.URL.Path[1:], "/")
		district, ref := parts[0], parts[1]
		cmd := engine.Command{Event: parts[2], Actor: parts[3]}
		if _, err := eng.Operator().InDistrict(district).Do(r.Context(), ref, cmd); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	}))

	web := &client{url: server.URL, http: caller}
	transition = func(ctx context.Context, k *benchCase, cmd engine.Command) error {
		path := strings.Join([]string{"", k.district, k.ref, cmd.Event, cmd.Actor}, "/")
		return web.send(ctx, "", http.MethodPost, path, "")
	}
	return transition, server.Close
}
