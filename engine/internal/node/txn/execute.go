package txn

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Execute runs a transaction for the node's own work: the command of a message between cases or, if cmd is nil,
// whatever is due from timers and from changes of the register. inherited are the sender's private values; those to
// which the command's entry commits are stored with it.
func (cs *Cases) Execute(
	ctx context.Context, target Target, cmd *decider.Command, inherited []store.PrivateValue,
) (Result, error) {
	tx, err := cs.Load(ctx, target)
	if err != nil {
		return Result{}, err
	}
	defer tx.Close()

	// After a stale decision, Commit loads the case again and reports not done. It fails if that happens too often.
	for {
		if err := tx.MarkUnchanged(ctx, cmd, inherited); err != nil {
			return Result{}, err
		}
		tx.Decide(cmd)
		done, err := tx.Commit(ctx, committedTo(tx.Result.Entry, inherited))
		if err != nil {
			return Result{}, err
		}
		if done {
			return tx.Result, nil
		}
	}
}

// FireTimers commits whatever is due in one case at or before now.
func (cs *Cases) FireTimers(ctx context.Context, k store.Key, now time.Time) (Result, error) {
	return cs.Execute(ctx, Target{Key: k, At: now}, nil, nil)
}

// Send executes the command of a message on its recipient, not before the instant sentAt. It ignores a refusal, as of
// a message that no longer applies, because the sender could do nothing about it.
func (cs *Cases) Send(
	ctx context.Context, to store.Key, cmd *decider.Command, sentAt time.Time, inherited []store.PrivateValue,
) error {
	// A message normally takes effect when it is delivered. With instant delivery, as in a projection, it takes effect
	// when it was sent.
	at := sentAt
	if !cs.instantDelivery {
		now, err := cs.clock.Now(ctx)
		if err != nil {
			return err
		}
		at = calendar.Later(at, now)
	}

	_, err := cs.Execute(ctx, Target{Key: to, At: at}, cmd, inherited)
	// The recipient does not know the sender, as when a restore has lost a parent's request for a child in another
	// district. Sending the message again would not help, and its failure would hold up the sender's later messages.
	if errors.Is(err, decider.ErrNotRelated) {
		cs.log.ErrorContext(ctx, "dropped a message between unrelated cases",
			"district", to.District, "case", to.Case.String(), "error", err)
		return nil
	}
	return err
}

// committedTo returns those of values to which an entry commits, under the names that they have in the entry. It skips
// a commitment whose value is missing, as after an erasure. entry may be nil, as for a sweep or a refused command.
func committedTo(entry *journal.Entry, values []store.PrivateValue) []store.PrivateValue {
	if entry == nil {
		return nil
	}

	var found []store.PrivateValue
	add := func(name string, commitment journal.Commitment) {
		for _, value := range values {
			if record.Commitment(value.Salt, value.Value) == commitment {
				found = append(found, store.PrivateValue{Name: name, Salt: value.Salt, Value: value.Value})
				return
			}
		}
	}

	for _, field := range entry.Data {
		if !field.Commitment.IsZero() { // a field that is not personal has its value in the entry itself
			add(field.Name, field.Commitment)
		}
	}
	for _, document := range entry.Documents {
		add(document.Name, document.Commitment)
	}
	if entry.OpensSuccessor() { // unlike a child, it has no parent that keeps these for it
		for _, extra := range entry.ExtraDocuments {
			add(record.ExtraDocumentWords(extra.Name), extra.Commitment)
		}
		add(record.ApplicantName, entry.Opening.Applicant)
		if i := slices.IndexFunc(values, func(v store.PrivateValue) bool { return v.Name == store.HandleName }); i >= 0 {
			found = append(found, values[i])
		}
	}
	if !entry.Reason.IsZero() {
		add(procedure.NeedReason, entry.Reason)
	}
	return found
}
