package sim

import (
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/view"
)

// mirror is the invariant about webhooks. A receiver that follows the guide eventually agrees with the API. It receives
// nothing personal or confidential, nothing from a restored database that is not yet approved, and nothing once the
// webhook's author has left.
type mirror struct {
	// wasUnapproved and wasOrphaned describe the time before the current step.
	wasUnapproved, wasOrphaned bool
}

// subscription returns the step that added the present webhook, and the last that changed it. Both are nil if there is none.
func subscription(w *world) (added, changed *write) {
	for _, wr := range w.sent {
		switch do := wr.step.get("do"); {
		case wr.step.action() != "webhook" && wr.step.action() != "recover", !wr.isAccepted, !w.survives(wr.index), do == "retry":
		case do == "add":
			added, changed = wr, wr
		case do == "remove":
			added, changed = nil, nil
		default:
			changed = wr
		}
	}
	return added, changed
}

// isOrphaned reports whether the officer who last changed the webhook is no longer an administrator.
func isOrphaned(w *world) bool {
	_, changed := subscription(w)
	return changed != nil && changed.step.has("by") && !slices.Contains(staffOf(w.districts[wardA], "administrator"), changed.step.get("by"))
}

func (m *mirror) afterStep(w *world) {
	for _, p := range w.receiver.postsIn(w.index) {
		switch {
		case w.isUnapproved && (m.wasUnapproved || w.restored == w.index):
			w.fail("a database that is not approved posts %.200s", p.body)
		case m.wasOrphaned && isOrphaned(w):
			w.fail("a webhook posts after its author has left")
		case p.status == http.StatusUnauthorized:
			w.fail("a post is signed with a secret that the receiver was never given")
		case strings.Contains(p.body, `"complaint"`):
			w.fail("a webhook posts a confidential case")
		case markerPattern.MatchString(p.body):
			w.fail("a webhook posts the personal value %s", markerPattern.FindString(p.body))
		}
	}
	m.wasUnapproved, m.wasOrphaned = w.isUnapproved, isOrphaned(w)
}

func (m *mirror) atEnd(w *world) {
	added, _ := subscription(w)
	if added == nil || m.wasOrphaned {
		return
	}
	var latest map[string]view.Event
	w.receiver.update(func() { latest = maps.Clone(w.receiver.latest) })
	since := w.times[added.index]
	for _, label := range w.labelsOf(func(c *view.CaseDetail) bool { return c.District == wardA && !isConfidential(c) && c.At.After(since) }) {
		c := w.cases[label]
		if known, last := latest[c.ID].Entry, c.History[len(c.History)-1]; known.Seq == 0 || known.Seq < last.Seq && hasEntry(c, known) {
			w.fail("the receiver has missed entry %d of case %s", last.Seq, label)
		}
	}
	for id, known := range latest {
		if !hasEntry(w.cases[w.labels[id]], known.Entry) && known.Entry.At.After(since) {
			w.fail("the receiver keeps entry %d of case %s, which the database has lost", known.Entry.Seq, w.labels[id])
		}
	}
}
