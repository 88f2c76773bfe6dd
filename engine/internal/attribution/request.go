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

// Request is a child case, as a part of its parent's time.
type Request struct {
	*journal.ChildRequest
	// Number is the child's case number, or "" if the child cannot be read.
	Number string
	// From is when it was made. To is when it ended, or zero while it is open.
	From, To time.Time
	// Wait is the last wait during which it was open, or nil if the case never waited for it.
	Wait *Row
	// Breakdown is by the calendar of the child's district, and is measured until the end of Wait. It is nil if the
	// child cannot be read.
	Breakdown *Breakdown

	child history.Relative
	// office is the title of the office that was asked, or else the name of the request.
	office i18n.Text
	// visit is the visit in which steps were requested, or an officer chose the office. It is nil for other requests.
	visit *StateVisit
	// wanted are the periods in which the case wanted the answer of a chosen office. late are those past the date that
	// the office had then, so that an extension does not give the asker the time for which it was already late.
	wanted, late []calendar.Pause
	// waits are all those during which it was open, in order. The last is Wait.
	waits []*Row
}

// addRequest notes a request that an entry makes.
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

	// A void ends the requests of a case, so its replacement does not wait for them.
	if r.history.Case.Voided {
		request.To = calendar.Earliest(request.To, whole(r.history.Case.StepTimer.Stopped))
	}
	r.requests = append(r.requests, request)
}

// isAwaitedIn reports whether the request was open for some of a span, and is what the case can have waited for then.
// A case at another office waits only for the steps of that visit, although opinions may be open too. It waits for a
// chosen office only after its date, in the visit that asked or in a wait for requests.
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

// byChosenOffices notes which chosen offices owe an answer during a span, and splits the span wherever they can change
// whose time it is. c is the case as it stood then.
func (r *recorder) byChosenOffices(span Span, c *casefile.Case) []Span {
	var bounds []time.Time
	for _, request := range r.requests {
		if !request.IsBinding {
			continue
		}
		child := c.Child(request.ID) // a past state of the case has only those that owe an answer
		if child == nil || !child.Open() || !c.IsCurrent(child) {
			continue
		}

		request.wanted = append(request.wanted, calendar.Pause{From: span.From, To: span.To})
		// A unit cannot wait for itself, or its officers could shed their lateness by asking it. The same goes for
		// an answer that the desk records, wherever the case has gone since.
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

// isProlonged reports whether a chosen office keeps a wait for requests open in a span beyond the state's own limit.
func (r *recorder) isProlonged(span *Span) bool {
	isPending := func(request *Request) bool {
		return request.isOpenIn(span) && slices.ContainsFunc(request.wanted, span.overlaps)
	}
	return !span.From.Before(whole(span.Visit.Due)) && slices.ContainsFunc(r.requests, isPending)
}

// ProlongsWait reports whether the span is the holding unit's because that gave an office more time than the wait has.
func (s *Span) ProlongsWait() bool {
	return s.Wait == string(procedure.WaitsForChild) && s.Unruled.Reason == Unassigned
}

// AwaitsLateOffice reports whether the span is in a working step, but belongs to a chosen office that is past its date.
func (s *Span) AwaitsLateOffice() bool {
	return s.Wait == "" && (s.Unruled.Reason == Asked || s.Unruled.Reason == Outside)
}

// StepsRequestsIn returns the requests in which another office did the case's steps during a span, the earliest first.
// There are several if one has replaced another.
func (a *Breakdown) StepsRequestsIn(span *Span) (requests []*Request) {
	for _, request := range a.Requests {
		if request.IsSteps && request.isAwaitedIn(span) {
			requests = append(requests, request)
		}
	}
	return requests
}

// arrivals returns when the requests so far reached their offices. That is later than they were made if another
// district had not yet agreed to answer.
func (r *recorder) arrivals() (all []time.Time) {
	for _, request := range r.requests {
		if child := request.child.History; child != nil {
			all = append(all, child.Case.Opened)
		}
	}
	return all
}

// hasArrived reports whether the request had reached its office at the start of a span. One whose journal is here but
// cannot be read is taken to have.
func (r *Request) hasArrived(span *Span) bool {
	if r.child.History == nil {
		return !r.child.IsElsewhere
	}
	return !whole(r.child.Case.Opened).After(span.From)
}

// attributeWait returns the reason and the party of a span in which the case waited for requests. If some are open but
// none of those has reached an office whose journal is here, the wait is one for an outside body. If none is open,
// it returns otherwise.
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

// addRequests gives the requests their waits and their accounts, and notes whether a journal that matters is missing.
func (a *Breakdown) addRequests() {
	// The account of a case that is itself a request may end before its history does, with its parent's wait. The
	// requests that it made later do not belong to the account.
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
		// Only a wait for requests takes excess from a request. So a request that is in no such wait leaves the
		// account complete, even if it cannot be read.
		if request.Wait == nil {
			continue
		}

		request.Wait.Requests = append(request.Wait.Requests, request)
		// A child that is elsewhere belongs to another district, and its journal is not expected here. Like an outside
		// body, it passes on no excess.
		isUnread := child.History == nil && !child.IsElsewhere
		a.IsIncomplete = a.IsIncomplete || isUnread || (request.Breakdown != nil && request.Breakdown.IsIncomplete)
	}
}

// chargeToRequests sets the excess of a wait for requests, and divides it. Requests run side by side, so the excess is
// the largest of theirs, up to the time waited for it, and five late opinions weigh no more than one.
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

// ChargesElsewhere returns the charges of a wait that came through requests in other districts, each under the office
// that was asked, as if that were an outside body. They count in no sum of the case's own district.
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

// officeTitle names the office of a request that has an Account. The procedure has no title for an office that an
// officer chose to ask, so that office is named by its unit and district, as in "Fire police (Department)".
func (r *Request) officeTitle() i18n.Text {
	if !r.IsAdvisory() {
		return r.office
	}
	return i18n.T("%s (%s)", r.child.UnitTitle(r.AskedUnit().Unit), r.child.DistrictTitle())
}

// waitedEarlier returns the time of the request's waits before its last, which must have been charged. Without that
// time, a brief second wait would erase the delay of the first. What is already the excess of other requests is left
// out, so that no hour is charged twice.
func (r *Request) waitedEarlier() (sum time.Duration) {
	for _, wait := range r.waits[:len(r.waits)-1] {
		sum += wait.Used - wait.Overrun
	}
	return max(sum, 0)
}

// StepsAffectedByRequests returns the steps whose rows depend on the journals of the requests: those in which the case
// waited for one, and any later one that gets the rest of the total, from which the excess of a wait is not taken off.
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

// AskedUnit returns the unit that the request went to. The request must have an Account.
func (r *Request) AskedUnit() Party {
	unit := cmp.Or(r.Unit, r.child.Entries[0].Assignee.Unit) // the request may have left the unit to the child
	return Party{Kind: UnitParty, District: r.District, Unit: unit}
}

// IsConfidential reports whether the child is a confidential case. The request must have an Account.
func (r *Request) IsConfidential() bool { return r.child.Machine.Confidential }

// OwnCharge returns what the request's own account, which goes on after the wait, has for a party that the wait charges
// through it. The request must have an Account.
func (r *Request) OwnCharge(party Party) (sum time.Duration) {
	for _, charge := range r.charges(Of(r.child.History)) {
		charge.Party.Request = r.Number
		if charge.Party == party {
			sum += charge.Time
		}
	}
	return sum
}

// charges returns what an account of the request passes on to its parent. Its officers answer in the request itself, so
// they are merged into their units. Another district passes on only its total, so that its rulings change no figure of
// this one.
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
