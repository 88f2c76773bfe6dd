package casefile

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// MayIssueDecision reports whether a move of the case's state can issue a result or a refusal.
func (c *Case) MayIssueDecision(m *procedure.Machine) bool {
	return c.Started() && slices.ContainsFunc(m.State(c.State).Transitions, func(trans *procedure.Transition) bool {
		return trans.MayIssue(procedure.Result) || trans.MayIssue(procedure.Refusal)
	})
}

// trackOutdated notes which documents and which number of a result date from before the last reissue. What the entry
// brings counts as new, even if it is the reissue itself.
func (c *Case) trackOutdated(e *journal.Entry) {
	fold := &c.Fold
	if e.Kind == journal.Moved && e.Event == procedure.ReissueEvent && fold.HasResult {
		fold.Outdated = fold.Outdated[:0]
		for i := range c.Documents {
			fold.Outdated = append(fold.Outdated, c.Documents[i].Name)
		}
		if journal.FindFieldValue(c.Data, procedure.ResultNumber) != nil {
			fold.Outdated = append(fold.Outdated, procedure.ResultNumber)
		}
	}

	fold.Outdated = slices.DeleteFunc(fold.Outdated, func(name string) bool {
		return journal.FindFieldValue(e.Data, name) != nil || journal.FindDocument(e.Documents, name) != nil
	})
}

// IsWithdrawn reports whether a name is that of the result's number or of a document of the office, and the case has
// not got it anew since a reissue. What the applicant handed in remains valid.
func (c *Case) IsWithdrawn(m *procedure.Machine, name string) bool {
	return slices.Contains(c.Fold.Outdated, name) && (name == procedure.ResultNumber || m.IsOfficesOwn(name))
}

// issuedRefusal says when a move issued a refusal, and who made that move.
type issuedRefusal struct {
	at time.Time
	by string
}

// trackRefusal keeps the first issue of a refusal, until a reissue or a result withdraws it.
func (f *FoldState) trackRefusal(e *journal.Entry) {
	isReissue := e.Kind == journal.Moved && e.Event == procedure.ReissueEvent
	if isReissue || slices.Contains(e.Issued, procedure.Result) {
		f.refusal = issuedRefusal{}
	}
	if f.refusal.at.IsZero() && slices.Contains(e.Issued, procedure.Refusal) {
		f.refusal = issuedRefusal{at: e.EffectiveAt(), by: e.Actor}
	}
}

// RefusedAt returns when the refusal that stands was issued, or zero. The case may stay open until it is handed over.
func (c *Case) RefusedAt() time.Time { return c.Fold.refusal.at }
