package notification

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/authz"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/outbound"
)

// Call is a message that the front desk must give by telephone, because it is owed to an applicant and cannot be sent.
// Either no [Sender] reaches the applicant's address, or the address has rejected the message.
type Call struct {
	ID, Number string    // of the case
	News       string    // what to say, as in "Tell the applicant that the case has a new due date: Friday 6 March"
	Since      time.Time // when the case last changed for the applicant

	machine *procedure.Machine
}

// Calls returns whom the caller must ring, oldest news first. It covers the procedures whose applications the caller
// receives, personally or as a substitute. It needs the right [auth.OpCaseList].
func (c Client) Calls(ctx context.Context) (calls []Call, err error) {
	ctx, call, err := c.begin(ctx, apicall.Present)
	if err != nil {
		return nil, err
	}
	district, err := call.Rights.DistrictFor(ctx, auth.OpCaseList)
	if err != nil {
		return nil, err
	}
	current, org, err := call.Districts.LineageOf(ctx, district)
	if err != nil || current != call.Who.District { // officers of two districts may have the same ID
		return nil, err
	}
	logs, err := call.Districts.Logs(ctx, district)
	if err != nil {
		return nil, err
	}
	now, err := call.Now(ctx)
	if err != nil {
		return nil, err
	}

	for _, log := range logs {
		found, err := notifierOf(call.Call).callsIn(ctx, log, call.Lang, now)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		calls = append(calls, found...)
	}

	people := append(org.StandsInFor(call.Who.Officer, now), call.Who.Officer)
	calls = slices.DeleteFunc(calls, func(owed Call) bool {
		receives := func(person string) bool {
			return authz.HasAnyRole(org, owed.machine.Name, owed.machine.Open.By, person)
		}
		return !slices.ContainsFunc(people, receives)
	})
	slices.SortFunc(calls, func(a, b Call) int { return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.Number, b.Number)) })
	return calls, nil
}

// RecordCall records that the caller has rung the applicant of case ref, and given the news that no message could
// bring. It does nothing if there is no such news, so it never suppresses a message that can be sent.
//
// It needs the right [auth.OpCaseDo], and access to the case's personal data. etag is the case's ETag as the caller saw
// it. If the case has changed since, the news may be different, so RecordCall returns [errs.ErrConflict].
func (c Client) RecordCall(ctx context.Context, ref, etag string) error {
	ctx, call, err := apicall.Begin(ctx, apicall.Unwrap(c.client).WithDesks(), apicall.Change)
	if err != nil {
		return err
	}
	key, err := call.Find.Case(ctx, ref, auth.OpCaseDo)
	if err != nil {
		return err
	}

	nf := notifierOf(call)
	current, err := nf.readWithParts(ctx, key, call.Lang)
	if err != nil {
		return err
	}
	a, err := nf.applicantOf(ctx, current)
	if err != nil {
		return err
	}
	needsCall, err := nf.needsCall(ctx, a)
	if err != nil || !needsCall {
		return err
	}

	mayRead, err := call.Rights.MayRead(ctx, a.Machine, a.File)
	switch {
	case err != nil:
		return err
	case !mayRead:
		return call.Rights.Denied(auth.OpCaseDo)
	case etag != a.ETag.String():
		return errs.New(errs.ErrConflict, "the case has changed, so the call was not recorded; check what the applicant must be told now")
	}

	called := a.informedAt(a.Now)
	called.RejectedAt, called.RejectedContact = a.notified.RejectedAt, a.notified.RejectedContact
	called.RejectedID = a.notified.RejectedID
	called.CalledBy, err = call.Rights.AuthorIn(ctx, key.District)
	if err != nil {
		return err
	}
	return errmap.Wrap(kv.Write(ctx, call.Store, key.District, a.recordOf(called)...))
}

// notifierOf returns a notifier that can find out what applicants are owed, but cannot send anything.
func notifierOf(call *apicall.Call) *notifier {
	return &notifier{Engine: &apicall.Engine{Source: call.Today}}
}

// needsCall reports whether the applicant is owed news that is worth a call, and that no message can bring. It may load
// the case's personal data.
func (nf *notifier) needsCall(ctx context.Context, a *applicant) (bool, error) {
	mayBeRung := !a.Machine.Confidential && contactOf(a.File) != ""
	if !mayBeRung || !a.isOwedNotification(a.Now) || a.isInDoubt() || !a.isWorthACall() {
		return false, nil
	}
	if a.Private == nil {
		if err := nf.addPrivate(ctx, a.Case); err != nil {
			return false, err
		}
	}

	to := presenter.ParseContact(a.Values()[procedure.Phone])
	senders := nf.Hooks.Senders()
	isReached := senders.HasGateway || (senders.HasMail && to.Email != "")
	return to != (outbound.Recipient{}) && (!isReached || !a.notified.RejectedAt.IsZero()), nil
}

// news tells an officer what to say to the applicant instead of the message that is owed.
func (a *applicant) news() string {
	p := &i18n.Printer{Lang: a.Lang}
	news := a.summary(p)
	if a.owed.replaces == view.TopicResult {
		news += p.Tr(", and that the earlier news of its result is withdrawn")
	}
	return p.Tr("Tell the applicant that the case %s", news)
}

// isWorthACall reports whether the message that is owed justifies an officer's time. It does not if it only says that
// the case is in progress, or if the applicant learnt the news at the counter.
func (a *applicant) isWorthACall() bool {
	owed := a.owed
	if a.notified.mayBeLostInRestore(a.Case) {
		owed.replaces = ""
	}
	isRoutine := a.status.isInProgress() && owed == difference{topic: view.TopicStatus}
	return !isRoutine && !a.wasToldAtOpening() && a.History.HandedOver().IsZero() && a.File.Outcome != procedure.Withdrawn
}

// wasToldAtOpening reports whether the news that is owed is the request or the refusal with which an officer answered
// the applicant while opening the case.
func (a *applicant) wasToldAtOpening() bool {
	opening := &a.History.Entries[0]
	isPlainNews := a.owed == difference{topic: a.status.Topic} && a.status.Topic != view.TopicStatus
	if !isPlainNews || a.status.Seq == 0 || a.status.Part != "" || !opening.ByOfficer() {
		return false
	}

	id, _ := uuid.Parse(opening.Command)
	isAnswer := a.History.Entries[a.status.Seq-1].Command == record.FollowUpID(id, record.AnswerAtOpening).String()
	return isAnswer || (a.status.Seq == 1 && a.status.Topic == view.TopicSupplement)
}

// recordOf returns the items that store notified as the record of what the applicant was told. That record can change
// whom to ring without a journal entry, so the second item, the mark, tells every engine to renew its [callIndex].
func (a *applicant) recordOf(notified informed) []store.Item {
	return []store.Item{
		kv.Sent.JSON(a.File.ID, notified),
		kv.Sent.JSON(markName, []any{a.notificationID(), a.notified.RejectedAt, notified.RejectedAt}),
	}
}

const markName = ""
