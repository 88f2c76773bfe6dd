package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Operation is something that a caller may or may not do.
type Operation string

// The operations.
const (
	OpProcedureShow      Operation = "procedure.show"
	OpProcedureLint      Operation = "procedure.lint"
	OpProcedurePublish   Operation = "procedure.publish"
	OpProcedureAdopt     Operation = "procedure.adopt"
	OpDistrictList       Operation = "district.list"
	OpDistrictShow       Operation = "district.show"
	OpDistrictHistory    Operation = "district.history"
	OpDistrictLoad       Operation = "district.load"
	OpDistrictErase      Operation = "district.erase"
	OpClockConfirm       Operation = "clock.confirm"
	OpEpochApprove       Operation = "epoch.approve"
	OpCaseList           Operation = "case.list"
	OpCaseShow           Operation = "case.show"
	OpCasePersonal       Operation = "case.personal"
	OpCaseOpen           Operation = "case.open"
	OpCaseDo             Operation = "case.do"
	OpCaseMigrate        Operation = "case.migrate"
	OpCaseExternal       Operation = "external.load"
	OpFeed               Operation = "feed"
	OpReport             Operation = "report"
	OpAudit              Operation = "audit"
	OpAuditExport        Operation = "audit.export"
	OpWorkList           Operation = "work.list"
	OpWorkLog            Operation = "work.log"
	OpTokenNew           Operation = "token.new"
	OpTokenService       Operation = "token.service"
	OpTokenList          Operation = "token.list"
	OpTokenRevoke        Operation = "token.revoke"
	OpPasswordChange     Operation = "password.change"
	OpPasswordReset      Operation = "password.reset"
	OpWebhookList        Operation = "webhook.list"
	OpWebhookChange      Operation = "webhook.change"
	OpNotificationChoose Operation = "notification.choose"
)

// Reach is the scope of a right. Reaches are ordered from the narrowest to the widest.
type Reach uint8

// The reaches.
const (
	ReachNothing      Reach = iota
	ReachOwn                // the officer's own work and tokens
	ReachUnits              // cases that their units hold or held; for a head, also those and the officers of units below
	ReachDistrict           // the whole district in which they have the post
	ReachAllDistricts       // affects all districts, so it requires the post in each
	ReachAsProcedure        // in their district, as far as the case's procedure allows
	ReachEverywhere         // does not depend on a district
)

// String returns the name of the reach in [view.Right].
func (r Reach) String() string {
	return [...]string{"none", "own", "units", "district", "districts", "procedure", "everywhere"}[r]
}

// Right gives the reach of one operation for each kind of post: working officers, heads of
// units, and holders of the roles "auditor" and "administrator". Someone with several posts
// gets the widest of their reaches.
type Right struct {
	Operation Operation
	Title     i18n.Text
	Officer   Reach
	Head      Reach
	Auditor   Reach
	// Administrators maintain the register and manage access. They see no cases.
	Administrator Reach
}

// Rights is the complete table of permissions. In a district where they have no post, an officer
// may perform only the operations with ReachEverywhere. The role [organisation.ListKeeper] also
// grants OpCaseExternal. A [Service] has only a part of these rights. Every check reads this table,
// so it must not be changed.
var Rights = []Right{
	{OpProcedureShow, i18n.T("See procedures, their versions, and where they run"), ReachEverywhere, ReachEverywhere, ReachEverywhere, ReachEverywhere},
	{OpProcedureLint, i18n.T("Check a procedure file"), ReachEverywhere, ReachEverywhere, ReachEverywhere, ReachEverywhere},
	{OpProcedurePublish, i18n.T("Publish a procedure for all districts"), ReachNothing, ReachNothing, ReachNothing, ReachAllDistricts},
	{OpProcedureAdopt, i18n.T("Adopt or withdraw a procedure's version or a calendar"), ReachNothing, ReachNothing, ReachNothing, ReachDistrict},
	{OpDistrictList, i18n.T("See the names of districts"), ReachEverywhere, ReachEverywhere, ReachEverywhere, ReachEverywhere},
	{OpDistrictShow, i18n.T("See units, officers, roles and working time"), ReachDistrict, ReachDistrict, ReachDistrict, ReachDistrict},
	{OpDistrictHistory, i18n.T("See changes to the organisation"), ReachDistrict, ReachDistrict, ReachDistrict, ReachDistrict},
	{OpDistrictLoad, i18n.T("right::Load a district file"), ReachNothing, ReachNothing, ReachNothing, ReachDistrict},
	{OpDistrictErase, i18n.T("Erase a person's name"), ReachNothing, ReachNothing, ReachNothing, ReachDistrict},
	{OpClockConfirm, i18n.T("Confirm the server's clock"), ReachNothing, ReachNothing, ReachNothing, ReachAllDistricts},
	{OpEpochApprove, i18n.T("Approve a restored database"), ReachNothing, ReachNothing, ReachNothing, ReachDistrict},
	{OpCaseList, i18n.T("List and find cases"), ReachDistrict, ReachDistrict, ReachDistrict, ReachNothing},
	{OpCaseShow, i18n.T("See a case's history and time limits"), ReachDistrict, ReachDistrict, ReachDistrict, ReachNothing},
	{OpCasePersonal, i18n.T("See a case's personal data, reasons and documents"), ReachUnits, ReachUnits, ReachDistrict, ReachNothing},
	{OpCaseOpen, i18n.T("Open a case"), ReachAsProcedure, ReachAsProcedure, ReachNothing, ReachNothing},
	{OpCaseDo, i18n.T("Move a case"), ReachAsProcedure, ReachAsProcedure, ReachNothing, ReachNothing},
	{OpCaseMigrate, i18n.T("Migrate cases to another version of their procedure"), ReachNothing, ReachNothing, ReachNothing, ReachDistrict},
	{OpCaseExternal, i18n.T("Load official lists (also allowed for the role list_keeper)"), ReachNothing, ReachNothing, ReachNothing, ReachDistrict},
	{OpFeed, i18n.T("Follow a district's log"), ReachDistrict, ReachDistrict, ReachDistrict, ReachNothing},
	{OpReport, i18n.T("See reports"), ReachDistrict, ReachDistrict, ReachDistrict, ReachNothing},
	{OpAudit, i18n.T("Audit the journal"), ReachNothing, ReachDistrict, ReachDistrict, ReachNothing},
	{OpAuditExport, i18n.T("See and download all journals, confidential ones included"), ReachNothing, ReachNothing, ReachDistrict, ReachNothing},
	{OpWorkList, i18n.T("See a person's pending work"), ReachOwn, ReachUnits, ReachDistrict, ReachNothing},
	{OpWorkLog, i18n.T("See a person's work log"), ReachOwn, ReachUnits, ReachDistrict, ReachNothing},
	{OpTokenNew, i18n.T("Create a token for a program"), ReachOwn, ReachOwn, ReachOwn, ReachOwn},
	{OpTokenService, i18n.T("Issue, list and revoke the tokens of services"), ReachNothing, ReachNothing, ReachNothing, ReachDistrict},
	{OpTokenList, i18n.T("List tokens"), ReachOwn, ReachOwn, ReachOwn, ReachDistrict},
	{OpTokenRevoke, i18n.T("Revoke a token"), ReachOwn, ReachOwn, ReachOwn, ReachDistrict},
	{OpPasswordChange, i18n.T("Change your own password"), ReachOwn, ReachOwn, ReachOwn, ReachOwn},
	{OpPasswordReset, i18n.T("Issue a link to set a password"), ReachNothing, ReachNothing, ReachNothing, ReachDistrict},
	{OpNotificationChoose, i18n.T("See and choose which notifications to get"), ReachOwn, ReachOwn, ReachOwn, ReachOwn},
	{OpWebhookList, i18n.T("List webhooks"), ReachNothing, ReachNothing, ReachDistrict, ReachDistrict},
	{OpWebhookChange, i18n.T("Add, change, remove and retry webhooks"), ReachNothing, ReachNothing, ReachNothing, ReachDistrict},
}

// DescribeRights returns [Rights] as a response in the given language.
func DescribeRights(lang i18n.Lang) (doc view.Rights) {
	for _, r := range Rights {
		doc.Rights = append(doc.Rights, view.Right{
			Operation: string(r.Operation), Title: r.Title.In(lang),
			Officer: r.Officer.String(), Head: r.Head.String(), Auditor: r.Auditor.String(), Administrator: r.Administrator.String(),
		})
	}
	return doc
}

// findRight returns the row of Rights for op, or nil.
func findRight(op Operation) *Right {
	i := slices.IndexFunc(Rights, func(r Right) bool { return r.Operation == op })
	if i < 0 {
		return nil
	}
	return &Rights[i]
}

// Can returns nil if the caller may perform op in the client's district, and otherwise an
// ErrDenied with the reason. If the client covers several districts, the right is needed in
// each. officer is whose work, token or name it concerns, or "" for the caller's own.
//
// Every method checks its own right, so Can is for showing or hiding a link, and for packages
// that keep data of their own. Whether a move is allowed is the procedure's decision; see
// [Client.Options].
func (c *Client) Can(ctx context.Context, op Operation, officer string) error {
	ctx, q, err := c.begin(ctx)
	if err != nil {
		return err
	}
	return q.Check(ctx, op, c.district, officer)
}

// Check is [Client.Can] for any district.
func (c *call) Check(ctx context.Context, op Operation, district, officer string) error {
	if c.client.isOperator {
		return nil
	}
	r := findRight(op)
	switch {
	case r == nil:
		return errs.Denied(i18n.Verbatim(string(op)))
	case c.client.who.Service != nil && !IsOpenToServices(op):
		return errs.New(ErrDenied, "no service has this right: %s", r.Title)
	case (op == OpTokenNew || op == OpPasswordReset) && c.client.who.Channel == WithToken: // the result would outlive the token
		return errs.New(ErrDenied, "a token cannot be used to issue tokens or password links; sign in instead")
	}
	districts, err := c.districtsConcerned(ctx, r, district, officer)
	if err != nil {
		return err
	}
	for _, d := range districts {
		p, err := c.post(ctx, d)
		if err != nil {
			return err
		}
		if !p.allows(r, officer) {
			return errs.Denied(r.Title)
		}
	}
	return nil
}

// Denied returns the error for a caller who may not perform op.
func (c *call) Denied(op Operation) error { return errs.Denied(findRight(op).Title) }

// checkServing returns ErrDenied if the caller's own district has no such officer, as after a typing error
// in a program. For them no case exists, but that would not tell them why.
func (c *call) checkServing(ctx context.Context) error {
	who := &c.client.who
	if c.client.isOperator || who.Service != nil {
		return nil
	}
	p, err := c.post(ctx, who.District)
	if err != nil || p.Organisation != nil && p.Organisation.IsServing(who.Officer) {
		return err
	}
	return &Error{
		Kind:    ErrDenied,
		Message: i18n.T("«%s» is not an officer of «%s»", who.Officer, who.District),
		Hint:    i18n.T("use the ids as the district's file has them"),
	}
}

// districtsConcerned returns the districts in each of which the caller needs a right.
func (c *call) districtsConcerned(ctx context.Context, r *Right, district, officer string) ([]string, error) {
	home := c.client.who.District
	switch {
	case r.Officer == ReachEverywhere:
		return []string{home}, nil
	case district == "" || r.Administrator == ReachAllDistricts:
		if p, err := c.post(ctx, home); err != nil || !p.allows(r, officer) { // so that no other district is read
			return []string{home}, err
		}
		all, err := c.client.engine.registry.Logs(ctx, "")
		return append(all, home), err // never none, in which anybody would have every right
	case (r.Operation == OpPasswordReset || r.Operation == OpDistrictErase) && officer != "": // their sign-in is good in these too
		others, err := c.client.engine.registry.DelegatingDistricts(ctx, district, officer)
		return append(others, district), err
	}
	return []string{district}, nil
}

// Reach returns how far the caller's right to perform op goes in a district.
func (c *call) Reach(ctx context.Context, op Operation, district string) (Reach, error) {
	if c.client.isOperator {
		return ReachEverywhere, nil
	}
	p, err := c.post(ctx, district)
	return p.reach(findRight(op)), err
}

// allowed returns those districts in which the caller may perform op.
func (c *call) allowed(ctx context.Context, op Operation, districts []string) (allowed []string, err error) {
	for _, district := range districts {
		reach, err := c.Reach(ctx, op, district)
		if err != nil {
			return nil, err
		}
		if reach > ReachNothing {
			allowed = append(allowed, district)
		}
	}
	return allowed, nil
}

// DistrictsFor returns the districts that a call is about, if the caller may perform op there: the client's district
// or, if it has none, all in which they may.
func (c *call) DistrictsFor(ctx context.Context, op Operation) ([]string, error) {
	if district := c.client.district; district != "" {
		return []string{district}, c.Check(ctx, op, district, "")
	}
	all, err := c.districtsInScope(ctx)
	if err != nil {
		return all, err
	}
	all, err = c.allowed(ctx, op, all)
	if err != nil {
		return all, err
	}
	if len(all) == 0 {
		if err := c.unlessMissing(); err != nil {
			return all, err
		}
	}
	if len(all) == 0 {
		err = c.Check(ctx, op, c.client.who.District, "") // for the reason
	}
	return all, err
}

// DistrictFor returns the one district that a call is about, if the caller may perform op there.
func (c *call) DistrictFor(ctx context.Context, op Operation) (string, error) {
	district, err := c.OneDistrict(ctx)
	if err != nil {
		return "", err
	}
	return district, c.Check(ctx, op, district, "")
}

// DistrictsToReport is DistrictsFor for a report. As of a date before the client's district existed, it
// returns the districts that it has continued since.
func (c *call) DistrictsToReport(ctx context.Context) ([]string, error) {
	districts, err := c.DistrictsFor(ctx, OpReport)
	if err != nil || c.client.district == "" {
		return districts, err
	}
	logs, err := c.registry.Logs(ctx, c.client.district)
	if err != nil || logs[0] == c.client.district {
		return districts, err
	}
	slices.Sort(logs)
	return c.registry.LineagesAmong(ctx, logs)
}

// OneDistrict returns the district of a call that needs exactly one: the client's, or else the
// caller's own, or else the only one of the store.
func (c *call) OneDistrict(ctx context.Context) (string, error) {
	if district := cmp.Or(c.client.district, c.client.who.District); district != "" {
		return district, nil
	}
	all, err := c.registry.Lineages(ctx)
	switch {
	case err != nil:
		return "", err
	case len(all) == 1:
		return all[0], nil
	case len(all) == 0:
		return "", errs.New(ErrNotFound, "no district is loaded").About(NounDistrict)
	}
	var titles []i18n.Text
	for _, name := range all[:min(len(all), match.MaxSuggestions)] {
		title := c.registry.DistrictTitle(ctx, name)
		if title.VI != name {
			title = i18n.T("%s: %v", name, title)
		}
		titles = append(titles, title)
	}
	if len(all) > match.MaxSuggestions {
		titles = append(titles, i18n.Verbatim("…"))
	}
	return "", &Error{
		Kind: ErrInvalid, Message: i18n.T("there are several districts (%v)", i18n.Join(titles, ", ")),
		Hint: i18n.T("name the district"), Noun: NounDistrict,
	}
}

// AuthorIn returns the caller as the register of a district names them.
func (c *call) AuthorIn(ctx context.Context, district string) (string, error) {
	who := c.client.who
	if c.client.isOperator {
		return register.CommandLine, nil
	}
	if p, err := c.post(ctx, district); err != nil || p.Organisation != nil {
		return who.Officer, err
	}
	return who.District + ":" + who.Officer, nil // their plain id could name someone else there
}

// MayRead reports whether the caller may read the personal values, reasons and attachments of a case.
func (c *call) MayRead(ctx context.Context, m *procedure.Machine, f *casefile.Case) (bool, error) {
	access, err := c.access(ctx, m, f)
	return access > casefile.NoAccess, err
}

// access returns why the caller may read the personal values of a case. Those who may read all of
// a district count as members, unless it is confidential.
func (c *call) access(ctx context.Context, m *procedure.Machine, f *casefile.Case) (casefile.Access, error) {
	switch reach, err := c.Reach(ctx, OpCasePersonal, f.District); {
	case err != nil || reach == ReachNothing:
		return casefile.NoAccess, err
	case c.client.who.isOutsider():
		return c.outsidersAccess(ctx, m, f)
	case c.actor != "" && m.Confidential:
		return c.accessOf(ctx, m, f, c.actorIn(ctx, f.District))
	case c.client.isOperator || reach >= ReachDistrict && !m.Confidential:
		return casefile.MemberAccess, nil
	}
	if p, err := c.post(ctx, f.District); err != nil || p.Organisation == nil { // in another district their id may be somebody else's
		return casefile.NoAccess, err
	}
	return c.accessOf(ctx, m, f, c.client.who.Officer)
}

// accessOf returns why an officer of a case's lineage may read it. A query about the past is judged by the case as it
// is today, so that a move which was taken back opens nothing.
func (c *call) accessOf(ctx context.Context, m *procedure.Machine, f *casefile.Case, officer string) (casefile.Access, error) {
	today := c.client.engine
	if c.present != nil {
		current, err := today.loadCase(ctx, node.CaseKey(f.District, f.ID))
		if errors.Is(err, ErrNotFound) { // a child that is only projected
			return casefile.NoAccess, nil
		}
		if err != nil {
			return casefile.NoAccess, err
		}
		f = current.Case
	}
	reg, err := today.registry.Register(ctx, f.District)
	if err != nil {
		return casefile.NoAccess, err
	}
	now, err := today.Now(ctx)
	if err != nil {
		return casefile.NoAccess, err
	}
	return casefile.AccessOf(m, reg.Timeline, f, officer, calendar.Later(now, f.At)), nil
}

// mayReadExternalCase is MayRead for an external case. Lists name the units that held it and the officer who holds
// it. Whoever loads a list can write anything in it, so a list grants access only if it contains the very values that
// would be shown.
func (c *call) mayReadExternalCase(ctx context.Context, d *describe.ExternalCase) (bool, error) {
	district := d.Register.District
	officer := c.client.who.Officer
	last := d.Last()
	if reach, err := c.Reach(ctx, OpCasePersonal, district); err != nil || reach != ReachUnits {
		return reach >= ReachDistrict, err
	}
	p, err := c.post(ctx, district)
	return err == nil && (d.IsListedFor(officer) || slices.ContainsFunc(p.Organisation.Units(), func(u organisation.Unit) bool {
		return u.HasMember(officer) && slices.ContainsFunc(d.Seen, func(s externallist.Snapshot) bool {
			return slices.Contains(d.Staff.Units(s.Unit), u.ID) && s.Applicant == last.Applicant && s.Phone == last.Phone
		})
	})), err
}

// post is the post of a caller, from which their rights follow.
type post struct {
	tenant.Post
	only []Operation // for a service, all that it may do
}

// post returns the post that the caller has in a district today.
func (c *call) post(ctx context.Context, district string) (post, error) {
	p, known := c.posts[district]
	if known {
		return p, nil
	}
	var err error
	if who := c.client.who; who.Service != nil {
		p, err = c.client.engine.servicePost(ctx, who, district)
	} else {
		p.Post, err = c.client.engine.registry.PostOf(ctx, who.District, who.Officer, district)
	}
	if errors.Is(err, ErrNotFound) { // nobody has a post in, or from, an unknown district
		p, err = post{}, nil
	}
	if err != nil {
		return p, err
	}
	c.posts[district] = p
	return p, nil
}

// reach returns the widest reach that r gives to this post.
func (p *post) reach(r *Right) Reach {
	if p.only != nil && !slices.Contains(p.only, r.Operation) {
		return ReachNothing
	}
	if p.KeepsLists && r.Operation == OpCaseExternal {
		return ReachDistrict
	}
	reach := ReachNothing
	for _, c := range []struct {
		is    bool
		reach Reach
	}{{p.IsOfficer, r.Officer}, {p.IsHead, r.Head}, {p.IsAuditor, r.Auditor}, {p.IsAdministrator, r.Administrator}} {
		if c.is {
			reach = max(reach, c.reach)
		}
	}
	return reach
}

// allows reports whether the post has right r for the data of officer.
func (p *post) allows(r *Right, officer string) bool {
	reach := p.reach(r)
	own := p.Organisation != nil && (officer == "" || officer == p.Officer)
	return reach >= ReachDistrict || reach >= ReachOwn && own || reach == ReachUnits && p.leads(officer)
}

// leads reports whether the post's holder heads a unit of officer, or a unit above one.
func (p *post) leads(officer string) bool {
	if p.Organisation == nil {
		return false
	}
	units := p.Organisation.Units()
	return slices.ContainsFunc(units, func(u organisation.Unit) bool {
		in := u.Head == officer || u.ListsOfficer(officer)
		return in && (u.Head == p.Officer || slices.ContainsFunc(units, func(above organisation.Unit) bool {
			return above.Head == p.Officer && p.Organisation.IsAbove(above.ID, u.ID)
		}))
	})
}
