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

// process is a case as those who work on it live it. A script tells what they do,
// in order, and sleeps in between; all scripts take turns, one at a time.
type process struct {
	site
	id        string
	parent    *process
	applicant string
	online    bool // the applicant does everything online

	state        engine.Case // as it was looked at last
	activeSince  time.Time   // since when the present holder has it, and it is not suspended
	heldSince    time.Time   // since when the present holder has it at all
	hasWorked    bool        // and has done something in it
	unitSince    time.Time   // since when its unit has it
	handedOverAt time.Time   // likewise, from another; zero before
	touchedAt    time.Time   // when somebody laid a hand on it last

	assignee     string            // who means to do the present visit
	lastAssignee map[string]string // by visit: who moved it on from there the last time
	failures     int               // how often nothing could be done
	children     []string          // whose lives have begun
	childScript  func(*process)    // of the next child; nil: as usual
	mainPathOnly bool              // nothing but the usual way is gone

	pastRoles      map[string]bool      // that have held it
	pastUnits      []string             // units that have
	minutesHeld    map[string]int       // working minutes for which they had it, before the present one
	movesMade      map[string]bool      // events that have happened
	askedForPapers bool                 // the applicant was asked for papers
	apologised     bool                 // an apology was given
	returns        int                  // how often it was sent back
	returnsByUnit  map[string]int       // likewise, by unit
	bounces        int                  // how often it was passed on or back instead of being worked on
	minutesOver    map[string]int       // working minutes by which units ran over their steps
	runs           map[string]*clockRun // of the clocks
	hasFault       bool                 // something was done in it that is held against it
	mayHaveFault   bool                 // nobody can tell whether anything was

	next     func() (time.Time, bool)
	stop     func()
	yield    func(time.Time) bool
	exited   bool      // the script is to be left
	injected *scenario // that is being done
	aborted  bool      // the deed, or its twin, is to be left
}

// spawn begins a script, which acts at once until its first sleep. Once it is
// over the case is lived to its end as usual.
func (c *City) spawn(p *process, script func(*process)) {
	p.lastAssignee, p.minutesOver, p.minutesHeld = map[string]string{}, map[string]int{}, map[string]int{}
	p.pastRoles, p.movesMade, p.runs, p.returnsByUnit = map[string]bool{}, map[string]bool{}, map[string]*clockRun{}, map[string]int{}
	p.next, p.stop = iter.Pull(func(yield func(time.Time) bool) {
		p.yield = yield
		defer p.recoverExit()
		p.observe()
		script(p)
		routine(p)
		p.labelOutcome()
	})
	c.processes = append(c.processes, p)
	c.resume(p)
}

// resume lets a script act until it sleeps again.
func (c *City) resume(p *process) {
	if at, ok := p.next(); ok {
		c.schedule(at, func() { c.resume(p) })
	}
}

// sleep lets the others act until an instant.
func (p *process) sleep(until time.Time) {
	if !p.yield(until) {
		p.exit()
	}
}

// exit ends a script from wherever it is.
func (p *process) exit() {
	p.exited = true
	panic(p)
}

// recoverExit stops the panic of leave, and no other. A deed that was not finished is
// none yet, or is one already.
func (p *process) recoverExit() {
	if !p.exited {
		return
	}
	_ = recover()
	if p.injected != nil && p.city.err == nil {
		p.labelAmbiguous(p.injected.indicator, p.state.Opened, "the story ended first")
		p.labelRelated(p.injected)
	}
}

// must ends the whole story at an error that is no refusal.
func (p *process) must(err error) {
	if err != nil {
		p.city.err = err
		p.exit()
	}
}

// observe sees how the case stands now, and reports whether it is still open.
func (p *process) observe() bool {
	v, err := p.city.Engine.Case(p.city.ctx, p.district.name, p.id)
	for errors.Is(err, engine.ErrNotFound) { // a child on its way
		p.sleep(p.city.now.Add(time.Hour))
		if p.city.closing {
			p.exit()
		}
		v, err = p.city.Engine.Case(p.city.ctx, p.district.name, p.id)
	}
	p.must(err)
	if p.hasSupplement(&v) {
		v.Due = time.Time{} // it is that of a clock
	}
	switch {
	case p.state.Seq == 0:
		p.unitSince = v.Opened
	case v.Holder.Unit != p.state.Holder.Unit:
		p.minutesHeld[p.state.Holder.Unit] += p.workingMinutes(p.unitSince, v.At)
		p.unitSince, p.handedOverAt = v.At, v.At
	}
	if v.Holder != p.state.Holder || v.State != p.state.State {
		p.heldSince, p.hasWorked = v.At, false
	}
	if v.Holder != p.state.Holder || v.State != p.state.State || v.Suspended != p.state.Suspended || v.WaitsFor != p.state.WaitsFor {
		p.activeSince, p.touchedAt = v.At, v.At
		p.pastRoles[v.Holder.Role] = true
		if unit := v.Holder.Unit; unit != "" && !slices.Contains(p.pastUnits, unit) {
			p.pastUnits = append(p.pastUnits, unit)
		}
	}
	p.state = v
	p.trackClocks(&v)
	p.spawnChildren()
	return v.Outcome == ""
}

// spawnChildren begins the lives of children that were ordered since.
func (p *process) spawnChildren() {
	c := p.city
	for _, ch := range p.state.Children {
		d, m := c.findDistrict(ch.District), c.models[ch.Procedure]
		if d == nil || m == nil || slices.Contains(p.children, ch.ID) {
			continue
		}
		p.children = append(p.children, ch.ID)
		reply := p.scriptForChild()
		child := &process{site: site{d, m}, id: ch.ID, parent: p}
		c.schedule(c.now.Add(time.Duration(c.between(1, 10))*time.Minute), func() { c.spawn(child, reply) })
	}
}

// scriptForChild is the script by which the unit of a child answers.
func (p *process) scriptForChild() func(*process) {
	answer, deed := p.childScript, p.injected
	if answer == nil {
		return routine
	}
	return func(child *process) {
		if child.injected = deed; !child.tryScript(answer) && deed != nil {
			child.labelAmbiguous(deed.indicator, child.state.Opened, noOpportunity)
		}
		child.injected = nil
	}
}

// labelOutcome notes what can be said only of a case that has ended.
func (p *process) labelOutcome() {
	p.labelEarly()
	if p.bounces >= p.city.intParameter("loop-broken", "returns", 2) {
		p.labelAmbiguous("loop-broken", p.state.Opened, "it was passed on and then decided")
	}
}

// idlePeriod is a time in which nobody touches a case.
type idlePeriod struct {
	engine.Case    // as it stands meanwhile
	from           time.Time
	since, touched time.Time // as of the life
	officers       int       // how many of the unit could take it, as it began
}

// wait lets working minutes pass, and reports whether the visit still goes on.
func (p *process) wait(minutes int) bool {
	at, err := p.addWorkingMinutes(p.city.now, minutes)
	if err != nil {
		p.exit() // beyond the calendar nobody works
	}
	return p.waitUntil(at)
}

// waitUntil lets time pass, and reports whether the visit still goes on.
func (p *process) waitUntil(at time.Time) bool {
	if turn := p.disruptedAt; turn.After(p.city.now) && turn.Before(at) {
		return p.waitUntil(turn) && p.waitUntil(at) // whoever has the case then begins anew
	}
	r, visit := idlePeriod{p.state, p.city.now, p.activeSince, p.touchedAt, len(p.officers(p.state.Holder.Unit, p.state.Holder.Role))}, p.visitKey()
	p.sleep(at)
	on := p.observe() && p.visitKey() == visit
	until := p.city.now
	if on {
		r.updateDues(&p.state)
	} else { // it went on by itself
		until = p.state.At
	}
	p.labelIdlePeriod(&r, until)
	if !p.disruptedAt.IsZero() && p.workingMinutes(r.touched, until) > 3*maxPause { // in an upheaval, where hard letters lie beside easy ones
		p.labelAmbiguous("easy-first", r.touched, "it lay for weeks, and others may have")
	}
	if p.city.closing {
		p.exit()
	}
	return on
}

// updateDues takes over dues that were moved meanwhile.
func (r *idlePeriod) updateDues(v *engine.Case) {
	r.Due = v.Due
	for i := range min(len(r.Clocks), len(v.Clocks)) {
		r.Clocks[i].Due = v.Clocks[i].Due
	}
}

// maxPause is the longest that a careful officer leaves a case alone, in working
// minutes.
const maxPause = 3 * workingDay

// timeLeft is how many working minutes a careful officer sees before them: those of
// the visit, and not more than half of any clock's, as others want to work too.
// Whoever gets a case at the last moment still does the work.
func (p *process) timeLeft() int {
	left := maxPause
	if p.hasSupplement(&p.state) {
		left = workingDay // the applicant has waited
	}
	if v := &p.state; !v.Due.IsZero() {
		left = min(left, p.minutesUntil(v.Due))
	}
	least := left / 8
	for i := range p.state.Clocks {
		if k := &p.state.Clocks[i]; k.On && !k.Overdue && !k.Due.IsZero() {
			left = min(left, p.minutesUntil(k.Due)/2)
		}
	}
	return max(left, least)
}

// shareOfStep draws low to high percent of the working minutes until the step is due.
func (p *process) shareOfStep(low, high int) int {
	return p.minutesUntil(p.state.Due) * p.city.between(low, high) / 100
}

// minutesUntil returns the working minutes from now until t.
func (p *process) minutesUntil(t time.Time) int { return p.workingMinutes(p.city.now, t) }

// current returns the state of the procedure that the case is in.
func (p *process) current() *procedure.State { return p.State(p.state.State) }

// shareOfTimeLeft is a part of what remains, between low and high hundredths; some time is
// needed even when all is late.
func (p *process) shareOfTimeLeft(low, high int) int {
	left := p.timeLeft()
	if left <= 0 {
		left = p.city.between(20, 200)
	}
	return max(1, left*p.city.between(low, high)/100)
}

// clockRun is the last run of a clock, as seen from outside.
type clockRun struct {
	n              int
	started, ended time.Time
	due            time.Time
	pauses         []calendar.Pause
}

// trackClocks follows the clocks of the case.
func (p *process) trackClocks(v *engine.Case) {
	for i := range v.Clocks {
		k := &v.Clocks[i]
		r := p.runs[k.Name]
		if r == nil || r.n != k.Run {
			r = &clockRun{n: k.Run, started: v.At}
			p.runs[k.Name] = r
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

// isRunning reports whether the clock is neither stopped nor paused.
func (r *clockRun) isRunning() bool {
	n := len(r.pauses)
	return r.ended.IsZero() && (n == 0 || !r.pauses[n-1].Open())
}

// clockMinutes is for how many working minutes between two instants a clock ran.
func (d *district) clockMinutes(r *clockRun, from, to time.Time) int {
	sum := d.workingMinutes(from, to)
	for _, p := range r.pauses {
		if p.Open() || p.To.After(to) {
			p.To = to
		}
		sum -= d.workingMinutes(later(p.From, from), p.To)
	}
	return sum
}

// percentLeft is how much of a clock's time, in percent, is still to come at an instant.
func (p *process) percentLeft(k *engine.Clock, at time.Time) int {
	r := p.runs[k.Name]
	return 100 * p.workingMinutes(at, k.Due) / max(1, p.clockMinutes(r, r.started, k.Due))
}

// tryIntervention lets somebody act who does not hold the case: an applicant who
// withdraws, a leader who suspends or extends. It reports whether anything came
// of it.
func (p *process) tryIntervention() bool {
	c := p.city
	if p.mainPathOnly || !c.chance(7) {
		return false
	}
	var roles []string
	for _, mv := range p.current().Moves {
		for _, by := range mv.By {
			if by != p.state.Holder.Role && by != procedure.ByHolder && by != procedure.ByParent && !slices.Contains(roles, by) {
				roles = append(roles, by)
			}
		}
	}
	if len(roles) == 0 {
		return false
	}
	actors := p.actorsIn(pick(c, roles))
	if len(actors) == 0 {
		return false
	}
	actor, _ := p.actorFor(pick(c, actors), c.now)
	options := p.allowed(actor, "")
	i := p.chooseMove(options, actor == engine.Applicant)
	if i < 0 {
		return false
	}
	if to := p.target(options[i].Move, p.state.State); to != "" && p.direction(to, p.state.State) == toFailure && !c.chance(20) {
		return false // second thoughts
	}
	return p.move(&options[i], actor, "")
}

// actorsIn are those who may act in a role.
func (p *process) actorsIn(role string) (actors []string) {
	switch role {
	case procedure.ByApplicant:
		return []string{engine.Applicant}
	case procedure.ByHolder:
		return p.availableOfficers(p.state.Holder.Unit, p.state.Holder.Role)
	}
	for _, unit := range p.unitsOf(role) {
		actors = append(actors, p.availableOfficers(unit, role)...)
	}
	return actors
}

// waitOutSuspension waits out a suspension, and ends it when its ground has gone: not in the
// evening, as the day counts for who has to go on.
func (p *process) waitOutSuspension() {
	on := p.wait(p.city.between(workingDay, 3000))
	for on && p.minutesUntil(p.city.now.Add(4*time.Hour)) < 180 {
		on = p.wait(60)
	}
	if on {
		p.endSuspension()
	}
}

// endSuspension ends a suspension.
func (p *process) endSuspension() {
	by := slices.IndexFunc(p.state.Next, func(n engine.Option) bool { return n.Event == engine.Resume })
	if by < 0 {
		return
	}
	for _, role := range p.state.Next[by].By {
		for _, actor := range p.actorsIn(role) {
			if p.do(p.command(engine.Resume, actor)) {
				return
			}
		}
	}
}
