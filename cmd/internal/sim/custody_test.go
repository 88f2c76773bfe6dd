package sim

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/view"
)

// custody is the invariant that somebody is always responsible for an open case. Through every change of people, units
// and districts, the case is assigned to a unit that exists, and to an officer who works there. Each working moment of
// a case is charged to exactly one assignee. A case returns only to an officer who has worked on it and is at work.
type custody struct {
	checked map[string]int // by the id of a case, how many of its entries were checked
}

func (x *custody) afterStep(w *world) {
	for _, label := range w.labelsOf(func(c *view.CaseDetail) bool { return c.Outcome == "" }) {
		c := w.cases[label]
		if c.Assignee == nil || c.Duty == nil && c.Wait == nil {
			w.fail("case %s has no holder, or no duty", label)
		}
		units := w.answersFor(c.District).Units
		i := slices.IndexFunc(units, func(u view.Unit) bool { return u.ID == c.Assignee.Unit })
		if i < 0 {
			w.fail("case %s is with %s, which is no unit", label, c.Assignee.Unit)
		}
		able := filter(sortedKeys(units[i].Officers), func(id string) bool {
			return hasRole(units[i].Officers[id], c.Assignee.Role) && !w.hasAskedFor(label, id) // nobody answers their own request
		})
		officer := c.Assignee.Officer
		isWronglyStaffed := len(able) == 0 && !c.Assignee.Vacant
		isWronglyVacant := len(able) > 0 && c.Assignee.Vacant && !isConfidential(c)
		hasWrongOfficer := officer != nil && !slices.Contains(able, *officer)
		if isWronglyStaffed || isWronglyVacant || hasWrongOfficer {
			w.fail("case %s is with %q in %s, vacant: %t; the role is that of %v", label, deref(officer), c.Assignee.Unit, c.Assignee.Vacant, able)
		}
		for i := x.checked[c.ID]; i < len(c.History); i++ {
			checkReturn(w, label, c, i)
		}
		x.checked[c.ID] = len(c.History)
	}
}

// hasRole reports whether an officer with the given roles can be assigned a case in the given role. For an opinion that
// another office has asked for, any role that handles cases will do.
func hasRole(roles []string, role string) bool {
	if role != organisation.AnyRole {
		return slices.Contains(roles, role)
	}
	return slices.ContainsFunc(roles, func(own string) bool { return own != "administrator" && own != "auditor" })
}

// checkReturn checks the officer to whom entry i returns a case. It does nothing for an entry that is not a return.
func checkReturn(w *world, label string, c *view.CaseDetail, i int) {
	e := &c.History[i]
	if !deref(e.Assignee).Returned || e.Kind != journal.Moved && e.Kind != journal.Forwarded {
		return
	}
	officer := *e.Assignee.Officer
	hasWorkedOnIt := slices.ContainsFunc(c.History[:i+1], func(earlier view.Entry) bool {
		return earlier.Actor == officer || earlier.For == officer || deref(deref(earlier.Assignee).Officer) == officer && !earlier.Assignee.Returned
	})
	if !hasWorkedOnIt {
		w.fail("entry %d returns case %s to %s, who never had it", e.Seq, label, officer)
	}
	if !e.At.Equal(w.now) { // the leave on record may have changed since
		return
	}
	today := c.Zone.DateOf(e.At)
	for _, l := range w.answersFor(c.District).Leave {
		if l.Officer == officer && len(l.Hours) == 0 && l.From <= today && today <= l.To {
			w.fail("entry %d returns case %s to %s, who is on leave", e.Seq, label, officer)
		}
	}
}

func (*custody) atEnd(w *world) {
	for _, label := range sortedKeys(w.cases) {
		c := w.readCase(w.cases[label].ID)

		// Every second from the receipt to the result is in exactly one span.
		var covered time.Duration
		for _, span := range c.Breakdown.Spans {
			covered += span.To.Sub(span.From)
		}

		end := w.now
		if c.Resolved != nil {
			end = *c.Resolved
		}
		start := w.fold(c.ID, func(*journal.Entry, *casefile.Case) {}).CountsFrom()
		if want := end.Truncate(time.Second).Sub(start.Truncate(time.Second)); covered != want {
			w.fail("in case %s, the spans cover %v of %v", label, covered, want)
		}
	}
}

// fold applies the entries of a case in turn, calls visit after each, and returns the case.
func (w *world) fold(id string, visit func(*journal.Entry, *casefile.Case)) *casefile.Case {
	file := &casefile.Case{}
	for e, err := range audit.For(w.engine.Operator()).Journal(w.ctx, id, 0) {
		w.check(err)
		w.check(casefile.Apply(file, &e))
		visit(&e, file)
	}
	return file
}
