package authz

import (
	"cmp"
	"context"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/register"
)

// Checker checks the rights of one call. A missing right is an ErrDenied.
type Checker struct {
	*snapshot.Snapshot
	findOfficer FindOfficer
	// actor is the officer for whom the operator acts, or "". Confidential cases are hidden as from them.
	actor string

	posts     map[string]post                 // by district
	provinces map[string][]*register.Metadata // by district; see OthersInProvince
}

// FindOfficer returns the id of the officer of a district whom somebody has named. Looking a name up checks rights
// itself, so this package cannot import the package that does it.
type FindOfficer func(ctx context.Context, district, typed string) (string, error)

// New returns the checker of a call.
func New(s *snapshot.Snapshot, findOfficer FindOfficer) Checker {
	return Checker{Snapshot: s, findOfficer: findOfficer, posts: map[string]post{}}
}

// CheckCaller returns ErrUnauthenticated if the request names no caller. For a service it also checks that the service
// may act for whom it names.
func (c *Checker) CheckCaller(ctx context.Context) error {
	isNamed := c.Who.Officer != ""
	if c.Who.Service != nil {
		isNamed = c.Who.Service.Name != ""
	}
	isKnown := c.Who.District != "" && isNamed
	if !isKnown && !c.IsOperator {
		return errs.New(errs.ErrUnauthenticated, "the caller is not known").WithHint("sign in")
	}

	if c.Who.Service == nil {
		return nil
	}
	return c.checkService(ctx)
}

// Check returns nil if the caller may perform op in a district, or in every district for "". officer is the id of the
// officer whose work, token or name op concerns, or "" for the caller.
func (c *Checker) Check(ctx context.Context, op auth.Operation, district, officer string) error {
	if c.IsOperator {
		return nil
	}
	r := findRight(op)
	switch {
	case r == nil:
		return errmap.Denied(i18n.Verbatim(string(op)))
	case c.Who.Service != nil && !auth.IsOpenToServices(op):
		return errs.New(errs.ErrDenied, "no service has this right: %s", r.Title)
	case (op == auth.OpTokenNew || op == auth.OpPasswordReset) && c.Who.Channel == auth.WithToken: // the result would outlive the token
		return errs.New(errs.ErrDenied, "a token cannot be used to issue tokens or password links; sign in instead")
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
func (c *Checker) Denied(op auth.Operation) error { return errmap.Denied(findRight(op).Title) }

// findRight returns the row of Rights for op, or nil.
func findRight(op auth.Operation) *auth.Right {
	i := slices.IndexFunc(auth.Rights, func(r auth.Right) bool { return r.Operation == op })
	if i < 0 {
		return nil
	}
	return &auth.Rights[i]
}

// CheckServing returns ErrDenied if the caller's own district has no such officer, as after a typing error
// in a program. For them no case exists, but that would not tell them why.
func (c *Checker) CheckServing(ctx context.Context) error {
	who := c.Who
	if c.IsOperator || who.Service != nil {
		return nil
	}
	p, err := c.post(ctx, who.District)
	if err != nil || p.Organisation != nil && p.Organisation.IsServing(who.Officer) {
		return err
	}
	return &errs.Error{
		Kind:    errs.ErrDenied,
		Message: i18n.T("«%s» is not an officer of «%s»", who.Officer, who.District),
		Hint:    i18n.T("use the ids as the district's file has them"),
	}
}

// districtsConcerned returns the districts in each of which the caller needs a right.
func (c *Checker) districtsConcerned(ctx context.Context, r *auth.Right, district, officer string) ([]string, error) {
	home := c.Who.District
	switch {
	case r.Officer == auth.ReachEverywhere:
		return []string{home}, nil
	case district == "" || r.Administrator == auth.ReachAllDistricts:
		if p, err := c.post(ctx, home); err != nil || !p.allows(r, officer) { // so that no other district is read
			return []string{home}, err
		}
		all, err := c.Today.Districts.Logs(ctx, "")
		return append(all, home), err // never none, in which anybody would have every right
	case (r.Operation == auth.OpPasswordReset || r.Operation == auth.OpDistrictErase) && officer != "": // their sign-in is good in these too
		others, err := c.Today.Districts.DelegatingDistricts(ctx, district, officer)
		return append(others, district), err
	}
	return []string{district}, nil
}

// Reach returns how far the caller's right to perform op goes in a district.
func (c *Checker) Reach(ctx context.Context, op auth.Operation, district string) (auth.Reach, error) {
	if c.IsOperator {
		return auth.ReachEverywhere, nil
	}
	p, err := c.post(ctx, district)
	return p.reach(findRight(op)), err
}

// Allowed returns those districts in which the caller may perform op.
func (c *Checker) Allowed(ctx context.Context, op auth.Operation, districts []string) (allowed []string, err error) {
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

// DistrictsFor returns the districts that a call is about, if the caller may perform op there: the request's district
// or, if it has none, all in which they may.
func (c *Checker) DistrictsFor(ctx context.Context, op auth.Operation) ([]string, error) {
	if district := c.Within; district != "" {
		return []string{district}, c.Check(ctx, op, district, "")
	}
	all, err := c.DistrictsInScope(ctx)
	if err != nil {
		return all, err
	}
	all, err = c.Allowed(ctx, op, all)
	if err != nil {
		return all, err
	}
	if len(all) == 0 {
		if err := c.UnlessMissing(); err != nil {
			return all, err
		}
	}
	if len(all) == 0 {
		err = c.Check(ctx, op, c.Who.District, "") // for the reason
	}
	return all, err
}

// DistrictFor returns the one district that a call is about, if the caller may perform op there.
func (c *Checker) DistrictFor(ctx context.Context, op auth.Operation) (string, error) {
	district, err := c.OneDistrict(ctx)
	if err != nil {
		return "", err
	}
	return district, c.Check(ctx, op, district, "")
}

// DistrictsToReport is DistrictsFor for a report. As of a date before the request's district existed, it
// returns the districts that it has continued since.
func (c *Checker) DistrictsToReport(ctx context.Context) ([]string, error) {
	districts, err := c.DistrictsFor(ctx, auth.OpReport)
	if err != nil || c.Within == "" {
		return districts, err
	}
	logs, err := c.Districts.Logs(ctx, c.Within)
	if err != nil || logs[0] == c.Within {
		return districts, err
	}
	slices.Sort(logs)
	return c.Districts.LineagesAmong(ctx, logs)
}

// OneDistrict returns the district of a call that needs exactly one: the request's, or else the
// caller's own, or else the only one of the store.
func (c *Checker) OneDistrict(ctx context.Context) (string, error) {
	if district := cmp.Or(c.Within, c.Who.District); district != "" {
		return district, nil
	}
	all, err := c.Districts.Lineages(ctx)
	switch {
	case err != nil:
		return "", err
	case len(all) == 1:
		return all[0], nil
	case len(all) == 0:
		return "", errs.New(errs.ErrNotFound, "no district is loaded").About(errs.NounDistrict)
	}
	var titles []i18n.Text
	for _, name := range all[:min(len(all), match.MaxSuggestions)] {
		title := c.Districts.DistrictTitle(ctx, name)
		if title.VI != name {
			title = i18n.T("%s: %v", name, title)
		}
		titles = append(titles, title)
	}
	if len(all) > match.MaxSuggestions {
		titles = append(titles, i18n.Verbatim("…"))
	}
	return "", &errs.Error{
		Kind: errs.ErrInvalid, Message: i18n.T("there are several districts (%v)", i18n.Join(titles, ", ")),
		Hint: i18n.T("name the district"), Noun: errs.NounDistrict,
	}
}

// AuthorIn returns the caller as the register of a district names them.
func (c *Checker) AuthorIn(ctx context.Context, district string) (string, error) {
	who := c.Who
	if c.IsOperator {
		return register.CommandLine, nil
	}
	if p, err := c.post(ctx, district); err != nil || p.Organisation != nil {
		return who.Officer, err
	}
	return who.District + ":" + who.Officer, nil // their plain id could name someone else there
}
