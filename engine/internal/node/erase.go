package node

import (
	"context"
	"encoding/hex"
	"slices"
	"time"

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
		same, err := n.committed(ctx, r.District, other, e)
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
	own, err := n.committed(ctx, district, id, e)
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

// committed are the values beside a case's journal to which an entry commits, by the names
// that they have there.
func (n *Node) committed(ctx context.Context, district string, id uuid.UUID, e *casefile.Entry) ([]casefile.Document, error) {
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

const (
	// PaperLife is how long a paper waits for the command that hands it in.
	PaperLife = 24 * time.Hour
	// sweepPapers is how often papers are looked for that nobody handed in. It is also for
	// how long they lie beyond their life: a command decided in time is durable by then.
	sweepPapers = time.Hour
)

// PaperName is under which name a paper is kept to which an entry commits.
func PaperName(to casefile.Commitment) string { return hex.EncodeToString(to[:]) }

// KeepPapers notes of what an entry hands in that a case names it. What is not noted,
// since somebody was cut short, is found when papers are thrown away.
func (n *Node) KeepPapers(ctx context.Context, e *casefile.Entry) {
	if n.Papers == nil || e.Kind == casefile.Erased {
		return
	}
	ctx = context.WithoutCancel(ctx) // the entry is durable, whatever its caller does
	for _, d := range e.Documents {
		if err := n.Papers.Keep(ctx, PaperName(d.Commitment)); err != nil {
			n.fault(ctx, "a paper that was handed in cannot be kept", "", err)
		}
	}
}

// removePapers removes the papers among what an entry of a case says was erased. It spares
// one that another case handed in as well, as two commands at the same instant can.
func (n *Node) removePapers(ctx context.Context, from store.Papers, id uuid.UUID, e *casefile.Entry) error {
	if from == nil {
		return nil
	}
	for _, d := range e.Documents {
		named, err := n.named(ctx, d.Commitment, id)
		if err == nil && !named {
			err = from.Remove(ctx, PaperName(d.Commitment))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// named reports whether a paper was handed in to any case but one, in whatever district.
func (n *Node) named(ctx context.Context, paper casefile.Commitment, but uuid.UUID) (bool, error) {
	districts, err := n.Store.Districts(ctx)
	for _, d := range districts {
		cases, err := n.Store.Search(ctx, d.Name, string(record.FoundPaper("", paper).Value), 2)
		if err != nil || slices.ContainsFunc(cases, func(id uuid.UUID) bool { return id != but }) {
			return err == nil, err
		}
	}
	return false, err
}

// dropPapers throws away what was received and never handed in, now and then.
func (n *Node) dropPapers(ctx context.Context) {
	now := n.Local()
	if last := n.dropped.Load(); n.Papers == nil || last != nil && now.Sub(*last) < sweepPapers {
		return
	}
	n.dropped.Store(&now)
	if err := n.dropOlder(ctx, now); err != nil {
		n.fault(ctx, "papers that nobody handed in cannot be thrown away", "", err)
	}
}

// dropOlder spares what a case names, in whatever district.
func (n *Node) dropOlder(ctx context.Context, now time.Time) error {
	old, err := n.Papers.New(ctx, now.Add(-PaperLife-sweepPapers))
	if err != nil {
		return err
	}
	for _, name := range old {
		to, err := hex.DecodeString(name)
		if err != nil {
			return err
		}
		named, err := n.named(ctx, casefile.Commitment(to), uuid.Nil)
		if err != nil {
			return err
		}
		end := n.Papers.Remove
		if named {
			end = n.Papers.Keep
		}
		if err := end(ctx, name); err != nil {
			return err
		}
	}
	return nil
}
