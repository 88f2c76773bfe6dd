package casefile

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// An office's word stands until that office changes it. That holds for an objection and for a condition, through a new
// request, silence and a transfer. The answers that an earlier case of the application got are in [Case.Predecessor].
// This file treats them as requests that were answered before the case's own.

// Objects reports whether child case ch holds an unresolved objection. A case can open a child case to ask another
// office for its agreement, and the office objects by refusing.
//
// An objection is resolved only when a later request with the same name gets an express agreement. That agreement must
// come from the unit that objected, or from any unit that was asked after the objection. Undoing the transition that
// made the original request does not resolve the objection.
func (c *Case) Objects(ch *Child) bool {
	// An office that does the work of one of the case's states (IsSteps) cannot object. If it refuses, that triggers a
	// transition of the case instead.
	if ch.IsSteps || !ch.IsAnswer(procedure.Refused) {
		return false
	}

	return !slices.ContainsFunc(c.requestsAfter(ch), func(later Child) bool {
		wasAskedAfterwards := later.Requested > ch.EndedSeq
		return later.Name == ch.Name && later.HasAgreed() && (later.IsSameOffice(ch) || wasAskedAfterwards)
	})
}

// SetsCondition reports whether child case ch holds an agreement with a condition that still stands. The office's next
// answer to the same request replaces it. So does the answer of another district's office, which is asked only if the
// application has moved there.
func (c *Case) SetsCondition(ch *Child) bool {
	if !ch.HasReason || !ch.IsAnswer(procedure.Done) {
		return false
	}

	return !slices.ContainsFunc(c.requestsAfter(ch), func(later Child) bool {
		speaksForIt := later.District != ch.District || later.IsSameOffice(ch)
		return later.Name == ch.Name && speaksForIt && (later.HasAgreed() || later.IsAnswer(procedure.Refused))
	})
}

// requestsAfter returns the requests that c made after ch. If an earlier case made ch, that is all of them.
func (c *Case) requestsAfter(ch *Child) []Child {
	return c.Children[slices.IndexFunc(c.Children, func(own Child) bool { return own.ID == ch.ID })+1:]
}

// Requests iterates over c.Children. Before them, it yields the requests of earlier cases whose conditions or binding
// objections came with the application. Those describe only the office and its answer.
func (c *Case) Requests(yield func(*Child) bool) {
	for _, objection := range c.Predecessor.Objections {
		if objection.State != "" && !yield(AnsweredWith(objection, procedure.Refused)) {
			return
		}
	}
	for _, condition := range c.Predecessor.Conditions {
		if !yield(AnsweredWith(condition, procedure.Done)) {
			return
		}
	}
	for i := range c.Children {
		if !yield(&c.Children[i]) {
			return
		}
	}
}

// AnsweredWith returns the request in which an earlier case got opinion.
func AnsweredWith(opinion journal.Opinion, outcome procedure.Outcome) *Child {
	return &Child{
		ID: opinion.ID, Name: opinion.Name, Procedure: opinion.Procedure, District: opinion.District, Unit: opinion.Unit,
		IsBinding: journal.IsAdvisory(opinion.Procedure), Progress: ChildFinished,
		EndState: opinion.State, Outcome: outcome, EndedAt: opinion.At, HasReason: true,
	}
}

func (ch *Child) opinion() journal.Opinion {
	return journal.Opinion{
		ID: ch.ID, Name: ch.Name, District: ch.District, Unit: ch.Unit, At: ch.EndedAt,
		Procedure: ch.Procedure, State: ch.EndState,
	}
}

// Objection returns the last of [Case.Requests] with the given name that has an unresolved objection, or nil if there is
// none. If name is "", requests of every name are considered.
func (c *Case) Objection(name string) (last *Child) {
	for request := range c.Requests {
		if (name == "" || request.Name == name) && c.Objects(request) {
			last = request
		}
	}
	return last
}

// Conditions returns the conditions that are in force, including those that followed the application here.
func (c *Case) Conditions() (standing []journal.Opinion) {
	for request := range c.Requests {
		if c.SetsCondition(request) {
			standing = append(standing, request.opinion())
		}
	}
	return standing
}

// Objections returns the objections that are in force. They include all those of an earlier case, also if the application
// was filed again since.
func (c *Case) Objections() []journal.Opinion { return c.effectiveObjections(c.Predecessor.Objections) }

// effectiveObjections returns the unresolved objections of the case's own requests, after those of inherited that no
// agreement has lifted. If a unit objected to the same request twice, only the later objection is returned.
func (c *Case) effectiveObjections(inherited []journal.Opinion) (effective []journal.Opinion) {
	for _, objection := range inherited {
		if c.Objects(AnsweredWith(objection, procedure.Refused)) {
			effective = append(effective, objection)
		}
	}

	for i := range c.Children {
		child := &c.Children[i]
		if !c.Objects(child) {
			continue
		}

		effective = slices.DeleteFunc(effective, func(earlier journal.Opinion) bool {
			return earlier.Name == child.Name && earlier.District == child.District && earlier.Unit == child.Unit
		})
		effective = append(effective, child.opinion())
	}
	return effective
}

// addOpinions adds to pred the objections and conditions that the next case gets from c. An objection binds that case only
// after a transfer.
func (c *Case) addOpinions(pred *journal.Predecessor) {
	var inherited []journal.Opinion
	if c.Outcome != procedure.Done {
		inherited = c.Predecessor.Objections
	}
	pred.Objections = c.effectiveObjections(inherited)

	if c.Outcome != procedure.Done && c.Fold.Rules.CarriesOpinions() {
		pred.Conditions = c.Conditions()
	}
	if c.IsTransferred() && c.Fold.Rules.CarriesOpinions() {
		return
	}
	for i := range pred.Objections {
		pred.Objections[i].Procedure, pred.Objections[i].State = "", ""
	}
}
