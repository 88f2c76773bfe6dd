package webhook

import (
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/storage/kv"
)

// subscriptionPrefix, followed by a webhook's id, is the name of the subscription that delivers entries to that
// webhook.
const subscriptionPrefix = "webhook:"

// storedWebhook is a webhook as stored in the table kv.Webhook. The fields district and id form the key, and the
// exported fields form the JSON value. Only URL and the secrets can change after the webhook is added.
type storedWebhook struct {
	id, district string

	URL, Secret string
	Procedures  []string `json:",omitempty"`
	Added       time.Time
	// Logs names the districts whose entries the webhook receives: its own district, and any that had merged into it
	// when the webhook was added. A later merger does not extend the list, because the administrators of the other
	// districts never chose this webhook.
	Logs []string
	// Replaced holds the secrets that Secret has replaced recently.
	Replaced []replacedSecret `json:",omitempty"`
}

// secretOverlap is how long a replaced secret goes on signing posts, which gives the receiver time to switch.
const secretOverlap = 24 * time.Hour

type replacedSecret struct {
	Secret string
	Until  time.Time // when it stops signing
}

// replaceSecret gives the webhook a new secret, and forgets those whose overlap has ended.
func (w *storedWebhook) replaceSecret(now time.Time) {
	w.Replaced = slices.DeleteFunc(w.Replaced, func(old replacedSecret) bool { return !now.Before(old.Until) })
	w.Replaced = append(w.Replaced, replacedSecret{w.Secret, now.Add(secretOverlap)})
	w.Secret = newSecret()
}

// secrets returns the secrets that sign a post at the time now, beginning with the current one.
func (w *storedWebhook) secrets(now time.Time) []string {
	all := []string{w.Secret}
	for _, old := range w.Replaced {
		if now.Before(old.Until) {
			all = append(all, old.Secret)
		}
	}
	return all
}

// subscription returns the name of the subscription that delivers entries to the webhook.
func (w *storedWebhook) subscription() string { return subscriptionPrefix + w.id }

// storedWebhooks reads the webhooks that a district has added. If district is "", it reads the webhooks of all
// districts. If some districts cannot be read, it may return a partial list together with an error.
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
