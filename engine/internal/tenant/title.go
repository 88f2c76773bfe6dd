package tenant

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/organisation"
)

// DistrictTitle returns the title of a district for a message, or its id if the title cannot be read.
func (r *Registry) DistrictTitle(ctx context.Context, district string) i18n.Text {
	if n, err := r.DisplayNames(ctx, district); err == nil {
		return n.District
	}
	return i18n.Verbatim(district)
}

// Titles returns the titles of all lineages that answer, by id, for people who are about to sign in. It reads no
// register, so it is quick however many districts there are. A district that another engine has loaded shows within
// ten seconds. The result is shared and must not be changed.
func (r *Registry) Titles(ctx context.Context) (map[string]i18n.Text, error) {
	now := r.Node.LocalNow()
	if cached, ok := r.titles.Get(struct{}{}); ok && now.Sub(cached.readAt) < namesTTL {
		return cached.byDistrict, nil
	}
	items, err := r.Items(ctx, kv.Lineage, "")
	if _, err := node.Missing(err); err != nil {
		return nil, Wrap(err)
	}
	titles := make(map[string]i18n.Text, len(items))
	for _, item := range items {
		if titles[item.District], err = kv.Decode[i18n.Text](item); err != nil {
			return nil, Wrap(err)
		}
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

// saveTitle stores the title that a file gives its district, and lists the district in [kv.Lineage] in place of
// those that it continues.
func (r *Registry) saveTitle(ctx context.Context, f *organisation.File) error {
	name := kv.Name.Deletion("")
	if !f.Title.IsZero() {
		name = kv.Name.JSON("", f.Title)
	}
	defer r.titles.Clear()
	if err := r.replaceItems(ctx, f.District, name, kv.Lineage.JSON("", cmp.Or(f.Title, i18n.Verbatim(f.District)))); err != nil {
		return err
	}
	for _, continued := range f.Continues {
		if err := r.replaceItems(ctx, continued, kv.Lineage.Deletion("")); err != nil {
			return err
		}
	}
	return nil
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
