package districts

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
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
}

// PostOf returns the post that an officer of the district own has in a district, as of the service's time. It
// returns ErrNotFound if own is unknown. An unknown district is an ErrNotFound only for an officer who could be a
// delegate there; any other officer simply has no post.
func (svc *Service) PostOf(ctx context.Context, own, officer, district string) (Post, error) {
	home, org, err := svc.LineageOf(ctx, own)
	if err != nil {
		return Post{}, err
	}

	// Only a delegate has a post in another lineage, so its register is not read for anybody else. home differs from
	// own after a merger. own is then one of the districts that home continues, so testing for it is only a shortcut.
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

// homePost returns the post that an officer has in the organisation of their own lineage. Auditors and administrators
// oversee the district and do not work on its cases, so those two roles alone do not set IsOfficer.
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

// ListsOfficer reports whether any of some districts lists an officer, with or without a role.
func (svc *Service) ListsOfficer(ctx context.Context, districts []string, officer string) (bool, error) {
	hasOfficer := func(u organisation.Unit) bool { return u.Head == officer || u.ListsOfficer(officer) }

	orgs := &organisations{service: svc, ctx: ctx}
	isListed := slices.ContainsFunc(districts, func(district string) bool {
		org := orgs.find(district)
		return org != nil && slices.ContainsFunc(org.Units(), hasOfficer)
	})
	return isListed, errmap.Wrap(orgs.err)
}
