package report

import (
	"iter"
	"reflect"
	"slices"
	"time"
	"unique"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
)

// growth says which times in the tally of an open case grow by a second with each second of working time. Its slices
// hold indexes into the tally's slices of the same names.
type growth struct {
	calendar                 *calendar.Calendar
	since                    time.Time // when the tally was computed
	figures, bodies, samples []int
}

// until returns how much each growing time has grown by the given time. g may be nil.
func (g *growth) until(at time.Time) time.Duration {
	if g == nil {
		return 0
	}
	return g.calendar.Between(g.since.Truncate(time.Second), at.Truncate(time.Second))
}

// hasTimes reports whether t holds anything that was taken from the lengths of the case's steps.
func (t *tally) hasTimes() bool { return t.countsOn != 0 || len(t.samples) > 0 }

// addGrowth sets t.growth for the open case c. It returns the part of r for which the growth holds, or nil if the tally
// changes in some other way too.
//
// No time in a breakdown shrinks during [attribution.Breakdown.SteadyFor], or grows faster than working time passes. So
// a time that has grown by nothing, or by all the working time, at the end of the rest has done so throughout.
func (tr *tallier) addGrowth(t *tally, c *presenter.Case, r *rest) (*rest, error) {
	g := &growth{calendar: c.History.Calendar, since: c.Now}
	r.since = c.Now
	// Only the charges can jump, and a tally has none until its case counts.
	if steady := c.Breakdown().SteadyFor; t.countsOn != 0 && steady < g.until(r.until) {
		r.until = c.Now.Truncate(time.Second).Add(steady) // early rather than late, if the office closes in between
	}
	last := r.until.Add(-calendar.Tick)
	if last.Before(c.Now) {
		return nil, nil
	}

	later, err := tr.compute(c.Later(last))
	if err != nil {
		return nil, err
	}
	g.takeOut(g.until(last), t, later)
	if !reflect.DeepEqual(t, later) {
		return nil, nil
	}
	t.growth = g
	return r, nil
}

// takeOut records in g which times are longer by elapsed in later than in t, and resets them in later.
func (g *growth) takeOut(elapsed time.Duration, t, later *tally) {
	if elapsed == 0 {
		return
	}
	for i := range min(len(t.figures), len(later.figures)) {
		if line := later.figures[i].Value(); line.Overrun-elapsed == t.figures[i].Value().Overrun {
			line.Overrun -= elapsed
			later.figures[i] = unique.Make(line)
			g.figures = append(g.figures, i)
		}
	}
	for i := range min(len(t.bodies), len(later.bodies)) {
		if body := &later.bodies[i]; body.OverrunSeconds-seconds(elapsed) == t.bodies[i].OverrunSeconds {
			body.OverrunSeconds -= seconds(elapsed)
			g.bodies = append(g.bodies, i)
		}
	}
	for i := range min(len(t.samples), len(later.samples)) {
		if sample := &later.samples[i]; sample.used-elapsed == t.samples[i].used {
			sample.used -= elapsed
			g.samples = append(g.samples, i)
		}
	}
}

// figuresAt yields the delay statistics of t as they are at the given time.
func (t *tally) figuresAt(at time.Time) iter.Seq2[figureKey, attribution.Amounts] {
	return func(yield func(figureKey, attribution.Amounts) bool) {
		grown := t.growth.until(at)
		for i, figure := range t.figures {
			line := figure.Value()
			if grown > 0 && slices.Contains(t.growth.figures, i) {
				line.Overrun += grown
			}
			if !yield(line.Key, line.Amounts) {
				return
			}
		}
	}
}
