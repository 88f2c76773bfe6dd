package engine

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/view"
)

const (
	// maxWebhooks is how many webhooks a district may have, and maxWebhookURL how long an address may be.
	maxWebhooks   = 16
	maxWebhookURL = 2000
)

// Webhook asks for the entries of a ward's cases to be posted to an address.
type Webhook struct {
	// URL is an HTTP or HTTPS address of up to 2,000 bytes, without a user or a password.
	URL string
	// Procedures are those whose cases are posted, as [Client.Resolve] takes them. Empty means all.
	Procedures []string
}

// AddWebhook adds a webhook to the client's district, and returns it with its secret, which is shown only
// this once. The register records who added it, and its host.
//
// Every later entry of the ward's cases is then posted to it, as a subscription of [Engine.On] would get
// it, by any running engine that has Config.Webhooks. The body is {type, timestamp, data}: "case." and the
// kind of the entry, its instant, and a [view.Event]. That has no personal values, and ids in place of the
// names of officers. Confidential cases are left out.
//
// An address that is faulty, or that Config.Webhooks will not reach, is an ErrInvalid. A district's
// seventeenth webhook is an ErrQuota.
func (c *Client) AddWebhook(ctx context.Context, w Webhook) (doc view.Webhook, err error) {
	ctx, q, err := c.beginChange(ctx)
	if err != nil {
		return doc, err
	}
	district, err := q.DistrictFor(ctx, OpWebhookChange)
	if err != nil {
		return doc, err
	}
	hook, err := q.newWebhook(ctx, district, w)
	if err != nil {
		return doc, err
	}
	ends, err := q.store.Districts(ctx, hook.Logs...)
	if err == nil {
		err = q.node.SkipTo(ctx, hook.subscription(), ends)
	}
	if err == nil {
		err = q.recordWebhook(ctx, hook, false)
	}
	if err == nil {
		err = kv.Webhook.Put(ctx, q.store, hook.district, hook.id, hook)
	}
	if err != nil {
		return doc, tenant.Wrap(err)
	}
	_ = q.announceSubscriptions(ctx) // else the next scan finds it; the secret must not be lost for that
	doc, err = q.describeWebhook(ctx, hook)
	doc.Secret = hook.Secret
	return doc, err
}

// newWebhook checks what the caller asks for, and gives it an id and a secret.
func (c *call) newWebhook(ctx context.Context, district string, w Webhook) (hook storedWebhook, err error) {
	u, err := url.Parse(w.URL)
	if err != nil || len(w.URL) > maxWebhookURL || u.Scheme != "https" && u.Scheme != "http" || u.Hostname() == "" || u.User != nil || u.Fragment != "" {
		return hook, errs.New(ErrInvalid, "không dùng được địa chỉ của webhook", "the address of the webhook cannot be used").
			WithHint("viết như https://cong.tinh.example/motcua, không kèm tên và mật khẩu", "write it like https://portal.example/motcua, without a user or a password")
	}
	if c.config.Webhooks != nil {
		if err := c.config.Webhooks.Check(w.URL); err != nil {
			return hook, errs.Invalid(err)
		}
	}
	var random [6 + 32]byte
	rand.Read(random[:]) // never fails; Config.Random may be guessable
	hook = storedWebhook{id: hex.EncodeToString(random[:6]), URL: u.String(), Secret: "whsec_" + base64.StdEncoding.EncodeToString(random[6:])}
	if hook.district, _, err = c.registry.WardOf(ctx, district); err != nil {
		return hook, err
	}
	for _, typed := range w.Procedures {
		name, err := c.client.Resolve(ctx, NounProcedure, Scope{}, typed)
		if err != nil {
			return hook, errs.AsInvalid(err)
		}
		hook.Procedures = append(hook.Procedures, name)
	}
	if hook.Logs, err = c.registry.Logs(ctx, hook.district); err != nil {
		return hook, err
	}
	others, err := c.storedWebhooks(ctx, hook.district)
	if err != nil {
		return hook, tenant.Wrap(err)
	}
	if len(others) >= maxWebhooks {
		return hook, &Error{
			Kind: ErrQuota, Message: i18n.Textf("mỗi địa phương chỉ có được %d webhook", "a district can have only %d webhooks", maxWebhooks),
			Hint: i18n.T("xóa bớt", "remove one"),
		}
	}
	hook.Added, err = c.Now(ctx)
	return hook, err
}

// recordWebhook records in the register that a webhook is added or removed.
func (c *call) recordWebhook(ctx context.Context, hook storedWebhook, isRemoved bool) error {
	ward, _, err := c.registry.WardOf(ctx, hook.district)
	if err != nil {
		return err
	}
	by, err := c.AuthorIn(ctx, ward)
	if err != nil {
		return err
	}
	body := register.Webhook{IsRemoved: isRemoved}
	if u, err := url.Parse(hook.URL); err == nil {
		body.Host = u.Host
	}
	return c.registry.AppendEvidence(ctx, ward, by, func(*register.State) ([]register.Record, error) {
		return []register.Record{register.Evidence(register.WebhookKind, hook.id, body)}, nil
	})
}

// Webhooks returns the webhooks of the client's ward, or of all that the caller may see, without their
// secrets.
func (c *Client) Webhooks(ctx context.Context) (view.Webhooks, error) {
	doc := view.Webhooks{Webhooks: []view.Webhook{}}
	ctx, q, err := c.begin(ctx)
	if err != nil {
		return doc, err
	}
	hooks, err := q.webhooksFor(ctx, OpWebhookList)
	if err != nil {
		return doc, err
	}
	for _, hook := range hooks {
		w, err := q.describeWebhook(ctx, hook)
		if err != nil {
			return doc, err
		}
		parked, err := q.parkedBy(ctx, hook)
		if err != nil {
			return doc, err
		}
		if w.Behind, err = q.entriesBehind(ctx, hook); err != nil {
			return doc, err
		}
		if w.Parked = len(parked); len(parked) > 0 {
			w.Failure = new(describeParked(slices.MinFunc(parked, func(a, b node.Parked) int { return a.Since.Compare(b.Since) }), c.lang))
		}
		doc.Webhooks = append(doc.Webhooks, w)
	}
	return doc, nil
}

// entriesBehind returns how many entries of its logs a webhook has yet to pass.
func (e *Engine) entriesBehind(ctx context.Context, hook storedWebhook) (n int64, err error) {
	for _, log := range hook.Logs {
		handled, err := e.node.Handled(ctx, hook.subscription(), log)
		if err != nil {
			return 0, tenant.Wrap(err)
		}
		ends, err := e.node.Logs(ctx, log)
		if err != nil {
			return 0, tenant.Wrap(err)
		}
		for _, end := range ends {
			n += end.Log - handled
		}
	}
	return n, nil
}

func (c *call) describeWebhook(ctx context.Context, hook storedWebhook) (view.Webhook, error) {
	d, err := c.District(ctx, hook.district)
	if err != nil {
		return view.Webhook{}, err
	}
	logs, err := c.registry.WardLogs(ctx, hook.district)
	address, _, hasQuery := strings.Cut(hook.URL, "?")
	if hasQuery {
		address += "?…"
	}
	return view.Webhook{
		ID: hook.id, District: hook.district, DistrictTitle: d.Title(), URL: address, Procedures: append([]string{}, hook.Procedures...),
		Added: hook.Added, IsPartial: len(logs) > len(hook.Logs), Zone: d.Calendar().Zone(),
	}, err
}

// RemoveWebhook removes a webhook, with its secret and its parked cases. No post begins after it returns.
// An id that is not among [Client.Webhooks] is an ErrNotFound.
func (c *Client) RemoveWebhook(ctx context.Context, id string) error {
	ctx, q, hook, err := c.beginWebhookChange(ctx, id)
	if err != nil {
		return err
	}
	if err := q.recordWebhook(ctx, hook, true); err != nil {
		return err
	}
	if err := kv.Webhook.Delete(ctx, q.store, hook.district, id); err != nil {
		return tenant.Wrap(err)
	}
	for _, log := range hook.Logs {
		if err := q.node.ForgetParked(ctx, log, hook.subscription()); err != nil {
			return tenant.Wrap(err)
		}
	}
	return q.announceSubscriptions(ctx)
}

// RetryWebhook has running engines try the parked cases of a webhook now, within Config.Poll. Its errors
// are those of [Client.RemoveWebhook].
func (c *Client) RetryWebhook(ctx context.Context, id string) error {
	ctx, q, hook, err := c.beginWebhookChange(ctx, id)
	if err != nil {
		return err
	}
	parked, err := q.parkedBy(ctx, hook)
	if err != nil {
		return err
	}
	return q.requestRetries(ctx, parked)
}

func (c *Client) beginWebhookChange(ctx context.Context, id string) (_ context.Context, q *call, hook storedWebhook, err error) {
	if ctx, q, err = c.beginChange(ctx); err != nil {
		return ctx, nil, hook, err
	}
	hooks, err := q.webhooksFor(ctx, OpWebhookChange)
	if err != nil {
		return ctx, nil, hook, err
	}
	if i := slices.IndexFunc(hooks, func(h storedWebhook) bool { return h.id == id }); i >= 0 {
		return ctx, q, hooks[i], nil
	}
	return ctx, nil, hook, errs.New(ErrNotFound, "không có webhook «"+id+"»", "no webhook «"+id+"»").
		WithHint("lấy mã trong danh sách webhook", "take the id from the list of webhooks")
}

// webhooksFor returns the webhooks of the wards that a call is about, if the caller may perform op there.
func (c *call) webhooksFor(ctx context.Context, op Operation) (all []storedWebhook, err error) {
	wards, err := c.WardsFor(ctx, op)
	if err != nil {
		return nil, err
	}
	for _, ward := range wards {
		logs, err := c.registry.WardLogs(ctx, ward)
		if err != nil {
			return nil, err
		}
		for _, log := range logs {
			hooks, err := c.storedWebhooks(ctx, log)
			if err != nil {
				return nil, tenant.Wrap(err)
			}
			slices.SortStableFunc(hooks, func(a, b storedWebhook) int { return a.Added.Compare(b.Added) })
			all = append(all, hooks...)
		}
	}
	return all, nil
}

// parkedBy returns the parked cases of a webhook.
func (e *Engine) parkedBy(ctx context.Context, hook storedWebhook) (all []node.Parked, err error) {
	for _, log := range hook.Logs {
		parked, err := e.parked(ctx, log)
		if err != nil {
			return nil, tenant.Wrap(err)
		}
		all = append(all, slices.DeleteFunc(parked, func(p node.Parked) bool { return p.Subscription != hook.subscription() })...)
	}
	return all, nil
}
