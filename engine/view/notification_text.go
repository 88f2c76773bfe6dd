package view

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// noticeRows is how many cases a notification lists under one heading. Findings do not count, because each is
// told only once.
const noticeRows = 10

// WorkNotification is what an officer is told at one time.
type WorkNotification struct {
	Name     string // of the officer
	Site     string // the address of the pages, without a final slash; "" leaves links out
	Now      time.Time
	Calendar *calendar.Calendar
	// Items are in the order in which they are listed under their topics. There is at least one.
	Items []NotificationItem
}

// NotificationItem is a reason to tell an officer of a case.
type NotificationItem struct {
	Topic   Topic
	Case    *Case
	Remark  string   // who has reminded them or sent it back, or ""
	Finding *Finding // what a head is told of the case, or nil
}

// Notification returns the topics, the subject and the text. A case is listed once, under its most urgent topic, and
// once for each finding.
func (n *WorkNotification) Notification(lang i18n.Lang) Notification {
	p, doc := &Printer{Lang: lang}, Notification{Language: lang}
	p.Line("%s", p.Say("Hello %s,", n.Name))
	var summary []string
	listed := map[string]bool{}
	for _, topic := range OfficerTopics {
		items := slices.DeleteFunc(slices.Clone(n.Items), func(item NotificationItem) bool { return item.Topic != topic })
		if len(items) == 0 {
			continue
		}
		doc.Topics = append(doc.Topics, topic)
		summary = append(summary, n.summary(p, items))
		before := len(listed)
		items = slices.DeleteFunc(items, func(item NotificationItem) bool {
			isListed := listed[item.Case.ID]
			listed[item.Case.ID] = true
			return isListed && item.Finding == nil
		})
		if len(items) > 0 {
			p.Line("\n%s", workHeading(p, topic, before > 0))
		}
		rows := 0
		for _, item := range items {
			if item.Finding == nil {
				rows++
			}
			if item.Finding != nil || rows <= noticeRows {
				n.writeItem(p, item)
			}
		}
		if more := rows - noticeRows; more > 0 {
			p.Line("%s", p.Say("- and %s more", p.Cases(more)))
		}
	}
	if n.Site != "" {
		p.Line("%s", p.Say("\nMy work: %s/", n.Site))
		p.Line("%s", p.Say("Choose your notifications: %s/notifications", n.Site))
	}
	if doc.Subject = Capitalise(strings.Join(summary, "; ")); len(listed) == 1 {
		doc.Subject += " (" + n.Items[0].Case.Number + ")"
	}
	doc.Subject, doc.Text = oneLine(doc.Subject), p.String()
	return doc
}

// oneLine makes a text safe for the subject of a message.
func oneLine(s string) string { return strings.Join(strings.Fields(Sanitise(s)), " ") }

func workHeading(p *Printer, topic Topic, isRest bool) string {
	switch {
	case topic == TopicReminder:
		return p.Say("A leader is waiting for you:")
	case topic == TopicReturned:
		return p.Say("Sent back to you:")
	case topic == TopicDue:
		return p.Say("Due soon:")
	case topic == TopicLate:
		return p.Say("To follow up in the units that you lead:")
	case isRest:
		return p.Say("Your other cases:")
	}
	return p.Say("Your cases, the most urgent first:")
}

// summary sums up the items of one topic, for the subject.
func (n *WorkNotification) summary(p *Printer, items []NotificationItem) string {
	cases := map[string]bool{}
	counts := map[Urgency]int{}
	for _, item := range items {
		cases[item.Case.ID] = true
		counts[item.Case.Standing(n.Calendar, n.Now).Urgency]++
	}
	count := p.Cases(len(cases))
	switch items[0].Topic {
	case TopicReminder:
		return p.Say("a leader asks about %s", count)
	case TopicReturned:
		return p.Say("%s sent back", count)
	case TopicDue:
		return p.Say("%s due soon", count)
	case TopicLate:
		return p.Say("%s to follow up in your units", count)
	default:
		return p.Say("%s to work on", count) +
			textIf(counts[Overdue] > 0, p.Say(", %d overdue", counts[Overdue])) +
			textIf(counts[StepLate] > 0, p.Say(", %d step late", counts[StepLate])) +
			textIf(counts[DueToday] > 0, p.Say(", %d due today", counts[DueToday]))
	}
}

func (n *WorkNotification) writeItem(p *Printer, item NotificationItem) {
	c, lang := item.Case, p.Lang
	p.Line("- %s, %s", oneLine(c.Heading()), c.Number)
	sentences := []string{item.Remark, deref(item.Finding).Message}
	switch {
	case c.Outcome != nil:
	case item.Topic == TopicLate && c.Holder != nil:
		sentences = append(sentences, p.Say("now with ")+c.Holder.Label())
	case c.Duty != nil || c.StateTitle != "":
		sentences = append(sentences, p.Say("to do: ")+Uncapitalise(cmp.Or(deref(c.Duty), c.StateTitle)))
	}
	sentences = append(sentences, n.dueSentences(p, c)...)
	if c.External != nil {
		sentences = append(sentences, c.External.Origin, p.Say("according to the list of ")+ShortDate(c.External.Listed).In(lang))
	}
	if item.Finding == nil { // a finding says itself who is responsible
		sentences = append(sentences, deref(c.Inherited).Message)
	}
	for _, s := range sentences {
		if s != "" {
			p.Line("  %s.", Capitalise(oneLine(s)))
		}
	}
	if n.Site != "" {
		p.Line("  %s/cases/%s", n.Site, url.PathEscape(c.Number))
	}
}

// dueSentences names the deadline of a case, and the applicant's due date if that is another. It does not measure a
// delay, because in the morning working time would make a night's delay look like none.
func (n *WorkNotification) dueSentences(p *Printer, c *Case) []string {
	deadline := c.Deadline(n.Now)
	if deadline.IsZero() {
		return nil
	}
	date := c.LongDue(n.Calendar, deadline, n.Now).In(p.Lang)
	var sentence string
	switch c.Standing(n.Calendar, n.Now).Urgency {
	case Overdue:
		sentence = p.Say("overdue; it was due by ") + date
	case StepLate:
		sentence = p.Say("step late; it was due by %s", date)
	default:
		sentence = p.Say("due by %s, %s", date, TimeLeft(n.Calendar, deadline, n.Now).In(p.Lang))
	}
	if c.ResultDue == nil || c.ResultDue.Equal(deadline) {
		return []string{sentence}
	}
	return []string{sentence, p.Say("result due %s", c.LongDue(n.Calendar, *c.ResultDue, n.Now).In(p.Lang))}
}

// Notification returns the subject and the text that tell the applicant of a topic of theirs. The progress must
// have been described without personal values. site is as in [WorkNotification].
//
// replaces is [TopicResult] if the applicant was told of a result that no longer stands, [TopicStatus] if anything else
// that they were told may be wrong, and otherwise "".
func (c *Progress) Notification(topic, replaces Topic, site string, lang i18n.Lang) Notification {
	p, news := &Printer{Lang: lang}, ""
	due := func(at *time.Time) string { return LongDue(c.Calendar, *at, c.Now).In(lang) }
	p.Line("%s", p.Say(`Dear applicant,

About your case %s (%s):
`, c.Number, c.Title))
	switch replaces {
	case TopicResult:
		p.Line("%s", p.Say("Our earlier message about the result is withdrawn. We apologise."))
	case TopicStatus:
		p.Line("%s", p.Say("This message replaces any earlier one about the case."))
	}
	switch {
	case c.IsVoided:
		news = p.Say("was entered in error, and is cancelled")
		p.Line("%s", p.Say("This case was entered in error or twice, and is cancelled. That is not a refusal of your application."))
	case topic == TopicStatus:
		news = p.Say("is being processed")
		p.Line("%s", p.Say("The case is being processed."))
		if c.Awaits != "" {
			p.Line("%s", p.Say("It is waiting for you: %s.", c.Awaits))
		} else if c.Promised != nil && !c.IsLate {
			p.Line("%s", p.Say("The result is due by %s.", due(c.Promised)))
		}
	case topic == TopicSupplement:
		news = p.Say("needs more documents")
		p.Line("%s", p.Say("We need more from you before we can continue."))
		for _, title := range c.Lacks {
			p.Line("- %s", title)
		}
		if c.AwaitedBy != nil {
			news += p.Say(" by ") + due(c.AwaitedBy)
			p.Line("%s", p.Say("Please supply what is missing by %s.", due(c.AwaitedBy)))
		}
		if len(c.Uploads) > 0 && site != "" {
			p.Line("%s", p.Say("You can send photos on the page below, or bring the documents to the desk."))
		}
	case topic == TopicNewDate && c.PromisedBefore == nil: // it may be the first date that the applicant is given
		news = p.Say("has a date for its result: ") + due(c.Promised)
		p.Line("%s", p.Say("The result is due by %s.", due(c.Promised)))
	case topic == TopicNewDate:
		news = p.Say("has a new date: ") + due(c.Promised)
		p.Line("%s", p.Say("The result is now due by %s.", due(c.Promised)))
		p.Line("%s", p.Say("This replaces the date on your receipt (%s).", due(c.PromisedBefore)))
	case c.Outcome != nil:
		news = p.Say("is closed: ") + c.StateTitle
		p.Line("%s", p.Say("The case is closed: %s.", c.StateTitle))
	default:
		news = p.Say("has a result for you to collect")
		p.Line("%s", p.Say("The result is ready. Please bring your receipt to collect it from: %s.", c.CollectFrom))
	}
	if replaces == TopicResult {
		news += p.Say(" (correction)")
	}
	if site != "" {
		p.Line("%s", p.Say("\nFor the details, enter the eight-letter code from your slip at:\n%s/lookup?number=%s", site, url.QueryEscape(c.Number)))
	} else {
		p.Line("\n%s", p.Say("For the details, please ask the desk below."))
	}
	p.Line("\n%s, %s", c.Desk.Title, c.DistrictTitle)
	for _, line := range []string{c.Desk.Address, textIf(c.Desk.Phone != "", p.Say("Telephone: ")+c.Desk.Phone)} {
		if line != "" {
			p.Line("%s", line)
		}
	}
	return Notification{Topics: []Topic{topic}, Language: lang, Subject: oneLine(p.Say("Case ") + c.Number + " " + news), Text: p.String()}
}
