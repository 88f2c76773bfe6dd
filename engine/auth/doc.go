// Package auth defines the permissions of officers, heads of units, auditors and administrators. The engine's clients
// consult it before each operation, and front ends use it to name the right that an operation needs.
//
// [Rights] is the table of permissions. For each [Operation] and each kind of post, it gives a [Reach], which says to
// whose data the permission applies.
//
// This package only declares the permissions. Package signin authenticates callers, and each client method checks the
// caller's right itself.
//
// The API of this package may change in any release.
package auth
