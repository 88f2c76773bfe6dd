// Package webhook posts the journal entries of a district's cases to other systems. It is for programs that cannot
// embed the engine; those that do can subscribe with [engine.Engine.On].
//
// The package has two parts. [For] returns a [Client], with which an administrator adds, lists, changes and removes
// webhooks. They are kept in the store. [New] returns the [Plugin] that makes an engine post to them:
//
//	plugin := webhook.New(webhook.Config{Sender: sender}) // package adapters/httppost has a Sender
//	eng, err := engine.Open(ctx, engine.Config{Store: s, Plugins: []engine.Plugin{plugin}})
//
// The API of this package may change in any release.
//
// # What is sent
//
// A webhook gets one post for each entry that is written after the webhook was added, in the cases of its district and
// of that district's predecessors. It can be limited to some procedures. Confidential cases are always left out. If
// districts merge later, the webhook gets no cases of the other districts, whose administrators never chose it.
//
// The body is a JSON object with three members:
//
//   - type is "case." followed by the kind of the entry, such as "case.opened";
//   - timestamp is the time of the entry;
//   - data is a [view.Event]. It has no personal values, and has the ids of officers in place of their names.
//
// After a restore or a failover, a webhook gets a post of the type "district.epoch", whose data is a [view.NewEpoch],
// before any entry that was written since. That post cannot be rejected: the webhook is paused until it is accepted.
//
// The [Sender] signs each post with the webhook's secret.
//
// # When it is sent
//
// Any engine on the store that has the plugin with a Sender posts the entries, during [engine.Engine.Run],
// [engine.Engine.RunOnce] or [engine.Engine.Advance]. The guarantees are those of [engine.Engine.On]: each entry is
// posted at least once, and the entries of a case are posted in order. A repeated post has the same id.
//
// A failed post pauses the webhook, parks its case or becomes a dead letter, as On describes. Nothing is dropped until the
// webhook is removed. [Client.List] shows the failures, and [Client.Retry] posts again at once.
//
// A webhook is suspended once the officer who added or last changed it has left, or is no longer an administrator. Its
// events are kept as during a pause, until an administrator takes it over with [Client.Change].
//
// # Errors
//
// Each method of Client names the right that it needs; [auth.Rights] says who has it. Besides the errors that it
// lists, a method returns [errs.ErrUnauthenticated] if the caller is not known, [errs.ErrDenied] if the caller
// lacks the right, and [errs.ErrUnavailable] if the store cannot be reached. A method that changes something also
// returns ErrUnavailable while the system clock is not trusted, and [errs.ErrInvalid] for a client of another time,
// such as one from [engine.Client.At].
package webhook
