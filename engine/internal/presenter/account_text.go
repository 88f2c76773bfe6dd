package presenter

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/account"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// This file has the words of an account. They state its figures and the rule that was applied, so that a reader can
// check the arithmetic, but they work out no charge themselves.

func (d *District) hours(amount time.Duration) string {
	return calendar.DurationText(amount).In(d.Lang)
}

// stepTitle names the step of a span. A span without a visit is a gap, in which the journal showed no holder and which
// was recorded in hindsight. It is named by its cause.
func (d *District) stepTitle(span *account.Span) string {
	switch {
	case span.Visit != nil && span.Visit.State != nil:
		state := span.Visit.State
		// After a recall the time is the desk's, whereas the state's title may say that the case waits for the office.
		if isRecalled := state.At != "" && span.Wait == ""; isRecalled {
			return cmp.Or(state.Duty.In(d.Lang), span.Step())
		}
		return cmp.Or(state.Title.In(d.Lang), span.Step())
	case span.Visit != nil: // a case that was observed without a procedure has only the names of its steps
		return span.Step()
	case span.Unruled.Reason == account.Backlog:
		return d.say("On paper, before the procedure was adopted")
	case span.Correction == casefile.Voided:
		return d.say("Voided, and not yet entered again")
	case span.Correction == casefile.Reopened:
		return d.say("Until a mistake was put right")
	}
	return d.say("Received, but not yet entered") // the application or the requested documents were entered late
}

// waitTitle says what a case waited for in a span that is nobody's.
func (d *District) waitTitle(span *account.Span) string {
	switch procedure.WaitsFor(span.Wait) {
	case casefile.WaitSuspended:
		return d.say("of_case::Suspended")
	case procedure.WaitsForApplicant:
		return d.say("timeline::Waiting for the applicant")
	}
	return d.stepTitle(span)
}

// rowTitle names the steps of a row. There are several if they share the rest of the total.
func (w accountWriter) rowTitle(row *account.Row) string {
	var titles []string
	seen := map[string]bool{}
	for _, span := range row.Spans {
		if !seen[span.Step()] {
			seen[span.Step()] = true
			titles = append(titles, w.stepTitle(span))
		}
	}
	return strings.Join(titles, "; ")
}

// requestTitle returns the number of a request, with the office that was asked.
func (c *Case) requestTitle(request *account.Request) string {
	if request.Number == "" {
		return c.askedOffice(request)
	}
	return c.say("Request %s: %s", request.Number, c.askedOffice(request))
}

// askedOffice returns the title of the unit that a request went to or, if that is not known, of the request.
func (c *Case) askedOffice(request *account.Request) string {
	if request.Account == nil {
		return cmp.Or(c.childTitle(request.Name, request.Procedure), request.Name)
	}
	return c.party(request.AskedUnit(), request.From).Title
}

// spanText says whose time a span is, and why. party is the title of its party.
func (w accountWriter) spanText(span *account.Span, party string) string {
	switch span.Reason {
	case account.Waiting:
		return w.waitTitle(span)
	case account.Asked:
		if !span.Holder.Office.IsZero() {
			return w.say("At: %s", w.officeOfSpan(span))
		}
		return w.say("Waiting for the answers to requests")
	case account.Held, account.Outside, account.Backlog:
		return party
	}
	return party + ": " + w.reasonText(span)
}

// reasonText says why a span belongs to a unit or is excused, although no officer answers for it.
func (d *District) reasonText(span *account.Span) string {
	switch span.Reason {
	case account.Ruled:
		return d.say("by a head's ruling")
	case account.Unrecorded:
		return d.say("not on record at the time")
	case account.Vacant:
		return d.say("nobody was there to do the work")
	case account.Leave:
		return d.say("its officer was on leave")
	}
	if span.ProlongsWait() {
		return d.say("it gave another office more time than the step allows")
	}
	return d.say("no officer held the case")
}

// rowNote says what a reader needs to check a row, besides its figures.
func (w accountWriter) rowNote(row *account.Row) string {
	if row.Excess == 0 {
		return ""
	}

	var sentences []string
	if row.IsAsked() {
		sentences = w.howRequestsDivide(row)
	} else {
		sentences = w.howPartiesDivide(row)
	}

	// A request passes all its excess on to the wait for it, whichever of its own limits it has missed.
	if w.request == nil && w.shown.IsLate() && !w.shown.CountsTowardsLateness(row) {
		sentences = append(sentences,
			w.say("The missed time limit was not running, so this excess is in no share of this case's delay."))
	}
	return strings.Join(sentences, " ")
}

// howRequestsDivide names the rules that made the excess of a wait differ from that of a single request.
func (w accountWriter) howRequestsDivide(wait *account.Row) (sentences []string) {
	if len(wait.Requests) > 1 {
		sentences = append(sentences,
			w.say("The requests ran side by side, so the excess is the largest of theirs, divided in proportion."))
	}
	if wait.Excess == wait.Used {
		sentences = append(sentences, w.say("The excess is at most the time waited."))
	}
	if wait.Excess > wait.Used {
		sentences = append(sentences, w.say("The excess includes time from an earlier wait for the same request."))
	}
	return sentences
}

// howPartiesDivide names the rules by which the excess of a step was divided, if it had several parties.
func (w accountWriter) howPartiesDivide(row *account.Row) (sentences []string) {
	unusable, passed, kept := row.Weights()
	if len(unusable) > 0 && len(passed)+len(kept) > 0 {
		sentences = append(sentences, w.say("Time under a ruling, or with nobody to do the work, takes the excess first."))
	}
	if len(passed) > 0 && row.Excess > unusable.Total() {
		sentences = append(sentences,
			w.say("The time before the case was last passed on (%s) takes the excess before later time does.", w.hours(passed.Total())))
	}

	if len(kept) > 1 && row.Excess > unusable.Total()+passed.Total() {
		weights := joinMapped(kept, "; ", func(weight account.Charge) string {
			return w.charge(weight).Party.Title + " " + w.hours(weight.Time)
		})
		sentences = append(sentences, w.say("The units divide the excess in proportion to their time: %s.", weights))
	}
	return sentences
}

// why explains why a party is charged in a row.
func (w accountWriter) why(row *account.Row, charge account.Charge) string {
	party := charge.Party
	switch {
	case party.Request != "":
		return w.whyRequest(row, charge)
	case row.Step == "" && party.Kind != account.ExcusedParty:
		return w.say("no time is allowed for this")
	case party.Kind == account.OfficerParty:
		return w.whyOfficer(row, party)
	case party.Kind == account.OutsideParty:
		return w.say("answered later than allowed")
	}

	isOfItsOfficer := func(c account.Charge) bool { return c.Party != party && c.Party.WithoutOfficer() == party }
	if !w.hidesOfficers && slices.ContainsFunc(row.Charges, isOfItsOfficer) {
		return w.say("what remains after its officers' parts: %s", w.whyUnit(row, party))
	}
	return w.whyUnit(row, party)
}

// whyRequest names the request through which a wait charges a party. If the request's own account has more, it gives
// both figures, because the reports add up that one.
func (w accountWriter) whyRequest(wait *account.Row, charge account.Charge) string {
	number := charge.Party.Request
	for _, request := range wait.Requests {
		if request.Number != number || !w.showsStepsOf(request) {
			continue
		}
		if own := request.OwnCharge(charge.Party); own > charge.Time {
			return w.say("through request %s: %s of the %s in its own account", number, w.hours(charge.Time), w.hours(own))
		}
	}
	return w.say("through request %s", number)
}

// whyOfficer says for which of their time an officer is charged.
func (w accountWriter) whyOfficer(row *account.Row, officer account.Party) string {
	var held []string
	passed, kept := row.TimeOf(officer)
	if passed > 0 {
		held = append(held, w.say("held it for %s before it was passed on", w.hours(passed)))
	}
	if kept > row.Allowed {
		held = append(held, w.say("held it for %s, against the %s allowed", w.hours(kept), w.hours(row.Allowed)))
	}
	return strings.Join(held, "; ")
}

// whyUnit says what the time of a unit, or the excused time, consists of in a row.
func (w accountWriter) whyUnit(row *account.Row, party account.Party) string {
	var held []*account.Span
	var reasons []string
	timeFor := map[string]time.Duration{}
	for _, span := range row.Spans {
		switch {
		case span.Party.WithoutOfficer() != party || span.Time == 0:
			// The span is another party's, or has no working time and so explains no excess.
		case span.Reason == account.Held:
			// An officer's time has no reason to give. What can explain the unit's part is that several visits or
			// officers added up, which is checked below.
			held = append(held, span)
		default:
			reason := w.reasonText(span)
			if timeFor[reason] == 0 {
				reasons = append(reasons, reason)
			}
			timeFor[reason] += span.Time
		}
	}

	parts := mapSlice(reasons, func(reason string) string { return reason + " (" + w.hours(timeFor[reason]) + ")" })
	if visits := len(visitsOf(held)); visits > 1 {
		parts = append(parts, w.say("%d visits add up", visits))
	}

	isOtherOfficer := func(span *account.Span) bool { return span.Party != held[0].Party }
	if !w.hidesOfficers && slices.ContainsFunc(held, isOtherOfficer) {
		parts = append(parts, w.say("the case passed between its officers"))
	}
	if len(parts) == 0 { // as when one officer held the case in one visit, or the officers are hidden
		return w.say("its part of the excess, by the time that it had the case")
	}
	return strings.Join(parts, "; ")
}

// visitsOf returns the distinct visits of some spans.
func visitsOf(spans []*account.Span) []*account.Visit {
	return slices.Compact(mapSlice(spans, func(span *account.Span) *account.Visit { return span.Visit }))
}

// notes returns the sentences that follow the rows.
func (w accountWriter) notes() (notes []string) {
	// A case that replaces a voided one may rest on rulings that its own journal does not show. For a request, they are
	// left to its own page.
	if w.request == nil {
		notes = w.rulingsOfVoidedCase()
	}
	if w.shown.IsIncomplete {
		notes = append(notes, w.say("A related case cannot be read now, so some excess may be missing."))
	}
	if !w.shown.IsLate() {
		return append(notes, w.say("The case is not late, so nobody has a share."))
	}

	zone := w.Calendar().Zone()
	for _, limit := range w.shown.Missed {
		notes = append(notes, w.say("The time limit ran out on %s, and the delay counts until %s.",
			view.FormatDue(limit.Due, zone), view.FormatTime(limit.Stopped, zone)))
	}

	var shared time.Duration
	for _, share := range w.shown.Shares {
		shared += share.Time
		// A case that is late by no working time, as on the evening of its due date, may give the procedure a share of
		// zero. There is then no unexplained time to report.
		if share.Party.Kind == account.ProcedureParty && share.Time > 0 {
			notes = append(notes,
				w.say("No excess explains %s of it: the limits of the steps, with any extensions, do not fit the total.", w.hours(share.Time)))
		}
	}
	if shared > w.shown.Lateness {
		notes = append(notes,
			w.say("The shares add up to %s. That is more than the delay, because some of the excess was made up for.",
				w.hours(shared)))
	}
	return notes
}
