package engine

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/tenant"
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
	if err := q.Check(ctx, OpProcedureShow, "", ""); err != nil {
		return view.Catalogue{}, err
	}
	return q.Catalogue(ctx)
}

func (c *call) Catalogue(ctx context.Context) (doc view.Catalogue, err error) {
	districts := make([]tenant.TitledDistrict, 1)
	if c.client.isConfined {
		var d *describe.District
		if d, err = c.District(ctx, c.client.district); err == nil {
			districts[0] = tenant.TitledDistrict{Outline: d.Register.Outline(), Title: d.Title()}
		}
	} else {
		districts, err = c.TitledDistricts(ctx)
	}
	if err != nil {
		return doc, err
	}
	published, err := c.node.Machines.List(ctx)
	if err != nil {
		return doc, tenant.Wrap(err)
	}
	var withdrawals tenant.Withdrawals
	if !c.client.isConfined {
		withdrawals, err = c.registry.Withdrawals(ctx)
		if _, err := node.Missing(err); err != nil { // tolerate a timeout: the registers show most withdrawals too
			return doc, tenant.Wrap(err)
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
		for j, w := range districts {
			run := w.Run(p.Name)
			if run.Version != p.Version {
				isWithdrawn = isWithdrawn || slices.Contains(run.ReportedWithdrawn(highest[p.Name]), p.Version)
				continue
			}
			a := view.Adoption{DistrictTitle: w.Title, Since: w.Adopted(run)}
			if run.Tightened != nil { // compiling a province's catalogue would take seconds
				m, err := c.node.Machines.Get(ctx, p.Identity)
				if err != nil {
					return doc, tenant.Wrap(err)
				}
				a.Tightened = describe.Tightened(m, run.Tightened, c.client.lang)
			}
			v.Districts = append(v.Districts, w.District)
			v.Adoptions = append(slices.Grow(v.Adoptions, len(districts)-j), a)
		}
		v.IsWithdrawn = isWithdrawn && len(v.Districts) == 0
	}
	return doc, nil
}

// TitledDistricts returns all districts that answer, sorted by id.
func (c *call) TitledDistricts(ctx context.Context) ([]tenant.TitledDistrict, error) {
	logs, err := c.answeringLogs(ctx)
	if err != nil {
		return nil, err
	}
	all, err := c.registry.LineageOutlines(ctx, logs)
	if err != nil {
		return nil, err
	}
	districts := make([]tenant.TitledDistrict, len(all))
	title := c.client.engine.registry.TitleLookup(ctx, len(all))
	for i, o := range all {
		districts[i] = tenant.TitledDistrict{Outline: o, Title: title(o.District).In(c.client.lang)}
	}
	return districts, nil
}

// Procedure returns a published version of a procedure in its latest wording, with its file, or
// ErrNotFound. Version 0 means the highest.
func (c *Client) Procedure(ctx context.Context, name string, version int) (doc view.Procedure, err error) {
	ctx, q, err := c.admitOutsiders().begin(ctx)
	if err != nil {
		return doc, err
	}
	if err := q.Check(ctx, OpProcedureShow, "", ""); err != nil {
		return doc, err
	}
	p, err := q.registry.Procedure(ctx, name, version)
	if err != nil {
		return doc, err
	}
	doc = view.NewProcedure(p.Machine, p.Definition)
	file, err := q.node.Machines.Source(ctx, p.Identity)
	doc.File = slices.Clone(file)
	return doc, tenant.Wrap(err)
}
