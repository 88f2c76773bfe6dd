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
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// alert warns an officer of a change with which somebody could take over the officer's account or powers. It is the
// only notification that is stored with its address, because the address may be what has changed.
type alert struct {
	To view.Recipient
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
	if a.To.Phone = choice.Phone; !nf.plugin.reaches(a.To) {
		return nil, nil
	}
	return []store.Item{kv.Alert.JSON(key, a)}, nil
}

// storedPerson reads an officer's name and address from the store, not from the cache. It returns the zero Person if
// none is stored.
func (nf *notifier) storedPerson(ctx context.Context, district, officer string) (organisation.Person, error) {
	p, _, err := kv.Get[organisation.Person](ctx, nf.Store, kv.Name, district, officer)
	return p, errmap.Wrap(err)
}

// alertOfReset stores an alert about an invitation that can replace a password.
func (nf *notifier) alertOfReset(ctx context.Context, district, officer, invitation, by string) error {
	p, err := nf.storedPerson(ctx, district, officer)
	if err != nil {
		return err
	}
	now, err := nf.Districts.Now(ctx)
	if err != nil {
		return err
	}
	items, err := nf.alertItems(ctx, district, invitation, alert{To: view.Recipient{Officer: officer, Email: p.Email}, By: by, At: now})
	if len(items) == 0 {
		return err
	}
	defer nf.rounds.Delete(district)
	return errmap.Wrap(kv.Write(ctx, nf.Store, district, items...))
}

// alertsOfNames returns the alerts about changed logins and e-mail addresses in the items of names that are about to be
// stored. A person without a post gets no alert. A district that has merged into another holds copies of its
// successor's names, and leaves the alerts to the successor.
func (nf *notifier) alertsOfNames(ctx context.Context, s *register.State, names []store.Item, by string, now time.Time) (alerts []store.Item, err error) {
	if s.Position == 0 || s.Timeline.Latest().ContinuedBy() != "" {
		return nil, nil
	}
	staff := s.Timeline.Latest().People()
	for i, item := range names {
		if !slices.Contains(staff, item.Name) {
			continue
		}
		next, _ := kv.Decode[organisation.Person](item) // an erasure has no value
		old, err := nf.storedPerson(ctx, s.District, item.Name)
		if errors.Is(err, errs.ErrUnavailable) {
			return nil, err // other errors mean a damaged name, which is about to be replaced
		}
		login := cmp.Or(old.Login, item.Name)
		if old == (organisation.Person{}) || old.Email == next.Email && login == cmp.Or(next.Login, item.Name) {
			continue
		}
		a := alert{To: view.Recipient{Officer: item.Name, Email: old.Email}, Login: login, By: by, At: now}
		items, err := nf.alertItems(ctx, s.District, fmt.Sprintf("%d_%d", s.Position, i), a)
		if err != nil {
			return nil, err
		}
		alerts = append(alerts, items...)
	}
	return alerts, nil
}

// alertOfErasure sends an officer who still has a post their waiting alerts, and one about the erasure of their login.
// It cannot store that alert, which would keep the address. If sending fails, it refuses the erasure to anybody but the
// operator, because an administrator could otherwise hide the takeover of an account.
func (nf *notifier) alertOfErasure(ctx context.Context, district, officer, by string) error {
	r := &round{notifier: nf, districtID: district}
	ctx, err := r.begin(ctx)
	if err != nil || !r.district.Organisation().IsServing(officer) || r.district.Organisation().ContinuedBy() != "" {
		return err
	}
	isPaused, err := nf.Node.Epochs.IsOutboundPaused(ctx, district)
	if err != nil || nf.Node.Epochs.IsTrial() {
		return errmap.Wrap(err)
	}
	now, err := nf.Districts.Now(ctx)
	if err != nil {
		return err
	}
	waiting, err := r.waitingAlerts(ctx)
	if err != nil {
		return err
	}
	own, err := nf.alertsOfNames(ctx, r.district.Register, []store.Item{kv.Name.Deletion(officer)}, by, now)
	if err != nil {
		return err
	}
	for _, item := range append(waiting[officer], own...) {
		isDone := false
		if !isPaused {
			isDone, err = r.sendAlert(ctx, item, now)
		}
		if err != nil || !isDone && by != register.CommandLine {
			return cmp.Or[error](err, errs.New(errs.ErrUnavailable, "this officer still has a post and must be warned first, but no notification can be sent at present").
				WithHint("try again later, or ask the server's operator"))
		}
	}
	return nil
}

// alertOfPowers stores the alerts about the substitutes and powers in the records that by has added to a register. It
// refuses nothing, because an administrator may give any post. Changes by the operator cause no alert.
func (nf *notifier) alertOfPowers(ctx context.Context, before, after *register.State, by string) error {
	was, is := before.Timeline.Latest(), after.Timeline.Latest()
	if by == register.CommandLine || before.Position == 0 || is == was || is.ContinuedBy() != "" {
		return nil
	}
	var alerts []alert
	known := was.Leave()
	for _, l := range is.Leave() {
		isKnown := slices.ContainsFunc(known, func(old organisation.Leave) bool {
			return old.Officer == l.Officer && old.Substitute == l.Substitute && old.From <= l.From && l.To <= old.To &&
				(len(old.Hours) == 0 || slices.Equal(old.Hours, l.Hours))
		})
		if l.Substitute != "" && l.Officer != by && !isKnown && l.To >= after.LatestCalendar().DateOf(after.At) {
			alerts = append(alerts, alert{To: view.Recipient{Officer: l.Officer}, Leave: &l})
		}
	}
	for head, units := range gainedUnder(was, is, by) {
		alerts = append(alerts, alert{To: view.Recipient{Officer: head}, Units: units})
	}
	for i, a := range alerts {
		p, err := nf.storedPerson(ctx, after.District, a.To.Officer) // the former address: a file's names are stored after its records
		a.To.Email = p.Email
		a.By = by
		a.At = after.At
		items, itemsErr := nf.alertItems(ctx, after.District, fmt.Sprintf("%d_powers_%d", before.Position, i), a)
		if err = cmp.Or(err, itemsErr); err == nil && len(items) > 0 {
			err = errmap.Wrap(kv.Write(ctx, nf.Store, after.District, items...))
			nf.rounds.Delete(after.District)
		}
		if errors.Is(err, errs.ErrUnavailable) { // other errors mean a damaged name, which is about to be replaced
			return err
		}
	}
	return nil
}

// gainedUnder returns the units in which an officer has gained a role or a head's powers, grouped by the heads who must
// be alerted. For each unit that is the nearest other head that it had before the change or, if it had none, every
// other head.
func gainedUnder(was, is *organisation.View, officer string) map[string][]string {
	units := map[string][]string{}
	for _, u := range is.Units() {
		hasNewRole := slices.ContainsFunc(u.Officers, func(o organisation.Officer) bool {
			return o.ID == officer && slices.ContainsFunc(o.Roles, func(role string) bool { return !was.HasRole(officer, u.ID, role) })
		})
		if !hasNewRole && (was.Unit(u.ID) == nil || was.Oversees(officer, u.ID) || !is.Oversees(officer, u.ID)) {
			continue
		}
		heads := slices.DeleteFunc(was.People(), func(id string) bool { return id == officer || !was.HeadsAnyUnit(id) })
		for above := cmp.Or(was.Unit(u.ID), was.Unit(u.Parent)); above != nil; above = was.Unit(above.Parent) {
			if slices.Contains(heads, above.Head) {
				heads = []string{above.Head}
				break
			}
		}
		for _, head := range heads {
			units[head] = append(units[head], u.ID)
		}
	}
	return units
}

// waitingAlerts returns the items of the district's alerts, by officer.
func (r *round) waitingAlerts(ctx context.Context) (map[string][]store.Item, error) {
	items, err := kv.Alert.Items(ctx, r.Store, r.districtID)
	byOfficer := map[string][]store.Item{}
	for _, item := range items {
		a, _ := kv.Decode[alert](item) // sendAlert reports one that is unreadable
		byOfficer[a.To.Officer] = append(byOfficer[a.To.Officer], item)
	}
	return byOfficer, errmap.Wrap(err)
}

// sendAlert sends an alert and deletes it, and reports whether it did. Otherwise the alert is to be tried again.
func (r *round) sendAlert(ctx context.Context, item store.Item, now time.Time) (isDone bool, err error) {
	a, err := kv.Decode[alert](item)
	if err != nil {
		return false, err
	}
	settings, err := settingsOf(ctx, r.Source, r.districtID, a.To.Officer)
	if err != nil {
		return false, err
	}
	names := r.district.Names
	by := names.Officer(a.By)
	if a.By == register.CommandLine {
		by = i18n.T("the operator").In(settings.Language)
	}
	about := accountNotification{name: names.Officer(a.To.Officer), login: a.Login, by: by, at: a.At, zone: r.district.Calendar().Zone()}
	if l := a.Leave; l != nil {
		about.substitute = names.Officer(l.Substitute)
		about.from = l.From
		about.to = l.To
	}
	for _, id := range a.Units {
		if u := r.district.Unit(id); u != nil {
			id = u.Title.In(settings.Language)
		}
		about.units = append(about.units, id)
	}
	n := about.notification(settings.Language)
	n.ID, n.To = r.districtID+"_account_"+item.Name, a.To
	if now.Sub(a.At) <= maxNotificationAge && r.plugin.reaches(a.To) && !r.attempt(ctx, n, now) {
		return false, nil
	}
	return true, r.saveItems(ctx, r.districtID, kv.Alert.Deletion(item.Name))
}
