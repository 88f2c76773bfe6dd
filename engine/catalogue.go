package engine

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/view"
)

// Procedures returns every published version in its latest wording, sorted by procedure and
// version, with the districts that open new cases under it. A client that was confined by
// [Client.Within] reads only its own district.
func (c *Client) Procedures(ctx context.Context) (view.Catalogue, error) {
	ctx, q, err := c.beginRegisterQuery(ctx)
	if err != nil {
		return view.Catalogue{}, err
	}
	if err := q.Check(ctx, auth.OpProcedureShow, "", ""); err != nil {
		return view.Catalogue{}, err
	}
	return q.Catalogue(ctx)
}

func (c *call) Catalogue(ctx context.Context) (doc view.Catalogue, err error) {
	titled := make([]districts.TitledDistrict, 1)
	if c.client.isConfined {
		var d *presenter.District
		if d, err = c.District(ctx, c.client.district); err == nil {
			titled[0] = districts.TitledDistrict{Outline: d.Register.Outline(), Title: d.Title()}
		}
	} else {
		titled, err = c.TitledDistricts(ctx)
	}
	if err != nil {
		return doc, err
	}
	published, err := c.node.Machines.List(ctx)
	if err != nil {
		return doc, errmap.Wrap(err)
	}
	var withdrawals districts.Withdrawals
	if !c.client.isConfined {
		withdrawals, err = c.districts.Withdrawals(ctx)
		if _, err := directory.Missing(err); err != nil { // tolerate a timeout: the registers show most withdrawals too
			return doc, errmap.Wrap(err)
		}
	}
	highest := map[string]int{}
	for i := range published {
		highest[published[i].Name] = published[i].Version
	}
	doc = view.Catalogue{Procedures: make([]view.CatalogueVersion, len(published)), Missing: c.MissingDistricts()}
	for i := range published {
		p, v := &published[i], &doc.Procedures[i]
		v.VersionRef = view.VersionRef{Procedure: p.Name, Version: p.Version, Identity: p.Identity, Wording: p.Wording}
		v.Title = p.Title.In(c.client.lang)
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
				m, err := c.node.Machines.Get(ctx, p.Identity)
				if err != nil {
					return doc, errmap.Wrap(err)
				}
				a.Tightened = presenter.Tightened(m, run.Tightened, c.client.lang)
			}
			v.Districts = append(v.Districts, w.District)
			v.Adoptions = append(slices.Grow(v.Adoptions, len(titled)-j), a)
		}
		v.IsWithdrawn = isWithdrawn && len(v.Districts) == 0
	}
	return doc, nil
}

// TitledDistricts returns all districts that answer, sorted by id.
func (c *call) TitledDistricts(ctx context.Context) ([]districts.TitledDistrict, error) {
	logs, err := c.answeringLogs(ctx)
	if err != nil {
		return nil, err
	}
	all, err := c.districts.LineageOutlines(ctx, logs)
	if err != nil {
		return nil, err
	}
	titled := make([]districts.TitledDistrict, len(all))
	title := c.client.engine.districts.TitleLookup(ctx, len(all))
	for i, o := range all {
		titled[i] = districts.TitledDistrict{Outline: o, Title: title(o.District).In(c.client.lang)}
	}
	return titled, nil
}

// Procedure returns a published version of a procedure in its latest wording, with its file, or
// ErrNotFound. Version 0 means the highest.
func (c *Client) Procedure(ctx context.Context, name string, version int) (doc view.Procedure, err error) {
	ctx, q, err := c.admitOutsiders().begin(ctx)
	if err != nil {
		return doc, err
	}
	if err := q.Check(ctx, auth.OpProcedureShow, "", ""); err != nil {
		return doc, err
	}
	p, err := q.districts.Procedure(ctx, name, version)
	if err != nil {
		return doc, err
	}
	doc = view.NewProcedure(p.Machine, p.Definition)
	file, err := q.node.Machines.Source(ctx, p.Identity)
	doc.File = slices.Clone(file)
	return doc, errmap.Wrap(err)
}
