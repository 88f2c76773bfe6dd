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
func (r *Reader) AddParts(ctx context.Context, d *presenter.Case) error {
	if d.File.Ended() {
		return nil
	}
	for i := range d.File.Children {
		child := &d.File.Children[i]
		if err := r.addPartsFrom(ctx, d, d.File, child, child.ID); err != nil {
			return err
		}
	}
	return nil
}

// addPartsFrom is AddParts for one child of parent and its descendants. via is the child of root that leads to it.
func (r *Reader) addPartsFrom(ctx context.Context, root *presenter.Case, parent *casefile.Case, child *casefile.Child, via string) error {
	if !child.Open() || !parent.IsCurrent(child) {
		return nil
	}
	if child.District != root.File.District && !r.Answers(ctx, child.District) {
		root.HasUnreadParts = true
		return nil
	}
	k := record.CaseKey(child.District, child.ID)
	l, err := r.LoadCase(ctx, k)
	if errors.Is(err, errs.ErrNotFound) { // it has not been opened yet
		return nil
	}
	if err != nil || l.Case.Ended() || l.Machine.Confidential && !root.Machine.Confidential {
		return err
	}
	if presenter.MayNeedApplicant(l.Case) {
		d, err := r.Case(ctx, k)
		if err != nil {
			return err
		}
		if d.NeedsApplicant() {
			root.Parts = append(root.Parts, presenter.Part{Case: d, Child: via})
		}
	}
	for i := range l.Case.Children {
		if err := r.addPartsFrom(ctx, root, l.Case, &l.Case.Children[i], via); err != nil {
			return err
		}
	}
	return nil
}

// RootOf returns the case whose receipt the applicant of a case holds: its topmost ancestor, or the case itself if it
// has none. The way up ends at a confidential case whose parent is not, because that parent's look-up does not show it.
func (r *Reader) RootOf(ctx context.Context, k store.Key) (store.Key, error) {
	l, err := r.LoadCase(ctx, k)
	if err != nil || l.Case.Parent.Case == "" {
		return k, err
	}
	above := record.CaseKey(l.Case.Parent.District, l.Case.Parent.Case)
	if above.District != k.District && !r.Answers(ctx, above.District) {
		return k, errmap.MissingError([]string{above.District})
	}
	parent, err := r.LoadCase(ctx, above)
	if err != nil || l.Machine.Confidential && !parent.Machine.Confidential {
		return k, err
	}
	return r.RootOf(ctx, above)
}
