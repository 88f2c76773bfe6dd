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
	"github.com/motcua/motcua/engine/procedure/source"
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
var timedProcedureFile = strings.NewReplacer(
	"procedure: bench", "procedure: timed",
	"within: 30 working days", "within: 1 hours",
).Replace(procedureFile)

// measureTimers fires two storms of timers, and times empty sweeps before and after them; see TimerResult.
func measureTimers(ctx context.Context, opts Options, db database, steps *progress) (TimerResult, error) {
	result := TimerResult{Store: db.name(), Pending: opts.Pending, Storm: opts.Storm}
	var clock atomic.Int64 // a fake clock, so that nobody waits an hour for the storm
	setClock := func(afterNoon time.Duration) { clock.Store(noon.Add(afterNoon).UnixMicro()) }
	setClock(0)

	eng, st, err := openEngine(ctx, db, func() time.Time { return time.UnixMicro(clock.Load()) })
	if err != nil {
		return result, err
	}
	defer st.Close()
	districts, err := loadTimerDistricts(ctx, eng)
	if err != nil {
		return result, err
	}

	// The cases of "bench" stay pending throughout. Those of "timed" fall due an hour after they are opened, and each
	// of their groups is a storm. The second is opened at the very instant when the first is due, which does not set
	// the first off, because a timer fires only once that instant has passed.
	const firstStormOpened, secondStormOpened = 2 * time.Minute, 62 * time.Minute
	groups := []struct {
		procedure string
		cases     int
		opened    time.Duration // after noon
	}{
		{"bench", opts.Pending, time.Minute},
		{"timed", opts.Storm, firstStormOpened},
		{"timed", opts.Storm / 10, secondStormOpened},
	}
	for _, group := range groups {
		setClock(group.opened)
		if err := seedCases(ctx, eng, st, districts, group.procedure, group.cases); err != nil {
			return result, err
		}
		if err := eng.RunOnce(ctx); err != nil { // lets the readers catch up before anything is timed
			return result, err
		}
		steps.step()
	}

	// The tables were filled a moment ago. On PostgreSQL, this gathers the statistics that autovacuum would in time.
	if err := db.vacuum(ctx); err != nil {
		return result, err
	}
	if result.EmptyBefore, err = emptySweep(ctx, st, districts); err != nil {
		return result, err
	}

	setClock(firstStormOpened + time.Hour + time.Second) // just past the instant at which the storm is due
	began := time.Now()
	if err := eng.RunOnce(ctx); err != nil {
		return result, err
	}
	result.Seconds = time.Since(began).Seconds()
	result.PerSecond = float64(opts.Storm) / result.Seconds
	steps.step()

	if result.EmptyAfter, err = emptySweep(ctx, st, districts); err != nil {
		return result, err
	}
	if result.Round, err = medianMillis(func() error { return eng.RunOnce(ctx) }); err != nil {
		return result, err
	}

	// On PostgreSQL an old snapshot keeps the index entries of fired timers from being removed, which can slow a sweep.
	// So the second storm fires while one is held. On SQLite release is nil. The same steps run there for simplicity,
	// but the last sweep is not reported.
	release, err := db.holdSnapshot(ctx)
	if err != nil {
		return result, err
	}
	hasSnapshot := release != nil
	if hasSnapshot {
		defer release()
	}
	setClock(secondStormOpened + time.Hour + time.Second)
	if err := eng.RunOnce(ctx); err != nil {
		return result, err
	}

	millis, err := emptySweep(ctx, st, districts)
	if hasSnapshot {
		result.EmptyHeld = &millis
	}
	steps.step()
	return result, err
}

// loadTimerDistricts loads districts that run both the usual procedure and the timed one, and returns their names.
func loadTimerDistricts(ctx context.Context, eng *engine.Engine) (names []string, err error) {
	timed := source.File{Name: "timed.yaml", Text: []byte(timedProcedureFile)}
	template := strings.Replace(districtFile, "bench: {version: 1}", "bench: {version: 1}, timed: {version: 1}", 1)

	for i := range timerDistricts {
		if _, err := admin.For(eng.Operator()).Publish(ctx, timed); err != nil {
			return nil, err
		}
		name := fmt.Sprintf("timers-%02d", i)
		if err := loadDistrict(ctx, eng, name, template); err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	return names, nil
}

// emptySweep times a sweep that finds nothing, which only reads the heads of the districts.
func emptySweep(ctx context.Context, s store.Store, districts []string) (float64, error) {
	return medianMillis(func() error {
		_, err := s.Districts(ctx, districts...)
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

// seedCases opens one case per district through the engine, and clones these round-robin while there are fewer than
// total.
func seedCases(
	ctx context.Context, eng *engine.Engine, st store.Store, districts []string, procedure string, total int,
) error {
	originals := make([]store.Change, len(districts))
	for i, district := range districts {
		opened, err := eng.Operator().InDistrict(district).OpenCase(ctx, opening(procedure))
		if err != nil {
			return err
		}
		if originals[i], err = readOpenedCase(ctx, st, district, uuid.MustParse(opened.Case)); err != nil {
			return err
		}
	}

	var batch []store.Change
	// The originals count towards the total.
	for i := len(districts); i < total; i++ {
		original := &originals[i%len(originals)]
		clone, err := enginetest.CloneCase(original)
		if err != nil {
			return err
		}
		// The three groups of measureTimers share one day's series of case numbers, and the originals of each need a
		// number. So the clones beyond a third of the series are stored without one.
		if i/len(originals) < store.MaxPerSeries/3 {
			clone.Row.Number.Series = original.Row.Number.Series
		}

		batch = append(batch, clone)
		if len(batch) == seedBatch || i == total-1 {
			if err := commitClones(ctx, st, batch); err != nil {
				return err
			}
			batch = batch[:0]
		}
	}
	return nil
}

// commitClones commits a batch, and fails unless every case of it was stored.
func commitClones(ctx context.Context, st store.Store, batch []store.Change) error {
	outcomes, err := st.Commit(ctx, batch)
	if err != nil {
		return err
	}
	for _, outcome := range outcomes {
		if outcome.Kind != store.Won {
			return fmt.Errorf("a copy: %s, %w", outcome.Kind, outcome.Err)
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
