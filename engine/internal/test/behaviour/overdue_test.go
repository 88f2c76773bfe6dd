package behaviour

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/journal"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// The permit's first step is due on 3 March, and its result on the 9th.
func TestOverdueListIgnoresDeadlineMissesThatWereLaterCancelled(t *testing.T) {
	wantDelay := func(c *City, id string, today int, dueDay int) {
		t.Helper()
		Must(t, c.Advance(t.Context(), march(today, 9)))
		delay := Deref(c.FindCases("ward", view.Query{AnyOverdue: true, Details: true})[0].Delay)
		if delay.Limit != "legal" || !delay.PassedAt.Equal(march(dueDay, 17)) {
			t.Errorf("the limit %q passed at %v", delay.Limit, delay.PassedAt)
		}
	}

	extendable := Replaced(ProcedureTexts["permit"], "{legal: 3 working days}", "{visit: 20 working days}")
	c := CityRunning(t, extendable)
	id := c.Open("").Case
	expect(c, "", id, because("more", "an", march(5, 9)))
	wantDelay(c, id, 11, 9)

	// A closure that is recorded late retracts the expiry of the 9th, and the timer then expires on the 11th.
	c = CityRunning(t, Replaced(ProcedureTexts["permit"], "within: 1 working day", "within: 20 working days"))
	id = c.Open("").Case
	wantDelay(c, id, 10, 9)
	c.Load(StaffedWard + `closures: [{date: "2026-03-04", title: Storm}, {date: "2026-03-05", title: Storm}]`)
	wantDelay(c, id, 12, 11)
}

func TestReminderAfterDueDateSaysStillOverdue(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	Must(t, c.Advance(t.Context(), march(12, 9)))

	var reminder view.Entry
	for _, e := range c.CaseOf("ward", id).History {
		if e.Kind == journal.Warned {
			reminder = e
		}
	}
	if action := reminder.Brief.Action; !strings.HasPrefix(strings.ToLower(action), "still overdue: ") {
		t.Errorf("the reminder is worded %q", action)
	}
}

// The licence was received on 4 March, and its corrected size gives it eight working days instead of four.
func TestPrintedDueDateReflectsBackdatingAndCorrectedTimeLimitInEitherOrder(t *testing.T) {
	earlier := because(engine.ReceivedEarlier, "binh", march(6, 9), engine.KeyStated, "2026-03-04T09:00")
	larger := because(engine.Correct, "binh", march(6, 9), "size", "9")
	for _, corrections := range [][]engine.Command{{earlier, larger}, {larger, earlier}} {
		c := licenceCity(t)
		opened, err := c.OpenCase(t.Context(), openLicence(3, march(5, 9)))
		Must(t, err)
		for _, correction := range corrections {
			expect(c, "", opened.Case, correction)
			c.MustDo(opened.Case, engine.Confirm, "chi", march(6, 9))
		}

		slip, err := c.Slip(t.Context(), engine.SlipQuery{Case: opened.Case, Kind: view.SlipReceipt})
		Must(t, err)
		if !strings.Contains(slip.Due, "16/03/2026") {
			t.Errorf("with %s first, the receipt promises %s in %s", corrections[0].Event, slip.Due, slip.Limit)
		}
	}
}

// An earlier time of receipt can add more to a case's lateness than to anybody's overrun. The difference is attributed
// to the procedure. An officer's share may then fall below a fifth of the total, which is the threshold for the finding
// "overdue". The case stays overdue, and the officer's hours stay the same.
func TestBackdatingReceiptRemovesOverdueFindingIfOfficersShareOfDelayFallsBelowOneFifth(t *testing.T) {
	c := licenceCity(t)
	opened, err := c.OpenCase(t.Context(), openLicence(3, march(2, 9)))
	Must(t, err)
	id := opened.Case

	check := func(when string, wantLate time.Duration, wantShares map[string]time.Duration, wantFinding bool) {
		t.Helper()
		breakdown := c.CaseOf("ward", id).Breakdown
		if late := time.Duration(breakdown.LateSeconds) * time.Second; late != wantLate {
			t.Errorf("%s, the case is late by %v, want %v", when, late, wantLate)
		}
		if shares, total := wardShares(breakdown); !maps.Equal(shares, wantShares) || total != wantLate {
			t.Errorf("%s, the ward's shares are %v of %v, want %v of %v", when, shares, total, wantShares, wantLate)
		}
		if listed := c.CaseIDs(view.Query{AnyOverdue: true}); !slices.Contains(listed, id) {
			t.Errorf("%s, the overdue cases are %v, want %s among them", when, listed, id)
		}

		doc, err := report.For(c.Client).Report(t.Context(), report.ReportQuery{})
		Must(t, err)
		isOverdue := func(f report.CaseFinding) bool { return f.Case == id && f.Indicator == "overdue" }
		if got := slices.ContainsFunc(doc.Districts[0].Findings, isOverdue); got != wantFinding {
			t.Errorf("%s, the report has an overdue finding: %t, want %t", when, got, wantFinding)
		}
	}

	// Chi's step is due on Wednesday the 4th, and the result on Friday. The police keep within their limit.
	c.MustDo(id, engine.Claim, "chi", march(2, 9))
	c.MustDo(id, "consult", "chi", march(5, 10))
	Must(t, c.RunOnce(t.Context()))
	now := march(9, 15)
	Must(t, c.Advance(t.Context(), now))
	shares := map[string]time.Duration{"office/chi": 2 * time.Hour}
	check("before the correction", 6*time.Hour, shares, true)

	// A receipt on Sunday makes Monday the first of the four days, so the result was due eight working hours sooner.
	// The desk had only one working hour before it entered the case.
	expect(c, "", id, because(engine.ReceivedEarlier, "binh", now, engine.KeyStated, "2026-03-01T03:00"))
	c.MustDo(id, engine.Confirm, "chi", now)
	shares["desk/"] = time.Hour
	check("after the correction", 14*time.Hour, shares, false)
}

// Both receipts are on 3 March, so only the first correction moves the due date, from the 23rd to the 10th.
func TestOverdueFindingIsDatedAtFirstCorrectionThatMadeCaseLate(t *testing.T) {
	c := emptyCity(t)
	c.Load(officeFile("east", "commune"))
	adoptIn(c, "east", Replaced(kioskProcedure, "within: 5 working days", "within: 5 working days, stops: [ready]"))
	Must(t, c.Advance(t.Context(), march(16, 9)))
	c.Client = c.InDistrict("east")
	filing := engine.Command{Actor: "mai", Input: map[string]any{"owner": "Lan", "area": 9}}
	id := mustOpen(c, engine.Opening{Procedure: "kiosk", Command: filing})
	moveIn(c, "east", id, "grant", "mai")

	for i, stated := range []string{"2026-03-03T10:00", "2026-03-03T09:00"} {
		correction := because(engine.ReceivedEarlier, "mai", march(17+i, 9), engine.KeyStated, stated)
		Must(t, ErrOf(c.Do(t.Context(), id, correction)))
		moveIn(c, "east", id, engine.Confirm, "son")
	}

	findings := c.CaseOf("east", id).Findings
	i := slices.IndexFunc(findings, func(found view.Finding) bool { return found.Indicator == "overdue" })
	if i < 0 || !findings[i].Since.Equal(march(17, 9)) {
		t.Errorf("the findings are %+v, want overdue since 17 March at 09:00", findings)
	}
}
