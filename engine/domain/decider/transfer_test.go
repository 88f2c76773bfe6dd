package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// For the notation of times and commands, see world_test.go.

// inProvince returns a world whose district belongs to a province, so that it can transfer cases.
func inProvince(t *testing.T, procedure string) *world {
	w := newWorld(t, procedure)
	w.correctDistrict(t, "01 08:00", func(f *organisation.File, _ correctedUnits) { f.Province = "province" })
	return w
}

// transfer has Duc transfer the case to the district hill, at a time of March.
func (w *world) transfer(t *testing.T, when string) error {
	t.Helper()
	cmd := w.cmd("duc case.transfer reason=x")
	cmd.District = "hill"
	return w.send(t, cmd, inMarch(when))
}

// successor transfers the case, and opens the case that continues it, as the engine would.
func (w *world) successor(t *testing.T, when string) *world {
	t.Helper()
	if err := w.transfer(t, when); err != nil {
		t.Fatal(err)
	}
	var builder casefile.PredecessorBuilder
	for i := range w.journal {
		if err := builder.Step(&w.journal[i]); err != nil {
			t.Fatal(err)
		}
	}
	predecessor := builder.Predecessor(w.m.Name)

	next := &world{m: w.m, cal: w.cal, org: w.org, c: &casefile.Case{
		ID: w.c.TransferredTo.Case, District: "hill",
		Predecessor: predecessor.ForOtherDistrict(), Origin: w.c.Application("0001"),
	}}
	if err := next.send(t, &Command{Event: journal.EventOpen}, inMarch(when)); err != nil {
		t.Fatal(err)
	}
	return next
}

// The application is received on Monday 2 March at 08:00. A transfer is prompt within eight working hours, and within
// the first quarter of the limit.
func TestOneDistrictCountsATransferredApplicationAndOneAnswersForItsOriginalDueDate(t *testing.T) {
	const sender, receiver = "d1", "hill"
	for _, tt := range []struct {
		name, limit, transferred string
		countsIn, answers        string
	}{
		{"a quarter of the limit has passed", "24 working hours", "02 15:00", receiver, receiver},
		{"more than a quarter has passed", "24 working hours", "02 15:01", receiver, sender},
		{"eight hours have passed", "80 working hours", "02 17:00", receiver, receiver},
		{"more than eight hours have passed", "80 working hours", "03 08:01", receiver, sender},
		{"the case is late", "24 working hours", "05 08:00", sender, sender},
	} {
		first := inProvince(t, edited(t, lean, "10 working days", tt.limit))
		first.do(t, "2026-03-02 08:00", "duc open")
		second := first.successor(t, tt.transferred)

		for _, c := range []*casefile.Case{first.c, second.c} {
			if got := c.CountsAsApplication(); got != (c.District == tt.countsIn) {
				t.Errorf("%s: the application counts in %s = %v", tt.name, c.District, got)
			}
			if got := c.AnswersForOriginalDue(); got != (c.District == tt.answers) {
				t.Errorf("%s: %s answers for the original due date = %v", tt.name, c.District, got)
			}
		}
	}
}

// The limit of 5 working days normally starts when the desk accepts the application.
func TestTimeLimitOfATransferredCaseStartsAgainAtItsArrivalAndNotAtItsAcceptance(t *testing.T) {
	first := inProvince(t, accepted)
	first.doAll(t, "02 09:00 duc open", "02 09:00 duc accept")
	second := first.successor(t, "04 09:00")
	second.do(t, "2026-03-06 09:00", "duc accept")
	second.due(t, "legal", "2026-03-11 17:00")
}

// The case arrives on Wednesday 4 March with 5 working days. Either of two steps can accept it.
func TestPassingOnATransferredCaseBeforeItsAcceptanceDoesNotRestartItsTimeLimit(t *testing.T) {
	const secondDesk = `      refer: {title: Refer, to: referred}
  referred:
    owner: desk
    duty: Receive
    within: 2 working days
    transitions:
      accept: {issues: receipt, to: work}
  work:
`
	first := inProvince(t, edited(t, accepted, "  work:\n", secondDesk))
	first.doAll(t, "02 09:00 duc open", "02 09:00 duc accept")
	second := first.successor(t, "04 09:00")
	second.doAll(t, "05 09:00 duc refer", "06 09:00 duc accept")
	second.due(t, "legal", "2026-03-11 17:00")
}

func TestCaseCannotBeTransferredAfterADecisionOrWhileACorrectionIsPending(t *testing.T) {
	withFee := edited(t, accepted, "data:\n", "data:\n  fee_due: {type: money, title: Fee}\n",
		`["large?"]`, `["large?", "fee_due?"]`, "Accept,", `Accept, needs: ["fee_due?"],`)
	for _, tt := range []struct {
		name     string
		commands []string // all by Duc
		want     casefile.Code
	}{
		{"a fee at the opening", []string{"open fee_due=5000", "accept"}, ""},
		{"a later fee of nothing", []string{"open", "accept fee_due=0"}, ""},
		{"a later fee", []string{"open", "accept fee_due=5000"}, ""},
		{"a corrected fee", []string{"open fee_due=5000", "correction.replace reason=x fee_due=7000"}, ""},
		{"a fee added afterwards", []string{"open", "correction.replace reason=x fee_due=7000"}, ""},
		{"a result", []string{"open", "accept", "submit", "sign"}, casefile.CodeFinal},
		{"a pending correction", []string{"open", "correction.void reason=x"}, casefile.CodePending},
	} {
		w := inProvince(t, withFee)
		for _, command := range tt.commands {
			w.do(t, "2026-03-02 09:00", "duc "+command)
		}
		if got := codeOfRefusal(t, w.transfer(t, "02 10:00")); got != tt.want {
			t.Errorf("after %s, the refusal is %q, want %q", tt.name, got, tt.want)
		}
	}
}
