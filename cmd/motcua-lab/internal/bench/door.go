package bench

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/motcua/motcua/engine"
)

// MoveRatio is the rate of moves over HTTP, relative to that through the library in the same round: the median,
// lowest and highest of the rounds. The callers share the machine with the server and the database.
type MoveRatio struct {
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

// compareMoves measures moves through the library, a bare handler and the server, in turns. A node is faster
// with a case that it wrote last, so the server has its own cases, and has moved all of them before.
func (s *ServerResult) compareMoves(ctx context.Context, o Options, c *fixture, w *client, steps *progress) error {
	served := c.servedCases()
	own := c.cases[:len(c.cases)-len(served)]
	if err := inParallel(len(served), func(i int) error { return served[i].move(ctx, w.move) }); err != nil {
		return err
	}
	bare, stop := serveBare(c.engine, w.http)
	defer stop()
	moves := []func(int) error{moveRandomCase(ctx, own, direct(c.engine)), moveRandomCase(ctx, own, bare), moveRandomCase(ctx, served, w.move)}
	for _, callers := range o.Callers {
		ways := make([]contender, len(moves))
		for round := range o.Rounds {
			for i := range ways {
				k := (i + round) % len(ways)
				l, err := runLoad(ctx, callers, o.Time/4, o.Time, moves[k])
				if err != nil {
					return err
				}
				ways[k].samples = append(ways[k].samples, l)
			}
			steps.step()
		}
		rows := map[string]Row{}
		for i, over := range []string{"engine", "bare", "http"} {
			r := ways[i].summarise(ways[0].samples)
			rows[over] = r
			s.Latencies = append(s.Latencies, Latency{"move", over, callers, r.PerSecond, r.P50, r.P99})
		}
		s.Moves = append(s.Moves, MoveRatio{callers, rows["http"].Ratio, rows["http"].RatioLowest, rows["http"].RatioHighest, rows["bare"].Ratio})
	}
	return nil
}

// serveBare starts the bare handler, and returns a mover that calls it.
func serveBare(e *engine.Engine, caller *http.Client) (_ mover, stop func()) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		words := strings.Split(r.URL.Path[1:], "/")
		if _, err := e.Operator().Within(words[0]).Do(r.Context(), words[1], engine.Command{Event: words[2], Actor: words[3]}); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	}))
	w := &client{url: server.URL, http: caller}
	return func(ctx context.Context, k *benchCase, cmd engine.Command) error {
		return w.send(ctx, "", http.MethodPost, strings.Join([]string{"", k.district, k.id, cmd.Event, cmd.Actor}, "/"), "")
	}, server.Close
}
