package register

import (
	"errors"
	"fmt"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/organisation"
)

// ErrBackdated: a change was to be recorded at an instant before the last record's.
// A change takes effect no earlier than it is recorded.
var ErrBackdated = errors.New("before the last record of the register")

// ErrInvalidFile: a file that cannot be loaded, for it is another district's or
// organisation.File.Check finds fault with it.
var ErrInvalidFile = errors.New("not a file of this district")

// RecordsForFile returns the records that make the district what a file, its calendar and
// its indicators say, changed by an officer, or CommandLine, at an instant, which
// is cut to microseconds: the differences only, none when nothing has changed. The
// calendar is the base that the file names, with the file's overlay; without a
// framework the one in force stays. The caller appends them to the register; s stays
// as it is. The error is an ErrInvalidFile or an ErrBackdated.
func (s *State) RecordsForFile(f *organisation.File, cal *calendar.Calendar, scale *finding.Framework, by string, at time.Time) ([]Record, error) {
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
	if old := s.LatestFramework(); scale != nil && (old == nil || old.Version() != scale.Version()) {
		changes = append(changes, Record{Kind: FrameworkKind, Key: scale.Version(), Body: scale.JSON()})
	}
	return s.chain(append(changes, recordsOf(organisation.Diff(s.Timeline.Facts(), f.Facts()))...), by, at)
}

// RecordsForFacts returns the records of some changes of the organisation, as Load does. None of
// them may be a fact that stands there already.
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

// chain makes changes the next records of the register.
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
