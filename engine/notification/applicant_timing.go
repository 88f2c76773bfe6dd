package notification

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/subscription"
	"github.com/motcua/motcua/engine/view"
)

// postponeUntilFinalAndOpen checks whether a message about a case may be sent to the applicant now. If so, it returns
// nil. Otherwise it returns a *subscription.PostponedError with the time at which to try again.
//
// A message waits until the case's last journal entry is final, because an officer can undo an entry for a few minutes.
// While the case or a child case needs something from the applicant, only the entries that concern the applicant count,
// so that officers' notes do not use up the time to answer.
//
// A message also waits for office hours, unless the applicant's deadline would pass first. For example, a request that
// is made at 16:55 and must be answered within four hours is sent at 17:05, although the office closes at 17:00.
func postponeUntilFinalAndOpen(d *presenter.Case, cal *calendar.Calendar, now time.Time) error {
	lastEntryAt := d.File.At
	if asking := d.Asking(); len(asking) > 0 {
		lastEntryAt = calendar.Later(d.History.LastChange().At, asking[0].History.LastChange().At)
	}
	finalAt := lastEntryAt.Add(casefile.TakeBackWithin)
	if !finalAt.After(now) && isOpen(cal, now) {
		return nil
	}

	until := cal.NextOpen(calendar.Later(now, finalAt))
	if !until.After(now) { // the calendar has no further opening time
		until = now.Add(time.Hour)
	}
	if due := d.FirstWaiting().AwaitedBy(); due.After(now) && !due.After(until) {
		until = finalAt
	}
	if !until.After(now) {
		return nil
	}
	return &subscription.PostponedError{Until: until}
}

// isEarlierWait reports whether the message that is owed would announce a wait whose start the subscription has already
// passed in silence, and delivery changes nothing for the applicant. Such a wait began before an upgrade, or before
// notifications were configured. An officer's note must not announce it days later, but a reminder does.
func (a *applicant) isEarlierWait(delivery subscription.Delivery) bool {
	announcesWait := a.owed == difference{topic: view.TopicSupplement} && a.notified.Topic != view.TopicSupplement
	if !announcesWait {
		return false
	}

	switch waiting := a.FirstWaiting(); delivery.Case.String() {
	case waiting.File.ID:
		isLater := delivery.Seq > max(a.status.Seq, waiting.History.LastChange().Seq) && delivery.Seq <= waiting.File.Seq
		return isLater && waiting.History.Entries[delivery.Seq-1].Before.Wait == procedure.WaitsForApplicant
	case a.File.ID: // a child case is waiting; if that is news, requeueRoot delivers the root's last change again
		return delivery.Seq > a.History.LastChange().Seq
	default:
		return false
	}
}
