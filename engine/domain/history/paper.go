package history

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// StopNotice is the slip that tells an applicant who has withdrawn that processing has stopped. It is issued even if
// the procedure does not say so (Circular 03/2025/TT-VPCP art. 7), and replaces any general notice.
const StopNotice procedure.IssuedDocument = "stop_notice"

// Paper is something that the office has issued to the applicant: a slip, which is a standard printed form such as a
// receipt, or an attached document.
type Paper struct {
	// Entry is the entry that issued the paper.
	*Entry
	// Slip is the kind of slip, or "" for a document.
	Slip procedure.IssuedDocument
	// Document is the attached document, with any correction. It is zero for a slip.
	Document journal.Document
	// IsResult is true if Document is part of the office's decision (a result or a refusal). That includes the signed
	// document, and any file issued with or after the decision.
	IsResult bool
}

// SlipKinds returns the kinds of slip that e issues, or nil if e was undone. The notice of a transfer is issued when the
// new case opens in the receiving district, so that a failed transfer has none.
func (e *Entry) SlipKinds() (kinds []procedure.IssuedDocument) {
	if !e.Stands() {
		return nil
	}
	for _, kind := range e.Issued {
		if kind != procedure.Notice && kind != procedure.Result {
			kinds = append(kinds, kind)
		}
	}

	switch {
	case e.Outcome == procedure.Withdrawn:
		return append(kinds, StopNotice)
	case e.Issues(procedure.Notice), e.OpensSuccessor():
		return append(kinds, procedure.Notice)
	}
	return kinds
}

// Issuing returns entry seq if it issued a slip of the given kind, or the latest entry that did if seq is 0. Otherwise
// it returns nil.
func (h *History) Issuing(kind procedure.IssuedDocument, seq int64) *Entry {
	return h.last(func(e *Entry) bool { return (seq == 0 || e.Seq == seq) && slices.Contains(e.SlipKinds(), kind) })
}

// Slips returns the slips on which the applicant can still rely, oldest first. It omits a refusal that the office has
// withdrawn, the notice of a withdrawn decision, and the notices of a voided case, such as an invitation.
func (h *History) Slips() (slips []Paper) {
	reissue := h.LastReissue()
	for i := range h.Entries {
		e := &h.Entries[i]
		isWithdrawn := e.IssuesDecision() && e.Seq < reissue
		for _, kind := range e.SlipKinds() {
			isStaleNotice := kind == procedure.Notice && (isWithdrawn || h.Case.Voided)
			if isStaleRefusal := kind == procedure.Refusal && isWithdrawn; !isStaleNotice && !isStaleRefusal {
				slips = append(slips, Paper{Entry: e, Slip: kind})
			}
		}
	}
	return slips
}

// IssuedDocuments returns the attached documents that were issued to the applicant, oldest first. These are the
// documents in an entry's IssuedFiles, and those submitted with an entry that issues the decision. The documents of a
// withdrawn decision are omitted.
func (h *History) IssuedDocuments() (issued []Paper) {
	lastReissue := h.LastReissue()
	current := map[string]journal.Document{} // the latest version of each document so far, by name

	isDecided := false // whether a result or a refusal has been issued, and not withdrawn
	// In an erasure or a request for a correction, e.Documents lists erased or proposed documents.
	bringsDocuments := func(e *Entry) bool {
		return e.Kind == journal.Corrected || (!e.Kind.IsCorrection() && e.Kind != journal.Erased)
	}
	for _, e := range h.all(bringsDocuments) {
		if e.Kind == journal.Corrected {
			replaceCorrected(issued, e.Entry, current)
		}
		for _, document := range e.Documents {
			current[document.Name] = document
		}
		isDecided = e.IssuesDecision() || (isDecided && !e.Reissues)

		documents := e.IssuedFiles
		if e.IssuesDecision() {
			documents = slices.Concat(documents, e.Documents)
		}
		if e.Kind == journal.Corrected && isDecided { // a correction may add the signed file that the decision lacked
			signed := current[procedure.Signed]
			isIssued := slices.ContainsFunc(issued, func(p Paper) bool { return p.Document == signed && p.Seq >= lastReissue })
			if slices.Contains(e.Documents, signed) && !isIssued {
				documents = []journal.Document{signed}
			}
		}
		for _, document := range documents {
			// If a document is issued more than once, keep only its last issue.
			issued = slices.DeleteFunc(issued, func(earlier Paper) bool { return earlier.Document == document })
			// The signed document is the decision itself, even if a transition issues it before the result or the
			// refusal.
			isResult := isDecided || document.Name == procedure.Signed
			issued = append(issued, Paper{Entry: e, Document: document, IsResult: isResult})
		}
	}
	// A reissue withdraws the files of the previous decision. Other issued files remain valid.
	return slices.DeleteFunc(issued, func(paper Paper) bool { return paper.IsResult && paper.Seq < lastReissue })
}

// replaceCorrected updates a list of issued documents in place, after a correction has replaced some of the case's
// documents. The map holds the case's documents by name, as they were just before the correction. A correction concerns
// only those versions, so any older version in the list is left alone.
func replaceCorrected(issued []Paper, correction *journal.Entry, current map[string]journal.Document) {
	for _, corrected := range correction.Documents {
		for i := range issued {
			if issued[i].Document == current[corrected.Name] {
				issued[i].Document = corrected
			}
		}
	}
}

// HasMovedOn reports whether the case has changed state, ended, or resumed after a suspension since e. A notice that e
// issued may then be outdated.
func (h *History) HasMovedOn(e *Entry) bool {
	then := h.CaseAfter(e.Seq)
	for seq := e.Seq + 1; seq <= int64(len(h.Entries)); seq++ {
		after := h.CaseAfter(seq)
		isResumed := then.Suspended() && !after.Suspended()
		if h.Entries[seq-1].Stands() && (after.State != then.State || after.Ended() || isResumed) {
			return true
		}
	}
	return false
}

// StepStart returns the entry that began the current step, or nil. A transition that was undone began none.
func (h *History) StepStart() *Entry {
	return h.last(func(e *Entry) bool { return e.Starts(sla.StepTimer) })
}

// KeptDocuments returns the names of the office's documents that e submits again, unchanged since the case was sent
// back. They came with an earlier transition of the same event, and e leaves them out.
func (h *History) KeptDocuments(e *Entry) (kept []string) {
	if e.Transition == nil || e.Route.IsReturn() || !e.Rules.KeepsReturnedDocuments() {
		return nil
	}

	for _, document := range e.Machine.Documents {
		name := document.Name
		if !e.Transition.AcceptsInput(name) || name == procedure.Signed || !e.Machine.IsOfficesOwn(name) {
			continue
		}
		filing := h.lastFiling(name, e.Seq)
		if filing == nil || filing.Event != e.Event || filing.Seq == e.Seq {
			continue
		}
		if lastOf(h.Entries[filing.Seq:e.Seq-1], func(other *Entry) bool { return other.Route.IsReturn() }) != nil {
			kept = append(kept, name)
		}
	}
	return kept
}

// Giving returns the entries that gave the named field a value. A request for a correction only proposes one.
func (h *History) Giving(field string) []*Entry {
	return h.all(func(e *Entry) bool { return !e.Kind.IsAnnotation() && journal.FindFieldValue(e.Data, field) != nil })
}

// AsCorrected returns the value that e gave the named field, with any later corrections. If a later step gives the
// field a new value, the corrections after that step concern the new value, and so are ignored.
func (h *History) AsCorrected(e *Entry, field string) *journal.FieldValue {
	last := e
	for _, later := range h.Giving(field) {
		if later.Seq > e.Seq && later.Kind != journal.Corrected {
			break
		}
		last = later
	}
	return journal.FindFieldValue(last.Data, field)
}
