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
	"github.com/motcua/motcua/engine/domain/checkpoint"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// treeOf returns a Merkle tree with a leaf for each letter, and a consistency proof from the earlier tree of size
// since.
func treeOf(letters string, since int64) (tlog.Tree, checkpoint.Hashes) {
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
	proof, _ := tlog.ProveTree(n, since, read) // there is no proof from an empty or a longer tree
	return tlog.Tree{N: n, Hash: must(tlog.TreeHash(n, read))}, checkpoint.Encode(proof)
}

func TestCheckpointArchiveReportsWhetherNewCheckpointExtendsOrContradictsStoredLog(t *testing.T) {
	archive := folder.Checkpoints(t.TempDir())
	received := time.Date(2026, 12, 3, 7, 0, 0, 0, time.UTC)
	rounds := []struct {
		log, configLog, epoch, secret string
		asText                        bool
		want                          checkpoint.Status
		why                           string
	}{
		{configLog: "r", want: checkpoint.StatusFirst},
		{log: "abc", configLog: "r", want: checkpoint.StatusProved},
		{log: "abc", configLog: "r", want: checkpoint.StatusProved, asText: true},
		{log: "abX", configLog: "r", want: checkpoint.StatusContradicts, why: "the district log was changed", asText: true},
		{log: "aXcde", configLog: "r", want: checkpoint.StatusContradicts, why: "the district log was changed"},
		// the contradiction is reported again
		{log: "aXcdef", configLog: "r", want: checkpoint.StatusContradicts, why: "within its first 3"},
		{log: "ab", configLog: "r", want: checkpoint.StatusContradicts, why: "has shrunk from 3 to 2"},
		{log: "abc", configLog: "Xs", want: checkpoint.StatusContradicts, why: "the configuration log was changed"},
		{log: "abc", configLog: "r", secret: "another", want: checkpoint.StatusContradicts, why: "a different key"},
		{log: "abcd", configLog: "rs", want: checkpoint.StatusUnproved, asText: true},
		{log: "ab", configLog: "re", epoch: "1", want: checkpoint.StatusContradicts, why: "reports that its data was restored"},
		{log: "abz", configLog: "re", epoch: "1", want: checkpoint.StatusProved},
	}
	for i, r := range rounds {
		last := must(archive.Last("xa-a"))
		c, proof := checkpoint.Body{District: "xa-a", Epoch: r.epoch}, new(checkpoint.Consistency)
		c.Log, proof.Log = treeOf(r.log, last.Log.N)
		c.ConfigLog, proof.ConfigLog = treeOf(r.configLog, last.ConfigLog.N)
		if r.asText {
			proof = nil
		}
		got := must(archive.Keep(checkpoint.Kept{Signed: must(c.Sign([]byte(r.secret))), Received: received}, proof)) // all in one instant
		if got.Status != r.want || !strings.Contains(got.Message.EN, r.why) {
			t.Errorf("round %d: %+v", i, got)
		}
	}
	kept := must(archive.Checkpoints("xa-a"))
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
	if _, err := archive.Checkpoints("xa-b"); err == nil {
		t.Error("the seals of another district are accepted")
	}
}
