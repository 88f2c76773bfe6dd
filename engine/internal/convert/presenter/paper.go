package presenter

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/view"
)

// Paper is something that the office has issued to the applicant. It is either a slip (a standard printed form, such as
// a receipt) or one file of an attached document.
type Paper struct {
	// Seq is the sequence number of the journal entry that issued the paper.
	Seq int64
	// At is the time of that entry.
	At time.Time
	// Title is the title to show to the applicant.
	Title string

	// Slip is the kind of slip, or "" for a file.
	Slip view.SlipKind
	// Reason is the explanation that a slip gives the applicant, or "".
	Reason string
	// IsOutdated is true for a notice, such as an invitation, that is no longer relevant: the case has moved on, and
	// any dates in the notice have passed.
	IsOutdated bool

	// Document is the attached document that contains the file. It is zero for a slip.
	Document journal.Document
	// Position is the file's number within Document, starting at 1.
	Position int
	// IsResult is true if the file is part of the office's decision (a result or a refusal). That includes the signed
	// document, and any file issued with or after the decision.
	IsResult bool
}

// IsFile reports whether the paper is an attached file rather than a printed form.
func (p *Paper) IsFile() bool { return p.Slip == "" }

// Papers returns the printed forms and files that the office has issued to the applicant, newest first. c.History and
// c.Private must be loaded.
//
// It lists only what the applicant can still open and rely on. For example, it omits a decision that the office has
// withdrawn, an erased file, and a file that is about to be corrected.
func (c *Case) Papers() []Paper {
	entries := journal.WithoutTakenBack(c.Entries)
	papers := c.issuedSlips(entries)
	documents := c.issuedDocuments(entries)
	for i, document := range documents {
		if c.awaitsCorrection(document) {
			continue
		}
		title := c.paperTitle(document, documents[i+1:])
		papers = append(papers, c.filesOf(document, title)...)
	}
	// Put a notice after the files of the same entry, which are more informative.
	papers = append(papers, c.issuedNotices(entries)...)

	// The sort is stable, so that the files of a document stay in their order.
	slices.SortStableFunc(papers, func(a, b Paper) int { return int(b.Seq - a.Seq) })
	return papers
}

// awaitsCorrection reports whether an officer has asked to replace an issued document, and a unit head has not yet
// decided on that request. The applicant must not get the document meanwhile, because the file may be another person's.
func (c *Case) awaitsCorrection(paper Paper) bool {
	isSameDocument := func(proposed journal.Document) bool { return proposed.Name == paper.Document.Name }
	return c.File.Pending != nil && slices.ContainsFunc(c.File.Pending.Documents, isSameDocument)
}

// resultAwaitsCorrection reports whether a document of the case's decision is being withheld from the applicant,
// because a request to replace it is waiting for approval.
func (c *Case) resultAwaitsCorrection() bool {
	if c.File.Pending == nil {
		return false
	}
	isWithheld := func(paper Paper) bool { return paper.IsResult && c.awaitsCorrection(paper) }
	return slices.ContainsFunc(c.issuedDocuments(journal.WithoutTakenBack(c.Entries)), isWithheld)
}

// issuedSlips returns the slips that the given entries issued to the applicant. It omits a refusal that has since been
// withdrawn. It also omits notices, which [Case.issuedNotices] returns.
func (c *Case) issuedSlips(entries []journal.Entry) []Paper {
	lastReissue := c.History.LastReissue()

	var slips []Paper
	for i := range entries {
		e := &entries[i]
		for _, kind := range issuedSlips(e) {
			if kind == view.SlipNotice {
				continue
			}
			// A reissue withdraws the decision that was awaiting collection, so an earlier refusal is no longer valid.
			if kind == view.SlipRefusal && e.Seq < lastReissue {
				continue
			}

			slip := Paper{Seq: e.Seq, At: e.At, Slip: kind, Title: plainTitles[kind].In(c.Lang)}
			// The reason entered when accepting a case is internal, and not for the applicant.
			if kind != view.SlipReceipt {
				slip.Reason = c.reasonForApplicant(e)
			}
			slips = append(slips, slip)
		}
	}
	return slips
}

// issuedDocuments returns one Paper for each attached document that the given entries issued to the applicant. Title
// and Position are left unset. The documents are:
//
//   - those that an entry lists in IssuedFiles;
//   - those submitted with an entry that issues the decision (a result or a refusal).
//
// If a document was later corrected, the corrected version is returned. The documents of a withdrawn decision are
// omitted.
func (c *Case) issuedDocuments(entries []journal.Entry) []Paper {
	lastReissue := c.History.LastReissue()
	current := map[string]journal.Document{} // the latest version of each document so far, by name

	var issued []Paper
	isDecided := false // whether a result or a refusal has been issued, and not withdrawn
	for i := range entries {
		e := &entries[i]
		if e.Kind == journal.Corrected {
			replaceCorrected(issued, e, current)
		}
		// Track the documents that the entry adds. In an erasure or a request for a correction, e.Documents instead
		// lists erased or proposed documents.
		bringsDocuments := e.Kind == journal.Corrected || (!e.Kind.IsCorrection() && e.Kind != journal.Erased)
		if bringsDocuments {
			for _, document := range e.Documents {
				current[document.Name] = document
			}
		}

		isDecision := slices.Contains(e.Issued, procedure.Result) || slices.Contains(e.Issued, procedure.Refusal)
		isReissue := c.History.Entries[e.Seq-1].Reissues
		isDecided = isDecision || (isDecided && !isReissue)

		documents := e.IssuedFiles
		if isDecision {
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
			issued = append(issued, Paper{Seq: e.Seq, At: e.At, Document: document, IsResult: isResult})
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

// paperTitle returns the title that the applicant sees for an issued document. later lists the documents that were
// issued after this one, so that an old draft can be marked as replaced.
func (c *Case) paperTitle(document Paper, later []Paper) string {
	isDraft := func(paper Paper) bool { return paper.Document.Name == procedure.Draft }
	title := c.DocumentTitle(document.Document.Name)

	switch {
	case document.Document.Name == procedure.Signed && c.isRefused(): // results and refusals use the same document name
		return c.tr("Signed refusal")
	// Only a draft is replaced; other documents may add to earlier ones.
	case isDraft(document) && slices.ContainsFunc(later, isDraft):
		return c.tr("%s (replaced by a newer one)", title)
	default:
		return title
	}
}

// filesOf expands an issued document into one Paper for each of its files. Each Paper gets the given title, with a
// suffix such as "(file 1 of 2)" if there are several files.
func (c *Case) filesOf(document Paper, title string) []Paper {
	// There are no files if the document exists only on paper, or was erased.
	files, _, _ := record.DecodeFiles(record.Find(c.Private, document.Document.Commitment))

	papers := make([]Paper, len(files))
	for i := range papers {
		papers[i] = document
		papers[i].Position = i + 1
		papers[i].Title = title
		if len(files) > 1 {
			papers[i].Title = c.tr("%s (file %d of %d)", title, i+1, len(files))
		}
	}
	return papers
}

// EntryThatBrought returns the sequence number of the first journal entry that lists this exact version of a document,
// or 0 if there is none.
func (c *Case) EntryThatBrought(document journal.Document) int64 {
	for i := range c.Entries {
		if slices.Contains(c.Entries[i].Documents, document) {
			return c.Entries[i].Seq
		}
	}
	return 0
}

// HasResult reports whether the office has decided the case and did not refuse the application. c.History must be
// loaded.
func (c *Case) HasResult() bool { return !c.History.Decided().IsZero() && c.refusal() == nil }

// HasResultFile reports whether the office has issued a file of its decision, either a result or a refusal, to the
// applicant. See [Case.Papers].
func (c *Case) HasResultFile() bool {
	return slices.ContainsFunc(c.Papers(), func(paper Paper) bool { return paper.IsResult })
}
