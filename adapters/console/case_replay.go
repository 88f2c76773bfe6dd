package console

import (
	"fmt"
	"html/template"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/view"
)

// replayPage shows a case as it was after an entry or at an instant: its holder, duty
// and state. The whole thread is drawn, with the later part faded.
type replayPage struct {
	casePage
	Entry, Last          int64
	When                 string // when the entry was made
	At                   string // the requested instant; "" if an entry was requested
	PreviousURL, NextURL string // the neighbouring entries; "" at either end
	CaseURL              string // the case as it is now
	Row                  journalRow
	Findings             []findingNote // the findings that this entry completed
	States               []replayState
	Audit                *auditResult // covers the whole journal as it is now
	Chain                []chainLink
}

// replayState is a state in the diagram of the procedure.
type replayState struct {
	Title            string
	Diagram          template.HTML
	Visited, Current bool
}

// chainLink is an entry in the hash chain of the journal.
type chainLink struct {
	Seq     int64
	Hash    string
	URL     string
	Current bool // the entry being shown
	Later   bool // it comes after the entry being shown
}

// showReplay renders a read-only view of a case in the past, with the officers and due
// dates of that time.
func (req *request) showReplay(c *engine.Case, q url.Values) error {
	pastEngine, err := req.engineAsOf(c, q)
	if err != nil {
		return err
	}
	past := *req
	past.Engine = pastEngine
	if past.now, err = pastEngine.Now(req.ctx()); err != nil {
		return err
	}
	pastCase, err := pastEngine.Case(req.ctx(), c.District, c.ID)
	if err != nil {
		return err
	}
	p := replayPage{
		Entry: pastCase.Seq, Last: max(c.Seq, pastCase.Seq), CaseURL: caseURL(c),
		When: view.LongDue(req.home.Calendar, pastCase.At).In(req.lang),
	}
	if p.casePage, err = past.buildCasePage(&pastCase); err != nil {
		return err
	}
	p.Row = p.Rows[len(p.Rows)-1]
	p.Row.Title = uncapitalise(p.Row.Title)
	if q.Get("at") != "" {
		p.At = capitalise(view.LongDue(req.home.Calendar, past.now.Add(calendar.Tick)).In(req.lang)) // a date means its last tick; show it as the end of that day
	}
	if p.Entry > 1 {
		p.PreviousURL = p.entryURL(p.Entry - 1)
	}
	if p.Entry < p.Last {
		p.NextURL = p.entryURL(p.Entry + 1)
	}
	if err := req.addFullThread(&past, &p, &pastCase); err != nil {
		return err
	}
	if err := req.addChain(&p, c); err != nil {
		return err
	}
	return req.render(http.StatusOK, "case_replay.html", p)
}

// entryURL returns the URL of the replay after an entry.
func (p *replayPage) entryURL(entry int64) string {
	return p.CaseURL + "?entry=" + strconv.FormatInt(entry, 10)
}

// engineAsOf returns an engine that reads as of the instant (?at) or entry (?entry) in
// q.
func (req *request) engineAsOf(c *engine.Case, q url.Values) (*engine.Engine, error) {
	if q.Get("at") != "" {
		at, err := view.ParseAsOf(q.Get("at"), req.home.Calendar.Offset())
		if err != nil {
			return nil, badDate(q.Get("at"))
		}
		return req.AsOf(req.ctx(), at)
	}
	n, _ := strconv.ParseInt(q.Get("entry"), 10, 64) // an invalid number means the first entry
	return req.AsOfEntry(req.ctx(), c.District, c.ID, min(max(n, 1), c.Seq))
}

// addFullThread draws the thread up to the present, so that the axis is the same for
// every entry, and marks only the findings known at the time. It omits the time limits,
// which the page gives as text.
func (req *request) addFullThread(past *request, p *replayPage, pastCase *engine.Case) error {
	h, err := req.History(req.ctx(), pastCase.District, pastCase.ID)
	if err != nil {
		return err
	}
	pastHistory, err := past.History(req.ctx(), pastCase.District, pastCase.ID)
	if err != nil {
		return err
	}
	names, err := view.FetchNames(req.ctx(), req.Engine, pastCase)
	if err != nil {
		return err
	}
	t := view.NewTimeline(h, &names, req.lang)
	view.AnnotateTimeline(&t, pastCase, pastHistory, p.findings, req.lang)
	t.Limits, t.Result, t.ViewedAt = nil, time.Time{}, past.now
	req.drawThread(&p.casePage, &t, h.Calendar)
	for i := range p.findings {
		if f := &p.findings[i]; len(f.Entries) > 0 && slices.Max(f.Entries) == p.Entry {
			p.Findings = append(p.Findings, newFindingNote(i, f))
		}
	}
	return req.addStates(p, pastCase, pastHistory.Case.StateCounts)
}

// addStates adds the diagram of the procedure and marks the states visited so far.
func (req *request) addStates(p *replayPage, c *engine.Case, entered []casefile.Tally) error {
	m, d, err := req.Procedure(req.ctx(), c.Procedure, c.Version)
	if err != nil {
		return err
	}
	g := newDiagram(m, d).withGeometry(replayGeometry)
	for i := range g.rows {
		s := g.state(i)
		visited := slices.ContainsFunc(entered, func(t casefile.Tally) bool { return t.Name == s.Name })
		p.States = append(p.States, replayState{Diagram: g.drawRow(i), Title: s.Duty.In(req.lang), Visited: visited, Current: c.State == s.Name})
	}
	end := replayState{Title: g.result.Title.In(req.lang), Diagram: g.drawEnd(), Current: c.Outcome != ""}
	if end.Current {
		end.Title = c.StateTitle.In(req.lang)
	}
	p.States = append(p.States, end)
	return nil
}

// addChain audits the case and adds the hashes of its entries.
func (req *request) addChain(p *replayPage, c *engine.Case) error {
	verdict, err := req.AuditCase(req.ctx(), c.District, c.ID)
	if err != nil {
		return err
	}
	p.Audit = req.newAuditResult(&verdict)
	hashes, err := req.EntryHashes(req.ctx(), c.District, c.ID)
	for i, h := range hashes {
		seq := int64(i) + 1
		p.Chain = append(p.Chain, chainLink{seq, fmt.Sprintf("%.5x", h)[:5], p.entryURL(seq), seq == p.Entry, seq > p.Entry})
	}
	return err
}
