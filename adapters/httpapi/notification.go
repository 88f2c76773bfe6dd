package httpapi

import (
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/view"
)

func (c *call) showNotificationSettings(*struct{}) (notification.NotificationSettings, error) {
	return notification.For(c.client).Settings(c.ctx(), "")
}

func (c *call) setNotificationSettings(
	in *struct {
		Body struct {
			Topics   []string `json:"topics" maxItems:"5" enum:"reminder,returned,due,digest,late" doc:"The topics to be notified about"`
			Language string   `json:"language,omitempty" maxLength:"3" doc:"The language of the notifications: vi, en, or that of an installed catalogue; defaults to the server's"`
			Phone    string   `json:"phone,omitempty" maxLength:"32" doc:"A number for chat or SMS, which is then used instead of e-mail"`
		}
	},
) (notification.NotificationSettings, error) {
	s := notification.NotificationSettings{Language: i18n.Lang(in.Body.Language), Phone: in.Body.Phone}
	for _, topic := range in.Body.Topics {
		s.Topics = append(s.Topics, view.Topic(topic))
	}
	return notification.For(c.client).SetSettings(c.ctx(), s)
}
