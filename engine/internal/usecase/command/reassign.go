package command

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Reassignment is a request to move all open cases from one officer (From) to another (To). Actor is the unit head who
// orders it. The server's operator must set Actor; other callers may leave it empty. With DryRun, the cases are checked
// but not changed.
type Reassignment struct {
	From, To string
	Actor    string
	DryRun   bool
}

// BeginReassignment validates a request to give all open cases of one officer to another officer. It checks that the
// caller may act on cases, and looks up the officers.
//
// The first result is the scope (identity and rights) of the officer who orders the reassignment. Use it to list and
// assign the cases, so that only cases visible to that officer are moved. The second result is the response, with its
// lists of cases still empty.
func BeginReassignment(
	ctx context.Context, scope snapshot.Scope, asked Reassignment,
) (leader snapshot.Scope, _ view.Reassignment, err error) {
	// Treat a dry run as a query. It writes nothing, so it can run even while changes are blocked because the clock is
	// not trusted.
	mode := apicall.Change
	if asked.DryRun {
		mode = apicall.ConfigLogQuery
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
		return view.Person{ID: id, Name: names.Label(id)}, nil
	}

	// Replace the operator's unlimited rights with the rights of the officer named in asked.Actor.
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

// TryAssignEach checks whether each of the cases could be assigned to the given officer, without changing anything. It
// implements the dry run of a reassignment. refusals[i] says why cases[i] would be refused, or is nil if the assignment
// would succeed.
func TryAssignEach(
	ctx context.Context, scope snapshot.Scope, cases []view.ListedCase, officer string,
) (refusals []*view.RefusalDetail, err error) {
	ctx, exec, err := begin(ctx, scope, apicall.Query)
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

// tryCommand checks whether a case would accept cmd, without writing anything. It returns the reason why cmd would be
// refused, or nil if cmd is allowed. The checks are the same as in [Options].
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
