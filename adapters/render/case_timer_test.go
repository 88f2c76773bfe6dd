package render

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

func TestTimerRowPutsOverdueLabelOnTimeLimitRatherThanOnPromisedDate(t *testing.T) {
	promised := time.Date(2027, time.April, 26, 10, 0, 0, 0, time.UTC)
	timer := view.Timer{Title: "Decision", Deadline: view.Deadline{Missed: true, Promised: &promised}}

	rows := NewPrinter(i18n.EN).timerRows(&view.CaseDetail{Timers: []view.Timer{timer}})
	if got, want := rows[0][1], "Decision: stopped — overdue; promised: 26/04/2027"; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want the prefix %q", got, want)
	}
}
