package districts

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

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/plugin"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/notification/outbound"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
)

// namesTTL is how long names and titles are cached. A change or an erasure by another engine shows after that time.
const namesTTL = 10 * time.Second

// DisplayNames returns the display names of a district and its officers. They may be up to ten seconds old if
// another engine has changed them. The result is shared and must not be changed.
func (svc *Service) DisplayNames(ctx context.Context, district string) (*presenter.Names, error) {
	now := svc.Node.LocalNow() // the cache ages by this machine's clock, even while a virtual one stands still
	if cached, ok := svc.names.Get(district); ok && now.Sub(cached.readAt) < namesTTL {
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

	// A district that has no register has no recorded title, and is shown by its id.
	fresh := &cachedNames{readAt: now, Names: presenter.Names{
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

	svc.names.Put(district, fresh)
	return &fresh.Names, nil
}

// AppendWithNames is [Service.AppendToConfigLog] that also sets the names of the officers in people, by id. The
// zero Person erases a name. The register gets the commitments to the names first. If storing the names then fails,
// an audit reports them until the call is repeated.
func (svc *Service) AppendWithNames(
	ctx context.Context, district string, people map[string]organisation.Person, by string,
	changes func(*configlog.State, time.Time) ([]configlog.Record, error),
) (configLogUpdate, error) {
	return svc.appendWithNames(ctx, district, people, by, changes, *svc.config.Hooks)
}

// appendWithNames is [Service.AppendWithNames] that asks only the given hooks for further items.
func (svc *Service) appendWithNames(
	ctx context.Context, district string, people map[string]organisation.Person, by string,
	changes func(*configlog.State, time.Time) ([]configlog.Record, error), hooks plugin.List,
) (configLogUpdate, error) {
	// Each attempt replaces these, so they end up as the items that match the recorded commitments.
	var nameItems, hookItems []store.Item
	changesWithNames := func(state *configlog.State, now time.Time) ([]configlog.Record, error) {
		records, err := changes(state, now)
		if err != nil {
			return nil, err
		}

		var commitments configlog.Names
		commitments, nameItems, err = svc.nameChanges(ctx, state, people)
		if err != nil {
			return nil, err
		}
		hookItems, err = hooks.Renaming(ctx, state, nameItems, by, now)
		if err != nil {
			return nil, err
		}
		return state.WithNames(records, commitments, by, now)
	}

	update, err := svc.AppendToConfigLog(ctx, district, changesWithNames)
	if err != nil {
		return configLogUpdate{}, err
	}

	// The hooks' items, such as security alerts, are stored with the names. The plugins are woken after that write.
	if len(hookItems) > 0 {
		defer hooks.Wake(district)
	}
	if err := svc.putNames(ctx, district, append(nameItems, hookItems...)); err != nil {
		return configLogUpdate{}, err
	}
	return update, nil
}

// EraseOfficer erases an officer's names, login and other personal values in a district, in the districts that it
// continues and in scheduled files. The registers record by as the author of the erasure. It returns ErrNotFound if
// no name is stored, and no plan or alert had anything to erase.
func (svc *Service) EraseOfficer(ctx context.Context, district, officer, by string) error {
	// An id that no store accepts as the name of an item cannot have a stored name. CheckItems accepts an empty name,
	// but no officer has that id.
	isStorable := officer != "" && store.CheckItems(district, []store.Item{kv.Name.Deletion(officer)}) == nil
	if !isStorable {
		return svc.errNoName(ctx, district, officer)
	}

	logs, err := svc.Logs(ctx, district)
	if err != nil {
		return err
	}
	if err := svc.config.Hooks.BeforeEraseOfficer(ctx, district, officer, by); err != nil {
		return err
	}

	erased, err := kv.EraseOfficer(ctx, svc.Store, logs, officer, map[kv.Table]kv.Eraser{
		kv.Plan:  func() (bool, error) { return svc.forgetInPlans(ctx, district, logs, officer, by) },
		kv.Alert: func() (bool, error) { return svc.forgetAlerts(ctx, logs, officer) },
	})
	if err != nil {
		return errmap.Wrap(err)
	}

	// The names go last, because the erasers above need them if an interrupted erasure is repeated. No hooks are
	// passed, because the plugins have been told of the erasure above.
	nameless := map[string]organisation.Person{officer: {}}
	nothingElse := func(*configlog.State, time.Time) ([]configlog.Record, error) { return nil, nil }
	for _, log := range logs {
		if _, err := svc.appendWithNames(ctx, log, nameless, by, nothingElse, nil); err != nil {
			return err
		}
	}

	// This is reported last, so that a register which still commits to a name that is gone gets the erasure anyway.
	if !erased {
		return svc.errNoName(ctx, district, officer)
	}
	return nil
}

// forgetAlerts deletes the unsent security alerts to an officer, and reports whether there were any.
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

// cachedNames are the names of a district, and when they were read.
type cachedNames struct {
	presenter.Names
	readAt time.Time
}

// nameChanges returns the commitments to record and the items to write, so that officers have the names in people.
func (svc *Service) nameChanges(
	ctx context.Context, state *configlog.State, people map[string]organisation.Person,
) (commitments configlog.Names, items []store.Item, err error) {
	storedItems, err := kv.Name.Items(ctx, svc.Store, state.District)
	if err != nil {
		return nil, nil, err
	}
	stored := kv.Values(storedItems)

	commitments = configlog.Names{}
	for _, id := range slices.Sorted(maps.Keys(people)) {
		person := people[id]
		recorded := state.Names()[id]
		var old configlog.Name
		_ = json.Unmarshal(stored[id], &old) // a name that cannot be read is replaced

		var item store.Item
		switch {
		case person == organisation.Person{}: // an erasure
			if recorded != "" { // otherwise the register has no name to erase, and gets no record
				commitments[id] = ""
			}
			item = kv.Name.Deletion(id)
		case old.Person == person && old.Commitment() == recorded: // the name is stored and recorded already
			continue
		default: // the name is new or has changed, or the stored one does not match the register
			name := configlog.Name{Person: person, Salt: make([]byte, 32), Earlier: state.EarlierNames(id, old)}
			if _, err := io.ReadFull(svc.config.Random, name.Salt); err != nil {
				return nil, nil, fmt.Errorf("cannot generate a salt: %w", err)
			}
			commitments[id] = name.Commitment()
			item = kv.Name.JSON(id, name)
		}

		if !bytes.Equal(item.Value, stored[id]) { // deleting a name that is not stored needs no write
			items = append(items, item)
		}
	}
	return commitments, items, nil
}

// putNames writes items of a district, and drops the district's cached names.
func (svc *Service) putNames(ctx context.Context, district string, items []store.Item) error {
	if len(items) == 0 {
		return nil
	}
	defer svc.names.Delete(district)
	return errmap.Wrap(kv.Write(ctx, svc.Store, district, items...))
}

// errNoName returns the error for an officer who has no stored name.
func (svc *Service) errNoName(ctx context.Context, district, officer string) error {
	message := i18n.T("no name is stored for «%s» in %v", officer, svc.DistrictTitle(ctx, district))
	return &errs.Error{Kind: errs.ErrNotFound, Message: message}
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
