package cursor

import (
	"context"
	"iter"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/store"
)

func init() { testenv.FixProperties(20) }

// fakeLog is a store with one log, in which a record with bytes is a message.
type fakeLog struct {
	store.Store
	records []store.Record
}

func (*fakeLog) Cursor(context.Context, string, string) (int64, error) { return 0, nil }

func (l *fakeLog) Log(_ context.Context, _ string, after int64) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		for _, rec := range l.records[after:] {
			if !yield(rec, nil) {
				return
			}
		}
	}
}

// A reader must handle every message once, whoever writes the log and whichever attempts fail. The node's own commits
// may be reported to the reader in any order. The cursor must never pass a message that is not handled yet.
func TestReaderHandlesEveryMessageOnceDespiteFailures(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		log := &fakeLog{}
		r := NewReader(log, "", "", func(rec store.Record) bool { return rec.Bytes != nil })
		unheard := map[int64]logRange{} // own commits that the reader has not been given yet
		var handled []int64
		write := func(isOwn bool) {
			first := int64(len(log.records)) + 1
			var s logRange
			for range rapid.IntRange(1, 3).Draw(t, "entries") {
				s.last = int64(len(log.records)) + 1
				rec := store.Record{Position: s.last}
				if rapid.IntRange(0, 4).Draw(t, "message") == 0 {
					rec.Bytes = []byte("message")
					s.records = append(s.records, rec)
				}
				log.records = append(log.records, rec)
			}
			if isOwn {
				unheard[first] = s
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"own":   func(*rapid.T) { write(true) },
			"other": func(*rapid.T) { write(false) },
			"hear": func(t *rapid.T) {
				for first := range int64(len(log.records)) + 1 {
					if s, ok := unheard[first]; ok && rapid.Bool().Draw(t, "heard") {
						delete(unheard, first)
						r.Progress.AddOwn(first, s.last, s.records)
					}
				}
			},
			"catch up": func(t *rapid.T) {
				end := rapid.Int64Range(0, int64(len(log.records))).Draw(t, "end")
				err := r.CatchUp(t.Context(), end, func(page []store.Record) error {
					if !slices.IsSortedFunc(page, func(a, b store.Record) int { return int(a.Position - b.Position) }) {
						t.Fatalf("out of order: %v", page)
					}
					for _, rec := range page {
						if rapid.IntRange(0, 4).Draw(t, "failure") == 4 {
							r.Fail(rec.Position, rec.Case)
						} else {
							handled = append(handled, rec.Position)
						}
					}
					return nil
				})
				if err != nil || r.read < end {
					t.Fatalf("read up to %d of %d: %v", r.read, end, err)
				}
			},
			"": func(t *rapid.T) {
				var want []int64
				for _, rec := range log.records[:max(r.Progress.done, r.read)] {
					if r.wants(rec) {
						want = append(want, rec.Position)
					}
				}
				failed := slices.Collect(maps.Keys(r.failed))
				if got := slices.Sorted(slices.Values(slices.Concat(handled, failed))); !slices.Equal(got, want) {
					t.Fatalf("done up to %d, read up to %d: handled %v and failed %v, of %v", r.Progress.done, r.read, handled, r.failed, want)
				}
				if len(failed) > 0 && slices.Min(failed) <= max(r.Progress.done, r.Reached()) {
					t.Fatalf("done up to %d, although %v failed", r.Progress.done, r.failed)
				}
			},
		})
	})
}
