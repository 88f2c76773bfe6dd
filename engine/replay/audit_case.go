package replay

import (
	"bytes"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

// caseAudit is one case under audit.
type caseAudit struct {
	*audit
	row         *store.Row
	id          string
	c           *casefile.Case // the fold so far
	m           *procedure.Machine
	chain       journal.Chain
	redecided   []redecidedEntry                         // not met in the journal yet
	commitments map[int64]map[string]casefile.Commitment // of the entries, by name
	papers      map[casefile.Commitment]bool             // among them
}

// redecidedEntry is an entry as it is decided again.
type redecidedEntry struct {
	store.Record
	kind casefile.Kind
	at   time.Time
}

// auditCase checks one case: its journal, its row, what lies beside.
func (a *audit) auditCase(row *store.Row) error {
	f := &caseAudit{
		audit: a, row: row, id: row.Case.String(),
		c:           &casefile.Case{ID: row.Case.String(), District: row.District},
		chain:       journal.Chain{Header: entryHeader},
		commitments: map[int64]map[string]casefile.Commitment{},
		papers:      map[casefile.Commitment]bool{},
	}
	for rec, err := range a.Journal(row) {
		if err != nil {
			return a.attribute(err, f.id, f.chain.Seq()+1)
		}
		if err := f.auditEntry(rec); err != nil {
			return err
		}
		a.verdict.Entries++
	}
	n := f.chain.Seq()
	switch {
	case n == 0 && !f.IsCurrent(row):
		return nil // it was opened since
	case n == 0:
		// Perhaps the row was given another id: the log knows whose it was.
		if a.orphan == nil {
			a.orphan = f.discrepancy(1, journal.Missing)
		}
		return nil
	case len(f.redecided) > 0, f.IsCurrent(row) && row.Seq > n:
		return f.discrepancy(n+1, journal.Missing)
	}
	a.entryCounts[f.id], a.head = n, f.chain.Head()
	if err := f.auditNumber(); err != nil {
		return err
	}
	a.verdict.Cases++
	if !f.IsCurrent(row) {
		return nil // the row, and what lies beside, are later than the journal read
	}
	return inOrder(f.auditRow, f.auditSummary, f.auditPrivate)
}

// discrepancy is a fault of the case.
func (f *caseAudit) discrepancy(seq int64, says i18n.Text) *Discrepancy {
	d := f.audit.discrepancy(f.id, seq, says)
	d.Number = f.row.Number.String()
	return d
}

// entryHeader tells an entry's own place in its chain.
func entryHeader(b []byte) (int64, [32]byte, error) {
	prev, e, err := casefile.DecodeEntry(b)
	return e.Seq, prev, err
}

// auditEntry checks the next entry of the journal and folds it.
func (f *caseAudit) auditEntry(rec store.Record) error {
	head, want := f.chain.Head(), f.chain.Seq()+1
	var broken *journal.ChainError
	if err := f.chain.Add(journal.Link{Seq: rec.Seq, Bytes: rec.Bytes, Hash: rec.Hash}); errors.As(err, &broken) {
		return f.discrepancy(broken.Seq, broken.Reason)
	}
	e, err := record.DecodeEntry(rec)
	if err != nil {
		return f.discrepancy(want, journal.Unreadable(err))
	}
	if err := f.auditColumns(&rec, &e, head); err != nil {
		return err
	}
	if e.Seq == 1 {
		if err := f.auditOpening(&e); err != nil {
			return err
		}
	}
	if err := f.auditEditions(&e); err != nil {
		return err
	}
	if len(f.redecided) == 0 {
		if err := f.redecide(&e, head); err != nil {
			return err
		}
	}
	if !bytes.Equal(f.redecided[0].Bytes, rec.Bytes) {
		return f.discrepancy(want, i18n.Textf("quyết định lại thì khác: «%s» lúc %s, không phải «%s» lúc %s", "decided again it is another: «%s» at %s, not «%s» at %s",
			f.redecided[0].kind, f.redecided[0].at, e.Kind, e.At))
	}
	f.redecided = f.redecided[1:]
	if err := casefile.Apply(f.c, &e); err != nil {
		return f.discrepancy(want, journal.Unreadable(err))
	}
	f.noteInstant(e.At)
	f.commitments[e.Seq] = record.Commitments(&e)
	names := f.papers
	if e.Kind == casefile.Erased {
		names = f.erased
	}
	for _, d := range e.Documents {
		names[d.Commitment] = true
	}
	return nil
}

// auditColumns compares what stands beside the bytes with them.
func (f *caseAudit) auditColumns(rec *store.Record, e *casefile.Entry, head [32]byte) error {
	want, err := record.EncodeEntry(head, e)
	switch {
	case err != nil:
		return f.discrepancy(e.Seq, journal.Unreadable(err))
	case rec.Case != f.row.Case:
		return f.discrepancy(e.Seq, journal.Differs("case_id", rec.Case, f.row.Case))
	case rec.Command != want.Command:
		return f.discrepancy(e.Seq, journal.Differs("command_id", rec.Command, want.Command))
	}
	return nil
}

// auditOpening takes from the first entry what the case is.
func (f *caseAudit) auditOpening(e *casefile.Entry) error {
	o := e.Opening
	if e.Kind != casefile.Opened || o == nil {
		return f.discrepancy(e.Seq, journal.Differs("kind", e.Kind, casefile.Opened))
	}
	if o.Case != f.id || o.District != f.row.District {
		return f.discrepancy(e.Seq, journal.Differs("case_id", f.row.District+"/"+f.id, o.District+"/"+o.Case))
	}
	if f.m = f.machines[o.Identity]; f.m == nil {
		return f.discrepancy(e.Seq, missingDefinition(o.Procedure, o.Identity))
	}
	f.c.Applicant, f.c.Parent, f.c.Follows, f.c.Predecessor = o.Applicant, o.Parent, o.Follows, o.Predecessor
	return f.auditPredecessor(o)
}

// auditEditions checks the register position and calendar version of an entry.
func (f *caseAudit) auditEditions(e *casefile.Entry) error {
	if p := f.state.Timeline.At(e.At).Position(); p != e.Register {
		return f.discrepancy(e.Seq, journal.Differs("register", e.Register, p))
	}
	if e.Rules != casefile.RulesEdition {
		return f.discrepancy(e.Seq, i18n.Textf("theo bộ quy tắc %d, bản motcua này không biết", "decided under rules edition %d, which this program does not know", e.Rules))
	}
	if e.Kind != casefile.Opened && e.Kind != casefile.Recomputed {
		if e.Calendar != f.c.Calendar {
			return f.discrepancy(e.Seq, journal.Differs("calendar", e.Calendar, f.c.Calendar))
		}
		return nil
	}
	in := f.state.CalendarAt(e.At)
	if in == nil {
		return f.discrepancy(e.Seq, journal.Differs("calendar", e.Calendar, nil))
	}
	if in.Version() != e.Calendar {
		return f.discrepancy(e.Seq, journal.Differs("calendar", e.Calendar, in.Version()))
	}
	return nil
}

// redecideFailed says that what the journal tells cannot be decided again.
func redecideFailed(err error) i18n.Text {
	return i18n.Textf("quyết định lại không được: %v", "decided again it fails: %v", err)
}

// redecide puts the entry's command to the case again, or sweeps it if none made
// the entry. All that follows from it must follow in the journal.
func (f *caseAudit) redecide(e *casefile.Entry, head [32]byte) error {
	cmd := casefile.CommandOf(f.m, f.c, e)
	err := casefile.DecideIn(f.m, f.state, f.state.Timeline, f.c, cmd, e.At, &f.buf)
	var refusal *casefile.Refusal
	if err != nil && (!errors.As(err, &refusal) || len(f.buf.Entries) == 0) {
		return f.discrepancy(e.Seq, redecideFailed(err))
	}
	if len(f.buf.Entries) == 0 {
		return f.discrepancy(e.Seq, i18n.Text{VI: "quyết định lại thì không có gì xảy ra", EN: "decided again nothing happens"})
	}
	for i := range f.buf.Entries {
		rec, err := record.EncodeEntry(head, &f.buf.Entries[i])
		if err != nil {
			return f.discrepancy(e.Seq, journal.Unreadable(err))
		}
		head = rec.Hash
		f.redecided = append(f.redecided, redecidedEntry{rec, f.buf.Entries[i].Kind, f.buf.Entries[i].At})
	}
	return nil
}

// auditPredecessor reads again what an opening says of the case it follows.
func (f *caseAudit) auditPredecessor(o *casefile.Opening) error {
	if o.Predecessor == (casefile.Predecessor{}) {
		return nil
	}
	var past casefile.PredecessorBuilder
	for _, district := range append([]string{o.District}, f.state.Timeline.Latest().Continues()...) {
		if err := f.readPredecessor(&past, o, district); err != nil {
			return err
		}
	}
	want := past.Predecessor(o.Procedure)
	if want.Inferred = o.Predecessor.Inferred; want != o.Predecessor {
		return f.discrepancy(1, i18n.Text{VI: "hồ sơ trước không ở trạng thái mà mục này nêu", EN: "the case it follows did not stand as it says"})
	}
	return nil
}

// readPredecessor reads the case that an opening follows in a district, if it lies there.
func (f *caseAudit) readPredecessor(past *casefile.PredecessorBuilder, o *casefile.Opening, district string) error {
	row, err := record.EncodeCase(&casefile.Case{ID: o.Follows, District: district}, [32]byte{})
	if err != nil {
		return f.discrepancy(1, journal.Unreadable(err))
	}
	for rec, err := range f.Journal(&row) {
		if err != nil {
			return f.attribute(err, o.Follows, rec.Seq)
		}
		if rec.Seq > o.Predecessor.Seq {
			break
		}
		e, err := record.DecodeEntry(rec)
		if err == nil {
			err = past.Step(&e)
		}
		if err != nil {
			return f.audit.discrepancy(o.Follows, rec.Seq, journal.Unreadable(err))
		}
	}
	return nil
}

// auditNumber checks the series of a case, and remembers what shows only beside other
// cases.
func (f *caseAudit) auditNumber() error {
	n := f.row.Number
	for i := range f.c.Children {
		ch := &f.c.Children[i]
		f.wantChildNumbers = append(f.wantChildNumbers, childNumber{ch.District, ch.ID, n.Part(i + 1)})
	}
	if _, _, of := n.Parent(); of && f.c.Parent.Case != "" {
		f.childNumbers[f.id] = n
		return nil
	}
	if want := f.state.Series(f.c.Opened); n.Series != want || n.Count < 1 {
		return f.discrepancy(1, journal.Differs("number", n, store.Number{Series: want, Count: max(n.Count, 1)}))
	}
	found, err := f.NumberResolves(f.row)
	if err != nil {
		return f.attribute(err, f.id, 1)
	}
	if !found {
		return f.discrepancy(1, i18n.Textf("mã %s không dẫn đến hồ sơ này", "the number %s does not lead to it", n))
	}
	f.numbers[f.id] = n
	return nil
}

// auditRow compares the case row with the fold of the journal.
func (f *caseAudit) auditRow() error {
	n := f.chain.Seq()
	want, err := record.EncodeCase(f.c, f.chain.Head())
	if err != nil {
		return f.discrepancy(n, journal.Unreadable(err))
	}
	if err := casefile.Decide(f.m, f.state.Calendar(f.c.Calendar), f.state.Timeline, f.c, nil, f.c.At, &f.buf); err != nil {
		return f.discrepancy(n, redecideFailed(err))
	}
	if len(f.buf.Entries) > 0 {
		return f.discrepancy(n+1, journal.Missing)
	}
	row := f.row
	for _, column := range []struct {
		name     string
		is, must any
	}{
		{"seq", row.Seq, want.Seq}, {"at", row.At.UTC(), want.At.UTC()}, {"outcome", row.Outcome, want.Outcome},
		{"unit", row.Unit, want.Unit}, {"officer", row.Officer, want.Officer}, {"follows", row.Follows, want.Follows},
		{"wake", row.Wake.UTC(), f.buf.Wake.UTC()},
	} {
		if column.is != column.must {
			return f.discrepancy(n, journal.Differs(column.name, column.is, column.must))
		}
	}
	if !record.IsOutdated(row) && !bytes.Equal(row.Doc, want.Doc) {
		return f.discrepancy(n, journal.Differs("doc", journal.Hash(row.Doc), journal.Hash(want.Doc)))
	}
	return nil
}

// auditSummary compares what lists say of the case, if they know its last entry, with the
// fold of the journal.
func (f *caseAudit) auditSummary() error {
	is, there := f.summaries[f.id]
	if !there || is.Seq != f.row.Seq {
		return nil
	}
	must, err := record.Summary(f.m, f.c)
	if err != nil {
		return f.discrepancy(must.Seq, journal.Unreadable(err))
	}
	for _, column := range []struct{ name, is, must string }{
		{"procedure", is.Procedure, must.Procedure}, {"state", is.State, must.State}, {"outcome", is.Outcome, must.Outcome},
		{"unit", is.Unit, must.Unit}, {"officer", is.Officer, must.Officer},
	} {
		if column.is != column.must {
			return f.discrepancy(must.Seq, i18n.Textf("trong danh sách, %v", "in lists %v", journal.Differs(column.name, column.is, column.must)))
		}
	}
	return nil
}
