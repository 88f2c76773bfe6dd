package txn

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// MarkUnchanged sets cmd.Unchanged for the loaded case. given are the private values that come with the command, which
// may be nil. Call it before Decide.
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

	isKnown := map[string]bool{} // by digest, so that another name makes no file new
	for _, value := range known {
		files, _, _ := record.DecodeFiles(value.Value) // any other value has none
		for _, f := range files {
			isKnown[string(f.Digest)] = true
		}
	}
	isNew := func(f record.File) bool { return !isKnown[string(f.Digest)] }

	cmd.Unchanged = nil
	for _, document := range documents {
		// A document on paper has nothing to compare, so it is unchanged only if the engine has handed it on or back.
		isCopy := record.Find(known, document.Commitment) != nil
		files, _, _ := record.DecodeFiles(record.Find(given, document.Commitment))
		hasKnownFiles := len(files) > 0 && !slices.ContainsFunc(files, isNew)
		if isCopy || hasKnownFiles {
			cmd.Unchanged = append(cmd.Unchanged, document.Name)
		}
	}
	return nil
}

// documentsOf returns the documents that a command brings, from its sender or from a relative of the case.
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

// privateOfPredecessor returns the private values of the case that c continues. If those cannot be read, their files
// count as new: the outage of another district must neither stop the work nor cause a finding.
func (cs *Cases) privateOfPredecessor(ctx context.Context, c *casefile.Case) []store.PrivateValue {
	// A voided case is not in the trail. Its replacement is compared with the case before it, if there is one, or the
	// void would hide the new file of a refiling.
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
