package districtconfig

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// InheritedPassword says that an officer's password and second factor are those of a district that has merged into the
// officer's own. It is stored in [kv.Credentials] in their place, and package signin follows it.
type InheritedPassword struct {
	// From is the former district, or "" if the officer's own district has the password.
	From string `json:"inherited_from,omitempty"`
	// Merged is the time of the merger, and Scheduled is when the merger was first scheduled. A password that an
	// invitation set after Scheduled does not count, because the former district's administrator could have used that
	// invitation to take over a post in the new district.
	Merged    time.Time `json:"merged,omitzero"`
	Scheduled time.Time `json:"scheduled,omitzero"`
}

// inheritedPasswords returns the items with which the officers of a merger keep their passwords. It covers each officer
// who keeps the same id and login, and serves in only one of the merging districts. Call it before file is recorded.
func (svc *Service) inheritedPasswords(ctx context.Context, file *checkedFile) (items []store.Item, err error) {
	orgs := &organisations{service: svc, ctx: ctx}
	logs := orgs.merging(file.File)
	if logs == nil {
		return nil, errmap.Wrap(orgs.err)
	}
	now, err := svc.Now(ctx)
	if err != nil {
		return nil, err
	}

	people := file.People()
	for _, former := range logs {
		if former.District == file.District {
			continue
		}
		passwords, err := kv.Credentials.Items(ctx, svc.Store, former.District)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		_, named := orgs.withNames(former.District)
		inherited := InheritedPassword{From: former.District, Merged: now, Scheduled: cmp.Or(file.opts.scheduled, now)}

		for _, password := range passwords {
			id := password.Name
			servesElsewhere := slices.ContainsFunc(logs, func(other *configlog.State) bool {
				return other != former && other.Timeline.Latest().IsServing(id)
			})
			keepsLogin := file.HasOfficer(id) && cmp.Or(named[id].Login, id) == cmp.Or(people[id].Login, id)
			if keepsLogin && former.Timeline.Latest().IsServing(id) && !servesElsewhere {
				items = append(items, kv.Credentials.JSON(id, inherited))
			}
		}
	}
	return items, errmap.Wrap(orgs.err)
}
