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
	f := file{History: h}
	for i := range h.Entries {
		s.desk(&f, &h.Entries[i])
		f.step(&h.Entries[i])
	}
	if !h.Case.Ended() {
		s.leave(&f, h.Case, s.To)
		s.open(&f)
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

// file is what is counted of one case.
type file struct {
	*history.History
	requests int       // for a supplement
	overdue  []string  // clocks that ran out
	late     desk      // that had the case when the limit of the present visit ran out
	district string    // whose unit has the case
	since    time.Time // it has the case, or that was suspended or resumed
	units    []desk    // that had it in the period
	worked   []span    // in the period
}

// span is a time in which a unit owed work on a case.
type span struct {
	unit     desk
	from, to time.Time
}

// settledBefore reports whether no office owed work on the case any more.
func (f *file) settledBefore(at time.Time) bool { return !f.Settled.IsZero() && f.Settled.Before(at) }

// step takes in an entry.
func (f *file) step(e *history.Entry) {
	f.district = DistrictAt(f.History, e.At)
	if e.IsOverdue() && e.Deadline.Timer == procedure.VisitClock {
		f.late = desk{f.district, e.Holder.Unit}
	} else if e.IsOverdue() {
		f.overdue = append(f.overdue, e.Deadline.Timer)
	}
	if e.RequestsSupplement() {
		f.requests++
	}
	if e.Kind.ChangesState() {
		f.late = desk{}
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

// desk names a unit of some district.
type desk struct{ district, unit string }

// of is the desk of a unit.
func (s *Sum) of(x desk) *UnitWork {
	i, known := slices.BinarySearchFunc(s.Units, x, func(d UnitWork, x desk) int {
		return cmp.Or(strings.Compare(d.Unit, x.unit), strings.Compare(d.District, x.district))
	})
	if !known {
		s.Units = slices.Insert(s.Units, i, UnitWork{District: x.district, Unit: x.unit})
	}
	return &s.Units[i]
}

// desk takes in what an entry means for the unit that had the case until then.
func (s *Sum) desk(f *file, e *history.Entry) {
	c, moved := e.Before, e.Kind.ChangesState()
	if !moved && e.Holder.Unit == c.Holder.Unit && e.Kind != casefile.Suspended && e.Kind != casefile.Resumed && !e.ChangesTurn() {
		return
	}
	at := e.EffectiveAt()
	s.leave(f, c, at)
	if f.since = at; !moved || !working(c) || at.Before(s.From) {
		return
	}
	if f.late.unit != "" {
		s.of(f.late).Late++
		return
	}
	switch limited(&c.Visit, c.Visit.Due, e.DayCalendar, at) {
	case early:
		s.of(desk{f.district, c.Holder.Unit}).Early++
	case inTime:
		s.of(desk{f.district, c.Holder.Unit}).InTime++
	}
}

// leave notes the time since the unit got the case, or it was suspended or
// resumed, until an instant.
func (s *Sum) leave(f *file, c *casefile.Case, at time.Time) {
	unit := desk{f.district, c.Holder.Unit}
	if unit.unit == "" || at.Before(s.From) || f.settledBefore(s.From) {
		return // what only waits to be collected since then is no case of the period
	}
	if !slices.Contains(f.units, unit) {
		f.units = append(f.units, unit)
		s.of(unit).Cases++
	}
	from := f.since
	if from.Before(s.From) {
		from = s.From
	}
	if working(c) && !c.Suspended() {
		f.worked = append(f.worked, span{unit, from, at})
	}
}

// charge adds the working time of a case to those who had it, by the calendar
// that it has in the end: a day that was declared closed later was none.
func (s *Sum) charge(f *file) {
	for _, x := range f.worked {
		s.of(x.unit).Worked += f.Calendar.Between(x.from, x.to)
	}
}

// open counts the step in which a case stands.
func (s *Sum) open(f *file) {
	if !working(f.Case) {
		return
	}
	s.of(desk{f.district, f.Case.Holder.Unit}).Open++
	if f.late.unit != "" {
		s.of(f.late).Late++
	}
	s.stand(f)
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

// stand adds an open case to those that wait at the same step.
func (s *Sum) stand(f *file) {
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
	if at.Cases++; f.late.unit != "" || f.judge(inForce, s.To) == late {
		at.Late++
	}
	if x.Since.Before(at.Since) {
		at.Since = x.Since
	}
}

// working reports whether the state is one in which an office works.
func working(c *casefile.Case) bool { return c.Started() && !c.Ended() && c.Wait == "" }
