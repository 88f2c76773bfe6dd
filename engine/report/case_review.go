package report

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
)

// caseReview is what a case adds to the findings of an overview. It holds no personal values and no names, so it
// may be kept for any caller.
type caseReview struct {
	// key is set by the caller.
	key CaseKey
	// found are the findings that arose in the period. In the current period, they include the earlier findings of
	// an undecided case.
	found []finding.Finding
	// unanswered counts those of found that nobody has answered.
	unanswered map[finding.Family]int
	// isSettledLate reports that the case is a late result of the period.
	isSettledLate bool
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

	found, err := foundUntil(c, to)
	if err != nil {
		return caseReview{}, err
	}

	answers := finding.AnswerEntries(c.History)
	review.unanswered = map[finding.Family]int{}

	// An undecided case still needs attention for what was found earlier, so the current period lists that too. But
	// praise is for the period, and an earlier finding does not cost a unit its praise again.
	keepsEarlierFindings := isCurrentPeriod && row.IsRemaining
	for i, f := range found {
		aroseInPeriod := !f.At.Before(from)
		if aroseInPeriod || keepsEarlierFindings {
			review.found = append(review.found, f)
			if !finding.IsAnswered(found, i, answers) {
				review.unanswered[f.Family]++
			}
		}

		// Praise rests on a unit's times. Passing the buck, stopping a clock or moving a due date can make those look
		// good, so a finding of these two families rules it out.
		if aroseInPeriod && (f.Family == finding.BuckPassing || f.Family == finding.Figures) {
			for _, party := range f.Answerable() {
				review.blamed = append(review.blamed, party.Unit)
			}
		}
	}
	return review, nil
}

// foundUntil is [presenter.Case.Found] as it was at the end of a period. As in a [finding.Survey], later rulings and
// corrections of the calendar apply.
func foundUntil(c *presenter.Case, end time.Time) ([]finding.Finding, error) {
	// The period is still running, or has not begun, so there is no later history to leave out.
	if !end.Before(c.Now) {
		return c.Found(), nil
	}
	// A case that was opened after the period has no history up to its end. It may be reviewed all the same, because
	// its summary is behind.
	if c.File.Opened.After(end) {
		return nil, nil
	}

	past, err := history.Of(c.Register, c.Machine, c.Entries, end, c.Former...)
	if err != nil {
		return nil, err
	}
	if err := history.Link(c.History.LoadLinked, past); err != nil {
		return nil, err
	}
	past.CorrectInHindsight(history.HindsightAfter(c.Entries, end))

	found := finding.Find(c.Register, past, false)
	if c.Replacement != finding.NotReplaced { // a voided case's replacement takes over its time, and so its lateness
		found = finding.Replaced(found)
	}

	// A finding may have been refuted since in another way, as by a reopening. It is taken to be so if the case now has
	// no finding of its family.
	isRefuted := func(then finding.Finding) bool {
		return !slices.ContainsFunc(c.Found(), func(now finding.Finding) bool { return now.Family == then.Family })
	}
	return slices.DeleteFunc(found, isRefuted), nil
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

		family.Unanswered += review.unanswered[family.Family]
		if isMember {
			family.Cases = append(family.Cases, review.key)
		}
	}
}
