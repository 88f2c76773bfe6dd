package notification

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/notification/outbound"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
)

// alert warns an officer of a change with which somebody could take over the officer's login or powers. It is the
// only notification that is stored with its address, because the address may be what has changed.
type alert struct {
	To outbound.Recipient
	// Login is the officer's former login. It is set only if the login or the e-mail address has changed.
	Login string `json:",omitempty"`
	// Leave is set if the change is a leave that gives the officer a substitute.
	Leave *organisation.Leave `json:",omitempty"`
	// Units are the units in which By has given themselves more power.
	Units []string `json:",omitempty"`
	// By is the author of the change, as the register names them.
	By string
	At time.Time
}

// alertItems returns the item that stores an alert under a key, or no item if no sender can reach the officer.
func (nf *notifier) alertItems(ctx context.Context, district, key string, a alert) ([]store.Item, error) {
	choice, _, err := kv.Get[choices](ctx, nf.Store, kv.Choice, district, a.To.Officer)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	a.To.Phone = choice.Phone
	if !nf.plugin.reaches(a.To) {
		return nil, nil
	}
	return []store.Item{kv.Alert.JSON(key, a)}, nil
}

// storeAlert stores an alert under a key and makes the district's next round due, unless no sender can reach the
// officer.
func (nf *notifier) storeAlert(ctx context.Context, district, key string, a alert) error {
	items, err := nf.alertItems(ctx, district, key, a)
	if err != nil {
		return err
	}
	if len(items) == 0 {
		return nil
	}

	defer nf.rounds.Delete(district)
	return errmap.Wrap(kv.Write(ctx, nf.Store, district, items...))
}

// storedPerson reads an officer's name and address from the store, not from the cache. It returns the zero Person if
// none is stored.
func (nf *notifier) storedPerson(ctx context.Context, district, officer string) (organisation.Person, error) {
	p, _, err := kv.Get[organisation.Person](ctx, nf.Store, kv.Name, district, officer)
	return p, errmap.Wrap(err)
}

// alertOfReset stores an alert about an invitation that can replace a password.
func (nf *notifier) alertOfReset(ctx context.Context, district, officer, invitation, by string) error {
	person, err := nf.storedPerson(ctx, district, officer)
	if err != nil {
		return err
	}
	now, err := nf.Districts.Now(ctx)
	if err != nil {
		return err
	}

	to := outbound.Recipient{Officer: officer, Email: person.Email}
	return nf.storeAlert(ctx, district, invitation, alert{To: to, By: by, At: now})
}

// alertsOfNames returns the alerts about changed logins and e-mail addresses in the items of names that are about to be
// stored. A person without a post, or whom no sender reaches, gets no alert. A new district has no earlier staff to
// warn, and one that has merged into another leaves the alerts to its successor.
func (nf *notifier) alertsOfNames(
	ctx context.Context, state *configlog.State, names []store.Item, by string, now time.Time,
) ([]store.Item, error) {
	isNewDistrict := state.Position == 0
	if isNewDistrict || state.Timeline.Latest().ContinuedBy() != "" {
		return nil, nil
	}

	var alerts []store.Item
	staff := state.Timeline.Latest().People()
	for i, item := range names {
		officer := item.Name
		if !slices.Contains(staff, officer) {
			continue
		}

		next, _ := kv.Decode[organisation.Person](item) // an erasure has no value
		old, err := nf.storedPerson(ctx, state.District, officer)
		// Other errors are dropped, because a damaged name is about to be replaced and must not prevent that.
		if errors.Is(err, errs.ErrUnavailable) {
			return nil, err
		}

		// An officer without a login signs in with their id.
		oldLogin := cmp.Or(old.Login, officer)
		isUnchanged := old.Email == next.Email && oldLogin == cmp.Or(next.Login, officer)
		// If no person was stored before, there is no former login or address to protect.
		if old == (organisation.Person{}) || isUnchanged {
			continue
		}

		changed := alert{To: outbound.Recipient{Officer: officer, Email: old.Email}, Login: oldLogin, By: by, At: now}
		items, err := nf.alertItems(ctx, state.District, fmt.Sprintf("%d_%d", state.Position, i), changed)
		if err != nil {
			return nil, err
		}
		alerts = append(alerts, items...)
	}
	return alerts, nil
}

// alertOfErasure sends an officer who still has a post their waiting alerts, and one about the erasure of their login.
// It cannot store that alert, which would keep the address. If an alert has to be tried again, it refuses the erasure,
// because an administrator could otherwise hide the takeover of a login. The operator may go ahead: they can write
// to the database anyway, and an erasure must remain possible while nothing can be sent.
func (nf *notifier) alertOfErasure(ctx context.Context, district, officer, by string) error {
	sending := &round{notifier: nf, districtID: district}
	ctx, err := sending.begin(ctx)
	if err != nil {
		return err
	}
	// A district that has merged into another leaves the alerts to its successor.
	if org := sending.district.Organisation(); !org.IsServing(officer) || org.ContinuedBy() != "" {
		return nil
	}

	// A trial runs a draft in a scratch store, so nobody needs a warning. Its outbound messages are always paused,
	// which would count as a failure below.
	if nf.Node.Epochs.IsTrial() {
		return nil
	}

	isPaused, err := nf.Node.Epochs.IsOutboundPaused(ctx, district)
	if err != nil {
		return errmap.Wrap(err)
	}

	now, err := nf.Districts.Now(ctx)
	if err != nil {
		return err
	}
	waiting, err := sending.waitingAlerts(ctx)
	if err != nil {
		return err
	}
	ofErasure, err := nf.alertsOfNames(ctx, sending.district.ConfigLog, []store.Item{kv.Name.Deletion(officer)}, by, now)
	if err != nil {
		return err
	}

	// Nothing may leave a district whose outbound messages are paused, as after a restore. That counts as a failure.
	for _, item := range append(waiting[officer], ofErasure...) {
		isDone := false
		if !isPaused {
			isDone, err = sending.sendAlert(ctx, item, now)
			if err != nil {
				return err
			}
		}
		if !isDone && by != configlog.CommandLine {
			return errs.New(errs.ErrUnavailable, "this officer still works in the district and must be notified first, but no notification can be sent at present").
				WithHint("try again later, or ask the server's operator")
		}
	}
	return nil
}

// alertOfPowers stores the alerts about records that by has added to a register: about substitutes named for others,
// and about powers that by has gained. It does not judge the change, because an administrator may give any post.
// Changes by the operator cause no alert: the alerts guard against an administrator's misuse of their login, and the
// operator can write to the database anyway.
func (nf *notifier) alertOfPowers(ctx context.Context, before, after *configlog.State, by string) error {
	// If both views are the same, the records have not touched the organisation. A new district has no earlier staff
	// to warn, and one that has merged into another leaves the alerts to its successor.
	was, is := before.Timeline.Latest(), after.Timeline.Latest()
	isNewDistrict := before.Position == 0
	if by == configlog.CommandLine || isNewDistrict || is == was || is.ContinuedBy() != "" {
		return nil
	}

	var alerts []alert
	known := was.Leave()
	for _, leave := range is.Leave() {
		// Officers who name their own substitute know of it, and a leave that is over gives no powers.
		if leave.Substitute == "" || leave.Officer == by || isWithinKnownLeave(leave, known) {
			continue
		}
		if today := after.LatestCalendar().DateOf(after.At); leave.To >= today {
			alerts = append(alerts, alert{To: outbound.Recipient{Officer: leave.Officer}, Leave: &leave})
		}
	}
	for head, units := range gainedUnder(was, is, by) {
		alerts = append(alerts, alert{To: outbound.Recipient{Officer: head}, Units: units})
	}

	for i, a := range alerts {
		a.By = by
		a.At = after.At
		key := fmt.Sprintf("%d_powers_%d", before.Position, i)

		// This is still the former address, because a file's names are stored after its records.
		person, err := nf.storedPerson(ctx, after.District, a.To.Officer)
		if err == nil {
			a.To.Email = person.Email
			err = nf.storeAlert(ctx, after.District, key, a)
		}
		if errors.Is(err, errs.ErrUnavailable) { // any other error, as from a damaged name, loses only this alert
			return err
		}
	}
	return nil
}

// isWithinKnownLeave reports whether a leave gives its substitute no time that a known leave did not give them.
func isWithinKnownLeave(leave organisation.Leave, known []organisation.Leave) bool {
	return slices.ContainsFunc(known, func(old organisation.Leave) bool {
		hasSamePeople := old.Officer == leave.Officer && old.Substitute == leave.Substitute
		coversDays := old.From <= leave.From && leave.To <= old.To
		coversHours := len(old.Hours) == 0 || slices.Equal(old.Hours, leave.Hours)
		return hasSamePeople && coversDays && coversHours
	})
}

// gainedUnder returns the units in which an officer has gained a role or a head's powers, grouped by the heads who must
// be alerted. For each unit, that is the nearest head at or above it before the change, other than the officer. If the
// search finds none, all the other heads are alerted.
func gainedUnder(was, is *organisation.View, officer string) map[string][]string {
	unitsByHead := map[string][]string{}
	for _, unit := range is.Units() {
		isNewRole := func(role string) bool { return !was.HasRole(officer, unit.ID, role) }
		hasNewRole := slices.ContainsFunc(unit.Officers, func(o organisation.Officer) bool {
			return o.ID == officer && slices.ContainsFunc(o.Roles, isNewRole)
		})
		// Nobody oversaw a new unit before. Without the first test, a head who adds a unit would cause an alert.
		hasNewPowers := was.Unit(unit.ID) != nil && !was.Oversees(officer, unit.ID) && is.Oversees(officer, unit.ID)
		if !hasNewRole && !hasNewPowers {
			continue
		}

		// A new unit had no place in the tree, so the search begins at its parent.
		heads := slices.DeleteFunc(was.People(), func(id string) bool { return id == officer || !was.HeadsAnyUnit(id) })
		for above := cmp.Or(was.Unit(unit.ID), was.Unit(unit.Parent)); above != nil; above = was.Unit(above.Parent) {
			if slices.Contains(heads, above.Head) {
				heads = []string{above.Head}
				break
			}
		}

		for _, head := range heads {
			unitsByHead[head] = append(unitsByHead[head], unit.ID)
		}
	}
	return unitsByHead
}

// waitingAlerts returns the items of the district's alerts, by officer.
func (r *round) waitingAlerts(ctx context.Context) (map[string][]store.Item, error) {
	items, err := kv.Alert.Items(ctx, r.Store, r.districtID)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	byOfficer := map[string][]store.Item{}
	for _, item := range items {
		a, _ := kv.Decode[alert](item) // sendAlert reports one that is unreadable
		byOfficer[a.To.Officer] = append(byOfficer[a.To.Officer], item)
	}
	return byOfficer, nil
}

// sendAlert tries to send an alert, and deletes it once it is accepted or has become a dead letter. An alert that is
// too old, or whose officer no sender reaches any more, is deleted without being sent. If isDone is false, the alert is
// to be tried again.
func (r *round) sendAlert(ctx context.Context, item store.Item, now time.Time) (isDone bool, err error) {
	stored, err := kv.Decode[alert](item)
	if err != nil {
		return false, err
	}
	settings, err := settingsOf(ctx, r.Source, r.districtID, stored.To.Officer)
	if err != nil {
		return false, err
	}

	if now.Sub(stored.At) <= maxNotificationAge && r.plugin.reaches(stored.To) {
		n := r.describeAlert(stored, settings.Language).notification(settings.Language)
		n.ID = r.districtID + "_account_" + item.Name
		n.To = stored.To
		if isDone := r.attempt(ctx, n, now); !isDone {
			return false, nil
		}
	}
	if err := r.saveItems(ctx, r.districtID, kv.Alert.Deletion(item.Name)); err != nil {
		return false, err
	}
	return true, nil
}

// describeAlert replaces the ids in an alert by the names of the officers and the titles of the units.
func (r *round) describeAlert(a alert, lang i18n.Lang) loginNotification {
	names := r.district.Names
	about := loginNotification{
		name:  names.Officer(a.To.Officer),
		login: a.Login,
		by:    names.Officer(a.By),
		at:    a.At,
		zone:  r.district.Calendar().Zone(),
	}
	if a.By == configlog.CommandLine {
		about.by = i18n.T("the operator").In(lang)
	}

	if leave := a.Leave; leave != nil {
		about.substitute = names.Officer(leave.Substitute)
		about.from = leave.From
		about.to = leave.To
	}
	for _, id := range a.Units {
		// The round read the register before the alerts, so it may not know a unit that has just been added.
		title := id
		if unit := r.district.Unit(id); unit != nil {
			title = unit.Title.In(lang)
		}
		about.units = append(about.units, title)
	}
	return about
}
