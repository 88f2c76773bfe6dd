package tenant

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
)

// namesTTL is how long names and titles are cached. A change or an erasure by another engine shows after that time.
const namesTTL = 10 * time.Second

// cachedNames are the names of a district, and when they were read.
type cachedNames struct {
	describe.Names
	readAt time.Time
}

// DisplayNames returns the display names of a district and its officers. They may be up to ten seconds old if
// another engine has changed them. The result is shared and must not be changed.
func (r *Registry) DisplayNames(ctx context.Context, district string) (*describe.Names, error) {
	now := r.Node.LocalNow()
	if n, ok := r.names.Get(district); ok && now.Sub(n.readAt) < namesTTL {
		return &n.Names, nil
	}
	items, err := kv.Name.Items(ctx, r.Store, district)
	if err != nil {
		return nil, Wrap(err)
	}
	n := &cachedNames{describe.Names{District: i18n.Verbatim(district), Officers: map[string]organisation.Person{}}, now}
	for _, item := range items {
		if item.Name == "" {
			n.District, err = kv.Decode[i18n.Text](item)
		} else {
			n.Officers[item.Name], err = kv.Decode[organisation.Person](item)
		}
		if err != nil {
			return nil, Wrap(err)
		}
	}
	r.names.Put(district, n)
	return &n.Names, nil
}

// DistrictTitle returns the title of a district for a message, or its id if the title cannot be read.
func (r *Registry) DistrictTitle(ctx context.Context, district string) i18n.Text {
	if n, err := r.DisplayNames(ctx, district); err == nil {
		return n.District
	}
	return i18n.Verbatim(district)
}

// AppendWithNames is [Registry.AppendToRegister] that also sets the names of the officers in people, by id. The
// zero Person erases a name. The register gets the commitments to the names first. If storing the names then fails,
// an audit reports them until the call is repeated.
func (r *Registry) AppendWithNames(
	ctx context.Context, district string, people map[string]organisation.Person, by string,
	changes func(*register.State, time.Time) ([]register.Record, error),
) (registerUpdate, error) {
	var items, hookItems []store.Item
	update, err := r.AppendToRegister(ctx, district, func(s *register.State, now time.Time) ([]register.Record, error) {
		records, err := changes(s, now)
		if err != nil {
			return nil, err
		}
		var names register.Names
		if names, items, err = r.nameChanges(ctx, s, people); err != nil {
			return nil, err
		}
		if hookItems, err = r.config.Hooks.Renaming(ctx, s, items, by, now); err != nil {
			return nil, err
		}
		return s.WithNames(records, names, by, now)
	})
	if err != nil {
		return update, err
	}
	if len(hookItems) > 0 {
		defer r.config.Hooks.Wake(district)
	}
	return update, r.putNames(ctx, district, append(items, hookItems...))
}

// nameChanges returns the commitments to record and the items to write, so that officers have the names in people.
func (r *Registry) nameChanges(
	ctx context.Context, s *register.State, people map[string]organisation.Person,
) (changes register.Names, items []store.Item, err error) {
	stored, err := kv.Name.Items(ctx, r.Store, s.District)
	if err != nil {
		return nil, nil, err
	}
	old := map[string][]byte{}
	for _, item := range stored {
		old[item.Name] = item.Value
	}
	changes = register.Names{}
	for _, id := range slices.Sorted(maps.Keys(people)) {
		var name register.Name
		_ = json.Unmarshal(old[id], &name) // a name that cannot be read is replaced
		item := kv.Name.Deletion(id)
		switch {
		case people[id] == organisation.Person{}:
			if s.Names()[id] != "" {
				changes[id] = ""
			}
		case name.Person == people[id] && name.Commitment() == s.Names()[id]:
			continue
		default:
			name = register.Name{Person: people[id], Salt: make([]byte, 32)}
			if _, err := io.ReadFull(r.config.Random, name.Salt); err != nil {
				return nil, nil, fmt.Errorf("cannot generate a salt: %w", err)
			}
			changes[id] = name.Commitment()
			item = kv.Name.JSON(id, name)
		}
		if !bytes.Equal(item.Value, old[id]) {
			items = append(items, item)
		}
	}
	return changes, items, nil
}

// saveTitle stores the title that a file gives its district, and lists the district in [kv.Lineage] in place of
// those that it continues.
func (r *Registry) saveTitle(ctx context.Context, f *organisation.File) error {
	name := kv.Name.Deletion("")
	if !f.Title.IsZero() {
		name = kv.Name.JSON("", f.Title)
	}
	defer r.titles.Clear()
	err := r.replaceItems(ctx, f.District, name, kv.Lineage.JSON("", cmp.Or(f.Title, i18n.Verbatim(f.District))))
	for i := 0; err == nil && i < len(f.Continues); i++ {
		err = r.replaceItems(ctx, f.Continues[i], kv.Lineage.Deletion(""))
	}
	return err
}

// replaceItems is putNames for only those items that differ from what is stored.
func (r *Registry) replaceItems(ctx context.Context, district string, items ...store.Item) error {
	changed, err := kv.Changed(ctx, r.Store, district, items...)
	if err != nil {
		return Wrap(err)
	}
	return r.putNames(ctx, district, changed)
}

// cachedTitles are the titles of all lineages, and when they were read.
type cachedTitles struct {
	byDistrict map[string]i18n.Text
	readAt     time.Time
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

// putNames writes items of a district, and drops the district's cached names.
func (r *Registry) putNames(ctx context.Context, district string, items []store.Item) error {
	if len(items) == 0 {
		return nil
	}
	defer r.names.Delete(district)
	return Wrap(kv.Write(ctx, r.Store, district, items...))
}

// ForgetOfficer erases an officer's name, login and other personal values in a district, in the districts that it
// continues and in scheduled files. The registers record by as the author of the erasure. It returns ErrNotFound if
// no name is stored.
func (r *Registry) ForgetOfficer(ctx context.Context, district, officer, by string) error {
	if officer == "" || store.CheckItems(district, []store.Item{kv.Name.Deletion(officer)}) != nil {
		return r.errNoName(ctx, district, officer)
	}
	logs, err := r.Logs(ctx, district)
	if err != nil {
		return err
	}
	erased, err := kv.ForgetOfficer(ctx, r.Store, logs, officer, map[kv.Table]kv.Eraser{
		kv.Plan: func() (bool, error) { return r.forgetInPlans(ctx, district, logs, officer) },
	})
	if err != nil {
		return Wrap(err)
	}
	for _, log := range logs {
		nothingElse := func(*register.State, time.Time) ([]register.Record, error) { return nil, nil }
		if _, err := r.AppendWithNames(ctx, log, map[string]organisation.Person{officer: {}}, by, nothingElse); err != nil {
			return err
		}
	}
	if !erased {
		return r.errNoName(ctx, district, officer)
	}
	return nil
}

// errNoName returns the error for an officer who has no stored name.
func (r *Registry) errNoName(ctx context.Context, district, officer string) error {
	message := i18n.Textf("«%s» không có tên được lưu ở %v", "no name is stored for «%s» in %v", officer, r.DistrictTitle(ctx, district))
	return &errs.Error{Kind: errs.ErrNotFound, Message: message}
}

// LastTitle returns the title of a district as it was last read, or else its id. It does not read the store, so it
// also works for a district that does not answer.
func (r *Registry) LastTitle(district string) i18n.Text {
	if cached, ok := r.names.Get(district); ok {
		return cached.District
	}
	return r.lastTitles.recall(district)
}

// titleMemory remembers the last title that was read of each district. It is not a cache: it is needed
// when a district does not answer, and its title cannot be read again.
type titleMemory struct {
	mu         sync.Mutex
	byDistrict map[string]i18n.Text
}

// remember adds titles, by district.
func (m *titleMemory) remember(titles map[string]i18n.Text) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.byDistrict == nil {
		m.byDistrict = map[string]i18n.Text{}
	}
	maps.Copy(m.byDistrict, titles)
}

// recall returns the last title of a district, or its id if none was read.
func (m *titleMemory) recall(district string) i18n.Text {
	m.mu.Lock()
	defer m.mu.Unlock()
	return cmp.Or(m.byDistrict[district], i18n.Verbatim(district))
}
