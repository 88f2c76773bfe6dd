package casework

import (
	"net/url"
	"slices"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// paperRow is one line in the section of a case's page that lists its papers.
type paperRow struct {
	ui.DocumentLink
	Note string // when the paper was issued
}

// printTitles has the text of the link that prints each kind of slip.
var printTitles = map[view.SlipKind]i18n.Text{
	view.SlipReceipt:    i18n.T("Print the receipt"),
	view.SlipSupplement: i18n.T("Print the request for documents"),
	view.SlipRefusal:    i18n.T("Print the refusal"),
	view.SlipApology:    i18n.T("Print the apology"),
	view.SlipNotice:     i18n.T("Print the notice for the applicant"),
	view.SlipStop:       i18n.T("Print the notice for the applicant"),
	view.SlipTransfer:   i18n.T("Print the notice for the applicant"),
}

// paperRows lists all that can be printed for a case's applicant: any draft, and then the issued papers from the newest.
func paperRows(req *ui.Request, c *view.CaseDetail) (rows []paperRow) {
	add := func(title string, paper *view.CasePaper, note string) {
		rows = append(rows, paperRow{ui.DocumentLink{Title: title, URL: paperURL(c.Number, paper)}, note})
	}
	if draft := c.ResultSummary.ToSign; draft != nil {
		add(draft.Title, draft, req.Tr("Draft for signing"))
	}
	for i := range c.Papers {
		add(c.Papers[i].Title, &c.Papers[i], view.FormatTime(c.Papers[i].At, c.Zone))
	}
	return rows
}

// paperURL returns the address of a paper of the case with the given number. A slip without an entry or an event is the
// latest of its kind.
func paperURL(number string, paper *view.CasePaper) string {
	if paper.Entry != 0 {
		return attachmentURL(number, paper.Entry, view.EntryDocument{Document: paper.File, Slip: paper.Kind})
	}
	address := ui.CaseURL(number) + "/" + string(paper.Kind)
	if paper.Event != "" {
		address += "?draft=" + url.QueryEscape(paper.Event)
	}
	return address
}

// printLink returns the link that invites the user to print a slip.
func printLink(req *ui.Request, number string, paper *view.CasePaper) ui.DocumentLink {
	link := ui.DocumentLink{Title: printTitles[paper.Kind].In(req.Lang), URL: paperURL(number, paper)}
	if paper.Event != "" {
		link.Title = req.Tr("Print for signing")
	}
	return link
}

// papersAfter returns links to the slips that should be printed now that the user has made entry: those that it issued,
// corrected or handed over, and the draft that it sent for signing.
func papersAfter(req *ui.Request, c *view.CaseDetail, entry *view.Entry) (links []ui.DocumentLink) {
	isPromise := func(change view.TimerChange) bool { return change.Kind == string(sla.Promise) }
	isNeededAgain := map[view.SlipKind]bool{
		// A correction or a payment may change what the receipt says. A case that the desk ended at once has not had it printed.
		view.SlipReceipt: entry.Kind.Effects()&journal.ReplacesValues != 0 || entry.Amount != 0 || req.R.URL.Query().Has(atCounterParam),
		view.SlipApology: slices.ContainsFunc(entry.TimerChanges, isPromise),
		view.SlipRefusal: entry.Outcome != "" && c.HandedOver != nil && c.ResultSummary.IsRefusal,
	}

	isOffered := map[view.SlipKind]bool{}
	for _, paper := range c.Papers {
		if paper.Kind != "" && !isOffered[paper.Kind] && (paper.Entry == entry.Seq || isNeededAgain[paper.Kind]) {
			isOffered[paper.Kind] = true
			links = append(links, printLink(req, c.Number, &view.CasePaper{Kind: paper.Kind}))
		}
	}
	if draft := c.ResultSummary.ToSign; draft != nil && entry.To != "" {
		links = append(links, printLink(req, c.Number, draft))
	}
	return links
}
