package replay

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
)

// Each epoch begins at 10:00, and all work up to 09:00 is known to have survived.
func TestParentsEntryMayBeMissingOnlyIfItsDistrictIsElsewhereOrMayHaveLostIt(t *testing.T) {
	a, source := handmadeAudit(t)
	for _, cause := range []configlog.Cause{configlog.Restored, configlog.Left, configlog.Joined} {
		source.logs[string(cause)], _ = handmadeLog(t, "town", epochAt(10, cause, 0))
	}

	for name, x := range map[string]struct {
		cause     configlog.Cause
		delivered time.Time
		want      bool
	}{
		"the district was never here":  {"", clockAt(11, 0), true},
		"the district has left":        {configlog.Left, clockAt(11, 0), true},
		"the district has moved here":  {configlog.Joined, clockAt(9, 30), false},
		"sent as a restore was made":   {configlog.Restored, clockAt(10, 0), true},
		"sent after a restore":         {configlog.Restored, clockAt(10, 1), false},
		"sent before the loss of work": {configlog.Restored, clockAt(8, 59), false},
	} {
		if got := a.mayLackEntry(string(x.cause), x.delivered); got != x.want {
			t.Errorf("%s: the entry may be missing: %v, want %v", name, got, x.want)
		}
	}
}

func TestChildMustRecordTheVeryChangeThatItsParentSentToIt(t *testing.T) {
	sent := &journal.Entry{
		At: clockAt(9, 0), Notices: []journal.ChildNotice{{ID: "child", Change: journal.NoticeExtends}},
	}
	for name, x := range map[string]struct {
		child string
		alter func(*journal.Entry)
		want  bool
	}{
		"the change as it was sent":  {"child", func(*journal.Entry) {}, true},
		"a change sent to a sibling": {"sibling", func(*journal.Entry) {}, false},
		"another kind of change": {
			"child", func(e *journal.Entry) { e.Event = journal.EventParentSuspended }, false,
		},
		"a later due date":            {"child", func(e *journal.Entry) { e.Request.Due++ }, false},
		"a change before it was sent": {"child", func(e *journal.Entry) { e.Effective = clockAt(8, 59) }, false},
	} {
		recorded := &journal.Entry{At: clockAt(9, 5), Event: journal.EventParentExtended}
		x.alter(recorded)
		if got := sendsChange(sent, x.child, recorded); got != x.want {
			t.Errorf("%s is confirmed by the parent: %v, want %v", name, got, x.want)
		}
	}
}
