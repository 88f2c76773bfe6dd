package replay

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
	"github.com/motcua/motcua/engine/store"
)

// refilingActs returns an act for each similar case that this case may repeat without being linked to it, if the lack
// of a link could have helped the office. The acts name no officer, because an honest refiling looks the same.
//
// It reads the similar cases as they are now, so it also finds a case that was ended after this one was opened.
func (ca *caseAudit) refilingActs() ([]act, error) {
	if ca.c.IsDuplicate() { // nobody worked on the matter under this case's due date
		return nil, nil
	}
	rows, err := ca.rowsOfSimilar()
	if err != nil {
		return nil, err
	}

	var acts []act
	for _, row := range rows {
		if row.Seq == 0 || row.Outcome == string(procedure.Done) { // most were granted, so spare their journals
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
			what := i18n.T("a new case may repeat %s, which was refused or ended without a result, but is not linked to it", similar.Number)
			acts = append(acts, act{actKey: actKey{check: auditview.CheckRefiling, what: what, isEvidence: true}, at: ca.c.Opened})
		}
	}
	return acts, nil
}

// rowsOfSimilar looks up the ids of Opening.Similar in the case's district and in those that it continues. It returns
// a row for each id and district, which is zero if the case is not there.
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
	if errors.Is(err, store.ErrCorrupt) { // the audit of the damaged case reports that, and fails
		return nil, nil
	}
	return rows, err
}

// gainsByRepeating reports whether an office would have gained time, or got rid of an objection, by ending a similar
// case and entering the same matter as this case.
//
// For example, a case is due on Friday 6 March and is withdrawn on the 5th. A new case that is settled on the 6th has
// gained nothing. A new case that is settled on Monday the 9th, or is still unsettled then, has gained time.
func (ca *caseAudit) gainsByRepeating(similar *casefile.PredecessorBuilder) bool {
	earlier := similar.Case()
	ending := similar.Predecessor(earlier.Procedure) // its Outcome includes a refusal that nobody has collected yet
	if ending.Outcome == "" || ending.Outcome == procedure.Done || earlier.IsTransferred() {
		return false
	}

	unsettledUntil := cmp.Or(ca.history.Resolved, ca.state.KnownUntil(ca.now))
	wasDueSooner := func(timer sla.Timer) bool { return !timer.FirstDue.IsZero() && timer.FirstDue.Before(unsettledUntil) }
	return slices.ContainsFunc(earlier.Timers, wasDueSooner) || len(ending.Objections) > 0
}
