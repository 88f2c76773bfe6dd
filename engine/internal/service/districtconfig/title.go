package districtconfig

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
)

// DistrictTitle returns a district's title for use in a message, or the district's ID if the title cannot be read.
func (svc *Service) DistrictTitle(ctx context.Context, district string) i18n.Text {
	if n, err := svc.DisplayNames(ctx, district); err == nil {
		return n.District
	}
	return i18n.Verbatim(district)
}

// Titles returns the current titles of the districts by ID, for example for the sign-in page. A district without a
// title gets its ID. Districts that are unreachable, damaged or merged into another are omitted.
//
// The result is cached even if it is partial, so a district that has recovered, or that another engine has created, can
// take up to ten seconds to appear. The map is shared and must not be modified.
func (svc *Service) Titles(ctx context.Context) (map[string]i18n.Text, error) {
	now := svc.Node.LocalNow()
	if cached, ok := svc.titles.Get(struct{}{}); ok && now.Sub(cached.readAt) < namesTTL {
		return cached.byDistrict, nil
	}

	metadata, err := svc.present().ReachableMetadata(ctx)
	if err != nil {
		// Accept a partial result, because one damaged district must not keep everybody from signing in. If ctx has
		// ended, though, healthy districts may be missing too, so the result must not be cached.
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

// TitleLookup returns a function that looks up a district's title, as [Service.DistrictTitle] does. The count parameter
// is the number of titles that the caller expects to need. If that number is large, all titles are read at once in
// advance.
func (svc *Service) TitleLookup(ctx context.Context, count int) func(district string) i18n.Text {
	var titles map[string]i18n.Text
	if count > directory.FewDistricts {
		titles, _ = svc.Titles(ctx) // on an error, fall back to reading each title separately
	}

	return func(district string) i18n.Text {
		if title, ok := titles[district]; ok {
			return title
		}
		return svc.DistrictTitle(ctx, district)
	}
}

// LastTitle returns the most recently read title of a district, or the district's ID if no title is remembered. It does
// not read the store, so it also works for an unreachable district.
func (svc *Service) LastTitle(district string) i18n.Text {
	if cached, ok := svc.names.Get(district); ok {
		return cached.District
	}
	return svc.lastTitles.recall(district)
}

// recordedTitle returns the latest title in a district's configuration log, or the zero Text if there is none. It
// returns the current title even if the service shows a past time.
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

// present returns the Service that shows today's data. That is svc itself, unless svc is a view of a past time. It is
// used to look up titles, because even queries about the past show today's titles.
func (svc *Service) present() *Service {
	if svc.Present != nil {
		return svc.Present
	}
	return svc
}

// cachedTitles is the cached result of [Service.Titles].
type cachedTitles struct {
	byDistrict map[string]i18n.Text
	readAt     time.Time
}

// titleMemory remembers the most recently read title of each district. Unlike a cache, it keeps titles indefinitely,
// because they are needed when a district is unreachable and its title cannot be read again.
type titleMemory struct {
	mu         sync.Mutex
	byDistrict map[string]i18n.Text
}
