package districts

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/organisation"
)

// checkRetiredIDs returns ErrInvalid if a file uses the id of an officer who has left the lineage, unless it is
// evidently for the same person or no name was ever recorded for it. Journals know officers only by id, so a newcomer
// would answer for the leaver's work.
func (o *organisations) checkRetiredIDs(file *organisation.File) error {
	// The arrivals are the people of the file whom no district of the lineage lists now.
	var lineage []*configlog.State
	arrivals := file.People()
	for _, district := range append(o.allContinued(file), file.District) {
		state := o.configLog(district)
		if state == nil { // the file creates the district, or the read has failed and o.err is returned below
			continue
		}
		lineage = append(lineage, state)
		for _, unit := range state.Timeline.Latest().Units() {
			for _, officer := range unit.Officers {
				delete(arrivals, officer.ID)
			}
		}
	}
	if o.err != nil {
		return errmap.Wrap(o.err)
	}

	for _, id := range slices.Sorted(maps.Keys(arrivals)) {
		if !wasNamed(lineage, id) { // the id is new, or its holder never had a name to compare with
			continue
		}

		// The id was in use before. Only the same officer may have it again, and only their stored details, such as
		// the name or the login, can show that.
		leavers, err := o.lastNames(lineage, id)
		if err != nil {
			return err
		}
		if len(leavers) == 0 {
			return errs.New(errs.ErrInvalid, "the id «%s» belonged to an officer who has left and whose name was erased", id).
				WithHint("use a new id, such as «%s»", freeID(lineage, file, id))
		}

		isArrival := func(leaver organisation.Person) bool { return isSamePerson(leaver, arrivals[id]) }
		if !slices.ContainsFunc(leavers, isArrival) {
			return errs.New(errs.ErrInvalid, "the id «%s» belongs to an officer who has left", id).
				WithHint("give a newcomer a new id, such as «%s»; an officer who returns needs the name or the login that they had", freeID(lineage, file, id))
		}
	}
	return nil
}

// lastNames returns the name and login that each district of a lineage has for an id. It leaves out those to which
// the register does not commit.
func (o *organisations) lastNames(lineage []*configlog.State, id string) ([]organisation.Person, error) {
	var people []organisation.Person
	for _, state := range lineage {
		value, err := kv.Name.Bytes(o.ctx, o.service.Store, state.District, id)
		if err != nil {
			return nil, errmap.Wrap(err)
		}

		var name configlog.Name
		if err := json.Unmarshal(value, &name); err != nil {
			continue // the name is missing or damaged
		}
		if name.Commitment() == state.Names()[id] {
			people = append(people, name.Person)
		}
	}
	return people, nil
}

func isSamePerson(a, b organisation.Person) bool {
	sameName := a.Name != "" && a.Name == b.Name
	sameLogin := a.Login != "" && a.Login == b.Login
	return a == b || sameName || sameLogin
}

func wasNamed(lineage []*configlog.State, id string) bool {
	return slices.ContainsFunc(lineage, func(s *configlog.State) bool { return s.WasNamed(id) })
}

// freeID returns an id that resembles a retired one and is not in use.
func freeID(lineage []*configlog.State, file *organisation.File, retired string) string {
	for n := 2; ; n++ {
		id := retired + strconv.Itoa(n)
		if !file.HasOfficer(id) && !wasNamed(lineage, id) {
			return id
		}
	}
}
