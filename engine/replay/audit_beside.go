package replay

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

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

// auditPrivate checks that what lies beside the journal is what the journal
// commits to, under its name there. What is not there must have been erased, here
// or in a relative that had it, too: that shows once all cases were read.
func (f *caseAudit) auditPrivate() error {
	beside, err := f.Private(f.row)
	if err != nil {
		return f.attribute(err, f.id, f.chain.Seq())
	}
	there := map[casefile.Commitment]bool{}
	for _, p := range beside {
		if p.Name == store.HandleName || strings.HasPrefix(p.Name, store.SearchPrefix) {
			continue
		}
		to, ok := f.commitments[p.Seq][p.Name]
		erased := len(p.Salt) == 0 || len(p.Value) == 0
		if !ok || !erased && (record.Commitment(p.Salt, p.Value) != to || len(p.Salt) != len(record.Salt(nil))) {
			return f.discrepancy(p.Seq, i18n.Textf("dữ liệu %q kèm mục này không phải dữ liệu đã ghi", "the entry does not commit to the value %q beside it", p.Name))
		}
		if erased {
			continue
		}
		there[to] = true
		if err := f.auditPaper(p, to); err != nil {
			return err
		}
	}
	for _, p := range beside { // what is made of the values
		var err error
		if p.Name == store.HandleName {
			err = f.auditHandle(p, beside)
		} else if strings.HasPrefix(p.Name, store.SearchPrefix) {
			err = f.auditSearchValue(p, beside)
		}
		if err != nil {
			return err
		}
	}
	for seq := int64(1); seq <= f.chain.Seq(); seq++ {
		for _, name := range slices.Sorted(maps.Keys(f.commitments[seq])) {
			ofParent := name == record.ApplicantName && f.c.Parent.Case != "" // it lies there
			if to := f.commitments[seq][name]; !there[to] && !ofParent {
				f.missing = append(f.missing, missingValue{to, f.discrepancy(seq,
					i18n.Textf("thiếu dữ liệu %q kèm mục này mà không có mục nào ghi là đã xóa", "the value %q beside it is missing, and no entry says that it was erased", name))})
			}
		}
	}
	return nil
}

// auditPaper compares the file of a document, if it is there, with what was handed in. A
// parent's document that a child was given is looked at once more.
func (f *caseAudit) auditPaper(p store.PrivateValue, to casefile.Commitment) error {
	if !f.papers[to] {
		return nil
	}
	digest, err := f.PaperDigest(to)
	switch {
	case err != nil:
		return err
	case digest == nil:
		if f.verdict.MissingPapers++; f.verdict.FirstMissingPaper == nil {
			f.verdict.FirstMissingPaper = f.discrepancy(p.Seq, i18n.Text{VI: p.Name, EN: p.Name})
		}
	case !bytes.Equal(digest, p.Value):
		return f.discrepancy(p.Seq, i18n.Textf("tệp của giấy tờ %q không phải tệp đã nộp", "the file of the document %q is not what was handed in", p.Name))
	default:
		f.verdict.Papers++
	}
	return nil
}

// auditSearchValue checks that the case is found by one of its values, as long as that is
// known.
func (f *caseAudit) auditSearchValue(found store.PrivateValue, beside []store.PrivateValue) error {
	for _, p := range beside {
		if p.Seq != found.Seq || !strings.HasSuffix(found.Name, p.Name) || len(found.Name) != len(store.SearchPrefix)+1+len(p.Name) {
			continue
		}
		fits := func(w store.PrivateValue) bool { return w.Name == found.Name && bytes.Equal(w.Value, found.Value) }
		by := append(record.SearchValues(p.Name, string(p.Value)), record.PaperSearchValue(p.Name, f.commitments[p.Seq][p.Name]))
		if len(p.Value) > 0 && len(found.Value) > 0 && !slices.ContainsFunc(by, fits) {
			return f.wrongSearchValue(found)
		}
		return nil
	}
	if len(f.commitments[found.Seq]) == 0 {
		return f.wrongSearchValue(found)
	}
	return nil
}

// auditHandle checks that the case is found by its applicant, and by nobody else,
// as long as it is known who that was.
func (f *caseAudit) auditHandle(handle store.PrivateValue, beside []store.PrivateValue) error {
	if handle.Seq != 1 || len(handle.Salt) > 0 || f.c.Applicant.IsZero() {
		return f.wrongSearchValue(handle)
	}
	for _, p := range beside {
		known := p.Name == record.ApplicantName && len(p.Value) > 0 && len(handle.Value) > 0
		if known && !bytes.Equal(handle.Value, record.Handle(f.secret, f.c.Procedure, string(p.Value))) {
			return f.wrongSearchValue(handle)
		}
	}
	return nil
}

// wrongSearchValue names what leads people who search to a case that is not theirs.
func (f *caseAudit) wrongSearchValue(p store.PrivateValue) error {
	return f.discrepancy(p.Seq, i18n.Textf("mục tìm kiếm %q không khớp dữ liệu của hồ sơ", "the case is found by %q, which does not come from its values", p.Name))
}

// auditLog checks the places in the district's log, and that every entry there
// belongs to a case. An entry that stands past the log's end was moved away, so
// it is to blame for the gap it left, wherever that is.
func (a *audit) auditLog() error {
	fmt.Fprintf(a.fingerprint, "district %q\n", a.district.Name)
	a.fingerprint.Write(a.state.Head[:])
	want, met := int64(1), map[string]int64{}
	var first error
	for rec, err := range a.Log(a.district.Name) {
		id := rec.Case.String()
		if err != nil {
			return a.attribute(err, id, rec.Seq)
		}
		switch {
		case rec.Position > a.district.Log:
			return a.discrepancy(id, rec.Seq, journal.Differs("position", rec.Position, a.district.Log))
		case first != nil:
		case a.entryCounts[id] == 0:
			first = a.discrepancy(id, rec.Seq, i18n.Text{VI: "thiếu dòng của hồ sơ", EN: "its case row is missing"})
		case rec.Seq != met[id]+1:
			first = a.discrepancy(id, met[id]+1, i18n.Text{VI: "không đúng chỗ trong nhật ký của địa phương", EN: "it is not in its place in the log"})
		case rec.Position != want:
			first = a.discrepancy(id, rec.Seq, i18n.Textf("số mục bị mất ngay trước mục này trong nhật ký của địa phương: %d",
				"entries that are missing right before it in the district's log: %d", rec.Position-want))
		}
		if rec.Seq == 1 && first == nil {
			first = a.auditCount(id)
		}
		a.fingerprint.Write(rec.Hash[:])
		met[id] = rec.Seq
		want = rec.Position + 1
	}
	switch {
	case first != nil:
		return first
	case a.orphan != nil:
		return a.orphan
	case want-1 != a.district.Log:
		return a.discrepancy("", 0, i18n.Textf("số mục bị mất ở cuối nhật ký của địa phương: %d", "entries that are missing at the end of the district's log: %d", a.district.Log-want+1))
	}
	return nil
}
