package txn

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// MarkUnchanged finds the documents and personal values in a command that are merely being submitted again, and lists
// their names in cmd.Unchanged. A document is unchanged if all its files are already in the case, or in the earlier
// case that it continues. A value is unchanged if its field already has it, and it has not been erased. given holds the
// personal values sent with the command, including the lists of its files.
//
// Call MarkUnchanged before [Txn.Decide]. Decide cannot compare the contents itself, because the journal has only
// salted hashes. If cmd is nil, MarkUnchanged does nothing.
func (tx *Txn) MarkUnchanged(ctx context.Context, cmd *decider.Command, given []store.PrivateValue) error {
	file := tx.Loaded.Case
	documents, values := documentsOf(cmd), replacingValuesOf(cmd, file)
	if len(documents)+len(values) == 0 {
		return nil
	}

	var known []store.PrivateValue
	if len(documents) > 0 {
		known = tx.cases.privateOfPredecessor(ctx, file)
	}
	if len(file.Documents)+len(values) > 0 {
		own, err := store.PrivateOf(ctx, tx.cases.Store, tx.target.District, tx.target.Case)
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
	for _, value := range values {
		old := record.Find(known, journal.FindFieldValue(file.Data, value.Name).Commitment)
		if isSameValue(tx.Loaded.Machine.Field(value.Name), old, record.Find(given, value.Commitment)) {
			cmd.Unchanged = append(cmd.Unchanged, value.Name)
		}
	}
	return nil
}

// replacingValuesOf returns the personal values that cmd gives to fields of c that already have one. They come from a
// person, or from another office that has done a step of c. It returns nil for a nil command.
func replacingValuesOf(cmd *decider.Command, c *casefile.Case) (values []journal.FieldValue) {
	if cmd == nil {
		return nil
	}
	if cmd.End != nil {
		values = slices.Clone(cmd.End.Data)
	}
	for _, in := range cmd.Inputs {
		values = append(values, journal.FieldValue{Name: in.Name, Commitment: in.Commitment})
	}
	return slices.DeleteFunc(values, func(v journal.FieldValue) bool {
		return v.Commitment.IsZero() || journal.FindFieldValue(c.Data, v.Name) == nil
	})
}

// isSameValue reports whether a and b are texts of the same value of field, such as the decimals "7" and "7.0". An empty
// text stands for an erased value, which equals nothing.
func isSameValue(field *procedure.Field, a, b []byte) bool {
	if field == nil || len(a) == 0 {
		return false
	}
	x, isValid := field.Parse(string(a))
	y, _ := field.Parse(string(b))
	return isValid && x == y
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
	if err := cs.Districts.Reach(ctx, key.District); err != nil {
		return nil
	}
	private, _ := store.PrivateOf(ctx, cs.Store, key.District, key.Case)
	return private
}
