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
	if i := indexOfNamed(s.def.Roles, name); i >= 0 {
		return s.def.Roles[i].Title
	}
	return i18n.Text{}
}

// titleRoles declares the owners of steps that the file leaves undeclared. Each gets its title from the first of its
// rows that has the key written, or else from its rank and body. addStandardRoles later declares the desk, and the
// standard roles among the remaining owners. Any other owner stays undeclared, since it may be misspelt.
func (s *shortForm) titleRoles() {
	// The desk keeps its standard title, because the template gives it states of its own, which no row's words describe.
	// title is zero for a row without the key written.
	declare := func(role string, title i18n.Text) {
		if role != deskRole && !title.IsZero() && s.declaredTitle(role).IsZero() {
			s.def.Roles = append(s.def.Roles, procedure.Named{Name: role, Title: title})
		}
	}

	for _, row := range s.steps {
		declare(row.state.Owner, row.written)
	}

	for _, row := range s.steps {
		rank, body := procedure.SplitRole(row.state.Owner)
		i := indexOfNamed(procedure.Ranks, rank)
		if i < 0 || body == "" { // not written rank@body with a known rank, so there is nothing to make a title of
			continue
		}

		bodyTitle := cmp.Or(s.declaredTitle(body), i18n.Verbatim(body))
		declare(row.state.Owner, i18n.Pairf("%s, %s", "%s, %s", procedure.Ranks[i].Title, bodyTitle))
	}
}

// isOnlyWritten reports whether a name under roles is a body or an outside role of the rows, and owns no step.
func (s *shortForm) isOnlyWritten(name string) bool {
	if s.ownsStep(name) {
		return false
	}
	return slices.ContainsFunc(s.rows, func(row Row) bool {
		_, body := procedure.SplitRole(row.Owner)
		return name == row.Owner || name == body
	})
}

// joinOutsideRows makes one step of consecutive outside rows that all count or all pause. The desk holds it, and
// waits for the body of the deciding row, if that is among them, or else of the first.
func (s *shortForm) joinOutsideRows() {
	var steps []step
	for _, row := range s.steps {
		if !row.isOutside() {
			steps = append(steps, row)
			continue
		}

		// A step either pauses the legal clock or does not, so rows that differ in that cannot be joined.
		last := len(steps) - 1
		continuesWait := last >= 0 && steps[last].isOutside() && steps[last].pauses == row.pauses
		if continuesWait {
			s.joinRow(&steps[last], row, steps[:last])
			continue
		}

		row.waitFor(s.agencyOf(row))
		// A body that does not decide is only consulted: the desk records its answer, and the case goes on. It has no
		// say in sending the case back, so its back_to is dropped, as in joinRow.
		if !row.decides {
			row.backTo = ""
		}
		row.move.Title = i18n.Text{VI: "Ghi nhận kết quả", EN: "Record the result"}
		steps = append(steps, row)
	}
	s.steps = steps
}

// joinRow adds an outside row to the wait that precedes it. earlier are the steps before that wait.
func (s *shortForm) joinRow(wait *step, row step, earlier []step) {
	wait.state.Within = addTimes(wait.state.Within, row.state.Within)
	wait.move.Needs = append(wait.move.Needs, row.move.Needs...)
	if !row.decides {
		return
	}

	wait.decides = true
	wait.waitFor(s.agencyOf(row))

	// The row may send back to one that has been joined, and so is no earlier step any more.
	if slices.ContainsFunc(earlier, func(other step) bool { return other.state.Name == row.backTo }) {
		wait.backTo = row.backTo
	}
}

// agencyOf returns the title of the body that does an outside row.
func (s *shortForm) agencyOf(row step) i18n.Text {
	_, body := procedure.SplitRole(row.state.Owner)
	unnamed := i18n.Text{VI: "Cơ quan phối hợp", EN: "Consulted agency"}
	return cmp.Or(s.declaredTitle(body), row.written, s.declaredTitle(row.state.Owner), unnamed)
}

// waitFor makes a step the desk's wait for the answer of an outside body.
func (x *step) waitFor(agency i18n.Text) {
	x.state.Owner = deskRole
	x.state.Agency = agency
	x.state.Title = i18n.Pairf("Chờ trả lời của %s", "Waiting for %s", agency)
	x.state.Duty = i18n.Pairf("Ghi nhận trả lời của %s", "Record the answer of %s", agency)
}

// addTimes returns the time of two outside rows together. A row whose time is not a single amount adds none.
func addTimes(a, b procedure.AllowanceDef) procedure.AllowanceDef {
	minutesA := rowMinutes(a)
	minutesB := rowMinutes(b)
	if minutesB == 0 {
		return a
	}
	if minutesA == 0 {
		return b
	}

	// Amounts of different units, and "same day", can be added only as office minutes.
	sum := a.Limits[0].Limit
	next := b.Limits[0].Limit
	if sum.Unit != next.Unit || sum.Unit == calendar.SameDay {
		return procedure.Within(minutesA+minutesB, calendar.WorkingMinute)
	}
	sum.N += next.N
	return allowanceOfLimit(sum)
}

// rowMinutes returns the office minutes of a row. It is 0 unless the row has one limit that is an amount of time.
func rowMinutes(a procedure.AllowanceDef) int64 {
	if len(a.Limits) != 1 {
		return 0
	}
	return a.Limits[0].Limit.OfficeMinutes()
}

// countRowTimes turns the time of each counted row, if it is a single amount, into a share of the total. Rows that
// share one time divide it equally, and a row without a time gets the rest of the total.
func (s *shortForm) countRowTimes() {
	minutes := map[string]int64{} // that each row states itself
	sharers := map[string]int64{} // the number of rows that use the time of each row
	var sum int64
	for _, row := range s.steps {
		if row.pauses { // its time is not part of the total
			continue
		}

		own := rowMinutes(row.state.Within)
		minutes[row.state.Name] = own
		sum += own
		sharers[cmp.Or(row.state.Within.As, row.state.Name)]++
	}

	for i := range s.steps {
		row := &s.steps[i]
		// The legal clock is paused in such a row and has stopped at the hand-over, so neither has a share of the total.
		if row.pauses || row.state.Name == collectState {
			continue
		}

		within := row.state.Within
		timeOf := cmp.Or(within.As, row.state.Name)
		isStated := within.As != "" || len(within.Limits) > 0 || !within.Reason.IsZero()
		// "as legal" asks for the time of the total itself, and so counts like a row without a time.
		switch {
		case minutes[timeOf] > 0:
			// The division must not leave a row with no time at all.
			share := calendar.Limit{N: max(minutes[timeOf]/sharers[timeOf], 1), Unit: calendar.WorkingMinute}
			row.state.Within = allowanceOfLimit(procedure.Limit{Limit: share, Of: sum})
		case timeOf == legalClock || !isStated:
			row.state.Within = allowanceOfLimit(procedure.Limit{IsRest: true})
		default:
			// Any other time stays as it is written, such as a reason or a list of guarded limits. An "as" with an
			// unknown name is left for the compiler to report.
		}
	}
}
