package finding

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// Passer is a unit or office that a finding blames for buck-passing. Reports count these values; see [PassersOf].
type Passer struct {
	// District is the party's district, or "" for an outside body. Unit is set only for a unit of the case's own
	// district.
	District, Unit string
	// IsExplained reports whether a head has accepted an explanation that the party gave after it last passed the case
	// on.
	IsExplained bool
}

// PassersOf returns the units and offices that are blamed for buck-passing in a case, so that reports can count them.
// It takes the case's history and all of its findings. The result has one element for each finding that blames somebody
// for buck-passing, so a unit can appear more than once.
func PassersOf(h *History, found []Finding) (passers []Passer) {
	for i := range found {
		f := &found[i]
		if !f.NamesPasser() {
			continue
		}

		passer := Passer{District: h.Case.District, Unit: f.Parties[0].Unit}
		if office, isOffice := journal.ParseOffice(passer.Unit); isOffice {
			passer = Passer{District: office.District}
		}
		passer.IsExplained = f.isExplained(h, found)
		passers = append(passers, passer)
	}
	return passers
}

// NamesPasser reports whether f blames a particular party for buck-passing. If so, that party is the only element of
// f.Parties, and f.Passes lists how it sent the case away.
func (f *Finding) NamesPasser() bool { return len(f.Passes) > 0 && len(f.Parties) > 0 }

// IsRefutedBy reports whether f, a finding that a case had at the end of a past period, has turned out to be wrong,
// given the findings that the case has now. For example, a draft that is mended in April clears the reviewer who kept
// returning it in March.
//
// A finding that names somebody for buck-passing stands if that party is still named. Any other stands if the case
// still has a finding of the same family.
func (f *Finding) IsRefutedBy(now []Finding) bool {
	return !slices.ContainsFunc(now, func(current Finding) bool {
		if f.NamesPasser() {
			return current.hasPasser(journal.Assignee{Unit: f.Parties[0].Unit, Officer: f.Parties[0].Officer})
		}
		return current.Family == f.Family
	})
}

// isExplained reports whether a head has accepted an explanation for f, a finding of buck-passing. h is the case's
// history, and found holds all of its findings. Three conditions must hold:
//
//   - The explanation came from the blamed officer, or from the head of the blamed party's unit.
//   - It was given after that party last passed the case on.
//   - The head who accepted it is not also blamed for buck-passing in this case; see isNamedPasser. Otherwise two units
//     could clear each other.
func (f *Finding) isExplained(h *History, found []Finding) bool {
	party := f.Parties[0]
	return slices.ContainsFunc(h.Entries, func(review history.Entry) bool {
		if review.Kind != journal.AnswerAccepted {
			return false
		}
		staffAtReview := h.ConfigLog.Organisation().At(review.At)
		if isNamedPasser(found, review.Actor, staffAtReview) || isNamedPasser(found, review.For, staffAtReview) {
			return false
		}

		answer := h.Entries[review.Answer-1].Entry
		author := cmp.Or(answer.For, answer.Actor)
		staff := h.ConfigLog.Organisation().At(answer.At)
		speaksForParty := author == party.Officer || staff.Leads(author, party.Unit)
		return speaksForParty && f.coversPasser(answer)
	})
}

// isNamedPasser reports whether any of a case's findings blames the given officer for buck-passing. A finding that
// blames a whole unit also counts against the head of that unit.
func isNamedPasser(found []Finding, officer string, staff *organisation.View) bool {
	return officer != "" && slices.ContainsFunc(found, func(f Finding) bool {
		if !f.NamesPasser() {
			return false
		}
		passer := f.Parties[0]
		return passer.Officer == officer || (passer.Officer == "" && staff.Leads(officer, passer.Unit))
	})
}

// coversPasser reports whether an explanation recorded in the journal accounts for all the buck-passing that f reports.
// The explanation must answer a question about the party that f blames. It must also have been given after that party
// last sent the case away.
func (f *Finding) coversPasser(answer *journal.Entry) bool {
	hasPassedSince := slices.ContainsFunc(f.Passes, func(p Pass) bool { return p.Last > answer.Seq })
	return slices.ContainsFunc(answer.Questions, f.isPasserAskedBy) && !hasPassedSince
}

// isPasserAskedBy reports whether q asks the party named in f to explain its buck-passing.
func (f *Finding) isPasserAskedBy(q journal.Question) bool {
	return FamilyOf(q.Indicator) == BuckPassing && slices.ContainsFunc(q.Parties, f.hasPasser)
}

// hasPasser reports whether f blames the given unit or officer for buck-passing. A unit matches any of its officers,
// and vice versa. This is because findings are recomputed, and the blame can move between a unit and its officer as
// more time passes.
func (f *Finding) hasPasser(passer journal.Assignee) bool {
	if !f.NamesPasser() {
		return false
	}
	named := f.Parties[0]
	isSameOfficer := passer.Officer == "" || named.Officer == "" || passer.Officer == named.Officer
	return passer.Unit == named.Unit && isSameOfficer
}
