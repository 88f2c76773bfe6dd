package adminui

import (
	"net/http"

	"github.com/motcua/motcua/adapters/webui/internal/catalogue"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
)

// provinceSetupPage is the template data for the form that sets up a new installation as a province. A province defines
// one shared configuration for its wards.
type provinceSetupPage struct {
	setupPage
	Inputs    []*forms.Input
	Divisions []string // titles of the units that every ward of the province will get
}

// setUpProvince serves the set-up form when the first district is a province. A province defines one shared
// configuration for its wards. A valid submission creates the province with the default configuration that ships with
// motcua.
//
// The form does not create the wards, which are imported later from a spreadsheet. By then the administrator has a
// password, and so can sign in again if that import is interrupted.
func (s *setup) setUpProvince() error {
	s.file = source.District("", catalogue.ProvinceStarter).File
	name := s.Ask("title", "text", s.Tr("Name of the province"), "")
	//i18n:keep sample
	s.setName(name.WithHint(s.Tr("Such as: Tỉnh Nghệ An")).Required())
	s.file.Province = s.file.District
	administrator := s.askProvinceAdministrator()

	page := provinceSetupPage{setupPage: s.page, Inputs: s.All}
	for _, unit := range s.file.Wards.Units {
		page.Divisions = append(page.Divisions, unit.Title.In(s.Lang))
	}
	if s.Posted == nil {
		return s.Render(http.StatusOK, "adminui/setup_province.html", page)
	}

	refused := s.Check()
	if refused == nil {
		refused = s.create(administrator)
	}
	if !forms.IsRefusal(refused) {
		return refused
	}
	status, notice := s.refusal(refused)
	page.Notice = notice
	return s.Render(status, "adminui/setup_province.html", page)
}

// askProvinceAdministrator adds the inputs for the name and login of the person who is setting up a province. It adds
// that person to s.file as administrator and auditor, and returns their officer id, which equals the login.
func (s *setup) askProvinceAdministrator() string {
	name := s.Ask("name", "text", s.Tr("Your full name"), "").Required()
	login := s.Ask("login", "text", s.Tr("Your login"), "").Required()
	id := login.Value()

	s.file.SetPost(s.file.Units[0].ID, id, []string{organisation.Administrator, organisation.Auditor})
	s.file.SetPerson(id, organisation.Person{Name: name.Value(), Login: id})
	if len(s.file.Check()) > 0 {
		login.Refuse("Choose another login, without a space or a colon.")
	}
	return id
}
