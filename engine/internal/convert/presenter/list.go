package presenter

import (
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// typedItems returns the items of list, an element of data, as [view.Values] holds them. A record lacks the cells that
// are not known. A list of single values is nil if one of them is not known, because a caller who sent the others back
// would remove it.
func (c *Case) typedItems(data []journal.FieldValue, list *journal.FieldValue) any {
	declared := c.Machine.Field(list.Name)
	if declared == nil {
		return nil
	}

	records, values := []view.Values{}, []any{}
	for _, n := range list.Value.Items().Numbers {
		record := view.Values{procedure.ItemNumber: int64(n)}
		for _, column := range declared.Columns {
			name := procedure.Cell{List: list.Name, Item: n, Column: column.Name}.String()
			if cell := journal.FindFieldValue(data, name); cell != nil {
				if value := c.typed(data, cell); value != nil {
					record[column.Name] = value
				}
			}
		}

		records, values = append(records, record), append(values, record[""])
		if !declared.HasRecords() && record[""] == nil {
			return nil
		}
	}

	if declared.HasRecords() {
		return records
	}
	return values
}
