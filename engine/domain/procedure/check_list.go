package procedure

import (
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// This file validates lists (C104), and the children that have "for_each" (C105).

var (
	wantColumns   = i18n.T("the type of an item, such as {type: string}, or 1 to 32 columns").String()
	wantItemCount = i18n.T("a number of items up to 200").String()
)

// singleNames lists the fields to which the engine gives a meaning, and which therefore hold one value.
var singleNames = []string{
	Subject, Address, Phone, ResultBy, ResultNumber, CollectedBy, SignedBy, PostalCode, Competent, FeeDue, FeePaid,
	Online, IsPart, Place, "applicant_name", PassesTrue,
}

// checkList validates the declaration of a field of type List, and those of its columns.
func (c *compiler) checkList(path string, list *Field) {
	if slices.Contains(singleNames, list.Name) {
		c.addError("C10 reserved", path)
	}
	describesValue := list.Personal || list.Search || list.Pattern != "" || len(list.Values) > 0
	if describesValue {
		c.addError("C104", path)
	}
	if len(list.Columns) == 0 || len(list.Columns) > maxColumns {
		c.addError("C04", path+".of", "of", wantColumns)
		return
	}
	if list.By != "" {
		c.checkOneOf(path+".by", list.By, fillers)
	}
	c.checkItemLimits(path, list)

	names := &namespace{compiler: c}
	for _, column := range list.Columns {
		at := DeclarationPath(Cell{List: list.Name, Column: column.Name}.String())
		switch {
		case list.HasRecords() || len(list.Columns) > 1:
			names.declare(at, column.Name, ItemNumber)
		case column.Optional || column.By != "":
			c.addError("C104 single", at)
		default:
			column.Title = i18n.Verbatim(list.Name) // a single value needs no title of its own
		}

		if column.Type == List || column.Computed != "" {
			c.addError("C104 column", at)
			continue
		}
		column.Name, column.Optional = Cell{List: list.Name, Column: column.Name}.String(), false
		c.checkFieldDef(at, column)
	}
}

func (c *compiler) checkItemLimits(path string, list *Field) {
	check := func(key, bound string, least int) {
		n, err := strconv.Atoi(bound)
		if bound != "" && (err != nil || strconv.Itoa(n) != bound || n < least || n > MaxItems) {
			c.addError("C04", path+"."+key, bound, wantItemCount)
		}
	}
	check("min", list.Min, 0)
	check("max", list.Max, 1)
	if isLess(list.Max, list.Min) {
		c.addError("C04", path+".max", list.Max, wantAboveMin)
	}
}

// checkForEach validates how child, as written, refers to a list and its item. It reports whether the child can be
// checked any further.
func (c *compiler) checkForEach(path string, child *ChildDef) bool {
	before := len(c.diagnostics)
	if child.ForEach != "" {
		list := c.resolveField(path+".for_each", child.ForEach)
		if list != nil && list.Type != List {
			c.addError("C105", path+".for_each", child.ForEach)
		}
		if list == nil || len(list.Columns) == 0 {
			return false
		}
	}

	check := func(at, name string) (isOfItem bool) {
		word, column, hasDot := strings.Cut(name, ".")
		switch {
		case word == itemWord && child.ForEach != "":
			if list := c.def.field(child.ForEach); list.Cell(0, column) == nil {
				c.addError("C105 item", at, name, itemNames(list))
			}
			return true
		case hasDot:
			c.addError("C105 cell", at, name)
		}
		return false
	}

	check(path+".at", child.At)
	for _, pair := range child.With {
		check(path+".with."+pair.To, pair.From)
	}
	for _, pair := range child.Returns {
		at := path + ".returns." + pair.To
		field := c.def.field(pair.To)
		if !check(at, pair.To) && field != nil && (child.ForEach != "" || field.Type == List) {
			c.addError("C105 returns", at)
		}
		if child.ForEach != "" && pair.To == child.At {
			c.addError("C105 office", at)
		}
	}
	return len(c.diagnostics) == before
}

// itemNames lists the ways in which a child can refer to an item of list, as in "item.address, item.area".
func itemNames(list *Field) string {
	name := func(column Field) string { return strings.TrimSuffix(itemWord+"."+column.Name, ".") }
	return strings.Join(mapSlice(list.Columns, name), ", ")
}

// hasSameColumns reports whether a list can be copied between two declarations. It is true for two fields that are not
// lists.
func hasSameColumns(a, b *Field) bool {
	return len(a.Columns) == len(b.Columns) && !slices.ContainsFunc(a.Columns, func(column Field) bool {
		other := b.Cell(0, column.Name)
		return other == nil || !holdsSameValues(&column, other)
	})
}
