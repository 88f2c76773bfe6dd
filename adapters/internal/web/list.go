package web

import (
	"encoding/json"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// List is the part of a form that asks for a list field, for officers and for applicants. The template "listField" draws
// it as rows with Add and Remove, or as check boxes for a list of enum values. [ReadLists] reads it back.
//
// It needs no script: Add and Remove post the form, which is then shown again; see [ListButton].
type List struct {
	view.FormField
	Rows    []ListRow
	Boxes   []view.Choice // nil unless the list is drawn as check boxes
	Ticks   []string
	Problem string // what is wrong with the list as a whole
	Focus   string // the ID of the element that gets the focus, or ""

	state listState
}

// ListRow is one item of a [List].
type ListRow struct {
	N     int
	Cells []ListCell
	IsNew bool // the case does not have the item yet
}

// ListCell is one input in a [ListRow]. It has the description of its column, and the Name of the cell.
type ListCell struct {
	view.FormField
	Input    string // the name of the HTML input
	Value    string
	IsHidden bool // the case has a value that cannot be shown, and that stays unless another is typed
	Problem  string
}

// NewList returns the inputs for field, with what the user has entered in the posted form given, which may be nil. Items
// that others have added to the case since that form was shown are added to it, and those that they removed are dropped.
func NewList(field *view.FormField, given url.Values, lang i18n.Lang) *List {
	list := &List{FormField: *field, state: listState{Required: field.Required, Next: field.NextItem}}
	posted, isPosted := readPosted(given, nil)[field.Name]
	if !isPosted {
		posted = &postedList{}
	}

	single := field.Columns.Field("")
	hasHidden := slices.ContainsFunc(field.Items, func(item view.FormItem) bool { return len(item.Hidden) > 0 })
	if single != nil && single.ValueType == procedure.Enum && !hasHidden {
		list.addBoxes(single.Choices, posted)
		return list
	}

	list.state.Stored, list.state.Sums = map[int][]string{}, map[int][]uint32{}
	for _, item := range field.Items {
		list.addStored(item, posted, lang)
	}
	filled, blank := posted.newRows()
	pressed := given.Get(ListButton)
	switch {
	case pressed == field.Name:
		blank++
	case !isPosted && field.Required:
		blank = max(field.MinItems, 1) - len(field.Items)
	}
	blank = min(blank, field.MaxItems-len(list.Rows)-len(filled))
	for i, cells := range append(filled, make([]map[string]string, max(blank, 0))...) {
		list.addRow(ListRow{N: field.NextItem + i, IsNew: true}, cells, nil)
	}

	// Keep the user's place on a page that has been loaded again.
	if procedure.FieldOf(pressed) == field.Name {
		list.Focus = list.ID() + "-add"
	}
	if pressed == field.Name && blank > 0 && len(field.Columns) > 0 {
		list.Focus = list.Rows[len(list.Rows)-1].Cells[0].ID()
	}
	return list
}

func (l *List) addBoxes(choices []view.Choice, posted *postedList) {
	l.Boxes, l.Ticks = choices, slices.Clone(posted.ticks)
	for _, item := range l.Items {
		value := item.Cells[""]
		l.state.Ticked = append(l.state.Ticked, value)
		if !slices.Contains(posted.Ticked, value) && !l.Has(value) {
			l.Ticks = append(l.Ticks, value)
		}
	}
	l.Ticks = slices.DeleteFunc(l.Ticks, func(value string) bool {
		return slices.Contains(posted.Ticked, value) && !slices.Contains(l.state.Ticked, value)
	})
}

// addStored adds the row for one of the case's items, unless the user has removed it. A cell that the user has not
// touched gets the case's value, which a colleague may have changed or erased since the form was shown.
func (l *List) addStored(item view.FormItem, posted *postedList, lang i18n.Lang) {
	l.state.Stored[item.N] = slices.Sorted(maps.Keys(item.Cells))
	current := map[string]string{}
	for i, column := range l.Columns {
		current[column.Name] = typedCell(&l.Columns[i], item.Cells[column.Name], lang)
	}
	for _, column := range l.state.Stored[item.N] {
		l.state.Sums[item.N] = append(l.state.Sums[item.N], checksum(current[column]))
	}

	_, wasShown := posted.Stored[item.N]
	if wasShown && !slices.Contains(posted.Rows, item.N) {
		return
	}

	for _, column := range l.Columns {
		// If the item was not shown, the posted row with its number is a new one.
		if wasShown && !posted.isUntouched(item.N, column.Name) {
			current[column.Name] = posted.cells[item.N][column.Name]
		}
	}
	l.addRow(ListRow{N: item.N}, current, item.Hidden)
}

func (l *List) addRow(row ListRow, cells map[string]string, hidden []string) {
	for _, column := range l.Columns {
		cell := ListCell{FormField: column, Value: cells[column.Name], IsHidden: slices.Contains(hidden, column.Name)}
		cell.Name = procedure.Cell{List: l.Name, Item: row.N, Column: column.Name}.String()
		cell.Input = cellPrefix + cell.Name
		if isNumber(&column) {
			cell.Input = numberPrefix + cell.Name
		}
		// A district may have left the choices since. Without its option, the browser would empty the cell.
		isChosen := func(choice view.Choice) bool { return choice.Value == cell.Value }
		if len(cell.Choices) > 0 && cell.Value != "" && !slices.ContainsFunc(cell.Choices, isChosen) {
			cell.Choices = append(slices.Clip(cell.Choices), view.Choice{Value: cell.Value, Title: cell.Value})
		}
		row.Cells = append(row.Cells, cell)
	}
	l.Rows, l.state.Rows = append(l.Rows, row), append(l.state.Rows, row.N)
}

func isNumber(f *view.FormField) bool { return f.Type == view.TypeInteger || f.Type == view.TypeNumber }

// typedCell returns value, which is in the format that commands accept, as the input for column holds it.
func typedCell(column *view.FormField, value string, lang i18n.Lang) string {
	if at, err := time.Parse(time.RFC3339Nano, value); err == nil && column.Format == view.DateTimeFormat {
		return strings.TrimSuffix(at.Format("2006-01-02T15:04:05.999"), ":00")
	}
	if value != "" && isNumber(column) && column.ValueType != procedure.Integer { // an integer may be a year
		return TypedNumber(value, lang)
	}
	return value
}

// TypedNumber returns number as a user would type it. For example, 2.5 is "2,5" in Vietnamese.
func TypedNumber(number string, lang i18n.Lang) string {
	typed := i18n.Number(number).In(lang)
	if !i18n.AmbiguousNumber(typed, lang).IsZero() {
		typed += "0" // so that the form accepts what it shows
	}
	return typed
}

// Mark shows problem beside the named cell, or else above the list, and returns the ID of that element.
func (l *List) Mark(name, problem string) (id string) {
	for _, row := range l.Rows {
		if i := slices.IndexFunc(row.Cells, func(cell ListCell) bool { return cell.Name == name }); i >= 0 {
			row.Cells[i].Problem = problem
			return row.Cells[i].ID()
		}
	}
	l.Problem = strings.TrimSpace(l.Problem + " " + problem)
	return l.ID()
}

// Values returns what a browser would post for l.
func (l *List) Values() url.Values {
	values := url.Values{statePrefix + l.Name: {l.State()}, tickPrefix + l.Name: l.Ticks}
	for _, row := range l.Rows {
		for _, cell := range row.Cells {
			values.Set(cell.Input, cell.Value)
		}
	}
	return values
}

// IsBlank reports whether l has nothing to show but its title and the means to fill it in.
func (l *List) IsBlank() bool {
	return len(l.Rows)+len(l.Ticks) == 0 && l.Problem == "" && l.Focus == ""
}

// State returns the value of the list's hidden input.
func (l *List) State() string {
	encoded, _ := json.Marshal(l.state) // it holds only numbers and strings
	return string(encoded)
}

// Has reports whether the check box for value is ticked.
func (l *List) Has(value string) bool { return slices.Contains(l.Ticks, value) }

// ID returns the id of the list's HTML element.
func (l *List) ID() string { return "field-" + l.Name }

// ID returns the id of the cell's HTML input.
func (c *ListCell) ID() string { return "field-" + c.Name }

// IsMultiline reports whether the cell needs a text area. An ordinary input would drop the line breaks of its value.
func (c *ListCell) IsMultiline() bool { return c.IsLong || strings.Contains(c.Value, "\n") }
