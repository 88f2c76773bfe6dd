package city

import (
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
)

// work does the next thing that is to be done in a visit, the usual more often
// than the rare.
func (x *life) work() {
	actor, whom := x.actor()
	options := x.allowed(actor, whom)
	for range tries {
		i := x.choose(options, actor == engine.Applicant || whom == engine.Applicant)
		if i < 0 { // it must go on somehow
			i = slices.IndexFunc(options, func(o casefile.Option) bool { return x.decides(o.Move) })
		}
		if i < 0 {
			break
		}
		if x.move(&options[i], actor, whom) {
			return
		}
		options = slices.Delete(options, i, i+1)
	}
	x.stuck(actor, whom)
}

// actor says who acts now, and for whom.
func (x *life) actor() (actor, whom string) {
	v := &x.seen
	if v.WaitsFor == procedure.WaitsForApplicant && x.byApplicant() {
		if x.online {
			return engine.Applicant, ""
		}
		if officers := x.holding(v.Holder.Unit, v.Holder.Role); len(officers) > 0 {
			actor, _ = x.hands(one(x.city, officers), x.city.now)
			return actor, engine.Applicant
		}
	}
	officer := v.Holder.Officer
	if officer == "" {
		officer = x.mate
	}
	if !x.present(officer) {
		officer = x.chosen()
	}
	return x.hands(officer, x.city.now)
}

// allowed is what somebody may do now.
func (x *life) allowed(actor, whom string) []casefile.Option {
	options, err := x.city.Engine.Allowed(x.city.ctx, x.district.name, x.id, actor, whom)
	x.must(err)
	return options
}

// chosen finds who of the holding unit turns to a visit: who did it before, or
// anybody who may bring the case on, or at least move it; "" for nobody.
func (x *life) chosen() string {
	h := &x.seen.Holder
	officers := slices.Clone(x.holding(h.Unit, h.Role))
	x.city.rng.Shuffle(len(officers), func(i, j int) { officers[i], officers[j] = officers[j], officers[i] })
	if before := x.mates[x.visit()]; slices.Contains(officers, before) {
		officers = append([]string{before}, officers...)
	}
	second := ""
	for _, officer := range officers {
		options := x.allowed(x.hands(officer, x.city.now))
		if slices.ContainsFunc(options, x.onward) {
			return officer
		}
		if second == "" && slices.ContainsFunc(options, func(o casefile.Option) bool { return o.Move != nil }) {
			second = officer
		}
	}
	return second
}

// onward reports whether an option is a move that leads on.
func (x *life) onward(o casefile.Option) bool {
	if o.Move == nil || o.Move.Automatic() {
		return false
	}
	to := x.target(o.Move, x.seen.State)
	return to != "" && x.ahead(to, x.seen.State) == 3
}

// claim has an officer take the case on, or be given it by the unit's head.
func (x *life) claim(officer string) {
	if cmd := x.command(engine.Claim, officer); cmd.For != "" || !x.city.chance(15) || !x.assign(officer) {
		x.do(cmd)
	}
}

// assign has the head of the unit give the case to somebody else.
func (x *life) assign(officer string) bool {
	head := x.unit(x.seen.Holder.Unit).Head
	if head == "" || head == officer {
		return false
	}
	cmd := x.command(engine.Assign, head)
	cmd.Officer = officer
	return x.do(cmd)
}

// command begins a command that an officer gives now, or who stands in for them.
func (x *life) command(event, officer string) engine.Command {
	actor, whom := x.hands(officer, x.city.now)
	return engine.Command{District: x.district.name, Case: x.id, Event: event, Actor: actor, For: whom, At: x.city.now}
}

// do sends a command and reports whether it was accepted.
func (x *life) do(cmd engine.Command) bool {
	_, refusal, err := x.city.put(func() (engine.Answer, error) { return x.city.Engine.Do(x.city.ctx, cmd) })
	x.must(err)
	if refusal == nil {
		x.touched = x.city.now
		x.look()
	}
	return refusal == nil
}

// move makes a move and reports whether it was accepted. What the command says is
// made up, unless somebody has something in mind.
func (x *life) move(o *casefile.Option, actor, whom string, mind ...func(*engine.Command)) bool {
	c := x.city
	cmd := engine.Command{District: x.district.name, Case: x.id, Event: o.Event, Actor: actor, For: whom, At: c.now}
	to := x.target(o.Move, x.seen.State)
	c.fill(&cmd, x.place, o.Move, to)
	if to != "" && x.roles[x.State(to).Owner] {
		cmd.Unit = "" // who had it before gets it again
	}
	for _, change := range mind {
		change(&cmd)
	}
	before := x.seen
	shelved := x.shelved()
	answer, refusal, err := c.attempt(&cmd, x.place, o.Move, func() (engine.Answer, error) { return c.Engine.Do(c.ctx, cmd) })
	x.must(err)
	if refusal != nil {
		return false
	}
	x.failed, x.touched, x.made[o.Event] = 0, c.now, true
	if o.Move.Branches[max(answer.Entry.Branch, 1)-1].SendsBack {
		x.sentBack(&answer.Entry)
	}
	if slices.Contains(answer.Entry.Issued, procedure.SupplementRequest) {
		x.asks()
	}
	x.sorry = x.sorry || slices.Contains(answer.Entry.Issued, procedure.Apology)
	if answer.Entry.To != "" {
		x.mates[x.visit()] = x.mate
	}
	if len(answer.Entry.ChildRequests) > 0 || answer.Entry.Outcome != "" {
		x.must(c.advance())
	}
	if h := &answer.Entry.Holder; shelved.Indicator != "" && !h.IsZero() && (h.Unit != before.Holder.Unit || h.Role != before.Holder.Role) {
		x.label(shelved)
	}
	x.worked = x.worked || answer.Entry.Kind == casefile.Stayed
	x.look()
	x.stopped(&before, &answer.Entry)
	return true
}

// sentBack counts who gives the case back instead of bringing it on. Who only looks
// at the work of others does not.
func (x *life) sentBack(e *casefile.Entry) {
	x.returned++
	if looksOn(x.State(x.seen.State)) {
		return
	}
	x.thrown++
	if unit := x.seen.Holder.Unit; unit != e.Holder.Unit {
		if x.backs[unit]++; x.backs[unit] >= x.city.count("repeated-return", "returns", 4) {
			x.did("repeated-return", x.seen.Opened, unit)
		}
	}
}

// stuck is what happens when nothing could be done: another officer tries, and
// more and more time passes in between.
func (x *life) stuck(actor, whom string) {
	x.failed++
	if v := &x.seen; v.Holder.Officer != "" && v.WaitsFor == "" {
		x.do(engine.Command{District: v.District, Case: v.ID, Event: engine.Release, Actor: actor, For: whom, At: x.city.now})
	}
	if x.seen.WaitsFor != "" {
		x.watch()
		return
	}
	x.rest(120 * x.failed)
}
