package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
)

// Whoever leaves a case alone knows its limits and lets them pass. What that
// amounts to is the same whatever the script had in mind.

// neglected notes what it means that nobody did anything with a case until an
// instant. A limit that had run out is none any more when the calendar is corrected
// so: then it is the corrected due that counts.
func (x *life) neglected(r *rest, until time.Time) {
	defer func() { x.over[r.Holder.Unit] += r.late(x.district, until) }()
	for i := range r.Clocks {
		if k := &r.Clocks[i]; k.On && !k.Overdue && passes(k.Due, r.from, until) {
			if units := x.latest(r, k.Due); len(units) > 0 || !x.deserted(r.Holder.Unit, k.Due) {
				x.did("overdue", r.from, units...)
			}
			x.silent(r, k.Due)
		}
	}
	if !r.works() {
		return
	}
	unit := r.Holder.Unit
	if passes(r.Due, r.from, until) && !x.deserted(unit, r.Due) {
		x.did("overdue-step", r.from, unit)
	}
	switch answered := x.supplied(&r.Case); {
	case answered && r.touched.Equal(r.since):
		x.still("answered-untouched", r.since, time.Time{}, until, unit)
		return
	case answered || !r.Due.IsZero() && r.Due.Before(until):
		x.still("idle", r.touched, r.Due, until, unit)
	}
	if warned, ok := x.warned(r, until); ok {
		x.still("warning-ignored", warned, r.Due, until, unit)
	}
	if r.Holder.Officer == "" && max(r.able, len(x.having(unit, r.Holder.Role))) > 1 {
		x.still("unclaimed", r.since, time.Time{}, until, unit)
	}
}

// works reports whether an office owes work.
func (r *rest) works() bool { return r.WaitsFor == "" && !r.Suspended }

// late is for how many working minutes the holder ran over the limit of the step,
// one at least if at all.
func (r *rest) late(d *district, until time.Time) int {
	if !r.works() || r.Due.IsZero() || r.Due.After(until) || d.deserted(r.Holder.Unit, r.Due) {
		return 0
	}
	return 1 + d.open(later(r.Due, r.from), until)
}

// silent notes that nobody said beforehand that a case would be late, where the
// procedure let its holder apologise.
func (x *life) silent(r *rest, due time.Time) {
	sorry := slices.ContainsFunc(x.State(r.State).Moves, func(mv *procedure.Move) bool {
		return !mv.Automatic() && slices.Contains(mv.Issues, procedure.Apology)
	})
	switch {
	case !sorry || x.sorry:
	case x.open(r.since, due) > 2*8*60:
		x.did("missing-apology", r.since, r.Holder.Unit)
	default:
		x.mayHave("missing-apology", r.since, "there was hardly time for an apology")
	}
}

// passes reports whether a due passes between two instants.
func passes(due, from, to time.Time) bool { return !due.Before(from) && due.Before(to) }

// latest is the unit that has run over the limits of its steps by most until an
// instant: a case that is late in the end is its doing, if it is anybody's.
func (x *life) latest(r *rest, until time.Time) (units []string) {
	most := 0
	for _, unit := range x.held {
		over := x.over[unit]
		if unit == r.Holder.Unit {
			over += r.late(x.district, until)
		}
		if over > most {
			most, units = over, []string{unit}
		}
	}
	return units
}

// still notes a stillness since an instant until another, if it lasted longer
// than an indicator bears, and past the step's own limit. Where a day in it was
// declared closed meanwhile, and it was one only with that day, or only without,
// nobody can tell.
func (x *life) still(indicator string, since, due, until time.Time, unit string) {
	first := x.under(x.calendar(since)).lasted(indicator, since, due, until, unit)
	l := x.under(x.calendar(until)).lasted(indicator, since, due, until, unit)
	if first.Indicator != l.Indicator || first.Ambiguous != l.Ambiguous {
		l = Label{Indicator: indicator, From: since, Units: []string{unit}, Ambiguous: "a day in it was declared closed afterwards"}
	}
	if l.Indicator != "" {
		x.label(l)
	}
}

// lasted is the label of a stillness by the district's calendar, empty when it was
// none.
func (x *life) lasted(indicator string, since, due, until time.Time, unit string) (l Label) {
	full, ok := x.full(indicator, "after", since, x.gaps[unit]...)
	full = later(full, due)
	if !ok || x.open(until, full) >= margin {
		return l
	}
	l = Label{Indicator: indicator, From: since, Units: []string{unit}}
	if x.open(full, until) <= margin {
		l.Ambiguous = "close to the limit"
	}
	return l
}

// under is the life as another calendar measures it.
func (x *life) under(cal *calendar.Calendar) *life {
	d, y := *x.district, *x
	d.cal, y.district = cal, &d
	return &y
}

// warned is when the case was warned of first, since somebody touched it until an
// instant.
func (x *life) warned(r *rest, until time.Time) (at time.Time, ok bool) {
	if x.open(r.touched, until) < 8*60 {
		return at, false // not for a day
	}
	for e, err := range x.city.Engine.Journal(x.city.ctx, x.district.name, x.id, 0) {
		x.must(err)
		if e.Kind == casefile.Warned && !e.At.Before(r.touched) && e.At.Before(until) {
			return e.At, true
		}
	}
	return at, false
}

// praise: what went well.
var praise = []conduct{
	{"early", hurry, takeTime, nil, nil},
}

// hurry: everybody turns to a case at once.
func hurry(x *life) {
	x.straight = true
	for x.look() {
		if !x.works() || !x.rest(x.share(2, 8)) || !x.act(onwards, x.whole) {
			x.step()
		}
	}
}

// takeTime: everybody uses the time they have. A case that was early all the
// same is no twin.
func takeTime(x *life) {
	x.straight = true
	for x.look() {
		if !x.works() || !x.take() || !x.rest(x.open(x.city.now, x.seen.Due)*x.city.between(70, 90)/100) || !x.act(onwards, x.whole) {
			x.step()
		}
	}
	x.need(x.spared() < x.city.count("early", "left", 50)-10)
}

// praised notes that a case came to its result with much time left, unless
// something else was done in it.
func (x *life) praised() {
	if x.seen.Outcome != string(procedure.Done) || len(x.runs) == 0 || x.faulted {
		return
	}
	switch share, least := x.spared(), x.city.count("early", "left", 50); {
	case share < least-2:
	case share < least+2:
		x.mayHave("early", x.seen.Opened, "close to the limit")
	case x.suspect:
		x.mayHave("early", x.seen.Opened, "nobody can tell whether all was well")
	default:
		x.did("early", x.seen.Opened, x.held...)
	}
}

// spared is the share of its time, in percent, that the case had left on every
// clock.
func (x *life) spared() int {
	share := 100
	for _, r := range x.runs {
		end := r.ended
		if end.IsZero() {
			end = x.seen.At
		}
		left := x.open(end, r.due)
		if full, ok := x.full("early", "least", end); ok && full.After(r.due) {
			left = 0
		}
		share = min(share, 100*left/max(1, x.ran(r, r.started, r.due)))
	}
	return share
}

// usual lives a case to its end as it should be: somebody takes it on soon,
// does the work, and is in time.
func usual(x *life) {
	for x.look() {
		x.step()
	}
}

// until lives a case as usual until something suits, and reports whether that
// came before the end.
func (x *life) until(suits func() bool) bool {
	for x.look() {
		if suits() {
			return true
		}
		x.step()
	}
	return false
}

// step does what is next in a visit.
func (x *life) step() {
	switch v := &x.seen; {
	case v.Suspended:
		x.suspended()
	case v.WaitsFor == procedure.WaitsForApplicant:
		x.awaits()
	case v.WaitsFor != "":
		if x.watch() && v.WaitsFor != procedure.WaitsForChild {
			x.work()
		}
	case len(x.holding(v.Holder.Unit, v.Holder.Role)) == 0:
		x.rest(60) // nobody is there
	case x.take() && x.rest(x.share(10, 50)) && x.manned() && !x.outsider():
		x.work()
	}
}

// watch follows what others do until the wait is over, or for a while, and reports
// whether it goes on.
func (x *life) watch() bool {
	if x.seen.WaitsFor == procedure.WaitsForChild {
		return x.rest(x.city.between(10, 20)) // an answer is noticed
	}
	if due := x.seen.Due; due.After(x.city.now) && x.open(x.city.now, due) < 600 {
		return x.restUntil(due.Add(time.Minute))
	}
	return x.rest(x.city.between(120, 600))
}

// visit names the present visit.
func (x *life) visit() string {
	if x.seen.Suspended {
		return "suspended"
	}
	return x.seen.State + " " + x.seen.Holder.Unit
}

// awaits waits for the applicant to turn up. Some never do: what the law does
// then is not theirs.
func (x *life) awaits() {
	c := x.city
	days := c.between(0, c.between(1, 10))
	switch {
	case x.parent != nil:
		days = 0 // the desk of the other case comes for it
	case c.chance(10):
		days = 400
	}
	for range days {
		tomorrow := c.now.AddDate(0, 0, 1)
		if due := x.seen.Due; due.After(c.now) && due.Before(tomorrow) { // their silence is noticed in the morning
			tomorrow = due.Add(time.Minute)
		}
		if !x.restUntil(tomorrow) {
			return
		}
	}
	if x.online && x.byApplicant() || x.rest(c.between(10, 200)) {
		x.work()
	}
}

// byApplicant reports whether the state offers the applicant a way on.
func (x *life) byApplicant() bool {
	return slices.ContainsFunc(x.State(x.seen.State).Moves, func(mv *procedure.Move) bool {
		to := x.target(mv, x.seen.State)
		return slices.Contains(mv.By, procedure.ByApplicant) && (to == "" || x.ahead(to, x.seen.State) > 1)
	})
}

// present reports whether somebody works in the holding unit.
func (x *life) present(officer string) bool {
	return slices.Contains(x.holding(x.seen.Holder.Unit, x.seen.Holder.Role), officer)
}

// manned reports whether the visit goes on, and gives the case to somebody else if who
// had it has left the office meanwhile.
func (x *life) manned() bool {
	return x.seen.Holder.Officer == "" || x.take()
}

// take has somebody of the unit take the case on, unless somebody has, and
// reports whether the visit still goes on.
func (x *life) take() bool {
	if x.present(x.seen.Holder.Officer) {
		return true
	}
	if !x.rest(x.share(5, 20)) {
		return false
	}
	if x.seen.Holder.Officer != "" { // who left the office
		head := x.unit(x.seen.Holder.Unit).Head
		others := slices.DeleteFunc(slices.Clone(x.playing(procedure.ByHolder)), func(o string) bool { return o == head })
		if len(others) > 0 {
			x.mate = one(x.city, others)
		}
		return len(others) > 0 && x.assign(x.mate) || x.rest(60)
	}
	x.mate = x.chosen()
	if x.mate == "" || x.remains() < 8*60 && x.city.chance(20) {
		return true // done from the unit's pool
	}
	x.claim(x.mate)
	return true
}
