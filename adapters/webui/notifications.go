package webui

import (
	"errors"
	"net/http"

	"github.com/motcua/motcua/adapters/internal/web"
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
	settings, err := notification.For(req.client).Settings(req.ctx(), "")
	if err != nil {
		return err
	}
	form, err := req.newInputs()
	if err != nil {
		return err
	}

	page := notificationsPage{layout: req.newLayout(req.say("Notifications"), "/notifications"), Settings: settings}
	chosen := req.askNotifications(&form, settings)
	page.Inputs = form.all

	if form.posted == nil {
		if req.r.URL.Query().Has("saved") { // set by the redirect below
			page.Notice = &banner{Text: req.say("Saved.")}
		}
		return req.render(http.StatusOK, "adminui/notifications.html", page)
	}

	_, err = notification.For(req.client).SetSettings(req.ctx(), chosen)
	if errors.Is(err, engine.ErrInvalid) { // such as a mistyped telephone number, which the user can correct
		status, notice := req.rejection(err)
		page.Notice = notice
		return req.render(status, "adminui/notifications.html", page)
	}
	if err != nil {
		return err
	}
	return req.redirect("/notifications?saved=1")
}

// askNotifications adds the questions of the page to a form, and returns the settings with their answers.
func (req *request) askNotifications(
	form *inputs, settings notification.NotificationSettings,
) notification.NotificationSettings {
	var current []string
	for _, topic := range settings.Topics {
		current = append(current, string(topic))
	}
	var choices []view.Choice
	for _, topic := range view.OfficerTopics {
		choices = append(choices, view.Choice{Value: string(topic), Title: topic.Title().In(req.lang)})
	}

	topics := form.tick("topics", req.say("Tell me"), current, choices)
	settings.Topics = nil
	for _, topic := range topics.Values {
		settings.Topics = append(settings.Topics, view.Topic(topic))
	}

	language := form.ask("language", "select", req.say("Language of the notifications"), string(settings.Language))
	for _, lang := range i18n.Languages() {
		language.Choices = append(language.Choices, view.Choice{Value: string(lang), Title: web.LanguageName(lang)})
	}
	settings.Language = i18n.Lang(language.Value())

	// Only a gateway can send to a telephone. Without one, a stored number is still shown, so that it can be removed.
	if settings.HasGateway || settings.Phone != "" {
		phone := form.ask("phone", "tel", req.say("Telephone"), settings.Phone)
		phone.Hint = req.say("if you want messages there instead of e-mail")
		settings.Phone = phone.Value()
	}
	return settings
}
