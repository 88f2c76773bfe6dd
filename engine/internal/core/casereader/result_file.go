package casereader

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
)

// AddResultFiles sets DescendantHasResultFile, if the Message of a case depends on it. The case needs its history and
// its private values. Nothing is read unless it is decided, and is wanted online but has no file of its own.
func (r *Reader) AddResultFiles(ctx context.Context, root *presenter.Case) (err error) {
	isDecided := !root.History.Settled.IsZero()
	if !isDecided || !root.WantsResultOnline() || root.HasResultFile() {
		return nil
	}
	root.DescendantHasResultFile, err = r.hasResultFileBelow(ctx, root)
	return err
}

// hasResultFileBelow reports whether a current descendant of an ordinary case has a file of a result that the applicant
// gets. One that cannot be read has none, because the applicant could not download it either.
func (r *Reader) hasResultFileBelow(ctx context.Context, parent *presenter.Case) (bool, error) {
	for i := range parent.File.Children {
		ref := &parent.File.Children[i]
		if !parent.File.IsCurrent(ref) || !r.Answers(ctx, ref.District) {
			continue
		}

		child, err := r.Case(ctx, record.CaseKey(ref.District, ref.ID))
		if errors.Is(err, errs.ErrNotFound) || errors.Is(err, errs.ErrCorrupt) {
			continue
		}
		if err != nil {
			return false, err
		}
		if child.Machine.Confidential || child.Machine.IsRequest() { // these show the applicant nothing
			continue
		}

		if hasApplicantsMove(child.Machine) {
			if err := r.AddPrivate(ctx, child); err != nil {
				return false, err
			}
			if child.HasResultFile() {
				return true, nil
			}
		}

		found, err := r.hasResultFileBelow(ctx, child)
		if err != nil {
			return false, err
		}
		if found {
			return true, nil
		}
	}
	return false, nil
}

// hasApplicantsMove reports whether the applicant can make any move of a procedure.
func hasApplicantsMove(m *procedure.Machine) bool {
	for _, state := range m.States {
		for _, move := range state.Moves {
			if slices.Contains(move.By, procedure.ByApplicant) {
				return true
			}
		}
	}
	return false
}
