package decider

import (
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// A procedure can send a request to whichever district a field of the case names. This file redirects such requests
// when that field changes.

// redirectRequests resends any of the case's requests that should now go to a different office. For example, a
// procedure may consult the district in which a plot of land lies, and an officer may correct the field that holds that
// district.
//
// It emits one entry that cancels the old requests and makes new ones, or no entry if nothing has changed. If the
// current step was delegated to the old office, the step passes to the new office too.
func (d *decider) redirectRequests() error {
	state := d.m.State(d.c.State)
	steps := state.Request()
	// If this state delegates its work to a district that is given in a field (IsAtField), check whether that field has
	// changed.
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

// redirect resends a case's requests to a different office. It is needed when a field of the case determines which
// office to ask, and that field has changed. It adds the new requests to the journal entry e, and cancels the old ones.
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
//
// It skips the requests for items, which missingOpinions repeats after any change to their item.
func (d *decider) misdirectedOpinions() (all []*procedure.Child) {
	for i := range d.c.Children {
		child := &d.c.Children[i]
		if child.IsSteps || child.ForEach != "" || !child.Open() || !d.c.IsCurrent(child) {
			continue
		}

		declared := child.Declaration(d.m)
		isMisdirected := declared.IsAtField && d.districtInField(declared) != d.c.AddresseeOf(i)
		if isMisdirected && !d.isDecided() {
			all = append(all, declared)
		}
	}
	return all
}
