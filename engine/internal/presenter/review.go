package presenter

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Review is what a case adds to the findings and the lost time of an overview. It holds no personal values and no
// names, so it may be kept for any caller.
type Review struct {
	// Case is set by the caller.
	Case view.CaseKey
	// Found are the findings that arose in the period. In the current period, they include the earlier findings of
	// an undecided case.
	Found []finding.Finding
	// IsSettledLate reports that the case is a late result of the period.
	IsSettledLate bool
	// Lost is the working time that Unit lost in the case. It is 0 in a child case whose parent is in the same
	// lineage, and counts the time.
	Unit string
	Lost time.Duration
	// Blamed are the units that the case keeps from being praised.
	Blamed []string

	register *register.State
	machine  *procedure.Machine
}

// Review examines the case for the period between from and to, both inclusive. It needs History.
func (c *Case) Review(from, to time.Time) (Review, error) {
	row := finding.RowOf(c.History, c.Replacement, from, to)
	r := Review{IsSettledLate: row.Result.IsLate, register: c.Register, machine: c.Machine}
	isCurrent := !c.Now.Before(from) && !c.Now.After(to)
	unit, lost := finding.LossOf(c.History)
	if row.IsOverdue {
		r.Blamed = append(r.Blamed, unit)
	}
	isLate := row.IsLate || isCurrent && row.IsOverdue
	if isLate && (!row.IsChild || c.isAskedByOtherDistrict()) {
		r.Unit, r.Lost = unit, lost
	}
	found, err := c.foundUntil(to)
	for _, f := range found {
		isNew := !f.At.Before(from)
		if isNew || isCurrent && row.IsRemaining {
			r.Found = append(r.Found, f)
		}
		if isNew {
			r.Blamed = append(r.Blamed, buckPassers(&f)...)
		}
	}
	return r, err
}

// isAskedByOtherDistrict reports whether the parent of a child case was outside its lineage when the child was opened.
func (c *Case) isAskedByOtherDistrict() bool {
	asker := c.File.Parent.District
	return asker != c.File.District && !slices.Contains(c.Register.Timeline.At(c.File.Opened).Continues(), asker)
}

// foundUntil is Found as it was at the end of a period.
func (c *Case) foundUntil(end time.Time) ([]finding.Finding, error) {
	if !end.Before(c.Now) {
		return c.Found(), nil
	}
	if c.File.Opened.After(end) {
		return nil, nil
	}
	found, err := finding.Of(c.Register, c.Machine, c.Entries, end, c.Former...)
	// What has been refuted since, as by a corrected calendar, no longer counts.
	return slices.DeleteFunc(found, func(then finding.Finding) bool {
		return !slices.ContainsFunc(c.Found(), func(now finding.Finding) bool { return now.Family == then.Family })
	}), err
}

// buckPassers returns the units that must answer a finding, if it is about passing the buck.
func buckPassers(f *finding.Finding) []string {
	if f.Family != finding.BuckPassing {
		return nil
	}
	return mapSlice(f.Answerable(), func(p finding.Party) string { return p.Unit })
}

// IsHabit reports whether a finding about an office concerns its habits, rather than one act.
func IsHabit(f finding.OfficeFinding) bool { return f.CasesOf == "" }

// Habits describes findings about habits by unit. Those about the whole district have a group of their own.
func (s *Survey) Habits(found []finding.OfficeFinding) []view.UnitHabits {
	var units []view.UnitHabits
	for _, f := range found {
		i := indexOrLen(units, func(u view.UnitHabits) bool { return u.Unit == f.Unit })
		if i == len(units) {
			units = append(units, view.UnitHabits{DistrictTitle: s.Title(), Unit: f.Unit, UnitTitle: s.UnitTitle(f.Unit)})
		}
		units[i].Findings = append(units[i].Findings, s.officeFinding(&f))
	}
	return units
}

// AddToFamily adds the reviewed cases of the district that have a finding of a family. Every late result counts as a
// delay, even if its finding is that of a loop.
func (d *District) AddToFamily(family *view.FamilyCount, reviews []Review) {
	for _, r := range reviews {
		isMember := family.Family == finding.Delay && r.IsSettledLate
		for _, f := range r.Found {
			if f.Family != family.Family {
				continue
			}
			isMember = true
			doc := d.finding(&f, r.register.FrameworkVersion(f.Framework).Indicator(f.Indicator), r.machine)
			family.Findings[r.Case.ID] = append(family.Findings[r.Case.ID], doc)
			if !slices.Contains(family.Indicators, doc.Title) {
				family.Indicators = append(family.Indicators, doc.Title)
			}
		}
		if isMember {
			family.Cases = append(family.Cases, r.Case)
		}
	}
}

// TimeLost adds up the time lost in a period that ends on a given day, by unit or for the whole district.
func (d *District) TimeLost(reviews []Review, last calendar.Date, byUnit bool) []view.TimeLost {
	var all []view.TimeLost
	for _, r := range reviews {
		if r.Unit == "" || r.Lost < time.Minute {
			continue
		}
		id, title := d.Register.District, d.Title()
		if byUnit {
			id, title = r.Unit, d.unitTitleOn(r.Unit, last)
		}
		i := indexOrLen(all, func(x view.TimeLost) bool { return x.ID == id })
		if i == len(all) {
			all = append(all, view.TimeLost{ID: id, Title: title, Workday: view.WorkdayFrom(d.Calendar(), last)})
		}
		all[i].Time += r.Lost
		all[i].Cases = append(all[i].Cases, r.Case)
	}
	return all
}
