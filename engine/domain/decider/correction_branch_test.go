package decider

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
)

// forked generates a procedure of three stages. Stage i needs the step extra<i> if the size is above thresholds[i], and
// says so in one of the ways that the language has.
func forked(random *rand.Rand) (text string, thresholds []int64) {
	text = `
language: 1
procedure: forked
version: 1
title: Thử | Test
legal: {basis: [Thử | Test]}
roles: {desk: Một cửa | Desk}
data: {size: {type: integer, title: Cỡ | Size}}
open: {title: Nộp | File, by: desk, needs: [size], to: stage0}
everywhere: {withdraw: {title: Rút | Withdraw, by: desk, to: withdrawn}}
states:
  done: {title: Xong | Done, outcome: done}
  withdrawn: {title: Rút | Withdrawn, outcome: withdrawn}
`
	const step = "  %s: {owner: desk, duty: Xem | Examine, within: 3 working days, transitions: {%s}}\n"
	back := func(stage int) string {
		return fmt.Sprintf(", back: {title: Trả | Back, sends_back: true, to: stage%d}", random.IntN(stage))
	}
	forks := []string{
		`pass: {title: Đi | Pass, choose: [{when: LARGE, to: EXTRA}, {to: NEXT}]}`,
		`pass: {title: Đi | Pass, when: "!(LARGE)", to: NEXT}, refer: {title: Gửi | Refer, to: EXTRA}`,
		`pass: {title: Đi | Pass, choose: [{when: "LARGE && visits.EXTRA == 0", refuse: Không | No}, {to: NEXT}]}, ` +
			`refer: {title: Gửi | Refer, to: EXTRA}`,
	}

	for i := range 3 {
		thresholds = append(thresholds, random.Int64N(3))
		extra, next := fmt.Sprint("extra", i), fmt.Sprint("stage", i+1)
		names := strings.NewReplacer("LARGE", fmt.Sprint("data.size > ", thresholds[i]), "EXTRA", extra, "NEXT", next)
		transitions := names.Replace(forks[random.IntN(len(forks))])
		if i > 0 {
			transitions += back(i)
		}
		text += fmt.Sprintf(step, fmt.Sprint("stage", i), transitions)
		text += fmt.Sprintf(step, extra, "pass: {title: Đi | Pass, to: "+next+"}")
	}
	text += fmt.Sprintf(step, "stage3", "pass: {title: Đi | Pass, issues: result, to: done}"+back(3))

	// An event has its title only once.
	for _, title := range []string{"title: Đi | Pass, ", "title: Gửi | Refer, ", "title: Trả | Back, "} {
		if before, after, found := strings.Cut(text, title); found {
			text = before + title + strings.ReplaceAll(after, title, "")
		}
	}
	return text, thresholds
}

// skipsAStep works on a generated case at random, and returns its story if it gets a result without a required step.
func skipsAStep(t *testing.T, seed uint64) (story string, results int) {
	random := rand.New(rand.NewPCG(seed, 0))
	text, thresholds := forked(random)
	o := newOffice(t, machine(t, text), nil)
	o.play("02 09:00", "open size=0")

	for range 150 {
		correct := fmt.Sprintf("%s reason=x size=%d", journal.EventCorrect, random.IntN(4))
		lines := []string{
			"pass", "pass", "pass", "refer", "back", "withdraw", correct, correct, journal.EventTakeBack,
			journal.EventConfirm, journal.EventConfirm, journal.EventDecline + " reason=x", journal.EventReopen + " reason=x",
		}
		cmd := o.cmd("desk-1-b " + lines[random.IntN(len(lines))])
		now := o.c.At.Add(time.Second)
		if cmd.Event == journal.EventConfirm && o.c.Pending != nil {
			cmd.Actor = Confirmers(o.m, o.org, o.c, now)[0]
		}
		err := DecideIn(o.m, o, o.org, o.c, cmd, now, &o.buf)
		if isRefusal(err) {
			continue
		}
		o.must(err)
		o.applyEntries(t)
		if cmd.Event != "pass" || o.c.State != "done" {
			continue
		}

		results++
		for i, threshold := range thresholds {
			if o.c.Value("size").Int > threshold && casefile.CountOf(o.c.StateCounts, fmt.Sprint("extra", i)) == 0 {
				return text + o.story(), results
			}
		}
	}
	return "", results
}

func TestFieldCorrectionNeverLetsCaseIssueResultWithoutStepsNewValueRequires(t *testing.T) {
	var total int
	for seed := range uint64(40) {
		story, results := skipsAStep(t, seed)
		if story != "" {
			t.Fatalf("seed %d: got a result without a required step, want none:\n%s", seed, story)
		}
		total += results
	}
	if total < 20 {
		t.Errorf("got %d results, want 20 or more", total)
	}
}

func TestFieldCorrectionReevaluatesPastBranchConditionWithEventCountsOfThatTime(t *testing.T) {
	o := newDesk(t, "Submit, to: approve}",
		`Submit, choose: [{when: "has(data.large) && count.submit == 0", to: lapsed}, {to: approve}]}`)
	o.play("02 09:00", "open", "accept", "submit")
	o.refuses(o.try("02 10:00", journal.EventCorrect+" reason=x large=true"), casefile.CodeGuard)

	// after the result, a correction only changes the recorded value
	o.play("02 11:00", "sign", journal.EventCorrect+" reason=x large=true")
}

func TestCorrectingBirthCaseToFoundlingIsRefusedOncePublicNoticeStepWasSkipped(t *testing.T) {
	read := func(name string) ([]byte, error) {
		return os.ReadFile("../../../procedures/catalogue/" + name + ".yaml")
	}
	text, err := read("birth-registration")
	if err != nil {
		t.Fatal(err)
	}
	m, _, _ := source.Procedure("birth-registration.yaml", text, read)
	o := newOffice(t, m, nil)
	o.cal = weekdays(t)

	const (
		now     = "2026-03-02 09:00"
		correct = "one_stop-1-b correction.replace foundling=true reason=x"
		submit  = "officer@van_phong-1-b submit personal_number=001226000001 unit=signer-1"
		back    = "signer-1-b send_back reason=x"
	)
	o.do(t, now, "one_stop-1-b open requester=A child_name=B foundling=false declaration unit=one_stop-1")
	o.do(t, now, "one_stop-1-b accept unit=officer@van_phong-1")
	o.do(t, now, submit)
	o.refused(t, now, correct, casefile.CodeGuard)

	// The case moves on while the request waits for a head.
	o.do(t, now, back)
	o.do(t, now, correct)
	o.do(t, now, submit)
	o.refused(t, now, "signer-1-a correction.confirm", casefile.CodeGuard)
	o.refused(t, now, "signer-1-b sign unit=clerk-1", casefile.CodeGuard)

	o.do(t, now, back)
	o.do(t, now, "officer@van_phong-1-a correction.confirm")
	o.refused(t, now, "signer-1-b take_back", casefile.CodeFinal)
	o.refused(t, now, submit, casefile.CodeGuard)
}

// branchingCase returns a case that has made the given transition "pass" with a size of 1.
func branchingCase(t *testing.T, pass string) *world {
	w := newWorld(t, `
language: 1
procedure: branching
version: 1
title: Hall
legal: {basis: [Law]}
roles: {desk: Desk}
data: {size: {type: integer, title: Size}}
open: {title: File, by: desk, needs: [size], to: first}
states:
  first:
    owner: desk
    duty: Sort
    within: 2 working days
    transitions:
      pass: {title: Pass, `+pass+`}
      refer: {title: Refer, to: inspect}
  inspect: {owner: desk, duty: Inspect, within: 2 working days, transitions: {seen: {title: Seen, to: review}}}
  review:
    owner: desk
    duty: Review
    within: 2 working days
    transitions:
      back: {title: Back, sends_back: true, to: first}
      approve: {title: Approve, to: sign}
      stamp: {title: Stamp, at_most: 1, issues: notice}
  sign: {owner: desk, duty: Sign, within: 2 working days, transitions: {sign: {title: Sign, issues: result, to: done}}}
  done: {title: Done, outcome: done}
`)
	w.do(t, "2026-03-02 09:00", "duc open size=1")
	w.do(t, "2026-03-02 09:10", "duc pass")
	return w
}

func TestWrongTurnBlocksTheResultAndAnOfficerWhoCouldSendTheCaseBack(t *testing.T) {
	const program = journal.Program
	for _, tt := range []struct {
		name, actor, state, event       string
		isPending, hasResult, isRefused bool
	}{
		{"an officer passes the case on", "duc", "review", "approve", false, false, true},
		{"an officer sends it back", "duc", "review", "back", false, false, false},
		{"it stays in its step", "duc", "review", "stamp", false, false, false},
		{"a program passes it on", program, "review", "approve", false, false, false},
		{"a program issues the result", program, "sign", "sign", false, false, true},
		{"a result has been issued", "duc", "sign", "sign", false, true, false},
		{"an officer issues the result before the confirmation", "duc", "sign", "sign", true, false, true},
		{"a program issues it before the confirmation", program, "sign", "sign", true, false, false},
	} {
		w := branchingCase(t, "choose: [{when: data.size > 5, to: inspect}, {to: review}]")
		d := w.commandDecider("02 10:00", "duc "+tt.event)
		large := &journal.Entry{Data: correctedValue("size", procedure.Integer, 9)}
		if tt.isPending {
			d.c.Pending = &casefile.PendingCorrection{Data: large.Data}
		} else {
			d.c.CorrectTransitions(d.c.Fold.Transitions, large)
		}
		d.c.State, d.c.Fold.HasResult = tt.state, tt.hasResult

		trans := d.m.State(tt.state).Transition(tt.event)
		way := route{transition: trans, branch: &trans.Branches[0], to: d.m.State(trans.Branches[0].To)}
		if err := d.checkMayGoOn(&journal.Entry{Actor: tt.actor}, way); (err != nil) != tt.isRefused {
			t.Errorf("%s: got %v, want refused = %v", tt.name, err, tt.isRefused)
		}
	}
}

func TestWrongTurnDoesNotBlockAStepThatCannotSendTheCaseBack(t *testing.T) {
	d := opened(t, "floors=3").commandDecider("02 10:00", "han plan")
	plan := d.m.State("check").Transition("plan")
	way := route{transition: plan, branch: &plan.Branches[0], to: d.m.State("inspect")}
	if d.goesBeyondRemedy(&journal.Entry{Actor: "han"}, way) {
		t.Error("passing the case on gives up a remedy, although the step has none")
	}
}

func TestRefusalForAWrongTurnAdvisesSendingBackUnlessTheOpeningWasWrong(t *testing.T) {
	d := opened(t, "floors=3").commandDecider("02 10:00", "han checked")
	for from, want := range map[string]string{"": "would have started", "check": "first send the case back"} {
		got := refusalReason(d.refuseWrongTurn(casefile.PastTransition{From: from, Event: "checked"}))
		if !strings.Contains(got, want) {
			t.Errorf("for a turn from %q, the refusal is %q, want it to say %q", from, got, want)
		}
	}
}

func TestCorrectedValueContradictsATransitionThatWouldHaveHadAnotherEffect(t *testing.T) {
	for pass, want := range map[string]bool{
		"choose: [{when: data.size > 5, needs: [reason], to: review}, {to: review}]":      true,
		"choose: [{when: data.size > 5, issues: notice, to: review}, {to: review}]":       true,
		"at_most: 1, choose: [{when: data.size > 5, issues: notice}, {to: review}]":       true,
		"at_most: 1, choose: [{when: data.size > 50, to: review}, {issues: notice}]":      false,
		"at_most: 1, when: data.size < 5, issues: notice":                                 false,
		"choose: [{when: 'data.size > 5 && visits.first == 1', to: inspect}, {to: sign}]": true,
	} {
		d := branchingCase(t, pass).commandDecider("02 10:00", "duc correction.replace")
		past := d.c.Fold.Transitions
		d.c.CorrectTransitions(past, &journal.Entry{Data: correctedValue("size", procedure.Integer, 9)})
		if got := d.choosesOtherwise(past[1]); got != want {
			t.Errorf("{%s} chooses otherwise for a size of 9 = %v, want %v", pass, got, want)
		}
	}
}

func TestLoopSupersedesTheTransitionsThatItRepeats(t *testing.T) {
	for _, tt := range []struct {
		name, path string // events, each with the state to which it leads
		want       []int64
	}{
		{"staying in a step", "open>check extend> checked>sign", []int64{1, 2, 3}},
		{"being sent back", "open>check plan>inspect inspected>sign send_back>check", []int64{1}},
		{"coming to a step again", "open>check plan>inspect missed>check", []int64{1, 3}},
		{"being sent back to a skipped step", "open>sign send_back>check", []int64{1, 2}},
	} {
		d, state := newWorld(t, "permit").commandDecider("02 10:00", "han checked"), ""
		for i, step := range strings.Fields(tt.path) {
			event, to, _ := strings.Cut(step, ">")
			past := casefile.PastTransition{Seq: int64(i + 1), Event: event, From: state, To: to}
			d.c.Fold.Transitions, state = append(d.c.Fold.Transitions, past), cmp.Or(to, state)
		}
		var got []int64
		for _, past := range d.effectiveTransitions() {
			got = append(got, past.Seq)
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s leaves the transitions %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestPastTransitionIsJudgedByTheCountsAndAnswersOfItsOwnTime(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 10:00", "han plan inspect_on=2026-03-04")
	w.do(t, "2026-03-04 10:00", "han inspected finding=sound")
	w.c.Children = []casefile.Child{{ID: "earlier", EndedSeq: 1}, {ID: "open"}, {ID: "later", EndedSeq: 99}}

	d := w.commandDecider("04 11:00", "han correction.replace")
	then := d.beforeTransition(w.c.Fold.Transitions[2], &casefile.Values{Classes: []string{"remote"}})
	c := then.c
	got := fmt.Sprint(then.cmd.Event, " from ", c.State, " ", c.Classes, c.StateCounts, c.EventCounts)
	if want := "inspected from inspect [remote] [{check 1} {inspect 1}] [{open 1} {plan 1}]"; got != want {
		t.Errorf("the guards see %q, want %q", got, want)
	}
	if len(c.Children) != 1 || c.Children[0].ID != "earlier" {
		t.Errorf("the guards see the children %+v, want only the one that had answered", c.Children)
	}
}

func TestSkippedWaitIsMadeUpOnlyIfTheEngineAsksForAnOpinion(t *testing.T) {
	for _, tt := range []struct {
		name  string
		roads casefile.Child // the transition was entry 2
		opens int
		want  bool
	}{
		{"the transition asked", casefile.Child{Requested: 2}, 0, false},
		{"a later transition asked", casefile.Child{Requested: 3}, 0, false},
		{"the engine asked before", casefile.Child{Requested: 1, IsAskedWithoutTransition: true}, 0, false},
		{"the engine has asked since", casefile.Child{Requested: 3, IsAskedWithoutTransition: true}, 0, true},
		{"the engine has yet to ask", casefile.Child{IsDropped: true}, 0, true},
		{"the skipped step makes a request itself", casefile.Child{IsDropped: true}, 1, false},
	} {
		w := newWorld(t, market)
		w.do(t, "2026-03-02 09:00", "duc open gas=false width=3 opens_on=2026-03-20")
		w.do(t, "2026-03-02 09:10", "duc consult")
		tt.roads.Name = "roads"
		w.c.Children = []casefile.Child{tt.roads}

		skipped := &procedure.State{WaitsFor: procedure.WaitsForChild, Opens: make([]procedure.Child, tt.opens)}
		d := w.commandDecider("02 10:00", "duc correction.replace")
		if got := d.makesUpWait(skipped, casefile.PastTransition{Seq: 2}); got != tt.want {
			t.Errorf("%s: the wait is made up = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestCaseMustPassAStepOnlyIfNoResultIsReachableWithoutIt(t *testing.T) {
	withShortcut := strings.Replace(lean, "      pass:", "      settle: {title: Settle, to: done}\n      pass:", 1)
	for _, tt := range []struct {
		procedure, state, step string
		want                   bool
	}{
		{accepted, "work", "approve", true},
		{accepted, "approve", "approve", true},
		{accepted, "approve", "collect", false}, // the result is issued before
		{accepted, "lapsed", "approve", false},
		{withShortcut, "receive", "check", false}, // the case can end as done
	} {
		d := env{m: machine(t, tt.procedure), c: &casefile.Case{State: tt.state}}
		if got := d.mustPass(tt.step); got != tt.want {
			t.Errorf("%s: a case in %s must pass %s = %v, want %v", d.m.Name, tt.state, tt.step, got, tt.want)
		}
	}
}
