package logtree

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"iter"
	"slices"
	"testing"

	"github.com/google/uuid"
	"github.com/transparency-dev/merkle/rfc6962"
	"github.com/transparency-dev/merkle/testonly"
	"golang.org/x/mod/sumdb/tlog"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/internal/lib/merkle"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// madeUpLog is a store with an endless generated log, in which each case has three entries. From position fork on, the
// entries differ, as after a restore. The store counts the entries that are read.
type madeUpLog struct {
	store.Store
	fork, read int64
}

func (s *madeUpLog) entry(position int64) (rec store.Record, number store.Number) {
	rec = store.Record{Position: position, Hash: sha256.Sum256(fmt.Append(nil, position, position >= s.fork))}
	binary.BigEndian.PutUint64(rec.Case[:], uint64(position/3+1))
	return rec, numberOf(rec.Case)
}

func numberOf(id uuid.UUID) store.Number {
	return store.Number{Series: "H29-", Count: int64(binary.BigEndian.Uint64(id[:]))}
}

func (s *madeUpLog) Log(_ context.Context, _ string, after int64) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		for more := true; more; s.read++ {
			after++
			rec, _ := s.entry(after)
			more = yield(rec, nil)
		}
	}
}

func (s *madeUpLog) Rows(_ context.Context, keys []store.Key) (rows []store.Row, _ error) {
	for _, k := range keys {
		rows = append(rows, store.Row{Seq: 1, Number: numberOf(k.Case)})
	}
	return rows, nil
}

// Roots and proofs must equal those of another Merkle tree library, whichever hashes are stored. With all hashes
// stored, their cost must not depend on the length of the log.
func TestMerkleRootsAndProofsMatchIndependentRFC6962Library(t *testing.T) {
	const size = 11*blockSize + 5
	s := &madeUpLog{Store: memory.New(memory.Config{}), fork: size + 1}
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	same := func(what string, got []tlog.Hash, want [][]byte) {
		t.Helper()
		if !slices.EqualFunc(got, want, func(a tlog.Hash, b []byte) bool { return bytes.Equal(a[:], b) }) {
			t.Errorf("%s: got %v, want %x", what, got, want)
		}
	}
	keep := func(end int64) {
		check(NewWriter(s, "ward").Extend(t.Context(), end))
	}
	var other *testonly.Tree
	rebuild := func() {
		other = testonly.New(rfc6962.DefaultHasher)
		var stream merkle.Stream
		for position := int64(1); position <= size; position++ {
			if position%1000 < 70 {
				same("a stream's root", []tlog.Hash{stream.Root()}, [][]byte{other.Hash()})
			}
			rec, number := s.entry(position)
			other.AppendData(append(rec.Hash[:], number.String()...))
			stream.Append(merkle.EntryLeaf(rec.Hash, number.String()))
		}
	}
	compare := func(n int64, earlier ...int64) {
		t.Helper()
		tree, err := newTree(t.Context(), s, "ward", n)
		check(err)
		root, err := tlog.TreeHash(n, tree)
		check(err)
		same(fmt.Sprint("root ", n), []tlog.Hash{root}, [][]byte{other.HashAt(uint64(n))})
		for _, m := range earlier {
			consistency, err := tlog.ProveTree(n, m, tree)
			check(err)
			want, err := other.ConsistencyProof(uint64(m), uint64(n))
			check(err)
			same(fmt.Sprint("consistency ", m, n), consistency, want)
			inclusion, err := tlog.ProveRecord(n, m-1, tree)
			check(err)
			want, err = other.InclusionProof(uint64(m-1), uint64(n))
			check(err)
			same(fmt.Sprint("inclusion ", m, n), inclusion, want)
		}
	}
	rebuild()
	for _, kept := range []int64{0, 3*blockSize + 1, size} {
		keep(kept)
		compare(0)
		compare(7, 1, 4, 7)
		compare(blockSize, 1, blockSize-1, blockSize)
		compare(size, 1, blockSize, blockSize+1, 7*blockSize+99, size-1)
	}
	s.read = 0
	if compare(size, 5*blockSize+17); s.read > 2*blockSize {
		t.Errorf("a seal with its proof has read %d entries", s.read)
	}

	check(s.PutItems(t.Context(), "ward", []store.Item{{Kind: kv.Tree.Kind(), Name: "7"}, {Kind: kv.Tree.Kind(), Name: "3", Value: []byte("damaged")}}))
	compare(size, 1, 3*blockSize)

	s.fork = 9*blockSize - 2 // after a restore, the items of the lost blocks are not trusted
	rebuild()
	compare(size, 9*blockSize)
	keep(size)
	compare(size, 9*blockSize)
}
