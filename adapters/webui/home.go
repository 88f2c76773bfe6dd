package webui

import (
	"slices"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/view"
)

// showHome shows the work list. After a sign-in, it sends the user to the page of their job.
func (req *request) showHome() error {
	if !req.r.URL.Query().Has(web.SignedInParameter) {
		return req.showMyWork()
	}

	address, err := req.landingURL()
	if err != nil {
		return err
	}
	return req.redirect(address)
}

// landingURL returns the page on which the user begins.
func (req *request) landingURL() (string, error) {
	// A user who receives applications from the public begins at the counter. Being able to open only internal tasks or
	// confidential cases does not count, because that is no counter work.
	receivesApplications := slices.ContainsFunc(req.home.Procedures, func(p view.DistrictProcedure) bool {
		return p.MayOpen && p.IsForPublic
	})
	if receivesApplications {
		return "/reception", nil
	}

	worksOnCases, err := req.worksOnCases()
	if err != nil {
		return "", err
	}

	district := req.user.District
	switch {
	case worksOnCases:
		return "/", nil
	case req.can(auth.OpDistrictLoad, district): // the user is an administrator
		return "/admin", nil
	// Every head may audit too, but only an auditor may export. A chair is better served by the overview.
	case req.can(auth.OpAuditExport, district):
		return "/audit", nil
	case req.can(auth.OpReport, district):
		return "/city", nil
	}
	return "/", nil // the work list is shown even to a user who has none of these rights
}

// worksOnCases reports whether the user has a role in a procedure of their district, or has work that needs no such
// role: a child case, such as another district's request.
func (req *request) worksOnCases() (bool, error) {
	if slices.ContainsFunc(req.home.Procedures, req.hasRoleIn) {
		return true, nil
	}

	work, err := req.counterCases(view.Query{Mine: req.user.Officer})
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(work, func(c *view.ListedCase) bool { return c.Parent != nil }), nil
}

// hasRoleIn reports whether the user has one of a procedure's roles, in a unit that the procedure binds to that role.
func (req *request) hasRoleIn(p view.DistrictProcedure) bool {
	for _, unit := range req.home.Units {
		for role, bound := range p.Roles {
			if slices.Contains(bound, unit.ID) && hasRole(&unit, req.user.Officer, role) {
				return true
			}
		}
	}
	return false
}

// hasRole reports whether an officer's post in a unit has a role or, for one written rank@body, its rank.
func hasRole(unit *view.Unit, officer, role string) bool {
	post := organisation.Officer{Roles: unit.Officers[officer]}
	return post.HasRole(role)
}
