// Package authz decides what the caller of one call may do and see. Every right is checked here.
//
// [Checker.Check] compares the caller's post in a district with the table auth.Rights. [Checker.MayRead] guards the
// personal values of a case, and [Checker.IsHidden] says whether a case exists for the caller at all. Services and
// the desks that receive for other districts have narrower rules, in service.go and desk.go.
//
// Rights are always those of today, whatever time the call asks about. The operator has every right. Whether a move is
// allowed is not a right: package casefile decides that.
package authz
