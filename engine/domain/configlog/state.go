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
	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
)

// State is a district's current and past configuration, built by applying the records of its configuration log in
// order. It is immutable and safe for concurrent use. A State with only District set represents an empty log.
type State struct {
	District string
	// Position, At and Head are the position, time and hash of the last record. They are zero if the log is empty.
	Position int64
	At       time.Time
	Head     [32]byte
	// Changed and ChangedAt are the position and time of the last record that may affect existing cases. Any later
	// records only document administrative acts, such as the issue of a token.
	Changed   int64
	ChangedAt time.Time
	// LastOmission is when a scheduled district file was last dropped, wholly or partly. It is zero if none ever was.
	LastOmission time.Time
	// Revision is the highest revision number that any of the district's configuration files has declared so far, or 0.
	Revision int
	// Title is the district's latest title, or its id if its file gives none.
	Title i18n.Text
	// Timeline gives the district's units, officers and procedure versions at any time.
	Timeline *organisation.Timeline
	// Virtual means that the district was created on a virtual clock. Set it on an empty State to have it stored in the
	// first record.
	Virtual bool
	// Parser, if not nil, parses the calendars and indicator sets of new records. States derived from this one inherit
	// it.
	Parser Parser

	calendars     []calendarRecord     // oldest first
	indicatorSets []indicatorSetRecord // oldest first
	epochs        []Epoch              // oldest first
	approval      int64                // the position of the latest record of ApprovalKind, or 0
	webhooks      []Record             // oldest first; only Key, By and At are set
	names         Names                // salted hashes of the officers' current names
	namings       map[string][]naming  // each officer's name changes, oldest first

	titledAt    time.Time // the time of the latest record of TitleKind
	withdrawals []Withdrawal
	schedule    Schedule
	overrides   string // the district's own changes to the latest calendar; see Record.Overrides
	// headBeforeEpochs is like Head, but ignores the records of restores and other breaks.
	headBeforeEpochs [32]byte

	// A province shares one configuration, its "standard", with its member districts.
	//
	//   - adoptions says which procedure versions and calendars apply when.
	//   - standardMark and standardBy identify the last change to the standard, and its author.
	//   - adoptedMark identifies the last change to the adoptions.
	//   - wardsBy is who last changed the units and roles prescribed for the members.
	//   - lastCopy and datedCopies record when this district copied the standard that it follows.
	adoptions                 map[string][]Adoption // by procedure name, or BaseCalendar
	standardMark, adoptedMark Mark
	standardBy, wardsBy       string
	lastCopy                  Copy
	datedCopies               []Copy // the copies whose Effective is set, oldest first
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

// Fold verifies a district's complete configuration log, and returns the resulting state. The records must have
// consecutive positions, match their stored bytes and hashes, form a hash chain, and have valid content. Otherwise Fold
// returns a *canonical.ChainError that identifies the first bad record.
func Fold(district string, records []Record) (*State, error) {
	return (&State{District: district}).With(records)
}

// Excerpt builds a State from only some of a district's configuration records. It is used to verify the exported proof
// of a case. Such a proof quotes only a few records, such as the calendars that the case used. The positions and hashes
// in the result are meaningless.
//
// Excerpt sorts the records by position, in place.
func Excerpt(district string, records []Record) (*State, error) {
	slices.SortFunc(records, func(a, b Record) int { return cmp.Compare(a.Position, b.Position) })

	state := &State{District: district}
	for _, rec := range records {
		// State.With accepts only an unbroken hash chain, so renumber and rehash each record.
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

// With returns a new State that results from appending records to the configuration log. It does not modify s. It
// verifies the records as [Fold] does. The times of the records must not decrease.
func (s *State) With(records []Record) (*State, error) {
	// The copy shares its slices and maps with s, so they must be clipped or cloned before any change.
	next := *s
	// Clone the map once here, and not for each record, because adopting many procedures at once can add thousands of
	// records.
	if slices.ContainsFunc(records, setsAdoptions) {
		next.adoptions = map[string][]Adoption{}
		maps.Copy(next.adoptions, s.adoptions)
	}

	for len(records) > 0 {
		n := 1 // records with the same time must be applied together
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

// fold verifies configuration records that all have the same time, and applies them to s in place. Changes to the
// organisation (facts), such as to its units and officers, are added to s.Timeline together. On failure fold returns a
// *canonical.ChainError, and s may be partly modified.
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

	// Some records only document an act, such as the issue of a token, and affect no case. If all the records are of
	// that sort, just move the timeline's position forward.
	firstPosition := records[0].Position
	if onlyEvidence := s.Changed < firstPosition; onlyEvidence {
		s.Timeline = s.Timeline.WithPosition(s.Position, s.At)
		return nil
	}

	timeline, err := s.Timeline.With(s.Position, s.At, s.Zone(), facts)
	if err != nil {
		// Blame the record whose change the timeline rejected, or the first record if the error does not say.
		faulty := firstPosition
		if changeErr, ok := errors.AsType[*organisation.ChangeError](err); ok {
			faulty = factPositions[changeErr.Index]
		}
		return &canonical.ChainError{Seq: faulty, Reason: canonical.Unreadable(err)}
	}
	s.Timeline = timeline
	return nil
}

// apply updates s with the content of one record. The second result says why the record is invalid, or is the zero
// Text.
//
// The first result is true if the record changes the organisation (units, officers, roles and so on). Such a change is
// left to the caller, which must add all changes with the same time to s.Timeline together.
func (s *State) apply(rec *Record) (isFact bool, reason i18n.Text) {
	// The district's initial title is carried by its first record, whatever that record's kind.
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
	case NamesKind, LoginsKind:
		return false, s.addNames(rec)
	case TitleKind:
		s.titledAt = rec.At
		return false, s.setTitle(rec.Body)
	case WithdrawalKind:
		return false, s.addWithdrawal(rec)
	case AdoptionsKind:
		return false, s.setAdoptions(rec)
	case CopyKind:
		return false, s.addCopy(rec)
	case EpochKind:
		return false, s.addEpoch(rec)
	case ApprovalKind:
		return false, s.addApproval(rec)
	case OmissionKind:
		s.LastOmission = rec.At
		return false, s.addEvidence(rec)
	case TokenKind, InvitationKind, WebhookKind, ScheduleKind, OverridesKind:
		return false, s.addEvidence(rec)
	case RevisionKind:
		return false, rec.readBody(&s.Revision)
	case GapKind: // changes nothing, but the body must be valid
		return false, rec.readBody(new(Gap))
	default: // includes unknown kinds, which the timeline will reject
		return true, i18n.Text{}
	}
}

// advanceTo updates the state's position, time and hashes to make rec the last record of the log. It does not apply the
// record's content.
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

// checkRecord verifies that r is intact and is the next record in the district's hash chain. encoded is a fresh
// encoding of r's fields, to be compared with r.Bytes. The result says what is wrong, or is the zero Text.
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

// addCalendar applies a record that gives the district a new calendar. It returns why the record is invalid, or the
// zero Text.
func (s *State) addCalendar(r *Record) (reason i18n.Text) {
	// A record that this process created still has its parsed calendar, so the body need not be parsed.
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

// addIndicatorSet applies a record that gives the district a new indicator set. It returns why the record is invalid,
// or the zero Text.
func (s *State) addIndicatorSet(r *Record) (reason i18n.Text) {
	indicatorSet, reason := s.parser().IndicatorSet(r.Body)
	if !reason.IsZero() {
		return reason
	}
	if indicatorSet.Version() != r.Key {
		return canonical.Differs("key", r.Key, indicatorSet.Version())
	}

	s.indicatorSets = append(slices.Clip(s.indicatorSets), indicatorSetRecord{
		position: r.Position, indicatorSet: indicatorSet,
	})
	return i18n.Text{}
}

func (s *State) parser() Parser {
	if s.Parser == nil {
		return new(Pool)
	}
	return s.Parser
}

// Zone returns the time zone of the district's latest calendar. It returns UTC if s is nil or has no calendar.
func (s *State) Zone() calendar.Zone {
	if s == nil || len(s.calendars) == 0 {
		return calendar.Zone{}
	}
	return s.calendars[len(s.calendars)-1].calendar.Zone()
}

// CalendarPosition returns the position in the configuration log of the latest calendar record, or 0 if there is none.
func (s *State) CalendarPosition() int64 {
	if len(s.calendars) == 0 {
		return 0
	}
	return s.calendars[len(s.calendars)-1].position
}

// Calendar returns the district's current or earlier calendar with the given version, or nil if there is none.
func (s *State) Calendar(version string) *calendar.Calendar {
	for i := range s.calendars {
		if s.calendars[i].calendar.Version() == version {
			return s.calendars[i].calendar
		}
	}
	return nil
}

// CalendarAuthor returns [Record.By] of the latest record of the calendar with the given version, or "" if there is none.
func (s *State) CalendarAuthor(version string) string {
	for _, change := range slices.Backward(s.calendars) {
		if change.calendar.Version() == version {
			return change.by
		}
	}
	return ""
}

// CalendarAt returns the calendar in force at the given time, which is the last calendar recorded strictly before that
// time. It returns nil if there is none.
func (s *State) CalendarAt(instant time.Time) *calendar.Calendar {
	for _, change := range slices.Backward(s.calendars) {
		if change.at.Before(instant) {
			return change.calendar
		}
	}
	return nil
}

// FirstCorrectedDay returns the start of the earliest day that a calendar change has altered retrospectively, for
// example by declaring a past day a holiday. Cases that ended before that day need no recalculation. It returns the
// zero time if no such day was altered.
//
// It considers only the calendars that were recorded after the given position in the configuration log.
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

// Series returns the prefix for the number of a case that is opened at the given time, such as "H29.12-261201-". The
// prefix consists of the office's code (or the district's id if it has no code) and the local date as YYMMDD.
//
// After a break such as a database restore, a tag is added for the rest of that day, so that lost numbers are not
// reused: "H29.12-261201-R482913-".
//
// Confidential cases are numbered separately, so that they leave no visible gaps in the ordinary numbers. Their prefix
// ends in M, for "mật" (secret): "H29.12-261201M-".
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

// LatestCalendar returns the most recently recorded calendar, or nil if there is none.
func (s *State) LatestCalendar() *calendar.Calendar {
	if len(s.calendars) == 0 {
		return nil
	}
	return s.calendars[len(s.calendars)-1].calendar
}

// LatestOverrides returns JSON that describes how the district's latest calendar was built: the base calendar, and the
// district's own changes to it, such as extra days off. It returns "" if no such description was recorded. See
// [Record.Overrides].
func (s *State) LatestOverrides() string { return s.overrides }

// Organisation returns s.Timeline, for callers that use the state through an interface.
func (s *State) Organisation() *organisation.Timeline { return s.Timeline }

// DistrictTitle returns s.Title, for callers that use the state through an interface.
func (s *State) DistrictTitle() i18n.Text { return s.Title }

// IndicatorSet returns the indicator set that was in force at a position of the configuration log. That is the last set
// recorded at or before the position. It returns nil if there is none.
func (s *State) IndicatorSet(position int64) *finding.IndicatorSet {
	for _, change := range slices.Backward(s.indicatorSets) {
		if change.position <= position {
			return change.indicatorSet
		}
	}
	return nil
}

// LatestIndicatorSet returns the most recently recorded indicator set, or nil if there is none.
func (s *State) LatestIndicatorSet() *finding.IndicatorSet { return s.IndicatorSet(s.Position) }

// IndicatorSetVersion returns the given version of the district's indicator set. It also finds versions that have been
// replaced. It returns nil if the district never had that version.
func (s *State) IndicatorSetVersion(version string) *finding.IndicatorSet {
	for i := range s.indicatorSets {
		if s.indicatorSets[i].indicatorSet.Version() == version {
			return s.indicatorSets[i].indicatorSet
		}
	}
	return nil
}

// ErrBackdated is returned for a change that is dated before the last record of the configuration log. Changes cannot
// take effect retrospectively.
var ErrBackdated = errors.New("dated before the last record of the configuration log")

// ErrInvalidFile is returned for a district file that belongs to another district, or that fails
// organisation.File.Check.
var ErrInvalidFile = errors.New("not a valid file for this district")

// RecordsForFile returns the records that would make the district's configuration match a configuration file. The
// result is empty if nothing differs. It does not modify s; the caller must append the records to the log.
//
// The calendar must already include the file's own hours and days off. The indicator set holds the rules for detecting
// problems in cases, and nil keeps the current rules. Each record gets the given author (an officer's id or
// [CommandLine]) and time, truncated to microseconds.
//
// Any error wraps ErrInvalidFile, ErrBackdated or ErrLeft.
func (s *State) RecordsForFile(
	f *organisation.File, cal *calendar.Calendar, indicatorSet *finding.IndicatorSet, by string, at time.Time,
) ([]Record, error) {
	if f.District != s.District {
		return nil, fmt.Errorf("%w: district %q, not %q", ErrInvalidFile, f.District, s.District)
	}
	for _, diag := range f.Check() {
		if !diag.Warning { // warnings do not prevent recording
			return nil, fmt.Errorf("%w: %s: %s", ErrInvalidFile, diag.Path, diag.Text.EN)
		}
	}

	changes := s.calendarChange(cal) // WithOverrides expects the calendar record to come first
	// Record the revision only if it is the highest so far, so that an older file can be recognised later. A file
	// without a revision has 0.
	if f.Revision > s.Revision {
		changes = append(changes, Record{Kind: RevisionKind, Body: strconv.Itoa(f.Revision)})
	}
	changes = append(changes, s.indicatorSetChange(indicatorSet)...)

	// An independent district can set a procedure's version in its file, or by an [Adoption]. If there is an adoption,
	// ignore the file's version. Check this here, because an adoption may have been recorded after the file was
	// validated.
	keepsOwnStandard := f.Membership == nil && f.ContinuedBy == ""
	facts := slices.DeleteFunc(s.Timeline.DiffFile(f), func(change organisation.Fact) bool {
		return keepsOwnStandard && change.Kind == organisation.ProcedureFact && s.IsAdopted(change.Key)
	})
	changes = append(changes, recordsOf(facts)...)
	return s.chain(changes, by, at)
}

// RecordsForFacts converts changes to a district's organisation, such as adding an officer, into records that can be
// appended to the configuration log. The caller must leave out changes that are already in effect. Each record gets the
// given author and time. RecordsForFacts does not modify s.
func (s *State) RecordsForFacts(facts []organisation.Fact, by string, at time.Time) ([]Record, error) {
	return s.chain(recordsOf(facts), by, at)
}

// RecordsForCalendar is like [State.RecordsForFacts], but also replaces the district's calendar. It returns the records
// to append to the configuration log: one for the calendar, if it has changed, and one for each other change.
func (s *State) RecordsForCalendar(
	cal *calendar.Calendar, facts []organisation.Fact, by string, at time.Time,
) ([]Record, error) {
	return s.chain(append(s.calendarChange(cal), recordsOf(facts)...), by, at)
}

// WithOverrides records a district's own changes to its calendar, such as extra days off. It takes the changes as JSON,
// and adds them to the unwritten records from RecordsForFile or RecordsForCalendar. It recomputes the records'
// positions and hashes.
//
// If the records include a new calendar, the JSON is stored in that record. Otherwise it gets a record of
// OverridesKind, unless it is unchanged.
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

// calendarChange returns a record that makes cal the district's calendar, or nil if cal is already the latest calendar.
func (s *State) calendarChange(cal *calendar.Calendar) []Record {
	old := s.LatestCalendar()
	if old != nil && old.Version() == cal.Version() {
		return nil
	}
	return []Record{{Kind: CalendarKind, Key: cal.Version(), Body: cal.JSON(), calendar: cal}}
}

// indicatorSetChange returns a record that replaces the district's indicator set. It returns nil if indicatorSet is nil
// or is already the latest set.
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

// RecordsForGap returns the record to append to the configuration log when somebody confirms that a jump of the system
// clock is correct. It does not modify s.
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

// chain prepares new records for appending to the configuration log. It fills in each record's district, position,
// time, author and hashes, in place, and returns the slice. It does not modify s.
//
// The error wraps ErrBackdated if the given time precedes the log's last record, or ErrLeft if the district has been
// relocated to another database.
func (s *State) chain(changes []Record, by string, at time.Time) ([]Record, error) {
	// With nothing to record, succeed even if the time is too early or the district has been relocated.
	if len(changes) == 0 {
		return changes, nil
	}

	at = calendar.Truncate(at)
	if at.Before(s.At) {
		return nil, fmt.Errorf("%w: %s", ErrBackdated, s.At.Format(time.RFC3339Nano))
	}
	if s.HasLeft() && changes[0].Kind != EpochKind { // only a new epoch can reopen a relocated district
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
		rec.Virtual = s.Virtual && rec.Position == 1 // only the first record stores the kind of clock
		rec.setHash()
		prev = rec.Hash
	}
	return changes, nil
}
