package adminui

import (
	"net/http"

	"github.com/motcua/motcua/adapters/webui/internal/catalogue"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// provinceSetupPage is the first run for a whole province.
type provinceSetupPage struct {
	setupPage
	Inputs    []*forms.Input
	Divisions []string // of the standard
}

// setUpProvince creates a province with the usual standard. Its workbook follows once the administrator has a password,
// so that they can sign in and repeat a load that was interrupted.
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

// askProvinceAdministrator asks who the user is, makes them administrator and auditor, and returns their id.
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
