package presenter

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// ExternalCase is a case of an official system. Only that system changes it; the engine knows it
// from the lists that people export. It has no journal.
type ExternalCase struct {
	*District
	// System is the system of record, and DailyReport is what all its lists show.
	System      string
	DailyReport *externallist.DailyReport
	// Seen is the case's line in each list, the earliest first. It is never empty.
	Seen []externallist.Snapshot
	// Signs are the warning signs to check while the case is open.
	Signs []externallist.Sign
	// Staff finds the officers whom the lists name.
	Staff *Staff
	// Reminder is the latest reminder of the case, or nil.
	Reminder *register.Reminder
}

// Last returns the case's line in the latest list that has it.
func (d *ExternalCase) Last() *externallist.Snapshot { return &d.Seen[len(d.Seen)-1] }

// Code returns the case's code in its system.
func (d *ExternalCase) Code() string { return d.Last().Code }

// Summary describes the external case as a case whose id is its code. It leaves out the applicant.
func (d *ExternalCase) Summary() view.Case {
	last := d.Last()
	m := d.DailyReport
	cal := d.Calendar()
	doc := view.Case{
		Number: last.Code, ID: last.Code, District: d.Register.District, DistrictTitle: d.Title(), Title: last.Procedure, StateTitle: last.Status,
		Opened: cal.Midnight(d.Seen[0].Day), At: externallist.ListTime(cal, last.Day), Zone: cal.Zone(),
		Offset:   cal.Zone().OffsetAt(cal.Midnight(d.Seen[0].Day)),
		External: &view.ExternalCase{System: d.System, Code: last.Code, Listed: last.Day},
	}
	if t := cmp.Or(last.Received, last.Filed); !t.IsZero() {
		doc.Opened, doc.Received = t.Time(cal), new(t.Time(cal))
	}
	doubts := m.DoubtsAbout(last.Code)
	for _, x := range doubts {
		doc.External.Doubts = append(doc.External.Doubts, x.Message.In(d.Lang))
	}
	until := m.Today()
	switch {
	case last.Condition == externallist.Settled:
		doc.Outcome, until = new(view.OutcomeEnded), last.Day
		if !last.Ended.IsZero() {
			until = last.Ended.Date
		}
		if why := d.WhyUncounted(); why != "" {
			doc.External.Doubts = append(doc.External.Doubts, view.Capitalise(why)+".")
		}
	case last.Day != m.Days[len(m.Days)-1]:
		doc.Outcome, until = new(view.OutcomeUnlisted), last.Day
	}
	doc.AgeDays = max(0, int(until-cal.DateOf(doc.Opened)))
	if doc.Outcome != nil {
		doc.Ended = new(doc.At)
		return doc
	}
	if last.Unit != "" || last.Officer != "" {
		unit := d.unitID(last.Unit)
		doc.Holder = &view.Holder{Unit: unit, UnitTitle: d.UnitTitle(unit), Officer: orNull(last.Officer)}
	}
	if d.IsReminded() {
		doc.Prompts = []view.Prompt{d.prompt(&casefile.Prompt{Seq: d.Reminder.Position, At: d.Reminder.At, Kind: casefile.Reminded, By: d.Reminder.Leader})}
	}
	switch {
	case last.Condition != externallist.InProgress:
		doc.Wait = orNull(last.Status)
		doc.Suspended = last.Condition == externallist.Suspended
		if last.Condition.IsWaiting() {
			doc.WaitsFor = new(string(procedure.WaitsForApplicant))
		}
	case last.Due.IsZero():
		doc.Wait = new(d.say("the list gives no due date"))
	case len(doubts) > 0:
		doc.Wait = new(d.say("the list is in doubt"))
	default:
		due := last.Due.Deadline(cal)
		doc.Due, doc.BindingDue, doc.StepDue = new(due), new(due), new(due)
		doc.ResultDue = new(due)
		doc.DueText = d.FormatDue(due)
		if i, ok := slices.BinarySearchFunc(m.Overdue, doc.ID, func(o externallist.Owed, code string) int { return cmp.Compare(o.Code, code) }); ok {
			doc.Overdue = true
			doc.ResultOverdue = true
			doc.External.Origin = view.NewDailyReport(m).Origin(m.Overdue[i]).In(d.Lang)
		}
	}
	return doc
}

// unitID returns the id of the unit that a list names, or the name itself if the district has no such unit.
func (d *ExternalCase) unitID(name string) string {
	if ids := d.Staff.Units(name); ids != nil {
		return ids[0]
	}
	return name
}

// Settlement returns how the case was settled, as [finding.RowOf] does for an own case.
func (d *ExternalCase) Settlement() finding.Settlement {
	r, _ := externallist.ResultOf(d.Seen)
	if !r.IsCounted {
		return finding.Settlement{}
	}
	return finding.Settlement{At: r.At.Time(d.Calendar()), IsLate: r.IsLate, Month: string(view.MonthOf(r.At.Date)), Unit: d.unitID(r.Unit)}
}

// WhyUncounted says which impossible date keeps an ended case out of the results, or returns "".
func (d *ExternalCase) WhyUncounted() string {
	switch r, hasEnded := externallist.ResultOf(d.Seen); {
	case hasEnded && r.Due.IsZero() && !d.Last().Due.IsZero():
		return d.say("not counted as settled, because the due date is before the date of receipt")
	case hasEnded && r.At.IsZero() && !d.Last().Ended.IsZero():
		return d.say("not counted as settled, because the end is before the receipt or after the list's date")
	}
	return ""
}

// IsReminded reports whether a reminder is open. It stays so until a list shows another unit, officer or status.
func (d *ExternalCase) IsReminded() bool {
	last := d.Last()
	return d.Reminder != nil && !slices.ContainsFunc(d.Seen, func(s externallist.Snapshot) bool {
		return s.Day >= d.Reminder.Listed && (s.Unit != last.Unit || s.Officer != last.Officer || s.Status != last.Status)
	})
}

// RefuseReminder returns why an officer cannot remind the holder, or nil. As with an own case, they must head the
// holder's unit or one above it. If the list names no unit or officer that the district knows, any head may remind.
func (d *ExternalCase) RefuseReminder(officer string) *casefile.Refusal {
	org := d.Organisation()
	isKnown := false
	leads := false
	for _, u := range org.Units() {
		if slices.Contains(d.Staff.Units(d.Last().Unit), u.ID) || slices.ContainsFunc(org.People(), func(p string) bool { return u.HasMember(p) && d.IsListedFor(p) }) {
			isKnown, leads = true, leads || org.Oversees(officer, u.ID)
		}
	}
	r := &casefile.Refusal{Code: casefile.CodeNotYours, Event: casefile.EventRemind, Args: map[string]string{"by": casefile.ByLeader}}
	switch {
	case !org.HeadsAnyUnit(officer) || isKnown && !leads:
		r.Reason = i18n.T("only the head of the holding unit, or of a unit above it, can send a reminder")
	case d.IsListedFor(officer):
		r.Reason = i18n.T("the list names you as the holder of this case")
	case d.Summary().Due == nil:
		r.Code, r.Reason = casefile.CodeNoSuchMove, i18n.T("according to the list, no time limit runs in this case")
	default:
		return nil
	}
	return r
}

// Options returns what an officer can do to the case here, which is at most to remind its holder.
func (d *ExternalCase) Options(officer string) []view.Option {
	if d.RefuseReminder(officer) != nil {
		return []view.Option{}
	}
	o := casefile.Option{Event: casefile.EventRemind, Title: casefile.BuiltinTitle(casefile.EventRemind), By: []string{casefile.ByLeader}}
	return []view.Option{{
		Event: o.Event, Title: o.Title.In(d.Lang), By: o.By, ByTitles: []string{d.say("a head of or above the holding unit")},
		Builtin: true, Possible: true, Needs: []string{}, Fields: []view.FormField{},
	}}
}

// Detail is Summary with the case's lines, warning signs and timeline up to now.
func (d *ExternalCase) Detail(now time.Time) view.CaseDetail {
	doc := emptyDetail(d.Summary())
	for _, s := range d.Seen {
		doc.Lists = append(doc.Lists, view.ListRow{Day: s.Day, Unit: s.Unit, Officer: s.Officer, Status: s.Status, Due: s.Due})
	}
	for _, s := range d.Signs {
		f := newFinding(&s.Finding)
		f.ID = s.ID
		f.Title = s.Title.In(d.Lang)
		f.Severity = s.Severity
		f.Message = view.Evidence(s).In(d.Lang)
		doc.Findings = append(doc.Findings, f)
	}
	doc.Item = view.ItemOf(doc.Findings)
	doc.Timeline = d.timeline(deref(doc.Due), now)
	doc.Calendar = d.Calendar()
	return doc
}

// Apology fills in what the lists know of an apology, but for the applicant. ok is false unless the
// case has a running due date that is trusted. The district issues it, as the holder may not have caused the delay.
func (d *ExternalCase) Apology(now time.Time) (s view.Slip, ok bool) {
	doc, cal := d.Summary(), d.Calendar()
	if doc.Due == nil {
		return s, false
	}
	form, _ := d.formOf(view.SlipApology, cal.DateOf(doc.Opened))
	s = view.Slip{
		SlipForm: form, Case: doc.Number, DistrictTitle: d.Title(), Procedure: doc.Title, Day: d.slipDay(cal.DateOf(now)), Before: d.slipTime(cal, *doc.Due),
	}
	if t := cmp.Or(d.Last().Received, d.Last().Filed); !t.IsZero() {
		s.Received = d.slipTime(cal, t.Deadline(cal))
	}
	return s, true
}

// maxDoubtedCodes is the number of external cases that a count names for each doubt.
const maxDoubtedCodes = 5

// CountSystems counts the external cases that a unit holds, or all for "", by system.
func CountSystems(all []ExternalCase, unit string) []view.SystemCount {
	counts := []view.SystemCount{}
	for i := range all {
		doc := all[i].Summary()
		if unit != "" && deref(doc.Holder).Unit != unit {
			continue
		}
		at := indexOrLen(counts, func(n view.SystemCount) bool { return n.System == doc.External.System })
		if at == len(counts) {
			counts = append(counts, view.SystemCount{System: doc.External.System, Doubts: view.NewDailyReport(all[i].DailyReport).DoubtTexts(all[i].Lang, maxDoubtedCodes)})
		}
		n := &counts[at]
		n.Listed = max(n.Listed, doc.External.Listed)
		n.Cases++
		if doc.Outcome == nil {
			n.Open++
		}
		if doc.Overdue {
			n.Overdue++
		}
		if doc.WaitsFor != nil {
			n.Waiting++
		}
	}
	slices.SortFunc(counts, func(a, b view.SystemCount) int { return cmp.Compare(a.System, b.System) })
	return counts
}
