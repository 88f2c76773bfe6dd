package replay

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// auditPrivate checks each private value against the commitment of the same name in the
// journal. It collects the missing values for auditMissingValues, because their erasure may be
// recorded in a related case.
func (ca *caseAudit) auditPrivate() error {
	values, err := ca.Private(ca.row)
	if err != nil {
		return ca.attribute(err, ca.id, ca.chain.Seq())
	}
	if err := ca.auditFieldSearchValues(values); err != nil {
		return err
	}
	values = slices.DeleteFunc(values, record.IsFieldSearchValue)
	present := map[casefile.Commitment]bool{}
	for _, p := range values {
		if p.Name == store.HandleName || strings.HasPrefix(p.Name, store.SearchPrefix) {
			continue
		}
		commitment, ok := ca.commitments[p.Seq][p.Name]
		erased := len(p.Salt) == 0 || len(p.Value) == 0
		if !ok || !erased && (record.Commitment(p.Salt, p.Value) != commitment || len(p.Salt) != len(record.Salt(nil))) {
			return ca.discrepancy(p.Seq, i18n.Textf("dữ liệu %q kèm mục này không phải dữ liệu đã ghi",
				"the private value %q does not match what the entry recorded", p.Name))
		}
		if erased {
			continue
		}
		present[commitment] = true
		if err := ca.auditAttachment(p, commitment); err != nil {
			return err
		}
	}
	for _, p := range values { // the handle and the search values are derived from the others
		var err error
		if p.Name == store.HandleName {
			err = ca.auditHandle(p, values)
		} else if strings.HasPrefix(p.Name, store.SearchPrefix) {
			err = ca.auditSearchValue(p, values)
		}
		if err != nil {
			return err
		}
	}
	for seq := int64(1); seq <= ca.chain.Seq(); seq++ {
		for _, name := range slices.Sorted(maps.Keys(ca.commitments[seq])) {
			ofParent := name == record.ApplicantName && ca.c.Parent.Case != "" // stored with the parent
			switch commitment := ca.commitments[seq][name]; {
			case present[commitment], ofParent:
			case ca.erased[commitment]:
				ca.verdict.Erased++
			case ca.isAuditCopy:
				ca.verdict.Withheld++
			default:
				ca.missing = append(ca.missing, missingValue{commitment, ca.discrepancy(seq,
					i18n.Textf("thiếu dữ liệu %q kèm mục này mà không có mục nào ghi là đã xóa",
						"the private value %q is missing, and no entry records its erasure", name)), ca.isHidden()})
			}
		}
	}
	return nil
}

// auditAttachment compares the files of a document, if available, with the digests that were handed
// in. A document that a child got from its parent is checked again.
func (ca *caseAudit) auditAttachment(p store.PrivateValue, to casefile.Commitment) error {
	listed, isAttachment := ca.attachments[to]
	if !isAttachment {
		return nil
	}
	files, public, isList := record.DecodeFiles(p.Value)
	matches, isMissing := isList && public == listed, false
	for _, file := range files {
		digest, err := ca.AttachmentDigest(file.Commitment())
		if err != nil {
			return err
		}
		isMissing = isMissing || digest == nil
		matches = matches && (digest == nil || bytes.Equal(digest, file.Digest))
	}
	switch {
	case !matches:
		return ca.discrepancy(p.Seq, i18n.Textf("tệp của giấy tờ %q không phải tệp đã nộp",
			"the file of the document %q is not the one that was submitted", p.Name))
	case isMissing:
		if ca.verdict.MissingAttachments++; ca.verdict.FirstMissingAttachment == nil {
			ca.verdict.FirstMissingAttachment = ca.discrepancy(p.Seq, i18n.Verbatim(p.Name))
		}
	case len(files) > 0:
		ca.verdict.Attachments++
	}
	return nil
}

// auditFieldSearchValues checks that the case has exactly the search values that its searchable fields call for. An
// audit copy has none.
func (ca *caseAudit) auditFieldSearchValues(values []store.PrivateValue) error {
	lacks := func(list []store.PrivateValue, p store.PrivateValue) bool {
		return !slices.ContainsFunc(list, func(o store.PrivateValue) bool {
			return o.Seq == p.Seq && o.Name == p.Name && bytes.Equal(o.Value, p.Value)
		})
	}
	for _, p := range slices.Concat(values, ca.fieldValues) {
		if record.IsFieldSearchValue(p) && p.Seq <= ca.chain.Seq() && (lacks(ca.fieldValues, p) || !ca.isAuditCopy && lacks(values, p)) {
			return ca.wrongSearchValue(p)
		}
	}
	return nil
}

// auditSearchValue checks that a search value derives from a private value of the case, unless
// that was erased.
func (ca *caseAudit) auditSearchValue(search store.PrivateValue, values []store.PrivateValue) error {
	for _, p := range values {
		if p.Seq != search.Seq || !strings.HasSuffix(search.Name, p.Name) || len(search.Name) != len(store.SearchPrefix)+1+len(p.Name) {
			continue
		}
		matches := func(w store.PrivateValue) bool { return w.Name == search.Name && bytes.Equal(w.Value, search.Value) }
		attachment := casefile.Document{Name: p.Name, Files: ca.attachments[ca.commitments[p.Seq][p.Name]]}
		files, _, _ := record.DecodeFiles(p.Value) // any other value has none
		derived := slices.Concat(record.SearchValues(p.Name, string(p.Value)), record.FileSearchValues(attachment), record.ScanSearchValues(p.Name, files))
		if len(p.Value) > 0 && len(search.Value) > 0 && !slices.ContainsFunc(derived, matches) {
			return ca.wrongSearchValue(search)
		}
		return nil
	}
	if len(ca.commitments[search.Seq]) == 0 {
		return ca.wrongSearchValue(search)
	}
	return nil
}

// auditHandle checks that the handle derives from the case's applicant, unless the applicant
// was erased.
func (ca *caseAudit) auditHandle(handle store.PrivateValue, values []store.PrivateValue) error {
	if handle.Seq != 1 || len(handle.Salt) > 0 || ca.c.Applicant.IsZero() {
		return ca.wrongSearchValue(handle)
	}
	for _, p := range values {
		known := p.Name == record.ApplicantName && len(p.Value) > 0 && len(handle.Value) > 0
		if known && !bytes.Equal(handle.Value, record.Handle(ca.secret, ca.c.Procedure, string(p.Value))) {
			return ca.wrongSearchValue(handle)
		}
	}
	return nil
}

// wrongSearchValue reports a value that would make a search find the wrong case.
func (ca *caseAudit) wrongSearchValue(p store.PrivateValue) error {
	return ca.discrepancy(p.Seq, i18n.Textf("mục tìm kiếm %q không khớp dữ liệu của hồ sơ",
		"the search key %q does not match the case's data", p.Name))
}

// missingValue is a private value that an entry commits to but that is not stored.
type missingValue struct {
	commitment  casefile.Commitment
	discrepancy error
	isHidden    bool // the verdict must not count it
}

// auditMissingValues checks that each missing private value was erased in a case that was audited
// after its own.
func (a *audit) auditMissingValues() error {
	for _, v := range a.missing {
		if !a.erased[v.commitment] {
			return v.discrepancy
		}
		if !v.isHidden {
			a.verdict.Erased++
		}
	}
	return nil
}
