package webhook

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/subscription"
	"github.com/motcua/motcua/engine/internal/register"
)

// poster posts entries to webhooks on behalf of one engine.
type poster struct {
	*core.Engine
	sender Sender
}

// scan gives each stored webhook a subscription, and ends the subscriptions of removed webhooks. If the list of
// webhooks is incomplete, it ends none.
func (p *poster) scan(ctx context.Context) error {
	hooks, err := storedWebhooks(ctx, p.Source, "")
	p.Node.Subscriptions.Change(func(all map[string]*subscription.Subscription) {
		stored := map[string]bool{}
		for _, hook := range hooks {
			name := hook.subscription()
			if stored[name] = true; all[name] == nil && len(hook.Logs) > 0 {
				all[name] = &subscription.Subscription{Name: name, Districts: hook.Logs, WantsEpochs: true, Handle: func(ctx context.Context, d subscription.Delivery) error {
					return p.CallHandler(ctx, name, d, func(ctx context.Context) error { return p.post(ctx, &hook, d) })
				}}
			}
		}
		if err == nil {
			maps.DeleteFunc(all, func(name string, _ *subscription.Subscription) bool {
				return strings.HasPrefix(name, subscriptionPrefix) && !stored[name]
			})
		}
	})
	return err
}

// envelope is the body of a post.
type envelope struct {
	Type      string    `json:"type"`
	Timestamp time.Time `json:"timestamp"`
	Data      any       `json:"data"`
}

// post sends an entry or an epoch to a webhook. It skips what the webhook does not get, and everything once the webhook
// has been removed.
func (p *poster) post(ctx context.Context, hook *storedWebhook, d subscription.Delivery) error {
	event, err := p.EventOf(ctx, d, false)
	if err != nil {
		return err
	}
	message := envelope{"case." + string(event.Entry.Kind), event.Entry.At, event}
	isWanted := hook.gets(event.Procedure, event.IsConfidential)
	if e := event.NewEpoch; e != nil {
		message, isWanted = envelope{"district.epoch", e.At, e}, e.At.After(hook.Added)
	}
	if !isWanted {
		return nil
	}
	body, err := json.Marshal(message)
	if err != nil {
		return err
	}
	// Another engine may have changed or removed the webhook since the last scan, or does so while Send waits.
	if isStored, err := kv.Webhook.Has(ctx, p.Store, hook.district, hook.id); !isStored {
		return errmap.Wrap(err)
	}
	return p.Districts.Send(ctx, hook.subscription(), func() error {
		switch isSuspended, err := isSuspended(ctx, p.Source, hook); {
		case err != nil:
			return err
		case isSuspended:
			return &errs.UnreachableError{Err: errSuspended}
		}
		// The address is read last, because the change that ends a suspension may replace it.
		current, isStored, err := kv.Get[storedWebhook](ctx, p.Store, kv.Webhook, hook.district, hook.id)
		if !isStored {
			return errmap.Wrap(err)
		}
		failure := p.sender.Send(ctx, current.URL, current.Secret, event.ID, body)
		if failure != nil {
			if isStored, err := kv.Webhook.Has(ctx, p.Store, hook.district, hook.id); !isStored && err == nil {
				return nil // what was stored about the failure now would never be cleaned up
			}
		}
		return districts.InsistOnEpoch(d, failure)
	})
}

// gets reports whether the webhook gets the cases of a procedure.
func (w *storedWebhook) gets(procedure string, isConfidential bool) bool {
	return !isConfidential && (len(w.Procedures) == 0 || slices.Contains(w.Procedures, procedure))
}

var errSuspended = i18n.NewError("the webhook is suspended, because the person who added or changed it is no longer an administrator")

// isSuspended reports whether the officer who last added or changed a webhook has been without a post since, or may no
// longer change it. The operator's webhooks are never suspended.
func isSuspended(ctx context.Context, from *snapshot.Source, hook *storedWebhook) (bool, error) {
	ctx = directory.WithRegisterCache(ctx)
	logs, err := from.Districts.LineageLogs(ctx, hook.district)
	if err != nil {
		return false, err
	}
	var author engine.Identity
	var since time.Time
	for _, log := range logs { // a change is recorded in the district that led the lineage at the time
		state, err := from.Districts.Register(ctx, log)
		if err != nil {
			return false, err
		}
		if by, at := state.WebhookAuthor(hook.id); at.After(since) {
			author = engine.Identity{District: log, Officer: by}
			since = at
		}
	}
	if author.Officer == register.CommandLine || since.IsZero() {
		return false, nil
	}
	if district, officer, isDelegate := strings.Cut(author.Officer, ":"); isDelegate {
		author = engine.Identity{District: district, Officer: officer}
	}
	home, err := from.Districts.Register(ctx, author.District)
	if err != nil {
		return asSuspension(err)
	}
	if !home.Timeline.HasServedSince(author.Officer, since) {
		return true, nil
	}
	ctx, call, err := core.Begin(ctx, from.As(author), core.Present)
	if err != nil {
		return asSuspension(err)
	}
	return asSuspension(call.Rights.Check(ctx, auth.OpWebhookChange, hook.district, ""))
}

// asSuspension reports whether err means that a webhook's author is gone or has lost the right. It returns any other error.
func asSuspension(err error) (bool, error) {
	if errors.Is(err, errs.ErrDenied) || errors.Is(err, errs.ErrUnauthenticated) || errors.Is(err, errs.ErrNotFound) {
		return true, nil
	}
	return false, err
}
