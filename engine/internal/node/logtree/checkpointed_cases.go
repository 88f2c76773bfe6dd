package logtree

import (
	"context"

	"github.com/google/uuid"
	"golang.org/x/mod/sumdb/tlog"

	"github.com/motcua/motcua/engine/internal/canonical"
	"github.com/motcua/motcua/engine/internal/merkle"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// CasesUpTo reads the first size entries of a district's log. It returns how many of them each case has, and the
// tree over them, for comparison with a seal. It hashes the entries themselves, and relies on no stored hash.
//
// The tree ends before the first entry that cannot be decoded, whose case has no row, or that does not continue the
// journal of its case. So it may be smaller than size.
func CasesUpTo(
	ctx context.Context, s store.Store, district string, size int64,
) (map[store.Key]int64, tlog.Tree, error) {
	var tree merkle.Stream
	lengths := map[store.Key]int64{}
	heads := map[uuid.UUID][32]byte{} // the hash of each case's last entry so far
	rows := func(keys []store.Key) ([]store.Row, error) { return s.Rows(ctx, keys) }

	for leaf, err := range record.Leaves(district, s.Log(ctx, district, 0), rows) {
		if tree.Size() == size { // first, because an error after the sealed entries does not matter
			break
		}
		if err != nil {
			return nil, tlog.Tree{}, err
		}

		// An entry that fails the tests below is no failure to read. It cuts the tree short, so the caller finds that
		// the log disagrees with the seal. The row is needed because a leaf includes the number of its case.
		key := store.Key{District: district, Case: leaf.Case}
		previousHash, _, err := journal.DecodeEntry(leaf.Bytes)
		if err != nil {
			break
		}
		continuesJournal := previousHash == heads[key.Case] && leaf.Seq == lengths[key]+1
		if !leaf.HasRow || !continuesJournal {
			break
		}

		leaf.Hash = canonical.Hash(leaf.Bytes)
		heads[key.Case] = leaf.Hash
		lengths[key] = leaf.Seq
		tree.Append(leaf.TreeHash())
	}
	return lengths, tlog.Tree{N: tree.Size(), Hash: tree.Root()}, nil
}
