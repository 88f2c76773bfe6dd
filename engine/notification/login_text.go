package notification

import (
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/notification/outbound"
	"github.com/motcua/motcua/engine/view"
)

// loginNotification tells an officer of a change with which somebody could sign in as them, or use their powers.
type loginNotification struct {
	name string // of the officer
	// login is the login that they had before it or their e-mail address was changed.
	login string
	// substitute is the name of whoever may now act for them; from and to are the first and the last day.
	substitute string
	from, to   calendar.Date
	// units are the titles of those in which whoever did it has given themselves more power. Without login,
	// substitute or units, the notification is of an invitation that can replace their password.
	units []string
	by    string // the name of whoever did it
	at    time.Time
	zone  calendar.Zone
}

// notification words the alert in a language: what was done, by whom and when. Without a substitute, units or a login,
// it is about a slip that resets the password. The caller fills in the id and the recipient.
func (n loginNotification) notification(lang i18n.Lang) outbound.Notification {
	p := &i18n.Printer{Lang: lang}
	subject := p.Tr("A slip to reset your password was issued")
	detail := p.Tr("Whoever has that slip can set a new password and act in your name.")
	switch {
	case n.substitute != "":
		subject = p.Tr("A substitute was named for you")
		detail = p.Tr("You are recorded as away from %s to %s. In that time %s may act and sign for you.",
			n.zone.FormatDate(n.from), n.zone.FormatDate(n.to), n.substitute)
	case len(n.units) > 0:
		subject = p.Tr("An administrator gave themselves more permissions")
		detail = p.Tr("They have a new role, or the powers of a head, in: %s. The history of changes has the details.",
			strings.Join(n.units, "; "))
	case n.login != "":
		subject = p.Tr("Your login or e-mail address was changed")
		detail = p.Tr("This message was sent to your previous address. Your previous login: ") + n.login + "."
	}

	p.Line("%s", p.Tr("Hello %s,\n", n.name))
	p.Line("%s", p.Tr("%s at %s. Done by: %s.\n%s\n", subject, view.FormatTime(n.at, n.zone), n.by, detail))
	p.Line("%s", p.Tr("If you did not ask for this, tell a leader or another administrator at once."))
	return outbound.Notification{
		Topics: []view.Topic{view.TopicLogin}, Language: lang, Subject: subject, Text: p.String(),
	}
}
