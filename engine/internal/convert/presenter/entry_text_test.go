package presenter_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
)

func TestStepExpiryBlamesNobodyIfOldRulesDeductedEarlierTurns(t *testing.T) {
	for _, test := range []struct {
		name                    string
		startRules, expiryRules journal.Edition
		used                    int64
		want                    bool
	}{
		{"a first turn", 7, 7, 0, false},
		{"part of the time used", 7, 7, 25, true},
		{"all of the time used", 7, 7, 55, true},
		{"an expiry after the upgrade", 7, 8, 55, true},
		{"the holder's own turn, resumed", 8, 8, 25, false},
	} {
		start := sla.Change{Timer: sla.StepTimer, Kind: sla.Start, Balance: sla.Balance{Allowed: 45, Used: test.used}}
		entries := []journal.Entry{
			{Seq: 1, Rules: test.startRules, TimerChanges: []sla.Change{start}},
			{Seq: 2, Rules: test.expiryRules, Deadline: journal.DeadlineEvent{Timer: sla.StepTimer, Class: journal.Overdue}},
			{Seq: 3, Rules: 8, TimerChanges: []sla.Change{{Timer: sla.StepTimer, Kind: sla.Start}}},
		}
		c := &presenter.Case{File: &casefile.Case{}, History: &history.History{}}
		for i := range entries {
			c.History.Entries = append(c.History.Entries, history.Entry{Recorded: &entries[i]})
		}
		if got := c.IsSharedExpiry(&entries[1]); got != test.want {
			t.Errorf("%s: IsSharedExpiry = %v, want %v", test.name, got, test.want)
		}
	}
}

func TestTimeOfEarlierTurnsIsNotAttributedToPresentTurn(t *testing.T) {
	notes := map[journal.Edition]string{7: "Earlier turns in this step used 55", 8: "This turn had already used 55"}
	for rules, want := range notes {
		c := &presenter.Case{File: &casefile.Case{}}
		c.File.StepTimer.Balance = sla.Balance{Allowed: 45, Used: 55}
		c.File.Fold.Turn.Rules = rules
		if got := c.EarlierVisits().In(i18n.EN); !strings.HasPrefix(got, want) {
			t.Errorf("under edition %d the note is %q, want %q", rules, got, want)
		}
	}
}
