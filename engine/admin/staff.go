package admin

import (
	"cmp"
	"context"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// Staff is the organisation of a district, as a program keeps it in its own tables.
type Staff struct {
	// Units are units with all their officers. A unit without a title keeps its current one, and a title in one
	// language is enough. A unit that is left out stays, but has no officers and no head any more. To dissolve it, name
	// it in the Succeeds of another unit, which then takes over its cases.
	Units []organisation.Unit
	// Roles say which units have each role of the procedures. If Roles is empty, the current bindings stay.
	Roles []organisation.Binding
	// Leave is all leave, past and future. Leave that is left out is removed.
	Leave []organisation.Leave
	// Base is the Base of the [Client.DistrictFile] from which the other fields were made. Only their differences from
	// that file are then applied, so no unit may be left out. If Base is empty, they replace the current staff, whoever
	// has changed it.
	Base string
}

// SetStaff sets the units, roles and leave of the client's district, and keeps its calendar and procedures. It
// records only the differences, so a program may call it at every start and after every change to its own tables.
//
// An officer who is left out loses their rights immediately, and their cases return to their unit. A vacant role gives
// only a warning, and its cases wait until an officer gets the role.
//
// The caller needs [auth.OpDistrictLoad]. The errors are those of [Client.LoadDistrict], and name an invalid
// value by its path in a district file, such as units.desk.officers.alice.
func (c Client) SetStaff(ctx context.Context, staff Staff) (doc LoadResult, err error) {
	// The calls below begin again for themselves. This one refuses a view of another time before the district's file
	// is read.
	if _, _, err := c.begin(ctx, core.Change); err != nil {
		return LoadResult{}, err
	}

	// The file is generated, so loading it must not bring in this engine's edition of the calendar or the indicators.
	// Vacancies are allowed, because an officer who has left must lose their rights even if nobody replaces them.
	opts := districts.LoadOptions{
		KeepsRules: true,
		Amend:      func(f *source.DistrictFile) { f.AllowsVacancies = true },
	}
	load := func() error {
		file, err := c.fileWithStaff(ctx, staff)
		if err != nil {
			return err
		}
		doc, err = c.loadDistrict(ctx, file, opts)
		return err
	}

	// Without a base, a conflict can come from a change that was made after load had read the district's file. Another
	// attempt reads the file again, and so resolves it.
	if staff.Base == "" {
		err = districts.RetryConflicts(load)
	} else { // a conflict with the caller's own base is for the caller to resolve
		err = load()
	}
	return doc, err
}

// fileWithStaff returns the current file of the client's district, with its units and leave set from staff, and its
// roles too if staff has any.
func (c Client) fileWithStaff(ctx context.Context, staff Staff) (engine.File, error) {
	current, err := c.DistrictFile(ctx)
	if err != nil {
		return engine.File{}, err
	}
	file := source.District("", []byte(current.File)).File

	units := withTitles(staff.Units, file)
	// With a base, the caller has seen every unit and must list them all. Without one, a unit that is left out is kept
	// without its officers, unless a listed unit succeeds it.
	if staff.Base == "" {
		units = withOthers(units, file)
	}
	file.Units = units
	file.Leave = staff.Leave
	// Without the caller's base, the file keeps that of the export above. Loading it then cannot silently undo a change
	// that was made in between.
	file.Base = cmp.Or(staff.Base, file.Base)
	if len(staff.Roles) > 0 { // the procedures need their roles bound, so an empty list cannot mean to remove them
		file.Roles = staff.Roles
	}

	// Check the values before they are formatted, because a file could not even express some errors. A warning must
	// not stop the change.
	given := &organisation.File{Units: file.Units, Leave: file.Leave}
	for _, fault := range given.Check() {
		if !fault.Warning {
			return engine.File{}, &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T("%s: %v", fault.Path, fault.Text)}
		}
	}
	return engine.File{Name: source.Generated, Text: source.FormatDistrict(file)}, nil
}

// ForgetOfficer erases the name and login of the officer with the given id. It covers the client's district, its
// predecessors, and the district files that are scheduled for it. The id stays in the journals, and the register
// records the erasure.
//
// If the officer still has a post and the engine sends notifications, they get a security alert, because erasing a
// login can be a step in taking over an account. That alert and any earlier ones are sent first, since they hold the
// login and the address. If they cannot be sent, nothing is erased and the error is [engine.ErrUnavailable], unless the
// caller is the operator. The unsent alerts of an officer without a post are deleted.
//
// The caller needs [auth.OpDistrictErase] in the district, and in every other district in which the officer is an
// auditor or administrator. The error is [engine.ErrNotFound] if no name is stored for the officer, and no scheduled
// file or alert had anything to erase.
func (c Client) ForgetOfficer(ctx context.Context, officer string) error {
	ctx, call, err := c.begin(ctx, core.Change)
	if err != nil {
		return err
	}

	district, err := call.Rights.OneDistrict(ctx) // an id identifies a person only within a district
	if err != nil {
		return err
	}
	if err := call.Rights.Check(ctx, auth.OpDistrictErase, district, officer); err != nil {
		return err
	}

	by, err := call.Rights.AuthorIn(ctx, district)
	if err != nil {
		return err
	}
	return call.Districts.ForgetOfficer(ctx, district, officer, by)
}

// withOthers returns units, and those of the current file that they neither replace nor succeed. Those lose their
// staff, because a program that groups its users by team leaves a team out when its last member has gone.
func withOthers(units []organisation.Unit, current *organisation.File) []organisation.Unit {
	for i, other := range current.Units {
		isReplaced := slices.ContainsFunc(units, func(u organisation.Unit) bool {
			return u.ID == other.ID || slices.Contains(u.Succeeds, other.ID)
		})
		if isReplaced {
			continue
		}

		other.Officers = nil
		other.Head = ""
		units = slices.Insert(units, min(i, len(units)), other)
	}
	return units
}

// withTitles returns a copy of units in which each unit has a title in both languages.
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
