package attribution

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/loop"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// Pass is an action that sent a case away, such as a forward or a return, with the journal entries that show it. The
// detector of buck-passing and the time breakdown both judge the list that [PassesOf] returns.
//
// A pass that was made in an earlier case of the application, as before a transfer, cites this case's opening entry.
type Pass struct {
	Kind loop.Kind
	By   Participant
	// To is empty if the case went to the applicant, or if the journal does not say where it went.
	To []Participant
	// IsEmpty reports that the pass led to no recorded work.
	IsEmpty bool

	// Got is the entry with which the sender received the case, and Seq the entry with which they sent it away.
	Got, Seq int64
	// Shown is the first entry that reveals whether the pass led to any work: a forward itself, or the resubmission
	// after a return. Back is the entry that brought the case back to the sender. Each is 0 until that entry exists.
	Shown, Back int64
	// Related lists any further entries to cite for the pass.
	Related []int64

	Since   time.Time      // when the sender received the case
	Step    string         // the state from which the case was sent
	Allowed time.Duration  // the time budget of Step
	Limit   calendar.Limit // the limit in days or months that gave Allowed, or zero
	// Queued is how long the case lay in the sender's queue, if it was returned from there without a claim.
	Queued time.Duration

	// These fields are described in [loop.Pass].
	held, heldInPerson           time.Duration
	isEarlier, goesBack, insists bool
	// isMended reports that a new file or a changed value followed the pass. couldShowWork reports that the way back
	// could have recorded a document or a value.
	isMended, couldShowWork bool
	// objection is the request to another office, if the pass is that office's refusal to agree.
	objection *casefile.Child
}

// Participant is the sender or a receiver of a [Pass]: a unit, an officer of a unit, or another office. For an office,
// Unit is a [journal.Office.ID], and District may be set.
type Participant struct{ District, Unit, Officer string }

// Passes lists the passes of an application in journal order.
type Passes []Pass

// PassesOf reads the passes in h, including those that ended earlier cases of the application. It calls breakdown for
// the case's spans only if it finds a pass, which most cases do not have.
func PassesOf(h *history.History, breakdown func() *Breakdown) Passes {
	r := passReader{History: h, breakdown: breakdown, firstIn: map[string]*history.Entry{}}
	for i := 1; i < len(h.Entries); i++ {
		r.read(&h.Entries[i])
	}
	r.markEmpty()

	all := slices.Concat(r.list, r.endings())
	slices.SortStableFunc(all, func(a, b Pass) int { return cmp.Compare(a.Seq, b.Seq) })
	return all
}

// Judge looks for buck-passing in the case as it stood just after entry seq. The evidence in the result indexes all.
func (all Passes) Judge(seq int64) []loop.Judgement {
	var passes []loop.Pass
	for _, p := range all {
		if p.Seq > seq {
			break
		}
		var to string
		if len(p.To) > 0 {
			to = p.To[0].Unit
		}
		passes = append(passes, loop.Pass{
			Kind:         p.Kind,
			By:           loop.Party{Unit: p.By.Unit, Officer: p.By.Officer},
			To:           to,
			IsEmpty:      p.IsEmpty && p.Shown <= seq,
			Insists:      p.insists,
			CameBack:     p.Back > 0 && p.Back <= seq,
			GoesBack:     p.goesBack,
			IsEarlier:    p.isEarlier,
			Step:         p.Step,
			Held:         p.held,
			HeldInPerson: p.heldInPerson,
			Allowed:      p.Allowed,
		})
	}
	return loop.Judge(passes)
}

// madeIn returns the passes that entry seq made.
func (all Passes) madeIn(seq int64) Passes {
	from := sort.Search(len(all), func(i int) bool { return all[i].Seq >= seq })
	to := sort.Search(len(all), func(i int) bool { return all[i].Seq > seq })
	return all[from:to]
}

// openingSeq is the sequence number of the entry that opens a case.
const openingSeq = 1

// passReader collects the passes in a case's journal.
type passReader struct {
	*history.History
	breakdown func() *Breakdown
	list      []Pass
	firstIn   map[string]*history.Entry // caches the first entry that was made in each state
	stopwatch sla.Stopwatch             // for the step timer
}

// read appends a pass to r.list if entry e records one.
func (r *passReader) read(e *history.Entry) {
	switch {
	case e.Outcome != "" || e.Before.Ended(): // passReader.endings handles the entries that end a case
	case e.Kind == journal.ChildEnded:
		r.readObjection(e)
	case !isTransitionOfOffice(e) && (!e.ByOfficer() || e.For == journal.Applicant): // not an office's decision
	case e.Kind == journal.RefusedByPolicy:
		r.readBlocked(e)
	case e.Route == history.Forwarded:
		r.readForward(e)
	case e.Kind == journal.Released || e.Kind == journal.Assigned:
		r.readRelease(e)
	case len(e.ChildRequests) > 0 && e.ChildRequests[0].IsAdvisory():
		r.readAdvice(e)
	case e.Issues(procedure.SupplementRequest):
		r.readSupplement(e)
	case e.Route.IsReturn() && !e.Reissues && !r.staysWithSender(e):
		r.readReturn(e)
	case r.handsDownElsewhere(e):
		r.readForward(e)
	}
}

// staysWithSender reports whether the officer who sent the case back in e is also the one who received it. This happens
// in a small office, where one person holds the roles of both steps.
func (r *passReader) staysWithSender(e *history.Entry) bool {
	sender := r.passer(e).Officer
	return sender != "" && sender == e.Assignee.Officer && e.Assignee.Office.IsZero()
}

// handsDownElsewhere reports whether in e a head gave the work to somebody else's unit, although the head's own unit
// could have done it. That amounts to forwarding the case.
func (r *passReader) handsDownElsewhere(e *history.Entry) bool {
	from, to := e.Before.Assignee, e.Assignee
	if e.Kind != journal.Moved || from.Unit == to.Unit || !e.Before.HandsDownTo(to.Role) {
		return false
	}
	staff := r.ConfigLog.Organisation().At(e.At)
	couldKeep := slices.Contains(r.Case.UnitsFor(e.Machine, staff, to.Role), from.Unit)
	return couldKeep && !staff.Oversees(cmp.Or(e.For, e.Actor), to.Unit)
}

// readForward handles entry e, which forwards the case to another unit. It adds the forward to r.list, the actions to
// check for buck-passing.
//
// If the case later came back to the sending unit in the same step, readForward records when. The forward can be judged
// without waiting for that, because the sender's work is over.
func (r *passReader) readForward(e *history.Entry) {
	sender, receiver := Participant{Unit: e.Before.Assignee.Unit}, Participant{Unit: e.Assignee.Unit}
	if r.isForwardBySuperior(e) { // a superior who decides where the case belongs is not passing the buck
		return
	}

	p := r.newPass(loop.Forward, e, receiver)
	p.Shown = e.Seq
	p.Back = r.firstAfter(e, func(_ *history.Entry, c *casefile.Case) bool {
		return c.State == p.Step && c.Assignee.Unit == sender.Unit
	})
	r.list = append(r.list, p)
}

// isForwardBySuperior reports whether a superior, rather than the sending unit itself, forwarded the case to another
// unit in entry e. A superior who decides where a case belongs is not passing the buck.
//
// Any officer from outside the sending unit counts as a superior. In a small office, the head over both units may also
// be a member of the sending unit. That head counts as a superior too, unless they were the assignee or directly lead
// the sending unit.
func (r *passReader) isForwardBySuperior(e *history.Entry) bool {
	sender := e.Before.Assignee
	if unit, _ := r.ActorOf(e); unit != sender.Unit {
		return true
	}

	staff := r.ConfigLog.Organisation().At(e.At)
	person := cmp.Or(e.For, e.Actor)
	isCommonHead := staff.Oversees(person, sender.Unit) && staff.Oversees(person, e.Assignee.Unit)
	return isCommonHead && person != sender.Officer && !staff.Leads(person, sender.Unit)
}

// readRelease checks whether, in entry e, the assigned officer gave up their own case to a colleague or to the unit's
// queue. If so, it adds the release to r.list, the actions to check for buck-passing. It also notes whether the officer
// later got the case back in the same step.
//
// The release can be judged without waiting for later entries, because the officer's work is over.
func (r *passReader) readRelease(e *history.Entry) {
	givesUpOwnCase := e.Actor == e.Before.Assignee.Officer && e.Actor != e.Assignee.Officer
	if !givesUpOwnCase || r.isUndone(e) {
		return
	}

	p := r.newPass(loop.Release, e, Participant{Unit: e.Assignee.Unit, Officer: e.Assignee.Officer})
	p.Shown = e.Seq
	p.Back = r.firstAfter(e, func(_ *history.Entry, c *casefile.Case) bool {
		return c.State == p.Step && c.Assignee.Officer == e.Actor
	})
	r.list = append(r.list, p)
}

// slipTime is the working time within which an officer can undo a release by claiming the case again.
const slipTime = 15 * time.Minute

// isUndone reports whether the officer who gave up the case in e claimed it again within slipTime, before anybody else
// had it.
func (r *passReader) isUndone(e *history.Entry) bool {
	seq := r.firstAfter(e, func(_ *history.Entry, c *casefile.Case) bool { return c.Assignee != e.Assignee })
	if e.Kind != journal.Released || seq == 0 {
		return false
	}
	next := &r.Entries[seq-1]
	isOwnClaim := next.Kind == journal.Claimed && next.Assignee.Officer == e.Actor
	return isOwnClaim && next.DayCalendar.Between(e.At, next.At) <= slipTime
}

// readAdvice handles an entry in which an officer consults another office although the procedure does not require it.
// It adds the consultation to r.list, which holds the actions ("passes") that are later checked for buck-passing.
//
// The pass ends at the next entry that records an answer to any optional consultation.
func (r *passReader) readAdvice(e *history.Entry) {
	asked := r.askedParty(r.Case.Child(e.ChildRequests[0].ID))
	asker := r.passer(e).Unit

	// Requests that a unit has outstanding at the same time count as one pass.
	for i := range r.list {
		earlier := &r.list[i]
		isUnanswered := earlier.Back == 0 || earlier.Back > e.Seq
		if earlier.Kind == loop.Advice && earlier.By.Unit == asker && isUnanswered {
			if !slices.Contains(earlier.To, asked) {
				earlier.To = append(earlier.To, asked)
			}
			earlier.Related = append(earlier.Related, e.Seq)
			return
		}
	}

	p := r.newPass(loop.Advice, e, asked)
	p.Shown = e.Seq
	p.Back = r.firstAfter(e, func(later *history.Entry, _ *casefile.Case) bool {
		request := answeredBy(r.History, later)
		return request != nil && request.IsAdvisory()
	})
	r.list = append(r.list, p)
}

// readSupplement handles entry e, which asks the applicant for more documents. It adds the request to r.list, to be
// checked for buck-passing, unless the officer is only relaying another office's demand.
//
// Such a request is judged by whether it brought anything new. That is known only when the case stops waiting for the
// applicant, so readSupplement records that point too.
func (r *passReader) readSupplement(e *history.Entry) {
	if RelaysObjection(r.History, e) {
		return
	}

	p := r.newPass(loop.Supplement, e)
	p.Back = r.firstAfter(e, func(later *history.Entry, c *casefile.Case) bool {
		return later.Before.Awaited() == procedure.WaitsForApplicant && c.Awaited() != procedure.WaitsForApplicant
	})
	p.Shown = p.Back
	r.list = append(r.list, p)
}

// readReturn handles entry e, in which an officer returns the case to an earlier step. It adds the return to r.list, to
// be checked later for buck-passing. It also records two later entries, if they exist:
//
//   - p.Back is the entry that brings the case back to the returner.
//   - p.Shown is the entry that resubmits the case, to the returner or to another unit. By then it is clear whether the
//     return led to any work.
func (r *passReader) readReturn(e *history.Entry) {
	p := r.newPass(loop.SendBack, e, Participant{Unit: e.Assignee.Party()})
	returner := e.Before.Assignee
	if p.To[0].Unit == p.By.Unit { // a return within one unit, so name the receiving officer
		p.To[0].Officer = e.Assignee.Officer
	}

	// The case may come back to the returner in a different step. For example, a signer returns a draft grant, and then
	// receives a draft refusal.
	p.Back = r.firstAfter(e, func(later *history.Entry, c *casefile.Case) bool {
		isWorkOwed := !c.Suspended() && c.Awaited() == ""
		reachesRole := c.Assignee.Role == returner.Role && later.Before.Assignee.Role != returner.Role && isWorkOwed
		return c.Assignee.Party() == returner.Party() && (c.State == p.Step || reachesRole)
	})
	// The case may reach the returner's step again in another unit, without coming back to the returner.
	p.Shown = r.firstAfter(e, func(later *history.Entry, c *casefile.Case) bool {
		return c.State == p.Step || later.Seq == p.Back
	})
	r.list = append(r.list, p)
}

// readBlocked handles entry e, in which an officer tried to send the case back more often than the procedure allows,
// and was refused. It adds the attempt to r.list, to be checked later for buck-passing. The case never left the
// officer, so it is treated as having come back at once.
func (r *passReader) readBlocked(e *history.Entry) {
	p := r.newPass(loop.Blocked, e, Participant{Unit: e.Handover.To})
	p.Back = e.Seq
	p.Related = e.Evidence
	r.list = append(r.list, p)
}

// readObjection checks whether entry e records an objection: the case was waiting for another office's agreement, and
// that office refused. If so, it adds the objection to r.list, the actions to check for buck-passing.
//
// An objection is treated as if the office had returned the case. Asking the office the same question again is treated
// as resubmitting the case (p.Back).
func (r *passReader) readObjection(e *history.Entry) {
	request := objectedBy(r.History, e)
	if request == nil || e.Before.Awaited() != procedure.WaitsForChild {
		return
	}
	// A procedure may prescribe an opinion of the very unit that has the case. Its objection sends the case nowhere.
	if r.askedParty(request).Unit == e.Before.Assignee.Unit {
		return
	}

	p := Pass{
		Kind: loop.SendBack, By: r.askedParty(request), To: []Participant{{Unit: e.Before.Assignee.Unit}},
		Seq: e.Seq, Since: request.RequestedAt, Step: request.Name, objection: request,
	}
	for i := range r.Entries {
		other := &r.Entries[i]
		for _, made := range other.ChildRequests {
			if made.ID == request.ID {
				p.Got = other.Seq
			}
			asksAgain := other.Seq > e.Seq && r.isSameQuestion(r.Case.Child(made.ID), request)
			if asksAgain && p.Back == 0 {
				p.Back = other.Seq
			}
		}
	}
	p.Shown = p.Back
	r.list = append(r.list, p)
}

// isSameQuestion reports whether child cases a and b ask another office the same question. Requests that the procedure
// declares are compared by name. Advisory requests, for which an officer chooses the office, are compared by the office
// asked.
func (r *passReader) isSameQuestion(a, b *casefile.Child) bool {
	if a.IsAdvisory() && b.IsAdvisory() {
		return r.askedParty(a) == r.askedParty(b)
	}
	return a.Name == b.Name
}

// objectedBy checks whether entry e records that another office, when asked for its opinion, refused to agree. If so,
// it returns the child case that asked for the opinion. Otherwise it returns nil.
func objectedBy(h *history.History, e *history.Entry) *casefile.Child {
	request := answeredBy(h, e)
	if request == nil || request.IsSteps || e.Child.Outcome != procedure.Refused {
		return nil
	}
	return request
}

// answeredBy checks whether entry e records another office's answer to a request. If so, it returns the request, which
// is a child case. Otherwise it returns nil.
//
// Agreeing and objecting are both answers. A timeout is not an answer, and neither is an ending that was later undone.
func answeredBy(h *history.History, e *history.Entry) *casefile.Child {
	isAnswer := e.Child.Outcome == procedure.Done || e.Child.Outcome == procedure.Refused
	if e.Kind != journal.ChildEnded || e.IsSilence || !isAnswer {
		return nil
	}

	request := h.Case.Child(e.Child.ID)
	if request == nil || request.EndedSeq != e.Seq {
		return nil
	}
	return request
}

// askedParty returns the unit or office that was asked to answer a request. A request is a child case that asks for
// some work, such as reviewing the application.
func (r *passReader) askedParty(request *casefile.Child) Participant {
	switch {
	case request.AtDesk != "": // the office could not be sent the request; request.Unit only records its answer
		return Participant{Unit: journal.Office{Name: r.officeName(request)}.ID()}
	case r.isOwnDistrict(request.District) && request.Unit != "":
		return Participant{Unit: request.Unit}
	case request.IsAdvisory():
		return districtParty(request.District, request.Unit)
	}
	return Participant{Unit: journal.Office{Name: r.officeName(request), District: request.District}.ID()}
}

// officeName returns a name for the office that was asked to answer a request. A procedure normally names that office
// with the "at" key where it declares the request. If it does not, officeName returns the request's own name.
func (r *passReader) officeName(request *casefile.Child) string {
	for _, state := range r.Machine.States {
		if declared := request.DeclaredBy(state); declared != nil && declared.At != "" {
			return procedure.FieldOf(declared.At)
		}
	}
	return request.Name
}

func (r *passReader) isOwnDistrict(id string) bool {
	return id == r.Case.District || id == r.DistrictAt(r.Case.At)
}

// firstAfter returns the sequence number of the first entry after e that satisfies the predicate, or 0 if there is
// none. The predicate receives each entry, and the case as it was just after that entry. If the case is ended at that
// point, the entry is skipped.
func (r *passReader) firstAfter(e *history.Entry, matches func(*history.Entry, *casefile.Case) bool) int64 {
	for i := int(e.Seq); i < len(r.Entries); i++ {
		later := &r.Entries[i]
		if _, c := r.After(later); !c.Ended() && matches(later, c) {
			return later.Seq
		}
	}
	return 0
}

// newPass returns the pass that e records.
//
// To show how long the sender held the case, newPass also searches backwards for the entry with which the sender
// received it.
func (r *passReader) newPass(kind loop.Kind, e *history.Entry, to ...Participant) Pass {
	p := Pass{Kind: kind, By: r.passer(e), To: to, Seq: e.Seq, Step: e.Before.State}

	// Count the unit's holding time from no earlier than its previous pass, so that no time is counted twice. That
	// could otherwise happen because asking for advice is a pass, but leaves the case with the unit.
	for _, previous := range slices.Backward(r.list) {
		if previous.By.Unit != p.By.Unit || previous.Kind == loop.Blocked {
			continue
		}
		p.Got = max(p.Got, previous.Seq)
		if previous.Back < e.Seq {
			p.Got = max(p.Got, previous.Back)
		}
		break
	}

	got := e.Seq - 1
	for got > max(p.Got, openingSeq) && !p.beginsWith(&r.Entries[got-1]) {
		got--
	}
	p.Got = max(p.Got, got)
	p.Since = r.Entries[p.Got-1].EffectiveAt()
	return p
}

// beginsWith helps to measure how long a sender held the case before sending it away in pass p. It reports whether the
// earlier entry e starts that period.
//
// The period starts when the case arrives at a unit or office, or when a new step begins. It does not start again when
// the sending officer merely moves on from one of their own steps to the next.
func (p *Pass) beginsWith(e *history.Entry) bool {
	before := e.Before.Assignee
	isOwnTransition := e.Actor == p.By.Officer && e.Before.Awaited() == ""
	return before.Party() != e.Assignee.Party() || before.Unit != e.Assignee.Unit ||
		(e.Kind.ChangesState() && !isOwnTransition)
}

// passer returns the party that is responsible for sending the case away with entry e. That is normally the assigned
// unit and the acting officer. If the actor does not belong to that unit, only the unit is named. If another office had
// the case and chose the transition, that office is named.
func (r *passReader) passer(e *history.Entry) Participant {
	held := e.Before.Assignee
	if isTransitionOfOffice(e) {
		return Participant{Unit: held.Office.ID()}
	}

	unit, officer := r.ActorOf(e)
	if unit != held.Unit {
		return Participant{Unit: held.Unit}
	}
	return Participant{Unit: held.Unit, Officer: officer}
}

// isTransitionOfOffice reports whether entry e records a decision by another office, such as a tax office sending the
// case back. The case must have been waiting at that office. The entry may have been made by one of this district's
// officers on the other office's behalf.
func isTransitionOfOffice(e *history.Entry) bool {
	isAtOffice := !e.Before.Assignee.Office.IsZero() && e.Before.Awaited() != ""
	if !isAtOffice || e.Transition == nil {
		return false
	}

	state := e.Machine.State(e.Before.State)
	// An outside body has no child case in which to answer, so a local officer records that it sent the case back.
	if state.Request() == nil {
		return e.ByOfficer() && e.Route.IsReturn()
	}
	return state.IsOfficeTransition(e.Transition)
}

// RelaysObjection reports whether an officer is asking the applicant for documents only because another office objected
// or sent the case back. The officer is not blamed for such a request, because they could not have known earlier what
// that office would want.
//
// Only the first request after the objection qualifies. It must follow within [loop.Grace] of working time, not
// counting time spent waiting for other offices to answer.
func RelaysObjection(h *history.History, request *history.Entry) bool {
	var taken time.Duration
	for seq := request.Seq; seq > openingSeq && taken <= loop.Grace; seq-- {
		e, previous := &h.Entries[seq-1], &h.Entries[seq-2]
		if seq < request.Seq && e.Issues(procedure.SupplementRequest) {
			return false
		}
		if objectedBy(h, e) != nil || (isTransitionOfOffice(e) && e.Route.IsReturn()) {
			return true
		}
		if e.Before.Awaited() != procedure.WaitsForChild {
			taken += h.Calendar.Between(previous.EffectiveAt(), e.EffectiveAt())
		}
	}
	return false
}
