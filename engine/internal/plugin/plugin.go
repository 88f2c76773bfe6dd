// Package plugin lets a plugin take part in the engine's work, without the engine knowing the plugin.
//
// A plugin fills in its [Hooks] when it is attached, and adds them to the engine of package core. The engine keeps them
// in a [List], and calls them in the order in which the plugins were attached. Recurring work is not a hook, but a
// job of package node.
package plugin

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/admin/adminview"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Hooks has the functions of one plugin. Any of them may be nil. All must be safe for concurrent use.
type Hooks struct {
	// Scan brings the plugin's subscriptions up to date with what any engine has stored. It is called whenever a
	// change is announced, and also at regular intervals.
	Scan func(ctx context.Context) error
	// Appended is called after records have been added to a district's register. by is their author.
	Appended func(ctx context.Context, before, after *configlog.State, by string) error
	// Renaming is called before the items in names replace the names of some officers. It may be called
	// again for the same change. It returns further items, which are stored together with the names.
	Renaming func(
		ctx context.Context, state *configlog.State, names []store.Item, by string, now time.Time,
	) ([]store.Item, error)
	// Wake is called after the items that Renaming returned have been stored in a district, and after an approval.
	Wake func(district string)
	// BeforeEraseOfficer is called before by erases an officer's personal data. An error prevents the erasure.
	BeforeEraseOfficer func(ctx context.Context, district, officer, by string) error
	// Reset is called when by has issued an invitation that can replace an officer's password. invitation is the id
	// of the invitation, not its secret.
	Reset func(ctx context.Context, district, officer, invitation, by string) error
	// NotificationStatus says whether the applicant of a case has been told what is true of it now. It returns nil if there is
	// nothing to say. c includes the case's journal.
	NotificationStatus func(ctx context.Context, c *presenter.Case) (*view.ApplicantNotification, error)
	// Alerts returns what can expire or has stalled in the plugin, in all districts. now is the engine's time. A server
	// calls it every few seconds, so it should take one read of the store. With an error it returns what it could read.
	Alerts func(ctx context.Context, now time.Time) ([]adminview.Alert, error)
	// Resends returns how many messages the plugin will send to the applicants of a district's own log once that
	// district is approved. Administrators see the sum, so it must not count confidential cases.
	Resends func(ctx context.Context, district string) (int, error)

	// The remaining fields answer what a feature's client asks of its own plugin.

	// CheckWebhook returns an error if the plugin will refuse to post to an address.
	CheckWebhook func(url string) error
	// RunsAudits says that the plugin runs the audits that are requested.
	RunsAudits bool
	// Senders says how the plugin can send notifications.
	Senders Senders
}

// Senders says which senders of notifications are configured.
type Senders struct{ HasMail, HasGateway bool }

// List has the hooks of all plugins of an engine. It must not change once the engine is open. Each method calls the
// function of the same name in the hooks of every plugin and, unless it says otherwise, stops at the first error.
type List []Hooks

// Scans reports whether any plugin has a Scan function.
func (l List) Scans() bool {
	return slices.ContainsFunc(l, func(hooks Hooks) bool { return hooks.Scan != nil })
}

// Scan calls [Hooks].Scan. It continues after an error, because plugins do not depend on each other, and
// returns the first.
func (l List) Scan(ctx context.Context) (err error) {
	for _, hooks := range l {
		if hooks.Scan != nil {
			err = cmp.Or(err, hooks.Scan(ctx))
		}
	}
	return err
}

// Appended calls [Hooks].Appended.
func (l List) Appended(ctx context.Context, before, after *configlog.State, by string) error {
	for _, hooks := range l {
		if hooks.Appended == nil {
			continue
		}
		if err := hooks.Appended(ctx, before, after, by); err != nil {
			return err
		}
	}
	return nil
}

// Renaming calls [Hooks].Renaming, and returns the items of all plugins.
func (l List) Renaming(
	ctx context.Context, state *configlog.State, names []store.Item, by string, now time.Time,
) (all []store.Item, err error) {
	for _, hooks := range l {
		if hooks.Renaming == nil {
			continue
		}
		items, err := hooks.Renaming(ctx, state, names, by, now)
		all = append(all, items...)
		if err != nil {
			return all, err
		}
	}
	return all, nil
}

// Wake calls [Hooks].Wake.
func (l List) Wake(district string) {
	for _, hooks := range l {
		if hooks.Wake != nil {
			hooks.Wake(district)
		}
	}
}

// BeforeEraseOfficer calls [Hooks].Forgetting.
func (l List) BeforeEraseOfficer(ctx context.Context, district, officer, by string) error {
	for _, hooks := range l {
		if hooks.BeforeEraseOfficer == nil {
			continue
		}
		if err := hooks.BeforeEraseOfficer(ctx, district, officer, by); err != nil {
			return err
		}
	}
	return nil
}

// Reset calls [Hooks].Reset.
func (l List) Reset(ctx context.Context, district, officer, invitation, by string) error {
	for _, hooks := range l {
		if hooks.Reset == nil {
			continue
		}
		if err := hooks.Reset(ctx, district, officer, invitation, by); err != nil {
			return err
		}
	}
	return nil
}

// NotificationStatus calls [Hooks].Told, and returns the first answer that is not nil.
func (l List) NotificationStatus(ctx context.Context, c *presenter.Case) (*view.ApplicantNotification, error) {
	for _, hooks := range l {
		if hooks.NotificationStatus == nil {
			continue
		}

		told, err := hooks.NotificationStatus(ctx, c)
		if err != nil {
			return told, err
		}
		if told != nil {
			return told, nil
		}
	}
	return nil, nil
}

// Alerts calls [Hooks].Alerts, and returns the alerts of all plugins. It continues after an error, and returns the
// first.
func (l List) Alerts(ctx context.Context, now time.Time) (all []adminview.Alert, err error) {
	for _, hooks := range l {
		if hooks.Alerts != nil {
			found, failure := hooks.Alerts(ctx, now)
			all = append(all, found...)
			err = cmp.Or(err, failure)
		}
	}
	return all, err
}

// Resends returns the sum of [Hooks].Resends.
func (l List) Resends(ctx context.Context, district string) (sum int, err error) {
	for _, hooks := range l {
		if hooks.Resends == nil {
			continue
		}
		n, err := hooks.Resends(ctx, district)
		sum += n
		if err != nil {
			return sum, err
		}
	}
	return sum, nil
}

// CheckWebhook calls [Hooks].CheckWebhook.
func (l List) CheckWebhook(url string) error {
	for _, hooks := range l {
		if hooks.CheckWebhook == nil {
			continue
		}
		if err := hooks.CheckWebhook(url); err != nil {
			return err
		}
	}
	return nil
}

// RunsAudits reports whether any plugin runs audits.
func (l List) RunsAudits() bool {
	return slices.ContainsFunc(l, func(hooks Hooks) bool { return hooks.RunsAudits })
}

// Senders returns the senders that any plugin has.
func (l List) Senders() (all Senders) {
	for _, hooks := range l {
		all.HasMail = all.HasMail || hooks.Senders.HasMail
		all.HasGateway = all.HasGateway || hooks.Senders.HasGateway
	}
	return all
}
