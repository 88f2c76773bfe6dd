package presenter

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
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

// describeList sets the columns and the limits of field, which asks for a list.
func (c *Case) describeList(field *view.FormField, asked *decider.Field) {
	field.Type, field.Help = view.TypeArray, asked.Declared.Help.In(c.Lang)
	field.MinItems, field.MaxItems = asked.Declared.ItemLimits()
	for i := range asked.Columns {
		field.Columns = append(field.Columns, c.formField(&asked.Columns[i]))
	}

	var limits []string
	if field.MinItems > 0 {
		limits = append(limits, c.tr("At least %s.", c.tr("%d {item|items}", field.MinItems)))
	}
	if field.MaxItems < procedure.MaxItems {
		limits = append(limits, c.tr("At most %s.", c.tr("%d {item|items}", field.MaxItems)))
	}
	field.Limits = strings.Join(limits, " ")
}

// addItems adds the items that the case has to field, which asks for a list.
func (c *Case) addItems(field *view.FormField) {
	field.NextItem = c.File.LastItem(field.Name) + 1
	if asked := journal.FindFieldValue(Deref(c.File.Pending).Data, field.Name); asked != nil {
		field.NextItem = max(field.NextItem, asked.Value.Items().Last+1)
	}

	for _, n := range c.File.Value(field.Name).Items().Numbers {
		item := view.FormItem{N: n, Cells: map[string]string{}}
		for _, column := range field.Columns {
			cell := journal.FindFieldValue(c.File.Data, procedure.Cell{List: field.Name, Item: n, Column: column.Name}.String())
			if cell == nil {
				continue
			}

			text, isKnown := c.textOfFieldValue(cell)
			if at, err := time.Parse(time.RFC3339Nano, text); err == nil && column.Format == view.DateTimeFormat {
				text = c.Calendar().Local(at).Format(time.RFC3339Nano) // a portal does not know the district's time zone
			}
			if isKnown {
				item.Cells[column.Name] = text
			} else {
				item.Hidden = append(item.Hidden, column.Name)
			}
		}
		field.Items = append(field.Items, item)
	}
}

// A cellText formats the value of a cell for display. It returns "" for a value that must not be shown.
type cellText func(*journal.FieldValue) string

// publicText is the [cellText] that shows no personal data.
func (c *Case) publicText(cell *journal.FieldValue) string {
	if !cell.Commitment.IsZero() {
		return ""
	}
	return c.value(cell)
}

// knownText is the [cellText] that also shows the personal values in c.Private.
func (c *Case) knownText(cell *journal.FieldValue) string {
	if text, isKnown := c.textOfFieldValue(cell); isKnown {
		return c.written(cell.Name, text)
	}
	return ""
}

// item formats item n of list, with all its columns. data holds the cells.
func (c *Case) item(list *procedure.Field, n int, data []journal.FieldValue, text cellText) view.Item {
	return view.Item{N: n, Cells: MapSlice(list.Columns, func(column procedure.Field) view.Value {
		shown := view.Value{
			Name:       procedure.Cell{List: list.Name, Item: n, Column: column.Name}.String(),
			Title:      cmp.Or(column.Title, list.Title).In(c.Lang),
			IsPersonal: column.Personal,
		}
		if cell := journal.FindFieldValue(data, shown.Name); cell != nil {
			shown.Value = text(cell)
		}
		return shown
	})}
}

// listValue formats stored, the value of a list in data, as a table or, for a set, as one line. If no cell can be shown,
// the result only counts the items.
func (c *Case) listValue(data []journal.FieldValue, stored *journal.FieldValue) view.Value {
	shown := view.Value{Name: stored.Name, Title: c.fieldTitle(stored.Name)}
	list, numbers := cmp.Or(c.Machine.Field(stored.Name), &procedure.Field{}), stored.Value.Items().Numbers
	shown.Table = &view.Table{Items: MapSlice(numbers, func(n int) view.Item { return c.item(list, n, data, c.knownText) })}
	shown = shown.WithoutColumns(func(view.Value) bool { return false })

	switch {
	case shown.Value == "":
		shown.Value, shown.Table = c.tr("%d {item|items}", len(numbers)), nil
	case list.IsSet():
		shown.Value, shown.Table = joinMapped(shown.Table.Items, ", ", view.Item.String), nil
	}
	return shown
}

// An itemChange says that an item was added to a list, or removed from it.
type itemChange struct {
	name  string // such as "premises.2"
	title string // of the list
	words string // such as "removed no. 2, 2 Mill Lane"
}

// itemChanges describes the items that changed adds to the lists in before, or removes from them. rest holds the other
// elements of changed, without the lists and cells that stay as they are.
func (c *Case) itemChanges(
	before *casefile.Case, changed []journal.FieldValue, text cellText,
) (items []itemChange, rest []journal.FieldValue) {
	isDescribed := map[procedure.Cell]bool{}
	for _, value := range changed {
		list := c.Machine.Field(value.Name)
		if list == nil || list.Type != procedure.List {
			continue
		}

		describe := func(numbers []int, data []journal.FieldValue, words func(item string) string) {
			for _, n := range numbers {
				id := procedure.Cell{List: list.Name, Item: n}
				what := c.item(list, n, data, text).String()
				if !list.IsSet() || what == "" {
					isNamed := what != "" && !strings.HasPrefix(what, "(")
					what = strings.TrimSpace(c.tr("item::no. %d", n) + textIf(isNamed, ",") + " " + what)
				}
				items = append(items, itemChange{id.String(), c.fieldTitle(list.Name), words(what)})
				isDescribed[id], isDescribed[procedure.Cell{List: list.Name}] = true, true
			}
		}
		old := before.Value(list.Name)
		removed := slices.DeleteFunc(old.Items().Numbers, value.Value.HasItem)
		describe(removed, before.Data, func(item string) string { return c.tr("item::removed %s", item) })
		added := slices.DeleteFunc(value.Value.Items().Numbers, old.HasItem)
		describe(added, changed, func(item string) string { return c.tr("item::added %s", item) })
	}

	return items, slices.DeleteFunc(slices.Clone(changed), func(value journal.FieldValue) bool {
		cell, isCell := procedure.ParseCell(value.Name)
		isRepeated := (isCell || value.Value.Type == procedure.List) && Deref(journal.FindFieldValue(before.Data, value.Name)) == value
		return isRepeated || isDescribed[procedure.Cell{List: procedure.FieldOf(value.Name), Item: cell.Item}]
	})
}

// valueClauses returns a phrase for each of values, which entry seq records. It shows no personal value, because the entry
// has only its hash. Unless c.History is loaded, it gives the size of a list instead of the items that came and went.
func (c *Case) valueClauses(seq int64, values []journal.FieldValue) (clauses []string) {
	isComparable := seq <= int64(len(c.History.Written())) && slices.ContainsFunc(values, func(v journal.FieldValue) bool {
		return v.Value.Type == procedure.List || (procedure.IsCell(v.Name) && !v.Commitment.IsZero())
	})
	if isComparable {
		var items []itemChange
		items, values = c.itemChanges(c.replay.CaseBefore(c.History, seq), values, c.publicText)
		clauses = MapSlice(items, func(item itemChange) string { return item.title + ": " + item.words })
	}

	for i, value := range values {
		if value.Commitment.IsZero() {
			clauses = append(clauses, c.fieldTitle(value.Name)+": "+c.value(&values[i]))
		} else if isComparable && procedure.IsCell(value.Name) {
			clauses = append(clauses, c.fieldTitle(value.Name)+": "+c.tr("value::changed"))
		}
	}
	return clauses
}

// addListChanges adds a line to brief for each change that a person's transition e made to a list.
func (c *Case) addListChanges(brief *view.EntryBrief, e *journal.Entry) {
	if e.Kind == journal.Opened || e.Correction != nil || e.Actor == journal.Engine || e.IsFromParent() {
		return
	}
	isOther := func(v journal.FieldValue) bool { return v.Value.Type != procedure.List && !procedure.IsCell(v.Name) }
	for _, clause := range c.valueClauses(e.Seq, slices.DeleteFunc(slices.Clone(e.Data), isOther)) {
		brief.Documents = append(brief.Documents, view.EntryDocument{Title: clause})
	}
}
