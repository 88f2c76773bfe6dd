package view

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
)

// The types of this file are the JSON in which a form is sent. They declare the few keywords that forms use. A Go
// program does not need them, because a Form writes and reads this JSON by itself.

// FormSchema is a form, as a flat JSON Schema 2020-12 of a command's input. It names no dialect, because that breaks
// the default validator of common renderers.
type FormSchema struct {
	// Type is always "object".
	Type string `json:"type"`
	// Properties has a field for each key of the input, in the order in which to ask.
	Properties FormProperties `json:"properties"`
	// Required lists the keys that must be given. An answer can make others required; the refusal then lists them as
	// missing.
	Required []string `json:"required"`
	// AdditionalProperties is always false: any other key is refused.
	AdditionalProperties bool `json:"additionalProperties"`
	// If is a schema that matches an input which has the result posted. It is omitted unless that requires an address.
	If map[string]any `json:"if,omitempty"`
	// Then is the schema that requires the address of such an input.
	Then map[string]any `json:"then,omitempty"`
}

// FormProperty is one field of a form. A keyword that does not apply is omitted.
type FormProperty struct {
	// Key is the name of the property in its schema.
	Key string `json:"-"`
	// Title is the label, in the reader's language.
	Title string `json:"title,omitempty"`
	// Description helps to fill the field in.
	Description string `json:"description,omitempty"`
	// Type is "string", "integer", "number", "boolean" or "array".
	Type string `json:"type"`
	// Format is "date" or "date-time".
	Format string `json:"format,omitempty"`
	// OneOf lists the only values that are accepted.
	OneOf []FormChoice `json:"oneOf,omitempty"`
	// Minimum is the least number allowed.
	Minimum json.Number `json:"minimum,omitempty"`
	// Maximum is the greatest number allowed.
	Maximum json.Number `json:"maximum,omitempty"`
	// MinLength is the least number of characters.
	MinLength int `json:"minLength,omitempty"`
	// MaxLength is the greatest number of characters.
	MaxLength int `json:"maxLength,omitempty"`
	// Pattern is a regular expression that is anchored at both ends.
	Pattern string `json:"pattern,omitempty"`
	// Items describes each element of an array, which is always a string.
	Items *FormProperty `json:"items,omitempty"`
	// MinItems is 1 for a required array.
	MinItems int `json:"minItems,omitempty"`
	// MaxItems is the greatest number of elements.
	MaxItems int `json:"maxItems,omitempty"`
	// UniqueItems is set for an array of choices, which a renderer then draws as check boxes.
	UniqueItems bool `json:"uniqueItems,omitempty"`
	// Upload marks a document, whose elements are the ids of uploaded files.
	Upload *FormUpload `json:"x-upload,omitempty"`
}

// FormChoice is one of the values that a field accepts.
type FormChoice struct {
	// Const is the value to send. It has the type of its field.
	Const any `json:"const"`
	// Title is what to show to people.
	Title string `json:"title"`
}

// FormUpload has the limits for each file of a document. They bind applicants, and not officers.
type FormUpload struct {
	// Types are the accepted media types. A file's type is read from its bytes.
	Types []string `json:"types"`
	// MaxBytes is the greatest size of a file.
	MaxBytes int64 `json:"max_bytes"`
}

// FormProperties are the fields of a form in their order. In JSON they are the members of an object.
type FormProperties []FormProperty

// MarshalJSON implements [json.Marshaler].
func (list FormProperties) MarshalJSON() ([]byte, error) {
	members := make([][]byte, len(list))
	for i := range list {
		key, err := json.Marshal(list[i].Key)
		if err != nil {
			return nil, err
		}
		value, err := json.Marshal(&list[i])
		if err != nil {
			return nil, err
		}
		members[i] = slices.Concat(key, []byte(":"), value)
	}
	return slices.Concat([]byte("{"), bytes.Join(members, []byte(",")), []byte("}")), nil
}

// UnmarshalJSON implements [json.Unmarshaler]. A FormChoice.Const that is a number becomes a [json.Number].
func (list *FormProperties) UnmarshalJSON(data []byte) error {
	// The object is read token by token, because a map would lose the order of the fields.
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	opening, err := decoder.Token()
	if err != nil {
		return err
	}
	if opening != json.Delim('{') {
		return errors.New("view: the properties of a form are not an object")
	}

	*list = nil
	for decoder.More() {
		key, err := decoder.Token()
		if err != nil {
			return err
		}

		property := FormProperty{Key: key.(string)} // Token fails for a key that is not a string
		if err := decoder.Decode(&property); err != nil {
			return err
		}
		*list = append(*list, property)
	}
	return nil
}
