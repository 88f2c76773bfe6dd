package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file validates a change to a list as a whole. Each cell has already been validated as an ordinary field.

// checkLists returns a refusal unless the values in e leave each list that they touch in order. A parent case is trusted,
// as in brokenLimit.
func (d *env) checkLists(e *journal.Entry) (refused error) {
	if d.cmd.Actor == journal.Parent {
		return nil
	}
	for i := range d.m.Fields {
		list := &d.m.Fields[i]
		isOfList := func(value journal.FieldValue) bool { return procedure.FieldOf(value.Name) == list.Name }
		if list.Type == procedure.List && slices.ContainsFunc(e.Data, isOfList) {
			refused = joinRefusals(refused, d.checkList(list, &casefile.Facts{Case: d.c, Draft: e}))
		}
	}
	return refused
}

func (d *env) checkList(list *procedure.Field, after *casefile.Facts) (refused error) {
	old, now := d.c.Value(list.Name), after.Value(list.Name)
	isGiven := journal.FindFieldValue(after.Draft.Data, list.Name) != nil
	if !isGiven && slices.ContainsFunc(d.cmd.Inputs, func(in journal.Input) bool { return in.Name == list.Name }) {
		return nil // the list's own value is refused, so its cells cannot be judged
	}

	// The caller numbers the items, so this fails only if the list has changed since, as it can while a correction
	// awaits its confirmation.
	last := d.c.LastItem(list.Name)
	added := slices.DeleteFunc(now.Items().Numbers, old.HasItem)
	isOrphan := func(value journal.FieldValue) bool {
		cell, isCell := procedure.ParseCell(value.Name)
		return isCell && cell.List == list.Name && !now.HasItem(cell.Item)
	}
	reusesNumber := now.Items().Last < old.Items().Last || (len(added) > 0 && added[0] <= last)
	if reusesNumber || slices.ContainsFunc(after.Draft.Data, isOrphan) {
		return d.refuse(casefile.CodeNeeds, i18n.T("items were added to or removed from “%s” in the meantime; make the change again", list.Title), list.Name)
	}
	return joinRefusals(d.checkNewItems(list, added, after), d.checkSet(list, after))
}

// checkNewItems returns a refusal that lists the cells which the items with the given numbers need and lack.
func (d *env) checkNewItems(list *procedure.Field, numbers []int, after *casefile.Facts) error {
	var missing []string
	for _, column := range list.Columns {
		if list.Cell(0, column.Name).Optional {
			continue
		}
		for _, n := range numbers {
			cell := procedure.Cell{List: list.Name, Item: n, Column: column.Name}.String()
			if !after.Has(cell) && !d.hasInput(cell) {
				missing = append(missing, cell)
			}
		}
	}
	if len(missing) == 0 {
		return nil
	}
	return d.refuseMissing(missing...)
}

// checkSet refuses a list of enum values or districts that has a value twice, because its office would be asked twice.
func (d *env) checkSet(list *procedure.Field, after *casefile.Facts) error {
	if !list.IsSet() {
		return nil
	}
	isListed := map[string]bool{}
	for _, n := range after.Value(list.Name).Items().Numbers {
		text := after.Value(procedure.Cell{List: list.Name, Item: n}.String()).Text
		if text != "" && isListed[text] {
			return d.refuse(casefile.CodeNeeds, i18n.T("“%s” has “%s” twice; list it once", list.Title, list.Columns[0].ValueTitle(text)), list.Name)
		}
		isListed[text] = true
	}
	return nil
}

// changesList reports whether name is a cell, and e changes anything in its list. A caller who sends the whole list
// repeats its other personal cells.
func (d *env) changesList(e *journal.Entry, name string) bool {
	list := procedure.FieldOf(name)
	return list != name && slices.ContainsFunc(e.Data, func(value journal.FieldValue) bool {
		old := journal.FindFieldValue(d.c.Data, value.Name)
		return procedure.FieldOf(value.Name) == list && (old == nil || *old != value)
	})
}

// lackedColumn returns a column that the rules of the version to rely on, and that an item of the case lacks. It returns
// nil if there is none.
func (d *env) lackedColumn(to *procedure.Machine) *procedure.Field {
	for _, column := range procedure.WithColumns(to.Fields)[len(to.Fields):] {
		isRead := func(f *procedure.Formula) bool { return f.Reads(column.Name) }
		if column.Optional || (!to.Reads(column.Name) && !slices.ContainsFunc(to.Formulas, isRead)) {
			continue
		}

		cell, _ := procedure.ParseCell(column.Name)
		for _, cell.Item = range d.c.Value(cell.List).Items().Numbers {
			if journal.FindFieldValue(d.c.Data, cell.String()) == nil {
				return to.Field(cell.String())
			}
		}
	}
	return nil
}

// columnFields returns the columns of list that a form offers to the actor. A column that a request returns is left to
// that request, unless a new item needs it.
func (d *env) columnFields(list *procedure.Field, now time.Time) (columns []Field) {
	for i := range list.Columns {
		cell := list.Cell(0, list.Columns[i].Name)
		if !d.mayFill(cell.Name) || (cell.Optional && d.isReturnedColumn(cell.Name)) {
			continue
		}

		column := Field{Name: list.Columns[i].Name, Need: Required}
		if cell.Optional {
			column.Need = Optional
		}
		d.describeValue(&column, cell, false, now)
		columns = append(columns, column)
	}
	return columns
}

func (d *env) isReturnedColumn(name string) bool {
	returnsIt := func(child procedure.Child) bool {
		return slices.ContainsFunc(child.Returns, func(pair procedure.Pair) bool { return pair.To == name })
	}
	return slices.ContainsFunc(d.m.States, func(s *procedure.State) bool { return slices.ContainsFunc(s.Opens, returnsIt) })
}
