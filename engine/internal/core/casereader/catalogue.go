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

// Catalogue returns every published version, with the districts that run it.
func (r *Reader) Catalogue(ctx context.Context) (doc view.Catalogue, err error) {
	titled := make([]districts.TitledDistrict, 1)
	if r.IsConfined {
		var d *presenter.District
		if d, err = r.District(ctx, r.Within); err == nil {
			titled[0] = districts.TitledDistrict{Metadata: d.Register.Metadata(), Title: d.Title()}
		}
	} else {
		titled, err = r.TitledDistricts(ctx)
	}
	if err != nil {
		return doc, err
	}
	published, err := r.Node.Machines.List(ctx)
	if err != nil {
		return doc, errmap.Wrap(err)
	}
	var withdrawals districts.Withdrawals
	if !r.IsConfined {
		withdrawals, err = r.Districts.Withdrawals(ctx)
		if _, err := directory.Missing(err); err != nil { // tolerate a timeout: the registers show most withdrawals too
			return doc, errmap.Wrap(err)
		}
	}
	highest := map[string]int{}
	for i := range published {
		highest[published[i].Name] = published[i].Version
	}
	doc = view.Catalogue{Procedures: make([]view.CatalogueVersion, len(published)), Missing: r.MissingDistricts()}
	for i := range published {
		p, v := &published[i], &doc.Procedures[i]
		v.VersionRef = view.VersionRef{Procedure: p.Name, Version: p.Version, RulesHash: p.RulesHash, TextsHash: p.TextsHash}
		v.Title = p.Title.In(r.Lang)
		v.Code = p.Code
		v.Level = p.Level
		v.Decision = p.Decision
		v.Districts = []string{}
		isWithdrawn := withdrawals.Has(p.Name, p.Version)
		for j, w := range titled {
			run := w.Run(p.Name)
			if run.Version != p.Version {
				isWithdrawn = isWithdrawn || slices.Contains(run.ReportedWithdrawn(highest[p.Name]), p.Version)
				continue
			}
			a := view.Adoption{DistrictTitle: w.Title, Since: w.Adopted(run)}
			if run.Tightened != nil { // compiling a province's catalogue would take seconds
				m, err := r.Node.Machines.Get(ctx, p.RulesHash)
				if err != nil {
					return doc, errmap.Wrap(err)
				}
				a.Tightened = presenter.Tightened(m, run.Tightened, r.Lang)
			}
			v.Districts = append(v.Districts, w.District)
			v.Adoptions = append(slices.Grow(v.Adoptions, len(titled)-j), a)
		}
		v.IsWithdrawn = isWithdrawn && len(v.Districts) == 0
	}
	return doc, nil
}
