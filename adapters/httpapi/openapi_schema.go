package httpapi

import (
	_ "embed"
	"encoding/json"
	"reflect"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/motcua/motcua/engine/i18n"
)

// schemaPrefix begins a reference to a schema.
const schemaPrefix = "#/components/schemas/"

// descriptionsJSON holds what reflection cannot see: the comments of the documents' types
// and fields, and the constants that make up each closed set. A test generates it from the
// source code, and fails when it is stale.
//
//go:embed descriptions.json
var descriptionsJSON []byte

// description is an element of descriptions.json, which has one for each schema.
type description struct {
	Description string `json:"description,omitempty"`
	// Values are those of a closed set, and Properties those of a struct.
	Values     []any                          `json:"values,omitempty"`
	Properties map[string]propertyDescription `json:"properties,omitempty"`
}

// propertyDescription describes a field. Description is empty if the field has a doc tag.
type propertyDescription struct {
	Description string `json:"description,omitempty"`
	// Enum names the closed set that its value, or each of its elements, is taken from.
	Enum string `json:"enum,omitempty"`
}

// describeSchemas completes the schemas that huma has made: it adds the descriptions and the
// enums, and says exactly what may be null.
func describeSchemas(registry huma.Registry) error {
	var all map[string]description
	if err := json.Unmarshal(descriptionsJSON, &all); err != nil {
		return err
	}
	for name, schema := range registry.Map() {
		schema.Description = all[name].Description
		for key, f := range jsonFields(registry.TypeFromRef(schemaPrefix + name)) {
			schema.Properties[key] = describeProperty(schema.Properties[key], f, all[name].Properties[key])
		}
	}
	for name, d := range all {
		if len(d.Values) == 0 {
			continue
		}
		enum := &huma.Schema{Type: huma.TypeString, Description: d.Description, Enum: d.Values}
		if _, isNumber := d.Values[0].(float64); isNumber {
			enum.Type = huma.TypeInteger
		}
		if name == "Language" { // installed catalogues add to this set
			enum.Enum = nil
			for _, l := range i18n.Languages() {
				enum.Enum = append(enum.Enum, string(l))
			}
		}
		registry.Map()[name] = enum
	}
	return nil
}

// describeProperty returns the complete schema of a field, given the one that huma has made.
// A pointer may be null unless it is omitted instead. An array is never null unless its field
// has the tag nullable:"true".
func describeProperty(s *huma.Schema, f reflect.StructField, d propertyDescription) *huma.Schema {
	if d.Description != "" {
		s.Description = d.Description
	}
	for array := s; array.Type == huma.TypeArray; array = array.Items {
		array.Nullable = false
	}
	if d.Enum != "" && s.Type == huma.TypeArray {
		s.Items = &huma.Schema{Ref: schemaPrefix + d.Enum}
	} else if d.Enum != "" {
		s = &huma.Schema{Ref: schemaPrefix + d.Enum, Description: s.Description}
	}
	s.Nullable = f.Tag.Get("nullable") == "true" || f.Type.Kind() == reflect.Pointer && !strings.Contains(f.Tag.Get("json"), ",omit")
	if s.Nullable && s.Ref != "" {
		return &huma.Schema{AnyOf: []*huma.Schema{{Ref: s.Ref}, {Type: huma.TypeNull}}, Description: s.Description}
	}
	return s
}

// jsonFields returns the fields that a struct, or a pointer to one, has in JSON, by their key.
func jsonFields(t reflect.Type) map[string]reflect.StructField {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	fields := map[string]reflect.StructField{}
	for _, f := range reflect.VisibleFields(t) {
		if key, _, _ := strings.Cut(f.Tag.Get("json"), ","); key != "" && key != "-" {
			fields[key] = f
		}
	}
	return fields
}
