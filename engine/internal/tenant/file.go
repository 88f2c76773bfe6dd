package tenant

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/organisation"
)

// CurrentFile returns a district as a file, with the position of its register.
func (r *Registry) CurrentFile(ctx context.Context, district string) (*organisation.File, int64, error) {
	orgs := &organisations{registry: r, ctx: ctx}
	if orgs.find(district); orgs.err != nil { // so that the register is fresh
		return nil, 0, Wrap(orgs.err)
	}
	state, err := r.Register(ctx, district)
	if err != nil {
		return nil, 0, err
	}
	r.names.Delete(district) // another engine may have changed one
	names, err := r.DisplayNames(ctx, district)
	if err != nil {
		return nil, 0, err
	}
	kept, err := r.overlayOf(ctx, state)
	if err != nil {
		return nil, 0, err
	}
	f, o := state.Timeline.Latest().File(district, names.Officers), kept.Overlay
	f.Calendar, f.Sessions, f.Closures, f.Worked, f.Announced = kept.Name, o.Sessions, o.Closures, o.Worked, o.Announced
	for i, p := range f.Procedures {
		if state.Timeline.Adoption(p.Name) != nil { // no file decides its version any more
			f.Procedures[i].Version = 0
		}
	}
	if names.District.String() != district {
		f.Title = names.District
	}
	if inForce := state.LatestFramework(); inForce != nil {
		if usual, err := r.config.Indicators(""); err != nil || usual != nil && usual.Data().Name != inForce.Data().Name {
			f.Indicators = inForce.Data().Name
		}
	}
	for _, continued := range f.Continues {
		if org := orgs.find(continued); org != nil {
			addSucceeded(f, continued, org)
		}
	}
	return f, state.Position, Wrap(orgs.err)
}

// addSucceeded adds the units that only the register of a continued district says were succeeded.
func addSucceeded(f *organisation.File, continued string, org *organisation.View) {
	for _, theirs := range org.Units() {
		for _, old := range theirs.Succeeds {
			if u := f.Unit(theirs.ID); u != nil && !slices.Contains(u.Succeeds, old) {
				u.Succeeds = append(u.Succeeds, continued+":"+old)
			}
		}
	}
}
