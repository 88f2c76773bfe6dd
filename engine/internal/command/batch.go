package command

import (
	"context"
	"strings"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// BatchTarget is a case of a batch, or else the damage that its lookup has met.
type BatchTarget struct {
	store.Key
	Damage error
}

// FindBatch checks the command of a batch without deciding anything, and returns its cases in order.
func FindBatch(ctx context.Context, scope snapshot.Scope, cmd Command, refs []string) ([]BatchTarget, error) {
	ctx, exec, err := begin(ctx, scope.WithOutsiders().WithDesks(), core.Change)
	if err != nil {
		return nil, err
	}

	// Besides checking the command, this hides from the operator's lookups below the confidential cases that the
	// officer whom it names may not see.
	sub, err := exec.draftSubmission(cmd)
	if err != nil {
		return nil, err
	}
	if sub.isForOneCase() {
		return nil, errs.New(errs.ErrInvalid, "a command for several cases accepts only a reason, an officer and a unit as input").
			WithHint("send any other input to each case separately")
	}

	// Command.At needs a virtual clock, and a virtual clock that has not started needs Command.At. Either fault fails
	// the batch here, and not each of its commands.
	if _, err := exec.commandTime(ctx, cmd.At); err != nil {
		return nil, err
	}

	var cases []BatchTarget
	isNamed := map[store.Key]bool{} // different refs can name one case
	for _, ref := range refs {
		// Seeing the case is enough here. Do checks the right to move it, and a denial there fails that case alone.
		key, err := exec.Find.Case(ctx, ref, auth.OpCaseShow)
		// Damage is no fault of the batch. It becomes the result of that case, and the others still get the command.
		if errs.IsDamagedCase(err) {
			cases = append(cases, BatchTarget{Damage: err})
			continue
		}
		if err != nil {
			return nil, err
		}

		if isNamed[key] {
			return nil, errs.New(errs.ErrInvalid, "case «%s» is named more than once", ref)
		}
		isNamed[key] = true
		cases = append(cases, BatchTarget{Key: key})
	}
	return cases, nil
}

// isForOneCase reports whether a submission has something that several cases cannot share.
func (s *submission) isForOneCase() bool {
	for key := range s.input {
		isUnit := key == casefile.UnitName || strings.HasPrefix(key, casefile.UnitPrefix)
		isShared := key == procedure.NeedReason || key == casefile.OfficerName || isUnit
		isTermOfRuling := s.cmd.Event == journal.EventRule && isRulingValue(key) && key != casefile.RulingRevoke
		if !isShared && !isTermOfRuling {
			return true
		}
	}
	return s.cmd.Finding != "" || s.cmd.IfMatch != "" || s.cmd.InTx != nil
}
