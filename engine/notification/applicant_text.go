package notification

import (
	"cmp"
	"net/url"

	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/outbound"
)

// message composes the notification that brings the applicant up to date on their case. The caller fills in the ID and
// the recipient. The site parameter is the base URL for links, without a trailing slash, or "" for no links.
//
// The case's personal data must be loaded, because that data says how the result will be delivered. The message itself
// contains no personal data.
func (a *applicant) message(site string) outbound.Notification {
	body := &i18n.Printer{Lang: a.Lang}
	body.Line("%s", body.Tr(`Dear applicant,

About your case %s (%s):
`, a.firstNumber, a.Machine.Title))

	// If this message corrects an earlier message, say so first.
	switch a.owed.replaces {
	case view.TopicResult:
		body.Line("%s", body.Tr("Our earlier message about the result is withdrawn. We apologise."))
	case view.TopicStatus:
		body.Line("%s", body.Tr("This message replaces any earlier one about the case."))
	}

	// If another district transferred the case here, say so in this district's first message. The other district's
	// message may never have been sent.
	isReceiversFirst := a.File.CameByTransfer() && a.notified.Topic == ""
	if isReceiversFirst && !a.File.IsTransferred() {
		body.Line("%s", body.Tr("Your application was transferred to %s.", a.Summary().DistrictTitle))
	}

	notice, isReminder := a.nudge()
	if !notice.IsZero() {
		body.Line("%s.", body.Tr("Notice: %s", notice))
	}

	body.Line("%s", a.Message())
	switch {
	case a.owed.topic == view.TopicSupplement:
		a.writeMissing(body, site)
	case !a.owed.cancels.IsZero():
		body.Line("%s", body.Tr("Your appointment (%s) no longer holds. We will tell you the new date.", a.DueInWords(a.owed.cancels)))
	// The record cannot tell whether the applicant of a backdated case holds the first receipt, the corrected one or none.
	case a.owed.topic == view.TopicNewDate && a.progress.PromisedBefore != nil && a.History.MissedReceipt():
		body.Line("%s", body.Tr("This replaces any date that you were given earlier."))
	// PromisedBefore is the date on the latest receipt. It is nil if that date still applies, or if no receipt had a
	// date.
	case a.owed.topic == view.TopicNewDate && a.progress.PromisedBefore != nil:
		body.Line("%s", body.Tr("This replaces the date on your receipt (%s).", a.DueInWords(*a.progress.PromisedBefore)))
	}
	office := cmp.Or(a.successor, a) // after a transfer, only the receiving district can help
	a.writeLink(body, site)
	office.writeDesk(body)

	subject := body.Tr("Case ") + a.firstNumber + " " + a.summary(body)
	// Put the correction in the subject too, because an applicant who still believes that there is a result may come to
	// collect it.
	if a.owed.replaces == view.TopicResult {
		subject += body.Tr(" (correction)")
	} else if isReminder {
		subject = body.Tr("Reminder: %s", subject)
	}
	return outbound.Notification{
		ReplyTo:  office.progress.Desk.Email,
		Topics:   []view.Topic{a.owed.topic},
		Language: a.Lang,
		Subject:  presenter.OneLine(subject),
		Text:     body.String(),
	}
}

// nudge describes the warning or notice that the message passes on. notice is the title of a notice, and otherwise
// zero. isReminder is true if the engine, and not an officer, gave the warning or notice.
func (a *applicant) nudge() (notice i18n.Text, isReminder bool) {
	if !a.owed.nudges {
		return i18n.Text{}, false
	}

	e := a.FirstWaiting().History.LastNudge()
	if e.Issues(procedure.Notice) {
		notice = presenter.Deref(e.Machine.Event(e.Event)).Title
	}
	return notice, e.Actor == journal.Engine
}

// summary returns the end of the subject line of the applicant's notification. For example, it returns "has a result
// for you" for the subject "Case 123 has a result for you".
func (a *applicant) summary(p *i18n.Printer) string {
	topic := a.owed.topic
	switch {
	case a.File.Voided: // whatever the topic, a voided case has no date or result to report
		return p.Tr("was entered in error, and is cancelled")
	case a.File.IsTransferred():
		return p.Tr("was transferred to %s", a.Destination)
	case a.owed.revokes:
		return p.Tr("needs no more documents")
	case !a.owed.cancels.IsZero():
		return p.Tr("has its appointment postponed")
	case topic == view.TopicStatus:
		return p.Tr("is being processed")

	case topic == view.TopicSupplement && !a.status.Due.After(a.Now): // the applicant has no deadline, or has missed it
		return a.need(p)
	case topic == view.TopicSupplement:
		return a.need(p) + p.Tr(" by ") + a.DueInWords(a.status.Due)

	// Promised is the result's current due date, and is always set for this topic. PromisedBefore is the date on the
	// applicant's receipt, and is set only if that date differs.
	case topic == view.TopicNewDate && a.progress.Stage != "":
		return p.Tr("has a %s of %s", i18n.Uncapitalise(a.progress.Stage), a.DueInWords(*a.progress.Promised))
	case topic == view.TopicNewDate && a.progress.PromisedBefore == nil:
		return p.Tr("has a due date for its result: ") + a.DueInWords(*a.progress.Promised)
	case topic == view.TopicNewDate:
		return p.Tr("has a new due date: ") + a.DueInWords(*a.progress.Promised)

	// The only remaining topic is TopicResult: the case has ended, or its result is ready for collection.
	case a.File.Ended():
		return p.Tr("is closed: ") + a.Summary().StateTitle
	case a.IsRefused():
		return p.Tr("has been refused")
	default:
		return p.Tr("has a result for you")
	}
}

// need returns a phrase for the subject line that says what the applicant must provide, such as "needs a payment". It
// is called only while the case or one of its child cases is waiting for the applicant.
func (a *applicant) need(p *i18n.Printer) string {
	waiting := a.FirstWaiting()
	switch {
	case waiting.Machine.State(waiting.File.State).IsPayment():
		return p.Tr("needs a payment")
	case waiting.History.Entries[a.status.Seq-1].AsksForDocuments():
		return p.Tr("needs more documents")
	default:
		return p.Tr("needs your response")
	}
}

// writeMissing writes to body the list of documents that the applicant still has to supply. If the documents can be
// uploaded, it says so. The site parameter is the base URL of the web pages, or "" if the message has no links.
func (a *applicant) writeMissing(body *i18n.Printer, site string) {
	// The title of an extra document is free text written by an officer, and so counts as personal. Only count those.
	waiting, extra := a.FirstWaiting(), 0
	for _, name := range waiting.File.Lacks {
		if waiting.File.HasExtraDocument(name) {
			extra++
			continue
		}
		body.Line("- %s", waiting.DocumentTitle(name))
	}
	if extra > 0 {
		body.Line("- %s", body.Tr("%d other {document|documents}; please ask the desk which", extra))
	}

	// Uploads go through the page that writeLink links to, and there is no link if site is empty.
	if site != "" && decider.SupplyTransition(waiting.Machine, waiting.File) != nil {
		body.Line("%s", body.Tr("You can send photos on the page below, or bring the documents to the desk."))
	}
}

// writeLink writes to body a link for looking up the case. The site parameter is the base URL for the link. If site is
// "", writeLink tells the applicant to ask the desk instead.
func (a *applicant) writeLink(body *i18n.Printer, site string) {
	if site != "" {
		number := url.QueryEscape(a.firstNumber)
		body.Line("%s", body.Tr("\nFor the details, enter the eight-letter code from your slip at:\n%s/lookup?number=%s", site, number))
	} else {
		body.Line("\n%s", body.Tr("For the details, please ask the desk below."))
	}
}

// writeDesk writes to body the name and contact details of the front desk.
func (a *applicant) writeDesk(body *i18n.Printer) {
	desk := a.progress.Desk
	if !desk.IsElsewhere {
		desk.Title += ", " + a.Title()
	}
	body.Line("\n%s", desk.Title)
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
