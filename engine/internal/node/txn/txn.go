package txn

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// Request names the case to decide about, and the instant.
type Request struct {
	store.Key
	// At is the instant of the decision, the same for all retries. A case whose last
	// entry is later is decided at the instant of that entry.
	At time.Time
	// Row is the case row if the caller has just read it, else nil.
	Row *store.Row
	// Open is the empty case to open under a Version of Procedure or, if that is 0, under the one
	// in force. It is nil for an existing case.
	Open      *casefile.Case
	Procedure string
	Version   int
	// Number is the number of a child case to open. The store numbers all other cases.
	Number store.Number
	// Refold builds the case from its journal, because the row lacks what taking a move back needs.
	Refold bool
	// Fence is the lease's fencing token for background work, and 0 for a caller's command.
	Fence int64
	// InTx, if set, is called in the transaction of an accepted command. [Cases.CheckJoin] must allow it.
	InTx func(context.Context, *sql.Tx) error
}

// Result is the outcome of a transaction. A refused command is a result, not an error.
type Result struct {
	// Entries are the committed entries, including those that fell due before the command.
	Entries []casefile.Entry
	// Entry points to the command's own entry in Entries. It is nil if there is none.
	Entry *casefile.Entry
	// After is the case with Entries applied, Head is the hash of the last of them, and Number is
	// the case's number. All are zero if nothing was committed.
	After  *casefile.Case
	Head   [32]byte
	Number store.Number
	// Wake is the next instant at which something falls due, or zero for never.
	Wake time.Time
	// First is the command's entry if its id had been accepted before.
	First *store.Record
	// Refusal is set if the command was refused.
	Refusal *casefile.Refusal
}

// Txn takes one case from load to commit:
//
//	tx, err := cases.Load(ctx, request)
//	defer tx.Close()
//	for done := false; !done && err == nil; {
//		tx.Decide(cmd)
//		done, err = tx.Commit(ctx, private)
//	}
//
// It is optimistic. It locks the case within this process only, and the store detects
// other writers at the commit. A Txn is not safe for concurrent use.
type Txn struct {
	// Loaded is the case on which Decide works.
	Loaded *LoadedCase
	// Result is valid once Commit has reported done.
	Result Result

	cases    *Cases
	request  Request
	unlock   func()
	reloads  int
	command  *casefile.Command
	decision casefile.Decision
	rejected error // the refusal or error of the last Decide
}

// Load locks the case of a request and loads it, from the cache if possible. The caller
// must close the transaction.
func (cs *Cases) Load(ctx context.Context, r Request) (*Txn, error) {
	unlock, err := cs.locks.lock(ctx, r.Key)
	if err != nil {
		return nil, err
	}
	c, err := cs.load(ctx, &r, false)
	if err != nil {
		unlock()
		return nil, err
	}
	return &Txn{Loaded: c, cases: cs, request: r, unlock: unlock}, nil
}

// Close unlocks the case. It may be called more than once.
func (tx *Txn) Close() {
	if tx.unlock != nil {
		tx.unlock()
		tx.unlock = nil
	}
}

// Decide fires the timers that are due in the loaded case and then decides cmd. A nil cmd only
// fires the timers. Decide neither reads nor writes the store.
func (tx *Txn) Decide(cmd *casefile.Command) {
	c := tx.Loaded
	now := directory.AfterLastRecord(c.register, tx.request.At)
	tx.command = cmd
	tx.rejected = casefile.DecideIn(c.Machine, c.register, c.register.Timeline, c.Case, cmd, now, &tx.decision)
	tx.Result = Result{Wake: tx.decision.Wake, Entry: entryOf(cmd, tx.decision.Entries)}
}

// HasEntry reports whether the journal of the loaded case has the entry that base names. That includes the entries of
// timers that are due, because a query shows them before they are stored. Call it before Decide.
func (tx *Txn) HasEntry(ctx context.Context, base record.Base) (bool, error) {
	c := tx.Loaded
	if base.Seq < c.Case.Seq {
		for rec, err := range tx.cases.store.Journal(ctx, tx.request.District, tx.request.Case, base.Seq-1) {
			return err == nil && record.NewBase(rec.Seq, rec.Hash) == base, err
		}
		return false, nil
	}
	seq, head := c.Case.Seq, c.head
	if base.Seq > seq {
		tx.Decide(nil)
		for i := 0; i < len(tx.decision.Entries) && seq < base.Seq; i++ {
			rec, err := record.EncodeEntry(head, &tx.decision.Entries[i])
			if err != nil {
				return false, err
			}
			seq, head = rec.Seq, rec.Hash
		}
	}
	return record.NewBase(seq, head) == base, nil
}

// Commit makes the decision durable, and stores private with the command's entry. If the
// decision rested on a stale case or register, Commit reloads the case and reports not
// done: the caller must decide again. Otherwise it closes the transaction.
func (tx *Txn) Commit(ctx context.Context, private []store.PrivateValue) (done bool, err error) {
	stale, err := tx.tryCommit(ctx, private)
	if stale && err == nil {
		return false, tx.Reload(ctx)
	}
	tx.Close()
	return err == nil, err
}

// tryCommit commits the decision, if it has entries, and completes Result.
func (tx *Txn) tryCommit(ctx context.Context, private []store.PrivateValue) (stale bool, err error) {
	if err := tx.refuseErasedFiles(ctx); err != nil {
		return false, err
	}
	isEmpty := len(tx.decision.Entries) == 0
	if tx.rejected != nil || isEmpty {
		if stale, err = tx.verify(ctx); stale || err != nil || tx.Result.First != nil {
			return stale, err
		}
	}
	if tx.rejected != nil && !errors.As(tx.rejected, &tx.Result.Refusal) {
		return false, tx.rejected
	}
	if isEmpty {
		return false, nil
	}
	change, err := tx.encode(private)
	if err != nil {
		return false, err
	}
	cs := tx.cases
	key := tx.request.Key
	known := tx.Loaded.register
	if known.HasLeft() && cs.epochs.IsGuarding() {
		if latest, err := cs.registers.Refresh(ctx, key.District); err != nil || latest != known {
			return true, err
		}
		return false, fmt.Errorf("%q: %w", key.District, register.ErrLeft)
	}
	if err := cs.registers.CheckPins(ctx, known); err != nil {
		return false, err
	}
	seen := cs.epochs.LastSeen(key.District)
	out, err := tx.send(ctx, change)
	if err != nil || out.Kind != store.Won {
		cs.cache.remove(key)
	}
	switch {
	case err != nil:
		return false, err
	case out.Kind == store.Replayed:
		tx.Result = Result{First: new(out.First)}
		return false, nil
	case out.Kind == store.Conflict:
		if tx.Loaded.fromCache {
			cs.cache.markShared(key.District, cs.localNow())
		}
		if out.Seq == change.Expect || out.Register < known.Position {
			err = cs.epochs.CheckRegister(ctx, known)
		}
		if err != nil {
			return true, err
		}
		_, err = cs.registers.Refresh(ctx, key.District)
		return true, err
	}
	cs.epochs.CheckPosition(ctx, known, seen, out.Position, out.Position+int64(len(change.Entries))-1)
	if change.Expect == 0 {
		change.Row.Number.Count = out.Count
	}
	tx.Result.Entries = tx.decision.Entries
	tx.Result.After = tx.decision.After()
	tx.Result.Number = change.Row.Number
	tx.Result.Head = change.Entries[len(change.Entries)-1].Hash
	cs.cache.put(change.Row, cs.localNow())
	cs.onCommit(Committed{
		Key: record.KeyOf(&change.Row), First: out.Position, Entries: tx.Result.Entries, Records: change.Entries,
		After: tx.Result.After, Wake: change.Row.Wake,
	})
	return false, nil
}

// refuseErasedFiles turns the decision into a refusal if the command issues a file that was erased.
func (tx *Txn) refuseErasedFiles(ctx context.Context) error {
	e := tx.Result.Entry
	if e == nil || len(e.IssuedFiles) == 0 {
		return nil
	}
	private, err := tx.cases.store.Private(ctx, tx.request.District, tx.request.Case)
	if err != nil {
		return err
	}
	for _, issued := range e.IssuedFiles {
		if !slices.Contains(e.Documents, issued) && record.Find(private, issued.Commitment) == nil {
			tx.rejected = casefile.NoFileToIssue(tx.Loaded.Machine, tx.Loaded.Case, e.Event, issued.Name)
			tx.decision.Entries, tx.Result = nil, Result{}
			break
		}
	}
	return nil
}

// verify rechecks a refusal or an empty decision, because otherwise only a commit
// detects stale input. The case may have changed since it was cached, or the register
// may have grown. A command may also be refused because it was accepted before; then
// verify sets Result.First.
func (tx *Txn) verify(ctx context.Context) (stale bool, err error) {
	if !tx.Loaded.fromStore {
		return true, nil
	}
	if tx.rejected == nil {
		return false, nil
	}
	if tx.command != nil && tx.command.ID != "" {
		first, err := tx.cases.store.Command(ctx, tx.request.District, uuid.MustParse(tx.command.ID))
		if err == nil {
			tx.Result = Result{First: &first}
			return false, nil
		}
		if !errors.Is(err, store.ErrNotFound) {
			return false, err
		}
	}
	latest, err := tx.cases.registers.Refresh(ctx, tx.request.District)
	return latest != tx.Loaded.register, err
}

// encode turns the decision into a change for the store.
func (tx *Txn) encode(private []store.PrivateValue) (change store.Change, err error) {
	c, entries := tx.Loaded, tx.decision.Entries
	change = store.Change{Expect: c.Case.Seq, Since: c.Case.At, Register: c.register.Position, Epoch: c.register.Epoch().At, Fence: tx.request.Fence}
	head := c.head
	for i := range entries {
		rec, err := record.EncodeEntry(head, &entries[i])
		if err != nil {
			return change, err
		}
		head = rec.Hash
		change.Entries = append(change.Entries, rec)
	}
	if change.Row, err = record.EncodeCase(tx.decision.After(), head); err != nil {
		return change, err
	}
	change.Row.Wake = tx.decision.Wake
	change.Row.Number = c.Number
	if change.Expect == 0 {
		if change.Row.Number = tx.request.Number; change.Row.Number.Count == 0 {
			change.Row.Number.Series = c.register.Series(entries[0].At, c.Machine.Confidential)
		}
	}
	if own := tx.Result.Entry; own != nil {
		for i := range private {
			private[i].Seq = own.Seq
		}
		change.Private = append(record.SearchValuesOf(c.Machine, own, private), private...)
	}
	found, err := tx.searchValues()
	change.Private = append(change.Private, found...)
	return change, err
}

// searchValues returns the search values of the decided entries.
func (tx *Txn) searchValues() (found []store.PrivateValue, err error) {
	m := tx.Loaded.Machine
	c := tx.decision.After()
	entries := tx.decision.Entries
	for i := range entries {
		if e := &entries[i]; e.Migration != nil {
			c = tx.Loaded.Case.Clone()
			for j := range entries[:i+1] {
				if err := casefile.Apply(c, &entries[j]); err != nil {
					return nil, err
				}
			}
			m = tx.command.Target(e)
		}
		found = append(found, record.EntrySearchValues(m, c, &entries[i])...)
	}
	return found, nil
}

// IsFromCache reports whether the loaded case is the one that this node wrote last. Another node may have changed it
// since, so whoever rejects a command before Decide must first Reload and look again.
func (tx *Txn) IsFromCache() bool { return tx.Loaded.fromCache }

// Reload reads the case from the store for another decision.
func (tx *Txn) Reload(ctx context.Context) (err error) {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("%w: %w", store.ErrUnavailable, err)
	}
	if tx.reloads > concurrent.Retries { // the first reload may only have replaced a cached row
		return fmt.Errorf("case %s: %w", tx.request.Case, concurrent.ErrOvertaken)
	}
	tx.reloads++
	tx.Loaded, err = tx.cases.load(ctx, &tx.request, true)
	return err
}

// entryOf returns the entry that cmd made, or nil. A message between cases has no command
// id, so its entry is recognised by kind and event.
func entryOf(cmd *casefile.Command, entries []casefile.Entry) *casefile.Entry {
	if cmd == nil {
		return nil
	}
	for i := range entries {
		e := &entries[i]
		if cmd.ID != "" {
			if e.Command == cmd.ID {
				return e
			}
			continue
		}
		switch e.Kind {
		case casefile.Opened, casefile.ChildEnded, casefile.Notified, casefile.Erased, casefile.Corrected:
			if e.Event == cmd.Event {
				return e
			}
		}
	}
	return nil
}
