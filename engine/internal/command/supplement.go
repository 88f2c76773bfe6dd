package command

import (
	"bytes"
	"context"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// findFiled sets sub.filed, if the submission supplements documents that have files. The entry then records the whole
// list, so neither the decision nor a replay has to know that it was joined.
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
		if isGiven && document.Files != "" && presenter.IsSupplement(machine, file, transition, document.Name) {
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
		// An erased document has no files.
		sub.filed[document.Name], _, _ = record.DecodeFiles(record.Find(private, document.Commitment))
	}
	return nil
}

// withFiled returns the given files of a document, followed by the earlier ones that they supplement. A file that is
// sent again is listed once.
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

// supplementsOnPaper reports whether a document gets pages on paper. It has then changed, although its files have not.
func (s *submission) supplementsOnPaper(document string) bool {
	given, _ := filesOf(s.input[document])
	return len(given) == 0 && len(s.filed[document]) > 0
}
