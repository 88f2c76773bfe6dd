package admin

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/view"
)

// CancelPlan discards a district file that waits for its date in the client's district. id is the ID of a [view.Plan]
// from [Client.DistrictHistory]. To cancel a scheduled adoption, use [Client.Adopt].
//
// The caller needs [auth.OpDistrictLoad] in the client's district. If an officer is the file's author, the caller also
// needs it in each district that the file continues and that officer administered. The error is [engine.ErrNotFound]
// if no planned file has that id.
func (c Client) CancelPlan(ctx context.Context, id string) error {
	ctx, call, err := c.begin(ctx, core.Change)
	if err != nil {
		return err
	}
	district, err := call.Rights.DistrictFor(ctx, auth.OpDistrictLoad)
	if err != nil {
		return err
	}

	plans, err := call.Districts.Plans(ctx, district)
	if err != nil {
		return err
	}
	// A plan without a file is an adoption.
	i := slices.IndexFunc(plans, func(p districts.Plan) bool { return p.ID == id && p.File != nil })
	if i < 0 {
		return errs.New(errs.ErrNotFound, "no such change is scheduled")
	}
	plan := &plans[i]

	// Rights are the districts of the file that its author administered. Cancelling takes the same authority.
	for _, other := range plan.Rights {
		if err := call.Rights.Check(ctx, auth.OpDistrictLoad, other, ""); err != nil {
			return err
		}
	}

	by, err := call.Rights.AuthorIn(ctx, district)
	if err != nil {
		return err
	}
	return call.Districts.DropPlan(ctx, plan, by)
}

// describePlans describes the plans of a district. An adoption gets no id, because [Client.CancelPlan] does not accept
// it.
func (c *call) describePlans(ctx context.Context, d *presenter.District) (docs []view.Plan, err error) {
	plans, err := c.Districts.Plans(ctx, d.Register.District)
	if err != nil {
		return nil, err
	}

	for _, plan := range plans {
		doc := view.Plan{
			ID:      plan.ID,
			On:      d.Calendar().DateOf(plan.At),
			By:      plan.By,
			ByName:  d.Names.Officers[plan.By].Name,
			Changes: []string{},
		}
		for _, change := range plan.Changes {
			doc.Changes = append(doc.Changes, change.In(d.Lang))
		}

		// An adoption has no file whose changes could be listed, so one line names what is adopted.
		if plan.Adoption != nil {
			published, err := c.Node.Machines.List(ctx)
			if err != nil {
				return nil, errmap.Wrap(err)
			}
			scheduled := c.describeScheduled(plan.Adoption, doc.On, published)
			doc.ID = ""
			doc.Changes = []string{scheduled.Title + ": " + scheduled.What(d.Lang)}
		}
		docs = append(docs, doc)
	}
	return docs, nil
}
