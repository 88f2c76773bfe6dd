package storecopy

import (
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// copyLog copies the entries of a log after a position.
func (c *copier) copyLog(ctx context.Context, l *copiedLog, after, total int64) error {
	var changes []copiedChange
	for rec, err := range c.from.Store.Log(ctx, l.Name, after) {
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
			c.erased = append(c.erased, erasure{key: store.Key{District: l.Name, Case: rec.Case}, entry: e})
		}
		if c.from.Attachments != nil && e.Kind != casefile.Erased {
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
	name := txn.AttachmentName(commitment)
	copiedSize, err := c.copiedSize(ctx, name)
	if err != nil {
		return err
	}
	from, err := c.from.Attachments.Open(ctx, name)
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
	if errors.Is(err, store.ErrNotFound) {
		return -1, nil
	}
	if err != nil {
		return -1, err
	}
	size := existing.Size
	if err := existing.Close(); err != nil && !errors.Is(err, store.ErrNotFound) {
		return size, err
	}
	return size, nil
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
		private, err := c.from.Store.Private(ctx, l.Name, ch.id)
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
	found, err := c.from.Store.Rows(ctx, keys)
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
	folded, err := c.from.Cases.Fold(ctx, store.Key{District: district, Case: ch.id}, ch.seq())
	if err != nil {
		return store.Row{}, err
	}
	state, err := c.from.Registers.Refresh(ctx, district)
	if err != nil {
		return store.Row{}, err
	}
	var next casefile.Decision
	cal := state.Calendar(folded.Case.Calendar)
	if err := casefile.Decide(folded.Machine, cal, state.Timeline, folded.Case, nil, folded.Case.At, &next); err != nil {
		return store.Row{}, err
	}
	row, err := record.EncodeCase(folded.Case, folded.Stored().Head)
	row.Wake = next.Wake
	return row, err
}
