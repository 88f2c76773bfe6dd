package view

import "github.com/motcua/motcua/engine/casefile"

// The values of Entry.Kind. cmd/motcua/docs/reference/codes.md says what each records, and which fields it fills.
const (
	EntryOpened              = casefile.Opened
	EntryMoved               = casefile.Moved
	EntryStayed              = casefile.Stayed
	EntryClaimed             = casefile.Claimed
	EntryReleased            = casefile.Released
	EntryAssigned            = casefile.Assigned
	EntryForwarded           = casefile.Forwarded
	EntryTransferred         = casefile.Transferred
	EntryNoted               = casefile.Noted
	EntrySuspended           = casefile.Suspended
	EntryResumed             = casefile.Resumed
	EntrySupplied            = casefile.Supplied
	EntryHandedBack          = casefile.HandedBack
	EntryChildEnded          = casefile.ChildEnded
	EntryChildReopened       = casefile.ChildReopened
	EntryNotified            = casefile.Notified
	EntryNotTaken            = casefile.NotTaken
	EntryWarned              = casefile.Warned
	EntryExpired             = casefile.Expired
	EntryTargetMissed        = casefile.TargetMissed
	EntryFlagged             = casefile.Flagged
	EntryLifted              = casefile.Lifted
	EntryRefusedByPolicy     = casefile.RefusedByPolicy
	EntryRecomputed          = casefile.Recomputed
	EntryReorganised         = casefile.Reorganised
	EntryErased              = casefile.Erased
	EntryAnswered            = casefile.Answered
	EntryReminded            = casefile.Reminded
	EntryAsked               = casefile.Asked
	EntryExplained           = casefile.Explained
	EntryAnswerAccepted      = casefile.AnswerAccepted
	EntryAnswerReturned      = casefile.AnswerReturned
	EntryRequestChanged      = casefile.RequestChanged
	EntryRuled               = casefile.Ruled
	EntryAdmitted            = casefile.Admitted
	EntryExcluded            = casefile.Excluded
	EntryTakenBack           = casefile.TakenBack
	EntryCorrectionRequested = casefile.CorrectionRequested
	EntryCorrectionDeclined  = casefile.CorrectionDeclined
	EntryCorrected           = casefile.Corrected
	EntryVoided              = casefile.Voided
	EntryReopened            = casefile.Reopened
	EntryReceivedEarlier     = casefile.ReceivedEarlier
	EntryMigrated            = casefile.Migrated
)
