package procedure

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// A case stores a field of type [List] as several ordinary values. The list's own value holds the numbers of its items.
// Each cell is a field of its own, such as "premises.2.area", or "offices.2" if an item is a single value.
//
// Items are numbered from 1. Rules refer to a column through the cell of item 0, as in "premises.0.area".

const (
	// MaxItems is the most items that a list can have.
	MaxItems = 200
	// ItemNumber is the key under which a record gives its item's number.
	ItemNumber = "n"
	// ItemValue is the key of the value, if an item that is a single value is sent as a record.
	ItemValue = "value"

	maxColumns = 32
)

// Items says which items a list has.
type Items struct {
	Numbers []int // in ascending order
	Last    int   // the highest number that the list has ever had, so that no number is used again
}

// Value encodes items as the value of a list. For example, items 1 and 3, after item 4 was removed, are "[1][3]/4".
func (items Items) Value() Value {
	var text []byte
	for _, n := range items.Numbers {
		text = append(strconv.AppendInt(append(text, '['), int64(n), 10), ']')
	}
	return Value{Type: List, Text: string(text) + "/" + strconv.Itoa(items.Last)}
}

// Items decodes the value of a list. Any other value has no items.
func (v Value) Items() (items Items) {
	if v.Type != List {
		return Items{}
	}
	numbers, last, _ := strings.Cut(v.Text, "/")
	for number := range strings.FieldsFuncSeq(numbers, func(r rune) bool { return r == '[' || r == ']' }) {
		n, _ := strconv.Atoi(number) // parseList has validated the text
		items.Numbers = append(items.Numbers, n)
	}
	items.Last, _ = strconv.Atoi(last)
	return items
}

// HasItem reports whether v is the value of a list that has item n.
func (v Value) HasItem(n int) bool {
	return v.Type == List && strings.Contains(v.Text, "["+strconv.Itoa(n)+"]")
}

func parseList(_ *Field, text string) (Value, bool) {
	value := Value{Type: List, Text: text}
	items, previous := value.Items(), 0
	for _, n := range items.Numbers {
		if n <= previous {
			return Value{}, false
		}
		previous = n
	}
	return value, previous <= items.Last && items.Value() == value
}

// A Cell identifies one value in a list. The name of a request for an item, such as "visit.2", has the same form.
type Cell struct {
	List   string
	Item   int
	Column string // "" if the list's items are single values
}

// ParseCell parses a name such as "premises.2.area" or "offices.2". It reports false for any other name.
func ParseCell(name string) (Cell, bool) {
	list, rest, isCell := strings.Cut(name, ".")
	if !isCell {
		return Cell{}, false
	}
	number, column, hasColumn := strings.Cut(rest, ".")
	n, err := strconv.ParseUint(number, 10, 30)
	isPadded := len(number) > 1 && number[0] == '0'
	if err != nil || isPadded || (hasColumn && column == "") {
		return Cell{}, false
	}
	return Cell{list, int(n), column}, true
}

// String returns the name under which a case stores the cell.
func (c Cell) String() string {
	if c.Column == "" {
		return c.List + "." + strconv.Itoa(c.Item)
	}
	return c.List + "." + strconv.Itoa(c.Item) + "." + c.Column
}

// IsCell reports whether name is that of a list's cell or item.
func IsCell(name string) bool { return FieldOf(name) != name }

// FieldOf returns the name of the list if name is that of a cell, and otherwise name itself.
func FieldOf(name string) string {
	if cell, isCell := ParseCell(name); isCell {
		return cell.List
	}
	return name
}

// IsWithin reports whether name is whole, or is a cell of the list or item that whole names.
func IsWithin(name, whole string) bool {
	_, isWithin := Pair{From: whole}.Rename(name)
	return isWithin
}

// ColumnOf returns the name by which rules refer to the column of a cell. For example, "premises.2.area" gives
// "premises.0.area". It returns any other name unchanged.
func ColumnOf(name string) string { return cellIn(name, 0) }

// HasRecords reports whether f is a list whose items have named columns, and are not single values.
func (f *Field) HasRecords() bool { return len(f.Columns) > 0 && f.Columns[0].Name != "" }

// IsSet reports whether f is a list of enum values or districts, in which no value may occur twice.
func (f *Field) IsSet() bool {
	return len(f.Columns) > 0 && !f.HasRecords() && (f.Columns[0].Type == Enum || f.Columns[0].Type == District)
}

// ItemLimits returns the fewest and the most items that the list f may have.
func (f *Field) ItemLimits() (least, most int) {
	// Compile has validated the bounds, so parsing fails only if a bound is absent.
	least, _ = strconv.Atoi(f.Min)
	most, _ = strconv.Atoi(f.Max)
	return least, cmp.Or(most, MaxItems)
}

func (f *Field) checkItemCount(n int) i18n.Text {
	least, most := f.ItemLimits()
	switch {
	case n < least:
		return i18n.T("must have at least %d {item|items}", least)
	case n > most:
		return i18n.T("must have at most %d {item|items}", most)
	}
	return i18n.Text{}
}

// ItemTitle returns what people call item n of the list f, such as "Premises, no. 2".
func (f *Field) ItemTitle(n int) i18n.Text { return i18n.T("%s, no. %d", f.Title, n) }

// Cell returns the declaration of one cell of the list f, or nil if f has no such column. Its title names the item,
// unless n is 0. It is Optional if a new item may lack it.
func (f *Field) Cell(n int, column string) *Field {
	i := slices.IndexFunc(f.Columns, func(c Field) bool { return c.Name == column })
	if i < 0 {
		return nil
	}

	cell := f.Columns[i]
	cell.Name = Cell{f.Name, n, column}.String()
	cell.Optional = cell.isOptionalColumn()
	cell.By = cmp.Or(cell.By, f.By)
	switch {
	case n == 0:
		cell.Title = cmp.Or(cell.Title, f.Title)
	case column == "":
		cell.Title = f.ItemTitle(n)
	default:
		cell.Title = i18n.T("%s: %s", f.ItemTitle(n), cell.Title)
	}
	return &cell
}

// isOptionalColumn reports whether a new item may lack the column f. A column that the applicant may not fill in is
// optional, because an applicant could otherwise add no item.
func (f *Field) isOptionalColumn() bool { return f.Optional || f.By == ByOffice || f.By == ByParent }

// findField returns the element of fields that has the given name, or the declaration of the cell that name identifies.
// It returns nil if there is neither.
func findField(fields []Field, name string) *Field {
	cell, isCell := ParseCell(name)
	if isCell {
		name = cell.List
	}
	for i := range fields {
		switch {
		case fields[i].Name != name:
		case isCell:
			return fields[i].Cell(cell.Item, cell.Column)
		default:
			return &fields[i]
		}
	}
	return nil
}

// WithColumns returns fields, followed by the columns of the lists among them; see [ColumnOf] for their names.
func WithColumns(fields []Field) []Field {
	all := slices.Clip(fields)
	for i := range fields {
		for _, column := range fields[i].Columns {
			all = append(all, *fields[i].Cell(0, column.Name))
		}
	}
	return all
}

// Rename returns the name that a value gets when p copies it. It reports false unless name is p.From, or a cell of the
// list p.From.
func (p Pair) Rename(name string) (string, bool) {
	rest, found := strings.CutPrefix(name, p.From)
	if !found || (rest != "" && rest[0] != '.') {
		return "", false
	}
	return p.To + rest, true
}
