package engine

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/lookup"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// Duplicates returns the sorted numbers of the cases that an opening would likely repeat: open
// cases of the same procedure that have the same applicant, or that were opened with a document whose
// first file is the same. Applicants are compared by the surest thing that both cases have: o.Applicant,
// else the identity number, else the name, ignoring letter case and diacritics. Duplicates leaves
// out those whose applicant the caller may not read, and the case that o.ID or o.Key has opened
// already. It writes nothing, and its result is only a hint. Errors are as for [Client.Options].
func (c *Client) Duplicates(ctx context.Context, o Opening) ([]string, error) {
	ctx, x, err := c.admitDesks().beginCommand(ctx, core.CaseQuery)
	if err != nil {
		return nil, err
	}
	r, err := x.newRequest(ctx, o.Command)
	if err != nil {
		return nil, err
	}
	self := r.id
	r.id = [16]byte{} // the empty case is described, even if the id has opened one
	d, err := x.caseToOpen(ctx, r, &o)
	if err != nil {
		return nil, err
	}
	if o.Key != "" {
		self = lookup.KeyedID(d.File.District, o.Key)
	}
	return x.applicants().duplicates(ctx, d, x.openingID(r, self).String(), r)
}

// duplicates returns the numbers of the open cases, other than self, that have the procedure of d
// and something in common with an opening.
func (m applicantMatcher) duplicates(ctx context.Context, d *presenter.Case, self string, r *request) (numbers []string, err error) {
	who := r.applicant(d)
	scans := r.scans()
	texts := who.searchTexts()
	for _, scan := range scans {
		texts = append(texts, string(scan.Value))
	}
	ids, err := m.searchEach(ctx, d.File.District, texts, maxNamesakes)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		if id.String() == self {
			continue
		}
		other, err := m.LoadCase(ctx, store.Key{District: d.File.District, Case: id})
		if errors.Is(err, ErrNotFound) { // it was opened after the client's time, and the error names it
			continue
		}
		if err != nil {
			return nil, err
		}
		if other.Outcome != "" || other.Procedure != d.Machine.Name {
			continue
		}
		may, err := m.Rights.MayRead(ctx, other.Machine, other.Case)
		if err != nil {
			return nil, err
		}
		private, err := m.Store.Private(ctx, d.File.District, id)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		theirs, err := m.applicantIn(ctx, other, private)
		if err != nil {
			return nil, err
		}
		isSameScan := func(p store.PrivateValue) bool {
			return slices.ContainsFunc(scans, func(scan store.PrivateValue) bool { return p.Name == scan.Name && bytes.Equal(p.Value, scan.Value) })
		}
		if may && (who.is(theirs) || slices.ContainsFunc(private, isSameScan)) {
			numbers = append(numbers, other.Number)
		}
	}
	slices.Sort(numbers)
	return numbers, nil
}

// scans returns the search values of the files of an opening.
func (r *request) scans() (wanted []store.PrivateValue) {
	for name, ids := range r.cmd.Documents {
		files, _ := parseAttachment(ids) // the opening itself reports a malformed one
		wanted = append(wanted, record.ScanSearchValues(name, files)...)
	}
	return wanted
}

// duplicateNotice adds the likely duplicates of a new case to the Notice of its response. The case is durable by now,
// so a failure to look for them is not reported.
func (m applicantMatcher) duplicateNotice(ctx context.Context, d *presenter.Case, opening *request, notice *string) *string {
	numbers, err := m.duplicates(ctx, d, d.File.ID, opening)
	if err != nil || len(numbers) == 0 {
		return notice
	}
	text := i18n.T("Possibly a duplicate: the open case %s of this procedure has the same applicant or the same file", strings.Join(numbers, ", ")).In(m.Lang)
	if notice != nil {
		text = *notice + ". " + text
	}
	return &text
}
