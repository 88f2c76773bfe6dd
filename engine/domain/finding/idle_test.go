package finding_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// See [world.do] for the notation of stories.

// The step is due on Monday 18 May. Two days of leave extend the expert's own turn until Wednesday.
func TestIdleOfficerIsNamedOnlyAfterTheirOwnTurnWithoutLeave(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.play("04/05/2026 08:00 desk open\n04/05/2026 08:00 expert claim")
	w.reorganise("04/05/2026 17:30", func(f *organisation.File) {
		tuesday := calendar.DateOf(2026, 5, 5)
		f.Leave = []organisation.Leave{{Officer: "expert", From: tuesday, To: tuesday + 1}}
	})
	w.do("20/05/2026 16:00")
	w.wantParties("idle", "held expert")
	w.do("21/05/2026 09:00")
	w.wantParties("idle", "held expert/expert")

	// A day that a head excuses extends the turn too.
	w.entries = withRuling(w.entries, "21/05/2026 09:00", "07/05/2026 08:00", "07/05/2026 17:00")
	w.wantParties("idle", "held expert")
}

// The step is due on 18 May, and the case on 1 June.
func TestIdleFindingSaysWhetherTheStallGoesOn(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.play("04/05/2026 08:00 desk open complex=true\n04/05/2026 08:00 expert claim\n19/05/2026 17:00")
	w.wantSentence("idle", "(96 h of working time); by then the step was late. There is still no action")

	w.do("20/05/2026 17:00 expert submit")
	w.wantSentence("idle", "(104 h of working time); by then the step was late")
	for _, f := range w.findings() {
		if strings.Contains(f.Condition.EN, "still no action") {
			t.Errorf("after the submission, %s says %q", f.Indicator, f.Condition.EN)
		}
	}
}
