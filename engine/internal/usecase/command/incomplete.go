package command

import (
	"context"
	"errors"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/record"
)

// answerOf builds the command that asks the applicant for missing documents ("lacks"), straight after s has
// opened a case with an incomplete application. The command takes the list of documents and the reason from the input
// of s. If Opening.Decline is set, the command declines the application instead.
//
// The firstState parameter is the state in which the case starts. The result is nil if that state has no such
// transition.
func (s *submission) answerOf(machine *procedure.Machine, firstState string) *submission {
	transition := decider.SupplementRequest(machine, machine.State(firstState))
	given := s.input.Only(procedure.NeedLacks, procedure.NeedReason)
	if s.opening.Decline != "" {
		transition = decider.Declining(machine, machine.State(firstState))
		given = s.input.Only().With(procedure.NeedReason, s.opening.Decline)
	}
	if transition == nil {
		return nil
	}

	return s.followUp(record.AnswerAtOpening, transition.Event, given)
}

// tryAnswer checks an application that lacks some documents, before its case is opened. The input named "lacks"
// lists those documents. Such an application needs two commands: one opens the case, and the other asks the applicant
// for the documents. tryAnswer tries both in memory, and returns an error if the second would be refused, so
// that no case is opened without its request. It checks an application that is declined at once in the same way.
//
// It returns nil for any other application, or if s is a retry. It also returns nil if the opening itself would be
// refused, because the real opening reports that.
func (s *submission) tryAnswer(ctx context.Context, exec executor) error {
	declines := s.opening.Decline != ""
	if declines && s.opening.Received != "" {
		return errs.New(errs.ErrInvalid, "an application that is declined at once cannot have an earlier time of receipt; clear that field")
	}
	if !declines && !s.input.Has(procedure.NeedLacks) {
		return nil
	}

	empty, err := exec.Node.Cases.Peek(ctx, s.target())
	if err != nil {
		return exec.explainError(ctx, s, err)
	}
	// No second command follows if the procedure does not allow incomplete applications, or if its opening uses the
	// input "lacks" for a purpose of its own.
	if !declines && !decider.MayOpenIncomplete(empty.Machine) {
		return nil
	}
	state, err := exec.Districts.ConfigLog(ctx, s.key.District)
	if err != nil {
		return err
	}
	// Like the real opening, the trial needs facts about the districts that the input names.
	if err := s.readDistricts(ctx, exec, empty.Machine, empty.Case); err != nil {
		return err
	}

	opened, err := s.tryInNewCase(empty, state, empty.Case)
	if err != nil {
		return nil // the real opening will report the error
	}

	// The opening was accepted, so the case's first state has a transition for requesting any missing documents. The
	// request can still be refused, as when an automatic transition leaves that state at once.
	next := s.answerOf(empty.Machine, opened.Entries[0].To)
	if next == nil {
		return errs.New(errs.ErrInvalid, "this procedure does not let the desk decline an application at once")
	}
	_, err = next.tryInNewCase(empty, state, opened.After())
	if refusal, isRefusal := errors.AsType[*casefile.Refusal](err); isRefusal {
		return exec.unlessRetry(ctx, s, exec.refusalError(ctx, s, empty.Machine, refusal))
	}
	return errmap.Wrap(err)
}

// sendAnswer asks the applicant for the missing documents, if s has just opened a case with an incomplete
// application. The opening's entry lists those documents in Lacks. With Opening.Decline, it declines the application
// instead. sendAnswer takes the result of the opening, and returns that result updated with the case's new state.
//
// If the request fails, the case stays open, and a retry of the opening attempts the request again.
func (s *submission) sendAnswer(ctx context.Context, exec executor, opened Result) (Result, error) {
	opening := opened.RawEntry.Opening
	if opening == nil || (len(opening.Lacks) == 0 && s.opening.Decline == "") {
		return opened, nil
	}

	current, err := exec.LoadCase(ctx, s.key)
	if err != nil {
		return Result{}, err
	}
	next := s.answerOf(current.Machine, opened.RawEntry.To)
	if next == nil { // this is a retry, and the case has since migrated to another version
		return opened, nil
	}

	requested, err := exec.execute(ctx, next)
	if err != nil {
		return Result{}, err
	}
	return opened.followedBy(requested), nil
}

// followedBy is used when a second command immediately follows the opening of a case. It returns a copy of the
// opening's result r, in which the state of the case is taken from the second command's result. RawEntry remains the
// entry of the opening.
func (r Result) followedBy(next Result) Result {
	if next.After != nil { // nil if the second command was a retry
		r.After = next.After
		r.Head = next.Head
		r.Machine = next.Machine
	}
	return r
}
