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
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest"
	"github.com/motcua/motcua/engine/store"
)

// TimerResult is the result of the timer benchmark on one database. The benchmark makes many timers fall due at the
// same instant, which is called a storm. Storm is the number of those timers, spread over 20 districts. Pending is the
// number of other cases, whose deadlines are far away.
type TimerResult struct {
	Store   string `json:"store"`
	Pending int    `json:"pending"`
	Storm   int    `json:"storm"`
	// Seconds is the time that one engine needed to fire all the timers of the storm.
	Seconds   float64 `json:"seconds"`
	PerSecond float64 `json:"per_second"`
	// These fields give the milliseconds taken to check for due timers when there are none. EmptyBefore is measured
	// before the storm, and EmptyAfter after it.
	//
	// EmptyHeld shows the effect of a long read transaction, such as a slow report. With that transaction open,
	// Storm/10 more timers fire, and the check is timed again. EmptyHeld is null for SQLite.
	EmptyBefore float64  `json:"empty_sweep_before_ms"`
	EmptyAfter  float64  `json:"empty_sweep_after_ms"`
	EmptyHeld   *float64 `json:"empty_sweep_old_snapshot_ms"`
	// Round is the milliseconds for a call of Engine.RunOnce that finds nothing to do, after the storm.
	Round float64 `json:"empty_round_ms"`
}

const (
	timerDistricts = 20
	timerSteps     = 5
	seedBatch      = 500 // cloned cases per commit
)

// noon is the time at which the timer benchmark's fake clock starts. It is 12:00 in Viet Nam.
var noon = time.Date(2026, 3, 2, 5, 0, 0, 0, time.UTC)

// timedProcedureFile is a variant of procedureFile in which a case's first step falls due one hour after the case is
// opened.
var timedProcedureFile = strings.NewReplacer(
	"procedure: bench", "procedure: timed",
	"within: 30 working days", "within: 1 hours",
).Replace(procedureFile)

// measureTimers runs the timer benchmark. It makes many timers fall due at the same instant (a storm), and measures how
// fast the engine fires them. Before and after, it times a sweep that finds nothing. See [TimerResult].
func measureTimers(ctx context.Context, opts Options, db database, steps *progress) (TimerResult, error) {
	result := TimerResult{Store: db.name(), Pending: opts.Pending, Storm: opts.Storm}
	var clock atomic.Int64 // a fake clock, so that the benchmark need not wait an hour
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

	// Open three groups of cases. The "bench" cases never fall due. The two groups of "timed" cases are the storms, and
	// each falls due an hour after it is opened. Opening the second storm does not fire the first, because a timer
	// fires only after its due time has passed.
	const firstStormOpened, secondStormOpened = 2 * time.Minute, 62 * time.Minute
	groups := []struct {
		procedure string
		cases     int
		opened    time.Duration // time since noon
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
		if err := eng.RunOnce(ctx); err != nil { // finish the background work before anything is timed
			return result, err
		}
		steps.step()
	}

	// The tables have only just been filled, so gather the statistics that PostgreSQL's autovacuum would eventually
	// gather.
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

	// Fire the second storm while an old snapshot is open. On PostgreSQL, the snapshot prevents the removal of the
	// fired timers' index entries, which can slow a sweep. On SQLite, release is nil; the same steps run for
	// simplicity, but the last sweep is not reported.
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

// loadTimerDistricts creates the districts for the timer benchmark, and returns their names. Each district runs two
// procedures: "bench", whose deadlines are far away, and "timed", whose cases fall due after an hour.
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

// emptySweep returns the median time, in milliseconds, that the engine needs to find out that no timer is due. The
// engine does that with a single call of Store.Districts, which says when each district's next timer may be due. So
// emptySweep times that call.
func emptySweep(ctx context.Context, s store.Store, districts []string) (float64, error) {
	return medianMillis(func() error {
		_, err := s.Districts(ctx, districts...)
		return err
	})
}

// medianMillis calls the given function 101 times, and returns the median duration in milliseconds.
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

// seedCases quickly creates open cases of the named procedure, spread evenly over the districts. It opens one case per
// district through the engine. It then writes clones of those cases directly to the store, until the number of new
// cases reaches total.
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
		// Leave some clones without a case number. A district can issue only store.MaxPerSeries numbers a day, and the
		// timer benchmark calls seedCases three times on one day. Each call uses at most a third, so that the later
		// calls can still open cases through the engine.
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

// commitClones commits a batch of new cases directly to the store. It returns an error unless every case was stored.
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

// readOpenedCase reads the row and the journal of a newly opened case. It returns them as a store.Change, which is the
// form that enginetest.CloneCase needs.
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
