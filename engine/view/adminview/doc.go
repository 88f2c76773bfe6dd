// Package adminview defines the data that administrators are shown: alerts about operational problems, and the history
// of a district's configuration. Package admin returns these types, and the web pages, the HTTP API and the command
// line display them.
//
// The types follow the conventions of package view. They are in a separate package because the engine and the stores
// also construct them, and cannot import package admin. Their Go API may change in any release.
package adminview
