package node

import (
	"bytes"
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

// Readers of a district's log.
const (
	deliveryReader = "deliver" // opens children, and tells relatives what became of each other
	summaryReader  = "summary" // keeps a row for each case, which lists and reports ask

	// Not positions in the log, but when and by which edition summaries were last
	// renewed: see saveRenewal.
	renewalTimeCursor    = "renewal-time"
	renewalEditionCursor = "renewal-edition"
)

// cursorSaveInterval is how long the cursor in the store may lag behind. After a restart
// what lies between is done again, with no effect.
const cursorSaveInterval = time.Second

// reader does what must happen behind the commit: it goes through a district's log
// in order, under the district's lease. Its position is in the store, at the latest
// soon after the effect, so that everything is done at least once; doing it again
// changes nothing. Whoever holds the district's working lock may use it.
type reader struct {
	name   string
	loaded bool
	cursor int64     // its position as the store has it
	noted  time.Time // when it was written there
	read   int64     // how far it has come
	failed []int64   // positions up to read that have to be done again, ascending
}

// loadReader reads the reader's position from the store, if it is not known.
func (n *Node) loadReader(ctx context.Context, district string, r *reader) error {
	if r.loaded {
		return nil
	}
	cursor, err := n.Store.Cursor(ctx, district, r.name)
	if err == nil {
		*r = reader{name: r.name, loaded: true, cursor: cursor, read: cursor}
	}
	return err
}

// reached is how far everything is done: just before the first failure.
func (r *reader) reached() int64 {
	if len(r.failed) > 0 {
		return r.failed[0] - 1
	}
	return r.read
}

// note takes down what the store said when the cursor was moved. If it does not
// stand where it was left, another node reads this log, too: the reader goes on
// from there.
func (r *reader) note(to int64, err error) error {
	if err != nil {
		r.loaded = false
		if errors.Is(err, store.ErrConflict) {
			return nil
		}
		return err
	}
	r.cursor, r.noted = to, time.Now()
	return nil
}

const (
	// summaryEdition is that of the functions below and of the detectors behind them.
	// A program with another one makes all summaries anew, while work goes on.
	summaryEdition = 2
	// summaryPage is how many entries, or cases, are summarised at a time.
	summaryPage = 256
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

// saveRenewal keeps in the store that all summaries of a district are up to date: by which
// edition, and when, in microseconds since 1970. The time may lag behind by renewal; then
// the next process renews them sooner than it must.
func (n *Node) saveRenewal(ctx context.Context, d *districtWorker, register int64, now time.Time) error {
	note := func(r *reader, to, step int64) error {
		if err := n.loadReader(ctx, d.district, r); err != nil || to-r.cursor < step {
			return err
		}
		return r.note(to, n.Store.SetCursor(ctx, d.district, r.name, r.cursor, to))
	}
	return errors.Join(note(&d.renewalTime, now.UnixMicro(), renewalInterval.Microseconds()), note(&d.renewalEdition, editionUpTo(register), 1))
}

// summarise brings the summaries of a district up to date: those of cases in which
// something was recorded since the last time, then those that are out of date.
func (n *Node) summarise(ctx context.Context, d *districtWorker, now time.Time) error {
	r := &d.summary
	if err := n.loadReader(ctx, d.district, r); err != nil {
		return err
	}
	state, err := n.Districts.Refresh(ctx, d.district)
	if err != nil {
		return err
	}
	var faults []error
	for ctx.Err() == nil {
		first, to, err := n.touched(ctx, d, r.read)
		if err != nil {
			return errors.Join(append(faults, err)...)
		}
		if to == r.read {
			break
		}
		r.read = to
		rows := n.buildSummaries(ctx, state, sortedIDs(first), now, func(id uuid.UUID, err error) {
			r.failed, faults = append(r.failed, first[id]), append(faults, err)
		})
		slices.Sort(r.failed)
		to = max(r.cursor, r.reached())
		if err := r.note(to, n.Store.Summarise(ctx, d.district, r.name, r.cursor, to, rows)); err != nil || !r.loaded {
			return errors.Join(append(faults, err)...)
		}
	}
	for more := true; more && ctx.Err() == nil; {
		ids, err := n.Store.Outdated(ctx, d.district, editionOf(state), now, summaryPage)
		if err != nil {
			return errors.Join(append(faults, err)...)
		}
		slices.SortFunc(ids, func(a, b uuid.UUID) int { return bytes.Compare(a[:], b[:]) })
		rows := n.buildSummaries(ctx, state, ids, now, func(_ uuid.UUID, err error) { faults = append(faults, err) })
		if more = len(ids) == summaryPage && len(rows) > 0; len(rows) > 0 {
			if err := n.Store.Summarise(ctx, d.district, r.name, 0, 0, rows); err != nil {
				return errors.Join(append(faults, err)...)
			}
		}
	}
	d.mu.Lock()
	d.summed, d.renewedAt = r.read, now
	d.mu.Unlock()
	if len(faults) == 0 && ctx.Err() == nil {
		return n.saveRenewal(ctx, d, state.Position, now)
	}
	return errors.Join(faults[:min(len(faults), maxErrors)]...)
}

// touched finds the next cases in which something was recorded after a position,
// each with the position of an entry, and how far that leads: in what this node wrote
// itself, or in the log, up to where it ended when it was last looked at.
func (n *Node) touched(ctx context.Context, d *districtWorker, after int64) (first map[uuid.UUID]int64, to int64, err error) {
	first, to = map[uuid.UUID]int64{}, after
	d.mu.Lock()
	d.recent.delivered(after)
	own, _ := d.recent.after(after)
	end := d.end
	d.mu.Unlock()
	for _, m := range own[:min(len(own), summaryPage)] {
		first[m.from], to = m.position, m.position
	}
	if len(own) > 0 {
		return first, to, nil
	}
	for rec, err := range n.logAfter(ctx, d.district, after, end) {
		if err != nil {
			return nil, after, err
		}
		if _, there := first[rec.Case]; !there {
			first[rec.Case] = rec.Position
		}
		if to = rec.Position; to-after >= summaryPage {
			break
		}
	}
	return first, to, nil
}

// Unsummarised returns the cases, by id, of which the summaries of a district do not
// tell the last: whoever asks looks at them, too.
func (n *Node) Unsummarised(ctx context.Context, district string) ([]uuid.UUID, error) {
	cursor, err := n.Store.Cursor(ctx, district, summaryReader)
	if err != nil {
		return nil, err
	}
	cases := map[uuid.UUID]int64{}
	for rec, err := range n.Store.Log(ctx, district, cursor) {
		if err != nil {
			return nil, err
		}
		cases[rec.Case] = rec.Position
	}
	// Nor do those that another program made, before somebody who may write renews them.
	others, err := n.Store.Outdated(ctx, district, summaryEdition<<40, time.Time{}, math.MaxInt32)
	for _, id := range others {
		cases[id] = 0
	}
	return sortedIDs(cases), err
}

func sortedIDs(cases map[uuid.UUID]int64) []uuid.UUID {
	return slices.SortedFunc(maps.Keys(cases), func(a, b uuid.UUID) int { return bytes.Compare(a[:], b[:]) })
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
	c := &casefile.Case{ID: id.String(), District: d.District}
	err := n.follow(ctx, d.District, id, math.MaxInt64, func(e *casefile.Entry, _ [32]byte) error {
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

// Lag is how far a reader has come in a district's log, and how many entries it has
// still to read.
type Lag struct {
	District, Reader string
	// Position is that of the last entry it is done with.
	Position, Behind int64
}

// Lags tells it of every reader of every district.
func (n *Node) Lags(ctx context.Context) (lags []Lag, err error) {
	cursors, err := n.Store.Cursors(ctx) // before the logs go on
	if err != nil {
		return nil, err
	}
	all, err := n.Store.Districts(ctx)
	for _, d := range all {
		for _, reader := range []string{deliveryReader, summaryReader} {
			at := cursors[d.Name][reader]
			lags = append(lags, Lag{District: d.Name, Reader: reader, Position: at, Behind: d.Log - at})
		}
	}
	return lags, err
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
