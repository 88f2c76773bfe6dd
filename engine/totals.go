package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
)

// Totals sums up all districts, for monitoring.
type Totals struct {
	// Districts counts those that answered, and have not moved to another database.
	Districts int
	// Open counts their open cases, and Overdue those in which an office is late, as far as the
	// summaries have come.
	Open, Overdue int64
	// DecidedUntil is the first instant for which the days off of some district are provisional or
	// unknown, or zero without districts. Districts that have merged into another do not count.
	DecidedUntil time.Time
	// LastLoss is when the last epoch began before which work may have been lost, or zero.
	LastLoss time.Time
}

// totalsAtOnce is how many districts are counted in one read, which must be quick.
const totalsAtOnce = 200

// Totals sums up the districts that answer. It reads no case, and a register only if that has
// changed. It keeps a few bytes for each district.
func (e *Engine) Totals(ctx context.Context) (t Totals, err error) {
	now, err := e.Now(ctx)
	if err != nil {
		return t, err
	}
	logs, err := e.node.Logs(ctx)
	if _, err = node.Missing(err); err != nil {
		return t, wrap(err)
	}
	var names []string
	for _, d := range logs {
		o, err := e.outlineOf(ctx, d)
		if errors.Is(err, store.ErrCorrupt) {
			return t, wrap(err)
		}
		if err != nil || o.hasLeft {
			continue
		}
		names, t.LastLoss = append(names, d.Name), calendar.Later(t.LastLoss, o.lastLoss)
		if !o.hasMerged && !o.decidedUntil.IsZero() && (t.DecidedUntil.IsZero() || o.decidedUntil.Before(t.DecidedUntil)) {
			t.DecidedUntil = o.decidedUntil
		}
	}
	for some := range slices.Chunk(names, totalsAtOnce) {
		parts, _ := node.Gather(ctx, e.node.Directory, some, func(ctx context.Context, names []string) (Totals, error) {
			return e.count(ctx, names, now)
		}) // Districts shows if some are missing
		for _, part := range parts {
			t.Districts, t.Open, t.Overdue = t.Districts+part.Districts, t.Open+part.Open, t.Overdue+part.Overdue
		}
	}
	return t, wrap(ctx.Err())
}

// count counts the open and the overdue cases of districts.
func (e *Engine) count(ctx context.Context, names []string, now time.Time) (Totals, error) {
	t := Totals{Districts: len(names)}
	byDistrict, err := e.store.Count(ctx, names, now, store.Grouping{Found: true})
	for _, counts := range byDistrict {
		for _, c := range counts {
			if c.Outcome == "" {
				t.Open, t.Overdue = t.Open+c.Cases, t.Overdue+c.Late
			}
		}
	}
	return t, err
}

// outline is what Totals needs of a register. The whole of it would take too much memory to keep
// for every district of a country.
type outline struct {
	position               int64
	decidedUntil, lastLoss time.Time
	hasLeft, hasMerged     bool
}

func (e *Engine) outlineOf(ctx context.Context, d store.District) (outline, error) {
	if known, ok := e.caches.outlines.Load(d.Name); ok && known.(outline).position == d.Register {
		return known.(outline), nil
	}
	records, err := node.Ask(ctx, e.node.Directory, d.Name, func(ctx context.Context, _ []string) ([]register.Record, error) {
		return e.node.Districts.Records(ctx, d.Name, 0)
	})
	if err != nil {
		return outline{}, err
	}
	var o outline
	var calendarJSON string
	for _, r := range records {
		switch o.position = r.Position; r.Kind {
		case register.CalendarKind:
			calendarJSON = r.Body
		case string(organisation.ContinuedByFact):
			o.hasMerged = r.Body != ""
		case register.EpochKind:
			var epoch register.Epoch
			err = errors.Join(err, json.Unmarshal([]byte(r.Body), &epoch))
			if o.hasLeft = epoch.Cause == register.Left; epoch.Cause.IsLoss() {
				o.lastLoss = r.At
			}
		}
	}
	if err == nil && calendarJSON != "" {
		o.decidedUntil, err = decidedUntil(calendarJSON)
	}
	if err != nil {
		return outline{}, fmt.Errorf("%w: register of %q: %w", store.ErrCorrupt, d.Name, err)
	}
	e.caches.outlines.Store(d.Name, o)
	return o, nil
}

// decidedUntil returns when the first provisional year of a calendar begins, or else when the
// calendar ends.
func decidedUntil(calendarJSON string) (time.Time, error) {
	var data struct { // of a calendar.Data, whose closures take long to parse
		Offset      calendar.Offset
		Zone        string
		Changes     []calendar.ClockChange
		To          calendar.Date
		Provisional []int
	}
	err := json.Unmarshal([]byte(calendarJSON), &data)
	end := data.To + 1
	if len(data.Provisional) > 0 {
		end = calendar.DateOf(slices.Min(data.Provisional), time.January, 1)
	}
	local := calendar.Data{Offset: data.Offset, Zone: data.Zone, Changes: data.Changes}
	return local.LocalZone().At(end, 0), err
}
