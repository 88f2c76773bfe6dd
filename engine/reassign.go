package engine

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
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
	assign := leader.assignEach
	if r.DryRun {
		assign = leader.tryAssignEach
	}

	// The list and each assignment are separate calls, which the cache spares from reading the register one by one.
	ctx = WithRegisterCache(ctx)
	query := Query{Officer: doc.From.ID, Open: true, Order: view.ByUrgency, Applicants: true}
	held, err := leader.Cases(ctx, query)
	if err != nil {
		return view.Reassignment{}, err
	}
	refusals, err := assign(ctx, held.Cases, doc.To.ID)
	if err != nil {
		return view.Reassignment{}, err
	}

	for i, listed := range held.Cases {
		if refusals[i] == nil {
			doc.Moved = append(doc.Moved, listed)
		} else {
			doc.Refused = append(doc.Refused, view.RefusedCase{ListedCase: listed, Refusal: *refusals[i]})
		}
	}
	return doc, nil
}

// beginReassignment checks the right and the names. It returns the actor's own client, so that the operator moves
// only what the actor may see, and the response without its cases.
func (c *Client) beginReassignment(
	ctx context.Context, asked *Reassignment,
) (leader *Client, _ view.Reassignment, err error) {
	// A dry run writes nothing, so it need not be rejected, as a change is, while the clock is not trusted.
	mode := core.Change
	if asked.DryRun {
		mode = core.RegisterQuery
	}
	ctx, call, err := c.begin(ctx, mode)
	if err != nil {
		return nil, view.Reassignment{}, err
	}

	district, err := call.Rights.DistrictFor(ctx, auth.OpCaseDo)
	if err != nil {
		return nil, view.Reassignment{}, err
	}
	if !call.IsOperator && asked.Actor != "" && asked.Actor != call.Who.Officer {
		return nil, view.Reassignment{}, errmap.ImpersonationError()
	}

	names, err := call.Districts.DisplayNames(ctx, district)
	if err != nil {
		return nil, view.Reassignment{}, err
	}
	findOfficer := func(typed string) (view.Person, error) {
		if typed == "" {
			return view.Person{}, errs.New(ErrInvalid, "name who reassigns the cases, who holds them and who gets them")
		}
		id, err := call.Find.Resolve(ctx, errs.NounOfficer, district, "", typed)
		if err != nil {
			return view.Person{}, err
		}
		return view.Person{ID: id, Name: names.Officer(id)}, nil
	}

	// The operator gives up its own rights, and takes those of the leader whom it names.
	leader = c.Within(district)
	if call.IsOperator {
		actor, err := findOfficer(asked.Actor)
		if err != nil {
			return nil, view.Reassignment{}, err
		}
		request := leader.request()
		request.Who.Identity = Identity{District: district, Officer: actor.ID, Channel: call.Who.Channel}
		request.IsOperator = false
		leader = c.engine.newClient(request)
	}

	from, err := findOfficer(asked.From)
	if err != nil {
		return nil, view.Reassignment{}, err
	}
	to, err := findOfficer(asked.To)
	if err != nil {
		return nil, view.Reassignment{}, err
	}
	if from == to {
		return nil, view.Reassignment{}, errs.New(ErrInvalid, "the cases must go to somebody other than their holder")
	}

	return leader, view.Reassignment{
		From:    from,
		To:      to,
		DryRun:  asked.DryRun,
		Moved:   []view.ListedCase{},
		Refused: []view.RefusedCase{},
	}, nil
}

// assignEach gives cases to an officer. It returns the refusal of each case, or nil in its place. Each command has the
// base with which its case was listed, so that it is refused if somebody has moved the case since.
func (c *Client) assignEach(
	ctx context.Context, cases []view.ListedCase, officer string,
) ([]*view.RefusalDetail, error) {
	batch := Batch{Command: Command{Event: Assign, Input: map[string]any{Officer: officer}}}
	for _, listed := range cases {
		batch.Cases = append(batch.Cases, BatchCase{Ref: listed.ID, Base: listed.Base})
	}
	results, err := c.DoEach(ctx, batch)
	if err != nil {
		return nil, err
	}

	refusals := make([]*view.RefusalDetail, len(cases))
	for i, result := range results {
		// A refusal concerns one case, and is listed. Any other error fails the call, which can be repeated.
		if refused, ok := errors.AsType[*RefusedError](result.Err); ok {
			refusals[i] = &refused.Detail
		} else if result.Err != nil {
			return nil, result.Err
		}
	}
	return refusals, nil
}

// tryAssignEach is the dry run of assignEach. It returns the refusal that the option Assign has in each case, or nil in
// its place. It is one query, which loads a page at a time.
func (c *Client) tryAssignEach(
	ctx context.Context, cases []view.ListedCase, officer string,
) (refusals []*view.RefusalDetail, err error) {
	ctx, exec, err := c.beginCommand(ctx, core.Query)
	if err != nil {
		return nil, err
	}

	for page := range slices.Chunk(cases, snapshot.PageSize) {
		keys := make([]store.Key, len(page))
		for i := range page {
			keys[i] = record.CaseKey(page[i].District, page[i].ID)
		}
		subjects, err := exec.Read.Cases(ctx, keys)
		if err != nil {
			return nil, err
		}

		for i, subject := range subjects {
			assignment := Command{Event: Assign, Input: map[string]any{Officer: officer}, Base: page[i].Base}
			refusal, err := exec.tryCommand(ctx, subject, assignment)
			if err != nil {
				return nil, err
			}
			refusals = append(refusals, refusal)
		}
	}
	return refusals, nil
}

// tryCommand returns why a case would refuse a command, as [Client.Options] does, or nil.
func (x executor) tryCommand(ctx context.Context, subject *presenter.Case, cmd Command) (*view.RefusalDetail, error) {
	req, err := x.draftRequest(cmd)
	if err != nil {
		return nil, err
	}
	req.now, err = x.commandTime(ctx, time.Time{})
	if err != nil {
		return nil, err
	}

	options, err := x.options(ctx, req, subject)
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		return &refused.Detail, nil
	}
	if err != nil {
		return nil, err
	}
	return options[0].Refusal, nil
}
