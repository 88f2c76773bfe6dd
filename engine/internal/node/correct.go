package node

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Adjustment is what a change of the register did to a case.
type Adjustment struct {
	District     string // whose log has the case
	Case, Number string
	From, To     casefile.Holder // equal if the holder stayed
	Dues         []MovedDue
	// Lifted are the time limits that the case had missed, and meets under the corrected calendar.
	Lifted         []MovedDue
	IsConfidential bool
	// Only [Node.Foresee] sets the rest. Leave is the new leave of the officer whom the case waits for,
	// and Blocked a move that nobody can make during it. IsVacant means that its unit loses the last
	// officer who may make one of its moves. Due is the case's next due then, or zero.
	Leave    *organisation.Leave
	Blocked  *procedure.Move
	IsVacant bool
	Due      time.Time
}

// MovedDue is a time limit that was counted again with another result.
type MovedDue struct {
	Clock    string    // or procedure.VisitClock
	Title    i18n.Text // empty for the visit
	From, To time.Time
}

// Correct applies new register records to the cases that they concern, and returns
// what they did to these cases. Whether and when it is called changes
// no journal. An interrupted call can be repeated: it skips the cases that are done. It also
// stores an outline that is missing, or that another node made before the names were stored.
func (n *Node) Correct(ctx context.Context, district string, now time.Time) ([]Adjustment, error) {
	w := n.workers.get(district)
	w.working.Lock()
	defer w.working.Unlock()
	moved, err := n.correct(ctx, w, now)
	if state := n.Districts.Cached(district); state != nil && err == nil {
		n.saveOutline(ctx, state)
	}
	return moved, err
}

// correct runs the correction reader of a district. One pass over the cases handles
// all new records of the register. It also stores the register's outline.
func (n *Node) correct(ctx context.Context, w *districtWorker, now time.Time) (moved []Adjustment, err error) {
	state, err := n.Districts.Refresh(ctx, w.district)
	if err != nil {
		return nil, err
	}
	now = AfterLastRecord(state, now)
	r := &w.correction
	r.loaded = false // a process that loads a district file moves this cursor without the lease
	if err := r.load(ctx); err != nil || !state.ChangedAt.Before(now) {
		return nil, err
	}
	if r.value < state.Changed {
		if moved, err = n.correctCases(ctx, w, state, now); err == nil {
			err = n.openDeferredChildren(ctx, w.district)
		}
		if state.Timeline.Latest().ContinuedBy() != "" { // another district may have consented to the successor
			for _, other := range n.workers.all() {
				other.expectChildren(now)
			}
		}
	}
	if err != nil {
		return moved, err
	}
	if r.value < state.Position {
		n.saveOutline(ctx, state)
		err = r.moveTo(ctx, state.Position)
	}
	if err != nil {
		return moved, err
	}
	r.progress.advanceTo(state.Position)
	return moved, nil
}

// CorrectedUpTo returns the position of a district's register that has reached all its cases.
func CorrectedUpTo(ctx context.Context, s store.Cursors, district string) (int64, error) {
	return s.Cursor(ctx, district, correctionReader)
}

// casesToCorrect yields pages of the cases that the register's records after a position may concern: first the open
// cases, then those of [Node.casesToRecount]. The sequence ends at the first error.
func (n *Node) casesToCorrect(ctx context.Context, state *register.State, after int64) iter.Seq2[[]store.Row, error] {
	return func(yield func([]store.Row, error) bool) {
		q := store.Query{District: state.District, Status: store.Open, Limit: casePage}
		for {
			rows, err := n.Store.List(ctx, q)
			if !yield(rows, err) || err != nil {
				return
			}
			if len(rows) < casePage {
				break
			}
			q.After = rows[len(rows)-1].Case
		}
		n.casesToRecount(ctx, state, after)(yield)
	}
}

// eachRow yields the rows of pages one by one.
func eachRow(pages iter.Seq2[[]store.Row, error]) iter.Seq2[store.Row, error] {
	return func(yield func(store.Row, error) bool) {
		for rows, err := range pages {
			if err != nil {
				yield(store.Row{}, err)
				return
			}
			for _, row := range rows {
				if !yield(row, nil) {
					return
				}
			}
		}
	}
}

// casesToRecount yields pages of the ended cases that the calendar records after a position may recount. Those are
// the cases that have an entry on or after the first corrected day, so a closure that is announced in advance reads
// none. The sequence ends at the first error.
func (n *Node) casesToRecount(ctx context.Context, state *register.State, after int64) iter.Seq2[[]store.Row, error] {
	return func(yield func([]store.Row, error) bool) {
		since := state.FirstCorrectedDay(after)
		if since.IsZero() {
			return
		}
		keys, err := n.endedSince(ctx, state.District, since)
		if err != nil {
			yield(nil, err)
			return
		}
		for page := range slices.Chunk(keys, casePage) {
			rows, err := n.Store.Rows(ctx, page)
			rows = slices.DeleteFunc(rows, func(row store.Row) bool { return row.Outcome == "" || row.At.Before(since) })
			if !yield(rows, err) || err != nil {
				return
			}
		}
	}
}

// endedSince returns the cases of a district that may have ended at or after an instant, sorted by id.
func (n *Node) endedSince(ctx context.Context, district string, since time.Time) ([]store.Key, error) {
	// The summaries are read second, so that a case which is summarised in between is among them.
	ids, err := n.Unsummarised(ctx, district)
	if err != nil {
		return nil, err
	}
	q := store.SummaryQuery{District: district, Status: store.Ended, Changed: store.Span{From: since}, Order: store.ByChange}
	for s, err := range store.AllSummaries(ctx, n.Store, q) {
		if err != nil {
			return nil, err
		}
		ids = append(ids, s.Case)
	}
	slices.SortFunc(ids, record.CompareIDs)
	var keys []store.Key
	for _, id := range slices.Compact(ids) {
		keys = append(keys, store.Key{District: district, Case: id})
	}
	return keys, nil
}

// correctCases brings the cases of a district up to date.
func (n *Node) correctCases(ctx context.Context, w *districtWorker, state *register.State, now time.Time) (all []Adjustment, err error) {
	var errs concurrent.Errors
	for rows, err := range n.casesToCorrect(ctx, state, w.correction.value) {
		if err != nil {
			return all, errors.Join(errs.Join(), err)
		}
		if w.fence != 0 {
			if err := n.lease(ctx, w); err != nil {
				return all, errors.Join(errs.Join(), err)
			}
		}
		moved := make([][]Adjustment, len(rows))
		concurrent.Each(len(rows), n.parallelism(maxParallelCases), func(i int) {
			var err error
			if moved[i], err = n.correctCase(ctx, &rows[i], state, now, w.fence); err != nil {
				errs.Add(fmt.Errorf("case %s: %w", rows[i].Case, err))
			}
		})
		all = append(all, slices.Concat(moved...)...)
		if err := ctx.Err(); err != nil {
			return all, errors.Join(errs.Join(), err)
		}
	}
	return all, errs.Join()
}

// correctCase brings a case up to date if the register has changed for it.
func (n *Node) correctCase(ctx context.Context, row *store.Row, state *register.State, now time.Time, fence int64) ([]Adjustment, error) {
	c, m, err := n.Read(ctx, row)
	if err != nil || !casefile.IsBehindRegister(state, state.Timeline, c, now) {
		return nil, err
	}
	from := c.Holder
	res, err := n.execute(ctx, Request{Key: record.KeyOf(row), Row: row, At: now, Fence: fence}, nil, nil)
	return adjustments(m, row, from, res.Entries, time.Time{}), err
}

// adjustments returns what the register did to a case in those of its entries that are not before
// since. from held the case before the first entry.
func adjustments(m *procedure.Machine, row *store.Row, from casefile.Holder, entries []casefile.Entry, since time.Time) (moved []Adjustment) {
	for i := range entries {
		e := &entries[i]
		if (e.Kind == casefile.Reorganised || e.Kind == casefile.Recomputed) && !e.At.Before(since) {
			a := Adjustment{District: row.District, Case: row.Case.String(), Number: row.Number.String(), From: from, To: e.Holder, Dues: movedDues(m, e)}
			a.Lifted = liftedDues(m, e, entries[i+1:])
			a.IsConfidential = m.Confidential
			if a.From != a.To || len(a.Dues)+len(a.Lifted) > 0 {
				moved = append(moved, a)
			}
		}
		from = e.Holder
	}
	return moved
}

// movedDues returns the dues of running timers that an entry moved from one instant to another.
func movedDues(m *procedure.Machine, e *casefile.Entry) (dues []MovedDue) {
	for _, t := range e.TimerChanges {
		if t.Kind != casefile.TimerRecompute || t.Due.Equal(t.OldDue) {
			continue
		}
		dues = append(dues, movedDue(m, &t))
	}
	return dues
}

// liftedDues returns the dues that an entry moved so far that the following entries lift their expiry, and do not
// record it again.
func liftedDues(m *procedure.Machine, e *casefile.Entry, following []casefile.Entry) (dues []MovedDue) {
	for _, t := range e.TimerChanges {
		isLifted := false
		for i := range following {
			x := &following[i]
			isOfRun := x.Deadline.Timer == t.Timer && (t.Kind != casefile.TimerRecount || x.Deadline.Run == t.Run)
			if !isOfRun || x.Deadline.Class != casefile.Overdue || !x.At.Equal(e.At) {
				continue
			}
			if t.Kind == casefile.TimerRecompute && isRecounted(e, &x.Deadline) {
				continue // the entry is about an earlier run
			}
			isLifted = x.Kind == casefile.Lifted
		}
		if isLifted {
			dues = append(dues, movedDue(m, &t))
		}
	}
	return dues
}

// isRecounted reports whether an entry recounts the finished run of a deadline.
func isRecounted(e *casefile.Entry, d *casefile.DeadlineEvent) bool {
	return slices.ContainsFunc(e.TimerChanges, func(t casefile.TimerChange) bool {
		return t.Kind == casefile.TimerRecount && t.Timer == d.Timer && t.Run == d.Run
	})
}

func movedDue(m *procedure.Machine, t *casefile.TimerChange) MovedDue {
	due := MovedDue{Clock: t.Timer, From: t.OldDue, To: t.Due}
	if k := m.Clock(t.Timer); k != nil {
		due.Title = k.Title
	}
	return due
}
