// Package organisation describes one district as of any time: its tree of units, their officers and
// roles, leave and substitutes, and the units that each role of a procedure is bound to.
//
// A [File] is a district's configuration. [File.Facts] splits it into facts that change
// independently. Package register stores their changes, and a [Timeline] folds them into successive
// values of [View]. A decision reads the view of its own time, so it is possible to check years
// later who could have acted then.
//
// The package does not count working time (see calendar), record who acted (casefile) or
// parse files (source).
//
//	view := timeline.At(now)
//	view.BoundUnits("certified-copy", "signer") // [lanh-dao]
//	view.HasRole("huong", "lanh-dao", "signer") // true
//
// A unit's id is opaque and never reused. A unit that takes over from dissolved units names
// them in Succeeds, and a district that takes over from others names them in Continues. Their
// open cases then belong to it.
//
// The API of this package may change in any release.
package organisation
