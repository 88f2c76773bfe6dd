package city

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// maxAttempts limits how often a simulated person retries after the engine has refused a command.
const maxAttempts = 4

// command builds a command without inputs for the given event and officer, dated at the current simulated time. If the
// officer is on leave, the officer's substitute acts on their behalf.
func (p *process) command(event, officer string) engine.Command {
	actor, onBehalfOf := p.actorFor(officer, p.city.now)
	return engine.Command{Event: event, Actor: actor, For: onBehalfOf, At: p.city.now}
}

// do sends a command for the process's case, and reports whether the engine accepted it. On success, it refreshes
// p.latest. Any error other than a refusal stops the simulation.
func (p *process) do(cmd engine.Command) bool {
	_, refusal, err := p.city.send(func() (engine.Result, error) { return p.client.Do(p.city.ctx, p.id, cmd) })
	p.must(err)
	if refusal == nil {
		p.touchedAt = p.city.now
		p.observe()
	}
	return refusal == nil
}

// transition sends the command for a transition as the given actor, and reports whether the engine accepted it. The
// command gets random inputs, which the edit functions may change before it is sent. After an accepted transition,
// p.latest shows the updated case.
func (p *process) transition(option *decider.Option, actor, onBehalfOf string, edits ...func(*engine.Command)) bool {
	cmd := engine.Command{Event: option.Event, Actor: actor, For: onBehalfOf, At: p.city.now}
	to := p.target(option.Transition, p.latest.State)
	p.city.fillCommand(&cmd, p.site, option.Transition, to)
	if to != "" && p.pastRoles[p.State(to).Owner] {
		delete(cmd.Input, engine.KeyUnit) // let the engine give the case to the unit that had it before
	}
	if to != "" {
		p.reviewHandDown(&cmd, p.State(to).Owner)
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
		p.must(p.city.sweep()) // open the child cases, or deliver the outcome to the parent, at once
	}
	if entry.Kind == journal.Stayed { // the assignee keeps the case but has worked on it; see isShelved
		p.hasWorked = true
	}

	p.observe()
	p.labelStoppedTimer(&before, entry)
	return true
}

// reviewHandDown checks the unit that was drawn for cmd, which gives the case to role. A head who hands work down into
// somebody else's unit forwards the case. An honest head does so only once and promptly, and otherwise keeps the work.
// A demo is not scored, so its heads may pass the buck in this way.
func (p *process) reviewHandDown(cmd *engine.Command, role string) {
	own := p.latest.Assignee.Unit
	unit, isNamed := cmd.Input[engine.KeyUnit].(string)
	couldKeep := p.file.HandsDownTo(role) && slices.Contains(p.unitsOf(role), own)
	if !isNamed || unit == own || !couldKeep || p.timeline.Latest().Oversees(cmp.Or(cmd.For, cmd.Actor), unit) {
		return
	}

	if p.city.Live || p.mayForwardHonestly() {
		p.handedDown = handover{own, unit}
	} else {
		cmd.Input[engine.KeyUnit] = own
	}
}

// mayForwardHonestly reports whether the assigned unit has had the case for at most two working days in its current
// state, and has not yet passed it on from there.
func (p *process) mayForwardHonestly() bool {
	minutes := 0
	for _, s := range p.staysUntil(p.city.now) {
		if s.state != p.latest.State || s.assignee.Unit != p.latest.Assignee.Unit {
			continue
		}
		if s.endsInPass {
			return false
		}
		minutes += p.workingMinutes(s.from, s.to)
	}
	return minutes <= 2*workingDay
}

// noteTransition updates the process's record of the case after the engine has accepted a transition. The simulation
// uses that record to choose later transitions, and to decide what the engine should report. Call it before p.observe,
// while p.latest still shows the case before the transition.
func (p *process) noteTransition(option *decider.Option, cmd *engine.Command, entry *journal.Entry) {
	p.failures = 0
	p.touchedAt = p.city.now
	p.transitionsMade[option.Event] = true
	p.lastMaker[option.Event] = cmp.Or(cmd.For, cmd.Actor)
	p.noteActor(cmd)

	// Branch counts from 1, and is 0 if the transition has only one branch.
	branch := &option.Transition.Branches[max(entry.Branch, 1)-1]
	// Count how often the case is sent back. Well-behaved officers in the simulation avoid doing so twice, which the
	// engine could report as a loop.
	if branch.SendsBack {
		p.returns++
		p.labelLateReturn()
	} else if !slices.Contains(entry.Issued, procedure.Apology) {
		p.noteRevision(entry)
	}
	if slices.Contains(entry.Issued, procedure.SupplementRequest) {
		p.noteSupplementRequest()
	}
	// An office must apologise to the applicant for a delay. Remember that it has, so that no "missing-apology" finding
	// is expected.
	if slices.Contains(entry.Issued, procedure.Apology) {
		p.apologised = true
	}
	if entry.To != "" { // if the case comes back to this step, chooseOfficer prefers the same officer
		p.lastAssignee[p.visitKey()] = p.assignedOfficer
	}
}

func (p *process) noteRevision(entry *journal.Entry) {
	isRevised := len(entry.Documents) > 0 // simulated people never upload the same file twice
	for _, value := range entry.Data {
		isRevised = isRevised || value != p.entered[value.Name]
		p.entered[value.Name] = value
	}
	if isRevised {
		p.revisions++
	}
}

// noteActor sets p.actorUnit to the unit of the officer who gives cmd. The simulation needs that unit when it stages
// misconduct and records who is to blame. An officer may be in several units, so noteActor prefers the unit that has
// the case, and otherwise takes the first unit that lists the officer.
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

// fillCommand replaces cmd.Input with random inputs for a transition. nextState names the state that the transition is
// expected to reach, or is "" if the case stays in its state.
//
// The inputs can also say which unit gets the case next, and which unit gets each new child case.
func (c *City) fillCommand(cmd *engine.Command, at site, trans *procedure.Transition, nextState string) {
	cmd.Input = map[string]any{}

	filler := procedure.ByOffice
	if cmd.Actor == engine.ActorApplicant {
		filler = procedure.ByApplicant
	}
	for _, need := range trans.Needs {
		// Skip fields that the actor may not fill in, such as the fee for an applicant, because the engine would refuse
		// them.
		if field := at.Field(need.Name); field != nil && !field.MayFill(filler) {
			continue
		}
		// A random value would contradict its formula, or give a fee that the random payments do not match.
		isOfFormula := func(f *procedure.Formula) bool { return f.Field.Name == need.Name || f.Reads(need.Name) }
		if need.Optional && slices.ContainsFunc(at.Formulas, isOfFormula) {
			continue
		}
		// An officer hands in the application's papers again only to mend them, which scripts do with addOptional.
		isOnFile := at.Document(need.Name) != nil && slices.Contains(at.Open.Needs, procedure.Need{Name: need.Name})
		if need.Optional && isOnFile && !slices.Contains(trans.By, procedure.ByApplicant) {
			continue
		}
		if need.Name == "question_text" { // the question is attached instead
			continue
		}
		// Always give a reason if the transition accepts one, and assign tasks and ask for support in writing. Give each
		// other optional input half of the time.
		isInWriting := at.IsInternal() && (trans == at.Open || need.Name == "question")
		isAlwaysGiven := !need.Optional || need.Name == procedure.NeedReason || isInWriting
		if isAlwaysGiven || c.chance(50) {
			c.addInput(cmd, at, need.Name)
		}
	}
	if nextState == "" {
		return // the case stays in its state
	}

	next := at.State(nextState)
	// Name a unit only sometimes. If the engine insists on one, [City.repair] adds it after the refusal.
	if units := at.unitsOf(next.Owner); len(units) > 1 && c.chance(30) {
		cmd.Input[engine.KeyUnit] = c.pick(units)
	}
	for _, child := range next.Opens {
		// child.At is the role that handles the child case. Pick a unit if several have that role. The request for an
		// item has no name yet.
		if units := at.unitsOf(child.At); len(units) > 1 && child.ForEach == "" {
			cmd.Input[engine.UnitKey(child.Name)] = c.pick(units)
		}
	}
}

// addInput sets the named input of a command to a random value. The input can be a data field, a document to upload, a
// reason, or the name of a document that the applicant has yet to supply. A computed field, and any other name, is
// ignored.
func (c *City) addInput(cmd *engine.Command, at site, name string) {
	switch f := at.Field(name); {
	case name == procedure.NeedLacks:
		if len(at.Documents) > 0 {
			lacking := c.pick(at.Documents).Name
			if c.Live && !slices.ContainsFunc(at.Open.Needs, func(n procedure.Need) bool { return n.Name == lacking }) {
				// In a demo, do not ask the applicant for a document that is not part of the application, because it
				// may be one that the office writes. Use the procedure's first document instead.
				lacking = at.Documents[0].Name
			}
			cmd.Input[name] = lacking
		}
	case name == procedure.NeedReason:
		cmd.Input[name] = c.pick(reasons).In(c.Lang)
	case f != nil && f.Type == procedure.List:
		cmd.Input[name] = c.randomItems(f, at.district)
	case f != nil && f.Computed == "":
		cmd.Input[name] = c.randomValue(f, at.district)
	case at.Document(name) != nil:
		cmd.Input[name] = c.newAttachment(name + " " + strconv.FormatUint(c.rng.Uint64(), 36))
	}
}

// sendWithRepairs sends a command. If the engine refuses it, sendWithRepairs tries to fix *cmd and sends it again, up
// to maxAttempts more times. It returns the last refusal if no attempt is accepted.
//
// The send function must read *cmd on each call, so that it sees the fixes.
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

// repair tries to fix a command that the engine has refused, for example by adding a missing input or choosing a unit.
// It modifies cmd, and reports whether the command is worth sending again.
func (c *City) repair(cmd *engine.Command, at site, trans *procedure.Transition, refusal *casefile.Refusal) bool {
	switch refusal.Code {
	case casefile.CodeNeeds:
		// Names lists the missing or invalid inputs, such as those that only one branch of the transition needs. Try
		// again only if an input was missing.
		before := len(cmd.Input)
		for _, name := range refusal.Names {
			c.addInput(cmd, at, name)
		}
		return len(cmd.Input) > before

	case casefile.CodeTimer:
		return postponePromise(cmd, at, refusal)

	case casefile.CodeNumberTaken: // somebody outside the simulation has used the result number, so take the next
		c.addInput(cmd, at, procedure.ResultNumber)
		return true

	case casefile.CodeNameTheUnit:
		// If the command names no unit yet, choose among the units that the refusal lists. The list is empty if, for
		// example, the command names a unit that is not needed.
		if cmd.Input[engine.KeyUnit] == nil && len(refusal.Names) > 0 {
			cmd.Input[engine.KeyUnit] = c.pick(refusal.Names)
			return true
		}

		// The units in the command were chosen for a guessed next state, and may be wrong. Try again without them.
		before := len(cmd.Input)
		maps.DeleteFunc(cmd.Input, func(key string, _ any) bool {
			return key == engine.KeyUnit || strings.HasPrefix(key, casefile.UnitPrefix)
		})
		return len(cmd.Input) < before

	case casefile.CodeGuard:
		// If the transition takes any fields, other values may satisfy its guard. One time in five, the actor gives up
		// instead.
		isField := func(need procedure.Need) bool { return at.Field(need.Name) != nil }
		if slices.ContainsFunc(trans.Needs, isField) && c.chance(80) {
			c.redrawChoices(cmd, at, trans)
			return true
		}
	}
	return false
}

// redrawChoices changes every boolean or enumerated field in a command's input to a different random value. It is used
// to retry a transition whose guard rejected the previous values.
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

// omitOptional removes all optional inputs from a command. Scripts use it to make a transition with as little evidence
// of work as possible.
func (p *process) omitOptional(cmd *engine.Command) {
	for _, n := range p.current().Transition(cmd.Event).Needs {
		if n.Optional {
			delete(cmd.Input, n.Name)
		}
	}
}

// addOptional gives a command a random value for every input that its transition accepts and that is not set yet.
// Scripts use it to show that an officer has done the work.
func (p *process) addOptional(cmd *engine.Command) {
	for _, n := range p.current().Transition(cmd.Event).Needs {
		if _, given := cmd.Input[n.Name]; !given {
			p.city.addInput(cmd, p.site, n.Name)
		}
	}
}

// postponePromise fixes a command that promised the applicant too early a date. The engine's refusal names the date
// field and the earliest allowed date, and postponePromise sets the field to one week after that date. It returns
// false, and changes nothing, if the refusal is about something else.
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
