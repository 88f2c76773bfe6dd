// Package authz checks permissions: what the caller of an API method may do and see. Package apicall creates a
// [Checker] for each call, and the packages that implement the API use it as call.Rights.
//
// [Checker.Check] looks up the caller's post in the permission table auth.Rights. A post is the kind of job that
// somebody has in a district: officer, head, auditor or administrator. [Checker.MayRead] guards the personal data of a
// case, and [Checker.IsHidden] decides whether the caller may know that a case exists.
//
// Narrower rules apply to services, in service.go, and to front desks that receive applications for other districts, in
// desk.go. The operator, who runs the server, has every permission.
//
// Today's permissions always apply, even in a query about the past. This package does not decide whether a particular
// transition is allowed; package decider does.
package authz
