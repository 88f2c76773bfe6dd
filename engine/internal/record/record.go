// Package record converts between the entries and cases of package casefile and the rows of package
// store. The engine uses it to write rows, and an audit to check them. It also makes the ids of cases
// and commands, and derives the private values by which cases are found.
//
// It decides nothing and writes to no store.
//
//	rec, err := record.EncodeEntry(prev, &entry) // bytes, hash and indexed columns
//	row, err := record.EncodeCase(c, rec.Hash)   // the cached fold
package record

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Codec is the first byte of Row.Doc and gives its format. The hash of the last entry and the
// encoded case follow it.
const Codec = byte(casefile.CaseCodecVersion)

// IsOutdated reports whether Row.Doc has an older format. Such a case must be folded again from its
// journal.
func IsOutdated(row *store.Row) bool { return len(row.Doc) > 0 && row.Doc[0] < Codec }

// EncodeCase returns the row of a case whose last entry has the hash head. It does not set Wake,
// which is not part of the fold.
func EncodeCase(c *casefile.Case, head [32]byte) (store.Row, error) {
	r := store.Row{
		District: c.District, Seq: c.Seq, At: c.At, Outcome: string(c.Outcome),
		Unit: c.Holder.Unit, Officer: c.Holder.Officer,
		Doc: casefile.EncodeCase(append(append(make([]byte, 0, 1024), Codec), head[:]...), c),
	}
	var err error
	if r.Case, err = uuid.Parse(c.ID); err != nil {
		return r, err
	}
	if c.Follows != "" {
		r.Follows, err = uuid.Parse(c.Follows)
	}
	return r, err
}

// Key returns the store's key of a case that an entry names.
func Key(district, id string) (k store.Key, err error) {
	k.District = district
	k.Case, err = uuid.Parse(id)
	return k, err
}

// Summary returns the part of a case's summary that follows from its last entry. The caller adds
// the fields that depend on the calendar, the findings and the current time.
func Summary(m *procedure.Machine, c *casefile.Case) (store.Summary, error) {
	s := store.Summary{
		Seq: c.Seq, Procedure: c.Procedure, State: c.State, Outcome: string(c.Outcome),
		Unit: c.Holder.Unit, Officer: c.Holder.Officer, Opened: c.Opened, Changed: c.At, Due: casefile.StatusOf(m, c).Due,
	}
	if !c.Ended() {
		s.Late = lateAfter(m, c)
	}
	if m.Confidential {
		s.Found = store.ConfidentialMark
	} else if c.Parent.Case != "" {
		s.Found = store.ChildMark
	}
	var err error
	s.Case, err = uuid.Parse(c.ID)
	return s, err
}

// lateAfter returns the instant after which an office is late in an open case, in this
// visit or on an active clock. It returns zero if there is none.
func lateAfter(m *procedure.Machine, c *casefile.Case) (first time.Time) {
	consider := func(t *casefile.Timer) {
		at := t.Due
		if t.Expired && (at.IsZero() || !at.Before(c.At)) { // extended since, or paused
			at = c.At.Add(-calendar.Tick)
		}
		if !at.IsZero() && (first.IsZero() || at.Before(first)) {
			first = at
		}
	}
	if m.State(c.State).Works() {
		consider(&c.Visit)
	}
	for i := range c.Clocks {
		if c.Clocks[i].Active {
			consider(&c.Clocks[i])
		}
	}
	return first
}

// DecodeCase returns the case in a row of the current format, and the hash of its last entry. The
// error is a *store.CorruptError.
func DecodeCase(row *store.Row) (c *casefile.Case, head [32]byte, err error) {
	err = fmt.Errorf("the row's document is too short, or its format is not version %d", Codec)
	if doc := row.Doc; len(doc) > 1+len(head) && doc[0] == Codec {
		head = [32]byte(doc[1:])
		c, err = casefile.DecodeCase(doc[1+len(head):])
	}
	if err != nil {
		err = &store.CorruptError{District: row.District, Case: row.Case, Why: journal.Unreadable(err)}
	}
	return c, head, err
}

// EncodeEntry returns the record of an entry that follows the entry with the hash prev.
func EncodeEntry(prev [32]byte, e *casefile.Entry) (store.Record, error) {
	command, err := CommandID(e)
	if err != nil {
		return store.Record{}, err
	}
	b := casefile.EncodeEntry(make([]byte, 0, 512), prev, e)
	return store.Record{Seq: e.Seq, Command: command, Bytes: b, Hash: journal.Hash(b)}, nil
}

// CommandID returns the id of the command that made an entry, or uuid.Nil.
func CommandID(e *casefile.Entry) (id uuid.UUID, err error) {
	if e.Command == "" {
		return uuid.Nil, nil
	}
	if id, err = uuid.Parse(e.Command); err != nil {
		return uuid.Nil, fmt.Errorf("command id %q: %w", e.Command, err)
	}
	return id, nil
}

// DecodeEntry returns the entry in a record. The error is a *store.CorruptError.
func DecodeEntry(rec store.Record) (casefile.Entry, error) {
	_, e, err := casefile.DecodeEntry(rec.Bytes)
	if err != nil {
		return e, &store.CorruptError{Case: rec.Case, Seq: rec.Seq, Why: journal.Unreadable(err)}
	}
	return e, nil
}

// ApplicantName is the name of the private value that holds the applicant. No field can have this
// name.
const ApplicantName = "@applicant"

// ErasureName is the name of the private value that holds the reason for an erasure. It differs
// from the name of other reasons, so that erasing those keeps it.
const ErasureName = "@erasure"

// ExtraDocumentWords returns the name of the private value that holds the words of an extra document. The extra document's own
// name is that of the document which supplies it.
func ExtraDocumentWords(extra string) string { return "@" + extra }

// Commitments returns the commitments of an entry, keyed by the names of their private values.
func Commitments(e *casefile.Entry) map[string]casefile.Commitment {
	var all map[string]casefile.Commitment // most entries have none
	commit := func(name string, to casefile.Commitment) {
		if to.IsZero() {
			return
		}
		if all == nil {
			all = map[string]casefile.Commitment{}
		}
		all[name] = to
	}
	for i := range e.Data {
		commit(e.Data[i].Name, e.Data[i].Commitment)
	}
	for i := range e.Documents {
		if e.Kind != casefile.Erased { // an erasure only lists documents of other entries
			commit(e.Documents[i].Name, e.Documents[i].Commitment)
		}
	}
	for _, extra := range e.ExtraDocuments {
		commit(ExtraDocumentWords(extra.Name), extra.Commitment)
	}
	if e.Kind == casefile.Erased {
		commit(ErasureName, e.Reason)
	} else {
		commit(procedure.NeedReason, e.Reason)
	}
	if e.Opening != nil {
		commit(ApplicantName, e.Opening.Applicant)
	}
	return all
}

// Commitment returns the commitment to a personal value or to the digest of a document. The value's
// name is not part of it, so the commitment stays the same when the value passes to another case
// under another name.
func Commitment(salt, value []byte) casefile.Commitment {
	return journal.Commit(Salt(salt), "", value)
}

// Salt converts a stored salt to an array.
func Salt(b []byte) (salt [32]byte) {
	copy(salt[:], b)
	return salt
}

// maxSearchBytes is the length to which a search value is truncated.
const maxSearchBytes = 80

// SearchWords splits text into words of lower-case letters and digits without diacritics. An
// identity or telephone number becomes one word, however it is written.
func SearchWords(text string) []string {
	var words []string
	inNumber := false                                                                        // the previous word is a number that no comma has ended
	for typed := range strings.FieldsSeq(strings.ReplaceAll(i18n.Plain(text), "+84", "0")) { // Viet Nam's country code
		word := i18n.Fold(typed)
		if word == "" {
			continue
		}
		digits := strings.Trim(word, "0123456789") == ""
		if digits && inNumber {
			words[len(words)-1] += word
		} else {
			words = append(words, word)
		}
		inNumber = digits && !strings.ContainsAny(typed, ",;")
	}
	return words
}

// fileSearchValues returns the search values that find the case which has the files of a
// document, at most MaxFiles.
func fileSearchValues(attachment casefile.Document) (found []store.PrivateValue) {
	files := attachment.Files.List()
	for i, file := range files[:min(len(files), MaxFiles)] {
		found = append(found, store.PrivateValue{Name: store.SearchPrefix + fileMarks[i:i+1] + attachment.Name, Value: []byte(FileSearchText(file))})
	}
	return found
}

// FileSearchText returns the text that finds the case which has a file. It begins with NUL, so
// no typed text matches it.
func FileSearchText(file casefile.Commitment) string { return "\x00" + string(file[:]) }

// ScanSearchValues returns the search value that finds a case by the content of a document's first
// file, whatever its salt, or nothing for a document without files. No typed text matches it.
func ScanSearchValues(attachment string, files []File) []store.PrivateValue {
	if len(files) == 0 {
		return nil
	}
	return []store.PrivateValue{{Name: store.SearchPrefix + "=" + attachment, Value: append([]byte{1}, files[0].Digest...)}}
}

// fileMarks tell the search values of a document's files apart.
const fileMarks = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwx"

// MaxFiles is the most files that one document may have.
const MaxFiles = len(fileMarks)

// File is one file of a document. The list of them is the document's private value.
type File struct {
	Salt   []byte `json:"salt"`
	Digest []byte `json:"sha256"`
	Name   string `json:"name,omitempty"`
}

// Commitment returns the commitment to the file's bytes, under which they are stored.
func (f *File) Commitment() casefile.Commitment { return Commitment(f.Salt, f.Digest) }

// EncodeFiles returns the private value of a document, and what the journal holds of its files.
func EncodeFiles(files []File) (value []byte, public casefile.Files) {
	for i := range files {
		public = public.With(files[i].Commitment())
	}
	value, _ = json.Marshal(files) // bytes and strings cannot fail
	return value, public
}

// DecodeFiles returns the files in the private value of a document, and what the journal must hold of
// them. ok is false for any other value, such as the empty one that an erasure leaves.
func DecodeFiles(value []byte) (files []File, public casefile.Files, ok bool) {
	if json.Unmarshal(value, &files) != nil {
		return nil, "", false
	}
	_, public = EncodeFiles(files)
	return files, public, true
}

// Find returns the private value with a commitment, or nil if it was erased.
func Find(private []store.PrivateValue, to casefile.Commitment) []byte {
	for _, p := range private {
		if len(p.Value) > 0 && Commitment(p.Salt, p.Value) == to {
			return p.Value
		}
	}
	return nil
}

// SearchValues returns the search values for a personal value: its words in order, and in reverse,
// because Vietnamese people go by the last word of their name.
func SearchValues(name, value string) []store.PrivateValue {
	words := SearchWords(value)
	if len(words) == 0 {
		return nil
	}
	one := func(mark string) store.PrivateValue {
		text := strings.Join(words, " ")
		return store.PrivateValue{Name: store.SearchPrefix + mark + name, Value: []byte(text[:min(len(text), maxSearchBytes)])}
	}
	found := []store.PrivateValue{one(">")}
	if len(words) > 1 {
		slices.Reverse(words)
		found = append(found, one("<"))
	}
	return found
}

// SearchValuesOf returns the search values that are stored with an entry. m is the version under which the entry was
// decided, and values are its private values. The values that a case gets from a relative have none.
func SearchValuesOf(m *procedure.Machine, e *casefile.Entry, values []store.PrivateValue) (found []store.PrivateValue) {
	if e.Actor == casefile.Engine || e.Actor == casefile.Parent || e.Opening != nil && e.Opening.Parent.Case != "" {
		return nil
	}
	for _, p := range values {
		document := slices.IndexFunc(e.Documents, func(d casefile.Document) bool { return d.Name == p.Name })
		switch f := m.Field(p.Name); {
		case len(p.Value) == 0:
		case p.Name == ApplicantName:
			found = append(found, SearchValues(p.Name, string(p.Value))...)
		case document >= 0:
			found = append(found, fileSearchValues(e.Documents[document])...)
			if e.Opening != nil { // for the search for duplicates
				files, _, _ := DecodeFiles(p.Value)
				found = append(found, ScanSearchValues(p.Name, files)...)
			}
		case f != nil && (f.Type == procedure.String || f.Type == procedure.PersonalNumber):
			found = append(found, SearchValues(p.Name, string(p.Value))...)
		}
	}
	for i := range found {
		found[i].Seq = e.Seq
	}
	return found
}

// Handle returns the value that identifies an applicant's cases under one procedure. It is an HMAC
// under the district's secret, so it reveals nothing by itself. Case, spacing, look-alikes and
// Unicode composition do not affect it. It is stored as a private value of the opening, and must be
// erased with the applicant.
func Handle(secret []byte, procedure, applicant string) []byte {
	w := journal.NewWriter(nil)
	w.Text(1, procedure)
	w.Text(2, strings.Join(strings.Fields(norm.NFC.String(strings.ToLower(i18n.Plain(applicant)))), " "))
	h := hmac.New(sha256.New, secret)
	h.Write(w.Bytes())
	return h.Sum(nil)
}

// FilesOf returns the commitments to all the files of some documents.
func FilesOf(attachments []casefile.Document) (files []casefile.Commitment) {
	for _, d := range attachments {
		files = append(files, d.Files.List()...)
	}
	return files
}
