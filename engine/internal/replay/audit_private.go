package replay

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// auditPrivate checks each private value against the commitment of the same name in the journal. A commitment is a
// salted hash, which lets the value be stored outside the hash chain, and be erased. Search values have no commitment,
// and are left to auditSearchValues.
//
// It collects the absent values, because their erasure may be recorded in a related case.
func (ca *caseAudit) auditPrivate() error {
	// The mark of an audit copy excuses any missing value, so a store that has values must not bear it.
	values := ca.stored.Private
	if ca.isAuditCopy && len(values) > 0 {
		return ca.discrepancy(values[0].Seq, i18n.T("an audit copy has no personal values, but this one has some"))
	}

	present := map[casefile.Commitment]bool{}
	for _, value := range values {
		if isForSearch(value) {
			continue
		}

		// An erasure deletes the row, but one that lacks its salt or its content counts as absent too. It is not marked
		// as present, so collectAbsent lists it. A row to which no entry commits is a discrepancy even if it is empty.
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
	ca.collectAbsent(present)

	// A missing value must be reported as such, and not by the search values that it has left behind. So if this
	// journal does not record its erasure, the check stops, and notePrivate follows it up. An audit copy lacks its
	// values by design, so there an absence is no reason to stop.
	isUnexplained := func(absent absentValue) bool { return !ca.recordsErasure(absent.commitment) }
	if !ca.isAuditCopy && slices.ContainsFunc(ca.absent, isUnexplained) {
		return nil
	}
	return ca.auditSearchValues(values)
}

// matchesCommitment reports whether a salt and a value are those from which a commitment was made.
func matchesCommitment(commitment casefile.Commitment, salt, value []byte) bool {
	// record.Commitment pads or truncates the salt, so one of another length could give the same hash.
	return len(salt) == len(record.Salt(nil)) && record.Commitment(salt, value) == commitment
}

// collectAbsent adds to ca.absent the values that the entries commit to, and that are not present.
func (ca *caseAudit) collectAbsent(present map[casefile.Commitment]bool) {
	isChild := ca.c.Parent.Case != ""
	for _, seq := range slices.Sorted(maps.Keys(ca.commitments)) {
		for _, name := range slices.Sorted(maps.Keys(ca.commitments[seq])) {
			commitment := ca.commitments[seq][name]
			isStoredWithParent := isChild && name == record.ApplicantName
			if !present[commitment] && !isStoredWithParent {
				ca.absent = append(ca.absent, absentValue{seq: seq, name: name, commitment: commitment})
			}
		}
	}
}

// recordsErasure reports whether the case's own journal records the erasure of a value.
func (ca *caseAudit) recordsErasure(value casefile.Commitment) bool {
	namesValue := func(document casefile.Document) bool { return document.Commitment == value }
	return slices.ContainsFunc(ca.entries, func(entry casefile.Entry) bool {
		return entry.Kind == casefile.Erased && slices.ContainsFunc(entry.Documents, namesValue)
	})
}

// isErased reports whether an erasure that has been audited so far explains why a value is absent.
func (ca *caseAudit) isErased(absent absentValue) bool {
	return ca.recordsErasure(absent.commitment) || ca.isErasedBySender(ca.arrivalOf(absent))
}

// caseValue names one case's copy of a private value.
type caseValue struct {
	caseID     string
	commitment casefile.Commitment
}

// arrival says how a private value came to a case.
type arrival struct {
	inParent caseValue
	actor    string
	at       time.Time
}

func (ca *caseAudit) arrivalOf(absent absentValue) arrival {
	entry := &ca.entries[absent.seq-1]
	if entry.OpensSuccessor() { // a transfer sends no erased value, so its input counts as the applicant's own
		return arrival{actor: casefile.Applicant}
	}
	return arrival{inParent: caseValue{ca.c.Parent.Case, absent.commitment}, actor: entry.Actor, at: entry.At}
}

// isErasedBySender reports whether a relative may have sent a value that was erased already. No other erasure in
// another case counts, or a request could excuse a loss in its parent or in a sibling.
func (a *audit) isErasedBySender(value arrival) bool {
	erasedAt, isErased := a.erased[value.inParent.commitment]
	switch value.actor {
	case casefile.Parent:
		return isErased && (a.gone[value.inParent] || a.isAuditCopy)
	case casefile.Engine: // it came with a child's answer
		return isErased && !erasedAt.After(value.at)
	}
	return false
}

// absentValue is a private value, or the file of a document, that an entry commits to but that is not stored.
type absentValue struct {
	seq        int64
	name       string
	commitment casefile.Commitment
}

// notePrivate notes the erasures that the case records, and counts its erased or withheld values unless the case is
// hidden. Outside an audit copy, an absent value that no case so far has erased is kept for auditMissingValues instead.
func (ca *caseAudit) notePrivate() {
	for i := range ca.entries {
		if entry := &ca.entries[i]; entry.Kind == casefile.Erased {
			for _, document := range entry.Documents {
				if first, isKnown := ca.erased[document.Commitment]; !isKnown || entry.At.Before(first) {
					ca.erased[document.Commitment] = entry.At
				}
			}
		}
	}

	for _, absent := range ca.absent {
		if !ca.isAuditCopy { // which lacks every value
			ca.gone[caseValue{ca.c.ID, absent.commitment}] = true
		}

		isErased := ca.isErased(absent)
		switch {
		case !isErased && !ca.isAuditCopy:
			why := i18n.T("the private value %q is missing, and no entry records its erasure", absent.name)
			ca.missing = append(ca.missing, missingValue{
				arrival:     ca.arrivalOf(absent),
				discrepancy: ca.discrepancy(absent.seq, why),
				isHidden:    ca.isHidden(),
			})
		case ca.isHidden():
			// The verdict must not count it.
		case isErased:
			ca.verdict.Erased++
		default: // an audit copy leaves all values out
			ca.verdict.Withheld++
		}
	}
}

// auditAttachment compares the files of a document, if available, with the digests that were handed in. It does nothing
// for a value that is not a document. A document whose value is not a list of files is a discrepancy.
func (ca *caseAudit) auditAttachment(value store.PrivateValue, commitment casefile.Commitment) error {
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
		case digest == nil: // erased, lost, or not given to the auditor; noteMissing picks out the lost ones
			lacksFile = true
		case !bytes.Equal(digest, file.Digest):
			matches = false
		}
	}

	switch {
	case !matches:
		return ca.discrepancy(value.Seq, i18n.T("the file of the document %q is not the one that was submitted", value.Name))
	case lacksFile:
		ca.goneFiles = append(ca.goneFiles, absentValue{seq: value.Seq, name: value.Name, commitment: commitment})
	case len(files) > 0: // a document without files must not count as a verified attachment
		ca.intactFiles++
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

// noteMissing counts the case's documents whose files are intact, and those that have lost a file. It also notes the
// case if it has lost a file or its texts. Unlike notePrivate, it is not called for a hidden case.
func (ca *caseAudit) noteMissing() {
	ca.verdict.Attachments += ca.intactFiles

	var lost int64
	for _, gone := range ca.goneFiles {
		// Erased files are meant to be gone. An auditor who was not given the attachments cannot tell that one is lost.
		if ca.isErased(gone) || !ca.HasAttachments() {
			continue
		}

		lost++
		if ca.verdict.FirstMissingAttachment == nil {
			ca.verdict.FirstMissingAttachment = ca.discrepancy(gone.seq, i18n.Verbatim(gone.name))
		}
	}
	ca.verdict.MissingAttachments += lost
	ca.withoutFiles.add(ca, lost, maxCases)

	if ca.lacksTexts {
		ca.reworded.add(ca, 1, maxCases)
	}
}

// reportMissing reports the files and texts that are gone. They remove evidence, but a move or a restore can
// lose them too.
func (a *audit) reportMissing() {
	if documents := &a.withoutFiles; documents.count > 0 {
		message := i18n.T("documents whose file is gone, although no entry records an erasure: %d%s",
			documents.count, documents.list(maxCases))
		a.reportTally(view.CheckAttachments, documents, message)
	}

	if cases := &a.reworded; cases.count > 0 {
		message := i18n.T("cases that are shown with different texts than they were opened with, because their wording is missing from this database: %d%s",
			cases.count, cases.list(maxCases))
		a.reportTally(view.CheckTexts, cases, message)
	}
}

// missingValue is a private value that an entry commits to but that is not stored.
type missingValue struct {
	arrival     arrival
	discrepancy *view.Discrepancy
	isHidden    bool // the verdict must not count it
}

// auditMissingValues checks that each missing private value came from a relative, and was erased in a case that was
// audited after its own.
func (a *audit) auditMissingValues() error {
	for _, v := range a.missing {
		if !a.isErasedBySender(v.arrival) {
			a.failedPublicCase = v.discrepancy.Case // empty if the case is hidden
			return v.discrepancy
		}
		if !v.isHidden {
			a.verdict.Erased++
		}
	}
	return nil
}
