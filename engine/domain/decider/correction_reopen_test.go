package decider

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/sla"
)

// For the notation of times and commands, see world_test.go.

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

const reopenByDesk = "duc correction.reopen reason=x"

// The case is due on Monday 30 March.
func TestCaseCanBeReopenedForTenWorkingDaysOrUntilItsDueDateIfThatIsLater(t *testing.T) {
	for _, tt := range []struct {
		withdrawn, reopened string
		want                casefile.Code
	}{
		{"02 10:00", "30 17:00", ""},
		{"02 10:00", "30 17:01", casefile.CodeFinal},
		{"17 10:00", "31 17:00", ""},
		{"17 10:00", "31 17:01", casefile.CodeFinal},
	} {
		w := newSurvey(t, edited(t, survey, "10 working days", "20 working days"))
		w.doAll(t, tt.withdrawn+" duc withdraw")
		if got := codeOfRefusal(t, w.sendConfirmed(t, tt.reopened, w.cmd(reopenByDesk))); got != tt.want {
			t.Errorf("withdrawn on %s, reopened on %s: the refusal is %q, want %q",
				tt.withdrawn, tt.reopened, got, tt.want)
		}
	}
}

func TestReopenedCaseGoesBackToItsOfficerOrToTheQueueIfTheyAreAway(t *testing.T) {
	for reopened, want := range map[string]string{"03 09:00": "", "04 09:00": "hoa"} {
		w := newSurvey(t, survey)
		w.do(t, "2026-03-02 10:00", "duc withdraw")
		w.correctDistrict(t, "02 11:00", func(f *organisation.File, _ correctedUnits) {
			f.Leave = []organisation.Leave{leave("hoa", "2026-03-03", "2026-03-03", "")}
		})
		if err := w.sendConfirmed(t, reopened, w.cmd(reopenByDesk)); err != nil || w.c.Assignee.Officer != want {
			t.Errorf("reopened on %s: the case is with %q (%v), want %q", reopened, w.c.Assignee.Officer, err, want)
		}
	}
}

// The inspection would have been skipped on 4 March, while the case was closed.
func TestTimeoutThatFellDueWhileTheCaseWasClosedTakesEffectAtTheReopening(t *testing.T) {
	w := newWorld(t, shed)
	w.doAll(t, "02 09:00 duc open large=true", "02 10:00 duc pass", "02 11:00 duc withdraw")
	if err := w.sendConfirmed(t, "09 10:00", w.cmd(reopenByDesk)); err != nil {
		t.Fatal(err)
	}
	w.isIn(t, "sign", 0)
	w.due(t, sla.StepTimer, "2026-03-11 17:00")
}

// The unsigned case would have lapsed on 4 March, while it was closed.
func TestTimeoutThatWouldEndAReopenedCaseWaitsUntilTheEndOfTheNextWorkingDay(t *testing.T) {
	w := newWorld(t, shed)
	w.doAll(t, "02 09:00 duc open large=false", "02 10:00 duc pass", "02 11:00 duc withdraw")
	if err := w.sendConfirmed(t, "09 10:00", w.cmd(reopenByDesk)); err != nil {
		t.Fatal(err)
	}
	w.sweep(t, "2026-03-10 17:00")
	w.isIn(t, "sign", 0)
	w.sweep(t, "2026-03-10 17:01")
	w.isIn(t, "lapsed", 0)
}

func TestLapsedCaseCannotBeReopenedIfTheSameLimitWouldEndItAgain(t *testing.T) {
	w := newWorld(t, shed)
	w.doAll(t, "02 09:00 duc open large=false", "02 10:00 duc pass")
	w.sweep(t, "2026-03-05 09:00")
	w.isIn(t, "lapsed", 0)

	refusal := w.refused(t, "2026-03-05 10:00", reopenByDesk, casefile.CodeTimer)
	if !strings.Contains(refusal.Reason.EN, "“Drop” would end it again") {
		t.Errorf("the reason is %q, want it to name the timeout", refusal.Reason.EN)
	}
}

// The applicant was asked for the plan on 2 March at 10:00, and had until 4 March at 17:00.
func TestLapsedCaseIsReopenedWithTheDocumentsOnlyIfTheyCameDuringTheWait(t *testing.T) {
	for _, tt := range []struct {
		came, state string
		refusal     casefile.Code
	}{
		{"02 09:59", "lapsed", casefile.CodeNeeds},
		{"02 10:00", "check", ""},
		{"04 17:00", "check", ""},
		{"04 17:01", "lapsed", casefile.CodeNeeds},
	} {
		w := newWorld(t, shed)
		w.doAll(t, "02 09:00 duc open large=false", "02 10:00 duc ask reason=x lacks=plan")
		w.sweep(t, "2026-03-05 09:00")

		cmd := w.cmd(reopenByDesk + " plan")
		cmd.Stated = inMarch(tt.came)
		refusal := codeOfRefusal(t, w.sendConfirmed(t, "05 10:00", cmd))
		if w.c.State != tt.state || refusal != tt.refusal {
			t.Errorf("the case is in %s after the refusal %q, want %+v", w.c.State, refusal, tt)
		}
	}
}

// The wait has no limit, but an automatic transition closes the forgotten case on 4 March.
func TestCaseThatLapsedInAWaitWithoutALimitIsReopenedWithTheDocuments(t *testing.T) {
	w := newWorld(t, edited(t, shed,
		"applicant\n    within: 2 working days", "applicant\n    within: It may be brought at any time",
		"Lapse, after: expiry", "Lapse, after: 2 working days"))
	w.doAll(t, "02 09:00 duc open large=false", "02 10:00 duc ask reason=x lacks=plan")
	w.sweep(t, "2026-03-05 09:00")
	w.isIn(t, "lapsed", 0)

	cmd := w.cmd(reopenByDesk + " plan")
	cmd.Stated = inMarch("03 10:00")
	if err := w.sendConfirmed(t, "05 10:00", cmd); err != nil {
		t.Fatal(err)
	}
	w.isIn(t, "check", 0)
}

// A large shed must be inspected, so the case has skipped a step.
func TestClosingAndReopeningACaseDoesNotLetItSkipAStepThatACorrectedValueRequires(t *testing.T) {
	const correct = "duc correction.replace reason=x large=true"
	w := newWorld(t, shed)
	w.doAll(t, "02 09:00 duc open large=false", "02 10:00 duc pass")
	w.refused(t, "2026-03-02 10:30", correct, casefile.CodeGuard)

	w.doAll(t, "02 11:00 duc withdraw",
		"03 09:00 "+correct, "03 09:00 dao correction.confirm",
		"03 09:00 "+reopenByDesk, "03 09:00 dao correction.confirm")
	w.refused(t, "2026-03-03 10:00", "duc sign", casefile.CodeGuard)
}

func TestParentThatStillWaitsForgetsTheAnswerOfAReopenedChild(t *testing.T) {
	w, fire, _ := consulting(t)
	fire.do(t, "2026-03-03 09:00", "phuc agree finding=safe")
	w.ended(t, "2026-03-03 09:00", fire)
	if got := w.c.Value("finding").Text; got != "safe" {
		t.Fatalf("after the answer, the finding is %q, want safe", got)
	}

	w.reopenedBy(t, "2026-03-03 10:00", fire)
	if got := w.c.Value("finding").Text; got != "" || w.c.Pending != nil {
		t.Errorf("the finding is %q and a head is asked %+v, want neither", got, w.c.Pending)
	}
}

// The opinion is reopened on 3 March, after the case has gone to the signer.
func TestHeadHasTenWorkingDaysToSendAParentBackToWaitForItsReopenedChild(t *testing.T) {
	for _, tt := range []struct {
		confirmed, state string
		refusal          casefile.Code
	}{
		{"17 17:00", "consult", ""},
		{"17 17:01", "sign", casefile.CodeFinal},
	} {
		w, safety := askingSafety(t)
		safety.do(t, "2026-03-02 10:00", "phuc agree")
		w.hear(t, "2026-03-02 10:00", safety)
		w.reopenedBy(t, "2026-03-03 09:00", safety)

		refusal := codeOfRefusal(t, w.send(t, w.cmd("le correction.confirm"), inMarch(tt.confirmed)))
		if w.c.State != tt.state || refusal != tt.refusal {
			t.Errorf("the case is in %s after the refusal %q, want %+v", w.c.State, refusal, tt)
		}
	}
}
