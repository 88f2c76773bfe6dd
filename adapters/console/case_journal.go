package console

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// journalRow is one entry in the journal table.
type journalRow struct {
	Seq           int64
	Day, Clock    string
	Actor         string
	Title, To     string
	Documents     []documentLink // those handed in, issued or asked for
	Reason        string
	Erased        bool
	Refused, Auto bool
}

// documentLink is a paper of a case. URL is "" if the user may not see it or it is not
// stored here.
type documentLink struct{ Title, URL string }

// addJournal adds a row for each entry, the newest first.
func (p *casePage) addJournal(doc *view.CaseDetail, lang i18n.Lang) {
	cal := doc.Calendar
	p.Rows = make([]journalRow, len(doc.Journal))
	for i := range doc.Journal {
		e := &doc.Journal[i]
		row := journalRow{
			Seq: e.Seq, Day: view.ShortDate(cal.DateOf(e.At)).In(lang), Clock: cal.Local(e.At).Format("15:04"), Actor: e.By, Title: view.Capitalise(e.Brief.Action), To: e.Brief.Destination,
			Reason: e.ReasonText, Erased: e.Erased, Refused: e.Kind == casefile.RefusedByPolicy, Auto: e.By == "",
		}
		for j := range doc.Children {
			row.Title = strings.Replace(row.Title, doc.Children[j].Number, externallist.Number(doc.Children[j].Number), 1)
		}
		if row.Auto {
			row.Actor = say(lang, "automatic")
		}
		if e.Channel == casefile.ChannelCommandLine {
			row.Actor += say(lang, " (from the command line)")
		}
		if e.Service != "" {
			row.Actor += say(lang, " (via the service ") + e.Service + ")"
		}
		row.Documents = entryLinks(doc.Number, e)
		p.Rows[i] = row
	}
	slices.Reverse(p.Rows)
}

// entryLinks returns the documents that an entry concerns.
func entryLinks(number string, e *view.Entry) (links []documentLink) {
	for _, attachment := range e.Brief.Documents {
		links = append(links, documentLink{attachment.Title, attachmentURL(number, e.Seq, attachment)})
	}
	return links
}

// attachmentURL returns the URL of a paper that an entry concerns, or "" if the user may not see it.
func attachmentURL(number string, seq int64, attachment view.EntryDocument) string {
	switch {
	case attachment.Document != "":
		return "/api/v1" + caseURL(number) + "/documents/" + url.PathEscape(attachment.Document)
	case attachment.Slip != "":
		return caseURL(number) + "/" + string(attachment.Slip) + "?entry=" + strconv.FormatInt(seq, 10)
	}
	return ""
}
