package kv

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine/store"
)

// WholeStore stands for the district of the items that concern all districts. No district can have this name.
const WholeStore = "*"

// Table is one kind of stored item, with its rules for backup and erasure. Only this package can
// declare one. Tables are comparable.
type Table struct {
	kind        string
	copy        Copy
	erasureRule ErasureRule
}

// tables are all declared tables, in the order of their declarations.
var tables []Table

// declare adds a table to the list. It panics if the kind is taken or a rule is missing.
func declare(kind string, copyRule Copy, erasureRule ErasureRule) Table {
	_, isTaken := tableOf(kind)
	if isTaken || copyRule == 0 || erasureRule == 0 {
		panic("kv: table " + kind + " is declared twice or lacks a rule")
	}

	table := Table{kind, copyRule, erasureRule}
	tables = append(tables, table)
	return table
}

// tableOf returns the table of a kind, and whether there is one.
func tableOf(kind string) (Table, bool) {
	for _, table := range tables {
		if table.kind == kind {
			return table, true
		}
	}
	return Table{}, false
}

// Kind returns the text that the store keeps as the kind of the table's items.
func (t Table) Kind() string { return t.kind }

// Item returns an item for [Write]. An empty value makes it a deletion.
func (t Table) Item(name string, value []byte) store.Item {
	return store.Item{Kind: t.kind, Name: name, Value: value}
}

// JSON returns an item for [Write] whose value is the JSON of v. The caller must know that v can be
// encoded, as strings, numbers and the engine's own times can. Otherwise it must use [Table.Put].
func (t Table) JSON(name string, v any) store.Item {
	value, _ := json.Marshal(v)
	return t.Item(name, value)
}

// Deletion returns an item that makes [Write] delete the stored item of that name.
func (t Table) Deletion(name string) store.Item { return t.Item(name, nil) }

// Put stores the JSON of v under a name, and replaces any earlier value.
func (t Table) Put(ctx context.Context, s store.Items, district, name string, v any) error {
	value, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return t.PutBytes(ctx, s, district, name, value)
}

// PutBytes stores a value as it is. An empty value deletes the item.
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

// Bytes returns the value of an item as it is stored, or nil if there is no such item.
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

// Items returns the table's items in a district, or in all districts for "", without decoding them.
// They are sorted by district and name.
func (t Table) Items(ctx context.Context, s store.Items, district string) ([]store.Item, error) {
	return s.Items(ctx, t.kind, district)
}

// Values returns the values of some items of one table and district, by name.
func Values(items []store.Item) map[string][]byte {
	values := make(map[string][]byte, len(items))
	for _, item := range items {
		values[item.Name] = item.Value
	}
	return values
}

// Write atomically stores and deletes items of one district. The items may belong to different tables.
// If one belongs to no table, Write stores nothing and returns store.ErrInvalid.
func Write(ctx context.Context, s store.Items, district string, items ...store.Item) error {
	items = slices.Clone(items)
	for i, item := range items {
		table, ok := tableOf(item.Kind)
		if !ok {
			return fmt.Errorf("%w: no table is declared for items of kind %q", store.ErrInvalid, item.Kind)
		}

		// An erasure is slow and waits for readers, and items about a case are replaced all day. Their copies go only
		// when something in the case is erased, so EraseCase sets the flag itself.
		if table.erasureRule != Nobody && table.erasureRule != CaseByPrefix {
			items[i].IsErasure = true
		}
	}
	return s.PutItems(ctx, district, items)
}
