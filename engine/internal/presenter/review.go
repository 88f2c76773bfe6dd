package presenter

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/history"
)

// Review is what a case adds to the findings of a period.
type Review struct {
	// Found are the findings that arose in the period. In the current period, they include the earlier findings of
	// an undecided case.
	Found []finding.Finding
	// Open are those of Found that nobody has answered, and Unanswered counts them.
	Open       []finding.Finding
	Unanswered map[finding.Family]int
	// Blamed are the units that the case keeps from being praised.
	Blamed []string
}

// Review examines the case for the period between from and to, both inclusive. It needs History.
func (c *Case) Review(from, to time.Time) (Review, error) {
	row := finding.RowOf(c.History, c.Replacement, from, to)
	var review Review
	isCurrentPeriod := !c.Now.Before(from) && !c.Now.After(to)

	found, err := foundUntil(c, to)
	if err != nil {
		return Review{}, err
	}

	answers := finding.AnswerEntries(c.History)
	review.Unanswered = map[finding.Family]int{}

	// An undecided case still needs attention for what was found earlier, so the current period lists that too. But
	// praise is for the period, and an earlier finding does not cost a unit its praise again.
	keepsEarlierFindings := isCurrentPeriod && row.IsRemaining
	for i, f := range found {
		aroseInPeriod := !f.At.Before(from)
		if aroseInPeriod || keepsEarlierFindings {
			review.Found = append(review.Found, f)
			if !f.IsRoute() && !finding.IsAnswered(found, i, answers) {
				review.Open = append(review.Open, f)
				review.Unanswered[f.Family]++
			}
		}

		// Praise rests on a unit's times, which passing the buck can make look good.
		if aroseInPeriod && f.Family == finding.BuckPassing {
			for _, party := range f.Parties {
				review.Blamed = append(review.Blamed, party.Unit)
			}
		}
	}
	return review, nil
}

// foundUntil is [Case.Found] as it was at the end of a period. As in a [finding.Survey], later rulings and
// corrections of the calendar apply.
func foundUntil(c *Case, end time.Time) ([]finding.Finding, error) {
	// The period is still running, or has not begun, so there is no later history to leave out.
	if !end.Before(c.Now) {
		return c.Found(), nil
	}
	// A case that was opened after the period has no history up to its end. It may be reviewed all the same, for
	// example if its summary is behind.
	if c.File.Opened.After(end) {
		return nil, nil
	}

	past, err := history.Of(c.ConfigLog, c.Machine, c.Entries, end, c.Former...)
	if err != nil {
		return nil, err
	}
	if err := history.Link(c.History.LoadLinked, past); err != nil {
		return nil, err
	}
	past.CorrectInHindsight(history.HindsightAfter(c.Entries, end))

	found := finding.Find(c.ConfigLog, past)
	// A voided case's replacement takes over its time, so some findings, such as that of lateness, are dropped here.
	if c.Replacement != finding.NotReplaced {
		found = finding.Replaced(found)
	}

	// A finding may have been refuted since in another way, as by a reopening. It is taken to be so if the case now has
	// no finding of its family.
	isRefuted := func(then finding.Finding) bool {
		return !slices.ContainsFunc(c.Found(), func(now finding.Finding) bool { return now.Family == then.Family })
	}
	return slices.DeleteFunc(found, isRefuted), nil
}
