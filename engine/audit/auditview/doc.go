// Package auditview defines the responses of package audit: the result of an audit, and the proof of a single case.
//
// The types follow the conventions of package view. They have a package of their own because the code that replays
// journals builds them, and package audit imports that code. Their Go API may change in any release.
package auditview
