package decider

import (
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// A procedure can send a request to whichever district a field of the case names. This file redirects such requests
// when that field changes.

// redirectRequests sends requests to the right office after the field that names the office's district has changed. For
// example, a procedure may ask the district in which the land lies, and an officer may correct that district.
//
// redirectRequests emits one entry that recalls the old requests and makes new requests, or no entry if nothing has
// changed. The current step passes to the new office too, even if the case's own unit had been acting for the old
// office.
func (d *decider) redirectRequests() error {
	state := d.m.State(d.c.State)
	steps := state.Request()
	// steps is the request that gives this state's work to another office, or nil if there is none. It is redirected
	// only if it takes its district from a field (IsAtField), and that field now names a different office.
	hasOtherOffice := steps != nil && steps.IsAtField && d.officeIn(state, nobodyChooses) != d.c.Assignee.Office
	misdirected := d.misdirectedOpinions()
	if !hasOtherOffice && len(misdirected) == 0 {
		return nil
	}

	e := d.draft(d.c.At, journal.Stayed)
	e.Event = journal.EventRequestAsk

	err := d.redirect(e, hasOtherOffice, misdirected)
	if isRefusal(err) { // a new request's time limit cannot be computed, so keep the old requests
		d.drop()
		return nil
	}
	if err != nil {
		return err
	}
	return d.emit(e)
}

// redirect is called when a field that names another office's district has changed. It adds requests for the new
// district to the draft entry e, and recalls the requests that they replace.
//
// The opinions parameter lists the opinions to ask for again. If hasOtherOffice is true, the work of the current step
// passes to the new office too.
func (d *decider) redirect(e *journal.Entry, hasOtherOffice bool, opinions []*procedure.Child) error {
	// Record a handover to the new office. It does not count as a return, because nobody sent the case back.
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

// misdirectedOpinions finds the open requests for opinions that went to the wrong district, and returns their
// declarations. A request can take its district from a field of the case, and is misdirected if that field has since
// changed. The result is nil once the case is finally decided (see isDecided), because no more opinions are needed.
func (d *decider) misdirectedOpinions() (all []*procedure.Child) {
	for i := range d.c.Children {
		child := &d.c.Children[i]
		if child.IsSteps || !child.Open() || !d.c.IsCurrent(child) {
			continue
		}

		declared := declaration(d.m, child)
		isMisdirected := declared.IsAtField && d.districtInField(declared) != d.c.AddresseeOf(i)
		if isMisdirected && !d.isDecided() {
			all = append(all, declared)
		}
	}
	return all
}
