package account

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
)

// Request is a child case, as a part of its parent's time.
type Request struct {
	*casefile.ChildRequest
	// Number is the child's case number, or "" if the child cannot be read.
	Number string
	// From is when it was made. To is when it ended, or zero while it is open.
	From, To time.Time
	// Wait is the last wait during which it was open, or nil if the case never waited for it.
	Wait *Row
	// Account is by the calendar of the child's district, and is measured until the end of Wait. It is nil if the
	// child cannot be read.
	Account *Account

	child history.Relative
	// office is the title of the role that was asked, or else the name of the request.
	office i18n.Text
}

// addRequest notes a request that an entry makes.
func (r *recorder) addRequest(e *history.Entry, made *casefile.ChildRequest) {
	request := &Request{ChildRequest: made, From: whole(e.At), office: officeOf(e, made)}
	request.child = r.history.Relatives[made.ID]
	request.Number = request.child.Number
	if child := r.history.Case.Child(made.ID); child != nil && !child.Open() {
		request.To = whole(child.EndedAt)
	}

	// A void ends the requests of a case, so its replacement does not wait for them.
	if r.history.Case.Voided {
		request.To = calendar.Sooner(request.To, whole(r.history.Case.Visit.Stopped))
	}
	r.requests = append(r.requests, request)
}

// officeOf returns the title of the role that a request asks, or else its name.
func officeOf(e *history.Entry, made *casefile.ChildRequest) i18n.Text {
	if state := e.Machine.State(e.To); state != nil {
		for _, declared := range state.Opens {
			if role := e.Machine.Role(declared.At); role != nil && declared.Name == made.Name {
				return role.Title
			}
		}
	}
	return i18n.Verbatim(made.Name)
}

// isOpenDuring reports whether the request was open for some of a span.
func (r *Request) isOpenDuring(span *Span) bool {
	return r.From.Before(span.To) && (r.To.IsZero() || r.To.After(span.From))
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
// none of those has reached an office whose journal is here, the wait is one for an outside body.
func (r *recorder) attributeWait(span *Span) Attribution {
	outside := Attribution{Reason: Asked}
	for _, request := range r.requests {
		if !request.isOpenDuring(span) {
			continue
		}
		if request.hasArrived(span) {
			return Attribution{Reason: Asked}
		}
		outside = Attribution{Reason: Outside, Party: Party{Kind: OutsideParty, Agency: request.office}}
	}
	return outside
}

// addRequests gives the requests their waits and their accounts, and notes whether a journal that matters is missing.
func (a *Account) addRequests() {
	// The account of a case that is itself a request may end before its history does, with its parent's wait. The
	// requests that it made later do not belong to the account.
	a.Requests = slices.DeleteFunc(a.Requests, func(r *Request) bool { return r.From.After(a.until) })

	for _, request := range a.Requests {
		end := a.until
		for _, row := range a.Rows {
			if row.IsAsked() && slices.ContainsFunc(row.Spans, request.isOpenDuring) {
				request.Wait = row
				end = row.Spans[len(row.Spans)-1].To
			}
		}

		child := request.child
		if child.History != nil {
			request.Account = until(child.History, end)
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
		a.IsIncomplete = a.IsIncomplete || isUnread || (request.Account != nil && request.Account.IsIncomplete)
	}
}

// chargeToRequests sets the excess of a wait for requests, and divides it. Requests run side by side, so the excess is
// the largest of theirs, up to the length of the wait, and five late opinions weigh no more than one.
func (a *Account) chargeToRequests(wait *Row) {
	var weights Charges
	for _, request := range wait.Requests {
		if request.Account == nil {
			continue
		}

		wait.Excess = max(wait.Excess, min(request.Account.Excess(), wait.Used))
		for _, charge := range request.charges(request.Account) {
			charge.Party.Request = request.Number
			weights.Add(charge.Party, charge.Time)
		}
	}
	wait.Charges.divide(wait.Excess, weights)
}

// StepsAffectedByRequests returns the steps whose rows depend on the journals of the requests: those in which the case
// waited for one, and any later one that gets the rest of the total, from which the excess of a wait is not taken off.
func (a *Account) StepsAffectedByRequests() (steps []string) {
	awaitsRequest := func(span *Span) bool {
		isWait := span.Unruled.Reason == Asked || span.Unruled.Reason == Outside
		return isWait && slices.ContainsFunc(a.Requests, func(r *Request) bool { return r.isOpenDuring(span) })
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
	unit := cmp.Or(r.Unit, r.child.Entries[0].Holder.Unit) // the request may have left the unit to the child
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
func (r *Request) charges(own *Account) (all Charges) {
	if r.InOtherDistrict {
		all.Add(r.AskedUnit(), own.Excess())
		return all
	}

	for _, row := range own.Rows {
		for _, charge := range row.Charges {
			all.Add(charge.Party.WithoutOfficer(), charge.Time)
		}
	}
	return all
}
