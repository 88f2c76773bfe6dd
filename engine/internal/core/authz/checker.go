package authz

import (
	"cmp"
	"context"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/match"
)

// Checker checks the rights of one call. A missing right is an ErrDenied.
type Checker struct {
	*snapshot.Snapshot
	findOfficer FindOfficer
	// actor is the officer for whom the operator acts, or "". Confidential cases are hidden as from them.
	actor string

	posts     map[string]post                  // by district
	provinces map[string][]*configlog.Metadata // by district; see OthersInProvince
}

// FindOfficer returns the id of the officer of a district whom somebody has named. Looking a name up checks rights
// itself, so this package cannot import the package that does it.
type FindOfficer func(ctx context.Context, district, typed string) (string, error)

// New returns the checker of a call.
func New(s *snapshot.Snapshot, findOfficer FindOfficer) Checker {
	return Checker{Snapshot: s, findOfficer: findOfficer, posts: map[string]post{}}
}

// CheckCaller returns ErrUnauthenticated if the scope names no caller. For a service it also checks that the service
// may act for whom it names.
func (c *Checker) CheckCaller(ctx context.Context) error {
	isNamed := c.Who.Officer != ""
	if c.Who.Service != nil {
		isNamed = c.Who.Service.Name != ""
	}
	isKnown := c.Who.District != "" && isNamed
	if !isKnown && !c.IsOperator {
		return errs.New(errs.ErrUnauthenticated, "you are not signed in").WithHint("sign in")
	}

	if c.Applicant.IsSet() {
		return c.Applicant.Check()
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

	right := findRight(op)
	if right == nil { // an operation that the table of rights lacks is refused, not left open
		return errmap.Denied(i18n.Verbatim(string(op)))
	}
	// The check of the post below would refuse this too, but would not say that the right is closed to all services.
	if c.Who.Service != nil && !auth.IsOpenToServices(op) {
		return errs.New(errs.ErrDenied, "a service account cannot have this permission: %s", right.Title)
	}

	// A credential that was issued with a token could outlive that token. OpTokenService is not among these, because it
	// also covers listing and revoking. Issuing the token of a service needs OpTokenNew as well.
	issuesCredential := op == auth.OpTokenNew || op == auth.OpPasswordReset
	if issuesCredential && c.Who.Channel == auth.WithToken {
		return errs.New(errs.ErrDenied, "a token cannot be used to issue tokens or password links; sign in instead")
	}

	concerned, err := c.districtsConcerned(ctx, right, district, officer)
	if err != nil {
		return err
	}
	for _, name := range concerned {
		post, err := c.post(ctx, name)
		if err != nil {
			return err
		}
		if !post.allows(right, officer) {
			return errmap.Denied(right.Title)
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

// CheckServing returns ErrDenied if the caller is not a serving officer of their own district, as after a typing error
// in a program. It is called when a case is not found, because "no such case" would not tell such a caller what is
// wrong. The operator is no officer, and CheckCaller has checked whom a service acts for, so both pass.
func (c *Checker) CheckServing(ctx context.Context) error {
	who := c.Who
	if c.IsOperator || who.Service != nil {
		return nil
	}

	post, err := c.post(ctx, who.District)
	if err != nil {
		return err
	}
	// There is no organisation if the caller's district is unknown, which is such a typing error too.
	if post.Organisation != nil && post.Organisation.IsServing(who.Officer) {
		return nil
	}

	return &errs.Error{
		Kind:    errs.ErrDenied,
		Message: i18n.T("«%s» is not an officer of «%s»", who.Officer, who.District),
		Hint:    i18n.T("use the ids from the district file"),
	}
}

// districtsConcerned returns the districts in each of which the caller needs a right. It never returns none without
// an error, because anybody would pass a check of no district.
func (c *Checker) districtsConcerned(
	ctx context.Context, right *auth.Right, district, officer string,
) ([]string, error) {
	home := c.Who.District
	if right.Officer == auth.ReachEverywhere { // a post in the caller's own district is enough
		return []string{home}, nil
	}

	// An operation on the whole store needs the right in every district.
	if district == "" || right.Administrator == auth.ReachAllDistricts {
		// A caller who lacks the right at home is refused there, which saves reading all districts.
		post, err := c.post(ctx, home)
		if err != nil {
			return nil, err
		}
		if !post.allows(right, officer) {
			return []string{home}, nil
		}

		all, err := c.Today.Districts.Logs(ctx, "")
		if err != nil {
			return nil, err
		}
		return append(all, home), nil // home keeps the result from being empty
	}

	// Resetting a password or erasing a login can be a step in taking over an officer's access. That access is also
	// good in the districts where the officer is a delegated auditor or administrator, so the caller needs the right
	// there too. Without an officer the login is the caller's own, so there is nothing to take over.
	affectsSignIn := right.Operation == auth.OpPasswordReset || right.Operation == auth.OpDistrictErase
	if affectsSignIn && officer != "" {
		delegating, err := c.Today.Districts.DelegatingDistricts(ctx, district, officer)
		if err != nil {
			return nil, err
		}
		return append(delegating, district), nil
	}

	return []string{district}, nil
}

// Reach returns how far the caller's right to perform op goes in a district.
func (c *Checker) Reach(ctx context.Context, op auth.Operation, district string) (auth.Reach, error) {
	if c.IsOperator {
		return auth.ReachEverywhere, nil
	}

	post, err := c.post(ctx, district)
	if err != nil {
		return auth.ReachNothing, err
	}
	return post.reach(findRight(op)), nil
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

// DistrictsFor returns the districts that a call is about, if the caller may perform op there: the scope's district
// or, if it has none, those that answer and in which they may.
func (c *Checker) DistrictsFor(ctx context.Context, op auth.Operation) ([]string, error) {
	if district := c.Within; district != "" {
		if err := c.Check(ctx, op, district, ""); err != nil {
			return nil, err
		}
		return []string{district}, nil
	}

	inScope, err := c.DistrictsInScope(ctx)
	if err != nil {
		return nil, err
	}
	allowed, err := c.Allowed(ctx, op, inScope)
	if err != nil {
		return nil, err
	}
	if len(allowed) > 0 {
		return allowed, nil
	}

	// Say why there is none. The caller may have the right in a district that did not answer. Otherwise the check of
	// their own district names the right that they lack. That check can pass if there simply is no district, as for a
	// date before theirs existed, and the result is then empty.
	if err := c.UnlessMissing(); err != nil {
		return nil, err
	}
	return nil, c.Check(ctx, op, c.Who.District, "")
}

// DistrictFor returns the one district that a call is about, if the caller may perform op there. It returns the
// district with an ErrDenied too, because the caller may still act there as the desk of another district.
func (c *Checker) DistrictFor(ctx context.Context, op auth.Operation) (string, error) {
	district, err := c.OneDistrict(ctx)
	if err != nil {
		return "", err
	}
	return district, c.Check(ctx, op, district, "")
}

// DistrictsToReport is DistrictsFor for a report. As of a date before the scope's district existed, it returns the
// districts of that date which it has continued since, if there are any.
func (c *Checker) DistrictsToReport(ctx context.Context) ([]string, error) {
	districts, err := c.DistrictsFor(ctx, auth.OpReport)
	if err != nil {
		return nil, err
	}
	if c.Within == "" { // DistrictsFor has listed the districts as they were at that date
		return districts, nil
	}

	logs, err := c.Districts.Logs(ctx, c.Within)
	if err != nil {
		return nil, err
	}
	// Logs puts the district itself first. For a date before it existed, it returns its predecessors, if it has any.
	if existedThen := logs[0] == c.Within; existedThen {
		return districts, nil
	}

	// Rights go by today's lineage, so the check above covers the predecessors. They are sorted, as the districts of
	// DistrictsFor are. One that had already been merged into another by that date is reported as a part of that one.
	slices.Sort(logs)
	return c.Districts.LineagesAmong(ctx, logs)
}

// OneDistrict returns the district of a call that needs exactly one: the scope's, or else the
// caller's own, or else the only one of the store.
func (c *Checker) OneDistrict(ctx context.Context) (string, error) {
	if district := cmp.Or(c.Within, c.Who.District); district != "" {
		return district, nil
	}

	all, err := c.Districts.Lineages(ctx)
	if err != nil {
		return "", err
	}
	switch len(all) {
	case 0:
		return "", errs.New(errs.ErrNotFound, "no district is loaded").About(errs.NounDistrict)
	case 1:
		return all[0], nil
	default:
		return "", c.severalDistrictsError(ctx, all)
	}
}

// severalDistrictsError returns the error that asks the caller to name one of several districts. It lists a few.
func (c *Checker) severalDistrictsError(ctx context.Context, all []string) error {
	var titles []i18n.Text
	for _, name := range all[:min(len(all), match.MaxSuggestions)] {
		title := c.Districts.DistrictTitle(ctx, name)
		if title.VI != name { // DistrictTitle falls back on the id, which must not be shown twice
			title = i18n.T("%s: %v", name, title)
		}
		titles = append(titles, title)
	}
	if len(all) > match.MaxSuggestions {
		titles = append(titles, i18n.Verbatim("…"))
	}

	return &errs.Error{
		Kind:    errs.ErrInvalid,
		Message: i18n.T("there are several districts (%v)", i18n.Join(titles, ", ")),
		Hint:    i18n.T("name the district"),
		Noun:    errs.NounDistrict,
	}
}

// AuthorIn returns the caller as the register of a district names them.
func (c *Checker) AuthorIn(ctx context.Context, district string) (string, error) {
	if c.IsOperator {
		return configlog.CommandLine, nil
	}

	who := c.Who
	belongs, err := c.BelongsTo(ctx, district)
	if err != nil {
		return "", err
	}
	if !belongs {
		return who.District + ":" + who.Officer, nil // their plain id could name someone else there
	}
	return who.Officer, nil
}
