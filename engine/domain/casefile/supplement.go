package casefile

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// HasExtraDocument reports whether name identifies an extra document that the office has requested from the applicant
// in this case. An extra document is one that the procedure does not declare, and that an officer described in free
// text; see [journal.ExtraDocumentName].
func (c *Case) HasExtraDocument(name string) bool {
	n := journal.ExtraDocumentNumber(name)
	return n > 0 && n <= c.ExtraDocuments
}

// StillLacked returns the names of the documents that were recorded as missing when the case was opened, and that have
// not arrived since. It omits documents that m, the case's procedure, no longer declares.
func (c *Case) StillLacked(m *procedure.Machine) []string {
	return slices.DeleteFunc(slices.Clone(c.Fold.LackedAtOpening), func(name string) bool {
		isDropped := m.Document(name) == nil // removed by a migration to another version
		return isDropped || journal.FindDocument(c.Documents, name) != nil
	})
}

// recordUploads updates c.Fold.Uploaded for entry e, which must not have been applied yet.
//
// When an office requests missing documents, the case waits for the applicant, who may send them online.
// c.Fold.Uploaded lists the documents sent in this way. No officer has checked those files, so the office may request
// them once more; see [Case.IsRepeatedRequest].
//
// The list is cleared when:
//
//   - an officer makes a transition in the waiting state;
//   - the case, having left the waiting state, moves on again; or
//   - the office has repeated the request.
func (c *Case) recordUploads(e *journal.Entry) {
	if e.Kind != journal.Moved && e.Kind != journal.Stayed {
		return
	}
	if c.IsRepeatedRequest(e) {
		c.Fold.hasRepeatedRequest = true
	}

	// The applicant's upload may leave the case in the waiting state, from which an automatic transition then takes it.
	// Keep the list across that transition, because no officer has seen the files yet.
	isInWait := c.Wait == procedure.WaitsForApplicant || c.Supplied
	deskTakesIn := isInWait && journal.IsOfficer(e.Actor)
	movesOn := !isInWait && e.Kind == journal.Moved
	switch {
	case deskTakesIn, movesOn, c.Fold.hasRepeatedRequest:
		c.Fold.Uploaded = nil
	case e.Actor == journal.Applicant && len(c.Lacks) > 0:
		isUnsent := func(name string) bool { return journal.FindDocument(e.Documents, name) == nil }
		c.Fold.Uploaded = slices.DeleteFunc(slices.Clone(c.Lacks), isUnsent)
	}
}

// IsRepeatedRequest reports whether entry e asks the applicant again for documents that they have just sent online, and
// for nothing else. An office does this if a file is unreadable, for example. A procedure may limit how often documents
// can be requested (at_most), but one such repetition is allowed beyond that limit. The entry must not have been
// applied yet.
func (c *Case) IsRepeatedRequest(e *journal.Entry) bool {
	return e.Issues(procedure.SupplementRequest) && c.AreUploaded(e.Lacks)
}

// AreUploaded reports whether the applicant has just sent all the named documents online. Such a file may turn out to
// be unreadable, so the office may request it once more; see [Case.IsRepeatedRequest]. AreUploaded returns false if
// documents is empty.
func (c *Case) AreUploaded(documents []string) bool {
	isOther := func(name string) bool { return !slices.Contains(c.Fold.Uploaded, name) }
	return len(documents) > 0 && !slices.ContainsFunc(documents, isOther)
}

// Supply records that a wait for the applicant ended because the applicant responded, usually by supplying documents.
// It holds what is needed to correct the time of that response later, as when an officer entered the documents a day
// after they arrived. Seq is the entry that recorded the response, and Assignee is who had the case during the wait.
type Supply struct {
	Seq int64
	// Awaited is when the wait began, Came is when the applicant responded, and Entered is when entry Seq recorded the
	// response. Came lies between the other two times.
	Awaited, Came, Entered time.Time
	Assignee               journal.Assignee
	// Timers lists the timers, other than the step timer, that started or resumed at Came. Only the Timer, Kind and Run
	// of each element are used.
	Timers []sla.Change
}

// IsCorrectable reports whether s.Came, the time at which the applicant responded, can be corrected. The corrected time
// must lie between the start of the wait for the applicant (s.Awaited) and the recording of the response (s.Entered).
// If those are equal, there is no other time to choose.
func (s Supply) IsCorrectable() bool { return s.Entered.After(s.Awaited) }

// moveTimer adjusts timer t when an officer corrects the time at which the applicant responded, from s.Came to the
// given time. If t started or resumed with that response, it now starts or resumes at the corrected time. Any other
// timer is unchanged.
func (s *Supply) moveTimer(t *sla.Timer, to time.Time) {
	for _, began := range s.Timers {
		switch {
		case began.Timer != t.Name:
		case began.Kind == sla.Start:
			t.MoveStart(began.Run, to)
		default:
			t.MoveResumption(began.Run, s.Came, to)
		}
	}
}

// recordSupply appends a [Supply] to c.Fold.Supplies if entry e ends a wait because the applicant responded, as by
// bringing documents. The record allows an officer to correct the time of the response later. It therefore lists the
// timers that started or resumed at that time, which such a correction must move. e must not have been applied yet.
func (c *Case) recordSupply(e *journal.Entry) {
	leadsOn := e.Kind == journal.Moved && e.Outcome == "" && journal.IsPerson(e.Actor) &&
		e.Event != procedure.ReissueEvent
	if c.Wait != procedure.WaitsForApplicant || (!leadsOn && e.Kind != journal.Supplied) {
		return
	}

	came := cmp.Or(e.StatedSupply(), e.EffectiveAt())
	supplied := &Supply{Seq: e.Seq, Awaited: c.WaitingSince(), Came: came, Entered: e.At, Assignee: c.Assignee}
	for _, change := range e.TimerChanges {
		runsOn := change.Kind == sla.Start || change.Kind == sla.Resume
		if !runsOn || change.Timer == sla.StepTimer || !cmp.Or(change.KeptStart, e.EffectiveAt()).Equal(came) {
			continue
		}
		if timer := c.Timer(change.Timer); timer != nil && change.Kind == sla.Resume {
			change.Run = timer.Run
		}
		supplied.Timers = append(supplied.Timers, change)
	}
	c.Fold.Supplies = append(slices.Clip(c.Fold.Supplies), supplied)
}

// supplyCorrectedBy finds the [Supply] to which entry e refers, if e corrects the time at which the applicant supplied
// documents. It returns nil if e is any other entry, or if the case has no such Supply.
func (c *Case) supplyCorrectedBy(e *journal.Entry) *Supply {
	for _, supplied := range c.Fold.Supplies {
		if e.Correction != nil && supplied.Seq == e.Correction.Supply {
			return supplied
		}
	}
	return nil
}
