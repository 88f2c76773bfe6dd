package authz

import (
	"cmp"
	"context"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/namematch"
)

// Checker checks the caller's permissions during one API call. Its methods report a missing permission as ErrDenied.
type Checker struct {
	*snapshot.Snapshot
	findOfficer FindOfficer
	// actor is set if the server's operator is acting for an officer, and names that officer. The operator then sees
	// only the confidential cases that the officer may see.
	actor string

	posts     map[string]post                  // caches the results of post, by district
	provinces map[string][]*configlog.Metadata // caches the results of OthersInProvince, by home district
}

// FindOfficer returns the id of one of a district's officers, given an id or a name that a user has typed. Package
// lookup supplies the function. This package cannot call lookup directly, because lookup imports it.
type FindOfficer func(ctx context.Context, district, typed string) (string, error)

// New returns a Checker for the API call that s belongs to.
func New(s *snapshot.Snapshot, findOfficer FindOfficer) Checker {
	return Checker{Snapshot: s, findOfficer: findOfficer, posts: map[string]post{}}
}

// CheckCaller validates the caller's identity at the start of an API call. It returns ErrUnauthenticated if no caller
// is named, unless the call comes from the server's operator. If the caller is a service, CheckCaller also checks that
// the service may act as it claims, for example on behalf of an officer.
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

// Check returns ErrDenied unless the caller may perform op in the given district. An empty district means every
// district.
//
// Some operations concern an officer's data, such as a worklist or a token. The officer parameter is then that
// officer's id, or "" for the caller's own data.
func (c *Checker) Check(ctx context.Context, op auth.Operation, district, officer string) error {
	if c.IsOperator {
		return nil
	}

	right := findRight(op)
	if right == nil { // deny an operation that is missing from auth.Rights
		return errmap.Denied(i18n.Verbatim(string(op)))
	}
	// Some operations are closed to every service. The loop below would deny them too, but with a less helpful message.
	if c.Who.Service != nil && !auth.IsOpenToServices(op) {
		return errs.New(errs.ErrDenied, "a service account cannot have this permission: %s", right.Title)
	}

	// A caller who uses an API token must not issue tokens or password links, because these could outlive that token.
	// OpTokenService stays allowed, for listing and revoking services' tokens. Issuing one also requires OpTokenNew,
	// and so is denied.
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

// rights is the permission table. It is copied once, because every call needs it.
var rights = auth.Rights()

// findRight returns the row for op in the permission table auth.Rights, or nil if there is no such row.
func findRight(op auth.Operation) *auth.Right {
	i := slices.IndexFunc(rights, func(r auth.Right) bool { return r.Operation == op })
	if i < 0 {
		return nil
	}
	return &rights[i]
}

// CheckServing returns ErrDenied unless the caller is a current officer of the district that they claim to belong to.
// It is called when a case is not found, because the real cause may be a mistyped officer id.
//
// The check does not apply to the server's operator, who is not an officer. Nor does it apply to external programs,
// which [Checker.CheckCaller] has already validated.
func (c *Checker) CheckServing(ctx context.Context) error {
	who := c.Who
	if c.IsOperator || who.Service != nil {
		return nil
	}

	post, err := c.post(ctx, who.District)
	if err != nil {
		return err
	}
	// Organisation is nil if the caller's district is unknown, for example because its id was mistyped.
	if post.Organisation != nil && post.Organisation.IsServing(who.Officer) {
		return nil
	}

	return &errs.Error{
		Kind:    errs.ErrDenied,
		Message: i18n.T("“%s” is not an officer of “%s”", who.Officer, who.District),
		Hint:    i18n.T("use the ids from the district file"),
	}
}

// districtsConcerned returns the districts in which [Checker.Check] must verify the caller's permission. That is
// usually just the given district, but an operation on the whole store, for example, concerns all districts.
//
// Unless there is an error, the result is never empty, because an empty list would let everybody pass.
func (c *Checker) districtsConcerned(
	ctx context.Context, right *auth.Right, district, officer string,
) ([]string, error) {
	home := c.Who.District
	// If every officer has this permission in all districts, check only the caller's own district.
	if right.Officer == auth.ReachEverywhere {
		return []string{home}, nil
	}

	// An operation on the whole store requires the permission in every district.
	if district == "" || right.Administrator == auth.ReachAllDistricts {
		// If the caller lacks the permission in their own district, fail there, to avoid reading all districts.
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
		return append(all, home), nil // adding home ensures that the result is not empty
	}

	// Resetting a password or erasing a login can be used to take over another officer's account. That officer may also
	// audit or administer other districts, so require the permission in those districts too.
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

// Reach returns the extent of the caller's permission to perform op in a district, such as only their own work or the
// whole district. It returns [auth.ReachNothing] if the caller lacks the permission.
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

// Allowed filters districts, and returns only the districts in which the caller has some permission to perform op.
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

// DistrictsFor returns the districts that an API call should cover, after checking that the caller may perform op in
// them. If the client has selected a district, the result is just that district. Otherwise it is every reachable
// district in which the caller has the permission.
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

	// No district qualifies, so choose the most useful error. First report any unreachable district, because the caller
	// may have the permission there. Otherwise check the caller's own district, to get an error that names the missing
	// permission.
	//
	// A query about a date before that district existed can pass both checks, and gets an empty list.
	if err := c.UnlessMissing(); err != nil {
		return nil, err
	}
	return nil, c.Check(ctx, op, c.Who.District, "")
}

// DistrictFor returns the district for an API call that needs exactly one, as chosen by [Checker.OneDistrict], and
// checks that the caller may perform op there.
//
// The district is returned even with ErrDenied, because an officer at another district's front desk may still be
// allowed to receive applications for it.
func (c *Checker) DistrictFor(ctx context.Context, op auth.Operation) (string, error) {
	district, err := c.OneDistrict(ctx)
	if err != nil {
		return "", err
	}
	return district, c.Check(ctx, op, district, "")
}

// DistrictsToReport returns the districts that a report should cover, after checking that the caller may see their
// reports.
//
// It differs from [Checker.DistrictsFor] only if the selected district was formed by a merger after the report's date.
// It then returns the original districts. For example, if A and B were merged into C in June, a report on C as of May
// covers A and B.
func (c *Checker) DistrictsToReport(ctx context.Context) ([]string, error) {
	districts, err := c.DistrictsFor(ctx, auth.OpReport)
	if err != nil {
		return nil, err
	}
	if c.Within == "" { // DistrictsFor has already listed the districts as of the report's date
		return districts, nil
	}

	logs, err := c.Districts.Logs(ctx, c.Within)
	if err != nil {
		return nil, err
	}
	// If the district existed on the report's date, Logs returns it first. Otherwise Logs returns the districts that
	// were later merged into it, if any.
	if existedThen := logs[0] == c.Within; existedThen {
		return districts, nil
	}

	// Permission in a district extends to the districts merged into it, so no further check is needed. Drop any that
	// had already merged into another by the report's date, because they are reported as part of that other district.
	slices.Sort(logs)
	return c.Districts.LineagesAmong(ctx, logs)
}

// OneDistrict chooses the district for an API call that needs exactly one. It returns the district that the client has
// selected, or else the caller's own district, or else the only district in the store. If the choice is ambiguous, it
// returns ErrInvalid. It checks no permission.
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

// severalDistrictsError returns the error for a caller who must choose a district, because the store has several. The
// message lists the first few as suggestions.
func (c *Checker) severalDistrictsError(ctx context.Context, all []string) error {
	var titles []i18n.Text
	for _, name := range all[:min(len(all), namematch.MaxSuggestions)] {
		title := c.Districts.DistrictTitle(ctx, name)
		if title.VI != name { // DistrictTitle falls back to the id, which should not be shown twice
			title = i18n.T("%s: %v", name, title)
		}
		titles = append(titles, title)
	}
	if len(all) > namematch.MaxSuggestions {
		titles = append(titles, i18n.Verbatim("…"))
	}

	return &errs.Error{
		Kind:    errs.ErrInvalid,
		Message: i18n.T("there are several districts (%v)", i18n.Join(titles, ", ")),
		Hint:    i18n.T("name the district"),
		Noun:    errs.NounDistrict,
	}
}

// AuthorIn returns the name to record as the author when the caller changes a district's configuration. That is the
// officer's id, such as "alice". An officer from another district gets that district as a prefix, as in "east:alice".
// For the server's operator, the name is [configlog.CommandLine].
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
		return who.District + ":" + who.Officer, nil // the plain id could mean somebody else in this district
	}
	return who.Officer, nil
}
