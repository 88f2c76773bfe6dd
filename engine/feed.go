package engine

import (
	"context"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Feed returns at most limit entries of the log of the client's district, after a position (0
// for the beginning), in order. Positions count from 1 in commit order and without gaps, so a
// caller that continues from the last one misses nothing. Events have no personal values. A limit
// below 1 is an ErrInvalid. The entries of confidential cases that are closed to the caller are left out.
//
// A position belongs to one log: after a merger, follow each district that the ward continues.
func (c *Client) Feed(ctx context.Context, after int64, limit int) (events []view.Event, err error) {
	ctx, q, err := c.beginRegisterQuery(ctx) // what is only projected has no position yet
	if err != nil {
		return nil, err
	}
	district, err := q.districtFor(ctx, OpFeed)
	if err != nil {
		return nil, err
	}
	if limit < 1 {
		return nil, newError(ErrInvalid, "số bút lục cần đọc phải từ 1 trở lên", "the limit must be at least 1")
	}
	cases := map[uuid.UUID]*describe.Case{} // nil for a hidden case
	for rec, err := range q.store.Log(ctx, district, after) {
		var entry casefile.Entry
		if err == nil {
			entry, err = record.DecodeEntry(rec)
		}
		if err != nil {
			return events, wrap(err)
		}
		d, isKnown := cases[rec.Case]
		if !isKnown {
			isHidden := false
			l, err := q.loadCase(ctx, store.Key{District: district, Case: rec.Case})
			if err == nil {
				isHidden, err = q.isHidden(ctx, l.machine, l.Case)
			}
			if err == nil && !isHidden {
				d, err = q.describeFully(ctx, l)
			}
			if cases[rec.Case] = d; err != nil {
				return events, err
			}
		}
		if d == nil {
			continue
		}
		events = append(events, view.Event{
			Position: rec.Position, District: district, Case: d.File.ID, Number: d.Number, Procedure: d.Machine.Name,
			Title: d.Machine.Title.In(c.lang), Entry: d.Entry(&entry), IsConfidential: d.Machine.Confidential,
		})
		if len(events) == limit {
			break
		}
	}
	return events, nil
}
