package command

import (
	"bytes"
	"crypto/sha256"
	"slices"

	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/internal/convert/input"
	"github.com/motcua/motcua/engine/store"
)

// digest returns a hash of the command's content, which is stored in its journal entry. When a command ID is used
// again, the hash distinguishes a retry from a different command.
//
// private holds the command's personal values. Each has a random salt, which is mixed into the hash and is erased with
// the value. The hash therefore cannot be used to guess an erased value. The second result is the number of salts, from
// which a caller can tell whether any have been erased.
func (s *submission) digest(private []store.PrivateValue) (digest [32]byte, salted int) {
	var salts [][]byte
	for _, value := range private {
		if len(value.Salt) > 0 { // lookup hashes and search terms have no salt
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

// contentHash returns the SHA-256 hash of the parts of a command that must be identical in a retry. It leaves out parts
// that may differ, such as the time, the ETag and the channel.
//
// Do not change the numeric tags or their order. Hashes in existing journals depend on them, so retries would no longer
// be recognised.
func (s *submission) contentHash() [32]byte {
	cmd := &s.cmd
	opening := s.opening
	out := canonical.NewWriter(nil)

	// A command that opens a case has no existing case to name, so the fields of its Opening are hashed below instead.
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
	for _, officer := range slices.Sorted(slices.Values(cmd.Exclude)) {
		out.Item(11, officer)
	}
	for _, field := range slices.Sorted(slices.Values(cmd.Clear)) {
		out.Item(12, field)
	}
	return sha256.Sum256(out.Bytes())
}

// writeInput encodes one key and value of a command's input, as part of the hash that identifies a retry. The encoding
// does not depend on the procedure, so a retry has the same hash even after the case has migrated to another version.
func writeInput(out *canonical.Writer, tag uint64, key string, value input.Value) {
	start := out.Begin(tag)
	defer out.End(start)
	out.Item(1, key)

	// Identify a file by its content and name, not by its upload ID, so that a retry may upload the file again. Any
	// other value, including OnPaper, has no files and is identified by its texts.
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
	for _, record := range value.Records {
		recordStart := out.Begin(4)
		for _, column := range record.Keys() {
			writeInput(out, 1, column, record[column])
		}
		out.End(recordStart)
	}
}
