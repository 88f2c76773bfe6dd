package webui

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

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/signin"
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
	isListOnly    bool
}

type setupPage struct {
	layout
	Notice             *banner
	Action             string
	Ward, Code, Pasted *input
	Saturday           *input
	Staff              []staffMember
	Skipped            []string // pasted rows that were not understood
	Repeated           []string // the names in pasted rows that were taken only once
	Units              []setupUnit
	Chair              *input
	Procedures         *input
	// Common are the procedures that are shown at once, and Rest the folded ones.
	Common, Rest  []view.Choice
	Roles         []*input
	Administrator *input
	Warnings      []string // they have been shown, so they hold up no further Finish
	// ListWard and ListUser are what was typed beside a list.
	ListWard, ListUser string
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
	Head  *input
	// Likely is the unit that this one seems to abbreviate, if any, and Others are the rest. The values merge the two.
	Likely, Others []view.Choice
}

// Number returns the number of the row with index i.
func (setupPage) Number(i int) int { return i + 1 }

// post returns the member as an answer of [change.fillRoles].
func (m staffMember) post() string { return m.unit + " " + m.Login }

// setupCalendar is the calendar of a ward that is set up in the browser.
const setupCalendar = "vietnam"

// setUp shows the form of the first run. Once that is complete, it creates the ward and leads its
// administrator on to choose a password.
func (req *request) setUp() error {
	q := req.r.URL.Query()
	s := &setup{link: q.Get("link"), attempt: cmp.Or(q.Get("attempt"), rand.Text()), isListOnly: q.Has("list")}
	s.change = &change{inputs: inputs{language: req.lang}, administration: &administration{request: req, file: &organisation.File{Calendar: setupCalendar}}}
	client, err := req.Access.AuthenticateSetup(req.ctx(), s.link)
	if err != nil {
		if invitation := req.Access.SetupInvitation(req.ctx(), s.link, s.attempt); invitation != "" { // the second half of a double click
			return s.leadToPassword(invitation)
		}
		return err
	}
	if req.r.ContentLength != 0 { // the form may have lists, and the link stands for a sign-in
		_ = http.NewResponseController(req.w).SetReadDeadline(time.Now().Add(time.Minute)) // not every connection supports deadlines
	}
	s.client = client.In(req.lang)
	s.page = setupPage{
		layout: req.newPublicLayout(req.say("Set up")), Action: buildURL("/setup", url.Values{"link": {s.link}, "attempt": {s.attempt}}),
	}
	var refused error
	if s.isListOnly && req.r.Method == http.MethodPost {
		if refused = s.externalOnly(); !isRefusal(refused) {
			return refused
		}
	} else if s.inputs, err = req.newInputs(); err != nil {
		return err
	}
	s.askWard()
	s.askSaturday()
	s.askStaff()
	s.askUnits()
	s.askChair()
	administrator := s.askAdministrator()
	if err := s.askProcedures(); err != nil {
		return err
	}
	s.completeStaff()
	if !s.posted.Has("finish") {
		s.forgiveGaps()
	} else if refused = s.finish(administrator); !isRefusal(refused) {
		return refused
	}
	status := http.StatusOK
	if refused != nil {
		status, s.page.Notice = s.refusal(refused)
		s.page.Notice.Lines = append(s.page.Notice.Lines, s.page.Warnings...)
	}
	return req.render(status, "setup.html", s.page)
}

func (s *setup) askWard() {
	//i18n:keep sample
	in := s.ask("ward", "text", s.say("Name on receipts"), "").hint(s.say("Such as: Phường An Hòa")).required()
	s.page.Ward = in
	s.file.Title = in.title(i18n.Text{})
	s.file.District = slug(strings.Split(in.Value(), "|")[0])
	if s.district.District, s.district.Title = s.file.District, in.Value(); s.file.District == "" {
		in.refuse("The name needs a Latin letter or a digit.")
	}
	s.page.Code = s.askCode()
}

// askSaturday asks when the counter is open on Saturdays. The other days keep the hours of the calendar.
func (s *setup) askSaturday() {
	in := s.ask("saturday", "text", s.say("Counter hours on Saturday"), "")
	s.page.Saturday = in.hint(s.say("If any, such as 08:00-12:00. Applicants see these hours, but they do not count towards time limits."))
	if in.Value() == "" {
		return
	}
	saturday := calendar.Sessions{Days: 1 << time.Saturday}
	for typed := range strings.SplitSeq(strings.NewReplacer(" ", "", "–", "-").Replace(in.Value()), ",") {
		span, ok := calendar.ParseSpan(typed)
		if !ok || slices.ContainsFunc(saturday.Hours, func(earlier calendar.Span) bool { return span.From < earlier.To }) {
			in.refuse("Write the hours like 08:00-12:00.")
			return
		}
		saturday.Hours = append(saturday.Hours, span)
	}
	s.file.Sessions = []calendar.Sessions{saturday}
}

// maxSlug is the most bytes of an id that is made of a title.
const maxSlug = 48

// slug makes an id of a title, such as "phuong-an-hoa". It is "" if the title has no Latin letter or digit.
func slug(title string) string {
	var words []string
	for word := range strings.FieldsSeq(title) {
		words = append(words, strings.FieldsFunc(i18n.Fold(word), func(r rune) bool { return r > 'z' })...)
	}
	id := strings.Join(words, "-")
	return strings.TrimSuffix(id[:min(len(id), maxSlug)], "-")
}

// maxStaff is the most people that a set-up takes.
const maxStaff = 500

// askStaff adds the pasted rows to those that the form has kept, and puts them into the file.
func (s *setup) askStaff() {
	rows := s.keptRows()
	in := s.ask("pasted", "long", s.say("Paste from a spreadsheet"), "")
	in.hint(s.say("Columns: name, unit, post and, for notifications, e-mail. If you copy the headings too, the columns can be in any order."))
	pasted, skipped := parseStaff(s.posted.Get("pasted"))
	for i, row := range pasted {
		if slices.Contains(pasted[:i], row) {
			s.page.Repeated = append(s.page.Repeated, row.Name)
		} else if !slices.Contains(rows, row) {
			rows = append(rows, row)
		}
	}
	if in.Values = nil; len(rows) > maxStaff {
		rows = rows[:maxStaff]
		in.refuse("Only the first %d people are taken; add the others later.", maxStaff)
	}
	s.mergeUnits(rows)
	for _, row := range rows {
		s.addMember(row)
	}
	s.checkCells()
	s.page.Pasted = in
	s.page.Skipped = skipped
	s.page.Staff = s.staff
}

// keptRows returns the rows of the form's table as the user has edited them, without one that they have removed.
func (s *setup) keptRows() (rows []staffRow) {
	for i := range s.posted["staff.name"] {
		cell := func(column string) string {
			if cells := s.posted["staff."+column]; i < len(cells) {
				return cleanCell(cells[i])
			}
			return ""
		}
		if s.posted.Get("remove") != strconv.Itoa(i) {
			rows = append(rows, staffRow{cell("name"), cell("unit"), cell("post"), cell("email")})
		}
	}
	return rows
}

// mergeUnits gives the rows of one unit the title of another, if the user has asked for that. Answers that name the
// first unit then name the second.
func (s *setup) mergeUnits(rows []staffRow) {
	from, title, ok := strings.Cut(s.posted.Get("merge"), " ")
	if !ok {
		return
	}
	for i := range rows {
		if s.unitID(rows[i].Unit) == from {
			rows[i].Unit = cleanCell(title)
		}
	}
	for name, values := range s.posted {
		if unit, _, _ := strings.Cut(values[0], " "); unit == from && strings.HasPrefix(strings.TrimPrefix(name, wasPrefix), "role.") {
			values[0] = s.unitID(title) + strings.TrimPrefix(values[0], from)
		}
	}
}

// checkCells marks the cells for which the district's file would be refused.
func (s *setup) checkCells() {
	faults := source.District("", setupFile(s.file).Text).Faults()
	for i := range s.staff {
		m := &s.staff[i]
		if !isPersonName(m.Name) {
			m.NameProblem = s.say("Enter a name, in letters only.")
		}
		if slices.ContainsFunc(faults, func(f source.Fault) bool { return strings.HasSuffix(f.Path, "."+m.Login+".email") }) {
			m.EmailProblem = s.say("Write it like name@office.example, or leave it empty.")
		}
	}
}

// unitTitle returns the title of the unit that a cell names.
func (s *setup) unitTitle(cell string) string {
	return cmp.Or(strings.ReplaceAll(cell, "|", "/"), s.say("Office"))
}

// unitID returns the id of the unit that a cell names.
func (s *setup) unitID(cell string) string {
	id := cmp.Or(slug(s.unitTitle(cell)), "unit")
	if id == outsideUnit || id == committeeUnit {
		id += "-2"
	}
	return id
}

// addMember puts a row into the file. Namesakes are different people, unless they have the same e-mail address.
func (s *setup) addMember(row staffRow) {
	m := staffMember{staffRow: row, unit: s.unitID(row.Unit)}
	if s.file.Unit(m.unit) == nil {
		s.file.Units = append(s.file.Units, organisation.Unit{ID: m.unit, Title: i18n.Verbatim(s.unitTitle(row.Unit)), Level: communeLevel})
	}
	if i := slices.IndexFunc(s.staff, func(o staffMember) bool { return o.Name == row.Name && o.Email == row.Email }); i >= 0 && row.Email != "" {
		m.Login = s.staff[i].Login
	} else {
		m.Login = organisation.NewID(row.Name, s.file.HasOfficer)
	}
	s.file.SetPost(m.unit, m.Login, nil)
	s.file.SetPerson(m.Login, organisation.Person{Name: row.Name, Login: m.Login, Email: row.Email})
	s.staff = append(s.staff, m)
}

// communeLevel is the level of a ward's units.
const communeLevel = "commune"

// people returns the staff of a unit as choices, or all staff for "". likely is the first whose post matches, or "".
func (s *setup) people(unit string, post *regexp.Regexp) (choices []view.Choice, likely string) {
	for _, m := range s.staff {
		if unit != "" && m.unit != unit {
			continue
		}
		if likely == "" && m.hasPost(post) {
			likely = m.Login
		}
		if !hasChoice(choices, m.Login) {
			choices = append(choices, view.Choice{Value: m.Login, Title: strings.TrimSuffix(m.Name+", "+cmp.Or(m.Post, m.Unit), ", ")})
		}
	}
	return choices, likely
}

// askUnits asks who heads each unit, and offers to merge it into another.
func (s *setup) askUnits() {
	for i := range s.file.Units {
		u := &s.file.Units[i]
		members, likely := s.people(u.ID, headPost)
		row := setupUnit{Title: u.Title.VI, Size: len(members)}
		row.Head = s.choose("head."+u.ID, s.say("Head"), likely, s.say("Nobody yet"), members)
		u.Head = row.Head.Value()
		for _, other := range s.file.Units {
			switch choice := (view.Choice{Value: u.ID + " " + other.Title.VI, Title: other.Title.VI}); {
			case other.ID == u.ID:
			case len(choice.Title) >= len(row.Title) && organisation.Abbreviates(row.Title, choice.Title):
				row.Likely = append(row.Likely, choice)
			default:
				row.Others = append(row.Others, choice)
			}
		}
		s.page.Units = append(s.page.Units, row)
	}
}

// noChair is the answer of a ward whose chair does not use motcua. No login has a space.
const noChair = "no chair"

// askChair asks who the chair is. A ward must answer, because the chair oversees all units.
func (s *setup) askChair() {
	all, likely := s.people("", chairPost)
	s.page.Chair = s.chooseChair(likely, "", append(all, view.Choice{Value: noChair, Title: s.say("Not in this list")})).required()
	if chair := s.page.Chair.Value(); chair != "" && chair != noChair {
		s.putUnder(chair)
	}
}

// askAdministrator asks who of the staff the user is, and returns their id, or "".
func (s *setup) askAdministrator() string {
	all, _ := s.people("", chairPost)
	in := s.choose("administrator", s.say("Who are you?"), "", "", all).required()
	s.page.Administrator = in.hint(s.say("You become the administrator. Have a phone with an authenticator app at hand."))
	if i := slices.IndexFunc(s.staff, func(m staffMember) bool { return m.Login == in.Value() }); i >= 0 {
		s.file.SetPost(s.staff[i].unit, in.Value(), []string{organisation.Administrator})
	}
	return in.Value()
}

// commonProcedures are offered before the others.
var commonProcedures = []string{"certified-copy", "certified-signature", "birth-registration", "marital-status-certificate", "household-business", "house-construction-permit"}

func (s *setup) askProcedures() error {
	ticked, added, err := s.tickProcedures()
	if err != nil {
		return err
	}
	for _, choice := range ticked.Choices {
		switch d := shipped()[choice.Value]; {
		case d != nil && slices.Equal(d.Open.By, []string{procedure.ByParent}): // it comes with its parent
		case ticked.Has(choice.Value) || slices.Contains(commonProcedures, choice.Value):
			s.page.Common = append(s.page.Common, choice)
		default:
			s.page.Rest = append(s.page.Rest, choice)
		}
	}
	s.district.Roles = map[string]string{}
	for _, role := range s.neededRoles(added) {
		s.district.Roles[role.Name] = role.Title.In(s.lang)
	}
	before := len(s.all)
	if s.staff != nil {
		s.fillRoles(added, s.suggest)
	}
	s.page.Procedures, s.page.Roles = ticked, s.all[before:]
	return nil
}

// completeStaff lets those without a role sign in too, and says in each row what the user should check.
func (s *setup) completeStaff() {
	s.district.Names = map[string]string{}
	for i := range s.staff {
		m, remarks := &s.staff[i], []string(nil)
		s.district.Names[m.Login] = m.Name
		if slices.ContainsFunc(s.staff, func(o staffMember) bool { return o.Name == m.Name && o.Login != m.Login }) {
			remarks = append(remarks, s.say("duplicate name: if it is one person, remove a row"))
		}
		if !slices.ContainsFunc(s.file.Units, func(u organisation.Unit) bool { return u.HasMember(m.Login) }) {
			if s.file.SetPost(m.unit, m.Login, []string{organisation.ListReader}); len(s.page.Roles) > 0 {
				remarks = append(remarks, s.say("has no role in any procedure; can only read"))
			}
		}
		m.Remark = strings.Join(remarks, "; ")
	}
}

// forgiveGaps drops the complaints about empty inputs, which are too early before the end.
func (s *setup) forgiveGaps() {
	for _, in := range s.all {
		if in.IsRequired && s.posted.Get(in.Name) == "" {
			in.Problem = ""
		}
	}
}

// finish creates the ward, unless something is missing or the user has not seen it yet.
func (s *setup) finish(administrator string) error {
	if err := s.check(); err != nil {
		return err
	}
	if slices.ContainsFunc(s.staff, func(m staffMember) bool { return m.NameProblem+m.EmailProblem != "" }) {
		return badRequest(nil, "nothing is recorded yet: correct the marked cells of the staff list")
	}
	isUnseen := func(in *input) bool { return in.Kind == "select" && in.Value() != s.posted.Get(in.Name) }
	if strings.TrimSpace(s.posted.Get("pasted")) != "" || slices.ContainsFunc(s.all, isUnseen) {
		return badRequest(nil, "nothing is recorded yet: check the staff and who does what, then press Finish again")
	}
	trial := *s.file
	trial.Sessions = nil // the form has already said that counter hours do not count
	tried, err := admin.For(s.client).LoadDistrict(s.ctx(), setupFile(&trial), admin.LoadOptions{DryRun: true})
	if err != nil {
		return err
	}
	for _, warning := range tried.Districts[0].Cautions {
		if warning = s.inWords(warning); !slices.Contains(s.page.Warnings, warning) {
			s.page.Warnings = append(s.page.Warnings, warning)
		}
	}
	if slices.ContainsFunc(s.page.Warnings, func(w string) bool { return !slices.Contains(s.posted["warned"], w) }) {
		return badRequest(nil, "nothing is recorded yet: fix this, or press Finish again to leave it as it is")
	}
	invitation, err := s.create(administrator)
	if err != nil {
		return err
	}
	return s.leadToPassword(invitation)
}

func setupFile(f *organisation.File) engine.File {
	return engine.File{Name: "setup", Text: source.FormatDistrict(f)}
}

// create loads the file, and returns the administrator's invitation.
func (s *setup) create(administrator string) (string, error) {
	return s.Access.SetUp(s.ctx(), signin.Setup{
		Link: s.link, Attempt: s.attempt, File: setupFile(s.file), Administrator: engine.Identity{District: s.file.District, Officer: administrator},
	})
}

// leadToPassword sends the administrator to choose a password, and from there to their next task.
func (s *setup) leadToPassword(invitation string) error {
	next := "/admin/invitation"
	if s.isListOnly {
		next = "/city"
	}
	return s.redirect(buildURL("/password", url.Values{"invitation": {invitation}, "next": {next}}))
}
