//i18n:keep stored: these texts become part of definitions, whose texts are hashed

package source

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// This file is the part of [oneStop] that returns a case to an earlier step.

// sendBack returns the move with which step i returns a case, if it has one.
func (x *expansion) sendBack(i int) []procedure.TransitionDef {
	to := x.returnOf(i)
	if to == "" {
		return nil
	}

	transition := sendBackTo(to)
	if x.steps[i].isAtOffice() {
		transition.Event = "return_case"
		transition.Title = i18n.Text{VI: "Trả lại hồ sơ", EN: "Return the case"}
	}
	return []procedure.TransitionDef{transition}
}

func sendBackTo(state string) procedure.TransitionDef {
	return procedure.TransitionDef{
		Event:     "send_back",
		Title:     i18n.Text{VI: "Trả lại để sửa", EN: "Send back"},
		Needs:     needsReason,
		SendsBack: true,
		To:        state,
	}
}

// returnOf returns the step to which step i returns a case, or "" if it returns none. Unless back_to names that step,
// it is the nearest of its kind, and no earlier than [expansion.firstReturnable].
func (x *expansion) returnOf(i int) string {
	row := &x.steps[i]
	if row.backTo != "" {
		return row.backTo
	}

	first := x.firstReturnable(i)
	nearest := func(test func(j int) bool) string {
		for j := i - 1; j >= first; j-- {
			if test(j) {
				return x.steps[j].state.Name
			}
		}
		return ""
	}
	isOfficers := func(j int) bool { return x.steps[j].rank() == procedure.RankOfficer }
	works := func(j int) bool { return !x.steps[j].waits() }

	// Only the first officer after another office checks its work. A later one has a nearer officer's step.
	officer := nearest(isOfficers)
	officerOrOffice := nearest(func(j int) bool { return isOfficers(j) || x.steps[j].isAtOffice() })
	followsOffice := officerOrOffice != officer
	isLeader := row.rank() == procedure.RankHead || row.rank() == procedure.RankSigner

	switch {
	// Another office returns the case to an officer who prepared it, or else to any step at which the district works.
	case row.isAtOffice():
		return cmp.Or(officer, nearest(works))
	case isOfficers(i) && followsOffice:
		return officerOrOffice
	// Whoever decides, of whatever rank, can have the case examined again. If no step within reach examines, any step
	// at which the district works will do.
	case row.decides:
		return cmp.Or(nearest(x.examines), nearest(works))
	// A leader before the decision reviews an officer's work. Without an officer's step before, there is no return.
	case isLeader && i < x.deciding:
		return officer
	}
	// The other steps, such as a clerk's, a wait, or a leader's after the decision, return a case only by back_to.
	return ""
}

// firstReturnable returns the first step after the last wait or issued document before step i. A return to any earlier
// step would make the applicant wait again, or issue a document again.
func (x *expansion) firstReturnable(i int) int {
	first := lastStep(x.steps[:i], func(row *step) bool { return row.isWait() || len(row.issues) > 0 }) + 1
	if x.issuing < i { // the result is an issued document too
		return max(first, x.issuing+1)
	}
	return first
}

// lastStep returns the index of the last step that passes a test, or -1.
func lastStep(steps []step, test func(*step) bool) int {
	for i := range slices.Backward(steps) {
		if test(&steps[i]) {
			return i
		}
	}
	return -1
}
