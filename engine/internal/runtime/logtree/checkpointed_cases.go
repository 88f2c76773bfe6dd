package logtree

import (
	"context"

	"github.com/google/uuid"
	"golang.org/x/mod/sumdb/tlog"

	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/lib/merkle"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// CasesUpTo reads the given number of entries from the start of a district's log, and returns how many belong to each
// case. An auditor uses the counts to see the cases as they were at a checkpoint.
//
// It also returns the size and Merkle root of the entries, for comparison with that checkpoint. The root is computed
// from the entries' bytes, so no stored hash is trusted.
//
// Reading stops early, without an error, at an entry that cannot be decoded, has no stored case, or breaks its case's
// hash chain. The returned tree is then smaller than requested.
func CasesUpTo(
	ctx context.Context, s store.Store, district string, size int64,
) (map[store.Key]int64, tlog.Tree, error) {
	var tree merkle.Stream
	lengths := map[store.Key]int64{}
	heads := map[uuid.UUID][32]byte{} // the hash of each case's last entry so far
	rows := func(keys []store.Key) ([]store.Row, error) { return s.Rows(ctx, keys) }

	for leaf, err := range record.Leaves(district, s.Log(ctx, district, 0), rows) {
		if tree.Size() == size { // before err, because an error beyond the requested entries does not matter
			break
		}
		if err != nil {
			return nil, tlog.Tree{}, err
		}

		// Stop at an invalid entry without returning an error. The tree is then too short, so the caller finds that the
		// log disagrees with the checkpoint. The case's row must exist because a leaf includes the case number.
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
