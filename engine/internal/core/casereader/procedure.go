package casereader

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
)

// AddProcedure adds the definition of a case's procedure, its labels and those of its children.
func (r *Reader) AddProcedure(ctx context.Context, d *presenter.Case) error {
	if d.Definition != nil {
		return nil
	}
	published, err := r.Node.Machines.WithTexts(ctx, d.Machine.RulesHash, d.Machine.TextsHash)
	if err != nil {
		return errmap.Wrap(err)
	}
	d.Definition = published.Definition
	d.Labels = r.LabelsOf(d.Machine)
	d.ChildLabels = map[string]*presenter.Labels{}
	if d.Former, err = r.formerVersions(ctx, d); err != nil {
		return errmap.Wrap(err)
	}
	for _, m := range slices.Backward(d.Former) {
		d.Labels = d.Labels.Or(r.LabelsOf(m))
	}
	for i := range d.File.Children {
		name := d.File.Children[i].Procedure
		if labels := r.opinionLabels(d, name); labels != nil {
			d.ChildLabels[name] = labels
		} else if child, err := r.Districts.Procedure(ctx, name, 0); err == nil {
			d.ChildLabels[name] = r.LabelsOf(child.Machine)
		} else if !errors.Is(err, errs.ErrNotFound) { // an unpublished child has no labels
			return err
		}
	}
	return nil
}

// opinionLabels returns the labels of an opinion's procedure in the versions that a case has had, the present one
// first. It returns nil for a written procedure.
func (r *Reader) opinionLabels(d *presenter.Case, name string) (labels *presenter.Labels) {
	_, child := procedure.SplitOpinion(name)
	for _, m := range append(slices.Clip(d.Former), d.Machine) {
		switch opinion := m.Opinion(child); {
		case opinion == nil:
		case labels == nil:
			labels = r.LabelsOf(opinion)
		default:
			labels = r.LabelsOf(opinion).Or(labels)
		}
	}
	return labels
}

// formerVersions returns the versions that a case has migrated from, each with the texts that the case had then.
func (r *Reader) formerVersions(ctx context.Context, d *presenter.Case) (former []*procedure.Machine, err error) {
	entries := d.Entries
	if entries == nil && len(d.File.Former) > 0 {
		entries, _, _, err = r.Node.Cases.ReadJournal(ctx, record.CaseKey(d.File.District, d.File.ID))
		if err != nil {
			return nil, err
		}
	}
	for i := 0; i < len(entries) && len(former) < len(d.File.Former); i++ {
		if entries[i].Pins() == "" {
			continue
		}
		p, err := r.Node.Machines.Pinned(ctx, &entries[i])
		former = append(former, p.Machine)
		if err != nil {
			return former, err
		}
	}
	return former, nil
}
