package presenter

import (
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/view"
)

// Epochs describes the epochs of a district, the oldest first. It returns nil if there are none.
func Epochs(state *register.State) (all []view.Epoch) {
	for _, e := range state.Epochs() {
		all = append(all, view.Epoch{
			ID: e.ID, District: state.District, Cause: string(e.Cause), Since: e.Since, At: e.At, Position: e.Position,
			LastNumber: e.LastNumber, AwaitsApproval: state.AwaitsApproval() && !state.IsApproved(e), Zone: state.LatestCalendar().Zone(),
		})
	}
	return all
}

// LastEpoch describes the latest epoch of a district that has one.
func LastEpoch(state *register.State) view.Epoch {
	all := Epochs(state)
	return all[len(all)-1]
}
