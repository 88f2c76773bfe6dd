package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// drawPaper chooses a permit that awaits its result and has a due date.
func drawPaper(w *world, d dice, s step) (step, bool) {
	label := pick(d, w.labelsOf(func(c *view.CaseDetail) bool {
		return c.Procedure == "permit" && c.Resolved == nil && c.Result.Running && c.Result.Due != nil
	})...)
	s = s.with("case", label).with("later", pick(d, "", "", "48h", "96h", "168h"))
	return s.with("given", d.maybe(2, "yes")).with("unconfirmed", d.maybe(4, "yes")), label != ""
}

// finishOnPaper enters the result of a permit on the morning after its due date, or the duration "later" after that,
// and with given=yes also its hand-over. The desk then says that the result was ready an hour before the due date,
// which is refused if the entry came too late. A head confirms, unless unconfirmed=yes.
func (w *world) finishOnPaper(s step) {
	label := s.get("case")
	due := deref(deref(w.cases[label]).Result.Due)
	if due.IsZero() {
		return
	}
	w.pass(max(0, due.Add(15*time.Hour+s.duration("later")).Sub(w.now)))
	w.catchUp()

	events := []string{"submit", "sign"}
	if s.has("given") {
		events = append(events, "give")
	}
	w.makeTransitions(label, events...)

	request := step("correct").with("case", label).with("by", "binh").with("event", engine.ReadyEarlier)
	if w.do(request.with(engine.KeyStated, w.now.Sub(due)+time.Hour)) && !s.has("unconfirmed") {
		w.confirm(label)
	}
}

// A permit of version 1 that is opened at once is due on Monday 23 November.
func TestResultThatWasReadyOnPaperViolatesNoInvariant(t *testing.T) {
	testenv.NeedFull(t)
	const opened = "open case=1 procedure=permit by=an floors=1\n"
	for _, c := range []struct {
		name, script string
		version      int
		entered      time.Month
	}{
		{"alone", opened + "paper case=1", 1, time.November},
		// The 24th is a holiday, so the third working day after the due date is Friday the 27th.
		{"on the last day", opened + "paper case=1 later=72h", 1, time.November},
		{"with a reopening", opened + `paper case=1 given=yes
correct case=1 by=binh event=correction.reopen
correct case=1 by=an event=correction.confirm`, 1, time.November},
		{"after a migration", opened + `adopt procedure=permit version=3
migrate procedure=permit from=1 to=3
paper case=1`, 3, time.November},
		{"before a migration", opened + `paper case=1
adopt procedure=permit version=3
migrate procedure=permit from=1 to=3`, 3, time.November},
		// Both times are confirmed at once, and the receipt moves the case back to version 1.
		{"with a receipt under another version", `wait for=3h
adopt procedure=permit version=2
wait for=3h
` + opened + `correct case=1 by=binh event=correction.received_earlier stated=5h
paper case=1`, 1, time.November},
		// The permit is opened on Friday 20 November, and is due on the 30th, because the 24th is a holiday.
		{"at a month's end", "wait for=96h\n" + opened + "paper case=1 given=yes", 1, time.December},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, checkedInvariants())
			defer w.close()
			w.replay(parseScript(c.script))
			for _, v := range w.violations {
				t.Errorf("%s, after step %d: %s", v.invariant, v.step+1, v.message)
			}

			permit := w.cases["1"]
			i := slices.IndexFunc(permit.History, func(e view.Entry) bool { return deref(e.Correction).Ready != nil })
			if i < 0 || permit.History[i].At.In(begin.Location()).Month() != c.entered {
				t.Fatalf("the time of the result was not corrected in %s", c.entered)
			}
			if permit.Version != c.version {
				t.Errorf("the case has version %d, want %d", permit.Version, c.version)
			}
			overview, err := report.For(w.engine.Operator().InDistrict(wardA)).Overview(w.ctx, report.OverviewQuery{Period: "2026-11"})
			w.check(err)
			if sum := overview.Total(); sum.OnTime != 1 || sum.ReadyEarlier != 1 || sum.Missed != 0 {
				t.Errorf("November has the counts %+v, want one case on time that was ready on paper", sum.Counts)
			}
		})
	}
}
