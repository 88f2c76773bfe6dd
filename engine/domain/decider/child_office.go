package decider

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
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

// officeIn returns the office to which the work of the given state is delegated, or zero if the case's own unit does
// the work. The state must not be final. The choice parameter holds any unit that the command has chosen within that
// office.
func (d *decider) officeIn(state *procedure.State, choice unitChoice) journal.Office {
	switch {
	// This case exists only to record the answer of an outside office, which state.Owner names.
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

// addressOf returns the district and the unit to which a request for a child case must be sent. It takes the
// procedure's declaration of the child, and any unit that the command has chosen for it.
//
// The returned unit is "" if the receiving district chooses the unit. Both results are "" if the office being asked has
// no district in the system.
func (d *decider) addressOf(declared *procedure.Child, choice unitChoice) (district, unit string, err error) {
	// A simple request (IsRequest), as for an opinion, may have no units to choose from. That happens if its
	// destination (declared.At) is a role that no unit has, or is a field that holds a district. Refuse a unit in the
	// command then, rather than silently ignore it.
	hasUnits := len(d.unitsToAsk(declared)) > 0
	if declared.IsRequest() && declared.At != "" && !hasUnits && choice.unitOf(declared.Name) != "" {
		return "", "", d.refuseUnit(casefile.UnitPrefix + declared.Name)
	}

	switch {
	case declared.At == "" && declared.IsFollowUp():
		district, unit = d.addressOfObjector(declared.Name)
		return district, unit, nil
	case declared.At == "": // the child opens in this district, and its own procedure determines the unit
		return d.c.District, "", nil
	case declared.IsAtField:
		return d.districtInField(declared), "", nil
	case declared.IsRequest() && !hasUnits:
		// No unit has the role, so this case's own unit will enter the office's answer. That works for a simple
		// request, as for an opinion. A child that runs a procedure of its own is refused below.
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

// districtInField returns the district in which to open a child case, when the procedure reads that district from the
// parent case's data. [procedure.Child.At] names the field to read. The result is "" if the field is unset, or if its
// value is "other", which means an office outside the system.
func (d *decider) districtInField(declared *procedure.Child) string {
	if place := d.facts.Value(declared.At).Text; place != procedure.OtherDistrict {
		return place
	}
	return ""
}

// requestSteps asks another office to do the work of the given state in a child case. It records the request in the
// given journal entry.
//
// No request is sent if the office does not use this system, or if the case is confidential. The case's own unit then
// enters the office's answer itself.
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
	// AtDesk is set if the office does not use this system. No child case is needed, because this case's own unit
	// records all of the office's work in one transition.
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

// giveToDesk redirects a request that another office cannot receive, and records the given reason. The request goes
// instead to this case's own unit (the "desk", entry.Assignee.Unit), whose officers will enter that office's answer on
// its behalf.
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
		// The case may only now be arriving at this unit. Do not exclude an officer who has the assigned role and will
		// gain access when the case arrives.
		isReader := d.isOpenTo(officer)
		if d.view.HasRole(officer, req.Unit, entry.Assignee.Role) {
			isReader = d.readsOnArrival(officer, entry.Assignee)
		} else if !d.c.Started() {
			// The case is only now being opened, so isOpenTo still returns true for everybody. Count only the officer
			// who opens it as a reader.
			isReader = officer == entry.Actor
		}

		if !isReader && !slices.Contains(req.Excluded, officer) {
			req.Excluded = append(req.Excluded, officer)
		}
	}
}

// askDeskInstead replaces a request for an opinion that another district has declined to take. The new request, which
// is added to the given journal entry, goes to this case's own unit. That unit then enters the other office's answer on
// its behalf.
//
// Nothing is added if the case no longer waits for the opinion. An ad hoc request (IsAdvisory) is not replaced either,
// unless the office has objected earlier and a new answer is needed to lift the objection.
func (d *decider) askDeskInstead(entry *journal.Entry, declined *casefile.Child) error {
	declared := declined.Declaration(d.m)
	isAwaited := !d.c.Ended() && d.c.IsCurrent(declined)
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
		ForEach:   declined.ForEach,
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

// recallSteps tells another office to stop working on the case's current step, by adding a notice to the journal entry
// being built. It does nothing if no office has an open request for the step.
func (d *env) recallSteps(entry *journal.Entry) {
	if request := d.c.OpenStepsRequest(); request != nil {
		entry.Notices = append(entry.Notices, journal.ChildNotice{ID: request.ID, District: request.District})
	}
}

// isLeftToOffice reports whether a transition is reserved for another office, which has been asked to do the case's
// current step. While that request is open, the transitions with which the office can answer are reserved for it.
func isLeftToOffice(m *procedure.Machine, c *casefile.Case, transition *procedure.Transition) bool {
	return c.OpenStepsRequest() != nil && m.State(c.State).IsOfficeTransition(transition)
}

// checkNotLeftToOffice stops the case's own officers from pre-empting another office. While another office is doing the
// current step, some transitions are for that office to choose, and an officer who tries to make one is refused.
// onBehalfOf is the person whom the actor represents, or "".
func (d *env) checkNotLeftToOffice(transition *procedure.Transition, onBehalfOf string) error {
	// Make two exceptions. A preview of due dates (WaiveBy) cannot wait for the office to answer. And the applicant may
	// be entitled to make the same transition, through an officer.
	isPreview := d.waive&WaiveBy != 0
	isDesk := journal.IsOfficer(d.cmd.Actor) && onBehalfOf != journal.Applicant
	if isPreview || !isDesk || !isLeftToOffice(d.m, d.c, transition) {
		return nil
	}

	return d.refuse(casefile.CodeNotYours, textOfficeHasStep(d.c.Assignee.Office.Title(d.m)))
}

func textOfficeHasStep(office i18n.Text) i18n.Text {
	return i18n.T("“%s” is handling this step, so only that office can take this action; wait for it to act, or ask a head to recall the request", office)
}

// recordAnswer fills in a journal entry with the answer of another office, which was asked to do a step of this case.
// request is the child case that asked the office, and end says how that child ended.
//
// The office answers by choosing one of this case's transitions and supplying its input: a reason, values and
// documents. recordAnswer copies that input into the entry. The input is applied to the case only when the transition
// is made.
func (d *env) recordAnswer(entry *journal.Entry, request *casefile.Child, end *ChildEnd) {
	entry.Child.IsSteps = true

	// Copy nothing if the request was abandoned or cancelled, or if a migration has removed the state in which this
	// case waited for it. Do copy the answer if the request was merely replaced by a newer one, because the answer
	// counts again if the case is rolled back.
	state := d.m.State(request.State)
	if state == nil || request.Standing != casefile.ChildInForce {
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
	// The office began with copies of this case's values, so one that does not come back has been removed. It
	// cannot know which of them this case needs.
	for _, sent := range request.SentData {
		isRemoved := transition.AcceptsInput(sent.Name) && journal.FindFieldValue(end.Data, sent.Name) == nil
		if isRemoved && d.rules().RemovesValues() && d.isRemovable(d.m.Field(sent.Name)) {
			entry.Data = casefile.Upsert(entry.Data, sent.Name, journal.FieldValue{Name: sent.Name}, casefile.NameOfFieldValue)
		}
	}
	for _, document := range end.Documents {
		if transition.AcceptsInput(document.Name) {
			entry.Documents = append(entry.Documents, document)
		}
	}
	d.markUnchanged(entry, d.cmd.Unchanged)
}

// offerAnswer proposes a candidate for the case's next automatic action. The given alarm holds the earliest candidate
// so far, and is overwritten if the new one is earlier.
//
// The current step may be delegated to another office, whose answer selects the case's next transition. That transition
// is the candidate, and is due from the time of the answer. It is not proposed again after it has failed; the case's
// own unit must then act.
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

// inputOf returns the input for a transition that another office has chosen. An office can do a step of this case in a
// child case. It finishes by choosing this case's next transition, and supplies a reason, values and documents. inputOf
// returns those as an entry, so that the transition's conditions can read them.
//
// trigger is the pending action that fires the transition. The result is nil if no office chose the transition, as for
// a timeout.
func (d *env) inputOf(trigger *alarm) *journal.Entry {
	// Answer is set only if the child did steps of this case. Such a child can also trigger an automatic transition,
	// such as one that waits for all children. Exclude that too, because no office chose it.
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

// checkUnitsForSteps refuses to open a child case if any of its steps has no unit to do it, because the child would get
// stuck there. It is called when a parent case delegates some of its steps to an office in this district. After a
// refusal, the parent's district can still record that office's answer by hand.
func (d *env) checkUnitsForSteps() error {
	for _, step := range d.m.States {
		if !step.Final() && len(d.c.UnitsFor(d.m, d.view, step.Owner)) == 0 {
			refusal := d.refuse(casefile.CodeNameTheUnit, textUnbound(d.m.Role(step.Owner).Title))
			return withArg(refusal, "role", step.Owner)
		}
	}
	return nil
}
