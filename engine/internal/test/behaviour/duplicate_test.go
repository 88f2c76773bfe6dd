package behaviour

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

const copyWard = `language: 1
district: ward
calendar: vietnam
units:
  top: {title: Leaders, head: hai, officers: {hai: [signer]}}
  desk: {title: Desk, parent: top, head: nam, officers: {nam: [one_stop], oanh: [one_stop, clerk]}}
roles: {one_stop: desk, signer: top, clerk: desk}
procedures: {certified-copy: {}}
`

// copyDesk is a ward that certifies copies. A copy that is received before 15:00 is due at 17:00.
type copyDesk struct{ *City }

func newCopyDesk(t *testing.T) copyDesk {
	c := OpenCity(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar, Procedures: procedures.Load,
	})
	c.Load(copyWard)
	c.Client = c.InLanguage("en")
	return copyDesk{c}
}

func copyOpening(name string, at time.Time) engine.Opening {
	input := map[string]any{"requester": name, "copies": 2, "original": engine.OnPaper, "copy": engine.OnPaper}
	return engine.Opening{Procedure: "certified-copy", Command: engine.Command{Actor: "oanh", At: at, Input: input}}
}

func (d copyDesk) receive(name string, at time.Time) string {
	return mustOpen(d.City, copyOpening(name, at))
}

// handOver ends a copy with its result, for a fee of 10,000.
func (d copyDesk) handOver(id string, at time.Time) string {
	input := map[string]any{"signed_by": "Hải", "fee_paid": 10000}
	expect(d.City, "", id, engine.Command{Event: "signed_on_paper", Actor: "oanh", At: at, Input: input})
	return id
}

func (d copyDesk) certify(name string, at time.Time) string {
	return d.handOver(d.receive(name, at), at)
}

func voidAsDuplicate(of string, at time.Time) engine.Command {
	return because(engine.Void, "oanh", at, engine.KeyDuplicateOf, of)
}

// wantAudited checks that the audit passes, and that one of its rows about a case says want.
func (d copyDesk) wantAudited(id, want string) {
	d.T.Helper()
	d.CheckAudit()
	verdict, err := audit.Replay(d.T.Context(), d.Store, audit.Options{})
	Must(d.T, err)

	var says []string
	for _, found := range verdict.Findings {
		for _, row := range found.Rows {
			if row.Case == d.CaseOf("ward", id).Number {
				says = append(says, row.What.EN)
			}
		}
	}
	if !slices.Contains(says, want) {
		d.T.Errorf("the audit says %q, want %q", says, want)
	}
}

func (d copyDesk) wantOnTimeInMarch(want int) {
	d.T.Helper()
	Must(d.T, d.RunOnce(d.T.Context()))
	overview, err := report.For(d.InDistrict("ward")).Overview(d.T.Context(), report.OverviewQuery{Period: "2026-03"})
	Must(d.T, err)
	due := d.WardReport(report.ReportQuery{From: "2026-03-01", To: "2026-03-31"}).Cases.Due
	if sum := overview.Total(); sum.OnTime != want || sum.Missed != 0 || due.Early+due.InTime != want || due.Late != 0 {
		d.T.Errorf("March has %+v in the overview and %+v in the report, want %d on time", sum.Counts, due, want)
	}
}

func TestDoubledCopyIsVoidedWithOneRequestAndOneConfirmation(t *testing.T) {
	d := newCopyDesk(t)
	first := d.certify("Âu Văn Hai", march(31, 9))
	number := d.CaseOf("ward", first).Number
	similar, err := d.SimilarCases(t.Context(), copyOpening("Âu Văn Hai", time.Time{}))
	if Must(t, err); !slices.Equal(similar, []view.SimilarCase{{Number: number, Granted: true}}) {
		t.Errorf("the similar cases are %+v, want the copy of this morning", similar)
	}
	double := d.certify("Âu Văn Hai", march(31, 10))

	// The slip is noticed in April, after the due date.
	expect(d.City, "needs", double, because(engine.Void, "oanh", march(32, 9)))
	expect(d.City, "", double, voidAsDuplicate(first, march(32, 9)))
	d.wantOnTimeInMarch(2)
	d.MustDo(double, engine.Confirm, "nam", march(33, 9))
	d.wantOnTimeInMarch(1)

	got := d.CaseOf("ward", double)
	d.CheckBreakdown(&got)
	if got.Outcome != "cancelled" || got.Result.Overdue || len(got.Findings) > 0 || got.HandedOver != nil {
		t.Errorf("the double is %+v with the findings %+v, want it voided and never late", got.Case, got.Findings)
	}
	if !got.Ended.Equal(march(33, 9)) {
		t.Errorf("the double was voided at %v, want the time of the confirmation", got.Ended)
	}
	expect(d.City, "final", double, because(engine.Reopen, "oanh", march(33, 10)))
	d.wantAudited(double, "Voided as a duplicate of "+number+"; 10,000 VND was paid, and stays in the books")
}

func TestAuditListsFeeOfDoubledCopyThatWasReopenedBeforeItsVoid(t *testing.T) {
	d := newCopyDesk(t)
	first, double := d.certify("Âu Văn Hai", march(2, 9)), d.certify("Âu Văn Hai", march(2, 10))
	for _, cmd := range []engine.Command{because(engine.Reopen, "oanh", march(2, 11)), voidAsDuplicate(first, march(2, 14))} {
		expect(d.City, "", double, cmd)
		d.MustDo(double, engine.Confirm, "nam", cmd.At)
	}
	d.wantAudited(double, "Voided as a duplicate of "+d.CaseOf("ward", first).Number+"; 10,000 VND was paid, and stays in the books")
}

func TestVoidingAsDuplicateOfFinishedCaseHidesNoDelayAndPocketsNoFee(t *testing.T) {
	const name = "Âu Văn Hai"
	for story, test := range map[string]struct {
		second func(d copyDesk) string // the first copy was certified on Monday 2 March at 09:00
		at     time.Time
		want   string
	}{
		"the copy of another applicant": {
			func(d copyDesk) string { return d.certify("Lê Thị Ba", march(2, 10)) }, march(2, 11), "final",
		},
		"the open case of another applicant": {
			func(d copyDesk) string { return d.receive("Lê Thị Ba", march(2, 10)) }, march(2, 11), "final",
		},
		"a copy of two days later": {
			func(d copyDesk) string { return d.certify(name, march(4, 9)) }, march(4, 10), "needs",
		},
		"a late copy of the next day": {
			func(d copyDesk) string { return d.receive(name, march(3, 9)) }, march(4, 10), "final",
		},
		"a second copy that is overdue": {
			func(d copyDesk) string { return d.receive(name, march(2, 10)) }, march(3, 9), "final",
		},
		"a second copy that was late": {
			func(d copyDesk) string { return d.handOver(d.receive(name, march(2, 10)), march(3, 9)) }, march(3, 10), "final",
		},
		"a copy that can no longer be reopened": {
			func(d copyDesk) string { return d.certify(name, march(2, 10)) }, march(17, 8), "final",
		},
	} {
		t.Run(story, func(t *testing.T) {
			d := newCopyDesk(t)
			first := d.certify(name, march(2, 9))
			expect(d.City, test.want, test.second(d), voidAsDuplicate(first, test.at))
		})
	}
}

func TestVoidOfEndedDuplicateIsCheckedAgainAtItsConfirmation(t *testing.T) {
	d := newCopyDesk(t)
	first, second := d.certify("Âu Văn Hai", march(2, 9)), d.certify("Âu Văn Hai", march(2, 10))
	third := d.certify("Âu Văn Hai", march(2, 11))
	expect(d.City, "", third, voidAsDuplicate(second, march(2, 14)))
	expect(d.City, "", second, voidAsDuplicate(first, march(2, 14)))
	expect(d.City, "not_yours", second, because(engine.Confirm, "oanh", march(2, 15)))
	d.MustDo(second, engine.Confirm, "nam", march(2, 15))
	expect(d.City, "final", third, because(engine.Confirm, "nam", march(2, 15))) // its original is gone

	expect(d.City, "", third, because(engine.Decline, "nam", march(2, 15)))
	expect(d.City, "", third, voidAsDuplicate(first, march(2, 16)))
	expect(d.City, "final", third, because(engine.Confirm, "nam", march(17, 8))) // ten working days ended on the 16th
}

func TestLinkToVoidedDuplicateDoesNotHideRefilingFromAudit(t *testing.T) {
	d := newCopyDesk(t)
	first, second := d.certify("Âu Văn Hai", march(2, 9)), d.receive("Âu Văn Hai", march(2, 10))
	expect(d.City, "", second, voidAsDuplicate(first, march(2, 16)))
	d.MustDo(second, engine.Confirm, "nam", march(2, 16))

	again := copyOpening("Âu Văn Hai", march(3, 9))
	again.Follows = second
	d.wantAudited(d.handOver(mustOpen(d.City, again), march(3, 10)), "voided")
}

// A copy is paid for at the hand-over, so a copy under the wrong procedure must be reopened before it can be voided.
func TestVoidSaysWhatWasPaidBeforeTheHandOverWasUndone(t *testing.T) {
	d := newCopyDesk(t)
	id := d.certify("Âu Văn Hai", march(2, 9))
	d.confirmed(id, notPaid(because(engine.Reopen, "oanh", march(2, 9))))
	d.confirmed(id, because(engine.Void, "oanh", march(2, 9)))

	replacement := copyOpening("Âu Văn Hai", march(2, 10))
	replacement.Follows = id
	want := "A payment of 10,000 VND was recorded in the voided case " + d.CaseOf("ward", id).Number
	if got := d.CaseOf("ward", mustOpen(d.City, replacement)).Caveat; !strings.HasPrefix(got, want) {
		t.Errorf("the replacement warns %q, want %q", got, want)
	}
	d.wantAudited(id, "Voided; 10,000 VND was recorded as paid")
}

func TestVoidAndReplacementSayHowMuchWasPaid(t *testing.T) {
	a, ctx := chargedSearch(t), t.Context()
	a.Client = a.InLanguage("en")
	a.Load(strings.Replace(recordOffice, "Reading room, officers: {ada: [archivist]", "Reading room, head: eve, officers: {eve: [archivist], ada: [archivist]", 1))
	Must(t, a.pay("t1", 15))
	paidIn := a.CaseOf("ward", a.search).Number

	void := func(id string) (says []string) {
		for _, cmd := range []engine.Command{because(engine.Void, "ada", time.Time{}), {Event: engine.Confirm, Actor: "eve"}} {
			options, err := a.Options(ctx, id, cmd)
			Must(t, err)
			result, err := a.Do(ctx, id, cmd)
			Must(t, err)
			answer, err := a.Describe(ctx, result)
			Must(t, err)
			says = append(says, options.Options[0].Preview.String()+answer.Entry.Message)
		}
		return says
	}
	for _, says := range void(a.search) {
		if !strings.Contains(says, "Book of fees: 15 paid on ") || !strings.Contains(says, "(15 was paid, and stays in the books)") {
			t.Errorf("the payment is missing from %q", says)
		}
	}

	// The first replacement is a mistake too.
	for range 2 {
		filing := engine.Command{Actor: "ada", Input: map[string]any{"subject": "The mill"}}
		a.search = mustOpen(a.City, engine.Opening{Procedure: "archive-search", Follows: a.search, Command: filing})
		if got := a.CaseOf("ward", a.search).Caveat; !strings.HasPrefix(got, "15 was paid on ") || !strings.Contains(got, paidIn) {
			t.Errorf("the replacement warns %q, want it to name the payment", got)
		}
		void(a.search)
	}
	a.CheckAudit()
}
