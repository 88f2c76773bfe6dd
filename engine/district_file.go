package engine

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// DistrictFile returns the client's district as a file, which changes nothing if it is loaded as it
// is. To change a district, edit this file and give it to [Client.LoadDistrict] with its position.
// The file has logins and addresses, so it needs the right to load one.
func (c *Client) DistrictFile(ctx context.Context) (view.DistrictFile, error) {
	checkCtx, q, err := c.begin(ctx)
	if err != nil {
		return view.DistrictFile{}, err
	}
	district, err := q.districtFor(checkCtx, OpDistrictLoad)
	if err != nil {
		return view.DistrictFile{}, err
	}
	f, position, err := q.currentFile(ctx, district)
	if err != nil {
		return view.DistrictFile{}, err
	}
	for i := range f.Procedures {
		f.Procedures[i].Version = 0 // the one in force, whenever the file is loaded
	}
	doc := view.DistrictFile{District: district, Position: position, File: string(source.FormatDistrict(f))}
	for key := range q.node.Districts.Cached(district).Timeline.Adoptions() {
		if key != organisation.BaseCalendar {
			doc.Adopted = append(doc.Adopted, key)
		}
	}
	return doc, nil
}

// currentFile returns a district as a file, with the position of its register.
func (e *Engine) currentFile(ctx context.Context, district string) (*organisation.File, int64, error) {
	orgs := &organisations{engine: e, ctx: ctx}
	if orgs.find(district); orgs.err != nil { // so that the register is fresh
		return nil, 0, wrap(orgs.err)
	}
	state, err := e.register(ctx, district)
	if err != nil {
		return nil, 0, err
	}
	e.names.Delete(district) // another engine may have changed one
	names, err := e.displayNames(ctx, district)
	if err != nil {
		return nil, 0, err
	}
	kept, err := e.overlayOf(ctx, state)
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
		if usual, err := e.config.Indicators(""); err != nil || usual != nil && usual.Data().Name != inForce.Data().Name {
			f.Indicators = inForce.Data().Name
		}
	}
	for _, continued := range f.Continues {
		if org := orgs.find(continued); org != nil {
			addSucceeded(f, continued, org)
		}
	}
	return f, state.Position, wrap(orgs.err)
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

// checkIsCurrent returns ErrConflict if a register has changed since the position from which a file was
// made, or has had a higher revision.
func checkIsCurrent(f *organisation.File, position int64, s *register.State) error {
	if f.Revision != 0 && f.Revision < s.Revision {
		return errOlderFile(f.Revision, s.Revision)
	}
	return checkPosition(position, s.Changed, s.Position)
}

// checkPosition returns ErrConflict unless a register says what it did at a position, or that is 0.
// changed and last are the positions of its last change and of its last record.
func checkPosition(position, changed, last int64) error {
	if position == 0 || changed <= position && position <= last {
		return nil
	}
	return errs.New(ErrConflict, "trong lúc đó đã có người khác thay đổi địa phương này", "somebody else has changed the district in the meantime").
		WithHint("lấy tệp hiện tại rồi sửa lại", "get the current file and make your change again")
}

// checkKeepsRight returns ErrInvalid if a valid file takes the administration of its district from
// its own author. So a ward always keeps an administrator who is known to be able to sign in.
func (o *organisations) checkKeepsRight(file *organisation.File, by string) error {
	home, officer := o.author(file, by)
	if o.find(file.District) == nil || !o.administers(home, officer, file.District) {
		return wrap(o.err)
	}
	after, err := (*organisation.Timeline)(nil).Preview(file)
	if err != nil {
		return errs.Invalid(err)
	}
	keeps := slices.ContainsFunc(file.Units, func(u organisation.Unit) bool {
		return slices.Contains(u.OfficersInRole(organisation.Administrator), officer)
	})
	if home != file.District {
		ward, org, err := o.engine.wardOf(o.ctx, home)
		if err != nil {
			return err
		}
		keeps = keeps && slices.Contains(o.allContinued(file), home) || delegatedPost(officer, ward, org, register.Overseers(after)).isAdministrator
	}
	if keeps {
		return nil
	}
	return errs.New(ErrInvalid, "không ai tự bỏ được quyền quản trị của mình: hãy giao quyền cho người khác, rồi để người đó thực hiện thay đổi này",
		"nobody can give up their own administration: make somebody else an administrator, and let them make this change")
}
