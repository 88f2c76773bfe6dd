package adminui

import (
	"errors"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/memberimport"
	"github.com/motcua/motcua/adapters/webui/internal/catalogue"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/auth/signin"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// membersPage takes the workbook of a province, and offers to invite the first administrators of its districts.
type membersPage struct {
	adminLayout
	memberSurvey
	Action, BlankURL, SlipsURL string
	Result                     *catalogue.EffectPart // set if a workbook has just been loaded
}

// memberSurvey says how many districts a province has, and which of them cannot invite their own staff yet.
type memberSurvey struct {
	Districts, Officers int
	// Waiting are the districts in which no administrator has a password, and Unmanaged those that have none.
	Waiting, Unmanaged []uninvitedDistrict
}

// uninvitedDistrict is a district with a link to its administration.
type uninvitedDistrict struct {
	link
	id             string
	administrators []string
}

func (a *Administration) memberSection() adminSection {
	return adminSection{
		Title:   a.Tr("Wards and departments"),
		Actions: []link{a.link("Upload a workbook", "/admin/members")},
		Rows:    []adminRow{{Detail: a.Tr("Add districts with their staff, and invite their administrators.")}},
	}
}

// ShowMembers shows the page on which a province uploads the workbook of its members.
func (a *Administration) ShowMembers() error { return a.renderMembers(http.StatusOK, nil, nil) }

func (a *Administration) renderMembers(status int, notice *ui.Banner, result *catalogue.EffectPart) error {
	survey, err := a.surveyMembers()
	if err != nil {
		return err
	}

	page := membersPage{
		adminLayout:  a.newAdminLayout(a.Tr("Wards and departments")),
		memberSurvey: survey,
		Action:       a.url("/admin/members"),
		BlankURL:     a.url("/admin/members.xlsx"),
		SlipsURL:     a.url("/admin/members/slips"),
		Result:       result,
	}
	page.Notice = notice
	return a.Render(status, "adminui/members.html", page)
}

// surveyMembers looks at those districts of the province that the user administers.
func (a *Administration) surveyMembers() (survey memberSurvey, err error) {
	if a.file.Wards == nil {
		return survey, ui.ErrNoPage
	}
	rosters, err := signin.ReadOfficers(a.Ctx(), a.Engine, "")
	if err != nil {
		return survey, err
	}

	byTitle := func(x, y string) int { return ui.CompareTitles(rosters[x].Title.VI, rosters[y].Title.VI) }
	for _, id := range slices.SortedFunc(maps.Keys(rosters), byTitle) {
		roster := rosters[id]
		isOfProvince := id != a.file.District && roster.Organisation.Province() == a.file.District
		if !isOfProvince || !a.Can(auth.OpDistrictLoad, id) {
			continue
		}
		if err := a.addToSurvey(&survey, id, roster); err != nil {
			return survey, err
		}
	}
	return survey, nil
}

func (a *Administration) addToSurvey(survey *memberSurvey, id string, roster signin.Roster) error {
	survey.Districts++
	survey.Officers += len(roster.Organisation.People())

	var administrators []string
	for _, unit := range roster.Organisation.Units() {
		administrators = append(administrators, unit.OfficersInRole(organisation.Administrator)...)
	}
	for _, officer := range administrators {
		hasPassword, err := a.hasPassword(id, officer)
		if err != nil {
			return err
		}
		if hasPassword {
			return nil
		}
	}

	district := uninvitedDistrict{
		link:           link{roster.Title.In(a.Lang), ui.BuildURL("/admin", url.Values{"district": {id}})},
		id:             id,
		administrators: slices.Compact(slices.Sorted(slices.Values(administrators))),
	}
	if administrators == nil {
		survey.Unmanaged = append(survey.Unmanaged, district)
	} else {
		survey.Waiting = append(survey.Waiting, district)
	}
	return nil
}

// LoadMembers loads the uploaded workbook, and shows the outcome above the form.
func (a *Administration) LoadMembers() error {
	files, err := a.uploadedSheets()
	if err != nil {
		status, notice := a.Rejection(err)
		return a.renderMembers(status, notice, nil)
	}

	loader := memberimport.Loader{
		Engine:   a.Engine,
		Client:   a.Request.Client,
		Province: a.file.District,
		Options:  admin.LoadOptions{Progress: catalogue.ShowChangeProgress(a.Request, false)},
	}
	result, notes, err := loader.Load(a.Ctx(), files...)
	switch {
	case err == nil:
		part := catalogue.NewEffectPart(a.Request, result)
		changed := slices.DeleteFunc(result.Districts, func(d admin.DistrictEffect) bool { return d.Records == 0 })
		text := a.Tr("The workbook is loaded: %d {district was|districts were} added or changed.", len(changed))
		return a.renderMembers(http.StatusOK, &ui.Banner{Text: text, Lines: notes.Lines(a.Lang)}, part)
	case len(result.Districts) > 0: // the error page would not say how far the load has come
		a.LogFailure("a workbook was interrupted", err)
		text := a.Tr("The load stopped after %d {district|districts}. Upload the same workbook again to load the rest.",
			len(result.Districts))
		return a.renderMembers(http.StatusServiceUnavailable, &ui.Banner{Text: text, IsError: true}, nil)
	case errors.Is(err, errs.ErrInvalid):
		lines := strings.Split(a.ReasonOf(err), "\n")
		notice := &ui.Banner{Text: ui.Sentence(lines[0]), Lines: lines[1:], IsError: true}
		_, status := web.Classify(err)
		return a.renderMembers(status, notice, nil)
	}
	return err
}

// uploadedSheets returns the files of the form.
func (a *Administration) uploadedSheets() (files []source.File, err error) {
	if err := forms.ParseUpload(a.Request); err != nil {
		return nil, err
	}
	for _, header := range ui.Deref(a.R.MultipartForm).File["workbook"] {
		file, err := header.Open()
		if err != nil {
			return nil, err
		}
		content, err := io.ReadAll(file)
		if err := errors.Join(err, file.Close()); err != nil {
			return nil, err
		}
		files = append(files, source.File{Name: header.Filename, Text: content})
	}

	if files == nil {
		return nil, ui.BadRequest(nil, "choose a workbook, or its two sheets as CSV files")
	}
	return files, nil
}

// DownloadBlankBook sends the workbook in which a province lists its members and their staff.
func (a *Administration) DownloadBlankBook() error {
	if a.file.Wards == nil {
		return ui.ErrNoPage
	}
	a.W.Header().Set("Content-Type", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet")
	a.W.Header().Set("Content-Disposition", `attachment; filename="`+a.file.District+`.xlsx"`)
	return memberimport.WriteBlank(a.W, a.file.Wards, a.Lang)
}

// InviteAdministrators prints a slip for each administrator of the districts that are waiting.
func (a *Administration) InviteAdministrators() error {
	survey, err := a.surveyMembers()
	if err != nil {
		return err
	}

	a.W.Header().Set("Cache-Control", "no-store") // printSlips sets it too late if progress is shown
	report := a.ShowProgress(a.Tr("Invitations"))
	var all []invitationSlip
	for i, district := range survey.Waiting {
		slips, err := a.issueSlips(district.id, district.administrators)
		if err != nil {
			return err
		}
		all = append(all, slips...)
		report(i+1, len(survey.Waiting))
	}

	if all == nil { // they have set their passwords since the page was shown
		return a.ShowMembers()
	}
	return a.printSlips(all)
}
