package webhook

import (
	"context"
	"time"

	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/kv"
)

// subscriptionPrefix begins the name of a webhook's subscription. The webhook's id follows.
const subscriptionPrefix = "webhook:"

// storedWebhook is a webhook as the table kv.Webhook holds it. Only its URL and Secret can change. The exported fields
// are the item's value, and id and district are its key.
type storedWebhook struct {
	id, district string

	URL, Secret string
	Procedures  []string `json:",omitempty"`
	Added       time.Time
	// Logs are the logs of the district and its predecessors when the webhook was added. A later merger does not extend
	// them, because the administrators of the other districts never chose this webhook.
	Logs []string
}

// subscription returns the name of the webhook's subscription.
func (w *storedWebhook) subscription() string { return subscriptionPrefix + w.id }

// storedWebhooks returns the webhooks that a district has added, or those of all districts for "". Like
// [districts.Service.Items], it may return some webhooks together with an error.
func storedWebhooks(ctx context.Context, from *snapshot.Source, district string) (all []storedWebhook, err error) {
	items, itemsErr := from.Districts.Items(ctx, kv.Webhook, district)
	for _, item := range items {
		hook, err := kv.Decode[storedWebhook](item)
		if err != nil {
			return nil, err
		}
		hook.id = item.Name
		hook.district = item.District
		all = append(all, hook)
	}
	return all, itemsErr
}
