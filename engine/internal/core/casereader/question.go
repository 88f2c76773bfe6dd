package casereader

import (
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/presenter"
)

// OpenQuestions returns the findings of a case that wait for an answer: those that have none, and those whose answer
// a leader has returned. The case must have its history.
func OpenQuestions(c *presenter.Case) []casefile.Question {
	found := c.Found()
	standing := finding.AnswerEntries(c.History)
	returned := answersToRewrite(c.History)

	var open []casefile.Question
	for i := range found {
		if !finding.IsAnswered(found, i, standing) || finding.IsAnswered(found, i, returned) {
			open = append(open, QuestionOf(&found[i]))
		}
	}
	return open
}

// answersToRewrite returns the answers that a leader has returned since the last answer in a case. Their authors may
// answer again, even if another party's answer stands.
func answersToRewrite(h *finding.History) (returned []*casefile.Entry) {
	for i := range h.Entries {
		entry := &h.Entries[i]
		switch entry.Kind {
		case casefile.Answered:
			returned = nil
		case casefile.AnswerReturned:
			returned = append(returned, h.Entries[entry.Answer-1].Entry) // sequence numbers count from 1
		}
	}
	return returned
}

// MayAnswer returns a test of whether person, who acts for whom, may answer a question. The
// person casefile.Engine means anybody.
func MayAnswer(c *presenter.Case, person, whom string, now time.Time) func(casefile.Question) bool {
	if person == casefile.Engine {
		return func(casefile.Question) bool { return true }
	}
	return casefile.MayAnswer(c.Machine, c.Register.Timeline, c.File, person, whom, now)
}

// QuestionOf addresses a finding to the parties that answer for it. Whoever only routed the
// case cannot answer in their place.
func QuestionOf(f *finding.Finding) casefile.Question {
	q := casefile.Question{Indicator: f.Indicator, Cites: f.Cites}
	for _, p := range f.Answerable() {
		q.Parties = append(q.Parties, casefile.Holder{Unit: p.Unit, Officer: p.Officer})
	}
	return q
}
