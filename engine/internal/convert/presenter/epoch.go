package presenter

import (
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/view"
)

// Epochs lists a district's epochs for display, oldest first, or returns nil if there are none. An epoch is one
// generation of the district's database, begun for example after a restore from a backup.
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

// LastEpoch returns the last of the district's [Epochs]. It panics if the district has none.
func LastEpoch(state *configlog.State) view.Epoch {
	all := Epochs(state)
	return all[len(all)-1]
}
