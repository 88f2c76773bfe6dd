package authz

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
)

// post describes the jobs that the caller has in one district: officer, head of a unit, auditor or administrator. These
// jobs determine the caller's permissions.
type post struct {
	districtconfig.Post
	isOpen func(auth.Operation) bool // the operations that a service may use; nil for a person
}

// reach returns the extent to which p has a permission, such as only the officer's own work or the whole district.
// Somebody with several jobs, such as an officer who is also an auditor, gets the widest extent.
func (p *post) reach(right *auth.Right) auth.Reach {
	// An external program may count as an officer or a head, but gets only some of their permissions.
	if p.isOpen != nil && !p.isOpen(right.Operation) {
		return auth.ReachNothing
	}

	widest := auth.ReachNothing
	if p.IsOfficer {
		widest = max(widest, right.Officer)
	}
	if p.IsHead {
		widest = max(widest, right.Head)
	}
	if p.IsAuditor {
		widest = max(widest, right.Auditor)
	}
	if p.IsAdministrator && !p.isLeftToProvince(right.Operation) {
		widest = max(widest, right.Administrator)
	}
	return widest
}

// isLeftToProvince reports whether op is reserved for the province's administrators. In a district that follows its
// province's shared configuration, the district's own administrators may neither adopt procedure versions nor migrate
// cases.
func (p *post) isLeftToProvince(op auth.Operation) bool {
	isInMember := p.Organisation != nil && p.Organisation.Membership() != nil
	return isInMember && (op == auth.OpProcedureAdopt || op == auth.OpCaseMigrate)
}

// allows reports whether the caller has a permission over an officer's data, such as a worklist. An empty officer id
// means the caller's own data. The receiver describes the caller's jobs in that officer's district.
//
// Depending on those jobs, a permission covers one of:
//
//   - the caller's own data
//   - the data of the caller and of the officers whom the caller supervises
//   - the whole district
func (p *post) allows(right *auth.Right, officer string) bool {
	reach := p.reach(right)
	if reach >= auth.ReachDistrict {
		return true
	}

	// Leave excuses time and lends an officer's powers to the substitute, so a head may not record their own leave, or
	// that of an officer who also heads a unit elsewhere.
	if right.Operation == auth.OpLeaveRecord && officer != "" {
		return reach == auth.ReachUnits && p.Organisation.IsBelow(officer, p.Officer)
	}

	// Organisation is nil if the caller belongs to another district. An officer here with the same id is then somebody
	// else.
	isOwnData := p.Organisation != nil && (officer == "" || officer == p.Officer)
	if reach >= auth.ReachOwn && isOwnData {
		return true
	}
	return reach == auth.ReachUnits && p.leads(officer)
}

// leads reports whether p.Officer supervises the given officer, as the head of that officer's unit or of a unit above
// it.
func (p *post) leads(officer string) bool {
	if p.Organisation == nil { // p.Officer belongs to another district, and heads no unit here
		return false
	}

	units := p.Organisation.Units()
	for _, unit := range units {
		// A head belongs to their unit even if they are not listed among its officers.
		if unit.Head != officer && !unit.ListsOfficer(officer) {
			continue
		}

		isHeadedAbove := func(other organisation.Unit) bool {
			return other.Head == p.Officer && p.Organisation.IsAbove(other.ID, unit.ID)
		}
		if unit.Head == p.Officer || slices.ContainsFunc(units, isHeadedAbove) {
			return true
		}
	}
	return false
}

// post returns the jobs that the caller currently has in a district, such as officer or auditor, which determine their
// permissions. The result is cached for the rest of the API call.
func (c *Checker) post(ctx context.Context, district string) (post, error) {
	if known, ok := c.posts[district]; ok {
		return known, nil
	}

	var found post
	var err error
	if c.Who.Service != nil {
		found, err = c.servicePost(ctx, district)
	} else {
		found.Post, err = c.Today.Districts.PostOf(ctx, c.Who.District, c.Who.Officer, district)
	}
	if errors.Is(err, errs.ErrNotFound) {
		found = post{} // the district, or the caller's own district, is unknown
	} else if err != nil {
		return post{}, err
	}

	c.posts[district] = found
	return found, nil
}

// BelongsTo reports whether the caller belongs to the given district. Districts that have been merged count as one.
// Check this before comparing officer ids, because in another district the caller's id could mean somebody else.
func (c *Checker) BelongsTo(ctx context.Context, district string) (bool, error) {
	p, err := c.post(ctx, district)
	if err != nil {
		return false, err
	}
	return p.Organisation != nil, nil
}
