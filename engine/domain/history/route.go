package history

import (
	"slices"
	"sort"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
)

// This file has facts about the way that a case has taken through states, units and officers.

// Transition is one change of a case's state, for a report that counts how often cases take each path through a
// procedure. From is "" for the opening of the case.
type Transition struct {
	From, To  string // state names
	SendsBack bool   // the case was sent back for more work
}

// Transitions returns the case's changes of state in order, beginning with its opening. It omits transitions that stay
// in the same state or were undone. If a migration to another procedure version renamed states, the new names are used
// throughout.
func (h *History) Transitions() []Transition {
	var transitions []Transition
	for i := range h.Entries {
		entry := &h.Entries[i]
		if migration := entry.Migration; migration != nil {
			for j := range transitions {
				transitions[j].From = migration.States.Rename(transitions[j].From)
				transitions[j].To = migration.States.Rename(transitions[j].To)
			}
		}

		stays := entry.To == "" || entry.To == entry.Before.State
		if entry.Kind.ChangesState() && !stays {
			transitions = append(transitions, Transition{
				From: entry.Before.State, To: entry.To, SendsBack: entry.Route.IsReturn(),
			})
		}
	}
	return transitions
}

// LastDetour returns the entry that last sent the case back or forwarded it, or nil.
func (h *History) LastDetour() *Entry {
	return h.last(func(e *Entry) bool { return e.Route.IsDetour() })
}

// WentBy reports whether an entry after seq from, up to and including seq to, passed the case on by the given route.
func (h *History) WentBy(route Route, from, to int64) bool {
	return slices.ContainsFunc(h.Entries[from:to], func(e Entry) bool { return e.Route == route })
}

// TakerOf returns the officer who took the case during h.HoldingPeriods[Units][i], and when. That is the first officer
// who held it then or, failing that, the first who acted on it. officer is "" if there is neither.
func (h *History) TakerOf(i int) (officer string, at time.Time) {
	periods := h.HoldingPeriods[Units]
	period, isLast := &periods[i], i+1 == len(periods)
	// Start at the first officer's period that is dated no earlier than the unit's, which may have been backdated.
	officers := h.HoldingPeriods[Officers]
	first := sort.Search(len(officers), func(j int) bool { return officers[j].Seq >= period.Seq })
	for first > 0 && !officers[first-1].At.Before(period.At) {
		first--
	}
	for _, held := range officers[first:] {
		isLater := !isLast && !held.At.Before(periods[i+1].At)
		if isLater && held.Seq >= periods[i+1].Seq {
			break
		}
		isDuringPeriod := !held.At.Before(period.At) && !isLater
		if held.Unit == period.Assignee && isDuringPeriod && !held.IsAtOffice() {
			return held.Assignee, held.At
		}
	}

	// Include the entry that ends the period, because an officer of this unit made it.
	entries := h.Entries
	if !isLast {
		entries = entries[:periods[i+1].Seq]
	}
	for _, e := range entries[period.Seq:] {
		if e.HeldBy != "" && e.Before.Assignee.Office.IsZero() {
			return e.HeldBy, e.At
		}
	}
	return "", time.Time{}
}

// IsNewsTo reports whether an officer still needs to hear that entry e brought the case back to them. They do not if
// they caused e or have acted since, or if the case has since changed state or been forwarded.
func (h *History) IsNewsTo(officer string, e *Entry) bool {
	cause := e
	if e.Kind == journal.Supplied { // the engine writes that entry when somebody adds the last document
		cause = h.lastEntry(func(other *Entry) bool { return other.Seq <= e.Seq && len(other.Documents) > 0 })
	}
	outdates := func(later *Entry) bool {
		movesOn := later.Kind.ChangesState() || later.Kind == journal.Forwarded
		return later.Seq > e.Seq && (later.Actor == officer || movesOn)
	}
	return cause.Actor != officer && h.last(outdates) == nil
}

// HasHeeded reports whether an officer has worked on the case since a warning about its due date, and has been its
// assignee throughout. The warning then need not be sent to them.
func (h *History) HasHeeded(officer string, warning *Entry) bool {
	isHeldByOther := func(e Entry) bool { return e.Assignee.Officer != officer }
	return !slices.ContainsFunc(h.Entries[warning.Seq-1:], isHeldByOther) &&
		slices.ContainsFunc(h.Entries[warning.Seq:], func(e Entry) bool { return e.Actor == officer })
}
