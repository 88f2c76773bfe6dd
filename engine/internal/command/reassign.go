package command

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Reassignment mirrors engine.Reassignment, which documents it.
type Reassignment struct {
	From, To string
	Actor    string
	DryRun   bool
}

// BeginReassignment checks the right and the names. It returns the actor's own scope, so that the operator moves
// only what the actor may see, and the response without its cases.
func BeginReassignment(
	ctx context.Context, scope snapshot.Scope, asked Reassignment,
) (leader snapshot.Scope, _ view.Reassignment, err error) {
	// A dry run writes nothing, so it need not be rejected, as a change is, while the clock is not trusted.
	mode := core.Change
	if asked.DryRun {
		mode = core.ConfigLogQuery
	}
	ctx, call, err := begin(ctx, scope, mode)
	if err != nil {
		return snapshot.Scope{}, view.Reassignment{}, err
	}

	district, err := call.Rights.DistrictFor(ctx, auth.OpCaseDo)
	if err != nil {
		return snapshot.Scope{}, view.Reassignment{}, err
	}
	if !call.IsOperator && asked.Actor != "" && asked.Actor != call.Who.Officer {
		return snapshot.Scope{}, view.Reassignment{}, errmap.ImpersonationError()
	}

	names, err := call.Districts.DisplayNames(ctx, district)
	if err != nil {
		return snapshot.Scope{}, view.Reassignment{}, err
	}
	findOfficer := func(typed string) (view.Person, error) {
		if typed == "" {
			return view.Person{}, errs.New(errs.ErrInvalid, "a reassignment must name the person who makes it, the current assignee and the new assignee")
		}
		id, err := call.Find.Resolve(ctx, errs.NounOfficer, district, "", typed)
		if err != nil {
			return view.Person{}, err
		}
		return view.Person{ID: id, Name: names.Officer(id)}, nil
	}

	// The operator gives up its own rights, and takes those of the leader whom it names.
	leader = scope.ConfinedTo(district)
	if call.IsOperator {
		actor, err := findOfficer(asked.Actor)
		if err != nil {
			return snapshot.Scope{}, view.Reassignment{}, err
		}
		leader.Who.Identity = view.Identity{District: district, Officer: actor.ID, Channel: call.Who.Channel}
		leader.IsOperator = false
	}

	from, err := findOfficer(asked.From)
	if err != nil {
		return snapshot.Scope{}, view.Reassignment{}, err
	}
	to, err := findOfficer(asked.To)
	if err != nil {
		return snapshot.Scope{}, view.Reassignment{}, err
	}
	if from == to {
		err := errs.New(errs.ErrInvalid, "the new assignee must be different from the current assignee")
		return snapshot.Scope{}, view.Reassignment{}, err
	}

	return leader, view.Reassignment{
		From:    from,
		To:      to,
		DryRun:  asked.DryRun,
		Moved:   []view.ListedCase{},
		Refused: []view.RefusedCase{},
	}, nil
}

// TryAssignEach is the dry run of a reassignment. It returns the refusal that the option Assign has in each case, or
// nil in its place. It is one query, which loads a page at a time.
func TryAssignEach(
	ctx context.Context, scope snapshot.Scope, cases []view.ListedCase, officer string,
) (refusals []*view.RefusalDetail, err error) {
	ctx, exec, err := begin(ctx, scope, core.Query)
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
			given := map[string]any{casefile.OfficerName: officer}
			assignment := Command{Event: journal.EventAssign, Input: given, IfMatch: page[i].ETag}
			refusal, err := exec.tryCommand(ctx, subject, assignment)
			if err != nil {
				return nil, err
			}
			refusals = append(refusals, refusal)
		}
	}
	return refusals, nil
}

// tryCommand returns why a case would refuse a command, as Client.Options does, or nil.
func (x executor) tryCommand(ctx context.Context, subject *presenter.Case, cmd Command) (*view.RefusalDetail, error) {
	sub, err := x.trialSubmission(ctx, cmd)
	if err != nil {
		return nil, err
	}

	options, err := x.options(ctx, sub, subject)
	if refused, ok := errors.AsType[*errs.RefusedError](err); ok {
		return &refused.Detail, nil
	}
	if err != nil {
		return nil, err
	}
	return options[0].Refusal, nil
}
