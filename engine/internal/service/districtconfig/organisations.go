package districtconfig

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
)

// organisations looks up the current configuration of districts during one operation, such as loading a district file.
//
// Its lookup methods are also used as callbacks that cannot return an error, so they save store errors in err. The
// caller must check err before concluding that a district does not exist.
type organisations struct {
	service *Service
	ctx     context.Context
	err     error

	published map[string][]int // version numbers by procedure name; read on first use
}

// find returns a district's current organisation, or nil if the district is unknown. On a store error it returns nil
// and sets o.err.
func (o *organisations) find(district string) *organisation.View {
	state := o.configLog(district)
	if state == nil {
		return nil
	}
	return state.Timeline.Latest()
}

// configLog returns the latest state of a district's configuration log, or nil if the district is unknown. On a store
// error it returns nil and sets o.err.
func (o *organisations) configLog(district string) *configlog.State {
	state, err := o.service.Node.ConfigLogs.Refresh(o.ctx, district)
	if errors.Is(err, directory.ErrNoDistrict) {
		return nil
	}
	if err != nil {
		o.err = err
		return nil
	}
	return state
}

// serves reports whether an officer is on a district's current staff, which means having a role or heading a unit. If
// the officer is written as "district:officer", that prefix replaces the district parameter.
func (o *organisations) serves(district, officer string) bool {
	if home, id, isForeign := strings.Cut(officer, ":"); isForeign {
		district = home
		officer = id
	}
	org := o.find(district)
	return org != nil && org.IsServing(officer)
}

// mayBeAuthor reports whether an officer can be recorded as the author of a district file. The officer must be on the
// staff before the file is loaded. A completely new district has no staff yet, so any officer listed in its first file
// is accepted.
func (o *organisations) mayBeAuthor(file *organisation.File, officer string) bool {
	continued := o.allContinued(file)
	isFirstFile := len(continued) == 0 && o.find(file.District) == nil
	if isFirstFile && file.HasOfficer(officer) {
		return true
	}
	if o.serves(file.District, officer) {
		return true
	}

	// In a merger, also accept an officer of a merging district whom the file keeps on the staff.
	servesIn := func(district string) bool { return o.serves(district, officer) }
	return file.HasOfficer(officer) && slices.ContainsFunc(continued, servesIn)
}

// allContinued returns the sorted ids of all districts that are merged, directly or indirectly, into the one that the
// given file configures. It includes both the mergers that the file declares and those recorded earlier.
func (o *organisations) allContinued(file *organisation.File) []string {
	queue := slices.Clone(file.Continues)
	if current := o.find(file.District); current != nil {
		queue = append(queue, current.Continues()...)
	}

	var all []string
	for len(queue) > 0 {
		name := queue[0]
		queue = queue[1:]
		// Skip duplicates, which arise when the file repeats a recorded merger. Also skip the file's own district, even
		// if the file or another district's log names it.
		if slices.Contains(all, name) || name == file.District {
			continue
		}
		all = append(all, name)
		if org := o.find(name); org != nil { // nil if the file names an unknown district, or after a failed read
			queue = append(queue, org.Continues()...)
		}
	}

	slices.Sort(all)
	return all
}

// withNames returns a district's current organisation, and its officers' names and logins by officer id. Both are nil
// for an unknown district. Store errors are saved in o.err.
func (o *organisations) withNames(district string) (*organisation.View, map[string]organisation.Person) {
	org := o.find(district)
	if org == nil {
		return nil, nil
	}

	names, err := o.service.DisplayNames(o.ctx, district)
	if err != nil {
		o.err = err
		return org, nil
	}
	return org, names.Officers
}
