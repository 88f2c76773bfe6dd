package webui

import (
	"errors"
	"net/http"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/view"
)

// notificationsPage lets the user choose what they are told, and where.
type notificationsPage struct {
	layout
	Notice   *banner
	Settings notification.NotificationSettings
	Inputs   []*input
}

// chooseNotifications shows the user's choice of notices, and stores one that is posted.
func (req *request) chooseNotifications() error {
	s, err := notification.For(req.client).Settings(req.ctx(), "")
	if err != nil {
		return err
	}
	form, err := req.newInputs()
	if err != nil {
		return err
	}
	p := notificationsPage{layout: req.newLayout(req.say("Notifications"), "/notifications"), Settings: s}
	chosen := req.askNotifications(&form, s)
	status := http.StatusOK
	if form.posted != nil {
		if _, err = notification.For(req.client).SetSettings(req.ctx(), chosen); err == nil {
			return req.redirect("/notifications?saved=1")
		}
		if !errors.Is(err, engine.ErrInvalid) {
			return err
		}
		status, p.Notice = req.rejection(err)
	} else if req.r.URL.Query().Has("saved") {
		p.Notice = &banner{Text: req.say("Saved.")}
	}
	p.Inputs = form.all
	return req.render(status, "notifications.html", p)
}

// askNotifications adds the questions of the page to a form, and returns the settings with their answers.
func (req *request) askNotifications(form *inputs, s notification.NotificationSettings) notification.NotificationSettings {
	var current []string
	var choices []view.Choice
	for _, topic := range s.Topics {
		current = append(current, string(topic))
	}
	for _, topic := range view.OfficerTopics {
		choices = append(choices, view.Choice{Value: string(topic), Title: topic.Title().In(req.lang)})
	}
	s.Topics = nil
	for _, topic := range form.tick("topics", req.say("Tell me"), current, choices).Values {
		s.Topics = append(s.Topics, view.Topic(topic))
	}
	language := form.ask("language", "select", req.say("Language of the notifications"), string(s.Language))
	for _, l := range i18n.Languages() {
		language.Choices = append(language.Choices, view.Choice{Value: string(l), Title: languageName(l)})
	}
	if s.Language = i18n.Lang(language.Value()); s.HasGateway || s.Phone != "" {
		phone := form.ask("phone", "tel", req.say("Telephone"), s.Phone)
		phone.Hint = req.say("if you want messages there instead of e-mail")
		s.Phone = phone.Value()
	}
	return s
}
