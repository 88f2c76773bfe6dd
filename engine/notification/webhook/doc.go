// Package webhook posts the journal entries of a district's cases to other systems over HTTP. The motcua server uses it
// to inform programs that do not embed the engine. A program that does embed the engine can subscribe directly with
// [engine.Engine.On].
//
// Webhooks are kept in the store. An administrator adds, lists, changes and removes them through a [Client], created
// with [For]. To make an engine post to the webhooks, create a [Plugin] with [New]:
//
//	plugin := webhook.New(webhook.Config{Sender: sender}) // package adapters/httppost has a Sender
//	eng, err := engine.Open(ctx, engine.Config{Store: s, Plugins: []engine.Plugin{plugin}})
//
// The API of this package may change in any release.
//
// # What is sent
//
// A webhook receives one post for each entry that is written after the webhook was added. It covers the cases of its
// district, and of any districts that had already merged into that district. A later merger adds no cases, because the
// administrators of the other districts never chose the webhook. A webhook can be limited to certain procedures, and
// never receives confidential cases.
//
// The body of a post is a JSON object with three members:
//
//   - type is "case." followed by the kind of the entry, such as "case.opened".
//   - timestamp is the time of the entry.
//   - data is a [view.Event]. It contains no personal data, and identifies officers by id instead of by name.
//
// A restore or a failover can lose entries that were already posted. The webhook then receives a post of the type
// "district.epoch", whose data is a [view.NewEpoch], before any newer entry. The receiver cannot reject this post: the
// webhook is paused until the post is accepted.
//
// The [Sender] signs each post with the webhook's secret. For 24 hours after a secret is replaced, it signs with the
// old secret too.
//
// # When it is sent
//
// Posts are sent during [engine.Engine.Run], [engine.Engine.RunOnce] or [engine.Engine.Advance], by any engine on the
// store that has the plugin and a Sender. The guarantees are those of [engine.Engine.On]: each entry is posted at least
// once, and the entries of one case are posted in order. A repeated post has the same id.
//
// Depending on the error, a failed post pauses the whole webhook, parks the case (sets it aside for a retry), or
// becomes a dead letter (is not retried automatically). [engine.Engine.On] describes these outcomes. Nothing is
// discarded until the webhook is removed. [Client.List] shows the failures, and [Client.Retry] retries them
// immediately.
//
// A webhook stops if its receiver answers 410 Gone, and administrators get an alert. Its events are kept until
// [Client.Retry] or [Client.Change] resumes it.
//
// A webhook is suspended if the officer who last added or changed it has left, or is no longer an administrator. It is
// also suspended if the approval of a restored database does not reinstate it. Its events are kept, and are posted once
// an administrator takes the webhook over with [Client.Change].
//
// # Errors
//
// Each method of Client names the right that it needs, and [auth.Rights] says who has each right. Any method can return
// [errs.ErrUnauthenticated] if the caller is unknown, [errs.ErrDenied] if the caller lacks the right, and
// [errs.ErrUnavailable] if the store cannot be reached.
//
// A method that makes a change also returns ErrUnavailable while the system clock is not trusted. It returns
// [errs.ErrInvalid] if the client is a read-only view of another time, such as one from [engine.Client.At].
package webhook
