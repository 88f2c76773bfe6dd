package command

import (
	"context"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// allowOutsideSenders widens scope to accept two kinds of caller that most API calls reject: external programs that act
// for no officer ("outsiders"), and the front desks of other districts. The event parameter is the event of the command
// being sent.
//
// Desks are not accepted for [journal.EventAdmit], which gives a person access to a confidential case. Later checks
// assume that anybody from another district who sends that event is an auditor, so a desk would escape its usual
// restrictions.
func allowOutsideSenders(scope snapshot.Scope, event string) snapshot.Scope {
	if event == journal.EventAdmit {
		return scope.WithOutsiders()
	}
	return scope.WithOutsiders().WithDesks()
}

// mayBeAuditorsAdmission reports whether sub gives a person access to a confidential case, and might come from an
// auditor. Auditors have no general right to change cases, so such a command needs a different permission check. The
// result is false for the server's operator, who has every right anyway, and for a service (an external program), which
// is never an auditor.
func (x executor) mayBeAuditorsAdmission(sub *submission) bool {
	return sub.cmd.Event == journal.EventAdmit && !x.IsOperator && x.Who.Service == nil
}

// findCaseToAdmitTo looks up the case for a command that gives a person access to a confidential case. It also returns
// the caller's id as that case's district knows it.
//
// Auditors may send this command although they cannot otherwise change cases. The caller therefore needs only the right
// to see the case, and the decider makes the remaining checks.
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

// excludeFromChildren is called after an officer has been excluded from a confidential case. It excludes the officer
// from the child cases immediately, because the officer could otherwise act in them until background work passes the
// exclusion on. A failure is only logged, since the background work will still do that.
func (x executor) excludeFromChildren(ctx context.Context, key store.Key, exclusion *journal.Entry) {
	limited, cancel := x.Node.Cases.LimitCommand(context.WithoutCancel(ctx))
	defer cancel()

	if _, err := x.Node.Relay.PassExclusion(limited, key, exclusion); err != nil {
		x.Config.Log.WarnContext(ctx, "an exclusion has not reached every child case yet",
			"district", key.District, "case", key.Case.String(), "error", err)
	}
}
