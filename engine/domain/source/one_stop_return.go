//i18n:keep stored: these texts become part of definitions, whose texts are hashed

package source

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file holds the parts of the [oneStop] template that let a step send a case back to an earlier step.

// sendBack returns a slice with the one transition that sends a case from step i back to an earlier step. It returns
// nil if step i cannot send cases back.
func (x *expansion) sendBack(i int) []procedure.TransitionDef {
	to := x.returnTarget(i)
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

// returnTarget returns the name of the earlier step to which step i may send a case back for rework. It returns "" if
// step i may not send cases back.
//
// The procedure file can name the earlier step with the key "back_to". By default, a step sends cases back to the
// nearest step whose work it reviews. For example, a head's approval sends them back to the officer who prepared them.
// [expansion.firstReturnable] limits how far back the default can be.
func (x *expansion) returnTarget(i int) string {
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

	// An officer whose step follows another office's step reviews that office's work, and so sends the case back there.
	// That applies only if no other officer's step lies in between.
	officer := nearest(isOfficers)
	officerOrOffice := nearest(func(j int) bool { return isOfficers(j) || x.steps[j].isAtOffice() })
	followsOffice := officerOrOffice != officer
	isLeader := row.rank() == procedure.RankHead || row.rank() == procedure.RankSigner

	switch {
	// If step i is done by another office, the case goes back to the officer who prepared it. Failing that, it goes to
	// the nearest step that the district's own staff perform.
	case row.isAtOffice():
		return cmp.Or(officer, nearest(works))
	case isOfficers(i) && followsOffice:
		return officerOrOffice
	// The deciding step, whatever its rank, can have the case examined again. If it cannot go back to an examining
	// step, use the nearest step in which the district's own staff work.
	case row.decides:
		return cmp.Or(nearest(x.examines), nearest(works))
	// A head or signer before the decision reviews an officer's work. The result is "" if the case cannot go back to an
	// officer's step.
	case isLeader && i < x.deciding:
		return officer
	}
	// Other steps, such as a clerk's step or a wait, can send a case back only through back_to.
	return ""
}

// firstReturnable returns the index of the earliest step to which step i may send a case back by default. A case that
// is sent back repeats the steps from there on, and two kinds of step must not be repeated. These are steps that wait
// for the applicant or for a date, and steps that issue a document.
func (x *expansion) firstReturnable(i int) int {
	first := lastStep(x.steps[:i], func(row *step) bool { return row.isWait() || len(row.issues) > 0 }) + 1
	if x.issuing < i { // the result counts as an issued document too
		return max(first, x.issuing+1)
	}
	return first
}

// lastStep returns the index of the last step for which test returns true, or -1.
func lastStep(steps []step, test func(*step) bool) int {
	for i := range slices.Backward(steps) {
		if test(&steps[i]) {
			return i
		}
	}
	return -1
}
