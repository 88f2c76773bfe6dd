// Package signin signs officers in: by password and second factor, by session, or by token.
//
// It turns a credential into a [view.Identity], with which a front end makes its [engine.Client]. What that
// officer may do is the engine's decision, by the table [auth.Rights]. A right lasts as long as the post, because
// each request looks the officer up in the register.
//
//	a, err := New(eng, Config{})
//	token, err := a.Operator(i18n.EN).NewToken(ctx, "borough", "alice", 90*24*time.Hour)
//	who, err := a.AuthenticateToken(ctx, token.Secret)
//	cases, err := eng.As(who).Cases(ctx, view.Query{Open: true})
//
// The API of this package may change in any release.
//
// # Guarantees
//
//   - The database holds no secret that signs anyone in. It stores hashes of tokens,
//     sessions and invitations, and argon2id keys of passwords. The secrets of second
//     factors are the exception, because codes are computed from them. A SQLite database and
//     its backups are created so that only their owner can read them.
//   - Revocation, sign-out, a new password and the end of a post take effect with the next
//     request, on every node. Someone who returns to a post needs a new password and new
//     tokens. A session started with a password alone, or a token made in it, is refused while its
//     officer has a post that requires a second factor. A token lasts a year at most.
//   - A restore revives no session or invitation, and no token works until the database is approved: see package
//     backup. It does revive the passwords and posts of the backup's time, and the approval revives its tokens.
//   - Access by token ends with the token: a token cannot create another token or an
//     invitation. A page left open does not keep a session alive. A webhook outlives the token that added it, but not
//     its author's post as an administrator.
//   - A service's token gives no right to audit or administer, no confidential case, and nothing in another district.
//     One that an administrator issued never acts for a head, never makes a move that needs a second person, and ends
//     with that administrator's post. The register says who issued it and for what, each of its entries names it, and
//     an audit counts those under officers' names.
//   - An applicant's session on the public pages signs no officer in. Signing out, or signing in again, ends it on
//     every node.
//   - A set-up link creates one district, and only in a store that has none: see [Access.SetUp].
//   - An invitation does not reveal the second factor. Each browser that opens the link is
//     offered a random secret of its own.
//   - Logins cannot be discovered by guessing. Unknown logins, wrong passwords and wrong codes
//     get the same response after the same time, and are rate-limited alike. Each failure is logged
//     with its address and officer.
//   - Other people's failures cannot lock an officer out of a browser in which that officer has
//     signed in before. After three wrong codes with the right password, each further one doubles a
//     delay, from 30 seconds up to a day. Common passwords are refused.
//   - An administrator cannot give out a login that is in use in a district that they do not administer.
//   - A district file cannot remove its own author as administrator, so one administrator can always sign
//     in.
//   - An officer's id means nothing in another district, so the officer cannot move a case there. The exception is a
//     case that the officer's desk has received for that district, while both districts name the same province.
//     Only an administrator of both districts can make one continue the other.
//   - An administrator gains no right in another district through their own file. A district delegates by binding the
//     role of auditor or administrator to a unit of another district. Only its administrators can change who has the
//     role there, by members, successors or a merger; change or erase their logins; or invite them to set a password.
//     A planned file is checked for this again on its date.
//
// Tests, in package engine and over HTTP, try each operation in each role, on the officer's own data,
// a colleague's and another district's, and with missing, expired and revoked tokens.
//
// # Not covered
//
//   - Anyone who can open the database is trusted. The command line checks no rights, except
//     that it does not record an officer as the author of a change of delegates that they
//     could not have made.
//   - A signed-in administrator can take over a login with an invitation. The officer is
//     then signed out and loses their password and tokens. The register names both
//     people, and the page for changing a password shows whose invitation set it.
//   - Whoever has an unused invitation can redeem it. Someone who opens it in the officer's
//     own browser, up to 15 minutes before the officer does, sees the same second factor.
//   - An administrator can give anyone a post, themselves included. The register records who did, and everyone in the
//     district can read it. If the engine sends notifications, a head is told of a role that an administrator takes,
//     and an officer is told of their substitute. A role that is given to an accomplice causes no notification.
//   - A new delegate keeps the password and tokens that they had, which the administrator of their own district may
//     have obtained by invitation. Invite them again, which ends both.
//   - The administrator of a district that has delegates can revoke their tokens and cancel a planned change of them.
//     A file loaded at the same moment as such a change can undo it; the register records both. So keep delegates in
//     a district of their own, as the samples do.
//   - A district that delegates to a unit without making anyone an administrator of both
//     districts leaves that unit's delegates to the command line.
//   - A token can load a district file, without a second factor.
//   - Passwords do not follow a merger, because an old district's administrator could have set one for any id.
//     Officers need an invitation to the district that continues theirs. Their sessions and tokens stay valid until
//     they use it.
//   - Each node counts failed attempts separately, in memory.
//   - Two nodes that get the same password and code at the same moment may both accept the code.
//   - Someone who keeps guessing can keep an officer out of a new browser. An invitation lets them in.
//   - A stolen session is valid until it ends, in any browser.
//   - A token has all the rights of its officer, also most that they gain later. A file that keeps a serving
//     officer's id, also in a merger, declares that this is the same person.
//   - A service is trusted when it says for whom it acts. Whoever has its token, and so the administrator who issued
//     it, can read and move what those people can; the journal and the log then name the service. It can be the first
//     of the two people that a move needs, and with ForHeads both.
package signin
