package view

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
)

// The types in this file define the JSON encoding of a Form. They cover only the JSON Schema keywords that forms use.
// Go programs do not need them, because Form implements json.Marshaler and json.Unmarshaler.

// FormSchema is the JSON encoding of a form: a JSON Schema (draft 2020-12) that describes a command's input. It
// has no "$schema" keyword, because that keyword breaks the default validator of common form renderers.
type FormSchema struct {
	// Type is always "object".
	Type string `json:"type"`
	// Properties describes each key of the input, in the order in which to ask for the values.
	Properties FormProperties `json:"properties"`
	// Required lists the keys that must be given. The value of one field can make further keys required; if the command
	// lacks those keys, its refusal lists them as missing.
	Required []string `json:"required"`
	// AdditionalProperties is always false, because a command with an unknown key is refused.
	AdditionalProperties bool `json:"additionalProperties"`
	// If is the "if" keyword of JSON Schema, and matches input that asks for the result to be sent by post. It is
	// omitted unless that choice requires an address.
	If map[string]any `json:"if,omitempty"`
	// Then is a schema that requires an address. It applies when the input matches the schema in "if".
	Then map[string]any `json:"then,omitempty"`
}

// FormProperty is the JSON Schema of one field of a form. Keywords that do not apply are omitted.
type FormProperty struct {
	// Key is the field's name, under which the property appears in FormSchema.Properties.
	Key string `json:"-"`
	// Title is the label, in the reader's language.
	Title string `json:"title,omitempty"`
	// Description gives instructions for filling in the field.
	Description string `json:"description,omitempty"`
	// Type is "string", "integer", "number", "boolean" or "array". The items of a list of records have the type "object".
	Type string `json:"type"`
	// Format is "date" or "date-time".
	Format string `json:"format,omitempty"`
	// OneOf lists the only values that are accepted.
	OneOf []FormChoice `json:"oneOf,omitempty"`
	// Minimum is the smallest number allowed.
	Minimum json.Number `json:"minimum,omitempty"`
	// Maximum is the largest number allowed.
	Maximum json.Number `json:"maximum,omitempty"`
	// MinLength is the minimum number of characters.
	MinLength int `json:"minLength,omitempty"`
	// MaxLength is the maximum number of characters.
	MaxLength int `json:"maxLength,omitempty"`
	// Pattern is a regular expression that the string must match. It is anchored at both ends.
	Pattern string `json:"pattern,omitempty"`
	// Items is the schema of an array's elements, which have a title if the field is a list.
	Items *FormProperty `json:"items,omitempty"`
	// Properties describes the columns of a record in a list, and its number "n". Leave the number out for a new item.
	Properties FormProperties `json:"properties,omitempty"`
	// Required lists the columns that a record must have.
	Required []string `json:"required,omitempty"`
	// ReadOnly is true for the number of a record.
	ReadOnly bool `json:"readOnly,omitempty"`
	// MinItems is the minimum number of elements.
	MinItems int `json:"minItems,omitempty"`
	// MaxItems is the maximum number of elements.
	MaxItems int `json:"maxItems,omitempty"`
	// UniqueItems is true for an array of choices, so that form renderers draw the choices as check boxes.
	UniqueItems bool `json:"uniqueItems,omitempty"`
	// Upload is present if the field is a document. The field's value is then an array of the ids of uploaded files.
	Upload *FormUpload `json:"x-upload,omitempty"`
	// Current is the value that the case already has, in the field's type. It is omitted if the caller may not read the
	// value, or if the command needs a new one. It is not a default, because a correction refuses an unchanged value.
	Current json.RawMessage `json:"x-current,omitempty"`
}

// FormChoice is one of the values that a form field accepts, as an element of the JSON Schema keyword "oneOf".
type FormChoice struct {
	// Const is the value to send. Its JSON type is the type of the field.
	Const any `json:"const"`
	// Title is the label to display.
	Title string `json:"title"`
}

// FormUpload gives the limits on each file that is uploaded for a document in a form. The limits are enforced for
// applicants, but not for officers.
type FormUpload struct {
	// Types lists the accepted media types. A file's type is detected from its content.
	Types []string `json:"types"`
	// MaxBytes is the maximum size of a file, in bytes.
	MaxBytes int64 `json:"max_bytes"`
}

// FormProperties lists the fields of a form in order. It is encoded as a JSON object whose members are in that order.
type FormProperties []FormProperty

// MarshalJSON encodes list as a JSON object with one member for each property, named by its Key. Unlike the encoding of
// a map, it preserves the order of the properties.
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

// UnmarshalJSON decodes a JSON object into list, with one property for each member, in the order of the input. A
// numeric [FormChoice.Const] is decoded as a [json.Number].
func (list *FormProperties) UnmarshalJSON(data []byte) error {
	// Read token by token, because decoding into a map would lose the order of the fields.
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
