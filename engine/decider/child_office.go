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

// This file has the work that other offices do for a case.
//
// A state with at waits for another office, which [Holder.Office] names. The office is the party of the handovers to
// and from that state, and the holding unit only follows up. Entering the state makes one request, for all of the
// office's steps. The request ends by choosing one of the state's moves, which the case makes at the same instant, with
// the reason, values and documents that it needs. The loop policy counts such a return, but cannot refuse it. Leaving
// the state in any other way recalls the request, and another value in the field that at names replaces it. No later
// step waits for a request that its office reopens after the case has left the state.
//
// The desk makes the office's moves whenever the case has no open request to it, and at no other time. There is none if
// the office has no district, if that district has declined the request, if the case could not make the chosen move,
// or if the case is confidential. An opinion that no district takes opens at home instead; see [journal.DeskReason].

// officeIn returns the office at which the move leaves the case in an open state, or zero.
func (d *decider) officeIn(state *procedure.State, choice unitChoice) journal.Office {
	switch {
	case d.c.AtDesk != "": // the owner of an opinion's only state is the office that was asked
		return journal.Office{Name: state.Owner}
	case state.WaitsFor != procedure.WaitsForAgency:
		return journal.Office{}
	case state.Request() == nil:
		return journal.Office{Name: state.Name}
	}

	// If the command has to choose among several units and has not, requestSteps refuses it afterwards.
	district, _, _ := d.addressOf(state.Request(), choice)
	return journal.Office{Name: state.At, District: district}
}

// addressOf returns the district and the unit to which a child goes. The unit is "" if the child's district chooses it.
// Both are "" for an office that has no district.
func (d *decider) addressOf(declared *procedure.Child, choice unitChoice) (district, unit string, err error) {
	// An opinion or a run of steps has no units to choose from if its role is unbound, or a field names its district. A
	// unit that the command names for it is then refused rather than silently ignored.
	hasUnits := len(d.unitsToAsk(declared)) > 0
	if declared.IsRequest() && !hasUnits && choice.unitOf(declared.Name) != "" {
		return "", "", d.refuseUnit(casefile.UnitPrefix + declared.Name)
	}

	switch {
	case declared.At == "": // the child opens in this district, where its own procedure's binding gives the unit
		return d.c.District, "", nil
	case declared.IsAtField:
		return d.placeOf(declared), "", nil
	case declared.IsRequest() && !hasUnits:
		// The desk acts for an unbound office. It cannot for a child with a written procedure, so pickUnitToAsk refuses
		// that one if its role is unbound.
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

// placeOf returns the district in the field that a request's at names. It is "" if the field is unset or "other".
func (d *decider) placeOf(declared *procedure.Child) string {
	if place := d.facts.Value(declared.At).Text; place != procedure.OtherDistrict {
		return place
	}
	return ""
}

// requestSteps adds to the draft the request for the steps of a state with at, unless the desk has to act for the
// office.
func (d *decider) requestSteps(entry *journal.Entry, state *procedure.State, choice unitChoice) error {
	// A request of steps gets all the values and documents of its case, which must not leave the readers of a
	// confidential one. So the desk acts for the office.
	if d.m.Confidential {
		// The choice of a unit is recorded only in a request, so an audit could not decide the entry again.
		if choice.unitOf(state.Name) != "" {
			return d.refuseUnit(casefile.UnitPrefix + state.Name)
		}
		return nil
	}

	req, err := d.newChildRequest(entry, state.Request(), choice)
	if err != nil {
		return err
	}
	// The office has no district. The desk needs no request, because it records the whole run with one move.
	if req.AtDesk != "" {
		return nil
	}
	entry.ChildRequests = append(entry.ChildRequests, req)

	// The request of an earlier visit is open if the office has reopened it, and must then be recalled. That of the
	// current visit is left to recallSteps, so that the office does not get two notices.
	if casefile.CurrentAmong(d.c.Children, req.Name) != d.c.StepsRequest() {
		d.recallReplaced(entry, req.Name)
	}
	return nil
}

// giveToDesk makes the draft's request one that the unit which holds the case answers for the office.
func (d *env) giveToDesk(req *journal.ChildRequest, entry *journal.Entry, why journal.DeskReason) {
	req.AtDesk = why
	req.District = d.c.District
	req.InOtherDistrict = false
	req.Unit = entry.Assignee.Unit
	req.Askers = nil // they record the office's answer, and give none of their own

	// Any officer of the unit can record the answer, but that must not open a confidential case to more of them.
	req.Excluded = d.c.ExcludedOfficers()
	if !d.m.Confidential {
		return
	}
	for _, officer := range d.view.OfficersInRole(req.Unit, organisation.AnyRole) {
		// The draft may only now bring the case to this unit, so an officer in the holder's role also counts if they
		// can read it on arrival.
		isReader := d.isOpenTo(officer)
		if d.view.HasRole(officer, req.Unit, entry.Assignee.Role) {
			isReader = isReader || d.readsOnArrival(officer, entry.Assignee)
		} else if !d.c.Started() { // before the opening, isOpenTo is true of everybody, so only the opener counts
			isReader = officer == entry.Actor
		}

		if !isReader && !slices.Contains(req.Excluded, officer) {
			req.Excluded = append(req.Excluded, officer)
		}
	}
}

// askDeskInstead adds to the draft, which records that a district has declined a request, the opinion that opens at
// home in its place. Nothing replaces an opinion that nobody awaits. An advisory one is replaced only while the
// objection of its office stands, which nobody could lift otherwise.
func (d *decider) askDeskInstead(entry *journal.Entry, declined *casefile.Child) error {
	declared := declaration(d.m, declined)
	isAwaited := !d.c.Ended() && d.c.Heeds(declined)
	// The declaration is empty, and so no opinion, if the procedure does not know the request.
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
	if declined.IsAdvisory() { // the officer gave the date, and the procedure has none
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

// recallSteps adds to a draft that takes the case away from an office a notice for that office, if it still has the
// steps.
func (d *env) recallSteps(entry *journal.Entry) {
	if request := d.c.OpenStepsRequest(); request != nil {
		entry.Notices = append(entry.Notices, journal.ChildNotice{ID: request.ID, District: request.District})
	}
}

// isLeftToOffice reports whether the case is at an office that has the request, and a move of its state is that
// office's.
func isLeftToOffice(m *procedure.Machine, c *casefile.Case, transition *procedure.Transition) bool {
	return c.OpenStepsRequest() != nil && m.State(c.State).IsOfficeTransition(transition)
}

// checkNotLeftToOffice refuses an officer who would answer for an office that has the request. whom is as in Entry.For.
func (d *env) checkNotLeftToOffice(transition *procedure.Transition, whom string) error {
	// The preview of a due date has no office that could answer. A move may be the applicant's too.
	isPreview := d.waive&WaiveBy != 0
	isDesk := journal.IsOfficer(d.cmd.Actor) && whom != journal.Applicant
	if isPreview || !isDesk || !isLeftToOffice(d.m, d.c, transition) {
		return nil
	}

	return d.refuse(casefile.CodeNotYours, textOfficeHasStep(d.c.Assignee.Office.Title(d.m)))
}

func textOfficeHasStep(office i18n.Text) i18n.Text {
	return i18n.T("«%s» is handling this step and must take this action itself; wait for that office, or ask a head to recall the request", office)
}

// recordAnswer completes the draft that records the end of a request of steps. It copies what the chosen move needs,
// which reaches the case only with that move.
func (d *env) recordAnswer(entry *journal.Entry, request *casefile.Child, end *ChildEnd) {
	entry.Child.IsSteps = true

	// A migration may have removed the state that the case has left, and a dropped or withdrawn request moves no case.
	// The answer to a request that was only replaced is kept, because it counts again if a head lets the case return to
	// that visit.
	state := d.m.State(request.State)
	if state == nil || request.IsDropped || request.IsWithdrawn {
		return
	}
	transition := state.Transition(procedure.AnswerOf(end.State))
	if transition == nil { // a request that was declined or recalled has chosen no move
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

// offerAnswer offers the move that the office has chosen, at the instant at which its request ended. If the case
// cannot make that move, it is used up and the desk acts.
func (d *env) offerAnswer(first *alarm, state *procedure.State) {
	request := d.c.StepsRequest()
	if request == nil || request.Open() || !d.takesAnswerOf(request) {
		return
	}

	transition := state.Transition(procedure.AnswerOf(request.EndState))
	if transition != nil && !d.isUsed(transition.Event, request.ID, time.Time{}) {
		d.offer(first, alarm{at: request.EndedAt, rank: rankTransition, name: transition.Event, transition: transition, child: request})
	}
}

// inputOf returns the input of the move that an alarm triggers, as an entry that guards can read. It is nil unless
// another office has chosen the move.
func (d *env) inputOf(trigger *alarm) *journal.Entry {
	// Only a request of steps has answer set. An automatic move, such as one after all children, may name that request
	// as its trigger too, but the office has not chosen it.
	if trigger.child == nil || trigger.child.Answer == nil || trigger.transition.Automatic() {
		return nil
	}
	request := trigger.child
	input := &journal.Entry{Reason: request.Answer.Reason, Unchanged: request.Answer.Unchanged}

	// The request began with copies of the case's values and documents. Those that come back unchanged are nothing new.
	// They must neither make a return look like progress, nor undo what the case has changed since it sent them.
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

// checkUnitsForSteps refuses to open a request of steps if the district has no unit for one of them. The request would
// get stuck there, whereas the desk of the asking district can act for an office that has declined it.
func (d *env) checkUnitsForSteps() error {
	for _, step := range d.m.States {
		if !step.Final() && len(d.c.UnitsFor(d.m, d.view, step.Owner)) == 0 {
			refusal := d.refuse(casefile.CodeNameTheUnit, textUnbound(d.m.Role(step.Owner).Title))
			return withArg(refusal, "role", step.Owner)
		}
	}
	return nil
}
