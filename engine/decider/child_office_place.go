package decider

import (
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// This file lets the requests to the district in a field follow the value of that field.

// followPlaces replaces the open requests that went to the district in a field, if that field has another value by now.
// A case whose desk acts for such an office moves on to the new one too.
func (d *decider) followPlaces() error {
	state := d.m.State(d.c.State)
	steps := state.Request()
	// Only a state with at has a request of steps. An office that a role names is not followed here.
	hasOtherOffice := steps != nil && steps.IsAtField && d.officeIn(state, nobodyChooses) != d.c.Assignee.Office
	misdirected := d.misdirectedOpinions()
	if !hasOtherOffice && len(misdirected) == 0 {
		return nil
	}

	e := d.draft(d.c.At, journal.Stayed)
	e.Event = journal.EventRequestAsk

	err := d.redirect(e, hasOtherOffice, misdirected)
	if isRefusal(err) { // the limit of a new request cannot be worked out, so the earlier ones stand
		d.drop()
		return nil
	}
	if err != nil {
		return err
	}
	return d.emit(e)
}

// redirect adds to the draft of followPlaces the new requests, and the notices for those that they replace.
func (d *decider) redirect(e *journal.Entry, hasOtherOffice bool, opinions []*procedure.Child) error {
	// The steps of the current state pass to the new office. That is a handover, but no return, because nobody has sent
	// the case back.
	if hasOtherOffice {
		state := d.m.State(d.c.State)
		e.Assignee.Office = d.officeIn(state, nobodyChooses)
		e.Handover = d.newHandover(e.Assignee.Party(), false)
		d.recallSteps(e)
		if err := d.requestSteps(e, state, nobodyChooses); err != nil {
			return err
		}
	}

	for _, declared := range opinions {
		req, err := d.newChildRequest(e, declared, nobodyChooses)
		if err != nil {
			return err
		}
		e.ChildRequests = append(e.ChildRequests, req)
		d.recallReplaced(e, declared.Name)
	}
	return nil
}

// misdirectedOpinions returns the declarations of the open opinions whose field has changed since they were sent. A
// decided case has none, because it asks for no more opinions.
func (d *decider) misdirectedOpinions() (all []*procedure.Child) {
	for i := range d.c.Children {
		child := &d.c.Children[i]
		if child.IsSteps || !child.Open() || !d.c.IsCurrent(child) {
			continue
		}

		declared := declaration(d.m, child)
		isMisdirected := declared.IsAtField && d.placeOf(declared) != d.c.AddresseeOf(i)
		if isMisdirected && !d.isDecided() {
			all = append(all, declared)
		}
	}
	return all
}
