package decider

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file decides which requests count when a case has asked the same office more than once.
//
// A request is a child case, identified in the procedure by its name. An objection is a request that ended with the
// outcome refused.
//
//   - A new request replaces the earlier request of the same name, which is notified if it is still open. A replaced
//     request triggers no transition, is not awaited and returns no values. A request that is not repeated stays
//     current.
//   - An opinion that is open or agreed is requested again only if a value or document that the office has seen has
//     changed, if its objection stands, or if the officer names another unit. A child case with a procedure file of its
//     own is always requested again, unless it is about an item; see child_item.go.
//   - A new answer replaces the values of the old answer. A field for which it has no value goes back to what it was
//     before the request was first answered. Silence and a recall change nothing.
//   - An objection stands until a later request of the same name ends with the outcome done. A timeout, a recall or a
//     transfer does not clear it, nor does the agreement of another unit that was asked before the objection came.
//     Guards see a standing objection instead of the current request, except the guards of a transition that fires
//     when any child ends.
//   - An office whose objection stands is asked again whenever a state opens a request of that name, even if the
//     request's condition is false.
//   - A case with a standing objection cannot be voided, or migrate to a version that lacks the request's name.
//   - If the case has acted on the answer of a child that is then reopened, a head decides whether to roll the case
//     back to its wait. The case takes the child's new values only if it is rolled back. Until the head has decided,
//     guards see no new agreement. A transition that fires after all children waits too, unless it only ends a wait for
//     other requests and has no condition. The head decides even if the request is replaced or recalled meanwhile.

// takesAnswerOf reports whether the answer of child case ch counts, so that it can trigger a transition and supply
// values. For example, it does not count if:
//
//   - a newer request has replaced ch; or
//   - ch was reopened after this case had acted on its first answer, and that action has not been undone.
func (d *env) takesAnswerOf(ch *casefile.Child) bool { return d.c.IsCurrent(ch) && !ch.IsSetAside() }

// reliesOn reports whether a transition may depend on the answer of the child case ch. The parent case makes this
// transition automatically, from the given state, once all its children have ended. If ch is reopened after the parent
// has acted on its answer, a dependent transition must wait until a unit head decides whether to roll the parent back.
//
// To be safe, the result is false only if both of these hold:
//
//   - The state opens child cases, and ch is not one of them.
//   - The transition has no conditions.
func reliesOn(state *procedure.State, trans *procedure.Transition, ch *casefile.Child) bool {
	if len(state.Opens) == 0 || ch.IsOpenedBy(state) {
		return true
	}
	return trans.When != nil ||
		slices.ContainsFunc(trans.Branches, func(b procedure.Branch) bool { return b.When != nil })
}

// asks reports whether the case should send request ch to another office on entering the state that declares ch. The
// choice parameter holds any units that the officer has picked.
//
// The condition ch.When decides, with two exceptions:
//
//   - An office that has objected is always asked again, so that the objection can be resolved.
//   - An opinion or the request for an item is not sent if it would only repeat the previous one; see hasSameQuestion.
func (d *decider) asks(ch *procedure.Child, choice unitChoice) (bool, error) {
	if d.c.Objection(ch.Name) != nil {
		// The case may be going back only to wait for the request that the engine has just sent about this item.
		current := casefile.CurrentAmong(d.c.Children, ch.Name)
		isJustSent := choice.isRepeatedWait && ch.Item > 0 && current != nil && current.IsAskedWithoutTransition
		return !isJustSent || !current.Open(), nil
	}
	if (ch.IsOpinion() || ch.Item > 0) && d.hasSameQuestion(ch, choice) {
		return false, nil
	}
	return d.evalGuard(ch.When)
}

// hasSameQuestion reports whether a new request for another office's opinion would only repeat the previous request.
// That is so if the previous request is still open or was agreed to, what the office has seen is unchanged,
// and the officer has not chosen a different unit.
func (d *decider) hasSameQuestion(declared *procedure.Child, choice unitChoice) bool {
	current := casefile.CurrentAmong(d.c.Children, declared.Name)
	// A request is set aside if it was reopened after the case had acted on its answer. Its later answers are ignored,
	// so a new request is needed.
	if current == nil || current.IsSetAside() || d.facts.IsOutdated(current, declared) {
		return false
	}
	hasAgreed := current.IsAnswer(procedure.Done) && !d.wasCutShort(current, declared)
	if !current.Open() && !hasAgreed { // asking again is useful
		return false
	}

	// An officer may name another unit, for example because the first request was misdirected. That unit needs a
	// request of its own. A unit of another district is written "district:unit".
	named := choice.unitOf(declared.Name)
	isAtHome := current.District == d.c.District || slices.Contains(d.view.Continues(), current.District)
	isSameUnit := named == current.District+":"+current.Unit || (isAtHome && named == current.Unit)
	if named != "" && !isSameUnit {
		return false
	}

	if isAtHome && !choice.isRepeatedWait && d.hasChangedInSight(current) {
		return false
	}

	var again journal.ChildRequest
	d.passToChild(&again, declared)
	isSameValue := func(a, b journal.FieldValue) bool { return a.Input() == b.Input() }
	hasSameValues := slices.EqualFunc(withoutOwnList(again.Data, declared), withoutOwnList(current.SentData, declared), isSameValue)
	return hasSameValues && slices.Equal(again.Documents, current.SentDocuments)
}

// hasChangedInSight reports whether the application has changed since request was sent to an office of this district, in
// a value that the office could read without being sent it. Those are the values of the opening that are not personal,
// apart from the fees. An office that was sent a document also reads the applicant's name, which the rules know only as
// a personal text that the opening requires.
func (d *decider) hasChangedInSight(request *casefile.Child) bool {
	if d.m.Confidential || !d.rules().AsksAgainAfterChange() {
		return false
	}

	return slices.ContainsFunc(d.m.Fields, func(field procedure.Field) bool {
		isFee := field.Name == procedure.FeeDue || field.Name == procedure.FeePaid
		isRequired := slices.Contains(d.m.Open.Needs, procedure.Need{Name: field.Name})
		isName := isRequired && field.Type == procedure.String && len(request.SentDocuments) > 0
		if (field.Personal && !isName) || isFee || !d.m.Open.AcceptsInput(field.Name) {
			return false
		}
		if field.Type == procedure.List {
			return d.hasListChangedInSight(request, &field)
		}
		return d.hasChangedSince(request, field.Name)
	})
}

// hasChangedSince reports whether field has another value than when request was sent.
func (d *decider) hasChangedSince(request *casefile.Child, field string) bool {
	none := &journal.FieldValue{}
	seen, now := cmp.Or(journal.FindFieldValue(request.Seen.Data, field), none), cmp.Or(d.facts.FieldValue(field), none)
	return seen.Value != now.Value || seen.Commitment != now.Commitment
}

// takeBackOldAnswer adds to e, which records the end of child, the values that undo an earlier answer to the same
// request, for each field to which the new answer gives no value.
func (d *env) takeBackOldAnswer(e *journal.Entry, child *casefile.Child) {
	hasOutcome := e.Child.Outcome == procedure.Done || e.Child.Outcome == procedure.Refused
	isAnswer := hasOutcome && !e.IsSilence && e.Child.Event == ""
	if !isAnswer || !d.c.IsCurrent(child) || !d.rules().ReplacesAnswers() {
		return
	}

	for _, pair := range returnedFields(d.m, child) {
		before, isFromRequest := d.c.BeforeAnswer(child.Name, pair.To)
		present := cmp.Or(journal.FindFieldValue(d.c.Data, pair.To), &journal.FieldValue{Name: pair.To})
		isMoney := pair.To == procedure.FeePaid // what was paid for the earlier answer stays paid
		if isFromRequest && !isMoney && *present != before && journal.FindFieldValue(e.Data, pair.To) == nil {
			e.Data = casefile.Upsert(e.Data, pair.To, before, casefile.NameOfFieldValue)
		}
	}
}

// unitsToAsk returns the units that may receive a request. Normally these are all units that have the role ch.At. The
// result is nil if the request instead goes to a district that is named in one of the case's fields.
//
// The list is narrower if a unit has objected to an earlier request of the same name. Until that objection is resolved,
// only that unit or its successors can be asked, provided that any of them still has the role.
func (d *env) unitsToAsk(ch *procedure.Child) []string {
	if ch.IsAtField || (ch.At == "" && ch.IsFollowUp()) { // a district chooses its own unit, and an objector is known
		return nil
	}

	bound := d.view.BoundUnits(d.m.Name, ch.At)
	objection := d.c.Objection(ch.Name)
	if objection == nil {
		return bound
	}

	// A unit of another district is listed as "district:unit", so write the objecting unit that way too. No prefix is
	// needed if its district has been merged into this one.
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

// pickUnitToAsk returns the unit that is to receive a request. choice holds the unit that the officer has picked, if
// any.
//
// The same request may have been sent before, and answered with an objection. Until that objection is resolved,
// pickUnitToAsk refuses a different unit, so that an officer cannot get round the objection by asking somebody else.
func (d *env) pickUnitToAsk(ch *procedure.Child, choice unitChoice) (string, error) {
	units := d.unitsToAsk(ch)
	named := choice.unitOf(ch.Name)

	avoidsObjector := !slices.Contains(units, named) && slices.Contains(d.view.BoundUnits(d.m.Name, ch.At), named)
	if avoidsObjector {
		objector := d.unitTitle(units[0])
		reason := i18n.T("%s has objected, and only that unit can withdraw its objection; ask that unit again", objector)
		refusal := withArg(d.refuse(casefile.CodeNameTheUnit, reason, units...), "role", ch.At)
		return "", withFieldError(refusal, casefile.UnitPrefix+ch.Name, casefile.Invalid)
	}

	// A request may ask another office to perform steps of the procedure. If it is sent again, default to the unit that
	// was asked last time. Other requests have no default.
	last := ""
	if earlier := casefile.CurrentAmong(d.c.Children, ch.Name); earlier != nil && ch.IsSteps() {
		last = strings.TrimPrefix(earlier.District+":"+earlier.Unit, d.c.District+":")
	}
	return d.pickUnit(casefile.UnitPrefix+ch.Name, units, named, last, ch.At, choice)
}

// recallReplaced is called when journal entry e sends a request to another office. If an earlier request of the same
// name is still open, recallReplaced cancels it. It does so by adding a notice to e for the child case that handles the
// earlier request.
func (d *env) recallReplaced(e *journal.Entry, name string) {
	if earlier := casefile.CurrentAmong(d.c.Children, name); earlier != nil && earlier.Open() {
		e.Notices = append(e.Notices, journal.ChildNotice{ID: earlier.ID, District: earlier.District})
	}
}

// objectionObstacle returns why another office's objection prevents migration to a new procedure version, or a zero
// text. An objection is resolved by asking the office again, so the new version must still declare the request that
// drew the objection. Ad hoc (advisory) requests need no declaration, so they never prevent migration.
func (d *env) objectionObstacle(to *procedure.Machine) i18n.Text {
	for ch := range d.c.Requests {
		if d.c.Objects(ch) && !ch.IsAdvisory() && !slices.ContainsFunc(to.States, ch.IsOpenedBy) {
			return i18n.T("the request “%s” was answered with an objection that still applies, and the new version has no such request", ch.Name)
		}
	}
	return i18n.Text{}
}

// withCondition returns needs, the inputs of trans, with an optional reason if an office agrees with trans. The office
// can state its conditions there. The procedure of an opinion cannot declare that input, because its template is frozen.
func (d *env) withCondition(trans *procedure.Transition, needs []procedure.Need) []procedure.Need {
	if !d.m.IsAgreement(trans) || !d.rules().AgreesWithConditions() {
		return needs
	}
	return slices.Concat([]procedure.Need{{Name: procedure.NeedReason, Optional: true}}, needs)
}

var labelCondition = i18n.T("Conditions or remarks")

var textVoidObjection = i18n.T("the case cannot be voided, because another office has objected and a new case would lose that objection; refuse or withdraw this case instead, or ask that office to reopen its answer")
