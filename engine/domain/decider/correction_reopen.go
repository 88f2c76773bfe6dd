package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// lastTimeToReopen returns the deadline for reopening the ended case; see [casefile.Case.ReopenUntil]. The deadline is
// counted in working days, so it can move later if days off are added to the district's calendar after the case ends.
func (d *env) lastTimeToReopen(now time.Time) time.Time {
	latest := d.latestCalendar(now)
	if !d.rules().ReopensUntilDue() {
		return d.c.TenDaysAfterEnding(d.cal, latest)
	}
	return d.c.ReopenUntil(d.cal, latest)
}

// latestCalendar returns the district's calendar at now. d.cal can be older if the case has ended.
func (d *env) latestCalendar(now time.Time) *calendar.Calendar {
	if d.calendars == nil {
		return d.cal
	}
	return cmp.Or(d.calendars.CalendarAt(now), d.cal)
}

// checkReopen returns why c cannot be reopened, or a zero text if its ending allows that. The deadline for reopening is
// checked later, by reopen.
//
// A case that was voided, or that ended as it was opened, has no earlier state to restore. A transferred case now
// belongs to another district. A case that its parent ended is reopened by reopening the parent.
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

// checkStillReopenable returns a refusal if the time for reopening the ended case has passed at now, or if something
// has happened since the ending that rules a reopening out.
func (d *env) checkStillReopenable(now time.Time) error {
	switch until := d.lastTimeToReopen(now); {
	case now.After(until): // until is zero if there is no ending to undo
		return withUntil(d.refuse(casefile.CodeFinal, textReopenTooLate(d.minute(until))), until)
	case d.cmd.IsFollowed: // a later case continues the application, so reopening would leave two cases for it
		return d.refuse(casefile.CodeFinal, textFollowed)
	case d.cmd.HasLostReasons:
		return d.refuse(casefile.CodeFinal, textLostReasons)
	}
	return nil
}

// reopenNeeds returns the documents that can be handed in when case c is reopened. They are the ones that the applicant
// still had to bring when c ended (Case.Lacks). It returns nil if c was not waiting for the applicant.
//
// The documents are required if the engine ended the case, as when the wait ran out, because the reopened case would
// end again at once without them. Otherwise they are optional.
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

// reopenFields returns the extra form fields of a request to reopen the case.
func (d *env) reopenFields(now time.Time) []Field {
	return append(d.cameAtFields(now), d.notPaidFields(d.c.HasPaymentInEnding(d.rules()))...)
}

// cameAtFields returns the extra form field for reopening a case that ended while waiting for the applicant. In that
// field, the officer states when the applicant brought the requested documents. The result is nil for any other case.
//
// The field is required if the engine ended the case because the wait ran out. The stated time ends the wait, which
// would otherwise run out again at once.
func (d *env) cameAtFields(now time.Time) []Field {
	before := d.c.BeforeEnding()
	if before == nil || !awaitsApplicant(d.m, before) {
		return nil
	}

	// checkOwnFields accepts only a past time, so offer no field if the wait began at this very instant.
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

// isSupplementAfterLapse reports whether the command hands in what the case was waiting for when it lapsed, and
// reopening the case could still record that. It returns false if the command itself says that the papers came late.
func (d *env) isSupplementAfterLapse(now time.Time) bool {
	hasLapsed := d.c.Ended() && d.c.Fold.Ending.Actor == journal.Engine
	if !hasLapsed || slices.Contains(d.cmd.Disabled, journal.EventReopen) {
		return false
	}
	before := d.c.BeforeEnding()
	if before == nil || !awaitsApplicant(d.m, before) {
		return false
	}

	isSupplement := d.m.SupplementTransition(d.m.State(before.State)).Event == d.cmd.Event
	_, deadline := d.supplyBounds(before, now)
	return isSupplement && !d.cmd.Stated.After(deadline) && !now.After(d.lastTimeToReopen(now))
}

// reopen restores an ended case to how it was just before it ended, by filling in and emitting the journal entry e. It
// then fires the timers that have fallen due since.
//
// The case may have lapsed for lack of documents that the applicant had in fact brought. The caller then puts the
// documents in e.Documents, and their time of arrival in e.Correction.Stated. The case stops waiting as of that time.
//
// reopen may return a refusal after it has emitted e, so it must first be tried on a copy of the case, as
// previewCorrection does.
func (d *decider) reopen(e *journal.Entry) error {
	if e.Child.ID != "" { // a child case was reopened, so roll this case back to when the child ended
		return d.confirmRollback(e)
	}
	now := e.At
	stated := e.Correction.Stated
	before := d.c.BeforeEnding()

	if err := d.checkStillReopenable(now); err != nil {
		return err
	}
	if e.Correction.NotPaid && d.c.PaidInTransitionsSince(before.Seq+1) > d.c.Refundable() && d.c.Refunded() > 0 {
		return d.refuse(casefile.CodeFinal, textRefundedPayment) // the refund was paid out after the request
	}
	if err := d.checkSupply(e, before); err != nil {
		return err
	}

	// Compute these two first, because they read the ending, which restore removes.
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
	if d.c.Fold.Reopened.Equal(now) { // a person had ended the case, so a timeout may move it on; see afterReopening
		return d.fireTimers(now)
	}
	return d.fireTimersWithoutTransition(now, hasChildEnded)
}

// restore rolls the case back to an earlier snapshot. It records the rollback in the new journal entry e, and emits e.
// It then reapplies three things that the snapshot may lack:
//
//   - changes to the district's calendar and organisation;
//   - the effects of a correction that says the application was received later than first recorded;
//   - an extension that the parent case sent while this case was ended.
func (d *decider) restore(e *journal.Entry, before *casefile.Case) error {
	e.TakesBack = before.Seq + 1
	e.To = before.State
	e.Wait = before.Wait
	e.Assignee = d.withUnitDetails(before.Assignee)
	// The case goes to the unit's queue if its officer is now on leave, or may no longer read a confidential case.
	isAway := d.rules().ReopensToQueue() && !d.view.AwayUntil(e.Assignee.Officer, e.At).IsZero()
	if isAway || d.isShutOut(e.Assignee.Officer) {
		e.Assignee = e.Assignee.WithOfficer("")
	}
	d.notifyOfReopening(e, before)

	if err := d.emit(e); err != nil {
		return err
	}

	// The snapshot's calendar and assignee may be out of date, so update them. d.calendars is nil in a call to
	// [Decide], which ignores configuration changes.
	now := e.At
	if d.calendars != nil {
		if _, err := d.applyConfigLogChange(now); err != nil {
			return err
		}
	}
	if d.c.Fold.HasStaleExpiries { // the snapshot has brought back the expiries that were retracted
		if err := d.retractCorrected(); err != nil {
			return err
		}
	}
	return d.followMissedExtension(now)
}

// gapSinceEnding is used when a case that was ended by mistake is reopened. It returns the period from that ending
// until now. snapshot is the case just before it ended.
//
// Responsibility for the period goes to the officer who ended the case or, if no officer did, to the last assignee. The
// period counts as waiting rather than working time if the case was waiting or suspended, or if the applicant ended it.
func (d *env) gapSinceEnding(snapshot *casefile.Case, now time.Time) journal.Gap {
	gap := journal.Gap{From: d.c.StepTimer.Stopped, To: now, Assignee: snapshot.Assignee, Wait: string(snapshot.Wait)}

	switch endedBy := d.c.Fold.Ending.Actor; {
	case endedBy == journal.Applicant:
		gap.Wait = string(procedure.WaitsForApplicant)
	case journal.IsOfficer(endedBy):
		gap.Assignee = d.postAtEnding(endedBy, snapshot.Assignee, gap.From)
	}

	if snapshot.Suspended() {
		gap.Wait = journal.WaitSuspended
	}
	return gap
}

// postAtEnding returns the officer who ended the case, with the unit and role that they had at the ending. If the case
// is reopened, they are charged with the time for which it was closed. An officer may have several roles, so the unit
// and role of the case's last assignee are preferred.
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

	// An officer with no role in the procedure acted as the assignee's substitute, so charge the assignee.
	return assignee
}

// awaitsApplicant reports whether c is waiting for the applicant, is not suspended, and has exactly one transition with
// which to continue once the applicant has come; see [procedure.Machine.SupplementTransition].
func awaitsApplicant(m *procedure.Machine, c *casefile.Case) bool {
	return c.Wait == procedure.WaitsForApplicant && !c.Suspended() && m.SupplementTransition(m.State(c.State)) != nil
}

// checkSupply validates an entry e that reopens a case because the applicant had brought the requested documents after
// all. snapshot is the case just before it ended.
//
// e must include every requested document. Their time of arrival, e.Correction.Stated, must lie within the wait for
// them. A reopening with neither documents nor a time always passes.
func (d *env) checkSupply(e *journal.Entry, snapshot *casefile.Case) error {
	stated := e.Correction.Stated
	if stated.IsZero() && len(e.Documents) == 0 {
		return nil
	}

	from, until := d.supplyBounds(snapshot, e.At)
	if stated.Before(from) || stated.After(until) {
		return d.refuse(casefile.CodeNeeds, textOutsideWait(d.minute(from), d.minute(until)), casefile.StatedName)
	}

	isBrought := func(name string) bool { return journal.FindDocument(e.Documents, name) != nil }
	if missing := slices.DeleteFunc(slices.Clone(snapshot.Lacks), isBrought); len(missing) > 0 {
		return d.refuseMissing(missing...)
	}
	return nil
}

// supplyBounds returns the earliest and latest times that an officer may record as the arrival of documents requested
// from the applicant. Case c must be waiting for the applicant.
//
// The earliest is when the wait began or last resumed. The latest is the wait's deadline if that has passed, and
// otherwise the present time.
func (d *env) supplyBounds(c *casefile.Case, now time.Time) (from, until time.Time) {
	until = now
	if due := d.correctedWaitDue(c, now); !due.IsZero() && due.Before(now) {
		until = due
	}
	return c.WaitingSince(), until
}

// correctedWaitDue recomputes the deadline for the applicant to respond, using the calendar in force at the given time.
// The calendar may have been corrected since the deadline was recorded, for example to add a holiday.
//
// The result is never earlier than the recorded deadline, c.StepTimer.Due. It is zero if there was no deadline.
func (d *env) correctedWaitDue(c *casefile.Case, now time.Time) time.Time {
	if d.calendars == nil || c.StepTimer.Due.IsZero() {
		return c.StepTimer.Due
	}
	counter := env{cal: d.latestCalendar(now), c: c}
	due, _ := counter.endedLimitDue(&c.StepTimer) // zero after an error
	return calendar.Later(c.StepTimer.Due, due)
}

// endWaitAt records that the applicant supplied requested documents at a past time, as stated by an officer. It is used
// when a case that was waiting for those documents has just been reopened.
//
// Any warning or expiry that the step's timer raised after that time is retracted, and it becomes the assignee's turn
// to act.
func (d *decider) endWaitAt(stated time.Time) error {
	// Range over a copy, because retracting a deadline removes it from the list.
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

// fireTimersWithoutTransition fires the timers that are due in a case that has just been reopened. It returns a refusal
// if a time limit would at once move the case on, for example by ending it again.
//
// Despite the name, transitions with other causes are allowed, such as the arrival of the applicant's documents. A
// transition caused by the end of a child case is allowed only if hasChildEnded is true. Pass true if a child may have
// ended after the point to which the case was restored.
func (d *decider) fireTimersWithoutTransition(now time.Time, hasChildEnded bool) error {
	entriesBefore := len(d.out.Entries)
	wasWaiting := awaitsApplicant(d.m, d.c)
	state := d.m.State(d.c.State)
	if err := d.fireTimers(now); err != nil {
		return err
	}

	// Check only the first transition. If it is allowed, so is whatever the engine does after it.
	for i := entriesBefore; i < len(d.out.Entries); i++ {
		fired := &d.out.Entries[i]
		if !fired.IsTransition() || fired.IsTimedReminder() { // these leave the case in the restored step
			continue
		}
		// Skip the entries in which the engine consults another office, or moves the case back to await the answer. No
		// time limit causes them, but they may change the state.
		if fired.FollowsFacts() {
			state = d.m.State(cmp.Or(fired.To, state.Name))
			continue
		}

		// Allow a transition that was caused by the arrival of documents. Also allow one that is not automatic, which
		// must have come from the parent case or another office. The nil check is a safeguard.
		trans := state.Transition(fired.Event)
		if trans == nil || !trans.Automatic() || trans.After.Kind == procedure.TriggerSupplied {
			return nil // no time limit has moved the case
		}

		followsChild := trans.After.Kind == procedure.TriggerAnyChild ||
			trans.After.Kind == procedure.TriggerAllChildren
		switch {
		case hasChildEnded && followsChild: // the child's answer stands, so the case may act on it
			return nil
		case wasWaiting && d.c.Ended(): // the case has lapsed, so ask when within the wait the applicant came
			return d.refuse(casefile.CodeNeeds, textWaitRanOut, casefile.StatedName)
		case d.c.Ended():
			return d.refuse(casefile.CodeTimer, textWouldEndAgain(trans.Title))
		default:
			return d.refuse(casefile.CodeTimer, textWouldTrigger(trans.Title))
		}
	}
	return nil
}

// previewTimeout sets preview.Timeout and preview.TimeoutAfter for a case that has just been reopened.
func (d *decider) previewTimeout(preview *Preview) error {
	if d.c.Ended() || d.c.Suspended() {
		return nil
	}

	var next alarm
	if err := d.offerTransitionAlarms(&next, d.m.State(d.c.State), d.isPaidUp()); err != nil {
		return err
	}
	preview.Timeout = next.transition
	preview.TimeoutAfter = next.at.Add(-calendar.Tick)
	return nil
}

var (
	labelCameAt = i18n.T("When the applicant came")

	textNotEnded         = i18n.T("the case has not ended, so there is nothing to reopen")
	textNothingToRestore = i18n.T("the case was voided, or ended as soon as it was received, so it cannot be reopened%s", openAnew)
	textFollowed         = i18n.T("a later case already continues this case; record the earlier time of receipt in the later case")
	textLostReasons      = i18n.T("reasons were erased after the period for reopening had passed, so the case cannot be reopened%s", openAnew)
	textWaitRanOut       = i18n.T("the applicant's time to respond has expired; if the applicant came before it expired, enter when they came, and submit the requested documents")
	openAnew             = i18n.T("; open a new case and record the earlier time of receipt there")
)

// minute formats t for a refusal message, as the time of day (to the minute) and the date in the district's time zone.
func (d *env) minute(t time.Time) string { return d.cal.Zone().Format(t, "15:04 {date}") }

func textReopenTooLate(at string) i18n.Text {
	return i18n.T("a case can be reopened only within ten working days after it ends, or until its due date if that is later, and that period expired at %s%s", at, openAnew)
}

func textWouldEndAgain(transition i18n.Text) i18n.Text {
	return i18n.T("the case cannot be reopened, because its time has run out and the automatic action “%s” would end it again at once", transition)
}

func textOutsideWait(from, until string) i18n.Text {
	return i18n.T("give the time when the applicant came, which must be within the waiting period from %s to %s", from, until)
}
