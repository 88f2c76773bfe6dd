// Package access says who somebody is, and what they may ask and do.
//
// Whoever comes through a door of the server has an [Identity]: an officer of a
// district, known by a token or by a session. What they may do is in one table,
// [Rights], which `motcua token rights` prints; whether a case may be moved is the
// procedure's decision alone. A right lasts as long as the post: each request looks
// the officer up in the register.
//
//	a, err := access.New(eng, access.Config{})
//	secret, token, err := a.NewToken(ctx, "ward", "an", 90*24*time.Hour)
//	who, err := a.Token(ctx, secret)
//	err = a.May(ctx, who, access.CaseList, access.Target{District: "ward"})
//
// # What is promised
//
//   - The database holds no secret that signs somebody in: of tokens, sessions and
//     invitations it has hashes, of passwords what argon2id makes of them. The secrets of
//     second factors are the exception, for codes are made from them.
//   - Revoking, signing out, a new password and the end of a post count from the next
//     request on, on every node. So does a post that asks for a second factor: it ends the
//     sessions that a password alone began.
//   - What a token opens ends with it: it gives out no other token, and no link to set a
//     password. A page that is left open keeps no session from ending.
//   - Who is there cannot be found out by guessing: unknown people, wrong passwords and
//     wrong codes get one answer after the same time, and are slowed down alike.
//   - An officer's id means nothing in another district: nobody moves a case there. A
//     district continues another only by somebody who administers both.
//
// Tests try each operation by each role, about what is theirs, another's and another
// district's, with no token, an expired and a revoked one; here and over HTTP.
//
// # What is not covered
//
// Who can open the database file is trusted, as with any file: the command line asks this
// package nothing. An administrator who signed in can let themselves in as somebody else,
// by an invitation. That person is then signed out, and neither their password nor their
// tokens are good any more; the server's log names both, and the page on which they
// change their password says whose invitation set it. They can also give anybody a post,
// themselves included; the register names who did, and everybody in the district can read
// it. Guesses are counted by each node for itself. A stolen session is good until it
// ends: no device is recognised. A token has the rights that its officer gains later. Lists
// of official systems are believed as officers send them.
package access
