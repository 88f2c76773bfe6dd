package console

import (
	"cmp"
	"crypto/rand"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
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
	link  string
}

type setupPage struct {
	layout
	Notice          *banner
	Action, Attempt string
	Ward, Pasted    *input
	Staff           []staffMember
	Skipped         []string // pasted rows that were not understood
	Procedures      *input
	// Common are the procedures that are shown at once, and Rest the folded ones.
	Common, Rest  []view.Choice
	Roles         []*input
	Administrator *input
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
	link := req.r.URL.Query().Get("link")
	client, denied := req.Access.AuthenticateSetup(req.ctx(), link)
	mayBeRepeated := errors.Is(denied, engine.ErrUnauthenticated) && req.r.Header.Get("Content-Type") == "application/x-www-form-urlencoded"
	if denied != nil && !mayBeRepeated {
		return denied
	}
	form, err := req.newInputs()
	if err != nil {
		return err
	}
	s := &setup{link: link, change: &change{inputs: form, administration: &administration{request: req, file: &organisation.File{Calendar: setupCalendar}}}}
	s.page = setupPage{
		layout: req.newPublicLayout(req.say("Thiết lập", "Set up")), Action: req.r.URL.RequestURI(),
		Attempt: cmp.Or(s.posted.Get("attempt"), rand.Text()),
	}
	s.askWard()
	if denied != nil { // the second half of a double click gets the answer of the first
		return s.create("", "/admin/invitation")
	}
	s.askStaff()
	administrator := s.askAdministrator()
	s.client = client.In(req.lang)
	if err := s.askProcedures(); err != nil {
		return err
	}
	s.remarkOnStaff()
	status := http.StatusOK
	if !s.posted.Has("finish") {
		s.forgiveGaps()
	} else if err := s.finish(administrator); !isRefusal(err) {
		return err
	} else {
		_, status = web.Classify(err)
		s.page.Notice = s.refusal(err)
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
	in.hint(s.say("Ba cột: họ tên, đơn vị, chức vụ. Nếu chép cả dòng tiêu đề thì cột xếp thế nào cũng được.",
		"Three columns: name, unit, post. If you copy the headings too, the columns can be in any order."))
	pasted, skipped := parseStaff(s.posted.Get("pasted"))
	rows = append(rows, slices.DeleteFunc(pasted, func(r staffRow) bool { return slices.Contains(rows, r) })...)
	if in.Values = nil; len(rows) > maxStaff {
		rows = rows[:maxStaff]
		in.refuse("Chỉ nhận %d người đầu; những người khác hãy thêm sau.", "Only the first %d people are taken; add the others later.", maxStaff)
	}
	for _, row := range rows {
		s.addMember(row)
	}
	s.addCommittee()
	s.page.Pasted, s.page.Skipped, s.page.Staff = in, skipped, s.staff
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
		m.Login = organisation.NewID(row.Name, func(id string) bool { return slices.Contains(reservedIDs, id) || s.file.HasOfficer(id) })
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

// addCommittee puts all units under the chair, if the staff has one.
func (s *setup) addCommittee() {
	chair := slices.IndexFunc(s.staff, func(m staffMember) bool { return chairPost.MatchString(i18n.Fold(m.Post)) })
	if chair < 0 {
		return
	}
	for i := range s.file.Units {
		s.file.Units[i].Parent = committeeUnit
	}
	s.file.Units = append(s.file.Units, organisation.Unit{
		ID: committeeUnit, Title: text("Ủy ban nhân dân", "People's Committee"), Level: communeLevel, Head: s.staff[chair].Login,
	})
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

// remarkOnStaff says in each row of the staff what the user should check.
func (s *setup) remarkOnStaff() {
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
		if len(s.page.Roles) > 0 && !slices.ContainsFunc(s.file.Units, func(u organisation.Unit) bool { return u.HasMember(m.Login) }) {
			remarks = append(remarks, s.say("chưa có vai trò nên chưa có phiếu mời", "no role yet, so no invitation"))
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
	switch {
	case slices.ContainsFunc(s.all, func(in *input) bool { return in.Problem != "" }):
		return badRequest(nil, "chưa ghi gì: hãy điền những chỗ được đánh dấu", "nothing is recorded yet: complete what is marked")
	case strings.TrimSpace(s.posted.Get("pasted")) != "" || slices.ContainsFunc(s.page.Roles, func(in *input) bool { return in.Value() != s.posted.Get(in.Name) }):
		return badRequest(nil, "chưa ghi gì: hãy xem lại danh sách và ai làm việc gì, rồi bấm Hoàn tất lần nữa",
			"nothing is recorded yet: check the staff and who does what, then press Finish again")
	}
	return s.create(administrator, "/admin/invitation")
}

// create loads the file, and sends the administrator to choose a password and then on to next.
func (s *setup) create(administrator, next string) error {
	invitation, err := s.Access.SetUp(s.ctx(), access.Setup{
		Link: s.link, Attempt: s.page.Attempt, File: engine.File{Name: "setup", Text: source.FormatDistrict(s.file)},
		Administrator: engine.Identity{District: s.file.District, Officer: administrator},
	})
	if err != nil {
		return err
	}
	return s.redirect(buildURL("/password", url.Values{"invitation": {invitation}, "next": {next}}))
}
