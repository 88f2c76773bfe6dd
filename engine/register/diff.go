package register

import (
	"errors"
	"fmt"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/organisation"
)

// ErrBackdated means that a change was dated before the last record. A change takes
// effect no earlier than it is recorded.
var ErrBackdated = errors.New("before the last record of the register")

// ErrInvalidFile means that a file belongs to another district or fails
// organisation.File.Check.
var ErrInvalidFile = errors.New("not a file of this district")

// RecordsForFile returns the records that bring the register in line with a district
// file, or none if nothing changed. cal is the file's base calendar with its overlay
// applied. A nil framework keeps the one in force. by is an officer or CommandLine, and
// at is truncated to microseconds. The caller appends the records; s is not modified.
// The error wraps ErrInvalidFile or ErrBackdated.
func (s *State) RecordsForFile(f *organisation.File, cal *calendar.Calendar, framework *finding.Framework, by string, at time.Time) ([]Record, error) {
	if f.District != s.District {
		return nil, fmt.Errorf("%w: district %q, not %q", ErrInvalidFile, f.District, s.District)
	}
	for _, fault := range f.Check() {
		if !fault.Warning {
			return nil, fmt.Errorf("%w: %s: %s", ErrInvalidFile, fault.Path, fault.Text.EN)
		}
	}
	var changes []Record
	if old := s.LatestCalendar(); old == nil || old.Version() != cal.Version() {
		changes = append(changes, Record{Kind: CalendarKind, Key: cal.Version(), Body: cal.JSON(), calendar: cal})
	}
	if old := s.LatestFramework(); framework != nil && (old == nil || old.Version() != framework.Version()) {
		changes = append(changes, Record{Kind: FrameworkKind, Key: framework.Version(), Body: framework.JSON()})
	}
	return s.chain(append(changes, recordsOf(organisation.Diff(s.Timeline.Facts(), f.Facts()))...), by, at)
}

// RecordsForFacts is like RecordsForFile for single changes of the organisation. None of
// them may repeat a fact that is already in force.
func (s *State) RecordsForFacts(facts []organisation.Fact, by string, at time.Time) ([]Record, error) {
	return s.chain(recordsOf(facts), by, at)
}

func recordsOf(facts []organisation.Fact) []Record {
	changes := make([]Record, len(facts))
	for i, ch := range facts {
		changes[i] = Record{Kind: string(ch.Kind), Key: ch.Key, Body: ch.Body}
	}
	return changes
}

// chain numbers, links and hashes changes as the next records of the register.
func (s *State) chain(changes []Record, by string, at time.Time) ([]Record, error) {
	at = calendar.Truncate(at)
	if len(changes) > 0 && at.Before(s.At) {
		return nil, fmt.Errorf("%w: %s", ErrBackdated, s.At.Format(time.RFC3339Nano))
	}
	prev := s.Head
	for i := range changes {
		r := &changes[i]
		r.District, r.Position, r.At, r.By, r.Prev = s.District, s.Position+int64(i)+1, at, by, prev
		r.seal()
		prev = r.Hash
	}
	return changes, nil
}
