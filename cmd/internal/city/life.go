package city

import (
	"errors"
	"iter"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// life is a case as those who work on it live it. A script tells what they do,
// in order, and sleeps in between; all scripts take turns, one at a time.
type life struct {
	place
	city      *City
	id        string
	parent    *life
	applicant string
	online    bool // the applicant does everything online

	seen    engine.Case // as it was looked at last
	since   time.Time   // since when the present holder has it, and it is not suspended
	had     time.Time   // since when the present holder has it at all
	worked  bool        // and has done something in it
	got     time.Time   // since when its unit has it
	came    time.Time   // likewise, from another; zero before
	touched time.Time   // when somebody laid a hand on it last

	mate     string            // who means to do the present visit
	mates    map[string]string // by visit: who moved it on from there the last time
	failed   int               // how often nothing could be done
	children []string          // whose lives have begun
	answer   func(*life)       // of the next child; nil: as usual
	straight bool              // nothing but the usual way is gone

	roles    map[string]bool // that have held it
	held     []string        // units that have
	kept     map[string]int  // working minutes for which they had it, before the present one
	made     map[string]bool // events that have happened
	asked    bool            // the applicant was asked for papers
	sorry    bool            // an apology was given
	returned int             // how often it was sent back
	backs    map[string]int  // likewise, by unit
	thrown   int             // how often it was passed on or back instead of being worked on
	over     map[string]int  // working minutes by which units ran over their steps
	runs     map[string]*run // of the clocks
	faulted  bool            // something was done in it that is held against it
	suspect  bool            // nobody can tell whether anything was

	next   func() (time.Time, bool)
	stop   func()
	yield  func(time.Time) bool
	left   bool     // the script is to be left
	deed   *conduct // that is being done
	gaveUp bool     // the deed, or its twin, is to be left
}

// tell begins a script, which acts at once until its first sleep. Once it is
// over the case is lived to its end as usual.
func (c *City) tell(x *life, script func(*life)) {
	x.city, x.mates, x.over, x.kept = c, map[string]string{}, map[string]int{}, map[string]int{}
	x.roles, x.made, x.runs, x.backs = map[string]bool{}, map[string]bool{}, map[string]*run{}, map[string]int{}
	x.next, x.stop = iter.Pull(func(yield func(time.Time) bool) {
		x.yield = yield
		defer x.caught()
		x.look()
		script(x)
		usual(x)
		x.judged()
	})
	c.lives = append(c.lives, x)
	c.resume(x)
}

// resume lets a script act until it sleeps again.
func (c *City) resume(x *life) {
	if at, ok := x.next(); ok {
		c.plan(at, func() { c.resume(x) })
	}
}

// sleep lets the others act until an instant.
func (x *life) sleep(until time.Time) {
	if !x.yield(until) {
		x.leave()
	}
}

// leave ends a script from wherever it is.
func (x *life) leave() {
	x.left = true
	panic(x)
}

// caught stops the panic of leave, and no other. A deed that was not finished is
// none yet, or is one already.
func (x *life) caught() {
	if !x.left {
		return
	}
	_ = recover()
	if x.deed != nil && x.city.err == nil {
		x.mayHave(x.deed.indicator, x.seen.Opened, "the story ended first")
		x.alsoMay(x.deed)
	}
}

// must ends the whole story at an error that is no refusal.
func (x *life) must(err error) {
	if err != nil {
		x.city.err = err
		x.leave()
	}
}

// look sees how the case stands now, and reports whether it is still open.
func (x *life) look() bool {
	v, err := x.city.Engine.Case(x.city.ctx, x.district.name, x.id)
	for errors.Is(err, engine.ErrNotFound) { // a child on its way
		x.sleep(x.city.now.Add(time.Hour))
		if x.city.closing {
			x.leave()
		}
		v, err = x.city.Engine.Case(x.city.ctx, x.district.name, x.id)
	}
	x.must(err)
	if x.supplied(&v) {
		v.Due = time.Time{} // it is that of a clock
	}
	switch {
	case x.seen.Seq == 0:
		x.got = v.Opened
	case v.Holder.Unit != x.seen.Holder.Unit:
		x.kept[x.seen.Holder.Unit] += x.open(x.got, v.At)
		x.got, x.came = v.At, v.At
	}
	if v.Holder != x.seen.Holder || v.State != x.seen.State {
		x.had, x.worked = v.At, false
	}
	if v.Holder != x.seen.Holder || v.State != x.seen.State || v.Suspended != x.seen.Suspended || v.WaitsFor != x.seen.WaitsFor {
		x.since, x.touched = v.At, v.At
		x.roles[v.Holder.Role] = true
		if unit := v.Holder.Unit; unit != "" && !slices.Contains(x.held, unit) {
			x.held = append(x.held, unit)
		}
	}
	x.seen = v
	x.clocks(&v)
	x.adopt()
	return v.Outcome == ""
}

// adopt begins the lives of children that were ordered since.
func (x *life) adopt() {
	c := x.city
	for _, ch := range x.seen.Children {
		d, b := c.district(ch.District), c.books[ch.Procedure]
		if d == nil || b == nil || slices.Contains(x.children, ch.ID) {
			continue
		}
		x.children = append(x.children, ch.ID)
		reply := x.reply()
		child := &life{place: place{d, b}, id: ch.ID, parent: x}
		c.plan(c.now.Add(time.Duration(c.between(1, 10))*time.Minute), func() { c.tell(child, reply) })
	}
}

// reply is the script by which the unit of a child answers.
func (x *life) reply() func(*life) {
	answer, deed := x.answer, x.deed
	if answer == nil {
		return usual
	}
	return func(child *life) {
		if child.deed = deed; !child.plays(answer) && deed != nil {
			child.mayHave(deed.indicator, child.seen.Opened, "there was no full occasion")
		}
		child.deed = nil
	}
}

// judged notes what can be said only of a case that has ended.
func (x *life) judged() {
	x.praised()
	if x.thrown >= x.city.count("loop-broken", "returns", 2) {
		x.mayHave("loop-broken", x.seen.Opened, "it was passed on and then decided")
	}
}

// rest is a time in which nobody touches a case.
type rest struct {
	engine.Case    // as it stands meanwhile
	from           time.Time
	since, touched time.Time // as of the life
	able           int       // how many of the unit could take it, as it began
}

// rest lets working minutes pass, and reports whether the visit still goes on.
func (x *life) rest(minutes int) bool {
	at, err := x.later(x.city.now, minutes)
	if err != nil {
		x.leave() // beyond the calendar nobody works
	}
	return x.restUntil(at)
}

// restUntil lets time pass, and reports whether the visit still goes on.
func (x *life) restUntil(at time.Time) bool {
	if turn := x.turn; turn.After(x.city.now) && turn.Before(at) {
		return x.restUntil(turn) && x.restUntil(at) // whoever has the case then begins anew
	}
	r, visit := rest{x.seen, x.city.now, x.since, x.touched, len(x.having(x.seen.Holder.Unit, x.seen.Holder.Role))}, x.visit()
	x.sleep(at)
	on := x.look() && x.visit() == visit
	until := x.city.now
	if on {
		r.moved(&x.seen)
	} else { // it went on by itself
		until = x.seen.At
	}
	x.neglected(&r, until)
	if !x.turn.IsZero() && x.open(r.touched, until) > 3*calm { // in an upheaval, where hard letters lie beside easy ones
		x.mayHave("easy-first", r.touched, "it lay for weeks, and others may have")
	}
	if x.city.closing {
		x.leave()
	}
	return on
}

// moved takes over dues that were moved meanwhile.
func (r *rest) moved(v *engine.Case) {
	r.Due = v.Due
	for i := range min(len(r.Clocks), len(v.Clocks)) {
		r.Clocks[i].Due = v.Clocks[i].Due
	}
}

// calm is the longest that a careful officer leaves a case alone, in working
// minutes.
const calm = 3 * 8 * 60

// remains is how many working minutes a careful officer sees before them: those of
// the visit, and not more than half of any clock's, as others want to work too.
// Whoever gets a case at the last moment still does the work.
func (x *life) remains() int {
	left := calm
	if x.supplied(&x.seen) {
		left = 8 * 60 // the applicant has waited
	}
	if v := &x.seen; !v.Due.IsZero() {
		left = min(left, x.open(x.city.now, v.Due))
	}
	least := left / 8
	for i := range x.seen.Clocks {
		if k := &x.seen.Clocks[i]; k.On && !k.Overdue && !k.Due.IsZero() {
			left = min(left, x.open(x.city.now, k.Due)/2)
		}
	}
	return max(left, least)
}

// share is a part of what remains, between low and high hundredths; some time is
// needed even when all is late.
func (x *life) share(low, high int) int {
	left := x.remains()
	if left <= 0 {
		left = x.city.between(20, 200)
	}
	return max(1, left*x.city.between(low, high)/100)
}

// run is the last run of a clock, as seen from outside.
type run struct {
	n              int
	started, ended time.Time
	due            time.Time
	pauses         []calendar.Pause
}

// clocks follows the clocks of the case.
func (x *life) clocks(v *engine.Case) {
	for i := range v.Clocks {
		k := &v.Clocks[i]
		r := x.runs[k.Name]
		if r == nil || r.n != k.Run {
			r = &run{n: k.Run, started: v.At}
			x.runs[k.Name] = r
		}
		switch n := len(r.pauses); {
		case k.Paused && (n == 0 || !r.pauses[n-1].Open()):
			r.pauses = append(r.pauses, calendar.Pause{From: v.At})
		case !k.Paused && n > 0 && r.pauses[n-1].Open():
			r.pauses[n-1].To = v.At
		}
		if !k.Due.IsZero() {
			r.due = k.Due
		}
		if !k.On && r.ended.IsZero() {
			r.ended = v.At
		}
	}
}

// runs reports whether the clock is neither stopped nor paused.
func (r *run) runs() bool {
	n := len(r.pauses)
	return r.ended.IsZero() && (n == 0 || !r.pauses[n-1].Open())
}

// ran is for how many working minutes between two instants a clock ran.
func (d *district) ran(r *run, from, to time.Time) int {
	sum := d.open(from, to)
	for _, p := range r.pauses {
		if p.Open() || p.To.After(to) {
			p.To = to
		}
		sum -= d.open(later(p.From, from), p.To)
	}
	return sum
}

// spare is how much of a clock's time, in percent, is still to come at an instant.
func (x *life) spare(k *engine.Clock, at time.Time) int {
	r := x.runs[k.Name]
	return 100 * x.open(at, k.Due) / max(1, x.ran(r, r.started, k.Due))
}

// outsider lets somebody act who does not hold the case: an applicant who
// withdraws, a leader who suspends or extends. It reports whether anything came
// of it.
func (x *life) outsider() bool {
	c := x.city
	if x.straight || !c.chance(7) {
		return false
	}
	var roles []string
	for _, mv := range x.State(x.seen.State).Moves {
		for _, by := range mv.By {
			if by != x.seen.Holder.Role && by != procedure.ByHolder && by != procedure.ByParent && !slices.Contains(roles, by) {
				roles = append(roles, by)
			}
		}
	}
	if len(roles) == 0 {
		return false
	}
	actors := x.playing(one(c, roles))
	if len(actors) == 0 {
		return false
	}
	actor, _ := x.hands(one(c, actors), c.now)
	options := x.allowed(actor, "")
	i := x.choose(options, actor == engine.Applicant)
	if i < 0 {
		return false
	}
	if to := x.target(options[i].Move, x.seen.State); to != "" && x.ahead(to, x.seen.State) == 1 && !c.chance(20) {
		return false // second thoughts
	}
	return x.move(&options[i], actor, "")
}

// playing are those who may act in a role.
func (x *life) playing(role string) (actors []string) {
	switch role {
	case procedure.ByApplicant:
		return []string{engine.Applicant}
	case procedure.ByHolder:
		return x.holding(x.seen.Holder.Unit, x.seen.Holder.Role)
	}
	for _, unit := range x.bound[x.Name][role] {
		actors = append(actors, x.holding(unit, role)...)
	}
	return actors
}

// suspended waits out a suspension, and ends it when its ground has gone: not in the
// evening, as the day counts for who has to go on.
func (x *life) suspended() {
	on := x.rest(x.city.between(480, 3000))
	for on && x.open(x.city.now, x.city.now.Add(4*time.Hour)) < 180 {
		on = x.rest(60)
	}
	if on {
		x.resume()
	}
}

// resume ends a suspension.
func (x *life) resume() {
	by := slices.IndexFunc(x.seen.Next, func(n engine.Option) bool { return n.Event == engine.Resume })
	if by < 0 {
		return
	}
	for _, role := range x.seen.Next[by].By {
		for _, actor := range x.playing(role) {
			if x.do(x.command(engine.Resume, actor)) {
				return
			}
		}
	}
}
