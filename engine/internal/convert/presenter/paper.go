package presenter

import (
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/view"
)

// Paper is a slip that the office has issued to the applicant, or one file of an issued document.
type Paper struct {
	history.Paper
	// Title is the title to show to the applicant.
	Title string
	// Reason is the explanation that a slip gives the applicant, or "".
	Reason string
	// IsOutdated is true for a notice, such as an invitation, that is no longer relevant: the case has moved on, and
	// any dates in the notice have passed.
	IsOutdated bool
	// Position is the file's number within Document, starting at 1.
	Position int
}

// IsFile reports whether the paper is an attached file rather than a printed form.
func (p *Paper) IsFile() bool { return p.Slip == "" }

// Papers returns the printed forms and files that the office has issued to the applicant, newest first. c.History and
// c.Private must be loaded.
//
// It lists only what the applicant can still open and rely on. For example, it omits a decision that the office has
// withdrawn, an erased file, and a file that is about to be corrected.
func (c *Case) Papers() []Paper {
	var papers, notices []Paper
	for _, slip := range c.History.Slips() {
		if slip.Slip == procedure.Notice {
			notices = append(notices, c.noticePaper(slip))
			continue
		}
		// The reason entered when accepting a case is internal, and not for the applicant.
		reason := textIf(slip.Slip != procedure.Receipt, c.reasonForApplicant(slip.Entry))
		papers = append(papers, Paper{Paper: slip, Title: plainTitles[view.SlipKind(slip.Slip)].In(c.Lang), Reason: reason})
	}
	documents := c.History.IssuedDocuments()
	for i, document := range documents {
		if !c.awaitsCorrection(document) {
			papers = append(papers, c.filesOf(document, c.paperTitle(document, documents[i+1:]))...)
		}
	}
	// Put a notice after the files of the same entry, which are more informative.
	papers = append(papers, notices...)

	// The sort is stable, so that the files of a document stay in their order.
	slices.SortStableFunc(papers, func(a, b Paper) int { return int(b.Seq - a.Seq) })
	return papers
}

// printablePapers returns what an officer can print for the applicant, newest first: [Case.Papers], and the notice of
// a transfer to another district.
func (c *Case) printablePapers() (papers []view.CasePaper) {
	if !c.IsReadable {
		return nil
	}

	if c.File.IsTransferred() {
		transfer := c.History.Ending()
		title := c.tr("Notice of transfer")
		papers = append(papers, view.CasePaper{Title: title, Kind: view.SlipTransfer, Entry: transfer.Seq, At: transfer.At})
	}
	for _, issued := range c.Papers() {
		paper := view.CasePaper{Title: issued.Title, Kind: view.SlipKind(issued.Slip), Entry: issued.Seq, At: issued.At}
		if issued.IsFile() {
			brought := c.History.EntryThatBrought(issued.Document)
			paper.File = fmt.Sprintf("%s@%d", FileRef(issued.Document.Name, issued.Position-1), brought.Seq)
		}
		papers = append(papers, paper)
	}
	return papers
}

// awaitsCorrection reports whether an officer has asked to replace an issued document, and a unit head has not yet
// decided on that request. The applicant must not get the document meanwhile, because the file may be another person's.
func (c *Case) awaitsCorrection(paper history.Paper) bool {
	return c.File.Pending != nil && journal.FindDocument(c.File.Pending.Documents, paper.Document.Name) != nil
}

// resultAwaitsCorrection reports whether a document of the case's decision is being withheld from the applicant,
// because a request to replace it is waiting for approval.
func (c *Case) resultAwaitsCorrection() bool {
	if c.File.Pending == nil {
		return false
	}
	isWithheld := func(paper history.Paper) bool { return paper.IsResult && c.awaitsCorrection(paper) }
	return slices.ContainsFunc(c.History.IssuedDocuments(), isWithheld)
}

// paperTitle returns the title that the applicant sees for an issued document. later lists the documents that were
// issued after this one, so that an old draft can be marked as replaced.
func (c *Case) paperTitle(document history.Paper, later []history.Paper) string {
	isDraft := func(paper history.Paper) bool { return paper.Document.Name == procedure.Draft }
	title := c.DocumentTitle(document.Document.Name)

	switch {
	case document.Document.Name == procedure.Signed && c.IsRefused(): // results and refusals use the same document name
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
func (c *Case) filesOf(document history.Paper, title string) []Paper {
	// There are no files if the document exists only on paper, or was erased.
	files, _, _ := record.DecodeFiles(record.Find(c.Private, document.Document.Commitment))

	papers := make([]Paper, len(files))
	for i := range papers {
		papers[i] = Paper{Paper: document, Position: i + 1, Title: title}
		if len(files) > 1 {
			papers[i].Title = c.tr("%s (file %d of %d)", title, i+1, len(files))
		}
	}
	return papers
}

// HasResult reports whether the office has decided the case and did not refuse the application. c.History must be
// loaded.
func (c *Case) HasResult() bool {
	return !c.History.Decided().IsZero() && c.History.RefusalInForce() == nil
}

// HasResultFile reports whether the office has issued a file of its decision, either a result or a refusal, to the
// applicant. See [Case.Papers].
func (c *Case) HasResultFile() bool {
	return slices.ContainsFunc(c.Papers(), func(paper Paper) bool { return paper.IsResult })
}
