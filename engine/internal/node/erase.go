package node

import (
	"context"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

// Erase does what an Erased entry of a case says: the values to which it commits leave the
// store, with the handle that was made of an applicant, and relatives that hold the same
// values are told. Done again it does nothing.
func (n *Node) Erase(ctx context.Context, district string, id uuid.UUID, e *casefile.Entry) error {
	row, err := n.CaseRow(ctx, district, id)
	if err != nil {
		return err
	}
	c, _, err := n.Read(ctx, &row)
	if err != nil {
		return err
	}
	if err := n.removePapers(ctx, n.Papers, id, e); err != nil { // first: what lies beside says what is to be done
		return err
	}
	if err := n.eraseOwn(ctx, district, id, e); err != nil {
		return err
	}
	for _, r := range c.Relatives() {
		other, err := uuid.Parse(r.Case)
		if err != nil {
			return &store.CorruptError{District: district, Case: id, Why: journal.Unreadable(err)}
		}
		same, err := n.erasedValues(ctx, r.District, other, e)
		if err != nil {
			return err
		}
		if len(same) == 0 {
			continue
		}
		cmd := casefile.Command{Event: casefile.EventErase, Actor: casefile.Engine, Documents: same}
		if err := n.send(ctx, r.District, r.Case, cmd, e, nil); err != nil {
			return err
		}
		if err := n.Erase(ctx, r.District, other, &casefile.Entry{At: e.At, Documents: same}); err != nil {
			return err
		}
	}
	return nil
}

// eraseOwn removes the values beside the case's own journal.
func (n *Node) eraseOwn(ctx context.Context, district string, id uuid.UUID, e *casefile.Entry) error {
	own, err := n.erasedValues(ctx, district, id, e)
	if err != nil || len(own) == 0 {
		return err
	}
	var names []string
	for _, d := range own {
		names = append(names, d.Name)
		if d.Name == record.ApplicantName {
			names = append(names, store.HandleName)
		}
	}
	slices.Sort(names)
	_, err = n.Store.Erase(ctx, district, id, slices.Compact(names)...)
	return err
}

// erasedValues are the values beside a case's journal to which an entry commits, by the names
// that they have there.
func (n *Node) erasedValues(ctx context.Context, district string, id uuid.UUID, e *casefile.Entry) ([]casefile.Document, error) {
	beside, err := n.Store.Private(ctx, district, id)
	var same []casefile.Document
	for _, p := range beside {
		if p.Name == store.HandleName || len(p.Value) == 0 {
			continue
		}
		to := record.Commitment(p.Salt, p.Value)
		if slices.ContainsFunc(e.Documents, func(d casefile.Document) bool { return d.Commitment == to }) {
			same = append(same, casefile.Document{Name: p.Name, Commitment: to})
		}
	}
	return same, err
}
