package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// This file has the command by which an officer explains a case, under both of its names, [journal.EventAnswer] and
// [journal.EventExplain]. One explanation answers the findings in [Command.Questions] that concern its author, and any
// request that a head has sent to that author.

// authoriseExplanation checks that the actor has something to explain, and returns the officer on whose behalf they
// act, or "".
func (d *env) authoriseExplanation(now time.Time) (string, error) {
	isAnswer := d.cmd.Event == journal.EventAnswer || d.cmd.NamesFindings
	refusal := textNotAsked
	if isAnswer {
		refusal = textNotConcerned
	}

	onBehalfOf, err := d.requirePrincipal(now, d.mayExplain, refusal)
	hasFinding := len(d.cmd.Questions) > 0 && len(d.cmd.Questions[0].Parties) > 0
	if err != nil && isAnswer && !hasFinding {
		return "", d.refuse(casefile.CodeNoFinding, textNoFinding)
	}
	return onBehalfOf, err
}

// mayExplain reports whether a head has asked person, or one of the command's findings concerns them. If the sender
// chose the findings, all of them must.
func (d *env) mayExplain(person string) bool {
	questions := d.cmd.Questions
	isAsked := d.c.IsAsked(person) && d.view.IsServing(person)
	switch {
	case !d.rules().UnitesExplanations() && d.cmd.Event == journal.EventExplain:
		return isAsked
	case !d.rules().UnitesExplanations():
		return len(questions) > 0 && d.isConcerned(person, &questions[0])
	case d.cmd.NamesFindings:
		return len(questions) > 0 && len(d.questionsTo(person)) == len(questions)
	}
	return isAsked || len(d.questionsTo(person)) > 0
}

// isConcerned reports whether person may answer q. They must be on the district's staff, and must be named in q or head
// a unit that is named in q.
func (d *env) isConcerned(person string, q *journal.Question) bool {
	return d.view.IsServing(person) && slices.ContainsFunc(q.Parties, func(h journal.Assignee) bool {
		return h.Officer == person || d.view.Leads(person, h.Unit)
	})
}

// questionsTo returns copies of the questions in Command.Questions that person may answer.
func (d *env) questionsTo(person string) []journal.Question {
	var questions []journal.Question
	for _, question := range d.cmd.Questions {
		if d.isConcerned(person, &question) {
			questions = append(questions, journal.Question{
				Indicator: question.Indicator,
				Evidence:  slices.Clone(question.Evidence),
				Parties:   slices.Clone(question.Parties),
			})
		}
	}
	return questions
}

func (d *decider) explain(e *journal.Entry) error {
	e.Kind = journal.Explained
	if d.cmd.Event == journal.EventAnswer {
		e.Kind = journal.Answered
	}
	if e.Kind == journal.Answered || d.rules().UnitesExplanations() {
		e.Questions = d.questionsTo(cmp.Or(e.For, e.Actor))
	}
	return d.emit(e)
}

// explanationForm lists in o the findings that the explanation would answer. It returns refused unchanged.
func (d *env) explanationForm(o *Option, refused error, _ time.Time) error {
	if refused == nil {
		o.Questions = d.questionsTo(cmp.Or(o.For, d.cmd.Actor))
	}
	return refused
}

// MayAnswer returns a function that reports whether person may now answer a finding of c, either personally or as the
// substitute of an absent officer. onBehalfOf names that officer, as [Command.For] does, and may be "".
func MayAnswer(
	m *procedure.Machine, org *organisation.Timeline, c *casefile.Case, person, onBehalfOf string, now time.Time,
) func(journal.Question) bool {
	return func(q journal.Question) bool {
		cmd := &Command{Actor: person, For: onBehalfOf, Questions: []journal.Question{q}, NamesFindings: true}
		d := env{m: m, org: org, c: c, cmd: cmd}
		d.setView(now)

		_, err := d.authoriseExplanation(now)
		return err == nil
	}
}
