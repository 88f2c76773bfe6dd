package command

import (
	"bytes"
	"context"
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// findFiled handles a command that supplies missing pages of a document. The new files add to the document instead of
// replacing it, so findFiled loads the existing files into sub.filed. The journal entry then records the combined list,
// so that neither the decider nor an audit has to merge lists.
func (x executor) findFiled(
	ctx context.Context, sub *submission, machine *procedure.Machine, file *casefile.Case,
) error {
	sub.filed = nil // an earlier attempt to commit may have set it
	if !file.Started() {
		return nil
	}

	transition := machine.State(file.State).Transition(sub.cmd.Event)
	var supplemented []journal.Document
	for _, document := range file.Documents {
		_, isGiven := sub.input[document.Name]
		isAdded := sub.cmd.Event == journal.EventNote || presenter.IsSupplement(machine, file, transition, document.Name)
		if isGiven && document.Files != "" && isAdded {
			supplemented = append(supplemented, document)
		}
	}
	if len(supplemented) == 0 {
		return nil
	}

	private, err := store.PrivateOf(ctx, x.Store, sub.key.District, sub.key.Case)
	if err != nil {
		return errmap.Wrap(err)
	}
	sub.filed = map[string][]record.File{}
	for _, document := range supplemented {
		// Ignore a failure to decode, because an erased document simply has no files.
		sub.filed[document.Name], _, _ = record.DecodeFiles(record.Find(private, document.Commitment))
	}
	return nil
}

// withFiled returns the complete list of files for a document: the newly given files, followed by the existing files
// that [executor.findFiled] loaded. An existing file is left out if a new file has the same content.
func (s *submission) withFiled(document string, given []record.File) []record.File {
	files := slices.Clone(given)
	for _, earlier := range s.filed[document] {
		isSame := func(file record.File) bool { return bytes.Equal(file.Digest, earlier.Digest) }
		if !slices.ContainsFunc(given, isSame) {
			files = append(files, earlier)
		}
	}
	return files
}

// supplementsOnPaper reports whether the command adds pages on paper to a document that already has uploaded files. The
// document must then count as changed, although its list of files stays the same.
func (s *submission) supplementsOnPaper(document string) bool {
	given, _ := filesOf(s.input[document])
	return len(given) == 0 && len(s.filed[document]) > 0
}
