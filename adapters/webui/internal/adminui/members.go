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
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view/alphabet"
)

// membersPage is the template data for the page on which a province sets up the districts that it oversees (its
// members). The province's administrator uploads a spreadsheet of the districts and their staff. The page also offers
// to invite each district's administrators to set a password.
type membersPage struct {
	adminLayout
	memberSurvey
	Action, BlankURL, SlipsURL string
	Result                     *catalogue.EffectPart // set if a spreadsheet has just been imported
}

// memberSurvey summarises a province's member districts. It counts the districts and their officers. It also lists the
// districts that cannot invite their own staff yet, because no administrator there can sign in.
type memberSurvey struct {
	Districts, Officers int
	// Waiting lists the districts whose administrators all lack a password. Unmanaged lists the districts that have no
	// administrator.
	Waiting, Unmanaged []uninvitedDistrict
	// Positions is the sum of the positions of the configuration logs in Waiting; see [Administration.isRepeated].
	Positions int64
}

// uninvitedDistrict is a district in which no administrator has set a password yet. Nobody there can invite the staff,
// so the province must issue the first invitations. The embedded link leads to the district's administration page.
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

// ShowMembers serves the page on which a province's administrator uploads a spreadsheet of its districts and their
// staff.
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

// surveyMembers counts the districts and officers of the current province, and finds the districts in which no
// administrator has a password yet. It covers only the districts that the user may administer. It returns
// [ui.ErrNoPage] if the current district is not a province.
func (a *Administration) surveyMembers() (survey memberSurvey, err error) {
	if a.file.Wards == nil {
		return survey, ui.ErrNoPage
	}
	rosters, err := signin.ReadOfficers(a.Ctx(), a.Engine, "")
	if err != nil {
		return survey, err
	}

	ids := slices.Sorted(maps.Keys(rosters))
	alphabet.Sort(a.Lang, ids, func(id string) string { return rosters[id].Title.In(a.Lang) })
	for _, id := range ids {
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

// addToSurvey adds one district and its officers to a province's survey of its districts. The survey also notes
// districts in which no administrator can sign in. The district goes in survey.Unmanaged if it has no administrator,
// and in survey.Waiting if none of its administrators has a password.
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
		return nil
	}

	doc, err := a.Request.Client.InDistrict(id).District(a.Ctx())
	if err != nil {
		return err
	}
	survey.Positions += doc.Position
	survey.Waiting = append(survey.Waiting, district)
	return nil
}

// LoadMembers imports an uploaded spreadsheet that lists a province's districts and their staff, and so creates or
// updates those districts. It then shows the upload page again, with the result or the errors.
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
	case len(result.Districts) > 0: // report the partial progress, which the error page would not show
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

// uploadedSheets returns the files that were uploaded in the form field "workbook". These are either one spreadsheet or
// its two sheets as CSV files. It returns an error if no file was uploaded.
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

// DownloadBlankBook sends an Excel template in which a province can list its districts and their staff for import. It
// returns [ui.ErrNoPage] if the current district is not a province.
func (a *Administration) DownloadBlankBook() error {
	if a.file.Wards == nil {
		return ui.ErrNoPage
	}
	a.W.Header().Set("Content-Type", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet")
	a.W.Header().Set("Content-Disposition", `attachment; filename="`+a.file.District+`.xlsx"`)
	return memberimport.WriteBlank(a.W, a.file.Wards, a.Lang)
}

// InviteAdministrators lets a province invite the administrators of the districts that it oversees. It covers only
// districts in which no administrator has a password yet. Each of their administrators gets an invitation to set a
// password, and the response shows the invitations for printing.
func (a *Administration) InviteAdministrators() error {
	survey, err := a.surveyMembers()
	if err != nil {
		return err
	}

	if err := forms.Parse(a.Request); err != nil {
		return err
	}
	if a.isRepeated(survey.Positions) {
		return a.renderMembers(web.Status(web.CodeConflict), a.repeatedInvitationNotice(), nil)
	}

	// The invitations are secret, so forbid caching. Do it now, because showing progress sends the headers.
	a.W.Header().Set("Cache-Control", "no-store")
	report := a.ShowProgress(a.Tr("Invitations"))
	var all []invitationSlip
	for i, district := range survey.Waiting {
		slips, err := a.issueSlips((*signin.Client).Invite, district.id, district.administrators)
		if err != nil {
			return err
		}
		all = append(all, slips...)
		report(i+1, len(survey.Waiting))
	}

	if all == nil { // nobody is left to invite, for example because passwords were set since the page was shown
		return a.ShowMembers()
	}
	return a.printSlips(nil, all)
}
