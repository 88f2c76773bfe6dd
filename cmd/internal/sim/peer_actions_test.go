package sim

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/notification/webhook"
	"github.com/motcua/motcua/engine/view"
)

// drawMode returns a function that draws one of some modes.
func drawMode(modes ...mode) func(*world, dice, step) (step, bool) {
	return func(_ *world, d dice, s step) (step, bool) { return s.with("is", pick(d, modes...)), true }
}

func (w *world) setMailServer(s step) { w.mail.setMode(mode(s.get("is"))) }

func (w *world) setReceiver(s step) {
	w.receiver.update(func() { w.receiver.mode = mode(s.get("is")) })
}

// setWorker changes the behaviour of the worker that runs in the server's process. The first such step registers the
// worker.
func (w *world) setWorker(s step) {
	if w.worker == "" {
		w.check(w.engine.Work(w.ctx, "lookup", w.lookUpPlot))
	}
	w.worker = mode(s.get("is"))
}

// lookUpPlot is the worker for the task "lookup". It fails unless its mode is up.
func (w *world) lookUpPlot(_ context.Context, c view.CaseDetail) (engine.Command, error) {
	if w.worker != up {
		return engine.Command{}, errors.New("the land register does not answer")
	}
	return engine.Command{Event: "found", Input: map[string]any{"extract": extractOf(&c)}}, nil
}

func drawLease(w *world, d dice, s step) (step, bool) {
	waiting := w.labelsOf(func(c *view.CaseDetail) bool { return c.Task != "" })
	return s.with("then", pick(d, "vanish", "error", "unreachable", "rejected")), len(waiting) > 0
}

// leaseTask has a program lease the waiting tasks over HTTP. It extends each lease, and then reports a failure of the
// kind in the argument "then", or vanishes.
func (w *world) leaseTask(s step) {
	lease := func() []view.TaskLease {
		got := w.call(program, http.MethodPost, "/tasks/lookup/lease", map[string]any{"limit": 100, "seconds": 60})
		if !got.ok() {
			return nil
		}
		return decode[view.TaskLeases](w, got).Leases
	}

	leases := lease()
	for _, again := range lease() {
		if slices.ContainsFunc(leases, func(l view.TaskLease) bool { return l.Case.ID == again.Case.ID }) {
			w.fail("the task of %s has two leases", again.Case.Number)
		}
	}
	for _, l := range leases {
		if l.Case.Task != "lookup" || l.Case.Suspended || l.Attempt > 3 {
			w.fail("%s is leased for attempt %d in the state %s", l.Case.Number, l.Attempt, l.Case.State)
		}
		path := "/tasks/lookup/leases/" + l.ID
		w.call(program, http.MethodPost, path+"/extend", map[string]any{"seconds": 120})
		if kind := s.get("then"); kind != "vanish" {
			w.call(program, http.MethodPost, path+"/fail", map[string]any{"error": "no answer", "kind": kind})
		}
	}
}

// currentWebhook returns the webhook of ward A, or nil. A run has at most one at a time.
func (w *world) currentWebhook() *webhook.Webhook {
	doc, err := webhook.For(w.engine.Operator().InDistrict(wardA)).List(w.ctx)
	if w.check(err); len(doc.Webhooks) == 0 {
		return nil
	}
	return &doc.Webhooks[0]
}

func drawWebhook(w *world, d dice, s step) (step, bool) {
	if w.currentWebhook() == nil {
		return s.with("do", "add").with("by", pick(d, "ich", "oanh")), true
	}
	return s.with("do", pick(d, "move", "move", "retry", "remove")), d.oneIn(3)
}

// manageWebhook adds, retries or removes the webhook, or follows the receiver to a new address.
func (w *world) manageWebhook(s step) {
	switch hook, do := w.currentWebhook(), s.get("do"); {
	case hook == nil && do == "add":
		w.setWebhook(s, "/webhooks", map[string]any{})
	case hook == nil:
	case do == "move":
		w.receiver.update(func() { w.receiver.transitions++ })
		w.setWebhook(s, "/webhooks/"+hook.ID+"/change", map[string]any{"new_secret": true})
	case do == "retry":
		w.change(s, http.MethodPost, "/webhooks/"+hook.ID+"/retry?district="+wardA, nil)
	case do == "remove":
		w.change(s, http.MethodDelete, "/webhooks/"+hook.ID+"?district="+wardA, nil)
	}
}

// setWebhook adds or changes a webhook so that it has the receiver's address, and gives the receiver the secret.
func (w *world) setWebhook(s step, path string, body map[string]any) {
	body["url"], body["district"] = w.receiver.address(), wardA
	if wr := w.change(s, http.MethodPost, path, body); wr.isAccepted {
		w.receiver.update(func() {
			w.receiver.secrets = append(w.receiver.secrets, decode[webhook.Webhook](w, wr.response).Secret)
		})
	}
}

// recoverPeers ends all failures. The operator approves the database if it waits for that, and an administrator
// sees to it that the webhook has an author and the right address, and sends what was rejected.
func (w *world) recoverPeers(s step) {
	w.mail.setMode(up)
	w.receiver.update(func() { w.receiver.mode = up })
	if w.worker != "" {
		w.worker = up
	}
	w.approve("approve")
	if hook := w.currentWebhook(); hook != nil && (hook.IsSuspended || hook.URL != w.receiver.address()) {
		w.setWebhook(s, "/webhooks/"+hook.ID+"/change", map[string]any{"new_secret": true})
	}
	w.manageWebhook(s.with("do", "retry"))
}

// takeCheckpoints makes the witness fetch a checkpoint of each district. A checkpoint may contradict the previous one
// only after a restore.
func (w *world) takeCheckpoints(step) {
	for _, district := range decode[audit.CheckpointedLogs](w, w.call(anonymous, http.MethodGet, "/checkpoints", nil)).Districts {
		last, err := w.witness.Last(district)
		w.check(err)
		address := fmt.Sprintf("/districts/%s/checkpoint?since=%d&config_log_since=%d", district, last.Log.N, last.ConfigLog.N)
		sent := decode[audit.Checkpoint](w, w.call(anonymous, http.MethodGet, address, nil))
		taken, err := checkpoint.Parse(sent.Signed)
		w.check(err)
		kept, err := w.witness.Keep(checkpoint.Kept{Signed: taken, Received: w.now}, &checkpoint.Consistency{Log: sent.Proof, ConfigLog: sent.ConfigLogProof})
		if w.check(err); kept.Status == checkpoint.StatusContradicts && taken.Epoch == last.Epoch {
			w.fail("the seal of %s contradicts the last one: %s", district, kept.Message.EN)
		}
	}
}
