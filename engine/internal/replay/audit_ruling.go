package replay

import (
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/attribution"
	"github.com/motcua/motcua/engine/internal/canonical"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/journal"
)

// checkRuling checks the ruling of the next entry against the spans that the case had then, as the engine did. It
// leaves the result in the input for the decision, and adds an allowed ruling to those that the verdict must list.
func (ca *caseAudit) checkRuling(entry *journal.Entry, input *decider.RulingInput) error {
	past, err := history.Of(ca.state, ca.m, ca.entries, entry.At, ca.former...)
	if err != nil {
		return ca.discrepancy(entry.Seq, canonical.Unreadable(err))
	}
	if err := ca.Link(past); err != nil {
		return ca.attribute(err, ca.id, entry.Seq)
	}

	// A wait for a request in another district counts as one for an outside body while that district is not in the
	// database. No journal says whether it was there at the time, so either answer may have been the engine's.
	var before *attribution.Breakdown
	for _, isElsewhere := range []bool{false, true} {
		setElsewhere(past, isElsewhere)
		before = attribution.Of(past)
		input.Refusal = before.CheckRuling(entry.Actor, &input.Ruling)
		if input.Refusal == nil {
			break
		}
	}
	if input.Refusal != nil {
		return nil // the decision fails with it
	}

	ca.rulings = append(ca.rulings, checkedRuling{seq: entry.Seq, isOwn: before.IsOnOwnTime(entry.Actor, entry.Ruling)})
	return nil
}

// checkedRuling is a ruling or a revocation whose author had the right to it.
type checkedRuling struct {
	seq   int64
	isOwn bool // it is about the time of its author or of their unit
}

// rulingActs returns the rulings and the revocations. It needs the whole journal, which may erase a reason later.
func (ca *caseAudit) rulingActs() []act {
	var acts []act
	for _, ruling := range ca.rulings {
		entry := &ca.entries[ruling.seq-1]
		what := ca.describeRuling(entry)
		if ruling.isOwn {
			what = i18n.T("%v; the ruling concerns its author's own time, or that of the author's unit", what)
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

// overrunMovedBy returns how much of the case's excess would be another party's without a ruling or a revocation.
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

// setElsewhere says of all requests that a case has sent to other districts whether the database lacks them.
func setElsewhere(h *history.History, isElsewhere bool) {
	for _, id := range slices.Sorted(maps.Keys(h.Relatives)) {
		relative := h.Relatives[id]
		child := h.Case.Child(id)

		switch {
		case child != nil && child.District != h.Case.District:
			relative.IsElsewhere = isElsewhere
			h.Relatives[id] = relative
		case child == nil && relative.History != nil: // the voided case, whose waits the replacement begins with
			setElsewhere(relative.History, isElsewhere)
		}
	}
}

// describeRuling says what a Ruled entry did. It names the entry, so that each ruling of a case has a line of its own.
func (ca *caseAudit) describeRuling(entry *journal.Entry) i18n.Text {
	ruling := entry.Ruling
	if ruling.Revokes != 0 {
		return i18n.T("revoked the ruling of entry %d (entry %d)", ruling.Revokes, entry.Seq)
	}

	period := i18n.T("the time from %s to %s", ca.minute(ruling.From), ca.minute(ruling.To))
	if ruling.HeldBy != "" {
		period = i18n.T("%v during which «%s» was the assignee", period, ruling.HeldBy)
	}
	if ruling.Charge != "" {
		return i18n.T("charged %v to the unit «%s» (entry %d)", period, ruling.Charge, entry.Seq)
	}
	return i18n.T("excused %v (entry %d)", period, entry.Seq)
}
