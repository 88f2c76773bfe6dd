package webhook_test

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
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/notification/webhook"
	"github.com/motcua/motcua/engine/view"
)

// postbox is a Sender that keeps what it is given.
type postbox struct {
	Inbox
	isDown atomic.Bool
	body   atomic.Value // the last one
}

func (*postbox) Check(url string) error {
	if strings.Contains(url, "internal") {
		return errors.New("internal")
	}
	return nil
}

func (p *postbox) Send(ctx context.Context, _ string, _ []string, id string, body []byte) error {
	var m struct {
		Type string
		Data view.Event
	}
	if err := json.Unmarshal(body, &m); err != nil || p.isDown.Load() || m.Data.ID != id || m.Type != "case."+string(m.Data.Entry.Kind) {
		return fmt.Errorf("not accepted: %v", err)
	}
	p.body.Store(string(body))
	return p.Handle(ctx, m.Data)
}

const hookURL = "https://portal.example/hook?key=QUERYKEY"

func addWebhook(c *City, procedures ...string) webhook.Webhook {
	c.T.Helper()
	w, err := webhook.For(c.Client).Add(c.T.Context(), webhook.Endpoint{URL: hookURL, Procedures: procedures})
	Must(c.T, err)
	return w
}

// The command line adds, retries and removes a webhook; a running server posts.
func TestRunningServerPostsToWebhookAddedByAnotherProcessWithoutRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		ctx, box, log := t.Context(), new(postbox), new(strings.Builder)
		cli := NewCity(t, memory.New(memory.Config{}), nil)
		cli.Load(strings.Replace(Ward, "an: [desk]", "an: {name: Nguyễn An, roles: [desk]}", 1))
		server := OpenCity(t, engine.Config{
			Store:   cli.Store,
			Plugins: []engine.Plugin{webhook.New(webhook.Config{Sender: box})},
			Log:     slog.New(slog.NewTextHandler(log, nil)),
		})
		stop := StartRun(t, server.Engine)
		id := cli.OpenNow()
		hook := addWebhook(cli)
		cli.MustDo(id, "consult", "an", time.Time{}) // opens a case of the police
		if list, err := webhook.For(cli.Client).List(ctx); err != nil || list.Webhooks[0].Behind != 1 {
			t.Errorf("before the server has looked: %+v, %v", list, err)
		}
		time.Sleep(3 * time.Second)
		box.Want(t, id, "moved")
		if body := box.body.Load().(string); len(box.Events) != 1 || strings.Contains(body, "Nguyễn") || strings.Contains(body, "Trần") {
			t.Errorf("%d events, the last: %s", len(box.Events), body)
		}

		box.isDown.Store(true)
		id = cli.OpenNow()
		time.Sleep(100 * time.Second)
		list, err := webhook.For(cli.Client).List(ctx)
		Must(t, err)
		if w := list.Webhooks[0]; w.Parked != 1 || w.Behind != 0 || w.Failure.Case != id || len(server.Parked()) != 1 {
			t.Errorf("listed: %+v", w)
		}
		box.isDown.Store(false)
		Must(t, webhook.For(cli.Client).Retry(ctx, hook.ID))
		time.Sleep(3 * time.Second)
		box.Want(t, id, "opened")

		box.isDown.Store(true)
		stuck := cli.OpenNow()
		time.Sleep(3 * time.Second)
		Must(t, ErrOf(webhook.For(cli.Client).Remove(ctx, hook.ID)))
		box.isDown.Store(false)
		id = server.OpenNow()
		time.Sleep(time.Minute)
		box.Want(t, id, "")
		box.Want(t, stuck, "")
		stop()

		history, err := admin.For(cli.Client).DistrictHistory(ctx)
		Must(t, err)
		if text := render.Text(history, i18n.EN); strings.Count(text, "portal.example") != 2 {
			t.Errorf("the history:\n%s", text)
		}
		items, err := cli.Store.Items(ctx, "", "")
		Must(t, err)
		all := fmt.Sprintf("%+v %+v %s %s", list, history, log, ItemsText(items))
		leaks := strings.Contains(all, hook.Secret) || strings.Contains(all, "QUERYKEY")
		if leaks || strings.Contains(all, "parked webhook") {
			t.Errorf("a secret or a parked case is left in %s", all)
		}
		cli.CheckAudit()
	})
}

func TestFailedPostIsNotQueuedForRetryIfWebhookWasRemoved(t *testing.T) {
	ctx, box := t.Context(), new(postbox)
	c := OpenCity(t, engine.Config{Store: VirtualCity(t).Store, Plugins: []engine.Plugin{webhook.New(webhook.Config{Sender: box})}})
	hook := addWebhook(c)
	box.Accept = func(context.Context, view.Event) error {
		return errors.Join(ErrOf(webhook.For(c.Client).Remove(ctx, hook.ID)), errors.New("timeout"))
	}
	c.Open("")
	Must(t, c.RunOnce(ctx))
	if items, err := c.Store.Items(ctx, "parked", ""); err != nil || len(items) > 0 {
		t.Errorf("parked items = %s, %v; want none", ItemsText(items), err)
	}
}

func TestWebhookReceivesOnlyCasesOfItsProceduresAndDistrict(t *testing.T) {
	ctx, box := t.Context(), new(postbox)
	config := engine.Config{
		Store:   memory.New(memory.Config{Virtual: true}),
		Plugins: []engine.Plugin{webhook.New(webhook.Config{Sender: box})},
	}
	c := CityWith(t, config, ProcedureTexts["permit"])
	c.Open("")
	addWebhook(c, "opinion")
	hook := addWebhook(c, "permit")
	old := c.Open("").Case
	for _, o := range []backup.Options{{ForAudit: true}, {}} {
		items, err := c.MustBackUp(o).Store.Items(ctx, "", "")
		if Must(t, err); strings.Contains(ItemsText(items), hook.Secret) == o.ForAudit {
			t.Errorf("a copy with %+v has the items %s", o, ItemsText(items))
		}
	}
	refused := map[string]error{
		"https://internal":           errs.ErrInvalid,
		"https://a:b@portal.example": errs.ErrInvalid,
		"portal.example":             errs.ErrInvalid,
	}
	for url, kind := range refused {
		if _, err := webhook.For(c.Client).Add(ctx, webhook.Endpoint{URL: url}); !errors.Is(err, kind) {
			t.Errorf("Add(%q) = %v, want %v", url, err, kind)
		}
	}
	if _, err := webhook.For(c.InDistrict("police")).Remove(ctx, hook.ID); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("removed by another district: %v", err)
	}

	c.Load(MergedWard)
	c.Client = c.InDistrict("city-ward")
	fresh := c.OpenNow()
	Must(t, c.RunOnce(ctx))
	box.Want(t, old, EntryKinds(c.Entries("ward", old)))
	box.Want(t, fresh, "")
	if list, err := webhook.For(c.Client).List(ctx); err != nil || len(list.Webhooks) != 2 || !list.Webhooks[0].IsPartial {
		t.Errorf("after the merger: %+v, %v", list, err)
	}
	Must(t, ErrOf(webhook.For(c.Client).Remove(ctx, hook.ID)))
	c.CheckAudit()
}

func TestMergingDistrictThatHasWebhooksGivesWarning(t *testing.T) {
	c := CityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true})}, ProcedureTexts["permit"])
	warns := func(o admin.LoadOptions) bool {
		effect, err := admin.For(c.InDistrict("")).LoadDistricts(t.Context(), []source.File{DistrictFile(MergedWard)}, o)
		Must(t, err)
		return strings.Contains(fmt.Sprint(effect.Notes), "webhook")
	}

	if warns(admin.LoadOptions{DryRun: true}) {
		t.Error("a merger without webhooks warns of them")
	}
	addWebhook(c, "permit")
	for _, o := range []admin.LoadOptions{{DryRun: true}, {}} {
		if !warns(o) {
			t.Errorf("a merger with %+v does not warn of the webhook", o)
		}
	}
	if warns(admin.LoadOptions{}) {
		t.Error("a load after the merger warns again")
	}
}

func TestAWebhookGetsNoConfidentialCase(t *testing.T) {
	box := new(postbox)
	config := engine.Config{
		Store:   memory.New(memory.Config{Virtual: true}),
		Plugins: []engine.Plugin{webhook.New(webhook.Config{Sender: box})},
	}
	c := CityWith(t, config, ConfidentialPermit)
	addWebhook(c)
	b := c.Subscribe("own", nil)
	id := c.Open("").Case
	Must(t, c.RunOnce(t.Context()))
	if box.Want(t, id, ""); !b.Want(t, id, "opened")[0].IsConfidential {
		t.Error("the event is not marked")
	}
}
