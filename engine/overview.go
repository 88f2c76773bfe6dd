package engine

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/store"
)

// Overview counts the cases of a district. It is computed from summaries, so its cost does
// not depend on the length of the journals.
type Overview struct {
	District string
	// Position is the last log position that is counted, and Behind the number of entries
	// after it. For a ward with several logs they are sums.
	Position, Behind int64
	Groups           []Group
}

// Grouping says what cases are grouped by, besides their outcome: the procedure, the month of the
// opening ("2026-03"), the holding unit ("" once ended), the indicators that found something.
type Grouping struct{ Procedure, Month, Unit, Found bool }

// Group counts cases that are alike. Procedure, Month, Unit and Found are zero unless the
// Grouping selects them.
type Group struct {
	Procedure, Month, Unit string

	Outcome string // "" while open
	// Found are the ids of the indicators that found something in each of them.
	Found []string
	// Cases is the number of cases, and Late the number in which an office is late now.
	Cases, Late int64
	// LateSince is when the first of those became late, or zero.
	LateSince time.Time
	// Settled is the number of applications that were settled under a time limit, and SettledLate
	// the number of those settled after the due in force. Reports count the same way.
	Settled, SettledLate int64
}

// Overview counts the cases of the named districts, in that order, or of all districts if
// none is named. Findings that only the passing of time causes may be a quarter of an hour
// old; Late is exact.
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
	byName := map[string]store.District{}
	for _, d := range districts {
		byName[d.Name] = d
	}
	if len(names) == 0 {
		if names, err = e.Districts(ctx); err != nil {
			return nil, err
		}
	}
	all, logs := make([]Overview, len(names)), make([][]string, len(names))
	for i, name := range names {
		if _, ok := byName[name]; !ok {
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
			o.Position, o.Behind = o.Position+positions[log], o.Behind+byName[log].Log-positions[log]
			sum.add(counts[log])
		}
		o.Groups = sum.groups
		all[i] = o
	}
	return all, nil
}

// tally adds up the groups of several logs.
type tally struct {
	groups []Group
	index  map[store.Group]int
}

func (t *tally) add(counts []store.Count) {
	for _, c := range counts {
		i, ok := t.index[c.Group]
		if !ok {
			i = len(t.groups)
			t.index[c.Group] = i
			t.groups = append(t.groups, Group{
				Procedure: c.Procedure, Month: c.Month, Unit: c.Unit, Outcome: c.Outcome, Found: strings.Fields(c.Found),
			})
		}
		g := &t.groups[i]
		if g.LateSince.IsZero() || !c.LateSince.IsZero() && c.LateSince.Before(g.LateSince) {
			g.LateSince = c.LateSince
		}
		g.Cases, g.Late, g.Settled, g.SettledLate = g.Cases+c.Cases, g.Late+c.Late, g.Settled+c.Settled, g.SettledLate+c.SettledLate
	}
}

// Lag says how far a reader has come in a district's log. Readers do the work that follows
// a commit: they open and join child cases, and write summaries.
type Lag = node.Lag

// Lags returns the lag of each reader in each district.
func (e *Engine) Lags(ctx context.Context) ([]Lag, error) {
	lags, err := e.node.Lags(ctx)
	return lags, wrap(err)
}
