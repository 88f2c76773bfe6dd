package input

import (
	"reflect"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/domain/procedure"
)

// maxRecordBytes bounds the texts in the records of one list, so that a list cannot hold more than maxKeys fields could.
const maxRecordBytes = maxKeys * procedure.MaxLength

// readRecords converts a slice of maps to a [Value], omitting blank cells and records. It reports false if an element is
// not a map with string keys, if a cell is not a single value, or if the records are too large.
func readRecords(list reflect.Value) (value Value, ok bool) {
	size := 0
	for i := range list.Len() {
		cells := reflect.ValueOf(list.Index(i).Interface())
		if cells.Kind() != reflect.Map || cells.Type().Key().Kind() != reflect.String || cells.Len() > maxKeys {
			return Value{}, false
		}

		record := Input{}
		for column, cell := range cells.Seq2() {
			text, kind, ok := readSingle(cell.Interface())
			size += column.Len() + len(text)
			if !ok || column.Len() > maxKeyBytes || size > maxRecordBytes {
				return Value{}, false
			}
			if strings.TrimSpace(text) != "" {
				record[column.String()] = Value{Texts: []string{norm.NFC.String(text)}, kind: kind}
			}
		}
		if len(record) > 0 {
			value.Records = append(value.Records, record)
		}
	}
	return value, true
}

// Emptied returns the keys of raw whose values are slices without any element that is not blank. [Read] drops those like
// any blank value, but for a field that is a list they mean "no items".
func Emptied(raw map[string]any, read Input) (keys []string) {
	for key, given := range raw {
		if reflect.ValueOf(given).Kind() == reflect.Slice && !read.Has(key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// Items returns v as the items of list, each as a record. The cell of a single value has the key [procedure.ItemValue].
// It reports false if v does not have the shape of that list. One text can list several enum values or districts, as in
// "fire,health".
func (v Value) Items(list *procedure.Field) (items []Input, ok bool) {
	texts := v.Texts
	switch {
	case len(v.Records) > 0:
		return v.Records, true
	case len(texts) == 0 || list.HasRecords() || (!v.isSlice && !list.IsSet()):
		return nil, false
	case !v.isSlice:
		texts = strings.FieldsFunc(texts[0], func(r rune) bool { return r == ',' || r == ' ' })
		texts = texts[:min(len(texts), procedure.MaxItems+1)] // enough to be refused, without looking each one up
	}

	for _, text := range texts {
		items = append(items, Input{procedure.ItemValue: {Texts: []string{text}, kind: v.kind}})
	}
	return items, true
}

// TextsOf returns the texts that the input has for field. For a column of a list, those are the texts of all its cells,
// whether they were sent in an array or one by one. m declares the field.
func (in Input) TextsOf(m *procedure.Machine, field string) (texts []string) {
	column, isColumn := procedure.ParseCell(field)
	if !isColumn {
		return in[field].Texts
	}

	key := column.Column
	if key == "" {
		key = procedure.ItemValue
	}
	items, _ := in[column.List].Items(m.Field(column.List))
	for _, item := range items {
		texts = append(texts, item[key].Texts...)
	}
	for name, value := range in {
		if procedure.ColumnOf(name) == field {
			texts = append(texts, value.Texts...)
		}
	}
	return texts
}
