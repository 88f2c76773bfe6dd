package casefile

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// HasExtraDocument reports whether an earlier request named the extra document.
func (c *Case) HasExtraDocument(name string) bool {
	n := journal.ExtraDocumentNumber(name)
	return n > 0 && n <= c.ExtraDocuments
}

// StillLacked returns the documents that the opening lacked, and that the case has not received since.
func (c *Case) StillLacked(m *procedure.Machine) []string {
	return slices.DeleteFunc(slices.Clone(c.Fold.LackedAtOpening), func(name string) bool {
		isDropped := m.Document(name) == nil // by a migration
		return isDropped || journal.FindDocument(c.Documents, name) != nil
	})
}

// deskEdition is the first rules edition in which a request for documents can be repeated or taken back.
const deskEdition = 7

// recordUploads keeps track of the documents that may be requested again. e must not have been applied yet.
func (c *Case) recordUploads(e *journal.Entry) {
	if e.Kind != journal.Moved && e.Kind != journal.Stayed {
		return
	}
	if c.IsRepeatedRequest(e) {
		c.Fold.hasRepeatedRequest = true
	}

	// The applicant's move may stay in the wait, which an automatic move then leaves. The uploads outlast that move,
	// because still no officer has seen them.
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

// IsRepeatedRequest reports whether e only asks again for documents that the applicant has just sent online. A case
// allows one such request despite at_most. c is the case before e.
func (c *Case) IsRepeatedRequest(e *journal.Entry) bool {
	return e.Rules >= deskEdition && slices.Contains(e.Issued, procedure.SupplementRequest) && c.AreUploaded(e.Lacks)
}

// AreUploaded reports whether documents is not empty, and all of them may be requested again.
func (c *Case) AreUploaded(documents []string) bool {
	isOther := func(name string) bool { return !slices.Contains(c.Fold.Uploaded, name) }
	return len(documents) > 0 && !slices.ContainsFunc(documents, isOther)
}

// Supply is the end of a wait for the applicant. Its time can be corrected like the receipt of the application.
type Supply struct {
	Seq int64
	// came is when the applicant came. It lies between the start of the wait and the entry.
	Awaited, Came, Entered time.Time
	Assignee               journal.Assignee
	// Timers has the Timer, Kind and Run of each declared timer that started or resumed when the applicant came.
	Timers []sla.Change
}

// IsCorrectable reports whether the applicant can have come at any other time.
func (s Supply) IsCorrectable() bool { return s.Entered.After(s.Awaited) }

// moveTimer lets a timer start or resume at another time than s.came.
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

// recordSupply remembers an entry that is not applied yet, if it ends a wait because the applicant came.
func (c *Case) recordSupply(e *journal.Entry) {
	leadsOn := e.Kind == journal.Moved && e.Outcome == "" && journal.IsPerson(e.Actor) && e.Event != procedure.ReissueEvent
	if c.Wait != procedure.WaitsForApplicant || (!leadsOn && e.Kind != journal.Supplied) {
		return
	}

	came := cmp.Or(e.StatedSupply(), e.EffectiveAt())
	supplied := Supply{Seq: e.Seq, Awaited: c.WaitingSince(), Came: came, Entered: e.At, Assignee: c.Assignee}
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

// supplyCorrectedBy returns the supply whose time an entry corrects, or nil.
func (c *Case) supplyCorrectedBy(e *journal.Entry) *Supply {
	for i := range c.Fold.Supplies {
		if supplied := &c.Fold.Supplies[i]; e.Correction != nil && supplied.Seq == e.Correction.Supply {
			return supplied
		}
	}
	return nil
}
