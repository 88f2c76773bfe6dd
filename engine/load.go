package engine

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/register"
	"github.com/motcua/motcua/engine/store"
)

// Reassignment is an open case that a change of the register gave another holder.
type Reassignment = node.Reassignment

// RegisterUpdate is what the register of a district took from a file.
type RegisterUpdate struct {
	District string
	// Records is how many changes it took, 0 when the file said nothing new;
	// Position is that of its last record, At when it was recorded.
	Records  int
	Position int64
	At       time.Time
}

// LoadResult is what loading a district file changed.
type LoadResult struct {
	RegisterUpdate
	// Continued is the same of each district that this one continues.
	Continued []RegisterUpdate
	// Calendar is the version in force from then on.
	Calendar string
	// On is the date for which Plan kept the file, 0 if it was recorded. Planned are
	// the dates for which files of the district are kept.
	On      calendar.Date
	Planned []calendar.Date
	// Reassigned are the open cases that the change gave another holder; Names are
	// what their officers are called.
	Reassigned []Reassignment
	Names      *Names
	// Warnings are the doubts about the file, which do not keep it out.
	Warnings source.Faults
}

// Load records what a district file says that the district's register does not
// say yet; the first one creates the district. Procedures it names that the
// store lacks are published on the way, from beside or Config.Procedures.
//
// A change takes effect no earlier than it is recorded, and reaches each open
// case that it concerns as one entry; broken off, Run and Settle carry on. A
// faulty file is an ErrInvalid that carries all faults. The register says that
// the change came from the command line; LoadAs names an officer.
func (e *Engine) Load(ctx context.Context, name string, file []byte, beside Lookup) (LoadResult, error) {
	return e.LoadAs(ctx, register.CommandLine, name, file, beside)
}

// LoadAs does what Load does, for an officer whom the register names. They are one
// of the district, now or by the file, or "district:officer" of another; anybody else is an
// ErrInvalid. Whether they have the right is for package access to say.
func (e *Engine) LoadAs(ctx context.Context, by, name string, file []byte, beside Lookup) (LoadResult, error) {
	now, err := e.Now(ctx)
	if err != nil {
		return LoadResult{}, err
	}
	e.tryApplyPlans(ctx, now)
	l, err := e.load(ctx, loadOptions{by: by}, name, file, beside)
	if err == nil {
		err = e.reviewPlans(ctx, &l, now)
	}
	if err == nil {
		l.Planned, err = e.PlannedDates(ctx, l.District)
	}
	if err == nil {
		l.Names, err = e.Names(ctx, l.District)
	}
	return l, err
}

// loadOptions says how a district file is loaded.
type loadOptions struct {
	by string
	// planned: it waited for this date, and who brought it was known then.
	planned bool
	// on is the date on which it begins, 0 for today.
	on calendar.Date
	// instead, if set, gets what was found sound, and nothing is recorded.
	instead func(district, by string, cal *calendar.Calendar) error
}

func (e *Engine) load(ctx context.Context, how loadOptions, name string, file []byte, beside Lookup) (LoadResult, error) {
	read := source.District(name, file)
	f := read.File
	now := &organisations{engine: e, ctx: ctx}
	now.updateBindings(f)
	machines, publish, err := e.compileProcedures(ctx, f, beside)
	if err != nil {
		return LoadResult{}, publishError(err)
	}
	others := e.newLatestVersions(ctx)
	older, err := now.olderVersions(f)
	if err != nil {
		return LoadResult{}, wrap(err)
	}
	running := func(name string, version int) (*procedure.Machine, *procedure.Definition) {
		if version == 0 {
			return others.find(name), nil
		}
		return machines[name].Machine, machines[name].Definition
	}
	faults := read.Check(running, now.withNames, older...)
	if err := errors.Join(others.err, now.err); err != nil {
		return LoadResult{}, wrap(err)
	}
	if err := faults.Err(); err != nil {
		return LoadResult{}, publishError(err)
	}
	if by := how.by; by != register.CommandLine && !how.planned && !f.HasOfficer(by) && !now.serves(f.District, by) {
		if how.by, err = e.Resolve(ctx, NounOfficer, Scope{District: f.District}, by); err != nil || !now.serves(f.District, how.by) {
			in := e.districtTitle(ctx, f.District)
			return LoadResult{}, newError(ErrInvalid, "không có công chức «"+by+"» ở "+in.VI, "no officer «"+by+"» in "+in.EN)
		}
	}
	cal, err := e.loadCalendar(f, beside)
	if err != nil {
		return LoadResult{}, err
	}
	scale, err := e.loadIndicators(f)
	if err != nil {
		return LoadResult{}, err
	}
	if how.on == 0 {
		today, err := e.Now(ctx)
		if err != nil {
			return LoadResult{}, err
		}
		how.on = cal.DateOf(today)
	}
	if how.on > 0 { // else a virtual clock has not begun
		faults = append(faults, read.CheckValidOn(running, how.on)...)
	}
	if err := publish(ctx); err != nil {
		return LoadResult{}, publishError(err)
	}
	out := LoadResult{RegisterUpdate: RegisterUpdate{District: f.District}, Calendar: cal.Version(), Warnings: faults}
	if how.instead != nil {
		return out, how.instead(f.District, how.by, cal)
	}
	f.Continues = now.allContinued(f)
	if out.RegisterUpdate, err = e.recordFile(ctx, f, cal, scale, how.by); err != nil {
		return out, err
	}
	left, err := now.strandedCaseWarnings(name, f, older)
	if out.Warnings = append(out.Warnings, left...); err != nil {
		return out, err
	}
	for _, name := range f.Continues { // broken off here, the next loading writes what lacks
		before := now.find(name)
		if now.err != nil {
			return out, wrap(now.err)
		}
		r, err := e.recordFile(ctx, f.ForContinued(name, before), cal, scale, how.by)
		if out.Continued = append(out.Continued, r); err != nil {
			return out, err
		}
	}
	if err := errors.Join(now.redirectOthers(f, how.by), e.saveNames(ctx, f)); err != nil {
		return out, err
	}
	return out, e.correctOpenCases(ctx, &out)
}

// correctOpenCases brings what was recorded to the open cases.
func (e *Engine) correctOpenCases(ctx context.Context, l *LoadResult) error {
	now, err := e.Now(ctx)
	for _, r := range append([]RegisterUpdate{l.RegisterUpdate}, l.Continued...) {
		if err != nil {
			break
		}
		var moved []Reassignment
		moved, err = e.node.Correct(ctx, r.District, now)
		l.Reassigned = append(l.Reassigned, moved...)
	}
	return wrap(err)
}

// compileProcedures finds the procedures that a district file names, in the versions it
// names, with their files: beside the district's, among those of the configuration, or
// in the store. Those that are not to be found are left to the checks of the file.
// publish puts what the store lacks there, once the file is found sound.
func (e *Engine) compileProcedures(ctx context.Context, f *organisation.File, beside Lookup) (found map[string]Published, publish func(context.Context) error, err error) {
	found = map[string]Published{}
	var files []File
	for _, p := range f.Procedures {
		if _, twice := found[p.Name]; twice {
			continue
		}
		file, err := e.findProcedureFile(p, beside)
		if err != nil {
			return nil, nil, err
		}
		if file.Text != nil {
			files, found[p.Name] = append(files, file), Published{}
			continue
		}
		x, err := e.node.Machines.Find(ctx, p.Name, p.Version)
		if err == nil {
			found[p.Name] = x
		} else if !errors.Is(err, store.ErrNotFound) {
			return nil, nil, err
		}
	}
	compiled, publish, err := e.node.Machines.Prepare(ctx, files, beside, e.config.Procedures)
	for _, x := range compiled {
		found[x.Name] = x
	}
	return found, publish, err
}

// findProcedureFile looks for the file of a procedure in the version that a district names. It has no
// text if there is none.
func (e *Engine) findProcedureFile(p organisation.Procedure, beside Lookup) (File, error) {
	for _, try := range []struct {
		look Lookup
		name string
	}{{beside, p.Name + "@" + strconv.Itoa(p.Version)}, {beside, p.Name}, {e.config.Procedures, p.Name}} {
		if try.look == nil {
			continue
		}
		b, err := try.look(try.name)
		if _, twice := errors.AsType[*DuplicateError](err); twice {
			return File{}, err
		}
		if err != nil || b == nil {
			continue
		}
		f := File{Name: p.Name, Text: b}
		if name, version := e.node.Machines.Declares(f); name == p.Name && version == p.Version {
			return f, nil
		}
	}
	return File{}, nil
}

// loadCalendar is the one that a district file names, from beside it or the
// configuration, with what the file lays over it.
func (e *Engine) loadCalendar(f *organisation.File, beside Lookup) (*calendar.Calendar, error) {
	find := e.config.Calendars
	if beside != nil {
		if b, err := beside(f.Calendar); err == nil && source.KindOf(b) == source.KindCalendar {
			find = func(name string) (*calendar.Calendar, error) { return source.Calendar(name+".yaml", b) }
		}
	}
	if find == nil {
		return nil, newError(ErrInvalid, "không có bộ lịch nào", "there are no calendars").
			withHint("đặt Config.Calendars", "set Config.Calendars")
	}
	base, err := find(f.Calendar)
	if err == nil {
		base, err = base.Overlay(f.Overlay())
	}
	if err != nil {
		return nil, invalid(err)
	}
	return base, nil
}

func (e *Engine) loadIndicators(f *organisation.File) (*finding.Framework, error) {
	if e.config.Indicators == nil {
		return nil, nil
	}
	scale, err := e.config.Indicators(f.Indicators)
	if err != nil {
		return nil, invalid(err)
	}
	return scale, nil
}

// virtualEpoch is when a virtual clock is taken to stand before its first instant, so
// that what is loaded then is in force for everything that comes.
var virtualEpoch = time.Unix(0, 0).UTC()

// recordFile appends the differences between a file and its district's register.
func (e *Engine) recordFile(ctx context.Context, f *organisation.File, cal *calendar.Calendar, scale *finding.Framework, by string) (RegisterUpdate, error) {
	return e.appendToRegister(ctx, f.District, func(s *register.State, now time.Time) ([]register.Record, error) {
		return s.RecordsForFile(f, cal, scale, by, now)
	})
}

// appendToRegister puts records into the register of a district that are made for it as it stands.
func (e *Engine) appendToRegister(ctx context.Context, district string, changes func(*register.State, time.Time) ([]register.Record, error)) (RegisterUpdate, error) {
	out := RegisterUpdate{District: district}
	now, err := e.Now(ctx)
	if err != nil {
		return out, err
	}
	if now.IsZero() {
		now = virtualEpoch
	}
	for range 1 + node.Retries {
		state, err := e.node.Districts.Refresh(ctx, district)
		if errors.Is(err, node.ErrNoDistrict) {
			state, err = e.node.Districts.Empty(district), nil
		}
		if err != nil {
			return out, wrap(err)
		}
		if now.Before(state.At) {
			now = state.At
		}
		records, err := changes(state, now)
		if err != nil || len(records) == 0 {
			out.Position, out.At = state.Position, state.At
			return out, wrap(err)
		}
		next, err := e.node.Districts.Append(ctx, state, records)
		var past *store.PastError
		switch {
		case errors.As(err, &past):
			now = past.NotBefore
		case errors.Is(err, store.ErrConflict):
		case err != nil:
			return out, wrap(err)
		default:
			out.Records, out.Position, out.At = len(records), next.Position, next.At
			return out, e.advancePast(ctx, next.At)
		}
	}
	return out, newError(ErrConflict, "nhiều người cùng nạp «"+district+"»", "too many others are loading «"+district+"»").
		withHint("thử lại", "try again")
}

// advancePast moves a virtual clock past a record, which else would not count yet.
func (e *Engine) advancePast(ctx context.Context, at time.Time) error {
	if !e.virtual {
		return nil
	}
	return wrap(e.store.Advance(ctx, at.Add(calendar.Tick)))
}
