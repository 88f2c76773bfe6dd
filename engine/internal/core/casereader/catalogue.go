package casereader

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/view"
)

// Catalogue returns every published version, with the districts that run it. For a request that is confined to a
// district, it lists no other district.
func (r *Reader) Catalogue(ctx context.Context) (view.Catalogue, error) {
	titled, err := r.catalogueDistricts(ctx)
	if err != nil {
		return view.Catalogue{}, err
	}
	published, err := r.Node.Machines.List(ctx)
	if err != nil {
		return view.Catalogue{}, errmap.Wrap(err)
	}

	// A confined request does not read all registers for the withdrawals. It sees those in its own register, below.
	var withdrawals districts.Withdrawals
	if !r.IsConfined {
		// Districts that do not answer are tolerated, because the registers of the others record these withdrawals too.
		withdrawals, err = r.Districts.Withdrawals(ctx)
		if _, err := directory.Missing(err); err != nil {
			return view.Catalogue{}, errmap.Wrap(err)
		}
	}

	highest := map[string]int{} // the versions of a procedure are listed in ascending order
	for i := range published {
		highest[published[i].Name] = published[i].Version
	}

	doc := view.Catalogue{Procedures: make([]view.CatalogueVersion, len(published)), Missing: r.MissingDistricts()}
	for i := range published {
		listed := &published[i]
		version := &doc.Procedures[i]
		version.VersionRef = view.VersionRef{
			Procedure: listed.Name,
			Version:   listed.Version,
			RulesHash: listed.RulesHash,
			TextsHash: listed.TextsHash,
		}
		version.Title = listed.Title.In(r.Lang)
		version.Code = listed.Code
		version.Level = listed.Level
		version.Decision = listed.Decision

		if err := r.addAdoptions(ctx, version, titled); err != nil {
			return view.Catalogue{}, err
		}
		// A version that some district still runs is shown as in use, even if another has withdrawn it. Otherwise it
		// may have been withdrawn from all districts, or by one that went back to an earlier version or none.
		if isUnused := len(version.Districts) == 0; isUnused {
			version.IsWithdrawn = withdrawals.Has(listed.Name, listed.Version) ||
				isWithdrawnInAny(titled, listed.Name, listed.Version, highest[listed.Name])
		}
	}
	return doc, nil
}

// catalogueDistricts returns the district to which the request is confined, or else one for each lineage that answers.
func (r *Reader) catalogueDistricts(ctx context.Context) ([]districts.TitledDistrict, error) {
	if !r.IsConfined {
		return r.TitledDistricts(ctx)
	}

	district, err := r.District(ctx, r.Within)
	if err != nil {
		return nil, err
	}
	return []districts.TitledDistrict{{Metadata: district.Register.Metadata(), Title: district.Title()}}, nil
}

// addAdoptions adds to a version of the catalogue those of the districts that run it.
func (r *Reader) addAdoptions(
	ctx context.Context, version *view.CatalogueVersion, titled []districts.TitledDistrict,
) error {
	version.Districts = []string{}
	for i, district := range titled {
		run := district.Run(version.Procedure)
		if run.Version != version.Version {
			continue
		}

		adoption := view.Adoption{DistrictTitle: district.Title, Since: district.Adopted(run)}
		// Describing the limits that a district has shortened takes the compiled procedure. It is compiled only then,
		// because a province's whole catalogue would take seconds.
		if run.Tightened != nil {
			m, err := r.Node.Machines.Get(ctx, version.RulesHash)
			if err != nil {
				return errmap.Wrap(err)
			}
			adoption.Tightened = presenter.Tightened(m, run.Tightened, r.Lang)
		}

		version.Districts = append(version.Districts, district.District)
		version.Adoptions = slices.Grow(version.Adoptions, len(titled)-i) // room for all remaining districts at once
		version.Adoptions = append(version.Adoptions, adoption)
	}
	return nil
}

// isWithdrawnInAny reports whether the register of any of the districts shows a version of a procedure as withdrawn.
// highest is the procedure's highest published version.
func isWithdrawnInAny(titled []districts.TitledDistrict, name string, version, highest int) bool {
	return slices.ContainsFunc(titled, func(district districts.TitledDistrict) bool {
		return slices.Contains(district.Run(name).ReportedWithdrawn(highest), version)
	})
}
