package scheduler

import (
	"testing"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

func TestLogEntryStaysPendingUnlessSuccessfullyBuiltCaseSummaryIncludesIt(t *testing.T) {
	sound, damaged, failed := uuid.UUID{1}, uuid.UUID{2}, uuid.UUID{3}
	covered := coverage{end: 100, seqs: map[uuid.UUID]int64{}}
	covered.add([]store.Summary{
		{Case: sound, Seq: 5, Edition: record.ProvisionalEdition + 1},
		{Case: damaged, Seq: 5, Edition: record.ProvisionalEdition},
		{Case: failed, Seq: 5, Edition: record.ProvisionalEdition + 1},
	}, []uuid.UUID{failed})

	if left := covered.firstUncovered([]store.Record{{Case: sound, Seq: 5, Position: 100}}); len(left) > 0 {
		t.Errorf("the last entry of a summary is not covered: %v", left)
	}
	for name, rec := range map[string]store.Record{
		"a flag that the build appended":    {Case: sound, Seq: 6, Position: 101},
		"an entry made during the pass":     {Case: sound, Seq: 5, Position: 101},
		"a new entry after a restore":       {Case: sound, Seq: 6, Position: 90},
		"a damaged case":                    {Case: damaged, Seq: 5, Position: 90},
		"a case whose dependent has failed": {Case: failed, Seq: 5, Position: 90},
		"another case":                      {Case: uuid.UUID{4}, Seq: 1, Position: 90},
	} {
		if left := covered.firstUncovered([]store.Record{rec}); left[rec.Case] != rec.Position {
			t.Errorf("%s is taken as covered", name)
		}
	}
}
