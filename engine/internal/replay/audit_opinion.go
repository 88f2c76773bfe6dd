package replay

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/record"
)

// auditRequest checks that a child case was properly requested. It takes the case's first entry.
//
// If the parent is in another district, this district must have agreed to accept cases from there. Otherwise the
// parent's journal must hold a matching request. The latter check applies only to children in which another office
// gives an opinion or carries out some of the parent's steps.
//
// Only a request for an opinion may have the fields Askers and AtDesk, so auditRequest also checks that other cases
// lack them.
func (ca *caseAudit) auditRequest(entry *journal.Entry) error {
	opening := entry.Opening
	if !ca.m.IsOpinion() && len(opening.Askers) > 0 {
		return ca.discrepancy(entry.Seq, askersDiffer(opening.Askers, nil))
	}
	// AtDesk means that the asking office enters the opinion itself, on behalf of the office that it asked. No unit is
	// then charged for the time taken, so a forged AtDesk would hide an office's lateness.
	isFromElsewhere := opening.Parent.Case != "" && opening.Parent.District != opening.District
	if opening.AtDesk != "" && (isFromElsewhere || !ca.m.IsOpinion()) {
		return ca.discrepancy(entry.Seq, canonical.Differs("at_desk", string(opening.AtDesk), ""))
	}

	if isFromElsewhere {
		return ca.auditConsent(entry)
	}
	// Any other case, such as a child with its own procedure file, has no Askers, AtDesk or AskedUnit to compare.
	if !ca.m.IsRequest() {
		return nil
	}

	request, err := ca.readRequest(opening)
	if err != nil {
		return err
	}
	switch {
	case request == nil && ca.m.IsSteps():
		return ca.discrepancy(entry.Seq, i18n.T("this case is a request to carry out steps of its parent case, but the parent case made no such request"))
	case request == nil:
		return ca.discrepancy(entry.Seq, i18n.T("the parent case has not asked for this opinion"))
	case opening.AtDesk != request.AtDesk:
		return ca.discrepancy(entry.Seq, canonical.Differs("at_desk", string(opening.AtDesk), string(request.AtDesk)))
	case request.IsSteps && opening.AskedUnit != request.Unit: // an opinion has no AskedUnit
		return ca.discrepancy(entry.Seq, canonical.Differs("unit", opening.AskedUnit, request.Unit))
	}

	// Askers are the officers who asked for the opinion, and so may not give it. The child must list the same officers
	// as the parent's request. It omits officers of other districts ("district:id"), unless those districts have merged
	// with this one.
	//
	// If this district was absorbed in a merger, it does not know which other districts took part. The expected list is
	// then unknown, so accept a difference.
	org := ca.state.Timeline.At(entry.At)
	isOfOtherDistrict := func(asker string) bool { return strings.Contains(asker, ":") }
	mayHaveMerged := org.ContinuedBy() != "" && slices.ContainsFunc(request.Askers, isOfOtherDistrict)

	want := request.AskersIn(append(org.Continues(), opening.District), opening.District)
	if !slices.Equal(opening.Askers, want) && !mayHaveMerged {
		return ca.discrepancy(entry.Seq, askersDiffer(opening.Askers, want))
	}
	return nil
}

// askersDiffer returns the audit message for a case whose first entry has the wrong list of Askers, the officers who
// asked for an opinion.
func askersDiffer(got, want []string) i18n.Text {
	return canonical.Differs("askers", strings.Join(got, " "), strings.Join(want, " "))
}

// auditConsent verifies a child case whose parent is in another district (the sender). When the child was opened, its
// district must have agreed to accept cases from the sender. A district agrees by joining the same province, by listing
// the sender in its Answers setting, or by merging with the sender.
//
// If the sender's configuration is unavailable, it is enough that the child's district belonged to any province, listed
// any sender, or had been part of any merger.
func (ca *caseAudit) auditConsent(entry *journal.Entry) error {
	org := ca.state.Timeline.At(entry.At)
	sender := entry.Opening.Parent.District

	isMerged := org.ContinuedBy() != "" || len(org.Continues()) > 0
	consents := org.Province() != "" || len(org.Answers()) > 0 || isMerged
	if lineage := ca.lineageAt(sender, entry.At); lineage != nil {
		consents = org.ConsentsTo(lineage.District, lineage.Timeline.At(entry.At))
	}
	if !consents {
		return ca.discrepancy(entry.Seq, i18n.T("“%s” sent this case, although this district had not agreed to accept cases from there", sender))
	}
	return nil
}

// lineageAt returns the configuration in which to look up a district's mergers. Normally that is the district's own. If
// another district had absorbed it by the given time, the result is that district's configuration.
//
// It returns nil if the configuration is not in this store, or if a later restore may have lost some of its records.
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

// readRequest searches the parent's journal for the request that created a child case, given the child's opening. It
// returns nil if the parent is not in the store or has no such request.
func (ca *caseAudit) readRequest(child *journal.Opening) (*journal.ChildRequest, error) {
	parent := child.Parent
	key, err := record.Key(parent.District, parent.Case)
	if err != nil {
		return nil, ca.discrepancy(1, canonical.Unreadable(err))
	}

	stored := ca.journalOf(key)
	stored.indexRequests()
	switch request := stored.requests[child.Case]; {
	case request != nil:
		return request, nil
	case stored.unreadable != nil: // the damage is in the parent's journal, so name the parent instead of this case
		return nil, ca.audit.discrepancy(parent.Case, stored.unreadableSeq, canonical.Unreadable(stored.unreadable))
	case stored.err != nil:
		return nil, ca.attribute(stored.err, parent.Case, stored.errSeq)
	}
	return nil, nil
}
