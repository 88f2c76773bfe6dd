package tenant

import (
	"context"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
)

// DistrictTitle returns the title of a district for a message, or its id if the title cannot be read.
func (r *Registry) DistrictTitle(ctx context.Context, district string) i18n.Text {
	if n, err := r.DisplayNames(ctx, district); err == nil {
		return n.District
	}
	return i18n.Verbatim(district)
}

// Titles returns the titles of all lineages that answer, by id, for people who are about to sign in. It reads
// outlines, so it is quick however many districts there are. A district that another engine has loaded shows within
// ten seconds. The result is shared and must not be changed.
func (r *Registry) Titles(ctx context.Context) (map[string]i18n.Text, error) {
	now := r.Node.LocalNow()
	if cached, ok := r.titles.Get(struct{}{}); ok && now.Sub(cached.readAt) < namesTTL {
		return cached.byDistrict, nil
	}
	outlines, err := r.present().AnsweringOutlines(ctx)
	if err != nil && (len(outlines) == 0 || ctx.Err() != nil) { // one damaged register must not keep everybody out
		return nil, err
	}
	titles := make(map[string]i18n.Text, len(outlines))
	unrecorded := map[string]bool{}
	for _, o := range outlines {
		titles[o.District] = o.Title
		if o.Title.IsZero() {
			titles[o.District] = i18n.Verbatim(o.District)
			unrecorded[o.District] = true
		}
	}
	if err := r.addOldTitles(ctx, titles, unrecorded); err != nil {
		return nil, Wrap(err)
	}
	r.lastTitles.remember(titles)
	r.titles.Put(struct{}{}, cachedTitles{titles, now})
	return titles, nil
}

// TitleLookup returns a function that acts like [Registry.DistrictTitle]. count is how many titles the caller
// needs. If it needs many, they are read all at once.
func (r *Registry) TitleLookup(ctx context.Context, count int) func(district string) i18n.Text {
	var titles map[string]i18n.Text
	if count > node.FewDistricts {
		titles, _ = r.Titles(ctx) // if this fails, each title is read by itself
	}
	return func(district string) i18n.Text {
		if title, ok := titles[district]; ok {
			return title
		}
		return r.DistrictTitle(ctx, district)
	}
}

// LastTitle returns the title of a district as it was last read, or else its id. It does not read the store, so it
// also works for a district that does not answer.
func (r *Registry) LastTitle(district string) i18n.Text {
	if cached, ok := r.names.Get(district); ok {
		return cached.District
	}
	return r.lastTitles.recall(district)
}

// addOldTitles adds to titles those that a release before 0.3.0 stored for some districts.
func (r *Registry) addOldTitles(ctx context.Context, titles map[string]i18n.Text, districts map[string]bool) error {
	if len(districts) == 0 {
		return nil
	}
	items, err := r.Items(ctx, kv.Lineage, "")
	if _, err := node.Missing(err); err != nil {
		return err
	}
	for _, item := range items {
		if !districts[item.District] {
			continue
		}
		titles[item.District], err = kv.Decode[i18n.Text](item)
		if err != nil {
			return err
		}
	}
	return nil
}

// recordedTitle returns the latest title in a district's register, or zero if there is none.
func (r *Registry) recordedTitle(ctx context.Context, district string) (i18n.Text, error) {
	present := r.present()
	found, err := present.Store.Districts(ctx, district)
	if err != nil {
		return i18n.Text{}, Wrap(err)
	}
	outlines, err := present.Outlines(ctx, found)
	if len(outlines) == 0 {
		return i18n.Text{}, err
	}
	return outlines[0].Title, nil
}

// present returns the registry from which titles and withdrawals are read. Queries about the past show today's.
func (r *Registry) present() *Registry {
	if r.Present != nil {
		return r.Present
	}
	return r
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
