// Package logtree builds Merkle trees over a district's two logs: the log of all its journal entries, and its
// configuration log. Audits and backups use the trees to make checkpoints (signed root hashes that reveal later
// tampering) and proofs.
//
// [ReadTrees] builds the trees for one request. The scheduler uses a [Writer] to store the upper levels of the entry
// log's tree, so that a checkpoint does not get slower as the log grows.
//
// Package checkpoint defines the format of a checkpoint, and package replay verifies checkpoints.
package logtree

import (
	"context"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/lib/merkle"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// Trees holds two Merkle trees: one over a district's log of journal entries, and one over its configuration log. Its
// methods sign the root hashes and produce proofs. Use a Trees value for one request only, because it keeps the context
// that was passed to [ReadTrees].
type Trees struct {
	checkpoint.Body
	// Records holds the records that the configuration log's tree covers.
	Records []store.ConfigLogRecord

	log       *tree
	configLog merkle.Tree
}

// ReadTrees builds two Merkle trees for a district: one over its journal entries, and one over its configuration
// records. The fields d.Log and d.ConfigLog give the number of leaves in each tree. The stored logs must be at least
// that long.
//
// It reads the whole configuration log. For the journal entries, it uses the hashes that a [Writer] has stored, and
// reads only the entries that those hashes do not cover.
func ReadTrees(ctx context.Context, s store.Store, d store.District) (*Trees, error) {
	t := &Trees{Body: checkpoint.Body{District: d.Name}}
	if err := t.readConfigLog(ctx, s, d.ConfigLog); err != nil {
		return nil, err
	}

	log, err := newTree(ctx, s, d.Name, d.Log)
	if err != nil {
		return nil, err
	}
	t.log = log
	t.Log.N = d.Log
	t.Log.Hash, err = tlog.TreeHash(d.Log, log)
	if err != nil {
		return nil, err
	}
	return t, nil
}

// readConfigLog builds a Merkle tree of the given size from the start of the district's configuration log, and stores
// the tree and its records in t.
//
// It also sets t.Epoch to the last epoch that those records mention. An epoch is one generation of the database, begun
// for example by a restore.
func (t *Trees) readConfigLog(ctx context.Context, s store.Store, size int64) error {
	for rec, err := range s.ConfigLog(ctx, t.District, 0) {
		if err != nil {
			return err
		}
		if t.configLog.Size() == size { // later records are outside the requested tree
			break
		}

		t.configLog.Append(merkle.RecordLeaf(rec.Hash))
		t.Records = append(t.Records, rec)
		if rec.Kind == configlog.EpochKind {
			epoch, _ := configlog.Decode(rec.Bytes) // an audit reports a record that cannot be decoded
			t.Epoch = epoch.Key
		}
	}

	// The caller asks only for records that should exist, so a shorter log is corrupt.
	if t.configLog.Size() != size {
		why := canonical.Differs("register_size", size, t.configLog.Size())
		return &store.CorruptError{District: t.District, Why: why}
	}
	t.ConfigLog = tlog.Tree{N: size, Hash: t.configLog.Root(size)}
	return nil
}

// Checkpoint returns a signed statement of the trees' sizes and root hashes. Anyone who keeps it can later check that
// the district's history has not been altered. It is signed with the district's secret.
//
// Pass true for isAuditCopy if the store is a copy that was made for an auditor. Such a copy cannot sign, so Checkpoint
// returns the checkpoint that was saved when the copy was made.
func (t *Trees) Checkpoint(ctx context.Context, isAuditCopy bool) (checkpoint.Signed, error) {
	if isAuditCopy {
		return t.checkpointOfOriginal(ctx)
	}

	secret, err := t.log.store.Secret(ctx, t.District)
	if err != nil {
		return checkpoint.Signed{}, err
	}
	return t.Sign(secret)
}

// checkpointOfOriginal returns the checkpoint for an auditor's copy of the database. Such a copy cannot sign, so a
// checkpoint from the original database is saved in it when it is made.
//
// The error is a *store.CorruptError if the saved checkpoint cannot be parsed, or does not match the trees in t.
func (t *Trees) checkpointOfOriginal(ctx context.Context) (checkpoint.Signed, error) {
	text, err := kv.Checkpoint.Bytes(ctx, t.log.store, t.District, "")
	if err != nil {
		return checkpoint.Signed{}, err
	}

	mismatch := &store.CorruptError{
		District: t.District,
		Why:      i18n.T("this copy of the database does not match the checkpoint that came with it"),
	}
	stored, err := checkpoint.Parse(string(text))
	if err != nil {
		return checkpoint.Signed{}, mismatch
	}
	if stored.Body != t.Body {
		return checkpoint.Signed{}, mismatch
	}
	return stored, nil
}

// ProveSince returns consistency proofs, which show that the district's two logs have only been appended to since an
// earlier checkpoint. entries and records are the sizes of the logs in that checkpoint: the number of journal entries,
// and the number of configuration records.
//
// The proof for a log is empty if its earlier size is less than 1, or greater than its size in t.
func (t *Trees) ProveSince(entries, records int64) (checkpoint.Consistency, error) {
	logProof, err := proveGrowth(entries, t.Log.N, t.log)
	if err != nil {
		return checkpoint.Consistency{}, err
	}
	configLogProof, err := proveGrowth(records, t.ConfigLog.N, &t.configLog)
	if err != nil {
		return checkpoint.Consistency{}, err
	}
	return checkpoint.Consistency{Log: checkpoint.Encode(logProof), ConfigLog: checkpoint.Encode(configLogProof)}, nil
}

// proveGrowth returns a Merkle consistency proof, which shows that a tree is an extension of an earlier version of
// itself. The oldSize and size parameters are the earlier and the current number of leaves. It returns nil unless 1 <=
// oldSize <= size.
func proveGrowth(oldSize, size int64, hashes tlog.HashReader) (tlog.TreeProof, error) {
	if oldSize < 1 || oldSize > size {
		return nil, nil
	}
	return tlog.ProveTree(size, oldSize, hashes)
}

// ProveEntry returns a Merkle inclusion proof, which shows that the tree contains the journal entry at a position in
// the district's log. Positions start at 1.
func (t *Trees) ProveEntry(position int64) (checkpoint.Hashes, error) {
	proof, err := tlog.ProveRecord(t.Log.N, position-1, t.log)
	return checkpoint.Encode(proof), err
}

// ProveRecord returns a Merkle inclusion proof, which shows that the tree contains the record at a position in the
// district's configuration log. Positions start at 1.
func (t *Trees) ProveRecord(position int64) (checkpoint.Hashes, error) {
	proof, err := tlog.ProveRecord(t.ConfigLog.N, position-1, &t.configLog)
	return checkpoint.Encode(proof), err
}
