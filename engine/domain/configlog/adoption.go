package configlog

import (
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// BaseCalendar can be passed in place of a procedure's name, to ask about the calendar instead. For example,
// s.Adoptions(name) lists the decisions about which version of a procedure to use, and s.Adoptions(BaseCalendar) lists
// those about which calendar to use.
const BaseCalendar = ""

// Adoption is a decision to use one version of a procedure, or one calendar, in some districts for a period of time. A
// province records the adoptions for its member districts, and an independent district records its own; see
// [State.StandardOwner].
type Adoption struct {
	Version  int            `json:"version,omitempty"`
	Calendar *calendar.Data `json:"calendar,omitempty"`
	// From and Until are the start and end of the period. Until is zero if no end is set.
	From  time.Time `json:"from"`
	Until time.Time `json:"until,omitzero"`
	// Districts limits the adoption to these districts and to any district that they merge into. If it is nil:
	//
	//   - a procedure version applies to the province's wards, but not to its departments
	//   - a calendar applies to the district that adopted it and, if that is a province, to all its members
	Districts []string `json:"districts,omitempty"`
	// IsFaulty means that the adoption was ended because this version is defective. No new case then gets the version,
	// even if its application was received before Until.
	IsFaulty bool `json:"faulty,omitempty"`
	// IsOfFile means that the adoption was last changed by loading a district file, so a later file may undo it.
	IsOfFile bool `json:"file,omitempty"`
	// By and EndedBy are who started and who ended the adoption, in the form of [Record.By].
	By      string `json:"by"`
	EndedBy string `json:"ended_by,omitempty"`
}

// HasEnded reports whether the adoption's period is over at the given time. It also returns true for an adoption that
// was cancelled before its start, and so will never be in force.
func (a Adoption) HasEnded(at time.Time) bool {
	return !a.Until.IsZero() && !a.Until.After(calendar.Later(at, a.From))
}

// IsInForce reports whether the given time is in the adoption's period, which includes From and excludes Until.
func (a Adoption) IsInForce(at time.Time) bool { return !a.From.After(at) && !a.HasEnded(at) }

// Covers reports whether the adoption applies to a district, regardless of dates:
//
//   - An adoption that lists districts covers those, and their predecessors and successors in a merger.
//   - Any other adoption of a calendar covers every district.
//   - Any other adoption of a procedure version covers every ward (a member of the province that is not a provincial
//     department).
//
// Covers assumes that the adoption was made by whoever decides for the district, such as its province; see
// [State.StandardOwner].
func (a Adoption) Covers(district *State) bool {
	if a.Districts == nil {
		return a.Calendar != nil || district.Timeline.Latest().IsWard()
	}
	// After a merger, the old district's cases may be migrated to the versions that its successor uses.
	successor := district.Timeline.Latest().ContinuedBy()
	return slices.ContainsFunc(a.Districts, district.IsOrContinues) || slices.Contains(a.Districts, successor)
}

// IsOrContinues reports whether the given id names the district of s, or a district that has merged into it.
func (s *State) IsOrContinues(district string) bool {
	return district == s.District || slices.Contains(s.Timeline.Latest().Continues(), district)
}

// Adopted returns the sorted names of the procedures for which this district has ever recorded an [Adoption], a dated
// decision to use a version.
func (s *State) Adopted() []string {
	names := slices.Sorted(maps.Keys(s.adoptions))
	return slices.DeleteFunc(names, func(name string) bool { return name == BaseCalendar })
}

// Adoptions returns this district's recorded decisions to use versions of a procedure, including those that have ended.
// Pass [BaseCalendar] to get the adoptions of calendars. The caller must not modify the result.
func (s *State) Adoptions(procedure string) []Adoption { return s.adoptions[procedure] }

// WithAdoptions returns a hypothetical copy of s in which all adoptions are replaced by the given ones, keyed by
// procedure name. It is used to check a change before recording it. Records must not be appended to the copy.
func (s *State) WithAdoptions(adoptions map[string][]Adoption) *State {
	imagined := *s
	imagined.adoptions = maps.Clone(adoptions)
	return &imagined
}

// IsAdopted reports whether the district has ever recorded an [Adoption] of a version of the procedure. If so, those
// decisions determine the version. Otherwise its configuration file does.
func (s *State) IsAdopted(procedure string) bool { return s.HasAdoptionFor(s, procedure) }

// HasAdoptionFor reports whether s contains a past, current or future decision that the given district is to use a
// version of the procedure.
func (s *State) HasAdoptionFor(district *State, procedure string) bool {
	return slices.ContainsFunc(s.adoptions[procedure], func(a Adoption) bool { return a.Covers(district) })
}

// AdoptionFor returns the [Adoption] that says which version of a procedure a district uses at the given time. s is the
// configuration of the authority that makes these decisions, such as the district's province.
//
// If several adoptions apply, the highest version wins, and then the latest start. If none applies, AdoptionFor returns
// the zero Adoption.
func (s *State) AdoptionFor(district *State, procedure string, at time.Time) (best Adoption) {
	for _, a := range s.adoptions[procedure] {
		isLater := a.Version == best.Version && !a.From.Before(best.From)
		if (a.Version > best.Version || isLater) && a.IsInForce(at) && a.Covers(district) {
			best = a
		}
	}
	return best
}

// VersionFor returns the version of a procedure that a district should run at the given time, or 0 if there is none.
// The receiver must be the configuration that governs the district's procedures, such as its province's; see
// [State.StandardOwner].
//
//   - A member of a province follows the province's adoptions, which are dated decisions to use a version.
//   - An independent district follows its own adoptions. If it has none for the procedure, it keeps its current
//     version.
//   - A district that has merged into an independent district gets that district's version.
func (s *State) VersionFor(district *State, procedure string, at time.Time) int {
	switch {
	case !s.IsOrContinues(district.District):
		return s.AdoptionFor(district, procedure, at).Version
	case s.HasAdoptionFor(s, procedure):
		return s.AdoptionFor(s, procedure, at).Version
	default:
		return s.Timeline.Latest().Version(procedure)
	}
}

// CommonVersion returns the version of a procedure that a province has chosen for all its wards at the given time. The
// receiver is the province's state. Versions that were chosen only for named districts are ignored. If several versions
// are in force the highest wins, and if none is, the result is 0.
func (s *State) CommonVersion(procedure string, at time.Time) (version int) {
	for _, a := range s.adoptions[procedure] {
		if a.Districts == nil && a.IsInForce(at) {
			version = max(version, a.Version)
		}
	}
	return version
}

// IsWithdrawn reports whether a version of a procedure has been taken out of use by the given time. That is so if the
// version was once adopted, and all its adoptions have ended or were cancelled.
func (s *State) IsWithdrawn(procedure string, version int, at time.Time) bool {
	isWithdrawn := s.IsFaulty(procedure, version)
	for _, a := range s.adoptions[procedure] {
		if a.Version != version {
			continue
		}
		if !a.HasEnded(at) {
			return false
		}
		isWithdrawn = true
	}
	return isWithdrawn
}

// IsRepealed reports whether a, an adoption of the named procedure, ends because the whole procedure ends in its
// districts. It returns false if a has no end, or if only its version is withdrawn.
func (s *State) IsRepealed(procedure string, a Adoption) bool {
	takesOver := func(other Adoption) bool {
		isShared := func(district string) bool { return slices.Contains(a.Districts, district) }
		overlaps := a.Districts == nil || other.Districts == nil || slices.ContainsFunc(other.Districts, isShared)
		return overlaps && other.IsInForce(a.Until)
	}
	return !a.Until.IsZero() && !a.IsFaulty && !slices.ContainsFunc(s.adoptions[procedure], takesOver)
}

// RepealedFrom returns when a repeal ended the last of the procedure's adoptions that match. It returns the zero Time
// if that adoption was withdrawn instead, or if a matching adoption has not ended by the given time.
func (s *State) RepealedFrom(procedure string, at time.Time, matches func(Adoption) bool) time.Time {
	var last Adoption
	for _, a := range s.adoptions[procedure] {
		switch {
		case !matches(a):
		case !a.HasEnded(at):
			return time.Time{}
		case !a.Until.Before(last.Until):
			last = a
		}
	}
	if !s.IsRepealed(procedure, last) {
		return time.Time{}
	}
	return last.Until
}

// StartsAndEnds returns the times at which any [Adoption] of a procedure version or calendar starts or ends, in
// ascending order and without duplicates. Times before the given time are left out.
func (s *State) StartsAndEnds(from time.Time) (instants []time.Time) {
	for _, name := range append(s.Adopted(), BaseCalendar) {
		for _, a := range s.adoptions[name] {
			instants = append(instants, a.From, a.Until)
		}
	}

	instants = slices.DeleteFunc(instants, func(at time.Time) bool { return at.IsZero() || at.Before(from) })
	slices.SortFunc(instants, time.Time.Compare)
	return slices.CompactFunc(instants, time.Time.Equal)
}

// setsAdoptions reports whether applying the record modifies State.adoptions.
func setsAdoptions(r Record) bool { return r.Kind == AdoptionsKind }

// setAdoptions replaces the adoptions of one procedure, or of the calendar, with those in r. An adoption is a decision
// to use a particular version. It returns why the record is invalid, or the zero Text.
func (s *State) setAdoptions(r *Record) (reason i18n.Text) {
	var adoptions []Adoption
	reason = r.readBody(&adoptions)
	s.adoptions[r.Key] = adoptions
	return reason
}
