// Package folder keeps attachments and seals as plain files.
//
// [Attachments] stores the attachments of cases, for engine.Config.Attachments:
//
//	attachments := folder.NewAttachments("/var/lib/motcua/attachments")
//
// [Seals] is the archive in which a witness keeps the seals that it receives, and against which an audit compares
// the database:
//
//	archive := folder.Seals("/var/lib/witness/seals")
//
// The API of this package may change in any release.
package folder
