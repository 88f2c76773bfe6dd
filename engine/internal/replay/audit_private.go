package replay

import (
	"bytes"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// auditPrivate checks each private value against the commitment of the same name in the journal. A commitment is a
// salted hash, which lets the value be stored outside the hash chain, and be erased. Search values have no commitment,
// and are left to auditSearchValues.
func (ca *caseAudit) auditPrivate() error {
	// The mark of an audit copy excuses any missing value, so a store that has values must not bear it.
	values := ca.stored.Private
	if ca.isAuditCopy && len(values) > 0 {
		return ca.discrepancy(values[0].Seq, i18n.T("an audit copy must contain no personal data, but this copy contains some"))
	}

	present := map[journal.Commitment]bool{}
	for _, value := range values {
		if isForSearch(value) {
			continue
		}

		// An erasure deletes the row, but one that lacks its salt or its content counts as absent too. It is not marked
		// as present, so auditAbsent finds it. A row to which no entry commits is a discrepancy even if it is empty.
		commitment, isRecorded := ca.commitments[value.Seq][value.Name]
		isErased := len(value.Salt) == 0 || len(value.Value) == 0
		if isRecorded && isErased {
			continue
		}
		if !isRecorded || !matchesCommitment(commitment, value.Salt, value.Value) {
			return ca.discrepancy(value.Seq, i18n.T("the private value %q does not match what the entry recorded", value.Name))
		}

		present[commitment] = true
		if err := ca.auditAttachment(value, commitment); err != nil {
			return err
		}
	}

	if err := ca.auditAbsent(present); err != nil {
		return err
	}
	// A missing value must be reported as such, and not by the search values that it has left behind.
	if ca.lostValue != nil {
		return nil
	}
	return ca.auditSearchValues(values)
}

// matchesCommitment reports whether a salt and a value are those from which a commitment was made.
func matchesCommitment(commitment journal.Commitment, salt, value []byte) bool {
	// record.Commitment pads or truncates the salt, so one of another length could give the same hash.
	return len(salt) == len(record.Salt(nil)) && record.Commitment(salt, value) == commitment
}

// auditAbsent counts the values that the entries commit to but that are not present, and notes the first lost one.
func (ca *caseAudit) auditAbsent(present map[journal.Commitment]bool) error {
	isChild := ca.c.Parent.Case != ""
	for _, seq := range slices.Sorted(maps.Keys(ca.commitments)) {
		for _, name := range slices.Sorted(maps.Keys(ca.commitments[seq])) {
			commitment := ca.commitments[seq][name]
			isStoredWithParent := isChild && name == record.ApplicantName
			if present[commitment] || isStoredWithParent {
				continue
			}

			why, err := ca.explainAbsence(commitment)
			if err != nil {
				return err
			}
			if why == valueLost && ca.lostValue == nil {
				message := i18n.T("the private value %q is missing, and no entry records its erasure", name)
				ca.lostValue = ca.discrepancy(seq, message)
			}
			ca.absent[why]++
		}
	}
	return nil
}

// absence says why a case lacks a private value.
type absence int

const (
	valueLost     absence = iota // nothing explains it
	valueErased                  // in the case, or by the relative that would have sent it
	valueWithheld                // an audit copy leaves all values out
	valueUntraced                // the journal of the relative that would have sent it cannot be read here
	numAbsences
)

// explainAbsence says why the case lacks a value. A relative sends the commitment even if it has erased the value, and
// only its own journal records that. So the value is traced back through the cases that passed it on. No other erasure
// counts, or a request could excuse a loss in its parent or in a sibling.
func (ca *caseAudit) explainAbsence(value journal.Commitment) (absence, error) {
	if erasureOf(ca.entries, value) != nil {
		return valueErased, nil
	}
	if ca.isAuditCopy {
		return valueWithheld, nil
	}

	entries := ca.entries
	visited := map[string]bool{ca.id: true} // forged journals may name each other
	for {
		sender, arrival := senderOf(entries, value)
		if arrival == nil || visited[sender.Case] {
			return valueLost, nil
		}
		visited[sender.Case] = true

		var err error
		if entries, err = ca.readableJournal(sender); err != nil {
			return valueLost, err
		}
		if len(entries) == 0 {
			return valueUntraced, nil
		}

		// A parent's erasure also covers the copies that it has already sent, but a child's does not.
		erasure := erasureOf(entries, value)
		if erasure != nil && (arrival.Actor == journal.Parent || !erasure.At.After(arrival.At)) {
			return valueErased, nil
		}
	}
}

// erasureOf returns the first entry that records the erasure of a value, or nil.
func erasureOf(entries []journal.Entry, value journal.Commitment) *journal.Entry {
	namesValue := func(document journal.Document) bool { return document.Commitment == value }
	for i := range entries {
		if entry := &entries[i]; entry.Kind == journal.Erased && slices.ContainsFunc(entry.Documents, namesValue) {
			return entry
		}
	}
	return nil
}

// senderOf returns the parent or child from which a journal first got a value, and the entry that brought it. The
// entry is nil if the value came from neither. A transfer does not count, because it sends no erased value.
func senderOf(entries []journal.Entry, value journal.Commitment) (journal.CaseRef, *journal.Entry) {
	var parent journal.CaseRef
	children := map[string]journal.CaseRef{}
	for i := range entries {
		entry := &entries[i]
		if entry.Opening != nil {
			parent = entry.Opening.Parent
		}
		for _, request := range entry.ChildRequests {
			children[request.ID] = journal.CaseRef{District: request.District, Case: request.ID}
		}
		if !commitsTo(entry, value) {
			continue
		}

		if entry.Actor == journal.Parent && parent.Case != "" {
			return parent, entry
		}
		if child, isChild := children[entry.Child.ID]; isChild && entry.Actor == journal.Engine {
			return child, entry
		}
		break
	}
	return journal.CaseRef{}, nil
}

func commitsTo(entry *journal.Entry, value journal.Commitment) bool {
	commitments := record.Commitments(entry)
	hasValue := func(name string) bool { return commitments[name] == value }
	return slices.ContainsFunc(slices.Sorted(maps.Keys(commitments)), hasValue)
}

// readableJournal returns the entries of a relative. There are none if the store lacks the case, or if its journal is
// damaged, which its own audit reports.
func (ca *caseAudit) readableJournal(relative journal.CaseRef) ([]journal.Entry, error) {
	row, err := ca.rowOfRelative(relative, 1)
	if err != nil {
		return nil, err
	}
	if row.Seq == 0 {
		return nil, nil
	}

	var entries []journal.Entry
	for rec, err := range ca.Journal(record.KeyOf(row)) {
		var entry journal.Entry
		if err == nil {
			entry, err = record.DecodeEntry(rec)
		}
		if errors.Is(err, store.ErrCorrupt) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		entries = append(entries, entry)
	}
	return entries, nil
}

// auditAttachment compares the files of a document, if available, with the digests that were handed in. It does nothing
// for a value that is not a document. A document whose value is not a list of files is a discrepancy.
func (ca *caseAudit) auditAttachment(value store.PrivateValue, commitment journal.Commitment) error {
	inEntry, isDocument := ca.attachments[commitment]
	if !isDocument {
		return nil
	}

	// The entry has the commitment to each file, under which its bytes are stored. The private list must give the same
	// commitments, or the digests that are compared below would be those of other files than the entry names.
	files, public, isList := record.DecodeFiles(value.Value)
	matches := isList && public == inEntry
	lacksFile := false
	for _, file := range files {
		digest, err := ca.AttachmentDigest(file.Commitment())
		if err != nil {
			return err
		}
		switch {
		case digest == nil: // erased, lost, or not given to the auditor
			lacksFile = true
		case !bytes.Equal(digest, file.Digest):
			matches = false
		}
	}

	switch {
	case !matches:
		return ca.discrepancy(value.Seq, i18n.T("the file of the document %q is not the one that was submitted", value.Name))
	case lacksFile:
		return ca.auditGoneFile(value, commitment)
	case len(files) > 0: // a document without files must not count as a verified attachment
		ca.intactFiles++
	}
	return nil
}

// auditGoneFile adds a document that lacks a file to ca.lostFiles, unless the file is meant to be gone.
func (ca *caseAudit) auditGoneFile(value store.PrivateValue, commitment journal.Commitment) error {
	if !ca.HasAttachments() { // an auditor who was not given the attachments cannot tell that one is lost
		return nil
	}

	why, err := ca.explainAbsence(commitment)
	if err != nil {
		return err
	}
	if why != valueErased {
		ca.lostFiles = append(ca.lostFiles, ca.discrepancy(value.Seq, i18n.Verbatim(value.Name)))
	}
	return nil
}

// isForSearch reports whether a private value is derived from others, so that a search finds its case.
func isForSearch(p store.PrivateValue) bool {
	return p.Name == store.HandleName || strings.HasPrefix(p.Name, store.SearchPrefix)
}

// auditSearchValues compares the stored values by which a search finds the case with those that it should have. A
// missing one would hide the case from a search, and from the check for a repeated application.
func (ca *caseAudit) auditSearchValues(values []store.PrivateValue) error {
	unmatched := ca.deriveSearchValues(values)
	for _, stored := range values {
		// A search value without content counts as absent. If the case should have it, it stays in unmatched.
		isErased := len(stored.Value) == 0
		if !isForSearch(stored) || isErased {
			continue
		}

		i := slices.IndexFunc(unmatched, func(want store.PrivateValue) bool {
			return want.Seq == stored.Seq && want.Name == stored.Name && bytes.Equal(want.Value, stored.Value)
		})
		if i < 0 || len(stored.Salt) > 0 { // a search value has no salt
			return ca.wrongSearchValue(stored)
		}
		unmatched = slices.Delete(unmatched, i, i+1)
	}

	if len(unmatched) > 0 {
		first := unmatched[0]
		return ca.discrepancy(first.Seq, i18n.T("the search key %q is missing, so the case cannot be found by it", first.Name))
	}
	return nil
}

// deriveSearchValues returns the search values that follow from the entries and from the other private values. They
// include the handle, a keyed hash of the applicant.
func (ca *caseAudit) deriveSearchValues(values []store.PrivateValue) []store.PrivateValue {
	// An audit copy has no private values at all, not even the search values of public fields.
	var derived []store.PrivateValue
	if !ca.isAuditCopy {
		derived = ca.fieldValues
	}

	// The values are sorted by seq, and auditPrivate has found the entry of each.
	rest := slices.DeleteFunc(slices.Clone(values), isForSearch)
	machine := ca.m
	for i := range ca.entries {
		entry := &ca.entries[i]
		if entry.Pins() != "" { // the opening or a migration, which sets the version of the procedure
			machine = ca.machines[entry.Pins()]
		}

		n := 0
		for n < len(rest) && rest[n].Seq == entry.Seq {
			n++
		}
		derived = append(derived, record.SearchValuesOf(machine, entry, rest[:n])...)
		rest = rest[n:]
	}

	// A child's opening commits to the applicant too, but the value and its handle are stored with the parent. So even
	// if a copy of the value turns up under the child, no handle is expected there. Nor is one expected for a value
	// without content, which counts as erased.
	isChild := ca.c.Parent.Case != ""
	for _, value := range values {
		if value.Name == record.ApplicantName && len(value.Value) > 0 && !isChild {
			handle := record.Handle(ca.secret, string(value.Value))
			derived = append(derived, store.PrivateValue{Seq: value.Seq, Name: store.HandleName, Value: handle})
		}
	}
	return derived
}

// wrongSearchValue reports a value that would make a search find the wrong case.
func (ca *caseAudit) wrongSearchValue(p store.PrivateValue) error {
	return ca.discrepancy(p.Seq, i18n.T("the search key %q does not match the case's data", p.Name))
}

// noteMissing counts the case's absent values, its documents whose files are intact, and those that have lost a file.
// It also notes the case if it has lost its texts. It is not called for a hidden case.
func (ca *caseAudit) noteMissing() {
	ca.verdict.Erased += ca.absent[valueErased]
	ca.verdict.Withheld += ca.absent[valueWithheld]
	ca.untraced.add(ca, ca.absent[valueUntraced], maxActCases)

	lost := int64(len(ca.lostFiles))
	if lost > 0 && ca.verdict.FirstMissingAttachment == nil {
		ca.verdict.FirstMissingAttachment = ca.lostFiles[0]
	}
	ca.verdict.Attachments += ca.intactFiles
	ca.verdict.MissingAttachments += lost
	ca.withoutFiles.add(ca, lost, maxCases)

	if ca.lacksTexts {
		ca.reworded.add(ca, 1, maxCases)
	}
}

// reportMissing reports the values, files and texts that are gone. They remove evidence, but a move or a restore can
// lose them too.
func (a *audit) reportMissing() {
	if values := &a.untraced; values.count > 0 {
		message := i18n.T("personal values that are missing, and came from cases that cannot be read here (ask the sending office whether it had erased them): %d%s",
			values.count, values.list(maxActCases))
		a.reportTally(auditview.CheckErasure, values, message)
	}

	if documents := &a.withoutFiles; documents.count > 0 {
		message := i18n.T("documents whose file is gone, although no entry records an erasure: %d%s",
			documents.count, documents.list(maxCases))
		a.reportTally(auditview.CheckAttachments, documents, message)
	}

	if cases := &a.reworded; cases.count > 0 {
		message := i18n.T("cases that are shown with different texts than they were opened with, because their wording is missing from this database: %d%s",
			cases.count, cases.list(maxCases))
		a.reportTally(auditview.CheckTexts, cases, message)
	}
}

// auditMissingValues reports the first value that is missing without an erasure. That waits until the end, because
// the journal of its case is sound, and so still counts in the figures and the fingerprint.
func (a *audit) auditMissingValues() error {
	if a.firstLostValue == nil {
		return nil
	}
	a.failedPublicCase = a.firstLostValue.Case // empty if the case is hidden
	return a.firstLostValue
}
