package access

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
)

// Operation is something that a door of the server offers.
type Operation string

// The operations.
const (
	ProcedureShow    Operation = "procedure.show"
	ProcedureLint    Operation = "procedure.lint"
	ProcedurePublish Operation = "procedure.publish"
	DistrictList     Operation = "district.list"
	DistrictShow     Operation = "district.show"
	DistrictHistory  Operation = "district.history"
	DistrictLoad     Operation = "district.load"
	DistrictErase    Operation = "district.erase"
	CaseList         Operation = "case.list"
	CaseShow         Operation = "case.show"
	CasePersonal     Operation = "case.personal"
	CaseOpen         Operation = "case.open"
	CaseDo           Operation = "case.do"
	CaseWatch        Operation = "case.watch"
	Feed             Operation = "feed"
	Report           Operation = "report"
	Audit            Operation = "audit"
	WorkList         Operation = "work.list"
	WorkProducts     Operation = "work.products"
	TokenNew         Operation = "token.new"
	TokenList        Operation = "token.list"
	TokenRevoke      Operation = "token.revoke"
	PasswordChange   Operation = "password.change"
	PasswordReset    Operation = "password.reset"
)

// Scope is how far a right goes, the shortest first.
type Scope uint8

// The reaches.
const (
	Nothing      Scope = iota
	Own                // what is theirs: their work, their tokens
	Units              // what is of their units: cases that these have or had; people whom a head leads
	District           // all of the district in which they are what the column says
	AllDistricts       // it concerns all of them: whoever is what the column says in each
	AsProcedure        // there, and only as the procedure of the case allows: the engine decides
	Everywhere         // it concerns no district
)

// Right says who may do one operation: officers who do the work of a district, heads of
// its units, and those who have the role "auditor" or "administrator" there. Somebody
// who is several of these may do what any of them may.
type Right struct {
	Operation Operation
	Title     i18n.Text
	Officer   Scope
	Head      Scope
	Auditor   Scope
	// Administrator keeps the register and lets people in; they see no cases.
	Administrator Scope
}

// Rights is the whole answer to who may do what. Where somebody is none of the four
// they may do nothing but what reaches everywhere.
var Rights = []Right{
	{ProcedureShow, say("Xem thủ tục, phiên bản, nơi áp dụng", "See procedures, their versions, and where they run"), Everywhere, Everywhere, Everywhere, Everywhere},
	{ProcedureLint, say("Kiểm tra tệp thủ tục", "Check the file of a procedure"), Everywhere, Everywhere, Everywhere, Everywhere},
	{ProcedurePublish, say("Công bố thủ tục cho mọi địa phương", "Publish a procedure for all districts"), Nothing, Nothing, Nothing, AllDistricts},
	{DistrictList, say("Xem tên các địa phương", "See the names of districts"), Everywhere, Everywhere, Everywhere, Everywhere},
	{DistrictShow, say("Xem đơn vị, công chức, vai trò, lịch làm việc", "See units, officers, roles and working time"), District, District, District, District},
	{DistrictHistory, say("Xem các thay đổi về tổ chức", "See what changed in the organisation"), District, District, District, District},
	{DistrictLoad, say("Nạp tệp địa phương", "Load the file of a district"), Nothing, Nothing, Nothing, District},
	{DistrictErase, say("Xóa họ tên của một người", "Erase the name of a person"), Nothing, Nothing, Nothing, District},
	{CaseList, say("Tra cứu, xem danh sách hồ sơ", "List and find cases"), District, District, District, Nothing},
	{CaseShow, say("Xem quá trình và thời hạn của hồ sơ", "See what a case went through, and its time limits"), District, District, District, Nothing},
	{CasePersonal, say("Xem dữ liệu cá nhân, lý do và giấy tờ trong hồ sơ", "See personal values, reasons and papers of a case"), Units, Units, District, Nothing},
	{CaseOpen, say("Tiếp nhận hồ sơ", "Open a case"), AsProcedure, AsProcedure, Nothing, Nothing},
	{CaseDo, say("Xử lý hồ sơ", "Move a case"), AsProcedure, AsProcedure, Nothing, Nothing},
	{CaseWatch, say("Ghi danh sách hồ sơ của hệ thống chính thức", "Keep lists of dossiers of official systems"), District, District, Nothing, Nothing},
	{Feed, say("Theo dõi nhật ký của địa phương", "Follow the log of a district"), District, District, District, Nothing},
	{Report, say("Xem báo cáo", "See reports"), District, District, District, Nothing},
	{Audit, say("Kiểm tra lại nhật ký, lấy bản sao để kiểm tra", "Audit the journal, and take a copy along"), Nothing, District, District, Nothing},
	{WorkList, say("Xem việc đang chờ một người", "See what waits for a person"), Own, Units, District, Nothing},
	{WorkProducts, say("Xem việc một người đã làm", "See what a person has done"), Own, Units, District, Nothing},
	{TokenNew, say("Tạo khóa truy cập cho chương trình", "Make a token for a program"), Own, Own, Own, Own},
	{TokenList, say("Xem khóa truy cập", "List tokens"), Own, Own, Own, District},
	{TokenRevoke, say("Thu hồi khóa truy cập", "Revoke a token"), Own, Own, Own, District},
	{PasswordChange, say("Đổi mật khẩu của mình", "Change one's own password"), Own, Own, Own, Own},
	{PasswordReset, say("Cấp liên kết đặt mật khẩu", "Give out a link to set a password"), Nothing, Nothing, Nothing, District},
}

// Target is what an operation is asked about.
type Target struct {
	District string // "" for all there are
	Officer  string // whose work or token it is; "" whoever asks
}

// row is the line of an operation; nil for one that there is not.
func row(op Operation) *Right {
	i := slices.IndexFunc(Rights, func(r Right) bool { return r.Operation == op })
	if i < 0 {
		return nil
	}
	return &Rights[i]
}

// Authorise returns nil when somebody may do an operation, and else an ErrDenied that says
// why not. It lets a move through to the engine, which decides it, and whoever may read
// some cases in full: [Access.Personal] says whether it is this one.
func (a *Access) Authorise(ctx context.Context, who Identity, op Operation, of Target) error {
	r := row(op)
	switch {
	case who.Officer == "":
		return unknown()
	case r == nil:
		return denied(i18n.Text{VI: string(op), EN: string(op)})
	case (op == TokenNew || op == PasswordReset) && who.Channel == engine.WithToken: // it would outlast its own end
		return &engine.Error{Kind: ErrDenied, Message: say("khóa truy cập không cấp được khóa hay liên kết đặt mật khẩu; hãy đăng nhập", "a token gives out no token and no link to set a password; sign in")}
	case r.Officer == Everywhere:
		return nil
	case r.Administrator == AllDistricts:
		of.District = ""
	}
	districts := []string{of.District}
	if of.District == "" {
		all, err := a.engine.Districts(ctx)
		if err != nil {
			return err
		}
		districts = all
	}
	allowed, err := a.allowed(ctx, who, r, of.Officer, districts)
	if err == nil && len(allowed) < len(districts) {
		err = denied(r.Title)
	}
	return err
}

// allowed are those of some districts in which somebody has the right of a row.
func (a *Access) allowed(ctx context.Context, who Identity, r *Right, officer string, districts []string) ([]string, error) {
	h, err := a.home(ctx, who)
	if err != nil {
		return nil, err
	}
	var all []string
	for _, district := range districts {
		p, err := a.post(ctx, h, district)
		if err != nil {
			return nil, err
		}
		if r.Officer == Everywhere || p.allows(r, officer) {
			all = append(all, district)
		}
	}
	return all, nil
}

// CanReadPersonal reports whether somebody may see what lies beside the journal of a case:
// personal values, reasons and papers.
func (a *Access) CanReadPersonal(ctx context.Context, who Identity, district, id string) (bool, error) {
	return a.PersonalChecker(who)(ctx, district, id)
}

// PersonalChecker is Personal for one person and one question, as [engine.Query] takes it: it looks
// their posts up once, however many cases there are.
func (a *Access) PersonalChecker(who Identity) func(ctx context.Context, district, id string) (bool, error) {
	reaches := map[string]Scope{}
	return func(ctx context.Context, district, id string) (bool, error) {
		reach, known := reaches[district]
		if !known {
			h, err := a.home(ctx, who)
			if err != nil {
				return false, err
			}
			p, err := a.post(ctx, h, district)
			if err != nil {
				return false, err
			}
			reach = p.reach(row(CasePersonal))
			reaches[district] = reach
		}
		if reach != Units {
			return reach >= District, nil
		}
		return a.engine.MayRead(ctx, district, id, who.Officer)
	}
}

// AllowedDistricts lists those in which somebody may do an operation.
func (a *Access) AllowedDistricts(ctx context.Context, who Identity, op Operation) ([]string, error) {
	all, err := a.engine.Districts(ctx)
	if r := row(op); err == nil && r != nil && who.Officer != "" {
		return a.allowed(ctx, who, r, "", all)
	}
	return nil, err
}

// home is the ward that somebody is of.
type home struct {
	who  Identity
	ward string
	org  *organisation.View
}

func (a *Access) home(ctx context.Context, who Identity) (h home, err error) {
	h.who = who
	h.ward, h.org, err = a.ward(ctx, who.District)
	return h, err
}

// post is what somebody is in a district.
type post struct {
	who                                   string
	org                                   *organisation.View // nil when they are of another district
	officer, head, auditor, administrator bool
}

func (a *Access) post(ctx context.Context, h home, district string) (post, error) {
	who, org := h.who, h.org
	there, given, err := a.ward(ctx, district)
	if errors.Is(err, engine.ErrNotFound) {
		return post{}, nil
	}
	if err != nil {
		return post{}, err
	}
	if there != h.ward {
		sent := func(role string) bool {
			return slices.ContainsFunc(given.BoundUnits("", role), func(bound string) bool {
				of, unit, _ := strings.Cut(bound, ":")
				return (of == h.ward || slices.Contains(org.Continues(), of)) && org.HasRole(who.Officer, org.CurrentUnit(unit), role)
			})
		}
		return post{who: who.Officer, auditor: sent(organisation.Auditor), administrator: sent(organisation.Administrator)}, nil
	}
	p := post{who: who.Officer, org: org}
	for _, u := range org.Units() {
		p.head = p.head || u.Head == who.Officer
		for _, o := range u.Officers {
			if o.ID != who.Officer {
				continue
			}
			for _, role := range o.Roles {
				switch role {
				case organisation.Auditor:
					p.auditor = true
				case organisation.Administrator:
					p.administrator = true
				default:
					p.officer = true
				}
			}
		}
	}
	return p, nil
}

// ward is the district that goes on with the cases of this one, or itself: people have
// one id in both.
func (a *Access) ward(ctx context.Context, district string) (string, *organisation.View, error) {
	org, err := a.engine.Organisation(ctx, district)
	if err != nil || org.ContinuedBy() == "" {
		return district, org, err
	}
	district = org.ContinuedBy()
	org, err = a.engine.Organisation(ctx, district)
	return district, org, err
}

// reach is how far the post reaches by a row.
func (p *post) reach(r *Right) Scope {
	reach := Nothing
	for _, c := range []struct {
		is    bool
		reach Scope
	}{{p.officer, r.Officer}, {p.head, r.Head}, {p.auditor, r.Auditor}, {p.administrator, r.Administrator}} {
		if c.is {
			reach = max(reach, c.reach)
		}
	}
	return reach
}

// allows reports whether the post gives the right of a row, about an officer.
func (p *post) allows(r *Right, officer string) bool {
	reach := p.reach(r)
	own := p.org != nil && (officer == "" || officer == p.who)
	return reach >= District || reach >= Own && own || reach == Units && p.leads(officer)
}

// leads reports whether they head a unit of an officer, or one above it.
func (p *post) leads(officer string) bool {
	if p.org == nil {
		return false
	}
	units := p.org.Units()
	return slices.ContainsFunc(units, func(u organisation.Unit) bool {
		in := u.Head == officer || slices.ContainsFunc(u.Officers, func(o organisation.Officer) bool { return o.ID == officer })
		return in && (u.Head == p.who || slices.ContainsFunc(units, func(over organisation.Unit) bool {
			return over.Head == p.who && p.org.IsAbove(over.ID, u.ID)
		}))
	})
}

func denied(what i18n.Text) error {
	return &engine.Error{Kind: ErrDenied, Message: say("không có quyền ở đây: "+what.VI, "you may not do this here: "+what.EN), Hint: say("quyền theo vị trí công tác; hỏi quản trị viên", "rights follow from posts; ask an administrator")}
}
