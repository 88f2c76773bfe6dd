package districts

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
)

// checkRetiredIDs returns ErrInvalid if a file gives the id of an officer who has left the lineage to somebody else.
// Journals know officers only by id, so the newcomer would have to answer for the leaver's work.
func (o *organisations) checkRetiredIDs(file *organisation.File) error {
	var lineage []*register.State
	arrivals := file.People()
	for _, district := range append(o.allContinued(file), file.District) {
		org := o.find(district)
		if org == nil {
			continue
		}
		lineage = append(lineage, o.service.Node.Registers.Cached(district))
		for _, u := range org.Units() {
			for _, officer := range u.Officers {
				delete(arrivals, officer.ID)
			}
		}
	}
	if o.err != nil {
		return errmap.Wrap(o.err)
	}
	for _, id := range slices.Sorted(maps.Keys(arrivals)) {
		if !wasNamed(lineage, id) {
			continue
		}
		leavers, err := o.lastNames(lineage, id)
		if err != nil {
			return err
		}
		if len(leavers) == 0 {
			return errs.New(errs.ErrInvalid, "the id «%s» belonged to an officer who has left and whose name was erased", id).
				WithHint("use a new id, such as «%s»", freeID(lineage, file, id))
		}
		if !slices.ContainsFunc(leavers, func(p organisation.Person) bool { return isSamePerson(p, arrivals[id]) }) {
			return errs.New(errs.ErrInvalid, "the id «%s» belongs to an officer who has left", id).
				WithHint("give a newcomer a new id, such as «%s»; an officer who returns needs the name or the login that they had", freeID(lineage, file, id))
		}
	}
	return nil
}

// lastNames returns the name and login that each district of a lineage has for an id. It leaves out those to which
// the register does not commit.
func (o *organisations) lastNames(lineage []*register.State, id string) ([]organisation.Person, error) {
	var people []organisation.Person
	for _, s := range lineage {
		value, err := kv.Name.Bytes(o.ctx, o.service.Store, s.District, id)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		var name register.Name
		if json.Unmarshal(value, &name) == nil && name.Commitment() == s.Names()[id] {
			people = append(people, name.Person)
		}
	}
	return people, nil
}

func isSamePerson(a, b organisation.Person) bool {
	return a == b || a.Name != "" && a.Name == b.Name || a.Login != "" && a.Login == b.Login
}

func wasNamed(lineage []*register.State, id string) bool {
	return slices.ContainsFunc(lineage, func(s *register.State) bool { return s.WasNamed(id) })
}

// freeID returns an id that resembles a retired one and is not in use.
func freeID(lineage []*register.State, file *organisation.File, retired string) string {
	for n := 2; ; n++ {
		id := retired + strconv.Itoa(n)
		if !file.HasOfficer(id) && !wasNamed(lineage, id) {
			return id
		}
	}
}
