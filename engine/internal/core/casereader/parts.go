package casereader

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// AddParts adds the current, open descendants of a case that need something from the applicant, without their
// personal values. It leaves out requests to other offices and, unless the case is confidential too, a confidential
// descendant, each with the cases below it.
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
	// A child that has ended, or was dropped, withdrawn or replaced by a later one, asks nothing more of the applicant.
	if !child.Open() || !parent.IsCurrent(child) {
		return nil
	}
	stored, isShown, err := r.loadDescendant(ctx, root, child)
	if err != nil {
		return err
	}
	// A child is tested for its end again, because the parent's journal may not have recorded that yet.
	if !isShown || stored.Case.Ended() {
		return nil
	}

	// NeedsApplicant needs the history, which is built only if the state of the case suggests that the answer is yes.
	if presenter.MayNeedApplicant(stored.Case) {
		part, err := r.Case(ctx, record.CaseKey(child.District, child.ID))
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

// loadDescendant reads a descendant of root, and reports whether the applicant of root may learn of it. If its district
// does not answer or its journal is damaged, it marks root as incomplete instead of failing.
func (r *Reader) loadDescendant(
	ctx context.Context, root *presenter.Case, child *casefile.Child,
) (stored txn.StoredCase, isShown bool, err error) {
	if _, request := procedure.SplitRequest(child.Procedure); request != "" { // it is a matter between offices
		return stored, false, nil
	}
	// The root's own district has just been read, so it is not asked.
	if child.District != root.File.District && !r.Answers(ctx, child.District) {
		root.HasUnreadParts = true
		return stored, false, nil
	}

	stored, err = r.LoadCase(ctx, record.CaseKey(child.District, child.ID))
	if errors.Is(err, errs.ErrNotFound) { // it has not been opened yet, or is kept in another database
		return stored, false, nil
	}
	if errors.Is(err, errs.ErrCorrupt) {
		root.HasUnreadParts = true
		return stored, false, nil
	}
	if err != nil {
		return stored, false, err
	}

	// Whoever may see an ordinary case must not learn from its parts what a confidential one needs.
	isHiddenFromRoot := stored.Machine.Confidential && !root.Machine.Confidential
	return stored, !isHiddenFromRoot, nil
}

// Descendant is a child of a case, or a case below such a child. It has its history.
type Descendant struct {
	*presenter.Case
	// IsCurrent is false if it, or a case above it, was dropped or replaced by a later one.
	IsCurrent bool
}

// GivesResult reports whether the descendant has a result for the applicant, who gets it once the whole case is ready.
// The result of one in which the applicant has no move is for its parent's office.
func (d Descendant) GivesResult() bool {
	return d.IsCurrent && d.HasTransitionForApplicant() && d.HasResult()
}

// Descendants reads the descendants of a case that its applicant may learn of, without their personal values. Unlike
// [Reader.AddParts], it includes those that have ended or are not current. It leaves out requests to other offices,
// confidential descendants of an ordinary case, and those that are missing, damaged or in a district that does not
// answer, each with the cases below it.
func (r *Reader) Descendants(ctx context.Context, root *presenter.Case) ([]Descendant, error) {
	// The loop appends the children of each case that it visits, and so visits those too.
	all := []Descendant{{Case: root, IsCurrent: true}}
	for i := 0; i < len(all); i++ {
		parent := all[i]
		for j := range parent.File.Children {
			child := &parent.File.Children[j]
			_, isShown, err := r.loadDescendant(ctx, root, child)
			if err != nil {
				return nil, err
			}
			if !isShown {
				continue
			}

			read, err := r.Case(ctx, record.CaseKey(child.District, child.ID))
			if err != nil {
				return nil, err
			}
			isCurrent := parent.IsCurrent && parent.File.IsCurrent(child)
			all = append(all, Descendant{Case: read, IsCurrent: isCurrent})
		}
	}
	return all[1:], nil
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
