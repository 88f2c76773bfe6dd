package view

import (
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// AccountNotification tells an officer of a change with which somebody could sign in as them, or use their powers.
type AccountNotification struct {
	Name string // of the officer
	// Login is the login that they had before it or their e-mail address was changed.
	Login string
	// Substitute is the name of whoever may now act for them, on the dates From to To.
	Substitute string
	From, To   calendar.Date
	// Units are the titles of those in which By has given themselves more power. Without any of the three, the
	// notification is of an invitation that can replace their password.
	Units []string
	By    string // the name of whoever did it
	At    time.Time
	Zone  calendar.Zone
}

// Notification returns the topic, the subject and the text.
func (n AccountNotification) Notification(lang i18n.Lang) Notification {
	p := &Printer{Lang: lang}
	subject := p.Say("A slip to reset your password was issued")
	detail := p.Say("Whoever has that slip can set a new password and act in your name.")
	switch {
	case n.Substitute != "":
		subject = p.Say("A substitute was named for you")
		detail = p.Say("You are recorded as away from %s to %s. In that time %s may act and sign for you.", n.Zone.FormatDate(n.From), n.Zone.FormatDate(n.To), n.Substitute)
	case len(n.Units) > 0:
		subject = p.Say("An administrator gave themselves more power")
		detail = p.Say("They have a new role, or the powers of a head, in: %s. The history of changes has the details.", strings.Join(n.Units, "; "))
	case n.Login != "":
		subject = p.Say("Your login or e-mail address was changed")
		detail = p.Say("This goes to the address that you had before. Your login then: ") + n.Login + "."
	}
	p.Line("%s", p.Say("Hello %s,\n", n.Name))
	p.Line("%s", p.Say("%s at %s. Done by: %s.\n%s\n", subject, FormatTime(n.At, n.Zone), n.By, detail))
	p.Line("%s", p.Say("If you did not ask for this, tell a leader or another administrator at once."))
	return Notification{Topics: []Topic{TopicAccount}, Language: lang, Subject: subject, Text: p.String()}
}
