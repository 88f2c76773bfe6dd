package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/view"
)

// mistake records a deliberate mistake that a step made and then corrected with the means that the product offers.
type mistake struct {
	index int
	// label names the case. after are all cases at the end of the step.
	label string
	after map[string]*view.CaseDetail
	// obstacle says why it could not be corrected, or is "".
	obstacle string
}

// maxMistakes is how many mistakes a run makes. Each costs a paired run.
const maxMistakes = 2

// do sends a command as part of a longer step, does the work that follows from it, and reports whether it was accepted.
func (w *world) do(s step) bool {
	wr := w.prepareCommand(s)
	if wr == nil {
		return false
	}
	w.deliver(wr)
	w.catchUp()
	return wr.isAccepted
}

// catchUp does the background work without letting time pass.
func (w *world) catchUp() {
	w.pass(0)
	w.observe()
}

// confirm has a head confirm the correction that waits in a case, if there is one. It reports false if one still waits.
func (w *world) confirm(label string) bool {
	c := w.cases[label]
	if c == nil || c.Pending == nil {
		return true
	}
	for _, head := range w.readCase(c.ID).Pending.Confirmers {
		if w.do(step("correct").with("case", label).with("by", nameOf(w.answersFor(c.District).District, head.ID)).with("event", engine.Confirm)) {
			return true
		}
	}
	return false
}

// lacksHead reports whether no head is available to confirm a correction, in the given unit or any unit above it. A
// head who requested the case as an opinion does not count. Such a correction is refused until the district names a
// head.
func (w *world) lacksHead(label, unit string) bool {
	units := w.answersFor(w.cases[label].District).Units
	i := slices.IndexFunc(units, func(u view.Unit) bool { return u.ID == unit })
	if i < 0 || (units[i].Head != nil && !w.hasAskedFor(label, *units[i].Head)) {
		return false
	}
	return units[i].Parent == nil || w.lacksHead(label, *units[i].Parent)
}

// hasAskedFor reports whether an officer has asked for a case as an opinion.
func (w *world) hasAskedFor(label, officer string) bool {
	if w.cases[label].Parent == nil {
		return false
	}

	for e, err := range audit.For(w.engine.Operator()).Journal(w.ctx, w.cases[label].ID, 0) {
		w.check(err)
		if e.Opening != nil {
			return slices.Contains(e.Opening.Askers, officer)
		}
	}
	return false
}

// caseTree returns the labels of a case, its parent and its siblings or children.
func (w *world) caseTree(label string) []string {
	root, _, _ := strings.Cut(label, ".")
	return filter(sortedKeys(w.cases), func(other string) bool { return other == root || strings.HasPrefix(other, root+".") })
}

func drawMisstep(w *world, d dice, s step) (step, bool) {
	s, ok := w.drawOption(d, s, pick(d, sortedKeys(w.cases)...), func(o *view.Option) bool {
		return o.Possible && isTransition(o.Event) && o.Event != engine.TakeBack
	})
	return s.with("for", pick(d, "1m", "5m", "2h")), ok && len(w.mistakes) < maxMistakes
}

// misstep makes a wrong transition, and corrects it after a while. Its author takes it back or, if it ended the case,
// has the case reopened. Some transitions cannot be undone by design, such as those that issue a slip. They remain.
func (w *world) misstep(s step) {
	label := s.get("case")
	unit := deref(deref(w.cases[label]).Assignee).Unit
	isDisputed := slices.ContainsFunc(w.caseTree(label), func(relative string) bool { return w.cases[relative].Pending != nil })
	if w.flawless == w.index || isDisputed || deref(w.cases[label]).Outcome != "" || !w.do(s) {
		w.pass(s.duration("for"))
		return
	}
	hasEnded := w.cases[label].Outcome != ""
	w.pass(s.duration("for"))
	w.catchUp()
	m, undo := mistake{index: w.index, label: label}, step("correct").with("case", label).with("by", s.get("by"))
	switch {
	case w.do(undo.with("event", engine.TakeBack)):
	case s.get("event") == "request" && w.cases[label].State == "lacking" && len(w.cases[label].Children) == 0:
		m.obstacle = "the request for documents cannot be taken back"
	case !hasEnded, len(w.cases[label].Followers) > 0, w.lacksHead(label, unit):
		return
	case !slices.ContainsFunc(append([]string{s.get("by")}, staffOf(w.answersFor(w.cases[label].District), "")...), func(by string) bool {
		return w.do(step("correct").with("case", label).with("by", by).with("event", engine.Reopen))
	}):
		m.obstacle = "nobody can reopen the case"
	case !w.confirm(label) || slices.ContainsFunc(w.caseTree(label), func(relative string) bool { return !w.confirm(relative) }):
		return // the heads have left
	}
	m.after = w.cases
	w.mistakes = append(w.mistakes, m)
}

func drawMisentry(w *world, d dice, s step) (step, bool) {
	label, ok := w.nextLabel()
	s = s.with("case", label).with("key", d.maybe(2, fmt.Sprint("HS-", label))).with("phone", d.maybe(2, "good"))
	return s.with("remedy", pick(d, "replace", "void")).with("for", pick(d, "5m", "2h", "20h")), ok && len(w.mistakes) < maxMistakes
}

// misentry opens a permit with a wrong value, and notices it after a while. The desk replaces the value, or voids the
// case and enters the application again with the time of its receipt.
func (w *world) misentry(s step) {
	label, opening := s.get("case"), s.with("procedure", "permit").with("by", "binh")
	enter := func(s step) bool {
		wr := w.prepareOpening(s)
		if wr != nil {
			w.deliver(wr)
			w.catchUp()
		}
		return wr != nil && wr.isAccepted
	}
	isEntered := w.cases[label] == nil && enter(opening.with("floors", map[bool]int{true: 1, false: 3}[w.flawless == w.index]))
	w.pass(s.duration("for"))
	w.catchUp()
	if !isEntered || w.flawless == w.index {
		return
	}
	m, correction := mistake{index: w.index, label: label}, step("correct").with("case", label).with("by", "binh")
	if s.get("remedy") == "replace" {
		correction = correction.with("event", engine.Correct).with("floors", 1)
	} else {
		correction = correction.with("event", engine.Void)
	}
	switch {
	case !w.do(correction):
		if w.lacksHead(label, deref(w.cases[label].Assignee).Unit) {
			return
		}
		m.obstacle = "the correction is refused"
	case !w.confirm(label):
		return // the heads have left
	case s.get("remedy") == "void":
		w.labels[w.cases[label].ID] = label + "-void"
		w.catchUp()
		if !enter(opening.with("floors", 1).with("follows", label+"-void").with("received", s.get("for"))) {
			m.obstacle = "the application cannot be entered again"
		} else if !w.confirm(label) {
			return
		}
	}
	m.after = w.cases
	w.mistakes = append(w.mistakes, m)
}

func drawDouble(w *world, d dice, s step) (step, bool) {
	label, ok := w.nextLabel()
	original := pick(d, w.labelsOf(func(c *view.CaseDetail) bool { return c.Procedure == "permit" && c.Resolved == nil })...)
	return s.with("case", label).with("of", original).with("for", pick(d, "5m", "2h", "20h")), ok && original != ""
}

// enterTwice enters the application of a permit again, and hands its result over. After a while, the desk asks to void
// the second case as a duplicate, and a head confirms.
func (w *world) enterTwice(s step) {
	label := s.get("case")
	if w.cases[label] != nil || w.cases[s.get("of")] == nil {
		return
	}
	w.open(s.with("procedure", "permit").with("by", "binh"))
	w.catchUp()
	if w.cases[label] == nil {
		return
	}
	w.makeTransitions(label, "waive", "give")
	w.pass(s.duration("for"))
	w.catchUp()

	request := step("correct").with("case", label).with("by", "binh").with("event", engine.Void)
	if w.do(request.with(engine.KeyDuplicateOf, s.get("of"))) {
		w.confirm(label)
	}
}

// makeTransitions has each event sent by some officer who may send it. It skips an event that nobody may send.
func (w *world) makeTransitions(label string, events ...string) {
	for _, event := range events {
		isOffered := func(o view.Option) bool { return o.Event == event && o.Possible }
		for _, by := range staffOf(w.answersFor(w.cases[label].District), "") {
			if slices.ContainsFunc(w.options(by, w.cases[label]), isOffered) {
				w.do(step("transition").with("case", label).with("by", by).with("event", event))
				break
			}
		}
	}
}

// isVoidedAfterEnding reports whether a transition had ended a case before it was voided, even if it was reopened.
func isVoidedAfterEnding(c *view.CaseDetail) bool {
	endings := filter(c.History, func(e view.Entry) bool { return e.Outcome != "" })
	return isVoided(c) && len(endings) > 1 && endings[len(endings)-2].Kind == journal.Moved
}

func TestVoidOfEndedDuplicateViolatesNoInvariant(t *testing.T) {
	testenv.NeedFull(t)
	w := newWorld(t, checkedInvariants())
	defer w.close()
	w.replay(parseScript(`open case=1 procedure=permit by=an floors=1
double case=2 of=1 for=20h
look by=an case=2 part=1
wait for=240h`))
	for _, v := range w.violations {
		t.Errorf("%s, after step %d: %s", v.invariant, v.step+1, v.message)
	}
	if !isVoidedAfterEnding(w.cases["2"]) {
		t.Error("the second case was not voided after its ending")
	}
}
