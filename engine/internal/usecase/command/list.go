package command

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/input"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// This file turns a command's input for a list into what the decider takes: the numbers of the items, and the cells that
// change. A caller can send any of these:
//
//   - an array, which says which items there are;
//   - cells such as "premises.2.area", which change an item or add one;
//   - in Command.Clear, a cell, an item such as "premises.2", or the list, which empties it.

// maxChosenNumber bounds the number that a caller can give a new item, so that numbers are left for later items.
const maxChosenNumber = 999_999

// findPersonalCells sets sub.cells if the command changes a list of file that has personal cells. It does nothing for an
// applicant who is not shown those cells, and who could otherwise test guesses at them.
func (x executor) findPersonalCells(ctx context.Context, sub *submission, m *procedure.Machine, file *casefile.Case) error {
	if x.Applicant.IsSet() && (x.Applicant.IsReceipt() || m.Confidential) {
		return nil
	}

	isSent := map[string]bool{}
	for key := range sub.input {
		isSent[procedure.FieldOf(key)] = true
	}
	isNeeded := func(value journal.FieldValue) bool {
		list := procedure.FieldOf(value.Name)
		return list != value.Name && isSent[list] && !value.Commitment.IsZero()
	}
	if !slices.ContainsFunc(file.Data, isNeeded) {
		return nil
	}

	key := record.CaseKey(file.District, file.ID)
	stored, err := store.PrivateOf(ctx, x.Node.Cases.Store, key.District, key.Case)
	if err != nil {
		return errmap.Wrap(err)
	}
	sub.cells = map[journal.Commitment]store.PrivateValue{}
	for _, value := range stored {
		sub.cells[record.Commitment(value.Salt, value.Value)] = value
	}
	return nil
}

// listOf returns the list that an input key or a name in Command.Clear concerns, or nil if addLists does not handle it.
func (c *inputConverter) listOf(key string) *procedure.Field {
	list := c.machine.Field(procedure.FieldOf(key))
	if list == nil || list.Type != procedure.List || c.erase != nil {
		return nil
	}
	return list
}

// addLists converts the input for each list that the command names.
func (c *inputConverter) addLists() error {
	keys := slices.Concat(c.input.Keys(), c.cmd.Clear, c.emptied)
	for i := range c.machine.Fields {
		list := &c.machine.Fields[i]
		if list.Type == procedure.List && slices.ContainsFunc(keys, func(key string) bool { return c.listOf(key) == list }) {
			if err := c.addList(list); err != nil {
				return err
			}
		}
	}
	return nil
}

// A listEdit collects a command's changes to one list.
type listEdit struct {
	*inputConverter
	list *procedure.Field

	items   procedure.Items // as the command leaves them
	taken   int             // the highest number that was in use before the command
	cells   []sentCell
	cleared []procedure.Cell
}

type sentCell struct {
	procedure.Cell
	value input.Value
}

func (c *inputConverter) addList(list *procedure.Field) error {
	old := c.file.Value(list.Name)
	edit := listEdit{inputConverter: c, list: list, items: old.Items(), taken: c.file.LastItem(list.Name)}
	if pending := c.file.Pending; pending != nil {
		if asked := journal.FindFieldValue(pending.Data, list.Name); asked != nil {
			edit.taken = max(edit.taken, asked.Value.Items().Last)
		}
	}
	if why := cmp.Or(edit.readArray(), edit.readCells(), edit.readClear()); !why.IsZero() {
		c.addFieldErrorOf(list.Name, why)
		return nil
	}

	before := len(c.out.Inputs)
	if err := edit.addCells(); err != nil {
		return err
	}
	slices.Sort(edit.items.Numbers)
	if now := edit.items.Value(); now != old || len(c.out.Inputs) == before {
		c.out.Inputs = append(c.out.Inputs, journal.Input{Name: list.Name, Text: now.Text})
	}
	return nil
}

// readArray applies the array that the command has for the list, if any. Like the other read methods, it returns why the
// input cannot be used, or the zero Text.
func (e *listEdit) readArray() i18n.Text {
	if slices.Contains(e.emptied, e.list.Name) || slices.Contains(e.cmd.Clear, e.list.Name) {
		e.items.Numbers = nil
	}
	if !e.input.Has(e.list.Name) {
		return i18n.Text{}
	}

	sent, ok := e.input[e.list.Name].Items(e.list)
	if !ok {
		example := procedure.Cell{List: e.list.Name, Item: 1, Column: e.list.Columns[0].Name}
		return i18n.T("this is a list; send an array of its items, with each record as an object or a map, or set single cells such as %s", example.String())
	}
	if _, most := e.list.ItemLimits(); len(sent) > most {
		return i18n.T("must have at most %d {item|items}", most)
	}

	// Place the items with numbers first, so that an item without a number cannot take one of theirs.
	unclaimed := e.items.Numbers
	e.items.Numbers = nil
	for _, item := range sent {
		if !item.Has(procedure.ItemNumber) {
			continue
		}
		n, err := strconv.Atoi(item[procedure.ItemNumber].TextAs(procedure.Integer))
		if err != nil || n > maxChosenNumber { // do not repeat the text, which may be personal
			return i18n.T("n must be the number of an item; leave it out for a new item")
		}
		if slices.Contains(e.items.Numbers, n) {
			return i18n.T("item %d is listed twice", n)
		}
		if !slices.Contains(unclaimed, n) && !e.isFree(n) {
			return e.textNoItem(strconv.Itoa(n))
		}
		unclaimed = slices.DeleteFunc(unclaimed, func(other int) bool { return other == n })
		e.place(n, e.cellsOf(item))
	}

	for _, item := range sent {
		if !item.Has(procedure.ItemNumber) {
			unclaimed = e.placeUnnumbered(e.cellsOf(item), unclaimed)
		}
	}
	return i18n.Text{}
}

// placeUnnumbered gives an item the first of the numbers in unclaimed whose item has the same cells, or else a new
// number. It returns the numbers that remain unclaimed.
func (e *listEdit) placeUnnumbered(cells []sentCell, unclaimed []int) []int {
	values := make([]procedure.Value, len(cells))
	for i, cell := range cells {
		values[i] = e.parse(cell)
	}
	hasSameCells := func(n int) bool {
		for i, cell := range cells {
			cell.Item = n
			if !e.holds(cell.Cell, values[i]) {
				return false
			}
		}
		return true
	}

	if i := slices.IndexFunc(unclaimed, hasSameCells); i >= 0 {
		e.place(unclaimed[i], cells)
		return slices.Delete(unclaimed, i, i+1)
	}
	e.place(max(e.items.Last, e.taken)+1, cells)
	return unclaimed
}

// cellsOf returns the cells of a record, without an item's number.
func (e *listEdit) cellsOf(item input.Input) (cells []sentCell) {
	for _, key := range item.Keys() {
		column := key
		if key == procedure.ItemValue && !e.list.HasRecords() {
			column = ""
		}
		if key != procedure.ItemNumber {
			cells = append(cells, sentCell{procedure.Cell{List: e.list.Name, Column: column}, item[key]})
		}
	}
	return cells
}

// place makes sure that the list has item n, and gives it cells.
func (e *listEdit) place(n int, cells []sentCell) {
	if !slices.Contains(e.items.Numbers, n) {
		e.items.Numbers = append(e.items.Numbers, n)
		e.items.Last = max(e.items.Last, n)
	}
	for _, cell := range cells {
		cell.Item = n
		e.cells = append(e.cells, cell)
	}
}

func (e *listEdit) isFree(n int) bool { return n > e.taken && n <= maxChosenNumber }

func (e *listEdit) textNoItem(number string) i18n.Text {
	return i18n.T("there is no item %s; the number of an item that was removed or awaits confirmation is not used again, so give a new item the number %d", number, e.taken+1)
}

// readCells applies the cells that the command sets one by one.
func (e *listEdit) readCells() i18n.Text {
	for _, key := range e.input.Keys() {
		cell, isCell := procedure.ParseCell(key)
		if !isCell || cell.List != e.list.Name {
			continue
		}
		if !slices.Contains(e.items.Numbers, cell.Item) && !e.isFree(cell.Item) {
			return e.textNoItem(strconv.Itoa(cell.Item))
		}
		e.place(cell.Item, []sentCell{{cell, e.input[key]}})
	}
	return i18n.Text{}
}

// readClear applies the items and cells that Command.Clear names.
func (e *listEdit) readClear() i18n.Text {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(e.cmd.Clear))) {
		cell, isCell := procedure.ParseCell(name)
		isSent := func(sent sentCell) bool { return sent.Cell == cell || (cell.Column == "" && sent.Item == cell.Item) }
		switch {
		case name == e.list.Name && e.input.Has(name), cell.List == e.list.Name && slices.ContainsFunc(e.cells, isSent):
			return i18n.T("either give a new value or remove the old one, not both")
		case !isCell || cell.List != e.list.Name:
		case cell.Column != "":
			e.cleared = append(e.cleared, cell)
		case !e.file.Value(cell.List).HasItem(cell.Item):
			return i18n.T("there is no item %d to remove", cell.Item)
		default:
			e.items.Numbers = slices.DeleteFunc(e.items.Numbers, func(n int) bool { return n == cell.Item })
		}
	}
	return i18n.Text{}
}

// addCells adds to the decider's command the cells that change.
func (e *listEdit) addCells() error {
	for _, cell := range e.cells {
		name := cell.String()
		field := e.list.Cell(cell.Item, cell.Column)
		switch {
		case field == nil: // the decider refuses an unknown name
			e.out.Inputs = append(e.out.Inputs, journal.Input{Name: name})
		case !e.holds(cell.Cell, e.parse(cell)):
			if err := e.addValue(name, cell.value); err != nil {
				return err
			}
		case field.Personal:
			// The command's digest covers this text, so the entry needs a salt that is erased with it. Keep the old
			// salt, or the item would count as changed.
			old := journal.FindFieldValue(e.file.Data, name).Commitment
			stored := e.submission.cells[old]
			e.private = append(e.private, store.PrivateValue{Name: name, Salt: stored.Salt, Value: stored.Value})
			e.out.Inputs = append(e.out.Inputs, journal.Input{Name: name, Text: string(stored.Value), Commitment: old})
		}
	}

	for _, cell := range e.cleared {
		if slices.Contains(e.items.Numbers, cell.Item) {
			e.out.Inputs = append(e.out.Inputs, journal.Input{Name: cell.String(), IsRemoval: true})
		}
	}
	return nil
}

// parse returns the value that was sent for cell, or the zero Value if it is not valid.
func (e *listEdit) parse(cell sentCell) procedure.Value {
	column := e.list.Cell(0, cell.Column)
	if column == nil {
		return procedure.Value{}
	}
	in := e.valueOfField(column, cell.value)
	if in.IsUnreadable || in.Text == "" || !in.FieldError.IsZero() {
		return procedure.Value{}
	}
	value, _ := column.Parse(in.Text)
	return value
}

// holds reports whether the case has value in cell already. It is false for a personal cell whose text is not known.
func (e *listEdit) holds(cell procedure.Cell, value procedure.Value) bool {
	old := journal.FindFieldValue(e.file.Data, cell.String())
	switch {
	case old == nil || value.Type == "":
		return false
	case old.Commitment.IsZero():
		return old.Value == value
	}
	stored, _ := e.list.Cell(0, cell.Column).Parse(string(e.submission.cells[old.Commitment].Value))
	return stored == value
}
