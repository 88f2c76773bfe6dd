package organisation

import (
	"iter"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Adoption records that a district's procedure or base calendar was set independently of its file.
// A file can then no longer change the procedure's version, remove or restore the procedure, or
// replace the calendar.
type Adoption struct {
	// IsCommon is set if it was decided by someone who administers all districts. The district
	// cannot undo it alone.
	IsCommon bool `json:"common,omitempty"`
	// IsEverywhere is set if the procedure was brought to all districts at once, in the version in force.
	IsEverywhere bool `json:"everywhere,omitempty"`
	// Calendar is the base calendar, under the key BaseCalendar. It is nil for a procedure, whose
	// version is a fact of its own.
	Calendar *calendar.Data `json:"calendar,omitempty"`
}

// BaseCalendar is the key of the adoption of a calendar. Any other key names a procedure.
const BaseCalendar = ""

// Adoption returns the latest adoption under a key, or nil.
func (t *Timeline) Adoption(key string) *Adoption {
	at, found := slices.BinarySearchFunc(t.Facts(), Fact{Kind: AdoptionFact, Key: key}, compareFacts)
	if !found {
		return nil
	}
	a, _ := ParseBody[Adoption](t.facts[at].Body) // With has checked it
	return &a
}

// Adoptions yields the latest adoption under each key.
func (t *Timeline) Adoptions() iter.Seq2[string, Adoption] {
	return func(yield func(string, Adoption) bool) {
		for _, f := range t.Facts() {
			if f.Kind == AdoptionFact && !yield(f.Key, *t.Adoption(f.Key)) {
				return
			}
		}
	}
}

// DiffFile returns the changes that recording a file makes. They undo no adoption, whatever the file
// says; but a continued district takes its successor's versions. The file must have passed Check.
func (t *Timeline) DiffFile(f *File) []Fact {
	undoesAdoption := func(change Fact) bool {
		setsOwnVersion := change.Kind == ProcedureFact && f.ContinuedBy == ""
		return (setsOwnVersion || change.Kind == AdoptionFact) && t.Adoption(change.Key) != nil
	}
	return slices.DeleteFunc(Diff(t.Facts(), f.Facts()), undoesAdoption)
}

// Versions returns the versions of a procedure that the district has run, in that order. 0 stands
// for a time after the first in which it ran none.
func (t *Timeline) Versions(procedure string) []int {
	if t == nil {
		return nil
	}
	return t.versionsIn(procedure, len(t.moments))
}

// VersionsBefore is Versions as of a given time. Its last element is the version in force then.
func (t *Timeline) VersionsBefore(procedure string, instant time.Time) []int {
	return t.versionsIn(procedure, t.countBefore(instant))
}

// versionsIn is Versions for the first n moments.
func (t *Timeline) versionsIn(procedure string, n int) (versions []int) {
	last := 0
	for i := range n {
		if m := &t.moments[i]; !m.isIdle && m.view.Version(procedure) != last {
			last = m.view.Version(procedure)
			versions = append(versions, last)
		}
	}
	return versions
}

// Withdrawn returns the versions of a procedure that the district last left for an earlier one or,
// if the procedure is adopted, for none.
func (t *Timeline) Withdrawn(procedure string) (withdrawn []int) {
	versions := t.Versions(procedure)
	for i := 1; i < len(versions); i++ {
		left, next := versions[i-1], versions[i]
		if next < left && !slices.Contains(versions[i:], left) && (next > 0 || t.Adoption(procedure) != nil) {
			withdrawn = append(withdrawn, left)
		}
	}
	return withdrawn
}
