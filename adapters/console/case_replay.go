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

// replayPage is a case as it stood after an entry of its journal, or at an instant: who had
// it, what they owed, and where in the procedure it was. Its way is drawn whole, and what
// came later is faint.
type replayPage struct {
	casePage
	Entry, Last          int64
	When                 string // the entry was made
	At                   string // the instant that was asked for, "" for that of the entry
	PreviousURL, NextURL string // the ways to its neighbours, "" at the ends
	CaseURL              string // the way to the case as it is now
	Row                  journalRow
	Findings             []findingNote // what the entry proved
	States               []replayState
	Audit                *auditResult // the whole journal, as it is now
	Chain                []chainLink
}

// replayState is a state on the road of the procedure.
type replayState struct {
	Title            string
	Diagram          template.HTML
	Visited, Current bool
}

// chainLink is an entry in the chain of a journal.
type chainLink struct {
	Seq     int64
	Hash    string
	URL     string
	Current bool // the case is shown as after it
	Later   bool // it was not there yet
}

// showReplay shows a case as it stood after an entry of its journal, or at an instant, with the
// people and dues of then. Nothing can be done there.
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
	p := replayPage{Entry: pastCase.Seq, Last: max(c.Seq, pastCase.Seq), CaseURL: caseURL(c), When: view.LongDue(req.home.Calendar, pastCase.At).In(req.lang)}
	if p.casePage, err = past.buildCasePage(&pastCase); err != nil {
		return err
	}
	p.Row = p.Rows[len(p.Rows)-1]
	p.Row.Title = uncapitalise(p.Row.Title)
	if q.Get("at") != "" {
		p.At = capitalise(view.LongDue(req.home.Calendar, past.now.Add(calendar.Tick)).In(req.lang)) // the end of a day is its last instant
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

// entryURL is that of the case as it stood after an entry.
func (p *replayPage) entryURL(entry int64) string {
	return p.CaseURL + "?entry=" + strconv.FormatInt(entry, 10)
}

// engineAsOf is an engine that answers as of the entry or the instant which an address names.
func (req *request) engineAsOf(c *engine.Case, q url.Values) (*engine.Engine, error) {
	if q.Get("at") != "" {
		at, err := view.ParseAsOf(q.Get("at"), req.home.Calendar.Offset())
		if err != nil {
			return nil, badDate(q.Get("at"))
		}
		return req.AsOf(req.ctx(), at)
	}
	n, _ := strconv.ParseInt(q.Get("entry"), 10, 64) // what is no number is the beginning
	return req.AsOfEntry(req.ctx(), c.District, c.ID, min(max(n, 1), c.Seq))
}

// addFullThread draws the way of the case until now, on one axis whatever entry is shown, with the
// signs that could be seen in the past. The dates of then stand in words.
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
	t := view.NewThread(h, &names, req.lang)
	view.AnnotateThread(&t, pastCase, pastHistory, p.findings, req.lang)
	t.Limits, t.Result, t.ViewedAt = nil, time.Time{}, past.now
	req.drawThread(&p.casePage, &t, h.Calendar)
	for i := range p.findings {
		if f := &p.findings[i]; len(f.Entries) > 0 && slices.Max(f.Entries) == p.Entry {
			p.Findings = append(p.Findings, newFindingNote(i, f))
		}
	}
	return req.addStates(p, pastCase, pastHistory.Case.StateCounts)
}

// addStates are the states of the procedure in the order of its road.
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

// addChain checks a case again, and shows by what its entries are bound to each other.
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
