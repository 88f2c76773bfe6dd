package sim

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/view"
)

// Only the procedure "copy" can be declined at the opening or reissued, and no seed draws it.
func TestBadDayAtTheCounterViolatesNoInvariant(t *testing.T) {
	testenv.NeedFull(t)
	const (
		opened   = "open case=1 procedure=copy by=binh phone=good files=yes"
		accepted = opened + "\ntransition case=1 by=binh event=accept\n"
		issued   = "transition case=1 by=chi event=sign\ntransition case=1 by=binh event=give\n"
		reissued = "wait for=26h\ncorrect case=1 by=binh event=correction.reissue\ncorrect case=1 by=an event=correction.confirm\n"
	)
	for _, c := range []struct {
		name, script, state string
		kind                journal.Kind
	}{
		{"declined", opened + " via=page decline=yes\nrepeat case=1 command=1", "refused", journal.Moved},
		{"supplied in two visits", opened + `
transition case=1 by=binh event=request lacks=form,plan
route case=1 by=binh event=note brings=form files=yes
wait for=20h
supply case=1`, "arrived", journal.Noted},
		{"taken back after a part", accepted + `transition case=1 by=chi event=request lacks=form,plan
route case=1 by=binh event=note brings=plan files=yes
wait for=20h
transition case=1 by=chi event=take_back`, "sign", journal.TakenBack},
		{"reissued", accepted + issued + reissued + issued, "done", journal.Reopened},
		{"late, and reissued twice", accepted + "wait for=240h\n" + issued + reissued + issued + reissued, "sign", journal.Reopened},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, checkedInvariants())
			defer w.close()
			w.replay(parseScript(c.script))
			for _, v := range w.violations {
				t.Errorf("%s, after step %d: %s", v.invariant, v.step+1, v.message)
			}

			got := deref(w.cases["1"])
			if got.State != c.state || !slices.ContainsFunc(got.History, func(e view.Entry) bool { return e.Kind == c.kind }) {
				t.Errorf("the case is in the state %q, want %q and an entry of the kind %s", got.State, c.state, c.kind)
			}
		})
	}
}
