package bench

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/enginetest"
	"github.com/motcua/motcua/engine/store"
)

// TimerResult is the speed of timers on one store. Pending cases wait for a distant instant while Storm others, in 20
// districts, fall due at once.
type TimerResult struct {
	Store   string `json:"store"`
	Pending int    `json:"pending"`
	Storm   int    `json:"storm"`
	// Seconds is the time that one node needed to fire the whole storm.
	Seconds   float64 `json:"seconds"`
	PerSecond float64 `json:"per_second"`
	// These are the milliseconds of a sweep that finds nothing: before the storm, after it, and after a second storm, a
	// tenth the size, that fired while an old snapshot was held. The last is null for SQLite.
	EmptyBefore float64  `json:"empty_sweep_before_ms"`
	EmptyAfter  float64  `json:"empty_sweep_after_ms"`
	EmptyHeld   *float64 `json:"empty_sweep_old_snapshot_ms"`
	// Round is the milliseconds of a whole RunOnce, over all districts, that finds nothing after the storm.
	Round float64 `json:"empty_round_ms"`
}

const (
	timerDistricts = 20
	timerSteps     = 5
	seedBatch      = 500 // cloned cases per commit
)

// noon is where the benchmark's own clock starts.
var noon = time.Date(2026, 3, 2, 5, 0, 0, 0, time.UTC)

// timedProcedureFile is a procedure whose cases fall due an hour after they are opened.
var timedProcedureFile = strings.NewReplacer("procedure: bench", "procedure: timed", "within: 30 working days", "within: 1 hours").
	Replace(procedureFile)

func measureTimers(ctx context.Context, o Options, p database, steps *progress) (TimerResult, error) {
	t := TimerResult{Store: p.name(), Pending: o.Pending, Storm: o.Storm}
	var clock atomic.Int64 // a fake clock, so that nobody waits an hour for the storm
	clock.Store(noon.UnixMicro())
	e, s, err := openEngine(ctx, p, func() time.Time { return time.UnixMicro(clock.Load()) })
	if err != nil {
		return t, err
	}
	defer s.Close()
	var districts []string
	for i := range timerDistricts {
		name := fmt.Sprintf("timers-%02d", i)
		text := strings.Replace(districtFile, "bench: {version: 1}", "bench: {version: 1}, timed: {version: 1}", 1)
		if _, err := admin.For(e.Operator()).Publish(ctx, engine.File{Name: "timed.yaml", Text: []byte(timedProcedureFile)}); err != nil {
			return t, err
		}
		if err := loadDistrict(ctx, e, name, text); err != nil {
			return t, err
		}
		districts = append(districts, name)
	}
	second := o.Storm / 10
	for _, fill := range []struct {
		procedure string
		n         int
		at        time.Duration
	}{{"bench", o.Pending, time.Minute}, {"timed", o.Storm, 2 * time.Minute}, {"timed", second, 62 * time.Minute}} {
		clock.Store(noon.Add(fill.at).UnixMicro())
		if err := seedCases(ctx, e, s, districts, fill.procedure, fill.n); err != nil {
			return t, err
		}
		if err := e.RunOnce(ctx); err != nil { // lets the readers catch up before anything is timed
			return t, err
		}
		steps.step()
	}
	if err := p.vacuum(ctx); err != nil {
		return t, err
	}
	if t.EmptyBefore, err = emptySweep(ctx, s, districts, time.Time{}); err != nil {
		return t, err
	}
	clock.Store(noon.Add(62*time.Minute + time.Second).UnixMicro())
	from := time.Now()
	if err := e.RunOnce(ctx); err != nil {
		return t, err
	}
	t.Seconds = time.Since(from).Seconds()
	t.PerSecond = float64(o.Storm) / t.Seconds
	steps.step()
	if t.EmptyAfter, err = emptySweepLater(ctx, e, s, districts, &clock); err != nil {
		return t, err
	}
	if t.Round, err = medianMillis(func() error { return e.RunOnce(ctx) }); err != nil {
		return t, err
	}
	release, err := p.holdSnapshot(ctx)
	if err != nil {
		return t, err
	}
	if release != nil {
		defer release()
	}
	clock.Store(noon.Add(122*time.Minute + time.Second).UnixMicro())
	if err := e.RunOnce(ctx); err != nil {
		return t, err
	}
	held, err := emptySweepLater(ctx, e, s, districts, &clock)
	if release != nil {
		t.EmptyHeld = &held
	}
	steps.step()
	return t, err
}

// sweepOverlap is how far a sweep reaches back before the previous one.
const sweepOverlap = 10 * time.Minute

// emptySweepLater advances the clock until the fired timers are outside the overlap, and then times an empty sweep.
func emptySweepLater(ctx context.Context, e *engine.Engine, s store.Store, districts []string, clock *atomic.Int64) (float64, error) {
	now := time.UnixMicro(clock.Add((2 * sweepOverlap).Microseconds())).UTC()
	if err := e.RunOnce(ctx); err != nil {
		return 0, err
	}
	return emptySweep(ctx, s, districts, now.Add(-sweepOverlap))
}

// emptySweep times a sweep that finds nothing after an instant.
func emptySweep(ctx context.Context, s store.Store, districts []string, after time.Time) (float64, error) {
	sweeps := make([]store.Sweep, len(districts))
	for i, d := range districts {
		sweeps[i] = store.Sweep{District: d, After: store.PageKey{At: after}}
	}
	return medianMillis(func() error {
		_, err := s.NextSweeps(ctx, sweeps)
		return err
	})
}

// medianMillis returns the median duration of do in milliseconds.
func medianMillis(do func() error) (float64, error) {
	var all []float64
	for range 101 {
		from := time.Now()
		if err := do(); err != nil {
			return 0, err
		}
		all = append(all, time.Since(from).Seconds()*1000)
	}
	return median(all), nil
}

// seedCases opens one case per district through the engine, and clones these round-robin until there are n. The clones
// are valid cases.
func seedCases(ctx context.Context, e *engine.Engine, s store.Store, districts []string, procedure string, n int) error {
	models := make([]store.Change, len(districts))
	for i, d := range districts {
		a, err := e.Operator().Within(d).OpenCase(ctx, opening(procedure))
		if err != nil {
			return err
		}
		if models[i], err = readOpenedCase(ctx, s, d, uuid.MustParse(a.Case)); err != nil {
			return err
		}
	}
	var batch []store.Change
	for i := len(districts); i < n; i++ {
		c, err := enginetest.CloneCase(&models[i%len(models)])
		if err != nil {
			return err
		}
		if i/len(models) < store.MaxPerSeries { // the limit of case numbers per day
			c.Row.Number.Series = models[i%len(models)].Row.Number.Series
		}
		if batch = append(batch, c); len(batch) == seedBatch || i == n-1 {
			outs, err := s.Commit(ctx, batch)
			if err != nil {
				return err
			}
			for _, out := range outs {
				if out.Kind != store.Won {
					return fmt.Errorf("a copy: %s, %w", out.Kind, out.Err)
				}
			}
			batch = batch[:0]
		}
	}
	return nil
}

// readOpenedCase returns a newly opened case as a change.
func readOpenedCase(ctx context.Context, s store.Store, district string, id uuid.UUID) (c store.Change, err error) {
	if c.Row, err = store.Case(ctx, s, district, id); err != nil {
		return c, err
	}
	for rec, err := range s.Journal(ctx, district, id, 0) {
		if err != nil {
			return c, err
		}
		c.Entries = append(c.Entries, rec)
	}
	return c, nil
}
