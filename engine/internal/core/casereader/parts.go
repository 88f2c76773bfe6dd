package casereader

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// AddParts adds the current, open descendants of a case that need something from the applicant, without their
// personal values. It leaves out a confidential descendant and those below it, unless the case is confidential too.
func (r *Reader) AddParts(ctx context.Context, root *presenter.Case) error {
	if root.File.Ended() {
		return nil
	}

	for i := range root.File.Children {
		child := &root.File.Children[i]
		if err := r.addPartsFrom(ctx, root, root.File, child, child.ID); err != nil {
			return err
		}
	}
	return nil
}

// addPartsFrom is AddParts for one child of parent and its descendants. via is the child of root that leads to it.
func (r *Reader) addPartsFrom(
	ctx context.Context, root *presenter.Case, parent *casefile.Case, child *casefile.Child, via string,
) error {
	// A child that has ended, or was dropped or replaced by a later one, asks nothing more of the applicant.
	if !child.Open() || !parent.IsCurrent(child) {
		return nil
	}
	// Another district that cannot be read now does not fail the call. The case is marked as incomplete instead. The
	// root's own district has just been read, so it is not asked.
	if child.District != root.File.District && !r.Answers(ctx, child.District) {
		root.HasUnreadParts = true
		return nil
	}

	key := record.CaseKey(child.District, child.ID)
	stored, err := r.LoadCase(ctx, key)
	if errors.Is(err, errs.ErrNotFound) { // it has not been opened yet, or is kept in another database
		return nil
	}
	if errors.Is(err, errs.ErrCorrupt) { // like an unreachable part, a damaged one does not fail the call
		root.HasUnreadParts = true
		return nil
	}
	if err != nil {
		return err
	}
	// Whoever may see an ordinary case must not learn from its parts what a confidential one needs. A child is tested
	// for its end again, because the parent's journal may not have recorded that yet.
	isHiddenFromRoot := stored.Machine.Confidential && !root.Machine.Confidential
	if stored.Case.Ended() || isHiddenFromRoot {
		return nil
	}

	// The history is built only if the state of the case suggests that it may need the applicant.
	if presenter.MayNeedApplicant(stored.Case) {
		part, err := r.Case(ctx, key)
		if err != nil {
			return err
		}
		if part.NeedsApplicant() {
			root.Parts = append(root.Parts, presenter.Part{Case: part, Child: via})
		}
	}

	for i := range stored.Case.Children {
		if err := r.addPartsFrom(ctx, root, stored.Case, &stored.Case.Children[i], via); err != nil {
			return err
		}
	}
	return nil
}

// RootOf returns the case whose receipt the applicant of a case holds: its topmost ancestor, or the case itself if it
// has none. The way up ends at a confidential case whose parent is not, because that parent's look-up does not show it.
func (r *Reader) RootOf(ctx context.Context, key store.Key) (store.Key, error) {
	stored, err := r.LoadCase(ctx, key)
	if err != nil {
		return store.Key{}, err
	}
	if stored.Case.Parent.Case == "" {
		return key, nil
	}

	parentKey := record.CaseKey(stored.Case.Parent.District, stored.Case.Parent.Case)
	// Answers remembers an unreachable district for the rest of the request, and the error names that district.
	if parentKey.District != key.District && !r.Answers(ctx, parentKey.District) {
		return store.Key{}, errmap.MissingError([]string{parentKey.District})
	}
	parent, err := r.LoadCase(ctx, parentKey)
	if err != nil {
		return store.Key{}, err
	}

	if stored.Machine.Confidential && !parent.Machine.Confidential {
		return key, nil
	}
	return r.RootOf(ctx, parentKey)
}
