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
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// Target names the case to decide about, and the instant.
type Target struct {
	store.Key
	// At is the instant of the decision, the same for all retries. A case whose last
	// entry is later is decided at the instant of that entry.
	At time.Time
	// Open is the empty case to open. It is nil for an existing case.
	Open *casefile.Case
	// Procedure is the name of the procedure under which Open is opened.
	Procedure string
	// Version is the version of Procedure, or 0 for the one in force.
	Version int
	// Number is the number of a child case to open. The store numbers all other cases.
	Number store.Number
	// Fence is the lease's fencing token for background work, and 0 for a caller's command.
	Fence int64
	// InTx, if set, is called in the transaction of an accepted command. [Cases.CheckJoin] must allow it.
	InTx func(context.Context, *sql.Tx) error
}

// Result is the outcome of a transaction. A refused command is a result, not an error.
type Result struct {
	// Entries are the committed entries, including those that fell due before the command.
	Entries []journal.Entry
	// Entry points to the command's own entry in Entries. It is nil if there is none.
	Entry *journal.Entry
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
//	tx, err := cases.Load(ctx, target)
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

	cases            *Cases
	target           Target
	unlock           func()
	unlockAssignment func() // nil unless LockAssignment has succeeded
	reloads          int
	command          *decider.Command
	decision         decider.Decision
	rejected         error // the refusal or error of the last Decide
}

// Load locks the case of a target and loads it, from the cache if possible. The caller
// must close the transaction.
func (cs *Cases) Load(ctx context.Context, target Target) (*Txn, error) {
	unlock, err := cs.locks.lock(ctx, target.Key)
	if err != nil {
		return nil, err
	}

	loaded, err := cs.load(ctx, &target, false)
	if err != nil {
		unlock()
		return nil, err
	}
	return &Txn{Loaded: loaded, cases: cs, target: target, unlock: unlock}, nil
}

// Close releases the locks of the transaction. It may be called more than once.
func (tx *Txn) Close() {
	if tx.unlockAssignment != nil {
		tx.unlockAssignment()
		tx.unlockAssignment = nil
	}
	if tx.unlock != nil {
		tx.unlock()
		tx.unlock = nil
	}
}

// Decide fires the timers that are due in the loaded case and then decides cmd. A nil cmd only
// fires the timers. Decide neither reads nor writes the store.
func (tx *Txn) Decide(cmd *decider.Command) {
	loaded := tx.Loaded
	reg := loaded.configLog
	now := directory.AfterLastRecord(reg, tx.target.At)

	tx.command = cmd
	tx.rejected = decider.DecideIn(loaded.Machine, reg, reg.Timeline, loaded.Case, cmd, now, &tx.decision)
	tx.Result = Result{Wake: tx.decision.Wake, Entry: entryOf(cmd, tx.decision.Entries)}
}

// Candidates returns the officers among whom the caller may choose an assignee for the command of the last Decide; see
// [decider.Decision.Candidates]. It returns nil if that command was rejected.
func (tx *Txn) Candidates() []string {
	if tx.rejected != nil {
		return nil
	}
	return tx.decision.Candidates
}

// LockAssignment waits until no other transaction of this process is assigning a case in a district, and keeps the
// others waiting until tx is closed. Commands that come together would otherwise count the same open cases, and all
// choose the same officer. It may be called more than once.
func (tx *Txn) LockAssignment(ctx context.Context, district string) error {
	if tx.unlockAssignment != nil {
		return nil
	}

	var err error
	tx.unlockAssignment, err = tx.cases.assignments.lock(ctx, store.Key{District: district})
	return err
}

// HasEntry reports whether the journal of the loaded case has the entry that base names. That includes the entries of
// timers that are due, because a query shows them before they are stored. Call it before Decide.
func (tx *Txn) HasEntry(ctx context.Context, etag record.ETag) (bool, error) {
	switch lastSeq := tx.Loaded.Case.Seq; {
	case etag.Seq < lastSeq:
		return tx.hasEarlierEntry(ctx, etag)
	case etag.Seq > lastSeq:
		return tx.hasDueEntry(etag)
	default:
		return record.NewETag(lastSeq, tx.Loaded.head) == etag, nil
	}
}

// hasEarlierEntry is HasEntry for an entry before the last. The loaded case has only the hash of the last, so it reads
// the journal.
func (tx *Txn) hasEarlierEntry(ctx context.Context, etag record.ETag) (bool, error) {
	for rec, err := range tx.cases.store.Journal(ctx, tx.target.District, tx.target.Case, etag.Seq-1) {
		if err != nil {
			return false, err
		}
		return record.NewETag(rec.Seq, rec.Hash) == etag, nil
	}
	return false, nil
}

// hasDueEntry is HasEntry for an entry after the last. It fires the due timers in memory, and hashes their entries.
func (tx *Txn) hasDueEntry(etag record.ETag) (bool, error) {
	seq := tx.Loaded.Case.Seq
	head := tx.Loaded.head

	tx.Decide(nil)
	for i := 0; i < len(tx.decision.Entries) && seq < etag.Seq; i++ {
		rec, err := record.EncodeEntry(head, &tx.decision.Entries[i])
		if err != nil {
			return false, err
		}
		seq = rec.Seq
		head = rec.Hash
	}
	return record.NewETag(seq, head) == etag, nil
}

// Commit makes the decision durable, and stores private with the command's entry. If the
// decision rested on a stale case or register, Commit reloads the case and reports not
// done: the caller must decide again. Otherwise it closes the transaction.
func (tx *Txn) Commit(ctx context.Context, private []store.PrivateValue) (done bool, err error) {
	stale, err := tx.tryCommit(ctx, private)
	if err != nil {
		tx.Close()
		return false, err
	}
	if stale {
		return false, tx.Reload(ctx)
	}

	tx.Close()
	return true, nil
}

// tryCommit makes one attempt to store the decision of the last Decide, and completes tx.Result. It ends in one of
// these ways:
//
//   - stale: the decision may rest on an outdated case or register. The caller must reload the case and decide again.
//   - A retry: the command's id was accepted before. Nothing is stored, and Result has only First.
//   - A refusal: Result.Refusal is set, and the decision's entries, if any, are stored.
//   - A success: the entries are stored, or the decision has none, as when a sweep finds nothing due.
//   - An error, which overrides stale. After an error of the write itself, the entries may be stored all the same.
func (tx *Txn) tryCommit(ctx context.Context, private []store.PrivateValue) (stale bool, err error) {
	// This comes first, because it can turn an accepted command into a refusal without entries, which the steps below
	// then treat like any other.
	if err := tx.refuseErasedFiles(ctx); err != nil {
		return false, err
	}

	// A write would detect outdated input, and a command id that was accepted before. But an empty decision writes
	// nothing, and most rejected commands write no entry under their id. So verify makes sure that the case was read
	// from the store. For a rejection only, it then looks for an earlier acceptance and for a newer register.
	hasEntries := len(tx.decision.Entries) > 0
	if tx.rejected != nil || !hasEntries {
		stale, err := tx.verify(ctx)
		if err != nil {
			return false, err
		}
		if stale {
			return true, nil
		}
		// verify has found that the rejected command was accepted before. The caller gets that first result in place
		// of the rejection. Any other entries are dropped; they stay due, so a later decision makes them again.
		if tx.Result.First != nil {
			return false, nil
		}
	}

	// A refusal means that the rules forbid the command. It is a result and not an error, and can still have entries
	// to store: those of the timers that fired before the command, and the record of a refusal by the loop policy. Any
	// other error of Decide means that it could not decide, for example because the register lacks the case's
	// calendar, so nothing is stored.
	if tx.rejected != nil {
		refusal, isRefusal := errors.AsType[*casefile.Refusal](tx.rejected)
		if !isRefusal {
			return false, tx.rejected
		}
		tx.Result.Refusal = refusal
	}

	if !hasEntries {
		return false, nil
	}
	return tx.write(ctx, private)
}

// write sends the entries of the decision to the store, and acts on the outcome. Its results are those of tryCommit.
func (tx *Txn) write(ctx context.Context, private []store.PrivateValue) (stale bool, err error) {
	cases := tx.cases
	key := tx.target.Key
	known := tx.Loaded.configLog

	change, err := tx.encode(private)
	if err != nil {
		return false, err
	}

	// A district that has moved to another database is closed here. It may have been reopened
	// since its register was read, so read it again before refusing. A node without a guard
	// only copies or projects, and may still write.
	if known.HasLeft() && cases.epochs.IsGuarding() {
		latest, err := cases.configLogs.Refresh(ctx, key.District)
		if err != nil {
			return false, err
		}
		if latest != known {
			return true, nil
		}
		return false, fmt.Errorf("%q: %w", key.District, configlog.ErrLeft)
	}

	// A restore during this call may have ended the caller's session.
	if err := cases.configLogs.CheckPins(ctx, known); err != nil {
		return false, err
	}

	// Read the end of the log before sending. Later, a concurrent commit could have moved it
	// past ours, which would look like a rollback.
	logEnd := cases.epochs.LastSeen(key.District)
	outcome, err := tx.send(ctx, change)
	if err != nil {
		cases.written.Delete(key) // the change may have been stored all the same
		return false, err
	}

	switch outcome.Kind {
	case store.Replayed:
		// The first acceptance may be missing from the cached case, as when another node has made it.
		cases.written.Delete(key)
		tx.Result = Result{First: new(outcome.First)}
		return false, nil
	case store.Conflict:
		cases.written.Delete(key)
		return true, tx.prepareRetry(ctx, &change, &outcome)
	default: // store.Won, because send returns store.Failed as an error
		lastPosition := outcome.Position + int64(len(change.Entries)) - 1
		cases.epochs.CheckPosition(ctx, known, logEnd, outcome.Position, lastPosition)
		tx.finish(&change, &outcome)
		return false, nil
	}
}

// prepareRetry brings the node up to date after the store has answered a change with a conflict.
func (tx *Txn) prepareRetry(ctx context.Context, change *store.Change, conflict *store.Outcome) error {
	cases := tx.cases
	district := tx.target.District
	known := tx.Loaded.configLog

	// A conflict on a cached case suggests that another node writes to this district too. More cached cases would then
	// cause more conflicts, so markShared pauses the caching.
	if tx.Loaded.fromCache {
		cases.written.markShared(district, cases.localNow())
	}

	// A conflict usually means that another writer changed the case. If the case is still at the
	// expected seq, either the register has grown or the database was restored. A stored register
	// that is shorter than the one that was read points to a restore, too. CheckConfigLog begins a new
	// epoch if the store has indeed lost the register on which the decision rested.
	caseUnchanged := conflict.Seq == change.Expect
	configLogShrank := conflict.ConfigLog < known.Position
	if caseUnchanged || configLogShrank {
		if err := cases.epochs.CheckConfigLog(ctx, known); err != nil {
			return err
		}
	}

	_, err := cases.configLogs.Refresh(ctx, district)
	return err
}

// finish completes tx.Result for a change that is durable, offers its case to the cache, and reports the change to
// Config.OnCommit.
func (tx *Txn) finish(change *store.Change, won *store.Outcome) {
	if isOpening := change.Expect == 0; isOpening {
		change.Row.Number.Count = won.Count // the store numbers a new case, or returns the count that a child brought
	}

	tx.Result.Entries = tx.decision.Entries
	// The case outlives the transaction in the cache. A pointer into tx would keep tx alive, and with it every earlier
	// state of the case. The copy takes over the slices of the decision, which is not used again.
	tx.Result.After = new(*tx.decision.After())
	tx.Result.Number = change.Row.Number
	tx.Result.Head = change.Entries[len(change.Entries)-1].Hash

	cases := tx.cases
	written := writtenCase{file: tx.Result.After, number: tx.Result.Number, head: tx.Result.Head}
	cases.written.remember(tx.target.Key, written, cases.localNow())
	cases.onCommit(Committed{
		Key:     record.KeyOf(&change.Row),
		First:   won.Position,
		Entries: tx.Result.Entries,
		Records: change.Entries,
		After:   tx.Result.After,
		Wake:    change.Row.Wake,
	})
}

// refuseErasedFiles turns the decision into a refusal if the command issues a file that was erased. Decide cannot
// know that, because it reads no private values. All entries of the decision are dropped, including those of timers,
// which stay due.
func (tx *Txn) refuseErasedFiles(ctx context.Context) error {
	entry := tx.Result.Entry // nil if there is no command, or if it made no entry
	if entry == nil || len(entry.IssuedFiles) == 0 {
		return nil
	}

	private, err := store.PrivateOf(ctx, tx.cases.store, tx.target.District, tx.target.Case)
	if err != nil {
		return err
	}

	for _, issued := range entry.IssuedFiles {
		if slices.Contains(entry.Documents, issued) {
			continue // it is handed in with this command, so it is not stored yet
		}
		// The case keeps the commitment of an erased file, but no private value matches it any more.
		if record.Find(private, issued.Commitment) == nil {
			tx.rejected = decider.NoFileToIssue(tx.Loaded.Machine, tx.Loaded.Case, entry.Event, issued.Name)
			tx.decision.Entries = nil
			tx.Result = Result{}
			return nil
		}
	}
	return nil
}

// verify rechecks a rejected command or an empty decision, because otherwise only a commit detects stale input. Both
// count as stale unless the case was read from the store for this decision. Then, if a rejected command was accepted
// before, verify sets Result.First. Any other rejection is stale if the register has grown.
func (tx *Txn) verify(ctx context.Context) (stale bool, err error) {
	// A case from the cache may be outdated, and a case to be opened may exist already. Reload
	// always reads the store, so this happens at most once in a transaction.
	if !tx.Loaded.fromStore {
		return true, nil
	}
	// Nothing was due, and there is no rejection that a newer register could overturn.
	if tx.rejected == nil {
		return false, nil
	}

	// A retry finds the case as its first attempt left it, where the move may no longer be allowed.
	// It must get the first result all the same. A sweep has no command and a message between cases has no id,
	// so neither can be looked up.
	if tx.command != nil && tx.command.ID != "" {
		first, err := tx.cases.store.Command(ctx, tx.target.District, uuid.MustParse(tx.command.ID))
		if err == nil {
			tx.Result = Result{First: &first}
			return false, nil
		}
		if !errors.Is(err, store.ErrNotFound) {
			return false, err
		}
	}

	// A new record of the register may allow the command. Refresh returns the same pointer if there is none.
	latest, err := tx.cases.configLogs.Refresh(ctx, tx.target.District)
	if err != nil {
		return false, err
	}
	return latest != tx.Loaded.configLog, nil
}

// encode turns the decision into a change for the store.
func (tx *Txn) encode(private []store.PrivateValue) (store.Change, error) {
	loaded := tx.Loaded
	entries := tx.decision.Entries
	change := store.Change{
		Expect:    loaded.Case.Seq,
		Since:     loaded.Case.At,
		ConfigLog: loaded.configLog.Position,
		Epoch:     loaded.configLog.Epoch().At,
		Fence:     tx.target.Fence,
	}

	head := loaded.head
	for i := range entries {
		rec, err := record.EncodeEntry(head, &entries[i])
		if err != nil {
			return store.Change{}, err
		}
		head = rec.Hash
		change.Entries = append(change.Entries, rec)
	}

	row, err := record.RowOf(tx.decision.After())
	if err != nil {
		return store.Change{}, err
	}
	row.Wake = tx.decision.Wake
	row.Number = tx.number()
	change.Row = row

	// The private values belong to the command's own entry. A refusal that leaves no such entry stores none.
	if own := tx.Result.Entry; own != nil {
		for i := range private {
			private[i].Seq = own.Seq
		}
		change.Private = append(record.SearchValuesOf(loaded.Machine, own, private), private...)
	}

	searchValues, err := tx.searchValues()
	if err != nil {
		return store.Change{}, err
	}
	change.Private = append(change.Private, searchValues...)
	return change, nil
}

// number returns the case's number for its row. A new case that is no child gets only a series here, because the store
// assigns the count at the commit.
func (tx *Txn) number() store.Number {
	loaded := tx.Loaded
	if isOpening := loaded.Case.Seq == 0; !isOpening {
		return loaded.Number
	}

	number := tx.target.Number
	if number.Count == 0 {
		number.Series = loaded.configLog.Series(tx.decision.Entries[0].At, loaded.Machine.Confidential)
	}
	return number
}

// searchValues returns [record.EntrySearchValues] for the decided entries. encode adds those of the private values.
func (tx *Txn) searchValues() ([]store.PrivateValue, error) {
	machine := tx.Loaded.Machine
	after := tx.decision.After()
	entries := tx.decision.Entries

	var found []store.PrivateValue
	for i := range entries {
		entry := &entries[i]

		// A migration indexes all values of the case anew, under the new version. It needs the case as it is right
		// after that entry, and the decision keeps only the case after the last. Later entries are under the new
		// version too. Timers do not migrate a case, so there is a command.
		if entry.Migration != nil {
			after = tx.Loaded.Case.Clone()
			for j := range entries[:i+1] {
				if err := casefile.Apply(after, &entries[j]); err != nil {
					return nil, err
				}
			}
			machine = tx.command.Target(entry)
		}
		found = append(found, record.EntrySearchValues(machine, after, entry)...)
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
	if tx.reloads > concurrent.Retries { // the first reload may only have replaced a cached case
		return fmt.Errorf("case %s: %w", tx.target.Case, concurrent.ErrOvertaken)
	}

	tx.reloads++
	tx.Loaded, err = tx.cases.load(ctx, &tx.target, true)
	return err
}

// entryOf returns the entry that cmd made, or nil.
func entryOf(cmd *decider.Command, entries []journal.Entry) *journal.Entry {
	if cmd == nil {
		return nil
	}

	for i := range entries {
		if isEntryOf(cmd, &entries[i]) {
			return &entries[i]
		}
	}
	return nil
}

// isEntryOf reports whether cmd made an entry. A message between cases has no command id, so its entry is recognised
// by kind and event.
func isEntryOf(cmd *decider.Command, entry *journal.Entry) bool {
	if cmd.ID != "" {
		return entry.Command == cmd.ID
	}

	switch entry.Kind {
	case journal.Opened, journal.ChildEnded, journal.Notified, journal.Erased, journal.Corrected:
		return entry.Event == cmd.Event
	default:
		return false
	}
}
