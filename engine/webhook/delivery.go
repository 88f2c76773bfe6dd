package webhook

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/view"
)

// webhookPrefix begins the name of a webhook's subscription.
const webhookPrefix = "webhook:"

// storedWebhook is the note of a webhook. It never changes.
type storedWebhook struct {
	id, district string

	URL, Secret string
	Procedures  []string `json:",omitempty"`
	Added       time.Time
	// Logs are those of the ward when it was added. A later merger gives it no cases of other wards,
	// whose administrators never chose it.
	Logs []string
}

func (w *storedWebhook) subscription() string { return webhookPrefix + w.id }

// storedWebhooks returns the webhooks that a district has added, or all for "". Its errors are those of Items.
func storedWebhooks(ctx context.Context, h *core.Host, district string) (all []storedWebhook, err error) {
	items, err := h.Items(ctx, kv.Webhook, district)
	for _, item := range items {
		hook, err := kv.Decode[storedWebhook](item)
		if err != nil {
			return nil, err
		}
		hook.id, hook.district = item.Name, item.District
		all = append(all, hook)
	}
	return all, err
}

// poster posts the entries of one engine.
type poster struct {
	*core.Host
	sender Sender
}

// scan gives each stored webhook a subscription, and ends those of the others.
func (p *poster) scan(ctx context.Context) error {
	hooks, err := storedWebhooks(ctx, p.Host, "")
	p.Node.ChangeSubscriptions(func(all map[string]*node.Subscription) {
		stored := map[string]bool{}
		for _, hook := range hooks {
			name := hook.subscription()
			if stored[name] = true; all[name] == nil && len(hook.Logs) > 0 {
				all[name] = &node.Subscription{Name: name, Districts: hook.Logs, Handle: func(ctx context.Context, d node.Delivery) error {
					return p.CallHandler(ctx, name, d, func(ctx context.Context) error { return p.post(ctx, &hook, d) })
				}}
			}
		}
		if err == nil {
			maps.DeleteFunc(all, func(name string, _ *node.Subscription) bool {
				return strings.HasPrefix(name, webhookPrefix) && !stored[name]
			})
		}
	})
	return err
}

// post sends an entry to a webhook, unless it is not for that one, or the webhook has been removed.
func (p *poster) post(ctx context.Context, hook *storedWebhook, d node.Delivery) error {
	event, err := p.EventOf(ctx, d)
	if err != nil || event.IsConfidential || len(hook.Procedures) > 0 && !slices.Contains(hook.Procedures, event.Procedure) {
		return err
	}
	body, err := json.Marshal(struct {
		Type      string     `json:"type"`
		Timestamp time.Time  `json:"timestamp"`
		Data      view.Event `json:"data"`
	}{"case." + string(event.Entry.Kind), event.Entry.At, event})
	if err != nil {
		return err
	}
	if isRemoved, err := p.isRemoved(ctx, hook); isRemoved || err != nil {
		return err
	}
	if err = p.sender.Send(ctx, hook.URL, hook.Secret, event.ID, body); err != nil {
		if isRemoved, _ := p.isRemoved(ctx, hook); isRemoved { // nobody would erase its parked case
			return nil
		}
	}
	return err
}

func (p *poster) isRemoved(ctx context.Context, hook *storedWebhook) (bool, error) {
	isStored, err := kv.Webhook.Has(ctx, p.Store, hook.district, hook.id)
	return !isStored && err == nil, tenant.Wrap(err)
}
