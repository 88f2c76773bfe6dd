package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/webhook"
)

// postbox is a Sender that keeps what it is given.
type postbox struct {
	inbox
	isDown atomic.Bool
	body   atomic.Value // the last one
}

func (*postbox) Check(url string) error {
	if strings.Contains(url, "internal") {
		return errors.New("internal")
	}
	return nil
}

func (p *postbox) Send(ctx context.Context, _, _, id string, body []byte) error {
	var m struct {
		Type string
		Data view.Event
	}
	if err := json.Unmarshal(body, &m); err != nil || p.isDown.Load() || m.Data.ID != id || m.Type != "case."+string(m.Data.Entry.Kind) {
		return fmt.Errorf("not accepted: %v", err)
	}
	p.body.Store(string(body))
	return p.handle(ctx, m.Data)
}

const hookURL = "https://portal.example/hook?key=QUERYKEY"

func (c *city) addWebhook(procedures ...string) view.Webhook {
	c.t.Helper()
	w, err := webhook.For(c.Client).Add(c.t.Context(), webhook.Endpoint{URL: hookURL, Procedures: procedures})
	must(c.t, err)
	return w
}

// The command line adds, retries and removes a webhook; a running server posts.
func TestAWebhookTakesEffectInARunningServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(monday))
		ctx, box, log := t.Context(), new(postbox), new(strings.Builder)
		cli := newCity(t, memory.New(memory.Config{}), nil)
		cli.load(strings.Replace(ward, "an: [desk]", "an: {name: Nguyễn An, roles: [desk]}", 1))
		server := openCity(t, engine.Config{Store: cli.store, Plugins: []engine.Plugin{webhook.New(webhook.Config{Sender: box})}, Log: slog.New(slog.NewTextHandler(log, nil))})
		stop := running(t, server.Engine)
		id := now(cli)
		hook := cli.addWebhook()
		cli.do(id, "consult", "an", time.Time{}) // opens a case of the police
		if list, err := webhook.For(cli.Client).List(ctx); err != nil || list.Webhooks[0].Behind != 1 {
			t.Errorf("before the server has looked: %+v, %v", list, err)
		}
		time.Sleep(3 * time.Second)
		box.want(t, id, "moved")
		if body := box.body.Load().(string); len(box.events) != 1 || strings.Contains(body, "Nguyễn") || strings.Contains(body, "Trần") {
			t.Errorf("%d events, the last: %s", len(box.events), body)
		}

		box.isDown.Store(true)
		id = now(cli)
		time.Sleep(100 * time.Second)
		list, err := webhook.For(cli.Client).List(ctx)
		must(t, err)
		if w := list.Webhooks[0]; w.Parked != 1 || w.Behind != 0 || w.Failure.Case != id || len(server.parked()) != 1 {
			t.Errorf("listed: %+v", w)
		}
		box.isDown.Store(false)
		must(t, webhook.For(cli.Client).Retry(ctx, hook.ID))
		time.Sleep(3 * time.Second)
		box.want(t, id, "opened")

		box.isDown.Store(true)
		stuck := now(cli)
		time.Sleep(3 * time.Second)
		must(t, webhook.For(cli.Client).Remove(ctx, hook.ID))
		box.isDown.Store(false)
		id = now(server)
		time.Sleep(time.Minute)
		box.want(t, id, "")
		box.want(t, stuck, "")
		stop()

		history, err := admin.For(cli.Client).DistrictHistory(ctx)
		must(t, err)
		if text := render.Text(history, i18n.EN); strings.Count(text, "portal.example") != 2 {
			t.Errorf("the history:\n%s", text)
		}
		items, err := cli.store.Items(ctx, "", "")
		must(t, err)
		if all := fmt.Sprintf("%+v %+v %s %s", list, history, log, items); strings.Contains(all, hook.Secret) || strings.Contains(all, "QUERYKEY") || strings.Contains(all, "parked webhook") {
			t.Errorf("a secret or a parked case is left in %s", all)
		}
		cli.checkAudit()
	})
}

func TestAPostThatFailsAfterItsWebhookIsRemovedParksNothing(t *testing.T) {
	ctx, box := t.Context(), new(postbox)
	c := openCity(t, engine.Config{Store: virtualCity(t).store, Plugins: []engine.Plugin{webhook.New(webhook.Config{Sender: box})}})
	hook := c.addWebhook()
	box.accept = func(context.Context, view.Event) error {
		return errors.Join(webhook.For(c.Client).Remove(ctx, hook.ID), errors.New("timeout"))
	}
	c.open("")
	must(t, c.RunOnce(ctx))
	if items, err := c.store.Items(ctx, "parked", ""); err != nil || len(items) > 0 {
		t.Errorf("%s, %v", items, err)
	}
}

func TestAWebhookGetsOnlyWhatIsItsOwn(t *testing.T) {
	ctx, box := t.Context(), new(postbox)
	c := cityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true}), Plugins: []engine.Plugin{webhook.New(webhook.Config{Sender: box})}}, files["permit"])
	c.open("")
	c.addWebhook("opinion")
	hook := c.addWebhook("permit")
	old := c.open("").Case
	for _, o := range []backup.Options{{ForAudit: true}, {}} {
		items, err := c.backup(o).store.Items(ctx, "", "")
		if must(t, err); strings.Contains(fmt.Sprintf("%s", items), hook.Secret) == o.ForAudit {
			t.Errorf("a copy with %+v has the notes %s", o, items)
		}
	}
	for url, kind := range map[string]error{"https://internal": engine.ErrInvalid, "https://a:b@portal.example": engine.ErrInvalid, "portal.example": engine.ErrInvalid} {
		if _, err := webhook.For(c.Client).Add(ctx, webhook.Endpoint{URL: url}); !errors.Is(err, kind) {
			t.Errorf("%s: %v", url, err)
		}
	}
	if err := webhook.For(c.Within("police")).Remove(ctx, hook.ID); !errors.Is(err, engine.ErrNotFound) {
		t.Errorf("removed by another district: %v", err)
	}

	c.load(merged)
	c.Client = c.Within("city-ward")
	fresh := now(c)
	must(t, c.RunOnce(ctx))
	box.want(t, old, kinds(c.journal("ward", old)))
	box.want(t, fresh, "")
	if list, err := webhook.For(c.Client).List(ctx); err != nil || len(list.Webhooks) != 2 || !list.Webhooks[0].IsPartial {
		t.Errorf("after the merger: %+v, %v", list, err)
	}
	must(t, webhook.For(c.Client).Remove(ctx, hook.ID))
	c.checkAudit()
}

func TestAWebhookGetsNoConfidentialCase(t *testing.T) {
	box := new(postbox)
	c := cityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true}), Plugins: []engine.Plugin{webhook.New(webhook.Config{Sender: box})}}, confidentialPermit)
	c.addWebhook()
	b := c.subscribe("own", nil)
	id := c.open("").Case
	must(t, c.RunOnce(t.Context()))
	if box.want(t, id, ""); !b.want(t, id, "opened")[0].IsConfidential {
		t.Error("the event is not marked")
	}
}
