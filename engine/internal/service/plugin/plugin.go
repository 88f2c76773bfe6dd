// Package plugin defines the hooks through which the engine calls optional features, such as notifications, webhooks
// and audits, without importing them.
//
// When a plugin is attached, it fills in a [Hooks] value and passes it to the AddHooks method of the engine in package
// apicall. The engine keeps the hooks in a [List], and calls them in the order in which the plugins were attached. For
// recurring work, a plugin adds a job to the node's scheduler instead.
package plugin

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/adminview"
)

// Hooks holds the callbacks of one plugin. Any callback may be nil, and all must be safe for concurrent use.
type Hooks struct {
	// Scan reloads the plugin's event subscriptions, such as webhooks, which another engine on the same store may have
	// changed. It is called whenever a change is announced, and also at regular intervals.
	Scan func(ctx context.Context) error
	// Appending is called before records are added to the configuration log whose state is before. It may return items,
	// such as a security alert, to be stored together with them. It may be called more than once for the same change.
	Appending func(ctx context.Context, before *configlog.State, records []configlog.Record) ([]store.Item, error)
	// Renaming is called before officers' names are changed, with the store items that hold the new names. It may
	// return further items, such as a security alert, to be stored together with them. It may be called more than once
	// for the same change.
	Renaming func(
		ctx context.Context, state *configlog.State, names []store.Item, by string, now time.Time,
	) ([]store.Item, error)
	// Wake tells the plugin that it may have new work in a district. It is called after items have been stored with
	// a change of configuration, and after an administrator approves a restored database.
	Wake func(district string)
	// BeforeEraseOfficer is called before author erases an officer's personal data. An error prevents the erasure.
	BeforeEraseOfficer func(ctx context.Context, district, officer, author string) error
	// Reset is called when issuer has issued an invitation link that can replace an officer's password. invitation is
	// the link's id, not its secret.
	Reset func(ctx context.Context, district, officer, invitation, issuer string) error
	// NotificationStatus reports whether the applicant has been notified of the current status of a case. It returns
	// nil if there is nothing to report. The case's journal is already loaded.
	NotificationStatus func(ctx context.Context, c *presenter.Case) (*view.ApplicantNotification, error)
	// Alerts returns warnings about anything in the plugin that has stalled or can expire, across all districts. It is
	// given the engine's current time. A server calls Alerts every few seconds, so it should need only one read of the
	// store. On an error, it also returns the alerts that it could read.
	Alerts func(ctx context.Context, now time.Time) ([]adminview.Alert, error)
	// Resends returns how many messages the plugin is waiting to send to the applicants of a district's own cases.
	// Sending is paused after a database restore, and an administrator sees this number before approving the restored
	// database. The number must therefore exclude confidential cases.
	Resends func(ctx context.Context, district string) (int, error)

	// The remaining fields do not report anything to the plugin. They let the rest of the engine find out how the
	// plugin is configured.

	// CheckWebhook returns an error if the plugin would refuse to post to the URL.
	CheckWebhook func(url string) error
	// RunsAudits is true if the plugin runs requested audits in the background.
	RunsAudits bool
	// Senders lists the ways in which the plugin can send notifications.
	Senders Senders
}

// Senders says which ways of sending notifications are configured: e-mail, and a gateway for messages to telephones.
type Senders struct{ HasMail, HasGateway bool }

// List holds the hooks of all the plugins attached to an engine. It must not change once the engine is open. Most
// methods call the hook of the same name in each plugin, and stop at the first error unless documented otherwise.
type List []Hooks

// Scans reports whether any plugin has a Scan hook.
func (l List) Scans() bool {
	return slices.ContainsFunc(l, func(hooks Hooks) bool { return hooks.Scan != nil })
}

// Scan asks each plugin to reload its event subscriptions. It continues after an error, because plugins do not depend
// on each other, and returns the first error.
func (l List) Scan(ctx context.Context) (err error) {
	for _, hooks := range l {
		if hooks.Scan != nil {
			err = cmp.Or(err, hooks.Scan(ctx))
		}
	}
	return err
}

// Appending tells each plugin that records are about to be added to a district's configuration log. It returns the
// items that the plugins want stored with them, and stops at the first error.
func (l List) Appending(
	ctx context.Context, before *configlog.State, records []configlog.Record,
) (all []store.Item, err error) {
	for _, hooks := range l {
		if hooks.Appending == nil {
			continue
		}
		items, err := hooks.Appending(ctx, before, records)
		if err != nil {
			return nil, err
		}
		all = append(all, items...)
	}
	return all, nil
}

// Renaming tells each plugin that officers' names are about to change, and who is changing them. The given store items
// hold the new names. Renaming returns any further items that the plugins want stored with them, and stops at the first
// error.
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

// Wake tells each plugin that it may have new work in a district, such as messages to send.
func (l List) Wake(district string) {
	for _, hooks := range l {
		if hooks.Wake != nil {
			hooks.Wake(district)
		}
	}
}

// BeforeEraseOfficer tells each plugin that an officer's personal data is about to be erased, and by whom. If any
// plugin returns an error, the erasure must not go ahead.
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

// Reset tells each plugin that issuer has issued an invitation link that can replace an officer's password. invitation
// is the link's id. Reset stops at the first error.
func (l List) Reset(ctx context.Context, district, officer, invitation, issuer string) error {
	for _, hooks := range l {
		if hooks.Reset == nil {
			continue
		}
		if err := hooks.Reset(ctx, district, officer, invitation, issuer); err != nil {
			return err
		}
	}
	return nil
}

// NotificationStatus asks the plugins whether the applicant has been notified of the current status of a case. It
// returns the first non-nil answer, or nil if no plugin has one.
func (l List) NotificationStatus(ctx context.Context, c *presenter.Case) (*view.ApplicantNotification, error) {
	for _, hooks := range l {
		if hooks.NotificationStatus == nil {
			continue
		}

		status, err := hooks.NotificationStatus(ctx, c)
		if err != nil {
			return status, err
		}
		if status != nil {
			return status, nil
		}
	}
	return nil, nil
}

// Alerts collects every plugin's warnings about things that have stalled or can expire. It continues after an error,
// and returns the first error along with the alerts that were found.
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

// Resends returns the total number of messages that the plugins are waiting to send to a district's applicants. After a
// database restore, sending is paused until an administrator approves the restored database. The administrator sees
// this number before approving.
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

// CheckWebhook returns an error if any plugin would refuse to post to the webhook URL.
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

// Senders returns the ways of sending notifications that at least one plugin offers.
func (l List) Senders() (all Senders) {
	for _, hooks := range l {
		all.HasMail = all.HasMail || hooks.Senders.HasMail
		all.HasGateway = all.HasGateway || hooks.Senders.HasGateway
	}
	return all
}
