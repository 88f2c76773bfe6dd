package organisation

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// View is an organisation as of one point in time. It is immutable and safe for concurrent use.
// Callers must not modify what its methods return.
type View struct {
	position    int64
	code        string
	province    string
	wards       *Wards
	membership  *Membership
	applyOnline bool
	classes     []string      // sorted; replaced and never modified
	zone        calendar.Zone // for the local dates of leave
	units       table[Unit]   // as recorded
	resolved    []Unit        // the same units, with their divisions resolved
	leave       table[Leave]
	bindings    table[[]string]
	procedures  versionTable
	tightenings table[[]TightenedLimit]
	successors  table[[]string] // by dissolved unit
	continues   table[bool]     // by district
	continuedBy table[bool]     // by district; at most one
	answers     table[bool]     // by district
}

// Position returns the position of the last register record in the view, or 0 before the
// first.
func (v *View) Position() int64 { return v.position }

// Continues returns the districts whose open cases this one has taken over, sorted.
func (v *View) Continues() []string {
	var names []string
	for i := range v.continues {
		names = append(names, v.continues[i].name)
	}
	return names
}

// ContinuedBy returns the district that has taken over this one's cases, or "".
func (v *View) ContinuedBy() string {
	if len(v.continuedBy) == 0 {
		return ""
	}
	return v.continuedBy[0].name
}

// Classes returns the classes of the district, sorted. The caller must not change the list.
func (v *View) Classes() []string { return v.classes }

// IsDepartment reports whether some of the district's units state a level, and none is of the commune level.
// A member stays what it was when it joined.
func (v *View) IsDepartment() bool {
	if v.membership != nil {
		return v.membership.IsDepartment
	}
	return areAboveCommune(v.resolved)
}

// IsDepartment reports whether some of the file's units state a level, and none is of the commune level.
func (f *File) IsDepartment() bool { return areAboveCommune(f.Units) }

func areAboveCommune(units []Unit) bool {
	statesLevel := slices.ContainsFunc(units, func(u Unit) bool { return u.Level != "" })
	return statesLevel && !slices.ContainsFunc(units, func(u Unit) bool { return u.Level == "commune" })
}

// Province returns the province whose districts consent to each other, and whose desks receive applications for each
// other, or "".
func (v *View) Province() string { return v.province }

// ApplyOnline reports whether the server's own public pages take applications for the district.
func (v *View) ApplyOnline() bool { return v.applyOnline }

// Answers returns the other districts to which this one consents by name, sorted; see [View.ConsentsTo].
func (v *View) Answers() []string {
	var names []string
	for i := range v.answers {
		names = append(names, v.answers[i].name)
	}
	return names
}

// ConsentsTo reports whether the district lets another one name it: send it requests and child cases, and delegate
// roles to its units. asker is the organisation of that other district. It consents if both are in one province, or if
// it answers a district of the asker's lineage, or belongs to that lineage itself.
func (v *View) ConsentsTo(district string, asker *View) bool {
	if v.province != "" && v.province == asker.province {
		return true
	}

	// A district works on the cases of those that it continues, so consent that is given to one counts for both.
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
	if at, ok := v.units.search("", id); ok {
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

// Successors returns the existing units that succeeded a dissolved unit, directly or
// indirectly. It returns nil for a unit that still exists.
func (v *View) Successors(unit string) []string { return v.findSuccessors(unit, len(v.successors)) }

func (v *View) findSuccessors(unit string, maxDepth int) []string {
	direct := v.successors.find("", unit)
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

// CurrentUnit returns the first successor of a dissolved unit, and any other unit
// unchanged.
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

// BoundUnits returns the units that a role of a procedure is bound to, the default unit
// first. The procedure's own binding takes precedence over the district's. A role written
// rank@body needs no binding of its own; see [UnitsOfBody]. An opinion, whose procedure is named
// PARENT--NAME, has the bindings of its parent.
func (v *View) BoundUnits(procedure, role string) []string {
	procedure, _, _ = strings.Cut(procedure, "--")
	_, body, hasBody := strings.Cut(role, "@")
	for _, owner := range [...]string{procedure, ""} {
		if units := v.bindings.find(owner, role); units != nil {
			return *units
		}
		if !hasBody {
			continue
		}
		if units := v.bindings.find(owner, body); units != nil {
			return UnitsOfBody(*units, role, v.Unit)
		}
	}
	return nil
}

// BindsByProcedure reports whether any procedure has bindings of its own.
func (v *View) BindsByProcedure() bool {
	return slices.ContainsFunc(v.bindings, func(binding row[[]string]) bool { return binding.owner != "" })
}

// UnitsOfBody returns the units to which a role written rank@body belongs: those of the body's units in which
// somebody has the rank, or else the first. find returns a unit by its id, or nil.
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

// HasRole reports whether an officer has a role in a unit in their own right.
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

// IsServing reports whether a person heads any unit or has a role in one.
func (v *View) IsServing(officer string) bool {
	return slices.ContainsFunc(v.resolved, func(u Unit) bool { return u.HasMember(officer) })
}

// People returns the ids of all serving officers, sorted.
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

// Oversees reports whether an officer heads a unit or any unit above it. A dissolved unit is
// overseen by whoever oversees one of its successors.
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

// IsInCharge reports whether an officer is responsible for assigning a unit's cases at a given
// time. The unit's head is. If there is no head, or the head is on leave without a present
// substitute, so is the next head above, so that one person's absence does not hold up the cases.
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

// Leads reports whether an officer heads a unit or, if it was dissolved, one of its
// successors.
func (v *View) Leads(officer, unit string) bool {
	heads := func(id string) bool { return v.IsHead(officer, id) }
	return heads(unit) || slices.ContainsFunc(v.Successors(unit), heads)
}

// StandsInFor returns the officers for whom an officer substitutes at a given time, sorted.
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

// IsSubstitute reports whether an officer substitutes for another at a given time.
func (v *View) IsSubstitute(officer, other string, now time.Time) bool {
	for i := range v.leave {
		if l := &v.leave[i].value; l.Substitute == officer && l.Officer == other && v.isDuring(l, now) {
			return true
		}
	}
	return false
}

// isDuring reports whether an instant falls within a leave, by local time.
func (v *View) isDuring(l *Leave, now time.Time) bool { return !v.leaveEnd(l, now).IsZero() }

// leaveEnd returns when the absence under a leave that contains now ends, or zero if now is
// not within that leave.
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

// AwayUntil returns when the leave that an officer is on at now ends, or zero if they
// are present.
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

// OfficersInRole returns, in file order, the officers who have a role in a unit in their
// own right. If there are none, the role is vacant there.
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

// OnlyOversees reports whether the district runs no procedure and binds no role of one, as the
// offices of a province do.
func (v *View) OnlyOversees() bool {
	bindsProcedureRole := func(binding row[[]string]) bool { return !IsBuiltInRole(binding.name) }
	return !slices.ContainsFunc(v.bindings, bindsProcedureRole) && len(v.procedures.rows()) == 0
}

// Tightened returns the district's shorter limits for a timer or state of a procedure,
// one for each declared limit, or nil if it has none.
func (v *View) Tightened(procedure, name string) []TightenedLimit {
	if items := v.tightenings.find(procedure, name); items != nil {
		return *items
	}
	return nil
}

// Vacancies returns the sorted, disjoint intervals within [from, to) in which nobody
// could work for a unit in a role: either nobody had the role, or all who had it were on
// leave without a present substitute. Times at which the unit did not exist are not
// vacancies. The barred officers do not count as having the role.
func (t *Timeline) Vacancies(unit, role string, from, to time.Time, barred ...string) []calendar.Pause {
	isBarred := func(officer string) bool { return slices.Contains(barred, officer) }
	return t.periodsWithout(from, to, (*View).IsCovered, func(v *View) []string {
		if v.Unit(unit) == nil {
			return []string{""} // a placeholder who is never on leave
		}
		return slices.DeleteFunc(v.OfficersInRole(unit, role), isBarred)
	})
}

// Absences returns the sorted, disjoint intervals within [from, to) in which an officer
// was on leave, with or without a substitute. Leave counts only from when it was recorded.
func (t *Timeline) Absences(officer string, from, to time.Time) []calendar.Pause {
	return t.periodsWithout(from, to, (*View).isPresent, func(*View) []string { return []string{officer} })
}

func (v *View) isPresent(officer string, at time.Time) bool {
	return v.AwayUntil(officer, at).IsZero()
}

// periodsWithout returns the intervals within [from, to) in which none of the people was available. people names them
// for each view, and a view for which it names nobody counts for all its time.
func (t *Timeline) periodsWithout(
	from, to time.Time, isAvailable func(*View, string, time.Time) bool, people func(*View) []string,
) []calendar.Pause {
	var periods []calendar.Pause
	for from.Before(to) {
		// Each pass covers the time for which one view is in force.
		view := t.At(from)
		end := to
		if next := t.NextChange(from); !next.IsZero() && next.Before(to) {
			end = next.Add(calendar.Tick) // a record takes effect one tick after its instant
		}

		// Nobody comes or goes between two boundaries, so it is enough to look at the first.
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

// IsCovered reports whether an officer, or a substitute for them, is present at a given time.
func (v *View) IsCovered(officer string, at time.Time) bool {
	return v.AwayUntil(officer, at).IsZero() || slices.ContainsFunc(v.leave, func(r row[Leave]) bool {
		l := &r.value
		return l.Officer == officer && l.Substitute != "" && v.isDuring(l, at) && v.AwayUntil(l.Substitute, at).IsZero()
	})
}

// leaveBoundaries returns, sorted, from, to and the instants between them at which a
// leave of the people or of their substitutes begins or ends.
func (v *View) leaveBoundaries(people []string, from, to time.Time) []time.Time {
	// Substitutes count because their own leave can end an officer's cover. A leave without a substitute adds "",
	// which matches nobody.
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
		// A leave with Hours begins and ends anew on each of its days.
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

// File returns the view as the file of a district, whose officers have the names of people. It says
// nothing of the title and the calendar. The caller may change it, except for the elements of a leave's Hours, which
// it shares with the view.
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

	// The units are taken as recorded, so that the file does not spell out the divisions that they only inherit.
	// The lists are cloned, because the caller may change the file and the view is immutable.
	for _, r := range v.units {
		unit := r.value
		unit.Officers = slices.Clone(unit.Officers)
		unit.Succeeds = slices.Clone(unit.Succeeds)
		for i, o := range unit.Officers {
			unit.Officers[i] = Officer{ID: o.ID, Roles: slices.Clone(o.Roles), Person: people[o.ID]}
		}
		file.Units = append(file.Units, unit)
	}

	bindings := map[string][]Binding{} // by procedure; the district's own are under ""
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
