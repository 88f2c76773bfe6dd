package presenter

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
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

// AddCondition adds to doc, the description of child, what the office wrote when it agreed, and whether that still
// stands. doc.DistrictTitle must be set.
func (c *Case) AddCondition(doc *view.Child, child *casefile.Child) {
	doc.ConditionStands = c.File.SetsCondition(child)
	if child.IsAnswer(procedure.Done) {
		office := c.answeringOffice(child, doc.DistrictTitle) + c.aboutItem(child)
		c.describeAgreement(doc, office, child.EndedAt, c.reasons()[child.EndedSeq])
	}
}

// describeAgreement sets doc.Agreement and doc.Condition. words is "" if there are none, or if they cannot be read.
func (c *Case) describeAgreement(doc *view.Child, office string, at time.Time, words string) {
	doc.Condition = words
	switch {
	case words != "" && doc.ConditionStands && (doc.Replaced || doc.Number == ""):
		doc.Agreement = c.tr("%s agreed on %s with this condition, which still stands:", office, c.dayOf(at))
	case words != "":
		doc.Agreement = c.tr("%s agreed on %s, and wrote:", office, c.dayOf(at))
	case doc.ConditionStands:
		doc.Agreement = c.tr("%s agreed on %s, with a condition that cannot be shown here.", office, c.dayOf(at))
	}
}

// EarlierAnswer finds the standing objection or condition of the office that is now asked for its opinion in the child
// case c. It returns the request in which the office answered before, or nil.
func (c *Case) EarlierAnswer(parent *casefile.Case) (found *casefile.Child) {
	own := parent.Child(c.File.ID)
	if own == nil || own.IsDropped() {
		return nil
	}

	asked := *own
	if own.Item() > 0 && own.Unit == "" && own.District == parent.District { // its own procedure has chosen the unit
		asked.Unit = c.File.Assignee.Unit
	}

	var answers []*casefile.Child
	for _, objection := range parent.Predecessor.Objections { // also those that are only a warning
		answers = append(answers, casefile.AnsweredWith(objection, procedure.Refused))
	}
	for _, earlier := range slices.AppendSeq(answers, parent.Requests) {
		if earlier == own {
			break
		}
		if earlier.Name == own.Name && earlier.IsSameOffice(&asked) && (parent.Objects(earlier) || parent.SetsCondition(earlier)) {
			found = earlier
		}
	}
	return found
}

// OwnAnswer returns a reminder for an office that is asked again while its objection or condition stands. earlier is the
// request in which the office answered parent, number is its public number, and words is what the office wrote or "".
func (c *Case) OwnAnswer(parent *casefile.Case, earlier *casefile.Child, number, words string) view.Child {
	doc := view.Child{ID: earlier.ID, Name: earlier.Name, Title: c.UnitTitle(c.File.Assignee.Unit), District: earlier.District}
	day := c.dayOf(earlier.EndedAt)
	if earlier.Outcome == procedure.Done {
		doc.ConditionStands, doc.Condition = true, words
		doc.Agreement = c.tr("This office agreed on %s with a condition, in request %s. A new answer replaces it, so repeat the condition if it still applies.", day, number)
		return doc
	}

	doc.ObjectionStands, doc.ObjectionReason = true, words
	doc.Objection = c.tr("This office objected on %s, in request %s. That objection still stands; agreeing now withdraws it.", day, number)
	if own := parent.Child(c.File.ID); own.IsFollowUp() {
		doc.Objection = c.fateOfItem(parent, own) + " " + doc.Objection
	}
	return doc
}

// InheritedObjection describes an objection to an earlier case that c continues, as after a transfer. district is the
// title of the objecting office's district. earlier is that case, with its personal values if the reader may see the
// office's reason, or nil if it cannot be read.
func (c *Case) InheritedObjection(objection journal.Opinion, district string, earlier *Case) view.Child {
	doc, words := c.inheritedOpinion(objection, district, earlier)
	doc.ObjectionStands, doc.ObjectionReason = true, words
	doc.Objection = c.tr("%s objected to the earlier case on %s, and did not withdraw the objection.", doc.Title, c.dayOf(objection.At))
	return doc
}

// InheritedCondition is like [Case.InheritedObjection], for a condition.
func (c *Case) InheritedCondition(condition journal.Opinion, district string, earlier *Case) view.Child {
	doc, words := c.inheritedOpinion(condition, district, earlier)
	doc.ConditionStands = true
	c.describeAgreement(&doc, doc.Title, condition.At, words)
	return doc
}

func (c *Case) inheritedOpinion(opinion journal.Opinion, district string, earlier *Case) (doc view.Child, words string) {
	doc = view.Child{
		ID: opinion.ID, Name: opinion.Name, Title: c.requestOffice(casefile.AnsweredWith(opinion, procedure.Refused)),
		District: opinion.District, DistrictTitle: district,
	}
	if earlier != nil {
		child := earlier.File.Child(opinion.ID)
		doc.Title, words = earlier.answeringOffice(child, district)+earlier.aboutItem(child), earlier.reasons()[child.EndedSeq]
	}
	if opinion.District != c.File.District && !strings.Contains(doc.Title, district) {
		doc.Title += " (" + district + ")"
	}
	return doc, words
}

// Answer returns the words with which c, an ended child case, answered its parent. values are the fields for which
// isOfAnswer is true, and reason is that of the transition that ended c. c.History and c.Private must be loaded.
func (c *Case) Answer(isOfAnswer func(field string) bool) (values []view.Value, reason string) {
	values = slices.DeleteFunc(c.fields(c.Values()), func(v view.Value) bool { return !isOfAnswer(v.Name) })
	if ending := c.History.FinalEntry(); ending != nil {
		reason = c.reasons()[ending.Seq]
	}
	return values, reason
}
