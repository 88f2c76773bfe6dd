package city

import (
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/store"
)

const (
	// DemoWeeks is the usual age of the sample city: 13 whole weeks for the charts, and the one in which it is shown.
	DemoWeeks = 14
	// MaxDemoWeeks is the age at which the sample city stops work.
	MaxDemoWeeks = 52

	storyWeeks = 2 // what the scripted cases need after Start
	demoDaily  = 2 // few, because visitors wait while the past of every ward is simulated
)

// Demo describes the sample city. The terminal and the browser both build theirs from it, and so show the same figures.
type Demo struct {
	Seed      uint64
	Districts int
	// Weeks is its age when it is shown, at most MaxDemoWeeks.
	Weeks int
}

// DefaultDemo returns the sample city that is shown unless the user asks for another.
func DefaultDemo() Demo { return Demo{Seed: 1, Districts: DemoSize(), Weeks: DemoWeeks} }

// historyWeeks returns how many of the weeks come before Start.
func (d Demo) historyWeeks() int { return max(0, min(d.Weeks, DemoWeeks)-storyWeeks) }

// From returns when the city begins work.
func (d Demo) From() time.Time { return Start.AddDate(0, 0, -7*d.historyWeeks()) }

// Days returns the number of whole days before the city is shown.
func (d Demo) Days() int { return 7*d.Weeks - 3 }

// ShownAt returns when the city is shown: at 09:00 on the Friday of its last week.
func (d Demo) ShownAt() time.Time { return d.From().AddDate(0, 0, d.Days()).Add(9 * time.Hour) }

// New sets the city up in an empty store with a virtual clock. It runs on after ShownAt, unless [Config.StopAt] is set.
func (d Demo) New(ctx context.Context, st store.Store, attachments store.Attachments) (*City, error) {
	files, err := DemoDistricts(d.Districts)
	if err != nil {
		return nil, err
	}
	for i := range files { // so that the public pages take the sample citizen's applications
		files[i].Text = slices.Concat(files[i].Text, []byte("\napply_online: true\n"))
	}

	return New(ctx, Config{
		Store:        st,
		Attachments:  attachments,
		Seed:         d.Seed,
		Weeks:        MaxDemoWeeks - d.historyWeeks(),
		HistoryWeeks: d.historyWeeks(),
		Rate:         DemoRate,
		Daily:        demoDaily,
		Live:         true,
		StoryAt:      d.ShownAt(),
	}, files)
}
