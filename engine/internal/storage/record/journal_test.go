package record_test

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

var caseID = record.KeyID("ward", "a")

// storedCase returns a stored case with a valid hash chain of the given length: an opening, followed by transitions. If
// forge is not nil, it alters each entry before the entry is hashed.
func storedCase(t *testing.T, length int64, forge func(*journal.Entry)) *store.Loaded {
	stored := &store.Loaded{Row: store.Row{District: "ward", Case: caseID, Seq: length}}
	var prev [32]byte
	for seq := int64(1); seq <= length; seq++ {
		at := time.Date(2026, 3, 2, 9, int(seq), 0, 0, time.UTC)
		entry := journal.Entry{Seq: seq, At: at, Kind: journal.Moved, Event: "pass", To: "check"}
		if seq == 1 {
			entry.Kind = journal.Opened
			entry.Opening = &journal.Opening{Case: caseID.String(), District: "ward"}
		}
		if forge != nil {
			forge(&entry)
		}

		rec, err := record.EncodeEntry(prev, &entry)
		if err != nil {
			t.Fatal(err)
		}
		stored.Journal = append(stored.Journal, rec)
		prev = rec.Hash
	}
	return stored
}

// otherFrom returns a forge function for storedCase that makes the entries differ from entry seq on.
func otherFrom(seq int64) func(*journal.Entry) {
	return func(e *journal.Entry) {
		if e.Seq >= seq {
			e.To = "other"
		}
	}
}

func mustResume(t *testing.T, earlier *record.Journal, stored *store.Loaded) *record.Journal {
	t.Helper()
	folded, err := record.Resume(earlier, stored)
	if err != nil {
		t.Fatal(err)
	}
	return folded
}

func TestFoldRebuildsCaseFromJournalOrReturnsNotFound(t *testing.T) {
	stored := storedCase(t, 5, nil)
	folded, err := record.Fold(stored)
	if err != nil || len(folded.Entries) != 5 || folded.Case.Visits != 5 || folded.Head != stored.Journal[4].Hash {
		t.Errorf("Fold = %+v, %v; want 5 entries, 5 visits and the last hash as head", folded, err)
	}

	if _, err := record.Fold(new(store.Loaded)); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("a case that does not exist: %v", err)
	}
}

func TestDecodeRejectsDamagedJournalWithSameErrorAsFold(t *testing.T) {
	if entries, err := record.DecodeInto(nil, storedCase(t, 5, nil)); err != nil || len(entries) != 5 || entries[4].Seq != 5 {
		t.Errorf("a sound journal: %+v, %v", entries, err)
	}

	altered := storedCase(t, 3, nil)
	altered.Journal[2].Hash[0]++
	renumbered := storedCase(t, 1, func(e *journal.Entry) { e.Seq = 9 })
	renumbered.Journal[0].Seq = 1
	for name, stored := range map[string]*store.Loaded{
		"no case":          {},
		"altered":          altered,
		"renumbered":       renumbered,
		"no opening":       storedCase(t, 1, func(e *journal.Entry) { e.Opening = nil }),
		"another case":     storedCase(t, 1, func(e *journal.Entry) { e.Opening.Case = "b" }),
		"another district": storedCase(t, 1, func(e *journal.Entry) { e.Opening.District = "b" }),
		"back in time":     storedCase(t, 3, func(e *journal.Entry) { e.At = e.At.AddDate(0, 0, -int(e.Seq)) }),
	} {
		_, want := record.Fold(stored)
		if _, got := record.DecodeInto(nil, stored); got == nil || want == nil || got.Error() != want.Error() {
			t.Errorf("%s: %v, want %v", name, got, want)
		}
	}
}

func TestCorruptErrorIdentifiesDamagedEntry(t *testing.T) {
	without := func(i int) func(*store.Loaded) {
		return func(s *store.Loaded) { s.Journal = slices.Delete(s.Journal, i, i+1) }
	}
	forged := func(seq int64, forge func(*journal.Entry)) func(*store.Loaded) {
		return func(s *store.Loaded) {
			*s = *storedCase(t, 5, func(e *journal.Entry) {
				if e.Seq == seq {
					forge(e)
				}
			})
		}
	}
	const missing, unreadable, unchained = "it is missing", "the journal entry cannot be decoded", "of the previous entry"
	other := storedCase(t, 5, otherFrom(3)).Journal

	for name, x := range map[string]struct {
		damage func(*store.Loaded)
		seq    int64 // 0 for the row
		why    string
	}{
		"the first is lost":   {without(0), 1, missing},
		"the third is lost":   {without(2), 3, missing},
		"the last is lost":    {without(4), 5, missing},
		"all are lost":        {func(s *store.Loaded) { s.Journal = nil }, 1, missing},
		"the row is ahead":    {func(s *store.Loaded) { s.Seq = 9 }, 6, missing},
		"the row is behind":   {func(s *store.Loaded) { s.Seq = 4 }, 0, "the entry number is 4, not 5"},
		"lost and recounted":  {func(s *store.Loaded) { without(2)(s); s.Seq = 4 }, 3, missing},
		"the last renumbered": {func(s *store.Loaded) { s.Journal[4].Seq = 9 }, 5, missing},
		"truncated bytes":     {func(s *store.Loaded) { s.Journal[2].Bytes = s.Journal[2].Bytes[:9] }, 3, unreadable},
		"other bytes":         {func(s *store.Loaded) { s.Journal[2].Bytes = other[2].Bytes }, 3, "the fingerprint is"},
		"another hash":        {func(s *store.Loaded) { s.Journal[4].Hash[0]++ }, 5, "the fingerprint is"},
		"from another chain":  {func(s *store.Loaded) { s.Journal[3] = other[3] }, 4, unchained},
		"an impossible entry": {forged(3, func(e *journal.Entry) { e.Kind = journal.Resumed }), 3, unreadable},
		"of another case":     {forged(1, func(e *journal.Entry) { e.Opening.Case = "b" }), 1, "opens another case"},
		"found by the store": {func(s *store.Loaded) {
			s.Journal = s.Journal[:3]
			s.Damage = &store.CorruptError{District: "ward", Case: caseID, Seq: 4, Why: canonical.Differs("at", 1, 2)}
		}, 4, "the time is"},
	} {
		earlierFolds := map[string]*record.Journal{"Fold": nil, "Resume": mustResume(t, nil, storedCase(t, 2, nil))}
		for how, earlier := range earlierFolds {
			stored := storedCase(t, 5, nil)
			x.damage(stored)
			folded, err := record.Resume(earlier, stored)

			var got *store.CorruptError
			if folded != nil || !errors.As(err, &got) {
				t.Errorf("%s, by %s: %v", name, how, err)
				continue
			}
			if got.District != "ward" || got.Case != caseID || got.Seq != x.seq || !strings.Contains(got.Why.EN, x.why) {
				t.Errorf("%s, by %s: %v; want entry %d: %s", name, how, got, x.seq, x.why)
			}
		}
	}
}

func TestResumingFromCachedJournalGivesSameCaseAsFullReplay(t *testing.T) {
	earlier := mustResume(t, nil, storedCase(t, 3, nil))
	earlier.Entries = slices.Grow(earlier.Entries, 8) // room that two later folds must not share
	if mustResume(t, earlier, storedCase(t, 3, nil)) != earlier {
		t.Error("an unchanged journal is folded again")
	}

	journals := map[string]*store.Loaded{
		"longer":              storedCase(t, 5, nil),
		"longer in other way": storedCase(t, 5, otherFrom(4)),
		"rolled back":         storedCase(t, 2, nil),
		"rewritten":           storedCase(t, 3, otherFrom(3)),
		"rewritten, longer":   storedCase(t, 5, otherFrom(2)),
	}
	resumed := map[string]*record.Journal{}
	for name, stored := range journals {
		resumed[name] = mustResume(t, earlier, stored)
	}
	for name, stored := range journals {
		if want := mustResume(t, nil, stored); !reflect.DeepEqual(resumed[name], want) {
			t.Errorf("%s: %+v, want %+v", name, resumed[name].Case, want.Case)
		}
	}

	if !reflect.DeepEqual(earlier, mustResume(t, nil, storedCase(t, 3, nil))) {
		t.Error("the earlier fold was changed")
	}
}
