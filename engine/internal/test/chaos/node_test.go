package chaos

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/store"
)

// callers is how many goroutines send commands to one node without pause.
const callers = 5

// node is the process that is killed, paused and given a wrong clock.
type node struct {
	engine *engine.Engine
	store  store.Store
	ready  chan struct{} // closed once there is an engine
	seed   uint64
	doze   atomic.Bool
	// clock and machine are the errors of the engine's clock and of the store adapter's clock.
	clock, machine atomic.Int64
	pool           pool
}

// serve runs the node until its standard input ends.
func serve() error {
	seed, err := strconv.ParseUint(os.Getenv(nodeSeed), 10, 64)
	if err != nil {
		return err
	}
	lease, err := time.ParseDuration(os.Getenv(nodeLease))
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(context.Background())
	n := &node{seed: seed, ready: make(chan struct{})}
	var all sync.WaitGroup
	all.Go(func() {
		defer stop()
		n.listen(ctx, &all)
	})
	s, err := n.open(ctx)
	if s == nil || err != nil {
		return err
	}
	n.store = s
	var skew time.Duration
	if os.Getenv(nodeBlind) != "" {
		skew = -1
	}
	n.engine, err = openWhenAvailable(ctx, engineOn(engine.Config{
		Store: fenceReporter{Store: s, node: n}, Lease: lease, Skew: skew, Poll: 100 * time.Millisecond,
		SystemClock: func() time.Time { return n.machineNow().Add(time.Duration(n.clock.Load()) * time.Microsecond) },
		Log:         slog.New(errorReporter{slog.DiscardHandler}),
		Language:    "vi",
	}))
	if err != nil {
		return err
	}
	close(n.ready)
	report(line{What: reportUp})
	all.Go(func() { _ = n.engine.Run(ctx) })
	all.Go(func() { n.fill(ctx) })
	for i := range callers {
		all.Go(func() { n.call(ctx, rand.New(rand.NewPCG(seed, uint64(i)))) })
	}
	all.Wait()
	return s.Close()
}

func (n *node) machineNow() time.Time {
	return time.Now().Add(time.Duration(n.machine.Load()) * time.Microsecond)
}

// open retries until the database can be opened, because it may be down or the clock
// wrong. It returns nil if the node is stopped first.
func (n *node) open(ctx context.Context) (*postgres.Store, error) {
	for ctx.Err() == nil {
		s, err := postgres.Open(ctx, postgres.Config{URL: os.Getenv(nodeURL), Conns: 6, Now: n.machineNow})
		if err == nil {
			return s, nil
		}
		if errors.Is(err, store.ErrCorrupt) || errors.Is(err, store.ErrForeign) || errors.Is(err, store.ErrNewer) || errors.Is(err, store.ErrMissing) {
			report(line{What: reportBad, Text: "the store opens with " + err.Error()})
		}
		pause(ctx, 100*time.Millisecond)
	}
	return nil, nil
}

// openWhenAvailable retries while the database is down, because it may have crashed since the store was opened.
func openWhenAvailable(ctx context.Context, config engine.Config) (*engine.Engine, error) {
	for {
		e, err := engine.Open(ctx, config)
		if !errors.Is(err, errs.ErrUnavailable) || ctx.Err() != nil {
			return e, err
		}
		pause(ctx, 100*time.Millisecond)
	}
}

// listen carries out the storm's instructions.
func (n *node) listen(ctx context.Context, all *sync.WaitGroup) {
	in := bufio.NewScanner(os.Stdin)
	in.Buffer(nil, 1<<20)
	for in.Scan() {
		var o instruction
		if err := json.Unmarshal(in.Bytes(), &o); err != nil {
			return
		}
		switch {
		case o.Clock != nil:
			n.clock.Store(*o.Clock)
		case o.Machine != nil:
			n.machine.Store(*o.Machine)
		case o.Doze:
			n.doze.Store(true)
		case o.Put != nil:
			all.Go(func() {
				select {
				case <-n.ready:
					n.sendUntilAnswered(ctx, o.Put, rand.New(rand.NewPCG(n.seed, rand.Uint64())))
				case <-ctx.Done():
				}
			})
		}
	}
}

// fenceReporter is a store that reports the changes made under leases.
type fenceReporter struct {
	*postgres.Store
	node *node
}

// Commit implements [store.Committer].
func (w fenceReporter) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	for i := range changes {
		if changes[i].Fence != 0 && w.node.doze.CompareAndSwap(true, false) {
			report(line{What: reportPause})
			if err := syscall.Kill(os.Getpid(), syscall.SIGSTOP); err != nil {
				return nil, err
			}
		}
	}
	out, err := w.Store.Commit(ctx, changes)
	for i := range out {
		if changes[i].Fence != 0 && out[i].Kind == store.Won {
			report(line{What: reportFence, District: changes[i].Row.District, Fence: changes[i].Fence, Position: out[i].Position})
		}
	}
	return out, err
}

// errorReporter is a log handler that reports errors which background work must never meet.
type errorReporter struct{ slog.Handler }

// Enabled implements [slog.Handler].
func (errorReporter) Enabled(context.Context, slog.Level) bool { return true }

// Handle implements [slog.Handler].
func (errorReporter) Handle(_ context.Context, r slog.Record) error {
	r.Attrs(func(a slog.Attr) bool {
		if err, ok := a.Value.Any().(error); ok && (errors.Is(err, store.ErrCorrupt) || errors.Is(err, store.ErrInvalid)) {
			report(line{What: reportBad, Text: fmt.Sprintf("background work: %s: %s", r.Message, err)})
		}
		return true
	})
	return nil
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
