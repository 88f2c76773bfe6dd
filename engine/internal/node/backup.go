package node

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

// copyPage is how many changes, or cases, are copied at a time.
const copyPage = 512

// NameKind is the kind of the notes that keep what officers are called, each under the
// officer's id, and the title of the district under none.
const NameKind = "name"

// BackupOptions says how a store is copied.
type BackupOptions struct {
	// ForAudit leaves out personal values, papers and secrets.
	ForAudit bool
	// Papers is where documents are copied to, but for those that are there already; what
	// the log says was erased is removed there. Nil: they are not copied.
	Papers store.Papers
	// Progress, if set, is told now and then how many entries of how many are done.
	Progress func(done, all int64)
}

// BackupResult says what a copy holds.
type BackupResult struct {
	store.Copy
	Districts, Cases, Entries int64
	// Papers is how many documents were copied, and not there already.
	Papers int64
	// Missing is how many documents that cases name have no file, here or in the copy.
	Missing int64
	// Sum is what [Sum] gives for the copy.
	Sum [sha256.Size]byte
}

// Backup copies the store into an empty one: logs and registers up to where they end at
// one instant, and all that lies beside. Nobody who writes is held up, and no snapshot is
// kept: what never changes is read in the order in which it was written. What was
// written is sent to the other store as the same changes, which numbers cases anew.
//
// Values that are erased meanwhile are gone from here, though the entry that says so may
// lie behind the end. Then the copy goes on to the end that there is by now.
func (n *Node) Backup(ctx context.Context, to store.Store, how BackupOptions) (BackupResult, error) {
	c := copier{
		missing: map[casefile.Commitment]bool{}, Node: n, options: how, logs: map[string]*copiedLog{},
		to: New(Config{Store: to, Machines: n.Machines, Log: n.Log, LocalNow: n.LocalNow, Skew: -1, Virtual: true}),
	}
	there, err := to.Districts(ctx)
	if err == nil && len(there) > 0 {
		err = fmt.Errorf("%w: the store to copy into holds districts", store.ErrInvalid)
	}
	if err == nil {
		err = c.readStart(ctx)
	}
	for again := true; again && err == nil; {
		if again, err = c.copyToEnd(ctx); err == nil && again {
			n.Log.InfoContext(ctx, "values were erased while the store was copied: the copy goes on")
		}
	}
	if err == nil {
		err = c.finish(ctx)
	}
	return c.result, err
}

// copier is a copy under way.
type copier struct {
	*Node
	to      *Node
	options BackupOptions
	result  BackupResult
	logs    map[string]*copiedLog
	// erased are the entries that say so.
	erased []message
	// notes were read before the logs, as readers write them before their cursors.
	notes   []store.Note
	missing map[casefile.Commitment]bool // papers without a file
}

// copiedLog is how far the log of a district was copied.
type copiedLog struct {
	store.District
	cursors map[string]int64 // of its readers
	cases   map[uuid.UUID]*copiedCase
	sum     logSum
}

// copiedCase is how far a case was copied.
type copiedCase struct {
	seq int64
	at  time.Time
	// seqAtStart is a sequence that the case had before the end of the log was known: up to
	// it, what an entry leaves is overwritten by the next.
	seqAtStart int64
}

// readStart reads what must not be newer than the logs.
func (c *copier) readStart(ctx context.Context) error {
	districts, err := c.Store.Districts(ctx)
	if err != nil {
		return err
	}
	for _, d := range districts {
		l := c.logOf(d.Name)
		for _, reader := range []string{deliveryReader, summaryReader, correctionReader} {
			if l.cursors[reader], err = c.Store.Cursor(ctx, d.Name, reader); err != nil {
				return err
			}
		}
		for row, err := range store.All(ctx, c.Store, store.Query{District: d.Name}) {
			if err != nil {
				return err
			}
			l.cases[row.Case] = &copiedCase{seqAtStart: row.Seq}
		}
	}
	c.notes, err = c.Store.Notes(ctx, "", "")
	return err
}

// logOf is how far the log of a district was copied.
func (c *copier) logOf(district string) *copiedLog {
	l := c.logs[district]
	if l == nil {
		l = &copiedLog{District: store.District{Name: district}, cursors: map[string]int64{}, cases: map[uuid.UUID]*copiedCase{}, sum: newLogSum()}
		c.logs[district] = l
	}
	return l
}

// copyToEnd copies everything up to where it ends now. again: values were erased since.
func (c *copier) copyToEnd(ctx context.Context) (again bool, err error) {
	if c.result.At, err = c.Now(ctx); err != nil {
		return false, err
	}
	districts, err := c.Store.Districts(ctx)
	if err != nil {
		return false, err
	}
	definitions, err := c.Store.ListDefinitions(ctx, 0)
	if err == nil {
		err = c.to.Store.PutDefinitions(ctx, definitions)
	}
	if err != nil {
		return false, err
	}
	all := int64(0)
	for _, d := range districts {
		all += d.Log
	}
	for _, d := range districts {
		if d.Last.After(c.result.At) {
			c.result.At = d.Last
		}
		l := c.logOf(d.Name)
		from := l.District
		l.District = d
		if err := c.copyRegister(ctx, l, from.Register); err != nil {
			return false, err
		}
		if err := c.copyLog(ctx, l, from.Log, all); err != nil {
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

// copyLog copies the entries behind a position.
func (c *copier) copyLog(ctx context.Context, l *copiedLog, after, all int64) error {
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
		if c.Papers != nil && e.Kind != casefile.Erased {
			if err := c.copyPapers(ctx, &e); err != nil {
				return err
			}
		}
		last := len(changes) - 1
		if last < 0 || !changes[last].add(rec, &e) {
			if len(changes) == copyPage || slices.ContainsFunc(changes, func(o copiedChange) bool { return o.id == rec.Case }) {
				if err := c.commit(ctx, l, changes, all); err != nil {
					return err
				}
				changes = changes[:0]
			}
			changes = append(changes, copiedChange{id: rec.Case, first: rec.Position})
			changes[len(changes)-1].add(rec, &e)
		}
	}
	return c.commit(ctx, l, changes, all)
}

// copyPapers copies the documents that an entry hands in. One that is not there was erased,
// or lies elsewhere.
func (c *copier) copyPapers(ctx context.Context, e *casefile.Entry) error {
	if c.options.Papers == nil || c.options.ForAudit {
		return nil
	}
	for _, d := range e.Documents {
		if err := c.copyPaper(ctx, d.Commitment); err != nil {
			return err
		}
	}
	return nil
}

// copyPaper copies a document, unless an earlier copy has brought all of it. A longer file is
// never replaced: then it is the original that was cut short.
func (c *copier) copyPaper(ctx context.Context, to casefile.Commitment) error {
	name, had := PaperName(to), int64(-1)
	there, err := c.options.Papers.Open(ctx, name)
	if err == nil {
		had, err = there.Size, there.Close()
	}
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}
	from, err := c.Papers.Open(ctx, name)
	if errors.Is(err, store.ErrNotFound) {
		if had < 0 {
			c.missing[to] = true
		}
		return nil
	}
	if err != nil {
		return err
	}
	defer from.Close()
	if had >= from.Size {
		return nil
	}
	err = c.options.Papers.Put(ctx, func(w io.Writer) (string, error) {
		_, err := io.Copy(w, from)
		return name, err
	})
	if err != nil {
		return err
	}
	c.result.Papers++
	return c.options.Papers.Attach(ctx, name)
}

// copiedChange is a change as it stands in the log, or a part of one.
type copiedChange struct {
	id         uuid.UUID
	first      int64 // position
	entries    []store.Record
	at         time.Time
	hasCommand bool
	hasPrivate bool // entries commit to values beside them
}

// add takes the next entry of the log into the change, if it belongs there.
func (s *copiedChange) add(rec store.Record, e *casefile.Entry) bool {
	commands := rec.Command != uuid.Nil
	if rec.Case != s.id || s.hasCommand && commands {
		return false
	}
	s.hasCommand = s.hasCommand || commands
	s.hasPrivate = s.hasPrivate || len(record.Commitments(e)) > 0
	s.at = e.At
	rec.Case, rec.Position = uuid.Nil, 0
	s.entries = append(s.entries, rec)
	return true
}

// seq is that of the last entry.
func (s *copiedChange) seq() int64 { return s.entries[len(s.entries)-1].Seq }

// commit writes changes of different cases.
func (c *copier) commit(ctx context.Context, l *copiedLog, made []copiedChange, all int64) error {
	if len(made) == 0 {
		return nil
	}
	rows, err := c.rowsAfter(ctx, l, made)
	if err != nil {
		return err
	}
	changes := make([]store.Change, len(made))
	for i := range made {
		m, k := &made[i], l.cases[made[i].id]
		changes[i] = store.Change{Expect: k.seq, Since: k.at, Register: l.Register, Row: rows[i], Entries: m.entries}
		if _, _, isChild := rows[i].Number.Parent(); !isChild {
			changes[i].Row.Number.Count = 0 // it is counted anew
		}
		if !m.hasPrivate || c.options.ForAudit {
			continue
		}
		beside, err := c.Store.Private(ctx, l.Name, m.id)
		if err != nil {
			return err
		}
		changes[i].Private = slices.DeleteFunc(beside, func(p store.PrivateValue) bool { return p.Seq <= k.seq || p.Seq > m.seq() })
	}
	out, err := c.to.Store.Commit(ctx, changes)
	if err != nil {
		return err
	}
	for i := range made {
		m, k := &made[i], l.cases[made[i].id]
		switch {
		case out[i].Kind != store.Won:
			return errors.Join(&store.CorruptError{District: l.Name, Case: m.id, Seq: m.seq(), Why: journal.Differs("copy", out[i].Kind, store.Won)}, out[i].Err)
		case out[i].Position != m.first:
			return &store.CorruptError{District: l.Name, Case: m.id, Seq: m.seq(), Why: journal.Differs("position", m.first, out[i].Position)}
		case k.seq == 0 && out[i].Count != rows[i].Number.Count:
			return &store.CorruptError{District: l.Name, Case: m.id, Seq: 1, Why: journal.Differs("number", rows[i].Number.Count, out[i].Count)}
		case k.seq == 0:
			c.result.Cases++
		}
		c.result.Entries += int64(len(m.entries))
		k.seq, k.at = m.seq(), m.at
	}
	if c.options.Progress != nil {
		c.options.Progress(c.result.Entries, all)
	}
	return nil
}

// rowsAfter are the rows of cases after changes. One that the next change will overwrite
// is left almost empty.
func (c *copier) rowsAfter(ctx context.Context, l *copiedLog, made []copiedChange) ([]store.Row, error) {
	rows := make([]store.Row, len(made))
	var keys []store.Key
	var which []int
	for i := range made {
		m := &made[i]
		rows[i] = store.Row{District: l.Name, Case: m.id, Seq: m.seq(), At: m.at}
		k := l.cases[m.id]
		if k == nil {
			k = &copiedCase{}
			l.cases[m.id] = k
		}
		if k.seq == 0 || m.seq() >= k.seqAtStart {
			keys, which = append(keys, store.Key{District: l.Name, Case: m.id}), append(which, i)
		}
	}
	found, err := c.Store.Rows(ctx, keys)
	if err != nil {
		return nil, err
	}
	for k, i := range which {
		m := &made[i]
		switch {
		case m.seq() < l.cases[m.id].seqAtStart:
			rows[i].Number = found[k].Number
		case found[k].Seq == m.seq():
			rows[i] = found[k]
		default: // others went on with it
			if rows[i], err = c.rowAfter(ctx, l.Name, m); err != nil {
				return nil, err
			}
			rows[i].Number = found[k].Number
		}
	}
	return rows, nil
}

// rowAfter folds a case up to a change, and finds out when it would have woken.
func (c *copier) rowAfter(ctx context.Context, district string, m *copiedChange) (store.Row, error) {
	f, err := c.Fold(ctx, store.Key{District: district, Case: m.id}, m.seq())
	if err != nil {
		return store.Row{}, err
	}
	state, err := c.Districts.Refresh(ctx, district)
	if err != nil {
		return store.Row{}, err
	}
	var next casefile.Decision
	if err := casefile.Decide(f.Machine, state.Calendar(f.Case.Calendar), state.Timeline, f.Case, nil, f.Case.At, &next); err != nil {
		return store.Row{}, err
	}
	row, err := record.EncodeCase(f.Case, f.head)
	row.Wake = next.Wake
	return row, err
}

// finish writes what rests on the logs: it erases what they say was erased, and keeps
// notes, summaries and the cursors of readers.
func (c *copier) finish(ctx context.Context) error {
	for _, l := range c.logs {
		c.result.Districts++
		if err := c.copySummaries(ctx, l); err != nil {
			return err
		}
		for _, reader := range []string{deliveryReader, correctionReader} {
			if at := l.cursors[reader]; at > 0 {
				if err := c.to.Store.SetCursor(ctx, l.Name, reader, 0, at); err != nil {
					return err
				}
			}
		}
	}
	for i := range c.erased {
		if m := &c.erased[i]; !c.options.ForAudit {
			if err := c.to.eraseOwn(ctx, m.from, &m.entry); err != nil {
				return err
			}
			if err := c.to.removePapers(ctx, c.options.Papers, m.from.Case, &m.entry); err != nil {
				return err
			}
			for _, d := range m.entry.Documents {
				delete(c.missing, d.Commitment)
			}
		}
	}
	for _, note := range c.notes {
		ofNobody := note.Kind == deferredChildKind || note.Kind == NameKind && note.Name == ""
		if c.options.ForAudit && !ofNobody {
			continue
		}
		if err := c.to.Store.PutNotes(ctx, note.District, []store.Note{note}); err != nil {
			return err
		}
	}
	c.result.ForAudit, c.result.Missing = c.options.ForAudit, int64(len(c.missing))
	for _, name := range slices.Sorted(maps.Keys(c.logs)) {
		c.result.Sum = c.logs[name].sum.chain(c.result.Sum, name)
	}
	if c.Virtual {
		if err := c.to.Store.Advance(ctx, c.result.At); err != nil && !errors.Is(err, store.ErrNotVirtual) {
			return err
		}
	}
	if s, ok := c.to.Store.(store.CopyMarker); ok {
		return s.MarkAsCopy(ctx, c.result.Copy)
	}
	return nil
}

// copySummaries copies those that tell of the last entry that was copied, and makes the
// others anew.
func (c *copier) copySummaries(ctx context.Context, l *copiedLog) error {
	lacking := make(map[uuid.UUID]int64, len(l.cases))
	for id, k := range l.cases {
		if k.seq > 0 {
			lacking[id] = k.seq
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
		rows = slices.DeleteFunc(rows, func(r store.Summary) bool { return lacking[r.Case] != r.Seq })
		for i := range rows {
			delete(lacking, rows[i].Case)
		}
		if err := c.to.Store.Summarise(ctx, l.Name, summaryReader, 0, 0, rows); err != nil {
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
	upTo := l.Log
	rows := c.to.buildSummaries(ctx, state, slices.SortedFunc(maps.Keys(lacking), compareIDs), c.result.At, func(_ uuid.UUID, err error) {
		upTo = l.cursors[summaryReader] // whoever asks looks at what lies behind
		c.Log.WarnContext(ctx, "a case could not be summarised", "district", l.Name, "error", err)
	})
	return c.to.Store.Summarise(ctx, l.Name, summaryReader, 0, upTo, rows)
}

// logSum is a digest of a district's register and log.
type logSum struct{ register, log hash.Hash }

func newLogSum() logSum { return logSum{sha256.New(), sha256.New()} }

// chain adds the sum to that of the districts before.
func (s logSum) chain(before [sha256.Size]byte, district string) [sha256.Size]byte {
	return sha256.Sum256(s.log.Sum(s.register.Sum(append(before[:], district...))))
}

// Sum is a digest of all registers and logs that a store holds, as they can be read
// there. A copy has the sum of what it was made of.
func Sum(ctx context.Context, s store.Store) (sum [sha256.Size]byte, err error) {
	districts, err := s.Districts(ctx)
	for _, d := range districts {
		one := newLogSum()
		for rec, err := range s.Register(ctx, d.Name, 0) {
			if err != nil {
				return sum, err
			}
			one.register.Write(rec.Bytes)
		}
		for rec, err := range s.Log(ctx, d.Name, 0) {
			if err != nil {
				return sum, err
			}
			one.log.Write(rec.Bytes)
		}
		sum = one.chain(sum, d.Name)
	}
	return sum, err
}
