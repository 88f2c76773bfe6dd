package kv

import (
	"context"
	"encoding/json"

	"github.com/motcua/motcua/engine/store"
)

// Decoded is an item whose value has been decoded from JSON.
type Decoded[T any] struct {
	District, Name string
	Value          T
}

// Get reads the named item of table t and decodes its JSON value. If there is no such item, Get returns the zero value,
// and found is false.
func Get[T any](ctx context.Context, s store.Items, t Table, district, name string) (v T, found bool, err error) {
	value, err := t.Bytes(ctx, s, district, name)
	if err != nil {
		return v, false, err
	}
	if value == nil {
		return v, false, nil
	}

	v, err = Decode[T](store.Item{District: district, Kind: t.kind, Name: name, Value: value})
	if err != nil {
		return v, false, err
	}
	return v, true, nil
}

// All reads and decodes the items of table t in one district, or in all districts if district is "". They are sorted by
// district and name. All fails if any item cannot be decoded.
func All[T any](ctx context.Context, s store.Items, t Table, district string) ([]Decoded[T], error) {
	items, err := t.Items(ctx, s, district)
	if err != nil {
		return nil, err
	}

	all := make([]Decoded[T], len(items))
	for i, item := range items {
		value, err := Decode[T](item)
		if err != nil {
			return nil, err
		}
		all[i] = Decoded[T]{District: item.District, Name: item.Name, Value: value}
	}
	return all, nil
}

// Decode decodes the JSON value of an item. If decoding fails, the error is a *store.CorruptError that names the item.
func Decode[T any](item store.Item) (v T, err error) {
	if err := json.Unmarshal(item.Value, &v); err != nil {
		return v, item.Unreadable(err)
	}
	return v, nil
}
