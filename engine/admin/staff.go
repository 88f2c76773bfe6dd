package admin

import (
	"cmp"
	"context"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// Staff are the people of a district, as a program has them in its own tables.
type Staff struct {
	// Units are all units, with their officers. A unit without a title keeps the one that it has, and
	// one language will do. A unit that is left out must be in the Succeeds of another, which gets its cases.
	Units []organisation.Unit
	// Roles say which units have each role of the procedures. If there are none, they stay as they are.
	Roles []organisation.Binding
	// Leave is all leave, past and future. What is left out is removed.
	Leave []organisation.Leave
}

// SetStaff replaces the units, roles and leave of the client's district, and keeps its calendar and
// procedures. It records only what differs, so it may be called at every start and after every change
// of the program's own tables. An officer who is left out loses their rights at once, and their cases
// go back to their unit. A role that nobody has is only a warning, and cases wait for somebody to get it.
//
// The rights and errors are those of [Client.LoadDistrict]. A fault names its place as in a district file.
func (c Client) SetStaff(ctx context.Context, s Staff) (doc view.LoadResult, err error) {
	if _, _, err := c.begin(ctx, core.Change); err != nil {
		return doc, err
	}
	for _, fault := range (&organisation.File{Units: s.Units, Leave: s.Leave}).Check() { // a file could not even hold these
		if !fault.Warning {
			return doc, &errs.Error{Kind: errs.ErrInvalid, Message: i18n.Textf("%s: %v", "%s: %v", fault.Path, fault.Text)}
		}
	}
	err = tenant.RetryConflicts(func() error {
		current, err := c.DistrictFile(ctx)
		if err != nil {
			return err
		}
		f := source.District("", []byte(current.File)).File
		f.Units, f.Leave = withTitles(s.Units, f), s.Leave
		if len(s.Roles) > 0 {
			f.Roles = s.Roles
		}
		doc, err = c.loadDistrict(ctx, engine.File{Name: "staff", Text: source.FormatDistrict(f)}, tenant.LoadOptions{
			Position: current.Position, KeepsRules: true, Amend: func(f *source.DistrictFile) { f.AllowsVacancies = true },
		})
		return err
	})
	return doc, err
}

// withTitles returns a copy of units in which each has a title in both languages.
func withTitles(units []organisation.Unit, current *organisation.File) []organisation.Unit {
	units = slices.Clone(units)
	for i := range units {
		u := &units[i]
		if known := current.Unit(u.ID); known != nil && u.Title.IsZero() {
			u.Title = known.Title
		}
		u.Title = i18n.Text{VI: cmp.Or(u.Title.VI, u.Title.EN, u.ID), EN: cmp.Or(u.Title.EN, u.Title.VI, u.ID)}
	}
	return units
}
