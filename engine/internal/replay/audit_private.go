package replay

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// auditPrivate verifies the case's personal values, uploaded files and search keys. Personal values are stored outside
// the journal so that they can be erased; the journal holds only a commitment of each.
//
// A value that does not match its commitment is a discrepancy. A value that is missing without explanation is saved in
// ca.lostValue, and reported at the end of the audit.
func (ca *caseAudit) auditPrivate() error {
	// An audit copy is a backup without personal data, so its missing values are not reported. A store that has
	// personal values must therefore not claim to be an audit copy.
	values := ca.stored.Private
	if ca.isAuditCopy && len(values) > 0 {
		return ca.discrepancy(values[0].Seq, i18n.T("an audit copy must contain no personal data, but this copy contains some"))
	}

	present := map[journal.Commitment]bool{}
	for _, value := range values {
		if isForSearch(value) {
			continue
		}

		// Treat a row that lacks its salt or content as missing; auditAbsent looks for the reason. A row that the
		// journal does not mention is a discrepancy, even if it is empty.
		commitment, isRecorded := ca.commitments[value.Seq][value.Name]
		isErased := len(value.Salt) == 0 || len(value.Value) == 0
		if isRecorded && isErased {
			continue
		}
		if !isRecorded || !matchesCommitment(commitment, value.Salt, value.Value) {
			return ca.discrepancy(value.Seq, i18n.T("the personal data stored as %q does not match what this entry recorded", value.Name))
		}

		present[commitment] = true
		if err := ca.auditAttachment(value, commitment); err != nil {
			return err
		}
	}

	if err := ca.auditAbsent(present); err != nil {
		return err
	}
	// Skip the search keys if a value is lost. Its leftover keys would be reported instead of the loss itself.
	if ca.lostValue != nil {
		return nil
	}
	return ca.auditSearchValues(values)
}

// matchesCommitment reports whether commitment, a salted hash from the journal, was computed from salt and value.
func matchesCommitment(commitment journal.Commitment, salt, value []byte) bool {
	// Check the salt's length, because record.Commitment pads or truncates it, so a different salt could give the same
	// hash.
	return len(salt) == len(record.Salt(nil)) && record.Commitment(salt, value) == commitment
}

// auditAbsent finds the personal values that the case's journal refers to, but that are not stored. present holds the
// salted hashes of the values that are stored. auditAbsent counts the missing values by cause in ca.absent, and saves
// the first unexplained one in ca.lostValue.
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
				message := i18n.T("the personal data stored as %q is missing, and no entry records its erasure", name)
				ca.lostValue = ca.discrepancy(seq, message)
			}
			ca.absent[why]++
		}
	}
	return nil
}

// absence says why a personal value is missing from the store, although a case's journal refers to it.
type absence int

const (
	valueLost     absence = iota // nothing explains it
	valueErased                  // erased in this case, or in the parent or child that sent it
	valueWithheld                // the store is a backup made without personal data
	valueUntraced                // the journal of the case that sent it cannot be read
	numAbsences
)

// explainAbsence determines why a personal value of the case is not stored, for example because it was erased. The
// value is identified by its salted hash in the journal.
//
// The value may have been sent by a parent or child case that had already erased it. The erasure is then recorded only
// in the sender's journal, so explainAbsence traces the value back from sender to sender. It ignores cases outside that
// chain, because otherwise a child's erasure could cover up a loss in its parent or a sibling.
func (ca *caseAudit) explainAbsence(value journal.Commitment) (absence, error) {
	if erasureOf(ca.entries, value) != nil {
		return valueErased, nil
	}
	if ca.isAuditCopy {
		return valueWithheld, nil
	}

	entries := ca.entries
	visited := map[string]bool{ca.id: true} // forged journals could form a cycle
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

		// When a parent erases a value, the erasure also covers the copies that its children already have. A child's
		// erasure does not cover the parent's copy, so it counts only if it happened by the time the value arrived.
		erasure := erasureOf(entries, value)
		if erasure != nil && (arrival.Actor == journal.Parent || !erasure.At.After(arrival.At)) {
			return valueErased, nil
		}
	}
}

// erasureOf returns the first entry that records the erasure of the personal value with the given salted hash, or nil
// if there is none.
func erasureOf(entries []journal.Entry, value journal.Commitment) *journal.Entry {
	namesValue := func(document journal.Document) bool { return document.Commitment == value }
	for i := range entries {
		if entry := &entries[i]; entry.Kind == journal.Erased && slices.ContainsFunc(entry.Documents, namesValue) {
			return entry
		}
	}
	return nil
}

// senderOf finds the parent or child case from which a case first got a personal value. It takes the receiving case's
// journal and the value's salted hash. It returns the sender, and the entry that brought the value. The entry is nil if
// no parent or child sent the value.
//
// When a value is missing, the audit uses senderOf to check whether the sender had erased it. A transfer between
// districts is ignored, because it never passes on the hash of an erased value.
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

// readableJournal returns the decoded journal of a parent or child case. It returns nil and no error if the store lacks
// the case or an entry is corrupt. The other case's own audit reports such damage.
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

// auditAttachment checks that the uploaded files of a document have not changed since they were submitted. The list of
// those files is stored outside the journal, as a personal value. commitment is the salted hash that the journal
// recorded for value. Personal values that are not documents are ignored.
//
// A changed file is reported as a discrepancy. A missing file is passed to auditGoneFile. An intact document is counted
// in ca.intactFiles.
func (ca *caseAudit) auditAttachment(value store.PrivateValue, commitment journal.Commitment) error {
	inEntry, isDocument := ca.attachments[commitment]
	if !isDocument {
		return nil
	}

	// Each file has its own salted hash, under which its content is stored. The hashes in the personal value must equal
	// those in the journal entry, so that the loop below verifies the files that were really submitted.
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

// auditGoneFile decides whether a missing file of a submitted document counts as lost. If so, it adds the document to
// ca.lostFiles. The file is not lost if the document was erased, or if the audit was given no access to uploaded files.
func (ca *caseAudit) auditGoneFile(value store.PrivateValue, commitment journal.Commitment) error {
	if !ca.HasAttachments() {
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

// isForSearch reports whether p is a search key. Search keys are stored with a case's personal values, but are derived
// from other data so that a search can find the case.
func isForSearch(p store.PrivateValue) bool {
	return p.Name == store.HandleName || strings.HasPrefix(p.Name, store.SearchPrefix)
}

// auditSearchValues checks that the case has exactly the search keys that follow from its data. The values parameter
// holds the case's stored personal values and search keys. A missing key would hide the case from searches, and from
// the check for repeated applications.
func (ca *caseAudit) auditSearchValues(values []store.PrivateValue) error {
	// A confidential case has no keys for its values. Those of older entries remain until the upgrade.
	isUnindexed := func(key store.PrivateValue) bool { return ca.m.Confidential && record.RevealsValue(key) }

	// Sort the keys by entry, as values is sorted, so that each search below ends near the front.
	unmatched := ca.deriveSearchValues(values)
	slices.SortStableFunc(unmatched, func(a, b store.PrivateValue) int { return cmp.Compare(a.Seq, b.Seq) })
	for _, stored := range values {
		// Treat an empty search key as absent. If the case should have the key, it stays in unmatched.
		isErased := len(stored.Value) == 0
		if !isForSearch(stored) || isErased {
			continue
		}

		i := slices.IndexFunc(unmatched, func(want store.PrivateValue) bool {
			return want.Seq == stored.Seq && want.Name == stored.Name && bytes.Equal(want.Value, stored.Value)
		})
		if i < 0 || len(stored.Salt) > 0 { // a search key has no salt
			return ca.wrongSearchValue(stored)
		}
		if isUnindexed(stored) && ca.entries[stored.Seq-1].Rules.KeepsConfidentialUnindexed() {
			return ca.wrongSearchValue(stored)
		}
		// The match is near the front, so close the gap from there.
		copy(unmatched[1:], unmatched[:i])
		unmatched = unmatched[1:]
	}

	unmatched = slices.DeleteFunc(unmatched, isUnindexed)
	if len(unmatched) > 0 {
		first := unmatched[0]
		return ca.discrepancy(first.Seq, i18n.T("the search key %q is missing, so the case cannot be found by it", first.Name))
	}
	return nil
}

// deriveSearchValues computes the search keys that this case should have. It derives them from the journal and the
// given personal values. One of the keys is the handle, a keyed hash of the applicant's identity.
func (ca *caseAudit) deriveSearchValues(values []store.PrivateValue) []store.PrivateValue {
	// A copy of the database made for auditors has no personal values and no search keys, not even for public fields.
	var derived []store.PrivateValue
	if !ca.isAuditCopy {
		derived = ca.fieldValues
	}

	// The loop relies on the values being sorted by Seq, and on auditPrivate having found an entry for each.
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

	// Expect no handle for a child case, because the applicant and the handle are stored with the parent. Expect none
	// for an empty value either, which counts as erased.
	isChild := ca.c.Parent.Case != ""
	for _, value := range values {
		if value.Name == record.ApplicantName && len(value.Value) > 0 && !isChild {
			handle := record.Handle(ca.secret, string(value.Value))
			derived = append(derived, store.PrivateValue{Seq: value.Seq, Name: store.HandleName, Value: handle})
		}
	}
	return derived
}

// wrongSearchValue returns the discrepancy for a stored search key that does not follow from the case's data.
func (ca *caseAudit) wrongSearchValue(p store.PrivateValue) error {
	return ca.discrepancy(p.Seq, i18n.T("the search key %q does not match the case's data", p.Name))
}

// noteMissing adds to the audit's totals what this case lacks: personal values, uploaded files, and its procedure's
// display texts. It also counts the case's intact documents. Do not call it for a confidential case that the report
// must not reveal.
func (ca *caseAudit) noteMissing() {
	ca.verdict.Erased += ca.absent[valueErased]
	ca.verdict.Withheld += ca.absent[valueWithheld]
	ca.untraced.add(ca, ca.absent[valueUntraced], maxUntracedCases)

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

// maxUntracedCases is how many cases are listed for lacking personal values that came from another office.
const maxUntracedCases = 20

// reportMissing adds findings to the audit's result about missing personal values, uploaded files and display texts of
// procedures. These gaps do not count as discrepancies, because relocating or restoring a database can also cause them.
// A missing file still keeps the result from being OK.
func (a *audit) reportMissing() {
	if values := &a.untraced; values.count > 0 {
		message := i18n.T("missing items of personal data that came from another office's cases, which this audit cannot read (ask that office whether it erased the data before sending): %d",
			values.count)
		a.reportTally(auditview.CheckErasure, values, message)
	}

	if documents := &a.withoutFiles; documents.count > 0 {
		message := i18n.T("documents whose file is gone, although no entry records an erasure: %d",
			documents.count)
		a.reportTally(auditview.CheckAttachments, documents, message)
	}

	if cases := &a.reworded; cases.count > 0 {
		message := i18n.T("cases that are not shown in their original wording, because that wording is missing from this database: %d",
			cases.count)
		a.reportTally(auditview.CheckTexts, cases, message)
	}
}

// auditMissingValues returns the discrepancy for the first personal value that is missing without a recorded erasure,
// or nil if there is none.
//
// Such a loss is reported only at the end of the audit. The affected case has a valid journal, so it should still be
// included in the audit's statistics and in the hash of the audited history.
func (a *audit) auditMissingValues() error {
	if a.firstLostValue == nil {
		return nil
	}
	a.failedPublicCase = a.firstLostValue.Case // "" if the case is confidential and hidden
	return a.firstLostValue
}
