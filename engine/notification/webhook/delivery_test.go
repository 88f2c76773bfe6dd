package webhook_test

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/notification/webhook"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/adminview"
	"github.com/motcua/motcua/procedures"
)

// receiver is a Sender that records posts. It has no lock, because posts are sent one at a time on a virtual clock.
type receiver struct {
	// answer, unless nil, fails a post by returning an error.
	answer   func(post) error
	attempts int
	accepted []post
}

type post struct {
	url     string
	secrets []string
	Type    string
	Data    view.Event
}

func (*receiver) Check(string) error { return nil }

func (r *receiver) Send(_ context.Context, url string, secrets []string, _ string, body []byte) error {
	p := post{url: url, secrets: secrets}
	err := json.Unmarshal(body, &p)
	if r.attempts++; err == nil && r.answer != nil {
		err = r.answer(p)
	}
	if err == nil {
		r.accepted = append(r.accepted, p)
	}
	return err
}

// take checks the types of the posts that were accepted since the last call, and returns them.
func (r *receiver) take(t *testing.T, types string) (posts []post) {
	t.Helper()
	var got []string
	for _, p := range r.accepted {
		got = append(got, strings.TrimPrefix(p.Type, "case."))
	}
	if strings.Join(got, " ") != types {
		t.Fatalf("accepted %q, want %q", got, types)
	}
	posts, r.accepted = r.accepted, nil
	return posts
}

func postingCity(t *testing.T, s store.Store, r *receiver) *City {
	return OpenCity(t, engine.Config{
		Store:      s,
		Procedures: ProcedureFile,
		Calendars:  procedures.Calendar,
		Plugins:    []engine.Plugin{webhook.New(webhook.Config{Sender: r})},
	})
}

func wait(c *City, d time.Duration) {
	c.T.Helper()
	now, err := c.Engine.Now(c.T.Context())
	Must(c.T, errors.Join(err, c.Advance(c.T.Context(), now.Add(d))))
}

func listed(c *City) webhook.Webhook {
	c.T.Helper()
	list, err := webhook.For(c.Client).List(c.T.Context())
	Must(c.T, err)
	return list.Webhooks[0]
}

func isAlertDue(c *City, what string) (isDue bool) {
	c.T.Helper()
	all, err := admin.Alerts(c.T.Context(), c.Engine)
	Must(c.T, err)
	for _, a := range all {
		isDue = isDue || a.What == what && a.District == "ward" && a.IsDue()
	}
	return isDue
}

func unreachable(retryAfter time.Duration) func(post) error {
	return func(post) error { return &errs.UnreachableError{Err: errors.New("busy"), RetryAfter: retryAfter} }
}

func TestDeliveryWaitsUntilRetryTimeGivenByReceiver(t *testing.T) {
	r := &receiver{answer: unreachable(10 * time.Minute)}
	c := postingCity(t, VirtualCity(t).Store, r)
	addWebhook(c)
	for range 3 {
		c.Open("")
	}
	wait(c, time.Minute)
	c = postingCity(t, c.Store, r) // another process knows of the pause
	c.OpenNow()
	if wait(c, 8*time.Minute); r.attempts != 1 || listed(c).Parked != 4 {
		t.Fatalf("%d attempts, and %+v", r.attempts, listed(c))
	}
	r.answer = unreachable(24 * time.Hour)
	if wait(c, time.Hour); r.attempts != 2 || !isAlertDue(c, "delivery") {
		t.Fatalf("%d attempts, or no alert", r.attempts)
	}
	r.answer = nil
	wait(c, time.Minute) // the wait is cut to an hour
	if r.take(t, "opened opened opened opened"); isAlertDue(c, "delivery") {
		t.Error("the alert stays")
	}
}

func TestGoneStopsWebhookWithAlertUntilItIsRetriedOrChanged(t *testing.T) {
	for name, resume := range map[string]func(webhook.Client, string) error{
		"retry": func(hooks webhook.Client, id string) error { return hooks.Retry(t.Context(), id) },
		"change": func(hooks webhook.Client, id string) error {
			return ErrOf(hooks.Change(t.Context(), id, webhook.Change{URL: "https://new.example/"}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := &receiver{answer: func(post) error { return &errs.UnreachableError{Err: errors.New("gone"), IsGone: true} }}
			c := postingCity(t, VirtualCity(t).Store, r)
			hook := addWebhook(c)
			c.Open("")
			if wait(c, time.Second); !listed(c).IsStopped || !isAlertDue(c, "delivery") {
				t.Fatalf("the webhook is %+v, want it stopped with an alert at once", listed(c))
			}
			if next := listed(c).Failure.NextTry; !next.IsZero() {
				t.Errorf("the next try is at %v, want none", next)
			}

			c = postingCity(t, c.Store, r) // another process knows that it has stopped
			c.OpenNow()
			if wait(c, 6*time.Hour); r.attempts != 1 || !isAlertDue(c, "delivery") {
				t.Fatalf("%d attempts, want 1 and an alert", r.attempts)
			}

			r.answer = nil
			Must(t, resume(webhook.For(c.Client), hook.ID))
			wait(c, time.Second)
			if r.take(t, "opened opened"); listed(c).IsStopped || isAlertDue(c, "delivery") {
				t.Errorf("the webhook is %+v, want it running without an alert", listed(c))
			}
		})
	}
}

func TestReplacedSecretSignsFor24Hours(t *testing.T) {
	r := new(receiver)
	c := postingCity(t, VirtualCity(t).Store, r)
	first := addWebhook(c)
	replace := func() string {
		changed, err := webhook.For(c.Client).Change(t.Context(), first.ID, webhook.Change{NewSecret: true})
		Must(t, err)
		return changed.Secret
	}
	wantAfter := func(d time.Duration, want ...string) {
		t.Helper()
		wait(c, d)
		c.OpenNow()
		wait(c, time.Second)
		if got := r.accepted[len(r.accepted)-1].secrets; !slices.Equal(got, want) {
			t.Errorf("signed with %q, want %q", got, want)
		}
	}

	second := replace()
	wantAfter(23*time.Hour, second, first.Secret)
	third := replace() // the receiver may still have only the first
	wantAfter(59*time.Minute, third, first.Secret, second)
	wantAfter(time.Minute, third, second)
	wantAfter(23*time.Hour, third)
}

func TestOneEventThatBreaksAReceiverHoldsUpNoOther(t *testing.T) {
	r := new(receiver)
	c := postingCity(t, VirtualCity(t).Store, r)
	addWebhook(c)
	poison := c.Open("").Case
	r.answer = func(p post) error {
		if p.Data.Case == poison {
			return unreachable(0)(p)
		}
		return nil
	}
	c.Open("")
	wait(c, 6*time.Second)
	r.take(t, "opened")
}

func TestEventRejectedByReceiverIsKeptForRetryAndDoesNotBlockLaterEvents(t *testing.T) {
	r := &receiver{answer: func(p post) error {
		if p.Type == "case.opened" {
			return &errs.RejectedError{Err: errors.New("unknown type")}
		}
		return nil
	}}
	c := postingCity(t, VirtualCity(t).Store, r)
	hook, id := addWebhook(c), c.Open("").Case
	c.Act(id, "pass", "an")
	wait(c, 2*time.Hour)
	r.take(t, "moved")
	if w := listed(c); r.attempts != 2 || w.Rejected != 1 || w.Parked != 0 || c.CaseOf("ward", id).EventRejected == nil || !isAlertDue(c, "dead_letter") {
		t.Errorf("%d attempts, and %+v", r.attempts, w)
	}
	r.answer = nil
	Must(t, webhook.For(c.Client).Retry(t.Context(), hook.ID))
	wait(c, time.Second)
	if r.take(t, "opened moved"); listed(c).Rejected != 0 || c.CaseOf("ward", id).EventRejected != nil {
		t.Errorf("the dead letter is left: %+v", listed(c))
	}
}

func TestEditedWebhookKeepsPendingEventsAndRemovalReturnsNumberDropped(t *testing.T) {
	ctx, r := t.Context(), &receiver{answer: unreachable(time.Hour)}
	c := postingCity(t, VirtualCity(t).Store, r)
	hook, id := addWebhook(c), c.Open("").Case
	c.Act(id, "pass", "an")
	wait(c, time.Second)
	changed, err := webhook.For(c.Client).Change(ctx, hook.ID, webhook.Change{URL: "https://new.example/", NewSecret: true})
	Must(t, err)
	r.answer = nil
	wait(c, time.Second)
	if p := r.take(t, "opened moved")[0]; p.url != "https://new.example/" || p.secrets[0] != changed.Secret || changed.Secret == hook.Secret {
		t.Errorf("posted %+v", p)
	}

	r.answer = unreachable(time.Hour)
	c.Act(id, "sign", "chi")
	wait(c, time.Second)
	c.Act(id, "give", "an")
	c.OpenNow()
	if dropped, err := webhook.For(c.Client).Remove(ctx, hook.ID); err != nil || dropped != 3 {
		t.Errorf("%d events are dropped: %v", dropped, err)
	}
	if items, err := c.Store.Items(ctx, "", ""); err != nil || strings.Contains(ItemsText(items), "webhook:") {
		t.Errorf("left: %s, %v", ItemsText(items), err)
	}
	c.CheckAudit()
}

func TestAWebhookIsSuspendedWhenItsAuthorLeaves(t *testing.T) {
	ctx, r := t.Context(), new(receiver)
	c := postingCity(t, VirtualCity(t).Store, r)
	file := strings.NewReplacer(
		"an: [desk]", "an: [desk, administrator], ich: [administrator]",
		"  boss: [office]", "  boss: [office]\n  administrator: [desk]",
	).Replace(Ward)
	c.Load(file)
	hook, err := webhook.For(c.AsOfficer("ward", "ich")).Add(ctx, webhook.Endpoint{URL: hookURL})
	Must(t, err)
	c.Open("")
	wait(c, time.Second)
	r.take(t, "opened")

	c.Load(Replaced(file, ", ich: [administrator]", ""))
	c.OpenNow()
	wait(c, time.Minute)
	c.Load(file) // somebody else may have been given that id
	if wait(c, time.Hour); r.attempts != 1 || !listed(c).IsSuspended || !isAlertDue(c, "delivery") {
		t.Errorf("%d attempts, and %+v", r.attempts, listed(c))
	}
	if err := webhook.For(c.Client).Retry(ctx, hook.ID); !errors.Is(err, errs.ErrConflict) {
		t.Errorf("a retry of the suspended webhook returns %v", err)
	}
	Must(t, ErrOf(webhook.For(c.AsOfficer("ward", "an")).Change(ctx, hook.ID, webhook.Change{})))
	wait(c, time.Second)
	r.take(t, "opened")

	merged := Replaced(file, "district: ward", "district: city-ward\ncontinues: ward")
	if c.Load(merged); listed(c).IsSuspended {
		t.Error("a merger has suspended the webhook of an administrator who stays")
	}
	if c.Load(Replaced(merged, "an: [desk, administrator]", "an: [desk]")); !listed(c).IsSuspended {
		t.Error("the webhook of a former administrator goes on")
	}
}

func TestAfterBackupRestoreReceiverGetsNewEpochPostBeforeAnyCasePost(t *testing.T) {
	r := new(receiver)
	c := postingCity(t, VirtualCity(t).Store, r)
	addWebhook(c)
	id := c.Open("").Case
	wait(c, time.Second)
	copied := c.MustBackUp(backup.Options{}).Store
	c.Act(id, "pass", "an")
	wait(c, time.Second)
	lost := r.take(t, "opened moved")[1].Data

	c = postingCity(t, copied, r)
	c.Act(id, "withdraw", "an")
	wait(c, time.Minute)
	r.take(t, "")
	c.Approve(listed(c).ID)
	failure := errors.New("a bug of the receiver")
	r.answer = func(p post) error {
		if p.Type == "district.epoch" {
			return failure
		}
		return nil
	}
	wait(c, time.Minute)
	r.take(t, "")
	failure = &errs.RejectedError{Err: errors.New("unknown type")}
	wait(c, 2*time.Hour)
	r.take(t, "")
	alerts, err := admin.Alerts(t.Context(), c.Engine)
	Must(t, err)
	isExplained := slices.ContainsFunc(alerts, func(a adminview.Alert) bool { return a.IsDue() && strings.Contains(a.Remedy.EN, "district.epoch") })
	if w := listed(c); !isExplained || w.Rejected != 0 || w.Failure == nil || !strings.Contains(w.Failure.Error, "district.epoch") {
		t.Errorf("the webhook is %+v, and the alerts are %+v", w, alerts)
	}
	r.answer = nil
	Must(t, webhook.For(c.Client).Retry(t.Context(), listed(c).ID))
	wait(c, time.Minute)
	posts := r.take(t, "district.epoch moved")
	epoch, next := posts[0].Data, posts[1].Data
	if epoch.Position != 1 || epoch.Epoch == "" || next.Epoch != epoch.Epoch ||
		lost.Epoch != "" || next.Entry.Seq != lost.Entry.Seq {
		t.Errorf("the epoch is %+v, and then comes %+v", epoch, next)
	}

	// A restore is posted only once, even if another process takes over, and not to a webhook that is added later. It
	// is posted even if no entry follows it.
	addWebhook(c)
	c = postingCity(t, copied, r)
	wait(c, time.Minute)
	r.take(t, "")
	c = postingCity(t, c.MustBackUp(backup.Options{}).Store, r)
	hooks, err := webhook.For(c.Client).List(t.Context())
	Must(t, err)
	c.Approve(hooks.Webhooks[0].ID, hooks.Webhooks[1].ID)
	wait(c, time.Second)
	r.take(t, "district.epoch district.epoch")
}

// The webhook was removed after the backup. Its events are kept, in case an administrator does want it.
func TestRestoredWebhookIsSuspendedUnlessTheApprovalNamesIt(t *testing.T) {
	r := new(receiver)
	c := postingCity(t, VirtualCity(t).Store, r)
	addWebhook(c)
	wait(c, time.Second)
	c = postingCity(t, c.MustBackUp(backup.Options{}).Store, r)
	c.Approve()
	c.Open("")
	wait(c, time.Hour)
	if r.take(t, ""); !listed(c).IsSuspended {
		t.Errorf("the webhook is %+v, want it suspended", listed(c))
	}

	Must(t, ErrOf(webhook.For(c.Client).Change(t.Context(), listed(c).ID, webhook.Change{})))
	wait(c, time.Hour)
	r.take(t, "district.epoch opened")
}

// webhookKeeper is a store in which no webhook can be changed or deleted.
type webhookKeeper struct{ store.Store }

func (s webhookKeeper) PutItems(ctx context.Context, district string, items []store.Item) error {
	if len(items) > 0 && items[0].Kind == "webhook" {
		return store.ErrUnavailable
	}
	return s.Store.PutItems(ctx, district, items)
}

func TestWebhookStaysSuspendedIfEditingOrRemovingItFails(t *testing.T) {
	ctx, r := t.Context(), new(receiver)
	c := postingCity(t, VirtualCity(t).Store, r)
	file := strings.NewReplacer(
		"an: [desk]", "an: [desk, administrator], ich: [administrator]",
		"  boss: [office]", "  boss: [office]\n  administrator: [desk]",
	).Replace(Ward)
	c.Load(file)
	hook, err := webhook.For(c.AsOfficer("ward", "ich")).Add(ctx, webhook.Endpoint{URL: hookURL})
	Must(t, err)
	c.Load(Replaced(file, ", ich: [administrator]", ""))
	c.Open("")

	c = postingCity(t, webhookKeeper{c.Store}, r)
	an := webhook.For(c.AsOfficer("ward", "an"))
	for _, try := range []func() error{
		func() error { return ErrOf(an.Change(ctx, hook.ID, webhook.Change{URL: "https://new.example/hook"})) },
		func() error { return ErrOf(an.Remove(ctx, hook.ID)) },
	} {
		err := try()
		if wait(c, time.Hour); !errors.Is(err, errs.ErrUnavailable) || r.attempts > 0 || !listed(c).IsSuspended {
			t.Fatalf("%d attempts after %v, and %+v", r.attempts, err, listed(c))
		}
	}
}

func TestStalledCaseIsPostedToWebhook(t *testing.T) {
	r := new(receiver)
	c := postingCity(t, VirtualCity(t).Store, r)
	addWebhook(c)
	c.MustDo(c.Open("").Case, engine.Remind, "an", Monday)
	wait(c, 3*24*time.Hour)
	Must(t, c.RunOnce(t.Context()))

	if got := r.take(t, "opened reminded expired flagged")[3].Data.Findings; len(got) != 1 || got[0].Indicator != "idle" {
		t.Errorf("the flag carries %+v, want idle", got)
	}
}
