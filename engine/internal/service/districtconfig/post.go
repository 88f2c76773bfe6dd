package districtconfig

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
)

// Post summarises the kinds of role that an officer has in a district, for access checks. The zero value means no role.
type Post struct {
	// Officer is the officer's ID.
	Officer string
	// Organisation holds the district's units and staff. It is nil if the officer belongs to another district.
	Organisation *organisation.View
	// IsOfficer is true if the officer has a role other than auditor or administrator. IsHead is true if the officer
	// heads a unit. IsAuditor and IsAdministrator are also true for an officer of another district to whom that role is
	// delegated.
	IsOfficer, IsHead, IsAuditor, IsAdministrator bool
}

// PostOf returns the kinds of role that an officer has in a district. own is the officer's home district. Districts
// that have been merged count as one.
//
// Away from home, an officer can only be an auditor or administrator, and only if the other district has delegated that
// role.
//
// PostOf returns ErrNotFound if the home district is unknown. For an auditor or administrator, it does so if either
// district is unknown.
func (svc *Service) PostOf(ctx context.Context, own, officer, district string) (Post, error) {
	home, org, err := svc.LineageOf(ctx, own)
	if err != nil {
		return Post{}, err
	}

	// Only an auditor or administrator can have a role in another district, so do not read that district for anybody
	// else.
	isOwnLineage := district == home || district == own || slices.Contains(org.Continues(), district)
	if !isOwnLineage && !MayBeDelegate(org, officer) {
		return Post{Officer: officer}, nil
	}

	lineage, lineageOrg, err := svc.LineageOf(ctx, district)
	if err != nil {
		return Post{}, err
	}
	if lineage != home {
		return DelegatedPost(officer, home, org, configlog.Overseers(lineageOrg)), nil
	}
	return homePost(org, officer), nil
}

// homePost returns the kinds of role that an officer has in org, the organisation of the officer's own district.
// Auditors and administrators oversee the district and do not work on its cases, so those two roles do not set
// IsOfficer.
func homePost(org *organisation.View, officer string) Post {
	post := Post{Officer: officer, Organisation: org}
	for _, unit := range org.Units() {
		post.IsHead = post.IsHead || unit.Head == officer

		for _, member := range unit.Officers {
			if member.ID != officer {
				continue
			}
			for _, role := range member.Roles {
				switch role {
				case organisation.Auditor:
					post.IsAuditor = true
				case organisation.Administrator:
					post.IsAdministrator = true
				default:
					post.IsOfficer = true
				}
			}
		}
	}
	return post
}

// ListsOfficer reports whether the officer is a member or the head of a unit in any of the given districts. The officer
// need not have a role.
func (svc *Service) ListsOfficer(ctx context.Context, districts []string, officer string) (bool, error) {
	hasOfficer := func(u organisation.Unit) bool { return u.Head == officer || u.ListsOfficer(officer) }

	orgs := &organisations{service: svc, ctx: ctx}
	isListed := slices.ContainsFunc(districts, func(district string) bool {
		org := orgs.find(district)
		return org != nil && slices.ContainsFunc(org.Units(), hasOfficer)
	})
	return isListed, errmap.Wrap(orgs.err)
}
