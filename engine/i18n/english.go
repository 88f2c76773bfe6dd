package i18n

import (
	"iter"
	"reflect"
)

var textType = reflect.TypeFor[Text]()

// IsBilingual reports whether the JSON encoding of type t can contain a [Text], which is encoded in both Vietnamese and
// English. It does not look inside interfaces or arrays. Callers use it to skip [InEnglish] for types that have nothing
// to convert.
func IsBilingual(t reflect.Type) bool { return holdsText(t, map[reflect.Type]bool{}) }

// holdsText reports whether t is a [Text], or contains a Text in a pointer, slice, map or JSON-encoded struct field.
// The seen map records the types already visited, so that a recursive type does not cause an endless loop.
func holdsText(t reflect.Type, seen map[reflect.Type]bool) bool {
	if t == textType {
		return true
	}
	if seen[t] {
		return false
	}
	seen[t] = true

	// Interfaces are skipped, because their dynamic type is unknown. Arrays are not searched either.
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		return holdsText(t.Elem(), seen)
	case reflect.Struct:
		for f := range encodedFields(t) {
			if holdsText(f.Type, seen) {
				return true
			}
		}
	}
	return false
}

// encodedFields iterates over the fields of the struct type t that are exported and not tagged `json:"-"`.
func encodedFields(t reflect.Type) iter.Seq[reflect.StructField] {
	return func(yield func(reflect.StructField) bool) {
		for f := range t.Fields() {
			if f.IsExported() && f.Tag.Get("json") != "-" && !yield(f) {
				return
			}
		}
	}
}

// InEnglish returns a copy of doc in which the VI field of every [Text] is replaced by the English wording. It is used
// for JSON responses outside Viet Nam, which should keep the same shape but contain no Vietnamese.
//
// A Text inside an interface or an array is not changed. doc must not be nil.
func InEnglish(doc any) any { return translated(reflect.ValueOf(doc)).Interface() }

// translated returns a copy of original in which every [Text] has English in both fields.
func translated(original reflect.Value) reflect.Value {
	copied := reflect.New(original.Type()).Elem()
	copied.Set(original)
	translate(copied)
	return copied
}

// translate overwrites the Vietnamese of every [Text] in a value with the English wording, for responses outside Viet
// Nam. The value must be settable. It is a shallow copy of the caller's data, so pointers, slices and maps are copied
// before their contents are changed.
func translate(v reflect.Value) {
	switch kind := v.Kind(); {
	case v.IsZero(): // nothing to translate, and a nil pointer, slice or map must stay nil
	case v.Type() == textType:
		v.Set(reflect.ValueOf(Verbatim(v.Interface().(Text).EN)))
	case kind == reflect.Struct:
		for f := range encodedFields(v.Type()) {
			translate(v.FieldByIndex(f.Index))
		}
	case !IsBilingual(v.Type()):
		// The value contains no Text to change, so it need not be copied. IsBilingual does not look inside interfaces
		// or arrays, so a Text there keeps both languages.
	case kind == reflect.Pointer:
		v.Set(translated(v.Elem()).Addr())
	case kind == reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		for i := range v.Len() {
			translate(v.Index(i))
		}
	case kind == reflect.Map:
		copied := reflect.MakeMap(v.Type())
		for key, value := range v.Seq2() {
			copied.SetMapIndex(key, translated(value))
		}
		v.Set(copied)
	}
}
