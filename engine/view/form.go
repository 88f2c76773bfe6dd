package view

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/procedure"
)

// Form lists the inputs of a command, in the order in which to ask for them. Each answer goes into the command's Input,
// under the Name of its field. In JSON a form is a flat JSON Schema of that input.
type Form []FormField

// The values of FormField.Type, which are those of JSON Schema.
const (
	TypeString  = "string"
	TypeInteger = "integer"
	TypeNumber  = "number"
	TypeBoolean = "boolean"
	TypeArray   = "array" // of strings
)

// The values of FormField.Format, which are those of JSON Schema.
const (
	DateFormat     = "date"
	DateTimeFormat = "date-time" // a command may also give the district's local time, without an offset
)

// FormField is one input of a form. A limit that does not apply is zero.
type FormField struct {
	Name     string // its key in the command's Input
	Title    string // its label, in the reader's language
	Help     string // what the procedure says about filling it in
	Type     string // one of the constants from TypeString to TypeArray
	Format   string // DateFormat, DateTimeFormat or ""
	Required bool   // whether the command is refused without it

	// Choices, if there are any, are the only values that are accepted. For an array they are those of an element.
	Choices []Choice
	// Min and Max are inclusive bounds, written like the value. A schema has only those of a number, and describes those
	// of a date, a time or an extension in words.
	Min, Max string
	// MinLength and MaxLength bound the characters of a text, or of each element of an array.
	MinLength, MaxLength int
	// Pattern is a regular expression for a text, anchored at both ends.
	Pattern string
	// MaxItems bounds the elements of an array.
	MaxItems int
	// Accept lists the media types of a document's files. It binds applicants, and not officers.
	Accept []string
	// MaxBytes bounds the size of each file of a document. It binds applicants, and not officers.
	MaxBytes int64
	// IsRequiredForPost reports that this is the address, and that a command which chooses the post must give it.
	IsRequiredForPost bool

	// JSON Schema has no keywords for the following, so they are zero in a form that was read from JSON.

	// Limits says in a sentence which bounds, and which limits on files, bind the person who fills the form in.
	Limits string
	// ValueType is the type of a value in the procedure's terms. It is "" for any other input.
	ValueType procedure.Type
	// Unit is the currency of an amount of money, if that is known and the title does not name it.
	Unit string
	// IsLong reports that the text may have several lines, as a reason does.
	IsLong bool
	// IsConditional reports that other answers decide whether the field is required or refused. Ask for the form again
	// with those answers.
	IsConditional bool
	// IsGiven reports that the draft of the command already fills the field in.
	IsGiven bool
	// IsAwaited reports that this is a document that the applicant was asked for and has not supplied yet.
	IsAwaited bool
	// NeedsFile reports that the move issues this document, which therefore cannot be received on paper.
	NeedsFile bool
	// Granted is the extension that a correction would replace, in the reader's language.
	Granted string
}

// Choice is a possible value of a field.
type Choice struct {
	Value string `json:"value"` // what to send in the command
	Title string `json:"title"` // what to show to people
}

// Field returns the field with a name, or nil.
func (f Form) Field(name string) *FormField {
	if i := slices.IndexFunc(f, func(field FormField) bool { return field.Name == name }); i >= 0 {
		return &f[i]
	}
	return nil
}

// IsDocument reports whether the field takes the ids of uploaded files.
func (f FormField) IsDocument() bool { return len(f.Accept) > 0 }

// MarshalJSON writes the form as a [FormSchema].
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

// requiring returns the schema of an input that has a key, with a value that matches a schema.
func requiring(key string, value any) map[string]any {
	return map[string]any{"properties": map[string]any{key: value}, "required": []string{key}}
}

// notEmpty returns a schema that refuses an empty text in the field, because that counts as absent.
func (f *FormField) notEmpty() FormProperty {
	property := FormProperty{Type: f.Type}
	if f.Type == TypeString {
		property.MinLength = max(f.MinLength, 1)
	}
	return property
}

// property returns the schema of the field.
func (f *FormField) property() FormProperty {
	property := FormProperty{Key: f.Name, Title: f.Title, Description: f.Help, Type: f.Type, Format: f.Format}

	isNumber := f.Type == TypeInteger || f.Type == TypeNumber
	switch {
	case isNumber:
		property.Minimum = json.Number(f.Min)
		property.Maximum = json.Number(f.Max)
	case f.Min != "" || f.Max != "": // a date, a time or an extension, whose bounds a schema can give only in words
		property.Description = strings.TrimSpace(f.Help + " " + f.Limits)
	}

	value := &property // what the choices and the limits of a text apply to
	if f.Type == TypeArray {
		value = &FormProperty{Type: TypeString}
		property.Items = value
		property.MaxItems = f.MaxItems
		property.UniqueItems = len(f.Choices) > 0 // a renderer then draws the choices as check boxes
	}
	if f.Type == TypeArray && f.Required { // an empty list counts as absent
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

// typedValue returns the value of a choice as JSON writes it for a field of that type.
func typedValue(fieldType, text string) any {
	switch fieldType {
	case TypeBoolean:
		return text == "true"
	case TypeInteger, TypeNumber:
		return json.Number(text)
	}
	return text
}

// UnmarshalJSON reads a [FormSchema].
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

// fieldOf returns the field that a property describes. What [FormField.property] has no keyword for is not restored.
func fieldOf(property *FormProperty, isRequired bool) FormField {
	value := property
	if property.Items != nil { // an array, whose choices and limits of a text are those of its elements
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
	for _, choice := range value.OneOf {
		field.Choices = append(field.Choices, Choice{Value: fmt.Sprint(choice.Const), Title: choice.Title})
	}
	if upload := property.Upload; upload != nil {
		field.Accept = upload.Types
		field.MaxBytes = upload.MaxBytes
	}
	return field
}
