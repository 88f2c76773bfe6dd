package journal

import (
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// Input is one named value of a command, before it is parsed. Text holds the value, such as digits for a whole number,
// "true" or "false", a date like "2026-03-01", or an RFC 3339 time.
//
// Personal values and the command's reason must stay out of the journal. They also have a Commitment, a salted hash
// that is recorded in place of the text. Their Text is only checked against the field's type, and may be empty when an
// audit repeats the decision.
type Input struct {
	Name       string
	Text       string
	Commitment Commitment
	// IsUnreadable reports that a person typed an ambiguous Text. The command is then refused.
	IsUnreadable bool
	// FieldError, if not zero, says why Text cannot be used although it may have the right type. The command is then
	// refused.
	FieldError i18n.Text
	// IsRemoval reports that the command removes the field's value. Text and Commitment are then empty.
	IsRemoval bool
}

// Commitment is a salted hash that the journal stores in place of a personal value or a document. The data itself is
// stored elsewhere, so it can be erased without changing the journal.
type Commitment [32]byte

// IsZero reports whether the commitment is unset.
func (c Commitment) IsZero() bool { return c == Commitment{} }

// FieldValue is the value of one of a case's fields, as the journal stores it. Exactly one of Value and Commitment is
// set, unless an entry removes the value; see [FieldValue.IsRemoval].
type FieldValue struct {
	// Name is the name of the field.
	Name string
	// Value is the value of a field that is not personal.
	Value procedure.Value
	// Commitment is the salted hash of a personal field's value. The value itself is stored outside the journal, so
	// that it can be erased (law 8 in package engine).
	Commitment Commitment
	// Source says how a computed field got the value. It is "" for a value that was entered like any other.
	Source Source `json:",omitempty"`
}

// IsRemoval reports whether d has only a name. In an entry, such an element removes the field's value from the case.
func (d *FieldValue) IsRemoval() bool { return d.Value.Type == "" && d.Commitment.IsZero() }

// Input converts the value back to the text form used in commands. For a field with personal data, the result has only
// the field's name and a salted hash, because the journal does not hold the value itself.
func (d *FieldValue) Input() Input {
	in := Input{Name: d.Name, Text: d.Value.Text, Commitment: d.Commitment, IsRemoval: d.IsRemoval()}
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

// Source says how a field with a formula got its value; see [procedure.Formula].
type Source string

// The values of Source.
const (
	Computed Source = "computed" // the formula gave the value
	Replaced Source = "replaced" // an officer set the fee although the formula applied, and gave a reason
	Kept     Source = "kept"     // the case had the fee before it migrated to a version with another formula
)

// IsComputed reports whether a formula gave the value, which is then nobody's input or work.
func (d FieldValue) IsComputed() bool { return d.Source == Computed }

// IsWork reports whether value, an element of e.Data, can count as somebody's work on the case. A computed value cannot.
// Nor can the total that was paid, because a fee must have the same effect whether or not a transition records it.
func (e *Entry) IsWork(value FieldValue) bool {
	return !value.IsComputed() && (value.Name != procedure.FeePaid || !e.Rules.KeepsCashBook())
}

// HasInputValues reports whether e has a value that can count as work; see [Entry.IsWork].
func (e *Entry) HasInputValues() bool { return slices.ContainsFunc(e.Data, e.IsWork) }

// Document is a document that a case has received, such as a birth certificate. It holds only salted hashes; the files
// are stored outside the journal.
type Document struct {
	// Name is the name of a document that the procedure declares, or an [ExtraDocumentName].
	Name string
	// Commitment is the salted hash of the list of the document's files and their names.
	Commitment Commitment
	// Files holds the salted hash of each file. It is empty if the document was received on paper.
	Files Files
}

// Files holds one [Commitment] for the content of each of a document's files, concatenated in order. It is a string
// rather than a slice so that a [Document] can be copied and compared with ==.
type Files string

// With returns f with file appended.
func (f Files) With(file Commitment) Files { return f + Files(file[:]) }

// List returns the salted hash of each file, as a slice.
func (f Files) List() (files []Commitment) {
	for size := len(Commitment{}); len(f) >= size; f = f[size:] {
		files = append(files, Commitment([]byte(f[:size])))
	}
	return files
}

// FindFieldValue returns a pointer to the element of list that holds the named field, or nil if there is none. A
// list that has cells must be sorted by name.
func FindFieldValue(list []FieldValue, field string) *FieldValue {
	if strings.Contains(field, ".") { // a case may have thousands of cells
		i := sort.Search(len(list), func(i int) bool { return list[i].Name >= field })
		list = list[i:min(i+1, len(list))]
	}
	for i := range list {
		if list[i].Name == field {
			return &list[i]
		}
	}
	return nil
}

// FindDocument returns a pointer to the element of list that has the given name, or nil if there is none.
func FindDocument(list []Document, name string) *Document {
	for i := range list {
		if list[i].Name == name {
			return &list[i]
		}
	}
	return nil
}

const extraDocumentPrefix = "item-"

// ExtraDocumentName returns the name of a case's nth extra document, counted from 1, such as "item-1". An extra
// document is one that the procedure does not declare, and that an officer requests from the applicant by describing it
// in free text.
func ExtraDocumentName(n int) string { return extraDocumentPrefix + strconv.Itoa(n) }

// ExtraDocumentTitle returns a neutral title, such as "Other document no. 1", for a document that an officer requested
// in free text. It is for readers who may not see the officer's description. ok is false if name is not a result of
// [ExtraDocumentName].
func ExtraDocumentTitle(name string) (title i18n.Text, ok bool) {
	n := ExtraDocumentNumber(name)
	return i18n.T("Other document no. %d", n), n > 0
}

// ExtraDocumentNumber is the inverse of [ExtraDocumentName]: for example, it returns 2 for "item-2". It returns 0 for a
// name that ExtraDocumentName would not generate.
func ExtraDocumentNumber(name string) int {
	digits, ok := strings.CutPrefix(name, extraDocumentPrefix)
	if !ok {
		return 0
	}

	// Compare with the generated name to reject other spellings of the number, such as "01" or "+1".
	if n, _ := strconv.Atoi(digits); n > 0 && ExtraDocumentName(n) == name {
		return n
	}
	return 0
}
