package webhook

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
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

// Endpoint asks for the entries of a ward's cases to be posted to an address.
type Endpoint struct {
	// URL is an HTTP or HTTPS address of up to 2,000 bytes, without a user or a password.
	URL string
	// Procedures are those whose cases are posted, as [Client.Resolve] takes them. Empty means all.
	Procedures []string
}

// Add adds a webhook to the client's district, and returns it with its secret, which is shown only
// this once. The register records who added it, and its host.
//
// Every later entry of the ward's cases is then posted to it, as a subscription of [Engine.On] would get
// it, by any running engine that has Config.Webhooks. The body is {type, timestamp, data}: "case." and the
// kind of the entry, its instant, and a [view.Event]. That has no personal values, and ids in place of the
// names of officers. Confidential cases are left out.
//
// An address that is faulty, or that Config.Webhooks will not reach, is an ErrInvalid. A district's
// seventeenth webhook is an ErrQuota.
func (c Client) Add(ctx context.Context, w Endpoint) (doc view.Webhook, err error) {
	ctx, q, err := c.begin(ctx, core.Change)
	if err != nil {
		return doc, err
	}
	district, err := q.DistrictFor(ctx, engine.OpWebhookChange)
	if err != nil {
		return doc, err
	}
	hook, err := q.newWebhook(ctx, district, w)
	if err != nil {
		return doc, err
	}
	ends, err := q.Store.Districts(ctx, hook.Logs...)
	if err == nil {
		err = q.Node.SkipTo(ctx, hook.subscription(), ends)
	}
	if err == nil {
		err = q.recordWebhook(ctx, hook, false)
	}
	if err == nil {
		err = kv.Webhook.Put(ctx, q.Store, hook.district, hook.id, hook)
	}
	if err != nil {
		return doc, tenant.Wrap(err)
	}
	_ = q.AnnounceSubscriptions(ctx) // else the next scan finds it; the secret must not be lost for that
	doc, err = q.describeWebhook(ctx, hook)
	doc.Secret = hook.Secret
	return doc, err
}

// newWebhook checks what the caller asks for, and gives it an id and a secret.
func (c *call) newWebhook(ctx context.Context, district string, w Endpoint) (hook storedWebhook, err error) {
	u, err := url.Parse(w.URL)
	if err != nil || len(w.URL) > maxWebhookURL || u.Scheme != "https" && u.Scheme != "http" || u.Hostname() == "" || u.User != nil || u.Fragment != "" {
		return hook, errs.New(errs.ErrInvalid, "không dùng được địa chỉ của webhook", "the address of the webhook cannot be used").
			WithHint("viết như https://cong.tinh.example/motcua, không kèm tên và mật khẩu", "write it like https://portal.example/motcua, without a user or a password")
	}
	if p, ok := core.PluginOf[*Plugin](c.Host); ok && p.config.Sender != nil {
		if err := p.config.Sender.Check(w.URL); err != nil {
			return hook, errs.Invalid(err)
		}
	}
	var random [6 + 32]byte
	rand.Read(random[:]) // never fails; Config.Random may be guessable
	hook = storedWebhook{id: hex.EncodeToString(random[:6]), URL: u.String(), Secret: "whsec_" + base64.StdEncoding.EncodeToString(random[6:])}
	if hook.district, _, err = c.LineageOf(ctx, district); err != nil {
		return hook, err
	}
	for _, typed := range w.Procedures {
		name, err := c.Client.Resolve(ctx, errs.NounProcedure, engine.Scope{}, typed)
		if err != nil {
			return hook, errs.AsInvalid(err)
		}
		hook.Procedures = append(hook.Procedures, name)
	}
	if hook.Logs, err = c.Logs(ctx, hook.district); err != nil {
		return hook, err
	}
	others, err := storedWebhooks(ctx, c.Host, hook.district)
	if err != nil {
		return hook, tenant.Wrap(err)
	}
	if len(others) >= maxWebhooks {
		return hook, &errs.Error{
			Kind: errs.ErrQuota, Message: i18n.Textf("mỗi địa phương chỉ có được %d webhook", "a district can have only %d webhooks", maxWebhooks),
			Hint: i18n.T("xóa bớt", "remove one"),
		}
	}
	hook.Added, err = c.Now(ctx)
	return hook, err
}

// recordWebhook records in the register that a webhook is added or removed.
func (c *call) recordWebhook(ctx context.Context, hook storedWebhook, isRemoved bool) error {
	district, _, err := c.LineageOf(ctx, hook.district)
	if err != nil {
		return err
	}
	by, err := c.AuthorIn(ctx, district)
	if err != nil {
		return err
	}
	body := register.Webhook{IsRemoved: isRemoved}
	if u, err := url.Parse(hook.URL); err == nil {
		body.Host = u.Host
	}
	return c.AppendEvidence(ctx, district, by, func(*register.State) ([]register.Record, error) {
		return []register.Record{register.Evidence(register.WebhookKind, hook.id, body)}, nil
	})
}

// List returns the webhooks of the client's ward, or of all that the caller may see, without their
// secrets.
func (c Client) List(ctx context.Context) (view.Webhooks, error) {
	doc := view.Webhooks{Webhooks: []view.Webhook{}}
	ctx, q, err := c.begin(ctx, core.Present)
	if err != nil {
		return doc, err
	}
	hooks, err := q.webhooksFor(ctx, engine.OpWebhookList)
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
			w.Failure = new(tenant.DescribeParked(slices.MinFunc(parked, func(a, b node.Parked) int { return a.Since.Compare(b.Since) }), q.Lang))
		}
		doc.Webhooks = append(doc.Webhooks, w)
	}
	return doc, nil
}

// entriesBehind returns how many entries of its logs a webhook has yet to pass.
func (c *call) entriesBehind(ctx context.Context, hook storedWebhook) (n int64, err error) {
	for _, log := range hook.Logs {
		handled, err := c.Node.Handled(ctx, hook.subscription(), log)
		if err != nil {
			return 0, tenant.Wrap(err)
		}
		ends, err := c.Node.Logs(ctx, log)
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
	logs, err := c.LineageLogs(ctx, hook.district)
	address, _, hasQuery := strings.Cut(hook.URL, "?")
	if hasQuery {
		address += "?…"
	}
	return view.Webhook{
		ID: hook.id, District: hook.district, DistrictTitle: d.Title(), URL: address, Procedures: append([]string{}, hook.Procedures...),
		Added: hook.Added, IsPartial: len(logs) > len(hook.Logs), Zone: d.Calendar().Zone(),
	}, err
}

// Remove removes a webhook, with its secret and its parked cases. No post begins after it returns.
// An id that is not among [Client.Webhooks] is an ErrNotFound.
func (c Client) Remove(ctx context.Context, id string) error {
	ctx, q, hook, err := c.beginWebhookChange(ctx, id)
	if err != nil {
		return err
	}
	if err := q.recordWebhook(ctx, hook, true); err != nil {
		return err
	}
	if err := kv.Webhook.Delete(ctx, q.Store, hook.district, id); err != nil {
		return tenant.Wrap(err)
	}
	for _, log := range hook.Logs {
		if err := q.Node.ForgetParked(ctx, log, hook.subscription()); err != nil {
			return tenant.Wrap(err)
		}
	}
	return q.AnnounceSubscriptions(ctx)
}

// Retry has running engines try the parked cases of a webhook now, within Config.Poll. Its errors
// are those of [Client.Remove].
func (c Client) Retry(ctx context.Context, id string) error {
	ctx, q, hook, err := c.beginWebhookChange(ctx, id)
	if err != nil {
		return err
	}
	parked, err := q.parkedBy(ctx, hook)
	if err != nil {
		return err
	}
	return q.RequestRetries(ctx, parked)
}

func (c Client) beginWebhookChange(ctx context.Context, id string) (_ context.Context, q *call, hook storedWebhook, err error) {
	if ctx, q, err = c.begin(ctx, core.Change); err != nil {
		return ctx, nil, hook, err
	}
	hooks, err := q.webhooksFor(ctx, engine.OpWebhookChange)
	if err != nil {
		return ctx, nil, hook, err
	}
	if i := slices.IndexFunc(hooks, func(h storedWebhook) bool { return h.id == id }); i >= 0 {
		return ctx, q, hooks[i], nil
	}
	return ctx, nil, hook, errs.New(errs.ErrNotFound, "không có webhook «"+id+"»", "no webhook «"+id+"»").
		WithHint("lấy mã trong danh sách webhook", "take the id from the list of webhooks")
}

// webhooksFor returns the webhooks of the wards that a call is about, if the caller may perform op there.
func (c *call) webhooksFor(ctx context.Context, op engine.Operation) (all []storedWebhook, err error) {
	districts, err := c.DistrictsFor(ctx, op)
	if err != nil {
		return nil, err
	}
	for _, district := range districts {
		logs, err := c.LineageLogs(ctx, district)
		if err != nil {
			return nil, err
		}
		for _, log := range logs {
			hooks, err := storedWebhooks(ctx, c.Host, log)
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
func (c *call) parkedBy(ctx context.Context, hook storedWebhook) (all []node.Parked, err error) {
	for _, log := range hook.Logs {
		parked, err := c.Parked(ctx, log)
		if err != nil {
			return nil, tenant.Wrap(err)
		}
		all = append(all, slices.DeleteFunc(parked, func(p node.Parked) bool { return p.Subscription != hook.subscription() })...)
	}
	return all, nil
}
