// Package signin authenticates the callers of a server, by password and second factor, by session cookie, or by API
// token. Front ends, such as the HTTP API and the web pages, call it before they use the engine.
//
// It turns a credential into a [view.Identity], from which the front end makes an [engine.Client]. The engine then
// decides what the caller may do, using the table [auth.Rights]. An officer's rights come from their post, and end with
// that post, because each request looks the officer up in the district's configuration log.
//
//	a, err := New(eng, Config{})
//	token, err := a.Operator(i18n.EN).NewToken(ctx, "borough", "alice", 90*24*time.Hour)
//	who, err := a.AuthenticateToken(ctx, token.Secret)
//	cases, err := eng.As(who).Cases(ctx, view.Query{Open: true})
//
// The API of this package may change in any release.
//
// The sections below use these terms. An invitation is a single-use link for setting a password. A service is an
// external program with its own token, such as a portal. A district file describes a district's units and staff. A
// delegate is an officer who is an auditor or administrator of another district.
//
// # Guarantees
//
//   - The database stores only hashes of tokens, sessions and invitations, and argon2id keys of passwords, so reading
//     it does not let anybody sign in. The secrets of second factors are stored unhashed, because codes are computed
//     from them. A SQLite database and its backups are created readable only by their owner.
//   - Revoking a token, signing out, setting a new password and ending a post all take effect with the next request, on
//     every node. An officer who leaves and later returns needs a new password and new tokens. A token lasts at most a
//     year.
//   - [Client.Reset] ends an officer's sessions, password, second factor and tokens in the same way.
//   - Setting, changing or removing an officer's login ends that officer's sessions, tokens and invitations in the same
//     way. It also ends the invitations and the services' tokens that the officer issued.
//   - A session that was started with only a password is rejected while its officer has a post that requires a second
//     factor. So is a token that was created in such a session.
//   - Restoring a backup revives no session or invitation. It does revive the passwords and posts that the backup
//     contains. A token of the backup works again only if the approval of the restored database names it; see package
//     backup.
//   - A token cannot be used to create another token or an invitation, so access ends when the token does. A webhook
//     outlives the token that added it, but stops when its author is no longer an administrator.
//   - A page that is left open does not keep a session alive.
//   - A service's token gives no right to audit or administer, and no access to confidential cases or to districts that
//     the token does not cover. The configuration log records who issued the token and for what. Each journal entry
//     that the service causes names the service, and an audit counts the entries that it made in officers' names.
//   - A service's token that an administrator issued can never act for the head of a unit, or make a transition that
//     needs a second person. It stops working when that administrator loses the post.
//   - An applicant's session on the public pages cannot be used to sign in as an officer. Signing out, or signing in
//     again, ends the session on every node.
//   - A set-up link creates one district, and only in a store that has no districts; see [Access.SetUp].
//   - An invitation does not reveal the second factor. Each browser that opens the link is offered its own random
//     secret.
//   - Logins cannot be discovered by guessing. Unknown logins, wrong passwords and wrong codes get the same response
//     after the same time, and have the same rate limits. Each failure is logged with its network address and officer.
//   - Other people's failed attempts cannot lock an officer out of a browser in which that officer has signed in
//     before.
//   - After three wrong codes with the right password, each further wrong code doubles a delay, from 30 seconds up to a
//     day. Common passwords are rejected.
//   - A login matches in any letter case, and all its spellings share one rate limit. A new login must differ from the
//     others in more than case. Older logins that do not are matched only as they are spelt.
//   - A password alone never sets up a second factor. That takes an invitation.
//   - An administrator cannot assign a login that is in use in a district that they do not administer. The ID of an
//     officer without a login counts as a login if it is an e-mail address.
//   - A district file cannot remove its own author as administrator, so at least one administrator can always sign in.
//   - An officer's ID has no meaning in another district, so the officer cannot act on a case there. The exception is a
//     case that the officer's front desk received on behalf of that district, while both districts are in the same
//     province.
//   - Only an administrator of both districts can merge one district into another.
//   - An administrator cannot gain rights in another district by editing their own district's file. A district appoints
//     delegates by binding the role of auditor or administrator to a unit of another district. Only the appointing
//     district's administrators can then change who has the role, whether through the unit's members, successors or a
//     merger. Only they can change or erase the delegates' logins, or send the delegates invitations. A district file
//     that is scheduled for a later date is checked again on that date.
//
// Tests, in package engine and over HTTP, try each operation in each role. They use the officer's own data, a
// colleague's data and another district's data, as well as missing, expired and revoked tokens.
//
// # Not covered
//
//   - Anybody who can open the database is trusted, so the command line checks no rights. It only refuses to record an
//     officer as the author of a change of delegates that the officer could not have made.
//   - A signed-in administrator can take over an officer's login by redeeming an invitation. The officer is then signed
//     out, and loses their password and tokens. The configuration log names both people, and the page for changing a
//     password shows whose invitation set the password.
//   - With single sign-on, an administrator can give an officer's login to another account. Correcting the login does
//     not undo what that account did, such as adding a webhook or setting a password through an invitation.
//   - If an identity provider has accounts whose names differ only in letter case, identify them by the claim "sub",
//     which is compared exactly; see [Access.FindBySubject].
//   - Whoever has an unused invitation can redeem it. Somebody who opens the link in the officer's own browser, up to
//     15 minutes before the officer does, sees the same second factor.
//   - An administrator can give anybody a post, including themselves. The configuration log records who did so, and
//     everybody in the district can read that log. If the engine sends notifications, a head is notified when an
//     administrator takes a role, and an officer is notified of their substitute. Giving a role to an accomplice causes
//     no notification.
//   - A new delegate keeps their existing password and tokens, which the administrator of the delegate's own district
//     may have obtained through an invitation. Send the delegate a new invitation: redeeming it ends the old password
//     and tokens.
//   - The administrator of a delegate's own district can revoke the delegate's tokens, and can cancel a scheduled
//     change of delegates. A district file that is loaded at the same moment as a change of delegates can undo that
//     change; the configuration log records both. Keep delegates in a district of their own, as the samples do.
//   - If a district delegates to a unit but nobody administers both districts, those delegates can be managed only from
//     the command line.
//   - A token can load a district file, without a second factor.
//   - When districts merge, an officer who keeps the same ID and login keeps a password that was set before the merger
//     was scheduled. The old district's administrator could have set that password; its configuration log would show
//     the invitation. Sessions and tokens stay valid until the officer redeems a new invitation or their login changes.
//   - Each node counts failed attempts separately, in memory.
//   - Two nodes that get the same password and code at the same moment may both accept the code.
//   - Somebody who keeps guessing can stop an officer from signing in on a new browser. An invitation lets the officer
//     in.
//   - A stolen session works in any browser until the session ends.
//   - A token has all the rights of its officer, including most rights that the officer gains later. If a district file
//     keeps the ID of a serving officer, even in a merger, that ID is assumed to be the same person.
//   - A service is trusted when it says for whom it acts. Whoever has its token, including the administrator who issued
//     it, can read and act on cases as those people can. The journal and the log then name the service. If a transition
//     needs two people, the service can act as the first or, with ForHeads, as both.
package signin
