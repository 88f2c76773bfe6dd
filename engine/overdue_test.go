package engine_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	. "github.com/motcua/motcua/engine/internal/testcity"
	"github.com/motcua/motcua/engine/view"
)

// The permit's first step is due on 3 March, and its result on the 9th.
func TestADelayNamesOnlyALimitThatIsStillMissed(t *testing.T) {
	wantDelay := func(c *City, id string, today int, dueDay int) {
		t.Helper()
		Must(t, c.Advance(t.Context(), march(today, 9)))
		delay := Deref(c.FindCases("ward", engine.Query{Overdue: true, Details: true})[0].Delay)
		if delay.Limit != "legal" || !delay.PassedAt.Equal(march(dueDay, 17)) {
			t.Errorf("the limit %q passed at %v", delay.Limit, delay.PassedAt)
		}
	}

	extendable := Replaced(ProcedureTexts["permit"], "{legal: 3 working days}", "{visit: 20 working days}")
	c := CityRunning(t, extendable)
	id := c.Open("").Case
	expect(c, "", id, because("more", "an", march(5, 9)))
	wantDelay(c, id, 11, 9)

	// A closure that is recorded late lifts the expiry of the 9th, and the clock then expires on the 11th.
	c = CityRunning(t, Replaced(ProcedureTexts["permit"], "within: 1 working day", "within: 20 working days"))
	id = c.Open("").Case
	wantDelay(c, id, 10, 9)
	c.Load(StaffedWard + `closures: [{date: "2026-03-04", title: Storm}, {date: "2026-03-05", title: Storm}]`)
	wantDelay(c, id, 12, 11)
}

func TestAReminderIsNotWordedAsAWarning(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	Must(t, c.Advance(t.Context(), march(12, 9)))

	var reminder view.Entry
	for _, e := range c.CaseOf("ward", id).Journal {
		if e.Kind == casefile.Warned {
			reminder = e
		}
	}
	if action := reminder.Brief.Action; !strings.HasPrefix(strings.ToLower(action), "still overdue: ") {
		t.Errorf("the reminder is worded %q", action)
	}
}

// The licence was received on 4 March, and its corrected size gives it eight working days instead of four.
func TestABackdatedReceiptFollowsACorrectedLimit(t *testing.T) {
	earlier := because(engine.ReceivedEarlier, "binh", march(6, 9), engine.Stated, "2026-03-04T09:00")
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
