package source

import (
	"encoding"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// decoder stores a value of the file in a Go variable. The functions of this file build
// decoders, so that the keys of each kind of file can be listed in a table.
type decoder interface {
	decode(r *reader, n *node, path string)
}

// decodeFunc adapts a function to a decoder.
type decodeFunc func(r *reader, n *node, path string)

func (f decodeFunc) decode(r *reader, n *node, path string) { f(r, n, path) }

// mapping decodes a map with fixed keys, listed in the order in which people write them. The
// JSON Schemas list the same keys.
type mapping []field

type field struct {
	key      string
	value    decoder
	required bool
}

// key declares a key that is optional, or whose absence package procedure reports.
func key(name string, value decoder) field { return field{key: name, value: value} }

// required declares a key that must be present.
func required(name string, value decoder) field { return field{name, value, true} }

func (m mapping) keys() []string {
	keys := make([]string, len(m))
	for i, f := range m {
		keys[i] = f.key
	}
	return keys
}

// decode decodes each key of a map. It reports unknown keys (C01), and required ones that are missing (C04).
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
		} else if base := splitFrom[entry.key]; base != nil { // not a key, but the rest of a text
			r.reportCommaSplit(entry, base, at)
		} else {
			meant := r.reportUnknownKey(path, key, keys)
			given = append(given, meant) // a misspelt key is not also missing
		}
	}

	m.reportMissing(r, path, given)
}

// reportMissing reports the required keys that are not among those given in the map at path.
func (m mapping) reportMissing(r *reader, path string, given []string) {
	for _, f := range m {
		if f.required && !slices.Contains(given, f.key) {
			r.addError("C04", joinPath(path, f.key), f.key, wantKey)
		}
	}
}

// reportUnknownKey reports a key that the map at path does not have. If it looks like a misspelling of one of the
// valid keys, reportUnknownKey returns that key, and otherwise "".
func (r *reader) reportUnknownKey(path, key string, valid []string) (meant string) {
	if key == "from_parent" && strings.HasPrefix(path, "data.") { // files of earlier releases have it
		r.addError("C01 from_parent", joinPath(path, key), key)
		return ""
	}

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

// section is a mapping with its display name.
type section struct {
	mapping
	name i18n.Text
}

// sectionHint returns a hint that names the sections in which key is valid, if there are any.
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
	return i18n.T("«%s» belongs in %s", excerpt(key), i18n.Join(names, ", "))
}

// entries decodes a map whose keys the author chooses. item returns the decoder for one entry.
func entries[T any, R decoder](list *[]T, item func(x *T, name string) R) decoder {
	return entriesUpTo(maxItems, list, item)
}

// entriesUpTo is like entries, but ignores the entries beyond limit.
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

// items decodes a list. item returns the decoder for one item.
func items[T any, R decoder](list *[]T, item func(x *T) R) decoder {
	return decodeFunc(func(r *reader, n *node, path string) {
		r.list(n, path, func(v *node, at string) {
			var x T
			item(&x).decode(r, v, at)
			*list = append(*list, x)
		})
	})
}

// with decodes using a method of the reader.
func with[T any](x *T, read func(r *reader, n *node, path string) T) decoder {
	return decodeFunc(func(r *reader, n *node, path string) { *x = read(r, n, path) })
}

// text decodes a text of the form "Vietnamese | English".
func text(t *i18n.Text) decoder { return with(t, (*reader).text) }

// str decodes a string in no particular language.
func str(s *string) decoder {
	return decodeFunc(func(r *reader, n *node, path string) { *s = r.str(n, path, wantString) })
}

func strs(s *[]string) decoder { return with(s, (*reader).strings) }

// word decodes a name.
func word[S ~string](s *S) decoder {
	return decodeFunc(func(r *reader, n *node, path string) { *s = S(r.name(n, path)) })
}

// words decodes a set: one name or a list of names.
func words(s *[]string) decoder { return with(s, (*reader).names) }

// officerID decodes a reference to an officer. Whether they are declared is checked later.
func officerID(s *string) decoder {
	return decodeFunc(func(r *reader, n *node, path string) {
		*s = r.str(n, path, wantWord)
		if len(*s) > organisation.MaxOfficerID {
			r.addError("C03", path, excerpt(*s))
			*s = ""
		}
	})
}

// id decodes the ID of a district or a unit.
func id(s *string) decoder { return with(s, (*reader).id) }

func positiveInt[I ~int](i *I) decoder {
	return decodeFunc(func(r *reader, n *node, path string) { *i = I(r.positiveInt(n, path)) })
}

func boolean(b *bool) decoder { return with(b, (*reader).boolean) }

// only reads a key that has a single valid value.
func only(value string, isSet *bool) decoder {
	return decodeFunc(func(r *reader, n *node, path string) {
		*isSet = n.text == value
		if !*isSet {
			r.expected(n, path, value)
		}
	})
}

// textValue decodes a string with v's UnmarshalText.
func textValue(v encoding.TextUnmarshaler, want string) decoder {
	return decodeFunc(func(r *reader, n *node, path string) { r.unmarshal(n, path, want, v) })
}

func date(d *calendar.Date) decoder { return textValue(d, wantDate) }

func guard(s *string) decoder { return with(s, (*reader).guard) }

func budget(a *procedure.BudgetDef, want string) decoder {
	return decodeFunc(func(r *reader, n *node, path string) { *a = r.budget(n, path, want) })
}

// language decodes the key language of a kind of file that has only edition 1.
var language = decodeFunc(func(r *reader, n *node, path string) {
	if i := r.positiveInt(n, path); i > 1 {
		r.addError("C01 language", path, n.text)
	}
})
