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
	"github.com/motcua/motcua/engine/auth/signin"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// setup is the change that makes the first district out of nothing. The form holds all that was
// entered, so nothing is stored before the end.
type setup struct {
	*change
	page  setupPage
	staff []staffMember
	// link and attempt are those of [signin.Setup].
	link, attempt string
}

type setupPage struct {
	ui.Layout
	Notice             *ui.Banner
	Action             string
	Ward, Code, Pasted *forms.Input
	Hours, Saturday    *forms.Input
	Contact            []*forms.Input // of the desk
	Staff              []staffMember
	Skipped            forms.DiagnosticList[string] // pasted rows that were not understood
	Repeated           forms.DiagnosticList[string] // the names in pasted rows that were taken only once
	Units              []setupUnit
	Chair              *forms.Input
	Procedures         *forms.Input
	// Common are the procedures that are shown at once, and Rest the folded ones.
	Common, Rest  []view.Choice
	Roles         []*forms.Input
	Administrator *forms.Input
	Warnings      []string // they have been shown, so they hold up no further Finish
}

// staffMember is a row of the staff list, with what the set-up has made of it.
type staffMember struct {
	staffRow
	Login, Remark string
	// NameProblem and EmailProblem say why a cell cannot stay as it is.
	NameProblem, EmailProblem string
	unit                      string // the id
}

// setupUnit is a unit that the staff list names.
type setupUnit struct {
	Title string
	Size  int
	Head  *forms.Input
	// Likely is the unit that this one seems to abbreviate, if any, and Others are the rest. The values merge the two.
	Likely, Others []view.Choice
}

// Number returns the number of the row with index i.
func (setupPage) Number(i int) int { return i + 1 }

// post returns the member as an answer of [change.fillRoles].
func (m staffMember) post() string { return m.unit + " " + m.Login }

// setupCalendar is the calendar of a ward that is set up in the browser.
const setupCalendar = "vietnam"

// SetUp shows the form of the first run. Once that is complete, it creates the ward and leads its
// administrator on to choose a password.
func SetUp(req *ui.Request) error {
	form := newSetup(req)
	client, err := req.Access.AuthenticateSetup(req.Ctx(), form.link)
	if err != nil {
		// In a double click, the first request has used up the link. The second one gets its result.
		if invitation := req.Access.SetupInvitation(req.Ctx(), form.link, form.attempt); invitation != "" {
			return form.leadToPassword(invitation)
		}
		return err
	}

	// An anonymous caller gets only seconds to send a body. The link stands for a sign-in, and the staff may be many,
	// so a request with a body gets longer. Not every connection supports deadlines.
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

	// finish redirects if it succeeds. If it refuses, the form is shown again with the reason.
	var refused error
	if form.Posted.Has("finish") {
		refused = form.finish(administrator)
		if !forms.IsRefusal(refused) {
			return refused
		}
	} else { // the form is only shown, or another button was pressed, such as the one that adds the pasted rows
		form.forgiveGaps()
	}

	status := http.StatusOK
	if refused != nil {
		status, form.page.Notice = form.refusal(refused)
		form.page.Notice.Lines = append(form.page.Notice.Lines, form.page.Warnings...)
	}
	return req.Render(status, "adminui/setup.html", form.page)
}

// newSetup begins a set-up with an empty district file.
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

// askEverything builds the whole form, and the district file from its answers. It returns the id of the
// administrator, or "". The order matters: the later questions offer the staff and units of the earlier ones.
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

// askWard asks for the name and the code of the ward.
func (s *setup) askWard() {
	//i18n:keep sample
	name := s.Ask("ward", "text", s.Tr("Name on receipts"), "").WithHint(s.Tr("Such as: Phường An Hòa")).Required()
	s.setName(name)
	s.page.Ward = name
	s.page.Code = s.askCode()
}

// setName gives the district its title, and an id that is made of it.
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

// maxStaff is the most people that a set-up takes.
const maxStaff = 500

// askStaff adds the pasted rows to those that the form has kept, and puts them into the file.
func (s *setup) askStaff() {
	in := s.Ask("pasted", "long", s.Tr("Paste from a spreadsheet"), "")
	in.WithHint(s.Tr("Columns: name, unit, post and, for notifications, e-mail. If you copy the headings too, the columns can be in any order."))
	in.Values = nil // the pasted rows move into the table

	rows := s.keptRows()
	pasted, skipped := parseStaff(s.Posted.Get("pasted"))
	// Two equal rows in one paste may be namesakes, so the user is told that only one was taken. A row that the table
	// already has is dropped silently, so that a sheet can be pasted again with additions.
	var repeated []string
	isSeen := map[staffRow]bool{}
	for _, row := range pasted {
		if len(rows) > maxStaff {
			break
		}
		if isSeen[row] {
			repeated = append(repeated, row.Name)
		} else if !slices.Contains(rows, row) {
			rows = append(rows, row)
		}
		isSeen[row] = true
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

// keptRows returns the rows of the form's table as the user has edited them, without one that they have removed.
func (s *setup) keptRows() (rows []staffRow) {
	for i := range s.Posted["staff.name"] {
		cell := func(column string) string {
			if cells := s.Posted["staff."+column]; i < len(cells) {
				return cleanCell(cells[i])
			}
			return ""
		}
		if s.Posted.Get("remove") != strconv.Itoa(i) {
			rows = append(rows, staffRow{cell("name"), cell("unit"), cell("post"), cell("email")})
		}
	}
	return rows
}

// mergeUnits gives the rows of one unit the title of another, if the user has asked for that. The answers for roles
// that name the first unit then name the second.
func (s *setup) mergeUnits(rows []staffRow) {
	// A button that merges sends the id of the first unit and the title of the second, with a space between.
	fromID, toTitle, ok := strings.Cut(s.Posted.Get("merge"), " ")
	if !ok { // no such button was pressed
		return
	}

	for i := range rows {
		if s.unitID(rows[i].Unit) == fromID {
			rows[i].Unit = cleanCell(toTitle)
		}
	}

	// The answer for a role is a unit's id, which an officer's id may follow after a space. The hidden input with the
	// value that was shown (forms.WasPrefix) is rewritten too. Otherwise the two would differ, and Ask would take an
	// untouched suggestion for the user's own choice, instead of replacing it with the suggestion for the merged staff.
	for name, values := range s.Posted {
		isRoleAnswer := strings.HasPrefix(strings.TrimPrefix(name, forms.WasPrefix), "role.")
		unit, _, _ := strings.Cut(values[0], " ")
		if isRoleAnswer && unit == fromID {
			values[0] = s.unitID(toTitle) + strings.TrimPrefix(values[0], fromID)
		}
	}
}

// checkCells marks the cells for which the district's file would be refused.
func (s *setup) checkCells() {
	diags := source.District("", setupFile(s.file).Text).Diagnostics()
	for i := range s.staff {
		m := &s.staff[i]
		if !isPersonName(m.Name) {
			m.NameProblem = s.Tr("Enter a name, in letters only.")
		}
		if slices.ContainsFunc(diags, func(f source.Diagnostic) bool { return strings.HasSuffix(f.Path, "."+m.Login+".email") }) {
			m.EmailProblem = s.Tr("Write it like name@office.example, or leave it empty.")
		}
	}
}

// unitTitle returns the title of the unit that a cell names.
func (s *setup) unitTitle(cell string) string {
	return cmp.Or(strings.ReplaceAll(cell, "|", "/"), s.Tr("Office"))
}

// unitID returns the id of the unit that a cell names.
func (s *setup) unitID(cell string) string {
	id := cmp.Or(organisation.Slug(s.unitTitle(cell)), "unit")
	if id == ui.OutsideUnit || id == committeeUnit {
		id += "-2"
	}
	return id
}

// addMember puts a row into the file. Namesakes are different people, unless they have the same e-mail address.
func (s *setup) addMember(row staffRow) {
	member := staffMember{staffRow: row, unit: s.unitID(row.Unit)}
	if s.file.Unit(member.unit) == nil {
		s.file.Units = append(s.file.Units, organisation.Unit{
			ID:    member.unit,
			Title: i18n.Verbatim(s.unitTitle(row.Unit)),
			Level: catalogue.CommuneLevel,
		})
	}

	// One person can have several rows, such as one for each of their units. Those rows share a login.
	isSamePerson := func(other staffMember) bool {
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

// people returns the staff of a unit as choices, or all staff for "". likely is the first whose post matches, or "".
func (s *setup) people(unit string, post *regexp.Regexp) (choices []view.Choice, likely string) {
	for _, member := range s.staff {
		if unit != "" && member.unit != unit {
			continue
		}
		if likely == "" && member.hasPost(post) {
			likely = member.Login
		}

		if !forms.HasChoice(choices, member.Login) { // one person can have several rows
			title := strings.TrimSuffix(member.Name+", "+cmp.Or(member.Post, member.Unit), ", ")
			choices = append(choices, view.Choice{Value: member.Login, Title: title})
		}
	}
	return choices, likely
}

// askUnits asks who heads each unit, and offers to merge it into another.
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
			// A title that abbreviates another probably names the same unit, so that merge is offered as likely. A
			// merge keeps the other unit's title, so the likely one must not lead to a shorter title.
			if len(merge.Title) >= len(row.Title) && organisation.Abbreviates(row.Title, merge.Title) {
				row.Likely = append(row.Likely, merge)
			} else {
				row.Others = append(row.Others, merge)
			}
		}
		s.page.Units = append(s.page.Units, row)
	}
}

// noChair is the answer of a ward whose chair does not use motcua. No login has a space.
const noChair = "no chair"

// askChair asks who the chair is. A ward must answer, because the chair oversees all units.
func (s *setup) askChair() {
	choices, likely := s.people("", chairPost)
	choices = append(choices, view.Choice{Value: noChair, Title: s.Tr("Not in this list")})
	s.page.Chair = s.chooseChair(likely, "", choices).Required()
	if chair := s.page.Chair.Value(); chair != "" && chair != noChair {
		s.putUnder(chair)
	}
}

// askAdministrator asks who of the staff the user is, and returns their id, or "".
func (s *setup) askAdministrator() string {
	all, _ := s.people("", chairPost)
	in := s.Choose("administrator", s.Tr("Who are you?"), "", "", all).Required()
	s.page.Administrator = in.WithHint(s.Tr("You become the administrator. Have a phone with an authenticator app at hand."))
	if i := slices.IndexFunc(s.staff, func(m staffMember) bool { return m.Login == in.Value() }); i >= 0 {
		s.file.SetPost(s.staff[i].unit, in.Value(), []string{organisation.Administrator})
	}
	return in.Value()
}

// commonProcedures are offered before the others.
var commonProcedures = []string{
	"certified-copy",
	"certified-signature",
	"birth-registration",
	"marital-status-certificate",
	"household-business",
	"house-construction-permit",
}

// askProcedures asks which procedures the ward runs and, once there is staff, who has each of their roles.
func (s *setup) askProcedures() error {
	ticked, added, err := s.tickProcedures()
	if err != nil {
		return err
	}
	s.page.Procedures = ticked

	// The catalogue is long, so a procedure that is neither ticked nor common is folded away. def is nil for a
	// procedure that motcua does not ship.
	for _, choice := range ticked.Choices {
		switch def := catalogue.Shipped()[choice.Value]; {
		case def != nil && slices.Equal(def.Open.By, []string{procedure.ByParent}):
			// Only another case can open it, so it is not offered. tickProcedures may tick it with its parent.
		case ticked.Has(choice.Value) || slices.Contains(commonProcedures, choice.Value):
			s.page.Common = append(s.page.Common, choice)
		default:
			s.page.Rest = append(s.page.Rest, choice)
		}
	}

	// With these titles, a warning about the file names a role in words instead of by its id.
	s.district.Roles = map[string]string{}
	for _, role := range s.neededRoles(added) {
		s.district.Roles[role.Name] = role.Title.In(s.Lang)
	}

	firstRoleInput := len(s.All)
	if s.staff != nil {
		s.fillRoles(added, s.suggest)
	}
	s.page.Roles = s.All[firstRoleInput:]
	return nil
}

// completeStaff lets those without a role sign in too, and says in each row what the user should check.
func (s *setup) completeStaff() {
	s.district.Names = map[string]string{}
	for i := range s.staff {
		member := &s.staff[i]
		s.district.Names[member.Login] = member.Name

		var remarks []string
		hasNamesake := slices.ContainsFunc(s.staff, func(other staffMember) bool {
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

// forgiveGaps drops the complaints about empty inputs, which are too early before the end.
func (s *setup) forgiveGaps() {
	for _, in := range s.All {
		if in.IsRequired && s.Posted.Get(in.Name) == "" {
			in.Problem = ""
		}
	}
}

// finish creates the ward, unless an answer is missing or wrong, or the user has yet to see a pasted row, a suggested
// answer or a warning.
func (s *setup) finish(administrator string) error {
	if err := s.Check(); err != nil {
		return err
	}
	hasProblem := func(member staffMember) bool { return member.NameProblem != "" || member.EmailProblem != "" }
	if slices.ContainsFunc(s.staff, hasProblem) {
		return ui.BadRequest(nil, "nothing is recorded yet: correct the marked cells of the staff list")
	}

	// Rows that were just pasted, and answers that were just suggested, have not been on the user's screen. The answers
	// that are guessed from the staff are all selects, and a new guess differs from what the browser has sent.
	hasNewRows := strings.TrimSpace(s.Posted.Get("pasted")) != ""
	isUnseen := func(in *forms.Input) bool { return in.Kind == "select" && in.Value() != s.Posted.Get(in.Name) }
	if hasNewRows || slices.ContainsFunc(s.All, isUnseen) {
		return ui.BadRequest(nil, "nothing is recorded yet: check the staff and who does what, then press Finish again")
	}

	if err := s.collectWarnings(); err != nil {
		return err
	}
	// The form sends back as "warned" the warnings that it has shown, so a second Finish accepts them.
	isNewWarning := func(warning string) bool { return !slices.Contains(s.Posted["warned"], warning) }
	if slices.ContainsFunc(s.page.Warnings, isNewWarning) {
		return ui.BadRequest(nil, "nothing is recorded yet: fix the warnings shown, or press Finish again to accept them")
	}

	return s.create(administrator)
}

// create records the district, and leads its administrator on.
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
	return s.leadToPassword(invitation)
}

// collectWarnings loads the district file as a dry run, and adds its warnings to the page.
func (s *setup) collectWarnings() error {
	trial := *s.file
	trial.Sessions = s.file.Sessions[:1] // without Saturday: the form has already said that counter hours do not count
	files := []source.File{setupFile(&trial)}
	tried, err := admin.For(s.Client).LoadDistricts(s.Ctx(), files, admin.LoadOptions{DryRun: true})
	if err != nil {
		return err
	}

	for _, caution := range tried.Districts[0].Cautions {
		if warning := s.inWords(caution); !slices.Contains(s.page.Warnings, warning) {
			s.page.Warnings = append(s.page.Warnings, warning)
		}
	}
	return nil
}

func setupFile(f *organisation.File) source.File {
	return source.File{Name: "setup", Text: source.FormatDistrict(f)}
}

// leadToPassword sends the administrator to choose a password, and from there to invite the staff of a ward, or to
// upload the workbook of a province.
func (s *setup) leadToPassword(invitation string) error {
	next := "/admin/invitation"
	if s.R.URL.Query().Has("province") {
		next = "/admin/members"
	}
	return s.Redirect(ui.BuildURL("/password", url.Values{"invitation": {invitation}, "next": {next}}))
}
