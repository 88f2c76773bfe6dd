package adminui

import (
	"cmp"
	"crypto/rand"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/webui/internal/catalogue"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
)

// setup holds the state of one request to the set-up form, which creates the first district of a new installation.
// Every submission carries all the answers so far, so nothing is stored until the user presses Finish.
type setup struct {
	*change
	page  setupPage
	staff []StaffMember
	// workers lists the logins of the staff who handle cases. Only they get a role that is given to a whole unit.
	workers []string
	// These fields hold the secret from the set-up URL, and an idempotency key for the submission. See [signin.Setup].
	link, attempt string
}

// setupPage is the template data for the form that sets up the first district.
type setupPage struct {
	ui.Layout
	Notice             *ui.Banner
	Action             string
	Ward, Code, Pasted *forms.Input
	Hours, Saturday    *forms.Input
	Contact            []*forms.Input // the front desk's telephone, address and e-mail
	Staff              []StaffMember
	Skipped            forms.DiagnosticList[string] // pasted rows that could not be parsed
	Repeated           forms.DiagnosticList[string] // names from pasted rows that were already in the list
	Units              []setupUnit
	Chair              *forms.Input
	Procedures         *forms.Input
	// Common lists the procedures that are visible at first. Rest lists those in a collapsed section.
	Common, Rest  []view.Choice
	Workers       *forms.Input // nil until roles are asked for
	Roles         []*forms.Input
	Administrator *forms.Input
	Warnings      []string // shown once; pressing Finish again accepts them
}

// StaffMember is one person in the staff list of the set-up form. It adds a login, a unit id and any validation
// messages to the row that the user entered.
type StaffMember struct {
	StaffRow
	Login, Remark string
	// NameProblem and EmailProblem are validation errors for the two cells, or "".
	NameProblem, EmailProblem string
	unit                      string // the id of the member's unit
}

// setupUnit is a row in the set-up form's table of units. The units are taken from the staff list that the user pasted.
type setupUnit struct {
	Title string
	Size  int
	Head  *forms.Input
	// These two lists offer the units into which the user can merge this one. The first holds probable duplicates,
	// where this unit's title looks like an abbreviation of theirs. The second holds the rest. See [setup.mergeUnits]
	// for the format of the values.
	Likely, Others []view.Choice
}

// Number converts a zero-based row index to the row number that the page displays.
func (setupPage) Number(i int) int { return i + 1 }

// post returns the form value that selects this member for a role: the unit id and the login, separated by a space.
// [setup.fillRoles] reads such values.
func (m StaffMember) post() string { return m.unit + " " + m.Login }

// setupCalendar names the calendar of holidays for a district that is created with the set-up form.
const setupCalendar = "vietnam"

// SetUp serves /setup, the form that creates the first district of a new installation. No user exists yet, so a secret
// in the URL authorises the request. The district is a ward, or a province if the URL has the parameter "province".
//
// Once the form is complete, SetUp creates the district and redirects its administrator to choose a password.
func SetUp(req *ui.Request) error {
	form := newSetup(req)
	client, err := req.Access.AuthenticateSetup(req.Ctx(), form.link)
	if err != nil {
		// After a double click, the first request has already used up the link. Give the second request the same
		// result.
		if invitation := req.Access.SetupInvitation(req.Ctx(), form.link, form.attempt); invitation != "" {
			return form.redirectToPassword(invitation)
		}
		return err
	}

	// Anonymous callers get only a few seconds to send a body. This caller has a valid link and may be sending a long
	// staff list, so allow a minute. Ignore the error, because not every connection supports deadlines.
	if req.R.ContentLength != 0 {
		_ = http.NewResponseController(req.W).SetReadDeadline(time.Now().Add(time.Minute))
	}
	form.Client = client.InLanguage(req.Lang)
	form.page = setupPage{
		Layout: req.NewPublicLayout(req.Tr("Set up")),
		Action: ui.BuildURL("/setup", url.Values{"link": {form.link}, "attempt": {form.attempt}}),
	}

	if form.Inputs, err = forms.NewInputs(req); err != nil {
		return err
	}

	if req.R.URL.Query().Has("province") {
		return form.setUpProvince()
	}

	administrator, err := form.askEverything()
	if err != nil {
		return err
	}

	// finish redirects on success. If it rejects the input, show the form again with the reason.
	var refused error
	if form.Posted.Has("finish") {
		refused = form.finish(administrator)
		if !forms.IsRefusal(refused) {
			return refused
		}
	} else { // a GET, or another button, such as the one that adds pasted rows
		form.clearEmptyInputErrors()
	}

	status := http.StatusOK
	if refused != nil {
		status, form.page.Notice = form.refusal(refused)
		form.page.Notice.Lines = append(form.page.Notice.Lines, form.page.Warnings...)
	}
	return req.Render(status, "adminui/setup.html", form.page)
}

// newSetup returns the initial state of the set-up form, with an empty district configuration. The URL parameter
// "attempt" is an idempotency key, which lets the server recognise a repeated submission. newSetup generates one if the
// URL has none yet.
func newSetup(req *ui.Request) *setup {
	query := req.R.URL.Query()
	return &setup{
		change: &change{
			Inputs:         forms.Inputs{Language: req.Lang},
			Administration: &Administration{Request: req, file: &organisation.File{Calendar: setupCalendar}},
		},
		link:    query.Get("link"),
		attempt: cmp.Or(query.Get("attempt"), rand.Text()),
	}
}

// askEverything adds all inputs to the set-up form, and builds the district's configuration in s.file from the
// submitted values. It returns the id of the officer who will be the administrator, or "" if none is chosen yet.
//
// The order of the calls matters, because later inputs offer the staff and units from earlier inputs.
func (s *setup) askEverything() (administrator string, err error) {
	s.askWard()
	s.askHours()

	s.askStaff()
	s.askUnits()
	s.askChair()
	administrator = s.askAdministrator()

	if err := s.askProcedures(); err != nil {
		return "", err
	}
	s.askContact()
	s.completeStaff()
	return administrator, nil
}

// askWard adds the inputs for the new district's name and for the code that begins its case numbers.
func (s *setup) askWard() {
	//i18n:keep sample
	name := s.Ask("ward", "text", s.Tr("Name on receipts"), "").WithHint(s.Tr("Such as: Phường An Hòa")).Required()
	s.setName(name)
	s.page.Ward = name
	s.page.Code = s.askCode()
}

// setName sets the new district's title from the name input, and derives the district's id from that title. For
// example, "Phường An Hòa" gets the id "phuong-an-hoa". A name can be given in two languages, as in "Vietnamese |
// English", and the id then comes from the first.
func (s *setup) setName(name *forms.Input) {
	firstLanguage, _, _ := strings.Cut(name.Value(), "|")
	id := organisation.Slug(firstLanguage)

	s.file.Title = name.Title(i18n.Text{})
	s.file.District = id
	s.district.District = id
	s.district.Title = name.Value()
	if id == "" {
		name.Refuse("The name needs a Latin letter or a digit.")
	}
}

// maxStaff is the maximum number of rows in the staff list of the set-up form.
const maxStaff = 500

// askStaff builds the staff list of the set-up form. The list has the rows that are already in the form's table,
// followed by any rows that the user has just pasted from a spreadsheet. askStaff also adds the listed officers and
// their units to s.file.
func (s *setup) askStaff() {
	in := s.Ask("pasted", "long", s.Tr("Paste from a spreadsheet"), "")
	in.WithHint(s.Tr("Columns: name, unit, post and, for notifications, e-mail. If you copy the headings too, the columns can be in any order."))
	pasted, skipped, err := ParseStaff(s.Posted.Get("pasted"))
	if err != nil {
		in.Refuse("%s", ui.Sentence(i18n.ErrorText(err).In(s.Language)))
	} else {
		in.Values = nil // clear the text area, because its rows move into the table
	}

	rows := s.keptRows()
	// Two identical rows in one paste may be two people, so add both. Skip a row as often as the table already has it,
	// so that the user can paste an extended sheet again. Rows with the same e-mail address are one person.
	var repeated []string
	listed := map[StaffRow]int{}
	for _, row := range rows {
		listed[row]++
	}
	for _, row := range pasted {
		if len(rows) > maxStaff {
			break
		}
		if listed[row] > 0 || (row.Email != "" && slices.Contains(rows, row)) {
			listed[row]--
			repeated = append(repeated, row.Name)
		} else {
			rows = append(rows, row)
		}
	}
	if len(rows) > maxStaff {
		rows = rows[:maxStaff]
		in.Refuse("Only the first %d people are added; add the others later.", maxStaff)
	}

	s.mergeUnits(rows)
	for _, row := range rows {
		s.addMember(row)
	}
	s.checkCells()

	s.page.Pasted = in
	s.page.Skipped = forms.NewDiagnosticList(skipped)
	s.page.Repeated = forms.NewDiagnosticList(repeated)
	s.page.Staff = s.staff
}

// keptRows returns the rows of the staff table as the user submitted them. If the user pressed a row's Remove button,
// that row is left out.
func (s *setup) keptRows() (rows []StaffRow) {
	for i := range s.Posted["staff.name"] {
		cell := func(column string) string {
			if cells := s.Posted["staff."+column]; i < len(cells) {
				return CleanCell(cells[i])
			}
			return ""
		}
		if s.Posted.Get("remove") != strconv.Itoa(i) {
			rows = append(rows, StaffRow{cell("name"), cell("unit"), cell("post"), cell("email")})
		}
	}
	return rows
}

// mergeUnits handles the button that merges one unit of the staff list into another, as when a unit's name was spelt in
// two ways. It changes the unit in the affected rows. It also rewrites the values in s.Posted that give a role to the
// old unit. It does nothing if no merge was requested.
func (s *setup) mergeUnits(rows []StaffRow) {
	// The button's value is the id of the old unit, a space, and the title of the unit that remains.
	fromID, toTitle, ok := strings.Cut(s.Posted.Get("merge"), " ")
	if !ok {
		return
	}

	for i := range rows {
		if s.unitID(rows[i].Unit) == fromID {
			rows[i].Unit = CleanCell(toTitle)
		}
	}

	// Update the menus that assign roles. A menu's value is a unit id, optionally followed by a space and an officer
	// id.
	//
	// A hidden input (forms.WasPrefix) holds each menu's previous value. Update that too, or the user would seem to
	// have changed the menu.
	for name, values := range s.Posted {
		isRoleAnswer := strings.HasPrefix(strings.TrimPrefix(name, forms.WasPrefix), "role.")
		unit, _, _ := strings.Cut(values[0], " ")
		if isRoleAnswer && unit == fromID {
			values[0] = s.unitID(toTitle) + strings.TrimPrefix(values[0], fromID)
		}
	}
}

// checkCells validates the name and the e-mail address in each row of the staff list, and sets the row's NameProblem
// and EmailProblem.
func (s *setup) checkCells() {
	diags := source.District("", setupFile(s.file).Text).Diagnostics()
	for i := range s.staff {
		m := &s.staff[i]
		if !isPersonName(m.Name) {
			m.NameProblem = s.Tr("Enter a name in letters. A mark such as (A) may follow it.")
		}
		if slices.ContainsFunc(diags, func(f source.Diagnostic) bool { return strings.HasSuffix(f.Path, "."+m.Login+".email") }) {
			m.EmailProblem = s.Tr("Write it like name@office.example, or leave it empty.")
		}
	}
}

// unitTitle converts the unit cell of a staff row to a unit title. An empty cell becomes "Office". A "|" becomes "/",
// because "|" separates the two languages of a title.
func (s *setup) unitTitle(cell string) string {
	return cmp.Or(strings.ReplaceAll(cell, "|", "/"), s.Tr("Office"))
}

// unitID derives a unit id from the unit's name, as written in a row of the staff list. The set-up reserves two ids for
// units that it may create itself. If the derived id is one of those, unitID appends "-2".
func (s *setup) unitID(cell string) string {
	id := cmp.Or(organisation.Slug(s.unitTitle(cell)), "unit")
	if id == ui.OutsideUnit || id == committeeUnit {
		id += "-2"
	}
	return id
}

// addMember adds one row of the staff list to s.staff and to the district's configuration. It creates the row's unit if
// necessary, and generates a login from the name. Rows with the same name count as different people, unless they also
// have the same non-empty e-mail address.
func (s *setup) addMember(row StaffRow) {
	member := StaffMember{StaffRow: row, unit: s.unitID(row.Unit)}
	if s.file.Unit(member.unit) == nil {
		s.file.Units = append(s.file.Units, organisation.Unit{
			ID:    member.unit,
			Title: i18n.Verbatim(s.unitTitle(row.Unit)),
			Level: catalogue.CommuneLevel,
		})
	}

	// One person can have several rows, such as one for each of their units. Those rows share a login.
	isSamePerson := func(other StaffMember) bool {
		return row.Email != "" && other.Email == row.Email && other.Name == row.Name
	}
	if i := slices.IndexFunc(s.staff, isSamePerson); i >= 0 {
		member.Login = s.staff[i].Login
	} else {
		member.Login = organisation.NewID(row.Name, s.file.HasOfficer)
	}

	s.file.SetPost(member.unit, member.Login, nil)
	s.file.SetPerson(member.Login, organisation.Person{Name: row.Name, Login: member.Login, Email: row.Email})
	s.staff = append(s.staff, member)
}

// people returns the staff of one unit as options for a menu, or all the staff if unit is "". The second result is the
// menu's default: the login of the first person whose job title matches the given pattern, or "" if there is none.
func (s *setup) people(unit string, post *regexp.Regexp) (choices []view.Choice, likely string) {
	namesakes := organisation.Namesakes(s.file.People())
	for _, member := range s.staff {
		if unit != "" && member.unit != unit {
			continue
		}
		if likely == "" && member.hasPost(post) {
			likely = member.Login
		}

		if !forms.HasChoice(choices, member.Login) { // one person can have several rows
			name := cmp.Or(namesakes[member.Login], member.Name)
			title := strings.TrimSuffix(name+", "+cmp.Or(member.Post, member.Unit), ", ")
			choices = append(choices, view.Choice{Value: member.Login, Title: title})
		}
	}
	return choices, likely
}

// askUnits builds the set-up form's table of units. Each row has a menu to choose the unit's head, and buttons to merge
// the unit into another unit.
func (s *setup) askUnits() {
	for i := range s.file.Units {
		unit := &s.file.Units[i]
		members, likely := s.people(unit.ID, headPost)
		row := setupUnit{Title: unit.Title.VI, Size: len(members)}
		row.Head = s.Choose("head."+unit.ID, s.Tr("Head"), likely, s.Tr("Nobody yet"), members)
		unit.Head = row.Head.Value()

		for _, other := range s.file.Units {
			if other.ID == unit.ID {
				continue
			}
			merge := view.Choice{Value: unit.ID + " " + other.Title.VI, Title: other.Title.VI}
			// Suggest a merge if this unit's title abbreviates the other's, because they are probably the same unit.
			// Merge only into a title that is at least as long, so that the full spelling survives.
			if len(merge.Title) >= len(row.Title) && organisation.Abbreviates(row.Title, merge.Title) {
				row.Likely = append(row.Likely, merge)
			} else {
				row.Others = append(row.Others, merge)
			}
		}
		s.page.Units = append(s.page.Units, row)
	}
}

// noChair is the menu value which says that the district's chair is not in the staff list. It cannot clash with a
// login, because logins contain no spaces.
const noChair = "no chair"

// askChair adds the menu for choosing the chair, who leads the district. The chosen officer becomes the head of the top
// unit, and so oversees all units. The user must answer, but can choose "Not in this list".
func (s *setup) askChair() {
	choices, likely := s.people("", chairPost)
	choices = append(choices, view.Choice{Value: noChair, Title: s.Tr("Not in this list")})
	s.page.Chair = s.chooseChair(likely, "", choices).Required()
	if chair := s.page.Chair.Value(); chair != "" && chair != noChair {
		s.setChair(chair)
	}
}

// askAdministrator adds the menu in which the person doing the set-up picks themselves from the staff list. It gives
// that officer the administrator role, and returns the officer's id, or "" if nobody is chosen yet.
func (s *setup) askAdministrator() string {
	all, _ := s.people("", chairPost)
	in := s.Choose("administrator", s.Tr("Who are you?"), "", "", all).Required()
	s.page.Administrator = in.WithHint(s.Tr("You become the administrator. Have a phone with an authenticator app at hand."))
	if i := slices.IndexFunc(s.staff, func(m StaffMember) bool { return m.Login == in.Value() }); i >= 0 {
		s.file.SetPost(s.staff[i].unit, in.Value(), []string{organisation.Administrator})
	}
	return in.Value()
}

// commonProcedures lists the procedures that the set-up form always shows. Other procedures are in a collapsed section
// unless they are ticked.
var commonProcedures = []string{
	"certified-copy",
	"certified-signature",
	"birth-registration",
	"marital-status-certificate",
	"household-business",
	"house-construction-permit",
}

// askProcedures adds the check boxes that select which procedures the new district will run. If the staff list is not
// empty, it also adds the menus that say who performs each role of the selected procedures.
func (s *setup) askProcedures() error {
	ticked, added, err := s.tickProcedures()
	if err != nil {
		return err
	}
	s.page.Procedures = ticked

	// The catalogue is long, so collapse the procedures that are neither ticked nor common. def is nil for a procedure
	// that motcua does not ship.
	for _, choice := range ticked.Choices {
		switch def := catalogue.Shipped()[choice.Value]; {
		case def != nil && slices.Equal(def.Open.By, []string{procedure.ByParent}):
			// This procedure is only for child cases, so do not list it. It is selected automatically with any
			// procedure that opens such cases.
		case ticked.Has(choice.Value) || slices.Contains(commonProcedures, choice.Value):
			s.page.Common = append(s.page.Common, choice)
		default:
			s.page.Rest = append(s.page.Rest, choice)
		}
	}

	// Record the titles of the roles, so that warnings can show a title instead of an id.
	s.district.Roles = map[string]string{}
	for _, role := range s.neededRoles(added) {
		s.district.Roles[role.Name] = role.Title.In(s.Lang)
	}

	if s.staff == nil || added == nil {
		return nil
	}
	s.askWorkers()
	firstRoleInput := len(s.All)
	s.fillRoles(added)
	s.page.Roles = s.All[firstRoleInput:]
	return nil
}

// completeStaff finishes the staff list after all roles have been given out. Officers without any role get a read-only
// role, so that they can still sign in. Each row also gets a remark if the user should check it, as for a duplicate
// name.
func (s *setup) completeStaff() {
	s.district.Names = map[string]string{}
	for i := range s.staff {
		member := &s.staff[i]
		s.district.Names[member.Login] = member.Name

		var remarks []string
		hasNamesake := slices.ContainsFunc(s.staff, func(other StaffMember) bool {
			return other.Name == member.Name && other.Login != member.Login
		})
		if hasNamesake {
			remarks = append(remarks, s.Tr("duplicate name: if both rows are the same person, remove one"))
		}

		hasRole := slices.ContainsFunc(s.file.Units, func(u organisation.Unit) bool { return u.HasMember(member.Login) })
		if !hasRole {
			s.file.SetPost(member.unit, member.Login, []string{organisation.ListReader})
			if len(s.page.Roles) > 0 { // until roles are asked for, nearly every row would get this remark
				remarks = append(remarks, s.Tr("has no role in any procedure; can only read"))
			}
		}
		member.Remark = strings.Join(remarks, "; ")
	}
}

// clearEmptyInputErrors clears the validation errors of required inputs that are still empty. It is called when the
// set-up form is shown without Finish having been pressed, because the user is still filling it in.
func (s *setup) clearEmptyInputErrors() {
	for _, in := range s.All {
		if in.IsRequired && s.Posted.Get(in.Name) == "" {
			in.Problem = ""
		}
	}
}

// finish handles the Finish button of the set-up form. It creates the district, with the given officer as its first
// administrator, and redirects.
//
// It stores nothing and returns a validation error if an input is missing or invalid. It does the same if the form has
// something new for the user to review, such as a warning or staff who were just pasted in.
func (s *setup) finish(administrator string) error {
	if err := s.Check(); err != nil {
		return err
	}
	hasProblem := func(member StaffMember) bool { return member.NameProblem != "" || member.EmailProblem != "" }
	if slices.ContainsFunc(s.staff, hasProblem) {
		return ui.BadRequest(nil, "nothing is recorded yet: correct the marked cells of the staff list")
	}

	// Show newly pasted staff and the form's own guesses, such as who heads a unit, before storing them. A menu holds a
	// new guess if its value differs from what the browser sent.
	hasNewRows := strings.TrimSpace(s.Posted.Get("pasted")) != ""
	isUnseen := func(in *forms.Input) bool { return in.Kind == "select" && in.Value() != s.Posted.Get(in.Name) }
	if hasNewRows || slices.ContainsFunc(s.All, isUnseen) {
		return ui.BadRequest(nil, "nothing is recorded yet: check the staff list and the roles, then press Finish again")
	}

	if err := s.collectWarnings(); err != nil {
		return err
	}
	// The "warned" field lists the warnings that the user has already seen, so pressing Finish a second time accepts
	// them.
	isNewWarning := func(warning string) bool { return !slices.Contains(s.Posted["warned"], warning) }
	if slices.ContainsFunc(s.page.Warnings, isNewWarning) {
		return ui.BadRequest(nil, "nothing is recorded yet: fix the warnings shown, or press Finish again to accept them")
	}

	return s.create(administrator)
}

// create stores the new district with the given officer as its administrator, and redirects to the page for choosing a
// password.
func (s *setup) create(administrator string) error {
	invitation, err := s.Access.SetUp(s.Ctx(), signin.Setup{
		Link:          s.link,
		Attempt:       s.attempt,
		File:          setupFile(s.file),
		Administrator: view.Identity{District: s.file.District, Officer: administrator},
	})
	if err != nil {
		return err
	}
	return s.redirectToPassword(invitation)
}

// collectWarnings validates the new district's configuration by loading it in a dry run. It appends the resulting
// warnings to s.page.Warnings, without duplicates.
func (s *setup) collectWarnings() error {
	trial := *s.file
	trial.Sessions = s.file.Sessions[:1] // omit Saturday: the form already warns that those hours do not count
	files := []source.File{setupFile(&trial)}
	tried, err := admin.For(s.Client).LoadDistricts(s.Ctx(), files, admin.LoadOptions{DryRun: true})
	if err != nil {
		return err
	}

	for _, caution := range tried.Districts[0].Cautions {
		if warning := s.formatForUser(caution); !slices.Contains(s.page.Warnings, warning) {
			s.page.Warnings = append(s.page.Warnings, warning)
		}
	}
	return nil
}

// setupFile formats a district's configuration as a YAML file that the engine can load.
func setupFile(f *organisation.File) source.File {
	return source.File{Name: "setup", Text: source.FormatDistrict(f)}
}

// redirectToPassword ends the set-up by redirecting the new administrator to choose a password. The invitation is a
// token that permits this. Afterwards the administrator of a province goes on to import its districts, and any other
// administrator goes on to invite the staff.
func (s *setup) redirectToPassword(invitation string) error {
	next := "/admin/invitation"
	if s.R.URL.Query().Has("province") {
		next = "/admin/members"
	}
	return s.Redirect(ui.BuildURL("/password", url.Values{"invitation": {invitation}, "next": {next}}))
}
