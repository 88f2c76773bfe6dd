package console

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/watch"
)

// journalRow is one entry in the journal table.
type journalRow struct {
	Seq           int64
	Day, Clock    string
	Actor         string
	Title, To     string
	Papers        []paperLink // those handed in, issued or asked for
	Reason        string
	Erased        bool
	Refused, Auto bool
}

// paperLink is a paper of a case. URL is "" if the user may not see it or it is not
// stored here.
type paperLink struct{ Title, URL string }

// AddJournal adds a row for each entry, the newest first.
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
			row.Title = strings.Replace(row.Title, doc.Children[j].Number, watch.Number(doc.Children[j].Number), 1)
		}
		if row.Auto {
			row.Actor = say(lang, "tự động", "automatic")
		}
		if e.Channel == casefile.ChannelCommandLine {
			row.Actor += say(lang, " (từ dòng lệnh)", " (from the command line)")
		}
		if e.Service != "" {
			row.Actor += say(lang, " (qua dịch vụ ", " (via the service ") + e.Service + ")"
		}
		for _, paper := range e.Brief.Papers {
			row.Papers = append(row.Papers, paperLink{paper.Title, paperURL(doc.Number, e.Seq, paper)})
		}
		p.Rows[i] = row
	}
	slices.Reverse(p.Rows)
}

// paperURL returns the URL of a paper that an entry concerns, or "" if the user may not see it.
func paperURL(number string, seq int64, paper view.EntryPaper) string {
	switch {
	case paper.Document != "":
		return "/api/v1" + caseURL(number) + "/documents/" + url.PathEscape(paper.Document)
	case paper.Slip != "":
		return caseURL(number) + "/" + string(paper.Slip) + "?entry=" + strconv.FormatInt(seq, 10)
	}
	return ""
}
