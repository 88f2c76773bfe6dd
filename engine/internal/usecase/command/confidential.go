package command

import (
	"context"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/store"
)

// allowOutsideSenders widens who may send a command with the given event. It returns a copy of scope that accepts two
// kinds of caller that most API calls reject:
//
//   - external programs that act for no officer ("outsiders")
//   - the front desks of other districts
//
// Desks are not accepted for the events that are open to auditors. Later checks would mistake the desk for an auditor,
// and skip the usual restrictions on desks.
func allowOutsideSenders(scope snapshot.Scope, event string) snapshot.Scope {
	if journal.IsOpenToAuditors(event) {
		return scope.WithOutsiders()
	}
	return scope.WithOutsiders().WithDesks()
}

// mayBeAuditorsAdmission reports whether sub gives a person access to a confidential case, and might come from an
// auditor. Auditors have no general right to change cases, so such a command needs a different permission check. The
// result is false for the server's operator, who has every right anyway, and for a service, which is never an auditor.
func (x executor) mayBeAuditorsAdmission(sub *submission) bool {
	return journal.IsOpenToAuditors(sub.cmd.Event) && !x.IsOperator && x.Who.Service == nil
}

// findCaseToAdmitTo looks up a confidential case to which the caller wants to give somebody access. It also returns the
// caller's id, in the form "district:id" if the caller belongs to another district.
//
// Auditors may grant access although they cannot otherwise change cases. The caller therefore needs only the right to
// see the case, and the decider makes the remaining checks.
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

// findNamedOfficers sets sub.named, if the case is confidential. It searches the values of fields. In an opening it also
// searches the reason, the names of the files and the text that identifies the applicant. Later reasons and files are
// the officers' own work, and name colleagues as a matter of course.
func (x executor) findNamedOfficers(
	ctx context.Context, sub *submission, machine *procedure.Machine, district string,
) error {
	if !machine.Confidential {
		return nil
	}

	var texts []string
	for key, value := range sub.input {
		if machine.Field(key) != nil && key != procedure.SignedBy {
			texts = append(texts, value.Texts...)
		}
		for _, record := range value.Records {
			for _, cell := range record {
				texts = append(texts, cell.Texts...)
			}
		}
	}
	if sub.opening != nil {
		texts = append(texts, sub.applicantID(), sub.input.Text(procedure.NeedReason))
		for _, file := range sub.files() {
			texts = append(texts, file.Name)
		}
	}
	if len(texts) == 0 {
		return nil
	}

	state, err := x.Node.ConfigLogs.Refresh(ctx, district)
	if err != nil {
		return errmap.Wrap(err)
	}
	sub.named, err = x.Node.Cases.NamedOfficers(ctx, state, texts)
	return errmap.Wrap(err)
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
