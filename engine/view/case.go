package view

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Case is the summary of a case, as lists show it.
type Case struct {
	Number        string          `json:"number"` // the public case number
	ID            string          `json:"id"`
	Procedure     string          `json:"procedure"`
	Version       int             `json:"version"`
	Title         string          `json:"title"` // of the procedure
	District      string          `json:"district"`
	DistrictTitle string          `json:"district_title"`
	State         string          `json:"state"`
	StateTitle    string          `json:"state_title"`
	Outcome       *string         `json:"outcome"`
	Ended         *time.Time      `json:"ended"`
	Holder        *Holder         `json:"holder"`
	Duty          *string         `json:"duty"`
	Due           *time.Time      `json:"due"`           // the first date of any running limit: the one to work to
	DueOf         *string         `json:"due_of"`        // "visit", or the name of a clock
	DueIsTarget   bool            `json:"due_is_target"` // Due is the district's own target, which makes nobody overdue
	StepDue       *time.Time      `json:"step_due"`      // of this step alone
	StepTarget    *time.Time      `json:"step_target"`   // the district's own tighter date for this step
	Wait          *string         `json:"wait"`
	WaitsFor      *string         `json:"waits_for"`
	Overdue       bool            `json:"overdue"`
	Suspended     bool            `json:"suspended"`
	Seq           int64           `json:"seq"`
	At            time.Time       `json:"at"`
	Opened        time.Time       `json:"opened"`
	Received      *time.Time      `json:"received"` // when the first case in its Follows chain was received; null if no list says
	AgeDays       int             `json:"age_days"` // since Received
	Offset        calendar.Offset `json:"offset"`   // of local time
	Follows       *string         `json:"follows"`
	Parent        *string         `json:"parent"`
	Watched       *Watched        `json:"watched"` // null unless it is a dossier of an official system

	deadline string // see describeDeadline
}

// Holder is the unit, role and officer that hold a case. Officer is null until the case is
// claimed.
type Holder struct {
	Unit      string  `json:"unit"`
	UnitTitle string  `json:"unit_title,omitempty"`
	Role      string  `json:"role"`
	RoleTitle string  `json:"role_title,omitempty"`
	Officer   *string `json:"officer"`
	// OfficerName is omitted if the name is unknown.
	OfficerName string `json:"officer_name,omitempty"`
	// Vacant reports that nobody in the unit has the role. Back is when the officer returns
	// from leave, or null if they are not on leave.
	Vacant bool       `json:"vacant"`
	Back   *time.Time `json:"back"`
}

func newCase(c *engine.Case, lang i18n.Lang) Case {
	v := Case{
		Number: c.Number, ID: c.ID, Procedure: c.Procedure, Version: c.Version, Title: c.Title.In(lang),
		District: c.District, DistrictTitle: c.DistrictTitle.In(lang),
		State: c.State, StateTitle: c.StateTitle.In(lang), Outcome: orNull(c.Outcome), Ended: timeOrNull(c.Ended), Duty: orNull(c.Duty.In(lang)),
		Due: timeOrNull(c.Earliest), DueOf: orNull(c.EarliestOf), DueIsTarget: c.EarliestOwn,
		StepDue: timeOrNull(c.Due), StepTarget: timeOrNull(c.Target),
		Wait: orNull(c.Wait.In(lang)), WaitsFor: orNull(string(c.WaitsFor)),
		Overdue: c.Overdue, Suspended: c.Suspended, Seq: c.Seq, At: c.At, Opened: c.Opened, Received: timeOrNull(c.Received), AgeDays: c.Age,
		Offset: c.Offset, Follows: orNull(c.Follows), Parent: orNull(c.Parent.Case), Watched: newWatched(c), deadline: describeDeadline(c, lang),
	}
	if !c.Holder.IsZero() {
		v.Holder = &Holder{
			Unit: c.Holder.Unit, UnitTitle: c.UnitTitle.In(lang), Role: c.Holder.Role, RoleTitle: c.RoleTitle.In(lang),
			Officer: orNull(c.Holder.Officer), OfficerName: c.OfficerName,
			Vacant: c.Vacant, Back: timeOrNull(c.OfficerBackAt),
		}
	}
	return v
}

func (c *Case) holderCell() string {
	if c.Holder == nil {
		return "-"
	}
	return c.Holder.label()
}

// label returns the officer with their unit, or the unit alone.
func (h *Holder) label() string {
	return holderLabel(cmp.Or(h.UnitTitle, h.Unit), h.officerLabel())
}

// officerLabel returns the officer's name, their id if the name is unknown, or "".
func (h *Holder) officerLabel() string { return cmp.Or(h.OfficerName, deref(h.Officer)) }

// absenceNote returns a suffix if the role is vacant or the officer is on leave.
func (c *Case) absenceNote(p *Printer) string {
	switch {
	case c.Holder == nil:
	case c.Holder.Vacant:
		return p.Say(" — KHUYẾT: chưa ai có vai trò này", " — VACANT: nobody has this role")
	case c.Holder.Back != nil:
		return p.Say(" — đang nghỉ, trở lại ", " — away, back ") + formatTime(*c.Holder.Back, c.Offset)
	}
	return ""
}

// describeDeadline formats the earliest running date, or returns "". It names the limit unless
// that is the visit's. A district's own tighter date is followed by the date from which the
// office counts as late.
func describeDeadline(c *engine.Case, lang i18n.Lang) string {
	if c.Earliest.IsZero() {
		return ""
	}
	p := Printer{Lang: lang}
	date := func(at time.Time, of string, notes ...string) string {
		if i := slices.IndexFunc(c.Clocks, func(k engine.Clock) bool { return k.Name == of }); i >= 0 {
			notes = append(notes, cmp.Or(c.Clocks[i].Title.In(lang), of))
		}
		return formatDue(at, c.Offset) + inParentheses(notes, ", ")
	}
	if !c.EarliestOwn {
		return date(c.Earliest, c.EarliestOf)
	}
	return date(c.Earliest, c.EarliestOf, p.Say("địa phương", "district")) + ", " + date(c.Limit, c.LimitOf)
}

// dueCell returns the deadline of c for a table, or the reason why it has none.
func (p *Printer) dueCell(c *Case) string {
	late := textIf(c.Overdue, p.Say(" QUÁ HẠN", " OVERDUE"))
	switch {
	case c.Outcome != nil:
		return "-"
	case c.Suspended:
		return p.Say("tạm đình chỉ", "suspended") + late
	case c.deadline != "":
		return c.deadline + late
	case c.Watched != nil:
		return deref(c.Wait)
	}
	return p.Say("không quy định thời hạn", "no due date") + late
}

// summaryRows returns the rows for the holder, the duty and the deadline, or for the outcome.
func (c *Case) summaryRows(p *Printer) (rows [][]string) {
	row := func(vi, en, text string) { rows = append(rows, []string{p.Say(vi, en) + ":", text}) }
	if c.Outcome != nil {
		row("Kết thúc", "Ended", c.StateTitle+" ("+p.keyword(deref(c.Outcome))+"), "+formatTime(*c.Ended, c.Offset))
		return rows
	}
	if c.StateTitle != deref(c.Duty) {
		row("Bước", "Step", c.StateTitle)
	}
	if c.Watched != nil {
		row("Người xử lý", "Holder", c.holderCell())
	} else {
		holder := c.Holder.UnitTitle + " (" + c.Holder.RoleTitle + ")"
		if c.Holder.Officer == nil {
			holder += p.Say(", chưa phân công", ", not claimed")
		} else {
			holder = c.Holder.officerLabel() + ", " + holder
		}
		row("Người xử lý", "Holder", holder+c.absenceNote(p))
		row("Việc", "Duty", deref(c.Duty))
	}
	row("Hạn", "Due", cmp.Or(c.deadline, deref(c.Wait))+textIf(c.Overdue, p.Say(" — QUÁ HẠN", " — OVERDUE")))
	return rows
}

// holderLabel returns "officer (unit)", or whichever of the two is known.
func holderLabel(unit, officer string) string {
	if officer == "" || unit == "" {
		return unit + officer
	}
	return officer + " (" + unit + ")"
}
