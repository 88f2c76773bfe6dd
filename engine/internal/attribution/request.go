package attribution

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// Request describes a child case as it appears in its parent's [Breakdown]. A child case asks another office for some
// work, such as an opinion.
type Request struct {
	*journal.ChildRequest
	// Number is the child's case number, or "" if the child cannot be read.
	Number string
	// From is when the request was made. To is when it ended, or zero while it is open.
	From, To time.Time
	// Wait is the row of the parent's last wait for this request, or nil if the parent never waited for it.
	Wait *Row
	// Breakdown is the child's own time breakdown, in the calendar of the child's district. It stops at the end of
	// Wait, if there is one. It is nil if the child cannot be read.
	Breakdown *Breakdown

	child history.Relative
	// office is the title of the office that was asked, or else the name of the request.
	office i18n.Text
	// visit is the parent's visit to the state that made the request. It is set only if the other office carries out
	// that state's steps (IsSteps), or if an officer chose the office (IsBinding).
	visit *StateVisit
	// wanted and late are set only if an officer chose which office to ask (IsBinding). The first lists the periods in
	// which the answer was outstanding, and the second the periods in which it was also overdue. Each period is judged
	// by the due date in force at the time, so that a later extension does not shift the office's delay to the officer
	// who asked.
	wanted, late []calendar.Pause
	// waits lists the rows of all the parent's waits for this request, in order. The last is Wait.
	waits []*Row
}

// addRequest appends to r.requests the child case that entry e asked to open.
func (r *recorder) addRequest(e *history.Entry, made *journal.ChildRequest) {
	request := &Request{ChildRequest: made, From: whole(e.At), office: e.Machine.RequestTitle(made.Name)}
	request.child = r.history.Relatives[made.ID]
	request.Number = request.child.Number
	if made.IsSteps || made.IsBinding {
		request.visit = r.visitOf(r.history.After(e))
	}
	if child := r.history.Case.Child(made.ID); child != nil && !child.Open() {
		request.To = whole(child.EndedAt)
	}

	// Voiding a case ends its requests, so that its replacement does not appear to wait for them.
	if r.history.Case.Voided {
		request.To = calendar.Earliest(request.To, whole(r.history.Case.StepTimer.Stopped))
	}
	r.requests = append(r.requests, request)
}

// isAwaitedIn reports whether the parent case was waiting for request r (a child case) during the given span. The
// request must have been open then. The other conditions depend on the kind of request:
//
//   - An optional opinion, which an officer chose to ask for (IsAdvisory), is awaited only once it is overdue. The
//     parent must still be in the step that asked, or in a state that waits for requests.
//   - A request that another office carry out the steps of a state (IsSteps) is awaited only during the visit to that
//     state in which it was made.
//   - Any other request is awaited while the parent is in a state that waits for requests.
func (r *Request) isAwaitedIn(span *Span) bool {
	isOpen := r.isOpenIn(span)
	isWait := span.Wait == string(procedure.WaitsForChild)
	if r.IsAdvisory() {
		isLate := slices.ContainsFunc(r.late, span.overlaps)
		isAskingVisit := span.Wait == "" && r.visit == span.Visit
		return isOpen && isLate && (isWait || isAskingVisit)
	}
	if r.IsSteps || span.Wait == string(procedure.WaitsForAgency) {
		return isOpen && r.IsSteps && r.visit == span.Visit
	}
	return isOpen && isWait
}

func (r *Request) isOpenIn(span *Span) bool {
	return r.From.Before(span.To) && (r.To.IsZero() || r.To.After(span.From))
}

func (s *Span) overlaps(period calendar.Pause) bool {
	return period.From.Before(s.To) && period.To.After(s.From)
}

// splitByOpinions splits a span at the times when responsibility for it may pass to another office, or back. An officer
// may choose to ask another office for an opinion (IsBinding), and that office becomes responsible once the opinion is
// overdue. The argument c is the state of the case during the span.
//
// splitByOpinions also updates each such request that is still unanswered. It adds the span to request.wanted, the
// periods in which the answer was outstanding. It adds any overdue part to request.late.
func (r *recorder) splitByOpinions(span Span, c *casefile.Case) []Span {
	var bounds []time.Time
	for _, request := range r.requests {
		if !request.IsBinding {
			continue
		}
		child := c.Child(request.ID) // a past state of the case keeps only the children that still owe an answer
		if child == nil || !child.Open() || !c.IsCurrent(child) {
			continue
		}

		request.wanted = append(request.wanted, calendar.Pause{From: span.From, To: span.To})
		// The opinion never counts as overdue while the asked unit itself has the case, so that officers cannot avoid
		// blame by asking their own unit. Nor does it if this district's front desk records the other office's answer
		// (AtDesk).
		isOwn := request.AtDesk != "" || (!request.InOtherDistrict && request.Unit == c.Assignee.Unit)
		if from := calendar.Later(span.From, whole(child.Due)); from.Before(span.To) && !isOwn {
			request.late = append(request.late, calendar.Pause{From: from, To: span.To})
		}
		bounds = append(bounds, child.Due)
	}
	if len(bounds) == 0 {
		return []Span{span}
	}

	if c.Awaited() == procedure.WaitsForChild {
		bounds = append(bounds, span.Visit.Due)
	}
	return split(span, append(bounds, r.arrivals()...))
}

// isProlonged reports whether the case's own unit has made a wait last longer than its time limit, by asking for an
// extra opinion. That is so if the span starts at or after the due date of the waiting state, and an opinion that an
// officer chose to request is still unanswered.
func (r *recorder) isProlonged(span *Span) bool {
	isPending := func(request *Request) bool {
		return request.isOpenIn(span) && slices.ContainsFunc(request.wanted, span.overlaps)
	}
	return !span.From.Before(whole(span.Visit.Due)) && slices.ContainsFunc(r.requests, isPending)
}

// ProlongsWait reports whether s is extra waiting time caused by the case's own unit, which asked another office for an
// opinion and gave it longer than the waiting state's time limit.
func (s *Span) ProlongsWait() bool {
	return s.Wait == string(procedure.WaitsForChild) && s.Unruled.Reason == Unassigned
}

// AwaitsLateOffice reports whether s lies in a working step but is attributed to another office, because an opinion
// that an officer requested from that office is overdue.
func (s *Span) AwaitsLateOffice() bool {
	return s.Wait == "" && (s.Unruled.Reason == Asked || s.Unruled.Reason == Outside)
}

// StepsRequestsIn returns the requests (child cases) through which another office was doing the case's current step
// during the span, oldest first. There can be several if one request replaced another.
func (a *Breakdown) StepsRequestsIn(span *Span) (requests []*Request) {
	for _, request := range a.Requests {
		if request.IsSteps && request.isAwaitedIn(span) {
			requests = append(requests, request)
		}
	}
	return requests
}

// arrivals returns the time at which each request (child case) recorded so far reached the office that was asked. A
// request arrives when its child case is opened. That can be some time after it was made, if another district had not
// yet agreed to answer.
func (r *recorder) arrivals() (all []time.Time) {
	for _, request := range r.requests {
		if child := request.child.History; child != nil {
			all = append(all, child.Case.Opened)
		}
	}
	return all
}

// hasArrived reports whether the request had reached the office that was asked by the start of the span. A request
// arrives when its child case is opened.
//
// The child's history may be unavailable. The request then counts as having arrived, unless the child belongs to
// another district whose cases are not in this store.
func (r *Request) hasArrived(span *Span) bool {
	if r.child.History == nil {
		return !r.child.IsElsewhere
	}
	return !whole(r.child.Case.Opened).After(span.From)
}

// attributeWait returns the cause of a span in which the case may have been waiting for requests (child cases) to other
// offices. If it was waiting for none, attributeWait returns its second argument.
//
// If an awaited request had reached its office, the reason is [Asked], and the request's own breakdown says who is
// responsible. If none had arrived yet, the reason is [Outside], and the office is treated as an outside body.
func (r *recorder) attributeWait(span *Span, otherwise Cause) Cause {
	outside := otherwise
	for _, request := range r.requests {
		if !request.isAwaitedIn(span) {
			continue
		}
		if request.hasArrived(span) {
			return Cause{Reason: Asked}
		}
		outside = Cause{Reason: Outside, Party: Party{Kind: OutsideParty, Agency: request.office}}
	}
	return outside
}

// addRequests links each request (child case) in a.Requests to the rows in which the case waited for it, and computes
// the request's own breakdown. It sets a.IsIncomplete if the journal of an awaited request could not be read.
func (a *Breakdown) addRequests() {
	// If this case is itself a request, its breakdown stops when its parent stopped waiting, which may be before its
	// history ends. Drop the requests that it made after that.
	a.Requests = slices.DeleteFunc(a.Requests, func(r *Request) bool { return r.From.After(a.until) })

	for _, request := range a.Requests {
		end := a.until
		for _, row := range a.Rows {
			if row.IsAsked() && slices.ContainsFunc(row.Spans, request.isAwaitedIn) {
				request.Wait = row
				request.waits = append(request.waits, row)
				end = row.Spans[len(row.Spans)-1].To
			}
		}

		child := request.child
		if child.History != nil {
			request.Breakdown = until(child.History, end)
		}
		// A request's delay is charged in this case only if the case waited for it. Otherwise the breakdown is complete
		// even if the request cannot be read.
		if request.Wait == nil {
			continue
		}

		request.Wait.Requests = append(request.Wait.Requests, request)
		// IsElsewhere means that the child belongs to another district, so its journal is not expected in this store.
		// Its absence does not make the breakdown incomplete.
		isUnread := child.History == nil && !child.IsElsewhere
		a.IsIncomplete = a.IsIncomplete || isUnread || (request.Breakdown != nil && request.Breakdown.IsIncomplete)
	}
}

// chargeToRequests sets Overrun and Charges for a row in which the case waited for requests (child cases). Requests run
// in parallel, so the row's overrun (time over budget) is the largest overrun of any one request. It cannot exceed the
// time spent waiting for that request. The overrun is then divided in proportion to the requests' own charges.
//
// For example, if two requests overrun by 30 and 10 hours, the wait has an overrun of 30 hours. The first request is
// charged 22.5 hours, and the second 7.5.
func (a *Breakdown) chargeToRequests(wait *Row) {
	var weights Charges
	for _, request := range wait.Requests {
		if request.Breakdown == nil {
			continue
		}

		wait.Overrun = max(wait.Overrun, min(request.Breakdown.Overrun(), wait.Used+request.waitedEarlier()))
		for _, charge := range request.charges(request.Breakdown) {
			charge.Party.Request = request.Number
			weights.Add(charge.Party, charge.Time)
		}
	}
	wait.Charges.divide(wait.Overrun, weights)
}

// ChargesElsewhere returns the part of r's overrun (time over budget) that arose in requests to other districts. It
// returns nil unless r is a wait for requests (child cases). Each charge names the office that was asked, as if it were
// an outside body. These charges are not part of the statistics of the case's own district.
func (r *Row) ChargesElsewhere() (offices Charges) {
	for _, request := range r.Requests {
		for _, charge := range r.Charges {
			if request.InOtherDistrict && charge.Party.Request == request.Number {
				offices.Add(Party{Kind: OutsideParty, Agency: request.officeTitle()}, charge.Time)
			}
		}
	}
	return offices
}

// officeTitle returns the display name of the office that was asked to answer the request. The name normally comes from
// the procedure. If an officer chose the office instead, the name has the form "unit (district)". r.Breakdown must not
// be nil.
func (r *Request) officeTitle() i18n.Text {
	if !r.IsAdvisory() {
		return r.office
	}
	return i18n.T("%s (%s)", r.child.UnitTitle(r.AskedUnit().Unit), r.child.DistrictTitle())
}

// waitedEarlier returns how long the parent case had already waited for request r before its last wait began. A parent
// can wait for one request several times. If only the last wait counted, a brief second wait would erase the delay
// caused during the first.
//
// The result excludes time already charged as an overrun of the earlier waits, so that no hour is charged twice. Their
// Overrun must therefore already be set.
func (r *Request) waitedEarlier() (sum time.Duration) {
	for _, wait := range r.waits[:len(r.waits)-1] {
		sum += wait.Used - wait.Overrun
	}
	return max(sum, 0)
}

// StepsAffectedByRequests returns the steps whose statistics depend on the journals of the case's requests (child
// cases). An audit that lacks those journals cannot check these steps, and skips them.
//
// The result includes each step in which the case waited for a request. It also includes any later step that gets
// whatever remains of the case's total time, because that remainder depends on the wait.
func (a *Breakdown) StepsAffectedByRequests() (steps []string) {
	awaitsRequest := func(span *Span) bool {
		isWait := span.Unruled.Reason == Asked || span.Unruled.Reason == Outside
		return isWait && slices.ContainsFunc(a.Requests, func(r *Request) bool { return r.isAwaitedIn(span) })
	}

	for _, row := range a.Rows {
		followsWait := len(steps) > 0
		if slices.ContainsFunc(row.Spans, awaitsRequest) || (followsWait && row.getsRest) {
			steps = append(steps, row.Step)
		}
	}
	return steps
}

// AskedUnit returns the unit to which the request was sent. r.Breakdown must not be nil.
func (r *Request) AskedUnit() Party {
	// r.Unit is empty if the child's own procedure chose the unit.
	unit := cmp.Or(r.Unit, r.child.Entries[0].Assignee.Unit)
	return Party{Kind: UnitParty, District: r.District, Unit: unit}
}

// IsConfidential reports whether the request's child case is confidential. r.Breakdown must not be nil.
func (r *Request) IsConfidential() bool { return r.child.Machine.Confidential }

// OwnCharge returns the overrun (time over budget) charged to the given party in the request's own child case, over
// that case's whole life. This can be more than the party is charged in the parent case, because the child may continue
// after the parent stops waiting.
//
// The party must come from r.Wait.Charges, and r.Breakdown must not be nil.
func (r *Request) OwnCharge(party Party) (sum time.Duration) {
	for _, charge := range r.charges(Of(r.child.History)) {
		charge.Party.Request = r.Number
		if charge.Party == party {
			sum += charge.Time
		}
	}
	return sum
}

// charges returns the overruns (time over budget) that request r passes on to its parent case, by party. The argument
// is the breakdown of the request's child case. Officers are merged into their units, because officers are held
// responsible in the child case itself.
//
// A request to another district passes on only its total, which is charged to the unit that was asked. This keeps that
// district's decisions on who caused a delay from changing this district's figures.
func (r *Request) charges(own *Breakdown) (all Charges) {
	if r.InOtherDistrict {
		all.Add(r.AskedUnit(), own.Overrun())
		return all
	}

	for _, row := range own.Rows {
		for _, charge := range row.Charges {
			all.Add(charge.Party.WithoutOfficer(), charge.Time)
		}
	}
	return all
}
