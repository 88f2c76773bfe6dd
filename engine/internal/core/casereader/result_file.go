package casereader

import (
	"context"

	"github.com/motcua/motcua/engine/internal/presenter"
)

// AddResultFiles sets DescendantHasResultFile in those of some distinct cases whose Message depends on it. The cases
// need their histories and their private values. Nothing is read for a case unless it is decided, and is wanted online
// but has no file of its own.
func (r *Reader) AddResultFiles(ctx context.Context, roots ...*presenter.Case) error {
	var givers []*presenter.Case
	rootOf := map[*presenter.Case]*presenter.Case{}
	for _, root := range roots {
		// The message says that the result is online if the applicant wants that, and the case or a descendant has a
		// file of it. So the descendants matter only once there is a decision, and if the case itself has no file.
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

	// The lists of files are private values.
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
