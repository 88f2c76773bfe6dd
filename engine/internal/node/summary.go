package node

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/finding/measure"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/register"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

const (
	// summaryEdition is that of the functions below and of the detectors behind them.
	// A program with another one makes all summaries anew, while work goes on.
	summaryEdition = 2
	// summaryPause is how long a busy node lets entries gather: what happens to a
	// case meanwhile is summarised once.
	summaryPause = 20 * time.Second
	// renewalInterval is how often open cases are asked again what time alone has proven.
	renewalInterval = 15 * time.Minute
)

// editionOf is that of a district's summaries. A corrected calendar makes all of them
// anew, since it may acquit whom they accuse.
func editionOf(d *register.State) int64 { return summaryEdition<<40 | d.CalendarPosition() }

// editionUpTo is the latest that edition can be with a register of that many records: it
// needs no register to be read.
func editionUpTo(register int64) int64 { return summaryEdition<<40 | register }

// summarise runs the summary reader of a district, and then renews outdated summaries.
func (n *Node) summarise(ctx context.Context, w *districtWorker, now time.Time) error {
	state, err := n.Districts.Refresh(ctx, w.district)
	if err != nil {
		return err
	}
	r := &w.summary
	var errs errorList
	err = r.catchUp(ctx, w.end(), func(page []store.Record) error {
		positions := map[uuid.UUID]int64{} // of each case's first record
		for _, rec := range slices.Backward(page) {
			positions[rec.Case] = rec.Position
		}
		rows := n.buildSummaries(ctx, state, slices.SortedFunc(maps.Keys(positions), compareIDs), now, func(id uuid.UUID, err error) {
			r.fail(positions[id])
			errs.add(err)
		})
		to := max(r.value, r.reached())
		return r.moved(to, n.Store.Summarise(ctx, w.district, r.name, r.value, to, rows))
	})
	if err != nil || !r.loaded {
		return errors.Join(errs.join(), err)
	}
	if err := n.renewSummaries(ctx, state, now, &errs); err != nil {
		w.setRenewed(time.Time{}) // so that the next round tries again
		return errors.Join(errs.join(), err)
	}
	w.setRenewed(now)
	if err := errs.join(); err != nil || ctx.Err() != nil {
		return err
	}
	return w.saveRenewal(ctx, state.Position, now)
}

// renewSummaries rebuilds the summaries that are of an older edition or due for renewal.
func (n *Node) renewSummaries(ctx context.Context, state *register.State, now time.Time, errs *errorList) error {
	for ctx.Err() == nil {
		ids, err := n.Store.Outdated(ctx, state.District, editionOf(state), now, readerPage)
		if err != nil {
			return err
		}
		slices.SortFunc(ids, compareIDs)
		rows := n.buildSummaries(ctx, state, ids, now, func(_ uuid.UUID, err error) { errs.add(err) })
		if len(rows) == 0 {
			break
		}
		if err := n.Store.Summarise(ctx, state.District, summaryReader, 0, 0, rows); err != nil || len(ids) < readerPage {
			return err
		}
	}
	return nil
}

// saveRenewal stores when (in microseconds since 1970) and under which edition all
// summaries of the district were up to date. The stored time may lag by renewalInterval;
// then the next process renews sooner than it must.
func (w *districtWorker) saveRenewal(ctx context.Context, registerEnd int64, now time.Time) error {
	save := func(c *cursor, to, minStep int64) error {
		if err := c.load(ctx); err != nil || to-c.value < minStep {
			return err
		}
		return c.moveTo(ctx, to)
	}
	return errors.Join(
		save(&w.renewalTime, now.UnixMicro(), renewalInterval.Microseconds()),
		save(&w.renewalEdition, editionUpTo(registerEnd), 1),
	)
}

// Unsummarised returns the cases, by id, of which the summaries of a district do not
// tell the last: whoever asks looks at them, too.
func (n *Node) Unsummarised(ctx context.Context, district string) ([]uuid.UUID, error) {
	cursor, err := n.Store.Cursor(ctx, district, summaryReader)
	if err != nil {
		return nil, err
	}
	cases := map[uuid.UUID]bool{}
	for rec, err := range n.Store.Log(ctx, district, cursor) {
		if err != nil {
			return nil, err
		}
		cases[rec.Case] = true
	}
	// Nor do those that another program made, before somebody who may write renews them.
	others, err := n.Store.Outdated(ctx, district, summaryEdition<<40, time.Time{}, math.MaxInt32)
	for _, id := range others {
		cases[id] = true
	}
	return slices.SortedFunc(maps.Keys(cases), compareIDs), err
}

// buildSummaries makes those of several cases, in their order. Of a case that cannot be
// read it tells failed.
func (n *Node) buildSummaries(ctx context.Context, d *register.State, ids []uuid.UUID, now time.Time, failed func(uuid.UUID, error)) []store.Summary {
	rows := make([]store.Summary, 0, len(ids))
	for _, id := range ids {
		row, err := n.summaryOf(ctx, d, id, now)
		if err != nil {
			failed(id, fmt.Errorf("summary of case %s: %w", id, err))
			continue
		}
		rows = append(rows, row)
	}
	return rows
}

// summaryOf makes the summary of a case from its journal, as of an instant.
func (n *Node) summaryOf(ctx context.Context, d *register.State, id uuid.UUID, now time.Time) (store.Summary, error) {
	var entries []casefile.Entry
	k := store.Key{District: d.District, Case: id}
	c := emptyCase(k)
	_, err := walkJournal(ctx, n.Store, k, math.MaxInt64, func(e *casefile.Entry) error {
		entries = append(entries, *e)
		return casefile.Apply(c, e)
	})
	if err == nil && len(entries) == 0 {
		err = store.ErrNotFound
	}
	if err != nil {
		return store.Summary{}, err
	}
	m, err := n.Machines.Get(ctx, c.Identity)
	if err != nil {
		return store.Summary{}, err
	}
	if now.Before(c.At) {
		now = c.At
	}
	h, err := history.Of(d, m, entries, now)
	if err != nil {
		return store.Summary{}, err
	}
	found := finding.Find(d, h, false)
	row, err := record.Summary(m, c)
	if err != nil {
		return row, err
	}
	row.Edition, row.Month = editionOf(d), d.LatestCalendar().Local(c.Opened).Format("2006-01")
	row.Found, row.AwaitsAnswerFrom = indicatorIDs(found), awaitedParties(d, h, found)
	row.Settled, row.SettledLate = measure.SettledAt(h)
	if !c.Ended() {
		row.RefreshAt, row.Late = now.Add(renewalInterval), lateAfter(m, c)
	}
	return row, nil
}

// indicatorIDs are the ids of those that found something, each once.
func indicatorIDs(found []finding.Finding) string {
	var ids []string
	for i := range found {
		ids = append(ids, found[i].Indicator)
	}
	slices.Sort(ids)
	return strings.Join(slices.Compact(ids), " ")
}

// awaitedParties are those who are still to say what happened: units, with "/" behind, and officers.
func awaitedParties(d *register.State, h *history.History, found []finding.Finding) string {
	var who []string
	for _, i := range finding.Unanswered(d, found, finding.AnswerEntries(h)) {
		for _, p := range found[i].Answerable() {
			who = append(who, p.Unit+"/")
			if p.Officer != "" {
				who = append(who, p.Officer)
			}
		}
	}
	slices.Sort(who)
	return strings.Join(slices.Compact(who), " ")
}

// lateAfter is the instant after which an office is late in an open case, in this visit or
// on a clock that runs; zero for none.
func lateAfter(m *procedure.Machine, c *casefile.Case) (first time.Time) {
	look := func(t *casefile.Timer) {
		at := t.Due
		if t.Expired && (at.IsZero() || !at.Before(c.At)) { // extended since, or paused
			at = c.At.Add(-calendar.Tick)
		}
		if !at.IsZero() && (first.IsZero() || at.Before(first)) {
			first = at
		}
	}
	if m.State(c.State).Works() {
		look(&c.Visit)
	}
	for i := range c.Clocks {
		if c.Clocks[i].Active {
			look(&c.Clocks[i])
		}
	}
	return first
}

// Summarised is how far the summaries of each district tell.
func (n *Node) Summarised(ctx context.Context) (map[string]int64, error) {
	cursors, err := n.Store.Cursors(ctx)
	positions := make(map[string]int64, len(cursors))
	for district, of := range cursors {
		positions[district] = of[summaryReader]
	}
	return positions, err
}
