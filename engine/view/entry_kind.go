package view

import "github.com/motcua/motcua/engine/domain/journal"

// The values of [Entry.Kind]. cmd/motcua/docs/reference/codes.md explains what each kind records and which fields it
// sets.
const (
	EntryOpened              = journal.Opened
	EntryMoved               = journal.Moved
	EntryStayed              = journal.Stayed
	EntryClaimed             = journal.Claimed
	EntryReleased            = journal.Released
	EntryAssigned            = journal.Assigned
	EntryForwarded           = journal.Forwarded
	EntryTransferred         = journal.Transferred
	EntryNoted               = journal.Noted
	EntrySuspended           = journal.Suspended
	EntryResumed             = journal.Resumed
	EntrySupplied            = journal.Supplied
	EntryHandedBack          = journal.HandedBack
	EntryChildEnded          = journal.ChildEnded
	EntryChildReopened       = journal.ChildReopened
	EntryNotified            = journal.Notified
	EntryNotTaken            = journal.NotTaken
	EntryWarned              = journal.Warned
	EntryExpired             = journal.Expired
	EntryFlagged             = journal.Flagged
	EntryRetracted           = journal.Retracted
	EntryRefusedByPolicy     = journal.RefusedByPolicy
	EntryRecomputed          = journal.Recomputed
	EntryReorganised         = journal.Reorganised
	EntryErased              = journal.Erased
	EntryAnswered            = journal.Answered
	EntryReminded            = journal.Reminded
	EntryAsked               = journal.Asked
	EntryExplained           = journal.Explained
	EntryAnswerAccepted      = journal.AnswerAccepted
	EntryAnswerReturned      = journal.AnswerReturned
	EntryRequestChanged      = journal.RequestChanged
	EntryRuled               = journal.Ruled
	EntryAdmitted            = journal.Admitted
	EntryExcluded            = journal.Excluded
	EntryTakenBack           = journal.TakenBack
	EntryCorrectionRequested = journal.CorrectionRequested
	EntryCorrectionDeclined  = journal.CorrectionDeclined
	EntryCorrected           = journal.Corrected
	EntryVoided              = journal.Voided
	EntryReopened            = journal.Reopened
	EntryReceivedEarlier     = journal.ReceivedEarlier
	EntryMigrated            = journal.Migrated
)
