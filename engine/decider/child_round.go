package decider

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// This file says which of a case's requests count when it has asked more than once.
//
// A request is a child case, and its name is its key in the procedure. An objection is a request that ended with the
// outcome refused.
//
//   - A new request replaces the earlier one of the same name, which is given notice if it is open. A replaced request
//     triggers no move, is not awaited and returns no values. A request that is not repeated stays current.
//   - An opinion that is open or agreed is repeated only if a value or document that goes with it has changed since it
//     was sent, if its objection stands, or if the asker names another unit. A written procedure is always repeated.
//   - An objection stands until a later request of the same name ends with the outcome done. Silence and a recall
//     lift nothing, and neither does another unit that was asked before the objection came. Guards see a standing
//     objection instead of the current request, except those of a move that follows any child.
//   - An office whose objection stands is asked again whenever a state opens that name, whatever the condition says.
//   - A case with a standing objection cannot be voided, or migrate to a version that lacks the name.
//   - If the case has acted on an answer that is then reopened, it takes the new values only if its head lets it
//     return to the wait. Until the head has decided, guards see no new agreement, and a move after all children waits
//     too, unless it only ends a wait for other requests and has no condition. The head decides even if the request is
//     replaced or recalled meanwhile.

// takesAnswerOf reports whether the case is moved by a child's ending and takes its values.
func (d *env) takesAnswerOf(ch *casefile.Child) bool { return d.c.Heeds(ch) && !ch.IsSetAside() }

// reliesOn reports whether a move after all children depends on a child's answer. It does, unless its state makes other
// requests and the move has no condition that could read the answer.
func reliesOn(state *procedure.State, trans *procedure.Transition, ch *casefile.Child) bool {
	if len(state.Opens) == 0 || ch.IsOpenedBy(state) {
		return true
	}
	return trans.When != nil || slices.ContainsFunc(trans.Branches, func(b procedure.Branch) bool { return b.When != nil })
}

// asks reports whether the move makes a request. It does if that office's objection stands, or if the condition
// is true and the office has not had the same question already.
func (d *decider) asks(ch *procedure.Child, choice unitChoice) (bool, error) {
	if d.c.Objection(ch.Name) != nil {
		return true, nil
	}
	if ch.IsOpinion() && d.hasSameQuestion(ch, choice) {
		return false, nil
	}
	return d.evalGuard(ch.When)
}

// hasSameQuestion reports whether the current request for an opinion is open or agreed, and went with the values and
// documents that a new one would get.
func (d *decider) hasSameQuestion(declared *procedure.Child, choice unitChoice) bool {
	current := casefile.CurrentAmong(d.c.Children, declared.Name)
	// The case takes no answer from a request that is set aside, so only a new one can give it the opinion.
	if current == nil || current.IsSetAside() {
		return false
	}
	if !current.Open() && !current.IsAnswer(procedure.Done) { // it ended without agreement, so asking again is useful
		return false
	}

	// An asker may name another unit, as after a misdirected request. That unit needs a request of its own. A unit
	// of another district is named "district:unit".
	named := choice.unitOf(declared.Name)
	isAtHome := current.District == d.c.District || slices.Contains(d.view.Continues(), current.District)
	isSameUnit := named == current.District+":"+current.Unit || (isAtHome && named == current.Unit)
	if named != "" && !isSameUnit {
		return false
	}

	var again journal.ChildRequest
	d.passToChild(&again, declared)
	isSameValue := func(a, b journal.FieldValue) bool { return a.Input() == b.Input() }
	hasSameValues := slices.EqualFunc(again.Data, current.SentData, isSameValue)
	return hasSameValues && slices.Equal(again.Documents, current.SentDocuments)
}

// unitsToAsk returns the units among which the asker chooses. While an objection stands, that is the unit which
// objected, or its successors, unless the district has taken the role from them.
func (d *env) unitsToAsk(ch *procedure.Child) []string {
	if ch.IsAtField { // the district in the field chooses its own unit
		return nil
	}

	bound := d.view.BoundUnits(d.m.Name, ch.At)
	objection := d.c.Objection(ch.Name)
	if objection == nil {
		return bound
	}

	// A unit of another district is bound as "district:unit", unless this district has taken over from that one.
	objectors := append(d.view.Successors(objection.Unit), objection.Unit)
	if objection.District != d.c.District && !slices.Contains(d.view.Continues(), objection.District) {
		objectors = []string{objection.District + ":" + objection.Unit}
	}

	objectors = slices.DeleteFunc(objectors, func(unit string) bool { return !slices.Contains(bound, unit) })
	if len(objectors) == 0 {
		return bound
	}
	return objectors
}

// pickUnitToAsk chooses the unit that gets a request. It refuses to go round an objection by asking another unit.
func (d *env) pickUnitToAsk(ch *procedure.Child, choice unitChoice) (string, error) {
	units := d.unitsToAsk(ch)
	named := choice.unitOf(ch.Name)

	avoidsObjector := !slices.Contains(units, named) && slices.Contains(d.view.BoundUnits(d.m.Name, ch.At), named)
	if avoidsObjector {
		objector := d.unitTitle(units[0])
		reason := i18n.T("%s has objected, and only that unit can withdraw its objection; ask that unit again", objector)
		refusal := withArg(d.refuse(casefile.CodeNameTheUnit, reason, units...), "role", ch.At)
		return "", blame(refusal, casefile.UnitPrefix+ch.Name, casefile.Invalid)
	}

	// A case that returns to an office goes to the unit that had it. An opinion is asked of a unit by choice each time.
	last := ""
	if earlier := casefile.CurrentAmong(d.c.Children, ch.Name); earlier != nil && ch.IsSteps() {
		last = strings.TrimPrefix(earlier.District+":"+earlier.Unit, d.c.District+":")
	}
	return d.pickUnit(casefile.UnitPrefix+ch.Name, units, named, last, ch.At, choice)
}

// recallReplaced adds to the draft a notice for the open request that a new one with the same name replaces.
func (d *env) recallReplaced(e *journal.Entry, name string) {
	if earlier := casefile.CurrentAmong(d.c.Children, name); earlier != nil && earlier.Open() {
		e.Notices = append(e.Notices, journal.ChildNotice{ID: earlier.ID, District: earlier.District})
	}
}

// objectionObstacle refuses a migration to a version in which a standing objection could not be answered. An office
// that an officer chose needs no declaration to be asked again.
func (d *env) objectionObstacle(to *procedure.Machine) i18n.Text {
	for i := range d.c.Children {
		ch := &d.c.Children[i]
		if d.c.Objects(ch) && !ch.IsAdvisory() && !slices.ContainsFunc(to.States, ch.IsOpenedBy) {
			return i18n.T("the request «%s» was answered with an objection that still applies, and the new version has no such request", ch.Name)
		}
	}
	return i18n.Text{}
}

var textVoidObjection = i18n.T("the case cannot be voided, because another office has objected and a new case would lose that objection; refuse or withdraw this case instead, or ask that office to reopen its answer")
