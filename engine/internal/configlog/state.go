package configlog

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/canonical"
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
	// Changed and ChangedAt are the position and instant of the last record that is more than evidence.
	// No later one concerns a case.
	Changed   int64
	ChangedAt time.Time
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

	calendars     []calendarRecord     // in the order of their records
	indicatorSets []indicatorSetRecord // likewise
	epochs        []Epoch              // likewise
	approval      int64                // the position of the latest approval, or 0
	webhooks      []Record             // likewise; only their Key, By and At
	hasLists      bool
	names         Names               // in force
	namings       map[string][]naming // by officer, in the order of their records

	withdrawals      []Withdrawal
	schedule         Schedule
	overrides        string // of the latest calendar
	headBeforeEpochs [32]byte

	// The standard that the register keeps, and its copies of the one that it follows.
	adoptions                 map[string][]Adoption // by procedure
	standardMark, adoptedMark Mark
	standardBy, wardsBy       string
	lastCopy                  Copy
	datedCopies               []Copy // those with an Effective, in the order of their records
}

type calendarRecord struct {
	at       time.Time
	by       string
	position int64
	calendar *calendar.Calendar
}

type indicatorSetRecord struct {
	position     int64
	indicatorSet *finding.IndicatorSet
}

// Fold reads and verifies a whole register. Every record must be at its position, match
// its bytes and its hash, contain the previous record's hash, and be applicable. The
// error is a *journal.ChainError that names the first record to fail.
func Fold(district string, records []Record) (*State, error) {
	return (&State{District: district}).With(records)
}

// Excerpt returns the state that some records of a register give without the others. Its positions and hashes mean
// nothing. It sorts the records.
func Excerpt(district string, records []Record) (*State, error) {
	slices.SortFunc(records, func(a, b Record) int { return cmp.Compare(a.Position, b.Position) })

	state := &State{District: district}
	for _, rec := range records {
		// With accepts only an unbroken chain, so each record is numbered and hashed again.
		relinked, err := state.chain([]Record{{Kind: rec.Kind, Key: rec.Key, Body: rec.Body}}, rec.By, rec.At)
		if err != nil {
			return nil, err
		}
		state, err = state.With(relinked)
		if err != nil {
			return nil, err
		}
	}
	return state, nil
}

// With returns the state after more records, which it verifies like Fold. Their instants
// may differ but must not decrease.
func (s *State) With(records []Record) (*State, error) {
	// The copy shares its slices and maps with s, so whatever changes one must clip or clone it first.
	next := *s
	if slices.ContainsFunc(records, setsAdoptions) { // once, because a catalogue comes as thousands of records
		next.adoptions = map[string][]Adoption{}
		maps.Copy(next.adoptions, s.adoptions)
	}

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

// fold verifies and applies the records of one instant. The error is a *journal.ChainError, and may leave s half
// changed.
func (s *State) fold(records []Record) error {
	var facts []organisation.Fact
	var factPositions []int64
	var encoded []byte
	for i := range records {
		rec := &records[i]
		encoded = rec.encode(encoded[:0])
		if reason := s.checkRecord(rec, encoded); !reason.IsZero() {
			return &canonical.ChainError{Seq: s.Position + 1, Reason: reason}
		}

		isFact, reason := s.apply(rec)
		if !reason.IsZero() {
			return &canonical.ChainError{Seq: s.Position + 1, Reason: reason}
		}
		if isFact {
			facts = append(facts, rec.fact())
			factPositions = append(factPositions, rec.Position)
		}
		s.noteStandard(rec)
		s.advanceTo(rec)
	}

	// Evidence concerns no case, so it must not look like a change of the organisation.
	firstPosition := records[0].Position
	if onlyEvidence := s.Changed < firstPosition; onlyEvidence {
		s.Timeline = s.Timeline.WithPosition(s.Position, s.At)
		return nil
	}

	timeline, err := s.Timeline.With(s.Position, s.At, s.Zone(), facts)
	if err != nil {
		// Blame the fact that the error names. An error that names none goes to the first record of the instant.
		faulty := firstPosition
		if changeErr, ok := errors.AsType[*organisation.ChangeError](err); ok {
			faulty = factPositions[changeErr.Index]
		}
		return &canonical.ChainError{Seq: faulty, Reason: canonical.Unreadable(err)}
	}
	s.Timeline = timeline
	return nil
}

// apply puts the content of a record in force, or returns why it is invalid. It does not apply a fact of the
// organisation but reports it, because the facts of one instant must be applied together.
func (s *State) apply(rec *Record) (isFact bool, reason i18n.Text) {
	// The district's first title is a part of its first record, of whatever kind. Later ones have records of TitleKind.
	if rec.Title != "" {
		if reason := s.setTitle(rec.Title); !reason.IsZero() {
			return false, reason
		}
	}

	switch rec.Kind {
	case CalendarKind:
		return false, s.addCalendar(rec)
	case IndicatorSetKind:
		return false, s.addIndicatorSet(rec)
	case NamesKind:
		return false, s.addNames(rec)
	case TitleKind:
		return false, s.setTitle(rec.Body)
	case WithdrawalKind:
		return false, s.addWithdrawal(rec)
	case AdoptionsKind, string(organisation.AdoptionFact):
		return rec.Kind != AdoptionsKind, s.setAdoptions(rec)
	case CopyKind:
		return false, s.addCopy(rec)
	case EpochKind:
		return false, s.addEpoch(rec)
	case ApprovalKind:
		return false, s.addApproval(rec)
	case ListKind, ListErasureKind, ListReminderKind, TokenKind, InvitationKind, WebhookKind, OmissionKind,
		ScheduleKind, OverridesKind:
		return false, s.addEvidence(rec)
	case RevisionKind:
		return false, rec.readBody(&s.Revision)
	case GapKind: // it puts nothing in force, but must be well formed
		return false, rec.readBody(new(Gap))
	default: // an unknown kind is taken for a fact too, and the timeline then refuses it
		return true, i18n.Text{}
	}
}

// advanceTo makes rec the last record of the state.
func (s *State) advanceTo(rec *Record) {
	if rec.Position == 1 {
		s.Virtual = rec.Virtual
	}
	s.Position = rec.Position
	s.At = rec.At
	s.Head = rec.Hash

	if rec.Kind != EpochKind && rec.Kind != ApprovalKind {
		s.headBeforeEpochs = rec.Hash
	}
	if !isEvidence(rec.Kind) {
		s.Changed = rec.Position
		s.ChangedAt = rec.At
	}
}

// checkRecord returns why r is not the intact next record, or the zero Text. encoded is
// what r.Bytes should be.
func (s *State) checkRecord(r *Record, encoded []byte) i18n.Text {
	hash := canonical.Hash(encoded)
	switch {
	case r.Position != s.Position+1:
		return canonical.Missing
	case !bytes.Equal(encoded, r.Bytes):
		return canonical.Differs("bytes", canonical.Hash(r.Bytes), hash)
	case hash != r.Hash:
		return canonical.Differs("hash", r.Hash, hash)
	case r.District != s.District:
		return canonical.Differs("district", r.District, s.District)
	case r.Prev != s.Head:
		return canonical.Differs("prev", r.Prev, s.Head)
	case r.At.Before(s.At):
		return i18n.T("the record's time, %s, is earlier than that of the previous record, %s", s.Zone().Local(r.At), s.Zone().Local(s.At))
	}
	return i18n.Text{}
}

// addCalendar puts a recorded calendar in force, or returns why it is invalid.
func (s *State) addCalendar(r *Record) (reason i18n.Text) {
	// A record that this process has made still has its calendar, which saves parsing the body.
	cal := r.calendar
	if cal == nil || cal.JSON() != r.Body {
		cal, reason = s.parser().Calendar(r.Body)
		if !reason.IsZero() {
			return reason
		}
	}
	if cal.Version() != r.Key {
		return canonical.Differs("key", r.Key, cal.Version())
	}

	added := calendarRecord{at: r.At, by: r.By, position: r.Position, calendar: cal}
	s.calendars = append(slices.Clip(s.calendars), added)
	s.overrides = r.Overrides
	return i18n.Text{}
}

// addIndicatorSet puts a recorded indicator framework in force, or returns why it is
// invalid.
func (s *State) addIndicatorSet(r *Record) (reason i18n.Text) {
	indicatorSet, reason := s.parser().IndicatorSet(r.Body)
	if !reason.IsZero() {
		return reason
	}
	if indicatorSet.Version() != r.Key {
		return canonical.Differs("key", r.Key, indicatorSet.Version())
	}

	s.indicatorSets = append(slices.Clip(s.indicatorSets), indicatorSetRecord{position: r.Position, indicatorSet: indicatorSet})
	return i18n.Text{}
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

// FirstCorrectedDay returns the start of the earliest day that the calendar records after a position changed in
// retrospect, or the zero time if there is none. Those records concern no work that was finished before then.
func (s *State) FirstCorrectedDay(after int64) (first time.Time) {
	for i := 1; i < len(s.calendars); i++ {
		rec := &s.calendars[i]
		if rec.position <= after {
			continue
		}
		days := calendar.ChangedDays(s.calendars[i-1].calendar, rec.calendar)
		if len(days) == 0 {
			continue
		}

		start := rec.calendar.Midnight(slices.Min(days))
		if hadBegun := !start.After(rec.at); hadBegun {
			first = calendar.Earliest(first, start)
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
	toLocal := time.Time.UTC
	if cal := s.CalendarAt(opened); cal != nil {
		toLocal = cal.Local
	}

	code := cmp.Or(s.Timeline.At(opened).Code(), s.District)
	series := code + toLocal(opened).Format("-060102-") + s.epochMark(opened, toLocal)
	if isConfidential {
		return strings.TrimSuffix(series, "-") + "M-" // store.Number.IsConfidential looks for this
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

// DistrictTitle returns Title, for callers that know the state only as an interface.
func (s *State) DistrictTitle() i18n.Text { return s.Title }

// IndicatorSet returns the indicator framework in force at a position, which is the last
// one recorded at or before it, or nil.
func (s *State) IndicatorSet(position int64) *finding.IndicatorSet {
	for i := len(s.indicatorSets) - 1; i >= 0; i-- {
		if s.indicatorSets[i].position <= position {
			return s.indicatorSets[i].indicatorSet
		}
	}
	return nil
}

// LatestIndicatorSet returns the framework recorded last, or nil.
func (s *State) LatestIndicatorSet() *finding.IndicatorSet { return s.IndicatorSet(s.Position) }

// IndicatorSetVersion returns the recorded framework with the given version, or nil.
func (s *State) IndicatorSetVersion(version string) *finding.IndicatorSet {
	for i := range s.indicatorSets {
		if s.indicatorSets[i].indicatorSet.Version() == version {
			return s.indicatorSets[i].indicatorSet
		}
	}
	return nil
}

// ErrBackdated means that a change was dated before the last record. A change takes
// effect no earlier than it is recorded.
var ErrBackdated = errors.New("dated before the last record of the configuration log")

// ErrInvalidFile means that a file belongs to another district or fails
// organisation.File.Check.
var ErrInvalidFile = errors.New("not a valid file for this district")

// RecordsForFile returns the records that bring the register in line with a district
// file, or none if nothing changed. cal is the file's base calendar with its overrides
// applied. A nil framework keeps the one in force. by is an officer or CommandLine, and
// at is truncated to microseconds. The caller appends the records; s is not modified.
// The error wraps ErrInvalidFile, ErrBackdated or ErrLeft.
func (s *State) RecordsForFile(
	f *organisation.File, cal *calendar.Calendar, indicatorSet *finding.IndicatorSet, by string, at time.Time,
) ([]Record, error) {
	if f.District != s.District {
		return nil, fmt.Errorf("%w: district %q, not %q", ErrInvalidFile, f.District, s.District)
	}
	for _, diag := range f.Check() {
		if !diag.Warning { // a warning is advice, and does not keep a file from being recorded
			return nil, fmt.Errorf("%w: %s: %s", ErrInvalidFile, diag.Path, diag.Text.EN)
		}
	}

	changes := s.calendarChange(cal) // WithOverrides expects it first
	// The register remembers the highest revision, so that an older file can be recognised. A lower one, or the 0 of a
	// file without revisions, must not replace it.
	if f.Revision > s.Revision {
		changes = append(changes, Record{Kind: RevisionKind, Body: strconv.Itoa(f.Revision)})
	}
	changes = append(changes, s.indicatorSetChange(indicatorSet)...)

	// A procedure may have been adopted since the file was checked.
	keepsOwnStandard := f.Membership == nil && f.ContinuedBy == ""
	facts := slices.DeleteFunc(s.Timeline.DiffFile(f), func(change organisation.Fact) bool {
		return keepsOwnStandard && change.Kind == organisation.ProcedureFact && s.IsAdopted(change.Key)
	})
	changes = append(changes, recordsOf(facts)...)
	return s.chain(changes, by, at)
}

// RecordsForFacts is like RecordsForFile for single changes of the organisation. None of
// them may repeat a fact that is already in force.
func (s *State) RecordsForFacts(facts []organisation.Fact, by string, at time.Time) ([]Record, error) {
	return s.chain(recordsOf(facts), by, at)
}

// RecordsForCalendar is like RecordsForFacts, and also puts a calendar in force unless it is.
func (s *State) RecordsForCalendar(
	cal *calendar.Calendar, facts []organisation.Fact, by string, at time.Time,
) ([]Record, error) {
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

// indicatorSetChange returns the record that puts a framework in force, or none if it is in force or nil.
func (s *State) indicatorSetChange(indicatorSet *finding.IndicatorSet) []Record {
	if indicatorSet == nil {
		return nil
	}
	old := s.LatestIndicatorSet()
	if old != nil && old.Version() == indicatorSet.Version() {
		return nil
	}
	return []Record{{Kind: IndicatorSetKind, Key: indicatorSet.Version(), Body: indicatorSet.JSON()}}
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

// chain numbers, links and hashes changes, in place, as the next records of the register. The error wraps ErrBackdated
// or ErrLeft.
func (s *State) chain(changes []Record, by string, at time.Time) ([]Record, error) {
	// Recording nothing is no change, so it succeeds even with an earlier time or in a district that has left.
	if len(changes) == 0 {
		return changes, nil
	}

	at = calendar.Truncate(at)
	if at.Before(s.At) {
		return nil, fmt.Errorf("%w: %s", ErrBackdated, s.At.Format(time.RFC3339Nano))
	}
	if s.HasLeft() && changes[0].Kind != EpochKind { // only an epoch can reopen the district
		return nil, fmt.Errorf("%q: %w", s.District, ErrLeft)
	}

	prev := s.Head
	for i := range changes {
		rec := &changes[i]
		rec.District = s.District
		rec.Position = s.Position + int64(i) + 1
		rec.At = at
		rec.By = by
		rec.Prev = prev
		rec.Virtual = s.Virtual && rec.Position == 1 // a fold takes the kind of clock from the first record
		rec.checkpoint()
		prev = rec.Hash
	}
	return changes, nil
}
