package casework

import (
	"slices"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/view"
)

// ShowHome shows the work list. After a sign-in, it sends the user to the page of their job.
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

// landingURL returns the page on which the user begins.
func landingURL(req *ui.Request) (string, error) {
	// A user who receives applications from the public begins at the counter. Being able to open only internal tasks or
	// confidential cases does not count, because that is no counter work.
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
	// Every head may audit too, but only an auditor may export. A chair is better served by the overview.
	case req.Can(auth.OpAuditExport, district):
		return "/audit", nil
	case req.Can(auth.OpReport, district):
		return "/city", nil
	}
	return "/", nil // the work list is shown even to a user who has none of these rights
}

// worksOnCases reports whether the user has a role in a procedure of their district, or has work that needs no such
// role: a child case, such as another district's request.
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

// hasRoleIn reports whether the user has one of a procedure's roles, in a unit that the procedure binds to that role.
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
