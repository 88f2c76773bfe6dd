package procedure

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// checkTask validates a state's task, which is work that an external program does in place of an officer. The program
// finishes by making a transition marked "by: program". A state must have both the task and such a transition, or
// neither (error C48).
//
// It also warns (C49) if only the program can take a case out of the state, because the case is stuck if the program
// never responds. Transitions that all states share, such as withdrawal, do not count as a way out.
func (c *compiler) checkTask(def *StateDef, state *State) {
	path := "states." + state.Name
	// Avoid duplicate errors. checkFinalState reports a task or transition in a final state, and the parser has
	// reported a task that it could not read.
	if state.Final() || c.isUnreadable(path+".task") {
		return
	}

	hasProgramTransition := false
	for _, transition := range state.Transitions {
		if slices.Contains(transition.By, ByProgram) && !transition.IsFailure() {
			hasProgramTransition = true
			c.checkProgramTransition(state, transition)
		}
	}
	if state.Task == "" {
		return
	}

	// A task's name may join its words with either "-" or "_".
	c.checkSlug(path+".task", strings.ReplaceAll(state.Task, "-", "_"), "_")

	// A state with a task already waits for the program or, if the task is a payment, for the applicant. It cannot wait
	// for anything else or open child cases. Read def.WaitsFor, because buildState has overwritten state.WaitsFor.
	waitsForOther := def.WaitsFor != "" && !state.IsPayment()
	switch {
	case waitsForOther || len(def.Opens) > 0:
		c.addError("C48 waits", path+".task")
	case !hasProgramTransition:
		c.addError("C48", path+".task", state.Task)
	case !slices.ContainsFunc(state.Transitions, leavesWithoutProgram):
		c.warn("C49", path, state.Name)
	}
}

// checkProgramTransition validates a transition that an external program makes when it has done a state's task. It
// reports error C48 if one of these rules is broken:
//
//   - The state must have a task.
//   - The transition must take the case forward to another state.
//   - If the task is a payment, applicants must not be able to make the transition, because they could confirm their
//     own payment.
func (c *compiler) checkProgramTransition(state *State, transition *Transition) {
	if state.Task == "" {
		c.addError("C48 state", transition.path, state.Name)
		return
	}

	if state.IsPayment() && slices.Contains(transition.By, ByApplicant) {
		c.addError("C48 payment", transition.path+".by")
	}

	// If a program sent the case back, the loop would be blamed on the unit that owns the state.
	if slices.ContainsFunc(transition.Branches, func(b Branch) bool { return b.Stays() || b.SendsBack }) {
		c.addError("C48 transition", transition.path)
	}
}

// checkFailure validates the keys with which a task gives up: "attempts", and a transition with "after: failure". Only
// a task that a program performs can fail, and a limit on attempts needs such a transition (error C96). The transition
// must be certain to take the case out of the state, because the task is not tried again (error C97).
func (c *compiler) checkFailure(state *State) {
	path := "states." + state.Name
	if state.Final() || c.isUnreadable(path+".task") {
		return
	}

	failure := state.FailureTransition()
	mayFail := state.WaitsFor == WaitsForProgram
	switch {
	case state.Attempts < 0:
		c.addError("C04", path+".attempts", "attempts", wantCount)
	case state.Attempts > 0 && !mayFail:
		c.addError("C96", path+".attempts", state.Name)
	case state.Attempts > 0 && failure == nil:
		c.addError("C96 attempts", path+".attempts")
	}

	mayStay := func(b Branch) bool { return b.To == "" }
	for _, transition := range state.Transitions {
		switch {
		case !transition.IsFailure():
		case !mayFail:
			c.addError("C96", transition.path, state.Name)
		case transition != failure:
			c.addError("C97 second", transition.path, failure.Event)
		case transition.When != nil || slices.ContainsFunc(transition.Branches, mayStay):
			c.addError("C97", transition.path)
		}
	}
}

// WantDelay describes the valid values of "retry_after", in the form that error C04 takes.
var WantDelay = i18n.T("a delay in minutes or hours, such as “10 minutes”, of at most 24 hours").String()

// checkRetryAfter validates the key "retry_after". A program works outside office hours too, so the delay cannot be in
// working time. Only a task that a program performs is tried again (error C96).
func (c *compiler) checkRetryAfter(state *State) {
	path := "states." + state.Name
	delay := state.RetryAfter
	if delay == (calendar.Limit{}) || state.Final() || c.isUnreadable(path+".task") {
		return
	}

	const maxMinutes = 24 * 60
	isValid := delay == calendar.Limit{N: delay.N, Unit: calendar.Minute} && delay.N >= 1 && delay.N <= maxMinutes
	switch {
	case !isValid:
		c.addError("C04", path+".retry_after", delay.Text().EN, WantDelay)
	case state.WaitsFor != WaitsForProgram:
		c.addError("C96 retry_after", path+".retry_after", state.Name)
	}
}

// checkRetriesFit reports warning C94 if the key "retry_after" of state delays nothing, or delays the task for so long
// that the case always leaves before the last attempt. Without a limit on attempts, the second attempt must fit.
func (c *compiler) checkRetriesFit(state *State) {
	if state.RetryAfter.N == 0 {
		return
	}
	diag := Diagnostic{Code: "C94", Cause: "one attempt", Path: "states." + state.Name + ".retry_after", Warning: true}
	if state.Attempts == 1 {
		c.add(diag)
		return
	}

	const maxCounted = 10_000  // bounds the loop; a sum that is too small can only hide the warning
	lastAttempt := time.Minute // the runs take time too, so delays that just equal a limit do not fit
	for failed := 1; failed < min(max(state.Attempts, 2), maxCounted); failed++ {
		lastAttempt += state.RetryDelay(failed)
	}
	wait := calendar.Limit{N: int64(lastAttempt / time.Minute), Unit: calendar.Minute}
	retry := &Transition{After: &Trigger{Kind: TriggerLimit, Limit: sla.Limit{Limit: wait}}}

	for _, rival := range state.Transitions {
		if rival.Automatic() && rival.alwaysLeaves() && comesTooLate(state, retry, rival) {
			diag.Cause, diag.Args = "retry_after", []string{rival.Event}
			c.add(diag)
			return
		}
	}
}

// leavesWithoutProgram reports whether a transition offers a way out of a state that waits for an external program,
// even if the program never responds. Transitions that all states share ("everywhere"), such as withdrawal, do not
// count.
func leavesWithoutProgram(transition *Transition) bool {
	leaves := slices.ContainsFunc(transition.Branches, func(b Branch) bool { return b.To != "" })
	isOnlyByProgram := slices.Equal(transition.By, []string{ByProgram})
	return leaves && !transition.everywhere && !isOnlyByProgram
}
