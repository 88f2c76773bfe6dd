package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

const shed = `
language: 1
procedure: shed
version: 1
title: Nhà kho | Shed
legal: {basis: [Thử | Test]}
roles: {desk: Một cửa | Desk}
data: {large: {type: boolean, title: Lớn | Large}}
documents: {plan: Bản vẽ | Plan}
open: {title: Nộp | File, by: desk, needs: [large], to: check}
everywhere: {withdraw: {title: Rút | Withdraw, by: desk, to: withdrawn}}
states:
  check:
    owner: desk
    duty: Xem | Examine
    within: 3 working days
    transitions:
      ask: {title: Hỏi | Ask, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: asked}
      pass: {title: Trình | Pass, choose: [{when: data.large, to: inspect}, {to: sign}]}
  asked:
    owner: desk
    duty: Chờ | Wait
    waits_for: applicant
    within: 2 working days
    transitions:
      bring: {title: Nộp thêm | Bring, by: [applicant, desk], needs: [plan]}
      supplied: {title: Đủ | Supplied, after: supplied, to: check}
      lapse: {title: Hết hạn | Lapse, after: expiry, to: lapsed}
  inspect:
    owner: desk
    duty: Kiểm tra | Inspect
    within: 2 working days
    transitions:
      inspected: {title: Đã kiểm tra | Inspected, to: sign}
      remind: {title: Nhắc | Remind, after: 1 working day, issues: notice}
      skip: {title: Bỏ qua | Skip, after: expiry, to: sign}
  sign:
    owner: desk
    duty: Ký | Sign
    within: 2 working days
    transitions:
      sign: {title: Ký | Sign, issues: result, to: done}
      drop: {title: Bỏ | Drop, after: expiry, to: lapsed}
  done: {title: Xong | Done, outcome: done}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
  lapsed: {title: Hết hạn | Lapsed, outcome: lapsed}
`

// sendConfirmed sends a correction, and has the desk's head confirm it if it is not refused.
func (w *world) sendConfirmed(t *testing.T, when string, cmd *Command) error {
	t.Helper()
	if err := w.send(t, cmd, inMarch(when)); err != nil || w.c.Pending == nil {
		return err
	}
	return w.send(t, w.cmd("dao "+journal.EventConfirm), inMarch(when))
}

func TestLapsedCaseCannotBeReopenedIfTheSameLimitWouldEndItAgain(t *testing.T) {
	w := newWorld(t, shed)
	w.do(t, "2026-03-02 09:00", "duc open large=false")
	w.do(t, "2026-03-02 10:00", "duc pass")
	w.sweep(t, "2026-03-05 09:00")

	err := w.sendConfirmed(t, "05 10:00", w.cmd("duc "+journal.EventReopen+" reason=x"))
	if !isRefusal(err) || asRefusal(err).Reason.EN != textWouldEndAgain(w.m.State("sign").Transition("drop").Title).EN {
		t.Errorf("reopening gave %v, want a refusal which says that the case would end again", err)
	}
}

func TestLapsedCaseThatIsReopenedWithTheDocumentsMovesOnByItself(t *testing.T) {
	w := newWorld(t, shed)
	w.do(t, "2026-03-02 09:00", "duc open large=false")
	w.do(t, "2026-03-02 10:00", "duc ask reason=x lacks=plan")
	w.sweep(t, "2026-03-05 09:00")

	reopen := w.cmd("duc " + journal.EventReopen + " reason=x plan")
	reopen.Stated = inMarch("04 09:00")
	if err := w.sendConfirmed(t, "05 10:00", reopen); err != nil || w.c.State != "check" {
		t.Errorf("reopening gave the error %v and the state %q, want no error and the state check", err, w.c.State)
	}
}

func TestCorrectionThatShowsAWrongTurnIsAcceptedOnceCaseHasEndedAndBlocksResultAfterReopening(t *testing.T) {
	const correct = "duc " + journal.EventCorrect + " reason=x large=true"
	w := newWorld(t, shed)
	w.do(t, "2026-03-02 09:00", "duc open large=false")
	w.do(t, "2026-03-02 10:00", "duc pass")
	w.refused(t, "2026-03-02 10:30", correct, casefile.CodeGuard)

	w.do(t, "2026-03-02 11:00", "duc withdraw")
	for _, line := range []string{correct, "duc " + journal.EventReopen + " reason=x"} {
		if err := w.sendConfirmed(t, "03 09:00", w.cmd(line)); err != nil {
			t.Fatalf("%q in the withdrawn case gave %v, want it to be accepted", line, err)
		}
	}
	w.refused(t, "2026-03-03 10:00", "duc sign", casefile.CodeGuard)
}
