package engine

import (
	"bytes"
	"crypto/sha256"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/store"
)

// digest returns the digest of the command for its entry, by which a retry is told from
// another command with the same id, and the number of salted values in private.
//
// The digest is salted with the salts of all those values. Once one of them is erased,
// nobody can guess the value from the digest. A command without personal values needs no
// salt, because the journal shows all of it.
func (r *request) digest(private []store.PrivateValue) (digest [32]byte, salted int) {
	var salts [][]byte
	for _, value := range private {
		if len(value.Salt) > 0 { // handles and search values have none
			salts = append(salts, value.Salt)
		}
	}
	slices.SortFunc(salts, bytes.Compare)

	var salt [32]byte
	if len(salts) > 0 {
		salt = sha256.Sum256(bytes.Join(salts, nil))
	}
	content := r.contentHash()
	return journal.Digest(salt, content[:]), len(salts)
}

// contentHash returns the SHA-256 of the content by which one command is told from another with the same id. Not every
// field is part of it: the time, the base and the channel, for example, may differ in a retry.
//
// Stored digests depend on the tags and on their order. If those changed, a retry would no longer be recognised.
func (r *request) contentHash() [32]byte {
	cmd := &r.cmd
	opening := r.opening
	out := journal.NewWriter(nil)

	// An opening has no case yet that the caller could have named. It is identified by its own fields below.
	if opening == nil {
		out.Text(1, r.key.Case.String())
	}
	out.Text(2, cmd.Event)
	out.Text(3, cmd.Actor)
	out.Text(4, cmd.For)
	out.Text(5, cmd.Unit)
	out.Text(6, cmd.Officer)
	writePairs(out, 7, cmd.ChildUnits)
	writePairs(out, 8, cmd.Amounts)
	writePairs(out, 9, cmd.Values)

	// Lacks is a set, so a retry may list it in another order.
	for _, name := range slices.Compact(slices.Sorted(slices.Values(cmd.Lacks))) {
		out.Item(10, name)
	}

	// A file counts by its content and its name, so a retry that has uploaded it again is the same command.
	for _, name := range slices.Sorted(maps.Keys(cmd.Documents)) {
		// A malformed document needs no error here: prepare rejects it before a digest is stored.
		files, _ := parseAttachment(cmd.Documents[name])
		documentStart := out.Begin(11)
		out.Item(1, name)
		for _, file := range files {
			fileStart := out.Begin(2)
			out.Hash(1, [32]byte(file.Digest))
			out.Text(2, file.Name)
			out.End(fileStart)
		}
		out.End(documentStart)
	}

	// The fields of an opening are written in two places, to keep the tags in ascending order.
	if opening != nil {
		out.Text(12, opening.Procedure)
		out.Text(13, opening.Follows)
		out.Text(14, opening.Applicant)
	}
	out.Text(15, cmd.Finding)
	if opening != nil {
		out.Text(16, opening.Received)
	}
	out.Uint(17, uint64(cmd.Answer))
	for _, description := range cmd.ExtraDocuments {
		out.Item(18, description)
	}

	return sha256.Sum256(out.Bytes())
}

// writePairs writes a map as a list of pairs, sorted by key.
func writePairs(w *journal.Writer, tag uint64, m map[string]string) {
	for _, name := range slices.Sorted(maps.Keys(m)) {
		pair := w.Begin(tag)
		w.Item(1, name)
		w.Item(2, m[name])
		w.End(pair)
	}
}
