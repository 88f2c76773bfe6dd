package journal

import (
	"time"

	"github.com/motcua/motcua/engine/domain/sla"
)

// Opening holds the fields that only the first entry of a journal has: the case's identity, its procedure version, and
// its links to other cases.
type Opening struct {
	// Case is the id of the case.
	Case string
	// District is the id of the district in which the case is opened.
	District string
	// Procedure is the name of the procedure that the case runs.
	Procedure string
	// Version is the version of the procedure.
	Version int
	// RulesHash is the hash of that version's rules. The case follows exactly these rules unless it is migrated.
	RulesHash string
	// TextsHash is the hash of the version's titles and other texts at the time of the opening.
	TextsHash string
	// Applicant is a salted hash of the text that identifies the applicant, or zero if none was given.
	Applicant Commitment
	// Parent is the case that requested this case as its child, or zero.
	Parent CaseRef
	// Follows is the id of the earlier case that this case corrects, repeats or appeals, or "".
	Follows string
	// Similar holds the ids of the cases that resembled this case when it was opened, apart from the case in Follows.
	// Only an audit may use them: a resemblance must not affect a timer, a count or a finding. Never show them to an
	// applicant, because they may belong to another person of the same name.
	Similar []string
	// Predecessor is a snapshot of an earlier case, usually the case in Follows.
	Predecessor Predecessor
	// Origin is set if the case continues the application of a case that was transferred or voided.
	Origin Origin
	// Key is the caller's own reference for the case, such as an order number, or "".
	Key string
	// Askers is set if the case is a request for an opinion. It lists the officers who asked, and who therefore may not
	// answer.
	Askers []string
	// Limit is the time to answer that the parent has given this child case, or zero; see [ChildRequest.Limit].
	Limit sla.Limit
	// Balance is set if the parent has delegated a step to this child case, and has already used part of that step's
	// time. Limit is then only the time that remains, and Balance records the time allowed and the time used.
	Balance sla.Balance
	// AtDesk is set if the case is a request for an opinion, and the office being asked cannot receive it. The value is
	// the reason. The parent's district then records the answer on that office's behalf.
	AtDesk DeskReason
	// AskedUnit is the unit to which the parent has delegated a step through this child case; see [ChildRequest]. It is
	// "" for any other kind of case, and if the request named only a district.
	AskedUnit string
	// Lacks names, in sorted order, the documents that were missing when an officer opened the case.
	Lacks []string
	// Excluded lists, in sorted order, the officers whom the opening bars from a confidential case, apart from those
	// in Predecessor.Excluded.
	Excluded []string
}

// CaseRef identifies a case by its id and its district. The zero value refers to no case.
type CaseRef struct {
	Case     string
	District string
}

// Origin identifies the first case of an application that has had several cases. An application gets a new case when it
// is transferred to another district, or when its case is voided and it is entered again. Every later case carries the
// Origin, which contains no personal data.
type Origin struct {
	CaseRef
	// Number is the first case's number, Key is the caller's own reference for it, and Service is the program that
	// opened it, if any.
	Number, Key, Service string
	// Received is the time of receipt that the applicant was given.
	Received time.Time
	// WasLate reports that an earlier case of the application was transferred after it had missed a due date.
	WasLate bool
	// HadOriginalDue reports that an earlier case was not transferred promptly. Reports then count the due date first
	// given to the applicant against that earlier case; see [OriginalDue].
	HadOriginalDue bool
}
