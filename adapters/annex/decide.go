package annex

import (
	"slices"

	"github.com/motcua/motcua/engine/procedure"
)

// This file says which step decides. The guess proposes that step, and the check compares it with the marked one. A
// step that is too early would let a result leave before its decision, so in doubt the later one is proposed.

// decidingStep returns the first step that is marked as deciding, or nil.
func (t *table) decidingStep() *entry {
	for _, step := range t.steps() {
		if step.Decides {
			return step
		}
	}
	return nil
}

// proposeDecision returns the step that seems to decide, and whether that is beyond doubt. It is so for the last
// signer, if only delivery follows and the signer does not pass the case on.
func (t *table) proposeDecision(roles map[*entry]role) (proposed *entry, isSure bool) {
	steps := t.steps()
	if last := steps[len(steps)-1]; len(steps) > 1 && mayBeHandOver(last, roles[last]) {
		steps = steps[:len(steps)-1]
	}

	signers := filter(steps, func(e *entry) bool { return roles[e].rank() == procedure.RankSigner })
	workers := filter(steps, func(e *entry) bool { return !roles[e].onlyDelivers() })
	candidates := steps
	switch {
	case len(signers) > 0:
		candidates = signers
	case len(workers) > 0:
		candidates = workers
	}
	candidate := candidates[len(candidates)-1]

	later := steps[slices.Index(steps, candidate)+1:]
	for _, step := range slices.Backward(later) {
		if !t.isDelivery(step, candidate, roles) {
			return step, false
		}
	}
	return candidate, len(signers) > 0 && !passesOn(candidate)
}

// mayBeHandOver reports whether the last step of a table counts as delivery, whatever came before it.
func mayBeHandOver(last *entry, who role) bool {
	if who.rank() == procedure.RankSigner || passesOn(last) {
		return false
	}
	return who.owner == desk || last.minutes() == 0
}

// isDelivery reports whether a step after a signature only brings the result to the applicant.
func (t *table) isDelivery(step, signature *entry, roles map[*entry]role) bool {
	signedAt := slices.Index(t.rows, signature)
	hasSameRole := func(e *entry) bool { return e.Kind == KindStep && roles[e] == roles[step] }
	isFamiliar := roles[step].onlyDelivers() || slices.ContainsFunc(t.rows[:signedAt], hasSameRole)
	if step.namesNobody() || !isFamiliar {
		return false
	}

	time := step.limits[ordinary]
	isBrief := time.counted <= minutesPerDay && !time.isUncounted && !time.isUnclear
	between := t.rows[signedAt:slices.Index(t.rows, step)]
	followsWait := slices.ContainsFunc(between, func(e *entry) bool { return e.Kind == KindWait })
	return isBrief && !followsWait && !passesOn(step)
}

//i18n:keep vocabulary
var (
	// submission matches "trình" (submit) and "liên thông" (pass to another agency).
	submission = pattern(`(?i)(?:^|\PL)trình(?:\PL|$)|liên thông`)
	// noSubmission matches the compounds in which "trình" means something else.
	noSubmission = pattern(`(?i)(?:quy|công|quá|chương) trình`)
)

// passesOn reports whether the duty of a step says that the case goes on to somebody else.
func passesOn(step *entry) bool {
	return submission().MatchString(noSubmission().ReplaceAllString(step.duty, ""))
}
