package txn

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// MarkUnchanged finds the documents in a command that are merely being submitted again, and lists their names in
// cmd.Unchanged. A document is unchanged if all its files are already in the case, or in the earlier case that it
// continues. given holds the personal values sent with the command, which describe the files.
//
// Call MarkUnchanged before [Txn.Decide]. Decide cannot compare files itself, because the journal has only salted
// hashes. If cmd is nil or has no documents, MarkUnchanged does nothing.
func (tx *Txn) MarkUnchanged(ctx context.Context, cmd *decider.Command, given []store.PrivateValue) error {
	documents := documentsOf(cmd)
	if len(documents) == 0 {
		return nil
	}

	file := tx.Loaded.Case
	known := tx.cases.privateOfPredecessor(ctx, file)
	if len(file.Documents) > 0 {
		own, err := store.PrivateOf(ctx, tx.cases.store, tx.target.District, tx.target.Case)
		if err != nil {
			return err
		}
		known = append(known, own...)
	}

	isKnown := map[string]bool{} // keyed by digest, so that renaming a file does not make it new
	for _, value := range known {
		files, _, _ := record.DecodeFiles(value.Value) // ignore the error: a value that is not a document has no files
		for _, f := range files {
			isKnown[string(f.Digest)] = true
		}
	}
	isNew := func(f record.File) bool { return !isKnown[string(f.Digest)] }

	cmd.Unchanged = nil
	for _, document := range documents {
		// A document that exists only on paper has no files to compare. It counts as unchanged only if its salted hash
		// is already known (isCopy), which means that the engine has copied it from a related case.
		isCopy := record.Find(known, document.Commitment) != nil
		files, _, _ := record.DecodeFiles(record.Find(given, document.Commitment))
		hasKnownFiles := len(files) > 0 && !slices.ContainsFunc(files, isNew)
		if isCopy || hasKnownFiles {
			cmd.Unchanged = append(cmd.Unchanged, document.Name)
		}
	}
	return nil
}

// documentsOf returns the documents that a command adds to a case, whether they come from a person or from a parent or
// child case. It returns nil for a nil command. It also returns nil for a command that erases personal data, where
// Documents lists what to delete.
func documentsOf(cmd *decider.Command) []journal.Document {
	switch {
	case cmd == nil, cmd.Event == journal.EventErase:
		return nil
	case cmd.End != nil:
		return cmd.End.Documents
	case cmd.Passed != nil:
		return cmd.Passed.Documents
	default:
		return cmd.Documents
	}
}

// privateOfPredecessor returns the personal data of the earlier case that c continues, as after a transfer or a
// repeated application. The data identifies that case's attached files, so the caller can recognise a file that is
// submitted again.
//
// It returns nil if there is no earlier case or its data cannot be read, and all files then count as new. The earlier
// case may be in another district, and an outage there must not block the command.
func (cs *Cases) privateOfPredecessor(ctx context.Context, c *casefile.Case) []store.PrivateValue {
	// If c replaces a voided case, the voided case has the same files as c, and would make them all look old. So prefer
	// the last element of EarlierCases, which omits voided cases.
	earlier := journal.CaseRef{District: c.Predecessor.District, Case: c.Follows}
	if chain := c.Predecessor.EarlierCases; len(chain) > 0 {
		earlier = chain[len(chain)-1].CaseRef
	}
	if earlier.District == "" {
		return nil
	}

	key, err := record.Key(earlier.District, earlier.Case)
	if err != nil {
		return nil
	}
	if err := cs.districts.Reach(ctx, key.District); err != nil {
		return nil
	}
	private, _ := store.PrivateOf(ctx, cs.store, key.District, key.Case)
	return private
}
