package engine

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/view"
)

// Reassignment asks to give all open cases that one officer holds to another.
type Reassignment struct {
	// From and To are officers of the client's district, by id or name.
	From, To string
	// Actor is the leader who acts. [Engine.Operator] must set it, and no other client may name
	// anybody but its own officer.
	Actor string
	// DryRun only reports which cases would be reassigned.
	DryRun bool
}

// Reassign sends [Assign] to each open case of r.From, the most urgent first. Each is decided and committed
// separately, so a refusal is listed and affects no other case. No due date changes, and the time so far
// stays charged to r.From. Cases that are hidden from the actor as confidential are skipped silently.
//
// It is safe to repeat, because a case that has moved is no longer r.From's. After an error some cases
// may have moved, and a repeat moves the rest. An unknown officer is ErrNotFound.
func (c *Client) Reassign(ctx context.Context, r Reassignment) (doc view.Reassignment, err error) {
	leader, doc, err := c.beginReassignment(ctx, &r)
	if err != nil {
		return view.Reassignment{}, err
	}
	ctx = WithRegisterCache(ctx)
	held, err := leader.Cases(ctx, Query{Officer: doc.From.ID, Open: true, Own: true, Order: view.ByUrgency, Applicants: true})
	if err != nil {
		return view.Reassignment{}, err
	}
	assign := leader.assignEach
	if r.DryRun {
		assign = leader.tryAssignEach
	}
	refusals, err := assign(ctx, held.Cases, doc.To.ID)
	if err != nil {
		return view.Reassignment{}, err
	}
	for i, one := range held.Cases {
		if refusals[i] == nil {
			doc.Moved = append(doc.Moved, one)
		} else {
			doc.Refused = append(doc.Refused, view.RefusedCase{ListedCase: one, Refusal: *refusals[i]})
		}
	}
	return doc, nil
}

// beginReassignment checks the right and the names. It returns the actor's own client, so that the operator moves
// only what the actor may see, and the response without its cases.
func (c *Client) beginReassignment(ctx context.Context, r *Reassignment) (leader *Client, doc view.Reassignment, err error) {
	mode := core.Change
	if r.DryRun {
		mode = core.RegisterQuery
	}
	ctx, q, err := c.begin(ctx, mode)
	if err != nil {
		return nil, doc, err
	}
	district, err := q.Rights.DistrictFor(ctx, auth.OpCaseDo)
	if err != nil {
		return nil, doc, err
	}
	names, err := q.Districts.DisplayNames(ctx, district)
	person := func(typed string) (p view.Person) {
		if err == nil && typed == "" {
			err = errs.New(ErrInvalid, "name who reassigns the cases, who holds them and who gets them")
		}
		if err == nil {
			p.ID, err = q.Find.Resolve(ctx, errs.NounOfficer, district, "", typed)
			p.Name = names.Officer(p.ID)
		}
		return p
	}
	leader = c.Within(district)
	if q.IsOperator {
		request := leader.request()
		request.Who.Identity = Identity{District: district, Officer: person(r.Actor).ID, Channel: q.Who.Channel}
		request.IsOperator = false
		leader = c.engine.newClient(request)
	} else if r.Actor != "" && r.Actor != q.Who.Officer {
		return nil, doc, errmap.ImpersonationError()
	}
	doc = view.Reassignment{From: person(r.From), To: person(r.To), DryRun: r.DryRun, Moved: []view.ListedCase{}, Refused: []view.RefusedCase{}}
	if err != nil {
		return leader, doc, err
	}
	if doc.From == doc.To {
		return leader, doc, errs.New(ErrInvalid, "the cases must go to somebody other than their holder")
	}
	return leader, doc, nil
}

// assignEach gives cases, as they were listed, to an officer. It returns the refusal of each case, or nil in its place.
func (c *Client) assignEach(ctx context.Context, cases []view.ListedCase, officer string) ([]*view.RefusalDetail, error) {
	batch := Batch{Command: Command{Event: Assign, Officer: officer}}
	for _, one := range cases {
		batch.Cases = append(batch.Cases, BatchCase{Ref: one.ID, Base: one.Base})
	}
	results, err := c.DoEach(ctx, batch)
	if err != nil {
		return nil, err
	}
	refusals := make([]*view.RefusalDetail, len(cases))
	for i, r := range results {
		if refused, ok := errors.AsType[*RefusedError](r.Err); ok {
			refusals[i] = &refused.Detail
		} else if r.Err != nil {
			return nil, r.Err
		}
	}
	return refusals, nil
}

// tryAssignEach returns what assignEach would, and changes nothing.
func (c *Client) tryAssignEach(ctx context.Context, cases []view.ListedCase, officer string) ([]*view.RefusalDetail, error) {
	refusals := make([]*view.RefusalDetail, len(cases))
	for i, one := range cases {
		doc, err := c.Options(ctx, one.ID, Opening{Command: Command{Event: Assign, Officer: officer, Base: one.Base}})
		if refused, ok := errors.AsType[*RefusedError](err); ok {
			refusals[i] = &refused.Detail
			continue
		}
		if err != nil {
			return nil, err
		}
		refusals[i] = doc.Options[0].Refusal
	}
	return refusals, nil
}
