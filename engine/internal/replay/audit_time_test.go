package replay_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/view/auditview"
)

// Something happens at noon. The operator then sets the clock back, and acts. Clocks may differ by five minutes.
func TestAuditDetectsBackdatingByMoreThanFiveMinutes(t *testing.T) {
	noon := march(2, 12)
	pass := func(at time.Time) step { return transition(at, "old", "pass", "binh") }
	closeOffice := func(at time.Time) step { return load(at, "an", closedOn("2026-03-10")) }

	for _, c := range []struct {
		name   string
		atNoon step
		act    func(at time.Time) step
		check  auditview.Check
	}{
		{"a command after another", open(noon, "new"), pass, auditview.CheckOrder},
		{"a command after a checkpoint", witness(noon), pass, auditview.CheckCheckpointTime},
		{"a command after a restore", recordRestore(noon, "an"), pass, auditview.CheckRestore},
		{"a day off after a checkpoint", witness(noon), closeOffice, auditview.CheckCheckpointTime},
	} {
		t.Run(c.name, func(t *testing.T) {
			for setBack, want := range map[time.Duration]auditview.Check{5 * time.Minute: "", 6 * time.Minute: c.check} {
				w := newWard(t, inMemory())
				w.play(load(march(2, 8), "an", wardFile), open(monday, "old"), c.atNoon)
				w.start(w.store)
				w.play(c.act(noon.Add(-setBack)))
				expect(t, auditOf(t, w.store, w.checkpoints), want)
			}
		})
	}
}

func TestBackdatedCommandOnAVirtualClockIsListedButIsNoDiscrepancy(t *testing.T) {
	w := newWard(t, memory.New(memory.Config{Virtual: true}))
	w.play(load(monday, "an", wardFile))
	for _, name := range []string{"first", "second"} {
		cmd := engine.Command{At: monday, Input: map[string]any{"name": name}}
		w.play(openAs(monday, "ward", name, engine.Opening{Procedure: "permit", Command: cmd}))
	}
	w.play(
		command(monday, "first", "an", auth.SignedIn, engine.Command{Event: "pass", At: march(2, 11)}),
		command(monday, "second", "an", auth.SignedIn, engine.Command{Event: "pass", At: march(2, 10)}),
	)
	expect(t, auditOf(t, w.store, nil), "", "are dated before the entry that precedes them")
}

// The district's log has 11 entries, and the witness's three checkpoints cover 5, 6 and all 11 of them.
func TestRestoreIsListedWithWhatTheCheckpointsShowOfItsLoss(t *testing.T) {
	for _, c := range []struct {
		name            string
		lost            []string // the steps of the week that the backup lacks
		gone, unchecked int64
	}{
		{name: "nothing is lost"},
		{name: "6 survive, which the second checkpoint covers", lost: []string{"sign late", "fire timers"}, gone: 5},
		{name: "9 survive, and it covers only 6 of them", lost: []string{"fire timers"}, gone: 2, unchecked: 3},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := &scene{ward: newWard(t, inMemory())}
			s.play(week()...)
			s.rewrite(without(week(), c.lost...))
			s.play(recordRestore(thursday.Add(time.Hour), "chi"))

			v := auditOf(t, s.store, s.checkpoints)
			if v.OK != (c.gone == 0) {
				t.Errorf("before any loss is accepted, OK = %t", v.OK)
			}
			cover := expect(t, acceptingAll(v), "", "by “chi”", "restored the database").Checkpoints
			if cover.Gone != c.gone || cover.Unchecked != c.unchecked {
				t.Errorf("%d entries are gone and %d unchecked, want %d and %d",
					cover.Gone, cover.Unchecked, c.gone, c.unchecked)
			}
		})
	}
}
