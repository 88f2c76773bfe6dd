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
// below 1 is an ErrInvalid.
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
	cases := map[uuid.UUID]*describe.Case{}
	for rec, err := range q.store.Log(ctx, district, after) {
		var entry casefile.Entry
		if err == nil {
			entry, err = record.DecodeEntry(rec)
		}
		if err != nil {
			return events, wrap(err)
		}
		d := cases[rec.Case]
		if d == nil {
			l, err := q.loadCase(ctx, store.Key{District: district, Case: rec.Case})
			if err == nil {
				d, err = q.describeFully(ctx, l)
			}
			if cases[rec.Case] = d; err != nil {
				return events, err
			}
		}
		events = append(events, view.Event{
			Position: rec.Position, District: district, Case: d.File.ID, Number: d.Number, Procedure: d.Machine.Name,
			Title: d.Machine.Title.In(c.lang), Entry: d.Entry(&entry),
		})
		if len(events) == limit {
			break
		}
	}
	return events, nil
}
