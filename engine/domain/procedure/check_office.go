package procedure

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Descriptions of valid values, which complete the message of error C04 after the word "expected".
var (
	wantOffice     = i18n.T("a role, or a field of type district").String()
	wantNoWait     = i18n.T("either the key at, or one of the keys waits_for, agency and task").String()
	wantAt         = i18n.T("the key at, which names the office that does these steps").String()
	wantSteps      = i18n.T("at most 24 steps").String()
	wantDuty       = i18n.T("a text that says what the step's owner has to do").String()
	wantStepLimit  = i18n.T("an amount of time such as “4 working hours”").String()
	wantConditions = i18n.T("the same conditions, in the same order, as in the other steps of this state").String()
	wantStepGuard  = i18n.T("a condition that reads only data and classes").String()
)

// maxOfficeSteps is the most steps that one state can delegate to another office. The child procedure generated for the
// steps has a state for each step and a final state for each possible answer, and must fit within maxStates.
const maxOfficeSteps = 24

// checkOffice validates a state whose work is done by another office. The state's "at" key names that office, and its
// "steps" key lists the office's steps. The office answers by choosing one of the state's transitions, so those
// transitions are checked too. A state without "at" must not have steps.
func (c *compiler) checkOffice(path string, state *StateDef) {
	// Use isMissing, because At is also empty if the parser could not read it, and that is already reported.
	if c.isMissing(path+".at", state.At != "") && len(state.Steps) > 0 {
		c.addError("C04", path+".steps", "steps", wantAt)
	}
	if state.At == "" {
		return
	}

	c.checkOfficeName(path+".at", state.At)
	// A state with an "at" key waits for the office that the key names. It must not declare another wait as well,
	// because buildOffice would overwrite that.
	if state.WaitsFor != "" || !state.Agency.IsZero() || state.Task != "" {
		c.addError("C04", path+".at", "at", wantNoWait)
	}

	// The office answers by choosing one of these transitions, so there must be at least one.
	transitions := state.officeTransitions()
	if len(transitions) == 0 && len(state.Transitions) > 0 { // a state with no transitions at all is reported as C06
		c.addError("C34 no answer", path+".transitions")
	}
	for _, transition := range transitions {
		c.checkOfficeTransition(path+".transitions."+transition.Event, transition)
	}

	c.checkOfficeSteps(path+".steps", state.Steps)
}

// checkOfficeName validates the value of an "at" key, which identifies another office that works on the case. The value
// must name a declared role, or a field of type district.
func (c *compiler) checkOfficeName(path, at string) {
	if !c.def.isAtField(at) {
		c.checkRoleName(path, at)
	} else if c.def.field(at).Type != District || at != ColumnOf(at) {
		c.addError("C04", path, at, wantOffice)
	}
}

// checkOfficeTransition validates a transition of a state whose work is delegated to another office. That office
// chooses the transition as its answer, and the engine makes it afterwards. By then nobody is there to see an error or
// to supply more input.
//
// So the transition must not be able to fail, for example because it has a condition. Nor may it ask for a list of
// missing documents, or for the length of an extension. Violations are error C34.
func (c *compiler) checkOfficeTransition(path string, transition *TransitionDef) {
	refuses := slices.ContainsFunc(transition.Choose, func(b BranchDef) bool { return !b.Refuse.IsZero() })
	needsLacks := slices.ContainsFunc(transition.allNeeds(), func(n Need) bool { return n.Name == NeedLacks })

	switch {
	case transition.When != "" || transition.AtMost > 0 || refuses:
		c.addError("C34 refusable", path)
	case needsLacks || len(transition.Extends) > 0:
		c.addError("C34 asks", path)
	}
}

// checkOfficeSteps validates the steps that a state delegates to another office: their number, and each step's name,
// owner, duty, inputs and time limit.
func (c *compiler) checkOfficeSteps(path string, steps []OfficeStepDef) {
	if len(steps) > maxOfficeSteps {
		c.addError("C04", path, "steps", wantSteps)
	}

	names := &namespace{compiler: c}
	for _, step := range steps {
		at := path + "." + step.Name
		names.declare(at, step.Name)
		// The compiler turns these steps into the states of a child procedure, and adds final states whose names begin
		// with answerPrefix. So a step's name must not begin that way.
		if strings.HasPrefix(step.Name, answerPrefix) {
			c.addError("C10 reserved", at)
		}

		// The owner is a role in the other office, so a standard rank such as "head" need not be declared here. An
		// empty owner defaults to "officer".
		if step.Owner != "" && !IsRank(step.Owner) && !isRankOfBody(step.Owner) {
			c.checkRoleName(at+".owner", step.Owner)
		}
		if step.Duty.IsZero() {
			c.addError("C04", at+".duty", "duty", wantDuty)
		}

		c.checkNeedsAndIssues(at, step.Needs, nil)
		// NeedLacks is the list of missing documents to request from the applicant. Another office cannot make that
		// request, and must send the case back instead.
		if slices.ContainsFunc(step.Needs, func(n Need) bool { return n.Name == NeedLacks }) {
			c.addError("C34 asks", at+".needs")
		}
		c.checkStepLimits(at+".within", step, conditionsOf(steps))
	}
}

// checkStepLimits validates the time limit of one step that is delegated to another office. The limits of all the steps
// are added together, so each must be an amount of time, such as "4 working hours".
//
// A step may have different limits for different conditions. All such steps of a state must use the same list, given in
// conditions.
func (c *compiler) checkStepLimits(path string, step OfficeStepDef, conditions []string) {
	within := step.Within
	if within.isDated() || within.As != "" || !within.Reason.IsZero() {
		c.addError("C04", path, "within", wantStepLimit)
		return
	}

	c.checkBudget(path, within, c.checkLimit)
	if len(within.Limits) > 1 && !slices.Equal(step.conditions(), conditions) {
		c.addError("C04", path, "within", wantConditions)
	}
}

// checkStepGuards validates the conditions that choose a step's time limit, for steps that are delegated to another
// office.
//
// That office works in a separate child case, which receives the parent's data but not its history. So a condition must
// not ask, for example, how often the case has entered a state (error C04).
func (c *compiler) checkStepGuards() {
	for _, state := range c.m.States {
		for _, step := range state.Steps {
			path := "states." + state.Name + ".steps." + step.Name + ".within"
			for i, guarded := range step.Within.Limits {
				if guarded.When.mentions(historyVariables...) || guarded.When.mentions("received", calendarVariable) {
					c.addError("C04", itemPath(path, i, len(step.Within.Limits))+".when", "when", wantStepGuard)
				}
			}
		}
	}
}
