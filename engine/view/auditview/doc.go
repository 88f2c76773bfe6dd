// Package auditview defines the data that package audit returns to auditors: the result of an audit, and the proof that
// one case's history has not been altered. The web pages, the HTTP API and the command line display these types.
//
// The types follow the conventions of package view. They are in a separate package because the code that replays
// journals constructs them, and package audit imports that code. Their Go API may change in any release.
package auditview
