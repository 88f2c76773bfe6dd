package presenter

import (
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/view"
)

// dueChanges lists the events that affected a timer's due date, such as extensions and corrections, oldest first. Each
// has a short explanation. If the timer has been restarted, only the events since the latest start are listed.
//
// The list also mentions a correction of the time of receipt that a unit head has yet to confirm, because it may move
// the due date.
func (c *Case) dueChanges(t *sla.Timer) []view.DueChange {
	changes := []view.DueChange{}
	for _, written := range c.History.Written() {
		e := written.Entry
		for j := range e.TimerChanges {
			change := &e.TimerChanges[j]
			if change.Timer != t.Name || !written.Stands() {
				continue
			}

			if change.Kind == sla.Start { // discard the changes of an earlier run
				changes = changes[:0]
			}
			for _, why := range c.causes(e, change, t) {
				changes = append(changes, c.dueChange(e, change, why))
			}
		}
	}

	// A pending correction of the time of receipt has not changed any timer yet. Mention it anyway, because once
	// confirmed it can move the start of the timers that began at receipt.
	if pending := c.File.PendingReceipt(); pending != nil && t.FromReception {
		stated := view.FormatTime(pending.Stated, c.Calendar().Zone())
		changes = append(changes, view.DueChange{
			Entry: pending.Request,
			At:    pending.At,
			Kind:  sla.Backdate,
			Why:   c.tr("the stated time of receipt, %s, does not count until a head confirms it", stated),
		})
	}
	return changes
}

func (c *Case) dueChange(e *journal.Entry, change *sla.Change, why string) view.DueChange {
	doc := view.DueChange{
		Entry: e.Seq,
		At:    e.At,
		Kind:  change.Kind,
		Why:   why,
		From:  TimeOrNull(change.OldDue),
		To:    TimeOrNull(change.Due),
	}

	if change.Kind == sla.Extend || change.Kind == sla.Follow {
		doc.Added = OrNull(change.Added.Text().In(c.Lang))
	}
	return doc
}

// causes explains how one change in entry e affected the current due date of timer t. It returns phrases such as
// "extended by 3 working days", or nil if the change needs no explanation.
func (c *Case) causes(e *journal.Entry, change *sla.Change, t *sla.Timer) []string {
	var why string
	switch {
	case change.Kind == sla.Inherit:
		return c.inheritedCauses(change)
	// A start needs an explanation if a step got more than its declared limit, if a timer restarts from zero, or if a
	// timer starts or resumes earlier than the entry's own time.
	case change.Kind == sla.Start && change.Timer == sla.StepTimer:
		why = c.stepCause(change, t)
	case change.Kind == sla.Start && change.Run > 1:
		return c.restartCauses(e, change, t)
	case change.Kind == sla.Start, change.Kind == sla.Resume:
		why = c.startCause(e, change)
	case change.Kind == sla.Recalculate && (change.Past > 0 || change.Run != t.Run):
		return nil // it concerns a limit that no longer applies
	case !change.OldDue.Equal(change.Due), change.Kind == sla.Extend, change.Kind == sla.CorrectExtension:
		// Explain an extension or its correction even if the due date is unchanged, as for a paused timer that has no
		// due date.
		why = c.moveCause(e, change)
		if t.Limit.ExpiryOf() != "" {
			why = c.tr("follows “%s”", c.Machine.AnchorTitle(t.Limit))
		}
	}

	if why == "" {
		return nil
	}
	return []string{why}
}

// inheritedCauses explains the due date of a timer that was taken over from another case. That happens when a case is
// voided and this case replaces it. The phrases say when the timer originally started, and list the extensions that it
// already had.
func (c *Case) inheritedCauses(change *sla.Change) []string {
	timers := c.File.Predecessor.Timers
	timer := &timers[slices.IndexFunc(timers, func(t sla.Timer) bool { return t.Name == change.Timer })]
	zone := c.Calendar().Zone()

	started := view.FormatTime(timer.Started, zone)
	causes := []string{c.tr("this time limit continues from the voided case, where it started at %s", started)}

	for _, past := range timer.Past {
		if past.Run == timer.Run && past.ExtendedBy != "" {
			extended := view.FormatTime(past.Stopped, zone)
			causes = append(causes, c.tr("includes the extension that the voided case got at %s", extended))
		}
	}
	return causes
}

// restartCauses explains the due date of a timer that was restarted from zero. If an earlier run missed the
// applicant's date, a further phrase says that the case still counts as late.
func (c *Case) restartCauses(e *journal.Entry, change *sla.Change, t *sla.Timer) []string {
	causes := []string{c.tr("the time limit had stopped, and restarted from zero")}
	if declared := c.Machine.Timer(t.Name); declared != nil && slices.Contains(declared.Restarts, e.Event) {
		causes[0] = c.tr("the time limit restarted from zero")
	}
	if why := c.startCause(e, change); why != "" {
		causes = append(causes, why)
	}

	for _, past := range t.Past {
		if past.Run < change.Run && past.EndedLate() && !c.File.IsInternalDue(t.Name, past.Due) {
			due := c.FormatDue(past.Due)
			return append(causes, c.tr("the case still counts as late, because the time limit had already run out at %s", due))
		}
	}
	return causes
}

// stepCause explains why the current step started with more time than the procedure declares. That happens when the
// case's overall time limit had already been extended. The result is "" if no such explanation applies.
//
// change must record the start of t, the step's timer.
func (c *Case) stepCause(change *sla.Change, t *sla.Timer) string {
	limits := c.Machine.State(c.File.State).Within.Limits
	hasMigrated := len(c.File.Former) > 0
	hasGivenLimit := c.File.Limit != sla.Limit{} // a child case whose limit was chosen by its parent
	if change.Run != t.Run || change.LimitIndex >= len(limits) || hasMigrated || hasGivenLimit {
		return ""
	}

	declared := limits[change.LimitIndex].Limit
	// Skip a step that the case has visited before. Its limit may then be the number of minutes left over, which cannot
	// be compared with a declared limit in days.
	isReturn := !t.Balance.IsZero()
	if declared.IsShare() || isReturn || change.Limit.N <= declared.N {
		return ""
	}
	return c.tr("this step may use the case's whole time limit, which was extended, so the step is not due before the case is")
}

// startCause returns an explanation if a timer started or resumed earlier than the entry that records it, as in "counts
// from TIME, when the application was received". Otherwise it returns "".
func (c *Case) startCause(e *journal.Entry, change *sla.Change) string {
	// Find the earlier time from which the timer counts. If the entry records the arrival of requested documents, use
	// the time when they arrived.
	start := change.KeptStart
	if e.Kind == journal.Supplied {
		start = e.Effective
	}
	// No explanation is needed if the timer counts from the entry itself, or from the date in a field.
	followsMidnight := !start.Equal(e.EffectiveAt()) && start.Equal(e.StartOf(change.Limit.Limit, c.Calendar()))
	if start.IsZero() || followsMidnight || change.Limit.Since != "" {
		return ""
	}

	when := view.FormatTime(start, c.Calendar().Zone())
	// A case that replaces a voided case can inherit that case's start time. Only such a replacement has
	// Predecessor.ReceivedAt set. The start is not inherited if it equals this case's own time of receipt.
	isFromVoidedCase := !c.File.Predecessor.ReceivedAt.IsZero() && !start.Equal(c.File.Arrived)

	switch {
	case change.Kind == sla.Resume:
		return c.tr("counts again from %s, when the applicant brought the documents", when)
	case e.Kind == journal.Supplied || !e.StatedSupply().IsZero():
		return c.tr("counts from %s, when the applicant brought the documents", when)
	case isFromVoidedCase:
		return c.tr("counts from %s, like the voided case that this one replaces", when)
	}
	return c.tr("counts from %s, when the application was received", when)
}

// moveCause returns a phrase that explains why a timer's due date moved, such as "the calendar was corrected". It
// returns "" for changes such as pauses, which the day-by-day calculation of the due date already shows.
func (c *Case) moveCause(e *journal.Entry, change *sla.Change) string {
	switch change.Kind {
	case sla.Extend:
		return c.tr("extended by %s", change.Added.Text())
	case sla.Follow:
		// The timer was extended to match another. Either the parent case gave this child more time, or an extension of
		// the case's overall limit was passed on to its current step.
		if e.IsFromParent() {
			return c.tr("extended by the case that made the request")
		}
		return c.tr("extended by %s, together with the case's time limit", hoursAndMinutes(change.Added))
	case sla.Move: // the due date comes from a field, which got a new value
		return c.tr("date changed")
	case sla.Correct:
		return c.tr("a corrected value changed the time limit")
	case sla.CorrectExtension:
		return c.correctedExtensionCause(change)
	case sla.Migrate:
		return c.tr("the case migrated to another version")
	case sla.Recompute:
		return c.tr("the calendar was corrected")
	case sla.Recalculate:
		return c.tr("the calendar was corrected after the work had ended")
	case sla.Backdate:
		if e.PostponesReceipt() || e.Correction.Supply != 0 {
			return c.tr("a time of receipt was corrected to %s", view.FormatTime(e.Correction.Stated, c.Calendar().Zone()))
		}
		if history.IsBacklogReceipt(e) {
			return c.tr("the case was received before the district began to handle this procedure in this system")
		}
		return c.tr("the application was received earlier than it was entered in the system")
	}
	return ""
}

// correctedExtensionCause returns a phrase that explains a change of due date caused by correcting or removing an
// earlier extension.
func (c *Case) correctedExtensionCause(change *sla.Change) string {
	switch {
	// Give no amount for a step's timer. The corrected extension may be that of the case's overall time limit, and not
	// the step's own.
	case change.Timer == sla.StepTimer:
		return c.tr("an extension was corrected")
	case change.Added == calendar.Limit{}:
		return c.tr("the extension was removed by a correction")
	}
	return c.tr("the extension was corrected to %s", change.Added.Text())
}
