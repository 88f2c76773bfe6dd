package engine

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// maxNamesakes is how many cases with an applicant's name are examined for a duplicate.
const maxNamesakes = 200

// Duplicates returns the sorted numbers of the cases that an opening would likely repeat: open cases
// of the same procedure whose applicant has the same name, whatever its case and diacritics. It
// leaves out those whose applicant the caller may not read, and the case that o.ID has opened
// already. It changes nothing, and only people can tell whether it is the same matter. Errors are
// as for [Client.Options].
func (c *Client) Duplicates(ctx context.Context, o Opening) ([]string, error) {
	ctx, q, err := c.beginCaseQuery(ctx)
	if err != nil {
		return nil, err
	}
	r, err := q.newRequest(ctx, o.Command)
	if err != nil {
		return nil, err
	}
	self := r.id.String()
	r.id = [16]byte{} // the empty case is described, even if the id has opened one
	d, err := q.caseToOpen(ctx, r, &o)
	if err != nil {
		return nil, err
	}
	return q.duplicates(ctx, d, self, r.cmd.Values[d.ApplicantField()])
}

// duplicates returns the numbers of the open cases, other than self, that have the procedure of d
// and an applicant's name.
func (c *call) duplicates(ctx context.Context, d *describe.Case, self, name string) (numbers []string, err error) {
	wanted := record.SearchValues(d.ApplicantField(), name)
	if len(wanted) == 0 {
		return nil, nil
	}
	ids, err := c.store.Search(ctx, d.File.District, string(wanted[0].Value), maxNamesakes)
	if err != nil {
		return nil, wrap(err)
	}
	for _, id := range ids {
		if id.String() == self {
			continue
		}
		other, err := c.loadCase(ctx, store.Key{District: d.File.District, Case: id})
		if errors.Is(err, ErrNotFound) { // it was opened after the client's instant, and the error names it
			continue
		}
		if err != nil {
			return nil, err
		}
		if other.Outcome != "" || other.Procedure != d.Machine.Name {
			continue
		}
		may, err := c.mayRead(ctx, other.machine, other.Case)
		if err != nil {
			return nil, err
		}
		private, err := c.store.Private(ctx, d.File.District, id)
		if err != nil {
			return nil, wrap(err)
		}
		isWanted := func(p store.PrivateValue) bool {
			return p.Name == wanted[0].Name && bytes.Equal(p.Value, wanted[0].Value)
		}
		if may && slices.ContainsFunc(private, isWanted) {
			numbers = append(numbers, other.number)
		}
	}
	slices.Sort(numbers)
	return numbers, nil
}

// duplicateNotice adds the likely duplicates of a new case to the notice of its answer. The case is
// durable by now, so a failure to look for them is not reported.
func (c *call) duplicateNotice(ctx context.Context, d *describe.Case, name string, notice *string) *string {
	numbers, err := c.duplicates(ctx, d, d.File.ID, name)
	if err != nil || len(numbers) == 0 {
		return notice
	}
	text := i18n.Textf("Có thể trùng: người nộp cùng tên đang có hồ sơ %s của thủ tục này", "Possibly a duplicate: an applicant of the same name has the open case %s of this procedure",
		strings.Join(numbers, ", ")).In(c.client.lang)
	if notice != nil {
		text = *notice + ". " + text
	}
	return &text
}
