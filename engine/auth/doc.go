// Package auth says who calls the engine, and what each kind of caller may do.
//
// An [Identity] names the caller: an officer, or a [Service] and whom it acts for. [Rights] is the table of
// permissions. It gives each [Operation] a [Reach] for each kind of post.
//
// The package has only values. Package signin finds out who a caller is, and every method of a client checks the
// caller's right itself. A program that acts for its own officers needs only Identity, which package engine has
// under the same name.
package auth
