package annex

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/procedure"
)

// This file says which step decides. The guess proposes that step, and the check compares it with the marked one. A
// step that is too early would let a result leave before its decision, so whatever leaves room for that is asked about.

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
// signer, if only delivery follows, the signer does not pass the case on, and no higher office may have the last word.
func (t *table) proposeDecision(roles map[*entry]role) (proposed *entry, isSure bool) {
	steps := t.steps()
	// A final hand-over is set aside, whatever came before it. A table's only step has to decide all the same.
	if last := steps[len(steps)-1]; len(steps) > 1 && mayBeHandOver(last, roles[last]) {
		steps = steps[:len(steps)-1]
	}

	signers := filter(steps, func(e *entry) bool { return roles[e].rank() == procedure.RankSigner })
	workers := filter(steps, func(e *entry) bool { return !roles[e].onlyDelivers() })
	// The candidate is the last signer. Without a signer it is the last step of somebody who examines the case, and in
	// a table of only the desk and clerks the last step that is left.
	candidates := steps
	switch {
	case len(signers) > 0:
		candidates = signers
	case len(workers) > 0:
		candidates = workers
	}
	candidate := candidates[len(candidates)-1]

	// A later step that does more than deliver may be the real decision. The last such step is proposed, because one
	// that is too early would let a result leave undecided.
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

// examinerBefore returns the name of the step whose actor may not also decide: the last of an officer, who drafts the
// result, or else that of a head. It returns "" if the table gives both steps to one role, or another office decides.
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

// earlyHandOver returns a step of the desk or a clerk that says it hands over the result before the decision, or nil.
func (p *outline) earlyHandOver() *entry {
	deciding := slices.IndexFunc(p.states, func(s *state) bool { return s.row().Decides })
	for _, s := range slices.Backward(p.states[:deciding]) {
		if s.isWait() { // what is handed over before a wait is an intermediate result
			return nil
		}

		// Only the first words count, because the desk's own name, "tiếp nhận và trả kết quả", has them too.
		if s.onlyDelivers() && begins(words(unnumbered(s.row().duty)), "tra ket qua", "trao ket qua", "giao ket qua") {
			return s.row()
		}
	}
	return nil
}

// mayGoHigher reports whether the last signer's step, or a later one, names an office above that signer. An annex need
// not have a row for the office to which it sends the case.
func (t *table) mayGoHigher(signature *entry) bool {
	steps := t.steps()
	signedIn := t.tierOf(signature)
	for _, step := range steps[slices.Index(steps, signature):] {
		named := highestTierIn(step.duty)
		// The desk of a higher office only delivers, like any other.
		if step != signature && t.markedRole(step).owner != desk {
			named = max(named, highestTierIn(step.actor))
		}
		if named > signedIn {
			return true
		}
	}
	return false
}

// mayOnlyHandOver reports whether the last signer is a bare committee, after a signer of a higher office. Such a
// committee often only brings that office's result to the applicant.
func (t *table) mayOnlyHandOver(last *entry, signers []*entry) bool {
	isHigher := func(signer *entry) bool { return t.tierOf(signer) > t.tierOf(last) }
	return last.namesNoRank() && slices.ContainsFunc(signers, isHigher)
}

// tierOf returns the tier of the office that does a step.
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

// mayBeHandOver reports whether the last step of a table counts as delivery, whatever came before it.
func mayBeHandOver(last *entry, who role) bool {
	if who.rank() == procedure.RankSigner || passesOn(last) {
		return false
	}

	// A time that the total does not count is still a time.
	time := last.limits[ordinary]
	return who.owner == desk || (time.amount.isZero() && !time.isUnclear)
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
