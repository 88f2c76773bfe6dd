package replay

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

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

// missingValue is a value that an entry commits to and that does not lie beside it.
type missingValue struct {
	commitment  casefile.Commitment
	discrepancy error
}

// auditMissingValues says of values that do not lie beside their journals whether they were erased.
func (a *audit) auditMissingValues() error {
	withheld, err := a.IsAuditCopy()
	if err != nil {
		return err
	}
	for _, l := range a.missing {
		switch {
		case a.erased[l.commitment]:
			a.verdict.Erased++
		case withheld:
			a.verdict.Withheld++
		default:
			return l.discrepancy
		}
	}
	return nil
}
