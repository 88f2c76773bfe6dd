package casefile

import "github.com/motcua/motcua/engine/procedure"

// This file lets the requests to the district in a field follow the value of that field.

// followPlaces replaces the open requests that went to the district in a field, if that field has another value by now.
// A case whose desk acts for such an office moves on to the new one too.
func (d *decider) followPlaces() error {
	state := d.m.State(d.c.State)
	steps := state.Request()
	// Only a state with at has a request of steps. An office that a role names is not followed here.
	hasOtherOffice := steps != nil && steps.IsAtField && d.officeIn(state, nobodyChooses) != d.c.Holder.Office
	misdirected := d.misdirectedOpinions()
	if !hasOtherOffice && len(misdirected) == 0 {
		return nil
	}

	e := d.draft(d.c.At, Stayed)
	e.Event = EventRequestAsk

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
func (d *decider) redirect(e *Entry, hasOtherOffice bool, opinions []*procedure.Child) error {
	// The steps of the current state pass to the new office. That is a handover, but no return, because nobody has sent
	// the case back.
	if hasOtherOffice {
		state := d.m.State(d.c.State)
		e.Holder.Office = d.officeIn(state, nobodyChooses)
		e.Handover = d.newHandover(e.Holder.Party(), false)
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
		isMisdirected := declared.IsAtField && d.placeOf(declared) != d.c.addresseeOf(i)
		if isMisdirected && !d.isDecided() {
			all = append(all, declared)
		}
	}
	return all
}

// addresseeOf returns the district for which the child with an index was meant, or "" if its office has none.
func (c *Case) addresseeOf(i int) string {
	child := &c.Children[i]
	switch child.AtDesk {
	case OfficeUnbound:
		return ""
	case OfficeDeclined: // it has replaced the request that was declined
		if declined := currentAmong(c.Children[:i], child.Name); declined != nil { // nil only in a forged journal
			return declined.District
		}
	}
	return child.District
}

// changeOffice applies an entry that takes the case to another office within its visit, or asks for the steps again. It
// must precede addChildren, because it drops the former request.
func (c *Case) changeOffice(entry *Entry) {
	c.dropStepsRequests()
	c.applyHolder(entry)
}
