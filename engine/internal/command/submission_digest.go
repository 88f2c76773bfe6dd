package command

import (
	"bytes"
	"crypto/sha256"
	"slices"

	"github.com/motcua/motcua/engine/internal/canonical"
	"github.com/motcua/motcua/engine/internal/input"
	"github.com/motcua/motcua/engine/store"
)

// digest returns the digest of the command for its entry, by which a retry is told from
// another command with the same id, and the number of salted values in private.
//
// The digest is salted with the salts of all those values. Once one of them is erased,
// nobody can guess the value from the digest. A command without personal values needs no
// salt, because the journal shows all of it.
func (s *submission) digest(private []store.PrivateValue) (digest [32]byte, salted int) {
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
	content := s.contentHash()
	return canonical.Digest(salt, content[:]), len(salts)
}

// contentHash returns the SHA-256 of the content by which one command is told from another with the same id. Not every
// field is part of it: the time, the base and the channel, for example, may differ in a retry.
//
// Stored digests depend on the tags and on their order. If those changed, a retry would no longer be recognised.
func (s *submission) contentHash() [32]byte {
	cmd := &s.cmd
	opening := s.opening
	out := canonical.NewWriter(nil)

	// An opening has no case yet that the caller could have named. It is identified by its own fields below.
	if opening == nil {
		out.Text(1, s.key.Case.String())
	}
	out.Text(2, cmd.Event)
	out.Text(3, cmd.Actor)
	out.Text(4, cmd.For)
	for _, key := range s.input.Keys() {
		writeInput(out, 5, key, s.input[key])
	}
	out.Text(6, cmd.Finding)

	if opening != nil {
		out.Text(7, opening.Procedure)
		out.Text(8, opening.Follows)
		out.Text(9, opening.Applicant)
		out.Text(10, opening.Received)
	}
	return sha256.Sum256(out.Bytes())
}

// writeInput writes one key of an input with its value. It needs no procedure, so a retry has the same digest after the
// case has migrated.
func writeInput(out *canonical.Writer, tag uint64, key string, value input.Value) {
	start := out.Begin(tag)
	defer out.End(start)
	out.Item(1, key)

	// A file counts by its content and its name, and not by its id, which differs for each upload. So a retry that has
	// uploaded it again is the same command. Any other value, OnPaper included, has no files and counts by its texts.
	files, _ := filesOf(value)
	for _, file := range files {
		fileStart := out.Begin(2)
		out.Hash(1, [32]byte(file.Digest))
		out.Text(2, file.Name)
		out.End(fileStart)
	}
	if len(files) > 0 {
		return
	}

	for _, text := range value.Texts {
		out.Item(3, text)
	}
}
