package main

import (
	"context"
	"log/slog"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/procedures"
)

// The sample city has lived for some days when its first visitor comes, at nine in the
// morning. From then on a minute there takes a second, and nobody waits for a night to end.
const (
	demoWarmUpDays = 11
	demoDaily      = 24 // cases that a district gets on a day
	demoWeeks      = 40
	demoSpeedUp    = 60
	demoMaxWait    = 2 * time.Second
	demoSession    = demoWeeks * 7 * 24 * time.Hour
)

// runDemo has do use a sample city that goes on living meanwhile. Without --db it is gone
// afterwards.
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
	eng, err := city.NewEngine(ctx, st, papers, 1, procedures.Load)
	if err != nil {
		return err
	}
	town, grown, err := s.found(ctx, eng)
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
	case <-grown:
	}
	return do(ctx, eng, st)
}

// found founds the city. grown is closed once it has lived for some days.
func (s *serve) found(ctx context.Context, eng *engine.Engine) (town *city.City, grown chan struct{}, err error) {
	files, err := city.SampleDistricts(3)
	if err != nil {
		return nil, nil, err
	}
	scale, err := procedures.Framework("")
	if err != nil {
		return nil, nil, err
	}
	grown = make(chan struct{})
	morning := city.Start.AddDate(0, 0, demoWarmUpDays).Add(9 * time.Hour)
	bar := s.Progress(demoWarmUpDays, s.Say("Dựng thành phố mẫu", "Building the sample city"))
	var last time.Time
	town, err = city.New(ctx, city.Config{
		Engine: eng, Procedures: procedures.Load, Seed: 1, From: city.Start, Weeks: demoWeeks, Indicators: scale, Rate: demoRate, Daily: demoDaily, Contact: true,
		Pace: func(ctx context.Context, at time.Time) error {
			if at.Before(morning) {
				bar.Set(int(at.Sub(city.Start) / (24 * time.Hour)))
				return ctx.Err()
			}
			if last.IsZero() {
				last = at
				bar.Done()
				close(grown)
			}
			wait := time.NewTimer(min(at.Sub(last)/demoSpeedUp, demoMaxWait))
			defer wait.Stop()
			last = at
			select {
			case <-ctx.Done():
			case <-wait.C:
			}
			return ctx.Err()
		},
	}, files)
	return town, grown, err
}
