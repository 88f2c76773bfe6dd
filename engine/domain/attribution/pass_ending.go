package attribution

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/loop"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// endingKinds lists the outcomes by which an office can get rid of a case. It maps each to the kind of action that is
// checked for buck-passing.
var endingKinds = map[procedure.Outcome]loop.Kind{
	procedure.Transferred: loop.Transfer,
	procedure.Withdrawn:   loop.Withdrawal,
	procedure.Refused:     loop.Refusal,
}

// endings returns the ways in which offices got rid of the application by ending a case, so that they can be checked
// for buck-passing. It looks at this case and at the earlier cases of the same application. Three kinds of ending
// count:
//
//   - a transfer to another district;
//   - a withdrawal that an officer recorded, if the application was then filed again;
//   - a refusal, once two districts have refused the application.
//
// Each is returned as a [Pass] that achieved nothing.
func (r *passReader) endings() (passes []Pass) {
	if r.Case.Parent.Case != "" { // a child case ends by answering its parent
		return nil
	}

	chain := sinceRenewal(r.Case.Predecessor.EarlierCases)
	isRefusalEmpty := r.isRefusedByTwoDistricts(chain)
	isPass := func(outcome procedure.Outcome) bool {
		return outcome == procedure.Transferred || (outcome == procedure.Refused && isRefusalEmpty)
	}

	for i, earlier := range chain {
		isWithdrawnAtDesk := earlier.Outcome == procedure.Withdrawn && earlier.IsEndedByOfficer()
		if earlier.Unit == "" || (!isPass(earlier.Outcome) && !isWithdrawnAtDesk) {
			continue
		}

		passes = append(passes, r.earlierEnding(earlier, chain[i+1:]))
	}
	if !isPass(r.Case.Outcome) || r.Case.Voided {
		return passes
	}

	// After a referral, the unit that had the case could not have decided it, and may not have been able to open it.
	if ending := r.FinalEntry(); ending.Seq > openingSeq && ending.Event != journal.EventRefer {
		passes = append(passes, r.ownEnding(chain))
	}
	return passes
}

// sinceRenewal trims a list of the earlier cases that handled the same application, oldest first. Ending an
// application's cases repeatedly can be a sign of buck-passing. But if the applicant applied again with a new document,
// that renewal is a fresh start. The result holds only the cases since the last renewal.
func sinceRenewal(chain []journal.EarlierCase) []journal.EarlierCase {
	for i, earlier := range slices.Backward(chain) {
		if earlier.IsRenewed {
			return chain[i+1:]
		}
	}
	return chain
}

// lineageOf normalises a district id, so that merged districts compare as equal. If the given district has merged with
// this case's district, in either direction, it returns the id of this case's district. Otherwise it returns district
// unchanged.
func (r *passReader) lineageOf(district string) string {
	continued := r.ConfigLog.Organisation().At(r.Case.At).Continues()
	if r.isOwnDistrict(district) || slices.Contains(continued, district) {
		return r.Case.District
	}
	return district
}

// isRefusedByTwoDistricts reports whether at least two districts have refused the application. Only then do refusals
// count as passing the application around. It considers this case and the given earlier cases of the same application.
func (r *passReader) isRefusedByTwoDistricts(chain []journal.EarlierCase) bool {
	districts := map[string]bool{}
	for _, earlier := range chain {
		if earlier.Outcome == procedure.Refused {
			districts[r.lineageOf(earlier.District)] = true
		}
	}
	if r.Case.Outcome == procedure.Refused && !r.Case.Voided {
		districts[r.Case.District] = true
	}
	return len(districts) >= 2
}

// earlierEnding returns the transfer, withdrawal or refusal that ended a previous case of the application, as an empty
// pass. The cases in later lie between that case and the current one, and show whether the application came back.
func (r *passReader) earlierEnding(earlier journal.EarlierCase, later []journal.EarlierCase) Pass {
	p := Pass{Seq: openingSeq, Since: earlier.HeldFrom, Step: earlier.Case}
	p.Kind = endingKinds[earlier.Outcome]
	p.IsEmpty = true
	// Set isEarlier if this ending was already checked as part of an earlier case, so that it is not reported twice. A
	// transfer or refusal is checked with the case in which it happened. A withdrawal counts only once the application
	// is filed again, so it is checked with the next case.
	p.isEarlier = p.Kind != loop.Withdrawal || len(later) > 0
	// Name only the unit, because an EarlierCase does not separate the officer's hours from time in the queue.
	p.By = Participant{Unit: earlier.Unit}
	if !r.isOwnDistrict(earlier.District) {
		p.By = districtParty(earlier.District, earlier.Unit)
	}
	if p.Kind == loop.Refusal { // blame the district: the last assignee may not have made the decision
		p.By = districtParty(r.lineageOf(earlier.District), "")
	} else if !p.isEarlier && !earlier.Due.IsZero() {
		p.held = running(r.Calendar, earlier.HeldFrom, earlier.HeldUntil, earlier.Absences)
		p.Allowed = r.Entries[0].DayCalendar.Between(earlier.Since, earlier.Due)
	}

	var way []string // the districts to which the application went afterwards
	for _, next := range later {
		way = append(way, next.District)
	}
	way = append(way, r.Case.District)

	if p.Kind == loop.Transfer && way[0] != earlier.District {
		p.To = []Participant{districtParty(way[0], "")}
	}
	isPassers := func(district string) bool { return r.lineageOf(district) == r.lineageOf(earlier.District) }
	if slices.ContainsFunc(way, isPassers) {
		p.Back = openingSeq
	}
	return p
}

// ownEnding returns the transfer or refusal that ended this case, as an empty pass. A refusal is attributed to the
// whole district. The application's earlier cases in chain show whether a transfer goes back to where it has been.
func (r *passReader) ownEnding(chain []journal.EarlierCase) Pass {
	ending := r.FinalEntry()
	p := r.newPass(endingKinds[r.Case.Outcome], ending)
	if r.Case.IsTransferred() {
		receiver := r.Case.TransferredTo.District
		p.To = []Participant{districtParty(receiver, "")}
		p.goesBack = slices.ContainsFunc(chain, func(earlier journal.EarlierCase) bool {
			return earlier.District == receiver
		})
	}
	p.Shown = ending.Seq
	p.IsEmpty = true
	if p.Kind == loop.Refusal {
		p.By = districtParty(r.Case.District, "")
	} else {
		r.setDurations(&p)
	}
	return p
}

// districtParty returns a Participant for a whole district or, if unit is not empty, for one of its units. The
// Participant's Unit has the form "district:unit", so that it cannot be confused with a unit id of the case's own
// district.
func districtParty(district, unit string) Participant {
	return Participant{Unit: journal.Office{District: district, Name: unit}.ID(), District: district}
}
