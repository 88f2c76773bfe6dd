package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Can returns nil if the caller may perform op in the client's district, and otherwise an
// ErrDenied with the reason. If the client covers several districts, the right is needed in
// each. officer is whose work, token or name it concerns, or "" for the caller's own.
//
// Every method checks its own right, so Can is for showing or hiding a link, and for packages
// that keep data of their own. Whether a move is allowed is the procedure's decision; see
// [Client.Options].
func (c *Client) Can(ctx context.Context, op auth.Operation, officer string) error {
	ctx, q, err := c.begin(ctx)
	if err != nil {
		return err
	}
	return q.Check(ctx, op, c.district, officer)
}

// Check is [Client.Can] for any district.
func (c *call) Check(ctx context.Context, op auth.Operation, district, officer string) error {
	if c.client.isOperator {
		return nil
	}
	r := findRight(op)
	switch {
	case r == nil:
		return errmap.Denied(i18n.Verbatim(string(op)))
	case c.client.who.Service != nil && !auth.IsOpenToServices(op):
		return errs.New(ErrDenied, "no service has this right: %s", r.Title)
	case (op == auth.OpTokenNew || op == auth.OpPasswordReset) && c.client.who.Channel == auth.WithToken: // the result would outlive the token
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
			return errmap.Denied(r.Title)
		}
	}
	return nil
}

// Denied returns the error for a caller who may not perform op.
func (c *call) Denied(op auth.Operation) error { return errmap.Denied(findRight(op).Title) }

// checkServing returns ErrDenied if the caller's own district has no such officer, as after a typing error
// in a program. For them no case exists, but that would not tell them why.
func (c *call) checkServing(ctx context.Context) error {
	who := c.client.who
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
func (c *call) districtsConcerned(ctx context.Context, r *auth.Right, district, officer string) ([]string, error) {
	home := c.client.who.District
	switch {
	case r.Officer == auth.ReachEverywhere:
		return []string{home}, nil
	case district == "" || r.Administrator == auth.ReachAllDistricts:
		if p, err := c.post(ctx, home); err != nil || !p.allows(r, officer) { // so that no other district is read
			return []string{home}, err
		}
		all, err := c.client.engine.districts.Logs(ctx, "")
		return append(all, home), err // never none, in which anybody would have every right
	case (r.Operation == auth.OpPasswordReset || r.Operation == auth.OpDistrictErase) && officer != "": // their sign-in is good in these too
		others, err := c.client.engine.districts.DelegatingDistricts(ctx, district, officer)
		return append(others, district), err
	}
	return []string{district}, nil
}

// Reach returns how far the caller's right to perform op goes in a district.
func (c *call) Reach(ctx context.Context, op auth.Operation, district string) (auth.Reach, error) {
	if c.client.isOperator {
		return auth.ReachEverywhere, nil
	}
	p, err := c.post(ctx, district)
	return p.reach(findRight(op)), err
}

// allowed returns those districts in which the caller may perform op.
func (c *call) allowed(ctx context.Context, op auth.Operation, districts []string) (allowed []string, err error) {
	for _, district := range districts {
		reach, err := c.Reach(ctx, op, district)
		if err != nil {
			return nil, err
		}
		if reach > auth.ReachNothing {
			allowed = append(allowed, district)
		}
	}
	return allowed, nil
}

// DistrictsFor returns the districts that a call is about, if the caller may perform op there: the client's district
// or, if it has none, all in which they may.
func (c *call) DistrictsFor(ctx context.Context, op auth.Operation) ([]string, error) {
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
func (c *call) DistrictFor(ctx context.Context, op auth.Operation) (string, error) {
	district, err := c.OneDistrict(ctx)
	if err != nil {
		return "", err
	}
	return district, c.Check(ctx, op, district, "")
}

// DistrictsToReport is DistrictsFor for a report. As of a date before the client's district existed, it
// returns the districts that it has continued since.
func (c *call) DistrictsToReport(ctx context.Context) ([]string, error) {
	districts, err := c.DistrictsFor(ctx, auth.OpReport)
	if err != nil || c.client.district == "" {
		return districts, err
	}
	logs, err := c.districts.Logs(ctx, c.client.district)
	if err != nil || logs[0] == c.client.district {
		return districts, err
	}
	slices.Sort(logs)
	return c.districts.LineagesAmong(ctx, logs)
}

// OneDistrict returns the district of a call that needs exactly one: the client's, or else the
// caller's own, or else the only one of the store.
func (c *call) OneDistrict(ctx context.Context) (string, error) {
	if district := cmp.Or(c.client.district, c.client.who.District); district != "" {
		return district, nil
	}
	all, err := c.districts.Lineages(ctx)
	switch {
	case err != nil:
		return "", err
	case len(all) == 1:
		return all[0], nil
	case len(all) == 0:
		return "", errs.New(ErrNotFound, "no district is loaded").About(errs.NounDistrict)
	}
	var titles []i18n.Text
	for _, name := range all[:min(len(all), match.MaxSuggestions)] {
		title := c.districts.DistrictTitle(ctx, name)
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
		Hint: i18n.T("name the district"), Noun: errs.NounDistrict,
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
// a district count as members, unless it is confidential. So does the desk that took it in.
func (c *call) access(ctx context.Context, m *procedure.Machine, f *casefile.Case) (casefile.Access, error) {
	switch tookIn, err := c.tookIn(ctx, m, f); {
	case err != nil:
		return casefile.NoAccess, err
	case tookIn:
		return casefile.MemberAccess, nil
	}
	switch reach, err := c.Reach(ctx, auth.OpCasePersonal, f.District); {
	case err != nil || reach == auth.ReachNothing:
		return casefile.NoAccess, err
	case c.client.who.isOutsider():
		return c.outsidersAccess(ctx, m, f)
	case c.actor != "" && m.Confidential:
		return c.accessOf(ctx, m, f, c.actorIn(ctx, f.District))
	case c.client.isOperator || reach >= auth.ReachDistrict && !m.Confidential:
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
		current, err := today.loadCase(ctx, record.CaseKey(f.District, f.ID))
		if errors.Is(err, ErrNotFound) { // a child that is only projected
			return casefile.NoAccess, nil
		}
		if err != nil {
			return casefile.NoAccess, err
		}
		f = current.Case
	}
	reg, err := today.districts.Register(ctx, f.District)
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
func (c *call) mayReadExternalCase(ctx context.Context, d *presenter.ExternalCase) (bool, error) {
	district := d.Register.District
	officer := c.client.who.Officer
	last := d.Last()
	if reach, err := c.Reach(ctx, auth.OpCasePersonal, district); err != nil || reach != auth.ReachUnits {
		return reach >= auth.ReachDistrict, err
	}
	p, err := c.post(ctx, district)
	return err == nil && (d.IsListedFor(officer) || slices.ContainsFunc(p.Organisation.Units(), func(u organisation.Unit) bool {
		return u.HasMember(officer) && slices.ContainsFunc(d.Seen, func(s externallist.Snapshot) bool {
			return slices.Contains(d.Staff.Units(s.Unit), u.ID) && s.Applicant == last.Applicant && s.Phone == last.Phone
		})
	})), err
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
		p.Post, err = c.client.engine.districts.PostOf(ctx, who.District, who.Officer, district)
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

// DescribeRights returns [auth.Rights] as a response in the given language.
func DescribeRights(lang i18n.Lang) (doc view.Rights) {
	for _, r := range auth.Rights {
		doc.Rights = append(doc.Rights, view.Right{
			Operation: string(r.Operation), Title: r.Title.In(lang),
			Officer: r.Officer.String(), Head: r.Head.String(), Auditor: r.Auditor.String(), Administrator: r.Administrator.String(),
		})
	}
	return doc
}

// findRight returns the row of Rights for op, or nil.
func findRight(op auth.Operation) *auth.Right {
	i := slices.IndexFunc(auth.Rights, func(r auth.Right) bool { return r.Operation == op })
	if i < 0 {
		return nil
	}
	return &auth.Rights[i]
}
