package presenter

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/outbound"
)

// NotificationRows is the maximum number of cases that a notification lists under one heading. Findings and reminders
// are exempt, because each is sent only once and would otherwise be lost.
const NotificationRows = 10

// WorkNotification holds the data for composing one message to an officer about their cases.
type WorkNotification struct {
	Name     string // the officer's name
	Site     string // the base URL for links, without a trailing slash; "" for no links
	Now      time.Time
	Calendar *calendar.Calendar
	// Items must not be empty. Within each topic, the message lists the items in this order.
	Items []WorkItem
}

// WorkItem is one thing that a notification tells an officer about a case, such as that the case was sent back or is
// nearly due.
type WorkItem struct {
	Topic   view.Topic
	Case    *view.Case
	Remark  string        // a head's reminder, why the case came back, or the last day to apologise; may be ""
	Finding *view.Finding // a detected problem for a head to follow up, or nil
	// WarnsOf is the near or missed due date, if the item comes from a warning in the case's journal. Otherwise it is
	// zero.
	WarnsOf time.Time
}

// isSentOnce reports whether the item is a finding or a reminder, which no later notification repeats.
func (item WorkItem) isSentOnce() bool {
	return item.Finding != nil || item.Topic == view.TopicReminder
}

// Compose returns the message to the officer, with one section for each of topics that has items, in that order. The
// caller fills in the ID and the recipient.
//
// To keep the text short, a case is listed only under its most urgent topic. Findings and reminders are exempt from
// that rule, because each is sent only once and would otherwise be lost.
func (n *WorkNotification) Compose(lang i18n.Lang, topics []view.Topic) outbound.Notification {
	doc := outbound.Notification{Language: lang}
	printer := &i18n.Printer{Lang: lang}
	printer.Line("%s", printer.Tr("Hello %s,", n.Name))

	var summaries []string
	listed := map[string]bool{} // keyed by case id
	for _, topic := range topics {
		items := slices.DeleteFunc(slices.Clone(n.Items), func(item WorkItem) bool { return item.Topic != topic })
		if len(items) == 0 {
			continue
		}

		// Count a case in the subject even if the body lists it under an earlier topic.
		doc.Topics = append(doc.Topics, topic)
		summaries = append(summaries, n.summary(printer, items))

		followsOthers := len(listed) > 0
		var rows []WorkItem
		for _, item := range items {
			if !listed[item.Case.ID] || item.isSentOnce() {
				rows = append(rows, item)
			}
			listed[item.Case.ID] = true
		}
		if len(rows) > 0 {
			printer.Line("\n%s", n.heading(printer, topic, followsOthers))
			n.writeItems(printer, rows)
		}
	}

	if n.Site != "" {
		printer.Line("%s", printer.Tr("\nMy work: %s/", n.Site))
		printer.Line("%s", printer.Tr("Choose your notifications: %s/notifications", n.Site))
	}
	doc.Text = printer.String()

	subject := i18n.Capitalise(strings.Join(summaries, "; "))
	if len(listed) == 1 { // name the case, so that the officer need not open the message
		subject += " (" + n.Items[0].Case.Number + ")"
	}
	doc.Subject = OneLine(subject)
	return doc
}

// writeItems writes the items of one section of an officer's notification. It writes at most NotificationRows items,
// and summarises the rest as "and 3 cases more".
//
// Findings and reminders are exempt from the limit, because each is sent only once and would otherwise be lost.
func (n *WorkNotification) writeItems(p *i18n.Printer, items []WorkItem) {
	rows := 0
	for _, item := range items {
		if !item.isSentOnce() {
			rows++
		}
		if item.isSentOnce() || rows <= NotificationRows {
			n.writeItem(p, item)
		}
	}

	if more := rows - NotificationRows; more > 0 {
		p.Line("%s", p.Tr("- and %s more", p.Cases(more)))
	}
}

// heading returns the heading for a topic's section in an officer's notification. Set isRest if earlier sections
// have already listed some cases. The daily digest is then headed "Your other cases".
func (n *WorkNotification) heading(p *i18n.Printer, topic view.Topic, isRest bool) string {
	switch {
	case topic == view.TopicReminder:
		return p.Tr("A head has sent a reminder or asked for an explanation:")
	case topic == view.TopicReturned:
		return p.Tr("Cases that came back to you:")
	case topic == view.TopicDue && n.remindsOfLateness():
		return p.Tr("Late or due soon:")
	case topic == view.TopicDue:
		return p.Tr("Due soon:")
	case topic == view.TopicLate:
		return p.Tr("To follow up in the units that you lead:")
	case isRest:
		return p.Tr("Your other cases:")
	}
	return p.Tr("Your cases, the most urgent first:")
}

// remindsOfLateness reports whether any item warns of a due date that has passed.
func (n *WorkNotification) remindsOfLateness() bool {
	return slices.ContainsFunc(n.Items, func(item WorkItem) bool {
		if item.Topic != view.TopicDue {
			return false
		}
		// The warning may be of the step's date, in a case whose result is already overdue.
		urgency := item.Case.Urgency(n.Calendar, n.Now)
		isLate := urgency == view.Overdue || urgency == view.StepLate
		return isLate || (!item.WarnsOf.IsZero() && item.WarnsOf.Before(n.Now))
	})
}

// summary returns a phrase for the subject line that counts the cases in items, such as "2 cases due soon". There must
// be at least one item, and all items must have the same topic.
func (n *WorkNotification) summary(p *i18n.Printer, items []WorkItem) string {
	cases := map[string]bool{} // a case can have several items, such as two findings
	counts := map[view.Urgency]int{}
	for _, item := range items {
		cases[item.Case.ID] = true
		counts[item.Case.SLAStatus(n.Calendar, n.Now).Urgency]++
	}
	count := p.Cases(len(cases))
	switch items[0].Topic {
	case view.TopicReminder:
		return p.Tr("a head asks about %s", count)
	case view.TopicReturned:
		return p.Tr("%s came back", count)
	case view.TopicDue:
		if n.remindsOfLateness() {
			return p.Tr("%s late or due soon", count)
		}
		return p.Tr("%s due soon", count)
	case view.TopicLate:
		return p.Tr("%s to follow up in your units", count)
	default: // the daily digest, whose topic does not say how urgent its cases are
		return p.Tr("%s to work on", count) +
			textIf(counts[view.Overdue] > 0, p.Tr(", %d overdue", counts[view.Overdue])) +
			textIf(counts[view.StepLate] > 0, p.Tr(", %d step late", counts[view.StepLate])) +
			textIf(counts[view.DueToday] > 0, p.Tr(", %d due today", counts[view.DueToday]))
	}
}

// writeItem writes one item of an officer's notification to p: the title and number of the case, a few indented
// sentences about the case, and a link if n.Site is set.
func (n *WorkNotification) writeItem(p *i18n.Printer, item WorkItem) {
	c := item.Case
	p.Line("- %s, %s", OneLine(c.Heading()), c.Number)
	for _, sentence := range n.sentencesAbout(p, item) {
		if sentence != "" {
			p.Line("  %s.", i18n.Capitalise(strings.TrimSuffix(OneLine(sentence), ".")))
		}
	}

	if n.Site != "" {
		p.Line("  %s/cases/%s", n.Site, url.PathEscape(c.Number))
	}
}

// sentencesAbout returns the sentences that describe an item in an officer's notification: why the case is listed, what
// has to be done, and by when. The result may contain empty strings, which the caller skips.
func (n *WorkNotification) sentencesAbout(p *i18n.Printer, item WorkItem) []string {
	c := item.Case
	sentences := []string{item.Remark, Deref(item.Finding).Message}
	isAboutLoop := slices.ContainsFunc(c.Prompts, func(prompt view.Prompt) bool { return len(prompt.Heads) > 0 })
	isForHead := item.Topic == view.TopicLate || (item.Topic == view.TopicReminder && isAboutLoop)
	switch {
	case c.Outcome != "": // the case has ended, so there is nothing left to do
	case isForHead && c.Assignee != nil: // a head needs the assignee, not the task
		sentences = append(sentences, p.Tr("now with ")+c.Assignee.Label())
	default:
		sentences = append(sentences, p.Tr("to do: ")+i18n.Uncapitalise(cmp.Or(Deref(c.Duty), c.StateTitle)))
	}

	sentences = append(sentences, n.dueSentences(p, c)...)
	if c.Result.Promised != nil {
		date := timetext.LongDue(n.Calendar, *c.Result.Promised, n.Now).In(p.Lang)
		sentences = append(sentences, p.Tr("result promised for %s", date))
	}
	return sentences
}

// dueSentences returns a sentence that gives the deadline of c. If the applicant's result is due at a different time, a
// second sentence gives that date. The result is nil if c has no deadline.
//
// For a late case, the sentence does not say how long the delay is. Delays are measured in working time, so in the
// morning an overnight delay would appear to be zero.
func (n *WorkNotification) dueSentences(p *i18n.Printer, c *view.Case) []string {
	deadline := c.MostUrgentDue()
	if deadline.IsZero() { // no running timer has a due date, for example in an ended case
		return nil
	}

	date := timetext.LongDue(n.Calendar, deadline, n.Now).In(p.Lang)
	var sentence string
	switch c.SLAStatus(n.Calendar, n.Now).Urgency {
	case view.Overdue:
		sentence = p.Tr("overdue; it was due by ") + date
	case view.StepLate:
		sentence = p.Tr("step late; it was due by %s", date)
	default:
		sentence = p.Tr("due by %s, %s", date, timetext.TimeLeft(n.Calendar, deadline, n.Now).In(p.Lang))
	}

	// A step can have a deadline while the result has none, for example while the case timer is paused.
	resultDue := c.Result.RunningDue()
	if resultDue == nil || resultDue.Equal(deadline) {
		return []string{sentence}
	}
	date = timetext.LongDue(n.Calendar, *resultDue, n.Now).In(p.Lang)
	return []string{sentence, c.DescribeResultDue(date).In(p.Lang)}
}

// EndsWaitForApplicant reports whether the entry records that a case has stopped waiting for its applicant, so that an
// officer can work on it again. For example, the applicant may have supplied documents or paid a fee.
func EndsWaitForApplicant(e *history.Entry) bool {
	wasWaiting := e.Before.Wait == procedure.WaitsForApplicant || e.Before.Supplied
	leavesWait := e.Kind == journal.Moved && wasWaiting && e.Wait == ""
	return leavesWait || e.Kind == journal.Supplied
}

// ReturnRemark returns a short phrase that tells an officer why a case has come back to them, such as "sent back by
// Lan". The entry must be the one that brought the case back. The result is the zero Text if there is no reason to
// give.
func ReturnRemark(c *Case, e *history.Entry) i18n.Text {
	switch {
	case e.Reissues:
		return i18n.T("the result was wrong, and must be issued again")
	case e.Route.IsDetour() && e.ByOfficer(): // other actors, such as the engine, have no name to show
		return i18n.T("sent back by %s", c.OfficerAt(e.Actor, e.At))
	case EndsWaitForApplicant(e):
		return i18n.T("the case is no longer waiting for the applicant")
	default:
		return i18n.Text{}
	}
}

// OneLine makes s safe to use as a subject or a single line of a message. It replaces control characters with visible
// symbols, and collapses each run of white space, including newlines, into one space.
func OneLine(s string) string { return strings.Join(strings.Fields(i18n.Sanitise(s)), " ") }
