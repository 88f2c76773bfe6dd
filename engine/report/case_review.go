package report

import (
	"slices"

	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
)

// caseReview is what a case adds to the findings of an overview. It holds no personal values and no names, so it
// may be kept for any caller.
type caseReview struct {
	presenter.Review
	key CaseKey

	register *register.State
	machine  *procedure.Machine
}

// addToFamily adds the reviewed cases of the district that count in a family.
func addToFamily(d *presenter.District, family *FamilyCount, reviews []caseReview) {
	for _, review := range reviews {
		for _, f := range review.Found {
			if f.Family != family.Family {
				continue
			}

			indicator := review.register.FrameworkVersion(f.Framework).Indicator(f.Indicator)
			doc := d.Finding(&f, indicator, review.machine)
			family.Findings[review.key.ID] = append(family.Findings[review.key.ID], doc)
			if !slices.Contains(family.Indicators, doc.Title) {
				family.Indicators = append(family.Indicators, doc.Title)
			}
		}

		if unanswered := review.Unanswered[family.Family]; unanswered > 0 {
			family.Unanswered += unanswered
			family.UnansweredCases = append(family.UnansweredCases, review.key)
		}
		// This is not the same as having a finding above: a case that was settled late is a delay even without one.
		if review.IsIn(family.Family) {
			family.Cases = append(family.Cases, review.key)
		}
	}
}
