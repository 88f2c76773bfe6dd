package replay

import (
	"cmp"
	"errors"
	"reflect"
	"slices"

	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/canonical"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// This file checks what a journal says of other cases, its predecessor and its children, against their own journals.

// auditPredecessor checks an opening's description of an earlier case against that case's journal. The earlier case is
// either the one that it follows, or a namesake, which only the applicant's name links to it. It also sets
// ca.earlier.
func (ca *caseAudit) auditPredecessor(entry *journal.Entry) error {
	opening := entry.Opening

	// This much needs no earlier journal. An origin gives the holder of another case's receipt access to this case.
	followsVoided := opening.Follows != "" && opening.Predecessor.Outcome == procedure.Cancelled
	if opening.Origin != (journal.Origin{}) && !entry.OpensSuccessor() && !followsVoided {
		return ca.discrepancy(1, i18n.T("the previous case was not in the state that this entry records"))
	}

	// A child follows no case, but it inherits the officers who are excluded from its parent.
	var none journal.Predecessor
	if opening.Parent.Case != "" {
		none.Excluded = opening.Predecessor.Excluded
	}
	if reflect.DeepEqual(opening.Predecessor, none) { // the opening describes no earlier case
		return nil
	}

	if opening.Follows == "" && opening.Predecessor.Previous() != nil {
		return ca.auditPredecessorElsewhere(entry)
	}

	earlierID := cmp.Or(opening.Follows, opening.Predecessor.Namesake)
	past, err := ca.readPredecessor(earlierID, opening.Predecessor.Seq)
	if err != nil {
		return err
	}

	// A namesake may be another person, whose objections bypassingActs must not read.
	if opening.Follows != "" {
		ca.earlier = past.Case()
	}

	// A forged opening may be dated before the district's first calendar. auditEditions has not checked that yet.
	cal := ca.state.CalendarAt(entry.At)
	if cal == nil || !past.Matches(entry, cal) {
		return ca.discrepancy(1, i18n.T("the previous case was not in the state that this entry records"))
	}
	return nil
}

// auditPredecessorElsewhere is auditPredecessor for an earlier case of another district. It checks nothing unless the
// store has that journal intact, so that each district can be audited alone.
func (ca *caseAudit) auditPredecessorElsewhere(entry *journal.Entry) error {
	recorded := &entry.Opening.Predecessor
	previous := recorded.Previous()

	var past casefile.PredecessorBuilder
	err := ca.feedPredecessor(&past, previous.District, previous.Case, recorded.Seq)
	if _, isDamaged := errors.AsType[*auditview.Discrepancy](err); isDamaged { // its own audit reports that
		return nil
	}
	if err != nil {
		return err
	}
	earlier := past.Case()
	state := ca.OtherConfigLog(previous.District)
	if state == nil || earlier.Seq < recorded.Seq {
		return nil
	}
	// After a restore, other entries may have taken the place of those that the opening describes.
	if earlier.At.After(entry.At) && state.Epoch().At.After(entry.At) {
		return nil
	}

	isAsTransferred := earlier.TransferredTo.Case == ca.id && earlier.RulesHash == entry.Opening.RulesHash
	cal := ca.state.CalendarAt(entry.At)
	if cal == nil || !past.Matches(entry, cal) || entry.OpensSuccessor() != isAsTransferred {
		return ca.discrepancy(1, i18n.T("the previous case was not in the state that this entry records"))
	}
	return nil
}

// readPredecessor reads the journal of an earlier case, up to the entry seq. The case may be in this district, or in
// one that this district continues after a merger.
func (ca *caseAudit) readPredecessor(id string, seq int64) (*casefile.PredecessorBuilder, error) {
	past := &casefile.PredecessorBuilder{}
	lineage := append([]string{ca.row.District}, ca.state.Timeline.Latest().Continues()...)
	for _, district := range lineage {
		if err := ca.feedPredecessor(past, district, id, seq); err != nil {
			return nil, err
		}
	}
	return past, nil
}

// feedPredecessor feeds past with the journal of a case up to the entry seq, if that case is in district.
func (ca *caseAudit) feedPredecessor(past *casefile.PredecessorBuilder, district, id string, seq int64) error {
	row, err := ca.rowOfRelative(journal.CaseRef{Case: id, District: district}, 1)
	if err != nil {
		return err
	}
	if row.Seq == 0 {
		return nil
	}
	past.Number = row.Number.String()
	if state := ca.OtherConfigLog(district); state != nil {
		past.Organisation = state.Timeline
	}

	for rec, err := range ca.Journal(record.KeyOf(row)) {
		if err != nil {
			return ca.attribute(err, id, rec.Seq)
		}
		if rec.Seq > seq {
			break
		}

		// Damage here is a discrepancy of the earlier case, and not of this one.
		entry, err := record.DecodeEntry(rec)
		if err != nil {
			return ca.audit.discrepancy(id, rec.Seq, canonical.Unreadable(err))
		}
		if err := past.Step(&entry); err != nil {
			return ca.audit.discrepancy(id, rec.Seq, canonical.Unreadable(err))
		}
	}
	return nil
}

// auditGivenLimit checks that an opening has the time limit with which its parent requested it. A case without a parent
// must have none. The replay takes the limit from the opening, and so would not notice a forged one. The limit is not
// checked if this store lacks the request.
func (ca *caseAudit) auditGivenLimit(entry *journal.Entry) error {
	opening := entry.Opening

	var want journal.ChildRequest
	if parent := opening.Parent; parent.Case != "" {
		row, err := ca.rowOfRelative(parent, entry.Seq)
		if err != nil {
			return err
		}
		if row.Seq == 0 { // the parent is not in this store, as when its district is in another database
			return nil
		}

		request, err := ca.readRequest(opening)
		if err != nil {
			return err
		}
		// A restore of the parent's district may have lost the request. Within one district, auditRequest reports an
		// opinion or a run of steps that was never asked for.
		if request == nil {
			return nil
		}
		want = *request
	}

	if opening.Limit != want.Limit {
		return ca.discrepancy(entry.Seq, canonical.Differs("limit", opening.Limit, want.Limit))
	}
	if opening.Balance != want.Balance {
		return ca.discrepancy(entry.Seq, canonical.Differs("balance", opening.Balance, want.Balance))
	}
	return nil
}

// auditChildNumbers checks that the numbers of the case's children derive from its own.
func (ca *caseAudit) auditChildNumbers() error {
	for i := range ca.c.Children {
		child := &ca.c.Children[i]
		row, err := ca.rowOfChild(child, ca.chain.Seq())
		if err != nil {
			return err
		}

		// A child that is not stored has no number to check. It may not be open yet, or be in another database.
		want := ca.row.Number.Part(i + 1)
		isStored := row.Seq > 0
		if !isStored || row.Number == want {
			continue
		}

		// A restore may have lost other children of this case. So that no number is issued twice, a child that is
		// opened afterwards has the epoch's mark in its number.
		isMarked := slices.ContainsFunc(ca.state.Epochs(), func(epoch configlog.Epoch) bool {
			return row.Number == store.Number{Series: want.Series + epoch.ChildMark(ca.c.Opened), Count: want.Count}
		})
		if !isMarked {
			// The wrong number is in the child's row, so the discrepancy names the child and its district.
			d := ca.audit.discrepancy(child.ID, 1, canonical.Differs("number", row.Number, want))
			d.District = row.District
			return d
		}
	}
	return nil
}

// rowOfChild returns the row of a child, which is zero if this store does not have the child. A malformed id is a
// discrepancy at the parent's entry seq.
func (ca *caseAudit) rowOfChild(child *casefile.Child, seq int64) (*store.Row, error) {
	return ca.rowOfRelative(journal.CaseRef{Case: child.ID, District: child.District}, seq)
}

// rowOfRelative is rowOfChild for a child or the parent.
func (ca *caseAudit) rowOfRelative(relative journal.CaseRef, seq int64) (*store.Row, error) {
	key, err := record.Key(cmp.Or(relative.District, ca.row.District), relative.Case)
	if err != nil {
		return nil, ca.discrepancy(seq, canonical.Unreadable(err))
	}

	rows, err := ca.Rows([]store.Key{key})
	if err != nil {
		return nil, ca.attribute(err, relative.Case, 1)
	}
	return &rows[0], nil
}

// auditSilence checks that the case and its children agree on whether a child ended in silence, which means that its
// office did not answer in time. It skips a child whose ending endingOf does not find.
func (ca *caseAudit) auditSilence() error {
	for i := range ca.entries {
		entry := &ca.entries[i]
		if entry.Kind != journal.ChildEnded {
			continue
		}

		ending, err := ca.endingOf(ca.c.Child(entry.Child.ID), entry)
		if err != nil {
			return err
		}
		if ending == nil {
			continue
		}
		// Followed counts the parent's suspensions, resumptions and extensions that had reached the child. The silence
		// of an opinion does not count if it had missed one, so that number must agree too.
		if ending.IsSilence != entry.IsSilence || ending.Child.Followed != entry.Child.Followed {
			return ca.discrepancy(entry.Seq, i18n.T("this entry and the child case disagree on whether the child case ended because no answer came in time"))
		}
	}
	return nil
}

// endingOf returns the entry of a child that its parent's ChildEnded entry reports. It returns nil if it does not find
// that entry intact: the child may be in another database, or a restore may have lost the entry.
func (ca *caseAudit) endingOf(child *casefile.Child, childEnded *journal.Entry) (*journal.Entry, error) {
	row, err := ca.rowOfChild(child, childEnded.Seq)
	if err != nil {
		return nil, err
	}
	// The parent's entry names no seq if the child could never be opened. The row is behind that seq if the child is
	// not in this store, or if a restore has lost its ending.
	reported := childEnded.Child
	if reported.Seq == 0 || row.Seq < reported.Seq {
		return nil, nil
	}

	ending, err := ca.entryOfRelative(row, reported.Seq)
	if err != nil {
		return nil, err
	}

	// After a restore, another entry may have taken the seq of the one that was reported.
	if ending == nil || ending.To != reported.State || !ending.EffectiveAt().Equal(reported.EndedAt) {
		return nil, nil
	}
	return ending, nil
}

// entryOfRelative returns an entry of the parent or of a child, whose row is given. It returns nil if it does not find
// that entry intact.
func (ca *caseAudit) entryOfRelative(row *store.Row, seq int64) (*journal.Entry, error) {
	for rec, err := range ca.Journal(record.KeyOf(row)) {
		if err != nil {
			return nil, ca.attribute(err, row.Case.String(), rec.Seq)
		}
		if rec.Seq != seq {
			continue
		}

		entry, err := record.DecodeEntry(rec)
		if err != nil {
			break // the relative's own audit reports the damage
		}
		return &entry, nil
	}
	return nil, nil
}
