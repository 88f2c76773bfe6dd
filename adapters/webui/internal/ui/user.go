package ui

import (
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/view"
)

// MayWriteProcedures reports whether to offer the user the pages for editing and importing procedures. In a district
// that gets its procedures from its province, only users who may publish procedures get these pages.
func (req *Request) MayWriteProcedures() bool {
	return !req.Home.IsMember || req.Can(auth.OpProcedurePublish, "")
}

// Heads reports whether the user is the head of unit, which must belong to the user's own district.
func (req *Request) Heads(unit view.Unit) bool { return Deref(unit.Head) == req.User.Officer }

// Leads reports whether to offer the user a link for reassigning an officer's cases. The user must head some unit, and
// be allowed to see that officer's worklist.
func (req *Request) Leads(officer string) bool {
	return slices.ContainsFunc(req.Home.Units, req.Heads) && req.Client.Can(req.Ctx(), auth.OpWorkList, officer) == nil
}

// OutsideUnit is the ID of a special unit that stands in for outside bodies, such as the land registry. Those bodies do
// not use this system, so one of the district's officers enters their answers. The unit has no parent, so that their
// delays are not charged to any of the district's own offices.
const OutsideUnit = "outside"

// Can reports whether the user may perform op in a district, or in all districts if district is "". Pages use it to
// decide which links to show. Any error counts as false.
func (req *Request) Can(op auth.Operation, district string) bool {
	return req.Client.InDistrict(district).Can(req.Ctx(), op, "") == nil
}

// CanReceive reports whether the user may open cases for at least one of their district's procedures.
func (req *Request) CanReceive() bool {
	return slices.ContainsFunc(req.Home.Procedures, func(p view.DistrictProcedure) bool { return p.MayOpen })
}

// OnlyAssignsTasks reports whether the user may open internal tasks, but no other cases. Such a user does not work at
// the counter, so the page for opening a case is named after tasks.
func (req *Request) OnlyAssignsTasks() bool {
	isReceived := func(p view.DistrictProcedure) bool { return p.MayOpen && !p.IsInternal }
	return req.CanReceive() && !slices.ContainsFunc(req.Home.Procedures, isReceived)
}

// Ward returns the default district for a page about cases. That is the user's own district, if it runs any procedure.
//
// A supervising office may run no procedures, and so have no cases. Ward then searches the districts that the user may
// see, and returns the first that runs a procedure. If none does, it returns the user's own.
func (req *Request) Ward() (view.District, error) {
	if len(req.Home.Procedures) > 0 {
		return req.Home, nil
	}
	all, err := req.Client.InDistrict("").Districts(req.Ctx())
	if i := slices.IndexFunc(all.Districts, func(d view.District) bool { return len(d.Procedures) > 0 }); i >= 0 {
		return all.Districts[i], err
	}
	return req.Home, err
}

// ReceivedFor returns the ID of the district on whose behalf a case was received. A front desk can take in an
// application for another district, and the case then belongs to that other district. The result is "" if the case's
// own district received it.
func ReceivedFor(c *view.Case) string {
	if c.TakenInBy == "" {
		return ""
	}
	return c.District
}

// IsElsewhere reports whether a district is different from the user's own. It returns false for "", and if one of the
// two districts has taken over the other in a merger.
func (req *Request) IsElsewhere(district string) bool {
	home := &req.Home
	if district == "" || district == home.District {
		return false
	}
	return district != home.ContinuedBy && !slices.Contains(home.Continues, district)
}

// ActorIn returns the ID under which the user appears in a case's journal, for comparison with an entry's actor. This
// is normally the user's officer ID.
//
// A front desk can also receive a case on behalf of another district. In that district's journal, the ID is prefixed
// with the user's own district, as in "DISTRICT:OFFICER".
func (req *Request) ActorIn(c *view.Case) string {
	if req.IsElsewhere(ReceivedFor(c)) {
		return req.User.District + ":" + req.User.Officer
	}
	return req.User.Officer
}

// HasRole reports whether an officer has a role in the given unit. A role can combine a rank with an office, as in
// "head@tax" for the head of the tax office. For such a role, it is enough that the officer has the rank.
func HasRole(unit *view.Unit, officer, role string) bool {
	post := organisation.Officer{Roles: unit.Officers[officer]}
	return post.HasRole(role)
}
