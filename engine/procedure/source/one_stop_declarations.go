//i18n:keep stored: these texts become part of definitions, whose texts are hashed

package source

import (
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// This file is the part of [oneStop] that declares roles, documents and fields.

// addDeclarations adds the standard roles that are in use and the field of the apology, and decides what the opening
// needs. A file without documents gets an optional document, and a file without fields an optional field.
func (s *shortForm) addDeclarations() {
	s.addStandardRoles()
	// The default comes first, because it would otherwise require the documents and fields that are added below.
	if s.needs == nil {
		s.needs = s.defaultOpeningNeeds()
	}

	// A published table often lists only its steps. The two defaults still let the desk attach the application and
	// record who filed it.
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

	// The apology that addEverywhere adds must promise a date.
	def.Data = append(def.Data, procedure.Field{
		Name:  "promised",
		Type:  procedure.Date,
		Title: i18n.Text{VI: "Ngày hẹn lại", EN: "New date"},
	})
}

// addStandardRoles declares the desk and each standard role that a step uses, unless the file does.
func (s *shortForm) addStandardRoles() {
	for _, role := range standardRoles {
		isUsed := role.Name == deskRole || s.usesRole(role.Name)
		if isUsed && indexOfNamed(s.def.Roles, role.Name) < 0 {
			s.def.Roles = append(s.def.Roles, role)
		}
	}
}

// usesRole reports whether a step needs the declaration of a role: as its owner, as its office, or as the owner of a
// row in that office. A rank there needs none.
func (s *shortForm) usesRole(role string) bool {
	ownsRow := func(row procedure.OfficeStepDef) bool { return row.Owner == role && !hasRank(role) }
	return slices.ContainsFunc(s.steps, func(x step) bool {
		return x.state.Owner == role || x.state.At == role || slices.ContainsFunc(x.state.Steps, ownsRow)
	})
}

// indexOfNamed returns the index of a name in list, or -1.
func indexOfNamed(list []procedure.Named, name string) int {
	return slices.IndexFunc(list, func(n procedure.Named) bool { return n.Name == name })
}

// defaultOpeningNeeds returns what the opening needs if the file does not say: each document and field that no
// step needs. A field is optional if the desk or an applicant may open the case, but may not fill it.
func (s *shortForm) defaultOpeningNeeds() []procedure.Need {
	var needs []procedure.Need
	for _, document := range s.def.Documents {
		if !s.stepNeeds(document.Name) {
			needs = append(needs, procedure.Need{Name: document.Name})
		}
	}

	for _, field := range s.def.Data {
		isBeyondApplicant := !field.MayFill(procedure.ByApplicant) && !field.IsOnline() // the engine sets that one
		isOptional := field.By == procedure.ByParent || (s.online && isBeyondApplicant)
		if !s.stepNeeds(field.Name) {
			needs = append(needs, procedure.Need{Name: field.Name, Optional: isOptional})
		}
	}
	return needs
}

// officeFields returns the office's fields among the needs of the opening. An applicant who files online cannot give
// them, so the desk must be able to before the receipt.
func (s *shortForm) officeFields() (names []string) {
	for _, field := range s.def.Data {
		if field.By == procedure.ByOffice && hasNeed(s.needs, field.Name) {
			names = append(names, field.Name)
		}
	}
	return names
}

// stepNeeds reports whether a step needs a document or a field.
func (s *shortForm) stepNeeds(name string) bool {
	return slices.ContainsFunc(s.steps, func(row step) bool { return hasNeed(row.transition.Needs, name) })
}

// declareEnding declares the documents and fields of the ending that a move needs, unless the file does.
func (x *expansion) declareEnding() {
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

// isNeeded reports whether the opening or a move of a state needs a document or a field.
func (x *expansion) isNeeded(name string) bool {
	return hasNeed(x.def.Open.Needs, name) ||
		x.hasTransition(func(m *procedure.TransitionDef) bool { return hasNeed(m.Needs, name) })
}

// isDeclared reports whether the definition has a document or a field of that name.
func (x *expansion) isDeclared(name string) bool {
	return slices.ContainsFunc(x.def.Documents, func(d procedure.Document) bool { return d.Name == name }) ||
		slices.ContainsFunc(x.def.Data, func(f procedure.Field) bool { return f.Name == name })
}
