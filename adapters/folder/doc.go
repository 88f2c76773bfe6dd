// Package folder stores attachments and audit checkpoints as plain files. It is used by the motcua command and by
// programs that embed the engine.
//
// [Attachments] stores the files that are attached to cases. Assign it to engine.Config.Attachments:
//
//	attachments := folder.NewAttachments("/var/lib/motcua/attachments")
//
// [Checkpoints] stores the checkpoints that an auditor collects. An audit later compares the database with these
// checkpoints to detect tampering:
//
//	archive := folder.Checkpoints("/var/lib/witness/checkpoints")
//
// The API of this package may change in any release.
package folder
