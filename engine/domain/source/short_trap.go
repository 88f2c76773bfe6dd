package source

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/domain/procedure"
)

// findTraps returns warnings about two common omissions in a short-form procedure file, which lists only steps:
//
//   - No field asks for the applicant's name when a case is opened (C74).
//   - Nothing stops one person from both examining and deciding a case (C75).
//
// It must be called before [shortForm.expand], which merges steps and adds fields.
func (s *shortForm) findTraps() (warnings []procedure.Diagnostic) {
	if s.annex != "" { // the file was imported from an official table, and the importer handles both points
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

// dropsApplicantName reports whether a case would be opened without asking for the applicant's name. Case lists and
// receipts take the name from a string field that is marked personal, so the opening must ask for such a field. A
// procedure file that declares no fields at all gets one automatically.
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

// examiningStep returns the step that examines a case before it is decided. The caller warns if one person could both
// examine and decide. The result is nil if no step examines, or if another office decides.
//
// The examining step is the last one before the decision that belongs to an officer or a custom role. Failing that, it
// is the last one that belongs to a head. Steps that belong to the deciding role are ignored, because the author then
// evidently wants one role to examine and decide.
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
