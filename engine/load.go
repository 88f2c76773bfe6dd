package engine

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/store"
)

// Reassignment is an open case that got another holder through a change of the register.
type Reassignment = node.Reassignment

// RegisterUpdate is what a file added to the register of one district.
type RegisterUpdate struct {
	District string
	// Records is the number of new records, 0 if the file changed nothing. Position and At
	// belong to the register's last record.
	Records  int
	Position int64
	At       time.Time
}

// LoadResult is what loading a district file changed.
type LoadResult struct {
	RegisterUpdate
	// Continued are the updates of the districts that this one continues.
	Continued []RegisterUpdate
	// Calendar is the version of the calendar that is now in force.
	Calendar string
	// On is the date for which Plan stored the file, or 0 if it was recorded. Planned are
	// the dates of all planned files of the district.
	On      calendar.Date
	Planned []calendar.Date
	// Reassigned are the open cases that got another holder.
	Reassigned []Reassignment
	// Warnings are the faults of the file that do not prevent loading it.
	Warnings source.Faults
}

// Load records the differences between a district file and the district's register. The first file
// creates the district. Procedures that the file names and the store lacks are published too. They
// are found with local, which may be nil, or else with Config.Procedures. A faulty file gives an
// ErrInvalid that carries all faults.
//
// A change takes effect no earlier than it is recorded, and reaches each open case that it
// concerns as one entry. If that is interrupted, Run or Settle completes it. The register
// names the command line as the author; [Engine.LoadAs] names an officer.
func (e *Engine) Load(ctx context.Context, name string, file []byte, local Lookup) (LoadResult, error) {
	return e.LoadAs(ctx, register.CommandLine, name, file, local)
}

// CommandLineAuthor is the author of a district file that is loaded without naming an officer.
const CommandLineAuthor = register.CommandLine

// LoadAs is [Engine.Load] with the officer by as the author. That is someone who serves in
// the ward before the change, or "district:officer" of another district. The first file of a
// ward may name any of its officers. Anyone else gives an ErrInvalid. Package access decides
// whether they have the right in the ward. A file that changes who audits or administers another
// district gives an ErrDenied unless they administer that one.
func (e *Engine) LoadAs(ctx context.Context, by, name string, file []byte, local Lookup) (LoadResult, error) {
	now, err := e.Now(ctx)
	if err != nil {
		return LoadResult{}, err
	}
	e.tryApplyPlans(ctx, now)
	l, err := e.load(ctx, loadOptions{by: by}, name, file, local)
	if err == nil {
		err = e.reviewPlans(ctx, &l, now)
	}
	if err == nil {
		l.Planned, err = e.PlannedDates(ctx, l.District)
	}
	return l, err
}

// loadOptions says how a district file is loaded.
type loadOptions struct {
	by string
	// planned is set for a planned file, whose author was checked when it was planned.
	planned bool
	// on is the date on which the file takes effect, or 0 for today.
	on calendar.Date
	// instead, if set, is called for a valid file, which is then not recorded.
	instead func(district, by string, cal *calendar.Calendar) error
}

// load checks a district file, publishes its procedures, and records it in the registers
// of the district and of those that it continues.
func (e *Engine) load(ctx context.Context, opts loadOptions, name string, file []byte, local Lookup) (LoadResult, error) {
	parsed := source.District(name, file)
	f := parsed.File
	orgs := &organisations{engine: e, ctx: ctx}
	orgs.updateBindings(f)
	machines, publish, err := e.compileProcedures(ctx, f, local)
	if err != nil {
		return LoadResult{}, publishError(err)
	}
	latest := e.newLatestVersions(ctx)
	older, err := orgs.olderVersions(f)
	if err != nil {
		return LoadResult{}, wrap(err)
	}
	running := func(name string, version int) (*procedure.Machine, *procedure.Definition) {
		if version == 0 {
			return latest.find(name), nil
		}
		return machines[name].Machine, machines[name].Definition
	}
	faults := parsed.Check(running, orgs.withNames, older...)
	if err := errors.Join(latest.err, orgs.err); err != nil {
		return LoadResult{}, wrap(err)
	}
	if err := faults.Err(); err != nil {
		return LoadResult{}, publishError(err)
	}
	if by := opts.by; by != register.CommandLine && !opts.planned && !orgs.maySign(f, by) {
		if opts.by, err = e.Resolve(ctx, NounOfficer, Scope{District: f.District}, by); err != nil || !orgs.serves(f.District, opts.by) {
			title := e.districtTitle(ctx, f.District)
			return LoadResult{}, newError(ErrInvalid, "không có công chức «"+by+"» ở "+title.VI, "no officer «"+by+"» in "+title.EN)
		}
	}
	if err := orgs.checkDelegation(f, opts.by); err != nil {
		return LoadResult{}, err
	}
	cal, err := e.loadCalendar(f, local)
	if err != nil {
		return LoadResult{}, err
	}
	framework, err := e.loadIndicators(f)
	if err != nil {
		return LoadResult{}, err
	}
	if opts.on == 0 {
		today, err := e.Now(ctx)
		if err != nil {
			return LoadResult{}, err
		}
		opts.on = cal.DateOf(today)
	}
	if opts.on > 0 { // otherwise a virtual clock has not started
		faults = append(faults, parsed.CheckValidOn(running, opts.on)...)
	}
	if err := publish(ctx); err != nil {
		return LoadResult{}, publishError(err)
	}
	out := LoadResult{RegisterUpdate: RegisterUpdate{District: f.District}, Calendar: cal.Version(), Warnings: faults}
	if opts.instead != nil {
		return out, opts.instead(f.District, opts.by, cal)
	}
	f.Continues = orgs.allContinued(f)
	if out.RegisterUpdate, err = e.recordFile(ctx, f, cal, framework, opts.by); err != nil {
		return out, err
	}
	stranded, err := orgs.strandedCaseWarnings(name, f, older)
	if out.Warnings = append(out.Warnings, stranded...); err != nil {
		return out, err
	}
	for _, name := range f.Continues { // if this is interrupted, the next load writes the rest
		before := orgs.find(name)
		if orgs.err != nil {
			return out, wrap(orgs.err)
		}
		r, err := e.recordFile(ctx, f.ForContinued(name, before), cal, framework, opts.by)
		if out.Continued = append(out.Continued, r); err != nil {
			return out, err
		}
	}
	if err := errors.Join(orgs.redirectOthers(f, opts.by), e.saveNames(ctx, f)); err != nil {
		return out, err
	}
	return out, e.correctOpenCases(ctx, &out)
}

// correctOpenCases applies the new records to the open cases of the ward.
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

// compileProcedures finds the procedure versions that a district file names: with local,
// with Config.Procedures, or in the store. It leaves missing ones to the checks of the
// file. Calling publish stores the new ones, once the file has passed those checks.
func (e *Engine) compileProcedures(
	ctx context.Context, f *organisation.File, local Lookup,
) (found map[string]Published, publish func(context.Context) error, err error) {
	found = map[string]Published{}
	var files []File
	for _, p := range f.Procedures {
		if _, seen := found[p.Name]; seen {
			continue
		}
		file, err := e.findProcedureFile(p, local)
		if err != nil {
			return nil, nil, err
		}
		if file.Text != nil {
			files, found[p.Name] = append(files, file), Published{}
			continue
		}
		published, err := e.node.Machines.Find(ctx, p.Name, p.Version)
		if err == nil {
			found[p.Name] = published
		} else if !errors.Is(err, store.ErrNotFound) {
			return nil, nil, err
		}
	}
	compiled, publish, err := e.node.Machines.Prepare(ctx, files, local, e.config.Procedures)
	for _, published := range compiled {
		found[published.Name] = published
	}
	return found, publish, err
}

// findProcedureFile returns the file of the procedure version that a district names, or
// the zero File.
func (e *Engine) findProcedureFile(p organisation.Procedure, local Lookup) (File, error) {
	for _, try := range []struct {
		look Lookup
		name string
	}{{local, p.Name + "@" + strconv.Itoa(p.Version)}, {local, p.Name}, {e.config.Procedures, p.Name}} {
		if try.look == nil {
			continue
		}
		b, err := try.look(try.name)
		if _, isDuplicate := errors.AsType[*DuplicateError](err); isDuplicate {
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

// loadCalendar returns the calendar that a district file names, from local or
// Config.Calendars, with the file's overlay applied.
func (e *Engine) loadCalendar(f *organisation.File, local Lookup) (*calendar.Calendar, error) {
	find := e.config.Calendars
	if local != nil {
		if b, err := local(f.Calendar); err == nil && source.KindOf(b) == source.KindCalendar {
			find = func(name string) (*calendar.Calendar, error) { return source.Calendar(name+".yaml", b) }
		}
	}
	if find == nil {
		return nil, newError(ErrInvalid, "không có bộ lịch nào", "no calendars are configured").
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
	framework, err := e.config.Indicators(f.Indicators)
	if err != nil {
		return nil, invalid(err)
	}
	return framework, nil
}

// virtualEpoch is the instant of records made before a virtual clock has started, so that
// they are in force for everything that follows.
var virtualEpoch = time.Unix(0, 0).UTC()

// recordFile appends the differences between a file and its district's register.
func (e *Engine) recordFile(
	ctx context.Context, f *organisation.File, cal *calendar.Calendar, framework *finding.Framework, by string,
) (RegisterUpdate, error) {
	return e.appendToRegister(ctx, f.District, func(s *register.State, now time.Time) ([]register.Record, error) {
		return s.RecordsForFile(f, cal, framework, by, now)
	})
}

// appendToRegister appends the records that changes builds from a district's current
// register. It calls changes again if someone else was faster.
func (e *Engine) appendToRegister(
	ctx context.Context, district string, changes func(*register.State, time.Time) ([]register.Record, error),
) (RegisterUpdate, error) {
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
		now = calendar.Later(now, state.At)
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
	return out, newError(ErrConflict, "nhiều người cùng nạp «"+district+"»", "too many people are loading «"+district+"»").
		withHint("thử lại", "try again")
}

// advancePast moves a virtual clock past a record, which counts only after its instant.
func (e *Engine) advancePast(ctx context.Context, at time.Time) error {
	if !e.virtual {
		return nil
	}
	return wrap(e.store.Advance(ctx, at.Add(calendar.Tick)))
}
