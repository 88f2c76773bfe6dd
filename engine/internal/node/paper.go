package node

import (
	"context"
	"encoding/hex"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

const (
	// PaperLife is how long a paper waits for the command that hands it in.
	PaperLife = 24 * time.Hour
	// paperSweepInterval is how often papers are looked for that nobody handed in. It is also for
	// how long they lie beyond their life: a command decided in time is durable by then.
	paperSweepInterval = time.Hour
)

// PaperName is under which name a paper is kept to which an entry commits.
func PaperName(to casefile.Commitment) string { return hex.EncodeToString(to[:]) }

// AttachPapers notes of what an entry hands in that a case names it. What is not noted,
// since somebody was cut short, is found when papers are thrown away.
func (n *Node) AttachPapers(ctx context.Context, e *casefile.Entry) {
	if n.Papers == nil || e.Kind == casefile.Erased {
		return
	}
	ctx = context.WithoutCancel(ctx) // the entry is durable, whatever its caller does
	for _, d := range e.Documents {
		if err := n.Papers.Attach(ctx, PaperName(d.Commitment)); err != nil {
			n.logError(ctx, "a paper that was handed in cannot be kept", "", err)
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
		named, err := n.isAttached(ctx, d.Commitment, id)
		if err == nil && !named {
			err = from.Remove(ctx, PaperName(d.Commitment))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// isAttached reports whether a paper was handed in to any case but one, in whatever district.
func (n *Node) isAttached(ctx context.Context, paper casefile.Commitment, but uuid.UUID) (bool, error) {
	districts, err := n.Store.Districts(ctx)
	for _, d := range districts {
		cases, err := n.Store.Search(ctx, d.Name, string(record.PaperSearchValue("", paper).Value), 2)
		if err != nil || slices.ContainsFunc(cases, func(id uuid.UUID) bool { return id != but }) {
			return err == nil, err
		}
	}
	return false, err
}

// sweepPapers throws away what was received and never handed in, now and then.
func (n *Node) sweepPapers(ctx context.Context) {
	now := n.LocalNow()
	if last := n.papersSweptAt.Load(); n.Papers == nil || last != nil && now.Sub(*last) < paperSweepInterval {
		return
	}
	n.papersSweptAt.Store(&now)
	if err := n.removeUnattached(ctx, now); err != nil {
		n.logError(ctx, "papers that nobody handed in cannot be thrown away", "", err)
	}
}

// removeUnattached spares what a case names, in whatever district.
func (n *Node) removeUnattached(ctx context.Context, now time.Time) error {
	old, err := n.Papers.Unattached(ctx, now.Add(-PaperLife-paperSweepInterval))
	if err != nil {
		return err
	}
	for _, name := range old {
		to, err := hex.DecodeString(name)
		if err != nil {
			return err
		}
		named, err := n.isAttached(ctx, casefile.Commitment(to), uuid.Nil)
		if err != nil {
			return err
		}
		end := n.Papers.Remove
		if named {
			end = n.Papers.Attach
		}
		if err := end(ctx, name); err != nil {
			return err
		}
	}
	return nil
}
