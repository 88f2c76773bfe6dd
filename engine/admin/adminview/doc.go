// Package adminview defines the responses for administrators: alerts, and the history of a district's register.
//
// The types follow the conventions of package view. They have a package of their own because stores and the engine
// build them too, and cannot import package admin. Their Go API may change in any release.
package adminview
