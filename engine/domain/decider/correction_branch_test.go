package decider

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/source"
)

// For the notation of times and commands, see world_test.go.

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

// A large shed must be inspected. That choice is made first in a step, and then at the opening.
func TestCorrectionThatWouldHaveSentTheCaseToAnotherStepIsRefused(t *testing.T) {
	const correct = "duc correction.replace reason=x large=true"

	w := newWorld(t, shed)
	w.doAll(t, "02 09:00 duc open large=false", "02 10:00 duc pass")
	reason := w.refused(t, "2026-03-02 11:00", correct, casefile.CodeGuard).Reason.EN
	if want := "send the case back to “Examine”"; !strings.Contains(reason, want) {
		t.Errorf("the reason is %q, want it to say %q", reason, want)
	}

	w = newWorld(t, edited(t, shed, "[large], to: check", "[large], choose: [{when: data.large, to: inspect}, {to: check}]"))
	w.do(t, "2026-03-02 09:00", "duc open large=false")
	w.refused(t, "2026-03-02 11:00", correct, casefile.CodeGuard)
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
