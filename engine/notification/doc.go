// Package notification tells officers about their work and their logins, and tells applicants about their cases, by
// e-mail or through a message gateway.
//
// The package has two parts. [New] returns the [Plugin] that makes an engine send notifications:
//
//	plugin := notification.New(notification.Config{Mail: sender}) // package adapters/mail has a Sender
//	eng, err := engine.Open(ctx, engine.Config{Store: s, Plugins: []engine.Plugin{plugin}})
//
// [For] returns a [Client], with which officers choose their topics, language and telephone number.
//
// The API of this package may change in any release.
//
// # What is sent, and when
//
// The engine sends notifications during [engine.Engine.Run], [engine.Engine.RunOnce] and [engine.Engine.Advance]. They
// never mention a confidential case.
//
// Officers are notified during their district's working hours, unless they are away. An officer gets at most five
// notifications about work in a day; whatever does not fit is sent the next morning. The topics are:
//
//   - each morning, a digest of the officer's work;
//   - each morning, for the head of a unit, the new findings of open cases that go to that head, loops first.
//     A finding is listed again only when its indicator changes. A case that has missed its due date without a
//     finding is listed once;
//   - at once, a leader's reminder, work that was sent back, and a time limit that is about to pass.
//
// Applicants are notified during working hours too, if the case's value [procedure.Phone] contains an e-mail address
// or a telephone number. The engine stores what each was last told, and at which address. Whenever that differs from
// what is true, it sends the difference, ten minutes after the case's last entry, and until then the case shows that
// the applicant is not informed. So applicants are notified of a supplement request, a new date and the result, and
// also when any of these no longer holds. A corrected address gets the current status. A withdrawal, a void or the
// collection of the result is told only to an applicant who had been told something else. Once a restored database is
// approved, each applicant with an open case gets its status once.
//
// Security alerts go to an officer at any hour, whatever the officer has chosen. An alert is sent when this engine
//
//   - issues an invitation that can replace the officer's password;
//   - changes the officer's login or e-mail address, in which case the alert goes to the former address;
//   - records that an administrator has named a substitute for the officer;
//   - records that an administrator has given themselves a role or a head's powers in a unit that the officer oversees.
//
// # Delivery
//
// A notification is true at the time when it is sent, and is retried for as long as it stays true. An alert, and a
// notification that a case has ended, are dropped after 30 days. [Sender] says how its errors pause all sending or
// make a dead letter. A rejected address gets nothing more until it changes; the case shows that, and package admin
// lists it among the alerts.
//
// After a crash a notification may be sent twice, with the same ID. Several engines may share a store, and only one of
// them at a time sends for a district.
//
// # Errors
//
// Each method of Client names the right that it needs; [auth.Rights] says who has it. Besides the errors that it
// lists, a method returns [errs.ErrUnauthenticated] if the caller is not known, [errs.ErrDenied] if the caller
// lacks the right, and [errs.ErrUnavailable] if the store cannot be reached.
package notification
