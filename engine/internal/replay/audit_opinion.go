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
// or, if another district asked, the consent of this one. An opinion is a child case in which an office is asked to
// agree or object. Its askers are the officers who may not give it because they asked for it. No other case has any.
func (ca *caseAudit) auditRequest(entry *casefile.Entry) error {
	opening := entry.Opening
	if !ca.m.IsOpinion() {
		if len(opening.Askers) > 0 {
			return ca.discrepancy(entry.Seq, askersDiffer(opening.Askers, nil))
		}
		return nil
	}
	if opening.Parent.District != opening.District {
		return ca.auditConsent(entry)
	}

	request, err := ca.readRequest(opening)
	if err != nil {
		return err
	}
	if request == nil {
		return ca.discrepancy(entry.Seq, i18n.T("the parent case has not asked for this opinion"))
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
	return journal.Differs("askers", strings.Join(got, " "), strings.Join(want, " "))
}

// auditConsent checks that the district accepted requests for opinions when it took one, unless it was part of a merger
// by then. It cannot check whose, because the mergers of the asking district are in other registers.
func (ca *caseAudit) auditConsent(e *casefile.Entry) error {
	org := ca.state.Timeline.At(e.At)
	isMerged := org.ContinuedBy() != "" || len(org.Continues()) > 0
	if len(org.Answers()) == 0 && !isMerged {
		return ca.discrepancy(e.Seq, i18n.T("another district asked for this opinion, although this district accepted no such requests"))
	}
	return nil
}

// readRequest returns the request for a child from its parent's journal, or nil.
func (ca *caseAudit) readRequest(child *casefile.Opening) (*casefile.ChildRequest, error) {
	parent := child.Parent
	row, err := record.RowOf(&casefile.Case{ID: parent.Case, District: parent.District})
	if err != nil {
		return nil, ca.discrepancy(1, journal.Unreadable(err))
	}

	for rec, err := range ca.Journal(&row) {
		if err != nil {
			return nil, ca.attribute(err, parent.Case, rec.Seq)
		}
		entry, err := record.DecodeEntry(rec)
		if err != nil {
			// The damage is in the parent's journal, so the discrepancy names the parent and not this case.
			return nil, ca.audit.discrepancy(parent.Case, rec.Seq, journal.Unreadable(err))
		}

		for i := range entry.ChildRequests {
			if entry.ChildRequests[i].ID == child.Case {
				return &entry.ChildRequests[i], nil
			}
		}
	}
	return nil, nil
}
