package webui

import (
	"errors"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/memberbook"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/auth/signin"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// membersPage takes the workbook of a province, and offers to invite the first administrators of its districts.
type membersPage struct {
	adminLayout
	memberSurvey
	Action, BlankURL, SlipsURL string
	Result                     *effectPart // set if a workbook has just been loaded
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

func (a *administration) memberSection() adminSection {
	return adminSection{
		Title:   a.say("Wards and departments"),
		Actions: []link{a.link("Upload a workbook", "/admin/members")},
		Rows:    []adminRow{{Detail: a.say("Add districts with their staff, and invite their administrators.")}},
	}
}

func (a *administration) showMembers() error { return a.renderMembers(http.StatusOK, nil, nil) }

func (a *administration) renderMembers(status int, notice *banner, result *effectPart) error {
	survey, err := a.surveyMembers()
	if err != nil {
		return err
	}

	page := membersPage{
		adminLayout:  a.newAdminLayout(a.say("Wards and departments")),
		memberSurvey: survey,
		Action:       a.url("/admin/members"),
		BlankURL:     a.url("/admin/members.xlsx"),
		SlipsURL:     a.url("/admin/members/slips"),
		Result:       result,
	}
	page.Notice = notice
	return a.render(status, "adminui/members.html", page)
}

// surveyMembers looks at those districts of the province that the user administers.
func (a *administration) surveyMembers() (survey memberSurvey, err error) {
	if a.file.Wards == nil {
		return survey, errNoPage
	}
	rosters, err := signin.ReadOfficers(a.ctx(), a.engine, "")
	if err != nil {
		return survey, err
	}

	byTitle := func(x, y string) int { return compareTitles(rosters[x].Title.VI, rosters[y].Title.VI) }
	for _, id := range slices.SortedFunc(maps.Keys(rosters), byTitle) {
		roster := rosters[id]
		isOfProvince := id != a.file.District && roster.Organisation.Province() == a.file.District
		if !isOfProvince || !a.can(auth.OpDistrictLoad, id) {
			continue
		}
		if err := a.addToSurvey(&survey, id, roster); err != nil {
			return survey, err
		}
	}
	return survey, nil
}

func (a *administration) addToSurvey(survey *memberSurvey, id string, roster signin.Roster) error {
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
		link:           link{roster.Title.In(a.lang), buildURL("/admin", url.Values{"district": {id}})},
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

// loadMembers loads the uploaded workbook, and shows the outcome above the form.
func (a *administration) loadMembers() error {
	files, err := a.uploadedSheets()
	if err != nil {
		status, notice := a.rejection(err)
		return a.renderMembers(status, notice, nil)
	}

	loader := memberbook.Loader{
		Engine:   a.engine,
		Client:   a.request.client,
		Province: a.file.District,
		Options:  admin.LoadOptions{Progress: a.showChangeProgress(false)},
	}
	result, notes, err := loader.Load(a.ctx(), files...)
	switch {
	case err == nil:
		part := a.newEffectPart(result)
		changed := slices.DeleteFunc(result.Districts, func(d admin.DistrictEffect) bool { return d.Records == 0 })
		text := a.say("The workbook is loaded: %d {district was|districts were} added or changed.", len(changed))
		return a.renderMembers(http.StatusOK, &banner{Text: text, Lines: notes.Lines(a.lang)}, part)
	case len(result.Districts) > 0: // the error page would say that nothing was recorded
		a.logFailure("a workbook was interrupted", err)
		text := a.say("The load stopped after %d {district|districts}. Upload the same workbook again to load the rest.",
			len(result.Districts))
		return a.renderMembers(http.StatusServiceUnavailable, &banner{Text: text, IsError: true}, nil)
	case errors.Is(err, engine.ErrInvalid):
		lines := strings.Split(a.reasonOf(err), "\n")
		notice := &banner{Text: sentence(lines[0]), Lines: lines[1:], IsError: true}
		_, status := web.Classify(err)
		return a.renderMembers(status, notice, nil)
	}
	return err
}

// uploadedSheets returns the files of the form.
func (a *administration) uploadedSheets() (files []source.File, err error) {
	if err := a.parseUpload(); err != nil {
		return nil, err
	}
	for _, header := range deref(a.r.MultipartForm).File["workbook"] {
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
		return nil, badRequest(nil, "choose a workbook, or its two sheets as CSV files")
	}
	return files, nil
}

func (a *administration) downloadBlankBook() error {
	if a.file.Wards == nil {
		return errNoPage
	}
	a.w.Header().Set("Content-Type", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet")
	a.w.Header().Set("Content-Disposition", `attachment; filename="`+a.file.District+`.xlsx"`)
	return memberbook.WriteBlank(a.w, a.file.Wards, a.lang)
}

// inviteAdministrators prints a slip for each administrator of the districts that are waiting.
func (a *administration) inviteAdministrators() error {
	survey, err := a.surveyMembers()
	if err != nil {
		return err
	}

	a.w.Header().Set("Cache-Control", "no-store") // printSlips sets it too late if progress is shown
	report := a.showProgress(a.say("Invitations"))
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
		return a.showMembers()
	}
	return a.printSlips(all)
}
