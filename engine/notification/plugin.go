package notification

import (
	"cmp"
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/node/subscription"
	"github.com/motcua/motcua/engine/internal/plugin"
	"github.com/motcua/motcua/engine/notification/outbound"
)

// Plugin makes an engine send notifications. Add it to the Plugins of [engine.Config]. It is immutable, so several
// engines may share one.
//
// A plugin without a sender leaves the sending to other engines on the same store. It is still useful, because a case
// says whether its applicant was notified only if the engine has the plugin.
type Plugin struct{ config Config }

// New returns a plugin with the given configuration.
func New(config Config) *Plugin { return &Plugin{config} }

// Attach implements [engine.Plugin]. If the plugin has a sender, Attach begins two subscriptions in the store, and
// fails if the store does.
func (p *Plugin) Attach(ctx context.Context, e *engine.Engine) error {
	nf := &notifier{Engine: core.Unwrap(e), public: e, plugin: p.config}
	senders := plugin.Senders{HasMail: p.config.Mail != nil, HasGateway: p.config.Gateway != nil}
	// These hooks only answer queries, so an engine without a sender has them too.
	nf.AddHooks(plugin.Hooks{NotificationStatus: nf.applicantNotification, Resends: nf.resends, Senders: senders})
	if !p.config.hasSender() {
		return nil
	}

	// A subscription that is new to the store skips the entries that the logs already hold.
	for _, name := range []string{applicantSubscription, officerSubscription} {
		if err := nf.Node.Subscriptions.Begin(ctx, name); err != nil {
			return errmap.Wrap(err)
		}
	}

	nf.roundSlots = make(chan struct{}, maxRounds)
	nf.Node.Scheduler.AddJob(scheduler.Job{Name: "notifications", Do: nf.runRounds, MaxCalls: maxRounds})
	nf.AddHooks(plugin.Hooks{
		Appended:           nf.alertOfPowers,
		Renaming:           nf.alertsOfNames,
		Reset:              nf.alertOfReset,
		BeforeEraseOfficer: nf.alertOfErasure,
		Alerts:             nf.outages,
		Wake:               func(district string) { nf.rounds.Delete(district) },
	})

	// A virtual clock need not stop at each timer for these: a notification says only what is true when it is sent.
	applicants := &subscription.Subscription{
		Name:          applicantSubscription,
		WantsEpochs:   true,
		IgnoresTimers: true,
		Handle:        nf.handleApplicant,
	}
	officers := &subscription.Subscription{
		Name:          officerSubscription,
		Wants:         mayNotify,
		IgnoresTimers: true,
		Handle:        nf.handleOfficers,
	}
	// Subscribe fails if the name is taken, as by a second such plugin in the same engine.
	return cmp.Or(nf.Subscribe(applicants), nf.Subscribe(officers))
}

// Config configures the plugin. If it has neither Mail nor Gateway, this engine sends nothing.
type Config struct {
	// Mail, if set, sends to recipients who have an e-mail address.
	Mail Sender
	// Gateway, if set, sends to all other recipients. It also takes the place of Mail for officers who have given a
	// telephone number. An officer's notification may reach it with only the officer's id.
	Gateway Sender
	// URL is the address at which people open motcua's web pages. If it is empty, notifications have no links.
	URL string
	// IsInternal says that only officers can open URL. Notifications to applicants then have no links.
	IsInternal bool
}

// hasSender reports whether the configuration has any sender.
func (c *Config) hasSender() bool { return c.Mail != nil || c.Gateway != nil }

// senderTo returns the sender that reaches a recipient, or nil if there is none, and the name of its destination.
func (c *Config) senderTo(to outbound.Recipient) (sender Sender, destination string) {
	prefersGateway := to.Officer != "" && to.Phone != "" && c.Gateway != nil
	if c.Mail != nil && to.Email != "" && !prefersGateway {
		return c.Mail, mailDestination
	}
	return c.Gateway, gatewayDestination
}

// reaches reports whether any sender reaches a recipient.
func (c *Config) reaches(to outbound.Recipient) bool {
	sender, _ := c.senderTo(to)
	return sender != nil
}

// Sender sends notifications. It must be safe for concurrent use. Packages adapters/mail and adapters/httppost each
// have an implementation.
type Sender interface {
	// SendNotification makes one attempt to send a notification. The context ends after the engine's HandlerTimeout.
	//
	// An *errs.UnreachableError pauses the sender for all recipients. After an *errs.RejectedError this notification
	// is not tried again, nor any other to the same address if IsAddress is set. No list of applicants' addresses is
	// kept, so each of their cases tries once. After any other error only this notification is tried again. The error
	// is stored and logged, so it must not name the recipient.
	SendNotification(context.Context, outbound.Notification) error
}

// notifier sends the notifications of one engine.
//
// Notifications are not queued, but composed when they are sent. So a notification cannot become outdated while it
// waits for office hours or for a mail server, and no address is copied. The only exception is an [alert].
//
// After each entry, one subscription compares the [status] of the case with what its applicant was last told. Another
// records a [pendingNotification] for each entry that may concern an officer. A [round] then looks at the current state
// of one district, and tells each officer what is still true and has not been told yet.
type notifier struct {
	*core.Engine
	public *engine.Engine // for the queries that are made as an officer
	plugin Config         // Engine.Config is the engine's
	schedule
}
