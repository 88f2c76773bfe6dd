package catalogue

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// VersionAt chooses the version of the named procedure for an application that a district received at the given time.
// The state argument is the district's configuration. The result is the version that the district ran at that time,
// even if it has since been replaced or abolished. There are two exceptions:
//
//   - If the district ran no version then, or later withdrew that version as faulty or rolled it back, the district's
//     next usable version is chosen. The result is nil if there is none.
//   - If the chosen version was not yet legally valid on that date, one that was valid is preferred. The district's
//     older versions are tried first.
func (m *Machines) VersionAt(
	ctx context.Context, state *configlog.State, name string, receipt time.Time,
) (*procedure.Machine, error) {
	history := state.Timeline.Versions(name) // 0 marks a period in which the district ran no version
	// A version that was withdrawn or rolled back is considered faulty, so no new case may get it.
	isUnusable := func(version int) bool {
		return version == 0 || wasRolledBack(history, version) || state.IsFaulty(name, version)
	}

	// Start at the version that was in force at the time of receipt, or at the first version if the application is
	// older.
	start := max(0, len(state.Timeline.VersionsBefore(name, state.CaughtUpWith(receipt)))-1)
	for start < len(history) && isUnusable(history[start]) {
		start++
	}
	if start == len(history) { // no usable version at the time of receipt or since
		return nil, nil
	}

	// Try that version, then the earlier versions from newest to oldest, and then the later versions. If that version
	// did not yet legally apply on the date of receipt, its predecessor is the most likely to have applied.
	candidates := slices.Clone(history)
	slices.Reverse(candidates[:start+1])
	candidates = slices.DeleteFunc(candidates, isUnusable)

	var fallback *procedure.Machine // the first candidate, used if no candidate applied on the date of receipt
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

// wasRolledBack reports whether a district replaced the given procedure version with a lower one, the last time that it
// ran that version. For example, the history [1 2 1] means that version 2 was rolled back.
//
// The history slice lists the versions that the district has run, oldest first, and must contain version. A 0 means
// that the district stopped running the procedure, which is not a rollback.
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
