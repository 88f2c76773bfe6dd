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

// describeSchemas completes the schemas that huma has made: it adds the descriptions and the enums, and marks the
// fields that may be null.
func describeSchemas(registry huma.Registry) error {
	var descriptions map[string]description
	if err := json.Unmarshal(descriptionsJSON, &descriptions); err != nil {
		return err
	}

	for name, schema := range registry.Map() {
		described := descriptions[name]
		schema.Description = described.Description
		for key, field := range jsonFields(registry.TypeFromRef(schemaPrefix + name)) {
			schema.Properties[key] = describeProperty(schema.Properties[key], field, described.Properties[key])
		}
	}

	// huma makes no schema for a closed set, so those that describeProperty refers to are added here.
	for name, described := range descriptions {
		if len(described.Values) > 0 {
			registry.Map()[name] = enumSchema(name, described)
		}
	}
	return nil
}

// enumSchema returns the schema of a closed set of values.
func enumSchema(name string, described description) *huma.Schema {
	enum := &huma.Schema{Type: huma.TypeString, Description: described.Description, Enum: described.Values}
	if _, isNumber := described.Values[0].(float64); isNumber {
		enum.Type = huma.TypeInteger
	}

	if name == "IssuedDocument" { // a move may also issue any document that its procedure declares
		enum.Enum = nil
	}
	if name == "Language" { // installed catalogues add to this set
		enum.Enum = nil
		for _, lang := range i18n.Languages() {
			enum.Enum = append(enum.Enum, string(lang))
		}
	}
	return enum
}

// describeProperty returns the complete schema of a field, given the one that huma has made.
// A pointer may be null unless it is omitted instead. A slice is never null.
func describeProperty(schema *huma.Schema, field reflect.StructField, described propertyDescription) *huma.Schema {
	if described.Description != "" {
		schema.Description = described.Description
	}
	// By default huma marks a slice as nullable, even a nested one.
	for array := schema; array.Type == huma.TypeArray; array = array.Items {
		array.Nullable = false
	}

	if described.Enum != "" {
		enumRef := schemaPrefix + described.Enum
		if schema.Type == huma.TypeArray {
			schema.Items = &huma.Schema{Ref: enumRef}
		} else {
			schema = &huma.Schema{Ref: enumRef, Description: schema.Description}
		}
	}

	isPointer := field.Type.Kind() == reflect.Pointer
	isOmittedIfNil := strings.Contains(field.Tag.Get("json"), ",omit")
	schema.Nullable = isPointer && !isOmittedIfNil

	// A reference has no type of its own to which null could be added.
	if schema.Nullable && schema.Ref != "" {
		return &huma.Schema{
			AnyOf:       []*huma.Schema{{Ref: schema.Ref}, {Type: huma.TypeNull}},
			Description: schema.Description,
		}
	}
	return schema
}

// jsonFields returns the fields of a struct, or of a pointer to one, to which a json tag gives a key, by that key.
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
