package replay

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/canonical"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
)

// auditRequest checks the opening of a child case against what must have preceded it: the consent of this district if
// another one sent it, or else, for an opinion or a run of steps, the request in its parent's journal. An opinion is a
// child case in which an office is asked to agree or object. Its askers are the officers who may not give it because
// they asked for it. No other case has any.
func (ca *caseAudit) auditRequest(entry *journal.Entry) error {
	opening := entry.Opening
	if !ca.m.IsOpinion() && len(opening.Askers) > 0 {
		return ca.discrepancy(entry.Seq, askersDiffer(opening.Askers, nil))
	}
	// AtDesk marks an opinion that stays in its parent's district, where the desk records the office's answer. Its time
	// is charged to no unit, so a false mark would hide an office's lateness.
	isFromElsewhere := opening.Parent.Case != "" && opening.Parent.District != opening.District
	if opening.AtDesk != "" && (isFromElsewhere || !ca.m.IsOpinion()) {
		return ca.discrepancy(entry.Seq, canonical.Differs("at_desk", string(opening.AtDesk), ""))
	}

	if isFromElsewhere {
		return ca.auditConsent(entry)
	}
	// A case without a parent, or a child with a written procedure, has no askers, AtDesk or AskedUnit to compare.
	if !ca.m.IsRequest() {
		return nil
	}

	request, err := ca.readRequest(opening)
	if err != nil {
		return err
	}
	switch {
	case request == nil && ca.m.IsSteps():
		return ca.discrepancy(entry.Seq, i18n.T("the parent case has not asked for these steps"))
	case request == nil:
		return ca.discrepancy(entry.Seq, i18n.T("the parent case has not asked for this opinion"))
	case opening.AtDesk != request.AtDesk:
		return ca.discrepancy(entry.Seq, canonical.Differs("at_desk", string(opening.AtDesk), string(request.AtDesk)))
	case request.IsSteps && opening.AskedUnit != request.Unit: // an opinion has no AskedUnit
		return ca.discrepancy(entry.Seq, canonical.Differs("unit", opening.AskedUnit, request.Unit))
	}

	// An asker of the form "district:id" is kept if that district is of this one's lineage. This register names the
	// districts that this one continues. But once it is continued itself, the lineage also has the others that merged
	// into its successor, which are in the successor's register. A difference in the askers then proves nothing.
	org := ca.state.Timeline.At(entry.At)
	isOfOtherDistrict := func(asker string) bool { return strings.Contains(asker, ":") }
	mayHaveMerged := org.ContinuedBy() != "" && slices.ContainsFunc(request.Askers, isOfOtherDistrict)

	want := request.AskersIn(append(org.Continues(), opening.District), opening.District)
	if !slices.Equal(opening.Askers, want) && !mayHaveMerged {
		return ca.discrepancy(entry.Seq, askersDiffer(opening.Askers, want))
	}
	return nil
}

// askersDiffer describes an opening that names the wrong askers.
func askersDiffer(got, want []string) i18n.Text {
	return canonical.Differs("askers", strings.Join(got, " "), strings.Join(want, " "))
}

// auditConsent checks that the district consented to the one that sent it a child case, when it opened that case. If
// the sender's organisation of that time is not known, it can check only that the district consented to somebody.
func (ca *caseAudit) auditConsent(entry *journal.Entry) error {
	org := ca.state.Timeline.At(entry.At)
	sender := entry.Opening.Parent.District

	isMerged := org.ContinuedBy() != "" || len(org.Continues()) > 0
	consents := org.Province() != "" || len(org.Answers()) > 0 || isMerged
	if lineage := ca.lineageAt(sender, entry.At); lineage != nil {
		consents = org.ConsentsTo(lineage.District, lineage.Timeline.At(entry.At))
	}
	if !consents {
		return ca.discrepancy(entry.Seq, i18n.T("«%s» sent this case, although this district had not agreed to accept cases from there", sender))
	}
	return nil
}

// lineageAt returns the register that names the lineage of another district at an instant: its own, or that of the
// district that continued it then. It returns nil if that register is not at hand, or may have lost records of that
// time.
func (a *audit) lineageAt(district string, at time.Time) *configlog.State {
	isIntact := func(state *configlog.State) bool {
		return state != nil && state.LossBefore(configlog.EndOfLog).At.Before(at)
	}

	state := a.OtherConfigLog(district)
	if !isIntact(state) {
		return nil
	}
	if successor := state.Timeline.At(at).ContinuedBy(); successor != "" {
		state = a.OtherConfigLog(successor)
	}
	if !isIntact(state) {
		return nil
	}
	return state
}

// readRequest returns the request for a child from its parent's journal, or nil.
func (ca *caseAudit) readRequest(child *journal.Opening) (*journal.ChildRequest, error) {
	parent := child.Parent
	key, err := record.Key(parent.District, parent.Case)
	if err != nil {
		return nil, ca.discrepancy(1, canonical.Unreadable(err))
	}

	for rec, err := range ca.Journal(key) {
		if err != nil {
			return nil, ca.attribute(err, parent.Case, rec.Seq)
		}
		entry, err := record.DecodeEntry(rec)
		if err != nil {
			// The damage is in the parent's journal, so the discrepancy names the parent and not this case.
			return nil, ca.audit.discrepancy(parent.Case, rec.Seq, canonical.Unreadable(err))
		}

		for i := range entry.ChildRequests {
			if entry.ChildRequests[i].ID == child.Case {
				return &entry.ChildRequests[i], nil
			}
		}
	}
	return nil, nil
}
