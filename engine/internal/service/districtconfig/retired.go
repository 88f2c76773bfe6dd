package districtconfig

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/kv"
)

// checkRetiredIDs returns ErrInvalid if a district's configuration file gives a new person the ID of an officer who has
// left. Journals identify officers only by ID, so the newcomer would be held responsible for the former officer's work.
// The check also covers the districts that are merged into the file's district.
//
// An ID may be reused by a returning officer, who is recognised by name or login. It may also be reused if no name was
// ever recorded for it.
func (o *organisations) checkRetiredIDs(file *organisation.File) error {
	// Find the arrivals: the people in the file who are not currently listed in the district or in a district merged
	// into it.
	var lineage []*configlog.State
	arrivals := file.People()
	for _, district := range append(o.allContinued(file), file.District) {
		state := o.configLog(district)
		if state == nil { // the district is new, or the read failed and o.err is returned below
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
		if !wasNamed(lineage, id) { // the ID is new, or never had a name to compare with
			continue
		}

		// The ID was used before, so only the same officer may have it again. Compare the stored name and login to find
		// out.
		leavers, err := o.lastNames(lineage, id)
		if err != nil {
			return err
		}
		if len(leavers) == 0 {
			return errs.New(errs.ErrInvalid, "the id “%s” belonged to an officer who has left and whose name was erased", id).
				WithHint("use a new id, such as “%s”", freeID(lineage, file, id))
		}

		isArrival := func(leaver organisation.Person) bool { return isSamePerson(leaver, arrivals[id]) }
		if !slices.ContainsFunc(leavers, isArrival) {
			return errs.New(errs.ErrInvalid, "the id “%s” belongs to an officer who has left", id).
				WithHint("give a newcomer a new id, such as “%s”; if the same officer is returning, enter their previous name or login", freeID(lineage, file, id))
		}
	}
	return nil
}

// warnOfFormerOfficers adds a warning for each officer who has left, and whom file puts back on the staff. The file may
// just be old, and with single sign-on the officer could then read personal data again. It is not an error, because
// people do return.
func (o *organisations) warnOfFormerOfficers(file *checkedFile) error {
	var lineage []*configlog.State
	for _, district := range append(o.allContinued(file.File), file.District) {
		if state := o.configLog(district); state != nil {
			lineage = append(lineage, state)
		}
	}

	paths := map[string]string{} // where the file gives each officer a post
	for _, unit := range file.Units {
		if unit.Head != "" {
			paths[unit.Head] = "units." + unit.ID + ".head"
		}
		for _, officer := range unit.Officers {
			if len(officer.Roles) > 0 {
				paths[officer.ID] = "units." + unit.ID + ".officers." + officer.ID
			}
		}
	}

	for _, id := range slices.Sorted(maps.Keys(paths)) {
		left := leftAt(lineage, id)
		if left.IsZero() {
			continue
		}
		zone := lineage[0].Zone()
		message := i18n.T("%v left on %s, and this change gives the former officer access to cases again; remove the officer unless they have really returned",
			file.Mention(id), zone.FormatDate(zone.DateOf(left)))
		file.warnings = append(file.warnings, file.Warning(paths[id], message))
	}
	return errmap.Wrap(o.err)
}

// leftAt returns when officer last left a district of lineage, or the zero time if officer still serves in one of them
// or never has.
func leftAt(lineage []*configlog.State, officer string) (left time.Time) {
	for _, state := range lineage {
		if state.Timeline.Latest().IsServing(officer) {
			return time.Time{}
		}
		left = calendar.Later(left, state.Timeline.LeftAt(officer))
	}
	return left
}

// lastNames returns the most recent name and login that each of the given districts has stored for an officer ID. It
// omits a stored value that is missing, is damaged, or does not match the hash in the district's configuration log.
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

// freeID suggests an unused officer ID to replace the ID of an officer who has left. It appends the lowest free number
// from 2 upwards, so "lan" becomes "lan2". It skips IDs that are in the given district file, and IDs for which any of
// the given districts has ever recorded an officer's name.
func freeID(lineage []*configlog.State, file *organisation.File, retired string) string {
	for n := 2; ; n++ {
		id := retired + strconv.Itoa(n)
		if !file.HasOfficer(id) && !wasNamed(lineage, id) {
			return id
		}
	}
}
