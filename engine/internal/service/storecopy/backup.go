// Package storecopy copies districts from one store to another. It implements the public package backup, which calls
// [Backup], [Restore] and [Verify] and explains their errors to the operator. Package storecopy checks no permissions,
// and its caller opens the stores.
//
// A copy is made by reading each district's configuration log and journal entries in order, and committing the same
// changes to the destination. This works between any two kinds of store, and does not block writers in the source.
//
// A copy made with [store.BackupOptions.ForAudit] is called an audit copy. It has no personal values, attachments or
// secrets, and it preserves errors in the original so that an auditor can find them.
package storecopy

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/cursor"
	"github.com/motcua/motcua/engine/internal/runtime/epoch"
	"github.com/motcua/motcua/engine/internal/runtime/logtree"
	"github.com/motcua/motcua/engine/internal/runtime/node"
	"github.com/motcua/motcua/engine/internal/runtime/subscription"
	"github.com/motcua/motcua/engine/internal/service/attachment"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// copyPage is the maximum number of case changes or case summaries that are copied in one write.
const copyPage = 512

// Backup copies the named districts from a running engine's store into an empty store. If districts is nil, it copies
// the whole store. The source can stay in use: Backup takes no snapshot and blocks no writer, because the logs that it
// reads are append-only. The copy ends where the logs ended at one instant during the call.
//
// A damaged case is copied as faithfully as the destination allows. Backup returns the keys of all such cases.
//
// With opts.ForAudit, the copy is for an auditor, and gets no personal values, attachments or secrets. With opts.Leave,
// the districts are moving to another database, so Backup first closes them to further work in the source. They stay
// closed if the copy then fails.
//
// If the source's attachment storage is missing or foreign, the journals are still copied, and all files count as
// missing. Districts cannot move without their files, however, so with opts.Leave that is an error.
func Backup(
	ctx context.Context, from *node.Node, to store.Store, districts []string, opts store.BackupOptions,
) (result store.BackupResult, damaged []store.Key, err error) {
	existing, err := to.Districts(ctx)
	if err != nil {
		return result, nil, err
	}
	if len(existing) > 0 {
		return result, nil, &OccupiedError{District: existing[0].Name}
	}

	c := newCopier(from, to, districts, opts)
	if marked, ok := from.Attachments.(*attachment.Marked); ok && c.copiesFiles() {
		if err := marked.CheckForCopy(ctx); err != nil {
			if opts.Leave {
				return result, nil, err
			}
			c.files.source = nil
		}
	}

	// Close districts that are being relocated first, so that nothing is written to them after they have been copied.
	cause := configlog.Restored
	if opts.Leave {
		cause = configlog.Left
		if err := leave(ctx, from, districts); err != nil {
			return result, nil, err
		}
	}

	if err := c.run(ctx); err != nil {
		return c.result, nil, err
	}

	// Mark the copy as a backup, so that the first engine to write to it records that the database was restored. For a
	// relocation, the districts instead stay closed until the copy is explicitly restored. An audit copy needs no mark,
	// because it is read-only.
	if !opts.ForAudit {
		pending := configlog.Epoch{Cause: cause, Since: c.result.At}
		if err := epoch.WriteRestoreItem(ctx, to, pending); err != nil {
			return c.result, nil, err
		}
	}
	if districts == nil && !opts.ForAudit && !opts.Leave {
		if err := attachment.RecordAncestry(ctx, from.Store, to); err != nil {
			return c.result, nil, err
		}
	}
	if districts != nil && !opts.ForAudit {
		if err := kv.Restore.Put(ctx, to, kv.WholeStore, lineageItem, districts); err != nil {
			return c.result, nil, err
		}
	}

	// Record the time as of which the copy was made, if the store supports that. This must be the last write, because
	// any later write removes the record.
	if marker, ok := to.(store.CopyMarker); ok {
		err = marker.MarkAsCopy(ctx, c.result.Copy)
	}
	return c.result, c.damagedCases(), err
}

func newCopier(from *node.Node, to store.Store, districts []string, opts store.BackupOptions) *copier {
	return &copier{
		from:      from,
		live:      from,
		to:        from.ForCopy(to),
		districts: districts,
		options:   opts,
		logs:      map[string]*copiedLog{},
		files:     newCopiedFiles(from.Attachments),
		private:   privateCache{store: from.Store, cases: map[store.Key]*casePrivate{}},
	}
}

// run copies the districts from c.from to c.to, and fills in c.result.
//
// If personal data is erased during the copy, the copy may lack both the data and the journal entry that records the
// erasure. The data would then seem lost, so run keeps copying new entries until a round ends without a new erasure.
func (c *copier) run(ctx context.Context) error {
	if err := c.readStart(ctx); err != nil {
		return err
	}

	for {
		again, err := c.copyToEnd(ctx)
		if err != nil {
			return err
		}
		if !again {
			break
		}
		c.from.Log.InfoContext(ctx, "values were erased during the copy; copying continues")
	}

	if err := c.finish(ctx); err != nil {
		return err
	}
	return c.findLostValues(ctx)
}

// names returns the sorted names of the districts that are being copied.
func (c *copier) names() []string { return slices.Sorted(maps.Keys(c.logs)) }

// copier holds the state of one backup or restore. The from and to fields are the source and the destination. Each is a
// node: a store with the engine components that work on it.
type copier struct {
	from, to *node.Node
	// live is the database in use: the source of a backup, or the destination of a restore. It is asked whether any
	// case still needs an uploaded file, because it also has the districts that are not being copied.
	live *node.Node

	districts []string            // the districts to copy, or nil for all
	options   store.BackupOptions // options.Attachments is the destination for uploaded files
	result    store.BackupResult
	logs      map[string]*copiedLog
	// erased holds the entries copied so far that record an erasure of personal data.
	erased []erasure
	// items holds the source's key-value items. A background job writes items and then records its progress in a
	// cursor. The cursors must therefore be read first, or the copy could lack the items of work that is marked as
	// done.
	items   kv.Snapshot
	files   copiedFiles
	private privateCache
	// isCalledOff is true if the restore cancels a relocation: a district returns in the state in which it left,
	// without any work that was done in the other database.
	isCalledOff bool
}

// erasure is a journal entry that records the erasure of personal data, together with the key of its case.
type erasure struct {
	key   store.Key
	entry journal.Entry
}

// copiedLog tracks the progress of copying one district.
type copiedLog struct {
	// District holds the positions up to which the district's log and its configuration log are being copied.
	store.District
	cursors map[string]int64 // the source's cursors for background work, by name
	cases   map[uuid.UUID]*copiedCase
	sum     logSum
	epoch   time.Time // the time of the last copied epoch record, which marks a restore or a similar break
}

// copiedCase tracks the progress of copying one case, including the sequence number and time of the last entry copied.
type copiedCase struct {
	seq int64
	at  time.Time
	// seqAtStart is the number of entries that the case had when the copy began. Until that many are copied, the case's
	// database row need not be complete, because it will be overwritten.
	seqAtStart int64
	isDamaged  bool // an entry, a personal value or the case's row is lost or altered
	// absent holds the personal values that were not found, whether erased or lost.
	absent map[journal.Commitment]expectedValue

	isConfidential bool
	procedure      string // the name of the case's procedure; set only for an audit copy
}

// readStart reads the data that must not be newer than the copied logs: the cursors of background work, the length of
// each case's journal, and the key-value items. It must run before copyToEnd decides where the logs end. Otherwise a
// cursor, for example, could point past the end of a copied log.
func (c *copier) readStart(ctx context.Context) error {
	districts, err := c.from.Store.Districts(ctx, c.districts...)
	if err != nil {
		return err
	}

	for _, district := range districts {
		log := c.logOf(district.Name)
		cursors, err := c.from.Store.Cursors(ctx, district.Name)
		if err != nil {
			return err
		}
		maps.Copy(log.cursors, cursors[district.Name])

		for row, err := range store.All(ctx, c.from.Store, store.Query{District: district.Name}) {
			if err != nil {
				return err
			}
			log.caseOf(row.Case).seqAtStart = row.Seq
		}
	}

	c.items, err = kv.ReadSnapshot(ctx, c.from.Store, c.districts, c.options.ForAudit)
	return err
}

// logOf returns the record that tracks the copying of a district, and creates the record on first use.
func (c *copier) logOf(district string) *copiedLog {
	if c.logs[district] == nil {
		c.logs[district] = &copiedLog{
			District: store.District{Name: district},
			cursors:  map[string]int64{},
			cases:    map[uuid.UUID]*copiedCase{},
			sum:      newLogSum(),
		}
	}
	return c.logs[district]
}

// caseOf returns the record that tracks the copying of a case, and creates the record on first use.
func (l *copiedLog) caseOf(id uuid.UUID) *copiedCase {
	if l.cases[id] == nil {
		l.cases[id] = &copiedCase{}
	}
	return l.cases[id]
}

// copyToEnd copies the procedure definitions, and then copies each district's configuration log and journal entries up
// to their current ends. It continues from where the previous call stopped.
//
// It returns true if personal data was erased in the source meanwhile. The copy may then lack both that data and the
// entry that records the erasure, so the caller must call copyToEnd again.
func (c *copier) copyToEnd(ctx context.Context) (again bool, err error) {
	c.result.At, err = c.from.Clock.Trusted(ctx)
	if err != nil {
		return false, err
	}
	ends, err := c.from.Store.Districts(ctx, c.districts...)
	if err != nil {
		return false, err
	}

	// Copy the definitions only now that the logs' end positions are fixed. They then include every procedure version
	// that a copied entry uses.
	if err := c.copyDefinitions(ctx); err != nil {
		return false, err
	}

	var totalEntries int64
	for _, end := range ends {
		totalEntries += end.Log
	}
	for _, end := range ends {
		// The copy must not be dated before its contents. An entry may be later than the time read above, for example
		// if it was written in between.
		c.result.At = calendar.Later(c.result.At, end.Last)
		log := c.logOf(end.Name)
		copied := log.District
		log.District = end

		if err := c.copyConfigLog(ctx, log, copied.ConfigLog); err != nil {
			return false, err
		}
		if err := c.copyLog(ctx, log, copied.Log, totalEntries); err != nil {
			return false, err
		}
	}

	return c.hasErasureAfter(ctx, ends)
}

// hasErasureAfter reports whether the source database has recorded an erasure of personal data after the given log
// positions. There is one position for each district.
func (c *copier) hasErasureAfter(ctx context.Context, ends []store.District) (bool, error) {
	for _, end := range ends {
		for rec, err := range c.from.Store.Log(ctx, end.Name, end.Log) {
			if err != nil {
				return false, err
			}

			entry, err := record.DecodeEntry(rec)
			if err != nil {
				continue // the damaged entry is past the end of the copy
			}
			if entry.Kind == journal.Erased {
				return true, nil
			}
		}
	}
	return false, nil
}

// copyConfigLog copies the new records of a district's configuration log. It starts after the given position, and ends
// at position log.ConfigLog.
//
// The first record creates the district in the destination, so copyConfigLog then copies the district's secret key too.
// A copy for auditors does not get the key.
func (c *copier) copyConfigLog(ctx context.Context, log *copiedLog, after int64) error {
	var records []store.ConfigLogRecord
	for rec, err := range c.from.Store.ConfigLog(ctx, log.Name, after) {
		if err != nil {
			return err
		}
		if rec.Position > log.ConfigLog {
			break
		}

		log.sum.configLog.Write(rec.Bytes)
		records = append(records, rec)
		// An epoch record marks a restore or relocation. Remember its time for prepareChange, because a store accepts a
		// change only if the change carries the time of the latest epoch.
		if rec.Kind == store.EpochKind {
			log.epoch = rec.At
		}
	}
	// The destination may already have every record, for example from an earlier call of copyToEnd.
	if len(records) == 0 {
		return nil
	}
	if err := c.to.Store.Append(ctx, log.Name, after, records); err != nil {
		return err
	}

	// Appending the first record created the district with a new secret. Replace it with the original, because the
	// hashes by which applicants are searched and the key that signs checkpoints are derived from it. An auditor must
	// not get it.
	isNewDistrict := after == 0
	if !isNewDistrict || c.options.ForAudit {
		return nil
	}
	secret, err := c.from.Store.Secret(ctx, log.Name)
	if err != nil {
		return err
	}
	return c.to.Store.SetSecret(ctx, log.Name, secret)
}

// finish completes a copy of a store after the logs have been copied. It writes the case summaries, the cursors of
// background work and the key-value items. It also erases any personal data that was erased in the source, and fills in
// c.result.
func (c *copier) finish(ctx context.Context) error {
	for _, log := range c.logs {
		c.result.Districts++
		if err := c.finishDistrict(ctx, log); err != nil {
			return err
		}
	}
	if !c.options.ForAudit { // an audit copy has no personal data to erase
		if err := c.repeatErasures(ctx); err != nil {
			return err
		}
	}
	if err := c.finishFiles(ctx); err != nil {
		return err
	}
	if err := c.items.CopyTo(ctx, c.to.Store); err != nil {
		return err
	}

	c.result.ForAudit = c.options.ForAudit
	for _, name := range c.names() {
		c.result.Sum = c.logs[name].sum.chain(c.result.Sum, name)
	}

	// A virtual clock may have been advanced past the last entry, so advance the copy's clock equally far. A real clock
	// needs no copying.
	if !c.from.Virtual {
		return nil
	}
	err := c.to.Store.Advance(ctx, c.result.At)
	if errors.Is(err, store.ErrNotVirtual) { // the source only seemed virtual: it is a backup, whose clock stands still
		return nil
	}
	return err
}

// finishDistrict completes the copy of one district, after its log has been copied. It copies the case summaries, and
// the cursors in which background jobs record their progress.
//
// A copy for auditors also gets a checkpoint, and the result of the source's integrity check.
func (c *copier) finishDistrict(ctx context.Context, log *copiedLog) error {
	// An audit copy lacks the district's signing key and the source's tables, so sign the checkpoint and run the
	// integrity check now.
	if c.options.ForAudit {
		if err := cmp.Or(c.checkpointCopy(ctx, log.District), c.copyDamage(ctx, log.Name)); err != nil {
			return err
		}
	}
	if err := c.copySummaries(ctx, log); err != nil {
		return err
	}

	// Copy these cursors, so that background work continues where it stopped:
	//
	//   - DeliveryCursor tells queries which messages between cases have been delivered.
	//   - CorrectionCursor tells the audit which configuration changes have reached the cases.
	//   - Each event subscription has a position in the log. An audit copy delivers no events, so it omits these.
	//
	// copySummaries has handled the cursors for summaries.
	for reader, position := range log.cursors {
		isOfEngine := reader == store.DeliveryCursor || reader == store.CorrectionCursor
		isCopiedSubscription := subscription.IsCursor(reader) && !c.options.ForAudit
		if !isOfEngine && !isCopiedSubscription {
			continue
		}
		if err := c.moveCursor(ctx, log.Name, reader, position); err != nil {
			return err
		}
	}
	return nil
}

// repeatErasures deletes from the copy all personal values and uploaded files that the copied journals record as
// erased. This is needed because the data may have been copied just before it was erased in the source.
func (c *copier) repeatErasures(ctx context.Context) error {
	for _, erased := range c.erased {
		if err := c.to.Cases.EraseOwn(ctx, erased.key, &erased.entry); err != nil {
			return err
		}
		if err := c.eraseFiles(ctx, &erased); err != nil {
			return err
		}
	}
	return nil
}

// moveCursor advances a cursor in the database that is being copied to. The cursor records how far the named reader, a
// background job, has got in the district. It may already exist, if the district is returning to a database that it
// once left.
func (c *copier) moveCursor(ctx context.Context, district, reader string, to int64) error {
	at := cursor.New(c.to.Store, district, reader)
	if err := at.Load(ctx); err != nil {
		return err
	}
	return at.MoveTo(ctx, to)
}

// copyDamage is used when a store is copied for an auditor. It checks the integrity of a district in the source store,
// and writes a report of any corruption to the copy. The check covers derived data, such as totals. The copy computes
// that data afresh, so the auditor would otherwise never see the corruption.
func (c *copier) copyDamage(ctx context.Context, district string) error {
	err := CheckDistrict(ctx, c.from.Store, district)
	if damage, ok := errors.AsType[*store.CorruptError](err); ok {
		return kv.Damage.Put(ctx, c.to.Store, district, "", damage)
	}
	return err
}

// copySummaries copies a district's case summaries to the destination store. A summary that does not match the copied
// journal is recomputed instead. copySummaries also sets the cursors that record how far the summaries are up to date.
//
// A copy for auditors must not hide errors, so it gets the summaries and cursors unchanged, even if they are wrong. In
// such a copy, a summary is recomputed only if the source updated it during the copying.
func (c *copier) copySummaries(ctx context.Context, log *copiedLog) error {
	toRebuild, err := c.copyStoredSummaries(ctx, log)
	if err != nil {
		return err
	}
	if log.Log == 0 { // a district without entries has nothing to summarise
		return nil
	}

	isComplete, err := c.rebuildSummaries(ctx, log.Name, toRebuild)
	if err != nil {
		return err
	}

	// The audit needs this cursor to know how much of the configuration log the summaries claim to reflect. An ordinary
	// copy can do without it, because an engine that finds it missing or behind recomputes the summaries of open cases.
	if c.options.ForAudit {
		if err := c.moveCursor(ctx, log.Name, store.RenewalCursor, log.cursors[store.RenewalCursor]); err != nil {
			return err
		}
	}

	// If every case has a summary, move the cursor to the end of the log. Otherwise, and in an audit copy, keep the
	// source's position. Queries then read the cases with later entries from their journals.
	summarised := log.cursors[store.SummaryCursor]
	if isComplete && !c.options.ForAudit {
		summarised = log.Log
	}
	return c.moveCursor(ctx, log.Name, store.SummaryCursor, summarised)
}

// copyStoredSummaries copies a district's case summaries, which are used for lists and reports. It skips any summary
// that summaryFits rejects, and returns the cases whose summaries must be recomputed.
func (c *copier) copyStoredSummaries(ctx context.Context, log *copiedLog) (toRebuild map[uuid.UUID]bool, err error) {
	// Start with every copied case, so that summaries that the source lacks are computed too. Do not do so for an audit
	// copy, which must not repair anything. Skip a case if none of its entries was copied.
	toRebuild = map[uuid.UUID]bool{}
	for id, copied := range log.cases {
		if copied.seq > 0 && !c.options.ForAudit {
			toRebuild[id] = true
		}
	}

	query := store.SummaryQuery{District: log.Name, Limit: copyPage}
	for {
		page, err := c.from.Store.Summaries(ctx, query)
		if err != nil {
			return nil, err
		}
		// Take the key for the next page before the sort below changes the order. The last page may be empty.
		if len(page) > 0 {
			query.After = new(page[len(page)-1].PageKey(query.Order))
		}

		// Summarise requires the summaries to be sorted by case.
		slices.SortFunc(page, func(a, b store.Summary) int { return record.CompareIDs(a.Case, b.Case) })
		var kept []store.Summary
		for _, summary := range page {
			// copiedSeq is 0 for a case that was opened after the end of the copy. Such a case needs no summary.
			copiedSeq := log.caseOf(summary.Case).seq
			fits, err := c.summaryFits(ctx, log.Name, &summary, copiedSeq)
			if err != nil {
				return nil, err
			}
			if fits {
				kept = append(kept, summary)
				delete(toRebuild, summary.Case)
			} else if copiedSeq > 0 {
				toRebuild[summary.Case] = true
			}
		}

		// Passing 0 and 0 leaves unchanged the cursor that says how much of the log has been summarised. copySummaries
		// moves that cursor after all summaries are stored.
		if err := c.to.Store.Summarise(ctx, log.Name, store.SummaryCursor, 0, 0, kept); err != nil {
			return nil, err
		}
		if len(page) != copyPage {
			return toRebuild, nil
		}
	}
}

// summaryFits reports whether a case's stored summary can be copied unchanged into a backup. The database stays in use
// during the backup, so a summary may be older or newer than the copied journal, which ends at entry number copiedSeq.
//
// An ordinary backup takes a summary only if it reflects exactly the copied entries, and is not dated after the copy. A
// copy for auditors also takes outdated and wrong summaries, so that the auditor can see them.
func (c *copier) summaryFits(
	ctx context.Context, district string, summary *store.Summary, copiedSeq int64,
) (bool, error) {
	// A summary that was refreshed during the copy has statistics for a time after the copy, so it does not fit. But a
	// summary that is dated in the future is wrong, and an auditor must see it.
	if summary.CountedAt.After(c.result.At) {
		now, err := c.from.Clock.Trusted(ctx)
		if err != nil {
			return false, err
		}
		return c.options.ForAudit && summary.CountedAt.After(now), nil
	}

	if !c.options.ForAudit {
		return summary.Seq == copiedSeq, nil
	}
	if summary.Seq <= copiedSeq {
		return true, nil
	}

	// The summary is ahead of the copy. That is legitimate if the case has gained entries since it was copied.
	// Otherwise the summary is wrong, and the auditor must see it.
	rows, err := c.from.Store.Rows(ctx, []store.Key{{District: district, Case: summary.Case}})
	if err != nil {
		return false, err
	}
	return rows[0].Seq <= copiedSeq, nil
}

// rebuildSummaries computes the summaries of the given cases from their copied journals, and stores them in the copy.
// If a case cannot be summarised, the failure is logged and isComplete is false, but no error is returned.
func (c *copier) rebuildSummaries(
	ctx context.Context, district string, cases map[uuid.UUID]bool,
) (isComplete bool, err error) {
	state, err := c.to.ConfigLogs.Refresh(ctx, district)
	if err != nil {
		return false, err
	}

	var failures concurrent.Errors
	ids := slices.SortedFunc(maps.Keys(cases), record.CompareIDs)
	// Build adds its errors to failures.
	summaries, _ := c.to.Summaries.Build(ctx, state, ids, c.result.At, &failures, nil)
	failure := failures.Join()
	if failure != nil {
		c.from.Log.WarnContext(ctx, "cannot summarise a case", "district", district, "error", failure)
	}

	if err := c.to.Store.Summarise(ctx, district, store.SummaryCursor, 0, 0, summaries); err != nil {
		return false, err
	}
	return failure == nil, nil
}

// checkpointCopy is called when a district is copied for auditors. It adds a checkpoint to the copy. This cannot be
// done later, because the copy lacks the district's secret key. district gives the log positions up to which the
// checkpoint extends.
func (c *copier) checkpointCopy(ctx context.Context, district store.District) error {
	// If the source is itself an audit copy, it cannot sign either, so pass on the checkpoint that it holds.
	inherited, err := kv.Checkpoint.Bytes(ctx, c.from.Store, district.Name, "")
	if err != nil {
		return err
	}
	if inherited != nil {
		return kv.Checkpoint.PutBytes(ctx, c.to.Store, district.Name, "", inherited)
	}

	trees, err := logtree.ReadTrees(ctx, c.from.Store, district)
	if err != nil {
		return err
	}
	signed, err := trees.Checkpoint(ctx, false) // false: the source is not an audit copy, so it can sign
	if err != nil {
		return err
	}
	return kv.Checkpoint.PutBytes(ctx, c.to.Store, district.Name, "", []byte(signed.Text))
}
