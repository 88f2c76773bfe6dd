package casereader

import (
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/presenter"
)

// OpenQuestions returns the findings of a case that wait for an answer.
func OpenQuestions(d *presenter.Case) (list []casefile.Question) {
	found := d.Found()
	standing := finding.AnswerEntries(d.History)
	returned := answersToRewrite(d.History)
	for i := range found {
		if !finding.IsAnswered(found, i, standing) || finding.IsAnswered(found, i, returned) {
			list = append(list, QuestionOf(&found[i]))
		}
	}
	return list
}

// answersToRewrite returns the answers that a leader has returned since the last answer in a case. Their authors may
// answer again, even if another party's answer stands.
func answersToRewrite(h *finding.History) (returned []*casefile.Entry) {
	for i := range h.Entries {
		switch e := &h.Entries[i]; e.Kind {
		case casefile.Answered:
			returned = nil
		case casefile.AnswerReturned:
			returned = append(returned, h.Entries[e.Answer-1].Entry)
		}
	}
	return returned
}

// MayAnswer returns a test of whether person, who acts for whom, may answer a question. The
// person casefile.Engine means anybody.
func MayAnswer(d *presenter.Case, person, whom string, now time.Time) func(casefile.Question) bool {
	return func(q casefile.Question) bool {
		return person == casefile.Engine || casefile.MayAnswer(d.Machine, d.Register.Timeline, d.File, q, person, whom, now)
	}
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
