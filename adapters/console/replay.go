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

// replayView is a case as it stood after an entry of its journal, or at an instant: who had
// it, what they owed, and where in the procedure it was. Its way is drawn whole, and what
// came later is faint.
type replayView struct {
	caseView
	Entry, Last   int64
	When          string // the entry was made
	At            string // the instant that was asked for, "" for that of the entry
	Before, After string // the ways to its neighbours, "" at the ends
	Back          string // the way to the case as it is now
	Deed          entryView
	Found         []findingView // what the entry proved
	Stops         []stopView
	Checked       *checkedView // the whole journal, as it is now
	Chain         []linkView
}

// stopView is a state on the road of the procedure.
type stopView struct {
	Title      string
	Road       template.HTML
	Been, Here bool
}

// linkView is an entry in the chain of a journal.
type linkView struct {
	Seq     int64
	Hash    string
	Address string
	Here    bool // the case is shown as after it
	Later   bool // it was not there yet
}

// replay shows a case as it stood after an entry of its journal, or at an instant, with the
// people and dues of then. Nothing can be done there.
func (v *visit) replay(c *engine.Case, q url.Values) error {
	then, err := v.then(c, q)
	if err != nil {
		return err
	}
	past := *v
	past.Engine = then
	if past.now, err = then.Now(v.ctx()); err != nil {
		return err
	}
	was, err := then.Case(v.ctx(), c.District, c.ID)
	if err != nil {
		return err
	}
	p := replayView{Entry: was.Seq, Last: max(c.Seq, was.Seq), Back: caseAddress(c), When: view.LongDue(v.home.Calendar, was.At).In(v.lang)}
	if p.caseView, err = past.tell(&was); err != nil {
		return err
	}
	p.Deed = p.Rows[len(p.Rows)-1]
	p.Deed.Title = lower(p.Deed.Title)
	if q.Get("at") != "" {
		p.At = upper(view.LongDue(v.home.Calendar, past.now.Add(calendar.Tick)).In(v.lang)) // the end of a day is its last instant
	}
	if p.Entry > 1 {
		p.Before = p.address(p.Entry - 1)
	}
	if p.Entry < p.Last {
		p.After = p.address(p.Entry + 1)
	}
	if err := v.whole(&past, &p, &was); err != nil {
		return err
	}
	if err := v.chain(&p, c); err != nil {
		return err
	}
	return v.show(http.StatusOK, "replay.html", p)
}

// address is that of the case as it stood after an entry.
func (p *replayView) address(entry int64) string {
	return p.Back + "?entry=" + strconv.FormatInt(entry, 10)
}

// then is an engine that answers as of the entry or the instant which an address names.
func (v *visit) then(c *engine.Case, q url.Values) (*engine.Engine, error) {
	if q.Get("at") != "" {
		at, err := view.ParseAsOf(q.Get("at"), v.home.Calendar.Offset())
		if err != nil {
			return nil, badDate(q.Get("at"))
		}
		return v.AsOf(v.ctx(), at)
	}
	n, _ := strconv.ParseInt(q.Get("entry"), 10, 64) // what is no number is the beginning
	return v.AsOfEntry(v.ctx(), c.District, c.ID, min(max(n, 1), c.Seq))
}

// whole draws the way of the case until now, on one axis whatever entry is shown, with the
// signs that could be seen in the past. The dates of then stand in words.
func (v *visit) whole(past *visit, p *replayView, was *engine.Case) error {
	h, err := v.History(v.ctx(), was.District, was.ID)
	if err != nil {
		return err
	}
	then, err := past.History(v.ctx(), was.District, was.ID)
	if err != nil {
		return err
	}
	names, err := view.FetchNames(v.ctx(), v.Engine, was)
	if err != nil {
		return err
	}
	way := view.NewThread(h, &names, v.lang)
	view.AnnotateThread(&way, was, then, p.findings, v.lang)
	way.Limits, way.Result, way.ViewedAt = nil, time.Time{}, past.now
	v.draw(&p.caseView, &way, h.Calendar)
	for i := range p.findings {
		if f := &p.findings[i]; len(f.Entries) > 0 && slices.Max(f.Entries) == p.Entry {
			p.Found = append(p.Found, newFinding(i, f))
		}
	}
	return v.stops(p, was, then.Case.StateCounts)
}

// stops are the states of the procedure in the order of its road.
func (v *visit) stops(p *replayView, c *engine.Case, entered []casefile.Tally) error {
	m, d, err := v.Procedure(v.ctx(), c.Procedure, c.Version)
	if err != nil {
		return err
	}
	r := newRoad(m, d).in(slim)
	for i := range r.rows {
		s := r.state(i)
		been := slices.ContainsFunc(entered, func(t casefile.Tally) bool { return t.Name == s.Name })
		p.Stops = append(p.Stops, stopView{Road: r.draw(i), Title: s.Duty.In(v.lang), Been: been, Here: c.State == s.Name})
	}
	end := stopView{Title: r.last.Title.In(v.lang), Road: r.end(), Here: c.Outcome != ""}
	if end.Here {
		end.Title = c.StateTitle.In(v.lang)
	}
	p.Stops = append(p.Stops, end)
	return nil
}

// chain checks a case again, and shows by what its entries are bound to each other.
func (v *visit) chain(p *replayView, c *engine.Case) error {
	found, err := v.AuditCase(v.ctx(), c.District, c.ID)
	if err != nil {
		return err
	}
	p.Checked = v.checked(&found)
	hashes, err := v.EntryHashes(v.ctx(), c.District, c.ID)
	for i, h := range hashes {
		seq := int64(i) + 1
		p.Chain = append(p.Chain, linkView{seq, fmt.Sprintf("%.5x", h)[:5], p.address(seq), seq == p.Entry, seq > p.Entry})
	}
	return err
}
