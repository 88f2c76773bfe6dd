package authz

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/organisation"
)

// post is the post of a caller, from which their rights follow.
type post struct {
	districts.Post
	isOpen func(auth.Operation) bool // for a service, whether it may perform an operation at all
}

// reach returns the widest reach that a right gives to this post.
func (p *post) reach(right *auth.Right) auth.Reach {
	// A service counts as an officer or a head, but may use only some of their rights.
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

// isLeftToProvince reports whether the post is one of a member's own, and the operation decides which rules its cases
// follow.
func (p *post) isLeftToProvince(op auth.Operation) bool {
	isInMember := p.Organisation != nil && p.Organisation.Membership() != nil
	return isInMember && (op == auth.OpProcedureAdopt || op == auth.OpCaseMigrate)
}

// allows reports whether the post has a right for the data of officer, where "" is the post's own holder.
func (p *post) allows(right *auth.Right, officer string) bool {
	reach := p.reach(right)
	if reach >= auth.ReachDistrict {
		return true
	}

	// A delegate from another district has no organisation here, and their id may be somebody else's.
	isOwnData := p.Organisation != nil && (officer == "" || officer == p.Officer)
	if reach >= auth.ReachOwn && isOwnData {
		return true
	}
	return reach == auth.ReachUnits && p.leads(officer)
}

// leads reports whether the post's holder heads a unit of officer, or a unit above one.
func (p *post) leads(officer string) bool {
	if p.Organisation == nil { // the holder is of another lineage, and heads no unit here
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

// post returns the post that the caller has in a district today. A call reads it only once.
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
		found = post{} // nobody has a post in, or from, an unknown district
	} else if err != nil {
		return post{}, err
	}

	c.posts[district] = found
	return found, nil
}

// BelongsTo reports whether the caller is of a district's lineage. In any other, their id may be somebody else's.
func (c *Checker) BelongsTo(ctx context.Context, district string) (bool, error) {
	p, err := c.post(ctx, district)
	if err != nil {
		return false, err
	}
	return p.Organisation != nil, nil
}
