package query

import (
	"cmp"
	"context"
	"iter"

	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/view"
)

// defaultPageSize is how many cases [AllCases] reads at a time if the query sets no limit.
const defaultPageSize = 200

// AllCases iterates over all the cases that match a query, fetching one page at a time. The query's Limit sets the page
// size.
//
// If a page is incomplete, for example because a district is unreachable, the iteration continues and yields an error
// after the last case. Any other error ends the iteration at once.
func AllCases(ctx context.Context, scope snapshot.Scope, first view.Query) iter.Seq2[view.ListedCase, error] {
	first.Limit = cmp.Or(first.Limit, defaultPageSize)
	first.Worklist = false // a worklist would be returned instead of the cases

	return func(yield func(view.ListedCase, error) bool) {
		query := first // copy, so that the iterator can be reused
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

// checkComplete returns an error if a response's metadata shows that the response is incomplete. That is so if a
// district was unreachable, a damaged case was omitted, or a case could not be brought up to date.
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
