package presenter

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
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
	report := d.DailyReport
	cal := d.Calendar()
	firstListed := cal.Midnight(d.Seen[0].Day)
	doc := view.Case{
		Number:        last.Code,
		ID:            last.Code,
		District:      d.Register.District,
		DistrictTitle: d.Title(),
		Title:         last.Procedure,
		StateTitle:    last.Status,
		Opened:        firstListed,
		At:            externallist.ListTime(cal, last.Day),
		Zone:          cal.Zone(),
		Offset:        cal.Zone().OffsetAt(firstListed),
		External:      &view.ExternalCase{System: d.System, Code: last.Code, Listed: last.Day},
	}

	// Lists do not always give these dates. Without either, the case counts from the first list that has it.
	if received := cmp.Or(last.Received, last.Filed); !received.IsZero() {
		doc.Opened = received.Time(cal)
		doc.Received = new(doc.Opened)
	}

	doubts := report.DoubtsAbout(last.Code)
	for _, doubt := range doubts {
		doc.External.Doubts = append(doc.External.Doubts, doubt.Message.In(d.Lang))
	}

	// The case is no longer open if a list says that it has ended, or if the latest list omits it.
	until := report.Today()
	switch {
	case last.Condition == externallist.Settled:
		doc.Outcome = new(view.OutcomeEnded)
		until = last.Day
		if !last.Ended.IsZero() { // the list's own day is only an upper bound
			until = last.Ended.Date
		}
		if why := d.WhyUncounted(); why != "" {
			doc.External.Doubts = append(doc.External.Doubts, view.Capitalise(why)+".")
		}
	case last.Day != report.Days[len(report.Days)-1]:
		doc.Outcome = new(view.OutcomeUnlisted)
		until = last.Day
	}

	doc.AgeDays = max(0, int(until-cal.DateOf(doc.Opened))) // a faulty list may date the end before the receipt
	if doc.Outcome != nil {
		doc.Ended = new(doc.At)
		return doc
	}

	// A list may name the unit, the officer, both or neither.
	if last.Unit != "" || last.Officer != "" {
		unit := d.unitID(last.Unit)
		doc.Holder = &view.Holder{Unit: unit, UnitTitle: d.UnitTitle(unit), Officer: orNull(last.Officer)}
	}
	if d.IsReminded() {
		reminder := d.Reminder
		prompt := casefile.Prompt{Seq: reminder.Position, At: reminder.At, Kind: casefile.Reminded, By: reminder.Leader}
		doc.Prompts = []view.Prompt{d.prompt(&prompt)}
	}

	// An open case gets either a due date or the reason why it has none. Without a due date it is never overdue.
	switch {
	case last.Condition != externallist.InProgress: // the case is suspended, or waits for the applicant
		doc.Wait = orNull(last.Status)
		doc.Suspended = last.Condition == externallist.Suspended
		if last.Condition.IsWaiting() {
			doc.WaitsFor = new(string(procedure.WaitsForApplicant))
		}
	case last.Due.IsZero():
		doc.Wait = new(d.say("the list gives no due date"))
	case len(doubts) > 0: // nobody should be called late on the word of a doubtful list
		doc.Wait = new(d.say("the list is in doubt"))
	default:
		d.addListedDue(&doc)
	}
	return doc
}

// addListedDue adds the due date of the case's last line to its summary. A list gives only one date, so it serves
// for the step and for the result alike.
func (d *ExternalCase) addListedDue(doc *view.Case) {
	due := d.Last().Due.Deadline(d.Calendar())
	doc.Due = new(due)
	doc.BindingDue = new(due)
	doc.StepDue = new(due)
	doc.ResultDue = new(due)
	doc.DueText = d.FormatDue(due)

	report := d.DailyReport
	i, isOverdue := slices.BinarySearchFunc(report.Overdue, doc.ID, func(owed externallist.Owed, code string) int {
		return cmp.Compare(owed.Code, code)
	})
	if isOverdue {
		doc.Overdue = true
		doc.ResultOverdue = true
		doc.External.Origin = view.OriginOfDelay(report, report.Overdue[i]).In(d.Lang)
	}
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
	result, _ := externallist.ResultOf(d.Seen)
	if !result.IsCounted {
		return finding.Settlement{}
	}

	return finding.Settlement{
		At:     result.At.Time(d.Calendar()),
		IsLate: result.IsLate,
		Month:  string(view.MonthOf(result.At.Date)),
	}
}

// MissedOn returns the day of the due date that the case has missed, if it was settled late or is overdue, or else 0.
func (d *ExternalCase) MissedOn() calendar.Date {
	if result, _ := externallist.ResultOf(d.Seen); result.IsCounted && result.IsLate {
		return result.Due.Date
	}
	if d.Summary().ResultOverdue {
		return d.Last().Due.Date
	}
	return 0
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

// RefuseReminder returns why an officer cannot remind the holder, or nil. They must head a unit of the holder or one
// above it; if no such unit can be told from the list, any unit will do. Nobody can remind themselves, and the case
// must have a due date.
func (d *ExternalCase) RefuseReminder(officer string) *casefile.Refusal {
	org := d.Organisation()
	var isHolderKnown, overseesHolder bool
	// A list may name only the unit or only the officer, so both the listed unit and those of the listed officer count.
	for _, unit := range org.Units() {
		isListedMember := func(id string) bool { return unit.HasMember(id) && d.IsListedFor(id) }
		isListedUnit := slices.Contains(d.Staff.Units(d.Last().Unit), unit.ID)
		if isListedUnit || slices.ContainsFunc(org.People(), isListedMember) {
			isHolderKnown = true
			overseesHolder = overseesHolder || org.Oversees(officer, unit.ID)
		}
	}
	// If the holder is unknown, no head is known to be above them, and requiring that would let nobody remind.
	mayRemind := org.HeadsAnyUnit(officer) && (overseesHolder || !isHolderKnown)

	refusal := &casefile.Refusal{
		Code:  casefile.CodeNotYours,
		Event: casefile.EventRemind,
		Args:  map[string]string{"by": casefile.ByLeader},
	}
	switch {
	case !mayRemind:
		refusal.Reason = i18n.T("only the head of the holding unit, or of a unit above it, can send a reminder")
	case d.IsListedFor(officer):
		refusal.Reason = i18n.T("the list names you as the holder of this case")
	case d.Summary().Due == nil:
		refusal.Code = casefile.CodeNoSuchMove
		refusal.Reason = i18n.T("according to the list, no time limit runs in this case")
	default:
		return nil
	}
	return refusal
}

// Options returns what an officer can do to the case here, which is at most to remind its holder.
func (d *ExternalCase) Options(officer string) []view.Option {
	if d.RefuseReminder(officer) != nil {
		return []view.Option{}
	}

	// The view is filled from an Option, as for any other case. A constant assigned to it directly would make the
	// API's description take its events for a closed set.
	remind := casefile.Option{
		Event: casefile.EventRemind,
		Title: casefile.BuiltinTitle(casefile.EventRemind),
		By:    []string{casefile.ByLeader},
	}
	return []view.Option{{
		Event:    remind.Event,
		Title:    remind.Title.In(d.Lang),
		By:       remind.By,
		ByTitles: []string{d.say("a head of or above the holding unit")},
		Builtin:  true,
		Possible: true,
		Form:     view.Form{},
	}}
}

// Detail is Summary with the case's lines, warning signs and timeline up to now.
func (d *ExternalCase) Detail(now time.Time) view.CaseDetail {
	doc := emptyDetail(d.Summary())
	for _, seen := range d.Seen {
		row := view.ListRow{Day: seen.Day, Unit: seen.Unit, Officer: seen.Officer, Status: seen.Status, Due: seen.Due}
		doc.Lists = append(doc.Lists, row)
	}

	for _, sign := range d.Signs {
		found := newFinding(&sign.Finding)
		found.ID = sign.ID
		found.Title = sign.Title.In(d.Lang)
		found.Severity = sign.Severity
		found.Message = view.Evidence(sign).In(d.Lang)
		doc.Findings = append(doc.Findings, found)
	}
	doc.Item = view.ItemOf(doc.Findings)

	doc.Timeline = d.timeline(deref(doc.Due), now)
	doc.Calendar = d.Calendar()
	return doc
}

// Apology fills in what the lists know of an apology, but for the applicant. ok is false unless the
// case has a running due date that is trusted. The district issues it, as the holder may not have caused the delay.
func (d *ExternalCase) Apology(now time.Time) (slip view.Slip, ok bool) {
	summary := d.Summary()
	if summary.Due == nil {
		return view.Slip{}, false
	}

	cal := d.Calendar()
	form, _ := d.formOf(view.SlipApology, cal.DateOf(summary.Opened)) // it fails only for an unknown kind of slip
	slip = view.Slip{
		SlipForm:      form,
		Case:          summary.Number,
		DistrictTitle: d.Title(),
		Procedure:     summary.Title,
		Day:           d.slipDay(cal.DateOf(now)),
		Before:        d.slipTime(cal, *summary.Due),
	}

	// slipTime writes a midnight as the date that it ends. A date without a time of day is therefore passed as its
	// end, which Deadline gives; its start would be printed as the day before.
	if received := cmp.Or(d.Last().Received, d.Last().Filed); !received.IsZero() {
		slip.Received = d.slipTime(cal, received.Deadline(cal))
	}
	return slip, true
}

// maxDoubtedCodes is the number of external cases that a count names for each doubt.
const maxDoubtedCodes = 5

// CountSystems counts the external cases that a unit holds, or all for "", by system. A case that has ended or is no
// longer listed has no holder, so it is counted only for "".
func CountSystems(all []ExternalCase, unit string) []view.SystemCount {
	counts := []view.SystemCount{}
	for i := range all {
		external := &all[i]
		doc := external.Summary()
		if unit != "" && deref(doc.Holder).Unit != unit {
			continue
		}

		at := indexOrLen(counts, func(count view.SystemCount) bool { return count.System == doc.External.System })
		if at == len(counts) { // this is the first case of its system, whose doubts are those of the lists as a whole
			doubts := view.DoubtTexts(external.DailyReport, external.Lang, maxDoubtedCodes)
			counts = append(counts, view.SystemCount{System: doc.External.System, Doubts: doubts})
		}

		count := &counts[at]
		count.Listed = max(count.Listed, doc.External.Listed)
		count.Cases++
		if doc.Outcome == nil {
			count.Open++
		}
		if doc.Overdue {
			count.Overdue++
		}
		if doc.WaitsFor != nil {
			count.Waiting++
		}
	}

	slices.SortFunc(counts, func(a, b view.SystemCount) int { return cmp.Compare(a.System, b.System) })
	return counts
}
