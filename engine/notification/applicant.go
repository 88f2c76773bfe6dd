package notification

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/subscription"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

const (
	// maxNotificationAge is the age at which an alert, or a notification about a case that has ended, is given up.
	maxNotificationAge = 30 * 24 * time.Hour
	// requeuePage is how many cases are read or queued at a time after a restore.
	requeuePage = 256
	// unreadPartPause is how long a message waits before a district that did not answer is asked for its part again.
	unreadPartPause = 10 * time.Minute
)

// applicant is the applicant of one case: what is true now, what they were last told, and what they are owed.
type applicant struct {
	*presenter.Case
	progress view.Progress
	status   status
	told     informed
	owed     difference
}

// applicantOf compares a case, which must have its history, with what its applicant was last told.
func (nf *notifier) applicantOf(ctx context.Context, d *presenter.Case) (a *applicant, err error) {
	a = &applicant{Case: new(*d), progress: d.Progress()}
	a.status = statusOf(d, &a.progress)
	if a.told, _, err = kv.Get[informed](ctx, nf.Store, kv.Sent, d.File.District, d.File.ID); err != nil {
		return nil, errmap.Wrap(err)
	}
	isFormer := func(contact string) bool { return contact != "" && contact != contactOf(d.File) }
	if isFormer(a.told.Contact) || isFormer(a.told.RejectedContact) {
		if err := nf.addPrivate(ctx, a.Case); err != nil {
			return nil, err
		}
	}
	a.owed = a.told.differenceTo(a.status, a.Case, &a.progress)
	if id := a.told.RejectedID; !isSameContact(a.Case, a.told.RejectedContact) || id != "" && id != a.notificationID() {
		a.told.RejectedAt = time.Time{}
		a.told.RejectedContact = ""
		a.told.RejectedID = ""
	}
	return a, nil
}

// isOwedNotification reports whether the applicant is owed a message that is still worth sending.
func (a *applicant) isOwedNotification(now time.Time) bool {
	return a.owed.topic != "" && !hasEndedBefore(a.Case, now.Add(-maxNotificationAge))
}

// isInDoubt reports whether the applicant's status may be wrong, because a part that cannot be read may wait for documents.
func (a *applicant) isInDoubt() bool {
	return a.HasUnreadParts && (a.status.isInProgress() || a.status.Part != "" && a.told.Status.Part != "")
}

// addPrivate adds the personal values to a case.
func (nf *notifier) addPrivate(ctx context.Context, d *presenter.Case) (err error) {
	d.Private, err = nf.Store.Private(ctx, d.File.District, record.CaseKey(d.File.District, d.File.ID).Case)
	return errmap.Wrap(err)
}

// handleApplicant is the handler of the applicants' subscription. Any entry may change what an applicant must know.
func (nf *notifier) handleApplicant(ctx context.Context, d subscription.Delivery) error {
	if d.Epoch != nil {
		return nf.CallHandler(ctx, applicantSubscription, d, func(ctx context.Context) error { return nf.requeueOpenCases(ctx, d) })
	}
	l, err := nf.LoadCase(ctx, store.Key{District: d.District, Case: d.Case})
	if err != nil {
		return err
	}
	if mayConcernRoot(l) {
		return nf.CallHandler(ctx, applicantSubscription, d, func(ctx context.Context) error { return nf.requeueRoot(ctx, d, l.Case) })
	}
	if !mayBeTold(l) {
		return nil
	}
	// A mail server limits the connections of one client, and a crash repeats every message that is under way.
	slot, _ := nf.workSlots.LoadOrStore(d.District, make(chan struct{}, 1))
	select {
	case slot.(chan struct{}) <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	releaseSlot := sync.OnceFunc(func() { <-slot.(chan struct{}) })
	abandon := d.Abandon
	defer releaseSlot()
	d.Abandon = func(err error) { // the sender may never return
		releaseSlot()
		abandon(err)
	}
	return nf.CallHandler(ctx, applicantSubscription, d, func(ctx context.Context) error { return nf.inform(ctx, d) })
}

// mayBeTold reports whether a case is not confidential, and has a value that may contain its applicant's address.
func mayBeTold(l txn.StoredCase) bool { return !l.Machine.Confidential && contactOf(l.Case) != "" }

// mayConcernRoot reports whether a case is a child whose entries can change what its root needs from the applicant.
func mayConcernRoot(l txn.StoredCase) bool {
	if l.Case.Parent.Case == "" || l.Machine.Confidential {
		return false
	}
	for _, s := range l.Machine.States {
		if s.WaitsFor == procedure.WaitsForApplicant {
			return true
		}
	}
	return len(l.Case.Children) > 0
}

// requeueRoot has the subscription look at the root of a child case again, if its applicant is owed a message. Only the
// root's own district sends that message, so that two parts cannot both send it.
func (nf *notifier) requeueRoot(ctx context.Context, delivery subscription.Delivery, child *casefile.Case) error {
	ctx, q, err := core.Begin(ctx, nf.Operator(), core.CaseQuery)
	if err != nil {
		return err
	}
	root, err := q.Read.RootOf(ctx, store.Key{District: delivery.District, Case: delivery.Case})
	if err != nil {
		return err
	}
	l, err := nf.LoadCase(ctx, root)
	if err != nil || !mayBeTold(l) || l.Case.Ended() {
		return err
	}
	now, err := nf.Districts.Now(ctx)
	if err != nil {
		return err
	}
	if certain := child.At.Add(casefile.TakeBackWithin); certain.After(now) {
		return &subscription.PostponedError{Until: certain}
	}
	d, err := nf.readWithParts(ctx, root, nf.Config.Language)
	if err != nil {
		return err
	}
	a, err := nf.applicantOf(ctx, d)
	if err != nil || !a.isOwedNotification(now) && !a.isInDoubt() {
		return err
	}
	if err := kv.Write(ctx, nf.Store, root.District, subscription.Requeue(applicantSubscription, root.Case, l.Case.Seq, now)); err != nil {
		return errmap.Wrap(err)
	}
	return errmap.Wrap(nf.Node.Subscriptions.RequestRetry(ctx, root.District, applicantSubscription))
}

// readWithParts is readNow with the descendants that need something from the applicant.
func (nf *notifier) readWithParts(ctx context.Context, k store.Key, lang i18n.Lang) (*presenter.Case, error) {
	ctx, q, err := core.Begin(ctx, nf.Operator().In(lang), core.CaseQuery)
	if err != nil {
		return nil, err
	}
	d, err := q.Read.Case(ctx, k)
	if err != nil {
		return nil, err
	}
	return d, q.Read.AddParts(ctx, d)
}

// inform sends an applicant what they are owed. It postpones that until the district is open, and until the last entry
// can no longer be taken back.
func (nf *notifier) inform(ctx context.Context, delivery subscription.Delivery) error {
	district, _, err := nf.Districts.LineageOf(ctx, delivery.District)
	if err != nil {
		return err
	}
	r := &round{notifier: nf, districtID: district}
	if _, err := r.begin(ctx); err != nil {
		return err
	}
	cal, lang := r.district.Calendar(), nf.Config.Language
	if cal.Zone().IsVietnam() { // like the printed slips
		lang = i18n.VI
	}
	d, err := nf.readWithParts(ctx, store.Key{District: delivery.District, Case: delivery.Case}, lang)
	if err != nil {
		return err
	}
	if d.File.Seq < delivery.Seq { // the entry comes from an engine whose clock is ahead, and no query sees it yet
		return &subscription.PostponedError{Until: d.Now.Add(casefile.TakeBackWithin)}
	}
	a, err := nf.applicantOf(ctx, d)
	if err != nil {
		return err
	}
	now, err := nf.Districts.Now(ctx)
	if err != nil {
		return err
	}
	if a.isInDoubt() {
		return &subscription.PostponedError{Until: now.Add(unreadPartPause)}
	}
	letter := subscription.DeadLetter{Subscription: applicantSubscription, Case: delivery.Case, Seq: delivery.Seq, Number: d.Number, Since: now}
	if !a.isOwedNotification(now) {
		return errmap.Wrap(subscription.DropDeadLetter(ctx, nf.Store, delivery.District, letter))
	}
	if !a.told.RejectedAt.IsZero() {
		return nil
	}
	if err := subscription.DropDeadLetter(ctx, nf.Store, delivery.District, letter); err != nil {
		return errmap.Wrap(err)
	}
	if err := nf.addPrivate(ctx, a.Case); err != nil {
		return err
	}
	to := presenter.ParseContact(a.Values()[procedure.Phone])
	if to == (view.Recipient{}) || !nf.plugin.reaches(to) {
		return nil
	}
	certain := calendar.Later(d.Entries[len(d.Entries)-1].At, d.FirstWaiting().File.At).Add(casefile.TakeBackWithin)
	if at := calendar.Later(now, certain); at.After(now) || !isOpen(cal, now) {
		if at = cal.NextOpen(at); !at.After(now) { // the calendar has ended
			at = now.Add(time.Hour)
		}
		return &subscription.PostponedError{Until: at}
	}

	site := r.site
	if nf.plugin.IsInternal {
		site = ""
	}
	n := a.progress.Notification(a.owed.topic, a.owed.replaces, site, lang)
	n.ID, n.To = a.notificationID(), to
	switch err := r.deliver(ctx, n); {
	case errors.Is(err, subscription.ErrRejected):
		letter.Reason = subscription.ReasonOf(err)
		a.told.RejectedAt = now
		a.told.RejectedContact = contactOf(d.File)
		if !isAddressRejected(err) {
			a.told.RejectedID = n.ID
		}
		nf.Config.Log.WarnContext(ctx, "a notification was rejected and will not be retried", "district", district, "for", d.File.ID, "error", err)
		return r.saveItems(ctx, delivery.District, kv.Sent.JSON(d.File.ID, a.told), kv.DeadLetter.JSON(letter.Name(), letter))
	case err != nil:
		return err
	}
	return r.saveItems(ctx, delivery.District, kv.Sent.JSON(d.File.ID, informed{At: now, Topic: a.owed.topic, Status: a.status, Contact: contactOf(d.File)}))
}

// notificationID returns the id of the message that an applicant is owed. It is the same at every attempt.
func (a *applicant) notificationID() string {
	s, sum := a.status, sha256.New()
	fmt.Fprintln(sum, s.Seq, s.Due.UnixMicro(), s.Ending, a.told.At.UnixMicro(), contactOf(a.File), a.Register.LastRestore().ID)
	fmt.Fprint(sum, s.Part)
	return fmt.Sprintf("%s_%s_%x_%s", a.File.District, a.File.ID, sum.Sum(nil)[:6], a.owed.topic)
}

// requeueOpenCases has the subscription look at every open case of a log again, if an epoch has lost the record of
// what was sent. The subscription gets that epoch only once the district is approved.
func (nf *notifier) requeueOpenCases(ctx context.Context, d subscription.Delivery) error {
	now, err := nf.Districts.Now(ctx)
	if err != nil || !d.Epoch.NeedsApproval {
		return err
	}
	var items []store.Item
	for row, err := range store.All(ctx, nf.Store, store.Query{District: d.District, Status: store.Open, Limit: requeuePage}) {
		if err != nil {
			return errmap.Wrap(err)
		}
		items = append(items, subscription.Requeue(applicantSubscription, row.Case, row.Seq, now))
	}
	for page := range slices.Chunk(items, requeuePage) {
		if err := kv.Write(ctx, nf.Store, d.District, page...); err != nil {
			return errmap.Wrap(err)
		}
	}
	return errmap.Wrap(nf.Node.Subscriptions.RequestRetry(ctx, d.District, applicantSubscription))
}

// resends counts the applicants of a log who will be sent a message once the district is approved. An engine without
// a sender cannot know which addresses the others reach, so it counts all.
func (nf *notifier) resends(ctx context.Context, district string) (n int, err error) {
	cases, err := nf.queuedCases(ctx, district)
	if err != nil {
		return 0, errmap.Wrap(err)
	}
	for id := range cases {
		k := store.Key{District: district, Case: id}
		l, err := nf.LoadCase(ctx, k)
		if err != nil {
			return 0, err
		}
		if !mayBeTold(l) {
			continue
		}
		d, err := nf.readWithParts(ctx, k, nf.Config.Language)
		if errors.Is(err, errs.ErrUnavailable) {
			return 0, err
		} else if err != nil { // a damaged case gets no message, and must not prevent the approval
			continue
		}
		a, err := nf.applicantOf(ctx, d)
		if err := errors.Join(err, nf.addPrivate(ctx, d)); err != nil {
			return 0, err
		}
		to := presenter.ParseContact(d.Values()[procedure.Phone])
		isReached := to != (view.Recipient{}) && a.told.RejectedAt.IsZero() && (!nf.plugin.hasSender() || nf.plugin.reaches(to))
		if isReached && a.isOwedNotification(d.Now) {
			n++
		}
	}
	return n, nil
}

// queuedCases returns the cases of a log that the applicants' subscription will look at once the district is approved:
// those that it has parked or not read yet and, after a restore, all open ones.
func (nf *notifier) queuedCases(ctx context.Context, district string) (map[uuid.UUID]bool, error) {
	state, stateErr := nf.Districts.Register(ctx, district)
	parked, parkedErr := nf.Districts.Parked(ctx, district)
	handled, err := nf.Node.Subscriptions.Handled(ctx, applicantSubscription, district)
	if err := cmp.Or(stateErr, parkedErr, err); err != nil {
		return nil, err
	}
	cases := map[uuid.UUID]bool{}
	for _, p := range parked {
		if p.Subscription == applicantSubscription && p.Case != uuid.Nil {
			cases[p.Case] = true
		}
	}
	if handled > 0 { // otherwise no engine has sent notifications here, and the past is no news
		for rec, err := range nf.Store.Log(ctx, district, handled) {
			if err != nil {
				return nil, err
			}
			cases[rec.Case] = true
		}
	}
	if !state.IsApproved(state.LastRestore()) {
		for row, err := range store.All(ctx, nf.Store, store.Query{District: district, Status: store.Open, Limit: requeuePage}) {
			if err != nil {
				return nil, err
			}
			cases[row.Case] = true
		}
	}
	return cases, nil
}

// applicantNotification says whether an applicant has been told what is true of a case. It returns nil if there is
// nothing to tell, or if neither this engine nor any other has had a sender for the district.
func (nf *notifier) applicantNotification(ctx context.Context, d *presenter.Case) (*view.ApplicantNotification, error) {
	isSending := nf.plugin.hasSender()
	if !isSending { // a command leaves the sending to the server
		handled, err := nf.Node.Subscriptions.Handled(ctx, applicantSubscription, d.File.District)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		isSending = handled > 0
	}
	if d.File.Parent.Case != "" || !isSending && contactOf(d.File) == "" {
		return nil, nil
	}
	a, err := nf.applicantOf(ctx, d)
	if err != nil {
		return nil, err
	}
	switch told := &a.told; {
	case a.isInDoubt():
	case told.At.After(d.Now) || told.RejectedAt.After(d.Now): // what had been told by that time is not recorded
	case a.owed.topic == "" && told.Topic != "":
		return &view.ApplicantNotification{Topic: told.Topic, Sent: &told.At}, nil
	case a.owed.topic != "" && (isSending || told.Topic != "" || !told.RejectedAt.IsZero()):
		doc := &view.ApplicantNotification{Topic: a.owed.topic}
		if told.Topic != "" {
			doc.EarlierTopic, doc.EarlierSent = told.Topic, &told.At
		}
		if !told.RejectedAt.IsZero() {
			doc.Rejected = &told.RejectedAt
		}
		return doc, nil
	}
	return nil, nil
}
