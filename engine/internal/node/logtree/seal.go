// Package logtree builds the Merkle trees over a district's log and register, from which seals and proofs are made.
// [ReadTrees] reads them for one call. A [Writer] stores the upper hashes in the background, so that the cost of a
// seal does not grow with the log.
//
// It verifies nothing and keeps no seal. The format is in package seal, and the checks are in package replay.
package logtree

import (
	"context"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/merkle"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/seal"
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
func ReadTrees(ctx context.Context, s store.Store, d store.District) (t *Trees, err error) {
	t = &Trees{Checkpoint: seal.Checkpoint{District: d.Name}}
	for rec, err := range s.Register(ctx, d.Name, 0) {
		if err != nil {
			return nil, err
		}
		if t.register.Size() == d.Register {
			break
		}
		t.register.Append(merkle.RecordLeaf(rec.Hash))
		t.Records = append(t.Records, rec)
		if rec.Kind == register.EpochKind {
			epoch, _ := register.Decode(rec.Bytes) // an audit reports a record that cannot be read
			t.Epoch = epoch.Key
		}
	}
	if t.register.Size() != d.Register {
		return nil, &store.CorruptError{District: d.Name, Why: journal.Differs("register_size", d.Register, t.register.Size())}
	}
	t.Register = tlog.Tree{N: d.Register, Hash: t.register.Root(d.Register)}
	if t.log, err = newTree(ctx, s, d.Name, d.Log); err != nil {
		return nil, err
	}
	t.Log.N = d.Log
	t.Log.Hash, err = tlog.TreeHash(d.Log, t.log)
	return t, err
}

// Seal signs the trees. For an audit copy it returns the seal that the original gave it.
func (t *Trees) Seal(ctx context.Context, isAuditCopy bool) (seal.Seal, error) {
	if !isAuditCopy {
		secret, err := t.log.store.Secret(ctx, t.District)
		if err != nil {
			return seal.Seal{}, err
		}
		return t.Sign(secret)
	}
	text, err := kv.Seal.Bytes(ctx, t.log.store, t.District, "")
	if err != nil {
		return seal.Seal{}, err
	}
	if s, err := seal.Parse(string(text)); err == nil && s.Checkpoint == t.Checkpoint {
		return s, nil
	}
	return seal.Seal{}, &store.CorruptError{District: t.District, Why: i18n.T("the copy does not match the seal that came with it")}
}

// ProveSince proves that the trees begin with those of the given sizes. A proof is empty if its size
// is not from 1 to that of the tree.
func (t *Trees) ProveSince(entries, records int64) (_ seal.Consistency, err error) {
	var log, register tlog.TreeProof
	if 0 < entries && entries <= t.Log.N {
		log, err = tlog.ProveTree(t.Log.N, entries, t.log)
	}
	if 0 < records && records <= t.Register.N && err == nil {
		register, err = tlog.ProveTree(t.Register.N, records, &t.register)
	}
	return seal.Consistency{Log: seal.Encode(log), Register: seal.Encode(register)}, err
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
