package annex

import (
	"context"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Catalogue holds the published procedures that an import may amend. It includes the corrections that users made when
// those procedures were imported, so that [Read] need not ask the same questions again. Create a Catalogue with
// [LoadCatalogue]. The zero value is an empty catalogue.
type Catalogue struct {
	procedures []*published
	divisions  []view.Choice // the units that provinces define for all their communes; see [view.Catalogue]
}

// published is an existing procedure that an import may amend. It holds the version on which the amendment will be
// based.
type published struct {
	source.Heading
	file        []byte
	next        int  // the first free version number
	isAdopted   bool // some district runs this version or is scheduled to run it
	isWithdrawn bool // the legal decision behind this version was withdrawn

	// formerDecisions lists the legal decisions that earlier versions cite, normalised by [i18n.Fold].
	formerDecisions []string

	// table holds the rows from which this version was imported, which the file stores under the key "annex". It is nil
	// if the file has no valid stored rows.
	table *table
}

// LoadCatalogue loads the published procedures that an import may amend, for use as Options.Catalogue. listed has all
// published versions, and find fetches one of them, as the Procedure method of an engine client does. from is the date
// on which the import takes effect, or today if that is later. LoadCatalogue returns the first error from find.
//
// One version of each procedure is loaded, on which amendments are based: the highest official version that does not
// start after from. For example, a fee that changes in May must not bring forward a limit that is scheduled for July.
// A version is official if one of these holds:
//
//   - A district runs it, or is scheduled to.
//   - It cites a legal decision, and has not been withdrawn.
//
// If all official versions start later, the highest of them is loaded. If none is official, the highest version is.
func LoadCatalogue(
	ctx context.Context,
	listed view.Catalogue,
	from calendar.Date,
	find func(ctx context.Context, name string, version int) (view.Procedure, error),
) (Catalogue, error) {
	versionsOf := map[string][]view.CatalogueVersion{}
	for _, v := range listed.Procedures {
		versionsOf[v.Procedure] = append(versionsOf[v.Procedure], v)
	}

	catalogue := Catalogue{divisions: listed.Divisions}
	for _, name := range slices.Sorted(maps.Keys(versionsOf)) {
		versions := versionsOf[name]

		base, file, err := baseVersion(ctx, versions, from, find)
		if err != nil {
			return Catalogue{}, err
		}
		// An amendment gets the highest version number plus one, even if it is based on an earlier version.
		added := catalogue.add(file, versions[len(versions)-1].Version+1, base.IsAdopted)
		added.isWithdrawn = base.IsWithdrawn
		// Record the earlier decisions, so that an import can detect that its annex has been superseded.
		for _, v := range versions {
			if v.Version < base.Version && v.Decision != "" {
				added.formerDecisions = append(added.formerDecisions, i18n.Fold(v.Decision))
			}
		}
	}
	return catalogue, nil
}

// baseVersion chooses the version that an import amends, as [LoadCatalogue] describes, and returns it with its file.
// versions must be in ascending order.
func baseVersion(
	ctx context.Context,
	versions []view.CatalogueVersion,
	from calendar.Date,
	find func(ctx context.Context, name string, version int) (view.Procedure, error),
) (base view.CatalogueVersion, file []byte, err error) {
	// An amendment must not inherit from a later version that was withdrawn or was only a draft. A version that cites
	// a decision is official even if no district runs it, as can happen with a provincial procedure.
	candidates := filter(versions, func(v view.CatalogueVersion) bool {
		return v.IsAdopted || (v.Decision != "" && !v.IsWithdrawn)
	})
	if len(candidates) == 0 {
		candidates = versions[len(versions)-1:]
	}

	for i, v := range slices.Backward(candidates) {
		doc, err := find(ctx, v.Procedure, v.Version)
		if err != nil {
			return view.CatalogueVersion{}, nil, err
		}
		if hasStarted(v, candidates[:i], doc.File, from) {
			return v, doc.File, nil
		}
		if file == nil {
			base = v
			file = doc.File
		}
	}
	return base, file, nil
}

// hasStarted reports whether version v, whose procedure file is file, starts no later than date. lower lists the
// procedure's lower versions.
func hasStarted(v view.CatalogueVersion, lower []view.CatalogueVersion, file []byte, date calendar.Date) bool {
	isRunning := func(v view.CatalogueVersion) bool { return len(v.Districts) > 0 }
	switch {
	case isRunning(v):
		return true
	case len(v.UnderWay) > 0:
		return slices.ContainsFunc(v.UnderWay, func(a view.Adoption) bool { return a.From <= date })
	case v.IsAdopted && slices.ContainsFunc(lower, isRunning): // it was scheduled, but a higher version took its place
		return false
	}
	return source.ReadHeading(file).From <= date
}

// add parses a published procedure file and adds it to the catalogue. next is the procedure's first free version
// number. isAdopted says whether any district runs the version in the file, or is scheduled to run it.
func (c *Catalogue) add(file []byte, next int, isAdopted bool) *published {
	p := &published{Heading: source.ReadHeading(file), file: file, next: next, isAdopted: isAdopted}
	p.table = keptTable(source.Read(file).Annex(), p.Level)
	c.procedures = append(c.procedures, p)
	return p
}

// names returns the names of the procedures in c, as a set that the caller may modify.
func (c Catalogue) names() map[string]bool {
	names := map[string]bool{}
	for _, p := range c.procedures {
		names[p.Name] = true
	}
	return names
}

// imported returns the procedures that still store the table rows from which they were imported.
func (c Catalogue) imported() []*published {
	return filter(c.procedures, func(p *published) bool { return p.table != nil })
}
