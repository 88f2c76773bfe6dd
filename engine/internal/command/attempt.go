package command

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// preparation is a command that is ready to be decided on one state of its case.
type preparation struct {
	cmd    *decider.Command
	loaded *txn.LoadedCase // the state that cmd was prepared for; nil before the first attempt
	// given are the private values that came with the submission. Preparing adds others, so it always starts from
	// these.
	given []store.PrivateValue
}

// fits reports whether the command is still right for a case that was loaded again. A reload may bring nothing but a
// newer register, and reusing the command then saves its checks and its salts.
func (p preparation) fits(loaded *txn.LoadedCase) bool {
	return p.loaded != nil && loaded.Case.Seq == p.loaded.Case.Seq && loaded.Machine == p.loaded.Machine
}

// prepareAttempt returns the command for the case that tx holds now. limited is ctx with the command's timeout.
func (x executor) prepareAttempt(
	ctx, limited context.Context, sub *submission, tx *txn.Txn, last preparation,
) (preparation, error) {
	if last.fits(tx.Loaded) {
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

		// The stored case may allow what the cached one does not.
		if err := tx.Reload(limited); err != nil {
			return preparation{}, x.explainError(ctx, sub, err)
		}
	}
}

// prepareFor checks that the caller may send a submission to a loaded case. It then parses the submission's values, and
// replaces personal ones with commitments.
func (x executor) prepareFor(ctx context.Context, sub *submission, loaded *txn.LoadedCase) (*decider.Command, error) {
	machine := loaded.Machine
	isOpening := sub.newCase != nil

	// A hidden case does not exist for the caller. An opening is exempt, because it asks for a new case. So is a
	// migration, which also moves the cases that its sender may not see.
	if !isOpening && sub.migration == nil {
		isHidden, err := x.Rights.IsHidden(ctx, machine, loaded.Case)
		if err != nil {
			return nil, err
		}
		if isHidden {
			return nil, errmap.NoCase(sub.key.Case.String())
		}
	}

	// The desk of another district may only make a desk's moves, in the cases that it takes in.
	if err := x.checkOtherDesk(ctx, sub, machine, loaded.Case); err != nil {
		return nil, err
	}

	// A trial opens invented cases under a draft, which need not be in force yet, so it has to skip checkInForce. The
	// other two checks limit a service and keep keys secret, which protects nothing in a scratch store.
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

	// The base identifies the last entry that the sender has seen. Without it, a program's late answer could move a
	// case that has changed since the program read it. An opening has no earlier entry to name.
	if sub.cmd.Actor == journal.Program && sub.cmd.IfMatch == "" && !isOpening {
		refusal := &casefile.Refusal{Code: casefile.CodeIfMatchRequired, Event: sub.cmd.Event, Reason: ifMatchIsRequired}
		return nil, x.Refused(sub.key.District, sub.key.Case.String(), refusal)
	}

	if err := x.findNumberHolder(ctx, sub, machine, loaded.Case); err != nil {
		return nil, err
	}
	if err := x.findRecipient(ctx, sub, machine, loaded.Case); err != nil {
		return nil, err
	}
	if err := x.findFiled(ctx, sub, machine, loaded.Case); err != nil {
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

var ifMatchIsRequired = i18n.T("a command from a program must include the «etag» of the case as the program last read it")

// checkInForce returns an ErrInvalid if a version of a procedure takes effect only after today.
func checkInForce(m *procedure.Machine, cal *calendar.Calendar, now time.Time) error {
	if cal.DateOf(now) >= m.Legal.From {
		return nil
	}

	from := cal.Zone().FormatDate(m.Legal.From)
	message := i18n.T("version %d of «%s» takes effect only on %s", m.Version, m.Title, from)
	return errs.New(errs.ErrInvalid, "%s", message).
		WithHint("ask an administrator to put the current version in force")
}

// decideAndCommit decides and commits a prepared command. If another writer was faster, it reports false, and tx has
// loaded the case again.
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
	if err := x.decide(limited, tx, cmd, sub.now); err != nil {
		return false, err
	}
	return tx.Commit(limited, sub.private)
}

// lastSeen returns the sequence number of the last entry that the sender has seen, for decider.Command.Expect. It
// returns 0 if there is no base to check.
func (s *submission) lastSeen(ctx context.Context, tx *txn.Txn) (int64, error) {
	if s.ifMatch.Seq == 0 || s.newCase != nil {
		return 0, nil
	}

	hasEntry, err := tx.HasEntry(ctx, s.ifMatch)
	if err != nil {
		return 0, err
	}
	if !hasEntry {
		// A restore may have lost that entry. A number beyond every entry makes the decision refuse the command.
		return math.MaxInt64, nil
	}
	return s.ifMatch.Seq, nil
}
