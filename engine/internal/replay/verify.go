package replay

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/lib/merkle"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/view/auditview"
)

// Verified is the result of [Verify], which checks an exported proof of one case's history. If the proof is invalid,
// only Message is set.
type Verified struct {
	auditview.ProofCheck
	// Proof is the file that was checked.
	Proof auditview.CaseProof
	// Journal holds the decoded entries of the proof.
	Journal []journal.Entry
	// ConfigLog is the part of the district's configuration that the proof includes: only calendars and units.
	ConfigLog *configlog.State
}

var errMalformedProof = i18n.NewError("the file has a field that is unknown, missing or malformed")

var errNoProof = i18n.NewError("the file is not a motcua proof; prove a case to get one, or check a database with a replay")

var errOldProof = i18n.NewError("the proof was written by an incompatible release of motcua, and was not checked; verify it with the release that wrote it")

// Verify checks a proof that a case's journal is covered by a checkpoint. The file holds an [auditview.CaseProof] as
// JSON. The checks are specified in cmd/motcua/docs/reference/proofs.md.
//
// The archive of checkpoints may be nil. If one is given, the proof's checkpoint must be in it, and must not contradict
// an earlier checkpoint there.
//
// An invalid proof gives a result whose OK is false, and a nil error. An error means that the file is not a proof in
// the current format, or that the archive cannot be read.
func Verify(file []byte, checkpoints checkpoint.Archive) (Verified, error) {
	file = bytes.TrimPrefix(file, []byte("\ufeff")) // Notepad may add a byte order mark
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

// rejectedProof returns the result for an invalid proof. The result holds only the reason, and none of the proof's
// unverified claims.
func rejectedProof(why error) Verified {
	return Verified{ProofCheck: auditview.ProofCheck{Message: i18n.ErrorText(why)}}
}

// checkFormat returns an error unless file is JSON whose "format" field names the current format of proofs. It also
// returns an error if this release cannot read the proof's entries.
func checkFormat(file []byte) error {
	var proof auditview.CaseProof
	_ = json.Unmarshal(file, &proof) // the verifier reports a malformed proof

	isOld := len(proof.Entries) > 0 && journal.IsUnsupported(proof.Entries[0].Bytes) // the first has the oldest edition
	switch {
	case !strings.HasPrefix(proof.Format, "motcua-proof-"):
		return errNoProof
	case proof.Format != auditview.ProofFormat, isOld: // this release could misread it, so give no verdict
		return errOldProof
	}
	return nil
}

// checkWitness checks that an independent auditor has saved the proof's checkpoint. It takes the auditor's checkpoints,
// oldest first. The proof's checkpoint must be among them, and must not contradict an earlier one. On success,
// checkWitness sets Received and AfterRestore in v.doc.
func (v *verifier) checkWitness(kept []checkpoint.Kept) error {
	i := slices.IndexFunc(kept, func(k checkpoint.Kept) bool {
		return k.Body == v.checkpoint.Body && k.Key == v.checkpoint.Key
	})
	if i < 0 {
		return i18n.NewError("the proof's checkpoint is not among those that the witness has saved")
	}

	// Trust only the signing key of the first checkpoint that the auditor received.
	if kept[i].Contradicts || kept[i].Key != kept[0].Key {
		return i18n.NewError("the proof's checkpoint contradicts an earlier checkpoint that the witness has saved")
	}
	v.doc.Received = &kept[i].Received

	// Note whether the case may have been rewritten in a database restore. That is possible if the auditor has a
	// checkpoint from before the restore (from another epoch), and the log had by then reached the position of the
	// case's first entry.
	v.doc.AfterRestore = slices.ContainsFunc(kept[:i], func(earlier checkpoint.Kept) bool {
		return earlier.Epoch != v.checkpoint.Epoch && earlier.Log.N >= v.proof.Entries[0].Position
	})
	return nil
}

// verifier holds the state of [Verify] while it checks the proof of one case. An error from one of its methods explains
// why the proof is invalid. The doc field collects the result.
type verifier struct {
	file       []byte
	proof      auditview.CaseProof
	checkpoint checkpoint.Signed
	entries    []journal.Entry
	configLog  *configlog.State
	doc        auditview.ProofCheck
}

// parse decodes v.file into v.proof and v.checkpoint, and begins to fill in v.doc. It rejects a file with unknown,
// missing or duplicate fields. Otherwise another program that reads the same file could show data that was never
// verified.
func (v *verifier) parse() error {
	if err := json.Unmarshal(v.file, &v.proof); err != nil {
		return errMalformedProof
	}

	// Encode the proof again, and compare the canonical forms (RFC 8785) of the two JSON texts.
	rewritten, _ := json.Marshal(&v.proof) // encoding strings, bytes and integers cannot fail
	got, want := jsontext.Value(v.file).Clone(), jsontext.Value(rewritten)
	// Canonicalize rejects a duplicate key, which Unmarshal accepts.
	if got.Canonicalize() != nil || want.Canonicalize() != nil || !bytes.Equal(got, want) {
		return errMalformedProof
	}

	var err error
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

// checkEntries verifies the journal entries in the proof, and appends them to v.entries and v.doc.Entries. The entries
// must form one case's hash chain, starting at its first entry. The proof's checkpoint must cover each entry. The
// proof's procedure definitions must match the hashes in the entries.
func (v *verifier) checkEntries() error {
	chain := canonical.Chain{Header: entryHeader}
	var folded casefile.Case
	var migratedTo []string // the rules hash of each version that the case migrated to

	for i, leaf := range v.proof.Entries {
		seq := int64(i) + 1
		hash := canonical.Hash(leaf.Bytes)
		isCheckpointed := checkpoint.Hashes(leaf.Proof).Includes(
			v.checkpoint.Log, leaf.Position, merkle.EntryLeaf(hash, v.proof.Number),
		)
		if !isCheckpointed {
			return entryFailure(seq, i18n.T("the checkpoint does not cover this entry under this case number"))
		}
		err := chain.Add(canonical.Link{Seq: seq, Bytes: leaf.Bytes, Hash: hash})
		if broken, ok := errors.AsType[*canonical.ChainError](err); ok { // Add returns no other kind of error
			return entryFailure(seq, broken.Reason)
		}

		_, entry, _ := journal.DecodeEntry(leaf.Bytes) // chain.Add has already decoded these bytes
		if seq == 1 {
			if err := v.checkOpening(entry.Opening); err != nil {
				return err
			}
			// Apply sets these fields too. Set them first, so that an error about the first entry can name the case.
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
	if len(v.entries) == 0 { // an empty proof would otherwise pass, with nothing checked
		return i18n.NewError("the proof has no entries")
	}

	isHashOf := func(rulesHash, definition string) bool { return rulesHash == procedure.RulesHashOf([]byte(definition)) }
	if !slices.EqualFunc(migratedTo, v.proof.Migrations, isHashOf) {
		return i18n.NewError("the procedure definitions in the proof do not match the versions that the case migrated to")
	}
	return nil
}

// checkOpening verifies the first journal entry in the proof. The entry must open a case in the district that the
// proof's checkpoint names, under the procedure definition that the proof includes. On success, checkOpening copies the
// procedure's name and version to v.doc.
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

func entryFailure(seq int64, why i18n.Text) error {
	return i18n.NewError("entry %d: %v", seq, why)
}

// verifiedEntry returns the description of one journal entry for the result of [Verify]. It takes the entry, and the
// case as it was just after that entry.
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

// checkTexts verifies the proof's procedure texts (titles and other wording) against the hashes in the journal entries.
// The texts are optional, so a proof without them passes.
func (v *verifier) checkTexts() error {
	if len(v.proof.Texts) == 0 {
		return nil
	}

	// The opening entry and each migration select a procedure version, and record the hash of that version's texts.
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

// checkRecords verifies the configuration records in v.proof, a file which proves that a case's journal is genuine. The
// records describe calendars and units, and are loaded into v.configLog.
//
// The proof's checkpoint must cover each record. The proof must also include every calendar that its journal entries
// refer to.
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

		// Check the record's kind too, because a genuine record of another kind must not pass as a calendar or a unit.
		rec, err := configlog.Decode(leaf.Bytes)
		if err != nil {
			return notCovered(leaf.Position)
		}
		isCheckpointed := checkpoint.Hashes(leaf.Proof).Includes(
			v.checkpoint.ConfigLog, leaf.Position, merkle.RecordLeaf(rec.Hash),
		)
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
			return i18n.NewError("entry %d: the proof lacks the calendar %s, which this entry uses", entry.Seq, entry.Calendar)
		}
	}

	v.configLog = excerpt
	v.doc.Zone = excerpt.Zone()
	return nil
}

// checkValues verifies each personal value that the proof discloses, such as the applicant's name, against the salted
// hash in its journal entry. It adds the verified values to v.doc.Entries.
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

// isCommittedTo reports whether entry number seq of the proof records the salted hash of value under the given name.
// Journals hold only such hashes of personal data. It returns false if the proof has no such entry.
func (v *verifier) isCommittedTo(seq int64, name string, salt, value []byte) bool {
	if seq < 1 || seq > int64(len(v.entries)) {
		return false
	}
	commitment := record.Commitments(&v.entries[seq-1])[name]
	return matchesCommitment(commitment, salt, value)
}

// entryHeader decodes a journal entry, and returns its sequence number and the hash of the previous entry.
func entryHeader(b []byte) (int64, [32]byte, error) {
	prev, e, err := journal.DecodeEntry(b)
	return e.Seq, prev, err
}
