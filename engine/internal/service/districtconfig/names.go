package districtconfig

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/service/plugin"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/outbound"
)

// namesTTL is how long officers' names and districts' titles are cached. A change or erasure made by another engine
// becomes visible within this time, or as soon as this engine reads its record in the configuration log.
const namesTTL = 10 * time.Second

// DisplayNames returns a district's title and the names of its officers. The result is cached, but is never
// older than the last state of the district's configuration log that this engine has read. Sign-in relies on that. The
// result is shared and must not be modified.
func (svc *Service) DisplayNames(ctx context.Context, district string) (*presenter.Names, error) {
	// Use this machine's clock, so that the cache expires even if a virtual clock stands still.
	now := svc.Node.LocalNow()
	var changed int64
	if state := svc.Node.ConfigLogs.Cached(district); state != nil {
		changed = state.Changed
	}
	if cached, ok := svc.names.Get(district); ok && cached.changed == changed && now.Sub(cached.readAt) < namesTTL {
		return &cached.Names, nil
	}

	items, err := kv.Name.Items(ctx, svc.Store, district)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	title, err := svc.recordedTitle(ctx, district)
	if err != nil {
		return nil, err
	}

	// A district without a configuration log has no title, so show its id.
	fresh := &cachedNames{readAt: now, changed: changed, Names: presenter.Names{
		District:  cmp.Or(title, i18n.Verbatim(district)),
		Officers:  map[string]organisation.Person{},
		Histories: map[string]configlog.NameHistory{},
	}}
	for _, item := range items {
		name, err := kv.Decode[configlog.Name](item)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		fresh.Officers[item.Name] = name.Person
		fresh.Histories[item.Name] = name.History()
	}
	fresh.Namesakes = organisation.Namesakes(fresh.Officers)

	svc.names.Put(district, fresh)
	return &fresh.Names, nil
}

// AppendWithNames is like [Service.AppendToConfigLog], but also sets officers' names. The people map gives the names by
// officer id, and a zero Person erases the name.
//
// Names are stored outside the log so that they can be erased, and the log records only their salted hashes. Both are
// written in one transaction, together with items.
func (svc *Service) AppendWithNames(
	ctx context.Context, district string, people map[string]organisation.Person, author string,
	changes func(*configlog.State, time.Time) ([]configlog.Record, error), items ...store.Item,
) (configLogUpdate, error) {
	return svc.appendWithNames(ctx, district, people, author, changes, *svc.config.Hooks, items...)
}

// appendWithNames implements [Service.AppendWithNames]. hooks lists the plugins to notify of changed names, and may be
// nil. A plugin can return further items to store with the names, such as a security alert.
func (svc *Service) appendWithNames(
	ctx context.Context, district string, people map[string]organisation.Person, author string,
	changes func(*configlog.State, time.Time) ([]configlog.Record, error), hooks plugin.List, items ...store.Item,
) (configLogUpdate, error) {
	defer svc.names.Delete(district)

	withNames := func(state *configlog.State, now time.Time) ([]configlog.Record, []store.Item, error) {
		records, err := changes(state, now)
		if err != nil {
			return nil, nil, err
		}

		update, err := svc.nameChanges(ctx, state, people)
		if err != nil {
			return nil, nil, err
		}
		if err := svc.addMergedLogins(ctx, update, state, records, people); err != nil {
			return nil, nil, err
		}
		alerts, err := hooks.Renaming(ctx, state, update.items, author, now)
		if err != nil {
			return nil, nil, err
		}
		records, err = state.WithNames(records, update.names, update.logins, author, now)
		return records, slices.Concat(update.items, alerts, items), err
	}
	return svc.appendChange(ctx, district, withNames)
}

// EraseOfficer erases an officer's names, login and other personal data. It covers the district, the districts merged
// into it, and any district files that are scheduled to be loaded later. The configuration logs record the erasure in
// author's name.
//
// It returns ErrNotFound if no name is stored for the officer, and no scheduled file or unsent alert had anything to
// erase.
func (svc *Service) EraseOfficer(ctx context.Context, district, officer, author string) error {
	// Names are stored under the officer's id, so there is nothing to erase if the id is empty or is not a valid
	// storage key.
	isStorable := officer != "" && store.CheckItems(district, []store.Item{kv.Name.Deletion(officer)}) == nil
	if !isStorable {
		return svc.errNoName(ctx, district, officer)
	}

	logs, err := svc.Logs(ctx, district)
	if err != nil {
		return err
	}
	orgs := &organisations{service: svc, ctx: ctx}
	if err := orgs.checkErasedLogin(logs, district, officer, author); err != nil {
		return err
	}
	if err := svc.config.Hooks.BeforeEraseOfficer(ctx, district, officer, author); err != nil {
		return err
	}

	erased, err := kv.EraseOfficer(ctx, svc.Store, logs, officer, map[kv.Table]kv.Eraser{
		kv.Plan:  func() (bool, error) { return svc.eraseFromPlans(ctx, district, logs, officer, author) },
		kv.Alert: func() (bool, error) { return svc.forgetAlerts(ctx, logs, officer) },
	})
	if err != nil {
		return errmap.Wrap(err)
	}

	// Erase the names last, because the steps above need them if an interrupted erasure is repeated. Pass no hooks,
	// because the plugins were already notified above.
	nameless := map[string]organisation.Person{officer: {}}
	nothingElse := func(*configlog.State, time.Time) ([]configlog.Record, error) { return nil, nil }
	for _, log := range logs {
		if _, err := svc.appendWithNames(ctx, log, nameless, author, nothingElse, nil); err != nil {
			return err
		}
	}

	// Return "not found" only now. Even if the name was already gone, the configuration log may still have held its
	// hash, and the loop above had to record the erasure.
	if !erased {
		return svc.errNoName(ctx, district, officer)
	}
	return nil
}

// forgetAlerts deletes the unsent security alerts addressed to an officer, as part of erasing their personal data. The
// slice holds the ids of the districts to search. The result is true if any alert was deleted.
func (svc *Service) forgetAlerts(ctx context.Context, logs []string, officer string) (found bool, err error) {
	for _, log := range logs {
		alerts, err := kv.All[struct{ To outbound.Recipient }](ctx, svc.Store, kv.Alert, log)
		if err != nil {
			return false, err
		}

		for _, alert := range alerts {
			if alert.Value.To.Officer != officer {
				continue
			}
			if err := kv.Alert.Delete(ctx, svc.Store, log, alert.Name); err != nil {
				return false, err
			}
			found = true
		}
	}
	return found, nil
}

// cachedNames is a cache entry for [Service.DisplayNames].
type cachedNames struct {
	presenter.Names
	readAt  time.Time
	changed int64 // [configlog.State.Changed], as known before the names were read
}

// nameUpdate holds the writes that change officers' names and logins.
type nameUpdate struct {
	names, logins configlog.Names // the salted hashes to record; see [configlog.State.WithNames]
	items         []store.Item    // the names to store or delete
}

// nameChanges computes the writes that would set officers' names, without performing them. The given map holds the new
// names by officer id, and a zero Person erases a name. Unchanged names are skipped.
func (svc *Service) nameChanges(
	ctx context.Context, state *configlog.State, people map[string]organisation.Person,
) (nameUpdate, error) {
	storedItems, err := kv.Name.Items(ctx, svc.Store, state.District)
	if err != nil {
		return nameUpdate{}, err
	}
	stored := kv.Values(storedItems)

	update := nameUpdate{names: configlog.Names{}, logins: configlog.Names{}}
	for _, id := range slices.Sorted(maps.Keys(people)) {
		person := people[id]
		var old configlog.Name
		_ = json.Unmarshal(stored[id], &old) // an unreadable name is simply replaced

		commitment := ""
		item := kv.Name.Deletion(id)
		if isErasure := person == (organisation.Person{}); !isErasure {
			if old.Person == person && old.Commitment() == state.Names()[id] {
				continue
			}
			name := configlog.Name{Person: person, Salt: make([]byte, 32), Earlier: state.EarlierNames(id, old)}
			if _, err := io.ReadFull(svc.config.Random, name.Salt); err != nil {
				return nameUpdate{}, fmt.Errorf("cannot generate a salt: %w", err)
			}
			commitment = name.Commitment()
			item = kv.Name.JSON(id, name)
		}

		if commitment != state.Names()[id] { // an erasure needs no record if the log has no name
			update.record(state, id, old, person, commitment)
		}
		if !bytes.Equal(item.Value, stored[id]) { // deleting a name that is not stored needs no write
			update.items = append(update.items, item)
		}
	}
	return update, nil
}

// record adds an officer's new commitment to u.names, to u.logins or to both, according to how person differs from old.
func (u nameUpdate) record(
	state *configlog.State, id string, old configlog.Name, person organisation.Person, commitment string,
) {
	// A newcomer's first login is no change, and erasing a former officer ends no access.
	hadAccess := state.Timeline.Latest().IsServing(id) || (state.WasNamed(id) && commitment != "")
	changesLogin := hadAccess && old.Login != person.Login
	if changesLogin {
		u.logins[id] = commitment
	}

	isIntact := old.Commitment() == state.Names()[id]
	changesOnlyLogin := changesLogin && isIntact && old.Name == person.Name && old.Email == person.Email
	if !changesOnlyLogin {
		u.names[id] = commitment
	}
}

// addMergedLogins adds to update.logins the people whose login changes as records merge their district into that of
// state. The merged district's log records the change too, but readers look in the history of the successor.
func (svc *Service) addMergedLogins(
	ctx context.Context, update nameUpdate, state *configlog.State, records []configlog.Record,
	people map[string]organisation.Person,
) error {
	orgs := &organisations{service: svc, ctx: ctx}
	for _, rec := range records {
		if rec.Kind != string(organisation.ContinuesFact) {
			continue
		}
		org, former := orgs.withNames(rec.Key)
		for id, person := range people {
			isNewcomer := !state.Timeline.Latest().IsServing(id) && !state.WasNamed(id)
			if org != nil && org.IsServing(id) && isNewcomer && former[id].Login != person.Login {
				update.logins[id] = update.names[id]
			}
		}
	}
	return orgs.err
}

func (svc *Service) errNoName(ctx context.Context, district, officer string) error {
	message := i18n.T("no name is stored for “%s” in %v", officer, svc.DistrictTitle(ctx, district))
	return &errs.Error{Kind: errs.ErrNotFound, Message: message}
}

// remember saves district titles, keyed by district id, so that they can still be shown when a district is unreachable.
func (m *titleMemory) remember(titles map[string]i18n.Text) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.byDistrict == nil {
		m.byDistrict = map[string]i18n.Text{}
	}
	maps.Copy(m.byDistrict, titles)
}

// recall returns the last title that was saved for a district, or the district's id if there is none.
func (m *titleMemory) recall(district string) i18n.Text {
	m.mu.Lock()
	defer m.mu.Unlock()
	return cmp.Or(m.byDistrict[district], i18n.Verbatim(district))
}
