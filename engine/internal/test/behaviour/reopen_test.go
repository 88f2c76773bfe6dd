package behaviour

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// licence is a procedure with everything that a correction can affect: limits that depend on a value, a wait that
// lapses, a suspension and a child case.
const licence = `
language: 1
procedure: licence
version: 1
title: Giấy phép | Licence
legal: {basis: [Luật]}
roles: {desk: Một cửa | Desk, boss: Lãnh đạo | Boss, police: Công an | Police}
documents: {form: Đơn | Form, plan: Bản vẽ | Plan}
data:
  name: {type: string, personal: true, title: Tên | Name}
  size: {type: integer, title: Cỡ | Size}
timers:
  legal:
    title: Thời hạn | Limit
    basis: [Luật]
    within: [{when: data.size > 5, within: 8 working days}, 4 working days]
    paused_in: [lacking]
    stops: [collect]
open: {title: Nộp | Submit, by: [desk], needs: [form, name, size], issues: receipt, to: check}
everywhere:
  withdraw: {title: Rút | Withdraw, by: [applicant, desk], except: [collect], to: withdrawn}
states:
  check:
    owner: boss
    duty: Kiểm tra | Check
    within: 2 working days
    transitions:
      request: {title: Yêu cầu | Request, needs: [reason, lacks], at_most: 2, issues: supplement_request, to: lacking}
      consult: {title: Hỏi | Consult, at_most: 1, to: ask}
      halt: {title: Tạm dừng | Halt, needs: [reason], at_most: 1, suspends: 2 working days}
      sign: {title: Ký | Sign, to: collect}
  lacking:
    owner: desk
    duty: Chờ bổ sung | Await the papers
    waits_for: applicant
    within: 2 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, desk], needs: ["plan?"], to: check}
      lapse: {title: Hết hạn | Lapse, after: expiry, to: lapsed}
  ask:
    owner: boss
    duty: Chờ ý kiến | Await the opinion
    waits_for: child
    within: 3 working days
    opens:
      opinion: {procedure: opinion, at: police, with: {question: form, about: name}}
    transitions:
      answered: {title: Đã có ý kiến | Answered, after: all children, to: check}
  collect:
    owner: desk
    duty: Trả kết quả | Hand over
    waits_for: applicant
    within: 5 days
    transitions:
      give: {title: Trả | Give, issues: result, to: done}
      never: {title: Không nhận | Never collected, after: expiry, to: lapsed}
  done: {title: Xong | Done, outcome: done}
  lapsed: {title: Lưu | Lapsed, outcome: lapsed}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
`

// licenceWard returns the file of a ward in which Tâm is above the heads An and Chi. The parameters give the ID of
// Chi's unit, its other officers, and the ward's closures.
func licenceWard(office, officers string, closures []string) string {
	succeeds := ""
	if office != "office" {
		succeeds = "office"
	}
	return fmt.Sprintf(`
language: 1
district: ward
calendar: vietnam
closures: [%s]
units:
  board: {title: Ủy ban | Board, head: tam, officers: {tam: [boss]}}
  desk: {title: Một cửa | Desk, parent: board, head: an, officers: {an: [desk], binh: [desk]}}
  %[2]s: {title: Văn phòng | Office, parent: board, succeeds: [%[3]s], head: chi, officers: {chi: [boss]%[4]s}}
roles: {desk: [desk], boss: [%[2]s], police: ["police:hq"]}
procedures: {licence: {version: 1}}
`, strings.Join(closures, ", "), office, succeeds, officers)
}

// licenceCity returns a city with licenceWard and the police.
func licenceCity(t testing.TB) *City { return cityWithLicence(t, licence) }

// cityWithLicence is licenceCity with another text of the procedure.
func cityWithLicence(t testing.TB, text string) *City {
	c := OpenCity(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar,
		Procedures: func(name string) ([]byte, error) {
			if name == "licence" {
				return []byte(text), nil
			}
			return ProcedureFile(name)
		},
	})
	c.Load(Police)
	c.Load(licenceWard("office", ", em: [boss]", nil))
	return c
}

// openLicence returns the opening of a licence by Bình.
func openLicence(size int, at time.Time) engine.Opening {
	o := PermitOpening("")
	o.Procedure, o.Actor, o.At, o.Applicant, o.Input["size"] = "licence", "binh", at, "", strconv.Itoa(size)
	return o
}

// march returns an hour of a day of March 2026 in Viet Nam. The 2nd is a Monday.
func march(day, hour int) time.Time { return time.Date(2026, 3, day, hour-7, 0, 0, 0, time.UTC) }

// because returns a command with a reason, and further values as pairs of name and value.
func because(event, actor string, at time.Time, pairs ...string) engine.Command {
	cmd := engine.Command{Event: event, Actor: actor, At: at, Input: map[string]any{engine.KeyReason: "nhầm"}}
	for pair := range slices.Chunk(pairs, 2) {
		cmd.Input[pair[0]] = pair[1]
	}
	return cmd
}

// expect sends a command, and checks that it is refused with the given code. An empty code means that it must be
// accepted.
func expect(c *City, code, id string, cmd engine.Command) {
	c.T.Helper()
	if _, err := c.Do(c.T.Context(), id, cmd); code == "" && err != nil || code != "" && RefusalCode(err) != code {
		c.T.Fatalf("%s by %s: %v, want %q", cmd.Event, cmd.Actor, err, code)
	}
}

// newLicence opens a licence on Monday. It is due on Friday 6 March, and its first step on the 4th.
func newLicence(c *City) string {
	c.T.Helper()
	opened, err := c.OpenCase(c.T.Context(), openLicence(3, Monday))
	Must(c.T, err)
	return opened.Case
}

// wantBlame checks the findings of a case. Each is written as its indicator, followed by the part and the unit of its
// first party.
func wantBlame(c *City, id string, want ...string) {
	c.T.Helper()
	var got []string
	for _, f := range c.CaseOf("ward", id).Findings {
		got = append(got, f.Indicator+" "+string(f.Parties[0].Part)+" "+f.Parties[0].Unit)
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		c.T.Errorf("findings: %q, want %q", got, want)
	}
}

func TestEndedCaseReopensWithOriginalNumberAndDueDateOnceReopeningIsConfirmed(t *testing.T) {
	c := licenceCity(t)
	id := newLicence(c)
	before := c.CaseOf("ward", id)
	expect(c, "final", id, because(engine.Reopen, "binh", march(2, 10)))
	c.MustDo(id, "withdraw", "binh", march(2, 10))
	expect(c, "", id, because(engine.Correct, "binh", march(2, 11), "name", "Trần Thị C"))
	c.MustDo(id, engine.Confirm, "chi", march(2, 11))
	expect(c, "not_yours", id, because(engine.Reopen, engine.ActorApplicant, march(3, 9)))
	expect(c, "", id, because(engine.Reopen, "binh", march(3, 9)))
	if v := c.CaseOf("ward", id); v.Outcome == "" {
		t.Fatal("the request alone reopened it")
	}
	c.MustDo(id, engine.Confirm, "chi", march(9, 9))

	v := c.CaseOf("ward", id)
	if v.Outcome != "" || v.State != "check" || v.Number != before.Number || !v.Timers[0].Due.Equal(*before.Timers[0].Due) || !v.AnyOverdue {
		t.Errorf("reopened: %+v", v.Case)
	}
	if v.Values.Text("name") != "Trần Thị C" {
		t.Errorf("the correction is lost: %v", v.Values)
	}
	wantBlame(c, id, "overdue held desk")
	c.MustDo(id, "sign", "chi", march(9, 10))
	Must(t, c.Advance(t.Context(), march(10, 9)))
	report, err := report.For(c.Client).Report(t.Context(), report.ReportQuery{})
	Must(t, err)
	if got := report.Districts[0].Cases; got.Received != 1 || got.Due.Late != 1 || got.Due.Stopped != 0 {
		t.Errorf("counted as %+v", got)
	}
	c.CheckAudit()
}

func TestReopeningIsRefusedForVoidedRefiledOrLongEndedCase(t *testing.T) {
	c := licenceCity(t)
	late, followed, voided := newLicence(c), newLicence(c), newLicence(c)
	expect(c, "", voided, because(engine.Void, "chi", march(2, 10)))
	c.MustDo(voided, engine.Confirm, "tam", march(2, 10))
	for _, id := range []string{late, followed} {
		c.MustDo(id, "withdraw", "binh", march(2, 11))
	}
	expect(c, "", followed, because(engine.Reopen, "binh", march(2, 12)))
	follower := openLicence(3, march(2, 13))
	follower.Follows = followed
	_, err := c.OpenCase(t.Context(), follower)
	Must(t, err)
	expect(c, "final", followed, engine.Command{Event: engine.Confirm, Actor: "chi", At: march(2, 14)})
	expect(c, "final", voided, because(engine.Reopen, "binh", march(2, 14)))
	expect(c, "", late, because(engine.Reopen, "binh", march(16, 16)))
	expect(c, "final", late, engine.Command{Event: engine.Confirm, Actor: "chi", At: march(17, 8)})
}

// Ten working days from Monday 2 March end on the 16th. With 5 and 6 March closed, they end on the 18th.
func TestRetroactiveDaysOffExtendDeadlineForReopeningCase(t *testing.T) {
	c := licenceCity(t)
	inTime, tooLate := newLicence(c), newLicence(c)
	for _, id := range []string{inTime, tooLate} {
		c.MustDo(id, "withdraw", "binh", march(2, 11))
	}
	expect(c, "final", inTime, because(engine.Reopen, "binh", march(17, 9)))

	c.Load(licenceWard("office", "", []string{
		`{date: "2026-03-05", title: Bão | Storm}`, `{date: "2026-03-06", title: Bão | Storm}`,
	}))
	expect(c, "", inTime, because(engine.Reopen, "binh", march(18, 15)))
	c.MustDo(inTime, engine.Confirm, "chi", march(18, 16))
	expect(c, "final", tooLate, because(engine.Reopen, "binh", march(19, 8)))
	c.CheckAudit()
}

func TestLapsedCaseCanBeReopenedIfApplicantSuppliedDocumentsInTime(t *testing.T) {
	c := licenceCity(t)
	id := newLicence(c)
	request := because("request", "chi", march(2, 10))
	request.Input[engine.KeyLacks] = []string{"plan"}
	expect(c, "", id, request)
	reopen := func(stated string) engine.Command {
		cmd := because(engine.Reopen, "binh", march(6, 9), engine.KeyStated, stated)
		cmd.Input["plan"] = ScanID
		return cmd
	}
	expect(c, "needs", id, because(engine.Reopen, "binh", march(6, 9)))
	expect(c, "needs", id, because(engine.Reopen, "binh", march(6, 9), engine.KeyStated, "2026-03-03T10:00"))
	expect(c, "needs", id, reopen("2026-03-02T09:30"))
	expect(c, "needs", id, reopen("2026-03-05T10:00"))
	expect(c, "", id, reopen("2026-03-03T10:00"))
	c.MustDo(id, engine.Confirm, "an", march(6, 10))
	// Both the reminder and the expiry came after the documents.
	if got := EntryKinds(c.Entries("ward", id)); !strings.HasSuffix(got, "reopened lifted lifted supplied") {
		t.Fatalf("journal: %s", got)
	}
	wantBlame(c, id, "idle held desk")
	c.MustDo(id, "supplied", "binh", march(6, 11))
	if legal := c.Row("ward", id).DeclaredTimer("legal"); len(legal.Pauses) != 1 || !legal.Pauses[0].To.Equal(march(3, 10)) {
		t.Errorf("the timer does not run from the stated time: %+v", legal)
	}
	c.CheckAudit()
}

func TestReopenedCaseUsesCurrentConfiguration(t *testing.T) {
	c := licenceCity(t)
	id := newLicence(c)
	due := c.Row("ward", id).DeclaredTimer("legal").Due
	c.MustDo(id, "withdraw", "binh", march(2, 10))
	c.Load(licenceWard("bureau", "", []string{`{date: "2026-03-05", title: Bão | Storm}`}))
	expect(c, "", id, because(engine.Reopen, "binh", march(3, 9)))
	c.MustDo(id, engine.Confirm, "chi", march(3, 9))
	if got := c.Row("ward", id); got.Assignee.Unit != "bureau" || !got.DeclaredTimer("legal").Due.Equal(due.AddDate(0, 0, 3)) {
		t.Errorf("held by %s, due %v", got.Assignee.Unit, got.DeclaredTimer("legal").Due)
	}
	c.CheckAudit()
}

func TestCaseReceivedOnPaperIsTimedFromStatedReceipt(t *testing.T) {
	c := licenceCity(t)
	o := openLicence(3, march(11, 9))
	o.ID, o.Received = "outage", "2026-03-04T09:00"
	if _, err := c.OpenCase(t.Context(), o); RefusalCode(err) != "needs" {
		t.Fatalf("without a reason: %v", err)
	}
	o.Input[engine.KeyReason] = "mất điện"
	for _, o.Received = range []string{"2026-03-12T09:00", "0206-03-04T09:00", "yesterday"} {
		if _, err := c.OpenCase(t.Context(), o); !errors.Is(err, errs.ErrRefused) && !errors.Is(err, errs.ErrInvalid) || len(c.Rows("ward")) > 0 {
			t.Fatalf("received %s: %v", o.Received, err)
		}
	}
	o.Received = "2026-03-04T09:00"
	Must(t, c.Advance(t.Context(), o.At))
	options, err := c.OpeningOptions(t.Context(), o)
	if Must(t, err); options.Options[0].Preview == nil || len(options.Options[0].Preview.Dues) != 1 {
		t.Fatalf("beforehand: %+v, %+v", options.Options[0].Preview, options.Options[0].Refusal)
	}
	opened, err := c.OpenCase(t.Context(), o)
	Must(t, err)
	id := opened.Case
	if again, err := c.OpenCase(t.Context(), o); err != nil || !again.Replayed || EntryKinds(c.Entries("ward", id)) != "opened correction_requested" {
		t.Fatalf("sent again: %v, %s", err, EntryKinds(c.Entries("ward", id)))
	}
	step := c.Row("ward", id).StepTimer.Due
	c.MustDo(id, engine.Confirm, "chi", march(11, 10))

	got := c.Row("ward", id)
	if legal := got.DeclaredTimer("legal"); legal.Due.Day() != 10 || !legal.FirstDue.Equal(legal.Due) || !legal.Expired || !got.StepTimer.Due.Equal(step) {
		t.Errorf("recounted: %+v, step %v", legal, got.StepTimer.Due)
	}
	wantBlame(c, id, "overdue held desk")
	slip, err := c.Slip(t.Context(), engine.SlipQuery{Kind: view.SlipReceipt, Case: id})
	if Must(t, err); !strings.Contains(slip.Received, "04") || !strings.Contains(slip.Due, "10") {
		t.Errorf("the receipt says %q, due %q", slip.Received, slip.Due)
	}
	expect(c, "needs", id, because(engine.ReceivedEarlier, "binh", march(11, 11), engine.KeyStated, "2026-03-11T10:30"))
	expect(c, "not_yours", id, because(engine.ReceivedEarlier, "em", march(11, 11), engine.KeyStated, "2026-03-03T09:00"))
	c.CheckAudit()
}

// An assignee who overruns a step by days cannot blame a gap of one minute between ending and reopening. But if the
// limit runs out during the gap, the overrun is charged to whoever ended the case.
func TestOverrunIsChargedToUnitThatEndedCaseOnlyIfTimeLimitExpiredBeforeReopening(t *testing.T) {
	for unit, reopenedAt := range map[string]time.Time{"office": march(2, 10).Add(time.Minute), "desk": march(5, 9)} {
		c := licenceCity(t)
		id := newLicence(c)
		c.MustDo(id, "withdraw", "binh", march(2, 10))
		expect(c, "", id, because(engine.Reopen, "binh", reopenedAt))
		c.MustDo(id, engine.Confirm, "chi", reopenedAt)
		c.MustDo(id, "sign", "chi", march(5, 10))

		overrun := map[string]int64{}
		for _, step := range c.CaseOf("ward", id).Breakdown.Steps {
			for _, charge := range step.Charges {
				overrun[Deref(charge.Party.Unit)] += charge.Seconds
			}
		}
		for _, charged := range []string{"desk", "office"} {
			if (overrun[charged] > 60) != (charged == unit) {
				t.Errorf("%s is %d seconds over, and %s was late", charged, overrun[charged], unit)
			}
		}
	}
}

// A correction that still awaits confirmation when the case ends must not be lost. Otherwise a late case could be made
// punctual by finishing it before the head confirms.
func TestPendingBackdatingOfReceiptCanBeConfirmedAfterCaseEnds(t *testing.T) {
	for _, ending := range [][]string{{"sign", "give"}, {"withdraw"}} {
		c := licenceCity(t)
		o := openLicence(3, march(11, 9))
		o.Received, o.Input[engine.KeyReason] = "2026-03-04T09:00", "mất điện"
		opened, err := c.OpenCase(t.Context(), o)
		Must(t, err)
		id := opened.Case
		for _, event := range ending {
			c.MustDo(id, event, map[bool]string{true: "chi", false: "binh"}[event == "sign"], march(11, 10))
		}
		head, at := "chi", march(12, 9)
		if len(ending) == 2 { // long after the case could be reopened
			head, at = "an", march(31, 9)
		}
		c.MustDo(id, engine.Confirm, head, at)
		report, err := report.For(c.Client).Report(t.Context(), report.ReportQuery{})
		if Must(t, err); report.Districts[0].Cases.Due.Late != 1 {
			t.Errorf("after %s it is counted as %+v", ending, report.Districts[0].Cases.Due)
		}
		expect(c, "final", id, because(engine.ReceivedEarlier, "binh", at, engine.KeyStated, "2026-03-03T09:00"))
		if len(ending) == 1 {
			expect(c, "", id, because(engine.Reopen, "binh", at))
			c.MustDo(id, engine.Confirm, "chi", at)
			if legal := c.Row("ward", id).DeclaredTimer("legal"); legal.Due.Day() != 10 || !legal.Expired {
				t.Errorf("reopened: %+v", legal)
			}
		}
		c.CheckAudit()
	}
}

// The opinion is asked for on Monday the 2nd, and due on Wednesday. The suspension takes the five working days from
// the 3rd to the 9th, so it is then due on the 11th.
func TestChildRequestDueDateMovesByWholeSuspensionOfReopenedParent(t *testing.T) {
	const halt = "      halt: {title: Halt, needs: [reason], suspends: 20 days}\n"
	permit := Replaced(ProcedureTexts["permit"], "      answered:", halt+"      answered:")
	permit = Replaced(permit, "procedure: opinion, at: police", "at: police, within: 2 working days, silence: agrees")
	c := CityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true})}, permit)
	parent, child := c.Consult(march(2, 10))

	for _, cmd := range []engine.Command{
		because("halt", "an", march(2, 18)),
		{Event: "withdraw", Actor: "binh", At: march(3, 9)},
		because(engine.Reopen, "binh", march(9, 9)),
		{Event: engine.Confirm, Actor: "an", At: march(9, 9)},
		because(engine.Resume, "an", march(9, 18)),
	} {
		expect(c, "", parent, cmd)
		Must(t, c.RunOnce(t.Context()))
	}

	got := c.CaseOf("police", child)
	if !Deref(got.EarliestDue).Equal(march(11, 17)) || got.AnyOverdue || len(got.Findings) > 0 {
		t.Errorf("the request is due %v with the findings %v, want %v and none", got.EarliestDue, got.Findings, march(11, 17))
	}
	c.CheckBreakdown(&got)
	c.CheckProofs(&got)
	c.CheckAudit()
}

// The applicant has until 24:00 on Wednesday 4 March. The case is withdrawn on Tuesday, and reopened on Friday.
func TestApplicantCanSupplyDocumentsAfterMistakenWithdrawalOutlastedTheWait(t *testing.T) {
	c := licenceCity(t)
	id := newLicence(c)
	request := because("request", "chi", march(2, 10))
	request.Input[engine.KeyLacks] = []string{"plan"}
	expect(c, "", id, request)
	c.MustDo(id, "withdraw", "binh", march(3, 9))
	expect(c, "", id, because(engine.Reopen, "binh", march(6, 9)))
	c.MustDo(id, engine.Confirm, "an", march(6, 10))

	supply := engine.Command{Event: "supplied", Actor: "binh", At: march(9, 16), Input: map[string]any{"plan": ScanID}}
	expect(c, "", id, supply)
	wantBlame(c, id)
	c.CheckAudit()
}
