package notification

import (
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/outbound"
)

// loginNotification holds the details for a security alert to an officer. The alert warns of a change that could let
// somebody else sign in as the officer, or misuse official powers.
//
// The kind of alert depends on which of the fields "login", "leaveSubject" and "units" is set. If none is, the alert says
// that somebody has issued a password reset for the officer.
type loginNotification struct {
	name string // the name of the officer who gets the alert
	// login is the officer's login before the change. It is set if the login or the e-mail address was changed.
	login string
	// leaveSubject and leaveDetail are set for an alert about a leave; see [describeLeave].
	leaveSubject, leaveDetail string
	// units lists the titles of the units in which an administrator has given themselves more power.
	units []string
	by    string // the name of the person who made the change
	at    time.Time
	zone  calendar.Zone
}

// notification composes the security alert in the given language. The text says what was changed, by whom and when. The
// caller fills in the ID and the recipient.
func (n loginNotification) notification(lang i18n.Lang) outbound.Notification {
	p := &i18n.Printer{Lang: lang}
	subject := p.Tr("A slip to reset your password was issued")
	detail := p.Tr("Whoever has that slip can set a new password and act in your name.")
	advice := p.Tr("If you did not ask for this, tell a head or another administrator at once.")
	switch {
	case n.leaveSubject != "":
		subject, detail = n.leaveSubject, n.leaveDetail
		advice = p.Tr("If this is a mistake, tell your head or an administrator.")
	case len(n.units) > 0:
		subject = p.Tr("An administrator gave themselves more permissions")
		detail = p.Tr("An administrator now has a new role, or the powers of a head, in these units: %s. The district's history of changes has the details.",
			strings.Join(n.units, "; "))
	case n.login != "":
		subject = p.Tr("Your login or e-mail address was changed")
		detail = p.Tr("This message was sent to your previous address. Your previous login: ") + n.login + "."
	}

	p.Line("%s", p.Tr("Hello %s,\n", n.name))
	p.Line("%s", p.Tr("%s at %s. Done by: %s.\n%s\n", subject, view.FormatTime(n.at, n.zone), n.by, detail))
	p.Line("%s", advice)
	return outbound.Notification{
		Topics: []view.Topic{view.TopicLogin}, Language: lang, Subject: subject, Text: p.String(),
	}
}
