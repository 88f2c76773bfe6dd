package auditview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Audit is the result of an audit. Its verdict names the first discrepancy.
type Audit struct {
	// OK reports whether the audit found no discrepancy and no missing attachment.
	OK bool `json:"ok"`
	// Verdict says in a sentence or two what was proved and what was not, or what disagrees.
	Verdict i18n.Text `json:"verdict"`
	// Checkpoints says what the seals prove. It is null unless the audit was given seals and they match the history.
	Checkpoints *CheckpointCover `json:"checkpoints"`
	// Findings are the acts that the rules allow, but that somebody should explain. They alone leave OK true.
	Findings []AuditFinding `json:"findings"`
	// Losses are the restores that have lost sealed history. Each fails the audit until it is accepted. It is omitted
	// if there are none.
	Losses []Loss `json:"losses,omitempty"`
	// AsOf is the time as of which the cases were counted: that of the database or copy, or the receipt of the newest
	// seal if that is later. A seal advances the time only for its own district.
	AsOf time.Time `json:"as_of"`
	// Period selects, by their receipt, the cases whose first promises and buck-passing are counted. It is omitted for
	// all.
	Period view.Period `json:"period,omitempty"`
	// Figures are the figures of each district, recomputed from its journals. There are none for the audit of one case.
	Figures []AuditFigures `json:"figures"`
	// Passed is the total of buck-passing, which has each case once.
	Passed Passed `json:"passed"`
	// IsUnverified reports that the audit has found a discrepancy, and has gone on to report on all districts. Nothing
	// is then proved about the figures and findings. It is omitted if false.
	IsUnverified bool `json:"unverified,omitempty"`
	// Omitted counts the cases that the figures and findings leave out, because they could not be replayed or disagree
	// with their stored data. It is omitted if there are none.
	Omitted int64 `json:"omitted,omitempty"`
	// InUse reports that the store was written to during the audit. The audit then covered the logs as of one point in
	// time, and did not check for orphaned rows. It is omitted if false.
	InUse bool `json:"in_use,omitempty"`
	// Cases is the number of cases that were verified.
	Cases int64 `json:"cases"`
	// Entries is the number of journal entries that were verified.
	Entries int64 `json:"entries"`
	// Erased counts the missing personal values whose erasure an entry records.
	Erased int64 `json:"erased"`
	// Withheld counts the personal values that were left out of a copy made for an audit.
	Withheld int64 `json:"withheld"`
	// Attachments counts the documents whose file is the one that was submitted.
	Attachments int64 `json:"documents"`
	// MissingAttachments counts the documents whose file is not available.
	// It is 0 if the audit was given no attachments to check.
	MissingAttachments int64 `json:"documents_elsewhere"`
	// FirstMissingAttachment locates the first document whose file is not available. It is omitted if
	// there is none.
	FirstMissingAttachment *Discrepancy `json:"first_elsewhere,omitempty"`
	// Fingerprint is the hexadecimal SHA-256 of the journals, the registers without the epochs at
	// their ends, and the rules hashes of the procedures that those put in force.
	// Two audits with the same fingerprint have read the same history.
	Fingerprint string `json:"fingerprint"`
	// FirstDiscrepancy is the one that fails the audit. It is null if the audit found no discrepancy, even if
	// attachments are missing.
	FirstDiscrepancy *Discrepancy `json:"first_bad"`

	// Dated is the time of the database or copy, and Sealed is when the newest seal was received, or zero without seals.
	// The text shows both in the local time of Zone.
	Dated        time.Time     `json:"-"`
	Checkpointed time.Time     `json:"-"`
	Zone         calendar.Zone `json:"-"`
}

// AuditFigures are the figures of one district's cases, as an audit has recomputed them. Like every shared total, they
// leave out confidential cases.
type AuditFigures struct {
	// District is the id of the district.
	District string `json:"district"`
	// Cases counts the applications, as the overview does: each once, and without most voided ones.
	Cases int64 `json:"cases"`
	// Open counts the applications that have not ended.
	Open int64 `json:"open"`
	// Overdue counts the open cases in which an office is late. Unlike Open, it includes child cases, as the
	// overview does.
	Overdue int64 `json:"overdue"`
	// InLoop counts the open cases that have a finding of a loop, including child cases.
	InLoop int64 `json:"in_loop"`
	// Due counts the applications that are on time or late, as the overview does.
	Due int64 `json:"due"`
	// OnTime counts those of Due that missed no due date.
	OnTime int64 `json:"on_time"`
	// OriginalDues counts the applications of the audit's period by the status of their first promise. It includes
	// voided cases, each counted as one with its replacement, and omits a status that no case has. After a transfer,
	// "late" counts where the application does, and the other statuses where the promise does.
	OriginalDues map[casefile.OriginalDueStatus]int64 `json:"promises"`
	// BuckPassing counts the cases of that period, of any district, in which a finding of buck-passing names a party of
	// this one. A district that was not audited has a row only for these.
	BuckPassing int64 `json:"buck_passing"`
	// Explained counts such a case instead, once all those parties have accepted answers.
	Explained int64 `json:"explained"`
}

// Passed is the total of buck-passing. It has each case once, whether that names several districts or none.
type Passed struct {
	// BuckPassing counts the cases in which some party has no accepted answer.
	BuckPassing int64 `json:"buck_passing"`
	// Explained counts the cases in which all parties have accepted answers.
	Explained int64 `json:"explained"`
}

// Loss is the sealed history that one restore has lost.
type Loss struct {
	// Code names the restore for its acceptance. It has 20 hexadecimal digits, and differs between copies with
	// different districts.
	Code string `json:"code"`
	// Epoch is the id of the epoch that the restore began.
	Epoch string `json:"epoch"`
	// At is when the restore was recorded.
	At time.Time `json:"at"`
	// Districts are the ids of the districts that have lost something.
	Districts []string `json:"districts"`
	// Entries counts the sealed journal entries that are gone.
	Entries int64 `json:"entries"`
	// Records counts the sealed records of registers that are gone.
	Records int64 `json:"records"`
	// IsAccepted reports whether the auditor has accepted the restore.
	IsAccepted bool `json:"accepted"`
	// Zone is the local time in which the text shows At.
	Zone calendar.Zone `json:"-"`
}

// IsLost reports whether the audit fails only because a restore that has lost sealed history is not accepted.
func (v Audit) IsLost() bool {
	return v.FirstDiscrepancy != nil && v.FirstDiscrepancy.Check == CheckLost
}

// Accept returns the result of the audit once the auditor has accepted the restores with the given codes. unknown are
// the codes that name no [Loss]. Any other discrepancy stays.
func (v Audit) Accept(codes ...string) (_ Audit, unknown []string) {
	unknown = slices.Clone(codes)
	v.Losses = slices.Clone(v.Losses) // the caller's Audit shares this slice

	// If a loss is still not accepted, the loop below makes it the discrepancy again.
	if v.IsLost() {
		v.FirstDiscrepancy = nil
	}

	for i := range v.Losses {
		loss := &v.Losses[i]
		loss.IsAccepted = loss.IsAccepted || slices.Contains(codes, loss.Code) // an earlier call may have accepted it
		unknown = slices.DeleteFunc(unknown, func(code string) bool { return code == loss.Code })

		// An audit reports one discrepancy, so a loss replaces neither an earlier loss nor a fault of another kind.
		if !loss.IsAccepted && v.FirstDiscrepancy == nil {
			why := loss.Text()
			v.FirstDiscrepancy = &Discrepancy{Check: CheckLost, District: loss.Districts[0], Message: why, English: why.EN}
		}
	}

	v.OK = v.FirstDiscrepancy == nil && v.MissingAttachments == 0
	v.Verdict = v.Claim()
	return v, unknown
}

// Text says what the restore has lost, in both languages.
func (l *Loss) Text() i18n.Text {
	at := view.FormatTime(l.At, l.Zone)
	districts := strings.Join(l.Districts, ", ")
	return i18n.T("the restore of %s lost checkpointed history of %s (journal entries: %d; configuration log records: %d)",
		at, districts, l.Entries, l.Records)
}

// CheckpointCover says how well seals cover the history that was audited.
type CheckpointCover struct {
	// Count is the number of seals that match the history.
	Count int64 `json:"count"`
	// Since is when the first seal was received. Of several districts, it is the latest such time.
	// Nothing is proved about changes before it.
	Since time.Time `json:"since"`
	// LongestGapSeconds is the longest time between two seals of a district, in seconds. What was entered
	// and changed again within one gap leaves no trace.
	LongestGapSeconds int64 `json:"longest_gap_seconds"`
	// Newer counts the entries after the last seal of their district.
	Newer int64 `json:"newer_entries"`
	// Gone counts the sealed entries that recorded restores have lost.
	Gone int64 `json:"entries_gone"`
	// Unchecked counts the entries that restores have kept, but whose only earlier seals they have broken.
	Unchecked int64 `json:"entries_unchecked"`
	// Absent are the ids of the districts that have seals, but that this audit copy lacks.
	Absent []string `json:"absent"`
	// Uncheckpointed are the ids of the districts that have no valid seal.
	Uncheckpointed []string `json:"uncheckpointed"`
	// Undated reports that a district has a virtual clock, whose dates a seal cannot confirm.
	Undated bool `json:"virtual_clock"`

	// Zone is the local time in which the text shows times.
	Zone calendar.Zone `json:"-"`
}

// Check names one of the checks of an audit.
type Check string

// The checks.
const (
	CheckRules               Check = "rules"                 // hashes, rows and decisions follow from the journals
	CheckStorage             Check = "storage"               // the tables and indexes are those that the program makes, and are intact
	CheckClock               Check = "clock"                 // the clock is of the kind that the register began with
	CheckOrder               Check = "order"                 // commands are in the order of time
	CheckSummary             Check = "summary"               // lists and counts agree with the journals
	CheckNames               Check = "names"                 // officers' names are those that the register commits to
	CheckClosure             Check = "closure"               // no case is on time only by the district's calendar, and no hours are backdated
	CheckAdoption            Check = "adoption"              // no case is on time only because of the version that it was opened under
	CheckOriginalDue         Check = "promise"               // no case has missed its first promise on the office's word alone
	CheckReceipt             Check = "receipt"               // no case was entered just after a cut-off to gain a day, or continues a grant
	CheckRefiling            Check = "refiling"              // no case gained by seeming to repeat an earlier one without a link to it
	CheckMigration           Check = "migration"             // no migration has waived a step, or hidden lateness
	CheckCorrection          Check = "correction"            // no correction has hidden lateness that the check promise does not list
	CheckOwnWord             Check = "own-word"              // no child case is on time only by its own office's word
	CheckRebinding           Check = "rebinding"             // nobody answered for another office, or bypassed its objection
	CheckRuling              Check = "ruling"                // no head has excused time, charged it to a unit, or revoked such a ruling
	CheckLeave               Check = "leave"                 // no officer acted during leave, and no leave took lateness off one
	CheckTitle               Check = "title"                 // no unit took a title that another unit had
	CheckErasure             Check = "erasure"               // no personal value was erased
	CheckAdmission           Check = "admission"             // no auditor admitted a reader to a confidential case
	CheckIndicators          Check = "indicators"            // the indicators in force are those that motcua ships
	CheckCommandLine         Check = "command-line"          // commands came from somebody who had signed in
	CheckService             Check = "service"               // no service acted under an officer's name
	CheckRestore             Check = "restore"               // no history was lost, and none is dated into the lost hours
	CheckLost                Check = "lost"                  // no restore has lost sealed history, unless the auditor accepts it
	CheckTexts               Check = "wording"               // cases are shown in the wording that their entries name
	CheckAttachments         Check = "attachments"           // no file is gone without an erasure
	CheckCheckpointLog       Check = "checkpoint-log"        // the log begins with what each seal covers
	CheckCheckpointConfigLog Check = "checkpoint-config-log" // the register begins with what each seal covers
	CheckCheckpointTime      Check = "checkpoint-time"       // nothing after a seal is dated before its receipt
	CheckCheckpointOrigin    Check = "checkpoint-origin"     // every sealed district is there, and has one key
)

// AuditFinding is something that the rules allow, but that somebody should explain.
type AuditFinding struct {
	// Check is the check that found it.
	Check Check `json:"check"`
	// District is the id of the district.
	District string `json:"district"`
	// By is the author of the act or the register record: an officer's id, "command line" or "the engine". It is
	// omitted for other findings, and so is At. A refiling after an objection has a time, but no author.
	By string `json:"by,omitempty"`
	// At is when it was done, or first done.
	At *time.Time `json:"at,omitempty"`
	// Record is the position of a record in the register. It is omitted for other findings.
	Record int64 `json:"record,omitempty"`
	// Count counts the cases that an act concerns, the sealed entries that a restore lost, or the entries
	// that came from the command line, from a service or out of order.
	Count int64 `json:"count"`
	// Cases are the numbers of the cases concerned, except confidential ones: all for an act or for the check
	// promise, and otherwise at most five.
	Cases []string `json:"cases"`
	// Message describes the finding in a sentence.
	Message i18n.Text `json:"message"`
}

// Discrepancy is a difference between what a store holds and what an audit recomputes.
type Discrepancy struct {
	// Check is the check that failed.
	Check Check `json:"check"`
	// District is the id of the district. It is empty for a definition, the clock, or a row without
	// a district.
	District string `json:"district"`
	// Case is the id of the case. It is empty for a record of the register, and for a position in
	// the log that belongs to no case.
	Case string `json:"case"`
	// Number is the public case number. It is omitted unless the case's row was read.
	Number string `json:"number,omitempty"`
	// Seq is the entry's seq, the last seq for a case row, or the position for a register record.
	Seq int64 `json:"seq"`
	// Checkpoint is when the witness received the seal that disagrees. It is omitted unless one does.
	Checkpoint *time.Time `json:"checkpoint,omitempty"`
	// After is a time after which the history was changed. It is omitted unless a seal shows that.
	After *time.Time `json:"after,omitempty"`
	// Before is a time before which it was changed. It is omitted unless a later seal shows that.
	Before *time.Time `json:"before,omitempty"`
	// Message describes the difference, in both languages.
	Message i18n.Text `json:"message"`
	// English repeats the "en" text of Message.
	English string `json:"why"`
}

// Error describes the discrepancy in one line of English.
func (d *Discrepancy) Error() string {
	where := "case " + d.Case
	switch {
	case d.Case == "" && d.District == "":
		return d.English
	case d.Case == "":
		where = "district " + d.District
	}
	return fmt.Sprintf("%s, entry %d: %s", where, d.Seq, d.English)
}

// Text says where the discrepancy is and what it is, in both languages.
func (d *Discrepancy) Text() i18n.Text {
	switch {
	case d.Case == "" && d.District == "":
		return d.Message
	case d.Case == "" && d.Seq == 0:
		return i18n.T("district %s: %v", d.District, d.Message)
	case d.Case == "":
		return i18n.T("configuration log of district %s, record %d: %v", d.District, d.Seq, d.Message)
	}
	return i18n.T("case %s, entry %d: %v", cmp.Or(d.Number, d.Case), d.Seq, d.Message)
}

// Claim returns the verdict that the other fields support.
func (v Audit) Claim() i18n.Text {
	switch {
	case v.IsLost():
		return i18n.T("LOST: %v. What remains is consistent.", v.unacceptedLosses())
	case v.FirstDiscrepancy != nil:
		return i18n.T("MISMATCH: %v", v.FirstDiscrepancy.Text())
	}
	proved, caveats := v.Assurance()
	return i18n.Join([]i18n.Text{proved, caveats}, ". ")
}

// Assurance returns the two parts of the verdict of an audit without a discrepancy: what it has found, without
// the last full stop, and the sentences that say how far that is proved.
func (v Audit) Assurance() (proved, caveats i18n.Text) {
	proved = i18n.T("Consistent: every entry follows from the rules")
	caveats = i18n.T("Without checkpoints, a rewritten history cannot be ruled out.")
	if v.Checkpoints != nil {
		proved = v.Checkpoints.proved()
		caveats = v.Checkpoints.caveats()
	}

	// The audit has failed, so its verdict must not begin like a pass.
	if v.MissingAttachments > 0 {
		// What the seals prove is still worth saying, so it moves to the caveats. Without seals, "The rest is
		// consistent" says as much as the text that it replaces.
		if v.Checkpoints != nil {
			caveats = i18n.Join([]i18n.Text{proved, caveats}, ". ")
		}
		missing := i18n.T("%d {document|documents} whose file is not stored here", v.MissingAttachments)
		proved = i18n.T("INCOMPLETE: %v. The rest is consistent", missing)
	}

	if v.InUse {
		caveats = i18n.T("%v The database was in use, so the audit did not look for stray rows; to check for them, audit a copy.", caveats)
	}
	return proved, caveats
}

// unacceptedLosses describes every loss that the auditor has not accepted.
func (v Audit) unacceptedLosses() i18n.Text {
	var texts []i18n.Text
	for _, l := range v.Losses {
		if !l.IsAccepted {
			texts = append(texts, l.Text())
		}
	}
	return i18n.Join(texts, "; ")
}

// proved says since when the seals show the history to be unchanged.
func (c *CheckpointCover) proved() i18n.Text {
	date := timetext.Format(c.Zone.Local(c.Since), "15:04 on 2 January 2006")
	checkpoints := i18n.T("%d {checkpoint|checkpoints}", c.Count)
	claim := i18n.T("Unchanged since %s, according to %s", date, checkpoints)
	// A copy of one ward looks like a copy from which the others were deleted. Only the auditor knows what was asked
	// for, so the audit passes, but begins with what is missing.
	if len(c.Absent) > 0 {
		claim = i18n.T("PARTIAL: this copy lacks the districts %s, for which there are checkpoints. The rest is unchanged since %s, according to %s",
			strings.Join(c.Absent, ", "), date, checkpoints)
	}

	parts := []i18n.Text{claim}
	if c.Gone > 0 {
		parts = append(parts, i18n.T(", except for %s lost in a restore", i18n.T("%d {checkpointed entry|checkpointed entries}", c.Gone)))
	}
	return i18n.Join(parts, "")
}

// caveats says what the seals do not cover.
func (c *CheckpointCover) caveats() i18n.Text {
	gap := calendar.DurationText(time.Duration(c.LongestGapSeconds) * time.Second)
	parts := []i18n.Text{i18n.T("Longest gap between checkpoints: %s; %s.", gap, i18n.T("%d {entry is|entries are} newer than the last checkpoint", c.Newer))}

	if c.Unchecked > 0 {
		entries := i18n.T("short::%d {entry|entries}", c.Unchecked)
		parts = append(parts, i18n.T(" The restore invalidated the checkpoints for %s recorded before it, so a rewrite there cannot be ruled out.", entries))
	}
	if len(c.Uncheckpointed) > 0 {
		uncheckpointed := strings.Join(c.Uncheckpointed, ", ")
		parts = append(parts, i18n.T(" There are no checkpoints for %s, so a rewritten history cannot be ruled out there.", uncheckpointed))
	}
	if c.Undated {
		parts = append(parts, i18n.T(" The clock is virtual, so back-dating cannot be ruled out."))
	}

	return i18n.Join(parts, "")
}
