// Package input normalises the input values of a command, which may come from JSON, a web form or a Go program. Package
// command calls [Read] before it executes a command. Every value becomes a list of strings, so later code need not care
// whether the caller wrote 2, "2" or ["2"].
//
// The package does not check values against the fields of a procedure.
package input

import (
	"encoding/json"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// Limits on the size of a command's input. They also bound the size of an error message, which repeats each invalid
// key. Real forms stay far below them.
const (
	maxKeys     = 500
	maxKeyBytes = 200
	maxElements = 500 // the length of one list
)

// Input holds the normalised input values of a command, by key. Blank values are omitted.
type Input map[string]Value

// Value is one value of an [Input].
type Value struct {
	// Texts has one string for a single value, or one for each element of a list. The strings are not blank, and are in
	// Unicode normal form NFC, like the choices that a procedure declares. Texts is nil if the value is unsupported,
	// such as a JSON object.
	Texts []string
	// Records holds the elements of a list of maps, and Texts is then nil. Each cell is a single value.
	Records []Input

	kind    kind // the type before conversion to a string; for a list, that of its last element
	isSlice bool
}

// kind is the type that a value had before it was converted to a string.
type kind uint8

const (
	plainText kind = iota
	number
	instant
	other
)

// Read normalises the raw input of a command, converting each value to a list of strings and dropping blank values. It
// does not modify or retain raw. It returns ErrInvalid if there are too many keys or a key is too long.
//
// An unsupported value, such as a map, is not an error here. It is kept so that [Value.FieldError] can report it
// together with the other invalid fields.
func Read(raw map[string]any) (Input, error) {
	tooLarge := len(raw) > maxKeys
	for key := range raw {
		tooLarge = tooLarge || len(key) > maxKeyBytes
	}
	if tooLarge {
		return nil, errs.New(errs.ErrInvalid, "the input has too many fields, or a field name that is too long; send fewer fields or shorter names")
	}

	in := make(Input, len(raw))
	for key, given := range raw {
		value, ok := readValue(given)
		// The key "lacks" lists the documents that are missing from an application. Treat the list as a set, so that
		// order and duplicates make no difference.
		if key == procedure.NeedLacks {
			value.Texts = asSetOfNames(value.Texts)
		}
		// Drop a blank value, such as an empty form field. Keep an unsupported value, with nil Texts, so that
		// Value.FieldError reports it.
		if !ok || len(value.Texts)+len(value.Records) > 0 {
			in[key] = value
		}
	}
	return in, nil
}

// readValue converts a single value, or a slice of values, to a [Value], omitting blank elements. It returns the zero
// Value and false if a value is unsupported or the slice is too long.
func readValue(given any) (value Value, ok bool) {
	add := func(element any) bool {
		text, kind, ok := readSingle(element)
		if ok && strings.TrimSpace(text) != "" {
			value.Texts = append(value.Texts, norm.NFC.String(text))
			value.kind = kind
		}
		return ok
	}

	list := reflect.ValueOf(given)
	if list.Kind() != reflect.Slice {
		ok = add(given)
		return value, ok
	}

	// Reject a byte slice, because it is probably the content of a file and not a list of numbers.
	if list.Len() > maxElements || list.Type().Elem().Kind() == reflect.Uint8 {
		return Value{}, false
	}
	if list.Len() > 0 && reflect.ValueOf(list.Index(0).Interface()).Kind() == reflect.Map {
		return readRecords(list)
	}
	value.isSlice = true
	for i := range list.Len() {
		if !add(list.Index(i).Interface()) {
			return Value{}, false
		}
	}
	return value, true
}

// readSingle converts one scalar input value to a string, and also returns the kind of value that it was. The string is
// "" for nil and for a zero time or date, which all mean "no value". The ok result is false for NaN, an infinity, or an
// unsupported type such as a map.
func readSingle(given any) (text string, was kind, ok bool) {
	switch given := given.(type) {
	case nil:
		return "", other, true
	case json.Number: // would otherwise be treated as a string
		return given.String(), number, true
	case time.Time:
		if given.IsZero() {
			return "", other, true
		}
		return given.Format(time.RFC3339Nano), instant, true
	case calendar.Date: // would otherwise be treated as an integer
		if given == 0 {
			return "", other, true
		}
		return given.String(), other, true
	}

	// Use reflection to cover numbers of every size, and named types such as a program's own enumerations.
	switch single := reflect.ValueOf(given); {
	case single.Kind() == reflect.String:
		return single.String(), plainText, true
	case single.Kind() == reflect.Bool:
		return strconv.FormatBool(single.Bool()), other, true
	case single.CanInt():
		return strconv.FormatInt(single.Int(), 10), number, true
	case single.CanUint():
		return strconv.FormatUint(single.Uint(), 10), number, true
	case single.CanFloat():
		isFinite := !math.IsNaN(single.Float()) && !math.IsInf(single.Float(), 0)
		return strconv.FormatFloat(single.Float(), 'f', -1, single.Type().Bits()), number, isFinite
	}
	return "", other, false
}

// asSetOfNames splits each of the texts at commas, and returns the names sorted and without duplicates. For example,
// ["photo, deed", "photo"] becomes ["deed", "photo"].
func asSetOfNames(texts []string) []string {
	var names []string
	for _, text := range texts {
		for name := range strings.SplitSeq(text, ",") {
			name = strings.TrimSpace(name)
			if name != "" {
				names = append(names, name)
			}
		}
	}

	slices.Sort(names)
	return slices.Compact(names)
}

// Keys returns the keys, sorted.
func (in Input) Keys() []string { return slices.Sorted(maps.Keys(in)) }

// Has reports whether the input has a value for key, even an unsupported one.
func (in Input) Has(key string) bool {
	_, has := in[key]
	return has
}

// Text returns the single value for key. It returns "" if the key is absent, or has several values or an unsupported
// value.
func (in Input) Text(key string) string { return in[key].Text() }

// Only returns a copy of the input that is restricted to the given keys.
func (in Input) Only(keys ...string) Input {
	only := maps.Clone(in)
	maps.DeleteFunc(only, func(key string, _ Value) bool { return !slices.Contains(keys, key) })
	return only
}

// With returns a copy of the input in which key is set to text. If text is blank, the copy is unchanged.
func (in Input) With(key, text string) Input {
	more := Input{}
	maps.Copy(more, in)
	if value, _ := readValue(text); len(value.Texts) > 0 { // readValue never fails for a string
		more[key] = value
	}
	return more
}

// Without returns a copy of the input with key removed.
func (in Input) Without(key string) Input {
	rest := maps.Clone(in)
	delete(rest, key)
	return rest
}

// Text returns the value as a string, or "" if the value does not have exactly one element.
func (v Value) Text() string {
	if len(v.Texts) != 1 {
		return ""
	}
	return v.Texts[0]
}

// WasText reports whether the caller supplied the value as a string, and not as a number or a time, for example. A
// string may have been typed by a person, in the notation of their language.
func (v Value) WasText() bool { return v.kind == plainText }

// FieldError checks whether a form field can accept the value. The takesList parameter says whether the field accepts
// several elements. The result is a message for the user if the value has an unsupported type or too many elements, and
// otherwise the zero Text.
func (v Value) FieldError(takesList bool) i18n.Text {
	switch {
	case len(v.Texts) == 0:
		return i18n.T("the value must be a text, a number, true or false, or a short list of those")
	case len(v.Texts) > 1 && !takesList:
		return i18n.T("give one value, not a list")
	}
	return i18n.Text{}
}

// TextAs is like [Value.Text], but adapts the value to the type of the field that receives it. For a date field, a
// time.Time is reduced to its date in its own time zone. For a numeric field, a number such as 2.0 or 2e0 becomes "2".
func (v Value) TextAs(fieldType procedure.Type) string {
	text := v.Text()
	isNumeric := fieldType == procedure.Integer || fieldType == procedure.Money || fieldType == procedure.Decimal

	switch {
	case v.kind == instant && fieldType == procedure.Date:
		date, _, _ := strings.Cut(text, "T")
		return date
	case v.kind == number && isNumeric:
		return plainNumber(text)
	}
	return text
}

// plainNumber rewrites a JSON number without an exponent and without trailing zeros in its fraction. For example,
// "1.5e3" becomes "1500" and "2.50" becomes "2.5".
func plainNumber(text string) string {
	// Use floating point only if there is an exponent, because it would round a long number.
	if strings.ContainsAny(text, "eE") {
		parsed, err := strconv.ParseFloat(text, 64)
		if err != nil {
			return text // out of range, so the field's validation will reject it
		}
		text = strconv.FormatFloat(parsed, 'f', -1, 64)
	}

	if strings.Contains(text, ".") {
		text = strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
	}
	if text == "-0" {
		return "0"
	}
	return text
}
