// Package districtconfig reads and changes the configuration of districts (the engine's tenants): their staff,
// calendars, procedure versions and scheduled changes. Package engine and the packages that implement its API, such as
// admin, call it through a [Service].
//
// The package does not check whether a user may call it, so callers must do that first. It only checks rights that
// depend on the content of a district file. It cannot import package engine, and gets the few functions that it needs
// from there through [Callbacks].
//
// # Terms
//
// A district's configuration log is the append-only history of its organisation, calendar and procedure versions. A
// position is the number of a record in that log. Metadata is a small cached summary of the log.
//
// A district file is a YAML file that describes a whole district. Loading the file appends records for whatever differs
// from the configuration log. A binding in the file assigns a role to one or more units.
//
// When districts merge, one district continues the others. A lineage is a current district together with all the
// districts that it continues, and has the current district's id. A case stays in the log of the district that opened
// it, so a lineage has one log for each of its districts.
//
// An adoption puts a procedure version or a calendar in force for some districts and for some period. Adoptions come
// from district files, or are made by hand with a command. A file cannot undo an adoption that was made by hand.
//
// A standard consists of a calendar, the adoptions and, in a province, the units and bindings that every ward must
// have. The standard owner is the district whose log holds the standard: a province, or an independent district itself.
// A member is a district that follows its province's standard, and keeps a copy of it in its own log.
//
// A [Plan] is a district file that is scheduled for a future date. It is stored outside the configuration log. The log
// holds the plan's digest, and a plan that does not match its digest is ignored.
//
// A rehearsal is a dry run: it makes a change in memory to show the effects.
//
// # Where to start
//
//   - To read a district, use [Service.ConfigLog], [Service.DisplayNames], [Service.Logs] and [Service.PostOf]. To read
//     many districts, use [Service.ListMetadata].
//   - To change a district, edit its [Service.CurrentFile] and call [Service.Load]. Load validates the file (check.go),
//     and then schedules it (plan_file.go) or records it (load.go). [InLoadOrder] loads several files in dependency
//     order.
//   - To preview a change, make it in a rehearsal, and get its effects from [Rehearsed].
//   - To change a standard, edit a [Draft] and call [Service.Commit]. [Service.Reconcile] then appends the [Difference]
//     to the log of a district that follows the standard.
//   - To add other records to a configuration log, use [Service.AppendToConfigLog] or [Service.AppendEvidence].
//
// # Errors
//
// Unless a function says otherwise, it returns the errors of package errs. [errmap.Wrap] converts errors from the store
// and the node to those.
package districtconfig
