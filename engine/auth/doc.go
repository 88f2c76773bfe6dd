// Package auth says what each kind of caller may do.
//
// [Rights] is the table of permissions. It gives each [Operation] a [Reach] for each kind of post.
//
// The package has only values. Package signin finds out who a caller is, and every method of a client checks the
// caller's right itself.
//
// The API of this package may change in any release.
package auth
