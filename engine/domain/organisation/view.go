package organisation

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// View is a snapshot of a district's organisation at one point in time: its units, staff, leave, role bindings and
// procedure versions. Use [Timeline.At] to obtain one.
//
// A View is immutable and safe for concurrent use. Callers must not modify the values that its methods return.
type View struct {
	position    int64
	code        string
	province    string
	wards       *Wards
	membership  *Membership
	applyOnline bool
	classes     []string      // categories of the district, such as "remote"; sorted, and never modified in place
	zone        calendar.Zone // the time zone in which dates of leave are interpreted
	units       table[Unit]   // as recorded, so Division may be empty
	resolved    []Unit        // the same units in the same order, with inherited divisions filled in
	leave       table[Leave]
	bindings    table[[]string]
	procedures  versionTable
	successors  table[[]string] // keyed by the id of the dissolved unit
	continues   table[bool]     // ids of the districts that this district has taken over
	continuedBy table[bool]     // id of the district that has taken over this district, if any
	answers     table[bool]     // ids of the districts that this district has agreed to work for
}

// Position returns the position in the district's configuration log of the last record that the view includes. It
// returns 0 for an empty view.
func (v *View) Position() int64 { return v.position }

// Continues returns the sorted ids of the districts whose open cases this district has taken over, for example in a
// merger.
func (v *View) Continues() []string {
	var names []string
	for i := range v.continues {
		names = append(names, v.continues[i].name)
	}
	return names
}

// ContinuedBy returns the id of the district that has taken over this district's cases, for example in a merger. It
// returns "" if there is none.
func (v *View) ContinuedBy() string {
	if len(v.continuedBy) == 0 {
		return ""
	}
	return v.continuedBy[0].name
}

// Classes returns the sorted categories to which the district belongs, such as "remote". Procedures can set different
// time limits for each class. The caller must not modify the result.
func (v *View) Classes() []string { return v.classes }

// IsDepartment reports whether the district is a department: an office above the lowest (commune) level of government.
//
// If the district takes its configuration from a province, the result is [Membership.IsDepartment]. Otherwise it is
// true if at least one unit has a Level, and no unit has the level "commune".
func (v *View) IsDepartment() bool {
	if v.membership != nil {
		return v.membership.IsDepartment
	}
	return areAboveCommune(v.resolved)
}

// IsDepartment reports whether the file describes a department, an office above the lowest (commune) level of
// government. That is so if at least one unit has a Level, and no unit has the level "commune".
func (f *File) IsDepartment() bool { return areAboveCommune(f.Units) }

func areAboveCommune(units []Unit) bool {
	statesLevel := slices.ContainsFunc(units, func(u Unit) bool { return u.Level != "" })
	return statesLevel && !slices.ContainsFunc(units, func(u Unit) bool { return u.Level == "commune" })
}

// Province returns the id of the district's province, or "" if it has none. Districts of the same province may send
// each other requests, and their front desks receive applications for each other.
func (v *View) Province() string { return v.province }

// ApplyOnline reports whether applicants can apply to the district on the server's own public web pages.
func (v *View) ApplyOnline() bool { return v.applyOnline }

// Answers returns the sorted ids of the districts that this district has explicitly agreed to work for, for example by
// giving opinions on their cases. Some other districts need no such agreement; see [View.ConsentsTo].
func (v *View) Answers() []string {
	var names []string
	for i := range v.answers {
		names = append(names, v.answers[i].name)
	}
	return names
}

// ConsentsTo reports whether this district accepts work from another district, such as a request for an opinion.
// district is the other district's id, and asker is its view. The other district needs this consent to open child cases
// here, or to bind its roles to this district's units.
//
// Consent is given if both districts are in the same province, if [View.Answers] lists the other district, or if a
// merger links the two districts.
func (v *View) ConsentsTo(district string, asker *View) bool {
	if v.province != "" && v.province == asker.province {
		return true
	}

	// The asking district may have taken over other districts, or been taken over itself. Together these form its
	// lineage, and consent for any one of them covers the asker too.
	isOfLineage := func(name string) bool {
		return name == district || name == asker.ContinuedBy() || slices.Contains(asker.Continues(), name)
	}
	joinedAsker := v.ContinuedBy() != "" && isOfLineage(v.ContinuedBy())
	continuesAsker := slices.ContainsFunc(v.Continues(), isOfLineage)
	return joinedAsker || continuesAsker || slices.ContainsFunc(v.Answers(), isOfLineage)
}

// Code returns the office's code on official documents, or "".
func (v *View) Code() string { return v.code }

// Unit returns the unit with the given id, or nil.
func (v *View) Unit(id string) *Unit {
	if at, ok := searchRow(v.units, "", id); ok {
		return &v.resolved[at]
	}
	return nil
}

// Units returns all units, sorted by id.
func (v *View) Units() []Unit { return v.resolved }

// Leave returns all recorded leave, past and future, sorted by officer and first date.
func (v *View) Leave() []Leave {
	list := make([]Leave, len(v.leave))
	for i := range v.leave {
		list[i] = v.leave[i].value
	}
	return list
}

// Successors returns the ids of the existing units that have taken over from a dissolved unit. If a successor was
// dissolved in turn, its own successors are returned in its place. The result is nil for a unit that still exists.
func (v *View) Successors(unit string) []string { return v.findSuccessors(unit, len(v.successors)) }

// findSuccessors returns the ids of the existing units that have taken over from a dissolved unit, following chains of
// successors. maxDepth bounds the recursion, in case the successors form a cycle.
func (v *View) findSuccessors(unit string, maxDepth int) []string {
	direct := findRow(v.successors, "", unit)
	if direct == nil || maxDepth < 0 || v.Unit(unit) != nil {
		return nil
	}

	var existing []string
	for _, successor := range *direct {
		if v.Unit(successor) != nil {
			existing = append(existing, successor)
		} else {
			existing = append(existing, v.findSuccessors(successor, maxDepth-1)...)
		}
	}
	return existing
}

// CurrentUnit returns the id of the unit that now does the work of the given unit. That is the first successor if the
// unit was dissolved and has successors, and otherwise the unit itself.
func (v *View) CurrentUnit(unit string) string {
	if units := v.Successors(unit); len(units) > 0 {
		return units[0]
	}
	return unit
}

// IsAbove reports whether unit a is an ancestor of unit b.
func (v *View) IsAbove(a, b string) bool {
	current := b
	for range v.units { // bounded, in case the parents form a cycle
		u := v.Unit(current)
		if u == nil || u.Parent == "" {
			return false
		}
		if u.Parent == a {
			return true
		}
		current = u.Parent
	}
	return false
}

// BoundUnits returns the ids of the units that perform a role in a procedure, with the default unit first. It returns
// nil if there are none.
//
// A district can choose units for one procedure, and these override its general choice for the role. Pass "" as the
// procedure to get the general choice. A child procedure that the compiler generated, such as "permit--opinion", uses
// the units of its parent ("permit").
//
// A role such as "head@tax" (head of the tax office) falls back to the units chosen for "tax"; see [UnitsOfBody].
func (v *View) BoundUnits(procedure, role string) []string {
	procedure, _, _ = strings.Cut(procedure, "--")
	_, body, hasBody := strings.Cut(role, "@")
	for _, owner := range [...]string{procedure, ""} {
		if units := findRow(v.bindings, owner, role); units != nil {
			return *units
		}
		if !hasBody {
			continue
		}
		if units := findRow(v.bindings, owner, body); units != nil {
			return UnitsOfBody(*units, role, v.Unit)
		}
	}
	return nil
}

// BindsByProcedure reports whether any procedure has role bindings of its own, which override the district's general
// bindings.
func (v *View) BindsByProcedure() bool {
	return slices.ContainsFunc(v.bindings, func(binding row[[]string]) bool { return binding.owner != "" })
}

// UnitsOfBody chooses which units of a body should perform one of the body's roles. A body is an office that may
// consist of several units. Its roles have names such as "head@tax", for the head of the tax office.
//
// Given the ids of the body's units, UnitsOfBody returns those in which some officer has the role. If nobody has the
// role, it returns just the first unit. The find function looks up a unit by id, and returns nil if there is none.
func UnitsOfBody(units []string, role string, find func(id string) *Unit) []string {
	if len(units) < 2 {
		return units
	}

	staffed := slices.DeleteFunc(slices.Clone(units), func(id string) bool {
		u := find(id)
		return u == nil || len(u.OfficersInRole(role)) == 0
	})
	if len(staffed) == 0 {
		return units[:1:1]
	}
	return staffed
}

// HasRole reports whether an officer has a role in the given unit. Acting as a substitute for a colleague does not
// count.
func (v *View) HasRole(officer, unit, role string) bool {
	u := v.Unit(unit)
	if u == nil {
		return false
	}
	for i := range u.Officers {
		if u.Officers[i].ID == officer && u.Officers[i].HasRole(role) {
			return true
		}
	}
	return false
}

// IsServing reports whether a person is on the district's staff, which means that they head a unit or have a role in a
// unit.
func (v *View) IsServing(officer string) bool {
	return slices.ContainsFunc(v.resolved, func(u Unit) bool { return u.HasMember(officer) })
}

// People returns the sorted ids of everybody who heads a unit or has a role in a unit.
func (v *View) People() []string {
	var all []string
	for _, u := range v.resolved {
		if u.Head != "" {
			all = append(all, u.Head)
		}
		for _, o := range u.Officers {
			if len(o.Roles) > 0 {
				all = append(all, o.ID)
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// IsMember reports whether a person heads the unit or has a role in it.
func (v *View) IsMember(officer, unit string) bool {
	u := v.Unit(unit)
	return u != nil && u.HasMember(officer)
}

// IsHead reports whether an officer is the head of a unit.
func (v *View) IsHead(officer, unit string) bool {
	u := v.Unit(unit)
	return u != nil && officer != "" && u.Head == officer
}

// HeadsAnyUnit reports whether an officer is the head of some unit.
func (v *View) HeadsAnyUnit(officer string) bool {
	return officer != "" && slices.ContainsFunc(v.resolved, func(u Unit) bool { return u.Head == officer })
}

// Oversees reports whether an officer is the head of the given unit or of any unit above it. For a dissolved unit, it
// reports whether the officer oversees any of the units that took over from it.
func (v *View) Oversees(officer, unit string) bool {
	heads := func(id string) bool {
		for u := v.Unit(id); u != nil && officer != ""; u = v.Unit(u.Parent) {
			if u.Head == officer {
				return true
			}
		}
		return false
	}
	return heads(unit) || slices.ContainsFunc(v.Successors(unit), heads)
}

// IsInCharge reports whether an officer is responsible for assigning a unit's cases at the given time. The unit's head
// always is. If the unit has no head, or the head is on leave with no substitute present, the next head above is
// responsible too. This keeps one person's absence from holding up the cases.
func (v *View) IsInCharge(officer, unit string, now time.Time) bool {
	for u := v.Unit(unit); u != nil; u = v.Unit(u.Parent) {
		if officer != "" && u.Head == officer {
			return true
		}
		if u.Head != "" && v.IsCovered(u.Head, now) {
			break
		}
	}
	return false
}

// Leads reports whether an officer is the head of the given unit. For a dissolved unit, it reports whether the officer
// heads any of the units that took over from it. Unlike [View.Oversees], it ignores the heads of higher units.
func (v *View) Leads(officer, unit string) bool {
	heads := func(id string) bool { return v.IsHead(officer, id) }
	return heads(unit) || slices.ContainsFunc(v.Successors(unit), heads)
}

// StandsInFor returns the sorted ids of the colleagues who are on leave at the given time and have this officer as
// their substitute.
func (v *View) StandsInFor(officer string, now time.Time) []string {
	var list []string
	for i := range v.leave {
		if l := &v.leave[i].value; l.Substitute == officer && v.isDuring(l, now) {
			list = append(list, l.Officer)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// IsSubstitute reports whether the first officer is standing in for the second, who must be on leave at the given time.
// Both officers are given by id.
func (v *View) IsSubstitute(officer, other string, now time.Time) bool {
	for i := range v.leave {
		if l := &v.leave[i].value; l.Substitute == officer && l.Officer == other && v.isDuring(l, now) {
			return true
		}
	}
	return false
}

// isDuring reports whether the time now falls within the leave l, in the district's time zone.
func (v *View) isDuring(l *Leave, now time.Time) bool { return !v.leaveEnd(l, now).IsZero() }

// leaveEnd returns the time at which an officer returns from the given leave. It returns the zero time if now is
// outside the leave. A whole-day leave ends at midnight after its last date. A leave for certain hours of each day ends
// when the current range of hours ends.
func (v *View) leaveEnd(leave *Leave, now time.Time) time.Time {
	today := v.zone.DateOf(now)
	if today < leave.From || leave.To < today {
		return time.Time{}
	}
	if len(leave.Hours) == 0 { // whole days
		return v.zone.At(leave.To+1, 0)
	}

	for _, hours := range leave.Hours {
		from := v.zone.At(today, hours.From)
		to := v.zone.At(today, hours.To)
		if !now.Before(from) && now.Before(to) {
			return to
		}
	}
	return time.Time{}
}

// AwayUntil returns the time at which an officer's current leave ends, or the zero time if the officer is not on leave
// at the given time. If several periods of leave include that time, it returns the latest end.
func (v *View) AwayUntil(officer string, now time.Time) time.Time {
	var until time.Time
	for i := range v.leave {
		if l := &v.leave[i].value; l.Officer == officer {
			if end := v.leaveEnd(l, now); end.After(until) {
				until = end
			}
		}
	}
	return until
}

// OfficersInRole returns the ids of the officers who have a role in a unit, in the order of the district file.
// Substitutes are not included. An empty result means that the role is vacant in that unit.
func (v *View) OfficersInRole(unit, role string) []string {
	u := v.Unit(unit)
	if u == nil {
		return nil
	}
	return u.OfficersInRole(role)
}

// Version returns the version of a procedure that new cases get, or 0 if the district
// does not run it.
func (v *View) Version(procedure string) int {
	version, _ := v.procedures.find(procedure)
	return version
}

// Procedures returns the names of the procedures that the district runs, sorted.
func (v *View) Procedures() []string {
	rows := v.procedures.rows()
	names := make([]string, len(rows))
	for i := range rows {
		names[i] = rows[i].name
	}
	return names
}

// OnlyOversees reports whether the district only supervises others, as the offices of a province do. Such a district
// runs no procedures, and binds only built-in roles such as [Auditor].
func (v *View) OnlyOversees() bool {
	bindsProcedureRole := func(binding row[[]string]) bool { return !IsBuiltInRole(binding.name) }
	return !slices.ContainsFunc(v.bindings, bindsProcedureRole) && len(v.procedures.rows()) == 0
}

// Vacancies returns the periods within [from, to) in which nobody could perform a role in a unit. Either no officer had
// the role, or every such officer was on leave with no substitute present. The periods are sorted and do not overlap.
// Time during which the unit did not exist is not a vacancy.
//
// barred names any officers to disregard. For example, an officer who asked for an opinion may not also give it.
func (t *Timeline) Vacancies(unit, role string, from, to time.Time, barred ...string) []calendar.Pause {
	isBarred := func(officer string) bool { return slices.Contains(barred, officer) }
	return t.periodsWithout(from, to, (*View).IsCovered, func(v *View) []string {
		if v.Unit(unit) == nil {
			return []string{""} // a placeholder officer who is never on leave, so that no vacancy is reported
		}
		return slices.DeleteFunc(v.OfficersInRole(unit, role), isBarred)
	})
}

// Absences returns the periods within [from, to) in which an officer was on leave, with or without a substitute. The
// periods are sorted and do not overlap. Backdated leave counts only from the time at which it was recorded.
func (t *Timeline) Absences(officer string, from, to time.Time) []calendar.Pause {
	return t.periodsWithout(from, to, (*View).isPresent, func(*View) []string { return []string{officer} })
}

// Absences is like [Timeline.Absences], but counts all the leave in v, whenever it was recorded.
func (v *View) Absences(officer string, from, to time.Time) []calendar.Pause {
	return (&Timeline{moments: []moment{{view: v}}}).Absences(officer, from, to)
}

// WithFirstDayLeave returns a timeline for the period [from, to) in which leave that was entered on its first day
// applies from the start of that day, as suits sick leave that is reported at noon. It ignores leave that was entered
// at or after known. The organisation must not change during the period. The result is t if there is no such leave.
func (t *Timeline) WithFirstDayLeave(from, to, known time.Time) *Timeline {
	view := t.At(from)
	day := view.zone.DateOf(to)
	evening := t.At(calendar.Earliest(view.zone.At(day+1, 0), known))
	if evening.position <= view.position {
		return t
	}

	backdated := *view
	backdated.leave = slices.Clip(view.leave)
	for _, entered := range evening.leave {
		isSame := func(r row[Leave]) bool { return r.value.Officer == entered.value.Officer && r.value.From == day }
		if entered.value.From == day && !slices.ContainsFunc(view.leave, isSame) {
			backdated.leave = append(backdated.leave, entered)
		}
	}
	if len(backdated.leave) == len(view.leave) {
		return t
	}
	return &Timeline{moments: []moment{{view: &backdated}}}
}

func (v *View) isPresent(officer string, at time.Time) bool {
	return v.AwayUntil(officer, at).IsZero()
}

// periodsWithout returns the periods within [from, to) in which no member of a group of officers was available. An
// empty group counts as unavailable.
//
// The people function lists the group's members. It is called for each version of the organisation, because the group
// can change. The isAvailable function tests one officer at one time.
func (t *Timeline) periodsWithout(
	from, to time.Time, isAvailable func(*View, string, time.Time) bool, people func(*View) []string,
) []calendar.Pause {
	var periods []calendar.Pause
	for from.Before(to) {
		// Each iteration covers the time during which one view applies.
		view := t.At(from)
		end := to
		if next := t.NextChange(from); !next.IsZero() && next.Before(to) {
			end = next.Add(calendar.Tick) // a change takes effect one tick after the time at which it is recorded
		}

		// Availability is constant between two boundaries, so test only the start of each interval.
		officers := people(view)
		bounds := view.leaveBoundaries(officers, from, end)
		for i, at := range bounds[:len(bounds)-1] {
			if !slices.ContainsFunc(officers, func(officer string) bool { return isAvailable(view, officer, at) }) {
				periods = append(periods, calendar.Pause{From: at, To: bounds[i+1]})
			}
		}
		from = end
	}
	return calendar.MergePauses(periods)
}

// IsCovered reports whether somebody can do an officer's work at the given time. Either the officer is not on leave, or
// the officer has a substitute who is not on leave.
func (v *View) IsCovered(officer string, at time.Time) bool {
	return v.AwayUntil(officer, at).IsZero() || slices.ContainsFunc(v.leave, func(r row[Leave]) bool {
		l := &r.value
		return l.Officer == officer && l.Substitute != "" && v.isDuring(l, at) && v.AwayUntil(l.Substitute, at).IsZero()
	})
}

// leaveBoundaries splits the interval [from, to) at every time when one of the given officers, or one of their
// substitutes, begins or ends a leave. It returns the sorted split points, including both ends of the interval.
func (v *View) leaveBoundaries(people []string, from, to time.Time) []time.Time {
	// Include substitutes, because a substitute's own leave can leave an officer without cover. A leave without a
	// substitute adds "", which matches nobody.
	withSubstitutes := slices.Clone(people)
	for i := range v.leave {
		if leave := &v.leave[i].value; slices.Contains(people, leave.Officer) {
			withSubstitutes = append(withSubstitutes, leave.Substitute)
		}
	}

	bounds := []time.Time{from, to}
	add := func(day calendar.Date, minute int) {
		at := v.zone.At(day, minute)
		if at.After(from) && at.Before(to) {
			bounds = append(bounds, at)
		}
	}

	for i := range v.leave {
		leave := &v.leave[i].value
		if !slices.Contains(withSubstitutes, leave.Officer) {
			continue
		}
		add(leave.From, 0)
		add(leave.To+1, 0)
		// A leave with Hours begins and ends again on each of its days.
		for _, hours := range leave.Hours {
			for day := leave.From; day <= leave.To; day++ {
				add(day, hours.From)
				add(day, hours.To)
			}
		}
	}

	slices.SortFunc(bounds, time.Time.Compare)
	return slices.CompactFunc(bounds, time.Time.Equal)
}

// File converts the view back to a district file, for example to export or edit the configuration. district is the
// district's id, and people holds the officers' personal details. The title and calendar stay empty, because a view
// does not hold them.
//
// The caller may modify the result, except for the parts that it shares with the view: the values that Wards and
// Membership point to, and each leave's Hours.
func (v *View) File(district string, people map[string]Person) *File {
	file := &File{
		District:    district,
		Continues:   v.Continues(),
		Code:        v.code,
		Province:    v.province,
		Wards:       v.wards,
		Membership:  v.membership,
		ApplyOnline: v.applyOnline,
		Classes:     slices.Clone(v.classes),
		Answers:     v.Answers(),
		Leave:       v.Leave(),
	}

	// Use v.units and not v.resolved, so that inherited divisions are not written into the file. Clone the lists,
	// because the caller may modify the file and the view is immutable.
	for _, r := range v.units {
		unit := r.value
		unit.Officers = slices.Clone(unit.Officers)
		unit.Succeeds = slices.Clone(unit.Succeeds)
		for i, o := range unit.Officers {
			unit.Officers[i] = Officer{ID: o.ID, Roles: slices.Clone(o.Roles), Person: people[o.ID]}
		}
		file.Units = append(file.Units, unit)
	}

	bindings := map[string][]Binding{} // keyed by procedure; the district's general bindings are under ""
	for _, r := range v.bindings {
		bindings[r.owner] = append(bindings[r.owner], Binding{r.name, slices.Clone(r.value)})
	}

	file.Roles = bindings[""]
	for _, r := range v.procedures.rows() {
		proc := Procedure{Name: r.name, Version: r.value, Roles: bindings[r.name]}
		file.Procedures = append(file.Procedures, proc)
	}
	return file
}
