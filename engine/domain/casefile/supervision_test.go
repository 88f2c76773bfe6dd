package casefile

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
)

func TestRulingMustCoverAPastPeriodOrRevokeAnEarlierEntry(t *testing.T) {
	from, now := march(2, 9), march(4, 9)
	for _, tt := range []struct {
		name    string
		kind    journal.Kind
		ruling  *journal.Ruling
		isValid bool
	}{
		{"a note", journal.Noted, nil, true},
		{"a note with a ruling", journal.Noted, &journal.Ruling{From: from, To: now}, false},
		{"a ruling that says nothing", journal.Ruled, nil, false},
		{"a period that has just ended", journal.Ruled, &journal.Ruling{From: from, To: now}, true},
		{"a period without a start", journal.Ruled, &journal.Ruling{To: now}, false},
		{"an empty period", journal.Ruled, &journal.Ruling{From: from, To: from}, false},
		{"a period that is not over", journal.Ruled, &journal.Ruling{From: from, To: march(4, 10)}, false},
		{"a revocation of the first entry", journal.Ruled, &journal.Ruling{Revokes: 1}, true},
		{"a revocation of no entry", journal.Ruled, &journal.Ruling{Revokes: -1}, false},
		{"a revocation of itself", journal.Ruled, &journal.Ruling{Revokes: 5}, false},
		{"a revocation that blames a unit", journal.Ruled, &journal.Ruling{Revokes: 4, Charge: "works"}, false},
	} {
		problem := checkRulingEntry(&journal.Entry{Seq: 5, At: now, Kind: tt.kind, Ruling: tt.ruling})
		if (problem == "") != tt.isValid {
			t.Errorf("%s: the problem is %q, want valid = %v", tt.name, problem, tt.isValid)
		}
	}
}
