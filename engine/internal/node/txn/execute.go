package txn

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// Execute runs a transaction for the node's own work: a sweep (nil cmd) or a message
// between cases. inherited are the sender's private values; those to which the command's
// entry commits are stored with it.
func (cs *Cases) Execute(ctx context.Context, r Request, cmd *casefile.Command, inherited []store.PrivateValue) (Result, error) {
	tx, err := cs.Load(ctx, r)
	if err != nil {
		return Result{}, err
	}
	defer tx.Close()
	for done := false; !done; {
		tx.Decide(cmd)
		if done, err = tx.Commit(ctx, committedTo(tx.Result.Entry, inherited)); err != nil {
			return Result{}, err
		}
	}
	return tx.Result, nil
}

// FireTimers commits whatever is due in one case at or before now.
func (cs *Cases) FireTimers(ctx context.Context, k store.Key, now time.Time) (Result, error) {
	return cs.Execute(ctx, Request{Key: k, At: now}, nil, nil)
}

// Send executes the command of a message on its recipient, not before the instant sentAt. It
// ignores a refusal, which means that the message has arrived before or no longer applies.
func (cs *Cases) Send(ctx context.Context, to store.Key, cmd *casefile.Command, sentAt time.Time, inherited []store.PrivateValue) error {
	at := sentAt
	if !cs.instantDelivery {
		now, err := cs.clock.Now(ctx)
		if err != nil {
			return err
		}
		at = calendar.Later(at, now)
	}
	_, err := cs.Execute(ctx, Request{Key: to, At: at, Refold: cmd.Event == casefile.EventParentReopened}, cmd, inherited)
	if errors.Is(err, casefile.ErrNotRelated) {
		cs.log.ErrorContext(ctx, "dropped a message between unrelated cases", "district", to.District, "case", to.Case.String(), "error", err)
		return nil
	}
	return err
}

// committedTo returns the values to which an entry commits, under the names that they
// have in the entry. e may be nil.
func committedTo(e *casefile.Entry, values []store.PrivateValue) (found []store.PrivateValue) {
	if e == nil {
		return nil
	}
	add := func(name string, commitment casefile.Commitment) {
		i := slices.IndexFunc(values, func(p store.PrivateValue) bool { return record.Commitment(p.Salt, p.Value) == commitment })
		if i >= 0 {
			found = append(found, store.PrivateValue{Name: name, Salt: values[i].Salt, Value: values[i].Value})
		}
	}
	for _, d := range e.Data {
		if !d.Commitment.IsZero() {
			add(d.Name, d.Commitment)
		}
	}
	for _, d := range e.Documents {
		add(d.Name, d.Commitment)
	}
	return found
}
