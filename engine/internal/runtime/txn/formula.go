package txn

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// FormulaInputs returns the value for Command.Personal in package decider, which cannot read personal data itself. It
// holds the stored personal values of c, and those in given, which come with the command. The store is read only if a
// formula of m needs it.
func (cs *Cases) FormulaInputs(
	ctx context.Context, m *procedure.Machine, c *casefile.Case, given []store.PrivateValue,
) (map[journal.Commitment]string, error) {
	if !slices.ContainsFunc(m.Formulas, (*procedure.Formula).IsPersonal) {
		return nil, nil
	}

	isInput := func(value journal.FieldValue) bool {
		reads := func(f *procedure.Formula) bool { return f.ReadsPersonal(value.Name) }
		return slices.ContainsFunc(m.Formulas, reads)
	}
	if slices.ContainsFunc(c.Data, isInput) || (c.Pending != nil && slices.ContainsFunc(c.Pending.Data, isInput)) {
		key := record.CaseKey(c.District, c.ID)
		stored, err := store.PrivateOf(ctx, cs.Store, key.District, key.Case)
		if err != nil {
			return nil, err
		}
		given = slices.Concat(given, stored)
	}

	texts := map[journal.Commitment]string{}
	for _, value := range given {
		texts[record.Commitment(value.Salt, value.Value)] = string(value.Value)
	}
	return texts, nil
}
