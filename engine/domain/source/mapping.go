package source

import (
	"encoding"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// decoder parses one YAML node, and stores its value in a Go variable that was chosen when the decoder was created.
// Errors are recorded in the reader, at the given path. Decoders can be combined, so that the keys of each kind of file
// are declared as a table; see [mapping].
type decoder interface {
	decode(r *reader, n *node, path string)
}

// decodeFunc adapts a function to a decoder.
type decodeFunc func(r *reader, n *node, path string)

func (f decodeFunc) decode(r *reader, n *node, path string) { f(r, n, path) }

// mapping is a decoder for a YAML map with a fixed set of keys. The keys are listed in the order in which people
// usually write them. The published JSON Schemas list the same keys.
type mapping []field

type field struct {
	key      string
	value    decoder
	required bool
}

// key declares an optional key of a [mapping]. A later check may still require the key.
func key(name string, value decoder) field { return field{key: name, value: value} }

// required declares a key of a [mapping] that must be present.
func required(name string, value decoder) field { return field{name, value, true} }

func (m mapping) keys() []string {
	keys := make([]string, len(m))
	for i, f := range m {
		keys[i] = f.key
	}
	return keys
}

// decode passes the value of each key in the YAML map n to that key's decoder. It records errors for unknown keys (C01)
// and for missing required keys (C04).
//
// In {title: Check, then sign}, YAML reads "then sign" as a key. Such a key is reported as a problem with the unquoted
// comma, not as unknown.
func (m mapping) decode(r *reader, n *node, path string) {
	if !r.isMap(n, path) {
		return
	}

	keys := m.keys()
	splitFrom := r.findCommaSplits(n, func(key string) bool { return slices.Contains(keys, key) })

	var given []string
	for _, entry := range n.pairs {
		key := entry.key.text
		at := joinPath(path, key)
		if i := slices.Index(keys, key); i >= 0 {
			given = append(given, key)
			m[i].value.decode(r, entry.value, at)
		} else if base := splitFrom[entry.key]; base != nil {
			r.reportCommaSplit(entry, base, at)
		} else {
			meant := r.reportUnknownKey(path, key, keys)
			given = append(given, meant) // do not also report a misspelt key as missing
		}
	}

	m.reportMissing(r, path, given)
}

// reportMissing records an error for each required key that the YAML map at path lacks. given lists the keys that the
// map has.
func (m mapping) reportMissing(r *reader, path string, given []string) {
	for _, f := range m {
		if f.required && !slices.Contains(given, f.key) {
			r.addError("C04", joinPath(path, f.key), f.key, wantKey)
		}
	}
}

// reportUnknownKey records an error because the YAML map at path contains a key that is not valid there. If the key
// looks like a misspelling of a valid key, reportUnknownKey suggests that valid key and returns it. Otherwise it
// returns "".
func (r *reader) reportUnknownKey(path, key string, valid []string) (meant string) {
	diag := r.addError("C01", joinPath(path, key), excerpt(key))

	meant = nearest(key, valid)
	if meant == "" {
		diag.Hint = r.sectionHint(key)
		return ""
	}

	diag.Hint = hintDidYouMean(meant)
	r.misspelt = append(r.misspelt, joinPath(path, meant))
	return meant
}

// section describes one part of a procedure file, such as a state, by its valid keys and its display name. It is used
// to tell the author where a misplaced key belongs.
type section struct {
	mapping
	name i18n.Text
}

// sectionHint returns a hint that tells the author in which sections of the file a misplaced key is valid. It returns
// the zero Text if no section has that key.
func (r *reader) sectionHint(key string) i18n.Text {
	var names []i18n.Text
	for _, section := range r.sections {
		if slices.Contains(section.keys(), key) {
			names = append(names, section.name)
		}
	}

	if names == nil {
		return i18n.Text{}
	}
	return i18n.T("“%s” belongs in %s", excerpt(key), i18n.Join(names, ", "))
}

// entries returns a decoder for a YAML map whose keys are names that the author chooses, such as unit IDs. The decoder
// appends one element to list for each key, up to maxItems elements. The item function receives the new element and its
// key, and returns the decoder that fills in the element.
func entries[T any, R decoder](list *[]T, item func(x *T, name string) R) decoder {
	return entriesUpTo(maxItems, list, item)
}

// entriesUpTo returns a decoder for a YAML map whose keys are names that the author chooses. For each key, the decoder
// appends one element to *list. It ignores further keys once the list's length reaches the limit. The callback receives
// the new element and its key, and returns the decoder that fills in the element.
func entriesUpTo[T any, R decoder](limit int, list *[]T, item func(x *T, name string) R) decoder {
	return decodeFunc(func(r *reader, n *node, path string) {
		r.entries(n, path, func(name string, v *node, at string) {
			if len(*list) < limit {
				var x T
				item(&x, name).decode(r, v, at)
				*list = append(*list, x)
			}
		})
	})
}

// items returns a decoder that appends each item of a YAML list to the given slice. The callback receives a pointer to
// a new element, and returns the decoder that fills it in.
func items[T any, R decoder](list *[]T, item func(x *T) R) decoder {
	return decodeFunc(func(r *reader, n *node, path string) {
		r.list(n, path, func(v *node, at string) {
			var x T
			item(&x).decode(r, v, at)
			*list = append(*list, x)
		})
	})
}

// with returns a decoder that parses a node with the given function and stores the result in x.
func with[T any](x *T, read func(r *reader, n *node, path string) T) decoder {
	return decodeFunc(func(r *reader, n *node, path string) { *x = read(r, n, path) })
}

// text returns a decoder for a bilingual text of the form "Vietnamese | English".
func text(t *i18n.Text) decoder { return with(t, (*reader).text) }

// str returns a decoder for a plain string, which is not split into languages.
func str(s *string) decoder {
	return decodeFunc(func(r *reader, n *node, path string) { *s = r.str(n, path, wantString) })
}

func strs(s *[]string) decoder { return with(s, (*reader).strings) }

// word returns a decoder for a single name, such as that of a role or state.
func word[S ~string](s *S) decoder {
	return decodeFunc(func(r *reader, n *node, path string) { *s = S(r.name(n, path)) })
}

// words returns a decoder that accepts either one name or a list of names.
func words(s *[]string) decoder { return with(s, (*reader).names) }

// officerID returns a decoder for a reference to an officer by ID. The decoder rejects an ID that is too long. A later
// check verifies that the officer is declared.
func officerID(s *string) decoder {
	return decodeFunc(func(r *reader, n *node, path string) {
		*s = r.str(n, path, wantWord)
		if len(*s) > organisation.MaxOfficerID {
			r.addError("C03", path, excerpt(*s))
			*s = ""
		}
	})
}

// id returns a decoder for an identifier, such as that of a district or unit.
func id(s *string) decoder { return with(s, (*reader).id) }

func positiveInt[I ~int](i *I) decoder {
	return decodeFunc(func(r *reader, n *node, path string) { *i = I(r.positiveInt(n, path)) })
}

func boolean(b *bool) decoder { return with(b, (*reader).boolean) }

// only returns a decoder for a key that has just one valid value, such as "due_at: midnight". The decoder sets *isSet
// to true for that value, and records an error for any other value.
func only(value string, isSet *bool) decoder {
	return decodeFunc(func(r *reader, n *node, path string) {
		*isSet = n.text == value
		if !*isSet {
			r.expected(n, path, value)
		}
	})
}

// textValue returns a decoder that parses a string with v.UnmarshalText. want describes the valid values, for use in an
// error message.
func textValue(v encoding.TextUnmarshaler, want string) decoder {
	return decodeFunc(func(r *reader, n *node, path string) { r.unmarshal(n, path, want, v) })
}

func date(d *calendar.Date) decoder { return textValue(d, wantDate) }

func guard(s *string) decoder { return with(s, (*reader).guard) }

func budget(a *procedure.BudgetDef, want string) decoder {
	return decodeFunc(func(r *reader, n *node, path string) {
		notCounting := a.NotCounting // that key may come first
		*a = r.budget(n, path, want)
		a.NotCounting = notCounting
	})
}

// language decodes the key "language", which gives the version of the file format, not a human language. It accepts
// only version 1.
var language = decodeFunc(func(r *reader, n *node, path string) {
	if i := r.positiveInt(n, path); i > 1 {
		r.addError("C01 language", path, n.text)
	}
})
