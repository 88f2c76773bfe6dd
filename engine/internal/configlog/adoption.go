package configlog

import (
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
)

// BaseCalendar stands in place of a procedure's name for the adoptions of calendars.
const BaseCalendar = ""

// Adoption puts a version of a procedure, or a base calendar, in force for some time. Only the keeper of a standard
// records adoptions; see [State.Keeper].
type Adoption struct {
	Version  int            `json:"version,omitempty"`
	Calendar *calendar.Data `json:"calendar,omitempty"`
	// From is the start. Until is the end, or zero.
	From  time.Time `json:"from"`
	Until time.Time `json:"until,omitzero"`
	// Districts are covered, with their successors. Without any, a version covers all wards, and a calendar covers
	// the keeper and all its members.
	Districts []string `json:"districts,omitempty"`
	// IsFaulty says that this very version was withdrawn, and not the procedure as a whole. Not even an application
	// that was received before the end gets it then.
	IsFaulty bool `json:"faulty,omitempty"`
	// IsOfFile says that a district file made the last change, so that a file may undo it.
	IsOfFile bool `json:"file,omitempty"`
	// By and EndedBy are the authors of the start and the end, as the keeper's register names them.
	By      string `json:"by"`
	EndedBy string `json:"ended_by,omitempty"`
}

// HasEnded reports whether the adoption is never in force from an instant on.
func (a Adoption) HasEnded(at time.Time) bool {
	return !a.Until.IsZero() && !a.Until.After(calendar.Later(at, a.From))
}

// IsInForce reports whether an instant is between the start and the end.
func (a Adoption) IsInForce(at time.Time) bool { return !a.From.After(at) && !a.HasEnded(at) }

// Covers reports whether the adoption is meant for a district that follows its standard.
func (a Adoption) Covers(district *State) bool {
	if a.Districts == nil {
		return a.Calendar != nil || district.Timeline.Latest().IsWard()
	}
	// The cases of a continued district may migrate to the versions of its successor.
	successor := district.Timeline.Latest().ContinuedBy()
	return slices.ContainsFunc(a.Districts, district.IsOrContinues) || slices.Contains(a.Districts, successor)
}

// IsOrContinues reports whether an id is that of the district, or of one of its predecessors.
func (s *State) IsOrContinues(district string) bool {
	return district == s.District || slices.Contains(s.Timeline.Latest().Continues(), district)
}

// Adopted returns the sorted names of the procedures that the register has adopted, without BaseCalendar.
func (s *State) Adopted() []string {
	names := slices.Sorted(maps.Keys(s.adoptions))
	return slices.DeleteFunc(names, func(name string) bool { return name == BaseCalendar })
}

// Adoptions returns the adoptions of a procedure or of BaseCalendar, including those that have ended. The caller must
// not modify them.
func (s *State) Adoptions(procedure string) []Adoption { return s.adoptions[procedure] }

// WithAdoptions returns an imagined register that has other adoptions, by procedure. No record can follow it.
func (s *State) WithAdoptions(adoptions map[string][]Adoption) *State {
	imagined := *s
	imagined.adoptions = maps.Clone(adoptions)
	return &imagined
}

// IsAdopted reports whether the district has recorded adoptions of a procedure for itself. Until then, the version that
// it runs counts as a file's adoption.
func (s *State) IsAdopted(procedure string) bool {
	adoptions, isListed := s.adoptions[procedure]
	isOfOldRelease := isListed && adoptions == nil
	return isOfOldRelease || s.HasAdoptionFor(s, procedure)
}

// HasAdoptionFor reports whether any adoption of a procedure covers a district, at whatever time.
func (s *State) HasAdoptionFor(district *State, procedure string) bool {
	return slices.ContainsFunc(s.adoptions[procedure], func(a Adoption) bool { return a.Covers(district) })
}

// AdoptionFor returns the adoption that a district follows at an instant, or the zero Adoption. Among those that cover
// it, the highest version wins, and then the latest start.
func (s *State) AdoptionFor(district *State, procedure string, at time.Time) (best Adoption) {
	for _, a := range s.adoptions[procedure] {
		isLater := a.Version == best.Version && !a.From.Before(best.From)
		if (a.Version > best.Version || isLater) && a.IsInForce(at) && a.Covers(district) {
			best = a
		}
	}
	return best
}

// VersionFor returns the version of a procedure that the standard gives a district at an instant, or 0. The keeper
// itself runs what its file says until the procedure is adopted for it.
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

// CommonVersion returns the version of a procedure that a ward without a pilot runs at an instant, or 0.
func (s *State) CommonVersion(procedure string, at time.Time) (version int) {
	for _, a := range s.adoptions[procedure] {
		if a.Districts == nil && a.IsInForce(at) {
			version = max(version, a.Version)
		}
	}
	return version
}

// IsWithdrawn reports whether a version was adopted, and all its adoptions have ended by an instant.
func (s *State) IsWithdrawn(procedure string, version int, at time.Time) bool {
	isWithdrawn := s.IsFaulty(procedure, version) // 0.4.0 recorded no ends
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

// StartsAndEnds returns the instants, from one on, at which any adoption starts or ends. They ascend without repeats.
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

// setsAdoptions reports whether folding a record writes to State.adoptions.
func setsAdoptions(r Record) bool {
	return r.Kind == AdoptionsKind || r.Kind == string(organisation.AdoptionFact)
}

// setAdoptions applies a record for which setsAdoptions is true, or returns why it is invalid.
func (s *State) setAdoptions(r *Record) (reason i18n.Text) {
	var adoptions []Adoption
	if r.Kind == AdoptionsKind {
		reason = r.readBody(&adoptions)
	} else if r.Key == BaseCalendar { // of a procedure, 0.4.0 recorded only that it was adopted
		adoptions = []Adoption{{From: r.At, By: r.By}}
		reason = r.readBody(&adoptions[0])
	}

	s.adoptions[r.Key] = adoptions
	return reason
}
