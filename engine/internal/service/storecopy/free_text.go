package storecopy

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// noteFreeText adds to c.result.FreeText the fields whose text stands in entry itself. Call it for each entry of an
// audit copy, in order.
func (c *copier) noteFreeText(copied *copiedCase, entry *journal.Entry) {
	if entry.Opening != nil {
		copied.procedure = entry.Opening.Procedure
	}
	name := cmp.Or(copied.procedure, "?") // the opening may be damaged

	for _, field := range entry.Data {
		if field.Value.Type != procedure.String && field.Value.Type != procedure.PersonalNumber {
			continue // a personal value has no type here, only a commitment
		}
		if c.result.FreeText == nil {
			c.result.FreeText = map[string][]string{}
		}
		column := procedure.ShownName(procedure.ColumnOf(field.Name))
		if i, isNoted := slices.BinarySearch(c.result.FreeText[name], column); !isNoted {
			c.result.FreeText[name] = slices.Insert(c.result.FreeText[name], i, column)
		}
	}
}
