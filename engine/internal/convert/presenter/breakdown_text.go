package presenter

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// This file produces the explanatory texts of a time breakdown. The texts state the figures and the rule that was
// applied, so that a reader can check the arithmetic. The figures themselves are computed in package attribution.

func (d *District) hours(amount time.Duration) string {
	return calendar.DurationText(amount).In(d.Lang)
}

// stepTitle returns the title of the step in which a span was spent. A span can also lie outside any step, as when an
// application was received but not yet entered into the system. The title then describes that situation.
func (d *District) stepTitle(span *attribution.Span) string {
	switch {
	case span.Visit != nil && span.Visit.State != nil:
		state := span.Visit.State
		// Another office (state.At) normally does this step, but the request to that office was cancelled, and the
		// front desk now does the work. The state's title may say that the case waits for that office, so use the
		// description of the work (Duty) instead.
		if isRecalled := state.At != "" && span.Wait == ""; isRecalled {
			return cmp.Or(state.Duty.In(d.Lang), span.Step())
		}
		return cmp.Or(state.Title.In(d.Lang), span.Step())
	case span.Visit != nil: // a case without a procedure has only the names of its steps
		return span.Step()
	case span.Unruled.Reason == attribution.Backlog:
		return d.tr("On paper, before the procedure was adopted")
	case span.AwaitsVoid():
		return d.tr("Waiting for the void to be confirmed")
	case span.Correction == journal.Voided:
		return d.tr("Voided, and not yet entered again")
	case span.Correction == journal.Reopened:
		return d.tr("Ended by mistake, until reopened")
	}
	return d.tr("Received, but not yet entered") // the application or the requested documents were entered late
}

// waitTitle returns the label for a span in which the case was waiting and nobody was responsible. The label is
// "Suspended", "Waiting for the applicant" or the title of the step.
func (d *District) waitTitle(span *attribution.Span) string {
	switch procedure.WaitsFor(span.Wait) {
	case journal.WaitSuspended:
		return d.tr("of_case::Suspended")
	case procedure.WaitsForApplicant:
		return d.tr("timeline::Waiting for the applicant")
	}
	return d.stepTitle(span)
}

// rowTitle returns the heading of a row in the table that shows where a case's time went. A row for one step gets that
// step's title. Steps without a time limit of their own can share one row, because they share what remains of the
// case's total time. Their titles are then joined with semicolons.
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

// requestTitle returns a heading for a request, in the form "Request NUMBER: OFFICE". If the number is unknown, it
// returns only the office.
func (c *Case) requestTitle(request *attribution.Request) string {
	if request.Number == "" {
		return c.askedOffice(request)
	}
	return c.tr("Request %s: %s", request.Number, c.askedOffice(request))
}

// askedOffice returns the title of the unit that received a request. If the child case could not be read, it returns
// the title of the request instead.
func (c *Case) askedOffice(request *attribution.Request) string {
	if request.Breakdown == nil {
		return cmp.Or(c.childTitle(request.Name, request.Procedure), request.Name)
	}
	return c.party(request.AskedUnit(), request.From).Title
}

// spanText returns the label for a span, which says who had the case or what it was waiting for. party is the display
// name of whoever is responsible for the span.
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

// reasonText returns a phrase that explains why no individual officer is held responsible for a period of a case's
// time. An example is "the unit's officer was on leave".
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

// rowNote returns a note for one row of a case's time breakdown. The note explains how the row's overrun was calculated
// and shared out, so that a reader can check the figures. It is "" if the row has no overrun or needs no explanation.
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

	// If the case is late, but the limit that it missed was not running during this step, say so. Skip this when
	// showing a child case's breakdown within its parent's, because all of the child's overrun counts in the parent.
	if w.request == nil && w.shown.IsLate() && !w.shown.CountsTowardsLateness(row) {
		sentences = append(sentences,
			w.tr("This overrun does not count towards anyone's share of the delay, because the time limit that the case missed was not running during this step."))
	}
	return strings.Join(sentences, " ")
}

// howRequestsDivide explains the overrun of a period in which the case waited for other offices to answer its requests.
// It returns one sentence for each rule that a reader needs in order to check the figure. No explanation is needed, and
// the result is nil, if there was one request and the overrun is shorter than the wait.
func (w breakdownWriter) howRequestsDivide(wait *attribution.Row) (sentences []string) {
	if len(wait.Requests) > 1 {
		sentences = append(sentences,
			w.tr("The requests ran in parallel, so only the largest of their overruns counts. It is divided among them in proportion."))
	}
	if wait.Overrun == wait.Used {
		sentences = append(sentences, w.tr("The overrun is capped at the time that the case spent waiting for answers."))
	}
	if wait.Overrun > wait.Used {
		sentences = append(sentences, w.tr("The overrun includes time from an earlier wait for the same request."))
	}
	return sentences
}

// howPartiesDivide returns sentences that explain how the blame for a step's overrun was divided among the parties that
// had the case. There is one sentence for each rule that affected the division.
//
// The overrun is attributed to these periods in order, each taking at most its own length:
//
//   - periods when nobody was available, or for which a unit head has decided who, if anyone, is to blame
//   - prompt rework
//   - the time before the case was last forwarded or released within the step
//   - the remaining time in the step
func (w breakdownWriter) howPartiesDivide(row *attribution.Row) (sentences []string) {
	unusable, passed, kept := row.Weights()
	if len(unusable) > 0 && len(passed)+len(kept) > 0 {
		sentences = append(sentences, w.tr("The overrun is charged first to periods that a head has ruled on, or in which no officer was available."))
	}
	if len(row.Reworked) > 0 && row.Rework.Total() > timeIn(row, isOwnRepeat) {
		sentences = append(sentences,
			w.tr("Prompt rework took %s in this step. An officer is charged for it only if they caused it, by sending the case away with nothing new recorded.", w.hours(row.Rework.Total())))
	}

	rest := row.Overrun - unusable.Total() - row.Reworked.Total()
	if len(passed) > 0 && rest > 0 {
		sentences = append(sentences,
			w.tr("Those who held the case before it was last passed on (%s in total) are charged with the overrun ahead of those who held it afterwards.", w.hours(passed.Total())))
	}

	if len(kept) > 1 && rest > passed.Total() {
		weights := joinMapped(kept, "; ", func(weight attribution.Charge) string {
			return w.charge(weight).Party.Title + " " + w.hours(weight.Time)
		})
		sentences = append(sentences, w.tr("The overrun is divided among the units in proportion to how long each held the case: %s.", weights))
	}
	return sentences
}

// why returns a phrase, such as "answered later than allowed", that explains why a party is blamed for part of a case's
// delay.
//
// The given row describes the step that took too long. Its Step is "" for time outside any step, such as the time
// before an application was entered.
func (w breakdownWriter) why(row *attribution.Row, charge attribution.Charge) string {
	reworked := row.Reworked
	if w.hidesOfficers {
		reworked = reworked.WithoutOfficers()
	}

	rework := reworked.Of(charge.Party)
	switch rework {
	case 0:
		return w.whyOwn(row, charge)
	case charge.Time:
		return w.whyRework(row, charge.Party)
	}
	return w.tr("%s; another %s is %s", w.whyOwn(row, charge), w.hours(rework), w.whyRework(row, charge.Party))
}

// whyRework explains why payer is charged with rework in row.
func (w breakdownWriter) whyRework(row *attribution.Row, payer attribution.Party) string {
	switch {
	case payer.Kind == attribution.LoopParty:
		return w.tr("rework after the case was sent away and came back, which is held against no unit")
	case w.causedRework(row, payer):
		return w.tr("rework that they caused by sending the case away, with nothing new recorded")
	case payer.Kind == attribution.OfficerParty:
		held := timeIn(row, func(span *attribution.Span) bool { return span.Party == payer })
		return w.tr("their own repeat of the step after sending the case away (they held it for %s in all)", w.hours(held))
	}
	return w.tr("the unit's own repeat of the step")
}

// isOwnRepeat reports whether span is rework that the same officer caused, did and bears. It relieves nobody, so it is
// shown as that officer's ordinary time.
func isOwnRepeat(span *attribution.Span) bool {
	return span.Payer.Kind == attribution.OfficerParty && span.Payer == span.Party
}

func timeIn(row *attribution.Row, matches func(*attribution.Span) bool) (total time.Duration) {
	for _, span := range row.Spans {
		if matches(span) {
			total += span.Time
		}
	}
	return total
}

// causedRework reports whether payer bears somebody else's rework in row, for sending the case away.
func (w breakdownWriter) causedRework(row *attribution.Row, payer attribution.Party) bool {
	isCharged := func(charge attribution.Charge) bool { return w.visible(charge.Party) == payer }
	isCaused := func(span *attribution.Span) bool {
		isOwn := span.Party == payer || span.Party.WithoutOfficer() == payer
		return span.IsRework() && w.visible(span.Payer) == payer && !isOwn
	}
	return payer.Kind != attribution.LoopParty &&
		slices.ContainsFunc(row.Reworked, isCharged) && slices.ContainsFunc(row.Spans, isCaused)
}

// whyOwn explains the part of a charge that is not for rework.
func (w breakdownWriter) whyOwn(row *attribution.Row, charge attribution.Charge) string {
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
		return w.tr("the rest of the unit's overrun, after its officers were charged their parts: %s", w.whyUnit(row, party))
	}
	return w.whyUnit(row, party)
}

// whyRequest explains that a party delayed the case through a request, as in "through request NUMBER". The given row
// describes the time that the case spent waiting for its requests.
//
// The case may stop waiting before a request ends, so the party may have delayed the request by more than it delayed
// the case. The text then gives both delays, because reports show the request's delay.
func (w breakdownWriter) whyRequest(wait *attribution.Row, charge attribution.Charge) string {
	number := charge.Party.Request
	for _, request := range wait.Requests {
		if request.Number != number || !w.showsStepsOf(request) {
			continue
		}
		if own := request.OwnCharge(charge.Party); own > charge.Time {
			return w.tr("through request %s: this case counts %s of the %s charged in that request's own time breakdown", number, w.hours(charge.Time), w.hours(own))
		}
	}
	return w.tr("through request %s", number)
}

// whyOfficer explains why an officer is blamed for a step that exceeded its time budget.
//
// A case can change hands within a step, so the text has up to three parts:
//
//   - how long the officer held the case before the step's last handover;
//   - any other time for which the officer held it, if that alone exceeded the budget;
//   - how much of the overrun came after a return.
func (w breakdownWriter) whyOfficer(row *attribution.Row, officer attribution.Party) string {
	var held []string
	passed, kept := row.TimeOf(officer)
	if passed > 0 {
		held = append(held, w.tr("held the case for %s before it was passed on", w.hours(passed)))
	}
	if kept > row.Allowed {
		held = append(held, w.tr("held the case for %s, with a time budget of %s", w.hours(kept), w.hours(row.Allowed)))
	}
	if overrun, returned := attribution.OverrunAfterReturn(row.Spans, officer.Officer); overrun > 0 {
		held = append(held, w.tr("%s over the limit, after %s returned the case", w.hours(overrun), w.senderOf(returned)))
	}
	return strings.Join(held, "; ")
}

// senderOf returns the title of the unit or office that had the case before e.
func (c *Case) senderOf(e *history.Entry) string {
	sender := e.Before.Assignee
	if sender.Office.IsZero() {
		return c.UnitTitleAt(sender.Unit, e.At)
	}
	return c.officeLabel(sender.Office, e.Machine, c.History)
}

// whyUnit explains why the given party, normally a unit, is blamed for part of a step's overrun. It lists the causes,
// such as the time during which no officer held the case.
//
// Time for which nobody is blamed (excused time) is assigned to a special party. For that party, the text explains why
// the time was excused.
func (w breakdownWriter) whyUnit(row *attribution.Row, party attribution.Party) string {
	var held []*attribution.Span
	var reasons []string
	timeFor := map[string]time.Duration{}
	for _, span := range row.Spans {
		switch {
		case span.Party.WithoutOfficer() != party || span.Time == 0 || span.IsRework():
			// These spans explain none of the party's own overrun.
		case span.Reason == attribution.Held:
			// An officer had the case. Collect these spans to check below whether several visits to the step, or
			// several officers, added up to the overrun.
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

// visitsOf returns the state visits to which the spans belong, without repeats. The spans must be in time order.
func visitsOf(spans []*attribution.Span) []*attribution.StateVisit {
	return slices.Compact(mapSlice(spans, func(span *attribution.Span) *attribution.StateVisit { return span.Visit }))
}

// notes returns the sentences shown below the table of a time breakdown. They say, for example, which time limits were
// missed, and why the parties' shares do not add up to the delay.
func (w breakdownWriter) notes() (notes []string) {
	// This case may replace one that was voided. Mention any decisions by a unit head on who was to blame for delay in
	// the voided case. Skip this when showing a child case's breakdown within its parent's.
	if w.request == nil {
		notes = w.rulingsOfVoidedCase()
	}
	if w.shown.IsIncomplete {
		notes = append(notes, w.tr("A related case cannot be read now, so some overruns may be missing."))
	}
	if !w.shown.IsLate() {
		return append(notes, w.tr("The case is not late, so no delay is charged to anyone."))
	}

	if w.isVoidedInTime() {
		return append(notes, w.tr("The void was requested before the due date, so the case does not count as late."))
	}

	zone := w.Calendar().Zone()
	for _, limit := range w.shown.Missed {
		notes = append(notes, w.tr("The time limit ran out on %s, and the delay counts until %s.",
			view.FormatDue(limit.Due, zone), view.FormatTime(limit.Stopped, zone)))
	}

	var shared time.Duration
	for _, share := range w.shown.Shares {
		shared += share.Time
		// Delay that no step's overrun explains is charged to the procedure itself. That share can be zero, as when the
		// case is late only by an evening outside working hours, and then needs no note.
		if share.Party.Kind == attribution.ProcedureParty && share.Time > 0 {
			notes = append(notes,
				w.tr("%s of the delay is not due to any overrun: together, the steps were allowed more time than the case. This can happen if a step is extended, or if its limit is in days and so does not count the day on which the step begins.", w.hours(share.Time)))
		}
	}
	if shared > w.shown.Lateness {
		notes = append(notes,
			w.tr("The shares add up to %s. That is more than the delay, because time saved elsewhere made up for part of the overrun.",
				w.hours(shared)))
	}
	return notes
}
