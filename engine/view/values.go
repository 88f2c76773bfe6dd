package view

import "fmt"

// Values maps the names of a case's fields to their values. Commands accept each value as it is. Its Go type depends on
// the type of the field:
//
//   - int64 for an integer or money
//   - bool for a boolean
//   - string for any other field, such as "1250.5" for a decimal or "2026-03-02" for a date
//   - []Values for a list of records, each with its item's number as an int64 under "n"
//   - []any for a list of single values
//
// A field without a value has no key.
type Values map[string]any

// Text returns the value of the named field as a string, such as "15000" or "false", or "" if the field has no value.
func (v Values) Text(name string) string {
	value, ok := v[name]
	if !ok {
		return ""
	}
	return fmt.Sprint(value)
}

// Records returns the items of the named list of records, or nil if the field has no value or is no such list.
func (v Values) Records(name string) []Values {
	records, _ := v[name].([]Values)
	return records
}
