package presenter

import (
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/view"
)

// Epochs describes the epochs of a district, the oldest first. It returns nil if there are none.
func Epochs(state *configlog.State) []view.Epoch {
	var all []view.Epoch
	for _, epoch := range state.Epochs() {
		all = append(all, view.Epoch{
			ID:             epoch.ID,
			District:       state.District,
			Cause:          string(epoch.Cause),
			Since:          epoch.Since,
			At:             epoch.At,
			Position:       epoch.Position,
			LastNumber:     epoch.LastNumber,
			AwaitsApproval: state.AwaitsApproval() && !state.IsApproved(epoch),
			Zone:           state.LatestCalendar().Zone(),
		})
	}
	return all
}

// LastEpoch describes the latest epoch of a district that has one.
func LastEpoch(state *configlog.State) view.Epoch {
	all := Epochs(state)
	return all[len(all)-1]
}
