package replay

import (
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/auditview"
)

// checkRuling repeats the engine's permission check for a ruling, which is a unit head's decision about who, if anyone,
// is to blame for a delay. Call it before replaying the ruling's entry, because the check depends on who had held the
// case until then.
//
// If the ruling was not allowed, checkRuling sets input.Refusal, which makes the replay fail. Otherwise it adds the
// ruling to ca.rulings for the audit's report.
func (ca *caseAudit) checkRuling(entry *journal.Entry, input *decider.RulingInput) error {
	past, err := history.Of(ca.state, ca.m, ca.entries, entry.At, ca.former...)
	if err != nil {
		return ca.discrepancy(entry.Seq, canonical.Unreadable(err))
	}
	if err := ca.Link(past); err != nil {
		return ca.attribute(err, ca.id, entry.Seq)
	}

	// The blame for time spent waiting on another district depends on whether that district was then in the same
	// database. No journal records this, so try both assumptions, and accept the ruling if either allows it.
	var before *attribution.Breakdown
	for _, isElsewhere := range []bool{false, true} {
		setElsewhere(past, isElsewhere)
		before = attribution.Of(past)
		if !entry.Rules.ExemptsVoidWaits() && before.CheckRuling(entry.Actor, &input.Ruling) != nil {
			before = attribution.OfIgnoringVoidWaits(past)
		}
		input.Refusal = before.CheckRuling(entry.Actor, &input.Ruling)
		if input.Refusal == nil {
			break
		}
	}
	if input.Refusal != nil {
		return nil // the caller's replay fails with input.Refusal
	}

	ca.rulings = append(ca.rulings, checkedRuling{seq: entry.Seq, isOwn: before.IsOnOwnTime(entry.Actor, entry.Ruling)})
	return nil
}

// checkedRuling identifies a journal entry that makes a valid ruling or revokes one. In a ruling, a unit's head decides
// who, if anyone, is to blame for a delay.
type checkedRuling struct {
	seq   int64
	isOwn bool // the ruling concerns the time of its author or of their unit
}

// rulingActs returns the case's rulings and their revocations, for the audit to report. A ruling is a unit head's
// decision about which unit, if any, is to blame for a delay. Call rulingActs after the whole journal has been
// replayed, because a later entry may erase a ruling's reason.
func (ca *caseAudit) rulingActs() []act {
	var acts []act
	for _, ruling := range ca.rulings {
		entry := &ca.entries[ruling.seq-1]
		what := ca.describeRuling(entry)
		if ruling.isOwn {
			what = i18n.T("%v; the head who made this decision was judging their own time, or their own unit's", what)
		}
		if erasureOf(ca.entries, entry.Reason) != nil {
			what = i18n.T("%v; its reason was erased", what)
		}

		ruled := evidenceAct(auditview.CheckRuling, entry, entry.Actor, what)
		ruled.gain = ca.overrunMovedBy(entry)
		acts = append(acts, ruled)
	}
	return acts
}

// overrunMovedBy returns how much delay a ruling shifted between parties. A ruling is a unit head's decision on who, if
// anybody, is to blame for a delay. The given journal entry makes or revokes the ruling.
//
// It compares the delay blamed on each party with and without the entry. For example, if an officer would be blamed for
// 5 hours without the ruling and is blamed for 2 with it, the result is 3 hours.
func (ca *caseAudit) overrunMovedBy(entry *journal.Entry) (moved time.Duration) {
	charged := map[attribution.Party]time.Duration{}
	for _, row := range ca.breakdown.Rows {
		for _, charge := range row.Charges {
			charged[charge.Party] += charge.Time
		}
	}

	for _, row := range ca.breakdown.Without(entry).Rows {
		for _, charge := range row.Charges {
			kept := min(charge.Time, charged[charge.Party])
			charged[charge.Party] -= kept
			moved += charge.Time - kept
		}
	}
	return moved
}

// setElsewhere sets the IsElsewhere flag on each of h's child cases that was sent to another district. The flag says
// whether that district is kept in a different database. If h's case replaces a voided case, the voided case's children
// are changed too.
//
// The flag affects who is blamed for a delay. No journal records its value at the time, so checkRuling tries both
// values.
func setElsewhere(h *history.History, isElsewhere bool) {
	for _, id := range slices.Sorted(maps.Keys(h.Relatives)) {
		relative := h.Relatives[id]
		child := h.Case.Child(id)

		switch {
		case child != nil && child.District != h.Case.District:
			relative.IsElsewhere = isElsewhere
			h.Relatives[id] = relative
		case child == nil && relative.History != nil: // the voided case that h replaces
			setElsewhere(relative.History, isElsewhere)
		}
	}
}

// describeRuling returns the audit message for a ruling, which is a unit head's decision about who is to blame for a
// delay. A ruling excuses the delay, blames a unit for it, or revokes an earlier ruling.
//
// The message includes the entry's sequence number, so that a case's rulings are not merged into one line of the
// report.
func (ca *caseAudit) describeRuling(entry *journal.Entry) i18n.Text {
	ruling := entry.Ruling
	if ruling.Revokes != 0 {
		return i18n.T("revoked the decision about a delay that was made in entry %d (revoked in entry %d)", ruling.Revokes, entry.Seq)
	}

	period := i18n.T("the time from %s to %s", ca.minute(ruling.From), ca.minute(ruling.To))
	if ruling.HeldBy != "" {
		period = i18n.T("%v during which “%s” was the assignee", period, ruling.HeldBy)
	}
	if ruling.Charge != "" {
		return i18n.T("charged %v to the unit “%s” (entry %d)", period, ruling.Charge, entry.Seq)
	}
	return i18n.T("excused %v (entry %d)", period, entry.Seq)
}
