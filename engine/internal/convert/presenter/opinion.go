package presenter

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// classifyForOpinions sets the fields of doc that pages need in order to offer the answers to a request for an opinion,
// and the choices after an objection.
func (c *Case) classifyForOpinions(doc *view.Option, transition *procedure.Transition) {
	doc.IsOpinion = c.Machine.IsOpinion()
	if len(c.File.Objections()) == 0 {
		return
	}

	hasObjected := func(child procedure.Child) bool { return c.File.Objection(child.Name) != nil }
	for _, branch := range transition.Branches {
		to := c.Machine.State(branch.To)
		if to == nil { // the case stays in its state
			continue
		}
		doc.AsksAgain = doc.AsksAgain || slices.ContainsFunc(to.Opens, hasObjected)

		endsOtherwise := to.Final() && to.Outcome != procedure.Refused
		doc.Refuses = doc.Refuses || (!branch.SendsBack && !endsOtherwise && !c.Machine.LeadsToResult(to.Name))
	}
}

// AddCondition adds to doc, the description of child, what the office wrote when it agreed. It does nothing if
// c.Private has no such words. doc.DistrictTitle must be set.
func (c *Case) AddCondition(doc *view.Child, child *casefile.Child) {
	if words := c.reasons()[child.EndedSeq]; words != "" && child.IsAnswer(procedure.Done) {
		doc.Agreement = c.tr("%s agreed on %s, and wrote:", c.objector(child, doc.DistrictTitle), c.dayOf(child.EndedAt))
		doc.Condition = words
	}
}
