package server

import (
	"context"
	"log/slog"
	"time"

	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/store"
)

// DemoWarmUpDays is how long the sample city runs at full speed, until 09:00 on the next day.
const DemoWarmUpDays = 11

// After the warm-up a simulated minute takes a second, and nights are cut short.
const (
	demoDaily   = 24 // arrivals per district and day
	demoWeeks   = 40
	demoSpeedUp = 60
	demoMaxWait = 2 * time.Second
	demoSession = demoWeeks * 7 * 24 * time.Hour
)

// StartDemo builds a sample city in an empty store with a virtual clock, and returns after the warm-up, whose days it
// reports to progress. The city then runs in the background until stop is called.
func StartDemo(
	ctx context.Context, st store.Store, papers store.Papers, log *slog.Logger, progress func(day int),
) (eng *engine.Engine, stop func(), err error) {
	files, err := city.SampleDistricts(3)
	if err != nil {
		return nil, nil, err
	}
	warm := make(chan struct{})
	town, err := city.New(ctx, city.Config{
		Store: st, Papers: papers, Seed: 1, Weeks: demoWeeks, Rate: city.DemoRate, Daily: demoDaily, Contact: true,
		Pace: demoPace(progress, warm),
	}, files)
	if err != nil {
		return nil, nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() {
		_, err := town.Run(ctx)
		if err != nil && ctx.Err() == nil {
			log.Error("the simulation of the sample city failed", "error", err)
		}
		ended <- err
	}()
	select {
	case err := <-ended:
		cancel()
		return town.Engine, func() {}, err
	case <-warm:
		return town.Engine, func() { cancel(); <-ended }, nil
	}
}

// demoPace runs the warm-up days at full speed and then closes warm. From then on it slows the simulation down.
func demoPace(progress func(day int), warm chan<- struct{}) func(context.Context, time.Time) error {
	morning := city.Start.AddDate(0, 0, DemoWarmUpDays).Add(9 * time.Hour)
	var last time.Time
	return func(ctx context.Context, at time.Time) error {
		if at.Before(morning) {
			progress(int(at.Sub(city.Start) / (24 * time.Hour)))
			return ctx.Err()
		}
		if last.IsZero() {
			last = at
			close(warm)
		}
		select {
		case <-ctx.Done():
		case <-time.After(min(at.Sub(last)/demoSpeedUp, demoMaxWait)):
		}
		last = at
		return ctx.Err()
	}
}
