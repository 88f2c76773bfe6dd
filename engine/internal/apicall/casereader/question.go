package casereader

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/lib/cache"
	"github.com/motcua/motcua/engine/internal/runtime/summary"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// OpenQuestions returns the findings in a case that still need an explanation. A finding needs one if nobody has
// answered it, or if a supervisor has sent the answer back. c.History must be loaded.
//
// Detecting findings in a long journal is expensive, so queries cache the result for such cases. The cached result is
// used until the case or its district's configuration changes, or the passing of time could change the findings.
func (r *Reader) OpenQuestions(c *presenter.Case) []journal.Question {
	if !r.IsQuery() || c.File.Seq < txn.MinLongJournal {
		return openQuestions(c, c.Found())
	}

	remembered := cache.Shared[store.Key, *longCaseQuestions](&r.Today.Node.Caches)
	key := record.CaseKey(c.File.District, c.File.ID)
	known, isKnown := remembered.Get(key)
	if !isKnown || !known.isValidFor(c) {
		known = findQuestions(c)
		remembered.Put(key, known)
	}
	return slices.Clone(known.open)
}

// longCaseQuestions caches the result of [Reader.OpenQuestions] for a case with a long journal. The open field is the
// result, and the other fields are used to check that it is still valid.
type longCaseQuestions struct {
	open []journal.Question

	head        [32]byte
	configLog   *configlog.State
	replacement finding.Replacement
	period      store.TimeRange // when the passing of time alone cannot change the result
}

// findQuestions computes the findings in a case that still need an explanation, and returns them as a cache entry for
// [Reader.OpenQuestions].
func findQuestions(c *presenter.Case) *longCaseQuestions {
	found, nextChange := finding.FindWithNext(c.ConfigLog, c.History)
	if c.Replacement != finding.NotReplaced {
		found = finding.Replaced(found)
	}

	// Cache the result until time alone could change the findings (nextChange). Also cap its lifetime, in case a
	// detection rule fails to report such a time.
	now := c.History.Until
	until := calendar.Earliest(nextChange, now.Add(summary.RenewalInterval))
	return &longCaseQuestions{
		open:        openQuestions(c, found),
		head:        c.Head,
		configLog:   c.ConfigLog,
		replacement: c.Replacement,
		period:      store.TimeRange{From: now, Until: until},
	}
}

// isValidFor reports whether the cached result is still valid for c.
func (q *longCaseQuestions) isValidFor(c *presenter.Case) bool {
	isSameCase := q.head == c.Head && q.replacement == c.Replacement
	return isSameCase && q.configLog == c.ConfigLog && q.period.Contains(c.History.Until)
}

// openQuestions selects the findings that still need an explanation. It returns each as a question, which is a request
// to explain the finding. A finding needs an explanation if it has no answer, or if a supervisor has sent an answer
// back.
//
// Some findings only note that the case went round a loop or through many units (IsRoute). They blame nobody, and need
// no explanation.
func openQuestions(c *presenter.Case, found []finding.Finding) []journal.Question {
	answerEntries := finding.AnswerEntries(c.History)
	returned := answersToRewrite(c.History)

	var open []journal.Question
	for i := range found {
		if found[i].IsRoute() {
			continue
		}
		if !finding.IsAnswered(found, i, answerEntries) || finding.IsAnswered(found, i, returned) {
			open = append(open, QuestionOf(&found[i]))
		}
	}
	return open
}

// answersToRewrite returns the journal entries of explanations that must be written again. An officer explains a delay
// or buck-passing in a case, and a supervisor may send the explanation back as insufficient. Any new explanation in the
// case counts as rewriting all that were sent back before it.
func answersToRewrite(h *finding.History) (returned []*journal.Entry) {
	for i := range h.Entries {
		entry := &h.Entries[i]
		switch entry.Kind {
		case journal.Answered:
			returned = nil
		case journal.AnswerReturned:
			returned = append(returned, h.Entries[entry.Answer-1].Entry) // sequence numbers count from 1
		}
	}
	return returned
}

// MayAnswer returns a function that reports whether a person may answer a question, which is a request to explain a
// delay or buck-passing in the case. If the person is a substitute, absentee names the officer they stand in for. If no
// person is named (journal.Engine), the function accepts every question.
func MayAnswer(c *presenter.Case, person, absentee string, now time.Time) func(journal.Question) bool {
	if person == journal.Engine {
		return func(journal.Question) bool { return true }
	}
	return decider.MayAnswer(c.Machine, c.ConfigLog.Timeline, c.File, person, absentee, now)
}

// QuestionOf converts a finding into a request for an explanation, addressed to the units and officers that the finding
// names.
func QuestionOf(f *finding.Finding) journal.Question {
	q := journal.Question{Indicator: f.Indicator, Evidence: f.Evidence}
	for _, p := range f.Parties {
		q.Parties = append(q.Parties, journal.Assignee{Unit: p.Unit, Officer: p.Officer})
	}
	return q
}
