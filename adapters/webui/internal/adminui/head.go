package adminui

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// handOverHeadsWork edits after, in which some units may have another head than in before. It moves each former head's
// roles of the rank "head" to the successor, because procedures give a head's steps to those roles and not to the post.
func handOverHeadsWork(before, after *organisation.File) {
	isOfHead := func(role string) bool {
		rank, _ := procedure.SplitRole(role)
		return rank == procedure.RankHead
	}

	for _, old := range before.Units {
		unit := after.Unit(old.ID)
		i := slices.IndexFunc(old.Officers, func(o organisation.Officer) bool { return o.ID == old.Head })
		if unit == nil || unit.Head == "" || unit.Head == old.Head || i < 0 {
			continue
		}
		moved := slices.DeleteFunc(slices.Clone(old.Officers[i].Roles), func(role string) bool { return !isOfHead(role) })
		if len(moved) == 0 {
			continue
		}

		if !unit.ListsOfficer(unit.Head) {
			after.SetPost(unit.ID, unit.Head, nil)
		}
		// Edit the roles directly. SetPost would also change which units perform them.
		for i := range unit.Officers {
			officer := &unit.Officers[i]
			isReplaced := func(role string) bool { return slices.Contains(moved, role) || role == organisation.ListReader }
			switch officer.ID {
			case unit.Head:
				officer.Roles = append(slices.DeleteFunc(slices.Clone(officer.Roles), isReplaced), moved...)
			case old.Head:
				officer.Roles = slices.DeleteFunc(slices.Clone(officer.Roles), isOfHead)
				if len(officer.Roles) == 0 { // a former head stays on the staff
					officer.Roles = []string{organisation.ListReader}
				}
			}
		}
	}
}
