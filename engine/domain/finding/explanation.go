package finding

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// Question returns the form in which an explanation records that it answers f.
func (f *Finding) Question() journal.Question {
	q := journal.Question{Indicator: f.Indicator, Evidence: f.Evidence}
	for _, p := range f.Parties {
		q.Parties = append(q.Parties, journal.Assignee{Unit: p.Unit, Officer: p.Officer})
	}
	return q
}

// IsAskedBy reports whether q is exactly f.Question().
func (f *Finding) IsAskedBy(q journal.Question) bool {
	own := f.Question()
	return own.Indicator == q.Indicator && slices.Equal(own.Evidence, q.Evidence) && slices.Equal(own.Parties, q.Parties)
}

// OpenQuestions returns a question for each of found, the findings of the case in h, that needs an explanation. A
// finding needs one if it names somebody and has no answer, or if a head has just sent an answer to it back.
func OpenQuestions(h *History, found []Finding) (open []journal.Question) {
	// Any new explanation counts as rewriting all that were sent back before it.
	var returned []*journal.Entry
	for i := range h.Entries {
		switch e := &h.Entries[i]; {
		case len(e.Questions) > 0:
			returned = nil
		case e.Kind == journal.AnswerReturned:
			returned = append(returned, h.Entries[e.Answer-1].Entry)
		}
	}

	answers := AnswerEntries(h)
	for i := range found {
		if !found[i].IsRoute() && (!IsAnswered(found, i, answers) || IsAnswered(found, i, returned)) {
			open = append(open, found[i].Question())
		}
	}
	return open
}

// AcceptedAnswers returns the explanations in h that a head has accepted.
func AcceptedAnswers(h *History) (accepted []*journal.Entry) {
	for i := range h.Entries {
		if e := &h.Entries[i]; e.Kind == journal.AnswerAccepted {
			accepted = append(accepted, h.Entries[e.Answer-1].Entry)
		}
	}
	return accepted
}

// OpenRequests returns the heads' requests for an explanation that officers have yet to answer. A finding alone is no
// such request. find returns the case's findings, and is called only if the result depends on them.
func OpenRequests(h *History, find func() []Finding) (open []casefile.Prompt) {
	for _, prompt := range h.Case.Prompts {
		if prompt.Kind == journal.Asked {
			open = append(open, prompt)
		}
	}

	// Older editions made no prompt when a head sent back the answer to a finding. Such a request is open for as long
	// as the finding has no other answer.
	for _, e := range slices.Backward(h.Entries) {
		if e.Kind != journal.AnswerReturned || e.Rules.UnitesExplanations() {
			continue
		}
		returned, found := h.Entries[e.Answer-1].Entry, find()
		author := cmp.Or(returned.For, returned.Actor)
		isToAuthor := func(p casefile.Prompt) bool { return p.Officer == author }
		wasCovered := func(i int) bool { return IsAnswered(found, i, []*journal.Entry{returned}) }
		if !slices.ContainsFunc(open, isToAuthor) && slices.ContainsFunc(ToFollowUp(found, AnswerEntries(h)), wasCovered) {
			open = append(open, casefile.Prompt{Seq: e.Seq, At: e.At, Kind: journal.Asked, By: e.Actor, Officer: author})
		}
	}
	return open
}

// Explanation says what an officer's explanation replies to.
type Explanation struct {
	// Seq is the explanation's entry. Request is the entry in which a head had asked for it or for more detail, or 0 if
	// it was given unasked.
	Seq, Request int64
	// Findings holds the indexes of the findings that the explanation answers, and that its acceptance therefore
	// settles.
	Findings []int
}

// Explanations returns all the explanations in h, oldest first. found holds the case's findings.
func Explanations(h *History, found []Finding) (all []Explanation) {
	requests := map[string]int64{} // by officer
	for i := range h.Entries {
		switch e := h.Entries[i].Entry; {
		case e.Kind == journal.Asked:
			requests[e.Officer] = e.Seq
		case e.Kind == journal.AnswerReturned:
			returned := &h.Entries[e.Answer-1]
			requests[cmp.Or(returned.For, returned.Actor)] = e.Seq
		case e.Kind.IsExplanation():
			author := cmp.Or(e.For, e.Actor)
			explanation := Explanation{Seq: e.Seq, Request: requests[author]}
			delete(requests, author)
			for j := range found {
				if IsAnswered(found, j, []*journal.Entry{e}) {
					explanation.Findings = append(explanation.Findings, j)
				}
			}
			all = append(all, explanation)
		}
	}
	return all
}
