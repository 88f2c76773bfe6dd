package behaviour

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

const recordOffice = `language: 1
district: ward
calendar: england
units:
  room: {title: Reading room, officers: {ada: [archivist]}}
  till: {title: Till, officers: {cole: [cashier]}}
roles: {archivist: [room], cashier: [till]}
procedures: {archive-search: {}}
`

// inJanuary returns an hour of a day in January 2027, when England keeps UTC. The 11th is a Monday.
func inJanuary(day, hour int) time.Time {
	return time.Date(2027, time.January, day, hour, 0, 0, 0, time.UTC)
}

// archive is an office that runs the shipped example of a payment.
type archive struct {
	*City
	search string // the id of a case
}

// openedSearch returns a search that was opened on Monday 11 January. edits are pairs of an old and a new text in the
// procedure.
func openedSearch(t *testing.T, edits ...string) archive {
	ctx := t.Context()
	c := OpenCity(t, engine.Config{
		Store:     memory.New(memory.Config{Virtual: true}),
		Calendars: procedures.Calendar,
		Procedures: func(name string) ([]byte, error) {
			text, err := procedures.Load(name)
			return []byte(strings.NewReplacer(edits...).Replace(string(text))), err
		},
	})
	Must(t, c.Advance(ctx, inJanuary(11, 9)))
	c.Load(recordOffice)

	Must(t, c.Advance(ctx, inJanuary(11, 10)))
	filing := engine.Command{Actor: engine.ActorApplicant, Input: map[string]any{"subject": "The mill"}}
	opened, err := c.OpenCase(ctx, engine.Opening{Procedure: "archive-search", Command: filing})
	Must(t, err)
	return archive{c, opened.Case}
}

// chargedSearch is like [openedSearch], but the search was also charged £15 on Tuesday at 10:00.
func chargedSearch(t *testing.T, edits ...string) archive {
	a := openedSearch(t, edits...)
	Must(t, a.Advance(t.Context(), inJanuary(12, 10)))
	charge := map[string]any{"fee_due": 15, engine.KeyReason: "Pay at the till"}
	expect(a.City, "", a.search, engine.Command{Event: "charge", Actor: "ada", Input: charge})
	return a
}

// program returns the client of a service that has one task.
func (a archive) program(task string) *engine.Client {
	service := view.Service{Name: "bank", Procedures: []string{"archive-search"}, Tasks: []string{task}}
	return a.As(view.Identity{District: "ward", Service: &service})
}

// pay reports a bank transfer for the case, with the case's current ETag.
func (a archive) pay(transfer string, amount int) error {
	cmd := engine.Command{ID: transfer, Event: "paid", Input: map[string]any{"fee_paid": amount}}
	cmd.IfMatch = a.CaseOf("ward", a.search).ETag
	return ErrOf(a.program("payment").Do(a.T.Context(), a.search, cmd))
}

func TestBankPaymentIsAcceptedOnlyOnceAndOnlyForFullFee(t *testing.T) {
	a, ctx := chargedSearch(t), t.Context()
	listed, err := a.program("payment").Cases(ctx, view.Query{Task: "payment"})
	Must(t, err)
	if len(listed.Cases) != 1 || listed.Cases[0].WaitsFor != "applicant" {
		t.Fatalf("the bank sees %+v", listed.Cases)
	}

	paid := engine.Command{Event: "paid", IfMatch: a.CaseOf("ward", a.search).ETag, Input: map[string]any{"fee_paid": 15}}
	if _, err := a.program("post").Do(ctx, a.search, paid); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("the program of another task: %v", err)
	}
	for _, paid.Actor = range []string{engine.ActorApplicant, "ada"} {
		if _, err := a.Do(ctx, a.search, paid); RefusalCode(err) != "not_yours" {
			t.Errorf("%s says that it is paid: %v", paid.Actor, err)
		}
	}

	for _, transfer := range []struct {
		id     string
		amount int
		want   string // the code of the refusal
	}{{"t1", 14, "guard"}, {"t2", 15, ""}, {"t2", 15, ""}, {"t3", 15, "no_such_transition"}} {
		err := a.pay(transfer.id, transfer.amount)
		if (err == nil) != (transfer.want == "") || (err != nil && RefusalCode(err) != transfer.want) {
			t.Errorf("pay(%s, %d) = %v, want the refusal code %q (no error if that is empty)", transfer.id, transfer.amount, err, transfer.want)
		}
	}

	after := a.CaseOf("ward", a.search)
	if last := after.History[len(after.History)-1]; after.State != "copy" || last.Actor != "program" || after.Task != "" {
		t.Errorf("in %s, with the task %q, after %+v", after.State, after.Task, last)
	}
	a.CheckAudit()
}

func TestTheBankReadsTheFeeButNoNoteOrDocument(t *testing.T) {
	a, ctx := chargedSearch(t), t.Context()
	note := engine.Command{Event: engine.Note, Actor: "ada", Input: map[string]any{engine.KeyReason: "A forgery?"}}
	Must(t, ErrOf(a.Do(ctx, a.search, note)))

	bank := a.program("payment")
	seen, err := bank.Case(ctx, a.search)
	Must(t, err)
	if seen.IsReadable || seen.Values.Text("fee_due") != "15" {
		t.Errorf("readable: %t, with the values %v", seen.IsReadable, seen.Values)
	}
	for _, entry := range seen.History {
		if entry.ReasonText != "" {
			t.Errorf("the bank reads %q", entry.ReasonText)
		}
	}
	if _, err := bank.Attachment(ctx, a.search, "invoice"); !errors.Is(err, errs.ErrDenied) {
		t.Errorf("a document: %v", err)
	}

	// It may still hand in a document of its own.
	values := map[string]any{"fee_paid": 15, "fee_receipt": engine.OnPaper}
	Must(t, ErrOf(bank.Do(ctx, a.search, engine.Command{Event: "paid", IfMatch: seen.ETag, Input: values})))
	a.CheckAudit()
}

func TestBankPaymentIsRefusedAfterFeeWasPaidInCash(t *testing.T) {
	a := chargedSearch(t)
	inCash := engine.Command{Event: "paid", Actor: "cole", Input: map[string]any{"fee_paid": 15}}
	Must(t, ErrOf(a.Do(t.Context(), a.search, inCash)))

	if err := a.pay("t1", 15); RefusalCode(err) != "no_such_transition" {
		t.Errorf("a second payment: %v", err)
	}
	a.CheckAudit()
}

// The five working days would end on Monday the 18th, but the timer is paused from Tuesday the 12th to Thursday the
// 21st. The days of both transitions do not count as used, so all five are left: the 21st, 22nd, 25th, 26th and 27th.
func TestPaymentWaitCountsAsApplicantsTime(t *testing.T) {
	a := chargedSearch(t)
	Must(t, a.Advance(t.Context(), inJanuary(21, 10)))
	if waiting := a.CaseOf("ward", a.search); waiting.AnyOverdue || len(waiting.Findings) > 0 {
		t.Errorf("overdue %t, with %+v", waiting.AnyOverdue, waiting.Findings)
	}
	Must(t, a.pay("t1", 15))

	after := a.CaseOf("ward", a.search)
	for _, timer := range after.Timers {
		if timer.Name == "legal" && !Deref(timer.Due).Equal(inJanuary(27, 17)) {
			t.Errorf("due %v", timer.Due)
		}
	}

	var waited int64
	for _, span := range after.Breakdown.Spans {
		if span.Reason == "waiting" && span.Party == nil && Deref(span.Step) == "payment" {
			waited += span.Seconds
		}
	}
	if want := int64(7 * 8 * 3600); waited != want || len(after.Findings) > 0 { // seven office days of eight hours
		t.Errorf("waited %d seconds, want %d; findings %+v", waited, want, after.Findings)
	}
	a.CheckBreakdown(&after)
	a.CheckAudit()
}

func TestPaymentAfterDeadlineIsRefusedAndCaseLapsesWithoutFindings(t *testing.T) {
	a := chargedSearch(t)
	Must(t, a.Advance(t.Context(), inJanuary(25, 10))) // the ten days ended with Friday the 22nd

	if err := a.pay("t1", 15); RefusalCode(err) != "closed" {
		t.Errorf("a late payment: %v", err)
	}
	if after := a.CaseOf("ward", a.search); after.State != "lapsed" || len(after.Findings) > 0 {
		t.Errorf("in %s, with %+v", after.State, after.Findings)
	}
	a.CheckAudit()
}

func TestBackgroundTaskWorkerCannotConfirmPayment(t *testing.T) {
	ctx := t.Context()
	var seen []string
	worker := func(_ context.Context, c view.CaseDetail) (engine.Command, error) {
		seen = append(seen, c.State)
		return engine.Command{Event: "paid", Input: map[string]any{"fee_paid": 15}}, nil
	}
	if err := chargedSearch(t).Work(ctx, "payment", worker); !errors.Is(err, errs.ErrInvalid) {
		t.Errorf("a worker for a payment: %v", err)
	}

	// Here a program's own step has the same task. A correction makes the worker look at the waiting case.
	a := chargedSearch(t,
		"Copy the records", "Copy the records\n    task: payment",
		"Send the copies,", "Send the copies, by: [program, archivist],")
	Must(t, a.Work(ctx, "payment", worker))
	correction := map[string]any{"subject": "The old mill", engine.KeyReason: "misheard"}
	Must(t, ErrOf(a.Do(ctx, a.search, engine.Command{Event: engine.Correct, Actor: "cole", Input: correction})))
	Must(t, a.RunOnce(ctx))
	if len(seen) > 0 {
		t.Errorf("the worker was called in %v", seen)
	}
}
