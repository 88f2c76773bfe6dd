package history

import (
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

// This file answers questions about the journal as it was written, in which an undone entry counts too. They arise when
// an entry is displayed, or a due date is explained.

// LastAction returns the latest entry that the engine did not make by itself, or else the opening.
func (h *History) LastAction() *journal.Entry {
	return h.lastRecord(func(e *journal.Entry) bool { return e.Actor != journal.Engine || e.Seq == 1 })
}

// LastErasure returns the latest entry that erased personal data, or nil.
func (h *History) LastErasure() *journal.Entry {
	return h.lastRecord(func(e *journal.Entry) bool { return e.Kind == journal.Erased })
}

// EntryThatBrought returns the first entry that lists this version of a document, or nil.
func (h *History) EntryThatBrought(document journal.Document) *journal.Entry {
	return h.firstRecord(func(e *journal.Entry) bool { return slices.Contains(e.Documents, document) })
}

// RenamingAfter returns the first migration after entry seq that renamed states, or nil. h may be nil.
func (h *History) RenamingAfter(seq int64) *journal.Entry {
	if h == nil {
		return nil
	}
	for _, migration := range h.index.migrations {
		if e := h.Entries[migration-1].Recorded; e.Seq > seq && len(e.Migration.States) > 0 {
			return e
		}
	}
	return nil
}

// StepStartBefore returns the last entry before seq that started the step's timer, or nil. h may be nil.
func (h *History) StepStartBefore(seq int64) *journal.Entry {
	written := h.Written()
	starts := func(e *journal.Entry) bool { return e.Starts(sla.StepTimer) }
	return lastRecordOf(written[:min(int(seq)-1, len(written))], starts)
}

// WasApplied reports whether answer records the answer of an office that did some of the case's steps, and a later
// entry has made the transition that the office chose. Both have the same reason and documents. h may be nil.
func (h *History) WasApplied(answer *journal.Entry) bool {
	if !answer.Child.IsSteps {
		return false
	}
	// Skip corrections: the office may correct its answer while a suspended case has yet to make the transition.
	written := h.Written()
	next := firstRecordOf(written[min(int(answer.Seq), len(written)):], func(e *journal.Entry) bool {
		return e.Child.ID == answer.Child.ID && e.Kind != journal.Corrected
	})
	return next != nil && next.Kind == journal.Moved
}

// Replay rebuilds earlier states of a case. It continues from the state that it last returned, so asking for the
// entries in order replays the journal only once. The zero value is ready for use.
type Replay struct {
	of    *History
	state *casefile.Case
}

// CaseBefore returns the whole state of the case just before entry seq of h, whereas [Entry.Before] is a partial copy.
// The result is valid until the next call, and must not be modified. If h is nil, the result is an unopened case.
func (r *Replay) CaseBefore(h *History, seq int64) *casefile.Case {
	if r.state == nil || r.of != h || r.state.Seq >= seq {
		*r = Replay{of: h, state: &casefile.Case{}}
	}

	written := h.Written()
	for i := r.state.Seq; i < min(seq-1, int64(len(written))); i++ {
		_ = casefile.Apply(r.state, written[i].Recorded) // cannot fail, because h has applied the entry before
	}
	return r.state
}

// CalendarOf returns the version of the calendar from which a timer's due date was calculated. For an active timer,
// this is the case's current calendar. For a stopped timer, it is the calendar in use when the timer stopped, or when a
// later correction last recalculated the due date.
func (h *History) CalendarOf(t *sla.Timer) *calendar.Calendar {
	if t.Active { // active timers are recomputed whenever the calendar is corrected
		return h.ConfigLog.Calendar(h.Case.Calendar)
	}

	// Look for the latest change that stopped the timer or produced its present due date. A timer can run several
	// times, so a correction may concern an earlier run instead. Migrations are ignored, because they keep the limit
	// and due date of a stopped timer.
	setsDue := func(change sla.Change) bool {
		if change.Timer != t.Name {
			return false
		}
		switch change.Kind {
		case sla.Stop:
			return true
		// The time of receipt was corrected. For a restarted timer, this counts only if the due date moved.
		case sla.Backdate:
			isCounted := t.Run == 1 || !change.Due.Equal(change.OldDue)
			return isCounted && change.Due.Equal(t.Due)
		case sla.Recalculate:
			return change.Run == t.Run && change.Due.Equal(t.Due)
		}
		return false
	}

	if e := h.lastRecord(func(e *journal.Entry) bool { return slices.ContainsFunc(e.TimerChanges, setsDue) }); e != nil {
		return h.ConfigLog.Calendar(e.Calendar)
	}
	// No entry stopped the timer. For example, it may have been copied, already stopped, from a case that this case
	// replaces. The case's current calendar is then the best guess.
	return h.ConfigLog.Calendar(h.Case.Calendar)
}

// HasKeptDueAtReceipt reports whether a stopped timer kept its due date when the case's time of receipt was corrected.
//
// If days off have been added to the calendar since the timer stopped, recalculating can give a later date than t.Due.
// The timer keeps t.Due anyway, because backdating a receipt never postpones a due date. The caller uses the result to
// explain this mismatch.
func (h *History) HasKeptDueAtReceipt(t *sla.Timer) bool {
	keepsDue := func(change sla.Change) bool {
		return change.Timer == t.Name && change.Kind == sla.Backdate && change.OldDue.Equal(t.Due)
	}
	hasSuchChange := func(e *journal.Entry) bool { return slices.ContainsFunc(e.TimerChanges, keepsDue) }
	return !t.Active && h.lastRecord(hasSuchChange) != nil
}

// AskingEntry returns the entry in which a parent case asked another office for its opinion, or nil if there is none.
// It takes the parent's journal, and the child case (request) in which the office answers.
//
// The engine can redirect a request automatically, for example after a district declines it. AskingEntry then returns
// the entry of the original request, which holds the officer's question.
func AskingEntry(entries []journal.Entry, request *casefile.Case) *journal.Entry {
	byName := map[string]*journal.Entry{}
	for i := range entries {
		entry := &entries[i]
		isSentAgain := entry.Kind == journal.ChildEnded ||
			(entry.Event == journal.EventRequestAsk && !entry.ByOfficer())

		for _, made := range entry.ChildRequests {
			if !isSentAgain || byName[made.Name] == nil {
				byName[made.Name] = entry
			}
			// Compare the district too, because after a restore the same id may have been reused for a request to
			// another district.
			if made.ID == request.ID && made.District == request.District {
				return byName[made.Name]
			}
		}
	}
	return nil
}

// StatesEntered returns the states that the case with the given journal has ever entered. A migration may rename
// states, so the names are those of the case's current version.
func StatesEntered(entries []journal.Entry) (states []string) {
	for i := range entries {
		if migration := entries[i].Migration; migration != nil {
			for j, name := range states {
				states[j] = migration.States.Rename(name)
			}
		}
		states = append(states, entries[i].To)
	}
	return states
}
