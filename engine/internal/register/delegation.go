package register

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/organisation"
)

// Delegation is a unit of another district that has the role of auditor or administrator in this one.
type Delegation struct {
	Role string // organisation.Auditor or organisation.Administrator
	Unit string // as "district:unit"
	// IsOneSided reports that an officer of this district, or of one that it continues, gave the unit its role, and so
	// nobody who acts for the other.
	IsOneSided bool
}

// Delegations returns a copy of the delegations in force.
func (s *State) Delegations() []Delegation { return slices.Clone(s.delegations) }

// WithOrigins makes the result of RecordsForFile or RecordsForFacts keep the origins of earlier delegations, which must
// name their units as the records do. A merger moves a delegation to another register, or renames its unit, and it
// would otherwise count as made by the author of the merger.
func (s *State) WithOrigins(records []Record, earlier []Delegation, by string, at time.Time) ([]Record, error) {
	for i := range records {
		rec := &records[i]
		origins := map[string]bool{}
		for _, unit := range rec.delegatedUnits() {
			isEarlier := slices.ContainsFunc(earlier, isDelegation(rec.Key, unit))
			isKept := slices.ContainsFunc(s.delegations, isDelegation(rec.Key, unit))
			// A delegation that this register has already needs no origin, because noteDelegations keeps its own.
			// Several earlier delegations may become one. It is one-sided only if all of them were.
			if isEarlier && !isKept {
				origins[unit] = !slices.Contains(earlier, Delegation{Role: rec.Key, Unit: unit, IsOneSided: false})
			}
		}
		if len(origins) == 0 {
			continue
		}

		encoded, err := json.Marshal(origins)
		if err != nil {
			return nil, err
		}
		rec.Origins = string(encoded)
	}
	// The origins are a part of what is hashed, so the records are chained again.
	return s.chain(records, by, at)
}

// isDelegation returns a test for the delegation of a role to a unit.
func isDelegation(role, unit string) func(Delegation) bool {
	return func(d Delegation) bool { return d.Role == role && d.Unit == unit }
}

// bindsOverseers reports whether the record sets or removes the binding of auditor or administrator.
func (r *Record) bindsOverseers() bool {
	isOverseer := r.Key == organisation.Auditor || r.Key == organisation.Administrator
	return r.Kind == string(organisation.BindingFact) && isOverseer
}

// delegatedUnits returns the units of other districts to which the record binds the role of auditor or administrator.
func (r *Record) delegatedUnits() []string {
	if !r.bindsOverseers() {
		return nil
	}
	// An empty body removes the binding, and so has no units. The timeline refuses any other that cannot be parsed.
	units, _ := organisation.ParseBody[[]string](r.Body)
	return slices.DeleteFunc(slices.Clone(units), func(unit string) bool { return !strings.Contains(unit, ":") })
}

// noteDelegations updates the delegations in force, and whether each is one-sided, or returns why the record is
// invalid. It ignores a record that binds neither auditor nor administrator.
func (s *State) noteDelegations(rec *Record) (reason i18n.Text) {
	if !rec.bindsOverseers() {
		return i18n.Text{}
	}
	role := rec.Key
	units := rec.delegatedUnits()

	var origins map[string]bool
	if rec.Origins != "" {
		if err := json.Unmarshal([]byte(rec.Origins), &origins); err != nil {
			return journal.Unreadable(err)
		}
	}

	// Whoever creates a district administers all districts, whichever officer is recorded as the author of its first
	// file. The timeline is still empty for that file, unless some records of its instant have been folded already.
	began := s.Timeline.NextChange(time.Time{})
	isFirstFile := began.IsZero() || began.Equal(rec.At)
	// An author of the form "district:id" belongs to another district.
	isByOwnOfficer := rec.By != CommandLine && !strings.Contains(rec.By, ":")

	isDismissed := func(d Delegation) bool { return d.Role == role && !slices.Contains(units, d.Unit) }
	all := slices.DeleteFunc(s.Delegations(), isDismissed)
	for _, unit := range units {
		// A unit that keeps its role keeps its origin too, whoever changes the rest of the binding.
		if slices.ContainsFunc(all, isDelegation(role, unit)) {
			continue
		}

		// A delegation that a merger has brought keeps its earlier origin; see WithOrigins.
		isOneSided, isTakenOver := origins[unit]
		if !isTakenOver {
			isOneSided = isByOwnOfficer && !isFirstFile
		}
		all = append(all, Delegation{Role: role, Unit: unit, IsOneSided: isOneSided})
	}
	s.delegations = all
	return i18n.Text{}
}

// oneSidedOverseers returns [Metadata.OneSided].
func (s *State) oneSidedOverseers() (units map[string][]string) {
	for _, d := range s.delegations {
		if !d.IsOneSided {
			continue
		}
		if units == nil {
			units = map[string][]string{}
		}
		units[d.Role] = append(units[d.Role], d.Unit)
	}
	return units
}

// AgreedOverseers returns the Overseers that are not OneSided: those whom the operator or an administrator of both
// districts has appointed.
func (m *Metadata) AgreedOverseers() map[string][]string {
	agreed := map[string][]string{}
	for _, role := range []string{organisation.Auditor, organisation.Administrator} {
		isOneSided := func(unit string) bool { return slices.Contains(m.OneSided[role], unit) }
		agreed[role] = slices.DeleteFunc(slices.Clone(m.Overseers[role]), isOneSided)
	}
	return agreed
}
