// Package notification sends messages to officers and applicants, by e-mail or through a gateway for chat or SMS.
// Officers are told about their work and about changes to their logins. Applicants are told about their cases. The
// motcua server uses this package, as can any program that embeds the engine.
//
// To make an engine send notifications, create a [Plugin] with [New]:
//
//	plugin := notification.New(notification.Config{Mail: sender}) // package adapters/mail has a Sender
//	eng, err := engine.Open(ctx, engine.Config{Store: s, Plugins: []engine.Plugin{plugin}})
//
// To let officers choose their topics, language and telephone number, create a [Client] with [For].
//
// The engine sends notifications during [engine.Engine.Run], [engine.Engine.RunOnce] and [engine.Engine.Advance]. A
// notification never mentions a confidential case.
//
// The API of this package may change in any release.
//
// # Notifications to officers
//
// Officers are notified during their district's working hours, unless they are on leave. An officer gets at most five
// notifications about work in a day, and anything further waits until the next morning. These are sent:
//
//   - Each morning, an officer gets a digest of their work.
//   - Each morning, the head of a unit gets the new findings that the head must follow up in open cases. Cases that go
//     round in a loop come first. A finding is listed again only if its indicator changes. A case that has missed its
//     due date without causing a finding is listed once.
//   - An officer is told immediately when a head sends a reminder, when a case is sent back, and when a time limit is
//     about to expire. The same goes for a reminder that the procedure sets for after the due date.
//
// # Notifications to applicants
//
// An applicant is notified if the case's field [procedure.Phone] contains an e-mail address or a telephone number. The
// engine stores what the applicant was last told, and at which address. If that no longer matches the case, the engine
// sends an update during working hours, at least ten minutes after the case last changed. Until then, the case shows
// that the applicant has not been informed. A request whose deadline would pass before the office opens is sent outside
// working hours too.
//
// Applicants thus hear whenever the case starts to wait for them, has a new due date or has a result, and hear again if
// any of these stops being true. While the case waits for them, they also get its warnings and notices; of several that
// are unsent, only the latest. There are three special cases:
//
//   - When the applicant's address is corrected, the current status is sent to the new address.
//   - When a case is voided, or the applicant withdraws it online or collects its result, the applicant is notified only
//     if an earlier message said something else.
//   - When an administrator approves a restored database, the status of each open case is sent once.
//
// If no message can reach an applicant, the front desk must ring instead. [Client.Calls] lists whom, and
// [Client.RecordCall] counts a call as the message.
//
// # Security alerts
//
// An officer gets security alerts at any hour, and cannot turn them off. An alert is sent when this engine
//
//   - issues an invitation that can replace the officer's password;
//   - changes the officer's login or e-mail address, in which case the alert goes to the former address;
//   - records that an administrator has named a substitute for the officer;
//   - records that an administrator has given themselves a role or a head's powers in a unit that the officer oversees.
//
// # Delivery
//
// A notification is composed just before it is sent, so it is never out of date. A failed notification is retried for
// as long as its content remains true. However, security alerts and notifications about an ended case are dropped after
// 30 days.
//
// Depending on its error, a [Sender] can also pause all sending, or reject a message or an address permanently. A
// rejected address gets no more notifications, except security alerts, until the address changes or its officer saves
// their settings again. The rejection is shown on the case, and among the alerts of package admin.
//
// After a crash, a notification may be sent a second time with the same ID. If several engines share a store, only one
// engine at a time sends for each district.
//
// # Errors
//
// Each method of Client names the right that it needs, and [auth.Rights] says who has each right. Any method can return
// [errs.ErrUnauthenticated] if the caller is unknown, [errs.ErrDenied] if the caller lacks the right, and
// [errs.ErrUnavailable] if the store cannot be reached.
package notification
