package i18n

import (
	"iter"
	"reflect"
)

var textType = reflect.TypeFor[Text]()

// IsBilingual reports whether the JSON of a type can have an [Text], and so both languages.
func IsBilingual(t reflect.Type) bool { return holdsText(t, map[reflect.Type]bool{}) }

// holdsText does the work of IsBilingual. It skips the types in seen, and adds those it visits.
func holdsText(t reflect.Type, seen map[reflect.Type]bool) bool {
	if t == textType {
		return true
	}
	if seen[t] { // a type may refer to itself, and its first visit decides
		return false
	}
	seen[t] = true

	// An interface is left out, because its type does not say what it holds. Arrays are not looked into either.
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

func encodedFields(t reflect.Type) iter.Seq[reflect.StructField] {
	return func(yield func(reflect.StructField) bool) {
		for f := range t.Fields() {
			if f.IsExported() && f.Tag.Get("json") != "-" && !yield(f) {
				return
			}
		}
	}
}

// InEnglish returns a copy of a response in which each text has English in both halves. It is for a program outside
// Viet Nam, which should get no Vietnamese and yet JSON of the same shape.
//
// Texts inside an interface or an array are unchanged. doc must not be nil.
func InEnglish(doc any) any { return translated(reflect.ValueOf(doc)).Interface() }

func translated(original reflect.Value) reflect.Value {
	copied := reflect.New(original.Type()).Elem()
	copied.Set(original)
	translate(copied)
	return copied
}

// translate is InEnglish for a settable value. It copies a pointer's target, a slice or a map before it changes
// anything in it, because the original response shares them.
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
		// Nothing in it will be changed, so it can stay shared. IsBilingual does not look into interfaces or arrays,
		// so a Text inside one keeps both languages.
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
