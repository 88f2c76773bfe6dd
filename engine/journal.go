package engine

import (
	"context"
	"iter"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
)

// Journal yields the entries of a case after a sequence (0 for all), in order. It stops at
// the first error. An unknown case yields nothing.
func (e *Engine) Journal(ctx context.Context, district, id string, after int64) iter.Seq2[casefile.Entry, error] {
	return func(yield func(casefile.Entry, error) bool) {
		k, err := e.locate(ctx, district, id)
		if err == nil {
			err = e.project(ctx, k)
		}
		if err != nil {
			yield(casefile.Entry{}, err)
			return
		}
		for rec, err := range e.store.Journal(ctx, k.District, k.Case, after) {
			var entry casefile.Entry
			if err == nil {
				entry, err = record.DecodeEntry(rec)
			}
			if !yield(entry, wrap(err)) || err != nil {
				return
			}
		}
	}
}

// LogEntry is an entry in the log of a district.
type LogEntry struct {
	// Position numbers the entries of the log in commit order, from 1 and without gaps.
	Position int64
	Case     string
	Entry    casefile.Entry
}

// Feed yields the entries of one district's log after a position (0 for all), in order, up
// to its current end. A caller that continues from the last position misses nothing. It
// stops at the first error.
func (e *Engine) Feed(ctx context.Context, district string, after int64) iter.Seq2[LogEntry, error] {
	return func(yield func(LogEntry, error) bool) {
		for rec, err := range e.store.Log(ctx, district, after) {
			next := LogEntry{Position: rec.Position, Case: rec.Case.String()}
			if err == nil {
				next.Entry, err = record.DecodeEntry(rec)
			}
			if !yield(next, wrap(err)) || err != nil {
				return
			}
		}
	}
}

// History returns what a case has gone through up to now, from which findings, reports and
// diagrams are computed. It returns nil for an unknown case.
func (e *Engine) History(ctx context.Context, district, id string) (*history.History, error) {
	now, err := e.Now(ctx)
	if err != nil {
		return nil, err
	}
	h, _, err := e.history(ctx, district, id, now)
	return h, err
}

// history returns the history of a case up to an instant, and its district's register.
func (e *Engine) history(ctx context.Context, district, id string, until time.Time) (*history.History, *register.State, error) {
	var entries []casefile.Entry
	for entry, err := range e.Journal(ctx, district, id, 0) {
		if err != nil {
			return nil, nil, err
		}
		entries = append(entries, entry)
	}
	if len(entries) == 0 {
		return nil, nil, nil
	}
	until = calendar.Later(until, entries[len(entries)-1].At)
	reg, err := e.register(ctx, entries[0].Opening.District)
	if err != nil {
		return nil, nil, err
	}
	m, err := e.node.Machines.Get(ctx, entries[0].Opening.Identity)
	if err != nil {
		return nil, nil, wrap(err)
	}
	h, err := history.Of(reg, m, entries, until)
	return h, reg, wrap(err)
}

// HolderTime is the working time for which a unit, or an officer who had claimed it there,
// held a case.
type HolderTime struct {
	Unit, Officer string
	UnitTitle     i18n.Text
	// Worked is the time in which they owed work. Waited is the time in which the case
	// waited for someone else or was suspended.
	Worked, Waited time.Duration
}

// HolderTimes splits the working time of a case among its holders, in the order in which they first
// held it. The parts add up exactly to total, the working time from the opening until now or the end.
func (e *Engine) HolderTimes(ctx context.Context, district, id string) (parts []HolderTime, total time.Duration, err error) {
	c, _, err := e.loadCase(ctx, district, id)
	if err != nil {
		return nil, 0, err
	}
	reg, err := e.register(ctx, district)
	if err != nil {
		return nil, 0, err
	}
	now, err := e.nowFor(ctx, c)
	if err != nil {
		return nil, 0, err
	}
	var ledger casefile.Ledger
	for entry, err := range e.Journal(ctx, district, id, 0) {
		if err != nil {
			return nil, 0, err
		}
		ledger.Step(&entry)
		h := entry.Holder
		if !h.IsZero() && !slices.ContainsFunc(parts, func(p HolderTime) bool { return p.Unit == h.Unit && p.Officer == h.Officer }) {
			p := HolderTime{Unit: h.Unit, Officer: h.Officer, UnitTitle: i18n.Verbatim(h.Unit)}
			if u := reg.Timeline.At(entry.At.Add(calendar.Tick)).Unit(h.Unit); u != nil {
				p.UnitTitle = u.Title
			}
			parts = append(parts, p)
		}
	}
	cal := reg.Calendar(c.Calendar)
	shares := ledger.Shares(cal, now)
	parts = slices.DeleteFunc(parts, func(p HolderTime) bool { // a move that was taken back made nobody a holder
		return !slices.ContainsFunc(shares, func(s casefile.Share) bool { return p.Unit == s.Unit && p.Officer == s.Officer })
	})
	for _, s := range shares {
		p := &parts[slices.IndexFunc(parts, func(p HolderTime) bool { return p.Unit == s.Unit && p.Officer == s.Officer })]
		if s.Wait != "" {
			p.Waited += s.Work
		} else {
			p.Worked += s.Work
		}
	}
	return parts, ledger.Total(cal, now), nil
}
