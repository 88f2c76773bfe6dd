package sqlite

import (
	"fmt"
	"testing"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// benchCases is how many cases take turns.
const benchCases = 2000

// loaded returns a database of cases that have one entry each, and their IDs.
func loaded(b *testing.B) (*Store, []uuid.UUID) {
	b.Helper()
	s := create(b, false)
	b.Cleanup(func() { _ = s.Close() })
	enrol(b, s)
	var ids []uuid.UUID
	var batch []store.Change
	for range benchCases {
		id := uuid.Must(uuid.NewV7())
		ids = append(ids, id)
		batch = append(batch, change(id, 0, uuid.Must(uuid.NewV7())))
	}
	if _, err := s.Commit(ctx, batch); err != nil {
		b.Fatal(err)
	}
	return s, ids
}

// BenchmarkCommit measures commits for several batch sizes. Each batch is one transaction.
func BenchmarkCommit(b *testing.B) {
	for _, size := range []int{1, 16, 64} {
		b.Run(fmt.Sprintf("batch-%d", size), func(b *testing.B) {
			s, ids := loaded(b)
			for n := 0; b.Loop(); n++ {
				batch := make([]store.Change, size)
				for i := range batch {
					k := n*size + i
					batch[i] = change(ids[k%benchCases], int64(1+k/benchCases), uuid.Must(uuid.NewV7()))
				}
				out, err := s.Commit(ctx, batch)
				if err != nil || out[size-1].Kind != store.Won {
					b.Fatalf("Commit = %v, %v; want Won", out, err)
				}
			}
			perChange(b, size)
		})
	}
}

func perChange(b *testing.B, size int) {
	each := float64(b.Elapsed().Nanoseconds()) / float64(b.N*size)
	b.ReportMetric(each/1000, "us/change")
	b.ReportMetric(1e9/each, "changes/s")
}
