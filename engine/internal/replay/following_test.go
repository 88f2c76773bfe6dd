package replay_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
)

// A child case records a suspension that cites entry 2 of its parent, but the parent's journal has only the opening.
func TestAuditDetectsSuspensionNoticeThatParentCaseNeverSent(t *testing.T) {
	asking := strings.NewReplacer(
		"Kiểm tra | Check\n", "Kiểm tra | Check\n    waits_for: child\n    opens: {planning: {at: boss, within: 1 working day}}\n",
		"Pass, to: sign", "Pass, after: all children, to: sign",
	).Replace(permit)
	forge := step{"forge", monday.Add(2 * time.Hour), func(w *ward) error {
		parent, err := w.engine.Operator().Case(w.Context(), id("house"))
		must(w, err)
		cmd := &decider.Command{
			Event: journal.EventParentSuspended, Actor: journal.Parent, Sender: decider.Sender{Case: parent.ID, Seq: 2}, SentAt: w.now,
		}
		request := txn.Target{Key: record.CaseKey("ward", parent.Children[0].ID), At: w.now}
		_, err = apicall.Unwrap(w.engine).Node.Cases.Execute(w.Context(), request, cmd, nil)
		return err
	}}

	for name, x := range map[string]struct {
		steps    []step
		isCaught bool
	}{
		"the parent has no such entry": {[]step{forge}, true},
		"the parent writes it later": {[]step{
			forge,
			command(monday.Add(3*time.Hour), "house", "binh", auth.SignedIn, engine.Command{Event: journal.EventClaim}),
		}, true},
		"a restore came before":         {[]step{recordRestore(monday.Add(time.Hour), "an"), forge}, true},
		"a restore may have lost it":    {[]step{forge, recordRestore(monday.Add(3*time.Hour), "an")}, false},
		"a restore has kept later work": {[]step{forge, open(monday.Add(3*time.Hour), "shed"), recordRestore(monday.Add(4*time.Hour), "an")}, true},
	} {
		t.Run(name, func(t *testing.T) {
			s := inMemory()
			w := newWard(t, s)
			w.configure = func(c *engine.Config) { c.Procedures = func(string) ([]byte, error) { return []byte(asking), nil } }
			w.start(s)
			w.play(load(monday.Add(-time.Hour), "", wardFile), open(monday, "house"), fireTimers(monday))
			w.play(x.steps...)

			v := auditOf(t, s, nil)
			if v.OK == x.isCaught || (!v.OK && !strings.Contains(v.FirstDiscrepancy.English, "the parent case made no such change")) {
				t.Errorf("the audit:\n%s", render.Text(v, "en"))
			}
		})
	}
}
