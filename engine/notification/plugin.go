package notification

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/hook"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/view"
)

// No notice is queued. A subscription notes the entries that may be news. A round then looks at one ward as
// it is, writes what is still true and not told yet, and sends it. So nothing that was waiting for office
// hours or for a mail server can be out of date, and no address is copied. The one exception is an alert.

// Config has an engine tell people, while it runs and only in their ward's working hours:
//
//   - An officer gets a digest each morning, and at once a leader's reminder, work that came back, and a
//     limit that is about to pass. A head's digest has what stays late. Nobody gets more than five
//     notices a day, and each chooses with [Client.SetSettings].
//   - An applicant whose value [procedure.Phone] has an e-mail address or a telephone number hears of a
//     supplement request, a new date and the result, once the move can no longer be taken back.
//
// At any hour, and whatever they have chosen, an officer is told when this engine issues an invitation that can
// replace their password, or changes their login or e-mail address. That goes to the address they had before.
// They are also told when an administrator names a substitute for them, or takes a role or a head's powers in their unit.
//
// A notice is true when it is sent. One that fails is tried again for as long as it stays true, an
// applicant's for up to 30 days. After a crash one may come twice, with the same ID. Confidential cases
// are in none.
type Config struct {
	// Mail, if set, gets the notices of those who have an e-mail address. Gateway, if set, gets all others,
	// and those of officers who gave a telephone number.
	Mail, Gateway Sender
	// URL is the address at which people open the pages. Without it a notice has no links.
	URL string
	// IsInternal says that only officers can open URL. An applicant's notice then has no link.
	IsInternal bool
}

// Sender sends notices. Packages adapters/mail and adapters/httppost have one each.
type Sender interface {
	// SendNotification makes one attempt. Its error is logged, so it must not name the recipient.
	SendNotification(context.Context, view.Notification) error
}

func (n *Config) isOn() bool { return n.Mail != nil || n.Gateway != nil }

// senderTo returns the sender that reaches a recipient, or nil.
func (n *Config) senderTo(to view.Recipient) Sender {
	prefersGateway := to.Officer != "" && to.Phone != "" && n.Gateway != nil
	if n.Mail != nil && to.Email != "" && !prefersGateway {
		return n.Mail
	}
	return n.Gateway
}

// Plugin makes an engine send notifications. Put it into engine.Config.Plugins. It is immutable, so several
// engines may share one.
//
// A plugin without a sender leaves the sending to other engines on the same store. It is still useful,
// because only with the plugin does a case say whether its applicant was told.
type Plugin struct{ config Config }

// New returns the plugin.
func New(config Config) *Plugin { return &Plugin{config} }

// Attach implements [engine.Plugin]. If the plugin has a sender, it begins a subscription in the store,
// and fails if the store does.
func (p *Plugin) Attach(ctx context.Context, e *engine.Engine) error {
	nf := &notifier{Host: core.HostOf(e), config: p.config}
	nf.AddHooks(hook.Set{Told: nf.applicantNotification, Failed: nf.failures.Load})
	if !p.config.isOn() {
		return nil
	}
	if err := nf.Node.BeginSubscription(ctx, subscriptionName); err != nil {
		return tenant.Wrap(err)
	}
	nf.roundSlots = make(chan struct{}, maxRounds)
	nf.Node.AddJob(node.Job{Name: "notifications", Do: nf.holdRounds, MaxCalls: maxRounds})
	nf.AddHooks(hook.Set{
		Appended: nf.alertOfPowers, Renaming: nf.alertsOfNames, Reset: nf.alertOfReset,
		Wake: func(district string) { nf.rounds.Delete(district) },
	})
	return nf.Subscribe(&node.Subscription{
		Name: subscriptionName, Wants: mayBeNews,
		IgnoresTimers: true, // a notification says only what is true when it is sent
		Handle: func(ctx context.Context, d node.Delivery) error {
			return nf.CallHandler(ctx, subscriptionName, d, func(ctx context.Context) error { return nf.noteNews(ctx, d) })
		},
	})
}

// notifier sends the notifications of one engine.
type notifier struct {
	*core.Host
	config Config
	schedule
}
