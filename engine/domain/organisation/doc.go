// Package organisation models who works in a district: the tree of units, the officers and their roles, leave and
// substitutes, and which units perform each role of a procedure. The engine uses it to decide who may act on a case.
// The administration pages and importers use it to edit a district's configuration.
//
// A [File] holds a district's configuration. [File.Facts] splits it into facts, which are pieces that can change
// independently, such as one unit or one period of leave. The engine appends each changed fact to the district's
// configuration log. A [Timeline] replays those changes, and provides a [View] of the organisation at any time. An
// auditor can therefore check years later who was allowed to act on a given day.
//
//	view := timeline.At(now)
//	view.BoundUnits("certified-copy", "signer") // [lanh-dao]
//	view.HasRole("huong", "lanh-dao", "signer") // true
//
// A unit's id is opaque, and is never reused. When a unit is dissolved, the unit that takes over its open cases names
// it in Unit.Succeeds. Likewise, a district that takes over the open cases of other districts names them in
// File.Continues.
//
// Package source parses the configuration files, and package calendar counts working time.
//
// The API of this package may change in any release.
package organisation
