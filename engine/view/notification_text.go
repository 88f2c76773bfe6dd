package view

import (
	"net/url"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// OneLine makes a text safe for the subject of a message.
func OneLine(s string) string { return strings.Join(strings.Fields(Sanitise(s)), " ") }

// Notification returns the subject and the text that tell the applicant of a topic of theirs. The progress must
// have been described without personal values. site is the address of the pages, without a final slash; "" leaves
// links out.
//
// replaces says what the message does to earlier ones. [TopicResult] withdraws a message about the result.
// [TopicStatus] replaces any earlier message, as after a restore that may have lost the record of what was sent.
// "" does neither.
func (c *Progress) Notification(topic, replaces Topic, site string, lang i18n.Lang) Notification {
	body := &Printer{Lang: lang}
	body.Line("%s", body.Say(`Dear applicant,

About your case %s (%s):
`, c.Number, c.Title))

	switch replaces {
	case TopicResult:
		body.Line("%s", body.Say("Our earlier message about the result is withdrawn. We apologise."))
	case TopicStatus:
		body.Line("%s", body.Say("This message replaces any earlier one about the case."))
	}

	summary := c.writeTopic(body, topic, site)
	// An applicant who believes that there is a result may come to collect it, so the subject itself warns them.
	if replaces == TopicResult {
		summary += body.Say(" (correction)")
	}
	c.writeContact(body, site)

	return Notification{
		ReplyTo:  c.Desk.Email,
		Topics:   []Topic{topic},
		Language: lang,
		Subject:  OneLine(body.Say("Case ") + c.Number + " " + summary),
		Text:     body.String(),
	}
}

// writeTopic writes the main part of a notification. It returns the words that follow the case number in the subject.
func (c *Progress) writeTopic(body *Printer, topic Topic, site string) (summary string) {
	due := func(at *time.Time) string { return LongDue(c.Calendar, *at, c.Now).In(body.Lang) }

	// A voided case has no status, date or result to report, so it gets the same message whatever the topic. The last
	// two branches are those of TopicResult.
	switch {
	case c.IsVoided:
		body.Line("%s", body.Say("This case was entered in error or twice, and is cancelled. That is not a refusal of your application."))
		return body.Say("was entered in error, and is cancelled")

	case topic == TopicStatus:
		body.Line("%s", body.Say("The case is being processed."))
		// The applicant cannot rely on the promised date while the case waits for them, or once that date has passed.
		// No date is promised if no clock runs.
		if c.Awaits != "" {
			body.Line("%s", body.Say("It is waiting for you: %s.", c.Awaits))
		} else if c.Promised != nil && !c.IsLate {
			body.Line("%s", body.Say("The result is due by %s.", due(c.Promised)))
		}
		return body.Say("is being processed")

	case topic == TopicSupplement:
		summary = body.Say("needs more documents")
		body.Line("%s", body.Say("We need more from you before we can continue."))
		for _, title := range c.Lacks {
			body.Line("- %s", title)
		}
		// The wait for the applicant may have no due date.
		if c.AwaitedBy != nil {
			summary += body.Say(" by ") + due(c.AwaitedBy)
			body.Line("%s", body.Say("Please supply what is missing by %s.", due(c.AwaitedBy)))
		}
		// Uploads is empty unless the procedure lets the applicant send the missing documents. They go through the page
		// that writeContact links to, and without a site there is no link.
		if len(c.Uploads) > 0 && site != "" {
			body.Line("%s", body.Say("You can send photos on the page below, or bring the documents to the desk."))
		}
		return summary

	// Package notification chooses TopicNewDate only for a case that has a promised date, so c.Promised is set.
	// Without PromisedBefore, no receipt gives another date that the message would have to replace.
	case topic == TopicNewDate && c.PromisedBefore == nil:
		body.Line("%s", body.Say("The result is due by %s.", due(c.Promised)))
		return body.Say("has a date for its result: ") + due(c.Promised)

	case topic == TopicNewDate:
		body.Line("%s", body.Say("The result is now due by %s.", due(c.Promised)))
		body.Line("%s", body.Say("This replaces the date on your receipt (%s).", due(c.PromisedBefore)))
		return body.Say("has a new date: ") + due(c.Promised)

	case c.Outcome != nil: // the case has ended; one whose result waits to be collected is still open
		body.Line("%s", body.Say("The case is closed: %s.", c.StateTitle))
		return body.Say("is closed: ") + c.StateTitle

	default:
		body.Line("%s", body.Say("The result is ready. Please bring your receipt to collect it from: %s.", c.CollectFrom))
		return body.Say("has a result for you to collect")
	}
}

// writeContact ends a notification with where to find the details, and how to reach the desk.
func (c *Progress) writeContact(body *Printer, site string) {
	if site != "" {
		number := url.QueryEscape(c.Number)
		body.Line("%s", body.Say("\nFor the details, enter the eight-letter code from your slip at:\n%s/lookup?number=%s", site, number))
	} else {
		body.Line("\n%s", body.Say("For the details, please ask the desk below."))
	}

	body.Line("\n%s, %s", c.Desk.Title, c.DistrictTitle)
	if c.Desk.Address != "" {
		body.Line("%s", c.Desk.Address)
	}
	if c.Desk.Phone != "" {
		body.Line("%s", body.Say("Telephone: ")+c.Desk.Phone)
	}
	if c.Desk.Email != "" {
		body.Line("%s", body.Say("E-mail: %s", c.Desk.Email))
	}
}
