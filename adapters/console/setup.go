package console

import (
	"cmp"
	"crypto/rand"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/admin"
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
	// link and attempt are those of [access.Setup].
	link, attempt string
	isListOnly    bool
}

type setupPage struct {
	layout
	Notice       *banner
	Action       string
	Ward, Pasted *input
	Staff        []staffMember
	Skipped      []string // pasted rows that were not understood
	Checks       []string // what seems wrong in the staff list, and how to put it right
	Procedures   *input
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
	unit          string // the id
}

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
	s.client = client.In(req.lang)
	s.page = setupPage{
		layout: req.newPublicLayout(req.say("Thiết lập", "Set up")), Action: buildURL("/setup", url.Values{"link": {s.link}, "attempt": {s.attempt}}),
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
	s.askStaff()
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
	in := s.ask("ward", "text", s.say("Tên in trên giấy hẹn", "Name on receipts"), "").hint(s.say("Như: Phường An Hòa", "Such as: Phường An Hòa")).required()
	s.page.Ward, s.file.Title, s.file.District = in, in.title(i18n.Text{}), slug(strings.Split(in.Value(), "|")[0])
	if s.district.District, s.district.Title = s.file.District, in.Value(); s.file.District == "" {
		in.refuse("Tên cần có chữ cái Latinh hoặc chữ số.", "The name needs a Latin letter or a digit.")
	}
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
	var rows []staffRow
	for i, encoded := range s.posted["staff"] {
		if s.posted.Get("remove") != strconv.Itoa(i) {
			rows = append(rows, decodeStaffRow(encoded))
		}
	}
	in := s.ask("pasted", "long", s.say("Dán từ bảng tính", "Paste from a spreadsheet"), "")
	in.hint(s.say("Các cột: họ tên, đơn vị, chức vụ, và e-mail để nhận thông báo (nếu có). Nếu chép cả dòng tiêu đề thì cột xếp thế nào cũng được.",
		"Columns: name, unit, post and, for notices, e-mail. If you copy the headings too, the columns can be in any order."))
	pasted, skipped, guessed := parseStaff(s.posted.Get("pasted"))
	var repeated []staffRow
	for i, row := range pasted {
		if slices.Contains(pasted[:i], row) {
			repeated = append(repeated, row)
		} else if !slices.Contains(rows, row) {
			rows = append(rows, row)
		}
	}
	s.checkRows(repeated, "Dòng lặp lại chỉ được lấy một lần: %s. Nếu là hai người, hãy dán lại dòng đó kèm thư điện tử.",
		"A repeated row is taken once: %s. If they are two people, paste the row again with an e-mail address.")
	s.checkRows(guessed, "Dòng không ghi đơn vị được xếp vào đơn vị của dòng trên: %s. Nếu sai, hãy bỏ dòng đó rồi dán lại kèm đơn vị.",
		"A row without a unit has got that of the row above: %s. If that is wrong, remove the row and paste it again with its unit.")
	if in.Values = nil; len(rows) > maxStaff {
		rows = rows[:maxStaff]
		in.refuse("Chỉ nhận %d người đầu; những người khác hãy thêm sau.", "Only the first %d people are taken; add the others later.", maxStaff)
	}
	for _, row := range rows {
		s.addMember(row)
	}
	s.checkUnits()
	s.addCommittee()
	s.page.Pasted, s.page.Skipped, s.page.Staff = in, skipped, s.staff
}

// checkRows names some rows, if there are any, in a sentence on the page.
func (s *setup) checkRows(rows []staffRow, vi, en string) {
	var names []string
	for _, r := range rows {
		names = append(names, strings.TrimSuffix(r.Name+", "+r.Unit, ", "))
	}
	if names != nil {
		s.page.Checks = append(s.page.Checks, s.say(vi, en, strings.Join(names, "; ")))
	}
}

// checkUnits points out each unit whose title seems to be short for that of another.
func (s *setup) checkUnits() {
	spelt := map[string]string{} // the first title with some initials
	for _, u := range s.file.Units {
		title := u.Title.In(s.lang)
		letters, words := initials(title)
		if _, others := initials(spelt[letters]); others == 0 {
			spelt[letters] = title
		} else if others != words {
			s.page.Checks = append(s.page.Checks, s.say("«%s» và «%s» sẽ là hai đơn vị. Nếu là một, hãy bỏ các dòng của một tên rồi dán lại với tên kia.",
				"«%s» and «%s» will be two units. If they are one, remove the rows of one name and paste them again with the other.", spelt[letters], title))
		}
	}
}

// addMember puts a row into the file. Namesakes are different people, unless they have the same e-mail address.
func (s *setup) addMember(row staffRow) {
	title := cmp.Or(row.Unit, s.say("Văn phòng", "Office"))
	m := staffMember{staffRow: row, unit: cmp.Or(slug(title), "unit")}
	if m.unit == outsideUnit || m.unit == committeeUnit {
		m.unit += "-2"
	}
	if s.file.Unit(m.unit) == nil {
		s.file.Units = append(s.file.Units, organisation.Unit{ID: m.unit, Title: i18n.Verbatim(strings.ReplaceAll(title, "|", "/")), Level: communeLevel})
	}
	if i := slices.IndexFunc(s.staff, func(o staffMember) bool { return o.Name == row.Name && o.Email == row.Email }); i >= 0 && row.Email != "" {
		m.Login = s.staff[i].Login
	} else {
		m.Login = organisation.NewID(row.Name, s.file.HasOfficer)
	}
	s.file.SetPost(m.unit, m.Login, nil)
	s.file.SetPerson(m.Login, organisation.Person{Name: row.Name, Login: m.Login, Email: row.Email})
	if post, u := i18n.Fold(row.Post), s.file.Unit(m.unit); u.Head == "" && headPost.MatchString(post) {
		u.Head = m.Login
	}
	s.staff = append(s.staff, m)
}

// The unit above all others, and the level of a ward's units.
const (
	committeeUnit = "committee"
	communeLevel  = "commune"
)

// addCommittee puts all units under the chair, if the staff has one. It adds the committee unless the staff names it.
func (s *setup) addCommittee() {
	chair := slices.IndexFunc(s.staff, func(m staffMember) bool { return chairPost.MatchString(i18n.Fold(m.Post)) })
	if chair < 0 {
		return
	}
	top := slices.IndexFunc(s.file.Units, func(u organisation.Unit) bool { return committeeName.MatchString(i18n.Fold(u.Title.VI)) })
	if top < 0 {
		top = len(s.file.Units)
		s.file.Units = append(s.file.Units, organisation.Unit{ID: committeeUnit, Title: i18n.T("Ủy ban nhân dân", "People's Committee"), Level: communeLevel})
	}
	for i := range s.file.Units {
		s.file.Units[i].Parent = s.file.Units[top].ID
	}
	s.file.Units[top].Parent, s.file.Units[top].Head = "", s.staff[chair].Login
}

// askAdministrator asks who of the staff the user is, and returns their id, or "".
func (s *setup) askAdministrator() string {
	in := s.choose("administrator", s.say("Bạn là ai?", "Who are you?"), "", "", s.posts()).required()
	s.page.Administrator = in.hint(s.say("Bạn sẽ là quản trị viên. Hãy cầm sẵn điện thoại có ứng dụng xác thực.",
		"You become the administrator. Have a phone with an authenticator app at hand."))
	unit, officer, ok := strings.Cut(in.Value(), " ")
	if ok {
		s.file.SetPost(unit, officer, []string{organisation.Administrator})
	}
	return officer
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
		if s.file.Unit(m.unit).Head == m.Login {
			remarks = append(remarks, s.say("đứng đầu", "head"))
		}
		if slices.ContainsFunc(s.staff, func(o staffMember) bool { return o.Name == m.Name && o.Login != m.Login }) {
			remarks = append(remarks, s.say("trùng tên: nếu là một người, hãy bỏ một dòng", "namesake: if it is one person, remove a row"))
		}
		if !slices.ContainsFunc(s.file.Units, func(u organisation.Unit) bool { return u.HasMember(m.Login) }) {
			if s.file.SetPost(m.unit, m.Login, []string{organisation.ListReader}); len(s.page.Roles) > 0 {
				remarks = append(remarks, s.say("chưa có việc trong thủ tục nào; chỉ xem", "has no part in any procedure; only reads"))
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
	if strings.TrimSpace(s.posted.Get("pasted")) != "" || slices.ContainsFunc(s.page.Roles, func(in *input) bool { return in.Value() != s.posted.Get(in.Name) }) {
		return badRequest(nil, "chưa ghi gì: hãy xem lại danh sách và ai làm việc gì, rồi bấm Hoàn tất lần nữa",
			"nothing is recorded yet: check the staff and who does what, then press Finish again")
	}
	tried, err := admin.For(s.client).LoadDistrict(s.ctx(), s.districtFile(), admin.LoadOptions{DryRun: true})
	if err != nil {
		return err
	}
	for _, warning := range tried.Districts[0].Cautions {
		if warning = s.inWords(warning); !slices.Contains(s.page.Warnings, warning) {
			s.page.Warnings = append(s.page.Warnings, warning)
		}
	}
	if slices.ContainsFunc(s.page.Warnings, func(w string) bool { return !slices.Contains(s.posted["warned"], w) }) {
		return badRequest(nil, "chưa ghi gì: hãy sửa những điều này, hoặc bấm Hoàn tất lần nữa để giữ nguyên",
			"nothing is recorded yet: mend this, or press Finish again to leave it as it is")
	}
	invitation, err := s.create(administrator)
	if err != nil {
		return err
	}
	return s.leadToPassword(invitation)
}

func (s *setup) districtFile() engine.File {
	return engine.File{Name: "setup", Text: source.FormatDistrict(s.file)}
}

// create loads the file, and returns the administrator's invitation.
func (s *setup) create(administrator string) (string, error) {
	return s.Access.SetUp(s.ctx(), access.Setup{
		Link: s.link, Attempt: s.attempt, File: s.districtFile(), Administrator: engine.Identity{District: s.file.District, Officer: administrator},
	})
}

// leadToPassword sends the administrator to choose a password, and from there to their next task.
func (s *setup) leadToPassword(invitation string) error {
	next := "/admin/invitation"
	if s.isListOnly {
		next = "/lists"
	}
	return s.redirect(buildURL("/password", url.Values{"invitation": {invitation}, "next": {next}}))
}
