package casereader

import (
	"cmp"
	"context"
	"slices"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/record"
)

// AddProcedure loads the details of a case's procedure that are needed to display the case. It sets the definition, any
// versions from which the case has migrated, and the labels for the case and its child cases. It does nothing if
// c.Definition is already set.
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

	// Entries from before a migration may use names that only an earlier version declares.
	c.Former, err = r.formerVersions(ctx, c)
	if err != nil {
		return errmap.Wrap(err)
	}
	for _, former := range slices.Backward(c.Former) { // newest first, because Or keeps the labels that it already has
		c.Labels = c.Labels.Or(r.LabelsOf(former))
	}

	return r.addChildLabels(ctx, c)
}

// addChildLabels fills in c.ChildLabels with the display titles for the procedure of each of c's child cases.
func (r *Reader) addChildLabels(ctx context.Context, c *presenter.Case) error {
	for i := range c.File.Children {
		name := c.File.Children[i].Procedure
		// A request to another office has no published procedure of its own. It is declared inside the parent's
		// procedure.
		if labels := r.requestLabels(c, name); labels != nil {
			c.ChildLabels[name] = labels
			continue
		}

		labels, err := r.publishedLabels(ctx, name)
		if err != nil {
			return errmap.Wrap(err)
		}
		if labels != nil {
			c.ChildLabels[name] = labels
		}
	}
	return nil
}

// publishedLabels returns the display titles that the named procedure declares, or nil if it is not published. It is
// used to show a child case within its parent. The parent does not record which version the child uses, so the titles
// of all published versions are merged. The newest version takes precedence.
func (r *Reader) publishedLabels(ctx context.Context, name string) (*presenter.Labels, error) {
	labels := r.latestLabels[name]
	if labels != nil {
		return labels, nil
	}

	versions, err := r.Node.Machines.Versions(ctx, name)
	if len(versions) == 0 { // ignore err if there are cached versions to use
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

// requestLabels returns the display titles for a request that is declared inside c's own procedure. It merges the
// titles from all the procedure versions that c has used, and the latest takes precedence. It returns nil if name is
// not such a request.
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

// formerVersions returns the procedure versions that a case used before it was migrated to its current version, in the
// order of use. A version's texts can be edited, so each is returned with the texts that the case had then.
func (r *Reader) formerVersions(ctx context.Context, c *presenter.Case) (former []*procedure.Machine, err error) {
	migrations := len(c.File.Former)
	if migrations == 0 {
		return nil, nil
	}

	journal, err := r.Node.Cases.ReadJournal(ctx, record.CaseKey(c.File.District, c.File.ID))
	if err != nil {
		return nil, err
	}
	versions, err := r.Node.Machines.PinnedIn(ctx, journal.Entries)
	return versions[:min(migrations, len(versions))], err // the case may have migrated again since it was read
}
