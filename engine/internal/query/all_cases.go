package query

import (
	"cmp"
	"context"
	"iter"

	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/view"
)

// defaultPageSize is how many cases [AllCases] reads at a time if the query sets no limit.
const defaultPageSize = 200

// AllCases iterates over the cases of all pages of a query. If a page is incomplete, the iteration continues and yields
// an error after the last case.
func AllCases(ctx context.Context, scope snapshot.Scope, first view.Query) iter.Seq2[view.ListedCase, error] {
	first.Limit = cmp.Or(first.Limit, defaultPageSize)
	first.Worklist = false // an outline would replace the cases

	return func(yield func(view.ListedCase, error) bool) {
		query := first // the iterator may be used again
		var incomplete error
		for {
			page, err := Cases(ctx, scope, query)
			if err != nil {
				yield(view.ListedCase{}, err)
				return
			}
			incomplete = cmp.Or(incomplete, checkComplete(&page.AsOf))

			for _, listed := range page.Cases {
				if !yield(listed, nil) {
					return
				}
			}
			if page.Next == nil {
				break
			}
			query.After = *page.Next
		}

		if incomplete != nil {
			yield(view.ListedCase{}, incomplete)
		}
	}
}

// checkComplete returns an error if a response omits a district or a case, or shows a case that is out of date.
func checkComplete(asOf *view.AsOf) error {
	if len(asOf.Missing) > 0 {
		var districts []string
		for _, missing := range asOf.Missing {
			districts = append(districts, missing.District)
		}
		return errmap.MissingError(districts)
	}
	if len(asOf.Damaged) > 0 {
		return errmap.DamagedCase(asOf.Damaged[0].Number, nil)
	}
	return errmap.Wrap(asOf.Unsettled)
}
