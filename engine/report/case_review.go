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
	review := caseReview{isSettledLate: row.Result.IsLate, register: c.Register, machine: c.Machine}
	isCurrentPeriod := !c.Now.Before(from) && !c.Now.After(to)

	unit, lost := finding.LossOf(c.History)
	// The unit that is responsible for a case that is overdue now is not praised, whatever the period.
	if row.IsOverdue {
		review.blamed = append(review.blamed, unit)
	}

	// IsOverdue describes the present, so it adds lost time only to the current period. The time of a child case is
	// counted by its parent, unless the parent is outside the lineage.
	isLate := row.IsLate || (isCurrentPeriod && row.IsOverdue)
	if isLate && (!row.IsChild || isAskedByOtherDistrict(c)) {
		review.unit = unit
		review.lost = lost
	}

	found, err := foundUntil(c, to)
	if err != nil {
		return caseReview{}, err
	}

	// An undecided case still needs attention for what was found earlier, so the current period lists that too. But
	// praise is for the period, and an earlier finding does not cost a unit its praise again.
	keepsEarlierFindings := isCurrentPeriod && row.IsRemaining
	for _, f := range found {
		aroseInPeriod := !f.At.Before(from)
		if aroseInPeriod || keepsEarlierFindings {
			review.found = append(review.found, f)
		}
		if aroseInPeriod {
			review.blamed = append(review.blamed, buckPassers(&f)...)
		}
	}
	return review, nil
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
	if err != nil {
		return nil, err
	}

	// What has been refuted since, as by a corrected calendar, no longer counts.
	isRefuted := func(then finding.Finding) bool {
		return !slices.ContainsFunc(c.Found(), func(now finding.Finding) bool { return now.Family == then.Family })
	}
	return slices.DeleteFunc(found, isRefuted), nil
}

// buckPassers returns the units that must answer a finding, if it is about passing the buck.
func buckPassers(f *finding.Finding) []string {
	if f.Family != finding.BuckPassing {
		return nil
	}
	return mapSlice(f.Answerable(), func(p finding.Party) string { return p.Unit })
}

// addToFamily adds the reviewed cases of the district that have a finding of a family. An application that was settled
// late in the period counts as a delay, even if its finding is that of a loop.
func addToFamily(d *presenter.District, family *FamilyCount, reviews []caseReview) {
	for _, review := range reviews {
		isMember := family.Family == finding.Delay && review.isSettledLate
		for _, f := range review.found {
			if f.Family != family.Family {
				continue
			}
			isMember = true

			indicator := review.register.FrameworkVersion(f.Framework).Indicator(f.Indicator)
			doc := d.Finding(&f, indicator, review.machine)
			family.Findings[review.key.ID] = append(family.Findings[review.key.ID], doc)
			if !slices.Contains(family.Indicators, doc.Title) {
				family.Indicators = append(family.Indicators, doc.Title)
			}
		}

		if isMember {
			family.Cases = append(family.Cases, review.key)
		}
	}
}

// sumTimeLost adds up the time lost in a period that ends on a given day, by unit or for the whole district.
func sumTimeLost(d *presenter.District, reviews []caseReview, last calendar.Date, byUnit bool) []TimeLost {
	var all []TimeLost
	for _, review := range reviews {
		// The unit is empty if the case is not late in the period, if no unit is responsible for the delay, or if its
		// parent counts it. Less than a minute is too little to list a case for, or to cost anybody their praise.
		if review.unit == "" || review.lost < time.Minute {
			continue
		}

		id := d.Register.District
		title := d.Title()
		if byUnit {
			id = review.unit
			title = unitTitleOn(d, review.unit, last)
		}

		i := indexOrLen(all, func(lost TimeLost) bool { return lost.ID == id })
		if i == len(all) {
			all = append(all, TimeLost{ID: id, Title: title, Workday: view.WorkdayFrom(d.Calendar(), last)})
		}
		all[i].Time += review.lost
		all[i].Cases = append(all[i].Cases, review.key)
	}
	return all
}
