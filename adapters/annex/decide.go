package annex

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
)

// This file finds the deciding step, in which the final result is signed. No result can be handed over before that
// step, so choosing too early a step could release an unsigned result. The importer therefore asks the user whenever a
// later step might be the deciding step.

// decidingStep returns the first step that is marked as signing the final result, or nil if there is none.
func (t *table) decidingStep() *entry {
	for _, step := range t.steps() {
		if step.Decides {
			return step
		}
	}
	return nil
}

// proposeDecision guesses the step in which the final result is signed. The roles map gives the role that does each
// step.
//
// If isSure is false, the user is asked to confirm the guess. isSure is true only if the step is the last one done by a
// signer, and all later steps merely deliver the result. There must also be no sign that the case goes on to another
// authority.
func (t *table) proposeDecision(roles map[*entry]role) (proposed *entry, isSure bool) {
	steps := t.steps()
	// Ignore a final step that only hands over the result, unless it is the table's only step.
	if last := steps[len(steps)-1]; len(steps) > 1 && mayBeHandOver(last, roles[last]) {
		steps = steps[:len(steps)-1]
	}

	signers := filter(steps, func(e *entry) bool { return roles[e].rank() == procedure.RankSigner })
	workers := filter(steps, func(e *entry) bool { return !roles[e].onlyDelivers() })
	// Prefer the last signer's step. Without a signer, take the last step of anybody who examines the case. If there
	// are only the desk and clerks, take the last remaining step.
	candidates := steps
	switch {
	case len(signers) > 0:
		candidates = signers
	case len(workers) > 0:
		candidates = workers
	}
	candidate := candidates[len(candidates)-1]

	// A later step that does more than deliver may be the real decision. Choose the last such step, because choosing
	// too early a step could release an unsigned result.
	later := steps[slices.Index(steps, candidate)+1:]
	for _, step := range slices.Backward(later) {
		if !t.isDelivery(step, candidate, roles) {
			return step, false
		}
	}
	if len(signers) == 0 || passesOn(candidate) {
		return candidate, false
	}
	return candidate, !t.mayGoHigher(candidate) && !t.mayOnlyHandOver(candidate, signers)
}

// examinerBefore returns the name of the step that examines the case, given the step that signs the result. It returns
// "" if there is none. The generated procedure forbids one person to do both steps, through the YAML key "not_by".
//
// It picks the nearest earlier step that is done by an ordinary officer or, failing that, by the head of a division.
// The examiner and the signer must have different roles, and both must work in the office that runs the procedure.
func (p *outline) examinerBefore(deciding *state) string {
	for _, rank := range []string{procedure.RankOfficer, procedure.RankHead} {
		for _, s := range slices.Backward(p.states[:slices.Index(p.states, deciding)]) {
			areInOwnOffice := s.at == "" && deciding.at == ""
			if areInOwnOffice && s.rank() == rank && s.owner != deciding.owner {
				return s.name
			}
		}
	}
	return ""
}

// earlyHandOver detects steps that are in the wrong order. It returns a step in which the front desk or a clerk gives
// the result to the applicant before the result is signed, or nil if there is no such step. It searches backwards from
// the signing step, and stops at a waiting period.
func (p *outline) earlyHandOver() *entry {
	deciding := slices.IndexFunc(p.states, func(s *state) bool { return s.row().Decides })
	for _, s := range slices.Backward(p.states[:deciding]) {
		if s.isWait() { // anything handed over before a wait is only an intermediate result
			return nil
		}

		// Look for the words "return the result" only at the start of the task. They also occur in the front desk's own
		// name, "tiếp nhận và trả kết quả" (receiving and returning results).
		if s.onlyDelivers() && begins(words(unnumbered(s.row().duty)), "tra ket qua", "trao ket qua", "giao ket qua") {
			return s.row()
		}
	}
	return nil
}

// mayGoHigher reports whether a higher authority might still act after the given step, which is the last signature in
// an imported table of steps. If so, the importer cannot be sure that this signature is the final decision.
//
// It searches that step and the later steps for a mention of a higher authority. For example, a task may say "send to
// the ministry", although the table lists no step for the ministry.
func (t *table) mayGoHigher(signature *entry) bool {
	steps := t.steps()
	signedIn := t.tierOf(signature)
	for _, step := range steps[slices.Index(steps, signature):] {
		named := highestTierIn(step.duty)
		// Ignore the front desk of a higher office, because a desk only delivers results.
		if step != signature && t.markedRole(step).owner != desk {
			named = max(named, highestTierIn(step.actor))
		}
		if named > signedIn {
			return true
		}
	}
	return false
}

// mayOnlyHandOver reports whether a step that looks like the final signature might really just deliver a result that
// was signed earlier. For example, the province signs, and a later step lists just "UBND xã" (the commune's
// government).
//
// last is the step in question, and signers holds all steps that are done by signers. The result is true if the step
// gives no job title, and another signer belongs to a higher office.
func (t *table) mayOnlyHandOver(last *entry, signers []*entry) bool {
	isHigher := func(signer *entry) bool { return t.tierOf(signer) > t.tierOf(last) }
	return last.namesNoRank() && slices.ContainsFunc(signers, isHigher)
}

// tierOf returns the level of government, such as commune or ministry, at which the given step is done.
func (t *table) tierOf(step *entry) tier {
	at := t.markedRole(step).at
	switch {
	case strings.HasPrefix(at, ministry+"_"):
		return tierMinistry
	case at == provinceCommittee:
		return tierProvince
	case cmp.Or(t.levelOf(step), t.level) == province:
		return tierDepartment
	}
	return tierCommune
}

// mayBeHandOver reports whether the last step of a table, done by the given role, seems only to hand the result to the
// applicant. Such a step is ignored when guessing which step signs the result.
//
// The step must be done at the front desk, or have no time limit. It must not be done by a signer, nor submit the case
// to somebody else.
func mayBeHandOver(last *entry, who role) bool {
	if who.rank() == procedure.RankSigner || passesOn(last) {
		return false
	}

	// Use time.amount to test for a missing limit. The field time.counted would not do, because it is also 0 for a
	// limit that is excluded from the procedure's total time.
	time := last.limits[ordinary]
	return who.owner == desk || (time.amount.isZero() && !time.isUnclear)
}

// isDelivery reports whether a step that follows the signing step seems only to deliver the signed result. If it does
// more, it might be the real final decision. signature is the signing step, and roles says who does each step.
//
// A step counts as delivery if all of these hold:
//
//   - It is done by the front desk, a clerk, or a role that already had the case before the signature.
//   - It takes at most one day, and no waiting period separates it from the signature.
//   - It does not submit the case to somebody else.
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
	// submission matches the words with which a step sends a case to somebody else: "trình" (submit) and "liên thông"
	// (pass to another agency).
	submission = pattern(`(?i)(?:^|\PL)trình(?:\PL|$)|liên thông`)
	// noSubmission matches compound words in which "trình" does not mean submit, such as "quy trình" (process).
	noSubmission = pattern(`(?i)(?:quy|công|quá|chương) trình`)
)

// passesOn reports whether the description of step says that the case is submitted to somebody else.
func passesOn(step *entry) bool {
	return submission().MatchString(noSubmission().ReplaceAllString(step.duty, ""))
}
