package casefile

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// MayIssueDecision reports whether the case is about to be decided: some transition of its current state can issue the
// result (such as a permit) or a refusal of the application. m is the case's procedure.
func (c *Case) MayIssueDecision(m *procedure.Machine) bool {
	return c.Started() && slices.ContainsFunc(m.State(c.State).Transitions, func(trans *procedure.Transition) bool {
		return trans.MayIssue(procedure.Result) || trans.MayIssue(procedure.Refusal)
	})
}

// trackOutdated updates c.Fold.Outdated for entry e. Call it before e's fields and documents are applied.
//
// An office can withdraw an incorrect result, such as a permit, in order to reissue it. All the case's documents then
// become outdated, as does the field that holds the result's reference number. Each stays outdated until e or a later
// entry supplies it again.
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

// IsWithdrawn reports whether the named document or field has been withdrawn and not yet replaced. m is the case's
// procedure.
//
// To reissue an incorrect result, such as a permit, an office withdraws the documents that it wrote and the field that
// holds the result's reference number. The applicant's documents remain valid.
func (c *Case) IsWithdrawn(m *procedure.Machine, name string) bool {
	return slices.Contains(c.Fold.Outdated, name) && (name == procedure.ResultNumber || m.IsOfficesOwn(name))
}

// issuedRefusal records when the office refused the application, and which actor issued the refusal.
type issuedRefusal struct {
	at time.Time
	by string
}

// trackRefusal updates f.refusal for entry e. It records the first entry that issues a refusal of the application. The
// record is cleared when the office withdraws that refusal by a reissue, or issues a result after all.
func (f *FoldState) trackRefusal(e *journal.Entry) {
	isReissue := e.Kind == journal.Moved && e.Event == procedure.ReissueEvent
	if isReissue || e.Issues(procedure.Result) {
		f.refusal = issuedRefusal{}
	}
	if f.refusal.at.IsZero() && e.Issues(procedure.Refusal) {
		f.refusal = issuedRefusal{at: e.EffectiveAt(), by: e.Actor}
	}
}

// RefusedAt returns when the office refused the application. It returns zero if no refusal was issued, or if the
// refusal has been withdrawn. A refused case may stay open until the applicant collects the refusal.
func (c *Case) RefusedAt() time.Time { return c.Fold.refusal.at }
