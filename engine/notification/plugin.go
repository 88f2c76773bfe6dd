package notification

import (
	"cmp"
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/scheduler"
	"github.com/motcua/motcua/engine/internal/runtime/subscription"
	"github.com/motcua/motcua/engine/internal/service/plugin"
	"github.com/motcua/motcua/engine/view/outbound"
)

// Plugin makes an engine send notifications. Create it with [New], and add it to the Plugins field of [engine.Config].
// A Plugin is immutable, so several engines may share one.
//
// The plugin also lets the engine show whether a case's applicant has been notified. To get only that, configure no
// [Sender], and leave the sending to another engine on the same store.
type Plugin struct{ config Config }

// New returns a plugin with the given configuration.
func New(config Config) *Plugin { return &Plugin{config} }

// Attach implements [engine.Plugin]. It lets the engine show whether a case's applicant has been notified.
//
// If the plugin has a [Sender], Attach also sets up the sending. It adds a background job, hooks that raise security
// alerts, and two stored subscriptions to journal entries: one for applicants and one for officers.
//
// It returns an error if the store fails, or if the engine already has a notification plugin with a Sender.
func (p *Plugin) Attach(ctx context.Context, e *engine.Engine) error {
	nf := &notifier{Engine: apicall.Unwrap(e), public: e, plugin: p.config}
	senders := plugin.Senders{HasMail: p.config.Mail != nil, HasGateway: p.config.Gateway != nil}
	// Add these hooks even without a sender, because they only answer queries.
	nf.AddHooks(plugin.Hooks{NotificationStatus: nf.applicantNotification, Resends: nf.resends, Senders: senders})
	if !p.config.hasSender() {
		return nil
	}

	// A new subscription starts at the end of each log, so existing entries cause no notifications.
	for _, name := range []string{applicantSubscription, officerSubscription} {
		if err := nf.Node.Subscriptions.Begin(ctx, name); err != nil {
			return errmap.Wrap(err)
		}
	}

	nf.roundSlots = make(chan struct{}, maxRounds)
	nf.Node.Scheduler.AddJob(scheduler.Job{Name: "notifications", Do: nf.runRounds, MaxCalls: maxRounds})
	nf.AddHooks(plugin.Hooks{
		Appending:          nf.alertsOfPowers,
		Renaming:           nf.alertsOfLoginChanges,
		Reset:              nf.alertOfReset,
		BeforeEraseOfficer: nf.alertOfErasure,
		Alerts:             nf.outages,
		Wake:               func(district string) { nf.rounds.Delete(district) },
	})

	// A notification describes the case at the time of sending, so the handlers need not run at the moment when a timer
	// fires. IgnoresTimers says so, which lets a simulated clock advance without stopping at each timer.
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
	// Subscribe fails if the name is taken, for example by a second notification plugin in the same engine.
	return cmp.Or(nf.Subscribe(applicants), nf.Subscribe(officers))
}

// Config configures the notification [Plugin]. If both Mail and Gateway are nil, the engine sends nothing.
type Config struct {
	// Mail, if set, sends the notifications to recipients who have an e-mail address.
	Mail Sender
	// Gateway, if set, sends notifications by another channel, such as chat or SMS. It is used for recipients whom Mail
	// cannot reach, and for officers who have given a telephone number. If an officer has no address at all, the
	// gateway receives only the officer's id.
	Gateway Sender
	// URL is the base URL of the web interface, for links in notifications. If it is empty, notifications have no
	// links.
	URL string
	// IsInternal means that only officers can open URL, so notifications to applicants have no links.
	IsInternal bool
}

func (c *Config) hasSender() bool { return c.Mail != nil || c.Gateway != nil }

// senderTo chooses whether to send to a recipient by e-mail or through the gateway (chat or SMS). It prefers e-mail,
// unless the recipient is an officer who has given a telephone number. If e-mail is not possible, it returns c.Gateway,
// which may be nil.
//
// The second result is the name under which outages of the chosen sender are recorded.
func (c *Config) senderTo(to outbound.Recipient) (sender Sender, destination string) {
	prefersGateway := to.Officer != "" && to.Phone != "" && c.Gateway != nil
	if c.Mail != nil && to.Email != "" && !prefersGateway {
		return c.Mail, mailDestination
	}
	return c.Gateway, gatewayDestination
}

// reaches reports whether a sender is configured that can deliver to the recipient.
func (c *Config) reaches(to outbound.Recipient) bool {
	sender, _ := c.senderTo(to)
	return sender != nil
}

// Sender delivers notifications, for example to a mail server or an SMS gateway. It must be safe for concurrent use.
// Packages adapters/mail and adapters/httppost each provide an implementation.
type Sender interface {
	// SendNotification makes one attempt to send a notification. The context is cancelled after 20 minutes for
	// Config.Mail, and after the engine's HandlerTimeout for Config.Gateway. The error decides what happens next:
	//
	//   - An *errs.UnreachableError pauses the sender for all recipients.
	//   - An *errs.RejectedError means that the notification is not retried.
	//   - Any other error causes a retry of this notification only.
	//
	// Set IsAddress in a RejectedError if the address itself is bad. The engine then sends nothing more to that
	// address, except security alerts. An applicant's bad address is remembered per case, so each of the applicant's
	// other cases still tries it once.
	//
	// The error is stored and logged, so it must not identify the recipient.
	SendNotification(context.Context, outbound.Notification) error
}

// notifier is the notification plugin as attached to one engine. It notifies applicants and officers in different ways:
//
//   - For applicants, a subscription handles each new journal entry. It compares the case's [status] with what the
//     applicant was last told, and sends any news.
//   - For officers, a second subscription only stores a [pendingNotification]. A background job later sends each
//     officer the news that still applies. The embedded schedule says when that job is due for each district.
//
// Messages are composed at the time of sending, not queued. They therefore cannot become outdated while they wait for
// office hours or a mail server, and no address has to be copied. Only a security [alert] is stored with its address.
type notifier struct {
	*apicall.Engine
	public *engine.Engine // for queries that run with an officer's rights
	plugin Config         // the plugin's own configuration, as opposed to Engine.Config
	schedule
}
