package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

// This file decides which entries still stand after a transition was taken back, or the case was reopened or voided.

// markUndone sets IsUndone on the entries that e cancels, and forgets h.rebuilt if they may be among its entries.
// Call it before e is appended.
func (h *History) markUndone(e *journal.Entry) {
	if e.Kind != journal.TakenBack && e.Kind != journal.Reopened && e.Kind != journal.Voided {
		return
	}
	if e.Kind != journal.TakenBack || e.TakesBack <= int64(h.rebuilt.entries) {
		h.rebuilt = rebuiltPrefix{}
	}
	for i := max(int(e.TakesBack)-1, 0); i < len(h.Entries); i++ {
		entry := &h.Entries[i]
		entry.IsUndone = entry.IsUndone || cancels(e, entry.Recorded)
	}
}

func cancels(undo, e *journal.Entry) bool {
	switch {
	case undo.Kind == journal.Voided:
		return e.Outcome != ""
	case e.Seq < undo.TakesBack:
		return false
	case undo.Kind == journal.Reopened:
		return e.IsTransition() || e.Kind == journal.Transferred
	}
	return !e.OutlastsTakeBack()
}

// Stands reports whether e still has an effect. It is false for an undone entry, and for the entry that took it back.
func (e *Entry) Stands() bool { return !e.IsUndone && e.Kind != journal.TakenBack }

// HasHandled reports whether officer has acted on the case, or been given it.
func (h *History) HasHandled(officer string) bool {
	return h.last(func(e *Entry) bool { return e.Actor == officer || e.Assignee.Officer == officer }) != nil
}

// Written returns the entries that are in the journal, without those that [History.FireTimers] has added.
//
// A nil History has none, as in the response to a command.
func (h *History) Written() []Entry {
	if h == nil {
		return nil
	}
	return h.Entries[:len(h.Entries)-h.unwritten]
}

// last returns the last entry that stands and matches, or nil.
func (h *History) last(matches func(*Entry) bool) *Entry { return lastOf(h.Entries, matches) }

func lastOf(entries []Entry, matches func(*Entry) bool) *Entry {
	for i := len(entries) - 1; i >= 0; i-- {
		if e := &entries[i]; e.Stands() && matches(e) {
			return e
		}
	}
	return nil
}

// all returns the entries that stand and match, in journal order.
func (h *History) all(matches func(*Entry) bool) (found []*Entry) {
	for i := range h.Entries {
		if e := &h.Entries[i]; e.Stands() && matches(e) {
			found = append(found, e)
		}
	}
	return found
}

// lastRecord returns the last entry that matches as it was written, even if it was undone. It returns nil if none does.
func (h *History) lastRecord(matches func(*journal.Entry) bool) *journal.Entry {
	return lastRecordOf(h.Written(), matches)
}

func lastRecordOf(entries []Entry, matches func(*journal.Entry) bool) *journal.Entry {
	for _, e := range slices.Backward(entries) {
		if matches(e.Recorded) {
			return e.Recorded
		}
	}
	return nil
}

// firstRecord is like lastRecord, but returns the first such entry.
func (h *History) firstRecord(matches func(*journal.Entry) bool) *journal.Entry {
	return firstRecordOf(h.Written(), matches)
}

func firstRecordOf(entries []Entry, matches func(*journal.Entry) bool) *journal.Entry {
	for _, e := range entries {
		if matches(e.Recorded) {
			return e.Recorded
		}
	}
	return nil
}

// takeBack applies a TakenBack entry, which undoes the case's last transition, and appends it to h.Entries. It then
// replaces that transition and all later entries, including the new entry, with blank entries. Readers of the history
// therefore see none of their effects. The blank entries keep their sequence numbers.
//
// If the entry revokes a request for documents, the history shows the officer who asked as holding the case throughout
// the wait, so that a colleague is not charged with that time.
func (h *History) takeBack(entry *journal.Entry) error {
	if err := casefile.Apply(h.Case, entry); err != nil {
		return err
	}
	h.ledger.Step(h.Case, entry)
	h.notePayments(entry)
	h.Entries = append(h.Entries, Entry{
		Entry:       entry,
		Recorded:    entry,
		Machine:     h.Machine,
		DayCalendar: h.ConfigLog.Calendar(entry.Calendar),
	})

	undone := h.Entries[entry.TakesBack-1:]
	before, wasBarred := undone[0].Before, undone[0].WasBarred
	holder := cmp.Or(entry.Gap.Assignee, before.Assignee)
	for i := range undone {
		old := &undone[i]
		kept := blankCopy(old.Entry, entry.TakesBack)
		if old.OutlastsTakeBack() {
			kept = new(*old.Entry) // copy, because the caller's entry must not change
		}
		// Copy the earlier assignee and wait, so that the entry does not seem to pass the case on or end a wait.
		kept.Assignee = holder
		kept.Wait = before.Wait

		state := new(*before)
		if i > 0 {
			state.Assignee = holder
		}
		if old.OutlastsTakeBack() {
			state.Pending, state.Prompts = old.Before.Pending, old.Before.Prompts
		}
		old.replace(kept, state)
		old.WasBarred = wasBarred
	}
	if entry.RevokesRequest() {
		undone[0].IsRevokedRequest = true
		undone[len(undone)-1].Assignee = entry.Assignee
	}

	// The effect of a new calendar is undone too, and is recorded again in the entries that follow.
	isUndone := func(r Recalculation) bool { return r.Entry.Seq >= entry.TakesBack }
	h.Recalculations = slices.DeleteFunc(h.Recalculations, isUndone)
	h.rebuild()
	return nil
}

// blankCopy returns a placeholder for a journal entry that was undone. The placeholder has the kind TakenBack. It keeps
// the entry's sequence number, time and author, but none of its effects. The takesBack parameter is the sequence number
// of the undone transition.
func blankCopy(e *journal.Entry, takesBack int64) *journal.Entry {
	return &journal.Entry{
		Seq:       e.Seq,
		At:        e.At,
		Kind:      journal.TakenBack,
		Event:     e.Event,
		Actor:     e.Actor,
		For:       e.For,
		Rules:     e.Rules,
		ConfigLog: e.ConfigLog,
		Calendar:  e.Calendar,
		TakesBack: takesBack,
	}
}

// rebuiltPrefix is the state in which [History.rebuild] left the holding periods. The next call continues from there,
// because otherwise every undo would read the whole history.
type rebuiltPrefix struct {
	entries     int
	periods     [NumLevels]int // the lengths of History.HoldingPeriods
	progressSeq int64
	pool        handover
}

// rebuild recomputes h.HoldingPeriods and h.Resolved after a transition was undone.
func (h *History) rebuild() {
	for level, length := range h.rebuilt.periods {
		h.HoldingPeriods[level] = h.HoldingPeriods[level][:length]
	}
	h.progressSeq, h.pool = h.rebuilt.progressSeq, h.rebuilt.pool
	for i := h.rebuilt.entries; i < len(h.Entries); i++ {
		h.trackAssignees(&h.Entries[i])
	}
	lengths := [NumLevels]int{len(h.HoldingPeriods[Officers]), len(h.HoldingPeriods[Units])}
	h.rebuilt = rebuiltPrefix{entries: len(h.Entries), periods: lengths, progressSeq: h.progressSeq, pool: h.pool}

	h.Resolved, h.firstResolved = time.Time{}, time.Time{}
	if !h.wasDecided {
		return
	}
	for i := range h.Entries {
		e := &h.Entries[i]
		switch {
		case e.Settles:
			h.Resolved = e.EffectiveAt()
		case e.Reissues:
			h.firstResolved = cmp.Or(h.firstResolved, h.Resolved)
			h.Resolved = time.Time{}
		case !e.StatedReady().IsZero() && !h.Resolved.IsZero():
			h.Resolved = e.StatedReady()
		}
		h.trackAppeal(h.Entries[:i+1])
	}
}

// cancel is called when a case is reopened after ending by mistake, with the entries that the reopening undoes. It
// edits them so that they no longer issue documents, resolve the case or end it. They still show who had the case and
// which step was late, because that time was really spent.
func (h *History) cancel(entries []Entry) {
	for i := range entries {
		e := &entries[i]
		if e.Settles {
			h.Resolved = time.Time{}
			e.Settles = false
			h.undoReady(e)
		}

		switch {
		case e.Outcome != "":
			blankEnding(e)
		case len(e.Issued) > 0 || len(e.IssuedFiles) > 0:
			e.cancelIssued()
		case e.Kind == journal.Expired, e.Kind == journal.Warned:
			// Reopening recalculates the timers that limit the whole case, and records their expiries again. So mark
			// the old records as no longer valid (Refuted). Keep the record of a step timer, because the step really
			// did take that long.
			if e.Deadline.Timer != sla.StepTimer {
				e.Refuted = true
			}
		}
	}
}

func (e *Entry) cancelIssued() {
	e.Entry = new(*e.Entry) // copy, because the caller's entry must not change
	e.Issued = nil
	e.IssuedFiles = nil
}

// blankEnding takes an entry that mistakenly ended the case, and turns it into a placeholder, so that readers of the
// history do not take it for the end. The placeholder has no assignee, because nobody had the case until it was
// reopened.
func blankEnding(ending *Entry) {
	blank := blankCopy(ending.Entry, ending.Seq)
	blank.Effective = ending.Effective
	ending.replace(blank, ending.Before)
}

// replace makes e stand for another journal entry, and clears what was derived from the old one.
func (e *Entry) replace(with *journal.Entry, before *casefile.Case) {
	*e = Entry{
		Entry: with, Recorded: e.Recorded, IsUndone: e.IsUndone, Before: before, Machine: e.Machine, DayCalendar: e.DayCalendar,
		WasBarred: e.WasBarred,
	}
}
