package city

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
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

// move makes a move and reports whether it was accepted. The inputs are random; edits may change them.
func (p *process) move(o *casefile.Option, actor, onBehalfOf string, edits ...func(*engine.Command)) bool {
	c := p.city
	cmd := engine.Command{Event: o.Event, Actor: actor, For: onBehalfOf, At: c.now}
	to := p.target(o.Move, p.latest.State)
	c.fillCommand(&cmd, p.site, o.Move, to)
	if to != "" && p.pastRoles[p.State(to).Owner] {
		cmd.Unit = "" // the unit that held it before gets it again
	}
	for _, change := range edits {
		change(&cmd)
	}
	before := p.latest
	result, refusal, err := c.sendWithRepairs(&cmd, p.site, o.Move, func() (engine.Result, error) { return p.client.Do(c.ctx, p.id, cmd) })
	p.must(err)
	if refusal != nil {
		return false
	}
	p.failures = 0
	p.touchedAt = c.now
	p.movesMade[o.Event] = true
	p.noteActor(&cmd)
	if o.Move.Branches[max(result.Entry.Branch, 1)-1].SendsBack {
		p.returns++
	}
	if slices.Contains(result.Entry.Issued, procedure.SupplementRequest) {
		p.noteSupplementRequest()
	}
	p.apologised = p.apologised || slices.Contains(result.Entry.Issued, procedure.Apology)
	if result.Entry.To != "" {
		p.lastAssignee[p.visitKey()] = p.assignee
	}
	if len(result.Entry.ChildRequests) > 0 || result.Entry.Outcome != "" {
		p.must(c.sweep())
	}
	p.hasWorked = p.hasWorked || result.Entry.Kind == casefile.Stayed
	p.observe()
	p.labelStoppedClock(&before, &result.Entry)
	return true
}

// noteActor records the unit for which a command is given: the holding unit, unless the officer serves only elsewhere.
func (p *process) noteActor(cmd *engine.Command) {
	lists := func(u organisation.Unit) bool { return u.ListsOfficer(cmp.Or(cmd.For, cmd.Actor)) }
	p.actorUnit = p.latest.Holder.Unit
	if u := p.unit(p.actorUnit); u != nil && lists(*u) {
		return
	}
	if i := slices.IndexFunc(p.units, lists); i >= 0 {
		p.actorUnit = p.units[i].ID
	}
}

// fillCommand gives a command random inputs for a move, and names units where several are bound.
func (c *City) fillCommand(cmd *engine.Command, at site, mv *procedure.Move, to string) {
	cmd.Values = map[string]string{}
	cmd.Documents = map[string]string{}
	cmd.Lacks = nil
	cmd.Unit = ""
	cmd.ChildUnits = map[string]string{}
	for _, n := range mv.Needs {
		if f := at.Field(n.Name); f != nil && f.FromParent {
			continue
		}
		if !n.Optional || n.Name == procedure.NeedReason || c.chance(50) {
			c.addInput(cmd, at, n.Name)
		}
	}
	if to == "" {
		return
	}
	s := at.State(to)
	if units := at.unitsOf(s.Owner); len(units) > 1 && c.chance(30) {
		cmd.Unit = pick(c, units)
	}
	for _, child := range s.Opens {
		if units := at.unitsOf(child.At); child.At != "" && len(units) > 1 {
			cmd.ChildUnits[child.Name] = pick(c, units)
		}
	}
}

// addInput adds one random input to a command: a value, a paper, a reason or a list of missing documents.
func (c *City) addInput(cmd *engine.Command, at site, name string) {
	switch f := at.Field(name); {
	case name == procedure.NeedLacks:
		if len(at.Documents) > 0 {
			cmd.Lacks = []string{pick(c, at.Documents).Name}
			if c.Live && !slices.ContainsFunc(at.Open.Needs, func(n procedure.Need) bool { return n.Name == cmd.Lacks[0] }) {
				cmd.Lacks[0] = at.Documents[0].Name // visitors would see an applicant asked for the office's own draft
			}
		}
	case name == procedure.NeedReason:
		cmd.Values[name] = pick(c, reasons)
	case f != nil:
		cmd.Values[name] = c.randomValue(f, at.district)
	case at.Document(name) != nil:
		cmd.Documents[name] = c.newAttachment(name + " " + strconv.FormatUint(c.rng.Uint64(), 36))
	}
}

// sendWithRepairs sends a command, and sends it again for as long as the refusal says how to repair it.
func (c *City) sendWithRepairs(cmd *engine.Command, at site, mv *procedure.Move, send sender) (engine.Result, *casefile.Refusal, error) {
	result, refusal, err := c.send(send)
	for range maxAttempts {
		if refusal == nil || err != nil || !c.repair(cmd, at, mv, refusal) {
			break
		}
		result, refusal, err = c.send(send)
	}
	return result, refusal, err
}

// repair changes a command as its refusal suggests, and reports whether it could.
func (c *City) repair(cmd *engine.Command, at site, mv *procedure.Move, r *casefile.Refusal) bool {
	switch {
	case r.Code == casefile.CodeNeeds:
		before := len(cmd.Values) + len(cmd.Documents) + len(cmd.Lacks)
		for _, name := range r.Names {
			c.addInput(cmd, at, name)
		}
		return len(cmd.Values)+len(cmd.Documents)+len(cmd.Lacks) > before
	case r.Code == casefile.CodeNameTheUnit && cmd.Unit == "" && len(r.Names) > 0:
		cmd.Unit = pick(c, r.Names)
		return true
	case r.Code == casefile.CodeNameTheUnit && (cmd.Unit != "" || len(cmd.ChildUnits) > 0):
		cmd.Unit, cmd.ChildUnits = "", nil
		return true
	case r.Code == casefile.CodeGuard &&
		slices.ContainsFunc(mv.Needs, func(n procedure.Need) bool { return at.Field(n.Name) != nil }) && c.chance(80):
		for _, n := range mv.Needs { // other values may pass the guard
			if f := at.Field(n.Name); f != nil && cmd.Values[n.Name] != "" {
				for before := cmd.Values[n.Name]; cmd.Values[n.Name] == before && (len(f.Values) > 1 || f.Type == procedure.Boolean); {
					c.addInput(cmd, at, n.Name)
				}
			}
		}
		return true
	}
	return false
}

// omitOptional removes the optional inputs from a command.
func (p *process) omitOptional(cmd *engine.Command) {
	for _, n := range p.current().Move(cmd.Event).Needs {
		if n.Optional {
			delete(cmd.Values, n.Name)
			delete(cmd.Documents, n.Name)
		}
	}
}

// addOptional adds every input that the move accepts and the command lacks.
func (p *process) addOptional(cmd *engine.Command) {
	for _, n := range p.current().Move(cmd.Event).Needs {
		if _, given := cmd.Values[n.Name]; !given && len(cmd.Documents[n.Name]) == 0 {
			p.city.addInput(cmd, p.site, n.Name)
		}
	}
}
