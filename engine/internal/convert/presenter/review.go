package presenter

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/finding"
)

// Review holds the findings that one case contributes to the report for a period.
type Review struct {
	// Found lists the findings that arose in the period. If the period is the current one and the case is unresolved,
	// Found also includes earlier findings.
	Found []finding.Finding
	// Explained and Accepted say, for each finding in Found, whether somebody has explained it, and whether a head has
	// accepted that explanation.
	Explained, Accepted []bool
	// Open lists the findings in Found that need an explanation and have none. Unanswered counts them by kind of
	// problem.
	Open       []finding.Finding
	Unanswered map[finding.Family]int
	// Blamed lists the units that a finding in Found names. The overview does not praise them.
	Blamed []string
}

// Review collects the case's findings for the report on a period. It also notes which findings nobody has explained
// yet, and which units they name. The period includes both of the given times. c.History must be loaded.
func (c *Case) Review(from, to time.Time) (Review, error) {
	row := finding.RowOf(c.History, c.Replacement, from, to)
	var review Review
	isCurrentPeriod := !c.Now.Before(from) && !c.Now.After(to)

	found, err := foundUntil(c, to)
	if err != nil {
		return Review{}, err
	}

	answers, accepted := finding.AnswerEntries(c.History), finding.AcceptedAnswers(c.History)
	review.Unanswered = map[finding.Family]int{}

	// An unresolved case (IsRemaining) still needs attention, so the report on the current period also lists its
	// earlier findings.
	//
	// A finding is open until somebody explains it. The exception is a finding that only describes the case's route
	// (IsRoute), because it blames nobody.
	keepsEarlierFindings := isCurrentPeriod && row.IsRemaining
	for i, f := range found {
		if f.At.Before(from) && !keepsEarlierFindings {
			continue
		}

		review.Found = append(review.Found, f)
		isExplained := finding.IsAnswered(found, i, answers)
		review.Explained = append(review.Explained, isExplained)
		review.Accepted = append(review.Accepted, finding.IsAnswered(found, i, accepted))
		if !f.IsRoute() && !isExplained {
			review.Open = append(review.Open, f)
			review.Unanswered[f.Family]++
		}
		for _, party := range f.Parties {
			review.Blamed = append(review.Blamed, party.Unit)
		}
	}
	return review, nil
}

// foundUntil returns the findings that the case had at the end of a reporting period.
//
// Like [finding.Survey], it takes into account what has happened since, such as a corrected calendar or a decision to
// excuse a delay.
func foundUntil(c *Case, end time.Time) ([]finding.Finding, error) {
	// The period has not ended, so the case's current findings apply.
	if !end.Before(c.Now) {
		return c.Found(), nil
	}
	// A case that was opened after the period had no findings in it. The report may still select such a case, for
	// example because its stored summary is stale.
	if c.File.Opened.After(end) {
		return nil, nil
	}

	past, err := c.History.InHindsight(end)
	if err != nil {
		return nil, err
	}

	found := finding.Find(c.ConfigLog, past)
	// If the case was voided and replaced, its time counts towards the replacement. So drop findings such as lateness
	// here.
	if c.Replacement != finding.NotReplaced {
		found = finding.Replaced(found)
	}

	return slices.DeleteFunc(found, func(f finding.Finding) bool { return f.IsRefutedBy(c.Found()) }), nil
}
