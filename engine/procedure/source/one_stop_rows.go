//i18n:keep stored: these texts become part of definitions, whose texts are hashed

package source

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// This file is the part of [oneStop] that turns the rows of a table into steps.

// isOutside reports whether the row is the work of a body that no district binds.
func (x *step) isOutside() bool { return x.state.WaitsFor == procedure.WaitsForAgency }

// declaredTitle returns the title that the file gives a role or a body under roles, or the zero Text.
func (s *shortForm) declaredTitle(name string) i18n.Text {
	if i := slices.IndexFunc(s.def.Roles, func(r procedure.Named) bool { return r.Name == name }); i >= 0 {
		return s.def.Roles[i].Title
	}
	return i18n.Text{}
}

// titleRoles declares the roles that the file leaves undeclared. Each is titled as the first of its rows writes it, or
// else by its rank and body. A name that is neither written nor a rank stays undeclared, since it may be misspelt.
func (s *shortForm) titleRoles() {
	declare := func(role string, title i18n.Text) {
		if role != deskRole && !title.IsZero() && s.declaredTitle(role).IsZero() {
			s.def.Roles = append(s.def.Roles, procedure.Named{Name: role, Title: title})
		}
	}
	for _, x := range s.steps {
		declare(x.state.Owner, x.written)
	}
	for _, x := range s.steps {
		rank, body := procedure.SplitRole(x.state.Owner)
		if i := slices.IndexFunc(procedure.Ranks, func(r procedure.Named) bool { return r.Name == rank }); i >= 0 && body != "" {
			declare(x.state.Owner, i18n.Pairf("%s, %s", "%s, %s", procedure.Ranks[i].Title, cmp.Or(s.declaredTitle(body), i18n.Verbatim(body))))
		}
	}
}

// isOnlyWritten reports whether a name under roles is a body or an outside role of the rows, and so owns no step.
func (s *shortForm) isOnlyWritten(name string) bool {
	return !slices.ContainsFunc(s.steps, func(x step) bool { return x.state.Owner == name }) && slices.ContainsFunc(s.rows, func(r Row) bool {
		_, body := procedure.SplitRole(r.Owner)
		return name == r.Owner || name == body
	})
}

// joinOutsideRows makes one step of consecutive outside rows that all count or all pause. The desk holds it, and
// waits for the body of the deciding row, if that is among them, or else of the first.
func (s *shortForm) joinOutsideRows() {
	var steps []step
	for _, x := range s.steps {
		n := len(steps)
		switch {
		case !x.isOutside():
			steps = append(steps, x)
		case n > 0 && steps[n-1].isOutside() && steps[n-1].pauses == x.pauses:
			joined := &steps[n-1]
			joined.state.Within = addTimes(joined.state.Within, x.state.Within)
			joined.move.Needs = append(joined.move.Needs, x.move.Needs...)
			if x.decides {
				joined.decides = true
				joined.waitFor(s.agencyOf(x))
				if slices.ContainsFunc(steps[:n-1], func(o step) bool { return o.state.Name == x.backTo }) {
					joined.backTo = x.backTo
				}
			}
		default:
			x.waitFor(s.agencyOf(x))
			if !x.decides {
				x.backTo = ""
			}
			x.move.Title = i18n.Text{VI: "Ghi nhận kết quả", EN: "Record the result"}
			steps = append(steps, x)
		}
	}
	s.steps = steps
}

// agencyOf returns the title of the body that does an outside row.
func (s *shortForm) agencyOf(x step) i18n.Text {
	_, body := procedure.SplitRole(x.state.Owner)
	return cmp.Or(s.declaredTitle(body), x.written, s.declaredTitle(x.state.Owner), i18n.Text{VI: "Cơ quan phối hợp", EN: "Consulted agency"})
}

// waitFor makes a step the desk's wait for the answer of an outside body.
func (x *step) waitFor(agency i18n.Text) {
	x.state.Owner = deskRole
	x.state.Agency = agency
	x.state.Title = i18n.Pairf("Chờ trả lời của %s", "Waiting for %s", agency)
	x.state.Duty = i18n.Pairf("Ghi nhận trả lời của %s", "Record the answer of %s", agency)
}

// addTimes returns the time of two outside rows together. A row without a time of its own adds none.
func addTimes(a, b procedure.AllowanceDef) procedure.AllowanceDef {
	first, second := rowMinutes(a), rowMinutes(b)
	if second == 0 {
		return a
	}
	if first == 0 {
		return b
	}
	sum, next := a.Limits[0].Limit, b.Limits[0].Limit
	if sum.Unit != next.Unit || sum.Unit == calendar.SameDay {
		return procedure.Within(first+second, calendar.WorkingMinute)
	}
	sum.N += next.N
	return procedure.AllowanceDef{Limits: []procedure.LimitDef{{Limit: sum}}}
}

// rowMinutes returns the office minutes of a row. It is 0 unless the row has one limit that is an amount of time.
func rowMinutes(a procedure.AllowanceDef) int64 {
	if len(a.Limits) != 1 {
		return 0
	}
	return a.Limits[0].Limit.OfficeMinutes()
}

// countRowTimes gives each counted row its share of the total. Rows that share one time divide it equally, and a row
// without a time gets the rest of the total.
func (s *shortForm) countRowTimes() {
	minutes, sharers := map[string]int64{}, map[string]int64{}
	var sum int64
	for _, x := range s.steps {
		if !x.pauses {
			own := rowMinutes(x.state.Within)
			minutes[x.state.Name], sum = own, sum+own
			sharers[cmp.Or(x.state.Within.As, x.state.Name)]++
		}
	}
	for i := range s.steps {
		x := &s.steps[i]
		within := &x.state.Within
		limit := procedure.Limit{IsRest: true}
		switch name := cmp.Or(within.As, x.state.Name); {
		case x.pauses || x.state.Name == collectState:
			continue
		case minutes[name] > 0:
			limit = procedure.Limit{Limit: calendar.Limit{N: max(minutes[name]/sharers[name], 1), Unit: calendar.WorkingMinute}, Of: sum}
		case name != legalClock && (within.As != "" || len(within.Limits) > 0 || !within.Reason.IsZero()):
			continue // it stays as it is written, or is reported
		}
		*within = procedure.AllowanceDef{Limits: []procedure.LimitDef{{Limit: limit}}}
	}
}
