package finding

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/loop"
	"github.com/motcua/motcua/engine/i18n"
)

// IsRoute reports whether f only describes the route of a case that went round a loop or through many units, without
// naming anybody. Such a finding is just a note: it asks for no answer, and never counts as buck-passing.
func (f *Finding) IsRoute() bool { return len(f.Passes) > 0 && len(f.Parties) == 0 }

// Title returns the finding's heading for display. foundBy must be the detection rule that produced f, and the heading
// is normally that rule's title. If f blames nobody (see [Finding.IsRoute]), it gets the neutral title "Loop" or "Long
// route".
func (f *Finding) Title(foundBy *Indicator) i18n.Text {
	switch {
	case !f.IsRoute():
		return foundBy.Title
	case foundBy.Detector == string(loop.PingPong):
		return i18n.T("finding::Loop")
	}
	return i18n.T("finding::Long route")
}

// Severity returns how serious the finding is. foundBy must be the indicator that produced f. The result is the
// indicator's severity, except that a finding that names nobody (see [Finding.IsRoute]) is always a [Note].
func (f *Finding) Severity(foundBy *Indicator) Severity {
	if f.IsRoute() {
		return Note
	}
	return foundBy.Severity
}

// UnitsToDecideBetween returns the units that disagree about which of them should handle the case. A supervisor may act
// on the finding only if they oversee all these units, as well as the finding's parties.
//
// If f blames a party for buck-passing, the units are the senders and receivers of the forwards that f lists. If f
// blames nobody, they are f.DisputingUnits. The result may have duplicates.
func (f *Finding) UnitsToDecideBetween() (units []string) {
	if f.IsRoute() {
		return slices.Clone(f.DisputingUnits)
	}
	for _, p := range f.Passes {
		if p.Kind == loop.Forward {
			units = append(units, p.By.Unit, p.To[0].Unit)
		}
	}
	return units
}

// IsOpenDispute reports whether f is about units of this district that keep forwarding the case to each other, and no
// head has decided between them yet. [Finding.UnitsToDecideBetween] lists those units.
func (f *Finding) IsOpenDispute() bool {
	units := f.UnitsToDecideBetween()
	return IsLoop(f.Indicator) && !f.IsSettled && len(units) > 0 && !slices.Contains(units, "")
}

// StandingDecision returns the entry in which a head last decided between units that disputed the case in h, or 0 if
// there is none. A decision stands while the case is in the same step, and with the unit that the head chose. found
// holds the case's findings.
func StandingDecision(h *History, found []Finding) (seq int64) {
	for i := range found {
		if found[i].IsOpenDispute() {
			return 0
		}
		seq = max(seq, found[i].Decision)
	}
	if seq == 0 || h.Entries[seq-1].Assignee.Unit != h.Case.Assignee.Unit {
		return 0
	}
	return seq
}

// disputingUnits returns the units that still disagree about which of them should handle the case. route lists the
// actions by which the case was passed back and forth. The result is sorted. If the dispute is between districts, the
// result includes "", which stands for the case's own district; see [Finding.DisputingUnits].
//
// A dispute is over once the case changes state. A dispute between units is also over once their common superior has
// forwarded or assigned the case. decision is then the sequence number of that entry, and otherwise 0.
func (s *search) disputingUnits(route []loop.Evidence) (units []string, decision int64) {
	if s.Case.Ended() {
		return nil, 0
	}

	var lastForward int64
	isBetweenDistricts := false
	stateBegan := s.lastChangeOfState()
	for _, evidence := range route {
		p := &s.passes()[evidence.Index]
		switch {
		case p.Seq < stateBegan:
		case p.Kind == loop.Forward:
			units = append(units, p.By.Unit, p.To[0].Unit)
			lastForward = p.Seq
		default: // a pass in an earlier case, whose seq is that of this case's opening
			isBetweenDistricts = true
		}
	}

	if len(units) > 0 {
		decision = s.commonHeadsDecision(units, lastForward)
	}
	if decision > 0 {
		units = nil
	}
	if isBetweenDistricts {
		units = append(units, "")
	}
	slices.Sort(units)
	return slices.Compact(units), decision
}

// lastChangeOfState returns the sequence number of the entry that brought the case into its current state.
func (s *search) lastChangeOfState() int64 {
	for i := len(s.Entries) - 1; i > 0; i-- {
		if e := &s.Entries[i]; e.Before.State != s.Case.State {
			return e.Seq
		}
	}
	return openingSeq
}

// commonHeadsDecision returns the sequence number of the entry that settled a dispute between units about which of them
// should handle the case, or 0 if there is none. That is the first entry from firstSeq on in which a head who oversees
// all of them forwards or assigns the case.
func (s *search) commonHeadsDecision(units []string, firstSeq int64) int64 {
	for _, e := range s.Entries[firstSeq-1:] {
		if e.Kind != journal.Forwarded && e.Kind != journal.Assigned {
			continue
		}

		staff := s.ConfigLog.Organisation().At(e.At)
		isOutOfReach := func(unit string) bool { return !staff.Oversees(cmp.Or(e.For, e.Actor), unit) }
		if !slices.ContainsFunc(units, isOutOfReach) {
			return e.Seq
		}
	}
	return 0
}
