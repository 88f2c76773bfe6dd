package casereader

import (
	"context"

	"github.com/motcua/motcua/engine/internal/presenter"
)

// AddResultFiles checks whether applicants can download a result, such as a certificate, from a child case. The status
// message can then say that the result is online. The roots parameter lists the applicants' top-level cases.
// AddResultFiles sets DescendantHasResultFile in each root whose descendants have such a file.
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

	// Load the personal data of the children that give a result, because a case's list of files is stored there.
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
