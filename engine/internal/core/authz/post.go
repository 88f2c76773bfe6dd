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

// reach returns the widest reach that r gives to this post.
func (p *post) reach(r *auth.Right) auth.Reach {
	if p.isOpen != nil && !p.isOpen(r.Operation) {
		return auth.ReachNothing
	}
	if p.KeepsLists && r.Operation == auth.OpCaseExternal {
		return auth.ReachDistrict
	}
	reach := auth.ReachNothing
	for _, c := range []struct {
		is    bool
		reach auth.Reach
	}{{p.IsOfficer, r.Officer}, {p.IsHead, r.Head}, {p.IsAuditor, r.Auditor}, {p.IsAdministrator, r.Administrator}} {
		if c.is {
			reach = max(reach, c.reach)
		}
	}
	return reach
}

// allows reports whether the post has right r for the data of officer.
func (p *post) allows(r *auth.Right, officer string) bool {
	reach := p.reach(r)
	own := p.Organisation != nil && (officer == "" || officer == p.Officer)
	return reach >= auth.ReachDistrict || reach >= auth.ReachOwn && own || reach == auth.ReachUnits && p.leads(officer)
}

// leads reports whether the post's holder heads a unit of officer, or a unit above one.
func (p *post) leads(officer string) bool {
	if p.Organisation == nil {
		return false
	}
	units := p.Organisation.Units()
	return slices.ContainsFunc(units, func(u organisation.Unit) bool {
		in := u.Head == officer || u.ListsOfficer(officer)
		return in && (u.Head == p.Officer || slices.ContainsFunc(units, func(above organisation.Unit) bool {
			return above.Head == p.Officer && p.Organisation.IsAbove(above.ID, u.ID)
		}))
	})
}

// post returns the post that the caller has in a district today.
func (c *Checker) post(ctx context.Context, district string) (post, error) {
	p, known := c.posts[district]
	if known {
		return p, nil
	}
	var err error
	if who := c.Who; who.Service != nil {
		p, err = c.servicePost(ctx, district)
	} else {
		p.Post, err = c.Today.Districts.PostOf(ctx, who.District, who.Officer, district)
	}
	if errors.Is(err, errs.ErrNotFound) { // nobody has a post in, or from, an unknown district
		p, err = post{}, nil
	}
	if err != nil {
		return p, err
	}
	c.posts[district] = p
	return p, nil
}

// BelongsTo reports whether the caller is of a district's lineage. In any other, their id may be somebody else's.
func (c *Checker) BelongsTo(ctx context.Context, district string) (bool, error) {
	p, err := c.post(ctx, district)
	if err != nil {
		return false, err
	}
	return p.Organisation != nil, nil
}
