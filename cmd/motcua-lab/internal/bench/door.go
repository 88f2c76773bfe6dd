package bench

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/motcua/motcua/engine"
)

// TransitionRatio is the rate of moves over HTTP, relative to that through the library in the same round: the median,
// lowest and highest of the rounds. The callers share the machine with the server and the database. Each rate
// includes the time for the summaries of its moves.
type TransitionRatio struct {
	Callers int     `json:"callers"`
	Ratio   float64 `json:"ratio"`
	Lowest  float64 `json:"ratio_lowest"`
	Highest float64 `json:"ratio_highest"`
	// Ceiling is the median ratio of a bare handler, which only calls the library. It runs in the process of
	// the callers, and has no token to check, no document to build and no log to write.
	Ceiling float64 `json:"ratio_ceiling"`
}

// servedCases returns the cases that only the server moves. The library moves those before them.
func (c *fixture) servedCases() []benchCase { return c.cases[len(c.cases)/2:] }

// compareTransitions measures moves through the library, a bare handler and the server, in turns. A node is faster
// with a case that it wrote last, so the server has its own cases, and has moved all of them before.
func (s *ServerResult) compareTransitions(
	ctx context.Context, opts Options, fix *fixture, web *client, steps *progress,
) error {
	served := fix.servedCases()
	own := fix.cases[:len(fix.cases)-len(served)]
	if err := inParallel(len(served), func(i int) error { return served[i].transition(ctx, web.transition) }); err != nil {
		return err
	}
	// Write the summaries of those moves now, so that no round pays for them.
	if err := fix.engine.RunOnce(ctx); err != nil {
		return err
	}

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
				next := (i + round) % len(ways) // the order rotates from round to round
				measured, err := runLoad(ctx, callers, opts.Time/4, opts.Time, transitions[next])
				if err != nil {
					return err
				}
				if measured.catchUp, err = catchUp(ctx, fix.engine); err != nil {
					return err
				}
				ways[next].samples = append(ways[next].samples, measured)
			}
			steps.step()
		}

		library := ways[0].samples
		s.addTransitions(callers, ways[0].summarise(library), ways[1].summarise(library), ways[2].summarise(library))
	}
	return nil
}

// addTransitions records the speed of moves through the library, the bare handler and the server.
func (s *ServerResult) addTransitions(callers int, library, bare, server Row) {
	latency := func(over string, row Row) Latency {
		return Latency{Question: "transition", Over: over, Callers: callers, PerSecond: row.PerSecond, P50: row.P50, P99: row.P99}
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

// serveBare starts the bare handler, and returns a mover that calls it.
func serveBare(eng *engine.Engine, caller *http.Client) (transition mover, stop func()) {
	// The whole command is in the path: /district/case/event/actor.
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		parts := strings.Split(r.URL.Path[1:], "/")
		district, id := parts[0], parts[1]
		cmd := engine.Command{Event: parts[2], Actor: parts[3]}
		if _, err := eng.Operator().InDistrict(district).Do(r.Context(), id, cmd); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	}))

	web := &client{url: server.URL, http: caller}
	transition = func(ctx context.Context, k *benchCase, cmd engine.Command) error {
		path := strings.Join([]string{"", k.district, k.id, cmd.Event, cmd.Actor}, "/")
		return web.send(ctx, "", http.MethodPost, path, "")
	}
	return transition, server.Close
}
