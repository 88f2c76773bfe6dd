package finding

import (
	"fmt"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// setsByPosition is a configuration log that has another indicator set at each position.
type setsByPosition struct{ ward }

func (setsByPosition) IndicatorSet(position int64) *IndicatorSet {
	return &IndicatorSet{version: fmt.Sprint(position)}
}

func TestOnlyWorkBringsCaseUnderNewIndicatorSet(t *testing.T) {
	for _, c := range []struct {
		name    string
		kind    journal.Kind
		outcome procedure.Outcome
		want    string
	}{
		{"a transition", journal.Moved, "", "2"},
		{"an answer to a finding", journal.Answered, "", "1"},
		{"a new due date of an open case", journal.Recomputed, "", "2"},
		{"a new due date of an ended case", journal.Recomputed, procedure.Done, "1"},
		{"a retracted expiry of an ended case", journal.Retracted, procedure.Done, "1"},
		{"a reopening", journal.Reopened, procedure.Done, "2"},
	} {
		s := searchIn(t, "", journal.Entry{ConfigLog: 1}, journal.Entry{Kind: c.kind, ConfigLog: 2})
		s.Entries[1].Before.Outcome = c.outcome
		wantEqual(t, c.name, indicatorSetOfCase(setsByPosition{}, s.History).Version(), c.want)
	}
}
