package logtree

import (
	"context"

	"github.com/google/uuid"
	"golang.org/x/mod/sumdb/tlog"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/internal/merkle"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// CasesUpTo reads the first size entries of a district's log. It returns how many of them each case has, and the
// tree over them, for comparison with a seal. It hashes the entries themselves, and relies on no stored hash.
//
// The tree ends before the first entry that does not continue the journal of its case, so it may be smaller than size.
func CasesUpTo(ctx context.Context, s store.Store, district string, size int64) (map[store.Key]int64, tlog.Tree, error) {
	var tree merkle.Stream
	lengths := map[store.Key]int64{}
	heads := map[uuid.UUID][32]byte{}
	rows := func(keys []store.Key) ([]store.Row, error) { return s.Rows(ctx, keys) }
	for leaf, err := range record.Leaves(district, s.Log(ctx, district, 0), rows) {
		if tree.Size() == size {
			break
		}
		if err != nil {
			return nil, tlog.Tree{}, err
		}
		k := store.Key{District: district, Case: leaf.Case}
		prev, _, err := casefile.DecodeEntry(leaf.Bytes)
		if err != nil || !leaf.HasRow || prev != heads[k.Case] || leaf.Seq != lengths[k]+1 {
			break
		}
		leaf.Hash = journal.Hash(leaf.Bytes)
		heads[k.Case] = leaf.Hash
		lengths[k] = leaf.Seq
		tree.Append(leaf.TreeHash())
	}
	return lengths, tlog.Tree{N: tree.Size(), Hash: tree.Root()}, nil
}
