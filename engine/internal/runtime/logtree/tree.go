package logtree

import (
	"bytes"
	"context"
	"math/bits"
	"slices"
	"strconv"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/internal/lib/merkle"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// The Merkle tree over a district's log is only partly stored. The log is divided into blocks of blockSize entries,
// numbered from 0. The hashes of whole blocks, and of larger subtrees, are stored. Hashes within a block are computed
// from the entries when needed. However long the log is, computing the root therefore reads only one block, and a proof
// reads two.
//
// Each complete block has one value in [kv.Tree], called its item. The item holds the hash of the block's last entry,
// followed by the root of each subtree that ends with the block, smallest first. For example, the item of block 3 has
// the roots over block 3, blocks 2-3 and blocks 0-3.
const (
	blockHeight = 12
	blockSize   = 1 << blockHeight
)

// tree supplies the hashes of a Merkle tree over a district's log, up to a fixed size. It implements [tlog.HashReader],
// caches what it reads, and is used for one request only.
//
// The log is divided into blocks of [blockSize] entries. The precomputed hashes of one block are called an item.
type tree struct {
	ctx      context.Context // stored because tlog.HashReader has no context parameter
	store    store.Store
	district string
	size     int64

	kept   int64                  // the number of leading blocks whose items are stored
	items  map[int64][]byte       // items read or computed so far, by block number
	blocks map[int64]*merkle.Tree // the trees within the blocks read so far, by block number
}

// newTree returns the Merkle tree over a district's log, up to the given number of entries. Precomputed hashes are
// stored for each block of [blockSize] entries. newTree finds out how many blocks have them; the hashes are read when
// needed.
func newTree(ctx context.Context, s store.Store, district string, size int64) (*tree, error) {
	t := &tree{
		ctx:      ctx,
		store:    s,
		district: district,
		size:     size,
		items:    map[int64][]byte{},
		blocks:   map[int64]*merkle.Tree{},
	}

	// Search backwards for the last block whose stored hashes are valid. Later blocks may have none yet, or stale ones
	// from before a restore. Blocks are stored in order, so all earlier blocks have hashes too.
	for t.kept = size / blockSize; t.kept > 0; t.kept-- {
		isKept, err := t.hasStoredItem(t.kept - 1)
		if err != nil {
			return nil, err
		}
		if isKept {
			break
		}
	}
	return t, nil
}

// hasStoredItem reports whether valid Merkle hashes are stored for a block of log entries. Stored hashes can be stale
// after a restore from backup, because the block may have been refilled with different entries. To detect that, each
// stored item begins with the hash of its block's last entry.
func (t *tree) hasStoredItem(block int64) (bool, error) {
	item, err := t.readItem(block)
	if err != nil {
		return false, err
	}
	if item == nil {
		return false, nil
	}

	// Read only one record, the last entry of the block.
	lastPosition := (block + 1) * blockSize
	for rec, err := range t.store.Log(t.ctx, t.district, lastPosition-1) {
		if err != nil {
			return false, err
		}
		return bytes.HasPrefix(item, rec.Hash[:]), nil
	}
	return false, nil
}

// readItem returns the Merkle hashes that are stored for a block of log entries, as one byte slice. It returns nil if
// nothing is stored, or if the stored value has the wrong length.
func (t *tree) readItem(block int64) ([]byte, error) {
	item, err := kv.Tree.Bytes(t.ctx, t.store, t.district, strconv.FormatInt(block, 10))
	if err != nil {
		return nil, err
	}

	// Expect the hash of the block's last entry, plus one root for each subtree that ends with this block. A subtree of
	// 2^k blocks ends here if 2^k divides block+1.
	subtrees := 1 + bits.TrailingZeros64(uint64(block+1))
	if len(item) != (1+subtrees)*tlog.HashSize {
		return nil, nil
	}
	return item, nil
}

// item returns the Merkle hashes for a complete block of log entries, in the format described at [blockSize]. It uses
// the stored hashes if they are valid, and otherwise computes them from the log. The result is cached in t.
func (t *tree) item(block int64) (item []byte, err error) {
	if cached := t.items[block]; cached != nil {
		return cached, nil
	}

	// Only the first t.kept blocks have valid stored hashes. Anything stored beyond them may be left over from before a
	// restore.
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

// computeItem computes the value that is stored for a complete block of log entries. The value is the hash of the
// block's last entry, followed by the root of each Merkle subtree that ends with the block, smallest first.
func (t *tree) computeItem(block int64) ([]byte, error) {
	leaves, lastHash, err := t.readBlock(block)
	if err != nil {
		return nil, err
	}

	// Treat the root of each block as a leaf of a smaller tree, so that tlog can compute the higher levels.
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

// readBlock reads one block of [blockSize] entries from the district's log. It returns the Merkle tree over those
// entries, and the hash of the last entry. It returns a *store.CorruptError if an entry is missing.
func (t *tree) readBlock(block int64) (leaves *merkle.Tree, lastHash [32]byte, err error) {
	start := block * blockSize
	size := min(blockSize, t.size-start) // the last block may be incomplete
	rows := func(keys []store.Key) ([]store.Row, error) { return t.store.Rows(t.ctx, keys) }

	leaves = new(merkle.Tree)
	for leaf, err := range record.Leaves(t.district, t.store.Log(t.ctx, t.district, start), rows) {
		if err != nil {
			return nil, [32]byte{}, err
		}
		// A restored backup has a placeholder without a hash in place of a lost entry. Refuse it, because a checkpoint
		// that covered the placeholder would make it impossible to repair the entry later.
		if leaf.Hash == [32]byte{} {
			return nil, [32]byte{}, &store.CorruptError{District: t.district, Why: canonical.Missing}
		}

		leaves.Append(leaf.TreeHash())
		if leaves.Size() == size {
			return leaves, leaf.Hash, nil
		}
	}

	// The log has fewer than t.size entries.
	why := canonical.Differs("position", start+leaves.Size(), t.size)
	return nil, [32]byte{}, &store.CorruptError{District: t.district, Why: why}
}

// above returns the Merkle root of the nth group of 2^level blocks of log entries, counting from 0. For example, level
// 1 and n = 2 give the root over blocks 4 and 5.
//
// That root is stored with the group's last block. The stored value starts with an entry hash, which is skipped here,
// followed by one root per level.
func (t *tree) above(level int, n int64) (tlog.Hash, error) {
	lastBlock := (n+1)<<level - 1
	item, err := t.item(lastBlock)
	if err != nil {
		return tlog.Hash{}, err
	}
	return tlog.Hash(item[(1+level)*tlog.HashSize:]), nil
}

// hash returns the Merkle root of the nth group of 2^level log entries, counting from 0.
//
// The log is divided into blocks of blockSize entries. If the group covers one or more whole blocks, its root is
// usually stored. The root of a smaller group is computed from the entries of the enclosing block.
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

// hashReader adapts a function to the [tlog.HashReader] interface. The function must return the hash of the nth node at
// a given level of a Merkle tree.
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

// Writer stores the upper levels of the Merkle tree over one district's log, so that checkpoints and proofs need not
// read the whole log. The scheduler calls [Writer.Extend] as the log grows. A Writer is not safe for concurrent use.
type Writer struct {
	store    store.Store
	district string
	blocks   int64 // the number of complete blocks at the last successful Extend
}

// NewWriter returns a Writer for the log of a district.
func NewWriter(s store.Store, district string) *Writer { return &Writer{store: s, district: district} }

// Extend computes and stores the Merkle hashes for the blocks of [blockSize] log entries that have filled up since
// hashes were last stored. The end parameter is the current number of entries in the district's log.
func (w *Writer) Extend(ctx context.Context, end int64) error {
	// Test for equality, because a restore can shorten the log. Blocks that then fill up again need new hashes.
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
