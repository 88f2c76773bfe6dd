package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
)

func TestOnlyTimeoutOfAnOpinionThatShouldHaveHadMoreTimeIsDisregarded(t *testing.T) {
	asking, _ := askingSafety(t)
	delegating := atOffice(t, boundary, "hill")
	timeout := inMarch("09 17:00")
	silent := ChildEnd{IsSilent: true, Followed: 1, At: timeout}
	missedNotice := ChildEnd{IsSilent: true, At: timeout}

	for _, tt := range []struct {
		name           string
		parent         *world
		end            ChildEnd
		isSuspended    bool
		suspendedUntil string
		want           bool
	}{
		{"a timeout after the notice arrived", asking, silent, false, "03 09:00", false},
		{"a timeout before the notice arrived", asking, missedNotice, false, "03 09:00", true},
		{"an answer before the notice arrived", asking, ChildEnd{At: timeout}, false, "03 09:00", false},
		{"a timeout while the parent is still suspended", asking, silent, true, "03 09:00", true},
		{"a timeout during a suspension that has ended", asking, silent, false, "09 17:01", true},
		{"a timeout at the end of a suspension", asking, silent, false, "09 17:00", false},
		{"a timeout of delegated steps before the notice arrived", delegating, missedNotice, false, "03 09:00", false},
	} {
		d := env{m: tt.parent.m, c: tt.parent.c.Clone()}
		if tt.isSuspended {
			d.c.Suspension.Event = "suspend"
		}
		child := &d.c.Children[0]
		child.Changes, child.SuspendedUntil = 1, inMarch(tt.suspendedUntil)
		if got := d.isCrossed(child, &tt.end); got != tt.want {
			t.Errorf("%s: disregarded = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestEarliestDateForAnAnswerIsTheFirstThatClosesAfterTheGivenTime(t *testing.T) {
	d := env{cal: weekdays(t), c: new(casefile.Case), cmd: new(Command)}
	for after, want := range map[string]string{
		"02 16:59": "2026-03-02",
		"02 17:00": "2026-03-03", // an extension must go beyond the old due date, which is a closing time
		"02 23:00": "2026-03-03",
	} {
		if got := d.requestDueField(inMarch(after)).Min; got != want {
			t.Errorf("after %s, the earliest date is %s, want %s", after, got, want)
		}
	}
}
