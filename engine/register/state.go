package register

import (
	"bytes"
	"encoding/json"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
)

// State is a district as its register tells it. It is read-only and safe for
// concurrent use; With gives the state after more records. The zero State, with
// its District, is that of an empty register.
type State struct {
	District string
	// Position, At and Head are those of the last record: 0, zero and zero
	// before the first.
	Position int64
	At       time.Time
	Head     [32]byte
	// Timeline is the organisation through time.
	Timeline *organisation.Timeline
	// Peer is set, if at all, where reading begins: the register of another district, as a
	// rule measured by the same indicators, which then are read once for both.
	Peer *State

	eras   []era   // ascending
	scales []scale // ascending
}

// era is a calendar since it was recorded.
type era struct {
	at       time.Time
	position int64
	calendar *calendar.Calendar
}

// scale is an indicator framework since it was recorded.
type scale struct {
	position  int64
	framework *finding.Framework
}

// Fold reads a whole register, and checks it: every record stands in its place,
// its bytes say what it says and give its hash, it bears the hash of the one
// before, and what it says can be done. The error names the first that does
// not fit: a *journal.ChainError.
func Fold(district string, records []Record) (*State, error) {
	return (&State{District: district}).With(records)
}

// With returns the state after more records, which it checks as Fold does. They
// may bear an instant of their own each, never before that of an earlier one.
func (s *State) With(records []Record) (*State, error) {
	next := *s
	for len(records) > 0 {
		n := 1 // records of one instant change the organisation at once
		for n < len(records) && records[n].At.Equal(records[0].At) {
			n++
		}
		if err := next.fold(records[:n]); err != nil {
			return nil, err
		}
		records = records[n:]
	}
	next.Peer = nil // or each register would keep another alive
	return &next, nil
}

// fold takes records of one instant.
func (s *State) fold(records []Record) error {
	var changes []organisation.Fact
	var positions []int64 // of the changes
	var sealed []byte
	for i := range records {
		r := &records[i]
		sealed = r.encode(sealed[:0])
		why := s.misfit(r, sealed)
		if why.IsZero() {
			switch r.Kind {
			case CalendarKind:
				why = s.enact(r)
			case FrameworkKind:
				why = s.measure(r)
			default:
				changes, positions = append(changes, r.fact()), append(positions, r.Position)
			}
		}
		if !why.IsZero() {
			return &journal.ChainError{Seq: s.Position + 1, Reason: why}
		}
		s.Position, s.At, s.Head = r.Position, r.At, r.Hash
	}
	t, err := s.Timeline.With(s.Position, s.At, s.offset(), changes)
	if err != nil {
		seq := records[0].Position
		var change *organisation.ChangeError
		if errors.As(err, &change) {
			seq = positions[change.Index]
		}
		return &journal.ChainError{Seq: seq, Reason: journal.Unreadable(err)}
	}
	s.Timeline = t
	return nil
}

// misfit says why a record, whose bytes should be those given, is not the next one, or not
// whole; nothing if it is.
func (s *State) misfit(r *Record, sealed []byte) i18n.Text {
	hash := journal.Hash(sealed)
	switch {
	case r.Position != s.Position+1:
		return journal.Missing
	case !bytes.Equal(sealed, r.Bytes):
		return journal.Differs("bytes", journal.Hash(r.Bytes), hash)
	case hash != r.Hash:
		return journal.Differs("hash", r.Hash, hash)
	case r.District != s.District:
		return journal.Differs("district", r.District, s.District)
	case r.Prev != s.Head:
		return journal.Differs("prev", r.Prev, s.Head)
	case r.At.Before(s.At):
		return i18n.Textf("thời điểm %s sớm hơn mục trước, %s", "its instant %s lies before that of the record before it, %s", r.At, s.At)
	}
	return i18n.Text{}
}

// enact puts a recorded calendar in force, or says why it cannot be one.
func (s *State) enact(r *Record) (why i18n.Text) {
	c := r.calendar
	if c == nil || c.JSON() != r.Body {
		var data calendar.Data
		err := json.Unmarshal([]byte(r.Body), &data)
		if err == nil {
			c, err = calendar.New(data)
		}
		if err != nil {
			return journal.Unreadable(err)
		}
	}
	if c.Version() != r.Key {
		return journal.Differs("key", r.Key, c.Version())
	}
	s.eras = append(s.eras[:len(s.eras):len(s.eras)], era{at: r.At, position: r.Position, calendar: c})
	return why
}

// measure puts a recorded indicator framework in force, or says why it cannot be one.
func (s *State) measure(r *Record) (why i18n.Text) {
	f := s.Peer.known(r.Body)
	if f == nil {
		var data indicator.Data
		if err := json.Unmarshal([]byte(r.Body), &data); err != nil {
			return journal.Unreadable(err)
		}
		var faults []indicator.Fault
		if f, faults = finding.NewFramework(data); len(faults) > 0 {
			return i18n.Text{VI: faults[0].Path + ": " + faults[0].Text.VI, EN: faults[0].Path + ": " + faults[0].Text.EN}
		}
	}
	if f.Version() != r.Key {
		return journal.Differs("key", r.Key, f.Version())
	}
	s.scales = append(s.scales[:len(s.scales):len(s.scales)], scale{r.Position, f})
	return why
}

// known returns the framework that was read last, if a body says the same.
func (s *State) known(body string) *finding.Framework {
	if s == nil || len(s.scales) == 0 || s.scales[len(s.scales)-1].framework.JSON() != body {
		return nil
	}
	return s.scales[len(s.scales)-1].framework
}

// offset is local time in the latest calendar.
func (s *State) offset() calendar.Offset {
	if len(s.eras) == 0 {
		return 0
	}
	return s.eras[len(s.eras)-1].calendar.Offset()
}

// CalendarPosition is that of the latest calendar's record, 0 if there is none.
func (s *State) CalendarPosition() int64 {
	if len(s.eras) == 0 {
		return 0
	}
	return s.eras[len(s.eras)-1].position
}

// Calendar returns a recorded calendar by its version, or nil.
func (s *State) Calendar(version string) *calendar.Calendar {
	for i := range s.eras {
		if s.eras[i].calendar.Version() == version {
			return s.eras[i].calendar
		}
	}
	return nil
}

// CalendarAt returns the calendar in force at an instant: the last recorded
// strictly before it, or nil.
func (s *State) CalendarAt(instant time.Time) *calendar.Calendar {
	for i := len(s.eras) - 1; i >= 0; i-- {
		if s.eras[i].at.Before(instant) {
			return s.eras[i].calendar
		}
	}
	return nil
}

// Series is that in which a case opened at an instant is counted: the code of the
// office, or the name of a district without one, and the local date, as in
// "H29.12-261201-".
func (s *State) Series(opened time.Time) string {
	code, cal := s.Timeline.At(opened).Code(), s.CalendarAt(opened)
	if code == "" {
		code = s.District
	}
	if cal != nil {
		opened = cal.Local(opened)
	}
	return code + opened.Format("-060102-")
}

// LatestCalendar returns the calendar recorded last, or nil.
func (s *State) LatestCalendar() *calendar.Calendar {
	if len(s.eras) == 0 {
		return nil
	}
	return s.eras[len(s.eras)-1].calendar
}

// Organisation returns who may hold what, as of an instant.
func (s *State) Organisation() *organisation.Timeline { return s.Timeline }

// Framework returns the indicators in force at a position, those of the last
// such record at or before it; nil before the first.
func (s *State) Framework(position int64) *finding.Framework {
	for i := len(s.scales) - 1; i >= 0; i-- {
		if s.scales[i].position <= position {
			return s.scales[i].framework
		}
	}
	return nil
}

// LatestFramework returns the indicators recorded last, or nil.
func (s *State) LatestFramework() *finding.Framework { return s.Framework(s.Position) }

// FrameworkVersion returns recorded indicators by their version, or nil.
func (s *State) FrameworkVersion(version string) *finding.Framework {
	for i := range s.scales {
		if s.scales[i].framework.Version() == version {
			return s.scales[i].framework
		}
	}
	return nil
}
