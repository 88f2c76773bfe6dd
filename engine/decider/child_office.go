package decider

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// This file handles the steps of a case that another office does.
//
// A state with the key "at" waits for another office, which [journal.Assignee.Office] names. Handovers to and from that
// state count as that office's, and the assigned unit only follows up.
//
// Entering the state opens one child case for all of the office's steps, called a steps request. The office ends the
// request by choosing one of the state's transitions. The parent makes that transition at the same instant, with the
// reason, values and documents that the transition needs. If the transition sends the case back, the loop policy counts
// the return but cannot refuse it.
//
// Leaving the state in any other way recalls the request. If "at" names a field, changing that field replaces the
// request. If the office reopens its request after the parent has left the state, no later step waits for it.
//
// The assigned unit (the desk) makes the office's transitions itself if, and only if, no steps request is open. That
// happens if the office has no district, if its district declined the request, if the parent could not make the chosen
// transition, or if the case is confidential. A request for an opinion that no district takes is opened in the parent's
// own district instead; see [journal.DeskReason].

// officeIn returns the other office that does the work of the given state, or zero if the case's own unit does that
// work. The state must not be final. The choice parameter holds any unit that the command has chosen within the other
// office.
func (d *decider) officeIn(state *procedure.State, choice unitChoice) journal.Office {
	switch {
	// this child case only records an outside office's answer, and its state's owner names that office
	case d.c.AtDesk != "":
		return journal.Office{Name: state.Owner}
	case state.WaitsFor != procedure.WaitsForAgency:
		return journal.Office{}
	case state.Request() == nil:
		return journal.Office{Name: state.Name}
	}

	// Ignore the error. If the command should have chosen a unit and did not, requestSteps refuses it later.
	district, _, _ := d.addressOf(state.Request(), choice)
	return journal.Office{Name: state.At, District: district}
}

// addressOf returns the district and the unit to which a request for a child case must be sent. The declared parameter
// is the procedure's declaration of the child, and choice holds any unit that the command names for it.
//
// The returned unit is "" if the receiving district chooses the unit. Both results are "" if the office has no district
// in the system.
func (d *decider) addressOf(declared *procedure.Child, choice unitChoice) (district, unit string, err error) {
	// IsRequest is true of a child without a procedure of its own, such as a request for an opinion. declared.At names
	// either the role of the office to ask, or a field that holds its district. There are no units to choose from if it
	// names a field, or a role that no unit has. Refuse a named unit then, rather than silently ignore it.
	hasUnits := len(d.unitsToAsk(declared)) > 0
	if declared.IsRequest() && !hasUnits && choice.unitOf(declared.Name) != "" {
		return "", "", d.refuseUnit(casefile.UnitPrefix + declared.Name)
	}

	switch {
	case declared.At == "": // the child opens in this district, and its own procedure determines the unit
		return d.c.District, "", nil
	case declared.IsAtField:
		return d.districtInField(declared), "", nil
	case declared.IsRequest() && !hasUnits:
		// No unit has the role declared.At, so this case's own unit records the office's answer. That is impossible for
		// a child with a procedure of its own, which pickUnitToAsk refuses below.
		return "", "", nil
	}

	bound, err := d.pickUnitToAsk(declared, choice)
	if err != nil {
		return "", "", err
	}
	// A role may be bound to a unit of another district, which is written "district:unit".
	if district, unit, isElsewhere := strings.Cut(bound, ":"); isElsewhere {
		return district, unit, nil
	}
	return d.c.District, bound, nil
}

// districtInField returns the district to which a request must go, when the procedure takes that district from a field
// of the case. The field's name is declared.At. districtInField returns "" if the field is unset, or if it has the
// value "other", which means an office outside the system.
func (d *decider) districtInField(declared *procedure.Child) string {
	if place := d.facts.Value(declared.At).Text; place != procedure.OtherDistrict {
		return place
	}
	return ""
}

// requestSteps asks another office to do the work of the given state, by adding a request for a child case to the draft
// entry.
//
// No request is sent if the office has no district in the system, or if the case is confidential and must not be
// disclosed. The case's own unit then records the office's answer itself.
func (d *decider) requestSteps(entry *journal.Entry, state *procedure.State, choice unitChoice) error {
	// The request would carry all the case's values and documents, which only the readers of a confidential case may
	// see.
	if d.m.Confidential {
		// No request is sent, so refuse a command that names a unit for it. The journal would not record that unit, and
		// an audit could not rebuild the command.
		if choice.unitOf(state.Name) != "" {
			return d.refuseUnit(casefile.UnitPrefix + state.Name)
		}
		return nil
	}

	req, err := d.newChildRequest(entry, state.Request(), choice)
	if err != nil {
		return err
	}
	// AtDesk means that the office has no district. No child case is needed, because this case's own unit records all
	// of the office's work in one transition.
	if req.AtDesk != "" {
		return nil
	}
	entry.ChildRequests = append(entry.ChildRequests, req)

	// The case may have been in this state before, and the office may have reopened the child case from that visit.
	// Cancel that child. Skip a child from the current visit, which recallSteps cancels, so that the office does not
	// get two notices.
	if casefile.CurrentAmong(d.c.Children, req.Name) != d.c.StepsRequest() {
		d.recallReplaced(entry, req.Name)
	}
	return nil
}

// giveToDesk readdresses the request req to this case's own unit (the "desk"), because the office for which it was
// meant cannot receive it. The unit's officers then record that office's answer on its behalf. The unit is the assignee
// in the given draft entry. The why parameter says why the office cannot be asked directly.
func (d *env) giveToDesk(req *journal.ChildRequest, entry *journal.Entry, why journal.DeskReason) {
	req.AtDesk = why
	req.District = d.c.District
	req.InOtherDistrict = false
	req.Unit = entry.Assignee.Unit
	req.Askers = nil // those who asked may record the answer, because they only report what the office said

	// Any officer of the unit may record the answer. For a confidential case, exclude the officers who cannot read the
	// case, so that the request does not disclose it.
	req.Excluded = d.c.ExcludedOfficers()
	if !d.m.Confidential {
		return
	}
	for _, officer := range d.view.OfficersInRole(req.Unit, organisation.AnyRole) {
		// The entry may be bringing the case to this unit, so also count an officer in the assigned role who gets
		// access on its arrival.
		isReader := d.isOpenTo(officer)
		if d.view.HasRole(officer, req.Unit, entry.Assignee.Role) {
			isReader = isReader || d.readsOnArrival(officer, entry.Assignee)
		} else if !d.c.Started() {
			// This entry opens the case. Until then isOpenTo is true of everybody, so count only the opening officer as
			// a reader.
			isReader = officer == entry.Actor
		}

		if !isReader && !slices.Contains(req.Excluded, officer) {
			req.Excluded = append(req.Excluded, officer)
		}
	}
}

// askDeskInstead is called when this case has asked another district for its opinion, and that district has declined to
// take the request. It adds a replacement request to the draft entry. The replacement goes to this case's own unit,
// which then records the other office's answer.
//
// Nothing is added if the case no longer waits for the opinion. A request that an officer chose to make (IsAdvisory) is
// replaced only if the office objected in an earlier answer, because it takes a new answer to resolve that objection.
func (d *decider) askDeskInstead(entry *journal.Entry, declined *casefile.Child) error {
	declared := declaration(d.m, declined)
	isAwaited := !d.c.Ended() && d.c.Heeds(declined)
	// If the procedure does not know the request, declared is empty and IsOpinion is false.
	if !declared.IsOpinion() || !isAwaited {
		return nil
	}
	if declined.IsAdvisory() && d.c.Objection(declined.Name) == nil {
		return nil
	}

	d.setFacts(nil, "", entry.At)
	req := journal.ChildRequest{
		ID:        childID(d.c.ID, declined.Name, entry.Seq),
		Name:      declined.Name,
		Procedure: declared.Procedure,
		IsBinding: declined.IsBinding,
	}
	if declined.IsAdvisory() { // keep the date that the officer chose, because the procedure sets no limit
		req.Limit = declined.Limit
		req.Due = declined.Due
	} else if err := d.resolveLimit(entry, declared, &req); err != nil {
		return err
	}

	d.giveToDesk(&req, entry, journal.OfficeDeclined)
	d.passToChild(&req, declared)
	entry.ChildRequests = append(entry.ChildRequests, req)
	return nil
}

// recallSteps tells another office to stop working on the case's current step, by adding a notice to the draft entry.
// It is called when the entry takes the step away from that office. It does nothing if no office has an open request
// for the step.
func (d *env) recallSteps(entry *journal.Entry) {
	if request := d.c.OpenStepsRequest(); request != nil {
		entry.Notices = append(entry.Notices, journal.ChildNotice{ID: request.ID, District: request.District})
	}
}

// isLeftToOffice reports whether transition is reserved for another office: that office has an open request to do the
// current step of c, and transition is one of the answers that the office can choose.
func isLeftToOffice(m *procedure.Machine, c *casefile.Case, transition *procedure.Transition) bool {
	return c.OpenStepsRequest() != nil && m.State(c.State).IsOfficeTransition(transition)
}

// checkNotLeftToOffice stops the case's own officers from pre-empting another office. While another office is doing the
// current step, some transitions are for that office to choose, and an officer who tries to make one is refused. The
// whom parameter is the person on whose behalf the actor acts, or "".
func (d *env) checkNotLeftToOffice(transition *procedure.Transition, whom string) error {
	// A preview of due dates (WaiveBy) is exempt, because no office could answer in a preview. So is an officer who
	// acts for the applicant, because the applicant may be entitled to make the same transition.
	isPreview := d.waive&WaiveBy != 0
	isDesk := journal.IsOfficer(d.cmd.Actor) && whom != journal.Applicant
	if isPreview || !isDesk || !isLeftToOffice(d.m, d.c, transition) {
		return nil
	}

	return d.refuse(casefile.CodeNotYours, textOfficeHasStep(d.c.Assignee.Office.Title(d.m)))
}

func textOfficeHasStep(office i18n.Text) i18n.Text {
	return i18n.T("«%s» is handling this step, so only that office can take this action; wait for it to act, or ask a head to recall the request", office)
}

// recordAnswer completes the draft entry which records that another office has finished doing a step for this case.
// request is the child case in which the office worked, and end says how that child ended.
//
// The office answers by choosing one of this case's transitions. recordAnswer copies the reason, and the values and
// documents which that transition accepts, into the entry. They are applied to the case only when the transition is
// made.
func (d *env) recordAnswer(entry *journal.Entry, request *casefile.Child, end *ChildEnd) {
	entry.Child.IsSteps = true

	// Copy nothing if a migration has removed the state, or if the request was abandoned or cancelled. If a newer
	// request has merely replaced it, do copy the answer, which counts again if the case is rolled back.
	state := d.m.State(request.State)
	if state == nil || request.IsDropped || request.IsWithdrawn {
		return
	}
	transition := state.Transition(procedure.AnswerOf(end.State))
	if transition == nil { // a declined or recalled request has chosen no transition
		return
	}

	entry.Reason = end.Reason
	for _, fieldValue := range end.Data {
		if transition.AcceptsInput(fieldValue.Name) {
			entry.Data = append(entry.Data, fieldValue)
		}
	}
	for _, document := range end.Documents {
		if transition.AcceptsInput(document.Name) {
			entry.Documents = append(entry.Documents, document)
		}
	}
	d.markUnchanged(entry, d.cmd.Unchanged)
}

// offerAnswer takes part in the search for the case's next automatic action, of which *first is the earliest found so
// far. If another office has finished doing the current step, the transition that it chose is such an action. It is due
// at the time when the office finished, and replaces *first if it comes earlier.
//
// A transition that has already been tried and has failed is not offered again. The case's own unit must then act.
func (d *env) offerAnswer(first *alarm, state *procedure.State) {
	request := d.c.StepsRequest()
	if request == nil || request.Open() || !d.takesAnswerOf(request) {
		return
	}

	transition := state.Transition(procedure.AnswerOf(request.EndState))
	if transition != nil && !d.isUsed(transition.Event, request.ID, time.Time{}) {
		d.offer(first, alarm{
			at: request.EndedAt, rank: rankTransition, name: transition.Event, transition: transition, child: request,
		})
	}
}

// inputOf returns the input for a transition that another office has chosen. An office that does a step for this case
// finishes by choosing the next transition, and supplies a reason, values and documents for it. inputOf returns them as
// an entry, so that the transition's conditions can read them.
//
// The trigger parameter is the pending action that fires the transition. The result is nil if no office chose the
// transition, as for a timeout.
func (d *env) inputOf(trigger *alarm) *journal.Entry {
	// Answer is set only for an office that did this case's steps. An automatic transition, such as one that waits for
	// all children, may have the same child as its trigger, but the office did not choose it.
	if trigger.child == nil || trigger.child.Answer == nil || trigger.transition.Automatic() {
		return nil
	}
	request := trigger.child
	input := &journal.Entry{Reason: request.Answer.Reason, Unchanged: request.Answer.Unchanged}

	// The child began with copies of this case's values and documents, so omit those that come back unchanged.
	// Otherwise they would look like new work when the office sends the case back, and could overwrite changes that
	// this case has made since.
	for _, fieldValue := range request.Answer.Data {
		if !slices.Contains(d.c.Data, fieldValue) && !slices.Contains(request.SentData, fieldValue) {
			input.Data = append(input.Data, fieldValue)
		}
	}
	for _, document := range request.Answer.Documents {
		if !slices.Contains(d.c.Documents, document) && !slices.Contains(request.SentDocuments, document) {
			input.Documents = append(input.Documents, document)
		}
	}
	return input
}

// checkUnitsForSteps is called before opening a child case in which this district carries out steps for another case.
// It refuses the opening if any of the steps has no unit to do it, because the child would get stuck there. After a
// refusal, the asking district can still record this office's answer itself.
func (d *env) checkUnitsForSteps() error {
	for _, step := range d.m.States {
		if !step.Final() && len(d.c.UnitsFor(d.m, d.view, step.Owner)) == 0 {
			refusal := d.refuse(casefile.CodeNameTheUnit, textUnbound(d.m.Role(step.Owner).Title))
			return withArg(refusal, "role", step.Owner)
		}
	}
	return nil
}
