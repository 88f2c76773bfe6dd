package command

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// claimResultNumber sets sub.claim if sub gives the case's result a reference number. Of concurrent commands with the
// same number, the store then accepts only one, and the others are checked again. Call it before
// [executor.findNumberHolder], because the claim covers only what is committed after this call.
func (x executor) claimResultNumber(
	ctx context.Context, sub *submission, machine *procedure.Machine, file *casefile.Case,
) (err error) {
	sub.claim = store.Claim{}
	number := sub.newResultNumber(file)
	field := machine.Field(procedure.ResultNumber)
	if number == "" || field == nil || field.Personal { // personal values are never compared
		return nil
	}

	hash := sha256.Sum256([]byte(record.ResultNumberSearchText(machine.Name, number)))
	sub.claim.Name = hex.EncodeToString(hash[:16])
	sub.claim.Seen, err = kv.Claim.Bytes(ctx, x.Store, sub.key.District, sub.claim.Name)
	if err != nil {
		return errmap.Wrap(err)
	}

	// Merged districts share their numbers, but a commit covers only one district. So break the claims in the others
	// now. A rival there has then either committed already, and the search finds it, or will have to search again.
	logs, err := x.Districts.LineageLogs(ctx, sub.key.District)
	if err != nil {
		return err
	}
	for _, log := range logs {
		if log == sub.key.District {
			continue
		}
		mark, err := record.NewID(sub.now, sub.random)
		if err != nil {
			return err
		}
		if err := kv.Claim.PutBytes(ctx, x.Store, log, sub.claim.Name, mark[:]); err != nil {
			return errmap.Wrap(err)
		}
	}
	return nil
}

// newResultNumber returns the normalised reference number that s would give to the case's result. It returns "" if s
// gives none, or repeats the present number: a reissued result may keep its number, even if another case shares it.
func (s *submission) newResultNumber(file *casefile.Case) string {
	number := record.NormalResultNumber(s.input.Text(procedure.ResultNumber))
	// A correction of the number may be waiting for a unit head to confirm it. Use the corrected number then, so that
	// the head is warned too. Event is empty when the caller lists all available actions.
	mayConfirm := file.Pending != nil && (s.cmd.Event == journal.EventConfirm || s.cmd.Event == "")
	if number == "" && mayConfirm {
		number = resultNumberIn(file.Pending.Data)
	}

	if number == resultNumberIn(file.Data) {
		return ""
	}
	return number
}

// findNumberHolder checks whether the reference number that an officer enters for a result, such as a permit, is
// already in use. If another case of the same procedure used it this year, findNumberHolder records which case in
// sub.numberTakenBy. The decider then refuses the command unless the officer gives a reason.
//
// The search covers the district and any districts merged with it, but not cases that are hidden from the caller.
func (x executor) findNumberHolder(
	ctx context.Context, sub *submission, machine *procedure.Machine, file *casefile.Case,
) error {
	var err error
	sub.numberTakenBy, err = x.numberHolder(ctx, sub, machine, sub.newResultNumber(file))
	return err
}

// checkResultNumber refuses the opening in sub if another case already has Opening.ResultNumber.
func (x executor) checkResultNumber(ctx context.Context, sub *submission) error {
	number := record.NormalResultNumber(sub.opening.ResultNumber)
	if number == "" || !x.isInsider(sub) {
		return nil
	}
	empty, err := x.Node.Cases.Peek(ctx, sub.target())
	if err != nil {
		return x.explainError(ctx, sub, err)
	}

	holder, err := x.numberHolder(ctx, sub, empty.Machine, number)
	if err != nil || holder == "" {
		return err
	}
	refusal := errs.New(errs.ErrInvalid,
		"case %s has already used the result number “%s” this year; correct the number, or give a reason if one decision covers both cases",
		holder, sub.opening.ResultNumber)
	return x.unlessRetry(ctx, sub, refusal) // on a retry, the holder is the case that the first attempt opened
}

// numberHolder returns the number of the case that keeps the actor of sub from using the normalised result number, or "".
func (x executor) numberHolder(
	ctx context.Context, sub *submission, machine *procedure.Machine, number string,
) (string, error) {
	// Skip programs, which could not respond to the refusal, and applicants, who must not learn of other cases.
	isExempt := sub.cmd.Actor == journal.Program || sub.cmd.Actor == journal.Applicant
	if number == "" || isExempt {
		return "", nil
	}

	logs, err := x.Districts.LineageLogs(ctx, sub.key.District)
	if err != nil {
		return "", err
	}
	for _, log := range logs {
		holder, err := x.numberHolderIn(ctx, sub, log, machine, number)
		if err != nil || holder != "" {
			return holder, err
		}
	}
	return "", nil
}

// numberHolderIn searches one district for a result, such as a permit, that got the given reference number this year.
// It returns the case number of the case that issued the result, or "" if the caller can see no such case. The
// case of sub does not count, because it may go back to a number that it has withdrawn.
//
// The district's ID is passed as "log". The reference number must be normalised by [record.NormalResultNumber].
func (x executor) numberHolderIn(
	ctx context.Context, sub *submission, log string, machine *procedure.Machine, number string,
) (string, error) {
	// The index covers all years. An office uses each number about once a year, so the search still finds few cases.
	text := record.ResultNumberSearchText(machine.Name, number)
	ids, err := x.Store.Search(ctx, log, text, math.MaxInt32)
	if err != nil {
		return "", errmap.Wrap(err)
	}
	if machine.Confidential {
		confidential, err := x.searchConfidential(ctx, log, traits{texts: []string{text}})
		if err != nil {
			return "", err
		}
		ids = append(ids, confidential...)
	}

	for _, id := range ids {
		if id == sub.key.Case {
			continue
		}
		other, err := x.Read.Case(ctx, store.Key{District: log, Case: id})
		// If the caller is viewing a past time, a case opened since then is not found, so skip it. Skip a damaged case
		// too, so that it does not block commands on other cases.
		if errors.Is(err, errs.ErrNotFound) || errors.Is(err, store.ErrCorrupt) {
			continue
		}
		if err != nil {
			return "", err
		}

		// Skip a case that is hidden from the user, because the returned case number is shown in an error message.
		isHidden, err := x.Rights.IsHidden(ctx, other.Machine, other.File)
		if err != nil {
			return "", err
		}
		if !isHidden && gotNumberInYearOf(other.History, number, sub.now) {
			return other.Number, nil
		}
	}
	return "", nil
}

// gotNumberInYearOf reports whether the case gave number to a result in the same calendar year as now, even if that
// result has since been withdrawn. The number must be normalised by [record.NormalResultNumber].
func gotNumberInYearOf(h *history.History, number string, now time.Time) bool {
	year := h.Calendar.Local(now).Year()
	return slices.ContainsFunc(h.ResultNumbers(), func(used history.ResultNumber) bool {
		return record.NormalResultNumber(used.Input().Text) == number && h.Calendar.Local(used.At).Year() == year
	})
}

// resultNumberIn returns the reference number of a result, such as a permit number, from a list of field values. The
// number is normalised for comparison. It is "" if the field is missing, or holds personal data and so is not in the
// journal.
func resultNumberIn(data []journal.FieldValue) string {
	if number := journal.FindFieldValue(data, procedure.ResultNumber); number != nil {
		return record.NormalResultNumber(number.Input().Text)
	}
	return ""
}
