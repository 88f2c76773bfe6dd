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
	f := caseCount{History: h}
	for i := range h.Entries {
		s.countStep(&f, &h.Entries[i])
		s.countGap(&f, &h.Entries[i].Gap)
		if e := &h.Entries[i]; e.Kind.ChangesState() {
			s.countWait(h, e.Agency(), &e.Before.Visit, e.EffectiveAt())
		}
		f.add(&h.Entries[i])
	}
	if !h.Case.Ended() {
		s.countWait(h, history.AgencyOf(h.Machine, h.Case), &h.Case.Visit, s.To)
		s.endSpan(&f, h.Case, s.To)
		s.countOpenStep(&f)
	}
	s.charge(&f)
	s.countCorrections(h)
	return !f.settledBefore(s.From)
}

// noteReplacement remembers whether a case replaces a voided one.
func (s *Sum) noteReplacement(c *casefile.Case) {
	r := ReplacementBy(c)
	if r <= s.replacements[c.Follows] {
		return
	}
	if s.replacements == nil {
		s.replacements = map[string]Replacement{}
	}
	s.replacements[c.Follows] = r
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

func (s *Sum) addRow(h *History, row Row) {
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
		unit, _ := LossOf(h)
		s.Delaying[unit] = true
	}
	if !row.IsCounted() {
		return
	}
	if !row.Result.At.IsZero() {
		at, _ := slices.BinarySearchFunc(s.Results, row.Result, compareSettlements)
		s.Results = slices.Insert(s.Results, at, row.Result)
	}
	name := h.Case.Procedure
	i, known := slices.BinarySearchFunc(s.Procedures, name, func(p ProcedureTally, name string) int { return strings.Compare(p.Name, name) })
	if !known {
		s.Procedures = slices.Insert(s.Procedures, i, ProcedureTally{Name: name, Title: h.Machine.Title})
	}
	p := &s.Procedures[i]
	all, own := &s.Filed, &p.Filed
	if row.IsChild {
		all, own = &s.Children, &p.Children
	}
	all.add(&row)
	own.add(&row)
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
func (f *caseCount) settledBefore(at time.Time) bool {
	return !f.Settled.IsZero() && f.Settled.Before(at)
}

func (f *caseCount) add(e *history.Entry) {
	f.district = districtAt(f.History, e.At)
	if e.IsOverdue() && e.Deadline.Timer == procedure.VisitClock {
		x := f.Expiry(e)
		f.lateUnit = unitKey{f.district, x.Holder.Unit}
		if due := x.Deadline.Due; f.gap.Wait == "" && !due.Before(f.gap.From) && due.Before(f.gap.To) {
			f.lateUnit.unit = f.gap.Holder.Unit
		} else if f.gap.Wait == casefile.WaitParent && !due.Before(f.gap.From) && due.Before(f.gap.To) {
			f.lateUnit = unitKey{}
		}
	}
	if e.Kind == casefile.Reopened {
		f.gap = e.Gap
	}
	if e.Kind.ChangesState() || e.IsReturnToWait() {
		f.lateUnit = unitKey{}
	}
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
func (s *Sum) unit(x unitKey) *UnitWork {
	i, known := slices.BinarySearchFunc(s.Units, x, func(d UnitWork, x unitKey) int {
		return cmp.Or(strings.Compare(d.Unit, x.unit), strings.Compare(d.District, x.district))
	})
	if !known {
		s.Units = slices.Insert(s.Units, i, UnitWork{District: x.district, Unit: x.unit})
	}
	return &s.Units[i]
}

// countStep charges an entry to the unit that held the case until then.
func (s *Sum) countStep(f *caseCount, e *history.Entry) {
	c, moved := e.Before, e.Kind.ChangesState()
	if len(e.ExtraDocuments) > 0 && !e.At.Before(s.From) {
		s.unit(unitKey{f.district, cmp.Or(c.Holder.Unit, e.Holder.Unit)}).Items += len(e.ExtraDocuments)
	}
	if !moved && e.Holder.Unit == c.Holder.Unit && !e.IsReturnToWait() && e.Kind != casefile.Suspended && e.Kind != casefile.Resumed && !e.ChangesTurn() {
		return
	}
	at := e.EffectiveAt()
	s.endSpan(f, c, at)
	if (e.Kind == casefile.Voided || e.IsReturnToWait()) && f.lateUnit.unit != "" && !at.Before(s.From) { // a late step stays late
		s.unit(f.lateUnit).Late++
	}
	if f.since = at; !moved || !isWorkState(c) || at.Before(s.From) {
		return
	}
	if f.lateUnit.unit != "" {
		s.unit(f.lateUnit).Late++
		return
	}
	switch judgeTimer(&c.Visit, f.DueOf(&c.Visit), e.DayCalendar, at) {
	case endedEarly:
		s.unit(unitKey{f.district, c.Holder.Unit}).Early++
	case endedInTime:
		s.unit(unitKey{f.district, c.Holder.Unit}).InTime++
	}
}

// endSpan records the span from f.since, when the case last changed hands or was
// suspended or resumed, until an instant.
func (s *Sum) endSpan(f *caseCount, c *casefile.Case, at time.Time) {
	unit := unitKey{f.district, c.Holder.Unit}
	if unit.unit == "" || at.Before(s.From) || f.settledBefore(s.From) {
		return // a case that only awaits collection is not part of the period
	}
	s.countHolder(f, unit)
	from := calendar.Later(f.since, s.From)
	if isWorkState(c) && !c.Suspended() {
		f.worked = append(f.worked, workSpan{unit, from, at})
	}
}

// countGap records the time of an entry's gap, if it has one.
func (s *Sum) countGap(f *caseCount, g *casefile.Gap) {
	if g.Holder.Unit == "" || g.Wait != "" || g.To.Before(s.From) || f.settledBefore(s.From) {
		return
	}
	unit := unitKey{f.district, g.Holder.Unit}
	s.countHolder(f, unit)
	f.worked = append(f.worked, workSpan{unit, calendar.Later(g.From, s.From), g.To})
}

// countHolder counts the case for a unit, once.
func (s *Sum) countHolder(f *caseCount, unit unitKey) {
	if !slices.Contains(f.units, unit) {
		f.units = append(f.units, unit)
		s.unit(unit).Cases++
	}
}

// charge adds a case's working time to its holders. It uses the final calendar, so that
// a day declared closed later does not count.
func (s *Sum) charge(f *caseCount) {
	for _, x := range f.worked {
		s.unit(x.unit).Worked += f.Calendar.Between(x.from, x.to)
	}
}

// countOpenStep counts the current step of an open case.
func (s *Sum) countOpenStep(f *caseCount) {
	if !isWorkState(f.Case) {
		if f.Case.IsResultOverdue() {
			s.enqueue(f)
		}
		return
	}
	s.unit(unitKey{f.district, f.Case.Holder.Unit}).Open++
	if f.lateUnit.unit != "" {
		s.unit(f.lateUnit).Late++
	}
	s.enqueue(f)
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
	i, known := slices.BinarySearchFunc(s.Agencies, agency, func(a AgencyWait, title i18n.Text) int { return strings.Compare(a.Title.VI, title.VI) })
	if !known {
		s.Agencies = slices.Insert(s.Agencies, i, AgencyWait{Title: agency})
	}
	x := &s.Agencies[i]
	x.Asked++
	x.Waited += h.Calendar.Between(calendar.Later(visit.Started, s.From), until)
	if h.WasLateAt(visit, until) {
		x.Late++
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
func (s *Sum) enqueue(f *caseCount) {
	c := f.Case
	x := Queue{Unit: c.Holder.Unit, Procedure: c.Procedure, State: c.State, Role: c.Holder.Role, Since: c.Visit.Started}
	i, known := slices.BinarySearchFunc(s.Queues, &x, func(a Queue, b *Queue) int {
		return cmp.Or(strings.Compare(a.Unit, b.Unit), strings.Compare(a.Procedure, b.Procedure), strings.Compare(a.State, b.State))
	})
	if !known {
		x.Title = f.Machine.Title
		x.Step = f.Machine.State(c.State).Title
		s.Queues = slices.Insert(s.Queues, i, x)
	}
	at := &s.Queues[i]
	at.Cases++
	at.Awaited = append(at.Awaited, awaitedOffices(f.Machine, c)...)
	isOverdue := c.IsResultOverdue() || judge(f.History, dueInForce, s.To) == endedLate
	if isOverdue {
		at.Overdue++
	}
	if isOverdue || f.lateUnit.unit != "" {
		at.Late++
		if late := InheritedLateness(f.History); late != nil {
			at.LateFrom = append(at.LateFrom, late.From.Unit)
		}
	}
	if x.Since.Before(at.Since) {
		at.Since = x.Since
	}
}

// awaitedOffices returns the title of the outside body that a case waits for, or those of the roles that it has asked.
func awaitedOffices(m *procedure.Machine, c *casefile.Case) (titles []i18n.Text) {
	if agency := history.AgencyOf(m, c); !agency.IsZero() {
		return []i18n.Text{agency}
	}
	if c.Wait != procedure.WaitsForChild {
		return nil
	}
	for i := range c.Children {
		child := &c.Children[i]
		asking := m.State(child.State)
		if asking == nil || !child.Open() || !c.IsCurrent(child) {
			continue
		}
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
