package webui

import (
	_ "embed"
	"net/http"

	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

//go:embed setup_province.yaml
var provinceStarter []byte

// provinceSetupPage is the first run for a whole province.
type provinceSetupPage struct {
	setupPage
	Inputs    []*input
	Divisions []string // of the standard
}

// setUpProvince creates a province with the usual standard. Its workbook follows once the administrator has a password,
// so that they can sign in and repeat a load that was interrupted.
func (s *setup) setUpProvince() error {
	s.file = source.District("", provinceStarter).File
	//i18n:keep sample
	s.setName(s.ask("title", "text", s.say("Name of the province"), "").hint(s.say("Such as: Tỉnh Nghệ An")).required())
	s.file.Province = s.file.District
	administrator := s.askProvinceAdministrator()

	page := provinceSetupPage{setupPage: s.page, Inputs: s.all}
	for _, unit := range s.file.Wards.Units {
		page.Divisions = append(page.Divisions, unit.Title.In(s.lang))
	}
	if s.posted == nil {
		return s.render(http.StatusOK, "adminui/setup_province.html", page)
	}

	refused := s.check()
	if refused == nil {
		refused = s.create(administrator)
	}
	if !isRefusal(refused) {
		return refused
	}
	status, notice := s.refusal(refused)
	page.Notice = notice
	return s.render(status, "adminui/setup_province.html", page)
}

// askProvinceAdministrator asks who the user is, makes them administrator and auditor, and returns their id.
func (s *setup) askProvinceAdministrator() string {
	name := s.ask("name", "text", s.say("Your full name"), "").required()
	login := s.ask("login", "text", s.say("Your login"), "").required()
	id := login.Value()

	s.file.SetPost(s.file.Units[0].ID, id, []string{organisation.Administrator, organisation.Auditor})
	s.file.SetPerson(id, organisation.Person{Name: name.Value(), Login: id})
	if len(s.file.Check()) > 0 {
		login.refuse("Choose another login, without a space or a colon.")
	}
	return id
}
