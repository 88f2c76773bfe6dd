package view

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/domain/procedure"
)

// FormItem is an item that the list in a [FormField] already has.
type FormItem struct {
	// N is the item's number. JSON gives only the numbers of records, so N is 0 in a decoded list of single values.
	N int
	// Cells maps the names of columns to their values, in the format that commands accept.
	Cells map[string]string
	// Hidden names the columns whose values were erased, or that the caller may not read. A cell that is not sent stays
	// as it is. Hidden is nil in a form that was decoded from JSON.
	Hidden []string
}

// IsList reports whether the field is a list that the procedure declares; see [FormField.Columns].
func (f FormField) IsList() bool { return len(f.Columns) > 0 || f.ValueType == procedure.List }

// hasRecords reports whether the items of the list f are records. If the caller may fill in no column, they are records
// that have only a number.
func (f *FormField) hasRecords() bool { return f.Columns.Field("") == nil }

// listProperty completes property, the JSON Schema of the list f.
func (f *FormField) listProperty(property FormProperty) FormProperty {
	property.MinItems, property.MaxItems = f.MinItems, f.MaxItems
	property.Current = f.itemsJSON()
	if !f.hasRecords() {
		property.Items = new(f.Columns[0].property())
		property.UniqueItems = len(f.Columns[0].Choices) > 0 && f.Columns[0].Type == TypeString
		return property
	}

	record := &FormProperty{Title: f.Title, Type: TypeObject}
	record.Properties = FormProperties{{Key: procedure.ItemNumber, Type: TypeInteger, ReadOnly: true}}
	for i, column := range f.Columns {
		record.Properties = append(record.Properties, f.Columns[i].property())
		// Do not require a hidden cell, or the caller could not send the item back.
		isHidden := slices.ContainsFunc(f.Items, func(item FormItem) bool { return slices.Contains(item.Hidden, column.Name) })
		if column.Required && !isHidden {
			record.Required = append(record.Required, column.Name)
		}
	}
	property.Items = record
	return property
}

// itemsJSON returns f.Items as the array that commands accept. It returns nil if there are no items. It also does if a
// single value is hidden, because a caller who sent the others back would remove it.
func (f *FormField) itemsJSON() json.RawMessage {
	var items []any
	for _, item := range f.Items {
		record := map[string]any{procedure.ItemNumber: item.N}
		for _, column := range f.Columns {
			if text, ok := item.Cells[column.Name]; ok {
				record[column.Name] = typedValue(column.Type, text)
			}
		}

		switch {
		case f.hasRecords():
			items = append(items, record)
		case record[""] == nil:
			return nil
		default:
			items = append(items, record[""])
		}
	}
	if items == nil {
		return nil
	}
	encoded, _ := json.Marshal(items) // nil for a value that was recorded under another type
	return encoded
}

func (p *FormProperty) isList() bool { return p.Items != nil && p.Items.Title != "" }

// listFieldOf is the inverse of [FormField.listProperty].
func listFieldOf(property *FormProperty, isRequired bool) FormField {
	field := FormField{
		Name: property.Key, Title: property.Title, Help: property.Description, Type: TypeArray, Required: isRequired,
		MinItems: property.MinItems, MaxItems: property.MaxItems, ValueType: procedure.List,
	}
	if property.Items.Type != TypeObject {
		field.Columns = Form{fieldOf(property.Items, true)}
	}
	for _, column := range property.Items.Properties {
		if column.Key != procedure.ItemNumber {
			field.Columns = append(field.Columns, fieldOf(&column, slices.Contains(property.Items.Required, column.Key)))
		}
	}

	var items []any
	decoder := json.NewDecoder(bytes.NewReader(property.Current))
	decoder.UseNumber()
	_ = decoder.Decode(&items) // it fails if there are no items
	for _, item := range items {
		record, isRecord := item.(map[string]any)
		if !isRecord {
			record = map[string]any{"": item}
		}

		cells := map[string]string{}
		for column, value := range record {
			cells[column] = fmt.Sprint(value)
		}
		n, _ := strconv.Atoi(cells[procedure.ItemNumber])
		delete(cells, procedure.ItemNumber)
		field.Items = append(field.Items, FormItem{N: n, Cells: cells})
	}
	return field
}
