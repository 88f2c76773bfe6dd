// Package webhook posts the journal entries of a district's cases to other systems. It is for programs that cannot
// embed the engine; those that do can subscribe with [engine.Engine.On].
//
// The package has two parts. [For] returns a [Client], with which an administrator adds, lists and removes webhooks.
// They are kept in the store. [New] returns the [Plugin] that makes an engine post to them:
//
//	plugin := webhook.New(webhook.Config{Sender: sender}) // package adapters/httppost has a Sender
//	eng, err := engine.Open(ctx, engine.Config{Store: s, Plugins: []engine.Plugin{plugin}})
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
// The [Sender] signs each post with the webhook's secret.
//
// # When it is sent
//
// Any engine on the store that has the plugin with a Sender posts the entries, during [engine.Engine.Run],
// [engine.Engine.RunOnce] or [engine.Engine.Advance]. The guarantees are those of [engine.Engine.On]: each entry is
// posted at least once, and the entries of a case are posted in order. A repeated post has the same id.
//
// If a post fails, its case is parked. The post is tried again after 5 seconds, and then after twice as long each time,
// up to an hour. It is never dropped. Later entries of that case wait, and other cases do not. [Client.List] shows the
// failure, and [Client.Retry] ends the wait.
//
// # Errors
//
// Each method of Client names the right that it needs; [engine.Rights] says who has it. Besides the errors that it
// lists, a method returns [engine.ErrUnauthenticated] if the caller is not known, [engine.ErrDenied] if the caller
// lacks the right, and [engine.ErrUnavailable] if the store cannot be reached. A method that changes something also
// returns ErrUnavailable while the system clock is not trusted, and [engine.ErrInvalid] for a client of another time,
// such as one from [engine.Client.At].
package webhook
