package report

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// caseReview is what a case adds to the findings and the lost time of an overview. It holds no personal values and no
// names, so it may be kept for any caller.
type caseReview struct {
	// key is set by the caller.
	key CaseKey
	// found are the findings that arose in the period. In the current period, they include the earlier findings of
	// an undecided case.
	found []finding.Finding
	// isSettledLate reports that the case is a late result of the period.
	isSettledLate bool
	// lost is the working time that unit lost in the case. It is 0 in a child case whose parent is in the same
	// lineage, and counts the time.
	unit string
	lost time.Duration
	// blamed are the units that the case keeps from being praised.
	blamed []string

	register *register.State
	machine  *procedure.Machine
}

// reviewCase examines the case for the period between from and to, both inclusive. It needs History.
func reviewCase(c *presenter.Case, from, to time.Time) (caseReview, error) {
	row := finding.RowOf(c.History, c.Replacement, from, to)
	r := caseReview{isSettledLate: row.Result.IsLate, register: c.Register, machine: c.Machine}
	isCurrent := !c.Now.Before(from) && !c.Now.After(to)
	unit, lost := finding.LossOf(c.History)
	if row.IsOverdue {
		r.blamed = append(r.blamed, unit)
	}
	isLate := row.IsLate || isCurrent && row.IsOverdue
	if isLate && (!row.IsChild || isAskedByOtherDistrict(c)) {
		r.unit, r.lost = unit, lost
	}
	found, err := foundUntil(c, to)
	for _, f := range found {
		isNew := !f.At.Before(from)
		if isNew || isCurrent && row.IsRemaining {
			r.found = append(r.found, f)
		}
		if isNew {
			r.blamed = append(r.blamed, buckPassers(&f)...)
		}
	}
	return r, err
}

// isAskedByOtherDistrict reports whether the parent of a child case was outside its lineage when the child was opened.
func isAskedByOtherDistrict(c *presenter.Case) bool {
	asker := c.File.Parent.District
	return asker != c.File.District && !slices.Contains(c.Register.Timeline.At(c.File.Opened).Continues(), asker)
}

// foundUntil is [presenter.Case.Found] as it was at the end of a period.
func foundUntil(c *presenter.Case, end time.Time) ([]finding.Finding, error) {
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

// addToFamily adds the reviewed cases of the district that have a finding of a family. Every late result counts as a
// delay, even if its finding is that of a loop.
func addToFamily(d *presenter.District, family *FamilyCount, reviews []caseReview) {
	for _, r := range reviews {
		isMember := family.Family == finding.Delay && r.isSettledLate
		for _, f := range r.found {
			if f.Family != family.Family {
				continue
			}
			isMember = true
			doc := d.Finding(&f, r.register.FrameworkVersion(f.Framework).Indicator(f.Indicator), r.machine)
			family.Findings[r.key.ID] = append(family.Findings[r.key.ID], doc)
			if !slices.Contains(family.Indicators, doc.Title) {
				family.Indicators = append(family.Indicators, doc.Title)
			}
		}
		if isMember {
			family.Cases = append(family.Cases, r.key)
		}
	}
}

// sumTimeLost adds up the time lost in a period that ends on a given day, by unit or for the whole district.
func sumTimeLost(d *presenter.District, reviews []caseReview, last calendar.Date, byUnit bool) []TimeLost {
	var all []TimeLost
	for _, r := range reviews {
		if r.unit == "" || r.lost < time.Minute {
			continue
		}
		id, title := d.Register.District, d.Title()
		if byUnit {
			id, title = r.unit, unitTitleOn(d, r.unit, last)
		}
		i := indexOrLen(all, func(x TimeLost) bool { return x.ID == id })
		if i == len(all) {
			all = append(all, TimeLost{ID: id, Title: title, Workday: view.WorkdayFrom(d.Calendar(), last)})
		}
		all[i].Time += r.lost
		all[i].Cases = append(all[i].Cases, r.key)
	}
	return all
}
