package city

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// maxAttempts limits how often an actor retries a refused command.
const maxAttempts = 4

// command starts a command of an officer, or of their substitute.
func (p *process) command(event, officer string) engine.Command {
	actor, onBehalfOf := p.actorFor(officer, p.city.now)
	return engine.Command{Event: event, Actor: actor, For: onBehalfOf, At: p.city.now}
}

// do sends a command and reports whether it was accepted.
func (p *process) do(cmd engine.Command) bool {
	_, refusal, err := p.city.send(func() (engine.Result, error) { return p.client.Do(p.city.ctx, p.id, cmd) })
	p.must(err)
	if refusal == nil {
		p.touchedAt = p.city.now
		p.observe()
	}
	return refusal == nil
}

// transition makes a move and reports whether it was accepted. The inputs are random; edits may change them.
func (p *process) transition(option *decider.Option, actor, onBehalfOf string, edits ...func(*engine.Command)) bool {
	cmd := engine.Command{Event: option.Event, Actor: actor, For: onBehalfOf, At: p.city.now}
	to := p.target(option.Transition, p.latest.State)
	p.city.fillCommand(&cmd, p.site, option.Transition, to)
	if to != "" && p.pastRoles[p.State(to).Owner] {
		delete(cmd.Input, engine.KeyUnit) // the unit that held it before gets it again
	}
	for _, edit := range edits {
		edit(&cmd)
	}

	before := p.latest
	send := func() (engine.Result, error) { return p.client.Do(p.city.ctx, p.id, cmd) }
	result, refusal, err := p.city.sendWithRepairs(&cmd, p.site, option.Transition, send)
	p.must(err)
	if refusal != nil {
		return false
	}

	entry, err := p.city.entryOf(result)
	p.must(err)
	p.noteTransition(option, &cmd, entry)
	if len(entry.ChildRequests) > 0 || entry.Outcome != "" {
		p.must(p.city.sweep()) // delivers the requests for child cases, or the outcome, at once
	}
	if entry.Kind == journal.Stayed { // the holder keeps the case but has worked on it, so it is not shelved
		p.hasWorked = true
	}

	p.observe()
	p.labelStoppedTimer(&before, entry)
	return true
}

// noteTransition records what later choices and labels need to know about an accepted move. p.latest must still be the case
// before the move.
func (p *process) noteTransition(option *decider.Option, cmd *engine.Command, entry *journal.Entry) {
	p.failures = 0
	p.touchedAt = p.city.now
	p.transitionsMade[option.Event] = true
	p.lastMaker[option.Event] = cmp.Or(cmd.For, cmd.Actor)
	p.noteActor(cmd)

	branch := &option.Transition.Branches[max(entry.Branch, 1)-1] // Branch counts from 1, and is 0 if the move has only one
	// Routine work does not return a case a second time, because that could be reported as a loop.
	if branch.SendsBack {
		p.returns++
	}
	if slices.Contains(entry.Issued, procedure.SupplementRequest) {
		p.noteSupplementRequest()
	}
	// After an apology, owesApology reports false, so a delay is not labelled as lacking one.
	if slices.Contains(entry.Issued, procedure.Apology) {
		p.apologised = true
	}
	if entry.To != "" { // the visit ends; if the case comes back, chooseOfficer prefers the same officer
		p.lastAssignee[p.visitKey()] = p.assignedOfficer
	}
}

// noteActor records the unit for which a command is given: the holding unit, unless the officer serves only elsewhere.
func (p *process) noteActor(cmd *engine.Command) {
	lists := func(u organisation.Unit) bool { return u.ListsOfficer(cmp.Or(cmd.For, cmd.Actor)) }
	p.actorUnit = p.latest.Assignee.Unit
	if u := p.unit(p.actorUnit); u != nil && lists(*u) {
		return
	}
	if i := slices.IndexFunc(p.units, lists); i >= 0 {
		p.actorUnit = p.units[i].ID
	}
}

// fillCommand gives a command random inputs for a move that leads to the state to, or "" for none. Where a role has
// several units, it sometimes names the next holder, and names the unit of each child case that goes to such a role.
func (c *City) fillCommand(cmd *engine.Command, at site, trans *procedure.Transition, to string) {
	cmd.Input = map[string]any{}

	filler := procedure.ByOffice
	if cmd.Actor == engine.ActorApplicant {
		filler = procedure.ByApplicant
	}
	for _, need := range trans.Needs {
		// The engine would refuse a field that is not the actor's to fill, such as the fee for an applicant.
		if field := at.Field(need.Name); field != nil && !field.MayFill(filler) {
			continue
		}
		// A reason is filled in whenever the move takes one. Other optional inputs vary from case to case.
		isAlwaysGiven := !need.Optional || need.Name == procedure.NeedReason
		if isAlwaysGiven || c.chance(50) {
			c.addInput(cmd, at, need.Name)
		}
	}
	if to == "" {
		return // the case stays in its state
	}

	next := at.State(to)
	// A role with one unit leaves no choice. If the engine insists on a name that is left out here, repair adds it.
	if units := at.unitsOf(next.Owner); len(units) > 1 && c.chance(30) {
		cmd.Input[engine.KeyUnit] = pick(c, units)
	}
	for _, child := range next.Opens {
		// A child without At has no units here, and goes to the unit that its own procedure is bound to.
		if units := at.unitsOf(child.At); len(units) > 1 {
			cmd.Input[engine.UnitKey(child.Name)] = pick(c, units)
		}
	}
}

// addInput adds one random input to a command: a value, a paper, a reason or a list of missing documents.
func (c *City) addInput(cmd *engine.Command, at site, name string) {
	switch f := at.Field(name); {
	case name == procedure.NeedLacks:
		if len(at.Documents) > 0 {
			lacking := pick(c, at.Documents).Name
			if c.Live && !slices.ContainsFunc(at.Open.Needs, func(n procedure.Need) bool { return n.Name == lacking }) {
				lacking = at.Documents[0].Name // visitors would see an applicant asked for the office's own draft
			}
			cmd.Input[name] = lacking
		}
	case name == procedure.NeedReason:
		cmd.Input[name] = pick(c, reasons)
	case f != nil:
		cmd.Input[name] = c.randomValue(f, at.district)
	case at.Document(name) != nil:
		cmd.Input[name] = c.newAttachment(name + " " + strconv.FormatUint(c.rng.Uint64(), 36))
	}
}

// sendWithRepairs sends a command, and sends it again for as long as the refusal says how to repair it, up to
// maxAttempts times. send must send *cmd as it is at the time of the call.
func (c *City) sendWithRepairs(
	cmd *engine.Command, at site, trans *procedure.Transition, send sender,
) (engine.Result, *casefile.Refusal, error) {
	for repairs := 0; ; repairs++ {
		result, refusal, err := c.send(send)
		if err != nil {
			return engine.Result{}, nil, err
		}
		if refusal == nil {
			return result, nil, nil
		}
		if repairs == maxAttempts || !c.repair(cmd, at, trans, refusal) {
			return engine.Result{}, refusal, nil
		}
	}
}

// repair changes a command as its refusal suggests, and reports whether to send it again.
func (c *City) repair(cmd *engine.Command, at site, trans *procedure.Transition, refusal *casefile.Refusal) bool {
	switch refusal.Code {
	case casefile.CodeNeeds:
		// The names are the inputs at fault, such as those that only one branch of the move needs. Only an input that
		// was missing earns another attempt.
		before := len(cmd.Input)
		for _, name := range refusal.Names {
			c.addInput(cmd, at, name)
		}
		return len(cmd.Input) > before

	case casefile.CodeTimer:
		return postponePromise(cmd, at, refusal)

	case casefile.CodeNumberTaken: // somebody outside the simulation has used the number, so take the next
		c.addInput(cmd, at, procedure.ResultNumber)
		return true

	case casefile.CodeNameTheUnit:
		// No unit is named yet, and the refusal lists those among which the command must choose. It lists none if, for
		// example, the command has no use for a unit that it names.
		if cmd.Input[engine.KeyUnit] == nil && len(refusal.Names) > 0 {
			cmd.Input[engine.KeyUnit] = pick(c, refusal.Names)
			return true
		}

		// The units that were named may be the wrong ones, because fillCommand chose them for a state that the move was
		// only likely to lead to. The command is tried without them, if it has any.
		before := len(cmd.Input)
		maps.DeleteFunc(cmd.Input, func(key string, _ any) bool {
			return key == engine.KeyUnit || strings.HasPrefix(key, casefile.UnitPrefix)
		})
		return len(cmd.Input) < before

	case casefile.CodeGuard:
		// Other values may pass the guard, if the move takes any. One time in five, the actor gives up instead.
		isField := func(need procedure.Need) bool { return at.Field(need.Name) != nil }
		if slices.ContainsFunc(trans.Needs, isField) && c.chance(80) {
			c.redrawChoices(cmd, at, trans)
			return true
		}
	}
	return false
}

// redrawChoices gives another value to each field of a command that is a boolean or a choice among several values.
func (c *City) redrawChoices(cmd *engine.Command, at site, trans *procedure.Transition) {
	for _, need := range trans.Needs {
		field := at.Field(need.Name)
		before := cmd.Input[need.Name]
		if field == nil || before == nil {
			continue
		}

		hasAlternative := len(field.Values) > 1 || field.Type == procedure.Boolean
		for hasAlternative && cmd.Input[need.Name] == before {
			c.addInput(cmd, at, need.Name)
		}
	}
}

// omitOptional removes the optional inputs from a command.
func (p *process) omitOptional(cmd *engine.Command) {
	for _, n := range p.current().Transition(cmd.Event).Needs {
		if n.Optional {
			delete(cmd.Input, n.Name)
		}
	}
}

// addOptional adds every input that the move accepts and the command lacks.
func (p *process) addOptional(cmd *engine.Command) {
	for _, n := range p.current().Transition(cmd.Event).Needs {
		if _, given := cmd.Input[n.Name]; !given {
			p.city.addInput(cmd, p.site, n.Name)
		}
	}
}

// postponePromise replaces a promised date that was refused as too early, and reports whether there was one.
func postponePromise(cmd *engine.Command, at site, refusal *casefile.Refusal) bool {
	nearest, ok := calendar.ParseDate(refusal.Args["nearest"])
	if !ok {
		return false
	}
	field := at.Field(refusal.Names[0])
	if field == nil { // the refusal is about the extension of a timer
		return false
	}

	aWeekLater := (nearest + 7).String()
	if field.Type == procedure.Instant {
		aWeekLater += "T09:00"
	}
	cmd.Input[field.Name] = aWeekLater
	return true
}
