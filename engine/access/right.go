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

// Operation is an action that the API or the console offers.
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

// Scope is the extent of a right. Scopes are ordered from the narrowest to the widest.
type Scope uint8

// The scopes.
const (
	Nothing      Scope = iota
	Own                // the officer's own work and tokens
	Units              // cases that their units hold or held; officers whom a head leads
	District           // the whole district in which they have the post
	AllDistricts       // affects all districts, so it requires the post in each
	AsProcedure        // in their district, as far as the case's procedure allows; the engine decides
	Everywhere         // does not depend on a district
)

// Right gives the scope of one operation for each kind of post: working officers, heads of
// units, and holders of the roles "auditor" and "administrator". Someone with several posts
// gets the widest of their scopes.
type Right struct {
	Operation Operation
	Title     i18n.Text
	Officer   Scope
	Head      Scope
	Auditor   Scope
	// Administrators maintain the register and manage access. They see no cases.
	Administrator Scope
}

// Rights is the complete table of permissions. In a district where they have no post, an
// officer may perform only the operations with scope Everywhere.
var Rights = []Right{
	{ProcedureShow, text("Xem thủ tục, phiên bản, nơi áp dụng", "See procedures, their versions, and where they run"), Everywhere, Everywhere, Everywhere, Everywhere},
	{ProcedureLint, text("Kiểm tra tệp thủ tục", "Check a procedure file"), Everywhere, Everywhere, Everywhere, Everywhere},
	{ProcedurePublish, text("Công bố thủ tục cho mọi địa phương", "Publish a procedure for all districts"), Nothing, Nothing, Nothing, AllDistricts},
	{DistrictList, text("Xem tên các địa phương", "See the names of districts"), Everywhere, Everywhere, Everywhere, Everywhere},
	{DistrictShow, text("Xem đơn vị, công chức, vai trò, lịch làm việc", "See units, officers, roles and working time"), District, District, District, District},
	{DistrictHistory, text("Xem các thay đổi về tổ chức", "See changes to the organisation"), District, District, District, District},
	{DistrictLoad, text("Nạp tệp địa phương", "Load a district file"), Nothing, Nothing, Nothing, District},
	{DistrictErase, text("Xóa họ tên của một người", "Erase a person's name"), Nothing, Nothing, Nothing, District},
	{CaseList, text("Tra cứu, xem danh sách hồ sơ", "List and find cases"), District, District, District, Nothing},
	{CaseShow, text("Xem quá trình và thời hạn của hồ sơ", "See a case's history and time limits"), District, District, District, Nothing},
	{CasePersonal, text("Xem dữ liệu cá nhân, lý do và giấy tờ trong hồ sơ", "See a case's personal data, reasons and papers"), Units, Units, District, Nothing},
	{CaseOpen, text("Tiếp nhận hồ sơ", "Open a case"), AsProcedure, AsProcedure, Nothing, Nothing},
	{CaseDo, text("Xử lý hồ sơ", "Move a case"), AsProcedure, AsProcedure, Nothing, Nothing},
	{CaseWatch, text("Ghi danh sách hồ sơ của hệ thống chính thức", "Record dossier lists from official systems"), District, District, Nothing, Nothing},
	{Feed, text("Theo dõi nhật ký của địa phương", "Follow a district's log"), District, District, District, Nothing},
	{Report, text("Xem báo cáo", "See reports"), District, District, District, Nothing},
	{Audit, text("Kiểm tra lại nhật ký, lấy bản sao để kiểm tra", "Audit the journal and download an audit copy"), Nothing, District, District, Nothing},
	{WorkList, text("Xem việc đang chờ một người", "See a person's pending work"), Own, Units, District, Nothing},
	{WorkProducts, text("Xem việc một người đã làm", "See a person's completed work"), Own, Units, District, Nothing},
	{TokenNew, text("Tạo khóa truy cập cho chương trình", "Create a token for a program"), Own, Own, Own, Own},
	{TokenList, text("Xem khóa truy cập", "List tokens"), Own, Own, Own, District},
	{TokenRevoke, text("Thu hồi khóa truy cập", "Revoke a token"), Own, Own, Own, District},
	{PasswordChange, text("Đổi mật khẩu của mình", "Change your own password"), Own, Own, Own, Own},
	{PasswordReset, text("Cấp liên kết đặt mật khẩu", "Issue a link to set a password"), Nothing, Nothing, Nothing, District},
}

// Target is the object of an operation.
type Target struct {
	District string // "" for all districts
	Officer  string // whose work or token it is; "" for the caller's own
}

// findRight returns the row of Rights for op, or nil.
func findRight(op Operation) *Right {
	i := slices.IndexFunc(Rights, func(r Right) bool { return r.Operation == op })
	if i < 0 {
		return nil
	}
	return &Rights[i]
}

// Authorise returns nil if who may perform op on target, and otherwise an ErrDenied with the
// reason, or ErrUnauthenticated for the zero Identity. Two checks are left to the caller's
// next step: the engine decides whether a move is allowed, and [Access.CanReadPersonal]
// whether a particular case may be read in full.
func (a *Access) Authorise(ctx context.Context, who Identity, op Operation, target Target) error {
	r := findRight(op)
	switch {
	case who.Officer == "":
		return errUnauthenticated()
	case r == nil:
		return errDenied(i18n.Verbatim(string(op)))
	case (op == TokenNew || op == PasswordReset) && who.Channel == engine.WithToken: // the result would outlive the token
		return &engine.Error{
			Kind: ErrDenied,
			Message: text("khóa truy cập không cấp được khóa hay liên kết đặt mật khẩu; hãy đăng nhập",
				"a token cannot be used to issue tokens or password links; sign in instead"),
		}
	case r.Officer == Everywhere:
		return nil
	case r.Administrator == AllDistricts:
		target.District = ""
	}
	districts := []string{target.District}
	if target.District == "" {
		all, err := a.engine.Districts(ctx)
		if err != nil {
			return err
		}
		districts = all
	}
	if (op == PasswordReset || op == DistrictErase) && target.Officer != "" { // their sign-in is good in these too
		others, err := a.engine.DelegatingDistricts(ctx, target.District, target.Officer)
		if err != nil {
			return err
		}
		districts = append(districts, others...)
	}
	allowed, err := a.filterDistricts(ctx, who, r, target.Officer, districts)
	if err == nil && len(allowed) < len(districts) {
		err = errDenied(r.Title)
	}
	return err
}

// filterDistricts returns the districts in which who has right r for the data of officer.
func (a *Access) filterDistricts(ctx context.Context, who Identity, r *Right, officer string, districts []string) ([]string, error) {
	h, err := a.loadHome(ctx, who)
	if err != nil {
		return nil, err
	}
	var all []string
	for _, district := range districts {
		p, err := a.loadPost(ctx, h, district)
		if err != nil {
			return nil, err
		}
		if r.Officer == Everywhere || p.allows(r, officer) {
			all = append(all, district)
		}
	}
	return all, nil
}

// CanReadPersonal reports whether who may see the personal values, reasons and papers of a
// case.
func (a *Access) CanReadPersonal(ctx context.Context, who Identity, district, id string) (bool, error) {
	return a.PersonalChecker(who)(ctx, district, id)
}

// PersonalChecker returns CanReadPersonal for one officer, in the form that [engine.Query]
// takes. The function caches the officer's posts, so use it for one request and from one
// goroutine.
func (a *Access) PersonalChecker(who Identity) func(ctx context.Context, district, id string) (bool, error) {
	scopes := map[string]Scope{}
	return func(ctx context.Context, district, id string) (bool, error) {
		scope, known := scopes[district]
		if !known {
			p, err := a.postIn(ctx, who, district)
			if err != nil {
				return false, err
			}
			scope = p.scope(findRight(CasePersonal))
			scopes[district] = scope
		}
		if scope != Units {
			return scope >= District, nil
		}
		return a.engine.MayRead(ctx, district, id, who.Officer)
	}
}

// AllowedDistricts returns the districts in which who may perform op.
func (a *Access) AllowedDistricts(ctx context.Context, who Identity, op Operation) ([]string, error) {
	all, err := a.engine.Districts(ctx)
	if r := findRight(op); err == nil && r != nil && who.Officer != "" {
		return a.filterDistricts(ctx, who, r, "", all)
	}
	return nil, err
}

// home is an officer with the ward that they belong to.
type home struct {
	who  Identity
	ward string
	org  *organisation.View
}

func (a *Access) loadHome(ctx context.Context, who Identity) (h home, err error) {
	h.who = who
	h.ward, h.org, err = a.resolveWard(ctx, who.District)
	return h, err
}

// post holds the kinds of post that an officer has in a district.
type post struct {
	id                                            string
	org                                           *organisation.View // nil if the officer belongs to another ward
	isOfficer, isHead, isAuditor, isAdministrator bool
}

// postIn returns the post that who holds in district.
func (a *Access) postIn(ctx context.Context, who Identity, district string) (post, error) {
	h, err := a.loadHome(ctx, who)
	if err != nil {
		return post{}, err
	}
	return a.loadPost(ctx, h, district)
}

func (a *Access) loadPost(ctx context.Context, h home, district string) (post, error) {
	who, org := h.who, h.org
	ward, wardOrg, err := a.resolveWard(ctx, district)
	if errors.Is(err, engine.ErrNotFound) {
		return post{}, nil
	}
	if err != nil {
		return post{}, err
	}
	if ward != h.ward {
		delegated := func(role string) bool {
			return slices.ContainsFunc(wardOrg.BoundUnits("", role), func(bound string) bool {
				unitDistrict, unit, _ := strings.Cut(bound, ":")
				return (unitDistrict == h.ward || slices.Contains(org.Continues(), unitDistrict)) &&
					org.HasRole(who.Officer, org.CurrentUnit(unit), role)
			})
		}
		return post{id: who.Officer, isAuditor: delegated(organisation.Auditor), isAdministrator: delegated(organisation.Administrator)}, nil
	}
	p := post{id: who.Officer, org: org}
	for _, u := range org.Units() {
		p.isHead = p.isHead || u.Head == who.Officer
		for _, o := range u.Officers {
			if o.ID != who.Officer {
				continue
			}
			for _, role := range o.Roles {
				switch role {
				case organisation.Auditor:
					p.isAuditor = true
				case organisation.Administrator:
					p.isAdministrator = true
				default:
					p.isOfficer = true
				}
			}
		}
	}
	return p, nil
}

// resolveWard returns the district that continues district, or district itself, with its
// organisation. Officers have the same id in both.
func (a *Access) resolveWard(ctx context.Context, district string) (string, *organisation.View, error) {
	org, err := a.engine.Organisation(ctx, district)
	if err != nil || org.ContinuedBy() == "" {
		return district, org, err
	}
	district = org.ContinuedBy()
	org, err = a.engine.Organisation(ctx, district)
	return district, org, err
}

// scope returns the widest scope that r gives to this post.
func (p *post) scope(r *Right) Scope {
	scope := Nothing
	for _, c := range []struct {
		is    bool
		scope Scope
	}{{p.isOfficer, r.Officer}, {p.isHead, r.Head}, {p.isAuditor, r.Auditor}, {p.isAdministrator, r.Administrator}} {
		if c.is {
			scope = max(scope, c.scope)
		}
	}
	return scope
}

// allows reports whether the post has right r for the data of officer.
func (p *post) allows(r *Right, officer string) bool {
	scope := p.scope(r)
	own := p.org != nil && (officer == "" || officer == p.id)
	return scope >= District || scope >= Own && own || scope == Units && p.leads(officer)
}

// leads reports whether the post's holder heads a unit of officer, or a unit above one.
func (p *post) leads(officer string) bool {
	if p.org == nil {
		return false
	}
	units := p.org.Units()
	return slices.ContainsFunc(units, func(u organisation.Unit) bool {
		in := u.Head == officer || u.ListsOfficer(officer)
		return in && (u.Head == p.id || slices.ContainsFunc(units, func(above organisation.Unit) bool {
			return above.Head == p.id && p.org.IsAbove(above.ID, u.ID)
		}))
	})
}

func errDenied(what i18n.Text) error {
	return &engine.Error{
		Kind:    ErrDenied,
		Message: text("không có quyền ở đây: "+what.VI, "you do not have this right here: "+what.EN),
		Hint:    text("quyền theo vị trí công tác; hỏi quản trị viên", "rights depend on your post; ask an administrator"),
	}
}
