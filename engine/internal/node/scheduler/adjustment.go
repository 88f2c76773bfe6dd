package scheduler

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
	"github.com/motcua/motcua/engine/store"
)

// Adjustment is what a change of the register did to a case.
type Adjustment struct {
	District     string           // whose log has the case
	Case, Number string           // the case's id, and the number by which people know it
	From, To     journal.Assignee // equal if the holder stayed
	// Dues are the running time limits that now fall due at another instant.
	Dues []MovedDue
	// Retracted are the time limits that the case had missed, and meets under the corrected calendar.
	Retracted []MovedDue
	// IsConfidential reports that the case's procedure version is confidential.
	IsConfidential bool

	// Only a preview sets the rest.

	// Leave is the new leave of the officer whom the case waits for, or nil.
	Leave *organisation.Leave
	// Blocked is a move that nobody can make during that leave, or nil.
	Blocked *procedure.Transition
	// IsVacant means that the case's unit loses the last officer who may make one of its moves.
	IsVacant bool
	// Due is when the case is next due after the change, or zero.
	Due time.Time
}

// MovedDue is a time limit that was counted again with another result.
type MovedDue struct {
	Timer    string    // or sla.Step
	Title    i18n.Text // empty for the visit
	From, To time.Time
}

// Adjustments returns what the register did to a case in those of its entries that are not before since. A preview
// sets since, so that earlier changes which had not reached the case yet are not put down to the one that it shows.
// c is the case before the first entry.
func Adjustments(
	m *procedure.Machine, row *store.Row, c *casefile.Case, entries []journal.Entry, since time.Time,
) (adjustments []Adjustment) {
	assignee := c.Assignee
	for i := range entries {
		entry := &entries[i]
		previous := assignee
		assignee = entry.Assignee

		// A timer that fires is not the register's doing. A lifted expiry is reported with the entry that caused it.
		isByConfigLog := entry.Kind == journal.Reorganised || entry.Kind == journal.Recomputed
		if !isByConfigLog || entry.At.Before(since) {
			continue
		}

		a := Adjustment{
			District:       row.District,
			Case:           row.Case.String(),
			Number:         row.Number.String(),
			From:           previous,
			To:             assignee,
			Dues:           movedDues(m, entry),
			Retracted:      retractedDues(m, c, entry, entries[i+1:]),
			IsConfidential: m.Confidential,
		}
		// A case records a new calendar even if that moves none of its due dates, which is nothing to tell people.
		if a.From != a.To || len(a.Dues) > 0 || len(a.Retracted) > 0 {
			adjustments = append(adjustments, a)
		}
	}
	return adjustments
}

// movedDues returns the dues of running timers that an entry moved from one instant to another.
func movedDues(m *procedure.Machine, e *journal.Entry) (dues []MovedDue) {
	for _, t := range e.TimerChanges {
		if t.Kind != sla.Recompute || t.Due.Equal(t.OldDue) {
			continue
		}
		dues = append(dues, movedDue(m, &t))
	}
	return dues
}

// retractedDues returns the dues that an entry moved so far that they are met. For a limit that was still running in c,
// that shows in the following entries, which lift its expiry and do not record it again.
func retractedDues(
	m *procedure.Machine, c *casefile.Case, e *journal.Entry, following []journal.Entry,
) (dues []MovedDue) {
	for _, change := range e.TimerChanges {
		if history.EndsLateness(c, &change) || isExpiryRetracted(e, &change, following) {
			dues = append(dues, movedDue(m, &change))
		}
	}
	return dues
}

// isExpiryRetracted reports whether the expiry of the timer that e changes ends up lifted. The lifts that e causes have
// its instant, so a later entry has another cause. Of those at that instant, the last one about the expiry decides: a
// due that has moved but is still past is lifted and then expires again, and the case stays late.
func isExpiryRetracted(e *journal.Entry, change *sla.Change, following []journal.Entry) (isRetracted bool) {
	for i := range following {
		later := &following[i]
		deadline := &later.Deadline
		// A warning, or a wait that has run out, does not make the case late.
		isAboutExpiry := deadline.Timer == change.Timer && deadline.Class == journal.Overdue
		if !isAboutExpiry || !later.At.Equal(e.At) {
			continue
		}

		// A timer may have run several times. A recount is of one finished run. A recomputation is of the current run,
		// so the lift of a finished run that e recounts too is not put down to it.
		if change.Kind == sla.Recalculate && deadline.Run != change.Run {
			continue
		}
		if change.Kind == sla.Recompute && isRecounted(e, deadline) {
			continue
		}
		isRetracted = later.Kind == journal.Retracted
	}
	return isRetracted
}

// isRecounted reports whether an entry recounts the finished run of a deadline.
func isRecounted(e *journal.Entry, d *journal.DeadlineEvent) bool {
	return slices.ContainsFunc(e.TimerChanges, func(t sla.Change) bool {
		return t.Kind == sla.Recalculate && t.Timer == d.Timer && t.Run == d.Run
	})
}

func movedDue(m *procedure.Machine, change *sla.Change) MovedDue {
	due := MovedDue{Timer: change.Timer, From: change.OldDue, To: change.Due}
	if timer := m.Timer(change.Timer); timer != nil {
		due.Title = timer.Title
	}
	return due
}
