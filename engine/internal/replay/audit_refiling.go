package replay

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// refilingActs detects an application that may have been filed again without a link to its earlier case. An office
// could refile to get more time, or to get rid of another office's objection.
//
// When this case was opened, the engine recorded which existing cases resembled it. refilingActs checks whether the
// office would have gained by refiling any of them, and returns an item for the audit's report for each such case. No
// officer is named, because an honest refiling looks the same.
func (ca *caseAudit) refilingActs() ([]act, error) {
	if ca.c.IsDuplicate() { // voided as a duplicate, so its due date was never used
		return nil, nil
	}
	rows, err := ca.rowsOfSimilar()
	if err != nil {
		return nil, err
	}

	var acts []act
	for _, row := range rows {
		if row.Seq == 0 || row.Outcome == string(procedure.Done) { // most were granted, so avoid reading their journals
			continue
		}

		var similar casefile.PredecessorBuilder
		err := ca.feedPredecessor(&similar, row.District, row.Case.String(), math.MaxInt64)
		if _, isDamaged := errors.AsType[*auditview.Discrepancy](err); isDamaged { // its own audit reports that
			continue
		}
		if err != nil {
			return nil, err
		}

		if ca.gainsByRepeating(&similar) {
			what := i18n.T("a new case may be a refiling of the case %s, which was refused or ended without a result, but the two cases are not linked", similar.Number)
			key := actKey{check: auditview.CheckRefiling, what: what, isEvidence: true}
			acts = append(acts, act{actKey: key, at: ca.c.Opened, row: ca.refilingRow(&similar)})
		}
	}
	return acts, nil
}

// rowsOfSimilar returns the rows of the cases that resembled this case when it was opened. The opening entry lists
// their IDs. Each ID is looked up in this case's district, and in every district that was merged into it. Each lookup
// gives one row, or the zero Row if it finds nothing.
func (ca *caseAudit) rowsOfSimilar() ([]store.Row, error) {
	ids := ca.entries[0].Opening.Similar
	if len(ids) == 0 {
		return nil, nil
	}

	var keys []store.Key
	for _, district := range append([]string{ca.row.District}, ca.state.Timeline.Latest().Continues()...) {
		for _, id := range ids {
			keys = append(keys, record.CaseKey(district, id))
		}
	}
	rows, err := ca.Rows(keys)
	if errors.Is(err, store.ErrCorrupt) { // the damaged case's own audit reports that
		return nil, nil
	}
	return rows, err
}

// gainsByRepeating reports whether the office had something to gain by entering the same application twice. similar
// describes an earlier case that resembles the one being audited. The office gains if it ended the earlier case without
// granting it, and so got more time or got rid of another office's objection.
//
// For example, a case is due on Friday 6 March and is withdrawn on the 5th. If the new case is finished on the 6th, the
// office has gained nothing. If the new case is still unfinished on Monday the 9th, the office has gained time.
func (ca *caseAudit) gainsByRepeating(similar *casefile.PredecessorBuilder) bool {
	earlier := similar.Case()
	// Unlike earlier.Outcome, ending.Outcome is also set for a refusal that the applicant has not collected yet.
	ending := similar.Predecessor(earlier.Procedure)
	if ending.Outcome == "" || ending.Outcome == procedure.Done || earlier.IsTransferred() {
		return false
	}

	unsettledUntil := cmp.Or(ca.history.Resolved, ca.state.KnownUntil(ca.now))
	wasDueSooner := func(timer sla.Timer) bool { return !timer.FirstDue.IsZero() && timer.FirstDue.Before(unsettledUntil) }
	return slices.ContainsFunc(earlier.Timers, wasDueSooner) || len(ending.Objections) > 0
}
