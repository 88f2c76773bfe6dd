package catalogue

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/procedure"
)

// VersionAt returns the version of a procedure for an application that a district received at an instant, or nil
// if there is none. It is the version that was in force then, even if it has been superseded or abolished since.
// If that version was withdrawn or rolled back, or the district ran none, it is the next usable one. If the version
// found applies only from a later date, another usable one that already applies is preferred, an earlier one first.
func (m *Machines) VersionAt(
	ctx context.Context, state *configlog.State, name string, receipt time.Time,
) (*procedure.Machine, error) {
	history := state.Timeline.Versions(name) // 0 stands for a time in which the district ran none
	// A version that was withdrawn or rolled back is taken to be faulty, so no further case is to get it.
	isUnusable := func(version int) bool {
		return version == 0 || wasRolledBack(history, version) || state.IsFaulty(name, version)
	}

	// Start at the version that was in force at the receipt, or at the first if the receipt is older.
	start := max(0, len(state.Timeline.VersionsBefore(name, state.CaughtUpWith(receipt)))-1)
	for start < len(history) && isUnusable(history[start]) {
		start++
	}
	if start == len(history) { // the district has run no usable version at the receipt or since
		return nil, nil
	}

	// Try that version, then the earlier ones from the latest back, and then the later ones. If it did not apply yet
	// on the date of the receipt, the version that it replaced is the likeliest to have applied.
	candidates := slices.Clone(history)
	slices.Reverse(candidates[:start+1])
	candidates = slices.DeleteFunc(candidates, isUnusable)

	var fallback *procedure.Machine // the first candidate, in case none applies on the date of the receipt
	for _, version := range candidates {
		published, err := m.Find(ctx, name, version)
		if err != nil {
			return nil, err
		}
		if published.Legal.From <= state.LatestCalendar().DateOf(receipt) {
			return published.Machine, nil
		}
		fallback = cmp.Or(fallback, published.Machine)
	}
	return fallback, nil
}

// wasRolledBack reports whether a district last left a version for an earlier one, which marks it as faulty. A district
// that drops a procedure finds no fault with it. history has the versions that the district has run, including version.
func wasRolledBack(history []int, version int) bool {
	last := len(history) - 1
	for history[last] != version {
		last--
	}
	if last == len(history)-1 {
		return false
	}

	next := history[last+1]
	return 0 < next && next < version
}
