package districts

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
)

// DistrictTitle returns the title of a district for a message, or its id if the title cannot be read.
func (svc *Service) DistrictTitle(ctx context.Context, district string) i18n.Text {
	if n, err := svc.DisplayNames(ctx, district); err == nil {
		return n.District
	}
	return i18n.Verbatim(district)
}

// Titles returns the titles of all lineages that answer, by id, for people who are about to sign in. It reads
// metadata, so it is quick however many districts there are. A district that another engine has loaded shows within
// ten seconds. The result is shared and must not be changed.
func (svc *Service) Titles(ctx context.Context) (map[string]i18n.Text, error) {
	now := svc.Node.LocalNow()
	if cached, ok := svc.titles.Get(struct{}{}); ok && now.Sub(cached.readAt) < namesTTL {
		return cached.byDistrict, nil
	}

	metadata, err := svc.present().ReachableMetadata(ctx)
	if err != nil {
		// A partial result is used, because one damaged register must not keep everybody out. If ctx has ended, the
		// result may lack healthy districts too, and must not get into the cache.
		if len(metadata) == 0 || ctx.Err() != nil {
			return nil, err
		}
	}

	titles := make(map[string]i18n.Text, len(metadata))
	for _, meta := range metadata {
		titles[meta.District] = cmp.Or(meta.Title, i18n.Verbatim(meta.District))
	}
	svc.lastTitles.remember(titles)
	svc.titles.Put(struct{}{}, cachedTitles{titles, now})
	return titles, nil
}

// TitleLookup returns a function that acts like [Service.DistrictTitle]. count is how many titles the caller
// needs. If it needs many, they are read all at once.
func (svc *Service) TitleLookup(ctx context.Context, count int) func(district string) i18n.Text {
	var titles map[string]i18n.Text
	if count > directory.FewDistricts {
		titles, _ = svc.Titles(ctx) // if this fails, each title is read by itself
	}

	return func(district string) i18n.Text {
		if title, ok := titles[district]; ok {
			return title
		}
		return svc.DistrictTitle(ctx, district)
	}
}

// LastTitle returns the title of a district as it was last read, or else its id. It does not read the store, so it
// also works for a district that does not answer.
func (svc *Service) LastTitle(district string) i18n.Text {
	if cached, ok := svc.names.Get(district); ok {
		return cached.District
	}
	return svc.lastTitles.recall(district)
}

// recordedTitle returns the latest title in a district's register, or zero if there is none.
func (svc *Service) recordedTitle(ctx context.Context, district string) (i18n.Text, error) {
	present := svc.present()
	found, err := present.Store.Districts(ctx, district)
	if err != nil {
		return i18n.Text{}, errmap.Wrap(err)
	}

	metadata, err := present.ListMetadata(ctx, found)
	if len(metadata) == 0 {
		return i18n.Text{}, err
	}
	return metadata[0].Title, nil
}

// present returns the service from which titles are read. Queries about the past show today's.
func (svc *Service) present() *Service {
	if svc.Present != nil {
		return svc.Present
	}
	return svc
}

// cachedTitles are the titles of all lineages, and when they were read.
type cachedTitles struct {
	byDistrict map[string]i18n.Text
	readAt     time.Time
}

// titleMemory remembers the last title that was read of each district. It is not a cache: it is needed
// when a district does not answer, and its title cannot be read again.
type titleMemory struct {
	mu         sync.Mutex
	byDistrict map[string]i18n.Text
}
