package httpapi

import (
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

func (c *call) listWebhooks(in *struct {
	District string `query:"district" maxLength:"64" doc:"The district; defaults to the caller's"`
}) (view.Webhooks, error) {
	return c.within(in.District).Webhooks(c.ctx())
}

func (c *call) addWebhook(in *struct {
	Body struct {
		URL        string   `json:"url" maxLength:"2000" doc:"Where the events are posted: a public HTTPS address, or one that the server's operator has allowed" example:"https://portal.example/motcua"`
		Procedures []string `json:"procedures,omitempty" maxItems:"100" doc:"Post only the cases of these procedures"`
		District   string   `json:"district,omitempty" maxLength:"64" doc:"The district; defaults to the caller's"`
	}
}) (view.Webhook, error) {
	return c.within(in.Body.District).AddWebhook(c.ctx(), engine.Webhook{URL: in.Body.URL, Procedures: in.Body.Procedures})
}

type webhookParams struct {
	Webhook  string `path:"webhook" maxLength:"64" doc:"The id of a webhook"`
	District string `query:"district" maxLength:"64" doc:"The webhook's district; defaults to the caller's"`
}

func (c *call) removeWebhook(in *webhookParams) (doc view.Webhooks, err error) {
	client := c.within(in.District)
	if err := client.RemoveWebhook(c.ctx(), in.Webhook); err != nil {
		return doc, err
	}
	return client.Webhooks(c.ctx())
}

func (c *call) retryWebhook(in *webhookParams) (doc view.Webhooks, err error) {
	client := c.within(in.District)
	if err := client.RetryWebhook(c.ctx(), in.Webhook); err != nil {
		return doc, err
	}
	return client.Webhooks(c.ctx())
}
