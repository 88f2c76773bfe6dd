package engine

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/store"
)

// The recently changed cases of a log are at most recentCases, from its last recentEntries.
// What they show is kept for activityTTL.
const (
	recentEntries = 1000
	recentCases   = 150
	activityTTL   = time.Minute
)

type cachedActivity struct {
	*describe.Activity
	readAt  time.Time
	entries int64 // in the ward's logs then
}

// activity returns what the recently changed cases of a ward show. The result is shared and must
// not be changed.
func (c *call) activity(ctx context.Context, ward string) (*describe.Activity, error) {
	logs, err := c.logs(ctx, ward)
	if err != nil {
		return nil, err
	}
	found, err := c.node.Logs(ctx, logs...)
	if err != nil {
		return nil, wrap(err)
	}
	fresh := &cachedActivity{Activity: describe.NewActivity(), readAt: c.now}
	ends := map[string]int64{}
	for _, log := range found {
		ends[log.Name] = log.Log
		fresh.entries += log.Log
	}
	if cached, ok := c.recent.Load(ward); ok && c.mayReuse(cached.(*cachedActivity), fresh.entries) {
		return cached.(*cachedActivity).Activity, nil
	}
	for _, log := range logs {
		ids, err := c.recentlyChanged(ctx, log, ends[log])
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			d, err := c.readCase(ctx, store.Key{District: log, Case: id})
			if err != nil {
				return nil, err
			}
			fresh.Add(d)
		}
	}
	if c.present == nil {
		c.recent.Store(ward, fresh)
	}
	return fresh.Activity, nil
}

// mayReuse reports whether a cached activity serves this call. A virtual clock may stand still, so
// there any new entry outdates it.
func (c *call) mayReuse(cached *cachedActivity, entries int64) bool {
	age := c.now.Sub(cached.readAt)
	return c.present == nil && age >= 0 && age < activityTTL && (!c.client.engine.virtual || cached.entries == entries)
}

// recentlyChanged returns the cases that changed last in a log that ends at a position, the latest first.
func (c *call) recentlyChanged(ctx context.Context, log string, end int64) ([]uuid.UUID, error) {
	after := max(0, end-recentEntries)
	if c.present != nil { // where the log ended then is not known
		after = 0
	}
	var ids []uuid.UUID
	for rec, err := range c.store.Log(ctx, log, after) {
		if err != nil {
			return nil, wrap(err)
		}
		if rec.Position <= end { // the others are projected, if this call happened to need them
			ids = append(ids, rec.Case)
		}
	}
	slices.Reverse(ids)
	var recent []uuid.UUID
	for _, id := range firstN(ids, recentEntries) {
		if len(recent) < recentCases && !slices.Contains(recent, id) {
			recent = append(recent, id)
		}
	}
	return recent, nil
}
