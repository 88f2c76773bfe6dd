package city

import (
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

const (
	// DemoWeeks is the default for [Demo.Weeks]: 13 whole weeks for the charts, plus the current week.
	DemoWeeks = 14
	// MaxDemoWeeks is the total number of weeks after which a demo's simulation ends.
	MaxDemoWeeks = 52

	storyWeeks = 2 // weeks that the scripted cases need after Start
	demoDaily  = 2 // applications per day; low, because visitors wait while the past is simulated
)

// Demo describes the simulated city that new users see as a demonstration. The terminal demo and the web demo are both
// built from a Demo, so they show the same figures.
type Demo struct {
	Seed      uint64
	Districts int
	// Weeks is the number of weeks that are simulated before the city is shown. It must not exceed MaxDemoWeeks.
	Weeks int
	// Lang and Release are as in [Config].
	Lang    i18n.Lang
	Release string
}

// DefaultDemo returns the settings that a demo uses unless the user chooses others.
func DefaultDemo() Demo { return Demo{Seed: 1, Districts: DemoSize(), Weeks: DemoWeeks} }

// historyWeeks returns how many of the demo's weeks are simulated before [Start].
func (d Demo) historyWeeks() int { return max(0, min(d.Weeks, DemoWeeks)-storyWeeks) }

// From returns the simulated time at which the demo's first week begins.
func (d Demo) From() time.Time { return Start.AddDate(0, 0, -7*d.historyWeeks()) }

// Days returns the number of whole days that are simulated before the city is shown.
func (d Demo) Days() int { return 7*d.Weeks - 3 }

// ShownAt returns the simulated time at which the user first sees the city: 09:00 on the Friday of week number d.Weeks.
func (d Demo) ShownAt() time.Time { return d.From().AddDate(0, 0, d.Days()).Add(9 * time.Hour) }

// New sets up the demo's simulation in a store, which must be empty and have a virtual clock. Call [City.Run] to start
// the simulation. To end the run at the moment when the demo is first shown, set the city's StopAt to [Demo.ShownAt]
// beforehand.
func (d Demo) New(ctx context.Context, st store.Store, attachments store.Attachments) (*City, error) {
	files, err := DemoDistricts(d.Districts)
	if err != nil {
		return nil, err
	}
	for i := range files { // let the demo's sample citizen apply on the public pages
		files[i].Text = slices.Concat(files[i].Text, []byte("\napply_online: true\n"))
	}

	return New(ctx, Config{
		Store:        st,
		Attachments:  attachments,
		Lang:         d.Lang,
		Release:      d.Release,
		Seed:         d.Seed,
		Weeks:        MaxDemoWeeks - d.historyWeeks(),
		HistoryWeeks: d.historyWeeks(),
		Rate:         DemoRate,
		Daily:        demoDaily,
		Live:         true,
		StoryAt:      d.ShownAt(),
	}, files)
}
