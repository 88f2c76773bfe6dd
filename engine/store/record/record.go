// Package record turns entries and cases into the rows that stores keep, and
// back: the one place that knows both. Whoever writes rows (the engine) and
// whoever checks them (an audit) asks it.
//
// It decides nothing, and writes to no store.
//
//	rec, err := record.EncodeEntry(prev, &entry)  // bytes, hash and the columns beside them
//	row, err := record.EncodeCase(c, rec.Hash)  // the case as a cache of the fold
package record

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Codec is the edition of a row's document, its first byte: behind it stand the
// hash of the last entry and the case as casefile encodes it.
const Codec = byte(casefile.CaseCodecVersion)

// IsOutdated reports whether a row's document is of an edition before this one. Such
// a case is folded again from its journal, whatever the document says.
func IsOutdated(row *store.Row) bool { return len(row.Doc) > 0 && row.Doc[0] < Codec }

// EncodeCase writes a case, whose last entry has the hash head, as a store keeps it; its
// wake-up apart, which no fold knows.
func EncodeCase(c *casefile.Case, head [32]byte) (store.Row, error) {
	r := store.Row{
		District: c.District, Seq: c.Seq, At: c.At, Outcome: string(c.Outcome),
		Unit: c.Holder.Unit, Officer: c.Holder.Officer,
		Doc: casefile.EncodeCase(append(append(make([]byte, 0, 1024), Codec), head[:]...), c),
	}
	var err error
	if r.Case, err = uuid.Parse(c.ID); err == nil && c.Follows != "" {
		r.Follows, err = uuid.Parse(c.Follows)
	}
	return r, err
}

// Summary writes what the last entry of a case, c.At, settles of its summary: all but what
// its calendar, its findings and the time of asking add.
func Summary(m *procedure.Machine, c *casefile.Case) (store.Summary, error) {
	s := store.Summary{
		Seq: c.Seq, Procedure: c.Procedure, State: c.State, Outcome: string(c.Outcome),
		Unit: c.Holder.Unit, Officer: c.Holder.Officer, Opened: c.Opened, Changed: c.At, Due: casefile.StatusOf(m, c).Due,
	}
	var err error
	s.Case, err = uuid.Parse(c.ID)
	return s, err
}

// DecodeCase reads the case of a row of this edition, and the hash of its last entry.
// The error is a *store.CorruptError.
func DecodeCase(row *store.Row) (c *casefile.Case, head [32]byte, err error) {
	err = fmt.Errorf("the document of the row is too short, or of another edition than %d", Codec)
	if doc := row.Doc; len(doc) > 1+len(head) && doc[0] == Codec {
		head = [32]byte(doc[1:])
		c, err = casefile.DecodeCase(doc[1+len(head):])
	}
	if err != nil {
		err = &store.CorruptError{District: row.District, Case: row.Case, Why: journal.Unreadable(err)}
	}
	return c, head, err
}

// EncodeEntry writes an entry as a store keeps it, after one of the given hash.
func EncodeEntry(prev [32]byte, e *casefile.Entry) (store.Record, error) {
	r := store.Record{Seq: e.Seq}
	if e.Command != "" {
		var err error
		if r.Command, err = uuid.Parse(e.Command); err != nil {
			return r, fmt.Errorf("command id %q: %w", e.Command, err)
		}
	}
	r.Bytes = casefile.EncodeEntry(make([]byte, 0, 512), prev, e)
	r.Hash = journal.Hash(r.Bytes)
	return r, nil
}

// DecodeEntry reads the entry of a record. The error is a *store.CorruptError.
func DecodeEntry(rec store.Record) (casefile.Entry, error) {
	_, e, err := casefile.DecodeEntry(rec.Bytes)
	if err != nil {
		return e, &store.CorruptError{Case: rec.Case, Seq: rec.Seq, Why: journal.Unreadable(err)}
	}
	return e, nil
}

// ApplicantName is the name of the applicant among what lies beside an entry;
// no field can have it.
const ApplicantName = "@applicant"

// ErasureName is the name of the reason of an erasure among what lies beside an entry.
// It is another than that of the reasons that can be erased, so that this one stays.
const ErasureName = "@erasure"

// Commitments returns what an entry commits to, by the names of what lies beside
// it.
func Commitments(e *casefile.Entry) map[string]casefile.Commitment {
	all := map[string]casefile.Commitment{}
	commit := func(name string, to casefile.Commitment) {
		if !to.IsZero() {
			all[name] = to
		}
	}
	for i := range e.Data {
		commit(e.Data[i].Name, e.Data[i].Commitment)
	}
	for i := range e.Documents {
		if e.Kind != casefile.Erased { // which names what others commit to
			commit(e.Documents[i].Name, e.Documents[i].Commitment)
		}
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

// Commitment is what the journal bears for a personal value, or for the digest
// of a document. The salt is the value's alone, so its name is not part of it:
// handed on to another case under another name, the commitment stays.
func Commitment(salt, value []byte) casefile.Commitment {
	return journal.Commit(Salt(salt), "", value)
}

// Salt reads a salt as it is kept.
func Salt(b []byte) (salt [32]byte) {
	copy(salt[:], b)
	return salt
}

// mostFound is how many bytes of a value cases are found by.
const mostFound = 80

// SearchWords gives a text as cases are looked for: small letters and digits without
// diacritics, one blank between words. An identity or telephone number is one word,
// however it is written.
func SearchWords(text string) []string {
	var words []string
	inNumber := false                                                            // the word before is one, and no comma has ended it
	for typed := range strings.FieldsSeq(strings.ReplaceAll(text, "+84", "0")) { // a call from abroad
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

// PaperSearchValue is by what the case is found that names a paper, under the name of a document
// there. No text that people type begins as it does.
func PaperSearchValue(name string, to casefile.Commitment) store.PrivateValue {
	return store.PrivateValue{Name: store.SearchPrefix + "#" + name, Value: append([]byte{0}, to[:]...)}
}

// SearchValues is by what a case is found by one of its personal values: its words, and the
// same from the last to the first, since people are called by their last name. Both lie
// beside the value and go with it.
func SearchValues(name, value string) []store.PrivateValue {
	words := SearchWords(value)
	if len(words) == 0 {
		return nil
	}
	one := func(mark string) store.PrivateValue {
		text := strings.Join(words, " ")
		return store.PrivateValue{Name: store.SearchPrefix + mark + name, Value: []byte(text[:min(len(text), mostFound)])}
	}
	found := []store.PrivateValue{one(">")}
	if len(words) > 1 {
		slices.Reverse(words)
		found = append(found, one("<"))
	}
	return found
}

// Handle is by what the cases of one applicant are found again, under one
// procedure: an HMAC under the district's secret, so that it tells nothing to
// whoever has it alone. Capitals, blanks and the composition of letters make no
// difference. It lies beside the opening, is part of no journal, and is to be
// erased with the applicant.
func Handle(secret []byte, procedure, applicant string) []byte {
	w := journal.NewWriter(nil)
	w.Text(1, procedure)
	w.Text(2, strings.Join(strings.Fields(norm.NFC.String(strings.ToLower(norm.NFC.String(applicant)))), " "))
	h := hmac.New(sha256.New, secret)
	h.Write(w.Bytes())
	return h.Sum(nil)
}
