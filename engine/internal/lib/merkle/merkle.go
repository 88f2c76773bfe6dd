// Package merkle builds RFC 6962 Merkle trees in memory. The engine uses them to create checkpoints, and the audit uses
// them to verify checkpoints. Package tlog does the hashing; this package stores the hashes.
//
// A [Tree] keeps all hashes, so it supports proofs. A [Stream] keeps only the hashes needed to compute the current
// root.
package merkle

import (
	"fmt"

	"golang.org/x/mod/sumdb/tlog"
)

// EntryLeaf returns the Merkle leaf hash for a journal entry. It covers the entry's own hash and the number of the
// entry's case.
func EntryLeaf(hash [32]byte, number string) tlog.Hash {
	return tlog.RecordHash(append(hash[:], number...))
}

// RecordLeaf returns the Merkle leaf hash for a record of a configuration log, given the record's own hash.
func RecordLeaf(hash [32]byte) tlog.Hash { return tlog.RecordHash(hash[:]) }

// Tree is an in-memory Merkle tree. It keeps all its hashes, so it can supply proofs and the root for any earlier size.
// The zero value is an empty tree.
type Tree struct {
	size   int64
	hashes []tlog.Hash
}

// Append adds a leaf.
func (t *Tree) Append(leaf tlog.Hash) {
	t.hashes = append(t.hashes, must(tlog.StoredHashesForRecordHash(t.size, leaf, t))...)
	t.size++
}

// Size returns the number of leaves.
func (t *Tree) Size() int64 { return t.size }

// Root returns the root hash of the tree formed by the first n leaves. It panics unless 0 <= n <= t.Size().
func (t *Tree) Root(n int64) tlog.Hash { return must(tlog.TreeHash(n, t)) }

// ReadHashes implements [tlog.HashReader].
func (t *Tree) ReadHashes(indexes []int64) ([]tlog.Hash, error) {
	hashes := make([]tlog.Hash, len(indexes))
	for i, index := range indexes {
		if index >= int64(len(t.hashes)) {
			return nil, fmt.Errorf("a tree of %d leaves has no hash %d", t.size, index)
		}
		hashes[i] = t.hashes[index]
	}
	return hashes, nil
}

// Stream computes the root hash of a growing Merkle tree in constant memory. Unlike a [Tree], it cannot supply proofs
// or earlier roots. The zero value is an empty tree.
type Stream struct {
	size int64
	edge [64]tlog.Hash // the hash of the last complete subtree of each height
}

// Append adds a leaf to the tree.
func (s *Stream) Append(leaf tlog.Hash) {
	// Get the hash of each subtree that the leaf completes, indexed by height. Height 0 is the leaf itself.
	completed := must(tlog.StoredHashesForRecordHash(s.size, leaf, tlog.HashReaderFunc(s.readEdge)))
	copy(s.edge[:], completed)
	s.size++
}

// Size returns the number of leaves.
func (s *Stream) Size() int64 { return s.size }

// Root returns the root hash of the leaves appended so far.
func (s *Stream) Root() tlog.Hash {
	return must(tlog.TreeHash(s.size, tlog.HashReaderFunc(s.readEdge)))
}

// readEdge supplies stored hashes to package tlog. Each index identifies a subtree, but readEdge uses only the
// subtree's height (its level), and returns the hash of the last complete subtree of that height. This is enough,
// because Append and Root ask only for those subtrees, which form the tree's right edge.
func (s *Stream) readEdge(indexes []int64) ([]tlog.Hash, error) {
	hashes := make([]tlog.Hash, len(indexes))
	for i, index := range indexes {
		level, _ := tlog.SplitStoredHashIndex(index)
		hashes[i] = s.edge[level]
	}
	return hashes, nil
}

// must returns v, and panics if err is not nil. In this package, an error can come only from asking for leaves that
// were never added.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
