package txn

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// Target identifies the case that a transaction changes, and the time of the change.
type Target struct {
	store.Key
	// At is the time at which the command is decided, and is reused for retries. If the case's last entry is later than
	// At, that entry's time is used instead.
	At time.Time
	// Open is an empty case if the transaction opens a new case. It is nil for an existing case.
	Open *casefile.Case
	// Procedure is the name of the new case's procedure.
	Procedure string
	// Version is the version of Procedure, or 0 for the version in force.
	Version int
	// Number is the number of a new child case. It is zero for other new cases, which the store numbers.
	Number store.Number
	// Guess makes the transaction fail with store.ErrNotFound if the case in Key is not the one that the caller meant.
	Guess Guess
	// Fence is the fencing token of the lease under which background work runs. It is 0 for a caller's command.
	Fence int64
	// InTx, if not nil, runs the caller's own SQL in the database transaction that commits an accepted command. It
	// receives what is about to be committed. Set it only if [Cases.CheckJoin] returns nil.
	InTx func(context.Context, *sql.Tx, Accepted) error
}

// Result is the outcome of a transaction on a case. A refused command is reported in Refusal, not as an error.
type Result struct {
	// Entries holds the committed entries, including those of timers that fired before the command.
	Entries []journal.Entry
	// Entry points to the command's own entry in Entries. It is nil if no command made an entry.
	Entry *journal.Entry
	// After is the state of the case after the new entries. Head is the hash of the last entry, and Number is the
	// case's number. All three are zero if nothing was committed.
	After  *casefile.Case
	Head   [32]byte
	Number store.Number
	// Wake is the next time at which something falls due in the case, such as a timer. It is zero if nothing will.
	Wake time.Time
	// First is set if the command is a retry of one that was already accepted. It is the entry of that first attempt.
	First *store.Record
	// Refusal is set if the command was refused.
	Refusal *casefile.Refusal
}

// Txn is a transaction on one case. It loads the case, decides which entries a command adds to the journal, and commits
// those entries:
//
//	tx, err := cases.Load(ctx, target)
//	defer tx.Close()
//	for done := false; !done && err == nil; {
//		tx.Decide(cmd)
//		done, err = tx.Commit(ctx, private)
//	}
//
// Txn uses optimistic concurrency. It locks the case only within this process, and the store detects other writers at
// commit time. A Txn is not safe for concurrent use.
type Txn struct {
	// Loaded is the state of the case that Decide starts from.
	Loaded *LoadedCase
	// Result is valid once Commit has returned true.
	Result Result
	// Claim is committed with the command's entry, if the command is accepted. If another case has claimed the same name
	// first, Commit returns false, and the caller must renew Claim and whatever it protects.
	Claim store.Claim

	cases            *Cases
	target           Target
	unlock           func()
	unlockAssignment func() // nil unless LockAssignment has succeeded
	reloads          int
	command          *decider.Command
	decision         decider.Decision
	rejected         error // the refusal or error from the last call to Decide
}

// Load begins a transaction on the target case. It locks the case within this process and loads it, from the cache if
// possible. The caller must call [Txn.Close].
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

// Decide works out the entries for [Txn.Commit] to store. It fires the loaded case's due timers and then applies cmd;
// if cmd is nil, it only fires the timers. Decide neither reads nor writes the store. Commit reports any refusal or
// error.
func (tx *Txn) Decide(cmd *decider.Command) {
	loaded := tx.Loaded
	configLog := loaded.configLog
	now := directory.AfterLastRecord(configLog, tx.target.At)

	tx.command = cmd
	tx.rejected = decider.DecideIn(loaded.Machine, configLog, configLog.Timeline, loaded.Case, cmd, now, &tx.decision)
	tx.Result = Result{Wake: tx.decision.Wake, Entry: entryOf(cmd, tx.decision.Entries)}
}

// IsAccepted reports whether the last call to [Txn.Decide] accepted its command.
func (tx *Txn) IsAccepted() bool { return tx.rejected == nil }

// MachineAfter returns the procedure that the case follows after the command that [Txn.Decide] has accepted. Correcting
// the time of receipt can migrate the case to another version.
func (tx *Txn) MachineAfter() *procedure.Machine {
	entry := tx.Result.Entry
	if entry.Correction != nil && tx.decision.After().RulesHash != tx.Loaded.Machine.RulesHash {
		return tx.command.Versions.For(entry.Kind)
	}
	return tx.Loaded.Machine
}

// Candidates returns the officers to whom the case could be assigned automatically after the last call to [Txn.Decide].
// The caller picks one and calls Decide again; see [decider.Decision.Candidates]. The result is empty if the command
// was rejected or no automatic assignment is needed.
func (tx *Txn) Candidates() []string {
	if tx.rejected != nil {
		return nil
	}
	return tx.decision.Candidates
}

// LockAssignment takes this process's lock on the automatic assignment of cases in a district, and holds it until tx is
// closed. Without the lock, concurrent commands would see the same workloads and all choose the same officer. If tx
// already holds an assignment lock, LockAssignment does nothing.
func (tx *Txn) LockAssignment(ctx context.Context, district string) error {
	if tx.unlockAssignment != nil {
		return nil
	}

	var err error
	tx.unlockAssignment, err = tx.cases.assignments.lock(ctx, store.Key{District: district})
	return err
}

// HasEntry reports whether the case's journal contains the entry that an ETag identifies by sequence number and hash.
// It is used to check the If-Match condition of a command. Call it before [Txn.Decide].
//
// A client that reads a case also sees the entries of timers that are due, even before those entries are stored.
// HasEntry therefore accepts their ETags too.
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

// hasEarlierEntry reports whether an ETag matches an earlier entry in the case's journal. The caller must have checked
// that etag.Seq is below the case's latest sequence number. The entry is read from the store, because the loaded case
// has only the hash of its latest entry.
func (tx *Txn) hasEarlierEntry(ctx context.Context, etag record.ETag) (bool, error) {
	for rec, err := range tx.cases.Store.Journal(ctx, tx.target.District, tx.target.Case, etag.Seq-1) {
		if err != nil {
			return false, err
		}
		return record.NewETag(rec.Seq, rec.Hash) == etag, nil
	}
	return false, nil
}

// hasDueEntry reports whether an ETag matches an entry that is not stored yet, but that a due timer will add. A client
// can hold such an ETag, because reading a case shows its due timers as already fired.
//
// To compute those entries, hasDueEntry calls [Txn.Decide], which overwrites the result of any earlier call.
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

// Commit stores the entries from the last call to [Txn.Decide], completes tx.Result and closes the transaction. private
// holds the command's personal values, which are stored outside the journal.
//
// If the decision may have used a stale case or configuration, Commit reloads the case and returns false instead. The
// caller must then call Decide and Commit again.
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

// tryCommit makes one attempt to store the entries from the last call to Decide, and completes tx.Result. The possible
// outcomes are:
//
//   - Stale: the decision may have used an outdated case or configuration. The caller must reload the case and decide
//     again.
//   - Retry: a command with the same id was already accepted. Nothing is stored, and only Result.First is set.
//   - Refusal: Result.Refusal is set. Any entries, such as those of due timers, are still stored.
//   - Success: the entries are stored, if there are any.
//   - Error: err is not nil, and the first result is meaningless. If the write itself failed, the entries may still
//     have been stored.
func (tx *Txn) tryCommit(ctx context.Context, private []store.PrivateValue) (stale bool, err error) {
	// Do this first, because it can turn an accepted command into a refusal without entries, which the code below
	// handles like any other refusal.
	if err := tx.refuseErasedFiles(ctx); err != nil {
		return false, err
	}

	// When the store writes a command's entry, it detects both a stale case and a repeated command id. But an empty
	// decision writes nothing, and most rejected commands write no entry under their id. So make both checks here.
	hasEntries := len(tx.decision.Entries) > 0
	if tx.rejected != nil || !hasEntries {
		stale, err := tx.verify(ctx)
		if err != nil {
			return false, err
		}
		if stale {
			return true, nil
		}
		// The rejected command is a retry of an accepted command, so return the original result instead of the
		// rejection. Any timer entries are dropped. The timers remain due, so a later decision produces the entries
		// again.
		if tx.Result.First != nil {
			return false, nil
		}
	}

	// A refusal means that the rules forbid the command. It is a result and not an error, and there may still be
	// entries to store, such as those of timers that fired first.
	//
	// Any other error means that Decide failed, for example because the case's calendar is missing. Nothing is stored
	// then.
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

// write sends the transaction's new journal entries and their personal values to the store, and updates tx.Result and
// the cache according to the outcome. It returns true if the case or the district's configuration has changed since it
// was loaded. The caller must then compute the entries again.
func (tx *Txn) write(ctx context.Context, private []store.PrivateValue) (stale bool, err error) {
	cases := tx.cases
	key := tx.target.Key
	known := tx.Loaded.configLog

	change, err := tx.encode(private)
	if err != nil {
		return false, err
	}

	// A district that was relocated to another database accepts no writes here. It may have been reopened meanwhile, so
	// refresh its configuration before refusing.
	//
	// Temporary nodes that only copy a store or answer a query are exempt. For them, IsGuarding is false.
	if known.HasLeft() && cases.Epochs.IsGuarding() {
		latest, err := cases.ConfigLogs.Refresh(ctx, key.District)
		if err != nil {
			return false, err
		}
		if latest != known {
			return true, nil
		}
		return false, fmt.Errorf("%q: %w", key.District, configlog.ErrLeft)
	}

	// Fail if a database restore has signed out all users since the caller was authenticated.
	if err := cases.ConfigLogs.CheckPins(ctx, known); err != nil {
		return false, err
	}

	// CheckPosition below detects a database rollback by testing whether the new entries reused log positions that this
	// node had already seen. Note the last seen position before sending, because a concurrent commit could advance it
	// afterwards and cause a false alarm.
	logEnd := cases.Epochs.LastSeen(key.District)
	outcome, err := tx.send(ctx, change)
	if err != nil {
		cases.written.Delete(key) // the change may have been stored despite the error
		return false, err
	}

	switch outcome.Kind {
	case store.Replayed:
		// The cached case may lack the command's first attempt, as when another node committed it.
		cases.written.Delete(key)
		tx.Result = Result{First: new(outcome.First)}
		return false, nil
	case store.Conflict:
		cases.written.Delete(key)
		return true, tx.prepareRetry(ctx, &change, &outcome)
	default: // store.Won, because send returns store.Failed as an error
		lastPosition := outcome.Position + int64(len(change.Entries)) - 1
		cases.Epochs.CheckPosition(ctx, known, logEnd, outcome.Position, lastPosition)
		tx.finish(&change, &outcome)
		return false, nil
	}
}

// prepareRetry prepares for another attempt after the store has rejected a commit as a conflict. A conflict means that
// the case or the district's configuration is not as the decision assumed. A restore from backup can cause that too, so
// prepareRetry checks for one. It then refreshes the district's configuration.
//
// If the outdated case came from the cache, prepareRetry also pauses the caching of the district's cases.
func (tx *Txn) prepareRetry(ctx context.Context, change *store.Change, conflict *store.Outcome) error {
	cases := tx.cases
	district := tx.target.District
	known := tx.Loaded.configLog

	// A conflict on a cached case suggests that another node also writes to this district. Pause the caching, because
	// more cached cases would cause more conflicts.
	if tx.Loaded.fromCache {
		cases.written.markShared(district, cases.LocalNow())
	}

	// A conflict usually means that another writer changed the case. If the case is unchanged, or the configuration log
	// has shrunk, the database may have been restored instead. CheckConfigLog finds out, and records any restore.
	caseUnchanged := conflict.Seq == change.Expect
	configLogShrank := conflict.ConfigLog < known.Position
	if caseUnchanged || configLogShrank {
		if err := cases.Epochs.CheckConfigLog(ctx, known); err != nil {
			return err
		}
	}

	_, err := cases.ConfigLogs.Refresh(ctx, district)
	return err
}

// finish is called after a successful commit, with the change that was sent and the store's answer. It completes
// tx.Result, offers the new state of the case to the cache, and calls Config.OnCommit.
func (tx *Txn) finish(change *store.Change, won *store.Outcome) {
	if isOpening := change.Expect == 0; isOpening {
		// Count is the serial part of the case number. The store assigns it, except to a child case, which already has
		// it.
		change.Row.Number.Count = won.Count
	}

	tx.Result.Entries = tx.decision.Entries
	tx.Result.After = tx.decision.After() // needs no copy, because the decision is not used again
	tx.Result.Number = change.Row.Number
	tx.Result.Head = change.Entries[len(change.Entries)-1].Hash

	cases := tx.cases
	written := writtenCase{file: tx.Result.After, number: tx.Result.Number, head: tx.Result.Head}
	written.records = tx.Loaded.recordsAfter(change.Entries)
	cases.written.remember(tx.target.Key, written, cases.LocalNow())
	cases.numbers.Put(numberKey{tx.target.District, tx.Result.Number}, tx.target.Case, 1)
	cases.OnCommit(Committed{
		Key:     record.KeyOf(&change.Row),
		First:   won.Position,
		Entries: tx.Result.Entries,
		Records: change.Entries,
		After:   tx.Result.After,
		Wake:    change.Row.Wake,
	})
}

// refuseErasedFiles refuses the transaction's command if it would issue a file, such as a signed permit, that has been
// erased. [decider.Decide] cannot detect this, because it does not read personal data.
//
// The refusal is stored in tx.rejected, and all the transaction's new entries are dropped. Any timers that were due
// fire in a later transaction instead.
func (tx *Txn) refuseErasedFiles(ctx context.Context) error {
	entry := tx.Result.Entry // nil if there is no command, or if it made no entry
	if entry == nil || len(entry.IssuedFiles) == 0 {
		return nil
	}

	private, err := store.PrivateOf(ctx, tx.cases.Store, tx.target.District, tx.target.Case)
	if err != nil {
		return err
	}

	for _, issued := range entry.IssuedFiles {
		if slices.Contains(entry.Documents, issued) {
			continue // the file comes with this command, so it is not stored yet
		}
		// The case keeps the hash of an erased file, but no stored value matches that hash any more.
		if record.Find(private, issued.Commitment) == nil {
			tx.rejected = decider.NoFileToIssue(tx.Loaded.Machine, tx.Loaded.Case, entry.Event, issued.Name)
			tx.decision.Entries = nil
			tx.Result = Result{}
			return nil
		}
	}
	return nil
}

// verify reports whether tx must be retried, because it may have used an outdated case or configuration. It is called
// only if the command was rejected or there is nothing to write. Otherwise the store makes this check when it writes
// the entries.
//
// A retry is needed if tx did not read the case from the store. A rejected command also needs one if the district's
// configuration has changed since it was read.
//
// A command can also be rejected merely because it repeats a command that was already accepted. In that situation,
// verify sets tx.Result.First to the original entry and returns false.
func (tx *Txn) verify(ctx context.Context) (stale bool, err error) {
	// A cached case may be outdated, and a case being opened may already exist. Reload always reads the store, so this
	// happens at most once per transaction.
	if !tx.Loaded.fromStore {
		return true, nil
	}
	// The remaining checks matter only for a rejected command.
	if tx.rejected == nil {
		return false, nil
	}

	// The command may be a retry whose first attempt has already moved the case on, so that the transition is no longer
	// allowed. The caller must still get the first result, so look for the command's id in the store. There is no id if
	// only timers fired, or if the command came from another case.
	if tx.command != nil && tx.command.ID != "" {
		first, err := tx.cases.Store.Command(ctx, tx.target.District, uuid.MustParse(tx.command.ID))
		if err == nil {
			tx.Result = Result{First: &first}
			return false, nil
		}
		if !errors.Is(err, store.ErrNotFound) {
			return false, err
		}
	}

	// A newer configuration may allow the command. Refresh returns the same pointer if nothing has changed.
	latest, err := tx.cases.ConfigLogs.Refresh(ctx, tx.target.District)
	if err != nil {
		return false, err
	}
	return latest != tx.Loaded.configLog, nil
}

// encode builds the change that the store is to commit: the decided entries chained by their hashes, the case's updated
// row, the personal values and the search index values. It modifies the given personal values by setting their Seq.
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

	if tx.rejected == nil && tx.Result.Entry != nil {
		change.Claim = tx.Claim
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

	// The personal values belong to the command's own entry. If a refusal leaves no such entry, they are not stored.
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
	if loaded.Machine.Confidential {
		change.Private = slices.DeleteFunc(change.Private, record.RevealsValue)
	}
	return change, nil
}

// number returns the public number to store in the case's row. A number consists of a prefix (Series) and a serial
// number (Count). For a new top-level case, only Series is set, because the store assigns Count when it commits.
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

// searchValues returns the search index values for the transaction's new journal entries; see
// [record.EntrySearchValues]. The index values for personal data are not included, because [Txn.encode] adds those
// separately.
func (tx *Txn) searchValues() ([]store.PrivateValue, error) {
	machine := tx.Loaded.Machine
	after := tx.decision.After()
	entries := tx.decision.Entries

	var found []store.PrivateValue
	for i := range entries {
		entry := &entries[i]

		// When a case migrates to a new procedure version, all its values are indexed again. That needs the case as it
		// was just after the migration, so replay the entries up to there. Later entries use the new version too.
		//
		// tx.command is not nil here, because timers never migrate a case.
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

// IsFromCache reports whether the loaded case came from this node's cache, in which case another node may have changed
// it since. A caller that wants to reject a command before [Txn.Decide] must then call [Txn.Reload] and check again.
func (tx *Txn) IsFromCache() bool { return tx.Loaded.fromCache }

// Reload replaces tx.Loaded with the case as it is now in the store, so that the command can be decided again. After
// too many reloads in one transaction, it returns concurrent.ErrOvertaken.
func (tx *Txn) Reload(ctx context.Context) (err error) {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("%w: %w", store.ErrUnavailable, err)
	}
	// Allow one extra reload, because the first may only have replaced a cached case.
	if tx.reloads > concurrent.Retries {
		return fmt.Errorf("case %s: %w", tx.target.Case, concurrent.ErrOvertaken)
	}

	tx.reloads++
	tx.Loaded, err = tx.cases.load(ctx, &tx.target, true)
	return err
}

// entryOf finds the entry that records cmd itself, as opposed to the entries of timers that fired with it. It returns
// nil if cmd is nil or has no entry.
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

// isEntryOf reports whether an entry is the one that records cmd. If the command has an id, the entry must have the
// same id. A command that one case sends to another has no id, so its entry is matched by kind and event.
func isEntryOf(cmd *decider.Command, entry *journal.Entry) bool {
	if cmd.ID != "" {
		return entry.Command == cmd.ID
	}

	kinds := []journal.Kind{journal.Opened, journal.ChildEnded, journal.Notified, journal.Erased}
	return (slices.Contains(kinds, entry.Kind) || entry.HasEffect(journal.ReplacesValues)) && entry.Event == cmd.Event
}
