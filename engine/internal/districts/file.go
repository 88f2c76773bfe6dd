package districts

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
)

// CurrentFile returns a district as a district file, and the position of its register for [LoadOptions]. It reads
// the register and the names afresh. An adopted procedure has version 0 in the file. An unknown district is an
// ErrNotFound, and a name that the register never recorded is an ErrConflict.
func (svc *Service) CurrentFile(ctx context.Context, district string) (*organisation.File, int64, error) {
	orgs := &organisations{service: svc, ctx: ctx}
	if orgs.find(district); orgs.err != nil { // so that the register is fresh
		return nil, 0, errmap.Wrap(orgs.err)
	}
	state, err := svc.Register(ctx, district)
	if err != nil {
		return nil, 0, err
	}
	svc.names.Delete(district) // another engine may have changed a name
	names, err := svc.DisplayNames(ctx, district)
	if err != nil {
		return nil, 0, err
	}
	kept, err := overridesOf(state)
	if err != nil {
		return nil, 0, err
	}
	f, err := svc.fileOf(ctx, state, names.Officers, kept)
	if err != nil {
		return nil, 0, err
	}
	if err := svc.checkNamesAreRecorded(ctx, state, f.People()); err != nil {
		return nil, 0, err
	}
	if state.Title.String() != district {
		f.Title = state.Title
	}
	f.Base = fileBase(state, f.Title)
	return f, state.Position, nil
}

// checkNamesAreRecorded returns ErrConflict if the stored name or login of any of some people is one to which the
// register has never committed. Otherwise the next person to change the district would record it as their own change.
// An earlier or later commitment is enough, because a load may be under way or may have been interrupted.
func (svc *Service) checkNamesAreRecorded(ctx context.Context, state *register.State, people map[string]organisation.Person) error {
	items, err := kv.Name.Items(ctx, svc.Store, state.District)
	if err != nil {
		return errmap.Wrap(err)
	}
	for _, item := range items {
		if _, isListed := people[item.Name]; !isListed {
			continue
		}
		name, err := kv.Decode[register.Name](item)
		if err != nil {
			return errmap.Wrap(err)
		}
		commitment := name.Commitment()
		if commitment == state.Names()[item.Name] {
			continue
		}
		records, err := svc.Node.Registers.Records(ctx, state.District, 0)
		if err != nil {
			return errmap.Wrap(err)
		}
		commits := func(x register.Record) bool {
			var names register.Names
			return x.Kind == register.NamesKind && json.Unmarshal([]byte(x.Body), &names) == nil && names[item.Name] == commitment
		}
		if !slices.ContainsFunc(records, commits) {
			return errs.New(errs.ErrConflict, "the name that is stored for «%s» is not the one that the register has recorded", item.Name).
				WithHint("load a district file that has the right names, without its line «base»")
		}
	}
	return nil
}

// fileOf returns a state of a register as a district file, without its title and its base.
func (svc *Service) fileOf(ctx context.Context, state *register.State, people map[string]organisation.Person, kept keptOverrides) (*organisation.File, error) {
	orgs := &organisations{service: svc, ctx: ctx}
	f := state.Timeline.Latest().File(state.District, people)
	o := kept.Overrides
	f.Calendar = kept.Name
	f.Sessions = o.Sessions
	f.Closures = o.Closures
	f.Worked = o.Worked
	f.Announced = o.Announced
	for i, p := range f.Procedures {
		if state.Timeline.Adoption(p.Name) != nil { // no file decides its version any more
			f.Procedures[i].Version = 0
		}
	}
	for _, continued := range f.Continues {
		if org := orgs.find(continued); org != nil {
			addSucceeded(f, continued, org)
		}
	}
	return f, errmap.Wrap(orgs.err)
}

// addSucceeded adds to the units of a file those predecessors that only the register of a continued district
// records.
func addSucceeded(f *organisation.File, continued string, org *organisation.View) {
	for _, theirs := range org.Units() {
		for _, old := range theirs.Succeeds {
			if u := f.Unit(theirs.ID); u != nil && !slices.Contains(u.Succeeds, old) {
				u.Succeeds = append(u.Succeeds, continued+":"+old)
			}
		}
	}
}
