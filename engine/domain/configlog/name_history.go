package configlog

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// naming records that an officer's name was set or erased at some time.
type naming struct {
	at         time.Time
	commitment string // the salted hash of the name, or "" if the name was erased
	// loginRecord is the position of the record if it is of LoginsKind, and otherwise 0.
	loginRecord int64
}

// NameHistory holds one officer's current and earlier names, indexed by their commitments. It has no dates; pass it to
// [State.NameAt] to find the name that applied at a given time.
type NameHistory struct {
	names       map[string]string // names by commitment
	first, last string            // the commitments of the oldest and the newest name
}

// History returns the officer's current and earlier names, indexed for [State.NameAt].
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

// versions returns all of the officer's names, oldest first: n.Earlier, followed by the current name.
func (n Name) versions() []Name {
	return append(slices.Clip(n.Earlier), Name{Person: n.Person, Salt: n.Salt})
}

// WasNamed reports whether a name has ever been recorded for the officer id, even if it was later erased.
func (s *State) WasNamed(officer string) bool { return len(s.namings[officer]) > 0 }

// EarlierNames returns the value for [Name.Earlier] when an officer is renamed. Given the outgoing name, it returns the
// officer's former names followed by that name. It returns nil if the officer currently has no name.
//
// If the outgoing name is missing or was tampered with, the result is one blank name. An empty list would make the new
// name count as the officer's first, and it would then be shown for their past actions.
func (s *State) EarlierNames(officer string, stored Name) []Name {
	switch {
	case s.names[officer] == "":
		return nil
	case commitsTo(s.namings[officer], stored.Commitment()):
		return stored.versions()
	}
	return []Name{{}}
}

// commitsTo reports whether the configuration log has recorded a certain name for an officer. The log holds each name
// only as a salted hash, called a commitment. The records are the officer's name changes, oldest first. If the
// officer's name was ever erased, only the records after that count.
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

// NameAt returns the name that an officer had at the given time, which is the last name recorded strictly before that
// time. The configuration log holds only hashes of names, so the caller supplies the officer's stored names. NameAt
// returns "" if none of them applies, for example after an erasure.
//
// An officer may have acted before their name was recorded, so the oldest name also applies to earlier times. That does
// not hold if the officer left or the name was erased in between, because the id may have passed to somebody else.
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

		// The name in force was erased or is not stored. The loop below may substitute a later name, but only if the
		// officer did not leave between the recording of the two names.
		since = inForce.at
	}
	// The caller may have loaded the names just before a rename, and so lack the new name. Fall back to the newest name
	// that it has, if that was recorded before the given time.
	if commitsTo(earlier, stored.last) {
		return stored.names[stored.last]
	}

	// No stored name was in force at the given time, but the oldest name may apply retrospectively.
	for _, rec := range later {
		if rec.commitment == "" { // a name given after an erasure must not be shown for actions before the erasure
			break
		}
		if rec.commitment == stored.first && !s.leftBetween(officer, since, rec.at) {
			return stored.names[stored.first]
		}
	}
	return ""
}

// leftBetween reports whether an officer stopped working in the district during the period [from, to), even if the
// officer's id was used again later.
func (s *State) leftBetween(officer string, from, to time.Time) bool {
	for {
		change := s.Timeline.NextChange(from)
		if change.IsZero() || !change.Before(to) {
			return false
		}

		// A change takes effect just after its own timestamp.
		after := change.Add(calendar.Tick)
		if s.Timeline.At(change).IsServing(officer) && !s.Timeline.At(after).IsServing(officer) {
			return true
		}
		from = after
	}
}
