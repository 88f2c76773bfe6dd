package casereader

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// AddParts fills in root.Parts with the open child cases, at any depth, that need something from the applicant. It does
// not load their personal data.
//
// Two kinds of child case are hidden from the applicant, and are skipped together with their descendants:
//
//   - requests from one office to another;
//   - confidential children of a case that is not confidential.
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

// addPartsFrom searches a child case and its descendants for cases that need something from the applicant, and appends
// them to root.Parts. Each is labelled with via, which says through which of the root's direct children it was reached.
func (r *Reader) addPartsFrom(
	ctx context.Context, root *presenter.Case, parent *casefile.Case, child *casefile.Child, via string,
) error {
	// A child needs nothing more from the applicant once it has ended, or has been dropped, withdrawn or replaced.
	if !child.Open() || !parent.IsCurrent(child) {
		return nil
	}
	stored, isShown, err := r.loadDescendant(ctx, root, child)
	if err != nil {
		return err
	}
	// Check again whether the child has ended, because the parent's journal may not have recorded that yet.
	if !isShown || stored.Case.Ended() {
		return nil
	}

	// NeedsApplicant requires the case's history, so try the cheap check first.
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

// loadDescendant loads one child case, at any depth below root, for display to the applicant. The isShown result is
// false if the child cannot be loaded, or if the applicant may not know of it.
//
// An unreachable district or a corrupt journal is not an error. loadDescendant sets root.HasUnreadParts instead.
func (r *Reader) loadDescendant(
	ctx context.Context, root *presenter.Case, child *casefile.Child,
) (stored txn.StoredCase, isShown bool, err error) {
	// A request between offices does not involve the applicant.
	if _, request := procedure.SplitRequest(child.Procedure); request != "" {
		return stored, false, nil
	}
	// The root's own district has just been read, so it is known to be reachable.
	if child.District != root.File.District && !r.Answers(ctx, child.District) {
		root.HasUnreadParts = true
		return stored, false, nil
	}

	stored, err = r.LoadCase(ctx, record.CaseKey(child.District, child.ID))
	if errors.Is(err, errs.ErrNotFound) { // the child is not opened yet, or is stored in another database
		return stored, false, nil
	}
	if errors.Is(err, errs.ErrCorrupt) {
		root.HasUnreadParts = true
		return stored, false, nil
	}
	if err != nil {
		return stored, false, err
	}

	// Access to an ordinary case must not reveal anything about its confidential children.
	isHiddenFromRoot := stored.Machine.Confidential && !root.Machine.Confidential
	return stored, !isHiddenFromRoot, nil
}

// Descendant is a child case at any depth below another case. Its History is loaded.
type Descendant struct {
	Case *presenter.Case
	// IsCurrent is false if this child, or one of its ancestors, was dropped, withdrawn or replaced by a later child.
	IsCurrent bool
}

// GivesResult reports whether the child case has produced a result for the applicant, such as a certificate. The
// applicant gets it when the whole application is ready.
//
// A child that was dropped, withdrawn or replaced gives no result. Nor does a child in which the applicant takes no
// part, because its result is meant only for the office that handles the parent.
func (d Descendant) GivesResult() bool {
	return d.IsCurrent && d.Case.HasTransitionForApplicant() && d.Case.HasResult()
}

// Descendants loads the child cases of root, at any depth, that root's applicant may know of. It includes children that
// have ended or been replaced, and does not load personal data.
//
// It omits requests between offices, confidential children of a case that is not confidential, and children that cannot
// be read. The descendants of an omitted child are omitted too.
func (r *Reader) Descendants(ctx context.Context, root *presenter.Case) ([]Descendant, error) {
	// Search breadth first, using the result slice as the queue.
	all := []Descendant{{Case: root, IsCurrent: true}}
	for i := 0; i < len(all); i++ {
		parent := all[i]
		for j := range parent.Case.File.Children {
			child := &parent.Case.File.Children[j]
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
			isCurrent := parent.IsCurrent && parent.Case.File.IsCurrent(child)
			all = append(all, Descendant{Case: read, IsCurrent: isCurrent})
		}
	}
	return all[1:], nil
}

// RootOf returns the case whose number is on the applicant's receipt. That is the topmost ancestor of the given case,
// or the case itself if it has no parent.
//
// There is one exception. The receipt for an ordinary case gives no access to a confidential child, so RootOf stops at
// a confidential case whose parent is not confidential.
func (r *Reader) RootOf(ctx context.Context, key store.Key) (store.Key, error) {
	stored, err := r.LoadCase(ctx, key)
	if err != nil {
		return store.Key{}, err
	}
	if stored.Case.Parent.Case == "" {
		return key, nil
	}

	parentKey := record.CaseKey(stored.Case.Parent.District, stored.Case.Parent.Case)
	// Answers reports whether the parent's district is reachable. It remembers a failure, so that the rest of the API
	// call does not try that district again.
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
