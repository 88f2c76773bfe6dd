package decider

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// For the notation of times and commands, see world_test.go.

// child opens the named child as the engine would, at the instant of the entry that
// requests it.
func (w *world) child(tb testing.TB, name string) *world {
	tb.Helper()
	for i := range w.journal {
		for _, o := range w.journal[i].ChildRequests {
			if o.Name == name {
				return w.openChild(tb, &w.journal[i], o)
			}
		}
	}
	tb.Fatalf("no child %q was ordered", name)
	return nil
}

func (w *world) openChild(tb testing.TB, e *journal.Entry, o journal.ChildRequest) *world {
	tb.Helper()
	c := newWorld(tb, o.Procedure)
	c.org = w.org
	c.c = &casefile.Case{ID: o.ID, District: o.District, Applicant: w.c.Applicant, Parent: journal.CaseRef{Case: w.c.ID, District: w.c.District}}
	c.c.Limit = o.Limit
	cmd := &Command{Event: journal.EventOpen, Actor: journal.Parent, Unit: o.Unit, Documents: o.Documents}
	for _, k := range o.Data {
		cmd.Inputs = append(cmd.Inputs, k.Input())
	}
	if err := c.send(tb, cmd, e.At); err != nil {
		tb.Fatal(err)
	}
	return c
}

// ended delivers the child's end to its parent.
func (w *world) ended(tb testing.TB, when string, child *world) {
	tb.Helper()
	c := child.c
	last := &child.journal[len(child.journal)-1]
	cmd := &Command{Event: journal.EventChildEnded, End: &ChildEnd{Case: c.ID, State: c.State, Outcome: c.Outcome, At: last.EffectiveAt(), Data: c.Data}}
	if err := w.send(tb, cmd, at(when)); err != nil {
		tb.Fatal(err)
	}
}

// consulting is a permit that consults fire and water from 10:00 on Monday 2
// March 2026.
func consulting(tb testing.TB) (w, fire, water *world) {
	w = opened(tb, "floors=13")
	e := w.do(tb, "2026-03-02 10:00", "han checked")
	if e.To != "consult" || len(e.ChildRequests) != 2 || e.Wait != procedure.WaitsForChild {
		tb.Fatalf("entry of checked = %+v; want a move to consult that requests 2 children and waits for them", e)
	}
	return w, w.child(tb, "fire"), w.child(tb, "water")
}

func TestParentCaseOpensChildCasesAndProceedsWhenAllHaveEnded(t *testing.T) {
	w, fire, water := consulting(t)
	if fire.c.ID == water.c.ID || fire.c.Assignee.Unit != "fire" || !fire.c.At.Equal(at("2026-03-02 10:00")) {
		t.Errorf("child fire = %+v; want an ID of its own, held by fire, at 2026-03-02 10:00", fire.c)
	}
	if got := childID("case-1", "fire", 2); fire.c.ID != got || got != "2186d199-4f7d-8090-84c3-7542f9498806" {
		t.Errorf("id %s, derived %s", fire.c.ID, got)
	}
	fire.do(t, "2026-03-03 10:00", "phuc agree finding=safe")
	w.ended(t, "2026-03-03 10:00", fire)
	if w.kinds(1) != "not_taken" || w.c.State != "consult" || w.c.Value("finding").Text != "safe" {
		t.Errorf("after the first child: entries %q, state %s, data %v; want not_taken last, consult, finding safe", w.kinds(2), w.c.State, w.c.Data)
	}
	water.do(t, "2026-03-04 10:00", "phuc agree finding=wet")
	w.ended(t, "2026-03-04 10:00", water)
	if w.kinds(2) != "child_ended moved" || w.c.State != "sign" || w.c.Value("finding").Text != "safe" {
		t.Errorf("after both children: entries %q, state %s, data %v; want child_ended moved, sign, finding safe", w.kinds(2), w.c.State, w.c.Data)
	}
	before := len(w.journal)
	w.ended(t, "2026-03-05 10:00", water)
	if len(w.journal) != before {
		t.Errorf("delivered twice: %s", w.kinds(2))
	}
}

func TestFirstChildCaseToObjectTriggersParentsObjectionTransition(t *testing.T) {
	w, fire, water := consulting(t)
	fire.do(t, "2026-03-03 10:00", "phuc object finding=unsafe")
	w.ended(t, "2026-03-03 10:05", fire)
	if w.c.State != "check" || w.journal[len(w.journal)-1].Event != "objection" {
		t.Errorf("after the objection: state %s, entries %q; want check, reached by the event objection", w.c.State, w.kinds(len(w.journal)))
	}
	water.do(t, "2026-03-04 10:00", "phuc agree finding=wet")
	w.ended(t, "2026-03-04 10:00", water)
	if w.kinds(1) != "child_ended" {
		t.Errorf("entries after the second child = %q; want child_ended last", w.kinds(2))
	}
}

// joined returns a parent case after both of its children have agreed. ended says when the children ended, delivered
// when their ends were delivered, and sweeps when the parent was swept.
func joined(tb testing.TB, ended, delivered [2]time.Time, sweeps []time.Time) *world {
	w, fire, water := consulting(tb)
	steps := []step{{at: at("2026-03-12 15:00")}}
	for i, c := range []*world{fire, water} {
		steps = append(steps, step{delivered[i], &Command{Event: journal.EventChildEnded, End: &ChildEnd{
			Case: c.c.ID, State: "agreed", Outcome: procedure.Done, At: ended[i],
		}}})
	}
	for _, s := range sweeps {
		steps = append(steps, step{at: s})
	}
	slices.SortStableFunc(steps, func(a, b step) int { return a.at.Compare(b.at) })
	for _, s := range steps {
		if err := w.send(tb, s.cmd, s.at); err != nil {
			tb.Fatal(err)
		}
	}
	return w
}

// sameJoin returns an error if two cases differ in something that must not depend on when their children's ends were
// delivered: the state, the due dates, the passed deadlines, and who had the case from when.
func sameJoin(prompt, late *world) error {
	if prompt.c.State != late.c.State {
		return fmt.Errorf("prompt in %s, late in %s", prompt.c.State, late.c.State)
	}
	for _, name := range []string{"visit", "legal", "total"} {
		x, y := prompt.c.Timer(name), late.c.Timer(name)
		if !x.Due.Equal(y.Due) || !x.Started.Equal(y.Started) || x.Expired != y.Expired {
			return fmt.Errorf("%s: prompt %v %v, late %v %v", name, x.Started, x.Due, y.Started, y.Due)
		}
	}
	if x, y := unlifted(prompt.journal), unlifted(late.journal); !slices.Equal(x, y) {
		return fmt.Errorf("prompt %q, late %q", x, y)
	}
	if x, y := arrivals(prompt.journal), arrivals(late.journal); !slices.Equal(x, y) {
		return fmt.Errorf("prompt %q, late %q", x, y)
	}
	return nil
}

// arrivals describes each state that a case entered, with its assignee and the time from which it counts.
func arrivals(journal []journal.Entry) (all []string) {
	for i := range journal {
		if e := &journal[i]; e.Kind.ChangesState() {
			all = append(all, fmt.Sprint(e.To, e.Assignee, e.Wait, e.EffectiveAt().UTC()))
		}
	}
	return all
}

func TestLateDeliveryOfChildCaseResultDoesNotChangeParentsDueDates(t *testing.T) {
	ended := [2]time.Time{at("2026-03-03 10:00"), at("2026-03-04 10:00")}
	late := joined(t, ended, [2]time.Time{at("2026-03-10 15:00"), at("2026-03-10 14:00")}, []time.Time{at("2026-03-09 18:00")})
	e := late.journal[slices.IndexFunc(late.journal, func(e journal.Entry) bool { return e.To == "sign" })]
	if !e.Effective.Equal(at("2026-03-04 10:00")) || !e.At.Equal(at("2026-03-10 15:00")) {
		t.Errorf("move to sign = %+v; want it effective 2026-03-04 10:00 and recorded 2026-03-10 15:00", e)
	}
	if err := sameJoin(joined(t, ended, ended, nil), late); err != nil {
		t.Error(err)
	}
	// The comparison finds a child that ended later.
	other := joined(t, [2]time.Time{ended[0], at("2026-03-05 10:00")}, ended, nil)
	if sameJoin(other, late) == nil {
		t.Error("a difference is not found")
	}
}

func TestParentsDueDatesAreSameForRandomDeliveryTimesOfChildResults(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		instant := func(name string, from time.Time) time.Time {
			last := at("2026-03-10 17:00") // when the wait is over
			return from.Add(time.Duration(rapid.Int64Range(0, int64(last.Sub(from)/time.Second)).Draw(r, name)) * time.Second)
		}
		var ended, delivered [2]time.Time
		for i := range ended {
			ended[i] = instant("ended", at("2026-03-02 10:00"))
			delivered[i] = instant("delivered", ended[i])
		}
		sweeps := make([]time.Time, rapid.IntRange(0, 4).Draw(r, "sweeps"))
		for i := range sweeps {
			sweeps[i] = instant("sweep", at("2026-03-02 10:00"))
		}
		if err := sameJoin(joined(t, ended, ended, nil), joined(t, ended, delivered, sweeps)); err != nil {
			r.Error(err)
		}
	})
}

// unlifted lists, in order, the deadlines that passed and were not retracted.
func unlifted(journalEntries []journal.Entry) []string {
	retracted := map[int64]bool{}
	for _, e := range journalEntries {
		if e.Kind == journal.Retracted {
			retracted[e.Deadline.Retracts] = true
		}
	}
	var out []string
	for _, e := range journalEntries {
		if (e.Kind == journal.Expired || e.Kind == journal.Warned) && !retracted[e.Seq] {
			out = append(out, e.EffectiveAt().In(local).Format("01-02 15:04:05.000000")+" "+string(e.Kind)+" "+e.Deadline.Timer+" "+e.Assignee.Unit)
		}
	}
	slices.Sort(out)
	return out
}

func TestSuspendedParentCaseWhoseChildCasesEndedAdvancesOnlyWhenResumed(t *testing.T) {
	w, fire, water := consulting(t)
	w.do(t, "2026-03-03 09:00", "lam suspend reason=x")
	fire.do(t, "2026-03-03 10:00", "phuc agree finding=safe")
	water.do(t, "2026-03-03 11:00", "phuc agree finding=wet")
	w.ended(t, "2026-03-03 10:00", fire)
	w.ended(t, "2026-03-03 11:00", water)
	if w.kinds(2) != "child_ended child_ended" || w.c.State != "consult" {
		t.Fatalf("suspended parent: entries %q, state %s; want two child_ended last, consult", w.kinds(3), w.c.State)
	}
	w.do(t, "2026-03-05 09:00", "lam resume")
	last := w.journal[len(w.journal)-1]
	if w.c.State != "sign" || !last.EffectiveAt().Equal(at("2026-03-05 09:00")) {
		t.Errorf("after resume: state %s, entries %q, effective %v; want sign, effective 2026-03-05 09:00", w.c.State, w.kinds(4), last.EffectiveAt())
	}
}

func TestChildrenAreNotifiedWhenParentEnds(t *testing.T) {
	w, fire, water := consulting(t)
	water.do(t, "2026-03-03 09:00", "phuc hold reason=x")
	e := w.do(t, "2026-03-03 10:00", "applicant withdraw")
	if len(e.Notices) != 2 || e.Outcome != "withdrawn" {
		t.Fatalf("entry of withdraw = %+v; want 2 notices and the outcome withdrawn", e)
	}
	tell := &Command{Event: journal.EventParentEnded}
	for range 2 {
		if err := fire.send(t, tell, at("2026-03-03 10:00")); err != nil {
			t.Fatal(err)
		}
	}
	if fire.c.State != "recalled" || fire.kinds(2) != "told moved" || fire.journal[2].Actor != journal.Parent {
		t.Errorf("child told twice: state %s, entries %q; want recalled, told moved, with the parent as actor", fire.c.State, fire.kinds(2))
	}
	for range 2 {
		if err := water.send(t, tell, at("2026-03-03 10:00")); err != nil {
			t.Fatal(err)
		}
	}
	if water.kinds(2) != "suspended told" || water.c.State != "asked" {
		t.Errorf("suspended child told twice: state %s, entries %q; want asked, suspended told", water.c.State, water.kinds(2))
	}
	water.sweep(t, "2026-03-20 10:00")
	if water.c.State != "recalled" || water.kinds(2) != "resumed moved" {
		t.Errorf("child after its suspension: state %s, entries %q; want recalled, resumed moved", water.c.State, water.kinds(2))
	}
	for range 2 {
		answer := &Command{Event: journal.EventChildNotified, Reply: &NoticeReply{Case: fire.c.ID, Event: "recall"}}
		if err := w.send(t, answer, at("2026-03-03 10:00")); err != nil {
			t.Fatal(err)
		}
	}
	w.ended(t, "2026-03-03 10:01", fire)
	if w.kinds(2) != "told child_ended" || w.c.Outcome != "withdrawn" {
		t.Errorf("ended parent: entries %q, outcome %q; want told child_ended last, withdrawn", w.kinds(3), w.c.Outcome)
	}
	for _, x := range []*world{w, fire, water} {
		if err := decidedAgain(&history{world: x}, x.journal); err != nil {
			t.Error(err)
		}
	}
}

func TestReopenedChildCaseIgnoresRepeatedParentEndedNoticeButObeysNewOne(t *testing.T) {
	w, fire, _ := consulting(t)
	tell := func(seq int64, delivered string) {
		t.Helper()
		cmd := &Command{Event: journal.EventParentEnded, Actor: journal.Parent, Sender: Sender{w.c.ID, seq}}
		if err := fire.send(t, cmd, at(delivered)); err != nil {
			t.Fatal(err)
		}
	}

	// The answer crosses the notice, which arrives again after the reopening.
	fire.do(t, "2026-03-03 10:00", "phuc agree finding=safe")
	tell(5, "2026-03-03 10:01")
	fire.do(t, "2026-03-03 11:00", "phuc "+journal.EventReopen+" reason=slip")
	fire.do(t, "2026-03-03 11:00", "head "+journal.EventConfirm)
	tell(5, "2026-03-03 12:00")
	if fire.c.State != "asked" || fire.c.Notified {
		t.Fatalf("after the repeated notice: %s", fire.kinds(len(fire.journal)))
	}

	tell(9, "2026-03-03 13:00")
	if fire.c.State != "recalled" {
		t.Errorf("after a later notice: %s", fire.kinds(len(fire.journal)))
	}
	if err := decidedAgain(&history{world: fire}, fire.journal); err != nil {
		t.Error(err)
	}
}

func TestEngineOnlyEventsAreRefusedFromOfficersApplicantsAndParentCases(t *testing.T) {
	_, fire, _ := consulting(t)
	for _, actor := range []string{"phuc", "stranger", journal.Applicant, journal.Parent} {
		for _, event := range []string{journal.EventParentEnded, journal.EventChildEnded, journal.EventChildNotified, journal.EventRecompute} {
			fire.refused(t, "2026-03-03 10:00", actor+" "+event, casefile.CodeNoSuchTransition)
		}
	}
	if fire.c.Notified || fire.c.State != "asked" {
		t.Errorf("after the refusals: state %s, entries %q, notified %v; want asked and not notified",
			fire.c.State, fire.kinds(len(fire.journal)), fire.c.Notified)
	}
}

func TestParentCaseProceedsWhenChildCasesTimeOutWithoutAnswer(t *testing.T) {
	w, fire, water := consulting(t)
	fire.sweep(t, "2026-03-20 10:00")
	water.sweep(t, "2026-03-20 10:00")
	if fire.c.State != "silent" || !fire.c.At.Equal(at("2026-03-09 17:00:00.000001")) {
		t.Fatalf("%s at %v", fire.c.State, fire.c.At.In(local))
	}
	w.ended(t, "2026-03-10 08:00", fire)
	w.ended(t, "2026-03-10 08:00", water)
	if w.c.State != "sign" {
		t.Errorf("state after two silent children = %s; want sign", w.c.State)
	}
}

func TestParentOrChildNotificationFromUnrelatedCaseReturnsError(t *testing.T) {
	w := opened(t, "floors=3")
	for _, cmd := range []*Command{
		{Event: journal.EventChildEnded, End: &ChildEnd{Case: "x"}}, {Event: journal.EventChildEnded},
		{Event: journal.EventParentEnded}, {Event: journal.EventChildNotified, Reply: &NoticeReply{Case: "x"}}, {Event: journal.EventChildNotified},
	} {
		if err := w.send(t, cmd, at("2026-03-03 10:00")); err == nil {
			t.Errorf("%s is taken", cmd.Event)
		}
	}
}

// Each correction reaches a relative once, however often and in whichever order it is sent again.
func TestCorrectionInChildCaseIsAppliedToParentOnceDespiteRedelivery(t *testing.T) {
	w, fire, _ := consulting(t)
	fire.do(t, "2026-03-03 10:00", "phuc agree finding=safe")
	w.ended(t, "2026-03-03 10:00", fire)
	var sent []PassedCorrection
	for _, finding := range []string{"unsafe", "doubtful"} {
		fire.do(t, "2026-03-03 11:00", "phuc "+journal.EventCorrect+" reason=slip finding="+finding)
		e := fire.do(t, "2026-03-03 11:00", "head "+journal.EventConfirm)
		sent = append(sent, PassOn(fire.m, fire.c, e)...)
	}
	due := w.c.StepTimer.Due
	for _, i := range []int{0, 0, 1, 0, 1} {
		if err := w.send(t, &Command{Event: journal.EventCorrect, Passed: &sent[i]}, at("2026-03-03 12:00")); err != nil {
			t.Fatal(err)
		}
	}
	if w.kinds(3) != "not_taken corrected corrected" || w.c.Value("finding").Text != "doubtful" || !w.c.StepTimer.Due.Equal(due) {
		t.Errorf("after repeated corrections: entries %q, data %v, due %v; want not_taken corrected corrected, finding doubtful, due %v",
			w.kinds(3), w.c.Data, w.c.StepTimer.Due, due)
	}
	if back := PassOn(w.m, w.c, &w.journal[len(w.journal)-1]); len(back) > 0 {
		t.Errorf("it is sent on: %+v", back)
	}
	if err := w.send(t, w.cmd("han "+journal.EventCorrect+" reason=slip finding=safe"), at("2026-03-03 13:00")); err == nil {
		t.Error("the parent corrects what its child returned")
	}
	stranger := &Command{Event: journal.EventCorrect, Passed: &PassedCorrection{From: "case-2", Seq: 9, Data: sent[0].Data}}
	if err := w.send(t, stranger, at("2026-03-03 14:00")); !errors.Is(err, ErrNotRelated) {
		t.Errorf("from a stranger: %v", err)
	}
}

// The fire office answers its first request with a finding. Asking the office again before that replaces the request.
func TestValuesOfAReplacedChildDoNotReachTheCase(t *testing.T) {
	for _, isReplaced := range []bool{false, true} {
		w := opened(t, "floors=9")
		w.do(t, "2026-03-02 10:00", "han checked")
		first := w.c.Children[0].ID
		if isReplaced {
			w.manage(t, "2026-03-02 11:00", "han request.ask fire", "")
		}

		finding := journal.FieldValue{Name: "finding", Value: procedure.Value{Type: procedure.String, Text: "safe"}}
		w.hearEnd(t, "2026-03-02 12:00", &ChildEnd{
			Case: first, State: "agreed", Outcome: procedure.Done, At: w.c.At, Data: []journal.FieldValue{finding},
		})
		if hasFinding := journal.FindFieldValue(w.c.Data, "finding") != nil; hasFinding == isReplaced {
			t.Errorf("replaced: %v: the case has the finding = %v, want %v", isReplaced, hasFinding, !isReplaced)
		}
	}
}

// The case is with the unit north, which chooses to ask for an opinion.
func TestStepAwaitsAnOptionalOpinionOfAnotherUnitUntilItIsGiven(t *testing.T) {
	for asked, want := range map[string]bool{"south": true, "hill:north": true, "north": false} {
		w := opened(t, "floors=3")
		w.manage(t, "2026-03-02 10:00", "han request.ask "+asked, "")
		if got := w.c.AwaitsOpinion(&w.c.Children[0]); got != want {
			t.Errorf("%s is asked: AwaitsOpinion() = %v, want %v", asked, got, want)
		}

		w.answer(t, "2026-03-02 11:00", asked, procedure.Done)
		if w.c.AwaitsOpinion(&w.c.Children[0]) {
			t.Errorf("the opinion of %s is still awaited after its answer", asked)
		}
	}
}
