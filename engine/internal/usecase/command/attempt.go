package command

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/store"
)

// preparation holds a command that has been checked and converted for the decider, and the state of the case for which
// that was done. It is kept between attempts to commit, so that the work is repeated only if the case has changed.
type preparation struct {
	cmd    *decider.Command
	loaded *txn.LoadedCase // the case for which cmd was prepared; nil before the first attempt
	// given holds the command's personal values as they were before the first attempt. Preparation appends more values,
	// so each attempt starts again from this list.
	given []store.PrivateValue
}

// fits reports whether the prepared command can be reused after its case was reloaded. That is so if the case has no
// new entries and the same procedure version, as when only the district's configuration has changed. Reuse avoids
// repeating the checks and generating new salts.
func (p preparation) fits(loaded *txn.LoadedCase) bool {
	return p.loaded != nil && loaded.Case.Seq == p.loaded.Case.Seq && loaded.Machine == p.loaded.Machine
}

// prepareAttempt validates a submission against the case in tx, and converts it into a command for the decider. It is
// called for each attempt to commit the command. last is the result from the previous attempt, which is reused if the
// case has not changed.
//
// limited is ctx with the command's timeout added.
func (x executor) prepareAttempt(
	ctx, limited context.Context, sub *submission, tx *txn.Txn, last preparation,
) (preparation, error) {
	// Never reuse what depends on more than the case: a result's number on other cases, and the opening of a
	// confidential case on the staff's names.
	dependsOnOthers := sub.claim.Name != "" || (sub.opening != nil && tx.Loaded.Machine.Confidential)
	if last.fits(tx.Loaded) && !dependsOnOthers {
		return last, nil
	}

	for {
		sub.private = last.given
		cmd, err := x.prepareFor(ctx, sub, tx.Loaded)
		if err == nil {
			return preparation{cmd: cmd, loaded: tx.Loaded, given: last.given}, nil
		}
		if !tx.IsFromCache() {
			return preparation{}, err
		}

		// The cached case may be out of date, so reload it and try again before reporting the error.
		if err := tx.Reload(limited); err != nil {
			return preparation{}, x.explainError(ctx, sub, err)
		}
	}
}

// prepareFor checks that the caller may send sub to the loaded case, and converts sub into a command for the decider.
// It looks up the outside facts that the decider needs, parses the input, and replaces personal values with salted
// hashes.
func (x executor) prepareFor(ctx context.Context, sub *submission, loaded *txn.LoadedCase) (*decider.Command, error) {
	machine := loaded.Machine
	isOpening := sub.newCase != nil

	// If the caller may not see the case, pretend that it does not exist. A migration to another procedure version is
	// exempt, because it must reach hidden cases too.
	if !isOpening && sub.migration == nil {
		isHidden, err := x.Rights.IsHidden(ctx, machine, loaded.Case)
		if err != nil {
			return nil, err
		}
		if isHidden {
			return nil, errmap.NoCase(sub.key.Case.String())
		}
	}

	// A front desk may receive cases on behalf of another district, but has only limited rights in them.
	if err := x.checkOtherDesk(ctx, sub, machine, loaded.Case); err != nil {
		return nil, err
	}

	// Skip these checks in a trial run, which tests a draft procedure on invented cases. A draft need not be in force
	// yet, and there is no real data to protect.
	if isOpening && !x.Node.Epochs.IsTrial() {
		err := cmp.Or(
			x.Rights.CheckOpening(machine.Name, machine.Confidential),
			x.checkKeyless(ctx, sub, machine),
			checkInForce(machine, loaded.Calendar, sub.now),
		)
		if err != nil {
			return nil, err
		}
	}

	// An external program must say which journal entry it last saw, unless it is opening the case. Otherwise a delayed
	// command could change a case that has moved on in the meantime.
	if sub.cmd.Actor == journal.Program && sub.cmd.IfMatch == "" && !isOpening {
		refusal := &casefile.Refusal{
			Code: casefile.CodeIfMatchRequired, Event: sub.cmd.Event, Reason: ifMatchIsRequired,
		}
		return nil, x.Refused(sub.key.District, sub.key.Case.String(), refusal)
	}

	if err := x.claimResultNumber(ctx, sub, machine, loaded.Case); err != nil {
		return nil, err
	}
	if err := x.findNumberHolder(ctx, sub, machine, loaded.Case); err != nil {
		return nil, err
	}
	if err := x.findNamedOfficers(ctx, sub, machine, sub.key.District); err != nil {
		return nil, err
	}
	if err := x.findRecipient(ctx, sub, machine, loaded.Case); err != nil {
		return nil, err
	}
	if err := x.findFiled(ctx, sub, machine, loaded.Case); err != nil {
		return nil, err
	}
	if err := x.findPersonalCells(ctx, sub, machine, loaded.Case); err != nil {
		return nil, err
	}
	if err := sub.readDistricts(ctx, x, machine, loaded.Case); err != nil {
		return nil, err
	}
	if err := x.checkFileLimits(ctx, sub, machine); err != nil {
		return nil, err
	}

	cmd, err := sub.prepare(loaded.Case, machine, loaded.Calendar)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	return cmd, checkReceipt(cmd, machine, loaded.Calendar)
}

var ifMatchIsRequired = i18n.T("a command from a program must include the “etag” of the case as the program last read it")

// checkInForce returns an ErrInvalid if the legal start date of procedure version m is after today. No case may be
// opened under a version before that date.
func checkInForce(m *procedure.Machine, cal *calendar.Calendar, now time.Time) error {
	if cal.DateOf(now) >= m.Legal.From {
		return nil
	}

	from := cal.Zone().FormatDate(m.Legal.From)
	message := i18n.T("version %d of “%s” takes effect only on %s", m.Version, m.Title, from)
	return errs.New(errs.ErrInvalid, "%s", message).
		WithHint("ask an administrator to adopt the version of the procedure that applies today")
}

// decideAndCommit makes one attempt to turn cmd into journal entries and commit them. It first completes cmd with facts
// from the loaded case, such as which documents are merely being submitted again (cmd.Unchanged).
//
// If it returns true, tx.Result holds the outcome, which may be a refusal. If it returns false and no error, the caller
// should try again. The usual cause is that another writer committed first; tx has already reloaded the case.
//
// limited is ctx with the command's timeout added.
func (x executor) decideAndCommit(
	ctx, limited context.Context, sub *submission, cmd *decider.Command, tx *txn.Txn,
) (done bool, err error) {
	cmd.Expect, err = sub.lastSeen(ctx, tx)
	if err != nil {
		return false, err
	}
	if err := checkRuling(limited, tx, cmd); err != nil {
		return false, err
	}
	if err := tx.MarkUnchanged(limited, cmd, sub.private); err != nil {
		return false, err
	}
	cmd.Unchanged = slices.DeleteFunc(cmd.Unchanged, sub.supplementsOnPaper)
	cmd.Personal, err = x.Node.Cases.FormulaInputs(limited, tx.Loaded.Machine, tx.Loaded.Case, nil)
	if err != nil {
		return false, err
	}

	cmd.AssignedOfficer = "" // clear the choice of an earlier attempt that lost to another writer
	tx.Claim = sub.claim
	tx.Decide(cmd)
	if sub.newCase != nil && tx.IsAccepted() {
		if err := x.recordSimilar(limited, sub, cmd, tx); err != nil {
			return false, err
		}
	}
	if err := x.assignAutomatically(limited, tx, cmd, sub.now); err != nil {
		return false, err
	}
	return tx.Commit(limited, sub.private)
}

// lastSeen returns the sequence number of the last entry that the sender has seen, according to the ETag in
// Command.IfMatch. The decider uses this number to refuse a command based on an outdated view of the case. lastSeen
// returns 0 if there is nothing to check.
func (s *submission) lastSeen(ctx context.Context, tx *txn.Txn) (int64, error) {
	if s.ifMatch.Seq == 0 || s.newCase != nil {
		return 0, nil
	}

	hasEntry, err := tx.HasEntry(ctx, s.ifMatch)
	if err != nil {
		return 0, err
	}
	if !hasEntry {
		// The entry may have been lost when the database was restored. Return an impossible number, so that the decider
		// refuses the command.
		return math.MaxInt64, nil
	}
	return s.ifMatch.Seq, nil
}
