package console

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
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
	Cited         bool // a finding cites this entry
	Refused, Auto bool
	Note          *marginNote // starts in this row
	InNote        bool        // the row is covered by a note that starts above
	EndsNote      bool        // the last row that a note covers
}

// paperLink is a paper of a case. URL is "" if the user may not see it or it is not
// stored here.
type paperLink struct{ Title, URL string }

// marginNote is a table cell of findings that spans the entries they cite.
type marginNote struct {
	Rows     int
	Findings []findingNote
}

type findingNote struct {
	ID          string
	Number      int
	Title       string
	Message     string
	Praise      bool
	Answers     []view.Entry
	AwaitedFrom string
	AnswerURL   string // "" unless the user can answer the finding
}

// addJournal adds a row for each entry, with the findings in the margin.
func (p *casePage) addJournal(doc *view.CaseDetail, lang i18n.Lang) {
	cal, last := doc.Calendar, calendar.Date(0)
	p.Rows = make([]journalRow, len(doc.Journal))
	for i := range doc.Journal {
		e := &doc.Journal[i]
		row := journalRow{
			Seq: e.Seq, Clock: cal.Local(e.At).Format("15:04"), Actor: e.By, Title: capitalise(e.Brief.Action), To: e.Brief.Destination,
			Reason: e.ReasonText, Erased: e.Erased, Refused: e.Kind == casefile.RefusedByPolicy, Auto: e.Actor == casefile.Engine,
		}
		if d := cal.DateOf(e.At); d != last {
			row.Day, last = dayLabel(d, lang), d
		}
		for j := range doc.Children {
			row.Title = strings.Replace(row.Title, doc.Children[j].Number, watch.Number(doc.Children[j].Number), 1)
		}
		if row.Auto {
			row.Actor = say(lang, "tự động", "automatic")
		}
		for _, paper := range e.Brief.Papers {
			row.Papers = append(row.Papers, paperLink{paper.Title, paperURL(doc.Number, e.Seq, paper)})
		}
		p.Rows[i] = row
	}
	p.addNotes(doc)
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

// addNotes places each finding beside the entries that it cites. Findings whose ranges
// of entries overlap share a note.
func (p *casePage) addNotes(doc *view.CaseDetail) {
	type span struct {
		from, to int   // rows; to is exclusive
		findings []int // indexes into doc.Findings
	}
	var spans []span
	for i := range doc.Findings {
		cited := doc.Findings[i].Entries
		if len(cited) == 0 || int(slices.Max(cited)) > len(p.Rows) {
			continue
		}
		for _, seq := range cited {
			p.Rows[seq-1].Cited = true
		}
		spans = append(spans, span{int(slices.Min(cited)) - 1, int(slices.Max(cited)), []int{i}})
	}
	slices.SortFunc(spans, func(a, b span) int { return a.from - b.from })
	var joined []span
	for _, s := range spans {
		if n := len(joined) - 1; n >= 0 && s.from < joined[n].to {
			joined[n].to, joined[n].findings = max(joined[n].to, s.to), append(joined[n].findings, s.findings...)
			continue
		}
		joined = append(joined, s)
	}
	for _, s := range joined {
		note := &marginNote{Rows: s.to - s.from}
		slices.Sort(s.findings)
		for _, i := range s.findings {
			note.Findings = append(note.Findings, newFindingNote(i, &doc.Findings[i]))
		}
		p.Rows[s.from].Note, p.Rows[s.to-1].EndsNote = note, true
		for i := s.from + 1; i < s.to; i++ {
			p.Rows[i].InNote = true
		}
	}
	p.HasNotes = len(joined) > 0
}

// newFindingNote returns the note for the finding with index i.
func newFindingNote(i int, f *view.Finding) findingNote {
	note := findingNote{
		ID: f.ID, Number: i + 1, Title: f.Title, Message: capitalise(f.Message),
		Praise: f.IsPraise(), Answers: f.Answers,
	}
	if len(f.Answers) == 0 {
		note.AwaitedFrom = strings.Join(f.Asked, "; ")
	}
	return note
}

// linkAnswerForm links each of the given findings to the form for answering it, and
// reports whether all of them appear on the page.
func (p *casePage) linkAnswerForm(findings []view.Choice, formURL string) bool {
	placed := 0
	for i := range p.Rows {
		if p.Rows[i].Note == nil {
			continue
		}
		for j := range p.Rows[i].Note.Findings {
			f := &p.Rows[i].Note.Findings[j]
			if slices.ContainsFunc(findings, func(c view.Choice) bool { return c.Value == f.ID }) {
				f.AnswerURL = strings.Replace(formURL, "#", "&finding="+url.QueryEscape(f.ID)+"#", 1)
				placed++
			}
		}
	}
	return placed == len(findings)
}
