package casework

import (
	"slices"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/view"
)

// ShowHome serves "/", the list of cases that wait for the user. On the first request after a sign-in, it instead
// redirects to the page that best suits the user's job.
func ShowHome(req *ui.Request) error {
	if !req.R.URL.Query().Has(web.SignedInParameter) {
		return showMyWork(req)
	}

	address, err := landingURL(req)
	if err != nil {
		return err
	}
	return req.Redirect(address)
}

// landingURL returns the URL of the page to show after a sign-in, which depends on the user's job. Clerks start at the
// counter, and caseworkers at their worklist. Administrators, auditors and managers each start at their own overview.
func landingURL(req *ui.Request) (string, error) {
	// Only procedures for the public count here, because opening internal tasks or confidential cases is not counter
	// work.
	receivesApplications := slices.ContainsFunc(req.Home.Procedures, func(p view.DistrictProcedure) bool {
		return p.MayOpen && p.IsForPublic
	})
	if receivesApplications {
		return "/reception", nil
	}

	isCaseworker, err := worksOnCases(req)
	if err != nil {
		return "", err
	}

	district := req.User.District
	switch {
	case isCaseworker:
		return "/", nil
	case req.Can(auth.OpDistrictLoad, district): // the user is an administrator
		return "/admin", nil
	// Identify auditors by the right to export. Heads may audit too, but the overview suits them better.
	case req.Can(auth.OpAuditExport, district):
		return "/audit", nil
	case req.Can(auth.OpReport, district):
		return "/city", nil
	}
	return "/", nil
}

// worksOnCases reports whether the user is a caseworker, and so should start at the worklist after signing in. A
// caseworker has a role in one of the district's procedures. A user without such a role also counts if their worklist
// has a child case, such as a request from another district.
func worksOnCases(req *ui.Request) (bool, error) {
	if slices.ContainsFunc(req.Home.Procedures, func(p view.DistrictProcedure) bool { return hasRoleIn(req, p) }) {
		return true, nil
	}

	work, err := counterCases(req, view.Query{Mine: req.User.Officer})
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(work, func(c *view.ListedCase) bool { return c.Parent != nil }), nil
}

// hasRoleIn reports whether the user takes part in procedure p. The user must hold one of the procedure's roles, in a
// unit to which the district has assigned that role.
func hasRoleIn(req *ui.Request, p view.DistrictProcedure) bool {
	for _, unit := range req.Home.Units {
		for role, bound := range p.Roles {
			if slices.Contains(bound, unit.ID) && ui.HasRole(&unit, req.User.Officer, role) {
				return true
			}
		}
	}
	return false
}
