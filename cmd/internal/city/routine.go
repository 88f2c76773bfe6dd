package city

import (
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
)

// work does the next thing that is to be done in a visit, the usual more often
// than the rare.
func (p *process) work() {
	actor, onBehalfOf := p.actor()
	options := p.allowed(actor, onBehalfOf)
	for range maxAttempts {
		i := p.chooseMove(options, actor == engine.Applicant || onBehalfOf == engine.Applicant)
		if i < 0 { // it must go on somehow
			i = slices.IndexFunc(options, func(o casefile.Option) bool { return p.isDecision(o.Move) })
		}
		if i < 0 {
			break
		}
		if p.move(&options[i], actor, onBehalfOf) {
			return
		}
		options = slices.Delete(options, i, i+1)
	}
	p.backOff(actor, onBehalfOf)
}

// actor says who acts now, and for whom.
func (p *process) actor() (actor, onBehalfOf string) {
	v := &p.state
	if v.WaitsFor == procedure.WaitsForApplicant && p.applicantCanAct() {
		if p.online {
			return engine.Applicant, ""
		}
		if officers := p.availableOfficers(v.Holder.Unit, v.Holder.Role); len(officers) > 0 {
			actor, _ = p.actorFor(pick(p.city, officers), p.city.now)
			return actor, engine.Applicant
		}
	}
	officer := v.Holder.Officer
	if officer == "" {
		officer = p.assignee
	}
	if !p.isAvailable(officer) {
		officer = p.chooseOfficer()
	}
	return p.actorFor(officer, p.city.now)
}

// allowed is what somebody may do now.
func (p *process) allowed(actor, onBehalfOf string) []casefile.Option {
	options, err := p.city.Engine.Allowed(p.city.ctx, p.district.name, p.id, actor, onBehalfOf)
	p.must(err)
	return options
}

// chooseOfficer finds who of the holding unit turns to a visit: who did it before, or
// anybody who may bring the case on, or at least move it; "" for nobody.
func (p *process) chooseOfficer() string {
	h := &p.state.Holder
	officers := p.availableOfficers(h.Unit, h.Role)
	shuffle(p.city, officers)
	if before := p.lastAssignee[p.visitKey()]; slices.Contains(officers, before) {
		officers = append([]string{before}, officers...)
	}
	second := ""
	for _, officer := range officers {
		options := p.allowed(p.actorFor(officer, p.city.now))
		if slices.ContainsFunc(options, p.leadsOn) {
			return officer
		}
		if second == "" && slices.ContainsFunc(options, func(o casefile.Option) bool { return o.Move != nil }) {
			second = officer
		}
	}
	return second
}

// leadsOn reports whether an option is a move that leads on.
func (p *process) leadsOn(o casefile.Option) bool {
	if o.Move == nil || o.Move.Automatic() {
		return false
	}
	to := p.target(o.Move, p.state.State)
	return to != "" && p.direction(to, p.state.State) == onward
}

// claim has an officer take the case on, or be given it by the unit's head.
func (p *process) claim(officer string) {
	if cmd := p.command(engine.Claim, officer); cmd.For != "" || !p.city.chance(15) || !p.assign(officer) {
		p.do(cmd)
	}
}

// assign has the head of the unit give the case to somebody else.
func (p *process) assign(officer string) bool {
	head := p.unit(p.state.Holder.Unit).Head
	if head == "" || head == officer {
		return false
	}
	cmd := p.command(engine.Assign, head)
	cmd.Officer = officer
	return p.do(cmd)
}

// command begins a command that an officer gives now, or who stands in for them.
func (p *process) command(event, officer string) engine.Command {
	actor, onBehalfOf := p.actorFor(officer, p.city.now)
	return engine.Command{District: p.district.name, Case: p.id, Event: event, Actor: actor, For: onBehalfOf, At: p.city.now}
}

// do sends a command and reports whether it was accepted.
func (p *process) do(cmd engine.Command) bool {
	_, refusal, err := p.city.send(func() (engine.Answer, error) { return p.city.Engine.Do(p.city.ctx, cmd) })
	p.must(err)
	if refusal == nil {
		p.touchedAt = p.city.now
		p.observe()
	}
	return refusal == nil
}

// move makes a move and reports whether it was accepted. What the command says is
// made up, unless somebody has something in mind.
func (p *process) move(o *casefile.Option, actor, onBehalfOf string, edits ...func(*engine.Command)) bool {
	c := p.city
	cmd := engine.Command{District: p.district.name, Case: p.id, Event: o.Event, Actor: actor, For: onBehalfOf, At: c.now}
	to := p.target(o.Move, p.state.State)
	c.fillCommand(&cmd, p.site, o.Move, to)
	if to != "" && p.pastRoles[p.State(to).Owner] {
		cmd.Unit = "" // who had it before gets it again
	}
	for _, change := range edits {
		change(&cmd)
	}
	before := p.state
	shelved := p.latePassLabel()
	answer, refusal, err := c.sendWithRepairs(&cmd, p.site, o.Move, func() (engine.Answer, error) { return c.Engine.Do(c.ctx, cmd) })
	p.must(err)
	if refusal != nil {
		return false
	}
	p.failures, p.touchedAt, p.movesMade[o.Event] = 0, c.now, true
	if o.Move.Branches[max(answer.Entry.Branch, 1)-1].SendsBack {
		p.noteReturn(&answer.Entry)
	}
	if slices.Contains(answer.Entry.Issued, procedure.SupplementRequest) {
		p.noteSupplementRequest()
	}
	p.apologised = p.apologised || slices.Contains(answer.Entry.Issued, procedure.Apology)
	if answer.Entry.To != "" {
		p.lastAssignee[p.visitKey()] = p.assignee
	}
	if len(answer.Entry.ChildRequests) > 0 || answer.Entry.Outcome != "" {
		p.must(c.sweep())
	}
	if h := &answer.Entry.Holder; shelved.Indicator != "" && !h.IsZero() && (h.Unit != before.Holder.Unit || h.Role != before.Holder.Role) {
		p.label(shelved)
	}
	p.hasWorked = p.hasWorked || answer.Entry.Kind == casefile.Stayed
	p.observe()
	p.labelStoppedClock(&before, &answer.Entry)
	return true
}

// noteReturn counts who gives the case back instead of bringing it on. Who only looks
// at the work of others does not.
func (p *process) noteReturn(e *casefile.Entry) {
	p.returns++
	if isReview(p.current()) {
		return
	}
	p.bounces++
	if unit := p.state.Holder.Unit; unit != e.Holder.Unit {
		if p.returnsByUnit[unit]++; p.returnsByUnit[unit] >= p.city.intParameter("repeated-return", "returns", 4) {
			p.labelSince("repeated-return", p.state.Opened, unit)
		}
	}
}

// backOff is what happens when nothing could be done: another officer tries, and
// more and more time passes in between.
func (p *process) backOff(actor, onBehalfOf string) {
	p.failures++
	if v := &p.state; v.Holder.Officer != "" && v.WaitsFor == "" {
		p.do(engine.Command{District: v.District, Case: v.ID, Event: engine.Release, Actor: actor, For: onBehalfOf, At: p.city.now})
	}
	if p.state.WaitsFor != "" {
		p.waitForOthers()
		return
	}
	p.wait(120 * p.failures)
}
