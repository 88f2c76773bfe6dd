// Package admin changes the configuration of a running engine: its districts, their staff and calendars, and the
// catalogue of procedures. The motcua command, the HTTP API and the administration pages use it, and so can a program
// that embeds the engine. A program that supplies all its files through [engine.Config] does not need this package.
//
// [For] returns a [Client] that acts for the caller of an [engine.Client]:
//
//	effect, err := admin.For(client).LoadDistricts(ctx, files, admin.LoadOptions{DryRun: true})
//
// Before district files are loaded or procedures are adopted, the whole change is rehearsed: it is simulated in memory,
// and nothing is written if the simulation fails. The rehearsal produces an [Effect], which describes the result in
// each district. A dry run stops after the rehearsal.
//
// The API of this package may change in any release.
//
// # Districts
//
// A district is a tenant, and a ward is a district at the lowest level of government. Every change to a district is
// appended to its configuration log. After a merger, the new district continues its predecessors, which means that it
// takes over their cases.
//
//   - [Client.LoadDistricts] creates or changes districts from files, and [Client.DistrictFile] returns the current
//     file for editing. A program that keeps the staff in its own tables calls [engine.Engine.SetStaff] instead.
//   - [Client.DistrictHistory] lists the past changes, and the plans (changes that are scheduled for a later date).
//     [Client.CancelPlan] cancels a scheduled file.
//   - [Client.EraseOfficer] erases an officer's personal data.
//
// # Procedures
//
// A standard is a configuration of procedure versions, a calendar and units. A province keeps one standard for all its
// member districts, and an independent district keeps its own. A new version of a procedure reaches the districts in
// four steps:
//
//   - Check the draft. [Client.Lint] reports its errors, and [Client.Trial] runs it with invented cases.
//   - [Client.Publish] adds the version to the catalogue, which all districts share.
//   - [Client.Adopt] adds the version to a standard, for some or all districts, now or from a later date.
//   - [Client.Coverage] lists the districts that differ from their standard.
//
// Adopt resolves the requested versions (adoption_subject.go), drafts the change to each standard (adoption_draft.go),
// and checks the drafts (adoption_check.go). It works out what new cases will get (forecast.go), and then stores the
// changes and updates the districts (adoption.go).
//
// A central administrator is a caller who has [auth.OpProcedurePublish]. The operator, who runs the server, counts as a
// central administrator.
//
// # Start-up and monitoring
//
// [IsEmpty], [DistrictsFromFiles], [Alerts], [Progress], [UntrustedClock], [MarkAttachments], [CheckAttachments] and
// [HasAttachments] are for the program that hosts the engine. They take an engine instead of a client, and check no
// permissions.
package admin
