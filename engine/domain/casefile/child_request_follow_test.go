package casefile

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
)

func TestExtensionThatAnOpenRequestFollowsReplacesOneThatItMissed(t *testing.T) {
	changes := ParentChanges{MissedDue: calendar.DateOf(2026, 3, 9), MissedFrom: march(3, 9)}
	changes.record(&journal.Entry{
		Kind: journal.RequestChanged, Event: journal.EventParentExtended, Actor: journal.Parent,
		Child: journal.RelativeEvent{ID: "parent", Seq: 8},
	}, false)
	if want := (ParentChanges{Count: 1, Extension: 8}); changes != want {
		t.Errorf("the request remembers %+v, want %+v", changes, want)
	}
}

func TestParentsChangeTakesEffectNoEarlierThanWhatTheTimersHaveRecorded(t *testing.T) {
	opened, later := march(2, 9), march(4, 9)
	for name, tt := range map[string]struct {
		edit                  func(*Case)
		suspension, extension time.Time
	}{
		"a reopening":     {func(c *Case) { c.Fold.Followed.reopened = later }, later, opened},
		"a timer's start": {func(c *Case) { c.StepTimer.Started = later }, later, opened},
		"the end of a pause": {
			func(c *Case) { c.StepTimer.Pauses = []calendar.Pause{{From: opened, To: later}} }, later, later,
		},
	} {
		c := Case{Opened: opened}
		tt.edit(&c)
		suspension := c.EarliestEffect(journal.EventParentSuspended)
		extension := c.EarliestEffect(journal.EventParentExtended)
		if !suspension.Equal(tt.suspension) || !extension.Equal(tt.extension) {
			t.Errorf("after %s: a suspension counts from %v and an extension from %v, want %v and %v",
				name, suspension, extension, tt.suspension, tt.extension)
		}
	}
}

func TestParentProlongsOnlyARequestsOwnSuspensionAndOnlyWhileItWantsTheAnswer(t *testing.T) {
	for _, tt := range []struct {
		suspendedBy       string
		isNotified, holds bool
	}{{"hold", false, true}, {"hold", true, false}, {journal.EventParentSuspended, false, false}} {
		c := Case{Notified: tt.isNotified, Suspension: journal.Suspension{Event: tt.suspendedBy}}
		c.Fold.Followed.prolongs = true
		if got := c.IsSuspensionProlonged(); got != tt.holds {
			t.Errorf("%+v: IsSuspensionProlonged() = %v, want %v", tt, got, tt.holds)
		}
	}
}
