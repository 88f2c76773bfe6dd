package txn

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// Execute loads a case, fires its due timers, applies cmd and commits the result, retrying if another writer
// interferes. Background work uses it, for example to deliver a message from a parent case to its child. If cmd is nil,
// Execute commits only what is due from timers and from changes to the district's configuration.
//
// Personal values are stored outside the journal, separately for each case. If cmd comes from another case, the caller
// passes that case's personal values in inherited. Execute stores a copy of each value that the new entry refers to.
func (cs *Cases) Execute(
	ctx context.Context, target Target, cmd *decider.Command, inherited []store.PrivateValue,
) (Result, error) {
	tx, err := cs.Load(ctx, target)
	if err != nil {
		return Result{}, err
	}
	defer tx.Close()

	if target.Open != nil && tx.Loaded.Machine.Confidential {
		cmd.Named, err = cs.NamedOfficers(ctx, tx.Loaded.configLog, passedTexts(target.Open, cmd, inherited))
		if err != nil {
			return Result{}, err
		}
	}

	// If the decision used stale data, Commit reloads the case and returns false. The loop ends, because Commit returns
	// an error after too many reloads.
	for {
		if err := tx.MarkUnchanged(ctx, cmd, inherited); err != nil {
			return Result{}, err
		}
		if cmd != nil {
			cmd.Personal, err = cs.FormulaInputs(ctx, tx.Loaded.Machine, tx.Loaded.Case, inherited)
			if err != nil {
				return Result{}, err
			}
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

// FireTimers brings one case up to date by committing the entries that are due at or before now, such as the expiry of
// a timer.
func (cs *Cases) FireTimers(ctx context.Context, k store.Key, now time.Time) (Result, error) {
	return cs.Execute(ctx, Target{Key: k, At: now}, nil, nil)
}

// Send delivers a command from one case to a related case, for example to tell a parent that its child has ended. The
// command takes effect no earlier than sentAt. inherited holds the sending case's personal values. The recipient gets a
// copy of each value that its new entry refers to.
//
// The recipient may refuse the command, for example because the command no longer applies. Send then returns nil,
// because the sender could do nothing about it.
func (cs *Cases) Send(
	ctx context.Context, to store.Key, cmd *decider.Command, sentAt time.Time, inherited []store.PrivateValue,
) error {
	// The command takes effect now, when it is delivered. The exception is a read-only query, which delivers pending
	// commands in memory (InstantDelivery) and dates them when they were sent.
	at := sentAt
	if !cs.InstantDelivery {
		now, err := cs.Clock.Now(ctx)
		if err != nil {
			return err
		}
		at = calendar.Later(at, now)
	}

	_, err := cs.Execute(ctx, Target{Key: to, At: at}, cmd, inherited)
	// The recipient has no record of the sender, as when a restore has lost a parent's request for a child in another
	// district. Drop the message, because retrying would not help and would block the sender's later messages.
	if errors.Is(err, decider.ErrNotRelated) {
		cs.Log.ErrorContext(ctx, "dropped a message between unrelated cases",
			"district", to.District, "case", to.Case.String(), "error", err)
		return nil
	}
	return err
}

// committedTo selects the personal values that must be stored with a new entry. An entry does not contain personal
// values, but only a commitment of each. So committedTo returns the given values whose commitments appear in the entry.
// Each result is renamed to the name that the entry uses for it.
//
// A hash with no matching value is skipped, since the value may have been erased. If entry is nil, the result is nil.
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
		if !field.Commitment.IsZero() { // a non-personal field has no hash, because the entry holds its value
			add(field.Name, field.Commitment)
		}
	}
	for _, document := range entry.Documents {
		add(document.Name, document.Commitment)
	}
	// A case that is opened by a transfer also needs its own copy of the applicant's identity, and of the descriptions
	// of any extra documents. A child case does not, because its parent stores those values.
	if entry.OpensSuccessor() {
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
