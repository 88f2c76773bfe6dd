package history

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
)

// Reminder is a head's reminder that is no longer open.
type Reminder struct {
	// Seq is the reminder's entry. Response is the next entry that a reminded person made, or that was made on their
	// behalf. It is 0 if there is none, as when the reminder went to a unit.
	Seq, Response int64
}

// PastReminders returns the reminders that are no longer open, newest first.
func (h *History) PastReminders() (past []Reminder) {
	for i, e := range slices.Backward(h.Entries) {
		isOpen := func(p casefile.Prompt) bool { return p.Seq == e.Seq }
		if e.Kind != journal.Reminded || slices.ContainsFunc(h.Case.Prompts, isOpen) {
			continue
		}

		isReminded := func(person string) bool {
			return person != "" && (person == e.Officer || slices.Contains(e.Heads, person))
		}
		isResponse := func(later Entry) bool { return isReminded(later.Actor) || isReminded(later.For) }
		reminder := Reminder{Seq: e.Seq}
		if at := slices.IndexFunc(h.Entries[i+1:], isResponse); at >= 0 {
			reminder.Response = h.Entries[i+1+at].Seq
		}
		past = append(past, reminder)
	}
	return past
}

// NextReminder returns when the case will next get a warning or a timed reminder, if nobody acts. It returns zero if
// there is none before the case leaves its current state.
func (h *History) NextReminder() time.Time {
	c := h.Case
	for at := h.Wake(); !at.IsZero(); {
		var decision decider.Decision
		if err := decider.DecideIn(h.Machine, h.ConfigLog, h.ConfigLog.Organisation(), c, nil, at, &decision); err != nil {
			break // FireTimers reports the error when its time comes
		}

		for i := range decision.Entries {
			switch e := &decision.Entries[i]; {
			case e.Kind == journal.Warned, e.Kind == journal.Stayed && e.IsTimedReminder():
				return at
			case e.Kind.ChangesState():
				return time.Time{}
			}
		}
		c, at = decision.After(), decision.Wake
	}
	return time.Time{}
}
