//i18n:keep stored: these texts become part of definitions, whose texts are hashed

package source

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file holds the parts of the [oneStop] template that declare roles, documents and fields.

// addDeclarations completes a short-form procedure file with the declarations that its author may omit. It adds:
//
//   - the predefined roles that the procedure uses
//   - an optional document "application", if the file declares no documents
//   - an optional field "applicant_name", if the file declares no fields
//   - the field that holds the new due date in an apology for delay
//
// It also sets s.needs, the inputs for opening a case, if the file does not list them.
func (s *shortForm) addDeclarations() {
	s.addStandardRoles()
	// Set s.needs first, because otherwise the documents and fields added below would become required.
	if s.needs == nil {
		s.needs = s.defaultOpeningNeeds()
	}

	// A published procedure often lists only its steps. Add a default document and a default field, so that the desk
	// can still attach the application and record who filed it.
	def := s.def
	if len(def.Documents) == 0 {
		def.Documents = []procedure.Document{{
			Name:  "application",
			Title: i18n.Text{VI: "Hồ sơ đề nghị", EN: "Application"},
		}}
		s.needs = withOptional(s.needs, "application")
	}

	if len(def.Data) == 0 {
		def.Data = []procedure.Field{{
			Name:     "applicant_name",
			Type:     procedure.String,
			Personal: true,
			Title:    i18n.Text{VI: "Họ tên người nộp", EN: "Name of the applicant"},
		}}
		s.needs = withOptional(s.needs, "applicant_name")
	}

	// An apology for delay (see addEverywhere) stores its new due date in this field.
	def.Data = append(def.Data, procedure.Field{
		Name:  "promised",
		Type:  procedure.Date,
		Title: i18n.Text{VI: "Ngày hẹn lại", EN: "New date"},
	})
}

// addStandardRoles declares the front desk's role and every other predefined role that a step uses, such as "officer".
// It skips the roles that the file declares itself.
func (s *shortForm) addStandardRoles() {
	for _, role := range standardRoles {
		isUsed := role.Name == deskRole || s.usesRole(role.Name)
		if isUsed && indexOfNamed(s.def.Roles, role.Name) < 0 {
			s.def.Roles = append(s.def.Roles, role)
		}
	}
}

// usesRole reports whether the procedure's steps use the given role, which must then be declared. That is so if the
// role does any of these:
//
//   - owns a step
//   - stands for an outside office that does a step
//   - owns a step inside such an office, and is not a standard rank such as "head"
func (s *shortForm) usesRole(role string) bool {
	ownsRow := func(row procedure.OfficeStepDef) bool { return row.Owner == role && !hasRank(role) }
	return slices.ContainsFunc(s.steps, func(x step) bool {
		return x.state.Owner == role || x.state.At == role || slices.ContainsFunc(x.state.Steps, ownsRow)
	})
}

func indexOfNamed(list []procedure.Named, name string) int {
	return slices.IndexFunc(list, func(n procedure.Named) bool { return n.Name == name })
}

// defaultOpeningNeeds returns the inputs for opening a case, for a procedure file that does not list them. The inputs
// are all the documents and fields that no step asks for, except computed fields.
//
// All are required, except fields that the person who opens the case might be unable to fill in:
//
//   - fields that can be set only by a parent case;
//   - in an online procedure, fields that applicants are not allowed to set.
func (s *shortForm) defaultOpeningNeeds() []procedure.Need {
	var needs []procedure.Need
	for _, document := range s.def.Documents {
		if !s.stepNeeds(document.Name) {
			needs = append(needs, procedure.Need{Name: document.Name})
		}
	}

	for _, field := range s.def.Data {
		// A field named "online" can stay required, because the engine fills it in for the applicant.
		isBeyondApplicant := !field.MayFill(procedure.ByApplicant) && !field.IsOnline()
		isOptional := field.By == procedure.ByParent || (s.online && isBeyondApplicant)
		if !s.stepNeeds(field.Name) && field.Computed == "" {
			needs = append(needs, procedure.Need{Name: field.Name, Optional: isOptional})
		}
	}
	return needs
}

// officeFields returns the names of the fields that are asked for when a case is opened, but that only staff may fill
// in. An online applicant cannot provide these fields, so the desk must be able to enter them before it issues the
// receipt.
func (s *shortForm) officeFields() (names []string) {
	for _, field := range s.def.Data {
		if field.By == procedure.ByOffice && hasNeed(s.needs, field.Name) {
			names = append(names, field.Name)
		}
	}
	return names
}

// stepNeeds reports whether any step asks for the named document or field.
func (s *shortForm) stepNeeds(name string) bool {
	return slices.ContainsFunc(s.steps, func(row step) bool { return hasNeed(row.transition.Needs, name) })
}

// declareTemplateInputs declares the standard documents and fields that generated transitions ask for, such as the
// draft of the result and the result's number. It skips those that the procedure file already declares, and those that
// no transition uses.
func (x *expansion) declareTemplateInputs() {
	for _, document := range endingDocuments {
		if x.isNeeded(document.Name) && !x.isDeclared(document.Name) {
			x.def.Documents = append(x.def.Documents, document)
		}
	}

	for _, field := range endingFields {
		if x.isNeeded(field.Name) && !x.isDeclared(field.Name) {
			x.def.Data = append(x.def.Data, field)
		}
	}
}

// isNeeded reports whether the named document or field is an input of the opening or of any state's transition.
func (x *expansion) isNeeded(name string) bool {
	return hasNeed(x.def.Open.Needs, name) ||
		x.hasTransition(func(m *procedure.TransitionDef) bool { return hasNeed(m.Needs, name) })
}

func (x *expansion) isDeclared(name string) bool {
	return slices.ContainsFunc(x.def.Documents, func(d procedure.Document) bool { return d.Name == name }) ||
		slices.ContainsFunc(x.def.Data, func(f procedure.Field) bool { return f.Name == name })
}
