// Package logtree builds the Merkle trees over a district's log and register, from which seals and proofs are made.
// [ReadTrees] reads them for one call. A [Writer] stores the upper hashes in the background, so that the cost of a
// seal does not grow with the log.
//
// It verifies nothing and keeps no seal. The format is in package seal, and the checks are in package replay.
package logtree

import (
	"context"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/motcua/motcua/engine/audit/seal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/merkle"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// Trees are the trees over a district's log and register, up to given sizes. They serve one call.
type Trees struct {
	seal.Checkpoint
	// Records are the records of the register that the trees cover.
	Records []store.RegisterRecord

	log      *tree
	register merkle.Tree
}

// ReadTrees returns the trees over the first d.Log entries and d.Register records of a district,
// which must have that many. It reads the register, and the part of the log whose hashes are not kept.
func ReadTrees(ctx context.Context, s store.Store, d store.District) (*Trees, error) {
	t := &Trees{Checkpoint: seal.Checkpoint{District: d.Name}}
	if err := t.readRegister(ctx, s, d.Register); err != nil {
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

// readRegister builds the tree over the first size records of the register. It notes the last epoch among them, which a
// seal names.
func (t *Trees) readRegister(ctx context.Context, s store.Store, size int64) error {
	for rec, err := range s.Register(ctx, t.District, 0) {
		if err != nil {
			return err
		}
		if t.register.Size() == size { // later records are outside the checkpoint that was asked for
			break
		}

		t.register.Append(merkle.RecordLeaf(rec.Hash))
		t.Records = append(t.Records, rec)
		if rec.Kind == register.EpochKind {
			epoch, _ := register.Decode(rec.Bytes) // an audit reports a record that cannot be read
			t.Epoch = epoch.Key
		}
	}

	// The caller has asked for records that should exist, so a shorter register counts as damaged.
	if t.register.Size() != size {
		why := journal.Differs("register_size", size, t.register.Size())
		return &store.CorruptError{District: t.District, Why: why}
	}
	t.Register = tlog.Tree{N: size, Hash: t.register.Root(size)}
	return nil
}

// Seal signs the trees. For an audit copy it returns the seal that the original gave it.
func (t *Trees) Seal(ctx context.Context, isAuditCopy bool) (seal.Seal, error) {
	if isAuditCopy {
		return t.sealOfOriginal(ctx)
	}

	secret, err := t.log.store.Secret(ctx, t.District)
	if err != nil {
		return seal.Seal{}, err
	}
	return t.Sign(secret)
}

// sealOfOriginal returns the seal that is stored in an audit copy, provided that it is a seal of these trees.
func (t *Trees) sealOfOriginal(ctx context.Context) (seal.Seal, error) {
	text, err := kv.Seal.Bytes(ctx, t.log.store, t.District, "")
	if err != nil {
		return seal.Seal{}, err
	}

	mismatch := &store.CorruptError{
		District: t.District,
		Why:      i18n.T("the copy does not match the seal that came with it"),
	}
	stored, err := seal.Parse(string(text))
	if err != nil {
		return seal.Seal{}, mismatch
	}
	if stored.Checkpoint != t.Checkpoint {
		return seal.Seal{}, mismatch
	}
	return stored, nil
}

// ProveSince proves that the trees begin with those of the given sizes. A proof is empty if its size
// is not from 1 to that of the tree.
func (t *Trees) ProveSince(entries, records int64) (seal.Consistency, error) {
	logProof, err := proveGrowth(entries, t.Log.N, t.log)
	if err != nil {
		return seal.Consistency{}, err
	}
	registerProof, err := proveGrowth(records, t.Register.N, &t.register)
	if err != nil {
		return seal.Consistency{}, err
	}
	return seal.Consistency{Log: seal.Encode(logProof), Register: seal.Encode(registerProof)}, nil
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
func (t *Trees) ProveEntry(position int64) (seal.Hashes, error) {
	proof, err := tlog.ProveRecord(t.Log.N, position-1, t.log)
	return seal.Encode(proof), err
}

// ProveRecord is ProveEntry for a record of the register.
func (t *Trees) ProveRecord(position int64) (seal.Hashes, error) {
	proof, err := tlog.ProveRecord(t.Register.N, position-1, &t.register)
	return seal.Encode(proof), err
}
