package engine

import (
	"context"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/tenant"
)

// Zone returns the local time of a district, in which people read and type times. For "" it
// returns that of the first district by id, which serves for what concerns them all, or UTC if
// the store has none. An unknown district is an ErrNotFound.
func (e *Engine) Zone(ctx context.Context, district string) (calendar.Zone, error) {
	zone, err := e.node.Zone(ctx, district)
	if err != nil {
		return zone, tenant.NotFound(err, errs.NoDistrict(district))
	}
	return zone, nil
}
