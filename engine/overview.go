package engine

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/store"
)

// Overview is what the cases of a district say together. It is counted from their
// summaries, so it costs the same however long the journals are.
type Overview struct {
	District string
	// Position is that of the last entry of the district's log that is counted,
	// Behind how many came after it; of several logs (see Engine.Logs), their sums.
	Position, Behind int64
	Groups           []Group
}

// Grouping says by what cases are told apart, beside their outcome: procedure, month of
// the opening ("2026-03"), unit that has them ("" once ended), what was found in them.
type Grouping struct{ Procedure, Month, Unit, Found bool }

// Group is how many cases are alike. All but Outcome are zero unless they are counted by.
type Group struct {
	Procedure, Month, Unit string

	Outcome string // "" while open
	// Found are the ids of the indicators that found something in each of them.
	Found []string
	// Cases is how many there are, Late in how many of them an office is late now.
	Cases, Late int64
	// LateSince is when the first of the late ones became late; zero for none.
	LateSince time.Time
	// Settled is how many that people brought were settled under a time limit, SettledLate
	// how many of these after the due in force. Reports count the same.
	Settled, SettledLate int64
}

// Overview counts the cases of districts, in their order, or of all there are when none
// is named. What only the passing of time finds may be a quarter of an hour old; who is
// late is not.
func (e *Engine) Overview(ctx context.Context, by Grouping, names ...string) ([]Overview, error) {
	ctx = WithRegisterCache(ctx)
	now, err := e.Now(ctx)
	if err != nil {
		return nil, err
	}
	positions, err := e.node.Summarised(ctx)
	if err != nil {
		return nil, wrap(err)
	}
	districts, err := e.node.Districts.All(ctx, e.store)
	if err != nil {
		return nil, wrap(err)
	}
	there := map[string]store.District{}
	for _, d := range districts {
		there[d.Name] = d
	}
	if len(names) == 0 {
		if names, err = e.Districts(ctx); err != nil {
			return nil, err
		}
	}
	all, logs := make([]Overview, len(names)), make([][]string, len(names))
	for i, name := range names {
		if _, known := there[name]; !known {
			return nil, &Error{Kind: ErrNotFound, Message: noDistrict(name)}
		}
		if logs[i], err = e.Logs(ctx, name); err != nil {
			return nil, err
		}
	}
	counts, err := e.store.Count(ctx, slices.Concat(logs...), now, store.Grouping(by))
	if err != nil {
		return nil, wrap(err)
	}
	for i, name := range names {
		o := Overview{District: name}
		sum := tally{index: map[store.Group]int{}}
		for _, log := range logs[i] {
			o.Position, o.Behind = o.Position+positions[log], o.Behind+there[log].Log-positions[log]
			sum.add(counts[log])
		}
		o.Groups = sum.groups
		all[i] = o
	}
	return all, nil
}

// tally adds up what is alike in several logs.
type tally struct {
	groups []Group
	index  map[store.Group]int
}

func (t *tally) add(counts []store.Count) {
	for _, c := range counts {
		i, known := t.index[c.Group]
		if !known {
			i = len(t.groups)
			t.index[c.Group] = i
			t.groups = append(t.groups, Group{Procedure: c.Procedure, Month: c.Month, Unit: c.Unit, Outcome: c.Outcome, Found: strings.Fields(c.Found)})
		}
		g := &t.groups[i]
		if g.LateSince.IsZero() || !c.LateSince.IsZero() && c.LateSince.Before(g.LateSince) {
			g.LateSince = c.LateSince
		}
		g.Cases, g.Late, g.Settled, g.SettledLate = g.Cases+c.Cases, g.Late+c.Late, g.Settled+c.Settled, g.SettledLate+c.SettledLate
	}
}

// Lag is how far a reader of a district's log has come. Readers do what must happen
// behind a commit: open and join children, keep summaries.
type Lag = node.Lag

// Lags says how far the readers of each district's log have come.
func (e *Engine) Lags(ctx context.Context) ([]Lag, error) {
	lags, err := e.node.Lags(ctx)
	return lags, wrap(err)
}
