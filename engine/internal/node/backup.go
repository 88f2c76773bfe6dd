package node

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"hash"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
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
func (n *Node) Backup(ctx context.Context, to store.Store, districts []string, opts store.BackupOptions) (store.BackupResult, error) {
	c := n.newCopier(to, districts, opts)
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
		if err := n.leave(ctx, districts); err != nil {
			return c.result, err
		}
	}
	if err := c.run(ctx); err != nil {
		return c.result, err
	}
	first.Since = c.result.At
	if !opts.ForAudit {
		if err := writeRestoreItem(ctx, to, first); err != nil {
			return c.result, err
		}
	}
	if s, ok := to.(store.CopyMarker); ok {
		return c.result, s.MarkAsCopy(ctx, c.result.Copy)
	}
	return c.result, nil
}

func (n *Node) newCopier(to store.Store, districts []string, opts store.BackupOptions) *copier {
	return &copier{
		missing: map[casefile.Commitment]bool{}, Node: n, districts: districts, options: opts, logs: map[string]*copiedLog{},
		to: New(Config{Store: to, Machines: n.Machines, Log: n.Log, LocalNow: n.LocalNow, Skew: -1, Virtual: true}),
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
		c.Log.InfoContext(ctx, "values were erased during the copy; copying continues")
	}
}

// names returns the districts that have been copied, sorted.
func (c *copier) names() []string { return slices.Sorted(maps.Keys(c.logs)) }

// copier is a running backup or restore.
type copier struct {
	*Node
	to        *Node
	districts []string            // nil for all
	options   store.BackupOptions // its Attachments receive the copies
	result    store.BackupResult
	logs      map[string]*copiedLog
	// erased are the Erased entries copied so far.
	erased []message
	// items are read before the logs, because readers write items before their cursors.
	items   kv.Snapshot
	missing map[casefile.Commitment]bool // attachments without a file
	// isCalledOff is true if a district returns as it left, without what was done elsewhere.
	isCalledOff bool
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
	districts, err := c.Store.Districts(ctx, c.districts...)
	if err != nil {
		return err
	}
	for _, d := range districts {
		l := c.logOf(d.Name)
		cursors, err := c.Store.Cursors(ctx, d.Name)
		if err != nil {
			return err
		}
		maps.Copy(l.cursors, cursors[d.Name])
		for row, err := range store.All(ctx, c.Store, store.Query{District: d.Name}) {
			if err != nil {
				return err
			}
			l.caseOf(row.Case).seqAtStart = row.Seq
		}
	}
	c.items, err = kv.ReadSnapshot(ctx, c.Store, c.districts, c.options.ForAudit)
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
	if c.result.At, err = c.Trusted(ctx); err != nil {
		return false, err
	}
	districts, err := c.Store.Districts(ctx, c.districts...)
	if err != nil {
		return false, err
	}
	definitions, err := c.Store.ListDefinitions(ctx, 0)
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
		for rec, err := range c.Store.Log(ctx, d.Name, d.Log) {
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
	for rec, err := range c.Store.Register(ctx, l.Name, after) {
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
	secret, err := c.Store.Secret(ctx, l.Name)
	if err != nil {
		return err
	}
	return c.to.Store.SetSecret(ctx, l.Name, secret)
}

// copyLog copies the entries of a log after a position.
func (c *copier) copyLog(ctx context.Context, l *copiedLog, after, total int64) error {
	var changes []copiedChange
	for rec, err := range c.Store.Log(ctx, l.Name, after) {
		if err != nil {
			return err
		}
		if rec.Position > l.Log {
			break
		}
		e, err := record.DecodeEntry(rec)
		if err != nil {
			return err
		}
		l.sum.log.Write(rec.Bytes)
		if e.Kind == casefile.Erased {
			c.erased = append(c.erased, message{from: store.Key{District: l.Name, Case: rec.Case}, entry: e})
		}
		if c.Attachments != nil && e.Kind != casefile.Erased {
			if err := c.copyAttachments(ctx, &e); err != nil {
				return err
			}
		}
		last := len(changes) - 1
		if last < 0 || !changes[last].add(rec, &e) {
			if len(changes) == copyPage {
				if err := c.commit(ctx, l, changes, total); err != nil {
					return err
				}
				changes = changes[:0]
			}
			changes = append(changes, copiedChange{id: rec.Case, first: rec.Position})
			changes[len(changes)-1].add(rec, &e)
		}
	}
	return c.commit(ctx, l, changes, total)
}

// copyAttachments copies the attachments that an entry hands in. An attachment without a file was erased,
// or is stored elsewhere.
func (c *copier) copyAttachments(ctx context.Context, e *casefile.Entry) error {
	if c.options.Attachments == nil || c.options.ForAudit {
		return nil
	}
	for _, file := range record.FilesOf(e.Documents) {
		if err := c.copyAttachment(ctx, file); err != nil {
			return err
		}
	}
	return nil
}

// copyAttachment copies an attachment unless an earlier backup has copied all of it. It never
// replaces a longer file, because then the original is the truncated one.
func (c *copier) copyAttachment(ctx context.Context, commitment casefile.Commitment) error {
	name := AttachmentName(commitment)
	copiedSize, err := c.copiedSize(ctx, name)
	if err != nil {
		return err
	}
	from, err := c.Attachments.Open(ctx, name)
	if errors.Is(err, store.ErrNotFound) {
		if copiedSize < 0 {
			c.missing[commitment] = true
		}
		return nil
	}
	if err != nil {
		return err
	}
	defer from.Close()
	if copiedSize >= from.Size {
		return nil
	}
	err = c.options.Attachments.Put(ctx, func(w io.Writer) (string, error) {
		_, err := io.Copy(w, from)
		return name, err
	})
	if err != nil {
		return err
	}
	c.result.Attachments++
	return c.options.Attachments.Attach(ctx, name)
}

// copiedSize returns the size of an attachment in the copy, or -1 if the copy lacks it.
func (c *copier) copiedSize(ctx context.Context, name string) (int64, error) {
	existing, err := c.options.Attachments.Open(ctx, name)
	if err != nil {
		return -1, ignoreNotFound(err)
	}
	size := existing.Size
	return size, ignoreNotFound(existing.Close())
}

// copiedChange is a run of consecutive entries of one case with at most one command.
type copiedChange struct {
	id         uuid.UUID
	first      int64 // log position
	entries    []store.Record
	at         time.Time
	hasCommand bool
	hasPrivate bool // an entry may have private values, including search values
}

// add appends the next entry of the log if it belongs to this change, and reports whether it did.
func (s *copiedChange) add(rec store.Record, e *casefile.Entry) bool {
	hasCommand := rec.Command != uuid.Nil
	if rec.Case != s.id || s.hasCommand && hasCommand {
		return false
	}
	s.hasCommand = s.hasCommand || hasCommand
	s.hasPrivate = s.hasPrivate || len(record.Commitments(e)) > 0 || record.MayHaveFieldSearchValues(e)
	s.at = e.At
	rec.Case, rec.Position = uuid.Nil, 0
	s.entries = append(s.entries, rec)
	return true
}

// seq returns the sequence of the last entry.
func (s *copiedChange) seq() int64 { return s.entries[len(s.entries)-1].Seq }

// commit commits changes to the copy, and checks that they get the same
// positions and numbers.
func (c *copier) commit(ctx context.Context, l *copiedLog, batch []copiedChange, total int64) error {
	if len(batch) == 0 {
		return nil
	}
	rows, err := c.rowsAfter(ctx, l, batch)
	if err != nil {
		return err
	}
	changes := make([]store.Change, len(batch))
	for i := range batch {
		ch, progress := &batch[i], l.cases[batch[i].id]
		changes[i] = store.Change{Expect: progress.seq, Since: progress.at, Register: l.Register, Epoch: l.epoch, Row: rows[i], Entries: ch.entries}
		progress.seq, progress.at = ch.seq(), ch.at
		if _, _, isChild := rows[i].Number.Parent(); !isChild {
			changes[i].Row.Number.Count = 0 // the store counts it again
		}
		if !ch.hasPrivate || c.options.ForAudit {
			continue
		}
		private, err := c.Store.Private(ctx, l.Name, ch.id)
		if err != nil {
			return err
		}
		changes[i].Private = slices.DeleteFunc(private, func(p store.PrivateValue) bool { return p.Seq <= changes[i].Expect || p.Seq > ch.seq() })
	}
	out, err := c.to.Store.Commit(ctx, changes)
	if err != nil {
		return err
	}
	for i := range batch {
		ch, opens := &batch[i], changes[i].Expect == 0
		switch {
		case out[i].Kind != store.Won:
			why := journal.Differs("copy", out[i].Kind, store.Won)
			return errors.Join(&store.CorruptError{District: l.Name, Case: ch.id, Seq: ch.seq(), Why: why}, out[i].Err)
		case out[i].Position != ch.first:
			return &store.CorruptError{District: l.Name, Case: ch.id, Seq: ch.seq(), Why: journal.Differs("position", ch.first, out[i].Position)}
		case opens && out[i].Count != rows[i].Number.Count:
			return &store.CorruptError{District: l.Name, Case: ch.id, Seq: 1, Why: journal.Differs("number", rows[i].Number.Count, out[i].Count)}
		case opens:
			c.result.Cases++
		}
		c.result.Entries += int64(len(ch.entries))
	}
	if c.options.Progress != nil {
		c.options.Progress(c.result.Entries, total)
	}
	return nil
}

// rowsAfter returns the case row after each change. A row that a later change will
// overwrite is left almost empty.
func (c *copier) rowsAfter(ctx context.Context, l *copiedLog, batch []copiedChange) ([]store.Row, error) {
	rows := make([]store.Row, len(batch))
	var keys []store.Key
	var indexes []int
	for i := range batch {
		ch := &batch[i]
		rows[i] = store.Row{District: l.Name, Case: ch.id, Seq: ch.seq(), At: ch.at}
		if k := l.caseOf(ch.id); k.seq == 0 || ch.seq() >= k.seqAtStart {
			keys = append(keys, store.Key{District: l.Name, Case: ch.id})
			indexes = append(indexes, i)
		}
	}
	found, err := c.Store.Rows(ctx, keys)
	if err != nil {
		return nil, err
	}
	for k, i := range indexes {
		ch := &batch[i]
		switch {
		case ch.seq() < l.cases[ch.id].seqAtStart:
			rows[i].Number = found[k].Number
		case found[k].Seq == ch.seq():
			rows[i] = found[k]
		default: // the case has changed since
			if rows[i], err = c.rowAfter(ctx, l.Name, ch); err != nil {
				return nil, err
			}
			rows[i].Number = found[k].Number
		}
	}
	return rows, nil
}

// rowAfter folds a case up to a change, and computes its next timer at that point.
func (c *copier) rowAfter(ctx context.Context, district string, ch *copiedChange) (store.Row, error) {
	folded, err := c.Fold(ctx, store.Key{District: district, Case: ch.id}, ch.seq())
	if err != nil {
		return store.Row{}, err
	}
	state, err := c.Districts.Refresh(ctx, district)
	if err != nil {
		return store.Row{}, err
	}
	var next casefile.Decision
	cal := state.Calendar(folded.Case.Calendar)
	if err := casefile.Decide(folded.Machine, cal, state.Timeline, folded.Case, nil, folded.Case.At, &next); err != nil {
		return store.Row{}, err
	}
	row, err := record.EncodeCase(folded.Case, folded.head)
	row.Wake = next.Wake
	return row, err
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
			if reader != deliveryReader && reader != correctionReader && (!isSubscriptionCursor(reader) || c.options.ForAudit) {
				continue
			}
			if err := c.moveCursor(ctx, l.Name, reader, position); err != nil {
				return err
			}
		}
	}
	for i := range c.erased {
		if m := &c.erased[i]; !c.options.ForAudit {
			if err := c.to.eraseOwn(ctx, m.from, &m.entry); err != nil {
				return err
			}
			if err := c.to.removeAttachments(ctx, c.options.Attachments, m.from.Case, &m.entry); err != nil {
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
	if c.Virtual {
		if err := c.to.Store.Advance(ctx, c.result.At); err != nil && !errors.Is(err, store.ErrNotVirtual) {
			return err
		}
	}
	return nil
}

// moveCursor moves a cursor of the copy forward. It has moved before if the district is returning.
func (c *copier) moveCursor(ctx context.Context, district, reader string, to int64) error {
	at := cursor{store: c.to.Store, district: district, name: reader}
	if err := at.load(ctx); err != nil {
		return err
	}
	return at.moveTo(ctx, to)
}

// copyLists copies the lists of official systems, for an audit without their applicants. Unlike other
// items they are read after the register, because a list is stored before its record.
func (c *copier) copyLists(ctx context.Context, district string) error {
	items, err := kv.List.Items(ctx, c.Store, district)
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
	err := CheckDistrict(ctx, c.Store, district)
	if damage, ok := errors.AsType[*store.CorruptError](err); ok {
		return kv.Damage.Put(ctx, c.to.Store, district, "", damage)
	}
	return err
}

// CheckDistrict is [store.Checker.CheckDistrict] for any store. In an audit copy, it also returns what that
// check found in the original.
func CheckDistrict(ctx context.Context, s store.Store, district string) error {
	damage, found, err := kv.Get[store.CorruptError](ctx, s, kv.Damage, district, "")
	if found {
		return &damage
	}
	if err != nil {
		return err
	}
	if checker, ok := s.(store.Checker); ok {
		return checker.CheckDistrict(ctx, district)
	}
	return nil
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
		rows, err := c.Store.Summaries(ctx, q)
		if err != nil {
			return err
		}
		if more = len(rows) == copyPage; len(rows) > 0 {
			last := rows[len(rows)-1].PageKey(q.Order)
			q.After = &last
		}
		slices.SortFunc(rows, func(a, b store.Summary) int { return compareIDs(a.Case, b.Case) })
		var kept []store.Summary
		for _, r := range rows {
			copied := l.caseOf(r.Case).seq
			isKept := r.Seq == copied || c.options.ForAudit
			if isKept && r.Seq > copied {
				current, err := c.Store.Rows(ctx, []store.Key{{District: l.Name, Case: r.Case}})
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
		if err := c.to.Store.Summarise(ctx, l.Name, summaryReader, 0, 0, kept); err != nil {
			return err
		}
	}
	if l.Log == 0 {
		return nil
	}
	state, err := c.to.Districts.Refresh(ctx, l.Name)
	if err != nil {
		return err
	}
	var errs errorList
	rows, _ := c.to.buildSummaries(ctx, state, slices.SortedFunc(maps.Keys(rebuild), compareIDs), c.result.At, &errs)
	if err := errs.join(); err != nil {
		c.Log.WarnContext(ctx, "cannot summarise a case", "district", l.Name, "error", err)
	}
	if err := c.to.Store.Summarise(ctx, l.Name, summaryReader, 0, 0, rows); err != nil {
		return err
	}
	if c.options.ForAudit {
		if err := c.moveCursor(ctx, l.Name, renewalEditionCursor, l.cursors[renewalEditionCursor]); err != nil {
			return err
		}
	} else if errs.join() == nil {
		return c.moveCursor(ctx, l.Name, summaryReader, l.Log)
	}
	return c.moveCursor(ctx, l.Name, summaryReader, l.cursors[summaryReader]) // queries read the later cases themselves
}

// logSum is a digest of a district's register and log.
type logSum struct{ register, log hash.Hash }

func newLogSum() logSum { return logSum{sha256.New(), sha256.New()} }

// chain combines this sum with the sum of the preceding districts.
func (s logSum) chain(before [sha256.Size]byte, district string) [sha256.Size]byte {
	return sha256.Sum256(s.log.Sum(s.register.Sum(append(before[:], district...))))
}

// read adds the register and the log of a district, up to the ends that d gives.
func (s logSum) read(ctx context.Context, from store.Store, d store.District) error {
	for rec, err := range from.Register(ctx, d.Name, 0) {
		if err != nil {
			return err
		}
		if rec.Position > d.Register {
			break
		}
		s.register.Write(rec.Bytes)
	}
	for rec, err := range from.Log(ctx, d.Name, 0) {
		if err != nil {
			return err
		}
		if rec.Position > d.Log {
			break
		}
		s.log.Write(rec.Bytes)
	}
	return nil
}

// Verify reads the named districts of a copy back, or all of them, and returns ErrDiffers unless
// their registers and logs are what was copied.
func Verify(ctx context.Context, s store.Store, copied store.BackupResult, names ...string) error {
	districts, err := s.Districts(ctx, names...)
	if err != nil {
		return err
	}
	var sum [sha256.Size]byte
	for _, d := range districts {
		one := newLogSum()
		if err := one.read(ctx, s, d); err != nil {
			return err
		}
		sum = one.chain(sum, d.Name)
	}
	if sum != copied.Sum {
		return ErrDiffers
	}
	return nil
}

// CopyInfo describes a store if it is a backup that nobody has written to since.
func CopyInfo(ctx context.Context, s store.Store) (store.Copy, error) {
	if d, ok := s.(store.CopyMarker); ok {
		return d.CopyInfo(ctx)
	}
	return store.Copy{}, nil
}
