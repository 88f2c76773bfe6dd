package httpapi

import (
	"reflect"

	"github.com/danielgtaylor/huma/v2"

	"github.com/motcua/motcua/engine/notification/webhook"
)

func (c *call) listWebhooks(
	in *struct {
		District string `query:"district" maxLength:"64" doc:"The district; defaults to the caller's"`
	},
) (webhook.Webhooks, error) {
	return webhook.For(c.within(in.District)).List(c.ctx())
}

func (c *call) addWebhook(
	in *struct {
		Body struct {
			URL        string   `json:"url" maxLength:"2000" doc:"Where the events are posted: a public HTTPS address, or one that the server's operator has allowed" example:"https://portal.example/motcua"`
			Procedures []string `json:"procedures,omitempty" maxItems:"100" doc:"Post only the cases of these procedures"`
			District   string   `json:"district,omitempty" maxLength:"64" doc:"The district; defaults to the caller's"`
		}
	},
) (webhook.Webhook, error) {
	endpoint := webhook.Endpoint{URL: in.Body.URL, Procedures: in.Body.Procedures}
	return webhook.For(c.within(in.Body.District)).Add(c.ctx(), endpoint)
}

type webhookParams struct {
	Webhook  string `path:"webhook" maxLength:"64" doc:"The id of a webhook"`
	District string `query:"district" maxLength:"64" doc:"The webhook's district; defaults to the caller's"`
}

func (c *call) changeWebhook(
	in *struct {
		Webhook string `path:"webhook" maxLength:"64" doc:"The id of a webhook"`
		Body    struct {
			URL       string `json:"url,omitempty" maxLength:"2000" doc:"The new address; by default the address stays" example:"https://portal.example/motcua"`
			NewSecret bool   `json:"new_secret,omitempty" doc:"Replace the secret; the response shows the new one once"`
			District  string `json:"district,omitempty" maxLength:"64" doc:"The webhook's district; defaults to the caller's"`
		}
	},
) (webhook.Webhook, error) {
	change := webhook.Change{URL: in.Body.URL, NewSecret: in.Body.NewSecret}
	return webhook.For(c.within(in.Body.District)).Change(c.ctx(), in.Webhook, change)
}

func (c *call) removeWebhook(in *webhookParams) (doc webhook.Webhooks, err error) {
	client := c.within(in.District)
	dropped, err := webhook.For(client).Remove(c.ctx(), in.Webhook)
	if err != nil {
		return doc, err
	}

	doc, err = webhook.For(client).List(c.ctx())
	doc.Dropped = &dropped
	return doc, err
}

func (c *call) retryWebhook(in *webhookParams) (doc webhook.Webhooks, err error) {
	client := c.within(in.District)
	if err := webhook.For(client).Retry(c.ctx(), in.Webhook); err != nil {
		return doc, err
	}
	return webhook.For(client).List(c.ctx())
}

// describeWebhooks adds the "webhooks" section to the OpenAPI description. The section documents the signed POST
// requests that this server sends to the receivers of webhooks.
func describeWebhooks(api *huma.OpenAPI) {
	header := func(name, description string) *huma.Param {
		text := &huma.Schema{Type: huma.TypeString}
		return &huma.Param{Name: name, In: "header", Required: true, Description: description, Schema: text}
	}
	post := func(id, summary string, body reflect.Type) *huma.PathItem {
		return &huma.PathItem{Post: &huma.Operation{
			OperationID: id,
			Summary:     summary,
			Security:    []map[string][]string{{}}, // the signature takes the place of a token
			Parameters: []*huma.Param{
				header("webhook-id", "The id of the event, which is the same at every delivery"),
				header("webhook-timestamp", "When the request was sent, in seconds since 1970"),
				header("webhook-signature", "One signature for each secret in use, according to Standard Webhooks"),
			},
			RequestBody: &huma.RequestBody{Required: true, Content: map[string]*huma.MediaType{
				"application/json": {Schema: api.Components.Schemas.Schema(body, true, "")},
			}},
			Responses: map[string]*huma.Response{
				"2XX": {Description: "The event is delivered"},
				"410": {Description: "The webhook stops until an administrator retries or changes it"},
			},
		}}
	}

	api.Webhooks = map[string]*huma.PathItem{
		"entry": post("webhook-entry", "An entry was added to the journal of a case",
			reflect.TypeFor[webhook.EntryPost]()),
		"epoch": post("webhook-epoch", "A restore or a failover may have lost entries",
			reflect.TypeFor[webhook.EpochPost]()),
	}
}
