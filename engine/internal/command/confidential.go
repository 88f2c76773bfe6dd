package command

import (
	"context"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// admitSenders lets services and the desks of other districts send an event. A desk is not let in for Admit, because
// whoever sends that from another district is taken for an auditor, and skips the checks that restrict a desk.
func admitSenders(scope snapshot.Scope, event string) snapshot.Scope {
	if event == journal.EventAdmit {
		return scope.WithOutsiders()
	}
	return scope.WithOutsiders().WithDesks()
}

// mayBeAuditorsAdmission reports whether a submission is an Admit that may come from an auditor. The operator has every
// right and names the actor itself, and a service is never an auditor.
func (x executor) mayBeAuditorsAdmission(sub *submission) bool {
	return sub.cmd.Event == journal.EventAdmit && !x.IsOperator && x.Who.Service == nil
}

// findCaseToAdmitTo finds the case of an Admit, and returns the name under which the caller acts in it. It is the
// only command that an auditor may send, so seeing the case is enough, and its rules decide the rest.
func (x executor) findCaseToAdmitTo(ctx context.Context, ref string) (key store.Key, actor string, err error) {
	key, err = x.Find.Case(ctx, ref, auth.OpCaseShow)
	if err != nil {
		return store.Key{}, "", err
	}

	actor, err = x.Rights.AuthorIn(ctx, key.District)
	if err != nil {
		return store.Key{}, "", err
	}
	return key, actor, nil
}

// closeChildren bars an excluded officer from the child cases at once, because the officer could act in them until
// the background work delivers the exclusion. A failure is only logged, because that delivery makes up for it.
func (x executor) closeChildren(ctx context.Context, key store.Key, exclusion *journal.Entry) {
	limited, cancel := x.Node.Cases.LimitCommand(context.WithoutCancel(ctx))
	defer cancel()

	if _, err := x.Node.Relay.PassExclusion(limited, key, exclusion); err != nil {
		x.Config.Log.WarnContext(ctx, "an exclusion has not reached every child case yet",
			"district", key.District, "case", key.Case.String(), "error", err)
	}
}
