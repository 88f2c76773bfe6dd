// Package input reads the input of a command: a map whose values come from JSON, from a form or from a Go program. It
// brings every value into one shape, a list of texts, so that the ways of writing it make no difference afterwards. It
// knows no procedure, and so not whether a value suits its key.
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
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// A refusal repeats each bad key, so these limits bound its size. No form comes near them.
const (
	maxKeys     = 500
	maxKeyBytes = 200
	maxElements = 500 // of one list
)

// Input holds the values of a command by their keys. It has no empty value.
type Input map[string]Value

// Value is one value of an [Input].
type Value struct {
	// Texts has an element for each element of a list, or one for a single value. None is blank, and all are in Unicode's
	// composed form, like the choices of a procedure. It is nil if the value cannot be read, such as a JSON object.
	Texts []string

	kind kind // of the last element
}

// kind is the type that a single value had before it became text.
type kind uint8

const (
	plainText kind = iota
	number
	instant
	other
)

// Read reads an input, and does not modify or keep it. A value that cannot be read is no error here, because it is
// reported together with the other bad inputs. Too many keys, or too long a key, are an ErrInvalid.
func Read(raw map[string]any) (Input, error) {
	tooLarge := len(raw) > maxKeys
	for key := range raw {
		tooLarge = tooLarge || len(key) > maxKeyBytes
	}
	if tooLarge {
		return nil, errs.New(errs.ErrInvalid, "the input has too many keys, or a key that is too long")
	}

	in := make(Input, len(raw))
	for key, given := range raw {
		value, ok := readValue(given)
		// The requested documents are a set, so their order and repetitions must make no difference.
		if key == procedure.NeedLacks {
			value.Texts = asSetOfNames(value.Texts)
		}
		// A blank value, such as a field of a form that was left empty, counts as absent. One that cannot be read is
		// kept without texts, so that Value.Fault reports it.
		if !ok || len(value.Texts) > 0 {
			in[key] = value
		}
	}
	return in, nil
}

// readValue reads a single value or a list of them, and leaves out the blank ones. It returns the zero Value and false
// if it cannot.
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

	// Bytes are most likely the content of a file, and not a list of numbers.
	if list.Len() > maxElements || list.Type().Elem().Kind() == reflect.Uint8 {
		return Value{}, false
	}
	for i := range list.Len() {
		if !add(list.Index(i).Interface()) {
			return Value{}, false
		}
	}
	return value, true
}

// readSingle returns a value that is no list as text. The text is "" for nil and for a zero time or date, with which a
// program says that it has no value. ok is false for a number that is not finite, and for a type such as a map.
func readSingle(given any) (text string, was kind, ok bool) {
	switch given := given.(type) {
	case nil:
		return "", other, true
	case json.Number: // which would otherwise be read as a string
		return given.String(), number, true
	case time.Time:
		if given.IsZero() {
			return "", other, true
		}
		return given.Format(time.RFC3339Nano), instant, true
	case calendar.Date: // which would otherwise be read as its number
		if given == 0 {
			return "", other, true
		}
		return given.String(), other, true
	}

	// Going by the kind includes every size of number, and named types such as a program's own enumerations.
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

// asSetOfNames returns the names in texts, sorted and each once. No name has a comma, so one text may list several.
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

// Has reports whether a key has a value, even one that cannot be read.
func (in Input) Has(key string) bool {
	_, has := in[key]
	return has
}

// Text is the [Value.Text] of a key, or "" if it is absent.
func (in Input) Text(key string) string { return in[key].Text() }

// Only returns an input that has just the given keys of this one.
func (in Input) Only(keys ...string) Input {
	only := maps.Clone(in)
	maps.DeleteFunc(only, func(key string, _ Value) bool { return !slices.Contains(keys, key) })
	return only
}

// With returns an input that also has a text under a key, unless the text is blank.
func (in Input) With(key, text string) Input {
	more := Input{}
	maps.Copy(more, in)
	if value, _ := readValue(text); len(value.Texts) > 0 { // a text can always be read
		more[key] = value
	}
	return more
}

// Without returns an input that lacks one key of this one.
func (in Input) Without(key string) Input {
	rest := maps.Clone(in)
	delete(rest, key)
	return rest
}

// Text returns a single value, or "" for any other.
func (v Value) Text() string {
	if len(v.Texts) != 1 {
		return ""
	}
	return v.Texts[0]
}

// WasText reports whether the value was given as text, which a person may have typed.
func (v Value) WasText() bool { return v.kind == plainText }

// FieldError says why the value cannot be used, or returns the zero Text. Unless takesList is set, it must be single.
func (v Value) FieldError(takesList bool) i18n.Text {
	switch {
	case len(v.Texts) == 0:
		return i18n.T("the value must be a text, a number, true or false, or a short list of those")
	case len(v.Texts) > 1 && !takesList:
		return i18n.T("give one value, not a list")
	}
	return i18n.Text{}
}

// TextAs is [Value.Text] for a field of a type. A time becomes its date, in its own location, if the type is a date.
// A number that JSON writes as 2.0 or 2e0 becomes 2 if the type is a number.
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

// plainNumber rewrites a number of JSON without an exponent, and without zeros at the end of its fraction.
func plainNumber(text string) string {
	// Only an exponent needs floating point, which would round a long number.
	if strings.ContainsAny(text, "eE") {
		parsed, err := strconv.ParseFloat(text, 64)
		if err != nil {
			return text // no field takes it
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
