package source

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/procedure"
)

// findTraps returns warnings about what the author of a short file easily leaves out. It must be called before the
// expansion, which joins steps and adds fields.
func (s *shortForm) findTraps() (warnings []procedure.Diagnostic) {
	if s.annex != "" { // the import has settled both questions from the published table
		return nil
	}

	if s.dropsApplicantName() {
		warnings = append(warnings, procedure.Diagnostic{Code: "C74", Path: "data", Warning: true})
	}

	deciding := &s.steps[s.decidingStep()]
	if examining := s.examiningStep(); examining != nil && len(deciding.transition.NotBy) == 0 {
		event := cmp.Or(examining.transition.Event, defaultEvent(examining.state.Name))
		warnings = append(warnings, procedure.Diagnostic{
			Code:    "C75",
			Path:    "steps." + deciding.state.Name,
			Args:    []string{examining.state.Name, event},
			Warning: true,
		})
	}
	return warnings
}

// dropsApplicantName reports whether a file's own fields displace the template's applicant_name, and none takes its
// place. Lists and slips take the name from the first personal text of the opening.
func (s *shortForm) dropsApplicantName() bool {
	needs := s.needs
	if needs == nil {
		needs = s.defaultOpeningNeeds()
	}

	namesApplicant := func(field procedure.Field) bool {
		isContact := field.Name == procedure.Address || field.Name == procedure.Phone
		return field.Personal && field.Type == procedure.String && !isContact && hasNeed(needs, field.Name)
	}
	return len(s.def.Data) > 0 && !slices.ContainsFunc(s.def.Data, namesApplicant)
}

// examiningStep returns the step whose actor should not also decide: the last before the decision that an officer or
// a role of the file's own does, or else a head. It returns nil if another office decides. A step of the deciding role
// does not count, because the file then means one role to do both.
func (s *shortForm) examiningStep() (examining *step) {
	deciding := s.decidingStep()
	if s.steps[deciding].isAtOffice() {
		return nil
	}

	for i, row := range slices.Backward(s.steps[:deciding]) {
		owner := row.state.Owner
		if row.isAtOffice() || row.isWait() || owner == deskRole || owner == s.steps[deciding].state.Owner {
			continue
		}

		switch rank, _ := procedure.SplitRole(owner); {
		case rank == procedure.RankOfficer, !procedure.IsRank(rank):
			return &s.steps[i]
		case rank == procedure.RankHead && examining == nil:
			examining = &s.steps[i]
		}
	}
	return examining
}
