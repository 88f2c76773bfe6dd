package today

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
)

// Report is everything that the lists show as of a given time. Its JSON is the output of `motcua today --json`;
// the other fields are only for display. Slices that appear in the JSON are sorted by code and never nil. "Today" is
// the date of AsOf, "today's list" is the latest list, and "the previous list" is that of the latest day before it.
type Report struct {
	// Doubts are the reasons not to trust today's list, the gravest first. The JSON omits
	// them if there are none.
	Doubts []Doubt   `json:"doubts,omitempty"`
	AsOf   time.Time `json:"as_of"`
	// Overdue cases are in progress and past due. Each applicant is owed a letter of
	// apology, but lists do not show which were sent.
	Overdue []Owed `json:"overdue"`
	// DueToday cases are in progress and due today, but not yet overdue.
	DueToday []Owed `json:"due_today"`
	// DueTomorrow cases are in progress and due after today, by the next working day.
	DueTomorrow []Owed   `json:"due_tomorrow"`
	New         []string `json:"new"` // on today's list and on no earlier one
	// Closed cases ended since the previous list, or were open on it and are missing
	// from a list that is trusted, in which case Latest returns nil.
	Closed   []string  `json:"closed"`
	Moved    []Move    `json:"moved"`
	Returned []Return  `json:"returned"` // moved back to a unit that had them before
	Stalled  []Stalled `json:"still"`
	Waiting  []string  `json:"waiting"` // for the applicant
	// SecondSupplement cases wait for documents for at least the second time.
	SecondSupplement []string `json:"second_supplement"`

	// FinishToday and FinishNext hold the cases that are not overdue by the last working day
	// on which they can be finished in time: today, or the next one. That is the day before the
	// due date if a case is due before the office opens, or on a day when it is closed.
	FinishToday, FinishNext []Owed `json:"-"`
	// NextIsSecond cases are open, have had one request for documents, and no longer wait for them. Another
	// request would make the index count them as late.
	NextIsSecond []string `json:"-"`
	// Signs are the findings about open cases.
	Signs []Sign `json:"-"`
	Index Index  `json:"-"`
	// Place is the office named in the title of the latest list that has one, or "".
	Place string `json:"-"`
	// Days are the days that have lists, ascending.
	Days []calendar.Date `json:"-"`
	// Notes are warnings about the input, such as a file that is not a list or an unreadable
	// date. Read leaves them empty for the caller to fill in.
	Notes []i18n.Text `json:"-"`
	// Calendar is the calendar that counted the working days.
	Calendar *calendar.Calendar `json:"-"`

	cases  [][]Snapshot          // sorted by code, then day; none is empty
	system finding.ForeignSystem // the system that made the lists
}

// Owed is a case whose due date is past or near. Days is the number of working days
// between that date and today.
type Owed struct {
	Code    string `json:"code"`
	Unit    string `json:"unit"`
	Officer string `json:"officer"`
	Due     Moment `json:"due"`
	Days    int    `json:"days"`
	// Doubted is set if a doubt concerns the case. Unit and Officer are then empty.
	Doubted bool `json:"doubted,omitempty"`
}

// Holder is who has a case. A list may name no officer, or nobody at all.
type Holder struct {
	Unit    string `json:"unit"`
	Officer string `json:"officer"`
}

// Move is an open case that had another holder on the previous list.
type Move struct {
	Code string `json:"code"`
	From Holder `json:"from"`
	To   Holder `json:"to"`
}

// Return is a case that moved back to a unit.
type Return struct {
	Code string `json:"code"`
	Unit string `json:"unit"`
}

// Stalled is a case in progress whose unit, officer and status are the same on every
// list since a day. Days is the number of working days since then, at least 3.
type Stalled struct {
	Code    string        `json:"code"`
	Unit    string        `json:"unit"`
	Officer string        `json:"officer"`
	Since   calendar.Date `json:"since"`
	Days    int           `json:"days"`
}

// Snapshot is a case as one day's list shows it.
type Snapshot struct {
	Day calendar.Date
	*Case
}

// Sign is a finding about a case. It comes from the same detectors that read motcua's own journals, but is
// only inferred from lists, not proven.
type Sign struct {
	Code string
	// Finding cites snapshots of the case by their position, from 1.
	finding.Finding
	Message i18n.Text
	Days    []calendar.Date // of the cited lists
}

// findSigns runs the detectors over the history that the lists give a case.
func (m *Report) findSigns(snapshots []Snapshot) (signs []Sign) {
	observations := make([]finding.Observation, len(snapshots))
	for i, snapshot := range snapshots {
		observations[i] = finding.Observation{
			At:                ListTime(m.Calendar, snapshot.Day),
			State:             snapshot.Status,
			Holder:            casefile.Holder{Unit: snapshot.Unit, Officer: snapshot.Officer},
			WaitsForApplicant: snapshot.Condition.IsWaiting(),
		}
	}
	found, err := finding.OfObservations(m.system, observations, m.AsOf)
	if err != nil {
		return nil // cannot happen: the days ascend
	}

	for _, f := range found {
		indicator := m.system.Indicators.Indicator(f.Indicator)
		sign := Sign{
			Code:    snapshots[0].Code,
			Finding: f,
			Message: i18n.Text{VI: f.Explain(indicator, m.system, i18n.VI), EN: f.Explain(indicator, m.system, i18n.EN)},
		}
		for _, seq := range f.Cites {
			sign.Days = append(sign.Days, snapshots[seq-1].Day)
		}
		signs = append(signs, sign)
	}
	return signs
}

// ErrNoList means that no list exists up to the requested time.
var ErrNoList = errors.New("no list on or before that time")

// listClock is the time of day at which a list is assumed to be made, in minutes.
const listClock = 8 * 60

// ListTime returns when a day's list is assumed to have been made: at 08:00.
func ListTime(cal *calendar.Calendar, day calendar.Date) time.Time {
	return Moment{day, listClock}.Time(cal)
}

// Read analyses lists as of the time asOf or, if that is zero, as of 08:00 on the day of the latest list. The lists may
// come in any order, and those of later days are ignored. If no list is left, Read returns [ErrNoList].
//
// cal counts the working days. framework holds the indicators to look for, usually report.Framework("lists"). The
// result points into the cases of the given lists, so they must not be changed afterwards.
func Read(lists []List, cal *calendar.Calendar, framework *finding.Framework, asOf time.Time) (*Report, error) {
	lists = slices.Clone(lists)
	slices.SortStableFunc(lists, compareLists)
	if !asOf.IsZero() {
		today := cal.DateOf(asOf)
		lists = slices.DeleteFunc(lists, func(l List) bool { return l.Day > today })
	}
	if len(lists) == 0 {
		return nil, ErrNoList
	}

	report := &Report{Calendar: cal, system: finding.ForeignSystem{Hours: cal, Indicators: framework}}
	for _, list := range lists {
		report.Days = append(report.Days, list.Day)
		report.Place = cmp.Or(list.Place, report.Place)
	}
	report.Days = slices.Compact(report.Days)

	if asOf.IsZero() {
		asOf = ListTime(cal, report.latestDay())
	}
	report.AsOf = cal.Local(asOf)

	report.cases = groupByCode(lists)
	report.findDoubts(lists) // first, because a doubt changes how a case is classified
	report.classify()
	return report, nil
}

// groupByCode groups the rows of sorted lists by case. If several files of one day have a case, only the row of the
// last is kept.
func groupByCode(lists []List) [][]Snapshot {
	var all []Snapshot
	for _, list := range lists {
		for i := range list.Cases {
			all = append(all, Snapshot{Day: list.Day, Case: &list.Cases[i]})
		}
	}

	// The sort is stable, so the rows of one case and day stay in the order of their files.
	slices.SortStableFunc(all, func(a, b Snapshot) int {
		return cmp.Or(cmp.Compare(a.Code, b.Code), cmp.Compare(a.Day, b.Day))
	})

	var cases [][]Snapshot
	for i, snapshot := range all {
		isSuperseded := i+1 < len(all) && all[i+1].Code == snapshot.Code && all[i+1].Day == snapshot.Day
		if isSuperseded {
			continue
		}

		startsCase := len(cases) == 0 || cases[len(cases)-1][0].Code != snapshot.Code
		if startsCase {
			cases = append(cases, nil)
		}
		cases[len(cases)-1] = append(cases[len(cases)-1], snapshot)
	}
	return cases
}

// Snapshots returns a case as each list shows it, the earliest first, or nil if no
// list names it. The caller must not change the result.
func (m *Report) Snapshots(code string) []Snapshot {
	i, ok := slices.BinarySearchFunc(m.cases, code, func(snapshots []Snapshot, code string) int {
		return cmp.Compare(snapshots[0].Code, code)
	})
	if !ok {
		return nil
	}
	return m.cases[i]
}

// Latest returns a case as today's list shows it, or nil if it is not on that list.
func (m *Report) Latest(code string) *Case {
	snapshots := m.Snapshots(code)
	if len(snapshots) == 0 || snapshots[len(snapshots)-1].Day != m.latestDay() {
		return nil
	}
	return snapshots[len(snapshots)-1].Case
}

func (m *Report) latestDay() calendar.Date { return m.Days[len(m.Days)-1] }

// isPreviousDay reports whether a day is that of the previous list.
func (m *Report) isPreviousDay(day calendar.Date) bool {
	return len(m.Days) > 1 && day == m.Days[len(m.Days)-2]
}

// Today returns the date of AsOf.
func (m *Report) Today() calendar.Date { return m.Calendar.DateOf(m.AsOf) }

// stalledDays is the number of working days after which an unchanged case is stalled.
const stalledDays = 3

// classify fills in the categories, the signs and the index of the daily report.
func (m *Report) classify() {
	// Empty lists must encode as JSON arrays, not as null. NextIsSecond and Index are not in the JSON, and only follow
	// the same convention.
	m.Overdue = []Owed{}
	m.DueToday = []Owed{}
	m.DueTomorrow = []Owed{}
	m.New = []string{}
	m.Closed = []string{}
	m.Waiting = []string{}
	m.SecondSupplement = []string{}
	m.NextIsSecond = []string{}
	m.Moved = []Move{}
	m.Returned = []Return{}
	m.Stalled = []Stalled{}
	m.Index = Index{LateOpen: []string{}, LateEnded: []string{}, LateGone: []string{}, Second: []string{}}

	for _, snapshots := range m.cases {
		last := snapshots[len(snapshots)-1]
		doubts := m.DoubtsAbout(last.Code)
		isDoubted := len(doubts) > 0

		isLate := false
		switch {
		case last.Day == m.latestDay():
			isLate = m.classifyDue(last.Case, doubts)
			m.classifyChange(snapshots, isDoubted)
			// Signs point to cases in which somebody can still act, and must not blame a holder on doubtful data.
			if last.Condition.IsOpen() && !isDoubted {
				m.Signs = append(m.Signs, m.findSigns(snapshots)...)
			}
		case m.isPreviousDay(last.Day) && last.Condition.IsOpen() && !isDoubted && !m.hasSkippedRows():
			// The case is missing from today's list, which is trusted to be complete. One that had ended or left before
			// is no change since the previous list, and counts only in the index.
			m.Closed = append(m.Closed, last.Code)
		}

		// A doubted case may be listed as overdue, so that somebody checks it, but it does not count in the index's
		// LateOpen until the data can be trusted.
		m.Index.add(snapshots, m.latestDay(), isLate && !isDoubted)
	}
}

// classifyDue files a case of today's list as waiting or by its due date, and reports whether it is late.
func (m *Report) classifyDue(row *Case, doubts []Doubt) bool {
	if row.Condition.IsWaiting() {
		m.Waiting = append(m.Waiting, row.Code)
	}
	// A due date runs only while the case is in progress. If it is missing or doubted, the case is neither late nor due.
	if row.Condition != InProgress || row.Due.IsZero() || slices.ContainsFunc(doubts, isAboutDue) {
		return false
	}

	today := m.Today()
	dueDay := row.Due.Date
	owed := Owed{
		Code:    row.Code,
		Due:     row.Due,
		Days:    m.workingDays(min(dueDay, today), max(dueDay, today)),
		Doubted: len(doubts) > 0,
	}
	if !owed.Doubted { // nobody is named as late on doubtful data
		owed.Unit = row.Unit
		owed.Officer = row.Officer
	}

	nextDay := m.NextWorkingDay()
	switch {
	case m.isPast(row.Due):
		m.Overdue = append(m.Overdue, owed)
		return true
	case dueDay == today:
		m.DueToday = append(m.DueToday, owed)
	case dueDay <= nextDay: // this includes a due date on the closed days in between
		m.DueTomorrow = append(m.DueTomorrow, owed)
	}

	// The day to finish can precede the due date, if the case is due by the time the office opens, or on a closed day.
	// It can therefore even be before today for a case that is not overdue yet.
	switch lastDay := m.lastDayFor(row.Due); {
	case lastDay <= today:
		m.FinishToday = append(m.FinishToday, owed)
	case lastDay == nextDay:
		m.FinishNext = append(m.FinishNext, owed)
	}
	return false
}

// isPast reports whether a due date has passed.
func (m *Report) isPast(due Moment) bool {
	return due.Date < m.Today() || m.AsOf.After(due.Deadline(m.Calendar))
}

// lastDayFor returns the last day with working time before a due date. It stops looking once it reaches today.
func (m *Report) lastDayFor(due Moment) calendar.Date {
	day := due.Date
	opensAt, _ := m.opening(day)
	isDueByOpening := due.Clock > 0 && due.Clock <= opensAt
	if isDueByOpening {
		day--
	}

	for day > m.Today() && !m.isWorkingDay(day) {
		day--
	}
	return day
}

// NextWorkingDay returns the first working day after today.
func (m *Report) NextWorkingDay() calendar.Date {
	day := m.Today() + 1
	for !m.isWorkingDay(day) {
		day++
	}
	return day
}

// Inherited says that an overdue case did not become late with its current holder.
type Inherited struct {
	// From is the holder on the last list before the due date or, if no list is that old, on the first.
	From Snapshot
	// WasLate is set if a list shows the case overdue with From. Otherwise it changed hands around
	// its due date, and the lists do not show whether before or after.
	WasLate bool
	// After is the day of the last list before the present holder got it.
	After calendar.Date
}

// Inherited returns where an overdue case was when its due date passed or, if no list is that old, on its first list.
// The result is false if it was then in progress with its present holder, or if no list has the case. It is also false
// if the case is doubted, because a doubt lets nobody be named.
func (m *Report) Inherited(owed Owed) (Inherited, bool) {
	snapshots := m.Snapshots(owed.Code)
	if owed.Doubted || len(snapshots) == 0 {
		return Inherited{}, false
	}

	deadline := owed.Due.Deadline(m.Calendar)
	latest := snapshots[len(snapshots)-1]
	isWithPresentHolder := func(s Snapshot) bool {
		// If the latest list names no officer, the whole unit is the holder. A case that was waiting or suspended was
		// nobody's work, so a due date that passed then is not charged to the present holder, even if the list names them.
		isSameOfficer := s.Officer == latest.Officer || latest.Officer == ""
		return s.Condition == InProgress && s.Unit == latest.Unit && isSameOfficer
	}

	inherited := Inherited{From: snapshots[0]}
	for _, snapshot := range snapshots {
		isPastDue := ListTime(m.Calendar, snapshot.Day).After(deadline)
		if !isPastDue {
			inherited.From = snapshot
		}
		if isWithPresentHolder(snapshot) {
			continue
		}

		inherited.After = snapshot.Day
		// The former holder is shown to be late only if a list after the deadline still has the case with them.
		if isPastDue && snapshot.Unit == inherited.From.Unit && snapshot.Officer == inherited.From.Officer {
			inherited.WasLate = true
		}
	}
	if isWithPresentHolder(inherited.From) {
		return Inherited{}, false
	}
	return inherited, true
}

// classifyChange compares a case on today's list with the earlier lists. For a doubted case it records only whether
// the case is new or has ended.
func (m *Report) classifyChange(snapshots []Snapshot, isDoubted bool) {
	if len(m.Days) == 1 {
		return // there is no earlier list to compare with, and every case would count as new
	}

	now := snapshots[len(snapshots)-1]
	before := snapshots[:len(snapshots)-1]
	isNew := len(before) == 0
	if isNew {
		m.New = append(m.New, now.Code)
	}

	// An ended case may stay on the lists. It counts as closed only on the first that shows its end.
	if !now.Condition.IsOpen() {
		if isNew || before[len(before)-1].Condition.IsOpen() {
			m.Closed = append(m.Closed, now.Code)
		}
		return
	}
	if isDoubted { // what follows names holders or counts against the office, which doubtful data must not do
		return
	}

	// A move is a change since the previous list, so a case that was not on that list has none.
	if !isNew && m.isPreviousDay(before[len(before)-1].Day) {
		m.classifyMove(now, before[len(before)-1], before[:len(before)-1])
	}
	if now.Condition == InProgress { // a case that waits or is suspended is expected to stay where it is
		m.classifyStalled(now, before)
	}

	// The index counts a case as late from its second request for documents, so warn of it one request ahead too. After
	// two requests that warning would come too late. A request counts only when a case begins to wait, so one that still
	// waits for its first documents cannot get a second request yet, and is warned of once it is back.
	switch requests := supplementRequests(snapshots); {
	case now.Condition == AwaitingDocuments && requests > 1:
		m.SecondSupplement = append(m.SecondSupplement, now.Code)
	case now.Condition != AwaitingDocuments && requests == 1:
		m.NextIsSecond = append(m.NextIsSecond, now.Code)
	}
}

// classifyMove records a case that is open on both lists and has changed holder, and
// whether its unit had it on an earlier list.
func (m *Report) classifyMove(now, previous Snapshot, earlier []Snapshot) {
	unitChanged := now.Unit != previous.Unit
	officerChanged := now.Officer != "" && previous.Officer != "" && now.Officer != previous.Officer
	holderChanged := unitChanged || officerChanged
	if !previous.Condition.IsOpen() || !holderChanged {
		return
	}

	m.Moved = append(m.Moved, Move{
		Code: now.Code,
		From: Holder{Unit: previous.Unit, Officer: previous.Officer},
		To:   Holder{Unit: now.Unit, Officer: now.Officer},
	})
	if unitChanged && slices.ContainsFunc(earlier, func(s Snapshot) bool { return s.Unit == now.Unit }) {
		m.Returned = append(m.Returned, Return{Code: now.Code, Unit: now.Unit})
	}
}

// classifyStalled records a case that has been the same on every list for too long.
func (m *Report) classifyStalled(now Snapshot, before []Snapshot) {
	// Go back list by list, until one lacks the case or shows it otherwise.
	earlierDays := m.Days[:len(m.Days)-1]
	since := now.Day
	for back := 1; back <= min(len(before), len(earlierDays)); back++ {
		then := before[len(before)-back]
		isOnThatList := then.Day == earlierDays[len(earlierDays)-back]
		isUnchanged := then.Unit == now.Unit && then.Officer == now.Officer && then.Status == now.Status
		if !isOnThatList || !isUnchanged {
			break
		}
		since = then.Day
	}

	if days := m.workingDays(since, m.Today()); days >= stalledDays {
		m.Stalled = append(m.Stalled, Stalled{Code: now.Code, Unit: now.Unit, Officer: now.Officer, Since: since, Days: days})
	}
}

// workingDays counts the working days in (from, to].
func (m *Report) workingDays(from, to calendar.Date) int {
	n := 0
	for d := from + 1; d <= to; d++ {
		if m.isWorkingDay(d) {
			n++
		}
	}
	return n
}

func (m *Report) isWorkingDay(d calendar.Date) bool {
	_, opens := m.opening(d)
	return opens
}

// opening returns when the office opens on a day, in minutes after 00:00, and whether it
// does. Outside the calendar's validity it opens at 08:00 from Monday to Friday.
func (m *Report) opening(d calendar.Date) (int, bool) {
	if !m.Calendar.Covers(d) {
		return 8 * 60, d.Weekday() != time.Saturday && d.Weekday() != time.Sunday
	}
	if hours := m.Calendar.Hours(d); len(hours) > 0 {
		return hours[0].From, true
	}
	return 0, false
}
