package sim

import (
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// mailbox is the invariant about mail. Every message concerns a real case that is not confidential. The last message
// that an applicant received is true. An applicant is notified of a result, or else the case shows that the
// notification was not sent.
type mailbox struct {
	wasUnapproved bool
	// numbers are those of the cases that have existed and are not confidential.
	numbers []string
}

var numberPattern = regexp.MustCompile(`\b(?:xa-a|xa-b|city)-\d{6}-[\w-]*\d(?:\.\d+)*`)

func (m *mailbox) afterStep(w *world) {
	for _, c := range w.cases {
		if !isConfidential(c) && !slices.Contains(m.numbers, c.Number) {
			m.numbers = append(m.numbers, c.Number)
		}
	}
	for _, msg := range w.mail.find(func(msg message) bool { return msg.index == w.index }) {
		if w.isUnapproved && (m.wasUnapproved || w.restored == w.index) {
			w.fail("a database that is not approved sends %q", msg.subject)
		}
		if msg.to == "trial@mail.example" {
			w.fail("a trial sends %q", msg.subject)
		}
		for _, number := range matches(numberPattern, msg.subject+"\n"+msg.text) {
			if !slices.Contains(m.numbers, number) {
				w.fail("a message names %s, which is confidential or no case: %q", number, msg.subject)
			}
		}
		if values := filter(matches(markerPattern, msg.text), func(marker string) bool { return !isName(marker) }); len(values) > 0 {
			w.fail("a message has the personal values %v", values)
		}
	}
	m.wasUnapproved = w.isUnapproved
	for _, label := range sortedKeys(w.cases) {
		checkLastMessage(w, label)
	}
}

// hasResult reports whether the applicant of a case has something to collect, or has been refused.
func hasResult(c *view.CaseDetail) bool {
	return c.State == "collect" && c.Outcome == "" || c.State == "refused" || c.State == "done" && c.Procedure != "permit" && c.Procedure != "copy"
}

// claimsResult reports whether a message says that a case has a result or has ended.
func claimsResult(msg message) bool {
	says := func(words string) bool { return strings.Contains(msg.subject, words) }
	return says("đã có kết quả") || says("đã bị từ chối") || says("đã kết thúc")
}

// checkLastMessage checks that the applicant of a case has not been left with a false message, or without the result.
func checkLastMessage(w *world, label string) {
	c := w.cases[label]
	address := c.Values.Text(procedure.Phone)
	if address == "" || isConfidential(c) {
		return
	}
	var last message
	if all := w.mail.find(func(msg message) bool { return msg.to == address && !msg.isRefused }); len(all) > 0 {
		last = all[len(all)-1]
	}
	isFalse := claimsResult(last) && c.Outcome == "" && !hasResult(c)
	// A restore sends the status of open cases only.
	isUnnotified := !claimsResult(last) && hasResult(c) && (c.Outcome == "" || last.index > w.restored || w.restored < 0)
	hasRefusalInHand := slices.ContainsFunc(w.steps, func(s step) bool { return s.has("decline") && s.get("case") == label })
	if !isFalse && (!isUnnotified || hasRefusalInHand) {
		return
	}
	switch n := w.readCase(c.ID).ApplicantNotification; {
	case n != nil && n.Sent == nil: // the case says that they are not informed
	case isFalse:
		w.fail("case %s is at %s, but its applicant was last told %q", label, c.State, last.subject)
	default:
		w.fail("case %s is at %s and does not say that its applicant was not told; the last message is %q", label, c.State, last.subject)
	}
}

func (*mailbox) atEnd(*world) {}
