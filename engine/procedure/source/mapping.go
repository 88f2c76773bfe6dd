package source

import (
	"encoding"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// decoder takes a value of the file into Go.
type decoder interface {
	decode(r *reader, n *node, path string)
}

// decodeFunc is a function as a decoder.
type decodeFunc func(r *reader, n *node, path string)

func (f decodeFunc) decode(r *reader, n *node, path string) { f(r, n, path) }

// mapping is a map of the file whose keys the language has, in the order people write
// them. The JSON Schemas list the same ones.
type mapping []field

type field struct {
	key      string
	value    decoder
	required bool
}

// key is a key that can be left out, or whose absence package procedure reports.
func key(name string, value decoder) field { return field{key: name, value: value} }

// required is a key that cannot be left out.
func required(name string, value decoder) field { return field{name, value, true} }

func (m mapping) keys() []string {
	keys := make([]string, len(m))
	for i, f := range m {
		keys[i] = f.key
	}
	return keys
}

func (m mapping) decode(r *reader, n *node, path string) {
	if !r.isMap(n, path) {
		return
	}
	keys := m.keys()
	rest := r.findCommaSplits(n, func(key string) bool { return slices.Contains(keys, key) })
	var given []string
	for _, v := range n.pairs {
		key, at := v.key.text, joinPath(path, v.key.text)
		if i := slices.Index(keys, key); i >= 0 {
			given = append(given, key)
			m[i].value.decode(r, v.value, at)
		} else if rest[v.key] != nil {
			r.reportCommaSplit(v, rest[v.key], at)
		} else if meant := nearest(key, keys); meant != "" {
			given = append(given, meant) // misspelt, not missing
			r.misspelt = append(r.misspelt, joinPath(path, meant))
			r.fault("C01", at, excerpt(key)).Hint = hintDidYouMean(meant)
		} else {
			r.fault("C01", at, excerpt(key)).Hint = r.sectionHint(key)
		}
	}
	for _, f := range m {
		if f.required && !slices.Contains(given, f.key) {
			r.fault("C04", joinPath(path, f.key), f.key, wantKey)
		}
	}
}

// section is a mapping with what people call it.
type section struct {
	mapping
	vi, en string
}

// sectionHint says where a key belongs that its mapping does not have.
func (r *reader) sectionHint(key string) i18n.Text {
	var vi, en []string
	for _, p := range r.sections {
		if slices.Contains(p.keys(), key) {
			vi, en = append(vi, p.vi), append(en, p.en)
		}
	}
	if vi == nil {
		return i18n.Text{}
	}
	return hint("«"+excerpt(key)+"» thuộc về "+strings.Join(vi, ", "), "«"+excerpt(key)+"» belongs to "+strings.Join(en, ", "))
}

// entries reads a map from names that the file chooses; item says how the value of
// one is read.
func entries[T any, R decoder](list *[]T, item func(x *T, name string) R) decoder {
	return entriesUpTo(maxItems, list, item)
}

// entriesUpTo is entries of which only the first are read.
func entriesUpTo[T any, R decoder](most int, list *[]T, item func(x *T, name string) R) decoder {
	return decodeFunc(func(r *reader, n *node, path string) {
		r.entries(n, path, func(name string, v *node, at string) {
			if len(*list) < most {
				var x T
				item(&x, name).decode(r, v, at)
				*list = append(*list, x)
			}
		})
	})
}

// items reads a list.
func items[T any, R decoder](list *[]T, item func(x *T) R) decoder {
	return decodeFunc(func(r *reader, n *node, path string) {
		r.list(n, path, func(v *node, at string) {
			var x T
			item(&x).decode(r, v, at)
			*list = append(*list, x)
		})
	})
}

// with reads with a method of the reader.
func with[T any](x *T, read func(r *reader, n *node, path string) T) decoder {
	return decodeFunc(func(r *reader, n *node, path string) { *x = read(r, n, path) })
}

// text reads «Vietnamese | English».
func text(t *i18n.Text) decoder { return with(t, (*reader).text) }

// str reads a text in no particular language.
func str(s *string) decoder {
	return decodeFunc(func(r *reader, n *node, path string) { *s = r.str(n, path, wantString) })
}

func strs(s *[]string) decoder { return with(s, (*reader).strings) }

// name reads a name.
func word[S ~string](s *S) decoder {
	return decodeFunc(func(r *reader, n *node, path string) { *s = S(r.name(n, path)) })
}

// names reads a set: one name or a list of them.
func words(s *[]string) decoder { return with(s, (*reader).names) }

// id reads the name of a district, a unit or a person.
func id(s *string) decoder { return with(s, (*reader).id) }

// positiveInt reads a whole number of at least 1.
func positiveInt[I ~int](i *I) decoder {
	return decodeFunc(func(r *reader, n *node, path string) { *i = I(r.positiveInt(n, path)) })
}

func boolean(b *bool) decoder { return with(b, (*reader).boolean) }

// textValue reads a text that a type of the calendar understands.
func textValue(v encoding.TextUnmarshaler, want string) decoder {
	return decodeFunc(func(r *reader, n *node, path string) { r.unmarshal(n, path, want, v) })
}

func date(d *calendar.Date) decoder { return textValue(d, wantDate) }

func guard(s *string) decoder { return with(s, (*reader).guard) }

func allowance(a *procedure.AllowanceDef, want string) decoder {
	return decodeFunc(func(r *reader, n *node, path string) { *a = r.allowance(n, path, want) })
}

// language reads the key of that name in files of which there is one edition.
var language = decodeFunc(func(r *reader, n *node, path string) {
	if i := r.positiveInt(n, path); i > 1 {
		r.fault("C01 language", path, n.text)
	}
})
