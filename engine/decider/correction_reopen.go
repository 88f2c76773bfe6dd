package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// lastTimeToReopen is [casefile.Case.ReopenUntil] as of now. Before rules edition 6, only the case's own calendar counted.
func (d *env) lastTimeToReopen(now time.Time) time.Time {
	if d.calendars == nil || d.isBeforeEdition6() {
		return d.c.ReopenUntil(d.cal, d.cal)
	}
	return d.c.ReopenUntil(d.cal, cmp.Or(d.calendars.CalendarAt(now), d.cal))
}

// checkReopen returns why a case cannot be reopened, or a zero text.
func checkReopen(c *casefile.Case) i18n.Text {
	switch {
	case !c.Ended():
		return textNotEnded
	case c.IsTransferred():
		return textTransferred
	case c.Fold.Ending.Seq == 0:
		return textNothingToRestore
	case c.Fold.Ending.Actor == journal.Parent:
		return textReopenParent
	}
	return i18n.Text{}
}

// reopenNeeds lists the documents that the case was waiting for. They are required if the case lapsed, which means
// that the engine ended it.
func reopenNeeds(m *procedure.Machine, c *casefile.Case) []procedure.Need {
	before := c.BeforeEnding()
	if before == nil || !awaitsApplicant(m, before) {
		return nil
	}

	hasLapsed := c.Fold.Ending.Actor == journal.Engine
	var needs []procedure.Need
	for _, name := range before.Lacks {
		needs = append(needs, procedure.Need{Name: name, Optional: !hasLapsed})
	}
	return needs
}

// reopenFields asks when the applicant came, if the case was waiting for them. The answer is required if the case
// lapsed, because it would otherwise lapse again at once.
func (d *env) reopenFields(now time.Time) []Field {
	before := d.c.BeforeEnding()
	if before == nil || !awaitsApplicant(d.m, before) {
		return nil
	}

	// checkOwnFields takes only a past time, and a wait that began at this very instant has none.
	from, until := d.supplyBounds(before, now)
	until = calendar.Earliest(until, now.Add(-calendar.Tick))
	if until.Before(from) {
		return nil
	}

	field := d.statedField(labelCameAt, from, until)
	if hasLapsed := d.c.Fold.Ending.Actor == journal.Engine; !hasLapsed {
		field.Need = Optional
	}
	return []Field{field}
}

// mayReopen reports whether an officer ended the case and still serves, or may ask to correct its values.
func (d *env) mayReopen(officer string) bool {
	if officer == d.c.Fold.Ending.Actor && d.view.IsServing(officer) {
		return true
	}
	return d.receivedOrHolds(officer)
}

// reopen completes and emits the draft that restores the case to before its ending, and fires the timers that fell
// due since. The draft's Stated and Documents, if any, say when the applicant ended the wait, and with which
// documents. It may refuse after it has emitted. That leaves no entry behind, because previewCorrection first tries the
// reopening on a copy of the case.
func (d *decider) reopen(e *journal.Entry) error {
	if e.Child.ID != "" { // the engine asked for this, because that child was reopened
		return d.returnToWait(e)
	}
	now := e.At
	stated := e.Correction.Stated
	before := d.c.BeforeEnding()

	switch until := d.lastTimeToReopen(now); {
	case now.After(until): // until is zero if there is no snapshot
		return withUntil(d.refuse(casefile.CodeFinal, textReopenTooLate(d.minute(until))), until)
	case d.cmd.IsFollowed: // a later case has taken the application up, and reopening would make two cases of it
		return d.refuse(casefile.CodeFinal, textFollowed)
	}
	if err := d.checkSupply(e, before); err != nil {
		return err
	}

	// Both read the ending, which restore removes.
	e.Gap = d.gapSinceEnding(before, now)
	hasChildEnded := d.c.HasChildEndedSince(before)
	if err := d.restore(e, before); err != nil {
		return err
	}

	if !stated.IsZero() {
		if err := d.endWaitAt(stated); err != nil {
			return err
		}
	}
	return d.fireTimersWithoutTransition(now, hasChildEnded)
}

// restore completes and emits the draft that restores a snapshot. If the decider has the district's register, it then
// applies the current calendar and organisation to the case. Last comes any extension by the case's parent that arrived
// after the case had ended.
func (d *decider) restore(e *journal.Entry, before *casefile.Case) error {
	e.TakesBack = before.Seq + 1
	e.To = before.State
	e.Wait = before.Wait
	e.Assignee = d.withUnitDetails(before.Assignee)
	if d.isShutOut(e.Assignee.Officer) { // the officer has been excluded, or may no longer read this confidential case
		e.Assignee = e.Assignee.WithOfficer("")
	}
	d.notifyOfReopening(e, before)

	if err := d.emit(e); err != nil {
		return err
	}

	// The snapshot has the calendar and the holder of its own time. Decide, unlike DecideIn, has one calendar and follows
	// no changes of the register.
	now := e.At
	if d.calendars != nil {
		if _, err := d.applyConfigLogChange(now); err != nil {
			return err
		}
	}
	if d.c.Fold.HasPostponedReceipt { // the snapshot has brought the lifted expiries back
		if err := d.retractCorrected(); err != nil {
			return err
		}
	}
	return d.followMissedExtension(now)
}

// gapSinceEnding returns the time since the ending. It is charged to the officer who ended the case or, if none did, to
// the last holder. It counts as a wait if the case was waiting or suspended, or if the applicant ended it.
func (d *env) gapSinceEnding(before *casefile.Case, now time.Time) journal.Gap {
	gap := journal.Gap{From: d.c.StepTimer.Stopped, To: now, Assignee: before.Assignee, Wait: string(before.Wait)}

	switch endedBy := d.c.Fold.Ending.Actor; {
	case endedBy == journal.Applicant:
		gap.Wait = string(procedure.WaitsForApplicant)
	case journal.IsOfficer(endedBy):
		gap.Assignee = d.postAtEnding(endedBy, before.Assignee, gap.From)
	}

	if before.Suspended() {
		gap.Wait = journal.WaitSuspended
	}
	return gap
}

// postAtEnding returns the post in which an officer ended the case at the given time. holder had the case until then.
func (d *env) postAtEnding(officer string, assignee journal.Assignee, ended time.Time) journal.Assignee {
	org := d.org.At(ended)
	if org.HasRole(officer, assignee.Unit, assignee.Role) {
		return assignee.WithOfficer(officer)
	}

	roles := []string{assignee.Role}
	for i := range d.m.Roles {
		roles = append(roles, d.m.Roles[i].Name)
	}
	if post := postOf(d.m, org, officer, roles); !post.IsZero() {
		return post
	}

	// An officer without a role in the procedure stood in for the holder.
	return assignee
}

// awaitsApplicant reports whether the case waits for the applicant, and one move follows the wait.
func awaitsApplicant(m *procedure.Machine, c *casefile.Case) bool {
	return c.Wait == procedure.WaitsForApplicant && !c.Suspended() && m.SupplementTransition(m.State(c.State)) != nil
}

// checkSupply checks what a reopening says about the wait that the case was in: the applicant came
// within it, and brought everything that was requested.
func (d *env) checkSupply(e *journal.Entry, before *casefile.Case) error {
	stated := e.Correction.Stated
	if stated.IsZero() && len(e.Documents) == 0 {
		return nil
	}

	from, until := d.supplyBounds(before, e.At)
	if stated.Before(from) || stated.After(until) {
		return d.refuse(casefile.CodeNeeds, textOutsideWait(d.minute(from), d.minute(until)), casefile.StatedName)
	}

	isBrought := func(name string) bool { return journal.FindDocument(e.Documents, name) != nil }
	if missing := slices.DeleteFunc(slices.Clone(before.Lacks), isBrought); len(missing) > 0 {
		return d.refuseMissing(missing...)
	}
	return nil
}

// supplyBounds returns when, at the earliest and at the latest, the wait of a case may be stated to
// have ended.
func (d *env) supplyBounds(c *casefile.Case, now time.Time) (from, until time.Time) {
	until = now
	if due := d.correctedWaitDue(c, now); !due.IsZero() && due.Before(now) {
		until = due
	}
	return c.WaitingSince(), until
}

// correctedWaitDue returns when the wait of a case ends under the calendar in force, which may have been corrected
// since the case lapsed. A correction never shortens the wait here.
func (d *env) correctedWaitDue(c *casefile.Case, now time.Time) time.Time {
	if d.calendars == nil || c.StepTimer.Due.IsZero() {
		return c.StepTimer.Due
	}
	counter := env{cal: cmp.Or(d.calendars.CalendarAt(now), d.cal), c: c}
	due, _ := counter.endedLimitDue(&c.StepTimer) // zero after an error
	return calendar.Later(c.StepTimer.Due, due)
}

// endWaitAt ends the wait for the applicant at an earlier instant, and lifts what was recorded
// about the wait since. The holder then owes the move that follows it.
func (d *decider) endWaitAt(stated time.Time) error {
	// Range over a copy, because lifting a deadline removes it from the list.
	for _, passed := range slices.Clone(d.c.Fold.Deadlines) {
		if passed.Timer == sla.StepTimer && passed.At.After(stated) {
			if err := d.retractDeadline(&passed); err != nil {
				return err
			}
		}
	}

	d.setFacts(nil, "", stated)
	return d.endWait(d.draftAlarm(&alarm{at: stated}, journal.Supplied))
}

// fireTimersWithoutTransition fires the due timers after a reopening, and refuses it if the engine then moves the case at
// once. The head confirms a return to the restored step, and not what a limit that ran out meanwhile would do, such as
// ending the case again. The applicant's documents, the parent's notice or another office's steps may move the case,
// and so may the end of a child if hasChildEnded is set.
func (d *decider) fireTimersWithoutTransition(now time.Time, hasChildEnded bool) error {
	entriesBefore := len(d.out.Entries)
	wasWaiting := awaitsApplicant(d.m, d.c)
	state := d.m.State(d.c.State)
	if err := d.fireTimers(now); err != nil {
		return err
	}

	// Only the first move of the procedure is judged. If it is allowed, so is whatever the engine does after it.
	for i := entriesBefore; i < len(d.out.Entries); i++ {
		fired := &d.out.Entries[i]
		if !fired.IsTransition() { // an expiry or a warning, for example, leaves the case in the restored step
			continue
		}
		// No time limit causes these entries. They make the requests that the values of the restored case call for, or
		// take it back to wait for one. To is empty unless the entry enters a state.
		if fired.FollowsFacts() {
			state = d.m.State(cmp.Or(fired.To, state.Name))
			continue
		}

		// The engine fires only moves of the state, so the test for nil is a safeguard. If it fires one that is not
		// automatic, the parent's notice or the answer of an office that had the steps has called for it.
		trans := state.Transition(fired.Event)
		if trans == nil || !trans.Automatic() || trans.After.Kind == procedure.TriggerSupplied {
			return nil // no time limit has moved the case
		}

		followsChild := trans.After.Kind == procedure.TriggerAnyChild || trans.After.Kind == procedure.TriggerAllChildren
		switch {
		case hasChildEnded && followsChild: // the child's answer stands, so the case may act on it
			return nil
		case wasWaiting && d.c.Ended(): // the case has lapsed, so ask when within the wait the applicant came
			return d.refuse(casefile.CodeNeeds, textWaitRanOut, casefile.StatedName)
		default:
			return d.refuse(casefile.CodeTimer, textWouldTrigger(trans.Title))
		}
	}
	return nil
}

var (
	labelCameAt = i18n.T("When the applicant came")

	textNotEnded         = i18n.T("the case has not ended, so there is nothing to reopen")
	textNothingToRestore = i18n.T("the case was voided, or ended as soon as it was received, so it cannot be reopened%s", openAnew)
	textFollowed         = i18n.T("a later case already continues this case; record the earlier time of receipt in the later case")
	textWaitRanOut       = i18n.T("the waiting period has expired; give the time within that period when the applicant came, and submit the requested documents")
	openAnew             = i18n.T("; open a new case and record the earlier time of receipt there")
)

// minute formats an instant for a reason.
func (d *env) minute(t time.Time) string { return d.cal.Zone().Format(t, "15:04 {date}") }

func textReopenTooLate(at string) i18n.Text {
	return i18n.T("a case can be reopened only within ten working days, and that period ended at %s%s", at, openAnew)
}

func textOutsideWait(from, until string) i18n.Text {
	return i18n.T("give the time when the applicant came, which must be within the waiting period from %s to %s", from, until)
}
