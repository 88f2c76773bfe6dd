package view_test

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"

	"github.com/motcua/motcua/engine/view"
)

// everyKeyword is not in alphabetical order, so that a test fails if the fields pass through a map.
var everyKeyword = view.Form{
	{Name: "plate", Title: "Plate", Help: "Like AB-12.", Type: "string", Required: true, MinLength: 5, MaxLength: 8, Pattern: "^(?:[A-Z]+-[0-9]+)$"},
	{Name: "weight", Title: "Weight", Type: "number", Min: "0", Max: "7.5"},
	{Name: "new", Title: "New", Type: "boolean", Choices: []view.Choice{{Value: "true", Title: "Yes"}, {Value: "false", Title: "No"}}},
	{Name: "answer", Title: "Answer", Type: "integer", Choices: []view.Choice{{Value: "12000000", Title: "The last"}}},
	{Name: "bought", Title: "Bought", Type: "string", Format: "date"},
	{Name: "photo", Title: "Photo", Type: "array", Required: true, MaxItems: 20, Accept: []string{"image/png"}, MaxBytes: 1024},
	{Name: "lacks", Title: "Missing", Type: "array", Choices: []view.Choice{{Value: "photo", Title: "Photo"}}},
	{Name: "items", Title: "Others", Type: "array", MaxItems: 20, MaxLength: 300},
}

func wantSchema(t *testing.T, form view.Form, schema string) {
	t.Helper()
	var want bytes.Buffer
	if err := json.Compact(&want, []byte(schema)); err != nil {
		t.Fatal(err)
	}
	if got, err := json.Marshal(form); err != nil || string(got) != want.String() {
		t.Errorf("got  %s, %v\nwant %s", got, err, &want)
	}
}

func TestFormMarshalsToFlatJSONSchemaInFieldOrder(t *testing.T) {
	wantSchema(t, everyKeyword, `{"type": "object", "properties": {
		"plate": {"title": "Plate", "description": "Like AB-12.", "type": "string", "minLength": 5, "maxLength": 8, "pattern": "^(?:[A-Z]+-[0-9]+)$"},
		"weight": {"title": "Weight", "type": "number", "minimum": 0, "maximum": 7.5},
		"new": {"title": "New", "type": "boolean", "oneOf": [{"const": true, "title": "Yes"}, {"const": false, "title": "No"}]},
		"answer": {"title": "Answer", "type": "integer", "oneOf": [{"const": 12000000, "title": "The last"}]},
		"bought": {"title": "Bought", "type": "string", "format": "date"},
		"photo": {"title": "Photo", "type": "array", "items": {"type": "string"}, "minItems": 1, "maxItems": 20,
			"x-upload": {"types": ["image/png"], "max_bytes": 1024}},
		"lacks": {"title": "Missing", "type": "array", "items": {"type": "string", "oneOf": [{"const": "photo", "title": "Photo"}]}, "uniqueItems": true},
		"items": {"title": "Others", "type": "array", "items": {"type": "string", "maxLength": 300}, "maxItems": 20}
	}, "required": ["plate", "photo"], "additionalProperties": false}`)

	wantSchema(t, nil, `{"type": "object", "properties": {}, "required": [], "additionalProperties": false}`)
}

func TestFormSchemaRequiresAddressForPostalDelivery(t *testing.T) {
	form := view.Form{{Name: "result_by", Type: "string"}, {Name: "address", Type: "string", IsRequiredForPost: true}}
	const schema = `{"type": "object", "properties": {"result_by": {"type": "string"}, "address": {"type": "string"}},
		"required": [], "additionalProperties": false,
		"if": {"properties": {"result_by": {"const": "post"}}, "required": ["result_by"]},
		"then": {"properties": {"address": {"type": "string", "minLength": 1}}, "required": ["address"]}}`
	wantSchema(t, form, schema)

	var got view.Form
	if err := json.Unmarshal([]byte(schema), &got); err != nil || !reflect.DeepEqual(got, form) {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestMinimumDateOfFormFieldGoesIntoJSONSchemaDescription(t *testing.T) {
	due := view.FormField{Name: "due", Title: "Due", Help: "Ask first.", Type: "string", Format: "date", Min: "2026-03-02", Limits: "Not before 02/03/2026."}
	wantSchema(t, view.Form{due}, `{"type": "object", "properties": {
		"due": {"title": "Due", "description": "Ask first. Not before 02/03/2026.", "type": "string", "format": "date"}
	}, "required": [], "additionalProperties": false}`)
}

func TestFormRoundTripsThroughJSONSchema(t *testing.T) {
	schema, err := json.Marshal(everyKeyword)
	if err != nil {
		t.Fatal(err)
	}
	var got view.Form
	if err := json.Unmarshal(schema, &got); err != nil || !reflect.DeepEqual(got, everyKeyword) {
		t.Errorf("got %+v, %v", got, err)
	}

	for _, malformed := range []string{`[]`, `{"properties": []}`, `{"properties": {"a": 1}}`} {
		if err := json.Unmarshal([]byte(malformed), &got); err == nil {
			t.Errorf("%s is read as %+v", malformed, got)
		}
	}
}
