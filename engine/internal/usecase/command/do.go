package command

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/store"
)

// Do executes cmd on an existing case, and returns once the command is committed or refused. The ref parameter is the
// case's id, number or key. Do implements engine.Client.Do.
func Do(ctx context.Context, scope snapshot.Scope, ref string, cmd Command) (Result, error) {
	finder := &caseFinder{guesses: guessesFor(cmd.Event)}
	for {
		result, err := send(ctx, scope, ref, cmd, finder)
		// An erasure can fail after its entry was committed, and must not be sent twice.
		if isCommitted := result.Case != ""; isCommitted || !finder.mayBeWrong(err) {
			return result, err
		}
	}
}

// send does the work of [Do]: it authenticates the caller, looks up the case with finder, and executes cmd on it.
func send(ctx context.Context, scope snapshot.Scope, ref string, cmd Command, finder *caseFinder) (Result, error) {
	ctx, exec, err := begin(ctx, allowOutsideSenders(scope, cmd.Event), apicall.Change)
	if err != nil {
		return Result{}, err
	}
	sub, err := exec.newSubmission(ctx, cmd)
	if err != nil {
		return Result{}, err
	}
	if err := exec.locate(ctx, sub, ref, finder); err != nil {
		return Result{}, err
	}

	// A district keeps a copy of its province's shared configuration, such as calendars. The copy expires when a
	// scheduled change falls due. Background work normally refreshes it; if none is running, do that here.
	known := exec.Node.ConfigLogs.Cached(sub.key.District)
	if known != nil && known.Copy().HasExpired(sub.now) && !exec.Node.Health.IsRunning() {
		exec.syncWithProvince(ctx, sub, sub.key.District)
	}

	// From here on, an error could reveal that a confidential case exists, so filter it through UnlessHidden.
	result, err := exec.run(ctx, sub)
	return result, exec.Rights.UnlessHidden(ctx, sub.key, err)
}

// executor checks and executes commands for one caller during one API call. It can also try a command without writing
// anything, to list the actions available on a case.
type executor struct{ *apicall.Call }

// begin authenticates the caller identified by scope, and returns an executor for one API call. It does not check the
// caller's rights to any case.
func begin(ctx context.Context, scope snapshot.Scope, mode apicall.Mode) (context.Context, executor, error) {
	ctx, begun, err := apicall.Begin(ctx, scope, mode)
	return ctx, executor{begun}, err
}

// newSubmission validates the parts of cmd that do not depend on a case. It returns a submission with the actor, time
// and id filled in. It also sets x.At to the command's time.
func (x executor) newSubmission(ctx context.Context, cmd Command) (*submission, error) {
	sub, err := x.draftSubmission(cmd)
	if err != nil {
		return nil, err
	}
	if err := x.checkInTx(&cmd); err != nil {
		return nil, err
	}

	sub.now, err = x.timeAfterPlans(ctx, cmd.At)
	if err != nil {
		return nil, err
	}
	x.At = sub.now

	sub.id, err = x.journalledID(ctx, sub)
	if err != nil {
		return nil, err
	}
	return sub, nil
}

// locate looks up the case that ref names, checks that the caller may send commands to it, and sets sub.key. If the
// caller belongs to another district, it also rewrites the command's actor as "district:id".
func (x executor) locate(ctx context.Context, sub *submission, ref string, finder *caseFinder) (err error) {
	if x.mayBeAuditorsAdmission(sub) {
		sub.key, sub.cmd.Actor, err = x.findCaseToAdmitTo(ctx, ref)
	} else {
		sub.key, sub.guess, err = finder.find(ctx, x, ref)
	}
	if err != nil {
		return err
	}
	return x.qualifyActor(ctx, sub, sub.key.District)
}

// run executes sub on an existing case that has already been looked up. It loads any extra facts that the event needs,
// commits the command, and then updates related cases.
func (x executor) run(ctx context.Context, sub *submission) (Result, error) {
	if err := x.catchUp(ctx, sub); err != nil {
		return Result{}, err
	}
	if sub.cmd.Event == journal.EventErase && x.isInsider(sub) {
		return x.erase(ctx, sub)
	}
	if err := x.prepareBuiltin(ctx, sub); err != nil {
		return Result{}, err
	}

	result, err := x.execute(ctx, sub)
	if err != nil {
		return Result{}, err
	}
	x.afterCommit(ctx, sub.key, &result.RawEntry)
	return result, nil
}

// execute loads the case, has the decider turn sub into journal entries, and commits them. If another writer changes
// the case first, execute tries again with the reloaded case. Every command in this package is written through execute,
// including openings and migrations.
func (x executor) execute(ctx context.Context, sub *submission) (Result, error) {
	if err := x.checkAttachments(ctx, sub); err != nil {
		return Result{}, err
	}

	limited, cancel := x.Node.Cases.LimitCommand(ctx)
	defer cancel()

	tx, err := x.Node.Cases.Load(limited, sub.target())
	if err != nil {
		return Result{}, x.explainError(ctx, sub, err)
	}
	defer tx.Close()

	prepared := preparation{given: slices.Clip(sub.private)}
	for {
		prepared, err = x.prepareAttempt(ctx, limited, sub, tx, prepared)
		if err != nil {
			return Result{}, err
		}
		done, err := x.decideAndCommit(ctx, limited, sub, prepared.cmd, tx)
		if err != nil {
			return Result{}, x.explainError(ctx, sub, err)
		}
		if done {
			return x.answer(ctx, sub, prepared.cmd, tx)
		}
	}
}

// afterCommit passes a committed entry on to the other cases that it affects. If an officer was excluded from the case,
// the officer is excluded from its child cases too. If the case was transferred, the new case is opened in the
// receiving district. A retry of the command calls afterCommit again.
func (x executor) afterCommit(ctx context.Context, key store.Key, entry *journal.Entry) {
	switch entry.Kind {
	case journal.Excluded:
		x.excludeFromChildren(ctx, key, entry)
	case journal.Transferred:
		x.deliverTransfer(ctx, key, entry)
	}
}
