package notification

import (
	"net/url"

	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/notification/outbound"
	"github.com/motcua/motcua/engine/view"
)

// message returns the subject and the text of what the applicant is owed, in the language of their case. The case
// needs its personal values, which say how the result is to be delivered. The text has none of them. site is the
// address of the pages, without a final slash; "" leaves links out.
func (a *applicant) message(site string) outbound.Notification {
	body := &i18n.Printer{Lang: a.Lang}
	body.Line("%s", body.Tr(`Dear applicant,

About your case %s (%s):
`, a.firstNumber, a.Machine.Title))

	// replaces is TopicResult if a result or an ending of which the applicant was told no longer holds. It is
	// TopicStatus if they were told that the case was voided, or if a restore may have lost what they were told.
	switch a.owed.replaces {
	case view.TopicResult:
		body.Line("%s", body.Tr("Our earlier message about the result is withdrawn. We apologise."))
	case view.TopicStatus:
		body.Line("%s", body.Tr("This message replaces any earlier one about the case."))
	}

	// The sender's message names no receiver, and may have yielded to this one.
	isReceiversFirst := a.File.CameByTransfer() && a.notified.Topic == ""
	if isReceiversFirst && !a.File.IsTransferred() {
		body.Line("%s", body.Tr("Your application was transferred to %s.", a.Summary().DistrictTitle))
	}

	body.Line("%s", a.Message())
	switch {
	case a.owed.topic == view.TopicSupplement:
		a.writeMissing(body, site)
	// PromisedBefore is the date on the latest receipt. It is nil if that is the promised date, or no receipt had one.
	case a.owed.topic == view.TopicNewDate && a.progress.PromisedBefore != nil:
		body.Line("%s", body.Tr("This replaces the date on your receipt (%s).", a.DueInWords(*a.progress.PromisedBefore)))
	}
	a.writeContact(body, site)

	subject := body.Tr("Case ") + a.firstNumber + " " + a.summary(body)
	// An applicant who believes that there is a result may come to collect it, so the subject itself warns them.
	if a.owed.replaces == view.TopicResult {
		subject += body.Tr(" (correction)")
	}
	return outbound.Notification{
		ReplyTo:  a.progress.Desk.Email,
		Topics:   []view.Topic{a.owed.topic},
		Language: a.Lang,
		Subject:  oneLine(subject),
		Text:     body.String(),
	}
}

// summary returns the words that follow the case number in the subject.
func (a *applicant) summary(p *i18n.Printer) string {
	topic := a.owed.topic
	switch {
	case a.progress.IsVoided: // it has no status, date or result to report, whatever the topic
		return p.Tr("was entered in error, and is cancelled")
	case topic == view.TopicStatus:
		return p.Tr("is being processed")

	case topic == view.TopicSupplement && a.status.Due.IsZero(): // the wait for the applicant has no due date
		return a.need(p)
	case topic == view.TopicSupplement:
		return a.need(p) + p.Tr(" by ") + a.DueInWords(a.status.Due)

	// Only a case that has a promised date gets this topic. PromisedBefore is nil if no receipt had a date, or if the
	// latest has this one.
	case topic == view.TopicNewDate && a.progress.PromisedBefore == nil:
		return p.Tr("has a due date for its result: ") + a.DueInWords(*a.progress.Promised)
	case topic == view.TopicNewDate:
		return p.Tr("has a new due date: ") + a.DueInWords(*a.progress.Promised)

	// The topic that remains is TopicResult: the case has ended, or its result awaits collection.
	case a.File.Ended():
		return p.Tr("is closed: ") + a.Summary().StateTitle
	default:
		return p.Tr("has a result for you")
	}
}

// need says what the applicant is asked for, in words that follow the case number.
func (a *applicant) need(p *i18n.Printer) string {
	waiting := a.FirstWaiting()
	switch {
	case waiting.Machine.State(waiting.File.State).IsPayment():
		return p.Tr("needs a payment")
	case asksForDocuments(waiting.History.Entries[a.status.Seq-1].Entry):
		return p.Tr("needs more documents")
	default:
		return p.Tr("needs your response")
	}
}

// writeMissing lists the documents that the applicant is asked for.
func (a *applicant) writeMissing(body *i18n.Printer, site string) {
	// The title of an extra document is a personal value, because an officer has written it. The copy has none, and so
	// only numbers such a document.
	waiting := *a.FirstWaiting()
	waiting.Private = nil
	for _, title := range waiting.AwaitedDocuments() {
		body.Line("- %s", title)
	}

	// They are sent through the page that writeContact links to, and without a site there is no link.
	if site != "" && decider.SupplyTransition(waiting.Machine, waiting.File) != nil {
		body.Line("%s", body.Tr("You can send photos on the page below, or bring the documents to the desk."))
	}
}

// writeContact ends a message with where to find the details, and how to reach the desk. site is "" if the server has
// no address to link to.
func (a *applicant) writeContact(body *i18n.Printer, site string) {
	if site != "" {
		number := url.QueryEscape(a.firstNumber)
		body.Line("%s", body.Tr("\nFor the details, enter the eight-letter code from your slip at:\n%s/lookup?number=%s", site, number))
	} else {
		body.Line("\n%s", body.Tr("For the details, please ask the desk below."))
	}

	desk := a.progress.Desk
	body.Line("\n%s, %s", desk.Title, a.Summary().DistrictTitle)
	if desk.Address != "" {
		body.Line("%s", desk.Address)
	}
	if desk.Phone != "" {
		body.Line("%s", body.Tr("Telephone: ")+desk.Phone)
	}
	if desk.Email != "" {
		body.Line("%s", body.Tr("E-mail: %s", desk.Email))
	}
}
