package webui

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/view"
)

// promptNote is a leader's reminder or question to which nobody has responded yet.
type promptNote struct {
	Title, When, Words string
	Answer             *moveButton // nil unless the user is asked
}

// reviewNote is an answer that the user, as a leader, can accept or return.
type reviewNote struct {
	By, When, Words string
	Question        string
	Moves           []moveButton
}

// reminderRow is a reminder that is no longer open.
type reminderRow struct {
	When, By, Words string
	Response        string // what the holder did next, or ""
}

// pastReminders returns the reminders that have no note of their own, the newest first.
func (req *request) pastReminders(c *view.CaseDetail) (rows []reminderRow) {
	for i, e := range slices.Backward(c.Journal) {
		if e.Kind != casefile.Reminded || slices.ContainsFunc(c.Prompts, func(x view.Prompt) bool { return x.Seq == e.Seq }) {
			continue
		}
		row := reminderRow{When: req.formatMoment(c, e.Seq), By: e.By, Words: e.ReasonText}
		later := c.Journal[i+1:]
		if at := slices.IndexFunc(later, func(x view.Entry) bool { return e.Officer != "" && (x.Actor == e.Officer || x.For == e.Officer) }); at >= 0 {
			next := &later[at]
			row.Response = req.formatMoment(c, next.Seq) + ", " + next.By + ": " + view.Uncapitalise(shortTitle(next.Brief.Action))
		}
		rows = append(rows, row)
	}
	return rows
}

// lastExplanation returns what the user last told a leader, unless it was returned.
func (req *request) lastExplanation(c *view.CaseDetail) string {
	for _, e := range slices.Backward(c.Journal) {
		if e.Event == engine.Explain && e.Actor == req.user.Officer && (e.Review == nil || e.Review.Accepted) {
			return e.ReasonText
		}
	}
	return ""
}

// addSupervision adds what leaders have asked, and the answers that the user can review.
func (req *request) addSupervision(p *casePage, c *view.CaseDetail) {
	explain := findOption(c.Next, engine.Explain)
	for _, x := range c.Prompts {
		note := promptNote{Title: view.Capitalise(x.Message), When: c.Calendar.Local(x.At).Format("15:04")}
		if c.External == nil {
			note.When = req.formatMoment(c, x.Seq)
			note.Words = c.Journal[x.Seq-1].ReasonText
		}
		if x.Kind == casefile.Asked && explain != nil && explain.Possible && x.Officer == cmp.Or(deref(explain.For), req.user.Officer) {
			note.Answer = new(newMoveButton(&c.Case, explain))
			p.Question = &note
			explain = nil // one explanation answers all who ask
			continue
		}
		p.Prompts = append(p.Prompts, note)
	}
	accept := findOption(c.Next, engine.AcceptAnswer)
	if accept == nil || !accept.Possible {
		return
	}
	for _, choice := range accept.Fields[0].Choices {
		seq, _ := strconv.ParseInt(choice.Value, 10, 64) // the engine wrote it
		e := &c.Journal[seq-1]
		yes := newMoveButton(&c.Case, accept)
		yes.Title = req.say("Accept it")
		yes.Answer = seq
		yes.Primary = !p.hasDecision()
		note := reviewNote{By: e.By, When: req.formatMoment(c, seq), Words: e.ReasonText, Question: questionOf(c, e), Moves: []moveButton{yes}}
		if back := findOption(c.Next, engine.ReturnAnswer); back != nil && back.Possible {
			no := newMoveButton(&c.Case, back)
			no.Title = req.say("Ask for more")
			no.FormURL = strings.Replace(formURL(c.Number, back.Event), "#", "&answer="+choice.Value+"#", 1)
			note.Moves = append(note.Moves, no)
		}
		p.Reviews = append(p.Reviews, note)
		for i := range p.Findings { // it is shown once, where it is reviewed
			line := &p.Findings[i]
			line.Answers = slices.DeleteFunc(line.Answers, func(a view.Entry) bool { return a.Seq == seq })
		}
	}
}

// hasDecision reports whether a form or a note asks the user to decide. Its button is then the filled one.
func (p *casePage) hasDecision() bool {
	return p.Form != nil || len(p.Reviews) > 0 || p.Pending != nil && len(p.Pending.Moves) > 0 && p.Pending.Moves[0].Primary
}

// questionOf returns what an answer is about: a finding, or the last question to its author.
func questionOf(c *view.CaseDetail, answer *view.Entry) string {
	for i := range c.Findings {
		if f := &c.Findings[i]; slices.ContainsFunc(f.Answers, func(e view.Entry) bool { return e.Seq == answer.Seq }) {
			return sentence(f.Message)
		}
	}
	for _, e := range slices.Backward(c.Journal[:answer.Seq]) {
		if e.Kind == casefile.Asked && e.Officer == answer.Actor {
			return e.By + ": " + e.ReasonText
		}
	}
	return ""
}

// formatMoment returns when an entry was made.
func (req *request) formatMoment(c *view.CaseDetail, seq int64) string {
	at := c.Journal[seq-1].At
	return c.Calendar.Local(at).Format("15:04 ") + view.ShortDate(c.Calendar.DateOf(at)).In(req.lang)
}
