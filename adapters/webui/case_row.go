package webui

import (
	"cmp"
	"time"

	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// caseRow is a case in any list. Its columns are time, case, duty, holder and action.
type caseRow struct {
	Anchor   string
	Checkbox *rowCheckbox // nil if the case cannot be selected

	Left string // the time that is left, or by which a limit was missed
	Tone string // the class that colours Left, or ""
	Due  string // the applicant's due date

	URL, Number      string
	Applicant, Title string
	Phone, Dial      string // as it was entered, and the digits to call
	Excess           string // how much and whose, in a list by excess
	Shares           string // whose time it was, in a list of missed due dates or of cases that were overdue

	Duty     string
	StepLeft rowTag // the time that is left for the duty, if that ends before the applicant's due date
	Tags     []rowTag
	Draft    []documentLink // the files to read before signing
	Findings []view.Finding // those for which the case is listed
	Remark   string         // what happened last, or what else the user should know
	IsNew    bool           // somebody else has acted since the user last saw the list
	Delivery string         // how a decision is to reach the applicant
	Fee      string         // what it costs
	FeePaid  string
	Doubt    string
	Refusal  string // why an action on the case was refused

	Holder     string
	HolderNote string // the holder's unit, or how they came to hold the case

	Move, Second *moveButton // the usual move, and what else is often done
	ExtrasURL    string      // opens the optional inputs of Move
	Form         *moveForm   // is shown under the row, in place of its buttons
}

// rowTag is a short label beside the duty.
type rowTag struct{ Text, Tone string }

// rowCheckbox selects a case for a bulk action.
type rowCheckbox struct {
	Value     string // a selectedCase
	Offers    string // for the script: a JSON object of the case's actions, with the titles that its procedure gives them
	IsChecked bool
}

// urgencyTones maps an urgency to the class that colours it.
var urgencyTones = map[view.Urgency]string{view.Overdue: "danger", view.StepLate: "warning", view.DueToday: "warning"}

// newCaseRow returns the row of a case, without a check box or an action. Times follow the calendar of the case's
// own district.
func (req *request) newCaseRow(listed *view.ListedCase) caseRow {
	cal := cmp.Or(listed.Calendar, req.cal) // the engine's lists always set Calendar, so the fallback is a precaution
	standing := listed.Standing(cal, req.now)
	row := caseRow{
		Anchor:    listed.Number,
		Left:      standing.Headline.In(req.lang),
		Tone:      urgencyTones[standing.Urgency],
		Due:       standing.Due.In(req.lang),
		URL:       caseURL(listed.Number),
		Number:    shortNumber(listed.Number),
		Applicant: listed.Applicant,
		Title:     listed.Heading(),
		Duty:      cmp.Or(deref(listed.Duty), listed.StateTitle),
		Doubt:     listed.Doubt,
		Remark:    listed.Arrival,
	}
	row.Holder, row.HolderNote = req.describeRowHolder(&listed.Case)

	// A countdown above the applicant's due date is read as the time until that date. So a step's own countdown stands
	// with its duty, and the column of times gets the one that the case would have without it.
	if countsDownToStep(&listed.Case, req.now) {
		row.StepLeft = rowTag{row.Left, row.Tone}

		withoutStep := view.Case{EarliestDue: listed.ResultDue, ResultDue: listed.ResultDue}
		result := withoutStep.Standing(cal, req.now)
		row.Left = result.Headline.In(req.lang)
		row.Tone = urgencyTones[result.Urgency]
	}

	// Standing has no headline for a case that has ended, which would leave the column blank.
	if listed.Outcome != nil {
		row.Left = view.Capitalise(req.say("ended"))
	}
	// A settled case has no due date left to show once its timer has stopped.
	if listed.Settled != nil && listed.ResultDue == nil {
		row.Due = req.say("Settled on %s", cal.Zone().Format(*listed.Settled, "{date}"))
	}
	if deref(listed.Outcome) == string(procedure.Transferred) { // the applicant is still waiting, elsewhere
		row.Left = view.Capitalise(req.say("transferred"))
		row.Due = req.say("Transferred on %s", cal.Zone().Format(*listed.Ended, "{date}"))
	}
	// MissedOn is set only in a list of missed due dates. The case may since have ended, or got another due date.
	if listed.MissedOn != 0 {
		row.Due = req.say("Late: it was due on %s", cal.Zone().Format(cal.Midnight(listed.MissedOn), "{date}"))
	}

	if listed.Queue == view.QueueResults && listed.Settled != nil {
		req.describeHandOver(&row, &listed.Ending)
	}
	if listed.AskingOffice != "" { // the case is a request from that office
		row.Tags = append(row.Tags, rowTag{Text: req.say("Asked by %s", listed.AskingOffice)})
	}
	if listed.HasObjected { // the office that is asked objected in an earlier round, and that objection stands
		row.Tags = append(row.Tags, rowTag{req.say("Agreeing lifts the earlier objection"), "warning"})
	}
	// Return is set if the latest action sent the case back, and counts the returns between those two units.
	if returns := deref(listed.Latest.Handover).Return; returns > 0 {
		row.Tags = append(row.Tags, rowTag{req.say("Sent back %d {time|times}", returns), "warning"})
	}

	if req.isElsewhere(listed.District) { // a list can mix districts, and the user's own goes without saying
		row.Title += " (" + listed.DistrictTitle + ")"
	}
	return row
}

// countsDownToStep reports whether the headline of a case's standing is the time until a deadline that comes before the
// applicant's due date. That of a case which has ended, is suspended or has missed a limit is no countdown.
func countsDownToStep(c *view.Case, now time.Time) bool {
	deadline := c.Deadline(now)
	hasMissedLimit := c.AnyOverdue || deadline.Before(now)
	if c.Outcome != nil || c.Suspended || hasMissedLimit {
		return false
	}
	return deadline.Before(deref(c.ResultDue))
}

// describeRowHolder returns the two lines of the holder column.
func (req *request) describeRowHolder(c *view.Case) (name, note string) {
	holder := c.Holder
	if holder == nil { // as for a case that has ended
		return "", ""
	}

	unit := cmp.Or(holder.UnitTitle, holder.Unit)
	// An officer of another district may have the same id.
	isUser := deref(holder.Officer) == req.user.Officer && !req.isElsewhere(c.District)

	switch {
	case c.AtOffice() != nil:
		return holder.Office.Label, req.describeDesk(holder)
	case isUser && holder.Returned:
		return req.say("Me"), req.say("returned to me")
	case isUser:
		return req.say("Me"), ""
	case holder.Returned:
		return holder.OfficerLabel(), req.say("%s, returned to them", unit)
	case holder.OfficerLabel() != "":
		return holder.OfficerLabel(), unit
	case c.WaitsFor != nil: // it waits for somebody else
		return unit, ""
	}
	return unit, req.say("not claimed")
}
