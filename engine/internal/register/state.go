package register

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/organisation"
)

// State is a district as its register describes it. It is immutable and safe for
// concurrent use. A State with only District set is that of an empty register.
type State struct {
	District string
	// Position, At and Head are the last record's position, instant and hash. They are zero
	// before the first.
	Position int64
	At       time.Time
	Head     [32]byte
	// Changed, ChangedAt and ChangedHash are the position, instant and hash of the last record that is more than evidence.
	// No later one concerns a case.
	Changed     int64
	ChangedAt   time.Time
	ChangedHash [32]byte
	// Revision is the highest that a file of the district has had, or 0.
	Revision int
	// Title is the district's latest title, or its id if its file gives none.
	Title i18n.Text
	// Timeline is the organisation through time.
	Timeline *organisation.Timeline
	// Virtual reports that the district was created on a virtual clock. Set it on the empty state,
	// and the first record will say so.
	Virtual bool
	// Parser, if set, reads the calendars and frameworks of this state and of those that follow it.
	Parser Parser

	calendars  []calendarRecord  // in the order of their records
	frameworks []frameworkRecord // likewise
	epochs     []Epoch           // likewise
	approval   int64             // the position of the latest approval, or 0
	webhooks   []Record          // likewise; only their Key, By and At
	evidence   *evidence
	names      Names               // in force
	namings    map[string][]naming // by officer, in the order of their records

	withdrawals      []Withdrawal
	schedule         Schedule
	overrides        string // of the latest calendar
	headBeforeEpochs [32]byte
}

type calendarRecord struct {
	at       time.Time
	by       string
	position int64
	calendar *calendar.Calendar
}

type frameworkRecord struct {
	position  int64
	framework *finding.Framework
}

// Fold reads and verifies a whole register. Every record must be at its position, match
// its bytes and its hash, contain the previous record's hash, and be applicable. The
// error is a *journal.ChainError that names the first record to fail.
func Fold(district string, records []Record) (*State, error) {
	return (&State{District: district}).With(records)
}

// Excerpt returns the state that some records of a register give without the others. Its positions and hashes mean nothing.
// It sorts the records.
func Excerpt(district string, records []Record) (*State, error) {
	slices.SortFunc(records, func(a, b Record) int { return cmp.Compare(a.Position, b.Position) })
	s := &State{District: district}
	for _, r := range records {
		next, err := s.chain([]Record{{Kind: r.Kind, Key: r.Key, Body: r.Body}}, r.By, r.At)
		if err != nil {
			return nil, err
		}
		s, err = s.With(next)
		if err != nil {
			return nil, err
		}
	}
	return s, nil
}

// With returns the state after more records, which it verifies like Fold. Their instants
// may differ but must not decrease.
func (s *State) With(records []Record) (*State, error) {
	next := *s
	for len(records) > 0 {
		n := 1 // records of one instant change the organisation together
		for n < len(records) && records[n].At.Equal(records[0].At) {
			n++
		}
		if err := next.fold(records[:n]); err != nil {
			return nil, err
		}
		records = records[n:]
	}
	return &next, nil
}

// fold applies the records of one instant.
func (s *State) fold(records []Record) error {
	var changes []organisation.Fact
	var positions []int64 // of the changes
	var encoded []byte
	for i := range records {
		r := &records[i]
		encoded = r.encode(encoded[:0])
		reason := s.checkRecord(r, encoded)
		if reason.IsZero() && r.Title != "" {
			reason = s.setTitle(r.Title)
		}
		if reason.IsZero() {
			switch r.Kind {
			case CalendarKind:
				reason = s.addCalendar(r)
			case FrameworkKind:
				reason = s.addFramework(r)
			case NamesKind:
				reason = s.addNames(r)
			case TitleKind:
				reason = s.setTitle(r.Body)
			case WithdrawalKind:
				reason = s.addWithdrawal(r)
			case EpochKind:
				reason = s.addEpoch(r)
			case ApprovalKind:
				reason = s.addApproval(r)
			case ListKind, ListErasureKind, ListReminderKind, TokenKind, InvitationKind, WebhookKind, OmissionKind, ScheduleKind, OverridesKind:
				reason = s.addEvidence(r)
			case RevisionKind:
				if err := json.Unmarshal([]byte(r.Body), &s.Revision); err != nil {
					reason = journal.Unreadable(err)
				}
			case GapKind:
				if err := json.Unmarshal([]byte(r.Body), new(Gap)); err != nil {
					reason = journal.Unreadable(err)
				}
			default:
				changes = append(changes, r.fact())
				positions = append(positions, r.Position)
			}
		}
		if !reason.IsZero() {
			return &journal.ChainError{Seq: s.Position + 1, Reason: reason}
		}
		if r.Position == 1 {
			s.Virtual = r.Virtual
		}
		s.Position = r.Position
		s.At = r.At
		s.Head = r.Hash
		if r.Kind != EpochKind && r.Kind != ApprovalKind {
			s.headBeforeEpochs = r.Hash
		}
		if !isEvidence(r.Kind) {
			s.Changed = r.Position
			s.ChangedAt = r.At
			s.ChangedHash = r.Hash
		}
	}
	if s.Changed < records[0].Position {
		s.Timeline = s.Timeline.WithPosition(s.Position, s.At)
		return nil
	}
	t, err := s.Timeline.With(s.Position, s.At, s.Zone(), changes)
	if err != nil {
		seq := records[0].Position
		if change, ok := errors.AsType[*organisation.ChangeError](err); ok {
			seq = positions[change.Index]
		}
		return &journal.ChainError{Seq: seq, Reason: journal.Unreadable(err)}
	}
	s.Timeline = t
	return nil
}

// checkRecord returns why r is not the intact next record, or the zero Text. encoded is
// what r.Bytes should be.
func (s *State) checkRecord(r *Record, encoded []byte) i18n.Text {
	hash := journal.Hash(encoded)
	switch {
	case r.Position != s.Position+1:
		return journal.Missing
	case !bytes.Equal(encoded, r.Bytes):
		return journal.Differs("bytes", journal.Hash(r.Bytes), hash)
	case hash != r.Hash:
		return journal.Differs("hash", r.Hash, hash)
	case r.District != s.District:
		return journal.Differs("district", r.District, s.District)
	case r.Prev != s.Head:
		return journal.Differs("prev", r.Prev, s.Head)
	case r.At.Before(s.At):
		return i18n.T("its time %s is earlier than that of the previous record, %s", s.Zone().Local(r.At), s.Zone().Local(s.At))
	}
	return i18n.Text{}
}

// addCalendar puts a recorded calendar in force, or returns why it is invalid.
func (s *State) addCalendar(r *Record) (reason i18n.Text) {
	c := r.calendar
	if c == nil || c.JSON() != r.Body {
		if c, reason = s.parser().Calendar(r.Body); !reason.IsZero() {
			return reason
		}
	}
	if c.Version() != r.Key {
		return journal.Differs("key", r.Key, c.Version())
	}
	s.calendars = append(slices.Clip(s.calendars), calendarRecord{at: r.At, by: r.By, position: r.Position, calendar: c})
	s.overrides = r.Overrides
	return reason
}

// addFramework puts a recorded indicator framework in force, or returns why it is
// invalid.
func (s *State) addFramework(r *Record) (reason i18n.Text) {
	f, reason := s.parser().Framework(r.Body)
	if !reason.IsZero() {
		return reason
	}
	if f.Version() != r.Key {
		return journal.Differs("key", r.Key, f.Version())
	}
	s.frameworks = append(slices.Clip(s.frameworks), frameworkRecord{r.Position, f})
	return reason
}

func (s *State) parser() Parser {
	if s.Parser == nil {
		return new(Pool)
	}
	return s.Parser
}

// Zone returns the local time of the latest calendar, or UTC without one. s may be nil.
func (s *State) Zone() calendar.Zone {
	if s == nil || len(s.calendars) == 0 {
		return calendar.Zone{}
	}
	return s.calendars[len(s.calendars)-1].calendar.Zone()
}

// CalendarPosition returns the position of the latest calendar's record, or 0.
func (s *State) CalendarPosition() int64 {
	if len(s.calendars) == 0 {
		return 0
	}
	return s.calendars[len(s.calendars)-1].position
}

// Calendar returns the recorded calendar with the given version, or nil.
func (s *State) Calendar(version string) *calendar.Calendar {
	for i := range s.calendars {
		if s.calendars[i].calendar.Version() == version {
			return s.calendars[i].calendar
		}
	}
	return nil
}

// CalendarAt returns the calendar in force at an instant, which is the last one recorded
// strictly before it, or nil.
func (s *State) CalendarAt(instant time.Time) *calendar.Calendar {
	for i := len(s.calendars) - 1; i >= 0; i-- {
		if s.calendars[i].at.Before(instant) {
			return s.calendars[i].calendar
		}
	}
	return nil
}

// CalendarAuthor returns the officer who recorded the calendar that is in force at an instant, and when. The officer is
// "" if the file was loaded without naming one.
func (s *State) CalendarAuthor(instant time.Time) (by string, recorded time.Time) {
	for _, r := range slices.Backward(s.calendars) {
		if !r.at.Before(instant) {
			continue
		}
		if r.by == CommandLine {
			return "", r.at
		}
		return r.by, r.at
	}
	return "", time.Time{}
}

// FirstCorrectedDay returns the start of the earliest day that the calendar records after a position changed in
// retrospect, or the zero time if there is none. Those records concern no work that was finished before then.
func (s *State) FirstCorrectedDay(after int64) (first time.Time) {
	for i := 1; i < len(s.calendars); i++ {
		r := &s.calendars[i]
		if r.position <= after {
			continue
		}
		days := calendar.ChangedDays(s.calendars[i-1].calendar, r.calendar)
		if len(days) == 0 {
			continue
		}
		if start := r.calendar.Midnight(slices.Min(days)); !start.After(r.at) {
			first = calendar.Sooner(first, start)
		}
	}
	return first
}

// Series returns the prefix of the number of a case opened at an instant: the office's
// code, or else the district's name, and the local date, as in "H29.12-261201-". For the
// rest of the day on which an epoch begins, its mark follows: "H29.12-261201-R482913-".
//
// Confidential cases have a series of their own, so that they leave no gap in the other. It ends
// in M, for "mật" (secret): "H29.12-261201M-".
func (s *State) Series(opened time.Time, isConfidential bool) string {
	code := cmp.Or(s.Timeline.At(opened).Code(), s.District)
	local := time.Time.UTC
	if cal := s.CalendarAt(opened); cal != nil {
		local = cal.Local
	}
	series := code + local(opened).Format("-060102-") + s.epochMark(opened, local)
	if isConfidential {
		return strings.TrimSuffix(series, "-") + "M-"
	}
	return series
}

// LatestCalendar returns the calendar recorded last, or nil.
func (s *State) LatestCalendar() *calendar.Calendar {
	if len(s.calendars) == 0 {
		return nil
	}
	return s.calendars[len(s.calendars)-1].calendar
}

// LatestOverrides returns the description of the calendar recorded last, as in [Record.Overrides], or "".
func (s *State) LatestOverrides() string { return s.overrides }

// Organisation returns the Timeline.
func (s *State) Organisation() *organisation.Timeline { return s.Timeline }

// Framework returns the indicator framework in force at a position, which is the last
// one recorded at or before it, or nil.
func (s *State) Framework(position int64) *finding.Framework {
	for i := len(s.frameworks) - 1; i >= 0; i-- {
		if s.frameworks[i].position <= position {
			return s.frameworks[i].framework
		}
	}
	return nil
}

// LatestFramework returns the framework recorded last, or nil.
func (s *State) LatestFramework() *finding.Framework { return s.Framework(s.Position) }

// FrameworkVersion returns the recorded framework with the given version, or nil.
func (s *State) FrameworkVersion(version string) *finding.Framework {
	for i := range s.frameworks {
		if s.frameworks[i].framework.Version() == version {
			return s.frameworks[i].framework
		}
	}
	return nil
}

// ErrBackdated means that a change was dated before the last record. A change takes
// effect no earlier than it is recorded.
var ErrBackdated = errors.New("dated before the last record of the register")

// ErrInvalidFile means that a file belongs to another district or fails
// organisation.File.Check.
var ErrInvalidFile = errors.New("not a valid file for this district")

// RecordsForFile returns the records that bring the register in line with a district
// file, or none if nothing changed. cal is the file's base calendar with its overrides
// applied. A nil framework keeps the one in force. by is an officer or CommandLine, and
// at is truncated to microseconds. The caller appends the records; s is not modified.
// The error wraps ErrInvalidFile, ErrBackdated or ErrLeft.
func (s *State) RecordsForFile(f *organisation.File, cal *calendar.Calendar, framework *finding.Framework, by string, at time.Time) ([]Record, error) {
	if f.District != s.District {
		return nil, fmt.Errorf("%w: district %q, not %q", ErrInvalidFile, f.District, s.District)
	}
	for _, fault := range f.Check() {
		if !fault.Warning {
			return nil, fmt.Errorf("%w: %s: %s", ErrInvalidFile, fault.Path, fault.Text.EN)
		}
	}
	changes := s.calendarChange(cal)
	if f.Revision > s.Revision {
		changes = append(changes, Record{Kind: RevisionKind, Body: strconv.Itoa(f.Revision)})
	}
	if old := s.LatestFramework(); framework != nil && (old == nil || old.Version() != framework.Version()) {
		changes = append(changes, Record{Kind: FrameworkKind, Key: framework.Version(), Body: framework.JSON()})
	}
	return s.chain(append(changes, recordsOf(s.Timeline.DiffFile(f))...), by, at)
}

// RecordsForFacts is like RecordsForFile for single changes of the organisation. None of
// them may repeat a fact that is already in force.
func (s *State) RecordsForFacts(facts []organisation.Fact, by string, at time.Time) ([]Record, error) {
	return s.chain(recordsOf(facts), by, at)
}

// RecordsForCalendar is like RecordsForFacts, and also puts a calendar in force unless it is.
func (s *State) RecordsForCalendar(cal *calendar.Calendar, facts []organisation.Fact, by string, at time.Time) ([]Record, error) {
	return s.chain(append(s.calendarChange(cal), recordsOf(facts)...), by, at)
}

// WithOverrides adds the description of the calendar to the result of RecordsForFile or RecordsForCalendar. It becomes
// a part of the record that changes the calendar. If only the description changes, it gets a record of OverridesKind.
func (s *State) WithOverrides(records []Record, overrides, by string, at time.Time) ([]Record, error) {
	switch {
	case len(records) > 0 && records[0].Kind == CalendarKind:
		records[0].Overrides = overrides
	case overrides != s.overrides:
		records = slices.Insert(records, 0, Record{Kind: OverridesKind, Body: overrides})
	default:
		return records, nil
	}
	return s.chain(records, by, at)
}

// calendarChange returns the record that puts a calendar in force, or none if it is.
func (s *State) calendarChange(cal *calendar.Calendar) []Record {
	old := s.LatestCalendar()
	if old != nil && old.Version() == cal.Version() {
		return nil
	}
	return []Record{{Kind: CalendarKind, Key: cal.Version(), Body: cal.JSON(), calendar: cal}}
}

// RecordsForGap is like RecordsForFile for the confirmation of a gap.
func (s *State) RecordsForGap(gap Gap, by string, at time.Time) ([]Record, error) {
	body, err := json.Marshal(gap)
	if err != nil {
		return nil, err
	}
	return s.chain([]Record{{Kind: GapKind, Key: gap.To.Format(time.RFC3339Nano), Body: string(body)}}, by, at)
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
	if len(changes) > 0 && s.HasLeft() && changes[0].Kind != EpochKind {
		return nil, fmt.Errorf("%q: %w", s.District, ErrLeft)
	}
	prev := s.Head
	for i := range changes {
		r := &changes[i]
		r.District = s.District
		r.Position = s.Position + int64(i) + 1
		r.At = at
		r.By = by
		r.Prev = prev
		r.Virtual = s.Virtual && r.Position == 1
		r.seal()
		prev = r.Hash
	}
	return changes, nil
}
