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
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/node/cursor"
	"github.com/motcua/motcua/engine/internal/node/epoch"
	"github.com/motcua/motcua/engine/internal/node/logtree"
	"github.com/motcua/motcua/engine/internal/node/subscription"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/seal"
	"github.com/motcua/motcua/engine/store"
)

// copyPage is how many changes or summaries are copied at a time.
const copyPage = 512

// Backup copies the named districts, or the whole store, into an empty one: logs and registers up
// to where they end at one instant, and everything stored with them. It blocks no writer and holds
// no snapshot, because it reads immutable data in the order of writing. It commits the same changes
// to the other store, which numbers the cases again.
//
// A value that is erased during the backup is missing from the copy, although its Erased entry
// may be past the end. In that case the backup continues to the current end of the logs.
func Backup(
	ctx context.Context, from *node.Node, to store.Store, districts []string, opts store.BackupOptions,
) (store.BackupResult, error) {
	c := newCopier(from, to, districts, opts)
	existing, err := to.Districts(ctx)
	if err != nil {
		return c.result, err
	}
	if len(existing) > 0 {
		return c.result, &OccupiedError{District: existing[0].Name}
	}
	first := register.Epoch{Cause: register.Restored}
	if opts.Leave {
		first.Cause = register.Left
		if err := leave(ctx, from, districts); err != nil {
			return c.result, err
		}
	}
	if err := c.run(ctx); err != nil {
		return c.result, err
	}
	first.Since = c.result.At
	if !opts.ForAudit {
		if err := epoch.WriteRestoreItem(ctx, to, first); err != nil {
			return c.result, err
		}
	}
	if s, ok := to.(store.CopyMarker); ok {
		return c.result, s.MarkAsCopy(ctx, c.result.Copy)
	}
	return c.result, nil
}

func newCopier(from *node.Node, to store.Store, districts []string, opts store.BackupOptions) *copier {
	return &copier{
		from: from, to: from.ForCopy(to), districts: districts, options: opts,
		logs: map[string]*copiedLog{}, missing: map[casefile.Commitment]bool{},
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
			return c.finish(ctx)
		}
		c.from.Log.InfoContext(ctx, "values were erased during the copy; copying continues")
	}
}

// names returns the districts that have been copied, sorted.
func (c *copier) names() []string { return slices.Sorted(maps.Keys(c.logs)) }

// copier is a running backup or restore.
type copier struct {
	from, to  *node.Node
	districts []string            // nil for all
	options   store.BackupOptions // its Attachments receive the copies
	result    store.BackupResult
	logs      map[string]*copiedLog
	// erased are the Erased entries copied so far.
	erased []erasure
	// items are read before the logs, because readers write items before their cursors.
	items   kv.Snapshot
	missing map[casefile.Commitment]bool // attachments without a file
	// isCalledOff is true if a district returns as it left, without what was done elsewhere.
	isCalledOff bool
}

// erasure is an Erased entry of a case.
type erasure struct {
	key   store.Key
	entry casefile.Entry
}

// copiedLog is how far the log of a district has been copied.
type copiedLog struct {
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
}

// readStart reads the data that must not be newer than the logs.
func (c *copier) readStart(ctx context.Context) error {
	districts, err := c.from.Store.Districts(ctx, c.districts...)
	if err != nil {
		return err
	}
	for _, d := range districts {
		l := c.logOf(d.Name)
		cursors, err := c.from.Store.Cursors(ctx, d.Name)
		if err != nil {
			return err
		}
		maps.Copy(l.cursors, cursors[d.Name])
		for row, err := range store.All(ctx, c.from.Store, store.Query{District: d.Name}) {
			if err != nil {
				return err
			}
			l.caseOf(row.Case).seqAtStart = row.Seq
		}
	}
	c.items, err = kv.ReadSnapshot(ctx, c.from.Store, c.districts, c.options.ForAudit)
	return err
}

func (c *copier) logOf(district string) *copiedLog {
	l := c.logs[district]
	if l == nil {
		l = &copiedLog{
			District: store.District{Name: district},
			cursors:  map[string]int64{}, cases: map[uuid.UUID]*copiedCase{}, sum: newLogSum(),
		}
		c.logs[district] = l
	}
	return l
}

func (l *copiedLog) caseOf(id uuid.UUID) *copiedCase {
	if l.cases[id] == nil {
		l.cases[id] = &copiedCase{}
	}
	return l.cases[id]
}

// copyToEnd copies everything up to where it ends now. again reports that values were
// erased meanwhile.
func (c *copier) copyToEnd(ctx context.Context) (again bool, err error) {
	if c.result.At, err = c.from.Clock.Trusted(ctx); err != nil {
		return false, err
	}
	districts, err := c.from.Store.Districts(ctx, c.districts...)
	if err != nil {
		return false, err
	}
	definitions, err := c.from.Store.ListDefinitions(ctx, 0)
	if err != nil {
		return false, err
	}
	if c.districts != nil {
		definitions, err = c.districtDefinitions(ctx, definitions)
	}
	if err != nil {
		return false, err
	}
	if err := c.to.Store.PutDefinitions(ctx, definitions); err != nil {
		return false, err
	}
	total := int64(0)
	for _, d := range districts {
		total += d.Log
	}
	for _, d := range districts {
		c.result.At = calendar.Later(c.result.At, d.Last)
		l := c.logOf(d.Name)
		from := l.District
		l.District = d
		if err := c.copyRegister(ctx, l, from.Register); err != nil {
			return false, err
		}
		if err := c.copyLog(ctx, l, from.Log, total); err != nil {
			return false, err
		}
	}
	for _, d := range districts {
		for rec, err := range c.from.Store.Log(ctx, d.Name, d.Log) {
			if err != nil {
				return false, err
			}
			if e, err := record.DecodeEntry(rec); err == nil && e.Kind == casefile.Erased {
				return true, nil
			}
		}
	}
	return false, nil
}

func (c *copier) copyRegister(ctx context.Context, l *copiedLog, after int64) error {
	var records []store.RegisterRecord
	for rec, err := range c.from.Store.Register(ctx, l.Name, after) {
		if err != nil {
			return err
		}
		if rec.Position > l.Register {
			break
		}
		l.sum.register.Write(rec.Bytes)
		records = append(records, rec)
		if rec.Kind == store.EpochKind {
			l.epoch = rec.At
		}
	}
	if len(records) == 0 {
		return nil
	}
	if err := c.to.Store.Append(ctx, l.Name, after, records); err != nil || after > 0 || c.options.ForAudit {
		return err
	}
	secret, err := c.from.Store.Secret(ctx, l.Name)
	if err != nil {
		return err
	}
	return c.to.Store.SetSecret(ctx, l.Name, secret)
}

// finish writes everything that depends on the logs: summaries, cursors, erasures and items.
func (c *copier) finish(ctx context.Context) error {
	for _, l := range c.logs {
		c.result.Districts++
		if c.options.ForAudit {
			if err := cmp.Or(c.sealCopy(ctx, l.District), c.copyDamage(ctx, l.Name)); err != nil {
				return err
			}
		}
		if err := c.copySummaries(ctx, l); err != nil {
			return err
		}
		if err := c.copyLists(ctx, l.Name); err != nil {
			return err
		}
		for reader, position := range l.cursors {
			if reader != cursor.Delivery && reader != cursor.Correction && (!subscription.IsCursor(reader) || c.options.ForAudit) {
				continue
			}
			if err := c.moveCursor(ctx, l.Name, reader, position); err != nil {
				return err
			}
		}
	}
	for i := range c.erased {
		if m := &c.erased[i]; !c.options.ForAudit {
			if err := c.to.Cases.EraseOwn(ctx, m.key, &m.entry); err != nil {
				return err
			}
			if err := c.to.Cases.RemoveAttachments(ctx, c.options.Attachments, m.key.Case, &m.entry); err != nil {
				return err
			}
			for _, file := range record.FilesOf(m.entry.Documents) {
				delete(c.missing, file)
			}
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
	if c.from.Virtual {
		if err := c.to.Store.Advance(ctx, c.result.At); err != nil && !errors.Is(err, store.ErrNotVirtual) {
			return err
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

// copyLists copies the lists of official systems, for an audit without their applicants. Unlike other
// items they are read after the register, because a list is stored before its record.
func (c *copier) copyLists(ctx context.Context, district string) error {
	items, err := kv.List.Items(ctx, c.from.Store, district)
	if err != nil || len(items) == 0 {
		return err
	}
	for i := 0; c.options.ForAudit && i < len(items); i++ {
		list, _ := register.UnpackList(items[i].Value) // the audit reports one that cannot be read
		items[i].Value = register.StoredList{Public: list.Public}.Pack()
	}
	return kv.Write(ctx, c.to.Store, district, items...)
}

// copyDamage records in an audit copy what [CheckDistrict] finds in the original.
func (c *copier) copyDamage(ctx context.Context, district string) error {
	err := CheckDistrict(ctx, c.from.Store, district)
	if damage, ok := errors.AsType[*store.CorruptError](err); ok {
		return kv.Damage.Put(ctx, c.to.Store, district, "", damage)
	}
	return err
}

// copySummaries copies the summaries that match the last copied entry of their case, and rebuilds the others.
//
// An audit copy must not repair anything. It gets all summaries and their cursors as they are, except for the summaries
// of cases that have moved since the end of the copy.
func (c *copier) copySummaries(ctx context.Context, l *copiedLog) error {
	rebuild := map[uuid.UUID]bool{}
	for id, k := range l.cases {
		if k.seq > 0 && !c.options.ForAudit {
			rebuild[id] = true
		}
	}
	q := store.SummaryQuery{District: l.Name, Limit: copyPage}
	for more := true; more; {
		rows, err := c.from.Store.Summaries(ctx, q)
		if err != nil {
			return err
		}
		if more = len(rows) == copyPage; len(rows) > 0 {
			last := rows[len(rows)-1].PageKey(q.Order)
			q.After = &last
		}
		slices.SortFunc(rows, func(a, b store.Summary) int { return record.CompareIDs(a.Case, b.Case) })
		var kept []store.Summary
		for _, r := range rows {
			copied := l.caseOf(r.Case).seq
			isKept := r.Seq == copied || c.options.ForAudit
			if isKept && r.Seq > copied {
				current, err := c.from.Store.Rows(ctx, []store.Key{{District: l.Name, Case: r.Case}})
				if err != nil {
					return err
				}
				isKept = current[0].Seq <= copied
			}
			if isKept {
				kept = append(kept, r)
				delete(rebuild, r.Case)
			} else if copied > 0 {
				rebuild[r.Case] = true
			}
		}
		if err := c.to.Store.Summarise(ctx, l.Name, cursor.Summary, 0, 0, kept); err != nil {
			return err
		}
	}
	if l.Log == 0 {
		return nil
	}
	state, err := c.to.Registers.Refresh(ctx, l.Name)
	if err != nil {
		return err
	}
	var errs concurrent.Errors
	rows, _ := c.to.Summaries.Build(ctx, state, slices.SortedFunc(maps.Keys(rebuild), record.CompareIDs), c.result.At, &errs)
	if err := errs.Join(); err != nil {
		c.from.Log.WarnContext(ctx, "cannot summarise a case", "district", l.Name, "error", err)
	}
	if err := c.to.Store.Summarise(ctx, l.Name, cursor.Summary, 0, 0, rows); err != nil {
		return err
	}
	if c.options.ForAudit {
		if err := c.moveCursor(ctx, l.Name, cursor.RenewalEdition, l.cursors[cursor.RenewalEdition]); err != nil {
			return err
		}
	} else if errs.Join() == nil {
		return c.moveCursor(ctx, l.Name, cursor.Summary, l.Log)
	}
	return c.moveCursor(ctx, l.Name, cursor.Summary, l.cursors[cursor.Summary]) // queries read the later cases themselves
}

// sealCopy gives an audit copy the seal of a district as far as it was copied. A copy of an audit
// copy keeps the seal that it has.
func (c *copier) sealCopy(ctx context.Context, d store.District) error {
	text, err := kv.Seal.Bytes(ctx, c.from.Store, d.Name, "")
	if err != nil {
		return err
	}
	if text == nil {
		var t *logtree.Trees
		if t, err = logtree.ReadTrees(ctx, c.from.Store, d); err != nil {
			return err
		}
		var s seal.Seal
		s, err = t.Seal(ctx, false)
		text = []byte(s.Text)
	}
	if err != nil {
		return err
	}
	return kv.Seal.PutBytes(ctx, c.to.Store, d.Name, "", text)
}
