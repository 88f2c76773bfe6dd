package replay

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/internal/record"
)

// auditRequest checks the opening of an opinion against what must have preceded it: the request in its parent's journal
// or, if another district asked, the consent of this one. No other case has askers.
func (ca *caseAudit) auditRequest(e *casefile.Entry) error {
	o := e.Opening
	switch {
	case !ca.m.IsOpinion() && len(o.Askers) > 0:
		return ca.discrepancy(e.Seq, askersDiffer(o.Askers, nil))
	case !ca.m.IsOpinion():
		return nil
	case o.Parent.District != o.District:
		return ca.auditConsent(e)
	}
	req, err := ca.readRequest(o)
	if err != nil {
		return err
	}
	if req == nil {
		return ca.discrepancy(e.Seq, i18n.T("the parent case has not asked for this opinion"))
	}
	org := ca.state.Timeline.At(e.At)
	// Only other registers tell whether a desk that asked from another district had merged with this one.
	isOfOtherDistrict := func(asker string) bool { return strings.Contains(asker, ":") }
	isMerged := org.ContinuedBy() != "" && slices.ContainsFunc(req.Askers, isOfOtherDistrict)
	want := req.AskersIn(append(org.Continues(), o.District), o.District)
	if !slices.Equal(o.Askers, want) && !isMerged {
		return ca.discrepancy(e.Seq, askersDiffer(o.Askers, want))
	}
	return nil
}

// askersDiffer describes an opening that names the wrong askers.
func askersDiffer(got, want []string) i18n.Text {
	return journal.Differs("askers", strings.Join(got, " "), strings.Join(want, " "))
}

// auditConsent checks that the district accepted requests for opinions when it took one. It cannot check whose, because
// the mergers of the asking district are in other registers.
func (ca *caseAudit) auditConsent(e *casefile.Entry) error {
	org := ca.state.Timeline.At(e.At)
	isMerged := org.ContinuedBy() != "" || len(org.Continues()) > 0
	if len(org.Answers()) == 0 && !isMerged {
		return ca.discrepancy(e.Seq, i18n.T("another district asked for this opinion, although this district accepted no such requests"))
	}
	return nil
}

// readRequest returns the request for a child from its parent's journal, or nil.
func (ca *caseAudit) readRequest(o *casefile.Opening) (*casefile.ChildRequest, error) {
	row, err := record.EncodeCase(&casefile.Case{ID: o.Parent.Case, District: o.Parent.District}, [32]byte{})
	if err != nil {
		return nil, ca.discrepancy(1, journal.Unreadable(err))
	}
	for rec, err := range ca.Journal(&row) {
		if err != nil {
			return nil, ca.attribute(err, o.Parent.Case, rec.Seq)
		}
		e, err := record.DecodeEntry(rec)
		if err != nil {
			return nil, ca.audit.discrepancy(o.Parent.Case, rec.Seq, journal.Unreadable(err))
		}
		for i := range e.ChildRequests {
			if e.ChildRequests[i].ID == o.Case {
				return &e.ChildRequests[i], nil
			}
		}
	}
	return nil, nil
}
