package notification

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// maxNewsAge is the age at which an applicant's news or an alert is given up.
const maxNewsAge = 30 * 24 * time.Hour

// sentNews records the last entry of which an applicant was notified, and when the sender accepted the notification.
// The table kv.Sent holds one for each case.
type sentNews struct {
	Seq int64
	At  time.Time
}

// tellApplicants sends at most one notification for each case that has news for its applicant.
func (r *round) tellApplicants(ctx context.Context) (err error) {
	rest := slices.DeleteFunc(slices.Clone(r.news), func(n news) bool { return slices.Contains(view.OfficerTopics, n.Topic) })
	for len(rest) > 0 && ctx.Err() == nil {
		end := 1
		for end < len(rest) && rest[end].Case == rest[0].Case {
			end++
		}
		err, rest = errors.Join(err, r.tellApplicant(ctx, rest[:end])), rest[end:]
	}
	return err
}

// tellApplicant sends the latest of a case's news that is still true, and then deletes all of that news. It waits until
// the latest move can no longer be taken back.
func (r *round) tellApplicant(ctx context.Context, all []news) error {
	now, err := r.Now(ctx)
	if err != nil {
		return err
	}
	if certain := all[len(all)-1].At.Add(casefile.TakeBackWithin); certain.After(now) {
		r.comeBack(certain)
		return nil
	}
	if all[len(all)-1].mayRecur { // the applicant could be notified twice
		r.comeBack(now)
		return nil
	}
	k, lang := node.CaseKey(all[0].log, all[0].Case), r.Config.Language
	if r.district.Calendar().Zone().IsVietnam() { // like the printed slips
		lang = i18n.VI
	}
	d, err := r.readNow(ctx, k, lang)
	if errors.Is(err, errs.ErrNotFound) { // the case was lost in a restore
		return r.dropNews(ctx, all)
	}
	if err != nil {
		return err
	}
	progress, withValues := d.Progress(), *d
	if withValues.Private, err = r.Store.Private(ctx, k.District, k.Case); err != nil {
		return tenant.Wrap(err)
	}
	to := describe.ParseContact(withValues.Values()[procedure.Phone])
	site := r.site
	if r.plugin.IsInternal {
		site = ""
	}
	var sent []store.Item
	for _, n := range slices.Backward(all) {
		if to == (view.Recipient{}) || r.plugin.senderTo(to) == nil || now.Sub(n.At) > maxNewsAge || !n.isTrueOf(d, &progress) {
			continue
		}
		notification := progress.Notification(n.Topic, site, lang)
		if notification.ID, notification.To = n.log+"_"+n.name(), to; !r.send(ctx, n.Case, notification) {
			return nil
		}
		sent = append(sent, kv.Sent.JSON(n.Case, sentNews{n.Seq, now}))
		break
	}
	r.resends.Delete(r.districtID + " " + all[0].Case)
	return r.dropNews(ctx, all, sent...)
}

// applicantNotification says whether the applicant was sent the latest news that is true of a case. It returns nil if
// the case has no such news, or if the news was not sent and this engine has no sender.
func (nf *notifier) applicantNotification(ctx context.Context, d *describe.Case) (*view.ApplicantNotification, error) {
	if d.File.Parent.Case != "" || !nf.plugin.hasSender() && !hasAddress(d.File) {
		return nil, nil
	}
	progress := sync.OnceValue(func() *view.Progress { return new(d.Progress()) })
	for _, entry := range slices.Backward(d.Entries) {
		for _, topic := range topicsOf(&entry, nil) {
			if n := (news{Seq: entry.Seq, Topic: topic}); slices.Contains(view.OfficerTopics, topic) || !n.isTrueOf(d, progress()) {
				continue
			}
			sent, _, err := kv.Get[sentNews](ctx, nf.Store, kv.Sent, d.File.District, d.File.ID)
			switch err = tenant.Wrap(err); {
			case sent.Seq == entry.Seq && !sent.At.After(d.Now):
				return &view.ApplicantNotification{Topic: topic, Sent: &sent.At}, err
			case sent.Seq <= entry.Seq && nf.plugin.hasSender(): // if later news was sent, the fate of this news is unknown
				return &view.ApplicantNotification{Topic: topic}, err
			}
			return nil, err
		}
	}
	return nil, nil
}

// hasAddress reports whether a case has a value that may contain its applicant's address. A child case has none.
func hasAddress(c *casefile.Case) bool {
	return c.Parent.Case == "" && slices.ContainsFunc(c.Data, func(d casefile.Datum) bool { return d.Name == procedure.Phone })
}

// isTrueOf reports whether news for an applicant is still true of the case as it is now.
func (n *news) isTrueOf(d *describe.Case, p *view.Progress) bool {
	entries := d.History.Entries
	if n.Seq > int64(len(entries)) || entries[n.Seq-1].Kind == casefile.TakenBack || p.IsVoided {
		return false
	}
	e := &entries[n.Seq-1]
	hasMovedOn := slices.ContainsFunc(entries[n.Seq:], func(later history.Entry) bool { return later.Kind.ChangesState() })
	switch n.Topic {
	case view.TopicSupplement:
		return !hasMovedOn && d.File.Wait == procedure.WaitsForApplicant && !d.File.Supplied
	case view.TopicNewDate:
		return p.Promised != nil && !p.IsReady && !p.IsLate && p.Awaits == "" && d.HasNewDateSince(n.Seq)
	}
	if p.Outcome != nil { // a withdrawal is no news to the applicant, nor is collecting a result that was ready
		return e.Settles && e.Outcome != "" && e.Outcome != procedure.Withdrawn
	}
	return e.Settles && p.IsReady
}
