package replay

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"

	"github.com/gowebpki/jcs"

	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/audit/checkpoint"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/canonical"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/merkle"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Verified is the result of checking a proof and, if it holds, what it proves.
type Verified struct {
	auditview.ProofCheck
	// Proof is the file that was checked.
	Proof auditview.CaseProof
	// Journal has the decoded entries of the proof.
	Journal []journal.Entry
	// ConfigLog has only the calendars and units of the proof.
	ConfigLog *configlog.State
}

var errMalformedProof = i18n.NewError("the file has a field that is unknown, missing or malformed")

var errNoProof = i18n.NewError("the file is not a motcua proof")

// incompatibleFormat is that of the proofs of [store.LastIncompatibleRelease] and of the releases before it. This
// program could misread their entries, so it must neither accept nor reject them.
const incompatibleFormat = "motcua-proof-1"

// Verify checks the JSON of an [auditview.CaseProof], by the steps in docs/reference/proofs.md. If seals is not nil, the
// proof's seal must be among them, and not contradict an earlier one. A proof that fails is no error: the error means
// that the file is not a proof in this format, or that seals cannot be read.
func Verify(file []byte, checkpoints checkpoint.Archive) (Verified, error) {
	file = bytes.TrimPrefix(file, []byte("\ufeff")) // as Notepad saves it
	if err := checkFormat(file); err != nil {
		return Verified{}, err
	}

	v := verifier{file: file}
	if err := inOrder(v.parse, v.checkEntries, v.checkTexts, v.checkRecords, v.checkValues); err != nil {
		return rejectedProof(err), nil
	}

	if checkpoints != nil {
		kept, err := checkpoints.Checkpoints(v.checkpoint.District)
		if err != nil {
			return Verified{}, err
		}
		if err := v.checkWitness(kept); err != nil {
			return rejectedProof(err), nil
		}
	}

	v.doc.OK = true
	return Verified{ProofCheck: v.doc, Proof: v.proof, Journal: v.entries, ConfigLog: v.configLog}, nil
}

// rejectedProof returns the result for a proof that fails. It has the reason, and nothing that the proof claims.
func rejectedProof(why error) Verified {
	return Verified{ProofCheck: auditview.ProofCheck{Message: i18n.ErrorText(why)}}
}

// checkFormat returns an error unless file says that it is a proof in the format of this release.
func checkFormat(file []byte) error {
	var head struct{ Format string }
	if err := json.Unmarshal(file, &head); err != nil {
		return errNoProof
	}

	switch head.Format {
	case auditview.ProofFormat:
		return nil
	case incompatibleFormat:
		return i18n.NewError("the proof was written by an incompatible release of motcua, and was not checked; verify it with motcua %s", store.LastIncompatibleRelease)
	}
	return errNoProof
}

// checkWitness checks that the proof's seal is among those that a witness has kept, and contradicts no earlier one.
func (v *verifier) checkWitness(kept []checkpoint.Kept) error {
	i := slices.IndexFunc(kept, func(k checkpoint.Kept) bool { return k.Body == v.checkpoint.Body && k.Key == v.checkpoint.Key })
	if i < 0 {
		return i18n.NewError("the proof's checkpoint is not among those that the witness has saved")
	}

	// The district's key is that of the first seal that the witness received.
	if kept[i].Contradicts || kept[i].Key != kept[0].Key {
		return i18n.NewError("the proof's checkpoint contradicts an earlier checkpoint that the witness has saved")
	}
	v.doc.Received = &kept[i].Received

	// If a seal of another epoch had reached the case's first position, a restore may have replaced what it covered.
	v.doc.AfterRestore = slices.ContainsFunc(kept[:i], func(earlier checkpoint.Kept) bool {
		return earlier.Epoch != v.checkpoint.Epoch && earlier.Log.N >= v.proof.Entries[0].Position
	})
	return nil
}

// verifier holds the state of checking one proof. Its methods return why the proof fails.
type verifier struct {
	file       []byte
	proof      auditview.CaseProof
	checkpoint checkpoint.Signed
	entries    []journal.Entry
	configLog  *configlog.State
	doc        auditview.ProofCheck
}

// parse accepts only a file that says exactly what was read from it, so that no other program can
// find an unchecked field in it, or a second value of one.
func (v *verifier) parse() error {
	if err := json.Unmarshal(v.file, &v.proof); err != nil {
		return errMalformedProof
	}

	// Write the proof again, and compare the canonical forms (RFC 8785) of both texts.
	got, err := jcs.Transform(v.file)
	if err != nil { // as for a key that occurs twice, which Unmarshal accepts
		return errMalformedProof
	}
	rewritten, _ := json.Marshal(&v.proof) // strings, bytes and integers cannot fail
	want, _ := jcs.Transform(rewritten)    // after a failure, want would differ from got
	if !bytes.Equal(got, want) {
		return errMalformedProof
	}

	v.checkpoint, err = checkpoint.Parse(v.proof.Checkpoint)
	if err != nil {
		return i18n.NewError("the checkpoint: %v", err)
	}
	v.doc = auditview.ProofCheck{
		District: v.checkpoint.District,
		Number:   v.proof.Number,
		Size:     v.checkpoint.Log.N,
		Root:     v.checkpoint.Log.Hash.String(),
		Key:      v.checkpoint.Key,
	}
	return nil
}

// checkEntries checks that the entries are the beginning of one journal of the seal's district, that
// the seal covers each, and that the definitions are those of the case.
func (v *verifier) checkEntries() error {
	chain := canonical.Chain{Header: entryHeader}
	var folded casefile.Case
	var migratedTo []string // rules hashes

	for i, leaf := range v.proof.Entries {
		seq := int64(i) + 1
		hash := canonical.Hash(leaf.Bytes)
		if !checkpoint.Hashes(leaf.Proof).Includes(v.checkpoint.Log, leaf.Position, merkle.EntryLeaf(hash, v.proof.Number)) {
			return entryFailure(seq, i18n.T("the checkpoint does not cover this entry under this case number"))
		}
		err := chain.Add(canonical.Link{Seq: seq, Bytes: leaf.Bytes, Hash: hash})
		if broken, ok := errors.AsType[*canonical.ChainError](err); ok { // Add has no other error
			return entryFailure(seq, broken.Reason)
		}

		_, entry, _ := journal.DecodeEntry(leaf.Bytes) // the chain has read it
		if seq == 1 {
			if err := v.checkOpening(entry.Opening); err != nil {
				return err
			}
			// Apply sets these too. Setting them first lets an error about the opening itself name the case.
			folded.ID = entry.Opening.Case
			folded.District = entry.Opening.District
		}

		if err := casefile.Apply(&folded, &entry); err != nil {
			return entryFailure(seq, canonical.Unreadable(err))
		}
		if entry.Migration != nil {
			migratedTo = append(migratedTo, folded.RulesHash)
			v.doc.Version = folded.Version
		}
		v.entries = append(v.entries, entry)
		v.doc.Entries = append(v.doc.Entries, verifiedEntry(&entry, &folded))
	}
	if len(v.entries) == 0 { // the loop has then checked nothing against the seal
		return i18n.NewError("the proof has no entries")
	}

	isHashOf := func(rulesHash, definition string) bool { return rulesHash == procedure.RulesHashOf([]byte(definition)) }
	if !slices.EqualFunc(migratedTo, v.proof.Migrations, isHashOf) {
		return i18n.NewError("the procedure definitions in the proof do not match the versions that the case migrated to")
	}
	return nil
}

// checkOpening checks that the first entry opens a case of the seal's district, under the proof's definition. It takes
// the procedure and its version from there.
func (v *verifier) checkOpening(opening *journal.Opening) error {
	if opening == nil || opening.District != v.checkpoint.District {
		return entryFailure(1, i18n.T("this entry does not open a case in the checkpoint's district"))
	}
	if opening.RulesHash != procedure.RulesHashOf([]byte(v.proof.Definition)) {
		return i18n.NewError("the procedure definition in the proof does not match the case's procedure")
	}

	v.doc.Procedure = opening.Procedure
	v.doc.Version = opening.Version
	return nil
}

// entryFailure says why a proof fails at one of its entries.
func entryFailure(seq int64, why i18n.Text) error {
	return i18n.NewError("entry %d: %v", seq, why)
}

// verifiedEntry describes an entry of a proof, and the case after it.
func verifiedEntry(entry *journal.Entry, after *casefile.Case) auditview.VerifiedEntry {
	shown := auditview.VerifiedEntry{
		Seq:     entry.Seq,
		At:      entry.At,
		Kind:    entry.Kind,
		Event:   entry.Event,
		Actor:   entry.Actor,
		Channel: entry.Channel,
		Service: entry.Service,
		State:   after.State,
		Unit:    after.Assignee.Unit,
	}
	if after.StepTimer.Active && !after.StepTimer.Due.IsZero() {
		shown.Due = new(after.StepTimer.Due)
	}
	return shown
}

// checkTexts checks that the texts, if the proof has any, are those that the entries name.
func (v *verifier) checkTexts() error {
	if len(v.proof.Texts) == 0 {
		return nil
	}

	// Each entry that pins the case to a version names the texts of that version.
	var textsHashes []string
	for i := range v.entries {
		if entry := &v.entries[i]; entry.Pins() != "" {
			textsHashes = append(textsHashes, entry.TextsHash())
		}
	}

	isHashOf := func(textsHash, texts string) bool { return textsHash == procedure.TextsHashOf([]byte(texts)) }
	if !slices.EqualFunc(textsHashes, v.proof.Texts, isHashOf) {
		return i18n.NewError("the procedure texts in the proof do not match the case's procedure")
	}
	return nil
}

// checkRecords checks that the seal covers each calendar and unit, and that each entry's calendar is among them.
func (v *verifier) checkRecords() error {
	notCovered := func(position int64) error {
		return i18n.NewError("configuration log, record %d: the checkpoint does not cover this calendar or unit", position)
	}

	var records []configlog.Record
	for i, leaf := range slices.Concat(v.proof.Calendars, v.proof.Units) {
		wantKind := configlog.CalendarKind
		if i >= len(v.proof.Calendars) {
			wantKind = string(organisation.UnitFact)
		}

		// Bytes that cannot be decoded are no record of the register, and neither calendar nor unit. A record of
		// another kind may well be sealed, but must not pass for one of these.
		rec, err := configlog.Decode(leaf.Bytes)
		if err != nil {
			return notCovered(leaf.Position)
		}
		isCheckpointed := checkpoint.Hashes(leaf.Proof).Includes(v.checkpoint.ConfigLog, leaf.Position, merkle.RecordLeaf(rec.Hash))
		if rec.Kind != wantKind || !isCheckpointed {
			return notCovered(leaf.Position)
		}
		records = append(records, rec)
	}

	excerpt, err := configlog.Excerpt(v.checkpoint.District, records)
	if err != nil {
		return i18n.NewError("configuration log: %v", canonical.Unreadable(err))
	}
	for i := range v.entries {
		if entry := &v.entries[i]; excerpt.Calendar(entry.Calendar) == nil {
			return i18n.NewError("entry %d: its calendar %s is missing", entry.Seq, entry.Calendar)
		}
	}

	v.configLog = excerpt
	v.doc.Zone = excerpt.Zone()
	return nil
}

// checkValues checks each private value that the proof discloses, and adds it to its entry in the result.
func (v *verifier) checkValues() error {
	for _, value := range v.proof.Values {
		if !v.isCommittedTo(value.Seq, value.Name, value.Salt, []byte(value.Value)) {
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

// isCommittedTo reports whether the proof has an entry seq that commits to a value under a name.
func (v *verifier) isCommittedTo(seq int64, name string, salt, value []byte) bool {
	if seq < 1 || seq > int64(len(v.entries)) {
		return false
	}
	commitment := record.Commitments(&v.entries[seq-1])[name]
	return matchesCommitment(commitment, salt, value)
}

// entryHeader returns the seq and the previous hash that an encoded entry contains.
func entryHeader(b []byte) (int64, [32]byte, error) {
	prev, e, err := journal.DecodeEntry(b)
	return e.Seq, prev, err
}
