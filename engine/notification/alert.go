package notification

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/outbound"
)

// alert is a security warning that is queued for an officer. It reports a change that could let somebody take over a
// login or gain powers. Unlike other notifications, an alert is stored with its recipient's address, because the change
// may have replaced that address.
type alert struct {
	To outbound.Recipient
	// Login is the officer's former login. It is set only if the login or the e-mail address has changed.
	Login string `json:",omitempty"`
	// Leave is set if somebody else has recorded a leave of absence, in which the officer is absent or is the
	// substitute. IsCancelled means that the leave, or the officer's part in it, was cancelled instead.
	Leave       *organisation.Leave `json:",omitempty"`
	IsCancelled bool                `json:",omitempty"`
	// Units is set if the alert tells the head of a unit that somebody has given themselves a role or a head's powers.
	// It lists the units concerned.
	Units []string `json:",omitempty"`
	// By is the author of the change, as recorded in the configuration log.
	By string
	At time.Time
}

// alertItems converts a security alert into a store item, which the caller must write to queue the alert. It first adds
// the officer's telephone number to the alert. The key becomes the item's name. The result has that one item, or is
// empty if the officer cannot be reached by e-mail or by a gateway such as SMS.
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

// storedPerson reads an officer's name, login and e-mail address from the store, bypassing the cache. It returns the
// zero Person if nothing is stored for the officer.
func (nf *notifier) storedPerson(ctx context.Context, district, officer string) (organisation.Person, error) {
	p, _, err := kv.Get[organisation.Person](ctx, nf.Store, kv.Name, district, officer)
	return p, errmap.Wrap(err)
}

// alertOfReset queues a security alert for an officer, because issuer has created a link that can reset the officer's
// password. invitation identifies the link.
func (nf *notifier) alertOfReset(ctx context.Context, district, officer, invitation, issuer string) error {
	person, err := nf.storedPerson(ctx, district, officer)
	if err != nil {
		return err
	}
	now, err := nf.Districts.Now(ctx)
	if err != nil {
		return err
	}

	to := outbound.Recipient{Officer: officer, Email: person.Email}
	items, err := nf.alertItems(ctx, district, invitation, alert{To: to, By: issuer, At: now})
	if err != nil {
		return err
	}
	if len(items) == 0 {
		return nil
	}

	// A background job sends the alert. Delete the time of that job's next run, to make the run due at once.
	defer nf.rounds.Delete(district)
	return errmap.Wrap(kv.Write(ctx, nf.Store, district, items...))
}

// alertsOfLoginChanges returns security alerts for the officers whose login or e-mail address is about to change,
// because such a change could take over their account. Each alert goes to the officer's former address, so call it
// before the new details are stored. The caller must store or send the returned items.
//
// names holds the officers' new details, and author identifies who makes the change.
//
// Only current staff who can be reached get an alert. If the district was merged into another, its successor sends the
// alerts instead.
func (nf *notifier) alertsOfLoginChanges(
	ctx context.Context, state *configlog.State, names []store.Item, author string, now time.Time,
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

		next, _ := kv.Decode[organisation.Person](item) // an erasure has no value, and decodes as the zero Person
		old, err := nf.storedPerson(ctx, state.District, officer)
		// Ignore other errors, because a corrupt record must not prevent its own replacement.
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

		to := outbound.Recipient{Officer: officer, Email: old.Email}
		changed := alert{To: to, Login: oldLogin, By: author, At: now}
		items, err := nf.alertItems(ctx, state.District, fmt.Sprintf("%d_%d", state.Position, i), changed)
		if err != nil {
			return nil, err
		}
		alerts = append(alerts, items...)
	}
	return alerts, nil
}

// alertOfErasure warns a serving officer before their personal data is erased. It first sends any security alerts that
// are still queued for that officer, such as a warning that their login has changed, because those contain the address
// that is being erased. requester is whoever asked for the erasure.
//
// If an alert cannot be sent now, alertOfErasure returns an error, which prevents the erasure. This keeps an
// administrator from taking over a login and then erasing the warning about it. The server's operator is exempt, so
// that erasure remains possible while sending is down. The operator can write to the database anyway.
func (nf *notifier) alertOfErasure(ctx context.Context, district, officer, requester string) error {
	sending := &round{notifier: nf, districtID: district}
	ctx, err := sending.begin(ctx)
	if err != nil {
		return err
	}
	// If the district has merged into another, its successor sends the alerts.
	if org := sending.district.Organisation(); !org.IsServing(officer) || org.ContinuedBy() != "" {
		return nil
	}

	// A trial only tests a draft configuration in a temporary store. It sends no messages, and nobody needs a warning.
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
	ofErasure, err := nf.alertsOfLoginChanges(
		ctx, sending.district.ConfigLog, []store.Item{kv.Name.Deletion(officer)}, requester, now,
	)
	if err != nil {
		return err
	}

	// While outbound messages are paused, as after a restore, nothing may be sent. Treat that as a failure to send.
	for _, item := range append(waiting[officer], ofErasure...) {
		isDone := false
		if !isPaused {
			isDone, err = sending.sendAlert(ctx, item, now)
			if err != nil {
				return err
			}
		}
		if !isDone && requester != configlog.CommandLine {
			return errs.New(errs.ErrUnavailable, "this change requires notifying the officer first, because the officer still works in the district, but no notification can be sent at present").
				WithHint("try again later, or ask the server's operator")
		}
	}
	return nil
}

// alertsOfPowers returns the security alerts to store with records, a change to a district's configuration, so that an
// administrator cannot gain powers unnoticed. There are two kinds of alert:
//
//   - An absent officer and the substitute are told of a leave; see [alertsOfLeave].
//   - A unit's head is told if the author has given themselves a role or a head's powers in that unit or below it.
//
// The change itself is not refused, because an administrator may assign any post. Changes by the server's operator
// cause no alert, because the operator can write to the database anyway.
func (nf *notifier) alertsOfPowers(
	ctx context.Context, before *configlog.State, records []configlog.Record,
) ([]store.Item, error) {
	author := records[0].By
	if isNewDistrict := before.Position == 0; isNewDistrict || author == configlog.CommandLine {
		return nil, nil
	}
	after, err := before.With(records)
	if err != nil {
		return nil, err
	}

	// There is nothing to report if the organisation is unchanged. After a merger, the successor sends the alerts.
	was, is := before.Timeline.Latest(), after.Timeline.Latest()
	if is == was || is.ContinuedBy() != "" {
		return nil, nil
	}

	alerts := alertsOfLeave(was, is, author, after.LatestCalendar().DateOf(after.At))
	for head, units := range headsToAlert(was, is, author) {
		alerts = append(alerts, alert{To: outbound.Recipient{Officer: head}, Units: units})
	}

	var all []store.Item
	for i, a := range alerts {
		a.By = author
		a.At = after.At
		key := fmt.Sprintf("%d_powers_%d", before.Position, i)

		// An imported configuration file may also change the recipient's address. The alert still goes to the former
		// address, because the file's personal details have not been stored yet.
		var items []store.Item
		person, err := nf.storedPerson(ctx, after.District, a.To.Officer)
		if err == nil {
			a.To.Email = person.Email
			items, err = nf.alertItems(ctx, after.District, key, a)
		}
		if errors.Is(err, errs.ErrUnavailable) { // any other error, such as a corrupt record, loses only this alert
			return nil, err
		}
		all = append(all, items...)
	}
	return all, nil
}

// headsToAlert finds the heads of units who must be alerted because an officer has gained a role or a head's powers.
// before and after are the organisation without and with the change. The result maps the id of each head to the units
// to report to that head.
//
// A gain in a unit is reported to the nearest head at or above that unit in the old organisation, skipping the officer
// who gained. If there is no such head, all other heads in the district are alerted.
func headsToAlert(before, after *organisation.View, officer string) map[string][]string {
	unitsByHead := map[string][]string{}
	for _, unit := range after.Units() {
		isNewRole := func(role string) bool { return !before.HasRole(officer, unit.ID, role) }
		hasNewRole := slices.ContainsFunc(unit.Officers, func(o organisation.Officer) bool {
			return o.ID == officer && slices.ContainsFunc(o.Roles, isNewRole)
		})
		// Overseeing a new unit does not count as new powers. Otherwise a head who adds a unit below their own would
		// cause an alert.
		hasNewPowers := before.Unit(unit.ID) != nil &&
			!before.Oversees(officer, unit.ID) && after.Oversees(officer, unit.ID)
		if !hasNewRole && !hasNewPowers {
			continue
		}

		// Start with all the other heads, and narrow them down to the nearest head at or above the unit. A new unit was
		// not in the old tree, so for such a unit the search begins at its parent.
		heads := slices.DeleteFunc(before.People(), func(id string) bool {
			return id == officer || !before.HeadsAnyUnit(id)
		})
		start := cmp.Or(before.Unit(unit.ID), before.Unit(unit.Parent))
		for above := start; above != nil; above = before.Unit(above.Parent) {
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

// waitingAlerts returns the district's queued security alerts, grouped by the id of the officer who is to receive them.
func (r *round) waitingAlerts(ctx context.Context) (map[string][]store.Item, error) {
	items, err := kv.Alert.Items(ctx, r.Store, r.districtID)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	byOfficer := map[string][]store.Item{}
	for _, item := range items {
		a, _ := kv.Decode[alert](item) // sendAlert reports an item that cannot be decoded
		byOfficer[a.To.Officer] = append(byOfficer[a.To.Officer], item)
	}
	return byOfficer, nil
}

// sendAlert tries to send a queued security alert, and deletes the alert once it has been sent or permanently rejected.
// If the alert is older than maxNotificationAge, or the officer can no longer be reached, the alert is deleted without
// being sent. If isDone is false, the alert must be tried again later.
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

// describeAlert prepares a stored security alert for display in the given language. It replaces the ids of officers and
// units with their names and titles.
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

	if a.Leave != nil {
		about.leaveSubject, about.leaveDetail = describeLeave(a, names.Officer, about.zone, lang)
	}
	for _, id := range a.Units {
		// Fall back to the id, because r.district was read before the alerts and may lack a unit that has just been
		// added.
		title := id
		if unit := r.district.Unit(id); unit != nil {
			title = unit.Title.In(lang)
		}
		about.units = append(about.units, title)
	}
	return about
}
