// Package districts reads and changes districts, which are the engine's tenants: their registers, the names of their
// officers, their scheduled changes and the procedure versions that they run.
//
// The package stands below package engine. It does not know who is calling and checks no right to call, so the code
// above must do that first. The few things that it must ask package engine are listed in [Above].
//
// # Terms
//
// A district's register is the append-only history of its organisation, calendar and procedure versions. A position
// is the number of a record in the register. A district file describes a whole district, and loading the file
// appends its differences to the register. Metadata is a cached summary of a register.
//
// When districts merge, one district continues the others. A lineage is a district that no other continues,
// together with its predecessors. It has the id of that district. Cases stay in the log of the district that opened
// them, so a lineage has one log for each of its districts.
//
// A standard is a calendar, the adoptions of procedures and, in a province, the units and bindings of the wards. Its
// keeper is the province, or an independent district itself. A member follows the standard of its province, and has a
// copy in its own register. No district file can undo an adoption.
//
// A plan is a district file that is scheduled for a date. It is stored outside the register, which has its digest, and
// is used only if it matches (plan_seal.go).
//
// # Where to start
//
// Everything starts from a [Service].
//
//   - To read a district, use [Service.Register], [Service.DisplayNames], [Service.Logs] and [Service.PostOf].
//     To read many, use [Service.ListMetadata].
//   - To change a district, edit its [Service.CurrentFile] and call [Service.Load]. Loading first checks the file
//     (check.go), and then schedules it (plan_file.go) or records it (load.go). [InLoadOrder] orders several files.
//   - To preview any change, make it in a rehearsal, and ask [Rehearsed] for its effects (effect.go).
//   - To change a standard, edit a [Draft] and call [Service.Commit]. [Service.Reconcile] then appends the
//     [Difference] to each register that follows it.
//   - To add other records to a register, use [Service.AppendToConfigLog] or [Service.AppendEvidence].
//
// # Errors
//
// Unless a function says otherwise, its errors are those of package errs. [errmap.Wrap] converts the errors of the
// store and the node into these.
package districts
