package view

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
)

// Form lists the inputs of a command, in the order in which a user interface should ask for them. The caller puts each
// value into the command's Input, with the field's Name as the key. In JSON, a form is encoded as a JSON Schema of that
// input.
type Form []FormField

// Values of [FormField.Type]. They are the type names of JSON Schema.
const (
	TypeString  = "string"
	TypeInteger = "integer"
	TypeNumber  = "number"
	TypeBoolean = "boolean"
	TypeArray   = "array"  // the elements are strings, or the items of a list
	TypeObject  = "object" // only in a schema, for an item that has columns
)

// Values of [FormField.Format]. They are the format names of JSON Schema.
const (
	DateFormat     = "date"
	DateTimeFormat = "date-time" // a command also accepts the district's local time without an offset
)

// FormField describes one input of a [Form]: its label, its type and the values that it accepts. A constraint that does
// not apply has its zero value.
type FormField struct {
	Name     string // the key of the value in the command's Input
	Title    string // the label, in the reader's language
	Help     string // instructions for filling in the field, or ""
	Type     string // one of the constants from TypeString to TypeArray
	Format   string // DateFormat, DateTimeFormat or ""
	Required bool   // whether the command is refused without a value

	// Choices, unless empty, lists the only values that are accepted. For an array, Choices applies to each element.
	Choices []Choice
	// Min and Max are inclusive bounds, in the same format as the value. JSON Schema can express only the bounds of a
	// number, so the JSON encoding states other bounds, such as dates, in the field's description.
	Min, Max string
	// MinLength and MaxLength limit the number of characters in a string, or in each element of an array.
	MinLength, MaxLength int
	// Pattern is a regular expression that a string must match. It is anchored at both ends.
	Pattern string
	// MaxItems is the maximum number of elements in an array.
	MaxItems int
	// MinItems is the minimum number of items in a list. Without it, even a required list may be empty.
	MinItems int
	// Columns describes an item if the field is a list. It has the columns that the caller is asked for, and a column
	// is Required if a new item needs it. A list of single values has one column, whose Name is "".
	Columns Form
	// Items takes the place of Current for a list, and has the items that the case already has. A command that sends
	// the list removes each item that it leaves out.
	Items []FormItem
	// Accept lists the media types that are allowed for a document's files. It is enforced for applicants, but not for
	// officers.
	Accept []string
	// MaxBytes is the maximum size of each file of a document. It is enforced for applicants, but not for officers.
	MaxBytes int64
	// IsRequiredForPost marks the address field, which becomes required if the applicant chooses to get the result by
	// post.
	IsRequiredForPost bool
	// Current is the value that the case already has, in the format that commands accept, so that a form can show it
	// instead of asking again. It is "" if the caller may not read the value, or if the command needs a new one, such as
	// a later due date. In the form of a correction, it is set only if the value can be removed.
	Current string

	// JSON Schema has no keywords for the remaining fields, so they are zero in a form that was decoded from JSON.

	// Limits states the constraints in a sentence for the person who fills in the form, such as "At most 200
	// characters."
	Limits string
	// ValueType is the type that the procedure declares for a data field. It is "" for other inputs, such as documents.
	ValueType FieldType
	// Unit is the currency of an amount of money. It is "" if the currency is unknown, or if Title already names it.
	Unit string
	// FeeDue is the fee in decimal digits. It is set on the field for the total that was paid, while part of the
	// fee is owed in a procedure that computes it. On the amount of a payment, it is what remains to be paid.
	FeeDue string
	// IsLong reports whether the text may have several lines, as the reason for an action may.
	IsLong bool
	// IsConditional reports whether this field can become required or forbidden, depending on the values of other
	// fields. To find out which, request the form again with those values filled in.
	IsConditional bool
	// IsGiven reports whether the caller already supplied a value for this field when requesting the form.
	IsGiven bool
	// IsAwaited reports whether the field is a document that the applicant was asked for and has not supplied yet.
	IsAwaited bool
	// NeedsFile reports whether the document must be uploaded and cannot be recorded as received on paper, as when the
	// transition issues the document.
	NeedsFile bool
	// Granted is set only in the form that corrects an earlier extension of a time limit. It is the amount of that
	// extension, in the reader's language.
	Granted string

	// # For motcua's own pages; these fields may change in any release
	//
	// NextItem is the lowest number that a new item of a list can have.
	NextItem int
	// Extensions lists, shortest first, the amounts to offer in a transition's field for extending a time limit.
	Extensions []ExtensionChoice
	// IsReturned reports whether the field is a document that the officer may have corrected since the case was sent
	// back. Leaving it out means that it is unchanged. Help names any file that is still attached.
	IsReturned bool
	// IsDeadline reports whether the field is a date or a time by which something must happen.
	IsDeadline bool
}

// ExtensionChoice is an amount by which to extend a time limit. Its title also gives the resulting due date.
//
// ExtensionChoice serves motcua's own pages, and may change in any release.
type ExtensionChoice struct {
	Choice
	Step string // the matching amount for the limit of the current step, or ""
}

// Choice is one of the values that a form field accepts, with its label.
type Choice struct {
	Value string `json:"value"` // the value to send in the command
	Title string `json:"title"` // the label to display
}

// Field returns a pointer to the field of f with the given name, or nil if there is no such field.
func (f Form) Field(name string) *FormField {
	if i := slices.IndexFunc(f, func(field FormField) bool { return field.Name == name }); i >= 0 {
		return &f[i]
	}
	return nil
}

// IsDocument reports whether the field is a document, whose value is a list of the ids of uploaded files.
func (f FormField) IsDocument() bool { return len(f.Accept) > 0 }

// MarshalJSON encodes the form as a JSON Schema of the command's input. [FormSchema] describes the format.
func (f Form) MarshalJSON() ([]byte, error) {
	schema := FormSchema{Type: "object", Required: []string{}}
	for i := range f {
		schema.Properties = append(schema.Properties, f[i].property())
		if f[i].Required {
			schema.Required = append(schema.Required, f[i].Name)
		}
		if f[i].IsRequiredForPost {
			schema.If = requiring(procedure.ResultBy, map[string]any{"const": procedure.ResultByPost})
			schema.Then = requiring(f[i].Name, f[i].notEmpty())
		}
	}
	return json.Marshal(schema)
}

// requiring returns a JSON Schema for an object with one required property. key is the property's name, and value is
// its schema.
func requiring(key string, value any) map[string]any {
	return map[string]any{"properties": map[string]any{key: value}, "required": []string{key}}
}

// notEmpty returns a JSON Schema that checks the field's type and rejects the empty string. A required field needs this
// check, because JSON Schema's "required" accepts an empty string, whereas the engine treats it as a missing value.
func (f *FormField) notEmpty() FormProperty {
	property := FormProperty{Type: f.Type}
	if f.Type == TypeString {
		property.MinLength = max(f.MinLength, 1)
	}
	return property
}

// property converts f to the JSON Schema that describes the field when its form is encoded as JSON.
func (f *FormField) property() FormProperty {
	property := FormProperty{Key: f.Name, Title: f.Title, Description: f.Help, Type: f.Type, Format: f.Format}
	if f.IsList() {
		return f.listProperty(property)
	}
	property.Current = f.currentJSON()

	isNumber := f.Type == TypeInteger || f.Type == TypeNumber
	switch {
	case isNumber:
		property.Minimum = json.Number(f.Min)
		property.Maximum = json.Number(f.Max)
	case f.Min != "" || f.Max != "": // JSON Schema has no keywords for the bounds of a date, time or extension
		property.Description = strings.TrimSpace(f.Help + " " + f.Limits)
	}

	value := &property // the schema that gets the choices and string limits; for an array, that of its elements
	if f.Type == TypeArray {
		value = &FormProperty{Type: TypeString}
		property.Items = value
		property.MaxItems = f.MaxItems
		property.UniqueItems = len(f.Choices) > 0 // makes form renderers draw the choices as check boxes
	}
	if f.Type == TypeArray && f.Required { // the engine treats an empty list as a missing value
		property.MinItems = 1
	}
	if f.IsDocument() {
		property.Upload = &FormUpload{Types: f.Accept, MaxBytes: f.MaxBytes}
	}

	value.MinLength = f.MinLength
	value.MaxLength = f.MaxLength
	value.Pattern = f.Pattern
	for _, choice := range f.Choices {
		value.OneOf = append(value.OneOf, FormChoice{Const: typedValue(value.Type, choice.Value), Title: choice.Title})
	}
	return property
}

// currentJSON returns f.Current as a JSON value of the field's type, or nil if there is no such value.
func (f *FormField) currentJSON() json.RawMessage {
	if f.Current == "" {
		return nil
	}
	encoded, _ := json.Marshal(typedValue(f.Type, f.Current)) // nil for a value that was recorded under another type
	return encoded
}

// typedValue converts text, the value of a [Choice], to the Go value that encodes as fieldType in JSON. For example,
// "true" becomes the bool true for TypeBoolean, and "12" becomes a json.Number for TypeInteger.
func typedValue(fieldType, text string) any {
	switch fieldType {
	case TypeBoolean:
		return text == "true"
	case TypeInteger, TypeNumber:
		return json.Number(text)
	}
	return text
}

// UnmarshalJSON decodes a form from the JSON Schema that [Form.MarshalJSON] writes. It preserves the order of the
// fields. Details that JSON Schema cannot express, such as [FormField.Limits], are left zero.
func (f *Form) UnmarshalJSON(data []byte) error {
	var schema FormSchema
	if err := json.Unmarshal(data, &schema); err != nil {
		return err
	}

	*f = make(Form, len(schema.Properties))
	for i, property := range schema.Properties {
		(*f)[i] = fieldOf(&property, slices.Contains(schema.Required, property.Key))
		(*f)[i].IsRequiredForPost = schema.Then != nil && property.Key == procedure.Address
	}
	return nil
}

// fieldOf converts one property of a form's JSON Schema back to a FormField. It is the inverse of [FormField.property],
// except that details which the schema does not contain are left zero.
func fieldOf(property *FormProperty, isRequired bool) FormField {
	if property.isList() {
		return listFieldOf(property, isRequired)
	}

	value := property
	if property.Items != nil { // an array has its choices and string limits on its elements
		value = property.Items
	}

	field := FormField{
		Name:      property.Key,
		Title:     property.Title,
		Help:      property.Description,
		Type:      property.Type,
		Format:    property.Format,
		Required:  isRequired,
		Min:       property.Minimum.String(),
		Max:       property.Maximum.String(),
		MinLength: value.MinLength,
		MaxLength: value.MaxLength,
		Pattern:   value.Pattern,
		MaxItems:  property.MaxItems,
	}
	if json.Unmarshal(property.Current, &field.Current) != nil { // a number or a boolean
		field.Current = string(property.Current)
	}
	for _, choice := range value.OneOf {
		field.Choices = append(field.Choices, Choice{Value: fmt.Sprint(choice.Const), Title: choice.Title})
	}
	if upload := property.Upload; upload != nil {
		field.Accept = upload.Types
		field.MaxBytes = upload.MaxBytes
	}
	return field
}
