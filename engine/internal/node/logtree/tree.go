package logtree

import (
	"bytes"
	"context"
	"math/bits"
	"slices"
	"strconv"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/motcua/motcua/engine/internal/canonical"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/merkle"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// The tree over a log is cut into blocks of blockSize entries. Hashes inside a block are computed
// from the log when they are needed. Those above are kept, so that a seal reads one block and a
// proof two, however long the log is. A block's item in [kv.Tree] holds the hash of its last entry,
// and then the root of each subtree that ends with the block, from the lowest.
const (
	blockHeight = 12
	blockSize   = 1 << blockHeight
)

// tree reads the hashes of the tree over the first entries of a log. It serves one call.
type tree struct {
	ctx      context.Context // tlog passes none
	store    store.Store
	district string
	size     int64

	kept   int64                  // the blocks before this one have items
	items  map[int64][]byte       // by block, as read or computed
	blocks map[int64]*merkle.Tree // read for hashes inside them
}

// newTree returns the tree over the first size entries of a log.
func newTree(ctx context.Context, s store.Store, district string, size int64) (*tree, error) {
	t := &tree{
		ctx:      ctx,
		store:    s,
		district: district,
		size:     size,
		items:    map[int64][]byte{},
		blocks:   map[int64]*merkle.Tree{},
	}

	// The last blocks may have no item yet, or one from a log that a restore has lost. Items are written in the order
	// of their blocks, so the last valid one says how many are kept.
	for t.kept = size / blockSize; t.kept > 0; t.kept-- {
		isKept, err := t.isKept(t.kept - 1)
		if err != nil {
			return nil, err
		}
		if isKept {
			break
		}
	}
	return t, nil
}

// isKept reports whether a block has an item that was made from this log, and not from one that a
// restore has lost.
func (t *tree) isKept(block int64) (bool, error) {
	item, err := t.readItem(block)
	if err != nil {
		return false, err
	}
	if item == nil {
		return false, nil
	}

	// Only the first record is read, which is the last entry of the block.
	lastPosition := (block + 1) * blockSize
	for rec, err := range t.store.Log(t.ctx, t.district, lastPosition-1) {
		if err != nil {
			return false, err
		}
		return bytes.HasPrefix(item, rec.Hash[:]), nil
	}
	return false, nil
}

// readItem returns the stored item of a block, or nil if there is none of the right length.
func (t *tree) readItem(block int64) ([]byte, error) {
	item, err := kv.Tree.Bytes(t.ctx, t.store, t.district, strconv.FormatInt(block, 10))
	if err != nil {
		return nil, err
	}

	// A subtree of 2^k blocks ends with this one if 2^k divides the number of blocks so far.
	subtrees := 1 + bits.TrailingZeros64(uint64(block+1))
	if len(item) != (1+subtrees)*tlog.HashSize {
		return nil, nil
	}
	return item, nil
}

// item returns the item of a complete block. It computes one that is not kept, or whose stored item is unusable.
func (t *tree) item(block int64) (item []byte, err error) {
	if cached := t.items[block]; cached != nil {
		return cached, nil
	}

	// An item beyond the kept ones is not read, because it may be left from a log that a restore has lost.
	if block < t.kept {
		item, err = t.readItem(block)
		if err != nil {
			return nil, err
		}
	}
	if item == nil {
		item, err = t.computeItem(block)
		if err != nil {
			return nil, err
		}
	}

	t.items[block] = item
	return item, nil
}

// computeItem makes the item of a complete block from its entries and the items of earlier blocks.
func (t *tree) computeItem(block int64) ([]byte, error) {
	leaves, lastHash, err := t.readBlock(block)
	if err != nil {
		return nil, err
	}

	// The roots of the blocks are themselves the leaves of a tree, so tlog can compute the hashes above them.
	roots, err := tlog.StoredHashesForRecordHash(block, leaves.Root(blockSize), hashReader(t.above))
	if err != nil {
		return nil, err
	}

	item := slices.Clone(lastHash[:])
	for _, root := range roots {
		item = append(item, root[:]...)
	}
	return item, nil
}

// readBlock returns the tree over the entries of a block, and the hash of the last one.
func (t *tree) readBlock(block int64) (leaves *merkle.Tree, lastHash [32]byte, err error) {
	start := block * blockSize
	size := min(blockSize, t.size-start) // the last block may be incomplete
	rows := func(keys []store.Key) ([]store.Row, error) { return t.store.Rows(t.ctx, keys) }

	leaves = new(merkle.Tree)
	for leaf, err := range record.Leaves(t.district, t.store.Log(t.ctx, t.district, start), rows) {
		if err != nil {
			return nil, [32]byte{}, err
		}
		// A restored backup has a placeholder without a hash for a lost entry. A seal over it would rule out the repair.
		if leaf.Hash == [32]byte{} {
			return nil, [32]byte{}, &store.CorruptError{District: t.district, Why: canonical.Missing}
		}

		leaves.Append(leaf.TreeHash())
		if leaves.Size() == size {
			return leaves, leaf.Hash, nil
		}
	}

	// The log is shorter than the tree.
	why := canonical.Differs("position", start+leaves.Size(), t.size)
	return nil, [32]byte{}, &store.CorruptError{District: t.district, Why: why}
}

// above returns the root of the nth subtree of 2^level blocks.
func (t *tree) above(level int, n int64) (tlog.Hash, error) {
	lastBlock := (n+1)<<level - 1
	item, err := t.item(lastBlock)
	if err != nil {
		return tlog.Hash{}, err
	}
	return tlog.Hash(item[(1+level)*tlog.HashSize:]), nil
}

// hash returns the root of the nth subtree of 2^level entries. That of a whole block or more comes from the blocks'
// items. A lower one is not stored, and is computed from the entries of its block.
func (t *tree) hash(level int, n int64) (tlog.Hash, error) {
	if level >= blockHeight {
		return t.above(level-blockHeight, n)
	}

	subtreesPerBlock := int64(blockSize >> level)
	block := n / subtreesPerBlock
	if t.blocks[block] == nil {
		leaves, _, err := t.readBlock(block)
		if err != nil {
			return tlog.Hash{}, err
		}
		t.blocks[block] = leaves
	}

	index := tlog.StoredHashIndex(level, n%subtreesPerBlock)
	hashes, err := t.blocks[block].ReadHashes([]int64{index})
	if err != nil {
		return tlog.Hash{}, err
	}
	return hashes[0], nil
}

// ReadHashes implements [tlog.HashReader].
func (t *tree) ReadHashes(indexes []int64) ([]tlog.Hash, error) {
	return hashReader(t.hash)(indexes)
}

// hashReader makes a reader of a function that returns the root of the nth subtree of a level.
func hashReader(hash func(level int, n int64) (tlog.Hash, error)) tlog.HashReaderFunc {
	return func(indexes []int64) (hashes []tlog.Hash, err error) {
		hashes = make([]tlog.Hash, len(indexes))
		for i, index := range indexes {
			if hashes[i], err = hash(tlog.SplitStoredHashIndex(index)); err != nil {
				return nil, err
			}
		}
		return hashes, nil
	}
}

// Writer stores the upper hashes of the tree over one district's log. It is not safe for concurrent use.
type Writer struct {
	store    store.Store
	district string
	blocks   int64 // how many have items, as far as this writer knows
}

// NewWriter returns the writer of a district.
func NewWriter(s store.Store, district string) *Writer { return &Writer{store: s, district: district} }

// Extend writes the items of the complete blocks after the last one that is kept, in a log that ends at end.
func (w *Writer) Extend(ctx context.Context, end int64) error {
	// A smaller number than before counts as a change too: a restore has shortened the log, and blocks that fill again
	// need new items.
	complete := end / blockSize
	if complete == w.blocks {
		return nil
	}
	t, err := newTree(ctx, w.store, w.district, end)
	if err != nil {
		return err
	}

	for block := t.kept; block < complete; block++ {
		item, err := t.item(block)
		if err != nil {
			return err
		}
		if err := kv.Tree.PutBytes(ctx, w.store, w.district, strconv.FormatInt(block, 10), item); err != nil {
			return err
		}
	}

	w.blocks = complete
	return nil
}
