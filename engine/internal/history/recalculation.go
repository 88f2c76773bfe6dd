package history

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/sla"
)

// Recalculation is a run of a timer to which a corrected calendar gave a later due date afterwards. The entries of the run
// keep the due date of their time, so whoever judges the run must ask [History.DueOf] or [History.Expiry].
type Recalculation struct {
	// Timer is a case timer's name or sla.Step.
	Timer       string
	Run         int
	OldDue, Due time.Time
	// Entry is the Recomputed entry that records the new due date.
	Entry *journal.Entry
	// EndsLateness reports that the limit had ended by the new due date.
	EndsLateness bool
}

// EndsLateness reports whether a change gives a limit of c that ended late a due date which it met. No entry need say
// so, because a limit that became late after it had ended has no expiry to lift.
func EndsLateness(c *casefile.Case, change *sla.Change) bool {
	timer := c.Timer(change.Timer)
	if change.Kind != sla.Recalculate || timer == nil || change.Past > len(timer.Past) {
		return false
	}
	if change.Past > 0 {
		timer = timer.Past[change.Past-1].Timer()
	}
	return timer.EndedLate() && !timer.Stopped.After(change.Due)
}

// noteRecalculations updates Recounts for an entry.
func (h *History) noteRecalculations(e *journal.Entry) {
	for i := range e.TimerChanges {
		change := &e.TimerChanges[i]
		if change.Kind == sla.Recalculate && e.Kind == journal.Recomputed {
			recalculation := Recalculation{Timer: change.Timer, Run: change.Run, OldDue: change.OldDue, Due: change.Due, Entry: e}
			recalculation.EndsLateness = EndsLateness(h.Case, change)
			h.Recalculations = append(h.Recalculations, recalculation)
		}
	}
}

// recalculationRetractedBy returns the recount because of which e withdraws an overdue record, or nil.
func (h *History) recalculationRetractedBy(e *journal.Entry) *Recalculation {
	if e.Kind != journal.Retracted || e.Deadline.Class != journal.Overdue {
		return nil
	}

	for i := range h.Recalculations {
		recalculation := &h.Recalculations[i]
		isSameRun := recalculation.Timer == e.Deadline.Timer && recalculation.Run == e.Deadline.Run
		if isSameRun && recalculation.Entry.At.Equal(e.At) {
			return recalculation
		}
	}
	return nil
}

// DueOf returns the due date of a timer from an entry's Before, after all recounts of its run.
func (h *History) DueOf(t *sla.Timer) time.Time {
	return h.recalculatedDue(t.Name, t.Run, t.Due)
}

// WasLateAt reports whether a timer from an entry's Before had expired at an instant, after all recounts of its run.
func (h *History) WasLateAt(t *sla.Timer, at time.Time) bool {
	due := h.DueOf(t)
	return t.Expired && (due.Equal(t.Due) || at.After(due))
}

// recalculatedDue returns what has become of a due date of a run. Each recount may move the date that an earlier one set.
func (h *History) recalculatedDue(timer string, run int, due time.Time) time.Time {
	for i := range h.Recalculations {
		recalculation := &h.Recalculations[i]
		if recalculation.Timer == timer && recalculation.Run == run && recalculation.OldDue.Equal(due) {
			due = recalculation.Due
		}
	}
	return due
}

// Expiry returns an Expired entry as it would have been written if the calendar had been right from the start: with the
// recounted due date and, if the run was still going on then, with the holder of that time. It returns e itself if the
// due date has not changed. Otherwise Seq may be that of another entry, so cite e and not the result.
func (h *History) Expiry(e *Entry) *Entry {
	due := h.recalculatedDue(e.Deadline.Timer, e.Deadline.Run, e.Deadline.Due)
	if due.Equal(e.Deadline.Due) {
		return e
	}

	recalculated := *e
	recalculated.Entry = new(*e.Entry) // the journal's own entry must not change
	recalculated.Deadline.Due = due
	// A limit expires one tick after its due date. An expiry that fell due before the case's previous entry was dated
	// with that entry instead, which may be later still. The old effective time is cleared, or EffectiveAt would
	// prefer it.
	recalculated.At = calendar.Later(e.At, due.Add(calendar.Tick))
	recalculated.Effective = time.Time{}

	// If the run had stopped before the new due date, the holder of that time does not answer for it, and the entry
	// keeps its own holder. Otherwise Seq moves too, so that a caller who searches the earlier entries, such as for an
	// apology, finds those between the old due date and the new one. atDue is nil only if e lies beyond this history.
	if atDue, nextSeq := h.caseAt(due, e.Seq); atDue != nil && isRunning(atDue, &e.Deadline) {
		recalculated.Seq = nextSeq
		recalculated.Before = atDue
		recalculated.Assignee = atDue.Assignee
	}
	return &recalculated
}

// caseAt returns the case as it stood at an instant, and the sequence number of the entry that came next. It looks only
// at the entries after afterSeq, and returns nil if the history does not reach that entry.
func (h *History) caseAt(at time.Time, afterSeq int64) (c *casefile.Case, nextSeq int64) {
	lastSeq := int64(len(h.Entries))
	if afterSeq > lastSeq {
		return nil, 0
	}

	for seq := afterSeq + 1; seq <= lastSeq; seq++ {
		if next := &h.Entries[seq-1]; next.EffectiveAt().After(at) {
			return next.Before, seq
		}
	}
	return h.Case, lastSeq + 1
}

// isRunning reports whether the run of a deadline is active in a case.
func isRunning(c *casefile.Case, d *journal.DeadlineEvent) bool {
	t := c.Timer(d.Timer)
	return t != nil && t.Active && t.Run == d.Run
}

// AppliesInHindsight reports whether an entry corrects the past in a way that counts in the periods before it: it is a
// ruling, or of a kind that a corrected calendar causes.
func AppliesInHindsight(e *journal.Entry) bool {
	return e.Kind == journal.Ruled || e.Kind == journal.Recomputed || e.Kind == journal.Retracted
}

// HindsightAfter returns those entries of a journal after an instant that apply in hindsight.
func HindsightAfter(entries []journal.Entry, until time.Time) (later []*journal.Entry) {
	for i := range entries {
		if e := &entries[i]; e.At.After(until) && AppliesInHindsight(e) {
			later = append(later, e)
		}
	}
	return later
}

// CorrectInHindsight applies the calendar corrections and the rulings that reached the case or its relatives after
// Until, without adding their entries. later are those of the case, in order; see [AppliesInHindsight]. First due dates
// stay as they were. Nothing can be appended afterwards.
func (h *History) CorrectInHindsight(later []*journal.Entry) {
	// A relative has no history to correct if Link was not called, or if it is unreadable or had not been opened yet.
	for _, ref := range h.Case.Sources() {
		if relative := h.Relatives[ref.Case]; relative.History != nil {
			relative.CorrectInHindsight(HindsightAfter(relative.journal.Entries, h.Until))
		}
	}
	if len(later) == 0 {
		return
	}

	for _, e := range later {
		h.noteRecalculations(e)
		h.noteRecomputed(e)
		h.noteRuling(e)

		// If the run had stopped by Until, a Lifted entry that comes with a recount refutes its overdue record. A run
		// that was still going on is judged by its new due date below. A Lifted entry without a recount may have another
		// cause than the calendar, such as a move that was entered late. lifted is 0 for the other kinds of entry. The
		// lifted record may also be later than Until, and then the history lacks it.
		retracted := e.Deadline.Retracts
		isInHistory := 0 < retracted && retracted <= int64(len(h.Entries))
		isFinished := !isRunning(h.Case, &e.Deadline)
		if isInHistory && isFinished && h.recalculationRetractedBy(e) != nil {
			h.Entries[retracted-1].Refuted = true
		}
	}

	// An expiry is refuted if its recounted due date had not passed by Until.
	for i := range h.Entries {
		if e := &h.Entries[i]; e.Kind == journal.Expired && h.Expiry(e).At.After(h.Until) {
			e.Refuted = true
		}
	}

	h.correctTimer(&h.Case.StepTimer)
	for i := range h.Case.Timers {
		h.correctTimer(&h.Case.Timers[i])
	}
}

// noteRecomputed adds to Recounts the timers that were running and expired at Until, and to which a later entry gives
// more time.
func (h *History) noteRecomputed(e *journal.Entry) {
	for i := range e.TimerChanges {
		change := &e.TimerChanges[i]
		givesMoreTime := change.Kind == sla.Recompute && change.Due.After(change.OldDue)
		if !givesMoreTime {
			continue
		}

		timer := h.Case.Timer(change.Timer)
		if timer != nil && timer.Active && timer.Expired {
			recalculation := Recalculation{Timer: change.Timer, Run: timer.Run, OldDue: change.OldDue, Due: change.Due, Entry: e}
			h.Recalculations = append(h.Recalculations, recalculation)
		}
	}
}

// correctTimer gives a timer of Case and its past limits the due dates of their last recounts.
func (h *History) correctTimer(t *sla.Timer) {
	end := h.Until
	if !t.Active {
		end = t.Stopped
	}
	t.Expired = h.WasLateAt(t, end)
	t.Due = h.DueOf(t)

	t.Past = slices.Clone(t.Past)
	for i := range t.Past {
		past := &t.Past[i]
		past.Due = h.recalculatedDue(t.Name, past.Run, past.Due)
	}
}
