// Package merkle keeps the hashes from which package tlog computes the roots and proofs of an
// RFC 6962 tree. A [Tree] keeps all of them, and a [Stream] only those that the next root needs.
package merkle

import (
	"fmt"

	"golang.org/x/mod/sumdb/tlog"
)

// EntryLeaf returns the hash of the leaf of a journal entry, which has the entry's hash and the
// number of its case.
func EntryLeaf(hash [32]byte, number string) tlog.Hash {
	return tlog.RecordHash(append(hash[:], number...))
}

// RecordLeaf returns the hash of the leaf of a register record, which has the record's hash.
func RecordLeaf(hash [32]byte) tlog.Hash { return tlog.RecordHash(hash[:]) }

// Tree is a tree in memory. The zero value is empty.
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

// Root returns the root of the first n leaves. It panics unless n is from 0 to the size.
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

// Stream computes the root of a growing tree in constant memory. The zero value is empty.
type Stream struct {
	size int64
	edge [64]tlog.Hash // the last complete subtree of each height
}

// Append adds a leaf.
func (s *Stream) Append(leaf tlog.Hash) {
	// The new hashes are those of the subtrees that the leaf completes, by height, beginning with the leaf itself.
	completed := must(tlog.StoredHashesForRecordHash(s.size, leaf, tlog.HashReaderFunc(s.readEdge)))
	copy(s.edge[:], completed)
	s.size++
}

// Size returns the number of leaves.
func (s *Stream) Size() int64 { return s.size }

// Root returns the root of the leaves so far.
func (s *Stream) Root() tlog.Hash {
	return must(tlog.TreeHash(s.size, tlog.HashReaderFunc(s.readEdge)))
}

// readEdge reads hashes of the tree's right edge, which are all that Append and Root ask for.
func (s *Stream) readEdge(indexes []int64) ([]tlog.Hash, error) {
	hashes := make([]tlog.Hash, len(indexes))
	for i, index := range indexes {
		level, _ := tlog.SplitStoredHashIndex(index)
		hashes[i] = s.edge[level]
	}
	return hashes, nil
}

// must panics at an error, which only a request for leaves that were never added can cause.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
