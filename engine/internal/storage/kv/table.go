package kv

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine/store"
)

// WholeStore is used in place of a district's name for items that concern the whole store. No district can have this
// name.
const WholeStore = store.WholeStore

// Table identifies one kind of key-value item, and holds the rules for backing up and erasing such items. All tables
// are declared in this package. Table values are comparable.
type Table struct {
	kind        string
	copy        Copy
	erasureRule ErasureRule
}

// tables lists all declared tables, in order of declaration.
var tables []Table

// declare registers and returns a new table. The kind is the name under which the store keeps the table's items. It
// panics if the kind is already declared or either rule is zero.
func declare(kind string, copyRule Copy, erasureRule ErasureRule) Table {
	_, isTaken := tableOf(kind)
	if isTaken || copyRule == 0 || erasureRule == 0 {
		panic("kv: table " + kind + " is declared twice or lacks a rule")
	}

	table := Table{kind, copyRule, erasureRule}
	tables = append(tables, table)
	return table
}

// tableOf returns the table that was declared with the given kind, and reports whether there is one.
func tableOf(kind string) (Table, bool) {
	for _, table := range tables {
		if table.kind == kind {
			return table, true
		}
	}
	return Table{}, false
}

// Kind returns the table's name in the store, which is the Kind field of its items.
func (t Table) Kind() string { return t.kind }

// Item returns an item of the table, to be passed to [Write]. If value is empty, Write deletes the stored item.
func (t Table) Item(name string, value []byte) store.Item {
	return store.Item{Kind: t.kind, Name: name, Value: value}
}

// JSON returns an item of the table, to be passed to [Write], whose value is v encoded as JSON. It ignores encoding
// errors, so use it only for values that always encode, such as strings, numbers and the engine's own times. For other
// values, use [Table.Put].
func (t Table) JSON(name string, v any) store.Item {
	value, _ := json.Marshal(v)
	return t.Item(name, value)
}

// Deletion returns an item that makes [Write] delete the stored item of that name.
func (t Table) Deletion(name string) store.Item { return t.Item(name, nil) }

// Put encodes v as JSON and stores it under name, replacing any earlier value.
func (t Table) Put(ctx context.Context, s store.Items, district, name string, v any) error {
	value, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return t.PutBytes(ctx, s, district, name, value)
}

// PutBytes stores value under name without encoding it. An empty value deletes the item.
func (t Table) PutBytes(ctx context.Context, s store.Items, district, name string, value []byte) error {
	return Write(ctx, s, district, t.Item(name, value))
}

// Delete atomically deletes the named items of a district. A missing item is not an error.
func (t Table) Delete(ctx context.Context, s store.Items, district string, names ...string) error {
	deletions := make([]store.Item, len(names))
	for i, name := range names {
		deletions[i] = t.Deletion(name)
	}
	return Write(ctx, s, district, deletions...)
}

// Bytes returns the undecoded value of an item, or nil if there is no such item.
func (t Table) Bytes(ctx context.Context, s store.Items, district, name string) ([]byte, error) {
	value, err := s.Item(ctx, t.kind, district, name)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return nil, nil
	case err != nil:
		return nil, err
	}
	return value, nil
}

// Has reports whether a district has an item of that name.
func (t Table) Has(ctx context.Context, s store.Items, district, name string) (bool, error) {
	value, err := t.Bytes(ctx, s, district, name)
	return value != nil, err
}

// Items returns the table's undecoded items in one district, or in all districts if district is "". They are sorted by
// district and name.
func (t Table) Items(ctx context.Context, s store.Items, district string) ([]store.Item, error) {
	return s.Items(ctx, t.kind, district)
}

// Values returns a map from each item's name to its value. The items should all belong to one table and one district,
// so that their names are unique.
func Values(items []store.Item) map[string][]byte {
	values := make(map[string][]byte, len(items))
	for _, item := range items {
		values[item.Name] = item.Value
	}
	return values
}

// Write atomically stores and deletes items of one district. An item with an empty value is a deletion. The items may
// belong to different tables. If any item belongs to no declared table, Write stores nothing and returns
// store.ErrInvalid.
func Write(ctx context.Context, s store.Items, district string, items ...store.Item) error {
	items, err := Prepare(items)
	if err != nil {
		return err
	}
	return s.PutItems(ctx, district, items)
}

// Prepare returns items as a store must receive them. Call it in place of [Write] for items that are written together
// with records of a configuration log. It returns store.ErrInvalid if an item belongs to no declared table.
func Prepare(items []store.Item) ([]store.Item, error) {
	items = slices.Clone(items)
	for i, item := range items {
		table, ok := tableOf(item.Kind)
		if !ok {
			return nil, fmt.Errorf("%w: no table is declared for items of kind %q", store.ErrInvalid, item.Kind)
		}

		// For personal data, set IsErasure, so that the store purges leftover copies of the old value. Purging is slow
		// and waits for readers, so skip it for items about a case, which change often. EraseCase purges those when the
		// case's data is erased.
		if table.erasureRule != Nobody && table.erasureRule != CaseByPrefix {
			items[i].IsErasure = true
		}
	}
	return items, nil
}
