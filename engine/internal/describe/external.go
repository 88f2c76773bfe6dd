package describe

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/organisation"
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
}

// Last returns the case's line in the latest list that has it.
func (d *ExternalCase) Last() *externallist.Snapshot { return &d.Seen[len(d.Seen)-1] }

// Code returns the case's code in its system.
func (d *ExternalCase) Code() string { return d.Last().Code }

// Summary describes the external case as a case whose id is its code. It leaves out the applicant.
func (d *ExternalCase) Summary() view.Case {
	last, m, cal := d.Last(), d.DailyReport, d.Calendar()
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
	case last.Day != m.Days[len(m.Days)-1]:
		doc.Outcome, until = new(view.OutcomeUnlisted), last.Day
	}
	doc.AgeDays = max(0, int(until-cal.DateOf(doc.Opened)))
	if doc.Outcome != nil {
		doc.Ended = new(doc.At)
		return doc
	}
	if last.Unit != "" || last.Officer != "" {
		doc.Holder = &view.Holder{Unit: last.Unit, UnitTitle: last.Unit, Officer: orNull(last.Officer)}
		for _, u := range d.Organisation().Units() {
			if HasTitle(&u, last.Unit) {
				doc.Holder.Unit, doc.Holder.UnitTitle = u.ID, u.Title.In(d.Lang)
			}
		}
	}
	switch {
	case last.Condition != externallist.InProgress:
		doc.Wait, doc.Suspended = orNull(last.Status), last.Condition == externallist.Suspended
		if last.Condition.IsWaiting() {
			doc.WaitsFor = new(string(procedure.WaitsForApplicant))
		}
	case last.Due.IsZero():
		doc.Wait = new(d.say("danh sách không ghi hạn", "the list gives no due date"))
	case len(doubts) > 0:
		doc.Wait = new(d.say("danh sách có chỗ đáng ngờ", "the list is in doubt"))
	default:
		due := last.Due.Deadline(cal)
		doc.Due, doc.BindingDue, doc.StepDue, doc.DueText = new(due), new(due), new(due), d.formatDue(due)
		if i, ok := slices.BinarySearchFunc(m.Overdue, doc.ID, func(o externallist.Owed, code string) int { return cmp.Compare(o.Code, code) }); ok {
			doc.Overdue, doc.External.Origin = true, view.NewDailyReport(m).Origin(m.Overdue[i]).In(d.Lang)
		}
	}
	return doc
}

// HasTitle reports whether a name in a list is the title of a unit.
func HasTitle(u *organisation.Unit, name string) bool {
	return name != "" && (strings.EqualFold(u.Title.VI, name) || strings.EqualFold(u.Title.EN, name))
}

// Detail is Summary with the case's lines, warning signs and timeline up to now.
func (d *ExternalCase) Detail(now time.Time) view.CaseDetail {
	doc := emptyDetail(d.Summary())
	for _, s := range d.Seen {
		doc.Lists = append(doc.Lists, view.ListRow{Day: s.Day, Unit: s.Unit, Officer: s.Officer, Status: s.Status, Due: s.Due})
	}
	for _, s := range d.Signs {
		f := newFinding(&s.Finding)
		f.ID, f.Title, f.Severity, f.Message = s.ID, s.Title.In(d.Lang), s.Severity, view.Evidence(s).In(d.Lang)
		doc.Findings = append(doc.Findings, f)
	}
	doc.Item = view.ItemOf(doc.Findings)
	doc.Timeline, _ = view.ListTimeline(d.Calendar(), d.Seen, deref(doc.Due), now)
	doc.Timeline.Now, doc.Calendar = now, d.Calendar()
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
		SlipForm: form, Case: doc.Number, Ward: d.Title(), Procedure: doc.Title, Day: d.slipDay(cal.DateOf(now)), Before: d.slipTime(cal, *doc.Due),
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
