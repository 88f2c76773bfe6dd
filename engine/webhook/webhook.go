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
	maxWebhooks = 16   // in one district
	maxURL      = 2000 // bytes
)

// Endpoint describes a webhook to add: where to post, and which cases.
type Endpoint struct {
	// URL is an HTTP or HTTPS address of up to 2,000 bytes, without a user, a password or a fragment.
	URL string
	// Procedures names the procedures whose cases are posted, in any form that [engine.Client.Resolve] accepts. If it
	// is empty, the cases of all procedures are posted.
	Procedures []string
}

// Add adds a webhook to the client's district, and returns it with its secret. No other method returns the secret, so
// the caller must keep it. The district's register records who added the webhook, and the host of its address.
//
// It needs the right [engine.OpWebhookChange]. It returns [engine.ErrInvalid] if the address is malformed, if this
// engine's [Sender] refuses it, or if a procedure is unknown. It returns [engine.ErrQuota] if the district has 16
// webhooks already.
func (c Client) Add(ctx context.Context, endpoint Endpoint) (doc view.Webhook, err error) {
	ctx, call, err := c.begin(ctx, core.Change)
	if err != nil {
		return doc, err
	}
	district, err := call.DistrictFor(ctx, engine.OpWebhookChange)
	if err != nil {
		return doc, err
	}
	hook, err := call.newWebhook(ctx, district, endpoint)
	if err != nil {
		return doc, err
	}
	ends, err := call.Store.Districts(ctx, hook.Logs...)
	if err == nil {
		err = call.Node.SkipTo(ctx, hook.subscription(), ends)
	}
	if err == nil {
		err = call.recordWebhook(ctx, hook, false)
	}
	if err == nil {
		err = kv.Webhook.Put(ctx, call.Store, hook.district, hook.id, hook)
	}
	if err != nil {
		return doc, tenant.Wrap(err)
	}
	_ = call.AnnounceSubscriptions(ctx) // a failure must not lose the secret; the next scan finds the webhook
	doc, err = call.describeWebhook(ctx, hook)
	doc.Secret = hook.Secret
	return doc, err
}

// List returns the webhooks of the client's district and its predecessors or, if the client has no district, of all
// districts in which the caller has the right. For each webhook it says how many entries wait to be posted, how many
// cases are parked, and why. It omits the secret and the query of the address.
//
// It needs the right [engine.OpWebhookList].
func (c Client) List(ctx context.Context) (view.Webhooks, error) {
	doc := view.Webhooks{Webhooks: []view.Webhook{}}
	ctx, call, err := c.begin(ctx, core.Present)
	if err != nil {
		return doc, err
	}
	hooks, err := call.webhooksFor(ctx, engine.OpWebhookList)
	if err != nil {
		return doc, err
	}
	for _, hook := range hooks {
		w, err := call.describeWebhook(ctx, hook)
		if err != nil {
			return doc, err
		}
		parked, err := call.parkedBy(ctx, hook)
		if err != nil {
			return doc, err
		}
		if w.Behind, err = call.entriesBehind(ctx, hook); err != nil {
			return doc, err
		}
		if w.Parked = len(parked); len(parked) > 0 {
			w.Failure = new(tenant.DescribeParked(slices.MinFunc(parked, func(a, b node.Parked) int { return a.Since.Compare(b.Since) }), call.Lang))
		}
		doc.Webhooks = append(doc.Webhooks, w)
	}
	return doc, nil
}

// Remove removes a webhook, with its secret and its parked cases. No post begins after Remove has returned. The
// district's register records who removed the webhook.
//
// It needs the right [engine.OpWebhookChange]. It returns [engine.ErrNotFound] if id is not among the webhooks that
// [Client.List] returns.
func (c Client) Remove(ctx context.Context, id string) error {
	ctx, call, hook, err := c.beginChange(ctx, id)
	if err != nil {
		return err
	}
	if err := call.recordWebhook(ctx, hook, true); err != nil {
		return err
	}
	if err := kv.Webhook.Delete(ctx, call.Store, hook.district, id); err != nil {
		return tenant.Wrap(err)
	}
	for _, log := range hook.Logs {
		if err := call.Node.ForgetParked(ctx, log, hook.subscription()); err != nil {
			return tenant.Wrap(err)
		}
	}
	return call.AnnounceSubscriptions(ctx)
}

// Retry asks the running engines to try the parked cases of a webhook again at once. It does not wait for the posts,
// which begin within the Poll interval of [engine.Config].
//
// Its right and its errors are those of [Client.Remove].
func (c Client) Retry(ctx context.Context, id string) error {
	ctx, call, hook, err := c.beginChange(ctx, id)
	if err != nil {
		return err
	}
	parked, err := call.parkedBy(ctx, hook)
	if err != nil {
		return err
	}
	return call.RequestRetries(ctx, parked)
}

// beginChange starts a call that changes a webhook. It checks the right, and finds the webhook.
func (c Client) beginChange(ctx context.Context, id string) (_ context.Context, _ *call, hook storedWebhook, err error) {
	ctx, call, err := c.begin(ctx, core.Change)
	if err != nil {
		return ctx, nil, hook, err
	}
	hooks, err := call.webhooksFor(ctx, engine.OpWebhookChange)
	if err != nil {
		return ctx, nil, hook, err
	}
	if i := slices.IndexFunc(hooks, func(h storedWebhook) bool { return h.id == id }); i >= 0 {
		return ctx, call, hooks[i], nil
	}
	return ctx, nil, hook, errs.New(errs.ErrNotFound, "không có webhook «"+id+"»", "no webhook «"+id+"»").
		WithHint("lấy mã trong danh sách webhook", "take the id from the list of webhooks")
}

// newWebhook validates an endpoint, and returns a webhook for it with a new id and secret. It stores nothing.
func (c *call) newWebhook(ctx context.Context, district string, endpoint Endpoint) (hook storedWebhook, err error) {
	u, err := url.Parse(endpoint.URL)
	if err != nil || len(endpoint.URL) > maxURL || u.Scheme != "https" && u.Scheme != "http" || u.Hostname() == "" || u.User != nil || u.Fragment != "" {
		return hook, errs.New(errs.ErrInvalid, "không dùng được địa chỉ của webhook", "the address of the webhook cannot be used").
			WithHint("viết như https://cong.tinh.example/motcua, không kèm tên và mật khẩu", "write it like https://portal.example/motcua, without a user or a password")
	}
	if p, ok := core.PluginOf[*Plugin](c.Host); ok && p.config.Sender != nil {
		if err := p.config.Sender.Check(endpoint.URL); err != nil {
			return hook, errs.Invalid(err)
		}
	}
	var random [6 + 32]byte
	rand.Read(random[:]) // never fails; the engine's Config.Random may be guessable
	hook = storedWebhook{id: hex.EncodeToString(random[:6]), URL: u.String(), Secret: "whsec_" + base64.StdEncoding.EncodeToString(random[6:])}
	if hook.district, _, err = c.LineageOf(ctx, district); err != nil {
		return hook, err
	}
	for _, typed := range endpoint.Procedures {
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

// recordWebhook records in the district's register that a webhook is added or removed.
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

// entriesBehind returns how many entries of its logs a webhook's subscription has not handled yet.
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

// describeWebhook returns a webhook without its secret, and without the query of its address, which may hold one.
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

// webhooksFor returns the webhooks of the districts that a call is about and of their predecessors, if the caller may
// perform op there. The webhooks of each log are sorted by age, oldest first.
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
