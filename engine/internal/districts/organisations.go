package districts

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/organisation"
)

// organisations looks up the current organisations of districts during one operation, such as loading a district
// file. It keeps the store's error in err, because find is also a callback that cannot return one.
type organisations struct {
	service *Service
	ctx     context.Context
	err     error

	published map[string][]int // read on first use
}

// find returns the current organisation of a district, or nil if the district is unknown or cannot be read.
func (o *organisations) find(district string) *organisation.View {
	state := o.configLog(district)
	if state == nil {
		return nil
	}
	return state.Timeline.Latest()
}

// configLog returns the current register of a district, or nil if the district is unknown or cannot be read.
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

// serves reports whether an officer has a role in a district or heads one of its units.
// "district:officer" is looked up in that district.
func (o *organisations) serves(district, officer string) bool {
	if home, id, isForeign := strings.Cut(officer, ":"); isForeign {
		district = home
		officer = id
	}
	org := o.find(district)
	return org != nil && org.IsServing(officer)
}

// maySign reports whether an officer can be the author of a file. The officer must serve before the file is loaded,
// unless it is the first file of its lineage.
func (o *organisations) maySign(file *organisation.File, officer string) bool {
	continued := o.allContinued(file)
	isFirstFile := len(continued) == 0 && o.find(file.District) == nil
	if isFirstFile && file.HasOfficer(officer) {
		return true
	}
	if o.serves(file.District, officer) {
		return true
	}

	// An officer of a continued district may sign a file that keeps them.
	servesIn := func(district string) bool { return o.serves(district, officer) }
	return file.HasOfficer(officer) && slices.ContainsFunc(continued, servesIn)
}

// allContinued returns the sorted districts that a file's district continues: those that
// the file names, those recorded before, and those that they continue.
func (o *organisations) allContinued(file *organisation.File) []string {
	queue := slices.Clone(file.Continues)
	if current := o.find(file.District); current != nil {
		queue = append(queue, current.Continues()...)
	}

	var all []string
	for len(queue) > 0 {
		name := queue[0]
		queue = queue[1:]
		// A district is often reached twice, as when the file names one that was recorded before. The file's own
		// district is no part of the result, even if the file or another register names it.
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

// withNames is find with the display names of the district's officers.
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
