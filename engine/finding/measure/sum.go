package measure

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Sum adds up the cases of a district from one instant to another, both
// included. Set From and To, then add every case.
type Sum struct {
	From, To time.Time
	// Filed are the cases that people brought, Ordered those that other cases
	// asked for: opinions, verifications, parts of a group. They are kept apart,
	// as many quick answers would make any rate look well.
	Filed, Children Tally
	// Procedures are the same by procedure, sorted by name.
	Procedures []Procedure
	// Units are the units, sorted by id, then district.
	Units []UnitWork
	// Queues are where open cases wait for an office, by unit, procedure and state.
	Queues []Queue
}

// Procedure is what became of the cases of one procedure.
type Procedure struct {
	Name  string    `json:"procedure"`
	Title i18n.Text `json:"title"`
	Filed Tally     `json:"filed"`
	// Children by other cases.
	Children Tally `json:"ordered"`
}

// Add counts a case by its history until To; once. It reports whether it is one of
// the period: it was open at some time in it.
func (s *Sum) Add(h *history.History) bool {
	f := caseCount{History: h}
	for i := range h.Entries {
		s.countStep(&f, &h.Entries[i])
		f.add(&h.Entries[i])
	}
	if !h.Case.Ended() {
		s.endSpan(&f, h.Case, s.To)
		s.countOpenStep(&f)
	}
	s.charge(&f)
	if f.settledBefore(s.From) {
		return false
	}
	name := h.Case.Procedure
	i, known := slices.BinarySearchFunc(s.Procedures, name, func(p Procedure, name string) int { return strings.Compare(p.Name, name) })
	if !known {
		s.Procedures = slices.Insert(s.Procedures, i, Procedure{Name: name, Title: h.Machine.Title})
	}
	p := &s.Procedures[i]
	all, own := &s.Filed, &p.Filed
	if h.Case.Parent.Case != "" {
		all, own = &s.Children, &p.Children
	}
	all.add(&f, s.From, s.To)
	own.add(&f, s.From, s.To)
	return true
}

// caseCount is what is counted of one case.
type caseCount struct {
	*history.History
	requests int       // for a supplement
	overdue  []string  // clocks that ran out
	lateUnit unitKey   // that had the case when the limit of the present visit ran out
	district string    // whose unit has the case
	since    time.Time // it has the case, or that was suspended or resumed
	units    []unitKey // that had it in the period
	worked   []span    // in the period
}

// span is a time in which a unit owed work on a case.
type span struct {
	unit     unitKey
	from, to time.Time
}

// settledBefore reports whether no office owed work on the case any more.
func (f *caseCount) settledBefore(at time.Time) bool {
	return !f.Settled.IsZero() && f.Settled.Before(at)
}

// add takes in an entry.
func (f *caseCount) add(e *history.Entry) {
	f.district = DistrictAt(f.History, e.At)
	if e.IsOverdue() && e.Deadline.Timer == procedure.VisitClock {
		f.lateUnit = unitKey{f.district, e.Holder.Unit}
	} else if e.IsOverdue() {
		f.overdue = append(f.overdue, e.Deadline.Timer)
	}
	if e.RequestsSupplement() {
		f.requests++
	}
	if e.Kind.ChangesState() {
		f.lateUnit = unitKey{}
	}
}

// UnitWork is what one unit did with the cases that it had. A step is a visit to a
// state in which an office works, with the limit that the procedure gives it.
type UnitWork struct {
	// District is whose unit it was then: after a merger another than the log's.
	District string `json:"district"`
	Unit     string `json:"unit"`
	Cases    int    `json:"cases"` // it had in the period, for however long
	// Early and InTime are steps that it ended so; Late those whose limit ran out
	// while it had the case, whoever ended them.
	Early  int `json:"early"`
	InTime int `json:"in_time"`
	Late   int `json:"late"`
	Open   int `json:"open"` // steps it has now
	// Worked is the working time in which it owed work, added up over its cases.
	Worked time.Duration `json:"worked"`
}

// DistrictAt is whose units had a case at an instant: those of the district in whose log it
// stands, or of the one that goes on with that.
func DistrictAt(h *history.History, at time.Time) string {
	return cmp.Or(h.Register.Organisation().At(at).ContinuedBy(), h.Case.District)
}

// unitKey names a unit of some district.
type unitKey struct{ district, unit string }

// unit is the desk of a unit.
func (s *Sum) unit(x unitKey) *UnitWork {
	i, known := slices.BinarySearchFunc(s.Units, x, func(d UnitWork, x unitKey) int {
		return cmp.Or(strings.Compare(d.Unit, x.unit), strings.Compare(d.District, x.district))
	})
	if !known {
		s.Units = slices.Insert(s.Units, i, UnitWork{District: x.district, Unit: x.unit})
	}
	return &s.Units[i]
}

// countStep takes in what an entry means for the unit that had the case until then.
func (s *Sum) countStep(f *caseCount, e *history.Entry) {
	c, moved := e.Before, e.Kind.ChangesState()
	if !moved && e.Holder.Unit == c.Holder.Unit && e.Kind != casefile.Suspended && e.Kind != casefile.Resumed && !e.ChangesTurn() {
		return
	}
	at := e.EffectiveAt()
	s.endSpan(f, c, at)
	if f.since = at; !moved || !isWorkState(c) || at.Before(s.From) {
		return
	}
	if f.lateUnit.unit != "" {
		s.unit(f.lateUnit).Late++
		return
	}
	switch judgeTimer(&c.Visit, c.Visit.Due, e.DayCalendar, at) {
	case early:
		s.unit(unitKey{f.district, c.Holder.Unit}).Early++
	case inTime:
		s.unit(unitKey{f.district, c.Holder.Unit}).InTime++
	}
}

// endSpan notes the time since the unit got the case, or it was suspended or
// resumed, until an instant.
func (s *Sum) endSpan(f *caseCount, c *casefile.Case, at time.Time) {
	unit := unitKey{f.district, c.Holder.Unit}
	if unit.unit == "" || at.Before(s.From) || f.settledBefore(s.From) {
		return // what only waits to be collected since then is no case of the period
	}
	if !slices.Contains(f.units, unit) {
		f.units = append(f.units, unit)
		s.unit(unit).Cases++
	}
	from := f.since
	if from.Before(s.From) {
		from = s.From
	}
	if isWorkState(c) && !c.Suspended() {
		f.worked = append(f.worked, span{unit, from, at})
	}
}

// charge adds the working time of a case to those who had it, by the calendar
// that it has in the end: a day that was declared closed later was none.
func (s *Sum) charge(f *caseCount) {
	for _, x := range f.worked {
		s.unit(x.unit).Worked += f.Calendar.Between(x.from, x.to)
	}
}

// countOpenStep counts the step in which a case stands.
func (s *Sum) countOpenStep(f *caseCount) {
	if !isWorkState(f.Case) {
		return
	}
	s.unit(unitKey{f.district, f.Case.Holder.Unit}).Open++
	if f.lateUnit.unit != "" {
		s.unit(f.lateUnit).Late++
	}
	s.enqueue(f)
}

// Queue is a step at which open cases wait for a unit.
type Queue struct {
	Unit, Procedure, State string
	Role                   string // of those who can go on
	// Title is that of the procedure, Step that of the state.
	Title, Step i18n.Text
	Cases       int
	// Late are those of which the step, or the whole case, is late.
	Late int
	// Since is when the first of them came there.
	Since time.Time
}

// enqueue adds an open case to those that wait at the same step.
func (s *Sum) enqueue(f *caseCount) {
	c := f.Case
	x := Queue{Unit: c.Holder.Unit, Procedure: c.Procedure, State: c.State, Role: c.Holder.Role, Since: c.Visit.Started}
	i, known := slices.BinarySearchFunc(s.Queues, &x, func(a Queue, b *Queue) int {
		return cmp.Or(strings.Compare(a.Unit, b.Unit), strings.Compare(a.Procedure, b.Procedure), strings.Compare(a.State, b.State))
	})
	if !known {
		x.Title, x.Step = f.Machine.Title, f.Machine.State(c.State).Title
		s.Queues = slices.Insert(s.Queues, i, x)
	}
	at := &s.Queues[i]
	if at.Cases++; f.lateUnit.unit != "" || f.judge(dueInForce, s.To) == late {
		at.Late++
	}
	if x.Since.Before(at.Since) {
		at.Since = x.Since
	}
}

// isWorkState reports whether the state is one in which an office works.
func isWorkState(c *casefile.Case) bool { return c.Started() && !c.Ended() && c.Wait == "" }
