// Package logtree builds the Merkle trees over a district's log and register, from which seals and proofs are made.
// [ReadTrees] reads them for one call. A [Writer] stores the upper hashes in the background, so that the cost of a
// seal does not grow with the log.
//
// It verifies nothing and keeps no seal. The format is in package seal, and the checks are in package replay.
package logtree

import (
	"context"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/motcua/motcua/engine/audit/checkpoint"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/canonical"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/merkle"
	"github.com/motcua/motcua/engine/store"
)

// Trees are the trees over a district's log and register, up to given sizes. They serve one call.
type Trees struct {
	checkpoint.Body
	// Records are the records of the register that the trees cover.
	Records []store.ConfigLogRecord

	log       *tree
	configLog merkle.Tree
}

// ReadTrees returns the trees over the first d.Log entries and d.Register records of a district,
// which must have that many. It reads the register, and the part of the log whose hashes are not kept.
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

// readConfigLog builds the tree over the first size records of the register. It notes the last epoch among them, which a
// seal names.
func (t *Trees) readConfigLog(ctx context.Context, s store.Store, size int64) error {
	for rec, err := range s.ConfigLog(ctx, t.District, 0) {
		if err != nil {
			return err
		}
		if t.configLog.Size() == size { // later records are outside the checkpoint that was asked for
			break
		}

		t.configLog.Append(merkle.RecordLeaf(rec.Hash))
		t.Records = append(t.Records, rec)
		if rec.Kind == configlog.EpochKind {
			epoch, _ := configlog.Decode(rec.Bytes) // an audit reports a record that cannot be read
			t.Epoch = epoch.Key
		}
	}

	// The caller has asked for records that should exist, so a shorter register counts as damaged.
	if t.configLog.Size() != size {
		why := canonical.Differs("register_size", size, t.configLog.Size())
		return &store.CorruptError{District: t.District, Why: why}
	}
	t.ConfigLog = tlog.Tree{N: size, Hash: t.configLog.Root(size)}
	return nil
}

// Checkpoint signs the trees. For an audit copy it returns the seal that the original gave it.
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

// checkpointOfOriginal returns the seal that is stored in an audit copy, provided that it is a seal of these trees.
func (t *Trees) checkpointOfOriginal(ctx context.Context) (checkpoint.Signed, error) {
	text, err := kv.Checkpoint.Bytes(ctx, t.log.store, t.District, "")
	if err != nil {
		return checkpoint.Signed{}, err
	}

	mismatch := &store.CorruptError{
		District: t.District,
		Why:      i18n.T("the copy does not match the checkpoint that came with it"),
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

// ProveSince proves that the trees begin with those of the given sizes. A proof is empty if its size
// is not from 1 to that of the tree.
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

// proveGrowth proves that a tree begins with the tree of oldSize leaves. It returns nil unless oldSize is from 1 to
// size.
func proveGrowth(oldSize, size int64, hashes tlog.HashReader) (tlog.TreeProof, error) {
	if oldSize < 1 || oldSize > size {
		return nil, nil
	}
	return tlog.ProveTree(size, oldSize, hashes)
}

// ProveEntry returns the inclusion proof of the entry at a position of the log, counted from 1.
func (t *Trees) ProveEntry(position int64) (checkpoint.Hashes, error) {
	proof, err := tlog.ProveRecord(t.Log.N, position-1, t.log)
	return checkpoint.Encode(proof), err
}

// ProveRecord is ProveEntry for a record of the register.
func (t *Trees) ProveRecord(position int64) (checkpoint.Hashes, error) {
	proof, err := tlog.ProveRecord(t.ConfigLog.N, position-1, &t.configLog)
	return checkpoint.Encode(proof), err
}
