package annex

import (
	"context"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// Catalogue holds the published procedures that an annex may amend, with the answers that were given when they were
// imported. The zero Catalogue is empty.
type Catalogue struct {
	procedures []*published
	divisions  []view.Choice // as in [view.Catalogue]
}

// published is the version of a procedure on which its amendment builds.
type published struct {
	source.Heading
	file        []byte
	next        int  // the first free version number
	isAdopted   bool // some district runs it or has scheduled it
	isWithdrawn bool // its decision was withdrawn

	// formerDecisions are those of the earlier versions, folded.
	formerDecisions []string

	// table is the procedure that the rows under the file's key annex describe. It is nil for a file without them.
	table *table
}

// LoadCatalogue reads the listed procedures with find, which is the method Procedure of an engine's client. Of
// each procedure it takes the highest version that is in force, is scheduled, or names a decision and is not withdrawn.
// If there is none, it takes the highest. It stops at the first error of find, and returns that.
func LoadCatalogue(
	ctx context.Context,
	listed view.Catalogue,
	find func(ctx context.Context, name string, version int) (view.Procedure, error),
) (Catalogue, error) {
	versionsOf := map[string][]view.CatalogueVersion{}
	for _, v := range listed.Procedures {
		versionsOf[v.Procedure] = append(versionsOf[v.Procedure], v)
	}

	catalogue := Catalogue{divisions: listed.Divisions}
	for _, name := range slices.Sorted(maps.Keys(versionsOf)) {
		versions := versionsOf[name]

		// An amendment should not inherit from a later version that was withdrawn or was only a draft. A version that
		// names a decision is official even if no district runs it, as may be so for one of the province.
		last := versions[len(versions)-1]
		base := last
		for _, v := range versions {
			hasEffectiveDecision := v.Decision != "" && !v.IsWithdrawn
			if v.IsAdopted || hasEffectiveDecision {
				base = v
			}
		}

		doc, err := find(ctx, name, base.Version)
		if err != nil {
			return Catalogue{}, err
		}
		// The next version needs a free number, so it follows the last one even if it builds on an earlier one.
		added := catalogue.add(doc.File, last.Version+1, base.IsAdopted)
		added.isWithdrawn = base.IsWithdrawn
		// The decisions of the earlier versions let an import notice that its annex has been superseded.
		for _, v := range versions {
			if v.Version < base.Version && v.Decision != "" {
				added.formerDecisions = append(added.formerDecisions, i18n.Fold(v.Decision))
			}
		}
	}
	return catalogue, nil
}

// add adds a published file to the catalogue.
func (c *Catalogue) add(file []byte, next int, isAdopted bool) *published {
	p := &published{Heading: source.ReadHeading(file), file: file, next: next, isAdopted: isAdopted}
	p.table = keptTable(source.Read(file).Annex(), p.Level)
	c.procedures = append(c.procedures, p)
	return p
}

// names returns a new set of the names of the published procedures.
func (c Catalogue) names() map[string]bool {
	names := map[string]bool{}
	for _, p := range c.procedures {
		names[p.Name] = true
	}
	return names
}

// imported returns the procedures that have kept their rows.
func (c Catalogue) imported() []*published {
	return filter(c.procedures, func(p *published) bool { return p.table != nil })
}
