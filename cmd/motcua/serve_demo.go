package main

import (
	"context"
	"log/slog"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/store"
)

// The sample city first runs for some days at full speed, until 09:00. After that a simulated minute takes a second,
// and nights are cut short.
const (
	demoWarmUpDays = 11
	demoDaily      = 24 // arrivals per district and day
	demoWeeks      = 40
	demoSpeedUp    = 60
	demoMaxWait    = 2 * time.Second
	demoSession    = demoWeeks * 7 * 24 * time.Hour
)

// runDemo calls do with a sample city that keeps running in the background. Without --db the city is in memory.
func (s *serve) runDemo(ctx context.Context, keep bool, log *slog.Logger, do func(context.Context, *engine.Engine, store.Store) error) error {
	var st store.Store = memory.New(memory.Config{Virtual: true})
	var papers store.Papers = &memory.Papers{}
	var err error
	if keep {
		if st, err = s.OpenEmptyStore(ctx, s.DB); err != nil {
			return err
		}
		papers = s.Papers(s.DB)
	}
	defer st.Close()
	files, err := city.SampleDistricts(3)
	if err != nil {
		return err
	}
	warm := make(chan struct{})
	town, err := city.New(ctx, city.Config{
		Store: st, Papers: papers, Seed: 1, Weeks: demoWeeks, Rate: demoRate, Daily: demoDaily, Contact: true, Pace: s.demoPace(warm),
	}, files)
	if err != nil {
		return err
	}

	ctx, stop := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() {
		_, err := town.Run(ctx)
		if err != nil && ctx.Err() == nil {
			log.Error("the sample city stands still", "error", err)
		}
		ended <- err
	}()
	defer func() { stop(); <-ended }()
	select {
	case err := <-ended:
		ended <- err
		return err
	case <-warm:
	}
	return do(ctx, town.Engine, st)
}

// demoPace runs the warm-up days at full speed and then closes warm. From then on it slows the simulation down.
func (s *serve) demoPace(warm chan<- struct{}) func(context.Context, time.Time) error {
	morning := city.Start.AddDate(0, 0, demoWarmUpDays).Add(9 * time.Hour)
	bar := s.Progress(demoWarmUpDays, s.Say("Dựng thành phố mẫu", "Building the sample city"))
	var last time.Time
	return func(ctx context.Context, at time.Time) error {
		if at.Before(morning) {
			bar.Set(int(at.Sub(city.Start) / (24 * time.Hour)))
			return ctx.Err()
		}
		if last.IsZero() {
			last = at
			bar.Done()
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
