package node

import (
	"context"

	"github.com/motcua/motcua/engine/calendar"
)

// Zone returns the local time of a district. For "" it returns that of the first district that
// answers, or UTC if there is none.
func (n *Node) Zone(ctx context.Context, district string) (calendar.Zone, error) {
	if district == "" {
		logs, err := n.Logs(ctx)
		if _, err = Missing(err); err != nil || len(logs) == 0 {
			return calendar.Zone{}, err
		}
		district = logs[0].Name
	}
	state, err := n.Districts.Recent(ctx, district)
	return state.Zone(), err
}
