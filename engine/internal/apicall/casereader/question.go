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
		return finding.OpenQuestions(c.History, c.Found())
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
		open:        finding.OpenQuestions(c.History, found),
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

// MayAnswer returns a function that reports whether a person may answer a question, which is a request to explain a
// delay or buck-passing in the case. If the person is a substitute, absentee names the officer they stand in for. If no
// person is named (journal.Engine), the function accepts every question.
func MayAnswer(c *presenter.Case, person, absentee string, now time.Time) func(journal.Question) bool {
	if person == journal.Engine {
		return func(journal.Question) bool { return true }
	}
	return decider.MayAnswer(c.Machine, c.ConfigLog.Timeline, c.File, person, absentee, now)
}
