package server

import (
	"context"
	"log/slog"
	"time"

	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/procedures"
)

// demoSession is the lifetime of a sign-in session in the demo. Sessions expire by the fast simulated clock, so the
// lifetime covers the longest possible simulation.
const demoSession = city.MaxDemoWeeks * 7 * 24 * time.Hour

// demoMorning is the simulated time at which the demo opens to visitors. The days before it are the warm-up, which is
// simulated at full speed.
var demoMorning = city.DefaultDemo().ShownAt()

// StartDemo starts the simulated city that the demo server shows, and returns the city's engine. The store must be
// empty and have a virtual clock.
//
// StartDemo first simulates some warm-up days at full speed, and reports the current day to the progress function. It
// returns when the warm-up is over. The simulation then continues in the background, paced by clock, until it finishes,
// stop is called or ctx is cancelled. The clock starts paused, so that the first page does not go out of date while the
// visitor reads it.
func StartDemo(
	ctx context.Context, st store.Store, attachments store.Attachments, lang i18n.Lang, release string,
	clock *DemoClock, log *slog.Logger, progress func(day int),
) (eng *engine.Engine, stop func(), err error) {
	demo := city.DefaultDemo()
	demo.Lang = lang
	demo.Release = release
	town, err := demo.New(ctx, st, attachments)
	if err != nil {
		return nil, nil, err
	}

	cal, err := town.Engine.Operator().InDistrict(procedures.CityOffices).Calendar(ctx, "")
	if err != nil {
		return nil, nil, err
	}
	clock.SetPaused(true)
	warm := make(chan struct{})
	town.Log = log
	town.Pace = demoPace(town.Engine, clock, cal, progress, warm)

	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() {
		_, err := town.Run(ctx)
		switch {
		case ctx.Err() != nil: // being stopped is not a failure
		case err != nil: // log the error, because no caller receives it after the warm-up
			log.Error("the simulation of the sample city failed", "error", err)
		}
		ended <- err
	}()

	select {
	case err := <-ended: // the simulation failed during the warm-up, or ctx was cancelled
		cancel()
		if err != nil {
			return nil, nil, err
		}
		// The simulation finished during the warm-up, so there is nothing to stop. This should not happen, because the
		// simulation is far longer than the warm-up.
		return town.Engine, func() {}, nil
	case <-warm:
		stop := func() {
			cancel()
			<-ended
		}
		return town.Engine, stop, nil
	}
}

// demoPace returns the function that controls the speed of the demo's simulated city. The simulation calls that
// function before each event, with the event's simulated time.
//
// The simulation first runs at full speed until demoMorning, to build up some history. During this warm-up, the
// function only reports the day to the progress callback. When the warm-up ends, it closes the given channel. From then
// on, it delays each event as the [DemoClock] requires.
func demoPace(
	eng *engine.Engine, clock *DemoClock, cal *calendar.Calendar, progress func(day int), warm chan<- struct{},
) func(context.Context, time.Time) error {
	demoStart := city.DefaultDemo().From()
	var last time.Time // the time of the previous event; zero during the warm-up
	return func(ctx context.Context, at time.Time) error {
		if !at.After(demoMorning) {
			progress(int(at.Sub(demoStart) / (24 * time.Hour)))
			return ctx.Err()
		}

		// Closing the channel lets visitors in. First move the clock to demoMorning and run the engine's background
		// work, which refreshes the case summaries, so that the first pages are up to date.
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
