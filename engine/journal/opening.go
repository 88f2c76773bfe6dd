package journal

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/sla"
)

// Opening holds the fields that only the first entry of a journal has.
type Opening struct {
	// Case is the id of the case.
	Case string
	// District is the id of the district in which the case is opened.
	District string
	// Procedure is the name of the procedure that the case runs.
	Procedure string
	// Version is the version of that procedure.
	Version int
	// RulesHash is the hash of that version's rules. The case is pinned to it.
	RulesHash string
	// TextsHash is the hash of the version's titles and other texts, as they read at the opening.
	TextsHash string
	// Applicant is a salted hash of the text that identifies the applicant, or zero if none was given.
	Applicant Commitment
	// Parent is the case that requested this one, or zero.
	Parent CaseRef
	// Follows is the id of the earlier case that this one corrects, repeats or appeals, or "".
	Follows string
	// Similar holds the ids of the cases that resembled this one at its opening, and that it does not follow. Only the
	// audit may read them: a resemblance must not affect a timer, a count or a finding. Never show them to an
	// applicant, because they may be the cases of a namesake.
	Similar []string
	// Tightened holds the time limits that the district had shortened at the opening.
	Tightened []TightenedLimit
	// Predecessor is a snapshot of an earlier case, usually the one in Follows.
	Predecessor Predecessor
	// Origin is set if the case continues the application of a transferred or voided one.
	Origin Origin
	// Key is the caller's own reference for the case, or "".
	Key string
	// Askers holds the officers who asked for the case, if it is a request for an opinion; see [casefile.Case.Askers].
	Askers []string
	// Limit is as in [casefile.Case].
	Limit sla.Limit
	// Balance is as in [casefile.Case].
	Balance sla.Balance
	// AtDesk is as in [casefile.Case].
	AtDesk DeskReason
	// AskedUnit is as in [casefile.Case].
	AskedUnit string
	// Lacks names the documents without which an officer has opened the case, sorted.
	Lacks []string
}

// CaseRef refers to a case in a district. The zero value refers to none.
type CaseRef struct {
	Case     string
	District string
}

// TightenedLimit is a limit that the district had shortened when the case was opened.
// LimitIndex is its index in the procedure's list of limits.
type TightenedLimit struct {
	Name       string // timer or state
	LimitIndex int
	Limit      calendar.Limit
}

// Origin is what an application keeps in all its cases. It describes the first, and has no personal value.
type Origin struct {
	CaseRef
	// Number, Key and Service are those of the first case.
	Number, Key, Service string
	// Received is the time of receipt that the applicant was given.
	Received time.Time
	// WasLate reports that a case of the application was transferred after it had missed a due date.
	WasLate bool
	// HadOriginalDue reports that one was transferred with a first promise, too late to pass that on.
	HadOriginalDue bool
}
