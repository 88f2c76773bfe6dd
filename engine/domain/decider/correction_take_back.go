package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file decides when a transition can be taken back.
//
// The person who made the last transition, or last forwarded the case, may take that back within ten minutes, provided
// that nobody has acted since. This corrects a mistake before anybody relies on it, and needs no legal basis.
//
//   - The journal keeps both the transition and its taking back (law 8). The state, assignee, values, documents, counts
//     and time limits return to what they were. Time is charged and due dates are computed as if the transition had not
//     been made, so it does not count towards a loop.
//   - A transition is final at once if others rely on it: if it issued a document, requested a child case or ended the
//     case. The opening is final too, because it gave out a case number.
//   - A transition that states when the applicant came is final at once, because taking it back would clear any
//     lateness that it reveals.
//   - A transition that issues only a request for documents is not final, because the applicant's notification is held
//     back for the same ten minutes.
//   - A transition becomes final when a time limit that it met runs out. Work that was handed over in time therefore
//     never becomes late, and taking back never makes a case lapse.
//   - Later Warned, Expired and Flagged entries do not make a transition final, because they only record that time has
//     passed. Any other entry does, such as a claim, a note, the end of a child case or a reorganisation.
//
// A request for documents that these rules no longer let anybody undo can still be revoked until it is answered, by the
// officer who asked or by their head. That needs a reason. The timers run as if they had never stopped, even if that
// makes the case late, and the request still counts towards at_most.

var titleRevoke = i18n.T("Take back the request for documents")

// checkTakeBack returns a refusal unless the case's last transition can be taken back at now. authoriseTakeBack checks
// who may do it.
func (d *env) checkTakeBack(now time.Time) error {
	if d.c.Ended() {
		return d.refuse(casefile.CodeClosed, textEndingIsFinal)
	}
	if err := d.checkExpect(); err != nil {
		return err
	}
	if d.revokesRequest(now) {
		return cmp.Or(d.checkRequestIsNeedless(), d.checkPaymentOfToday(now))
	}
	return cmp.Or(d.checkUndo(now), d.checkPaymentOfToday(now))
}

// hasRevocableRequest reports whether the last transition is a request for documents that can be revoked.
func (d *env) hasRevocableRequest() bool {
	return d.rules().RevokesRequests() && d.c.Fold.LastTransition.IsRequest
}

// revokesRequest reports whether the command would take back a request for documents that its actor cannot simply undo.
func (d *env) revokesRequest(now time.Time) bool {
	if !d.hasRevocableRequest() {
		return false
	}
	_, err := d.authoriseUndo()
	isOtherActor := err != nil && d.cmd.Actor != journal.Engine // the engine stands for any actor; see Forms
	return isOtherActor || d.checkUndo(now) != nil
}

// checkRequestIsNeedless refuses to revoke the request if the application was opened without a required document, and
// still lacks it. The request is all that keeps such a case from going on.
func (d *env) checkRequestIsNeedless() error {
	for _, name := range d.c.StillLacked(d.m) {
		if !slices.Contains(d.m.Open.Needs, procedure.Need{Name: name, Optional: true}) {
			reason := i18n.T("the request cannot be taken back, because the application lacks “%s”, which the procedure requires; if the applicant did hand it in, record it as supplied, with the time at which it came",
				d.titleOf(name))
			return d.refuse(casefile.CodeFinal, reason)
		}
	}
	return nil
}

// checkUndo returns a refusal unless the last transition is recent, nobody has acted since, and nobody relies on it.
func (d *env) checkUndo(now time.Time) error {
	last := &d.c.Fold.LastTransition
	switch {
	case last.Seq == 0:
		return d.refuse(casefile.CodeFinal, textNoLastTransition)
	case last.IsFinal:
		return d.refuse(casefile.CodeFinal, textFinal(d.m))
	case !d.c.MayTakeBack(now):
		return withUntil(d.refuse(casefile.CodeFinal, textTooLate), last.At.Add(casefile.TakeBackWithin))
	}

	return d.checkRestorable(last.Before, now)
}

// checkRestorable returns a refusal if it is no longer safe to undo the last transition. earlier is the case as it was
// before that transition.
//
// Undoing is refused if a reorganisation has since removed the earlier assignee. It is also refused if a timer or an
// automatic transition of the earlier state would have fallen due by now, because undoing could then turn punctual work
// into late work.
func (d *env) checkRestorable(earlier *casefile.Case, now time.Time) error {
	snapshot := *d
	snapshot.c = earlier
	trial := snapshot.fork()

	// Find what would have fallen due next in the earlier state. Ignore warnings about deadlines, because they make
	// nobody late.
	trial.setFacts(nil, "", earlier.At)
	next, err := trial.nextAlarm(false)
	trial.setView(now)

	// The unit has been dissolved, or the officer has lost the role. This takes precedence over nextAlarm's error.
	if trial.reorganisedAssignee() != earlier.Assignee {
		return d.refuse(casefile.CodeFinal, textReorganised)
	}
	if err != nil {
		return err
	}
	if next.rank == rankNone || next.at.After(now) { // nothing would have fallen due without the transition
		return nil
	}

	ranOut := next.at.Add(-calendar.Tick) // an expiry fires one tick after the due time
	return d.refuse(casefile.CodeFinal, textRanOut(d.cal.Local(ranOut)))
}

// authoriseTakeBack returns a refusal unless the command's actor may take back the last transition. It returns the
// person for whom they act, or "" if they act for themselves.
func (d *env) authoriseTakeBack(now time.Time) (string, error) {
	onBehalfOf, err := d.authoriseUndo()
	if !d.hasRevocableRequest() || (err == nil && d.c.MayTakeBack(now)) {
		return onBehalfOf, err
	}

	request, asker := &d.c.Fold.LastTransition, d.askersPost()
	mayRevoke := func(officer string) bool {
		hasAsked := officer == request.Actor || officer == request.Principal
		return (hasAsked && d.view.IsServing(officer)) || d.view.Oversees(officer, asker.Unit)
	}
	if onBehalfOf, ok := d.findPrincipal(now, mayRevoke); ok {
		return onBehalfOf, nil
	}

	reason := func(nameOf func(string) string) i18n.Text {
		return i18n.T("only %s, who asked for the documents, or the head of %s can take the request back",
			nameOf(request.Actor), d.unitTitle(asker.Unit))
	}
	return "", withArg(d.refuseWithNames(casefile.CodeNotYours, reason), "officer", request.Actor)
}

// askersPost returns the officer who made the last request for documents, with the unit and role that they had then.
func (d *env) askersPost() journal.Assignee {
	request := &d.c.Fold.LastTransition
	if holder := request.Before.Assignee; holder.Officer == request.Actor {
		return holder
	}
	return d.postAtEnding(request.Actor, request.Before.Assignee, request.At)
}

// authoriseUndo is authoriseTakeBack for a recent transition. The actor must have made that transition, and neither the
// actor nor the person for whom they acted may have lost a role since.
func (d *env) authoriseUndo() (string, error) {
	last := &d.c.Fold.LastTransition
	namesOtherPrincipal := d.cmd.For != "" && d.cmd.For != last.Principal
	if d.cmd.Actor != last.Actor || namesOtherPrincipal {
		return "", withArg(d.refuseWithNames(casefile.CodeNotYours, textNotMaker(last.Actor)), "officer", last.Actor)
	}
	if last.Actor != journal.Applicant && !d.view.IsServing(last.Actor) {
		return "", withArg(d.refuseWithNames(casefile.CodeNotYours, textNotServing(last.Actor)), "officer", last.Actor)
	}

	atTransition := d.org.At(last.At)
	if lostARole(atTransition, d.view, last.Actor) || lostARole(atTransition, d.view, last.Principal) {
		return "", d.refuse(casefile.CodeFinal, textReorganised)
	}
	return last.Principal, nil
}

// lostARole reports whether person has lost a role in any unit between two versions of the organisation. An officer who
// has lost a role since making a transition may not undo that transition.
func lostARole(then, now *organisation.View, person string) bool {
	for _, unit := range then.Units() {
		isLost := func(role string) bool { return !now.HasRole(person, unit.ID, role) }
		for _, officer := range unit.Officers {
			if officer.ID == person && slices.ContainsFunc(officer.Roles, isLost) {
				return true
			}
		}
	}
	return false
}

// takeBack undoes the case's last transition, by completing e as a TakenBack entry and emitting it. checkTakeBack and
// authoriseTakeBack must have passed.
func (d *decider) takeBack(e *journal.Entry) error {
	before := d.c.Fold.LastTransition.Before
	e.Kind = journal.TakenBack
	e.TakesBack = d.c.Fold.LastTransition.Seq
	e.Wait = before.Wait
	e.Assignee = d.withUnitDetails(before.Assignee)
	if before.State != d.c.State {
		e.To = before.State
	}
	if d.revokesRequest(e.At) {
		return d.revokeRequest(e)
	}

	// If the transition suspended the case, its child cases were suspended too, so resume them. The time that they
	// spent suspended still counts as a pause.
	if d.c.Suspended() {
		if err := d.resumeRequests(e); err != nil {
			return err
		}
	}
	return d.emit(e)
}

// revokeRequest completes and emits e, which takes back a request for documents. The caller then fires the timers that
// have fallen due during the wait.
func (d *decider) revokeRequest(e *journal.Entry) error {
	if e.Reason.IsZero() {
		return d.refuseMissing(procedure.NeedReason)
	}
	asker := d.askersPost()
	e.Gap = journal.Gap{From: d.c.Fold.LastTransition.At, To: e.At, Assignee: asker}

	// An officer who asked without claiming the case gets it back, as they would when the documents came.
	holder := &e.Assignee
	if asker.Unit == holder.Unit && asker.Role == holder.Role && asker.Officer != holder.Officer {
		*holder = holder.WithOfficer(asker.Officer)
		holder.Returned = true
	}
	if !d.view.AwayUntil(holder.Officer, e.At).IsZero() || d.isShutOut(holder.Officer) {
		*holder = holder.WithOfficer("")
	}
	if err := d.emit(e); err != nil {
		return err
	}

	// The restored case has the calendar and the unit that it had before the request, and either may be out of date.
	if d.calendars == nil {
		return nil
	}
	_, err := d.applyConfigLogChange(e.At)
	return err
}

// takeBackForm adds the reason to o if the command would revoke a request for documents. It returns refused.
func (d *decider) takeBackForm(o *Option, refused error, now time.Time) error {
	if d.revokesRequest(now) {
		o.Title = titleRevoke
		o.By = []string{journal.ByMaker, ByLeader}
		o.Needs = []procedure.Need{{Name: procedure.NeedReason}}
		d.addNeedFields(o, now)
	}
	return refused
}
