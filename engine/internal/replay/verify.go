package replay

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"

	"github.com/gowebpki/jcs"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/internal/merkle"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/seal"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Verified is the result of checking a proof and, if it holds, what it proves.
type Verified struct {
	view.ProofCheck
	Proof   view.CaseProof
	Journal []casefile.Entry
	// Register has only the calendars and units of the proof.
	Register *register.State
}

var errNoProof = i18n.NewError("it is not a motcua proof")

// incompatibleFormat is that of the proofs of [store.LastIncompatibleRelease] and of the releases before it. This
// program could misread their entries, so it must neither accept nor reject them.
const incompatibleFormat = "motcua-proof-1"

// Verify checks the JSON of a [view.CaseProof], by the steps in docs/reference/proofs.md. If seals is
// not nil, the proof's seal must be among them, and contradict none. A proof that fails is no error: the error means that
// the file is not a proof in this format, or that seals cannot be read.
func Verify(file []byte, seals seal.Archive) (Verified, error) {
	file = bytes.TrimPrefix(file, []byte("\ufeff")) // as Notepad saves it
	if err := checkFormat(file); err != nil {
		return Verified{}, err
	}
	v := verifier{file: file}
	err := inOrder(v.parse, v.checkEntries, v.checkTexts, v.checkRecords, v.checkValues)
	if err != nil {
		return Verified{ProofCheck: view.ProofCheck{Message: i18n.ErrorText(err)}}, nil
	}
	if seals != nil {
		kept, unreadable := seals.Seals(v.seal.District)
		if unreadable != nil {
			return Verified{}, unreadable
		}
		err = v.checkWitness(kept)
	}
	if err != nil {
		return Verified{ProofCheck: view.ProofCheck{Message: i18n.ErrorText(err)}}, nil
	}
	v.doc.OK = true
	return Verified{v.doc, v.proof, v.entries, v.register}, nil
}

func checkFormat(file []byte) error {
	var head struct{ Format string }
	if err := json.Unmarshal(file, &head); err != nil {
		return errNoProof
	}
	switch head.Format {
	case view.ProofFormat:
		return nil
	case incompatibleFormat:
		return i18n.NewError("the proof was written by an incompatible release of motcua, and was not checked; verify it with motcua %s", store.LastIncompatibleRelease)
	}
	return errNoProof
}

// checkWitness checks that the proof's seal is among those that a witness has kept, and contradicts none.
func (v *verifier) checkWitness(kept []seal.Kept) error {
	i := slices.IndexFunc(kept, func(k seal.Kept) bool { return k.Checkpoint == v.seal.Checkpoint && k.Key == v.seal.Key })
	if i < 0 {
		return i18n.NewError("the witness does not have this seal")
	}
	if kept[i].Contradicts || kept[i].Key != kept[0].Key {
		return i18n.NewError("this seal contradicts one that the witness had received before")
	}
	v.doc.Received = &kept[i].Received
	v.doc.AfterRestore = slices.ContainsFunc(kept[:i], func(k seal.Kept) bool {
		return k.Epoch != v.seal.Epoch && k.Log.N >= v.proof.Entries[0].Position
	})
	return nil
}

// verifier holds the state of checking one proof. Its methods return why the proof fails.
type verifier struct {
	file     []byte
	proof    view.CaseProof
	seal     seal.Seal
	entries  []casefile.Entry
	register *register.State
	doc      view.ProofCheck
}

// parse accepts only a file that says exactly what was read from it, so that no other program can
// find an unchecked field in it, or a second value of one.
func (v *verifier) parse() error {
	err := json.Unmarshal(v.file, &v.proof)
	again, _ := json.Marshal(&v.proof) // strings, bytes and integers cannot fail
	want, _ := jcs.Transform(again)
	if got, notJSON := jcs.Transform(v.file); err != nil || notJSON != nil || !bytes.Equal(got, want) {
		return i18n.NewError("the file has a field that is unknown, missing or malformed")
	}
	if v.seal, err = seal.Parse(v.proof.Seal); err != nil {
		return i18n.NewError("the seal: %v", err)
	}
	v.doc = view.ProofCheck{District: v.seal.District, Number: v.proof.Number, Size: v.seal.Log.N, Root: v.seal.Log.Hash.String(), Key: v.seal.Key}
	return nil
}

// checkEntries checks that the entries are the beginning of one journal of the seal's district, that
// the seal covers each, and that the definitions are those of the case.
func (v *verifier) checkEntries() error {
	chain := journal.Chain{Header: entryHeader}
	var c casefile.Case
	var rulesHashes []string // that the entries migrate to
	for i, leaf := range v.proof.Entries {
		seq, hash := int64(i)+1, journal.Hash(leaf.Bytes)
		fail := func(why any) error { return i18n.NewError("entry %d: %v", seq, why) }
		if !seal.Hashes(leaf.Proof).Includes(v.seal.Log, leaf.Position, merkle.EntryLeaf(hash, v.proof.Number)) {
			return fail(i18n.T("the seal does not cover it under this case number"))
		}
		if broken, ok := errors.AsType[*journal.ChainError](chain.Add(journal.Link{Seq: seq, Bytes: leaf.Bytes, Hash: hash})); ok {
			return fail(broken.Reason)
		}
		_, e, _ := casefile.DecodeEntry(leaf.Bytes) // the chain has read it
		if o := e.Opening; seq == 1 {
			switch {
			case o == nil || o.District != v.seal.District:
				return fail(i18n.T("it does not open a case of the seal's district"))
			case o.RulesHash != procedure.RulesHashOf([]byte(v.proof.Definition)):
				return i18n.NewError("the definition is not that of the case's procedure")
			}
			c.ID, c.District = o.Case, o.District
			v.doc.Procedure, v.doc.Version = o.Procedure, o.Version
		}
		if err := casefile.Apply(&c, &e); err != nil {
			return fail(journal.Unreadable(err))
		}
		if e.Migration != nil {
			rulesHashes = append(rulesHashes, c.RulesHash)
			v.doc.Version = c.Version
		}
		shown := view.VerifiedEntry{Seq: seq, At: e.At, Kind: e.Kind, Event: e.Event, Actor: e.Actor, Channel: e.Channel, Service: e.Service, State: c.State, Unit: c.Holder.Unit}
		if c.Visit.Active && !c.Visit.Due.IsZero() {
			shown.Due = new(c.Visit.Due)
		}
		v.entries = append(v.entries, e)
		v.doc.Entries = append(v.doc.Entries, shown)
	}
	if len(v.entries) == 0 {
		return i18n.NewError("it has no entries")
	}
	if !slices.EqualFunc(rulesHashes, v.proof.Migrations, func(rulesHash, definition string) bool { return rulesHash == procedure.RulesHashOf([]byte(definition)) }) {
		return i18n.NewError("the definitions are not those of the versions that the case migrated to")
	}
	return nil
}

// checkTexts checks that the texts, if the proof has any, are those that the entries name.
func (v *verifier) checkTexts() error {
	var named []string
	for i := range v.entries {
		if e := &v.entries[i]; e.Pins() != "" {
			named = append(named, e.TextsHash())
		}
	}
	if len(v.proof.Texts) > 0 && !slices.EqualFunc(named, v.proof.Texts, func(textsHash, texts string) bool { return textsHash == procedure.TextsHashOf([]byte(texts)) }) {
		return i18n.NewError("the texts are not those of the case's procedure")
	}
	return nil
}

// checkRecords checks that the seal covers each calendar and unit, and that each entry's calendar is among them.
func (v *verifier) checkRecords() (err error) {
	var records []register.Record
	for i, leaf := range slices.Concat(v.proof.Calendars, v.proof.Units) {
		kind := register.CalendarKind
		if i >= len(v.proof.Calendars) {
			kind = string(organisation.UnitFact)
		}
		r, err := register.Decode(leaf.Bytes)
		if err != nil || r.Kind != kind || !seal.Hashes(leaf.Proof).Includes(v.seal.Register, leaf.Position, merkle.RecordLeaf(r.Hash)) {
			return i18n.NewError("register, record %d: the seal does not cover this calendar or unit", leaf.Position)
		}
		records = append(records, r)
	}
	if v.register, err = register.Excerpt(v.seal.District, records); err != nil {
		return i18n.NewError("register: %v", journal.Unreadable(err))
	}
	for i := range v.entries {
		if e := &v.entries[i]; v.register.Calendar(e.Calendar) == nil {
			return i18n.NewError("entry %d: its calendar %s is missing", e.Seq, e.Calendar)
		}
	}
	v.doc.Zone = v.register.Zone()
	return nil
}

// checkValues checks each value against the commitment of its name in its entry.
func (v *verifier) checkValues() error {
	for _, value := range v.proof.Values {
		if value.Seq < 1 || value.Seq > int64(len(v.entries)) || len(value.Salt) != len(record.Salt(nil)) ||
			record.Commitments(&v.entries[value.Seq-1])[value.Name] != record.Commitment(value.Salt, []byte(value.Value)) {
			return i18n.NewError("entry %d: the value %q is not the one that was recorded", value.Seq, value.Name)
		}
		shown := &v.doc.Entries[value.Seq-1]
		if shown.Values == nil {
			shown.Values = map[string]string{}
		}
		shown.Values[value.Name] = value.Value
	}
	return nil
}

// entryHeader returns the seq and the previous hash that an encoded entry contains.
func entryHeader(b []byte) (int64, [32]byte, error) {
	prev, e, err := casefile.DecodeEntry(b)
	return e.Seq, prev, err
}
