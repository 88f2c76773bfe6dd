package presenter

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/attribution"
	"github.com/motcua/motcua/engine/journal"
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
func (d *District) stepTitle(span *attribution.Span) string {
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
	case span.Unruled.Reason == attribution.Backlog:
		return d.tr("On paper, before the procedure was adopted")
	case span.Correction == journal.Voided:
		return d.tr("Voided, and not yet entered again")
	case span.Correction == journal.Reopened:
		return d.tr("Until a mistake was put right")
	}
	return d.tr("Received, but not yet entered") // the application or the requested documents were entered late
}

// waitTitle says what a case waited for in a span that is nobody's.
func (d *District) waitTitle(span *attribution.Span) string {
	switch procedure.WaitsFor(span.Wait) {
	case journal.WaitSuspended:
		return d.tr("of_case::Suspended")
	case procedure.WaitsForApplicant:
		return d.tr("timeline::Waiting for the applicant")
	}
	return d.stepTitle(span)
}

// rowTitle names the steps of a row. There are several if they share the rest of the total.
func (w breakdownWriter) rowTitle(row *attribution.Row) string {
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
func (c *Case) requestTitle(request *attribution.Request) string {
	if request.Number == "" {
		return c.askedOffice(request)
	}
	return c.tr("Request %s: %s", request.Number, c.askedOffice(request))
}

// askedOffice returns the title of the unit that a request went to or, if that is not known, of the request.
func (c *Case) askedOffice(request *attribution.Request) string {
	if request.Breakdown == nil {
		return cmp.Or(c.childTitle(request.Name, request.Procedure), request.Name)
	}
	return c.party(request.AskedUnit(), request.From).Title
}

// spanText says whose time a span is, and why. party is the title of its party.
func (w breakdownWriter) spanText(span *attribution.Span, party string) string {
	switch span.Reason {
	case attribution.Waiting:
		return w.waitTitle(span)
	case attribution.Asked:
		if !span.Assignee.Office.IsZero() {
			return w.tr("At: %s", w.officeOfSpan(span))
		}
		return w.tr("Waiting for the answers to requests")
	case attribution.Held, attribution.Outside, attribution.Backlog:
		return party
	}
	return party + ": " + w.reasonText(span)
}

// reasonText says why a span belongs to a unit or is excused, although no officer answers for it.
func (d *District) reasonText(span *attribution.Span) string {
	switch span.Reason {
	case attribution.Ruled:
		return d.tr("by a head's ruling")
	case attribution.Unrecorded:
		return d.tr("not recorded in the system at the time")
	case attribution.Vacant:
		return d.tr("no officer was available")
	case attribution.Leave:
		return d.tr("the unit's officer was on leave")
	}
	if span.ProlongsWait() {
		return d.tr("the unit gave another office more time than the step allows")
	}
	return d.tr("no officer held the case")
}

// rowNote says what a reader needs to check a row, besides its figures.
func (w breakdownWriter) rowNote(row *attribution.Row) string {
	if row.Overrun == 0 {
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
			w.tr("This overrun does not count towards anyone's share of the delay, because the time limit that the case missed was not running during this step."))
	}
	return strings.Join(sentences, " ")
}

// howRequestsDivide names the rules that made the excess of a wait differ from that of a single request.
func (w breakdownWriter) howRequestsDivide(wait *attribution.Row) (sentences []string) {
	if len(wait.Requests) > 1 {
		sentences = append(sentences,
			w.tr("The requests ran in parallel, so only the largest of their overruns counts. It is divided among them in proportion."))
	}
	if wait.Overrun == wait.Used {
		sentences = append(sentences, w.tr("The overrun is capped at the time that the case waited."))
	}
	if wait.Overrun > wait.Used {
		sentences = append(sentences, w.tr("The overrun includes time from an earlier wait for the same request."))
	}
	return sentences
}

// howPartiesDivide names the rules by which the excess of a step was divided, if it had several parties.
func (w breakdownWriter) howPartiesDivide(row *attribution.Row) (sentences []string) {
	unusable, passed, kept := row.Weights()
	if len(unusable) > 0 && len(passed)+len(kept) > 0 {
		sentences = append(sentences, w.tr("The overrun is charged first to periods that a head has ruled on, or in which no officer was available."))
	}
	if len(passed) > 0 && row.Overrun > unusable.Total() {
		sentences = append(sentences,
			w.tr("The overrun is charged to the time before the case was last passed on (%s), and only then to later time.", w.hours(passed.Total())))
	}

	if len(kept) > 1 && row.Overrun > unusable.Total()+passed.Total() {
		weights := joinMapped(kept, "; ", func(weight attribution.Charge) string {
			return w.charge(weight).Party.Title + " " + w.hours(weight.Time)
		})
		sentences = append(sentences, w.tr("The overrun is divided among the units in proportion to how long each held the case: %s.", weights))
	}
	return sentences
}

// why explains why a party is charged in a row.
func (w breakdownWriter) why(row *attribution.Row, charge attribution.Charge) string {
	party := charge.Party
	switch {
	case party.Request != "":
		return w.whyRequest(row, charge)
	case row.Step == "" && party.Kind != attribution.ExcusedParty:
		return w.tr("the procedure allows no time for this period")
	case party.Kind == attribution.OfficerParty:
		return w.whyOfficer(row, party)
	case party.Kind == attribution.OutsideParty:
		return w.tr("answered later than allowed")
	}

	isOfItsOfficer := func(c attribution.Charge) bool { return c.Party != party && c.Party.WithoutOfficer() == party }
	if !w.hidesOfficers && slices.ContainsFunc(row.Charges, isOfItsOfficer) {
		return w.tr("the unit's part, after its officers' own charges: %s", w.whyUnit(row, party))
	}
	return w.whyUnit(row, party)
}

// whyRequest names the request through which a wait charges a party. If the request's own account has more, it gives
// both figures, because the reports add up that one.
func (w breakdownWriter) whyRequest(wait *attribution.Row, charge attribution.Charge) string {
	number := charge.Party.Request
	for _, request := range wait.Requests {
		if request.Number != number || !w.showsStepsOf(request) {
			continue
		}
		if own := request.OwnCharge(charge.Party); own > charge.Time {
			return w.tr("through request %s: %s of the %s charged in that request's own time breakdown", number, w.hours(charge.Time), w.hours(own))
		}
	}
	return w.tr("through request %s", number)
}

// whyOfficer says for which of their time an officer is charged.
func (w breakdownWriter) whyOfficer(row *attribution.Row, officer attribution.Party) string {
	var held []string
	passed, kept := row.TimeOf(officer)
	if passed > 0 {
		held = append(held, w.tr("held the case for %s before it was passed on", w.hours(passed)))
	}
	if kept > row.Allowed {
		held = append(held, w.tr("held the case for %s, with a time budget of %s", w.hours(kept), w.hours(row.Allowed)))
	}
	return strings.Join(held, "; ")
}

// whyUnit says what the time of a unit, or the excused time, consists of in a row.
func (w breakdownWriter) whyUnit(row *attribution.Row, party attribution.Party) string {
	var held []*attribution.Span
	var reasons []string
	timeFor := map[string]time.Duration{}
	for _, span := range row.Spans {
		switch {
		case span.Party.WithoutOfficer() != party || span.Time == 0:
			// The span is another party's, or has no working time and so explains no excess.
		case span.Reason == attribution.Held:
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
		parts = append(parts, w.tr("total of %d visits to this step", visits))
	}

	isOtherOfficer := func(span *attribution.Span) bool { return span.Party != held[0].Party }
	if !w.hidesOfficers && slices.ContainsFunc(held, isOtherOfficer) {
		parts = append(parts, w.tr("the case passed between the unit's officers"))
	}
	if len(parts) == 0 { // as when one officer held the case in one visit, or the officers are hidden
		return w.tr("the unit's part of the overrun, in proportion to how long it held the case")
	}
	return strings.Join(parts, "; ")
}

// visitsOf returns the distinct visits of some spans.
func visitsOf(spans []*attribution.Span) []*attribution.StateVisit {
	return slices.Compact(mapSlice(spans, func(span *attribution.Span) *attribution.StateVisit { return span.Visit }))
}

// notes returns the sentences that follow the rows.
func (w breakdownWriter) notes() (notes []string) {
	// A case that replaces a voided one may rest on rulings that its own journal does not show. For a request, they are
	// left to its own page.
	if w.request == nil {
		notes = w.rulingsOfVoidedCase()
	}
	if w.shown.IsIncomplete {
		notes = append(notes, w.tr("A related case cannot be read now, so some overruns may be missing."))
	}
	if !w.shown.IsLate() {
		return append(notes, w.tr("The case is not late, so no delay is charged to anyone."))
	}

	zone := w.Calendar().Zone()
	for _, limit := range w.shown.Missed {
		notes = append(notes, w.tr("The time limit ran out on %s, and the delay counts until %s.",
			view.FormatDue(limit.Due, zone), view.FormatTime(limit.Stopped, zone)))
	}

	var shared time.Duration
	for _, share := range w.shown.Shares {
		shared += share.Time
		// A case that is late by no working time, as on the evening of its due date, may give the procedure a share of
		// zero. There is then no unexplained time to report.
		if share.Party.Kind == attribution.ProcedureParty && share.Time > 0 {
			notes = append(notes,
				w.tr("%s of the delay is not due to any overrun: the steps' time limits, with any extensions, do not fit within the case's time limit.", w.hours(share.Time)))
		}
	}
	if shared > w.shown.Lateness {
		notes = append(notes,
			w.tr("The shares add up to %s. That is more than the delay, because time saved elsewhere made up for part of the overrun.",
				w.hours(shared)))
	}
	return notes
}
