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
	return Notification{Topics: []Topic{topic}, Language: lang, Subject: OneLine(p.Say("Case ") + c.Number + " " + news), Text: p.String()}
}
