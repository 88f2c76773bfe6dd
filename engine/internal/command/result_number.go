package command

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// findNumberHolder sets sub.numberTakenBy, if an officer's submission gives a case the number of a result that another
// case of the procedure got this year, in the same district or another of its lineage, as after a merger. It ignores
// the cases that the caller may not see.
//
// Nothing locks the number, so two commands at the same moment can both get it. The check is meant for a person's slip
// of the hand.
func (x executor) findNumberHolder(
	ctx context.Context, sub *submission, machine *procedure.Machine, file *casefile.Case,
) error {
	sub.numberTakenBy = "" // an earlier attempt to commit may have set it

	number := record.NormalResultNumber(sub.input.Text(procedure.ResultNumber))
	// The head who confirms a correction is warned as its requester was. A submission for forms may name no event.
	mayConfirm := file.Pending != nil && (sub.cmd.Event == journal.EventConfirm || sub.cmd.Event == "")
	if number == "" && mayConfirm {
		number = resultNumberIn(file.Pending.Data)
	}

	keepsNumber := number == resultNumberIn(file.Data) // a reissued result may do so, even if its number is shared
	// A program could not answer the refusal, and an applicant may see no other case.
	isExempt := sub.cmd.Actor == journal.Program || sub.cmd.Actor == journal.Applicant
	if number == "" || keepsNumber || isExempt {
		return nil
	}

	logs, err := x.Districts.LineageLogs(ctx, sub.key.District)
	if err != nil {
		return err
	}

	for _, log := range logs {
		sub.numberTakenBy, err = x.numberHolderIn(ctx, log, machine.Name, number, sub.now)
		if err != nil {
			return err
		}
		if sub.numberTakenBy != "" {
			break
		}
	}
	return nil
}

// numberHolderIn returns the number of a case in one log whose result got a normalised number this year, or "".
func (x executor) numberHolderIn(
	ctx context.Context, log, procedureName, number string, now time.Time,
) (string, error) {
	// The index has no years, but an office's book gives a number about once a year, so this finds few cases.
	text := record.ResultNumberSearchText(procedureName, number)
	ids, err := x.Store.Search(ctx, log, text, math.MaxInt32)
	if err != nil {
		return "", errmap.Wrap(err)
	}

	for _, id := range ids {
		other, err := x.Read.Case(ctx, store.Key{District: log, Case: id})
		// A case that was opened after the client's time is not found. A damaged one must not hold up the others.
		if errors.Is(err, errs.ErrNotFound) || errors.Is(err, store.ErrCorrupt) {
			continue
		}
		if err != nil {
			return "", err
		}

		// The caller is told the holder's number, which must not reveal a case that is hidden from them.
		isHidden, err := x.Rights.IsHidden(ctx, other.Machine, other.File)
		if err != nil {
			return "", err
		}
		if !isHidden && gotNumberInYearOf(other.History, number, now) {
			return other.Number, nil
		}
	}
	return "", nil
}

// gotNumberInYearOf reports whether a case has a normalised number, and was given it in the calendar year of now. A
// number that has been corrected since is free again.
func gotNumberInYearOf(h *history.History, number string, now time.Time) bool {
	year := h.Calendar.Local(now).Year()
	givesNumber := func(e history.Entry) bool {
		return resultNumberIn(e.Data) == number && h.Calendar.Local(e.At).Year() == year
	}
	return resultNumberIn(h.Case.Data) == number && slices.ContainsFunc(h.Entries, givesNumber)
}

// resultNumberIn returns the normalised number of a result among some data, or "" if there is none or it is personal.
func resultNumberIn(data []journal.FieldValue) string {
	i := slices.IndexFunc(data, func(d journal.FieldValue) bool { return d.Name == procedure.ResultNumber })
	if i < 0 {
		return ""
	}
	return record.NormalResultNumber(data[i].Input().Text)
}
