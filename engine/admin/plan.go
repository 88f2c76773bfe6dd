package admin

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/view"
)

// describePlans describes the plans of a district.
func (c *call) describePlans(ctx context.Context, d *describe.District) (docs []view.Plan, err error) {
	plans, err := c.LoadPlans(ctx, d.Register.District)
	for _, p := range plans {
		doc := view.Plan{ID: p.ID, On: d.Calendar().DateOf(p.At), By: p.By, ByName: d.Names.Officers[p.By].Name, Changes: []string{}}
		for _, change := range p.Changes {
			doc.Changes = append(doc.Changes, change.In(d.Lang))
		}
		if p.Adoption != nil {
			published, err := c.Node.Machines.List(ctx)
			if err != nil {
				return nil, tenant.Wrap(err)
			}
			s := c.describeScheduled(p.Adoption, doc.On, published)
			doc.ID, doc.Changes = "", []string{s.Title + ": " + s.What(d.Lang)}
		}
		docs = append(docs, doc)
	}
	return docs, err
}

// CancelPlan discards a file that waits for its date in the client's district. id is that of a
// [view.Plan] in [Client.DistrictHistory]; any other is ErrNotFound. The caller needs the right to
// load files in every district in which its author needed it.
func (c Client) CancelPlan(ctx context.Context, id string) error {
	ctx, q, err := c.begin(ctx, core.Change)
	if err != nil {
		return err
	}
	district, err := q.DistrictFor(ctx, engine.OpDistrictLoad)
	if err != nil {
		return err
	}
	plans, err := q.LoadPlans(ctx, district)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(plans, func(p tenant.Plan) bool { return p.ID == id && p.File != nil })
	if i < 0 {
		return errs.New(errs.ErrNotFound, "không có thay đổi nào như vậy đang chờ", "no such change is scheduled")
	}
	for _, other := range plans[i].Rights {
		if err := q.Check(ctx, engine.OpDistrictLoad, other, ""); err != nil {
			return err
		}
	}
	return q.PutPlan(ctx, district, id, nil)
}
