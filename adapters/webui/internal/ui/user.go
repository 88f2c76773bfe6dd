package ui

import (
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/view"
)

// MayWriteProcedures reports whether the user is offered the editor and the import.
func (req *Request) MayWriteProcedures() bool {
	return !req.Home.IsMember || req.Can(auth.OpProcedurePublish, "")
}

// Heads reports whether the user heads a unit of their own district.
func (req *Request) Heads(unit view.Unit) bool { return Deref(unit.Head) == req.User.Officer }

// Leads reports whether to offer the user the reassignment of an officer's cases.
func (req *Request) Leads(officer string) bool {
	return slices.ContainsFunc(req.Home.Units, req.Heads) && req.Client.Can(req.Ctx(), auth.OpWorkList, officer) == nil
}

// OutsideUnit holds the cases of bodies that do not work in this database, such as the land registry. It is
// part of no other unit, so their time is charged to none of the ward's offices. An officer enters their answers. An
// office that only gets steps or opinions needs no such unit, because it can stay unbound.
const OutsideUnit = "outside"

// Can reports whether to offer the user a link to an operation in a district, or in all for "".
func (req *Request) Can(op auth.Operation, district string) bool {
	return req.Client.InDistrict(district).Can(req.Ctx(), op, "") == nil
}

// CanReceive reports whether the user may open cases of some procedure.
func (req *Request) CanReceive() bool {
	return slices.ContainsFunc(req.Home.Procedures, func(p view.DistrictProcedure) bool { return p.MayOpen })
}

// Ward returns the district whose cases concern the user first: their own or, for someone
// of a city's offices, which run no procedures, the first one in their care.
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

// ReceivedFor returns the district of a case if another district's desk took it in, and otherwise "".
func ReceivedFor(c *view.Case) string {
	if c.TakenInBy == "" {
		return ""
	}
	return c.District
}

// IsElsewhere reports whether a district, unless it is "", is outside the user's lineage.
func (req *Request) IsElsewhere(district string) bool {
	home := &req.Home
	if district == "" || district == home.District {
		return false
	}
	return district != home.ContinuedBy && !slices.Contains(home.Continues, district)
}

// ActorIn returns the user as the journal of a case names them.
func (req *Request) ActorIn(c *view.Case) string {
	if req.IsElsewhere(ReceivedFor(c)) {
		return req.User.District + ":" + req.User.Officer
	}
	return req.User.Officer
}

// HasRole reports whether an officer's post in a unit has a role or, for one written rank@body, its rank.
func HasRole(unit *view.Unit, officer, role string) bool {
	post := organisation.Officer{Roles: unit.Officers[officer]}
	return post.HasRole(role)
}
