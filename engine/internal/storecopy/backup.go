// Package storecopy copies districts from one store into another, for a [Backup] or a [Restore]. It reads the
// registers and logs in order and commits the same changes again, so it works between any two kinds of store, and
// blocks no writer. [Verify] reads a copy back.
//
// It checks no right and opens no file. Package backup does that, and explains the errors to an operator.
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
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/node/cursor"
	"github.com/motcua/motcua/engine/internal/node/epoch"
	"github.com/motcua/motcua/engine/internal/node/logtree"
	"github.com/motcua/motcua/engine/internal/node/subscription"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// copyPage is how many changes or summaries are copied at a time.
const copyPage = 512

// Backup copies the named districts, or the whole store, into an empty one: logs and registers up
// to where they end at one instant, and what is stored with them. An audit copy gets no private values,
// attachments or secret. Copying blocks no writer and holds no snapshot, because it reads immutable data
// in the order of writing. It commits the same changes to the other store, which numbers the cases again.
//
// A value that is erased during the backup may be missing from the copy, although its Erased entry
// is past the end. So if it finds such an entry, the backup continues to the current end of the logs.
//
// A damaged case is copied as it is, as far as a store accepts that, and is returned in damaged.
//
// With opts.Leave, it first closes the named districts in the original. They stay closed if the copy then fails.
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

	// Districts that move out are closed first, so that nothing is written after the end of their copy.
	cause := configlog.Restored
	if opts.Leave {
		cause = configlog.Left
		if err := leave(ctx, from, districts); err != nil {
			return result, nil, err
		}
	}

	c := newCopier(from, to, districts, opts)
	if err := c.run(ctx); err != nil {
		return c.result, nil, err
	}

	// The restore item makes whoever first writes to the copy begin an epoch. With the cause Left, the districts stay
	// closed instead, and a restore treats them as moving. An audit copy is only for reading, and gets no such item.
	if !opts.ForAudit {
		pending := configlog.Epoch{Cause: cause, Since: c.result.At}
		if err := epoch.WriteRestoreItem(ctx, to, pending); err != nil {
			return c.result, nil, err
		}
	}
	if districts != nil && !opts.ForAudit {
		if err := kv.Restore.Put(ctx, to, kv.WholeStore, lineageItem, districts); err != nil {
			return c.result, nil, err
		}
	}

	// The mark freezes the copy at the time it was made, and must be the last write. Not every kind of store has one.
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
		missing:   map[journal.Commitment]bool{},
	}
}

// run makes the copy.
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

// names returns the districts that have been copied, sorted.
func (c *copier) names() []string { return slices.Sorted(maps.Keys(c.logs)) }

// copier is a running backup or restore.
type copier struct {
	from, to *node.Node
	// live is whichever of the two is in use. It knows who needs a file, even in districts that are not copied.
	live *node.Node

	districts []string            // nil for all
	options   store.BackupOptions // its Attachments receive the copies
	result    store.BackupResult
	logs      map[string]*copiedLog
	// erased are the Erased entries copied so far.
	erased []erasure
	// items are read before the logs, because readers write items before their cursors.
	items   kv.Snapshot
	missing map[journal.Commitment]bool // attachments without a file
	// isCalledOff is true if a district returns as it left, without what was done elsewhere.
	isCalledOff bool
}

// erasure is an Erased entry of a case.
type erasure struct {
	key   store.Key
	entry journal.Entry
}

// copiedLog is how far the log of a district has been copied.
type copiedLog struct {
	// District has the ends of the log and of the register, up to which they are being copied.
	store.District
	cursors map[string]int64 // of its readers
	cases   map[uuid.UUID]*copiedCase
	sum     logSum
	epoch   time.Time // of the last epoch that was copied
}

// copiedCase is how far a case has been copied.
type copiedCase struct {
	seq int64
	at  time.Time
	// seqAtStart is the case's sequence before the end of the log was fixed. The row after
	// any earlier entry will be overwritten, so it need not be complete.
	seqAtStart int64
	isDamaged  bool            // an entry, a private value or the row is lost or altered
	absent     []expectedValue // the private values that were not found, whether erased or lost
}

// readStart reads the data that must not be newer than the logs: the cursors, how far each case is, and the items. It
// runs before the ends of the copy are fixed, so that, for example, no cursor points beyond a copied log.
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

// logOf returns the progress of a district, which it creates on first use.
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

// caseOf returns the progress of a case, which it creates on first use.
func (l *copiedLog) caseOf(id uuid.UUID) *copiedCase {
	if l.cases[id] == nil {
		l.cases[id] = &copiedCase{}
	}
	return l.cases[id]
}

// copyToEnd copies the definitions, and the registers and logs up to where they end now. again reports that values were
// erased meanwhile. The copy may then lack a value without the entry that explains why, so it must go on.
func (c *copier) copyToEnd(ctx context.Context) (again bool, err error) {
	c.result.At, err = c.from.Clock.Trusted(ctx)
	if err != nil {
		return false, err
	}
	ends, err := c.from.Store.Districts(ctx, c.districts...)
	if err != nil {
		return false, err
	}

	// The definitions are read after the ends are fixed, so they include every version that the copy names.
	if err := c.copyDefinitions(ctx); err != nil {
		return false, err
	}

	var totalEntries int64
	for _, end := range ends {
		totalEntries += end.Log
	}
	for _, end := range ends {
		// An entry may be dated after the time that was read above, as when it was written since. The copy must not be
		// dated before what it contains.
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

// hasErasureAfter reports whether a log of the original has an Erased entry after the given end.
func (c *copier) hasErasureAfter(ctx context.Context, ends []store.District) (bool, error) {
	for _, end := range ends {
		for rec, err := range c.from.Store.Log(ctx, end.Name, end.Log) {
			if err != nil {
				return false, err
			}

			entry, err := record.DecodeEntry(rec)
			if err != nil {
				continue // the damage is beyond the end of the copy
			}
			if entry.Kind == journal.Erased {
				return true, nil
			}
		}
	}
	return false, nil
}

// copyConfigLog copies the records of a district's register after a position, up to log.Register. With the first ones it
// copies the secret, except to an audit copy.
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
		// prepareChange needs the time of the last epoch, because a store refuses a change that does not name it.
		if rec.Kind == store.EpochKind {
			log.epoch = rec.At
		}
	}
	// The register need not have grown since an earlier round of copyToEnd, or since a returning district left.
	if len(records) == 0 {
		return nil
	}
	if err := c.to.Store.Append(ctx, log.Name, after, records); err != nil {
		return err
	}

	// The first record creates the district with a new secret. The copy needs the original's, from which the
	// applicants' handles and the key of the seals derive. An auditor must not get it.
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

// finish writes what depends on the copied logs, such as summaries, cursors, erasures and items. It completes c.result.
func (c *copier) finish(ctx context.Context) error {
	for _, log := range c.logs {
		c.result.Districts++
		if err := c.finishDistrict(ctx, log); err != nil {
			return err
		}
	}
	if !c.options.ForAudit { // an audit copy has nothing to erase
		if err := c.repeatErasures(ctx); err != nil {
			return err
		}
	}
	if err := c.items.CopyTo(ctx, c.to.Store); err != nil {
		return err
	}

	c.result.ForAudit = c.options.ForAudit
	c.result.Missing = int64(len(c.missing))
	for _, name := range c.names() {
		c.result.Sum = c.logs[name].sum.chain(c.result.Sum, name)
	}

	// A virtual clock may have been advanced beyond the last entry, and the copy's must be advanced as far. A real
	// clock is not part of the data.
	if !c.from.Virtual {
		return nil
	}
	err := c.to.Store.Advance(ctx, c.result.At)
	if errors.Is(err, store.ErrNotVirtual) { // the source is a backup, whose real clock only stands still
		return nil
	}
	return err
}

// finishDistrict writes what depends on the log of one district.
func (c *copier) finishDistrict(ctx context.Context, log *copiedLog) error {
	// An audit copy can neither sign a seal nor check how the original is stored, so it is given both results.
	if c.options.ForAudit {
		if err := cmp.Or(c.checkpointCopy(ctx, log.District), c.copyDamage(ctx, log.Name)); err != nil {
			return err
		}
	}
	if err := c.copySummaries(ctx, log); err != nil {
		return err
	}

	// With these cursors, background work goes on from where it was. An audit copy does no such work, and gets no
	// cursors of subscriptions. It does need the engine's: the audit reads which corrections must have reached the
	// cases, and a projection which messages have been delivered.
	//
	// The cursors of the summaries and of their renewal are left to copySummaries. The cursor of the epochs that were
	// queued for a subscription is not copied: without it, the subscription goes by its position in the log.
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

// repeatErasures erases from the copy what the copied Erased entries name. A value or an attachment may have been
// copied before it was erased in the original.
func (c *copier) repeatErasures(ctx context.Context) error {
	for _, erased := range c.erased {
		if err := c.to.Cases.EraseOwn(ctx, erased.key, &erased.entry); err != nil {
			return err
		}
		// If a damaged case hides who else uses the files, they stay until a backup after the repair.
		err := c.live.Cases.RemoveAttachments(ctx, c.options.Attachments, erased.key, &erased.entry)
		if ignoreDamage(err) != nil {
			return err
		}

		// An erased attachment does not count as missing.
		for _, file := range record.FilesOf(erased.entry.Documents) {
			delete(c.missing, file)
		}
	}
	return nil
}

// moveCursor moves a cursor of the copy forward. It has moved before if the district is returning.
func (c *copier) moveCursor(ctx context.Context, district, reader string, to int64) error {
	at := cursor.New(c.to.Store, district, reader)
	if err := at.Load(ctx); err != nil {
		return err
	}
	return at.MoveTo(ctx, to)
}

// copyDamage records in an audit copy what [CheckDistrict] finds in the original.
func (c *copier) copyDamage(ctx context.Context, district string) error {
	err := CheckDistrict(ctx, c.from.Store, district)
	if damage, ok := errors.AsType[*store.CorruptError](err); ok {
		return kv.Damage.Put(ctx, c.to.Store, district, "", damage)
	}
	return err
}

// copySummaries copies the summaries that match the last copied entry of their case and are not dated after the copy,
// and rebuilds the others.
//
// An audit copy must not repair anything. It gets the summaries and their cursors as they are, except where a summary
// was renewed during the copy, or both it and its case are ahead of the copy.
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

	// The audit reads from this cursor how much of the register the summaries claim to reflect. Another copy does
	// without it, because a node that finds it missing or behind renews the summaries of the open cases.
	if c.options.ForAudit {
		if err := c.moveCursor(ctx, log.Name, store.RenewalCursor, log.cursors[store.RenewalCursor]); err != nil {
			return err
		}
	}

	// If every case has its summary, the cursor moves to the end of the log. Otherwise, and in an audit copy, it stays
	// where the original's was, and queries read the later cases themselves.
	summarised := log.cursors[store.SummaryCursor]
	if isComplete && !c.options.ForAudit {
		summarised = log.Log
	}
	return c.moveCursor(ctx, log.Name, store.SummaryCursor, summarised)
}

// copyStoredSummaries copies those summaries of the original that fit the copy. It returns the cases whose summaries
// must be rebuilt.
func (c *copier) copyStoredSummaries(ctx context.Context, log *copiedLog) (toRebuild map[uuid.UUID]bool, err error) {
	// A summary that the original lacks is rebuilt too, except in an audit copy, which must not repair anything. seq is
	// 0 if readStart saw a row of which the log has no entry, and then there is nothing to summarise.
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
		// The key of the next page is taken before the sort below changes the order. The last page may be empty.
		if len(page) > 0 {
			query.After = new(page[len(page)-1].PageKey(query.Order))
		}

		// Summarise needs its rows sorted by case.
		slices.SortFunc(page, func(a, b store.Summary) int { return record.CompareIDs(a.Case, b.Case) })
		var kept []store.Summary
		for _, summary := range page {
			// copiedSeq is 0 for a case that was opened after the end of the copy, which needs no summary there.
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

		// From 0 to 0 moves no cursor. copySummaries moves it once all summaries are stored.
		if err := c.to.Store.Summarise(ctx, log.Name, store.SummaryCursor, 0, 0, kept); err != nil {
			return nil, err
		}
		if len(page) != copyPage {
			return toRebuild, nil
		}
	}
}

// summaryFits reports whether a summary is copied as it is, when its case has been copied up to the entry copiedSeq.
func (c *copier) summaryFits(
	ctx context.Context, district string, summary *store.Summary, copiedSeq int64,
) (bool, error) {
	// A summary that was renewed while the copy was made has figures of a time that the copy does not reach. One that is
	// dated later than now is wrong instead, and an auditor must see it.
	if summary.CountedAt.After(c.result.At) {
		now, err := c.from.Clock.Trusted(ctx)
		if err != nil {
			return false, err
		}
		return c.options.ForAudit && summary.CountedAt.After(now), nil
	}

	// A backup takes only the summary of the last copied entry. An audit copy also takes one that is behind, because it
	// must show the summaries as they are.
	if !c.options.ForAudit {
		return summary.Seq == copiedSeq, nil
	}
	if summary.Seq <= copiedSeq {
		return true, nil
	}

	// The summary is ahead of the copy. Unless its case is ahead too, the summary is wrong, and the auditor must see it.
	rows, err := c.from.Store.Rows(ctx, []store.Key{{District: district, Case: summary.Case}})
	if err != nil {
		return false, err
	}
	return rows[0].Seq <= copiedSeq, nil
}

// rebuildSummaries computes the summaries of some cases from the copy, and stores them there. A case that cannot be
// summarised does not fail the copy: it is logged, and isComplete is false.
func (c *copier) rebuildSummaries(
	ctx context.Context, district string, cases map[uuid.UUID]bool,
) (isComplete bool, err error) {
	state, err := c.to.ConfigLogs.Refresh(ctx, district)
	if err != nil {
		return false, err
	}

	var failures concurrent.Errors
	ids := slices.SortedFunc(maps.Keys(cases), record.CompareIDs)
	summaries, _ := c.to.Summaries.Build(ctx, state, ids, c.result.At, &failures, nil) // failures has the failed ids
	failure := failures.Join()
	if failure != nil {
		c.from.Log.WarnContext(ctx, "cannot summarise a case", "district", district, "error", failure)
	}

	if err := c.to.Store.Summarise(ctx, district, store.SummaryCursor, 0, 0, summaries); err != nil {
		return false, err
	}
	return failure == nil, nil
}

// checkpointCopy gives an audit copy the seal of a district as far as it was copied. The copy lacks the secret, so it could
// not sign one itself.
func (c *copier) checkpointCopy(ctx context.Context, district store.District) error {
	// A copy of an audit copy keeps the seal that it has.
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
	signed, err := trees.Checkpoint(ctx, false) // the original is no audit copy, so it signs with its secret
	if err != nil {
		return err
	}
	return kv.Checkpoint.PutBytes(ctx, c.to.Store, district.Name, "", []byte(signed.Text))
}
