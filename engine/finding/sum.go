package finding

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
)

// Sum adds up a district's cases in the period between From and To, both inclusive. A [Survey] fills it in.
type Sum struct {
	From, To time.Time
	// Filed counts the cases that applicants filed, Children those that other cases opened:
	// opinions, verifications, parts of a group.
	Filed, Children Tally
	// Results are those of the applications that were settled under a time limit, by time and unit.
	Results []Settlement
	// Overdue counts the cases in which an office is late now, whatever the period, by the unit that holds them.
	Overdue map[string]int
	// ResultOverdue counts those of them that have missed the applicant's due date.
	ResultOverdue map[string]int
	// Delaying has the units that are responsible for the cases of Overdue, according to [LossOf].
	Delaying map[string]bool
	// Procedures has the same tallies for each procedure, sorted by name.
	Procedures []ProcedureTally
	// Units is sorted by unit, then district.
	Units []UnitWork
	// Agencies is sorted by title.
	Agencies []AgencyWait
	// Queues is sorted by unit, procedure and state.
	Queues []Queue
	// Corrections is sorted like Units, and has only the units that have any.
	Corrections []Corrections

	voided       []*History             // the voided cases that count unless they are replaced, until countVoided
	replacements map[string]Replacement // by the id of the voided case
}

// ProcedureTally holds the tallies of one procedure.
type ProcedureTally struct {
	Name  string    `json:"procedure"`
	Title i18n.Text `json:"title"`
	Filed Tally     `json:"filed"`
	// Children counts the cases that other cases opened.
	Children Tally `json:"child_cases"`
}

// addWork counts what the units did in a case, given its history until To. It reports whether the case belongs to the
// period, that is, was not settled before it.
func (s *Sum) addWork(h *History) bool {
	count := caseCount{History: h}
	for i := range h.Entries {
		e := &h.Entries[i]
		s.countStep(&count, e)
		s.countGap(&count, &e.Gap)
		if e.Kind.ChangesState() {
			s.countWait(h, e.Agency(), &e.Before.Visit, e.EffectiveAt())
		}
		count.advance(e)
	}

	// The current step of an open case counts until the end of the period.
	if !h.Case.Ended() {
		s.countWait(h, history.AgencyOf(h.Machine, h.Case), &h.Case.Visit, s.To)
		s.endSpan(&count, h.Case, s.To)
		s.countOpenStep(&count)
	}

	s.charge(&count)
	s.countCorrections(h)
	return !count.settledBefore(s.From)
}

// noteReplacement remembers whether a case replaces a voided one.
func (s *Sum) noteReplacement(c *casefile.Case) {
	replacement := ReplacementBy(c)
	if replacement <= s.replacements[c.Follows] { // of several replacements, the greatest value applies
		return
	}

	if s.replacements == nil {
		s.replacements = map[string]Replacement{}
	}
	s.replacements[c.Follows] = replacement
}

// count adds the row of a case, given its history up to the present. A voided case waits for countVoided, because its
// replacement may come later in the log.
func (s *Sum) count(h *History) {
	row := RowOf(h, NotReplaced, s.From, s.To)
	if h.Case.Voided && row.IsCounted() {
		s.voided = append(s.voided, h)
		return
	}
	s.addRow(h, row)
}

// countVoided adds the rows that count has put off.
func (s *Sum) countVoided() {
	for _, h := range s.voided {
		s.addRow(h, RowOf(h, s.replacements[h.Case.ID], s.From, s.To))
	}
	s.voided = nil
}

// addRow adds the row of a case to the totals and to those of its procedure, if the case is in the balance of the
// period. A case that is late now is counted as overdue either way.
func (s *Sum) addRow(h *History, row Row) {
	s.countOverdue(h, &row)
	if !row.IsCounted() {
		return
	}

	if !row.Result.At.IsZero() {
		i, _ := slices.BinarySearchFunc(s.Results, row.Result, compareSettlements)
		s.Results = slices.Insert(s.Results, i, row.Result)
	}

	ofProcedure := s.procedureTally(h)
	if row.IsChild {
		s.Children.add(&row)
		ofProcedure.Children.add(&row)
	} else {
		s.Filed.add(&row)
		ofProcedure.Filed.add(&row)
	}
}

// countOverdue counts a case that is late now, whether or not it belongs to the period.
func (s *Sum) countOverdue(h *History, row *Row) {
	if h.Case.IsResultOverdue() {
		if s.ResultOverdue == nil {
			s.ResultOverdue = map[string]int{}
		}
		s.ResultOverdue[h.Case.Holder.Unit]++
	}

	if row.IsOverdue {
		if s.Overdue == nil {
			s.Overdue = map[string]int{}
			s.Delaying = map[string]bool{}
		}
		s.Overdue[h.Case.Holder.Unit]++
		responsible, _ := LossOf(h)
		s.Delaying[responsible] = true
	}
}

// procedureTally returns the tallies of a case's procedure, adding them if needed. The pointer is valid until the next
// call.
func (s *Sum) procedureTally(h *History) *ProcedureTally {
	i, known := slices.BinarySearchFunc(s.Procedures, h.Case.Procedure, func(p ProcedureTally, name string) int {
		return strings.Compare(p.Name, name)
	})
	if !known {
		s.Procedures = slices.Insert(s.Procedures, i, ProcedureTally{Name: h.Case.Procedure, Title: h.Machine.Title})
	}
	return &s.Procedures[i]
}

// caseCount is the state kept while one case is counted.
type caseCount struct {
	*history.History
	lateUnit unitKey    // the holder when the current visit's limit ran out
	district string     // the district of the holding unit
	since    time.Time  // the start of the current span
	units    []unitKey  // the holders in the period
	worked   []workSpan // in the period

	gap casefile.Gap // of the last reopening
}

// workSpan is a period in which a unit owed work on a case.
type workSpan struct {
	unit     unitKey
	from, to time.Time
}

// settledBefore reports whether the case was settled before an instant.
func (c *caseCount) settledBefore(at time.Time) bool {
	return !c.Settled.IsZero() && c.Settled.Before(at)
}

// advance updates the state for an entry that has been counted.
func (c *caseCount) advance(e *history.Entry) {
	c.district = districtAt(c.History, e.At)
	if e.IsOverdue() && e.Deadline.Timer == procedure.VisitClock {
		c.lateUnit = c.unitLateAt(c.Expiry(e))
	}
	if e.Kind == casefile.Reopened {
		c.gap = e.Gap
	}

	if e.Kind.ChangesState() || e.IsReturnToWait() { // the visit is over
		c.lateUnit = unitKey{}
	}
}

// unitLateAt returns the unit that is charged with the expiry of a step's limit, or the zero key for none.
func (c *caseCount) unitLateAt(expiry *history.Entry) unitKey {
	// The limit may have run out while the case was closed by mistake.
	if gapContains(&c.gap, expiry.Deadline.Due) {
		switch c.gap.Wait {
		case "":
			return unitKey{c.district, c.gap.Holder.Unit}
		case casefile.WaitParent: // the mistake was the parent's
			return unitKey{}
		}
	}
	return unitKey{c.district, expiry.Holder.Unit}
}

// UnitWork describes what one unit did with the cases it held. A step is a visit to a
// state in which an office works, with the limit that the procedure gives it.
type UnitWork struct {
	// District is the unit's district at the time. After a merger it differs from the log's.
	District string `json:"district"`
	Unit     string `json:"unit"`
	Cases    int    `json:"cases"` // held in the period, however briefly
	// Early and InTime count the steps that the unit ended early or on time. Late counts those
	// whose limit ran out while it held the case, whoever ended them.
	Early  int `json:"early"`
	InTime int `json:"in_time"`
	Late   int `json:"late"`
	Open   int `json:"open"` // steps that it holds now
	// Items counts the documents that the unit requested in free text, which the procedure does not
	// list.
	Items int `json:"items"`
	// Worked is the working time in which it owed work, summed over its cases.
	Worked time.Duration `json:"worked"`
}

// districtAt returns the district whose units handled a case at a given time: the district whose
// log has the case, or the one that continues it.
func districtAt(h *History, at time.Time) string {
	return cmp.Or(h.Register.Organisation().At(at).ContinuedBy(), h.Case.District)
}

// unitKey identifies a unit across districts.
type unitKey struct{ district, unit string }

// unit returns the record of a unit, adding it if needed. The pointer is valid until the
// next call.
func (s *Sum) unit(key unitKey) *UnitWork {
	i, known := slices.BinarySearchFunc(s.Units, key, func(work UnitWork, key unitKey) int {
		return cmp.Or(strings.Compare(work.Unit, key.unit), strings.Compare(work.District, key.district))
	})
	if !known {
		s.Units = slices.Insert(s.Units, i, UnitWork{District: key.district, Unit: key.unit})
	}
	return &s.Units[i]
}

// countStep charges an entry to the unit that held the case until then.
func (s *Sum) countStep(count *caseCount, entry *history.Entry) {
	before := entry.Before
	if len(entry.ExtraDocuments) > 0 && !entry.At.Before(s.From) {
		asker := unitKey{count.district, cmp.Or(before.Holder.Unit, entry.Holder.Unit)} // nobody held it before the opening
		s.unit(asker).Items += len(entry.ExtraDocuments)
	}
	if !endsWorkSpan(entry) {
		return
	}

	at := entry.EffectiveAt()
	s.endSpan(count, before, at)
	count.since = at
	if at.Before(s.From) { // a step that ended before the period is not counted in it
		return
	}

	// A late step stays late, even if it is cut off instead of being ended by a move.
	wasLate := count.lateUnit.unit != ""
	isCutOff := entry.Kind == casefile.Voided || entry.IsReturnToWait()
	if isCutOff && wasLate {
		s.unit(count.lateUnit).Late++
	}

	// A suspension or a forward ends a span but not its step, and a wait for somebody else is no step of the unit.
	if !entry.Kind.ChangesState() || !isWorkState(before) {
		return
	}
	if wasLate {
		s.unit(count.lateUnit).Late++
		return
	}

	// Late steps were counted above, for the unit that had the case when the limit ran out. A step without a limit is
	// neither early nor in time.
	holding := unitKey{count.district, before.Holder.Unit}
	switch judgeTimer(&before.Visit, count.DueOf(&before.Visit), entry.DayCalendar, at) {
	case endedEarly:
		s.unit(holding).Early++
	case endedInTime:
		s.unit(holding).InTime++
	}
}

// endsWorkSpan reports whether an entry may change which unit owes work on the case, or whether any does.
func endsWorkSpan(e *history.Entry) bool {
	endsVisit := e.Kind.ChangesState() || e.IsReturnToWait()
	changesUnit := e.Holder.Unit != e.Before.Holder.Unit
	pausesOrResumes := e.Kind == casefile.Suspended || e.Kind == casefile.Resumed || e.ChangesTurn()
	return endsVisit || changesUnit || pausesOrResumes
}

// endSpan records the span from count.since, when the case last changed hands or was
// suspended or resumed, until an instant. c is the case as it stood in that span.
func (s *Sum) endSpan(count *caseCount, c *casefile.Case, at time.Time) {
	unit := unitKey{count.district, c.Holder.Unit}
	if unit.unit == "" || at.Before(s.From) {
		return
	}
	if count.settledBefore(s.From) {
		return // a case that only awaits collection is not part of the period
	}

	s.countHolder(count, unit)
	if isWorkState(c) && !c.Suspended() {
		count.worked = append(count.worked, workSpan{unit, calendar.Later(count.since, s.From), at})
	}
}

// countGap records the time of an entry's gap, if it has one.
func (s *Sum) countGap(count *caseCount, gap *casefile.Gap) {
	isCharged := gap.Holder.Unit != "" && gap.Wait == ""
	if !isCharged || gap.To.Before(s.From) || count.settledBefore(s.From) {
		return
	}

	unit := unitKey{count.district, gap.Holder.Unit}
	s.countHolder(count, unit)
	count.worked = append(count.worked, workSpan{unit, calendar.Later(gap.From, s.From), gap.To})
}

// countHolder counts the case for a unit, once.
func (s *Sum) countHolder(count *caseCount, unit unitKey) {
	if !slices.Contains(count.units, unit) {
		count.units = append(count.units, unit)
		s.unit(unit).Cases++
	}
}

// charge adds a case's working time to its holders. It uses the final calendar, so that
// a day declared closed later does not count.
func (s *Sum) charge(count *caseCount) {
	for _, work := range count.worked {
		s.unit(work.unit).Worked += count.Calendar.Between(work.from, work.to)
	}
}

// countOpenStep counts the current step of an open case.
func (s *Sum) countOpenStep(count *caseCount) {
	// While the unit waits for somebody else, it has no open step. The case is then queued only if it is overdue.
	if !isWorkState(count.Case) {
		if count.Case.IsResultOverdue() {
			s.enqueue(count)
		}
		return
	}

	s.unit(unitKey{count.district, count.Case.Holder.Unit}).Open++
	if count.lateUnit.unit != "" {
		s.unit(count.lateUnit).Late++
	}
	s.enqueue(count)
}

// AgencyWait is the time for which cases waited for one outside body. The desk that recorded the answers is not
// charged with it.
type AgencyWait struct {
	Title i18n.Text
	// Asked counts the waits that reached into the period, and Late those that outlasted their limit.
	Asked, Late int
	// Waited is their working time within the period.
	Waited time.Duration
}

// countWait charges a step that lasted until an instant to the outside body that it waited for, if there is one.
func (s *Sum) countWait(h *History, agency i18n.Text, visit *casefile.Timer, until time.Time) {
	if agency.IsZero() || until.Before(s.From) {
		return
	}

	i, known := slices.BinarySearchFunc(s.Agencies, agency, func(a AgencyWait, title i18n.Text) int {
		return strings.Compare(a.Title.VI, title.VI)
	})
	if !known {
		s.Agencies = slices.Insert(s.Agencies, i, AgencyWait{Title: agency})
	}

	wait := &s.Agencies[i]
	wait.Asked++
	wait.Waited += h.Calendar.Between(calendar.Later(visit.Started, s.From), until)
	if h.WasLateAt(visit, until) {
		wait.Late++
	}
}

// Queue describes the open cases that wait for a unit at one step. Where the unit itself waits for others, it has only
// the overdue cases.
type Queue struct {
	Unit, Procedure, State string
	Role                   string // the role that can act
	// Title is the procedure's title, Step the state's.
	Title, Step i18n.Text
	Cases       int
	// Late counts the cases whose step or whole case is late.
	Late int
	// Overdue counts those of Late that have missed the applicant's due date, whether or not the result is ready by now.
	Overdue int
	// LateFrom has, for each of Late whose lateness is [Inherited], the unit in which it arose.
	LateFrom []string
	// Awaited has the title of the office for each answer that the cases wait for.
	Awaited []i18n.Text
	// Since is when the oldest of them arrived.
	Since time.Time
}

// enqueue adds an open case to the queue of its step.
func (s *Sum) enqueue(count *caseCount) {
	c := count.Case
	queue := s.queueOf(count.Machine, c)
	queue.Cases++
	queue.Awaited = append(queue.Awaited, awaitedOffices(count.Machine, c)...)
	if c.Visit.Started.Before(queue.Since) {
		queue.Since = c.Visit.Started
	}

	// judge also sees a clock that ran out and has stopped since, as when the result is ready.
	isOverdue := c.IsResultOverdue() || judge(count.History, dueInForce, s.To) == endedLate
	if isOverdue {
		queue.Overdue++
	}

	isStepLate := count.lateUnit.unit != ""
	if isOverdue || isStepLate {
		queue.Late++
		if inherited := InheritedLateness(count.History); inherited != nil {
			queue.LateFrom = append(queue.LateFrom, inherited.From.Unit)
		}
	}
}

// queueOf returns the queue of a case's step, adding it if needed. The pointer is valid until the next call.
func (s *Sum) queueOf(m *procedure.Machine, c *casefile.Case) *Queue {
	queue := Queue{Unit: c.Holder.Unit, Procedure: c.Procedure, State: c.State}
	i, known := slices.BinarySearchFunc(s.Queues, &queue, func(a Queue, b *Queue) int {
		return cmp.Or(
			strings.Compare(a.Unit, b.Unit),
			strings.Compare(a.Procedure, b.Procedure),
			strings.Compare(a.State, b.State),
		)
	})

	if !known {
		queue.Role = c.Holder.Role
		queue.Title = m.Title
		queue.Step = m.State(c.State).Title
		queue.Since = c.Visit.Started
		s.Queues = slices.Insert(s.Queues, i, queue)
	}
	return &s.Queues[i]
}

// awaitedOffices returns the title of the outside body that a case waits for or, if it waits for children, those of the
// roles whose current requests are still open.
func awaitedOffices(m *procedure.Machine, c *casefile.Case) []i18n.Text {
	if agency := history.AgencyOf(m, c); !agency.IsZero() {
		return []i18n.Text{agency}
	}
	if c.Wait != procedure.WaitsForChild {
		return nil
	}

	var titles []i18n.Text
	for i := range c.Children {
		child := &c.Children[i]
		asking := m.State(child.State)
		// A request that was answered, dropped or replaced is no longer awaited. If this version of the procedure lacks the
		// state that made the request, the role cannot be looked up.
		if asking == nil || !child.Open() || !c.IsCurrent(child) {
			continue
		}

		// A child does not record the role that was asked. The state that opened it declares that, unless it leaves the
		// unit to the child's own procedure, and there is then no title to show.
		for _, declared := range asking.Opens {
			if role := m.Role(declared.At); role != nil && declared.Name == child.Name {
				titles = append(titles, role.Title)
			}
		}
	}
	return titles
}

// isWorkState reports whether the case is in a state in which an office works, even if
// it is suspended.
func isWorkState(c *casefile.Case) bool { return c.Started() && !c.Ended() && c.Wait == "" }
