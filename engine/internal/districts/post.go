package districts

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
)

// Post says which kinds of post an officer has in a district. The zero value is no post.
type Post struct {
	// Officer is the id of the officer.
	Officer string
	// Organisation is the organisation of the district, or nil if the officer belongs to another district.
	Organisation *organisation.View
	// IsOfficer reports a role other than auditor and administrator, and IsHead that the officer heads a unit.
	// IsAuditor and IsAdministrator also apply to a delegate.
	IsOfficer, IsHead, IsAuditor, IsAdministrator bool
	// KeepsLists reports that the officer has the role [organisation.ListKeeper].
	KeepsLists bool
}

// PostOf returns the post that an officer of the district own has in a district, as of the service's time. It
// returns ErrNotFound if own is unknown. An unknown district is an ErrNotFound only for an officer who could be a
// delegate there; any other officer simply has no post.
func (svc *Service) PostOf(ctx context.Context, own, officer, district string) (Post, error) {
	home, org, err := svc.LineageOf(ctx, own)
	if err != nil {
		return Post{}, err
	}
	p := Post{Officer: officer}
	if district != home && district != own && !slices.Contains(org.Continues(), district) && !MayBeDelegate(org, officer) {
		return p, nil
	}
	lineage, lineageOrg, err := svc.LineageOf(ctx, district)
	if err != nil {
		return Post{}, err
	}
	if lineage != home {
		return DelegatedPost(officer, home, org, register.Overseers(lineageOrg)), nil
	}
	p.Organisation = org
	for _, u := range org.Units() {
		p.IsHead = p.IsHead || u.Head == officer
		for _, o := range u.Officers {
			if o.ID != officer {
				continue
			}
			for _, role := range o.Roles {
				switch role {
				case organisation.Auditor:
					p.IsAuditor = true
				case organisation.Administrator:
					p.IsAdministrator = true
				default:
					p.IsOfficer = true
					p.KeepsLists = p.KeepsLists || role == organisation.ListKeeper
				}
			}
		}
	}
	return p, nil
}

// ListsOfficer reports whether any of some districts lists an officer, with or without a role.
func (svc *Service) ListsOfficer(ctx context.Context, districts []string, officer string) (bool, error) {
	orgs := &organisations{service: svc, ctx: ctx}
	isListed := slices.ContainsFunc(districts, func(district string) bool {
		org := orgs.find(district)
		return org != nil && slices.ContainsFunc(org.Units(), func(u organisation.Unit) bool { return u.Head == officer || u.ListsOfficer(officer) })
	})
	return isListed, errmap.Wrap(orgs.err)
}
