package replay

import (
	"cmp"
	"errors"
	"reflect"
	"slices"

	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// This file checks what a journal says about related cases (an earlier case, the parent and the children) against those
// cases' own journals.

// auditPredecessor verifies a case that repeats, replaces or continues an earlier case. Such a case's first entry holds
// a snapshot of the earlier case. The snapshot must agree with the earlier case's journal.
//
// If the two cases are linked by [journal.Opening.Follows], auditPredecessor also saves the earlier case in ca.earlier,
// as it was at the time of the snapshot.
func (ca *caseAudit) auditPredecessor(entry *journal.Entry) error {
	opening := entry.Opening

	// Origin identifies the application's first case. The applicant who holds that case's receipt also gets access to
	// this case, so a forged Origin could let a stranger in. Only a transferred case or the replacement of a voided
	// case may have an Origin.
	followsVoided := opening.Follows != "" && opening.Predecessor.Outcome == procedure.Cancelled
	if opening.Origin != (journal.Origin{}) && !entry.OpensSuccessor() && !followsVoided {
		return ca.discrepancy(1, i18n.T("what this entry records about the earlier case that it continues does not match that case"))
	}

	// A child case has no earlier case, so its snapshot should be empty. But it reuses the field Excluded for the
	// officers who are barred from its parent, so allow that field.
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

	past, err := ca.readPredecessor(opening.Follows, opening.Predecessor.Seq)
	if err != nil {
		return err
	}
	ca.earlier = past.Case()

	// cal is nil if a forged opening is dated before the district's first calendar. auditEditions has not checked that
	// yet.
	cal := ca.state.CalendarAt(entry.At)
	if cal == nil || !past.Matches(entry, cal) {
		return ca.discrepancy(1, i18n.T("what this entry records about the earlier case that it continues does not match that case"))
	}
	return nil
}

// auditPredecessorElsewhere verifies a case that continues a case from another district, as after a transfer. Such a
// case's first entry holds a snapshot of the earlier case. The snapshot must agree with the earlier case's journal.
//
// The check is skipped if that journal is missing or damaged, so that each district can be audited alone.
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
	// After a restore, new entries may have replaced those that the snapshot describes.
	if earlier.At.After(entry.At) && state.Epoch().At.After(entry.At) {
		return nil
	}

	isAsTransferred := earlier.TransferredTo.Case == ca.id && earlier.RulesHash == entry.Opening.RulesHash
	cal := ca.state.CalendarAt(entry.At)
	if cal == nil || !past.Matches(entry, cal) || entry.OpensSuccessor() != isAsTransferred {
		return ca.discrepancy(1, i18n.T("what this entry records about the earlier case that it continues does not match that case"))
	}
	return nil
}

// readPredecessor reconstructs the state of an earlier case, such as one that the audited case repeats, as it was just
// after entry number seq. It looks for the case in this district, and in the districts that were merged into it. If the
// case is not found, the returned builder is empty.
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

// feedPredecessor reconstructs the past state of a related case, such as an earlier application for the same thing or
// the audited case's parent. It replays that case's journal into the builder, up to and including entry number seq. If
// the district has no case with the given ID, it leaves the builder unchanged and returns nil.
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

		// Attribute damage here to the earlier case, not to the case being audited.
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

// auditGivenLimit checks the time limit that a parent case may give to a child. The limit in the child's first entry
// must match the parent's request, and a case without a parent must have none. Replaying the journal would not expose a
// forged limit, because the replay trusts that entry.
//
// The check is skipped if the store lacks the parent's request.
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
		// The request may have been lost when the parent's district was restored from a backup. Leave it to
		// auditRequest to decide whether a missing request is an error.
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

// auditChildNumbers checks that each child case's number is this case's number followed by the child's ordinal. For
// example, the second child of "H29.12-261201-0001" must be "H29.12-261201-0001.2".
func (ca *caseAudit) auditChildNumbers() error {
	for i := range ca.c.Children {
		child := &ca.c.Children[i]
		row, err := ca.rowOfChild(child, ca.chain.Seq())
		if err != nil {
			return err
		}

		// Skip a child that is not stored. It may not have been opened yet, or may be in another database.
		want := ca.row.Number.Part(i + 1)
		isStored := row.Seq > 0
		if !isStored || row.Number == want {
			continue
		}

		// A restore may have lost other children of this case. A child that is opened afterwards has an extra tag in
		// its number, so that no number is issued twice. Accept that form too.
		isMarked := slices.ContainsFunc(ca.state.Epochs(), func(epoch configlog.Epoch) bool {
			return row.Number == store.Number{Series: want.Series + epoch.ChildMark(ca.c.Opened), Count: want.Count}
		})
		if !isMarked {
			// The wrong number is in the child's row, so name the child and its district.
			d := ca.audit.discrepancy(child.ID, 1, canonical.Differs("number", row.Number, want))
			d.District = row.District
			return d
		}
	}
	return nil
}

// rowOfChild returns the stored row of a child case, or a zero row if the store lacks the child. A malformed child ID
// is reported as a discrepancy at entry number seq of the parent.
func (ca *caseAudit) rowOfChild(child *casefile.Child, seq int64) (*store.Row, error) {
	return ca.rowOfRelative(journal.CaseRef{Case: child.ID, District: child.District}, seq)
}

// rowOfRelative returns the stored row of a related case, such as the parent or a child, or a zero row if the store
// lacks that case. A malformed ID is reported as a discrepancy at entry number seq of the audited case.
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

// auditSilence checks that this case and each of its ended child cases agree on whether the child ended in silence,
// meaning that the office that was asked did not answer in time. A child is skipped if its final entry is not
// available, as when it is in another database.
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
		// When a parent is suspended, resumed or extended, it sends the change to the child. The Followed field counts
		// the changes that arrived. Compare these counts too, because a child is not treated as late if a change had
		// not reached it.
		if ending.IsSilence != entry.IsSilence || ending.Child.Followed != entry.Child.Followed {
			return ca.discrepancy(entry.Seq, i18n.T("this entry and the child case disagree on whether the child case ended because no answer came in time"))
		}
	}
	return nil
}

// endingOf returns the entry that ended a child case, from the child's own journal. The childEnded parameter is the
// parent's entry that records this ending. The result is nil if the child's entry is missing or does not match, as when
// the child is in another database or a restore lost the entry.
func (ca *caseAudit) endingOf(child *casefile.Child, childEnded *journal.Entry) (*journal.Entry, error) {
	row, err := ca.rowOfChild(child, childEnded.Seq)
	if err != nil {
		return nil, err
	}
	// reported.Seq is 0 if the child could never be opened. row.Seq is less than reported.Seq if the child is not in
	// this store, or if a restore has lost its ending.
	reported := childEnded.Child
	if reported.Seq == 0 || row.Seq < reported.Seq {
		return nil, nil
	}

	ending, err := ca.entryOfRelative(row, reported.Seq)
	if err != nil {
		return nil, err
	}

	// After a restore, a different entry may have the reported sequence number.
	if ending == nil || ending.To != reported.State || !ending.EffectiveAt().Equal(reported.EndedAt) {
		return nil, nil
	}
	return ending, nil
}

// entryOfRelative returns entry number seq from the journal of a parent or child case, given that case's database row.
// It returns nil if the entry is missing or cannot be decoded.
func (ca *caseAudit) entryOfRelative(row *store.Row, seq int64) (*journal.Entry, error) {
	stored := ca.journalOf(record.KeyOf(row))
	i, found := slices.BinarySearchFunc(stored.records, seq, func(rec store.Record, seq int64) int {
		return cmp.Compare(rec.Seq, seq)
	})
	if !found && stored.err != nil {
		return nil, ca.attribute(stored.err, row.Case.String(), stored.errSeq)
	}
	if !found {
		return nil, nil
	}

	entry, err := record.DecodeEntry(stored.records[i])
	if err != nil {
		return nil, nil // the other case's own audit reports the damage
	}
	return &entry, nil
}

// relativeJournal is the stored journal of a parent or a child case, as far as it can be read.
type relativeJournal struct {
	records []store.Record
	err     error // why reading stopped at entry errSeq, or nil
	errSeq  int64

	// requests holds the requests in records by the child's ID, up to the first entry that cannot be decoded.
	requests      map[string]*journal.ChildRequest
	unreadable    error // why entry unreadableSeq cannot be decoded, or nil
	unreadableSeq int64
}

// journalOf returns the journal of a related case. It reads the journal once for a whole batch of cases, because a
// parent may have hundreds of children.
func (ca *caseAudit) journalOf(key store.Key) *relativeJournal {
	if cached := ca.buf.relatives[key]; cached != nil {
		return cached
	}

	stored := &relativeJournal{}
	for rec, err := range ca.Journal(key) {
		if err != nil {
			stored.err, stored.errSeq = err, rec.Seq
			break
		}
		stored.records = append(stored.records, rec)
	}

	if ca.buf.relatives == nil {
		ca.buf.relatives = map[store.Key]*relativeJournal{}
	}
	ca.buf.relatives[key] = stored
	return stored
}

// indexRequests fills in j.requests, unless that has been done.
func (j *relativeJournal) indexRequests() {
	if j.requests != nil {
		return
	}

	j.requests = map[string]*journal.ChildRequest{}
	for _, rec := range j.records {
		entry, err := record.DecodeEntry(rec)
		if err != nil {
			j.unreadable, j.unreadableSeq = err, rec.Seq
			return
		}
		for i, request := range entry.ChildRequests {
			j.requests[request.ID] = cmp.Or(j.requests[request.ID], &entry.ChildRequests[i])
		}
	}
}
