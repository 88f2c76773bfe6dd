package journal

import (
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Input is one value of a command, as text: digits for a whole number, "true" or "false",
// "2026-03-01", or an RFC 3339 time. A personal value and the reason also carry the commitment that
// goes into the journal. Their text is only checked against the type, and may be empty when an
// auditor repeats the decision.
type Input struct {
	Name       string
	Text       string
	Commitment Commitment
	// IsUnreadable means that a person typed an ambiguous Text. The command is refused.
	IsUnreadable bool
	// FieldError, unless it is zero, says why Text cannot be used although it may have the right type. The command is refused.
	FieldError i18n.Text
}

// Commitment is a salted digest that represents a personal value or a document's bytes
// in the journal.
type Commitment [32]byte

// IsZero reports whether the commitment is unset.
func (c Commitment) IsZero() bool { return c == Commitment{} }

// FieldValue is a field with its value or, for a personal field, the commitment to its value.
// Exactly one of the two is set.
type FieldValue struct {
	// Name is the name of the field.
	Name string
	// Value is the value of a field that is not personal.
	Value procedure.Value
	// Commitment stands for the value of a personal field, which is stored outside the journal (law 8).
	Commitment Commitment
}

// Input returns the datum as a command would carry it.
func (d *FieldValue) Input() Input {
	in := Input{Name: d.Name, Text: d.Value.Text, Commitment: d.Commitment}
	switch d.Value.Type {
	case procedure.Integer, procedure.Money:
		in.Text = strconv.FormatInt(d.Value.Int, 10)
	case procedure.Boolean:
		in.Text = strconv.FormatBool(d.Value.Int == 1)
	case procedure.Instant:
		in.Text = d.Value.Time.Format(time.RFC3339Nano)
	}
	return in
}

// Document is a document that a case has received.
type Document struct {
	// Name is the name of a declared document, or an [ExtraDocumentName].
	Name string
	// Commitment commits to the private list of the document's files and their names.
	Commitment Commitment
	// Files is empty if the document was received on paper.
	Files Files
}

// Files holds the commitments to the bytes of a document's files, in order. It is a string so that
// a Document can be copied and compared.
type Files string

// With returns the files with one more at the end.
func (f Files) With(file Commitment) Files { return f + Files(file[:]) }

// List returns the commitment to each file.
func (f Files) List() (files []Commitment) {
	for size := len(Commitment{}); len(f) >= size; f = f[size:] {
		files = append(files, Commitment([]byte(f[:size])))
	}
	return files
}

// FindFieldValue returns the value of a field in the list, or nil.
func FindFieldValue(list []FieldValue, field string) *FieldValue {
	for i := range list {
		if list[i].Name == field {
			return &list[i]
		}
	}
	return nil
}

// FindDocument returns the document with the name in the list, or nil.
func FindDocument(list []Document, name string) *Document {
	for i := range list {
		if list[i].Name == name {
			return &list[i]
		}
	}
	return nil
}

const extraDocumentPrefix = "item-"

// ExtraDocumentName returns the name of the nth extra document of a case, from 1.
func ExtraDocumentName(n int) string { return extraDocumentPrefix + strconv.Itoa(n) }

// ExtraDocumentTitle returns the title of an extra document for callers who may not read its text. ok is false if name
// is not that of an extra document.
func ExtraDocumentTitle(name string) (title i18n.Text, ok bool) {
	n := ExtraDocumentNumber(name)
	return i18n.T("Other document no. %d", n), n > 0
}

// ExtraDocumentNumber is the inverse of ExtraDocumentName. It returns 0 for any other name.
func ExtraDocumentNumber(name string) int {
	digits, ok := strings.CutPrefix(name, extraDocumentPrefix)
	if !ok {
		return 0
	}

	// The comparison rejects every other spelling of a number, such as "01" or "+1".
	if n, _ := strconv.Atoi(digits); n > 0 && ExtraDocumentName(n) == name {
		return n
	}
	return 0
}
