package finding

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/loop"
	"github.com/motcua/motcua/engine/procedure"
)

// endingKinds has the outcomes that can be passes.
var endingKinds = map[procedure.Outcome]loop.Kind{
	procedure.Transferred: loop.Transfer,
	procedure.Withdrawn:   loop.Withdrawal,
	procedure.Refused:     loop.Refusal,
}

// endings returns the passes by which the case and those of its trail ended. They are always empty.
func (r *passReader) endings() (passes []journalPass) {
	if r.Case.Parent.Case != "" { // a child ends by answering its parent
		return nil
	}

	trail := sinceRenewal(r.Case.Predecessor.Trail)
	isRefusedTwice := r.isRefusedByTwoDistricts(trail)
	isPass := func(outcome procedure.Outcome) bool {
		return outcome == procedure.Transferred || (outcome == procedure.Refused && isRefusedTwice)
	}

	for i, earlier := range trail {
		isWithdrawnAtDesk := earlier.Outcome == procedure.Withdrawn && earlier.IsEndedByOfficer()
		if earlier.Unit != "" && (isPass(earlier.Outcome) || isWithdrawnAtDesk) {
			passes = append(passes, r.earlierEnding(earlier, trail[i+1:]))
		}
	}
	if isPass(r.Case.Outcome) && !r.Case.Voided && r.FinalEntry().Seq > openingSeq {
		passes = append(passes, r.ownEnding())
	}
	return passes
}

// sinceRenewal returns the part of a trail after the last refiling that brought a new file.
func sinceRenewal(trail []casefile.EarlierCase) []casefile.EarlierCase {
	for i, earlier := range slices.Backward(trail) {
		if earlier.IsRenewed {
			return trail[i+1:]
		}
	}
	return trail
}

func (r *passReader) isRefusedByTwoDistricts(trail []casefile.EarlierCase) bool {
	districts := map[string]bool{}
	for _, earlier := range trail {
		if earlier.Outcome == procedure.Refused {
			districts[earlier.District] = true
		}
	}
	if r.Case.Outcome == procedure.Refused && !r.Case.Voided {
		districts[r.Case.District] = true
	}
	return len(districts) >= 2
}

// earlierEnding returns the pass of a case in the trail. later are the cases between it and this one.
func (r *passReader) earlierEnding(earlier casefile.EarlierCase, later []casefile.EarlierCase) journalPass {
	p := journalPass{seq: openingSeq, since: earlier.HeldFrom, step: earlier.Case}
	p.Kind = endingKinds[earlier.Outcome]
	p.Empty = 1
	p.By = Party{Unit: earlier.Unit, Officer: earlier.Officer}
	if !r.isOwnDistrict(earlier.District) {
		p.By = districtParty(earlier.District, earlier.Unit)
	}
	if !earlier.Due.IsZero() {
		p.Held = r.Calendar.Between(earlier.HeldFrom, earlier.HeldUntil)
		p.allowed = r.Entries[0].DayCalendar.Between(earlier.Since, earlier.Due)
	}

	var way []string // the districts to which the matter went from there
	for _, next := range later {
		way = append(way, next.District)
	}
	way = append(way, r.Case.District)

	if p.Kind == loop.Transfer && way[0] != earlier.District {
		p.To = []Party{districtParty(way[0], "")}
	}
	if slices.Contains(way, earlier.District) {
		p.back = openingSeq
	}
	return p
}

// ownEnding returns the pass by which the case ended. It is that of the last holder who owed work, and not of the desk
// that then waited to hand a refusal over.
func (r *passReader) ownEnding() journalPass {
	ending := r.FinalEntry()
	act := ending
	for act.Seq > openingSeq+1 && act.Before.Awaited() != "" && !isMoveOfOffice(act) {
		act = &r.Entries[act.Seq-2]
	}

	p := r.newPass(endingKinds[r.Case.Outcome], act)
	if r.Case.IsTransferred() {
		p.To = []Party{districtParty(r.Case.TransferredTo.District, "")}
	}
	p.shown = ending.Seq
	p.Empty = 1
	p.Held = r.timeHeld(&p)
	p.allowed = r.timeAllowed(&p)
	return p
}

// districtParty returns a district that the procedure does not name, with one of its units or none. It is written like
// another office, so that no unit of the case's own district is taken for it.
func districtParty(district, unit string) Party {
	return Party{Unit: casefile.Office{District: district, Name: unit}.ID(), District: district}
}
