package folder_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/engine/audit/seal"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// treeOf returns the tree with a leaf for each letter, and the proof from the first since of them.
func treeOf(letters string, since int64) (tlog.Tree, seal.Hashes) {
	var hashes []tlog.Hash
	read := tlog.HashReaderFunc(func(indexes []int64) (found []tlog.Hash, _ error) {
		for _, i := range indexes {
			found = append(found, hashes[i])
		}
		return found, nil
	})
	for i := range letters {
		hashes = append(hashes, must(tlog.StoredHashes(int64(i), []byte{letters[i]}, read))...)
	}
	n := int64(len(letters))
	proof, _ := tlog.ProveTree(n, since, read) // there is none from an empty or a longer tree
	return tlog.Tree{N: n, Hash: must(tlog.TreeHash(n, read))}, seal.Encode(proof)
}

func TestEachSealIsHeldAgainstTheLastAndKept(t *testing.T) {
	archive := folder.Seals(t.TempDir())
	received := time.Date(2026, 12, 3, 7, 0, 0, 0, time.UTC)
	rounds := []struct {
		log, register, epoch, secret string
		asText                       bool
		want                         seal.Status
		why                          string
	}{
		{register: "r", want: seal.StatusFirst},
		{log: "abc", register: "r", want: seal.StatusProved},
		{log: "abc", register: "r", want: seal.StatusProved, asText: true},
		{log: "abX", register: "r", want: seal.StatusContradicts, why: "the log was changed", asText: true},
		{log: "aXcde", register: "r", want: seal.StatusContradicts, why: "the log was changed"},
		{log: "aXcdef", register: "r", want: seal.StatusContradicts, why: "within its first 3"}, // the alarm does not stop
		{log: "ab", register: "r", want: seal.StatusContradicts, why: "has shrunk from 3 to 2"},
		{log: "abc", register: "Xs", want: seal.StatusContradicts, why: "the register was changed"},
		{log: "abc", register: "r", secret: "another", want: seal.StatusContradicts, why: "another key"},
		{log: "abcd", register: "rs", want: seal.StatusUnproved, asText: true},
		{log: "ab", register: "re", epoch: "1", want: seal.StatusContradicts, why: "declares a restore"},
		{log: "abz", register: "re", epoch: "1", want: seal.StatusProved},
	}
	for i, r := range rounds {
		last := must(archive.Last("xa-a"))
		c, proof := seal.Checkpoint{District: "xa-a", Epoch: r.epoch}, new(seal.Consistency)
		c.Log, proof.Log = treeOf(r.log, last.Log.N)
		c.Register, proof.Register = treeOf(r.register, last.Register.N)
		if r.asText {
			proof = nil
		}
		got := must(archive.Keep(seal.Kept{Seal: must(c.Sign([]byte(r.secret))), Received: received}, proof)) // all in one instant
		if got.Status != r.want || !strings.Contains(got.Message.EN, r.why) {
			t.Errorf("round %d: %+v", i, got)
		}
	}
	kept := must(archive.Seals("xa-a"))
	if len(kept) != len(rounds) || !kept[0].Received.Equal(received) || !slices.Equal(must(archive.Districts()), []string{"xa-a"}) {
		t.Fatalf("%d seals are kept: %+v", len(kept), kept)
	}
	for i, k := range kept {
		if k.Log.N != int64(len(rounds[i].log)) {
			t.Errorf("seal %d is out of order", i)
		}
	}
	if err := os.Rename(filepath.Join(string(archive), "xa-a"), filepath.Join(string(archive), "xa-b")); err != nil {
		t.Fatal(err)
	}
	if _, err := archive.Seals("xa-b"); err == nil {
		t.Error("the seals of another district are accepted")
	}
}
