package casefile

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// reopenWithin is how long after its ending a case may be reopened.
var reopenWithin = calendar.Limit{N: 10, Unit: calendar.WorkingDay}

// ending is the move that ended a case. It is zero while the case is open, and if the case was
// voided or ended at its opening.
type ending struct {
	seq   int64
	actor string
}

// EndingSeq returns the sequence number of the move that ended the case. It returns 0 if the case is open,
// was voided or ended at its opening.
func (c *Case) EndingSeq() int64 { return c.fold.ending.seq }

// ReopenUntil returns the last time at which an ended case may be reopened. own is the calendar that the case is
// counted under, and latest is its district's, which may have closed days since the case ended. It returns zero unless
// a move has ended the case.
func (c *Case) ReopenUntil(own, latest *calendar.Calendar) time.Time {
	if c.fold.ending.seq == 0 {
		return time.Time{}
	}

	until := reopenUntil(own, c.Visit.Stopped)
	corrected, _, err := latest.Due(reopenWithin, c.Visit.Stopped, nil)
	if err != nil { // that calendar does not cover those days
		return until
	}
	return calendar.Later(until, corrected)
}

// lastTimeToReopen is [Case.ReopenUntil] as of now. Before rules edition 6, only the case's own calendar counted.
func (d *env) lastTimeToReopen(now time.Time) time.Time {
	if d.calendars == nil || d.isBeforeEdition6() {
		return d.c.ReopenUntil(d.cal, d.cal)
	}
	return d.c.ReopenUntil(d.cal, cmp.Or(d.calendars.CalendarAt(now), d.cal))
}

// reopenUntil returns when reopenWithin ends, counted from an instant.
func reopenUntil(cal *calendar.Calendar, from time.Time) time.Time {
	until, _, err := cal.Due(reopenWithin, from, nil)
	if err != nil { // the calendar ends sooner
		return cal.Midnight(cal.Data().To + 1)
	}
	return until
}

// beforeEnding returns the case as it was before its ending. It returns nil unless a move ended the case.
func (c *Case) beforeEnding() *Case {
	if c.fold.ending.seq == 0 {
		return nil
	}
	return c.fold.lastMove.before
}

// snapshotFor returns the case that a Reopened entry restores, or nil if there is none.
func (c *Case) snapshotFor(e *Entry) *Case {
	if ch := c.Child(e.Child.ID); ch != nil {
		return ch.wait
	}
	return c.beforeEnding()
}

// checkReopen returns why a case cannot be reopened, or a zero text.
func checkReopen(c *Case) i18n.Text {
	switch {
	case !c.Ended():
		return textNotEnded
	case c.IsTransferred():
		return textTransferred
	case c.fold.ending.seq == 0:
		return textNothingToRestore
	case c.fold.ending.actor == Parent:
		return textReopenParent
	}
	return i18n.Text{}
}

// reopenNeeds lists the documents that the case was waiting for. They are required if the case lapsed, which means
// that the engine ended it.
func reopenNeeds(m *procedure.Machine, c *Case) []procedure.Need {
	before := c.beforeEnding()
	if before == nil || !awaitsApplicant(m, before) {
		return nil
	}

	hasLapsed := c.fold.ending.actor == Engine
	var needs []procedure.Need
	for _, name := range before.Lacks {
		needs = append(needs, procedure.Need{Name: name, Optional: !hasLapsed})
	}
	return needs
}

// reopenFields asks when the applicant came, if the case was waiting for them. The answer is required if the case
// lapsed, because it would otherwise lapse again at once.
func (d *env) reopenFields(now time.Time) []Field {
	before := d.c.beforeEnding()
	if before == nil || !awaitsApplicant(d.m, before) {
		return nil
	}

	// checkOwnFields takes only a past time, and a wait that began at this very instant has none.
	from, until := d.supplyBounds(before, now)
	until = calendar.Sooner(until, now.Add(-calendar.Tick))
	if until.Before(from) {
		return nil
	}

	field := d.statedField(labelCameAt, from, until)
	if hasLapsed := d.c.fold.ending.actor == Engine; !hasLapsed {
		field.Need = Optional
	}
	return []Field{field}
}

// mayReopen reports whether an officer ended the case and still serves, or may ask to correct its values.
func (d *env) mayReopen(officer string) bool {
	if officer == d.c.fold.ending.actor && d.view.IsServing(officer) {
		return true
	}
	return d.receivedOrHolds(officer)
}

// reopen completes and emits the draft that restores the case to before its ending, and fires the timers that fell
// due since. The draft's Stated and Documents, if any, say when the applicant ended the wait, and with which
// documents. It may refuse after it has emitted. That leaves no entry behind, because previewCorrection first tries the
// reopening on a copy of the case.
func (d *decider) reopen(e *Entry) error {
	if e.Child.ID != "" { // the engine asked for this, because that child was reopened
		return d.returnToWait(e)
	}
	now := e.At
	stated := e.Correction.Stated
	before := d.c.beforeEnding()

	switch until := d.lastTimeToReopen(now); {
	case now.After(until): // until is zero if there is no snapshot
		return withUntil(d.refuse(CodeFinal, textReopenTooLate(d.minute(until))), until)
	case d.cmd.IsFollowed: // a later case has taken the application up, and reopening would make two cases of it
		return d.refuse(CodeFinal, textFollowed)
	}
	if err := d.checkSupply(e, before); err != nil {
		return err
	}

	// Both read the ending, which restore removes.
	e.Gap = d.gapSinceEnding(before, now)
	hasChildEnded := d.c.hasChildEndedSince(before)
	if err := d.restore(e, before); err != nil {
		return err
	}

	if !stated.IsZero() {
		if err := d.endWaitAt(stated); err != nil {
			return err
		}
	}
	return d.fireTimersWithoutMove(now, hasChildEnded)
}

// restore completes and emits the draft that restores a snapshot. If the decider has the district's register, it then
// applies the current calendar and organisation to the case. Last comes any extension by the case's parent that arrived
// after the case had ended.
func (d *decider) restore(e *Entry, before *Case) error {
	e.TakesBack = before.Seq + 1
	e.To = before.State
	e.Wait = before.Wait
	e.Holder = d.withUnitDetails(before.Holder)
	if d.isShutOut(e.Holder.Officer) { // the officer has been excluded, or may no longer read this confidential case
		e.Holder = e.Holder.withOfficer("")
	}
	d.notifyOfReopening(e, before)

	if err := d.emit(e); err != nil {
		return err
	}

	// The snapshot has the calendar and the holder of its own time. Decide, unlike DecideIn, has one calendar and follows
	// no changes of the register.
	now := e.At
	if d.calendars != nil {
		if _, err := d.applyRegisterChange(now); err != nil {
			return err
		}
	}
	if d.c.fold.hasPostponedReceipt { // the snapshot has brought the lifted expiries back
		if err := d.liftCorrected(); err != nil {
			return err
		}
	}
	return d.followMissedExtension(now)
}

// gapSinceEnding returns the time since the ending. It is charged to the officer who ended the case or, if none did, to
// the last holder. It counts as a wait if the case was waiting or suspended, or if the applicant ended it.
func (d *env) gapSinceEnding(before *Case, now time.Time) Gap {
	gap := Gap{From: d.c.Visit.Stopped, To: now, Holder: before.Holder, Wait: string(before.Wait)}

	switch endedBy := d.c.fold.ending.actor; {
	case endedBy == Applicant:
		gap.Wait = string(procedure.WaitsForApplicant)
	case isOfficer(endedBy):
		gap.Holder = d.postAtEnding(endedBy, before.Holder, gap.From)
	}

	if before.Suspended() {
		gap.Wait = WaitSuspended
	}
	return gap
}

// postAtEnding returns the post in which an officer ended the case at the given time. holder had the case until then.
func (d *env) postAtEnding(officer string, holder Holder, ended time.Time) Holder {
	org := d.org.At(ended)
	if org.HasRole(officer, holder.Unit, holder.Role) {
		return holder.withOfficer(officer)
	}

	roles := []string{holder.Role}
	for i := range d.m.Roles {
		roles = append(roles, d.m.Roles[i].Name)
	}
	if post := postOf(d.m, org, officer, roles); !post.IsZero() {
		return post
	}

	// An officer without a role in the procedure stood in for the holder.
	return holder
}

// awaitsApplicant reports whether the case waits for the applicant, and one move follows the wait.
func awaitsApplicant(m *procedure.Machine, c *Case) bool {
	return c.Wait == procedure.WaitsForApplicant && !c.Suspended() && m.SupplementMove(m.State(c.State)) != nil
}

// checkSupply checks what a reopening says about the wait that the case was in: the applicant came
// within it, and brought everything that was requested.
func (d *env) checkSupply(e *Entry, before *Case) error {
	stated := e.Correction.Stated
	if stated.IsZero() && len(e.Documents) == 0 {
		return nil
	}

	from, until := d.supplyBounds(before, e.At)
	if stated.Before(from) || stated.After(until) {
		return d.refuse(CodeNeeds, textOutsideWait(d.minute(from), d.minute(until)), StatedName)
	}

	isBrought := func(name string) bool { return findDocument(e.Documents, name) != nil }
	if missing := slices.DeleteFunc(slices.Clone(before.Lacks), isBrought); len(missing) > 0 {
		return d.refuseMissing(missing...)
	}
	return nil
}

// supplyBounds returns when, at the earliest and at the latest, the wait of a case may be stated to
// have ended.
func (d *env) supplyBounds(c *Case, now time.Time) (from, until time.Time) {
	until = now
	if due := d.correctedWaitDue(c, now); !due.IsZero() && due.Before(now) {
		until = due
	}
	return c.waitingSince(), until
}

// waitingSince returns when the current wait began or, if it was suspended or handed back, when it last resumed.
func (c *Case) waitingSince() time.Time {
	if n := len(c.Visit.Pauses); n > 0 {
		return c.Visit.Pauses[n-1].To
	}
	return c.Visit.Started
}

// correctedWaitDue returns when the wait of a case ends under the calendar in force, which may have been corrected
// since the case lapsed. A correction never shortens the wait here.
func (d *env) correctedWaitDue(c *Case, now time.Time) time.Time {
	if d.calendars == nil || c.Visit.Due.IsZero() {
		return c.Visit.Due
	}
	counter := env{cal: cmp.Or(d.calendars.CalendarAt(now), d.cal), c: c}
	due, _ := counter.endedLimitDue(&c.Visit) // zero after an error
	return calendar.Later(c.Visit.Due, due)
}

// endWaitAt ends the wait for the applicant at an earlier instant, and lifts what was recorded
// about the wait since. The holder then owes the move that follows it.
func (d *decider) endWaitAt(stated time.Time) error {
	// Range over a copy, because lifting a deadline removes it from the list.
	for _, passed := range slices.Clone(d.c.fold.deadlines) {
		if passed.Timer == sla.Step && passed.at.After(stated) {
			if err := d.liftDeadline(&passed); err != nil {
				return err
			}
		}
	}

	d.setFacts(nil, "", stated)
	return d.endWait(d.draftAlarm(&alarm{at: stated}, Supplied))
}

// fireTimersWithoutMove fires the due timers after a reopening, and refuses it if the engine then moves the case at
// once. The head confirms a return to the restored step, and not what a limit that ran out meanwhile would do, such as
// ending the case again. The applicant's documents, the parent's notice or another office's steps may move the case,
// and so may the end of a child if hasChildEnded is set.
func (d *decider) fireTimersWithoutMove(now time.Time, hasChildEnded bool) error {
	entriesBefore := len(d.out.Entries)
	wasWaiting := awaitsApplicant(d.m, d.c)
	state := d.m.State(d.c.State)
	if err := d.fireTimers(now); err != nil {
		return err
	}

	// Only the first move of the procedure is judged. If it is allowed, so is whatever the engine does after it.
	for i := entriesBefore; i < len(d.out.Entries); i++ {
		fired := &d.out.Entries[i]
		if !fired.isMove() { // an expiry or a warning, for example, leaves the case in the restored step
			continue
		}
		// No time limit causes these entries. They make the requests that the values of the restored case call for, or
		// take it back to wait for one. To is empty unless the entry enters a state.
		if fired.followsFacts() {
			state = d.m.State(cmp.Or(fired.To, state.Name))
			continue
		}

		// The engine fires only moves of the state, so the test for nil is a safeguard. If it fires one that is not
		// automatic, the parent's notice or the answer of an office that had the steps has called for it.
		mv := state.Move(fired.Event)
		if mv == nil || !mv.Automatic() || mv.After.Kind == procedure.TriggerSupplied {
			return nil // no time limit has moved the case
		}

		followsChild := mv.After.Kind == procedure.TriggerAnyChild || mv.After.Kind == procedure.TriggerAllChildren
		switch {
		case hasChildEnded && followsChild: // the child's answer stands, so the case may act on it
			return nil
		case wasWaiting && d.c.Ended(): // the case has lapsed, so ask when within the wait the applicant came
			return d.refuse(CodeNeeds, textWaitRanOut, StatedName)
		default:
			return d.refuse(CodeTimer, textWouldTrigger(mv.Title))
		}
	}
	return nil
}

// correctBeforeEnding makes the correction of an ended case outlast a reopening. What the ending
// itself brought is dropped with it.
func (c *Case) correctBeforeEnding(e *Entry) {
	if before := c.beforeEnding(); before != nil {
		c.correctSnapshot(before, e)
	}
}

// correctSnapshot applies a correction to an earlier snapshot of the case, before it is applied to the case itself. The
// snapshot gets what the correction replaces in it and, as a rule, what is new to the case. What the case has and the
// snapshot lacks came with an entry that restoring the snapshot cancels, so its correction is dropped with it.
func (c *Case) correctSnapshot(snapshot *Case, e *Entry) {
	c.correctMoves(snapshot.fold.moves, e)

	// Two kinds of new values are not added. Those about the handover of the result describe what restoring the
	// snapshot undoes. Those that a child adds to its answer would stay behind when that answer is taken back.
	isFromChild := e.Actor == Engine // takePassed records a child's correction under this actor
	for _, datum := range e.Data {
		name := datum.Name
		isOfHandover := name == procedure.CollectedBy || name == procedure.PostalCode || name == procedure.FeePaid
		replaces := findDatum(snapshot.Data, name) != nil
		adds := findDatum(c.Data, name) == nil && !isOfHandover && !isFromChild
		if replaces || adds {
			snapshot.Data = upsert(snapshot.Data, name, datum, nameOfDatum)
			if name == procedure.Place && e.setsClasses() {
				snapshot.Classes = e.Classes
			}
		}
	}

	for _, doc := range e.Documents {
		replaces := findDocument(snapshot.Documents, doc.Name) != nil
		adds := findDocument(c.Documents, doc.Name) == nil
		if replaces || adds {
			snapshot.Documents = upsert(snapshot.Documents, doc.Name, doc, nameOfDocument)
		}
	}
}

// applyReopening restores the case to before its ending, or to where it waited for a child.
func (c *Case) applyReopening(reopening *Entry) {
	before := c.snapshotFor(reopening).Clone() // cloned, because the snapshot is part of c
	returnsToWait := c.Child(reopening.Child.ID) != nil
	hasChildEnded := returnsToWait || c.hasChildEndedSince(before)

	// A return to a wait cancels moves that may have begun visits or added extra documents. The numbers of those
	// visits and the names of those documents derive from these counts, and must not repeat.
	if returnsToWait {
		before.Visits = c.Visits
		before.ExtraDocuments = c.ExtraDocuments
	}
	c.carryOverTo(before, reopening)

	c.copyFrom(before)
	c.applyData(reopening)
	c.Holder = reopening.Holder
	c.Pending = nil
	c.Seq = reopening.Seq
	c.At = reopening.At
	c.fold.minExpect = reopening.Seq

	// What fell due in the gap takes effect at its own instant. With a stated supply, a child's ending or a return to a
	// wait, it takes effect at the reopening instead. Otherwise it could precede the supply, or hand the case to
	// somebody as of a time at which they could not have had it.
	c.fold.notBefore = calendar.Later(c.fold.notBefore, reopening.Gap.From)
	if hasChildEnded || !reopening.Correction.Stated.IsZero() {
		c.fold.notBefore = reopening.At
	}

	// An office that reopens a request made to it gets time to answer; see afterTimeToAnswer. While the case waits for
	// somebody else, the office owes no answer. Child.ID is set if the parent or a child caused the reopening instead.
	isReopenedByOwnOffice := c.Parent.Case != "" && reopening.Child.ID == ""
	if isReopenedByOwnOffice && c.Wait == "" {
		c.fold.requestReopened = reopening.At
	}
	// If the parent's suspension or resumption is delivered late, it must not take effect before this reopening; see
	// earliestEffect. Only a parent that has closed the case by mistake can have been suspended all that time.
	if c.Parent.Case != "" && reopening.Actor != Parent {
		c.fold.followed.reopened = reopening.At
	}
}

// carryOverTo gives a snapshot that is about to replace the case what a reopening does not undo: what the case has
// learned of its relatives, what was done to supervise it, and who may read it.
func (c *Case) carryOverTo(before *Case, reopening *Entry) {
	c.passChildrenTo(before, reopening)

	before.fold.parentCorrected = c.fold.parentCorrected
	before.fold.parentHeard = c.fold.parentHeard
	before.fold.followed = c.fold.followed
	if !c.Notified { // the parent may have withdrawn a notice since the snapshot
		before.Notified = false
		before.fold.parentMove = ""
	}
	if isByParent := reopening.Child.ID != "" && reopening.Child.ID == c.Parent.Case; isByParent {
		before.applyRelativeEvent(reopening)
	}

	before.Prompts = slices.Clone(c.Prompts)
	before.fold.answers = slices.Clone(c.fold.answers)
	before.fold.excluded = slices.Clone(c.fold.excluded)
	before.fold.grants = slices.Clone(c.fold.grants)
}

var (
	labelCameAt = i18n.T("When the applicant came")

	textNotEnded         = i18n.T("the case has not ended, so there is nothing to reopen")
	textNothingToRestore = i18n.T("the case was voided or ended at its reception, so it cannot be reopened%s", openAnew)
	textFollowed         = i18n.T("another case follows this one; state the earlier receipt in that case")
	textWaitRanOut       = i18n.T("the wait has run out; state when the applicant came within it, and submit the requested documents")
	openAnew             = i18n.T("; open a new case and state its earlier receipt")
)

// minute formats an instant for a reason.
func (d *env) minute(t time.Time) string { return d.cal.Zone().Format(t, "15:04 {date}") }

func textReopenTooLate(at string) i18n.Text {
	return i18n.T("a case can be reopened for ten working days, which ended at %s%s", at, openAnew)
}

func textOutsideWait(from, until string) i18n.Text {
	return i18n.T("state when the applicant came, within the wait from %s to %s", from, until)
}
