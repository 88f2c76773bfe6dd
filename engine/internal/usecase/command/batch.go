package command

import (
	"context"
	"strings"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/store"
)

// BatchTarget is one of the cases to which a batch sends its command. If the case could not be looked up because its
// stored data is damaged, Damage holds the error and Key is zero.
type BatchTarget struct {
	store.Key
	Damage error
}

// FindBatch prepares to send one command to several cases, for engine.Client.DoEach. It looks up the given case
// references, and returns the cases in the same order. It does not execute the command.
//
// It returns an error if the command has input that suits only one case, or if a case is not found or is named twice.
func FindBatch(ctx context.Context, scope snapshot.Scope, cmd Command, refs []string) ([]BatchTarget, error) {
	ctx, exec, err := begin(ctx, scope.WithOutsiders().WithDesks(), apicall.Change)
	if err != nil {
		return nil, err
	}

	// Call draftSubmission first, because it affects the lookups below. If the server's operator is acting as an
	// officer, draftSubmission hides the confidential cases that this officer may not see.
	sub, err := exec.draftSubmission(cmd)
	if err != nil {
		return nil, err
	}
	if sub.isForOneCase() {
		return nil, errs.New(errs.ErrInvalid, "a command for several cases accepts only a reason, an officer and a unit as input").
			WithHint("send any other input to each case separately")
	}

	// Validate cmd.At once here, so that a bad time fails the whole batch rather than each command.
	if _, err := exec.commandTime(ctx, cmd.At); err != nil {
		return nil, err
	}

	var cases []BatchTarget
	isNamed := map[store.Key]bool{} // different refs can name the same case
	for _, ref := range refs {
		// Require only the right to see the case. The right to change it is checked when the command runs, and a denial
		// then fails only that case.
		key, err := exec.Find.Case(ctx, ref, auth.OpCaseShow)
		// Report damage as the result of this case, so that the other cases still get the command.
		if errs.IsDamagedCase(err) {
			cases = append(cases, BatchTarget{Damage: err})
			continue
		}
		if err != nil {
			return nil, err
		}

		if isNamed[key] {
			return nil, errs.New(errs.ErrInvalid, "case “%s” is named more than once", ref)
		}
		isNamed[key] = true
		cases = append(cases, BatchTarget{Key: key})
	}
	return cases, nil
}

// isForOneCase reports whether s contains anything that makes sense for only one case, and so cannot be sent to a batch
// of cases. The only inputs allowed in a batch are:
//
//   - a reason
//   - the choice of an officer or of units
//   - the details of a new ruling, in which a unit head decides who is responsible for a delay
func (s *submission) isForOneCase() bool {
	for key := range s.input {
		isUnit := key == casefile.UnitName || strings.HasPrefix(key, casefile.UnitPrefix)
		isShared := key == procedure.NeedReason || key == casefile.OfficerName || isUnit
		isTermOfRuling := s.cmd.Event == journal.EventRule && isRulingValue(key) && key != casefile.RulingRevoke
		if !isShared && !isTermOfRuling {
			return true
		}
	}
	return len(s.cmd.Clear) > 0 || s.cmd.Finding != "" || s.cmd.IfMatch != "" || s.cmd.InTx != nil
}
