package configlog

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// naming is what one record says about the name of one officer.
type naming struct {
	at         time.Time
	commitment string // "" for an erasure
}

// NameHistory holds the stored names of one officer. Only the register says when each was in force.
type NameHistory struct {
	names       map[string]string // by commitment
	first, last string            // the commitments to the oldest and the newest
}

// History returns the name together with the earlier ones.
func (n Name) History() NameHistory {
	h := NameHistory{names: map[string]string{}}
	for i, version := range n.versions() {
		h.last = version.commitmentAfter(h.last)
		h.names[h.last] = version.Name
		if i == 0 {
			h.first = h.last
		}
	}
	return h
}

// versions returns the earlier names followed by this one.
func (n Name) versions() []Name {
	return append(slices.Clip(n.Earlier), Name{Person: n.Person, Salt: n.Salt})
}

// WasNamed reports whether the register has ever recorded a name for an officer.
func (s *State) WasNamed(officer string) bool { return len(s.namings[officer]) > 0 }

// EarlierNames returns the [Name.Earlier] of a name that replaces the stored one. If the stored name is missing or
// was altered, a blank name takes its place, so that the new name does not pass for the officer's first.
func (s *State) EarlierNames(officer string, stored Name) []Name {
	switch {
	case s.names[officer] == "":
		return nil
	case commitsTo(s.namings[officer], stored.Commitment()):
		return stored.versions()
	}
	return []Name{{}}
}

// commitsTo reports whether a commitment is among the records since the last erasure.
func commitsTo(records []naming, commitment string) bool {
	for _, r := range slices.Backward(records) {
		switch r.commitment {
		case "":
			return false
		case commitment:
			return true
		}
	}
	return false
}

// NameAt returns the name that an officer had at an instant, which is the last one recorded strictly before it. If
// stored was read before that name was given, the newest name in stored stands in, unless it was erased in between.
// It returns "" if no stored name applies, as after an erasure.
//
// An officer may have acted before they were given a name. The oldest stored name therefore also applies to the time
// before it, unless the id may have changed hands in between.
func (s *State) NameAt(officer string, stored NameHistory, at time.Time) string {
	records := s.namings[officer]
	split, _ := slices.BinarySearchFunc(records, at, func(r naming, at time.Time) int { return r.at.Compare(at) })
	earlier := records[:split]
	later := records[split:]

	since := at
	if len(earlier) > 0 {
		inForce := earlier[len(earlier)-1]
		if name, ok := stored.names[inForce.commitment]; ok {
			return name
		}

		// The record is an erasure, or its name is not stored. The officer may have left before the instant, as when a
		// finding about their work arises later. So look for a departure from this record on, or else the name of the
		// next person with their id would appear in that finding.
		since = inForce.at
	}
	if commitsTo(earlier, stored.last) { // stored was read before the name in force was given
		return stored.names[stored.last]
	}

	// No stored name was in force at that instant, but the oldest may apply in retrospect.
	for _, rec := range later {
		if rec.commitment == "" { // an erasure: a name that was given after it must not be put to the acts before it
			break
		}
		if rec.commitment == stored.first && !s.leftBetween(officer, since, rec.at) {
			return stored.names[stored.first]
		}
	}
	return ""
}

// leftBetween reports whether an officer lost their last post in [from, to).
func (s *State) leftBetween(officer string, from, to time.Time) bool {
	for {
		change := s.Timeline.NextChange(from)
		if change.IsZero() || !change.Before(to) {
			return false
		}

		// A change is in force only after its own instant.
		after := change.Add(calendar.Tick)
		if s.Timeline.At(change).IsServing(officer) && !s.Timeline.At(after).IsServing(officer) {
			return true
		}
		from = after
	}
}
