package server

import (
	"context"
	"log/slog"
	"time"

	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/procedures"
)

// demoSession outlasts the sample city, by whose clock sessions expire.
const demoSession = city.MaxDemoWeeks * 7 * 24 * time.Hour

// demoMorning is when the warm-up ends, and visitors first see the city.
var demoMorning = city.DefaultDemo().ShownAt()

// StartDemo builds a sample city in an empty store with a virtual clock, and returns after the warm-up, whose days it
// reports to progress. The city then runs in the background, at the pace of clock, until stop is called, ctx ends or
// the simulation does. The clock starts paused, so that the first screen stays true while it is read.
func StartDemo(
	ctx context.Context, st store.Store, attachments store.Attachments,
	clock *DemoClock, log *slog.Logger, progress func(day int),
) (eng *engine.Engine, stop func(), err error) {
	town, err := city.DefaultDemo().New(ctx, st, attachments)
	if err != nil {
		return nil, nil, err
	}

	cal, err := town.Engine.Operator().InDistrict(procedures.CityOffices).Calendar(ctx, "")
	if err != nil {
		return nil, nil, err
	}
	clock.SetPaused(true)
	warm := make(chan struct{})
	town.Pace = demoPace(town.Engine, clock, cal, progress, warm)

	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() {
		_, err := town.Run(ctx)
		switch {
		case ctx.Err() != nil: // being stopped is no failure
		case err != nil: // after the warm-up, no caller gets this error
			log.Error("the simulation of the sample city failed", "error", err)
		}
		ended <- err
	}()

	select {
	case err := <-ended: // the simulation has failed during the warm-up, or ctx has ended
		cancel()
		if err != nil {
			return nil, nil, err
		}
		// This is a precaution, because the simulation is far longer than the warm-up. Nothing would be left to stop.
		return town.Engine, func() {}, nil
	case <-warm:
		stop := func() {
			cancel()
			<-ended
		}
		return town.Engine, stop, nil
	}
}

// demoPace returns the function that the city calls before each event. It lets the warm-up days run at full speed,
// writes their summaries and closes warm. From then on it follows clock.
func demoPace(
	eng *engine.Engine, clock *DemoClock, cal *calendar.Calendar, progress func(day int), warm chan<- struct{},
) func(context.Context, time.Time) error {
	demoStart := city.DefaultDemo().From()
	var last time.Time // of the previous event; zero during the warm-up
	return func(ctx context.Context, at time.Time) error {
		if !at.After(demoMorning) {
			progress(int(at.Sub(demoStart) / (24 * time.Hour)))
			return ctx.Err()
		}

		// Visitors are let in when warm is closed. The clock is first moved to that morning, and RunOnce does the
		// background work, which includes writing the summaries, so that the first pages are up to date.
		if endsWarmUp := last.IsZero(); endsWarmUp {
			if err := eng.Advance(ctx, demoMorning); err != nil {
				return err
			}
			if err := eng.RunOnce(ctx); err != nil {
				return err
			}
			close(warm)
		}

		from := calendar.Later(last, demoMorning)
		last = at
		return clock.wait(ctx, cal, from, at, eng.Advance)
	}
}
