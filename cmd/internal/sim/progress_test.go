package sim

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/adminview"
)

// progress: the server respects the responses of its peers. While its background work cannot finish, the gauge is
// negative. Once the peers have recovered, the work finishes.
type progress struct {
	// refused counts how often the mail server has refused each address for good since the last restore.
	refused map[string]int
	// inherited holds the address that each transferred case has brought to its new district, by the successor's label.
	inherited map[string]string
	// quietUntil is the time before which the receiver has asked to be left alone.
	quietUntil time.Time
	// failingSince is the time of the first post that the receiver has turned away since it last accepted one, or zero.
	failingSince time.Time
}

// isAlerted reports whether the server's list of alerts has a line that is due.
func isAlerted(w *world, what string) bool {
	return slices.ContainsFunc(w.alerts(w.ctx), func(a adminview.Alert) bool { return a.What == what && a.IsDue() })
}

// checkRefusals allows only one attempt to send to a mailbox that does not exist. Each transfer of a case with that
// address allows one more attempt, because districts do not share their records of sent mail.
func (p *progress) checkRefusals(w *world) {
	for label, c := range w.cases {
		if strings.HasSuffix(label, "t") && p.inherited[label] == "" {
			p.inherited[label] = c.Values.Text(procedure.Phone)
		}
	}
	if w.restored == w.index {
		clear(p.refused) // a restore loses the record of what was sent
	}
	for _, msg := range w.mail.find(func(msg message) bool { return msg.index == w.index && msg.isRefused }) {
		successors := filter(sortedKeys(p.inherited), func(label string) bool { return p.inherited[label] == msg.to })
		if p.refused[msg.to] > len(successors) {
			w.fail("the mailbox %s does not exist, and is tried again", msg.to)
		}
		p.refused[msg.to]++
	}
}

func (p *progress) afterStep(w *world) {
	p.checkRefusals(w)
	if action := w.step().action(); action == "webhook" || action == "recover" || w.restored == w.index {
		p.quietUntil, p.failingSince = time.Time{}, time.Time{} // an administrator may end the pause
	}
	for _, post := range w.receiver.postsIn(w.index) {
		if post.at.Before(p.quietUntil) {
			w.fail("the receiver asked for a pause, and gets a post %v before its end", p.quietUntil.Sub(post.at))
		}
		if post.status == http.StatusTooManyRequests {
			p.quietUntil = post.at.Add(pause)
		}
		if post.status != http.StatusTooManyRequests && post.status != http.StatusServiceUnavailable {
			p.failingSince = time.Time{}
		} else if p.failingSince.IsZero() {
			p.failingSince = post.at
		}
	}
	if w.step().has("for") || w.restored == w.index {
		p.checkAlerts(w)
	}
}

func (p *progress) checkAlerts(w *world) {
	if w.isUnapproved {
		if !isAlerted(w, "approval") {
			w.fail("the database awaits approval, and no alert is due")
		}
		return
	}
	if !p.failingSince.IsZero() && w.now.Sub(p.failingSince) > 2*time.Hour && !isAlerted(w, "delivery") {
		w.fail("the receiver has failed for %v, and no alert is due", w.now.Sub(p.failingSince))
	}
	since := w.mail.firstFailure()
	if since.IsZero() || w.now.Sub(since) < 25*time.Hour || w.restored >= 0 {
		return
	}
	// Applicants get mail only in office hours, and an alert needs the tenth hourly attempt to fail.
	if slices.ContainsFunc(w.calendars(), func(cal *calendar.Calendar) bool { return cal.Between(since, w.now) < 12*time.Hour }) {
		return
	}
	for _, label := range w.labelsOf(func(c *view.CaseDetail) bool { return c.At.Add(casefile.TakeBackWithin).Before(since) }) {
		if isOwedNews(w, label) && !isAlerted(w, "notifications") {
			w.fail("the applicant of case %s has waited for the mail server for %v, and no alert is due", label, w.now.Sub(since))
		}
	}
}

// isOwedNews reports whether a case says that its applicant has not been notified, although their mailbox exists.
func isOwedNews(w *world, label string) bool {
	c := w.readCase(w.cases[label].ID)
	if c.Ended != nil && w.now.Sub(*c.Ended) > 30*24*time.Hour { // the server gives up on such old notifications
		return false
	}
	n, address := c.ApplicantNotification, c.Values.Text(procedure.Phone)
	return n != nil && n.Sent == nil && !isConfidential(&c) && address != "" && !strings.HasPrefix(address, "nobody")
}

func (*progress) atEnd(w *world) {
	// a new entry is notified later
	for _, label := range w.labelsOf(func(c *view.CaseDetail) bool { return c.At.Before(w.times[w.index-1]) }) {
		if isOwedNews(w, label) {
			w.fail("the mail server is up, but the applicant of case %s is not informed", label)
		}
	}
	for _, a := range w.alerts(w.ctx) {
		if a.IsDue() && slices.Contains([]string{"delivery", "dead_letter", "notifications", "approval", "timers", "background", "write", "district"}, a.What) {
			w.fail("all peers are up, but the alert "+a.What+" is due: %s", a.Cause.EN)
		}
	}
	for label, c := range w.cases {
		for _, child := range c.Children {
			own := w.cases[w.labels[child.ID]]
			awaitsOpinions := c.Outcome == "" && c.Pending == nil && c.State == "opinions"
			if own != nil && own.Outcome != child.Outcome && awaitsOpinions {
				w.fail("case %s has the outcome %q for a child whose outcome is %q", label, child.Outcome, own.Outcome)
			}
		}
	}
}
