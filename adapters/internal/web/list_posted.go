package web

import (
	"cmp"
	"encoding/json"
	"hash/crc32"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
)

// ListButton is the name of the buttons that add and remove a list's rows. If a posted form has it, show the form again
// instead of sending its command.
const ListButton = "edit_list"

// Prefixes for the names of the inputs of a [List].
const (
	statePrefix  = "list."        // followed by the list's name; the value is a listState
	tickPrefix   = "ticks."       // followed by the list's name
	cellPrefix   = "cell."        // followed by a cell's name
	numberPrefix = "number-cell." // the same for a number, which is written in the page's language
)

// IsListInput reports whether name is that of a [List]'s input or button.
func IsListInput(name string) bool {
	prefix, _, _ := strings.Cut(name, ".")
	return name == ListButton || slices.Contains([]string{statePrefix, tickPrefix, cellPrefix, numberPrefix}, prefix+".")
}

// listState is the hidden input of a [List]. It lets a posted form be read without the form's description. It also says
// what the case had when the form was shown, which tells the user's changes from those that others have made since.
type listState struct {
	Required bool             `json:"required,omitempty"`
	Next     int              `json:"next,omitempty"`   // the number of the first new item
	Rows     []int            `json:"rows,omitempty"`   // the numbers of the rows in the form
	Stored   map[int][]string `json:"stored,omitempty"` // for each of the case's items, the columns that had a value
	Sums     map[int][]uint32 `json:"sums,omitempty"`   // the checksums of those values, as they were shown
	Ticked   []string         `json:"ticked,omitempty"` // for check boxes, the case's values
}

// Limits on a posted listState. The engine judges a list's size, but a small state must not expand to a huge command.
const (
	maxRows       = 2 * procedure.MaxItems // allows for rows that somebody else has added to a full list
	maxColumns    = 32
	maxNameLength = 128
)

func (s *listState) isWithinLimits() bool {
	isTooLong := func(column string) bool { return len(column) > maxNameLength }
	for _, columns := range s.Stored {
		if len(columns) > maxColumns || slices.ContainsFunc(columns, isTooLong) {
			return false
		}
	}
	hasRepeatedRow := len(slices.Compact(slices.Sorted(slices.Values(s.Rows)))) < len(s.Rows)
	return len(s.Rows) <= maxRows && !hasRepeatedRow
}

// cleanText returns what was typed in an input without the changes that a browser makes to it.
func cleanText(typed string) string {
	return strings.TrimSpace(strings.ReplaceAll(typed, "\r\n", "\n"))
}

func checksum(typed string) uint32 { return crc32.ChecksumIEEE([]byte(cleanText(typed))) }

// isUntouched reports whether the user has left a cell of one of the case's items as it was shown.
func (p *postedList) isUntouched(n int, column string) bool {
	i := slices.Index(p.Stored[n], column)
	if i < 0 {
		return p.cells[n][column] == ""
	}
	return i < len(p.Sums[n]) && p.Sums[n][i] == checksum(p.cells[n][column])
}

// A postedList is a [List] as the user sent it, after any Add or Remove.
type postedList struct {
	listState
	cells map[int]map[string]string // by row and column, without the blank ones
	ticks []string
}

// readPosted returns the lists in form by their names. number converts what was typed as a number, unless it is nil.
func readPosted(form url.Values, number func(typed string) string) map[string]*postedList {
	lists := map[string]*postedList{}
	for key := range form {
		if name, isState := strings.CutPrefix(key, statePrefix); isState {
			list := &postedList{cells: map[int]map[string]string{}, ticks: form[tickPrefix+name]}
			err := json.Unmarshal([]byte(form.Get(key)), &list.listState)
			if err == nil && len(name) <= maxNameLength && list.isWithinLimits() {
				lists[name] = list
			}
		}
	}

	for key := range form {
		_, name, _ := strings.Cut(key, ".")
		cell, _ := procedure.ParseCell(name)
		list, text := lists[cell.List], cleanText(form.Get(key))
		if list == nil || text == "" || !IsListInput(key) {
			continue
		}
		if number != nil && strings.HasPrefix(key, numberPrefix) {
			text = number(text)
		}
		if list.cells[cell.Item] == nil {
			list.cells[cell.Item] = map[string]string{}
		}
		list.cells[cell.Item][cell.Column] = text
	}

	if row, _ := procedure.ParseCell(form.Get(ListButton)); lists[row.List] != nil {
		lists[row.List].Rows = slices.DeleteFunc(lists[row.List].Rows, func(n int) bool { return n == row.Item })
	}
	return lists
}

// newRows returns the cells of the rows that the user has added and filled in, and counts those that are still blank.
func (p *postedList) newRows() (filled []map[string]string, blank int) {
	for _, n := range p.Rows {
		switch _, isStored := p.Stored[n]; {
		case isStored:
		case len(p.cells[n]) == 0:
			blank++
		default:
			filled = append(filled, p.cells[n])
		}
	}
	return filled, blank
}

// ReadLists adds the lists in a posted form to input, which is that of a command. It returns the names of the cells that
// showed a value and were emptied. number converts what was typed as a number; pass nil to leave that to the engine.
func ReadLists(form url.Values, input map[string]any, number func(typed string) string) (emptied []string) {
	for name, list := range readPosted(form, number) {
		records := []map[string]any{}
		add := func(n int, cells map[string]string) {
			record := map[string]any{procedure.ItemNumber: n}
			for column, text := range cells {
				record[cmp.Or(column, procedure.ItemValue)] = text
			}
			records = append(records, record)
		}

		for _, n := range list.Rows {
			columns, isStored := list.Stored[n]
			if isStored {
				add(n, list.cells[n])
			}
			for _, column := range columns {
				if list.cells[n][column] == "" {
					emptied = append(emptied, procedure.Cell{List: name, Item: n, Column: column}.String())
				}
			}
		}
		filled, _ := list.newRows()
		for i, cells := range filled { // the numbers that NewList gives them, so that errors reach the right rows
			add(list.Next+i, cells)
		}

		if len(list.ticks) > 0 {
			input[name] = list.ticks
		} else if list.Required || len(records)+len(list.Stored)+len(list.Ticked) > 0 {
			input[name] = records
		}
	}
	slices.Sort(emptied)
	return emptied
}
