package source

import (
	"regexp"
	"strconv"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// This file reads the keys of fields and documents that say what a form accepts. Compile checks their meaning.

// The expected values that C04 messages quote, in the form that the arguments of a fault have.
var (
	wantBound   = i18n.T("a number, such as 12 or 0.5").String()
	wantSize    = i18n.T("a size such as «5 MB» or «500 KB»").String()
	wantPattern = i18n.T("a regular expression in single quotes").String()
)

var (
	// plainNumber matches a number that every YAML reader reads alike, with or without a sign and a fraction.
	plainNumber = regexp.MustCompile(`^-?(?:0|[1-9]\d{0,17})(?:\.\d{1,18})?$`)
	// sizeForm matches the size of a file, and captures its number and its unit.
	sizeForm = regexp.MustCompile(`^([1-9]\d{0,8}) ?(KB|MB)$`)
)

// isBound reports whether a path is that of a field's min or max.
func isBound(path string) bool {
	key := lastKey(path)
	return (key == "min" || key == "max") && parentPath(parentPath(path)) == "data"
}

// bound reads the min or the max of a field.
func (r *reader) bound(n *node, path string) string {
	if n.kind == invalidNode || !plainNumber.MatchString(n.text) {
		r.expected(n, path, wantBound)
		return ""
	}
	return n.text
}

// pattern reads the pattern of a field. Without quotes, YAML takes one such as [0-9] for a list.
func (r *reader) pattern(n *node, path string) string { return r.str(n, path, wantPattern) }

// fileTypes reads the value of accept. An empty list is a fault, because it would mean the default and not "none".
func (r *reader) fileTypes(n *node, path string) []procedure.FileType {
	if n.kind == listNode && len(n.items) == 0 {
		r.expected(n, path, wantSet)
	}

	var types []procedure.FileType
	for _, name := range r.names(n, path) {
		types = append(types, procedure.FileType(name))
	}
	return types
}

// size reads the value of max_size.
func (r *reader) size(n *node, path string) procedure.Size {
	parts := sizeForm.FindStringSubmatch(n.text)
	if parts == nil {
		r.expected(n, path, wantSize)
		return 0
	}

	amount, _ := strconv.Atoi(parts[1]) // it has at most nine digits
	if parts[2] == "KB" {
		return procedure.Size(amount) * procedure.KB
	}
	return procedure.Size(amount) * procedure.MB
}
