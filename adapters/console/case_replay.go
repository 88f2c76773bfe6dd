package console

import (
	"errors"
	"html/template"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/calendar"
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
	Audit                *auditResult // of the whole journal as it is now; nil unless the user may audit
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
func (req *request) showReplay(c *view.CaseDetail, q url.Values) error {
	client, err := req.clientAsOf(c, q)
	if err != nil {
		return err
	}
	past, err := client.Case(req.ctx(), c.ID)
	if err != nil {
		return err
	}
	p := replayPage{
		casePage: req.newCasePage(&past), Entry: past.Seq, Last: max(c.Seq, past.Seq), CaseURL: caseURL(c.Number),
		When: view.LongTime(c.Calendar, past.At).In(req.lang),
	}
	p.layout = req.newLayout(p.Name+" "+p.Number, "")
	p.Row = p.Rows[0]
	p.Row.Title = view.Uncapitalise(p.Row.Title)
	if q.Get("at") != "" {
		p.At = view.Capitalise(view.LongTime(c.Calendar, past.AsOf.At.Add(calendar.Tick)).In(req.lang)) // a date means its last tick; show it as the end of that day
	}
	if p.Entry > 1 {
		p.PreviousURL = p.entryURL(p.Entry - 1)
	}
	if p.Entry < p.Last {
		p.NextURL = p.entryURL(p.Entry + 1)
	}
	req.addFullThread(&p, c, &past)
	if err := req.addStates(&p, &past); err != nil {
		return err
	}
	if err := req.addChain(&p, c.ID); err != nil {
		return err
	}
	return req.render(http.StatusOK, "case_replay.html", p)
}

// entryURL returns the URL of the replay after an entry.
func (p *replayPage) entryURL(entry int64) string {
	return p.CaseURL + "?entry=" + strconv.FormatInt(entry, 10)
}

// clientAsOf returns a client that answers as of the instant (?at) or entry (?entry) in q.
func (req *request) clientAsOf(c *view.CaseDetail, q url.Values) (*engine.Client, error) {
	if q.Get("at") != "" {
		at, err := view.ParseAsOf(q.Get("at"), c.Zone)
		if err != nil {
			return nil, badDate(q.Get("at"))
		}
		return req.client.At(at), nil
	}
	n, _ := strconv.ParseInt(q.Get("entry"), 10, 64) // an invalid number means the first entry
	return req.client.AtEntry(c.ID, min(max(n, 1), c.Seq)), nil
}

// addFullThread draws the thread up to the present, so that the axis is the same for
// every entry, and marks only the findings known at the time. It omits the time limits,
// which the page gives as text.
func (req *request) addFullThread(p *replayPage, present, past *view.CaseDetail) {
	t := present.Timeline
	t.Findings = past.Timeline.Findings
	t.ViewedAt = past.AsOf.At
	t.Limits, t.Result = nil, time.Time{}
	req.drawThread(&p.casePage, &t, present.Calendar)
	for i := range past.Findings {
		if f := &past.Findings[i]; len(f.Entries) > 0 && slices.Max(f.Entries) == p.Entry {
			p.Findings = append(p.Findings, newFindingNote(i, f))
		}
	}
}

// addStates adds the diagram of the procedure and marks the states visited so far.
func (req *request) addStates(p *replayPage, c *view.CaseDetail) error {
	doc, err := req.client.Procedure(req.ctx(), c.Procedure, c.Version)
	if err != nil {
		return err
	}
	g := newDiagram(doc.Machine, doc.Definition).withGeometry(replayGeometry)
	for i := range g.rows {
		s := g.state(i)
		visited := slices.ContainsFunc(c.Stages, func(stage view.Stage) bool { return stage.State == s.Name })
		p.States = append(p.States, replayState{Diagram: g.drawRow(i), Title: s.Duty.In(req.lang), Visited: visited, Current: c.State == s.Name})
	}
	end := replayState{Title: g.result.Title.In(req.lang), Diagram: g.drawEnd(), Current: c.Outcome != nil}
	if end.Current {
		end.Title = c.StateTitle
	}
	p.States = append(p.States, end)
	return nil
}

// addChain adds the audit of a case and the hashes of its entries, if the user may audit.
func (req *request) addChain(p *replayPage, id string) error {
	doc, err := audit.For(req.client).Audit(req.ctx(), id)
	if errors.Is(err, engine.ErrDenied) || errors.Is(err, engine.ErrNotFound) { // no audit finds a case that was received for another district
		return nil
	}
	p.Audit = req.newAuditResult(&doc.Audit)
	for i, hash := range doc.Hashes {
		seq := int64(i) + 1
		p.Chain = append(p.Chain, chainLink{seq, hash[:5], p.entryURL(seq), seq == p.Entry, seq > p.Entry})
	}
	return err
}
