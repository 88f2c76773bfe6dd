package view

import (
	"slices"
	"strings"
)

// Table is a list, formatted for display.
type Table struct {
	// Items holds the rows, in the order of their numbers. It is never empty.
	Items []Item `json:"items"`
}

// Items returns the items in v.Table, or nil if there is no table.
//
// Items serves motcua's own pages, and may change in any release.
func (v Value) Items() []Item { return deref(v.Table).Items }

// Item is one item of a list, formatted for display.
type Item struct {
	// N is the item's number, by which requests and the history refer to it.
	N int `json:"n"`
	// Cells has the same columns in each item of a list. The title of a cell is that of its column, and its value is ""
	// if it is empty or cannot be read.
	Cells []Value `json:"cells"`
}

// String formats the item in one line, as in "1 High St (Floor area: 120; Keeper: Ann Lee)".
//
// String serves motcua's own pages, and may change in any release.
func (item Item) String() string {
	var first string
	var rest []string
	for i, cell := range item.Cells {
		switch {
		case cell.Value == "":
		case i == 0:
			first = cell.Value
		default:
			rest = append(rest, cell.Title+": "+cell.Value)
		}
	}
	return strings.TrimSpace(first + textIf(rest != nil, " ("+strings.Join(rest, "; ")+")"))
}

// WithoutColumns returns a copy of the list v without the columns that have no value, and without those for whose first
// cell drop returns true. The copy's Value is "" if no column remains. A value without a Table is returned unchanged.
//
// WithoutColumns serves motcua's own pages, and may change in any release.
func (v Value) WithoutColumns(drop func(cell Value) bool) Value {
	items := v.Items()
	if len(items) == 0 {
		return v
	}

	kept := Value{Name: v.Name, Title: v.Title}
	var columns []int
	for i, cell := range items[0].Cells {
		if !drop(cell) && slices.ContainsFunc(items, func(item Item) bool { return item.Cells[i].Value != "" }) {
			columns = append(columns, i)
			kept.IsPersonal = kept.IsPersonal || cell.IsPersonal
		}
	}
	if columns == nil {
		return kept
	}

	kept.Table = &Table{mapSlice(items, func(item Item) Item {
		return Item{item.N, mapSlice(columns, func(i int) Value { return item.Cells[i] })}
	})}
	kept.Value = joinMapped(kept.Table.Items, "\n", Item.String)
	return kept
}
