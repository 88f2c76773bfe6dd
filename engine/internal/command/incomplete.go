package command

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/procedure"
)

// requestOfLacks returns the supplement request that follows this opening in its first state, or nil if the state has
// none.
func (s *submission) requestOfLacks(machine *procedure.Machine, firstState string) *submission {
	transition := decider.SupplementRequest(machine, machine.State(firstState))
	if transition == nil {
		return nil
	}

	return s.followUp(procedure.NeedLacks, transition.Event, s.input.Only(procedure.NeedLacks, procedure.NeedReason))
}

// tryRequestOfLacks returns the refusal of the supplement request that would follow an incomplete opening, so that no
// case is opened without it. It returns nil for a retry, and if the opening itself would be refused.
func (s *submission) tryRequestOfLacks(ctx context.Context, exec executor) error {
	if !s.input.Has(procedure.NeedLacks) {
		return nil
	}

	empty, err := exec.Node.Cases.Peek(ctx, s.target())
	if err != nil {
		return exec.explainError(ctx, s, err)
	}
	if !decider.MayOpenIncomplete(empty.Machine) { // the opening refuses Lacks, or has its own use for it
		return nil
	}
	state, err := exec.Districts.ConfigLog(ctx, s.key.District)
	if err != nil {
		return err
	}
	// Like the real opening, the trial needs what other registers say of the districts that the input names.
	if err := s.readDistricts(ctx, exec, empty.Machine, empty.Case); err != nil {
		return err
	}

	opened, err := s.tryInNewCase(empty, state, empty.Case)
	if err != nil {
		return nil // the real opening says why
	}

	// The opening is accepted only if its state has the request. An automatic move may leave that state at once,
	// though, and the request is then refused.
	next := s.requestOfLacks(empty.Machine, opened.Entries[0].To)
	_, err = next.tryInNewCase(empty, state, opened.After())
	if refusal, isRefusal := errors.AsType[*casefile.Refusal](err); isRefusal {
		return exec.unlessRetry(ctx, s, exec.refusalError(ctx, s, empty.Machine, refusal))
	}
	return errmap.Wrap(err)
}

// requestLacks makes the supplement request if this opening, whose result is given, was incomplete. If that fails, the
// case stays opened, and a retry of the opening attempts the request again.
func (s *submission) requestLacks(ctx context.Context, exec executor, opened Result) (Result, error) {
	opening := opened.RawEntry.Opening
	if opening == nil || len(opening.Lacks) == 0 {
		return opened, nil
	}

	current, err := exec.LoadCase(ctx, s.key)
	if err != nil {
		return Result{}, err
	}
	next := s.requestOfLacks(current.Machine, opened.RawEntry.To)
	if next == nil { // this is a retry, and the case has migrated since
		return opened, nil
	}

	requested, err := exec.execute(ctx, next)
	if err != nil {
		return Result{}, err
	}
	return opened.followedBy(requested), nil
}

// followedBy returns the result of an opening with the case as a second command has left it. Its entry stays.
func (r Result) followedBy(next Result) Result {
	if next.After != nil { // a replay carries no case
		r.After = next.After
		r.Head = next.Head
		r.Machine = next.Machine
	}
	return r
}
