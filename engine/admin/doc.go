// Package admin changes what an engine runs: its districts, their staff and calendars, and the catalogue of procedures.
// A program whose files are all in [engine.Config] does not need this package. It is for changes that are made while
// the engine runs.
//
// [For] returns a [Client] that acts for the caller of an [engine.Client]:
//
//	effect, err := admin.For(client).LoadDistricts(ctx, files, admin.LoadOptions{DryRun: true})
//
// Every change is first rehearsed whole, in memory, and nothing is written if that fails. The rehearsal gives the
// [Effect] in each district (effect.go). A dry run is the rehearsal alone.
//
// The API of this package may change in any release.
//
// # Districts
//
// A district is a tenant, and its register is the history of its configuration. After a merger, a district continues
// its predecessors and takes over their cases.
//
//   - [Client.LoadDistricts] creates or changes districts from files, and [Client.DistrictFile] returns the current
//     file for editing. A program that keeps the staff in its own tables calls [engine.Engine.SetStaff] instead.
//   - [Client.DistrictHistory] lists the recorded changes and the plans. A plan is a change that waits for its date;
//     [Client.CancelPlan] discards a planned file.
//   - [Client.EraseOfficer] erases an officer's personal data.
//
// # Procedures
//
// A new version of a procedure reaches the districts in four steps:
//
//   - Check the draft. [Client.Lint] reports its errors, and [Client.Trial] runs it with invented cases.
//   - [Client.Publish] adds the version to the catalogue, which all districts share.
//   - [Client.Adopt] adds the version to a standard, for some or all districts, now or from a later date.
//   - [Client.Coverage] lists the districts that differ from their standard.
//
// A province keeps one standard for all its members, and any other district keeps its own. Adopt finds what is meant
// (adoption_subject.go), drafts the change of each standard (adoption_draft.go), checks it (adoption_check.go), and
// then records it and reconciles the districts (adoption.go).
//
// A central administrator is a caller who has [auth.OpProcedurePublish]. The operator is one too.
//
// # Start-up and monitoring
//
// [IsEmpty], [DistrictsFromFiles], [Alerts], [Progress], [UntrustedClock], [MarkAttachments] and [CheckAttachments]
// take an engine instead of a client, and check no right. They are for the program that hosts the engine.
package admin
