package adminui

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/view"
)

// absencesPage is the template data for the list of the officers whose leave the user may record.
type absencesPage struct {
	adminLayout
	Staff adminSection
}

// Absence serves the pages on which a head or an administrator records leave. Without the URL parameter "officer", it
// lists the officers. With it, it serves the form for that officer's leave and substitute. If the parameter "from" is a
// date, the form edits or cancels the leave that starts on that date.
func (a *Administration) Absence() error {
	id := a.R.URL.Query().Get("officer")
	if err := a.Client.Can(a.Ctx(), auth.OpLeaveRecord, id); err != nil {
		return err
	}
	staff := a.absentees()
	if id == "" {
		return a.listAbsences(staff)
	}
	if !forms.HasChoice(staff, id) {
		return errGone
	}

	form, err := forms.NewInputs(a.Request)
	if err != nil {
		return err
	}
	a.file = new(organisation.File) // a head may not read the district's file
	c := &change{Administration: a, Inputs: form}
	leave, err := c.askLeave(id, staff)
	if err != nil {
		return err
	}

	page := &changePage{
		adminLayout: a.newAdminLayout(a.Tr("Absence of %s", a.district.OfficerName(id))),
		Lead:        a.Tr("A substitute can work on the absent officer's cases. Due dates do not change. Both officers are told, and the history of changes names who recorded the absence."),
		Action:      a.R.URL.RequestURI(),
		Inputs:      c.All,
	}
	return c.serve(page, func(page *changePage) (bool, error) { return c.submitLeave(page, leave) })
}

// absentees returns the officers whose leave the user may record, sorted by name.
func (a *Administration) absentees() (list []view.Choice) {
	ids := map[string]bool{}
	for _, unit := range a.district.Units {
		for id := range unit.Officers {
			ids[id] = true
		}
	}
	for id := range ids {
		if a.Client.Can(a.Ctx(), auth.OpLeaveRecord, id) == nil {
			list = append(list, view.Choice{Value: id, Title: a.district.OfficerName(id)})
		}
	}
	return forms.SortedChoices(a.Lang, list)
}

func (a *Administration) listAbsences(staff []view.Choice) error {
	page := absencesPage{adminLayout: a.newAdminLayout(a.Tr("Absences")), Staff: adminSection{Title: a.Tr("Staff")}}
	if a.R.URL.Query().Has("recorded") {
		page.Notice = a.recordedNotice(0)
	}
	for _, officer := range staff {
		details, links := a.absencesOf(officer.Value)
		row := adminRow{Title: officer.Title, Detail: strings.Join(details, "; "), Actions: links}
		page.Staff.Rows = append(page.Staff.Rows, row)
	}
	return a.Render(http.StatusOK, "adminui/absences.html", page)
}

// absencesOf describes an officer's current and future absences, and returns the links that add and edit them.
func (a *Administration) absencesOf(officer string) (details []string, links []link) {
	links = []link{a.link("Record an absence", ui.AbsencePath, "officer", officer)}
	for _, leave := range a.district.Leave {
		if leave.Officer != officer || leave.To < a.today {
			continue
		}
		days := dateRange(a.Cal.Zone(), leave.From, leave.To)
		detail := a.Tr("away %s", days)
		if leave.Substitute != "" {
			detail += ", " + a.district.OfficerName(leave.Substitute) + a.Tr(" is the substitute")
		}
		details = append(details, detail)

		address := a.url(ui.AbsencePath, "officer", officer, "from", leave.From.String())
		links = append(links, link{a.Tr("Edit the absence %s", days), address})
	}
	return details, links
}

// askLeave adds the inputs for an officer's leave, and returns the change that they describe. staff lists the officers
// whom the user may name as the substitute.
func (c *change) askLeave(officer string, staff []view.Choice) (admin.LeaveChange, error) {
	leave := admin.LeaveChange{Leave: engine.Leave{Officer: officer, From: c.today}}
	begins, isEdited := calendar.ParseDate(c.R.URL.Query().Get("from"))
	if isEdited {
		i := slices.IndexFunc(c.district.Leave, func(l view.Leave) bool { return l.Officer == officer && l.From == begins })
		if i < 0 { // somebody changed or cancelled the leave after the link was shown
			return leave, errGone
		}
		leave = admin.LeaveChange{Leave: engine.Leave(c.district.Leave[i]), Replaces: begins}
	}

	// An administrator may have named somebody whom a head could not.
	if leave.Substitute != "" && !forms.HasChoice(staff, leave.Substitute) {
		staff = append(staff, view.Choice{Value: leave.Substitute, Title: c.district.OfficerName(leave.Substitute)})
	}
	from := c.Ask("from", "date", c.Tr("First day"), forms.DateValue(leave.From)).Required()
	to := c.Ask("to", "date", c.Tr("Last day"), forms.DateValue(leave.To)).Required()
	substitute := c.Choose("substitute", c.Tr("Substitute"), leave.Substitute, c.Tr("Nobody"), c.colleagues(officer, staff))
	leave.From = from.Date()
	leave.To = to.Date()
	leave.Substitute = substitute.Value()
	if leave.To < leave.From {
		to.Refuse("The last day is before the first.")
	}
	leave.Cancel = isEdited && c.Confirm("cancel", c.Tr("Cancel this absence"), false)
	return leave, nil
}

// submitLeave is like [change.submit], for the form of an absence. That form changes only one leave, so other people's
// changes do not make it stale.
func (c *change) submitLeave(page *changePage, leave admin.LeaveChange) (isDone bool, err error) {
	if err := c.Check(); err != nil {
		return false, err
	}

	digest := fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, leave)))
	leave.DryRun = c.Posted.Get("confirm") != digest || c.Withheld != nil
	c.effect, err = admin.For(c.Client).RecordLeave(c.Ctx(), leave)
	if err != nil || !leave.DryRun {
		return err == nil, err
	}
	page.Preview = c.newPreview(digest)
	return false, c.Withheld
}
