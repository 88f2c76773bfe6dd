package source

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file parses the keys that restrict what a form accepts for a field or document. [procedure.Compile] checks their
// meaning.

// Descriptions of valid values, which complete the message "expected ..." of an invalid-value error (C04). Each has the
// form "Vietnamese | English".
var (
	wantBound   = i18n.T("a number such as 12 or 0.5, a date such as 1900-01-01, or “today”").String()
	wantSize    = i18n.T("a size such as “5 MB” or “500 KB”").String()
	wantPattern = i18n.T("a regular expression in single quotes").String()
)

var (
	// plainNumber matches a decimal number that all YAML parsers read in the same way, such as 12, -3 or 0.5.
	plainNumber = regexp.MustCompile(`^-?(?:0|[1-9]\d{0,17})(?:\.\d{1,18})?$`)
	// plainDate matches the form of a date such as 1900-01-01. The date need not exist.
	plainDate = regexp.MustCompile(`^\d{4}-\d\d-\d\d$`)
	// sizeForm matches a file size such as "5 MB", and captures the number and the unit.
	sizeForm = regexp.MustCompile(`^([1-9]\d{0,8}) ?(KB|MB)$`)
)

// isBound reports whether a YAML path refers to the minimum or maximum of a field, as "data.area.min" does.
func isBound(path string) bool {
	key := lastKey(path)
	return (key == "min" || key == "max") && strings.HasPrefix(parentPath(path), "data.")
}

// bound parses the minimum or maximum of a field, and returns it as text. If the value is not a plain decimal number, a
// date or "today", bound records an error and returns "".
func (r *reader) bound(n *node, path string) string {
	isWellFormed := plainNumber.MatchString(n.text) || plainDate.MatchString(n.text) || n.text == procedure.Today
	if n.kind == invalidNode || !isWellFormed {
		r.expected(n, path, wantBound)
		return ""
	}
	return n.text
}

// pattern reads a field's regular expression as a string. Its error message recommends quotes, because YAML reads an
// unquoted pattern such as [0-9] as a list.
func (r *reader) pattern(n *node, path string) string { return r.str(n, path, wantPattern) }

// fileTypes parses a document's key "accept", which lists the file types that may be uploaded. It records an error for
// an empty list, which would look like "no types" but would select the default types.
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

// size parses a document's maximum file size, such as "5 MB" or "500 KB". If the value is invalid, size records an
// error and returns 0.
func (r *reader) size(n *node, path string) procedure.Size {
	parts := sizeForm.FindStringSubmatch(n.text)
	if parts == nil {
		r.expected(n, path, wantSize)
		return 0
	}

	amount, _ := strconv.Atoi(parts[1]) // cannot fail, because sizeForm allows at most nine digits
	if parts[2] == "KB" {
		return procedure.Size(amount) * procedure.KB
	}
	return procedure.Size(amount) * procedure.MB
}
