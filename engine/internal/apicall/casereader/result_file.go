package casereader

import (
	"context"

	"github.com/motcua/motcua/engine/internal/convert/presenter"
)

// AddResultFiles finds out whether an application's result, such as a certificate, can be downloaded from one of its
// child cases. If so, it sets DescendantHasResultFile in the top-level case (root), so that messages to the applicant
// can say that the result is online.
//
// A root is checked only if it is decided, its applicant wants the result online, and it has no result file of its own.
// The roots must be distinct, and must have their histories and personal data loaded.
func (r *Reader) AddResultFiles(ctx context.Context, roots ...*presenter.Case) error {
	var givers []*presenter.Case
	rootOf := map[*presenter.Case]*presenter.Case{}
	for _, root := range roots {
		isDecided := !root.History.Decided().IsZero()
		if !isDecided || !root.WantsResultOnline() || root.HasResultFile() {
			continue
		}

		descendants, err := r.Descendants(ctx, root)
		if err != nil {
			return err
		}
		for _, descendant := range descendants {
			if descendant.GivesResult() {
				givers = append(givers, descendant.Case)
				rootOf[descendant.Case] = root
			}
		}
	}

	// The givers are the descendants that have produced a result for the applicant. Load their personal data, which
	// includes their lists of files.
	if err := r.AddPrivateToEach(ctx, givers); err != nil {
		return err
	}
	for _, giver := range givers {
		if giver.HasResultFile() {
			rootOf[giver].DescendantHasResultFile = true
		}
	}
	return nil
}
