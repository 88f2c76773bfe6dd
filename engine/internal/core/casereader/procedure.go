package casereader

import (
	"cmp"
	"context"
	"slices"

	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
)

// AddProcedure adds the definition of a case's procedure, its former versions, its labels and those of its children. It
// does nothing if the case has a definition already.
func (r *Reader) AddProcedure(ctx context.Context, c *presenter.Case) error {
	if c.Definition != nil {
		return nil
	}

	definition, err := r.Node.Machines.DefinitionOf(ctx, c.Machine)
	if err != nil {
		return errmap.Wrap(err)
	}
	c.Definition = definition
	c.Labels = r.LabelsOf(c.Machine)
	c.ChildLabels = map[string]*presenter.Labels{}

	// Entries from before a migration may name what only a former version declares.
	c.Former, err = r.formerVersions(ctx, c)
	if err != nil {
		return errmap.Wrap(err)
	}
	for _, former := range slices.Backward(c.Former) { // latest first, because Or keeps a label that it has already
		c.Labels = c.Labels.Or(r.LabelsOf(former))
	}

	return r.addChildLabels(ctx, c)
}

// addChildLabels adds the labels of the procedures of a case's children.
func (r *Reader) addChildLabels(ctx context.Context, c *presenter.Case) error {
	for i := range c.File.Children {
		name := c.File.Children[i].Procedure
		// A request to another office has no published procedure of its own. It is declared in that of the case.
		if labels := r.requestLabels(c, name); labels != nil {
			c.ChildLabels[name] = labels
			continue
		}

		labels, err := r.writtenLabels(ctx, name)
		if err != nil {
			return errmap.Wrap(err)
		}
		if labels != nil {
			c.ChildLabels[name] = labels
		}
	}
	return nil
}

// writtenLabels returns the labels of all versions of a child's procedure, where a later version takes precedence,
// because the parent does not record which one the child has. It returns nil for an unpublished procedure.
func (r *Reader) writtenLabels(ctx context.Context, name string) (*presenter.Labels, error) {
	labels := r.latestLabels[name]
	if labels != nil {
		return labels, nil
	}

	versions, err := r.Node.Machines.Versions(ctx, name)
	if len(versions) == 0 { // otherwise the cached versions will do, even if the store has failed
		return nil, err
	}
	for _, version := range versions {
		published, err := r.Node.Machines.Find(ctx, name, version)
		if err != nil {
			return nil, err
		}
		own := r.LabelsOf(published.Machine)
		labels = own.Or(cmp.Or(labels, own))
	}
	r.latestLabels[name] = labels
	return labels, nil
}

// requestLabels returns the labels of a request's procedure in the versions that a case has had, where a later
// version takes precedence. It returns nil for a procedure that has a file of its own.
func (r *Reader) requestLabels(c *presenter.Case, name string) *presenter.Labels {
	_, requestName := procedure.SplitRequest(name)
	versions := append(slices.Clip(c.Former), c.Machine)

	var labels *presenter.Labels
	for _, version := range versions {
		request := version.Request(requestName)
		if request == nil {
			continue
		}
		if labels == nil {
			labels = r.LabelsOf(request)
		} else {
			labels = r.LabelsOf(request).Or(labels)
		}
	}
	return labels
}

// formerVersions returns the versions that a case has migrated from, each with the texts that the case had then.
func (r *Reader) formerVersions(ctx context.Context, c *presenter.Case) (former []*procedure.Machine, err error) {
	migrations := len(c.File.Former)
	if migrations == 0 {
		return nil, nil
	}

	entries := c.Entries
	if entries == nil { // the case was described without its entries, as by DescribeFully
		journal, err := r.Node.Cases.ReadJournal(ctx, record.CaseKey(c.File.District, c.File.ID))
		if err != nil {
			return nil, err
		}
		entries = journal.Entries
	}

	// The opening and each migration pin a version. Stop before the entry that pins c.Machine, which is no former one.
	for i := 0; i < len(entries) && len(former) < migrations; i++ {
		if entries[i].Pins() == "" {
			continue
		}

		pinned, err := r.Node.Machines.Pinned(ctx, &entries[i])
		if err != nil {
			return nil, err
		}
		former = append(former, pinned.Machine)
	}
	return former, nil
}
