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

// poster posts entries to webhooks on behalf of one engine.
type poster struct {
	*core.Host
	sender Sender
}

// scan gives each stored webhook a subscription, and ends the subscriptions of removed webhooks. If the list of
// webhooks is incomplete, it ends none.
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
				return strings.HasPrefix(name, subscriptionPrefix) && !stored[name]
			})
		}
	})
	return err
}

// post sends an entry to a webhook. It skips the entry if the case is confidential or of a procedure that the webhook
// did not ask for, or if the webhook has been removed.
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
		if isRemoved, _ := p.isRemoved(ctx, hook); isRemoved { // a case that was parked now would never be cleaned up
			return nil
		}
	}
	return err
}

// isRemoved reports whether a webhook is gone from the store. Another engine may have removed it since the last scan.
func (p *poster) isRemoved(ctx context.Context, hook *storedWebhook) (bool, error) {
	isStored, err := kv.Webhook.Has(ctx, p.Store, hook.district, hook.id)
	return !isStored && err == nil, tenant.Wrap(err)
}
