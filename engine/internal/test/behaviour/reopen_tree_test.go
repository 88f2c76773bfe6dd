package behaviour

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// works is a procedure that asks the police for two opinions, and then has them post a notice.
const works = `
language: 1
procedure: works
version: 1
title: Thi công | Works
legal: {basis: [Luật]}
roles: {desk: Một cửa | Desk, boss: Lãnh đạo | Boss, police: Công an | Police}
data:
  ground: {type: string, title: Lý do | Ground}
timers:
  legal: {title: Thời hạn | Limit, basis: [Luật], within: 8 working days, stops: [collect]}
open: {title: Nộp | Submit, by: [desk], issues: receipt, to: ask}
everywhere:
  withdraw: {title: Rút | Withdraw, by: [desk], to: withdrawn}
states:
  ask:
    owner: boss
    duty: Chờ ý kiến | Await the opinions
    waits_for: child
    within: 30 days
    opens:
      fire: {procedure: advice, at: police, returns: {ground: ground}}
      roads: {procedure: advice, at: police}
    transitions:
      answered:
        title: Đã có ý kiến | Answered
        after: all children
        choose: [{when: "outcomes.all(o, o == 'done')", to: sign}, {to: refused}]
  sign:
    owner: boss
    duty: Ký | Sign
    within: 1 working day
    transitions:
      sign: {title: Ký | Sign, to: post}
      decline: {title: Từ chối | Decline, needs: [reason], issues: refusal, to: collect}
  post:
    owner: desk
    duty: Chờ niêm yết | Await the posting
    waits_for: child
    within: 30 days
    opens:
      notice: {procedure: advice, at: police}
    transitions:
      posted: {title: Đã niêm yết | Posted, after: all children, to: collect}
  collect:
    owner: desk
    duty: Trả kết quả | Hand over
    waits_for: applicant
    within: 30 days
    transitions:
      give: {title: Trả | Give, issues: result, to: done}
  done: {title: Xong | Done, outcome: done}
  refused: {title: Từ chối | Refused, outcome: refused}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
`

const advice = `
language: 1
procedure: advice
version: 1
title: Ý kiến | Advice
legal: {basis: [Luật]}
roles: {expert: Chuyên viên | Expert}
data:
  ground: {type: string, title: Lý do | Ground}
open: {title: Hỏi | Ask, by: parent, to: asked}
states:
  asked:
    owner: expert
    duty: Trả lời | Answer
    within: 3 working days
    transitions:
      agree: {title: Đồng ý | Agree, to: agreed}
      object: {title: Phản đối | Object, needs: [ground], to: objected}
      recall: {title: Thu hồi | Recall, by: parent, to: recalled}
  agreed: {title: Đồng ý | Agreed, outcome: done}
  objected: {title: Phản đối | Objected, outcome: refused}
  recalled: {title: Đã thu hồi | Recalled, outcome: cancelled}
`

// caseTree is a case of works in the ward, with its children at the police, where Dũng is the only officer.
type caseTree struct {
	*City
	id string
}

// newCaseTree opens a case of works. The edits are pairs of an old and a new text in the procedures.
func newCaseTree(t testing.TB, edits ...string) caseTree {
	c := OpenCity(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar,
		Procedures: func(name string) ([]byte, error) {
			return []byte(strings.NewReplacer(edits...).Replace(map[string]string{"works": works, "advice": advice}[name])), nil
		},
	})
	c.Load(Replaced(Police, "opinion", "advice"))
	c.Load(Replaced(licenceWard("office", ", em: [boss]", nil), "licence", "works"))
	f := caseTree{c, mustOpen(c, engine.Opening{Procedure: "works", Command: engine.Command{Actor: "binh", At: Monday}})}
	Must(t, c.RunOnce(t.Context()))
	return f
}

func (f caseTree) parent() *casefile.Case { return f.Row("ward", f.id) }

func (f caseTree) child(n int) *casefile.Case { return f.Row("police", f.parent().Children[n].ID) }

// do sends a command to the parent, and then delivers the messages between cases. The code parameter is the expected
// refusal, or "" for success.
func (f caseTree) do(code string, cmd engine.Command) {
	f.T.Helper()
	expect(f.City, code, f.id, cmd)
	Must(f.T, f.RunOnce(f.T.Context()))
}

// tryInChild makes a transition in the nth child or reopens it. It delivers no messages to the parent.
func (f caseTree) tryInChild(n int, event string, at time.Time) error {
	cmd := engine.Command{Event: event, Actor: "dung", At: at, Input: map[string]map[string]any{
		"object": {"ground": "hẹp"}, engine.Reopen: {engine.KeyReason: "nhầm nút"},
	}[event]}
	_, err := f.InDistrict("police").Do(f.T.Context(), f.parent().Children[n].ID, cmd)
	return err
}

func (f caseTree) inChild(n int, event string, at time.Time) {
	f.T.Helper()
	Must(f.T, f.tryInChild(n, event, at))
	Must(f.T, f.RunOnce(f.T.Context()))
}

// want checks the state of the parent, and the kinds of the last entries in its journal.
func (f caseTree) want(state, kinds string) {
	f.T.Helper()
	if got := EntryKinds(f.Entries("ward", f.id)); f.parent().State != state || !strings.HasSuffix(got, kinds) {
		f.T.Fatalf("in %s after “%s”, want %s after “%s”", f.parent().State, got, state, kinds)
	}
}

// The parent acts on both opinions, and is then transferred. A rollback to the wait would undo that transfer.
func TestReopeningChildCaseCannotUndoParentsTransfer(t *testing.T) {
	f := newCaseTree(t)
	ward := Replaced(licenceWard("office", ", em: [boss]", nil), "licence", "works") + "province: north\n"
	f.Load(ward)
	f.Load(Replaced(ward, "district: ward", "district: west"))
	f.inChild(0, "agree", march(3, 9))
	f.inChild(1, "agree", march(3, 9))
	f.do("", engine.Command{Event: engine.Transfer, Actor: "chi", At: march(3, 10), Input: toDistrict("west")})

	f.inChild(0, engine.Reopen, march(3, 11))
	if pending := f.parent().Pending; pending != nil {
		t.Errorf("the head is asked to confirm %q in the transferred case", pending.Event)
	}
	if _, err := f.InDistrict("ward").Do(t.Context(), f.id, confirm("chi", march(3, 14))); RefusalCode(err) == "" {
		t.Errorf("confirming a rollback: %v, want a refusal", err)
	}
}

// Reopening a child takes the parent back to a wait that came before its timer started, so the parent is no longer
// late.
func TestAuditListsReopeningOfChildCaseThatMakesLateParentOnTimeAgain(t *testing.T) {
	for days, want := range map[int][]string{1: nil, 4: {"correction by chi"}} {
		f := newCaseTree(t, "within: 8 working days", "within: 2 working days, starts: [sign]")
		f.inChild(0, "agree", Monday.Add(time.Hour))
		f.inChild(1, "agree", Monday.Add(time.Hour))
		f.inChild(0, engine.Reopen, Monday.AddDate(0, 0, days))
		f.do("", confirm("chi", Monday.AddDate(0, 0, days)))
		v, err := audit.Replay(t.Context(), f.Store, audit.Options{})
		Must(t, err)
		var got []string
		for _, x := range v.Findings {
			if x.By != "" {
				got = append(got, fmt.Sprintf("%s by %s", x.Check, x.By))
			}
		}
		if !v.OK || !slices.Equal(got, want) {
			t.Errorf("after %d days the audit lists %q, want %q: %s", days, got, want, v.Verdict.EN)
		}
	}
}

func confirm(head string, at time.Time) engine.Command {
	return engine.Command{Event: engine.Confirm, Actor: head, At: at}
}

func TestParentCaseDiscardsAnswerOfReopenedChildAndWaitsForNewAnswer(t *testing.T) {
	f := newCaseTree(t)
	f.inChild(0, "object", march(3, 9))
	f.inChild(0, engine.Reopen, march(3, 9))
	f.inChild(1, "agree", march(3, 9))
	if f.want("ask", "child_ended child_reopened child_ended"); len(f.parent().Data) > 0 {
		t.Errorf("the ground of the objection stays: %+v", f.parent().Data)
	}
	f.inChild(0, "agree", march(3, 9))
	f.want("sign", "child_ended moved")
	wantBlame(f.City, f.id)
	f.CheckAudit()
}

func TestRefusedParentCaseReopensAfterChildChangesAnswerOnlyIfHeadConfirms(t *testing.T) {
	refused := func() caseTree {
		f := newCaseTree(t)
		f.inChild(1, "agree", march(3, 9))
		f.inChild(0, "object", march(3, 9))
		f.inChild(0, engine.Reopen, march(3, 10))
		f.inChild(0, "agree", march(3, 11))
		f.want("refused", "moved child_reopened correction_requested child_ended")
		return f
	}
	f := refused()
	if p := f.CaseOf("ward", f.id).Pending; p == nil || len(p.Confirmers) != 1 || p.Confirmers[0].ID != "chi" {
		t.Fatalf("pending: %+v", p)
	}
	f.do("not_yours", confirm("em", march(5, 9)))
	f.do("", confirm("chi", march(5, 9)))
	f.want("sign", "reopened moved")
	if got := f.parent(); got.DeclaredTimer("legal").Due.Day() != 12 || !got.StepTimer.Started.Equal(march(5, 9)) || len(got.Data) > 0 {
		t.Errorf("due %v, in its step since %v, with %+v", got.DeclaredTimer("legal").Due, got.StepTimer.Started, got.Data)
	}
	wantBlame(f.City, f.id)
	f.CheckAudit()

	f = refused()
	f.do("not_yours", because(engine.Decline, "binh", march(17, 9)))
	f.do("final", confirm("chi", march(18, 9)))
	f.do("not_yours", confirm("binh", march(18, 9)))
	f.do("", because(engine.Decline, "binh", march(18, 9)))
	if f.want("refused", "correction_declined"); len(f.parent().Data) == 0 {
		t.Errorf("the refusal has lost its ground: %+v", f.parent().Data)
	}
	f.CheckAudit()
}

func TestParentCaseIsNotRolledBackIfItsReasonsWereErasedWhileUnprotected(t *testing.T) {
	// The case is refused on Tuesday 3 March, so it can be reopened until Tuesday 17 March.
	refused := func() caseTree {
		f := newCaseTree(t)
		f.do("", because(engine.Note, "chi", march(2, 10)))
		f.inChild(1, "agree", march(3, 9))
		f.inChild(0, "object", march(3, 9))
		return f
	}
	eraseReasons := func(f caseTree) {
		Must(t, f.Advance(t.Context(), march(18, 9)))
		Must(t, ErrOf(eraseAs(f.City, "ward", "chi", f.id, engine.KeyReason)))
	}

	// A day off that is declared after the erasure lengthens the period to 18 March.
	f := refused()
	eraseReasons(f)
	storm := admin.Closure{
		Districts: []string{"ward", "police"}, From: calendar.DateOf(2026, time.March, 10),
		Reason: i18n.Verbatim("Storm"),
	}
	Must(t, ErrOf(admin.For(f.Client).CloseDays(t.Context(), storm)))
	f.inChild(0, engine.Reopen, march(18, 10))
	f.want("refused", "child_reopened correction_requested")
	_, err := f.Do(t.Context(), f.id, confirm("chi", march(18, 11)))
	if !isRefusedWith(err, errs.CodeFinal) || !strings.Contains(err.Error(), "reasons were erased") {
		t.Errorf("confirming the rollback: got %v, want a refusal because of the erasure", err)
	}
	f.do("", because(engine.Decline, "chi", march(18, 11)))
	f.CheckAudit()

	// A rollback that is proposed before the erasure protects the other units' reasons, and stays possible.
	f = refused()
	f.inChild(0, engine.Reopen, march(16, 10))
	eraseReasons(f)
	f.do("", confirm("chi", march(18, 11)))
	f.want("ask", "erased reopened expired")
	f.CheckAudit()
}

func TestRollingBackParentCaseCancelsItsLaterTransitionsSlipsAndChildCases(t *testing.T) {
	f := newCaseTree(t)
	f.inChild(0, "agree", march(3, 9))
	f.inChild(1, "agree", march(3, 9))
	f.do("", engine.Command{Event: "sign", Actor: "chi", At: march(5, 9)})
	f.inChild(0, engine.Reopen, march(5, 10))
	f.want("post", "child_reopened correction_requested")
	f.do("", confirm("an", march(5, 11)))
	if f.want("ask", "reopened told child_ended"); f.child(2).State != "recalled" {
		t.Errorf("the posting goes on in %s", f.child(2).State)
	}
	f.inChild(0, "agree", march(5, 14))
	f.want("sign", "child_ended moved")

	f.do("", because("decline", "chi", march(5, 15)))
	f.inChild(1, engine.Reopen, march(5, 15))
	f.do("", confirm("an", march(5, 15)))
	if _, err := f.Slip(t.Context(), engine.SlipQuery{Kind: view.SlipRefusal, Case: f.id}); err == nil {
		t.Error("the refusal can still be printed")
	}
	f.inChild(1, "agree", march(5, 16))
	f.do("", engine.Command{Event: "sign", Actor: "chi", At: march(5, 16)})
	f.inChild(3, "agree", march(6, 9))
	f.want("collect", "child_ended moved")
	isLateSigning := func(row view.BreakdownRow) bool {
		return row.Step != nil && *row.Step == "sign" && row.OverrunSeconds > 0
	}
	if steps := f.CaseOf("ward", f.id).Breakdown.Steps; !slices.ContainsFunc(steps, isLateSigning) {
		t.Errorf("the late signature is forgotten: %+v", steps)
	}
	f.CheckAudit()
}

func TestParentCaseContinuesWithWarningAfterChildWithdrawsItsAnswer(t *testing.T) {
	f := newCaseTree(t)
	f.inChild(0, "agree", march(2, 10))
	f.inChild(1, "agree", march(2, 10))
	f.inChild(0, engine.Reopen, march(2, 10))
	f.inChild(0, "object", march(2, 10))
	const caveat = "an answer that has since been withdrawn"
	wantCaveat(f.City, f.id, caveat)
	signed, err := f.Describe(t.Context(), f.MustDo(f.id, "sign", "chi", march(2, 11)))
	if Must(t, err); !strings.Contains(signed.Caveat, caveat) {
		t.Errorf("the signer is told %q", signed.Caveat)
	}
	Must(t, f.RunOnce(t.Context()))
	f.do("not_yours", confirm("an", march(2, 11))) // who heads the desk, where the case is now
	f.inChild(2, "agree", march(2, 11))
	f.do("", engine.Command{Event: "give", Actor: "binh", At: march(2, 11)})
	wantCaveat(f.City, f.id, caveat)
	wantPreview(f.City, f.id, engine.Opening{Command: confirm("chi", time.Time{})}, "moves on at once to “Refused”;")
	f.do("", because(engine.Decline, "chi", march(2, 11)))
	wantCaveat(f.City, f.id, "")
	f.CheckAudit()
}

func TestConditionalTransitionWaitsWhileWithdrawnChildAnswerAwaitsDecision(t *testing.T) {
	f := newCaseTree(t, "after: all children, to: collect", `after: all children, choose: [{when: "outcomes.all(o, o == 'done')", to: collect}, {to: refused}]`)
	f.inChild(0, "agree", march(2, 10))
	f.inChild(1, "agree", march(2, 10))
	f.inChild(0, engine.Reopen, march(2, 10))
	f.inChild(0, "agree", march(2, 10))
	f.do("", engine.Command{Event: "sign", Actor: "chi", At: march(2, 11)})
	f.inChild(2, "agree", march(2, 11))
	f.want("post", "child_ended")
	f.do("", because(engine.Decline, "chi", march(2, 14)))
	f.want("collect", "correction_declined moved")
	f.CheckAudit()
}

func TestReplacingDocumentNeedsConfirmationOnceConsultedOfficeHasAnswered(t *testing.T) {
	f := newCaseTree(t,
		"\ndata:", "\ndocuments: {plan: Bản vẽ | Plan}\ndata:",
		"by: [desk], issues: receipt", `by: [applicant, desk], needs: ["plan?"], issues: receipt`,
		"by: parent, to: asked", `by: parent, needs: ["plan?"], to: asked`,
		"roads: {procedure: advice,", "roads: {procedure: advice, with: {plan: plan},")
	replacePlan := func(at time.Time) {
		cmd := because(engine.Correct, "binh", at)
		cmd.Input["plan"] = engine.OnPaper
		f.do("", cmd)
	}
	replacePlan(march(2, 9))
	f.want("ask", "corrected")
	f.inChild(1, "agree", march(2, 10))
	replacePlan(march(2, 11))
	f.want("ask", "child_ended correction_requested")
	f.CheckAudit()
}

// The head is asked to confirm the rollback only after an earlier request for confirmation has been answered.
func TestParentCaseRollbackIsRequestedOnlyAfterPendingCorrectionIsDecided(t *testing.T) {
	f := newCaseTree(t)
	f.inChild(0, "agree", march(3, 9))
	f.inChild(1, "agree", march(3, 9))
	f.do("", because(engine.Void, "binh", march(3, 10)))
	f.inChild(0, engine.Reopen, march(3, 10))
	f.want("sign", "correction_requested child_reopened")
	f.do("", because(engine.Decline, "chi", march(3, 11)))
	f.do("", confirm("chi", march(3, 11)))
	f.want("ask", "correction_declined correction_requested reopened")
	f.CheckAudit()
}

func TestReopeningAParentReopensTheChildrenThatItClosed(t *testing.T) {
	f := newCaseTree(t)
	due := f.child(1).StepTimer.Due
	f.inChild(0, "agree", march(2, 10))
	f.do("", engine.Command{Event: "withdraw", Actor: "binh", At: march(2, 11)})
	if err := f.tryInChild(1, engine.Reopen, march(2, 12)); RefusalCode(err) != "final" {
		t.Errorf("a recalled child is reopened alone: %v", err)
	}
	f.do("", because(engine.Reopen, "binh", march(6, 9)))
	f.do("", confirm("chi", march(6, 9)))
	f.want("ask", "reopened")
	if fire, roads := f.child(0), f.child(1); !fire.Ended() || roads.Ended() || !roads.StepTimer.Due.Equal(due) {
		t.Fatalf("the children are in %s and %s, due %v", fire.State, roads.State, roads.StepTimer.Due)
	}
	if found := f.CaseOf("police", f.child(1).ID).Findings; len(found) > 0 {
		t.Errorf("the police answer for the ward's mistake: %+v", found)
	}
	f.inChild(1, "agree", march(6, 10))
	f.want("sign", "reopened child_ended moved")
	f.CheckAudit()
}

func TestChildRequestExpiringWhileClosedDoesNotCountAsTacitAgreement(t *testing.T) {
	f := newCaseTree(t, "      recall:", "      silent: {title: Im lặng | Silence, after: expiry, to: agreed}\n      recall:")
	f.do("", engine.Command{Event: "withdraw", Actor: "binh", At: march(2, 11)})
	f.do("", because(engine.Reopen, "binh", march(6, 9)))
	f.do("", confirm("chi", march(6, 9)))
	if f.want("ask", "reopened"); f.child(0).Ended() {
		t.Errorf("the police have agreed: %s", EntryKinds(f.Entries("police", f.child(0).ID)))
	}
	f.inChild(0, "object", march(6, 10))
	f.inChild(1, "agree", march(6, 10))
	f.want("refused", "child_ended moved")
	f.CheckAudit()
}

// A rollback returns the parent to a state from before an erasure and before a closure. It must undo neither of them.
func TestRollingBackParentCaseUndoesNeitherErasuresNorCalendarChanges(t *testing.T) {
	f := newCaseTree(t, "ground: {type: string,", "ground: {type: string, personal: true,")
	f.inChild(0, "object", march(3, 9))
	f.inChild(1, "agree", march(3, 9))
	erase := because(engine.Erase, "chi", march(3, 10))
	erase.Input[engine.KeyField] = "ground"
	f.do("", erase)
	f.Load(Replaced(licenceWard("office", ", em: [boss]", []string{`{date: "2026-03-06", title: Bão | Storm, basis: [Thông báo]}`}), "licence", "works"))
	f.inChild(1, engine.Reopen, march(3, 11))
	f.do("", confirm("chi", march(3, 11)))
	f.want("ask", "reopened recomputed")
	if due, got := f.parent().DeclaredTimer("legal").Due, fmt.Sprintf("%+v", f.CaseOf("ward", f.id)); due.Day() != 13 || strings.Contains(got, "hẹp") {
		t.Errorf("due %v: %s", due, got)
	}
	f.CheckAudit()
}

// Several messages of one case wait to be delivered. The case tree ends the same, whichever of them fails once.
func TestMessageWaitsForEarlierFailedMessageOfSameCase(t *testing.T) {
	var now time.Time // a command without a time delivers nothing
	stories := map[string]func(f *caseTree){
		"opened and withdrawn": func(f *caseTree) {
			f.id = mustOpen(f.City, engine.Opening{Procedure: "works", Command: engine.Command{Actor: "binh"}})
			expect(f.City, "", f.id, engine.Command{Event: "withdraw", Actor: "binh"})
		},
		"withdrawn and reopened": func(f *caseTree) {
			expect(f.City, "", f.id, engine.Command{Event: "withdraw", Actor: "binh"})
			expect(f.City, "", f.id, because(engine.Reopen, "binh", now))
			expect(f.City, "", f.id, confirm("chi", now))
		},
		"a child ends twice": func(f *caseTree) {
			f.inChild(0, "agree", now)
			Must(f.T, errors.Join(f.tryInChild(0, engine.Reopen, now), f.tryInChild(0, "object", now)))
		},
	}
	for name, tell := range stories {
		var want string
		for call, fired := 0, true; fired; call++ {
			f := newCaseTree(t)
			tell(&f)
			s := storetest.NewFaulty(f.Store)
			node := AnotherNode(t, s, nil)
			s.Inject(storetest.Fault{Op: "Rows", Call: call})
			_ = node.RunOnce(t.Context())
			fired = call == 0 || s.Fired()
			s.Inject(storetest.Fault{})
			Must(t, node.RunOnce(t.Context()))

			p := f.parent()
			got := fmt.Sprintln(p.State, p.Children[0].Outcome, p.Children[1].Outcome, f.child(0).State, f.child(1).State)
			if want = cmp.Or(want, got); got != want {
				t.Errorf("%s, read %d fails: got %swant %s", name, call, got, want)
			}
		}
	}
}
