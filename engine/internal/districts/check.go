package districts

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/indicator/shipped"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
)

// checkedFile is a valid district file, with everything that it refers to.
type checkedFile struct {
	source.DistrictFile
	// opts are the options of the load. The check has replaced the name in By with the author's id.
	opts      LoadOptions
	before    *organisation.View // the district as it was when the file was checked, or nil
	calendar  *calendar.Calendar
	overrides keptOverrides
	framework *finding.Framework // nil keeps the one in force
	machines  map[string]catalogue.Published
	// publish stores those procedures in machines that the store lacks.
	publish  func(context.Context) error
	warnings source.Faults
}

// result returns the result of loading the file, as far as it is known from the check alone.
func (f *checkedFile) result() Loaded {
	return Loaded{registerUpdate: registerUpdate{District: f.District}, Calendar: f.calendar.Version(), Warnings: f.warnings}
}

// checkFile parses a district file and checks it against the store. It writes nothing.
func (svc *Service) checkFile(ctx context.Context, file source.File, opts LoadOptions) (_ *checkedFile, err error) {
	f := &checkedFile{DistrictFile: source.District(file.Name, file.Text), opts: opts}
	if opts.Amend != nil {
		opts.Amend(&f.DistrictFile)
	}
	orgs := &organisations{service: svc, ctx: ctx}
	orgs.updateBindings(f.File)
	f.before = orgs.find(f.District)
	procedures, err := orgs.checkProcedures(f, file.Beside)
	if err != nil {
		return nil, err
	}
	if err := orgs.checkAuthor(f); err != nil {
		return nil, err
	}
	if err := orgs.checkRetiredIDs(f.File); err != nil {
		return nil, err
	}
	adopted, overruled := adoptedCalendar(f.DistrictFile, file.Beside)
	f.warnings = append(f.warnings, overruled...)
	if file.Beside != nil {
		own, _ := file.Beside(f.Calendar) // loadRules reports a calendar that is missing
		f.warnings = append(f.warnings, source.CalendarWarnings(f.Calendar+".yaml", own)...)
	}
	if f.calendar, f.overrides, f.framework, err = svc.loadRules(f.File, file.Beside, adopted, opts.KeepsRules); err != nil {
		return nil, err
	}
	f.warnings = append(f.warnings, counterWarnings(f.DistrictFile, f.calendar)...)
	if err := orgs.checkDates(f, procedures); err != nil {
		return nil, err
	}
	f.Continues = orgs.allContinued(f.File)
	if err := orgs.checkKeepsSchedule(f); err != nil {
		return nil, err
	}
	stranded, err := orgs.strandedCaseWarnings(file.Name, f.File, procedures.older)
	f.warnings = append(f.warnings, stranded...)
	return f, err
}

// fileProcedures are the procedure versions against which the roles of a district file are checked.
type fileProcedures struct {
	// running finds the versions that the file runs, and the latest version of any other procedure.
	running source.ProcedureLookup
	// older are the versions that open cases may still have. awaited are the procedures whose roles the file fills
	// before the district runs them.
	older, awaited []*procedure.Machine
}

// checkProcedures chooses and compiles the versions that a file runs, and then runs
// [source.DistrictFile.Check], which checks the file against those versions and against the districts in force.
func (o *organisations) checkProcedures(f *checkedFile, beside source.Lookup) (found fileProcedures, err error) {
	overruled := o.chooseVersions(f.DistrictFile, beside, f.opts.IsAlone)
	if f.machines, f.publish, err = o.service.compileProcedures(o.ctx, f.File, beside); err != nil {
		return found, errmap.WrapFileError(err)
	}
	if found.older, err = o.olderVersions(f.File); err != nil {
		return found, errmap.Wrap(err)
	}
	known := slices.Clone(found.older)
	for _, p := range f.machines {
		known = append(known, p.Machine)
	}
	if found.awaited, err = o.awaitedProcedures(f.File, known); err != nil {
		return found, errmap.Wrap(err)
	}
	latest := o.service.newLatestVersions(o.ctx)
	found.running = func(name string, version int) (*procedure.Machine, *procedure.Definition) {
		if version == 0 {
			return latest.find(name), nil
		}
		return f.machines[name].Machine, f.machines[name].Definition
	}
	f.warnings = append(f.Check(found.running, o.withNames, slices.Concat(found.older, found.awaited)...), overruled...)
	if err := errors.Join(latest.err, o.err); err != nil {
		return found, errmap.Wrap(err)
	}
	return found, errmap.WrapFileError(f.warnings.Err())
}

// checkAuthor replaces the name of a file's author with their id, and checks that they may make the file's changes.
func (o *organisations) checkAuthor(f *checkedFile) (err error) {
	if typed := f.opts.By; typed != register.CommandLine && !f.opts.isPlanned && !o.maySign(f.File, typed) {
		if f.opts.By, err = o.service.config.Above.Officer(o.ctx, f.District, typed); err != nil || !o.serves(f.District, f.opts.By) {
			title := o.service.DistrictTitle(o.ctx, f.District)
			return errs.New(errs.ErrInvalid, "no officer «%s» in %s", typed, title)
		}
	}
	for _, check := range []func(*organisation.File, string) error{o.checkDelegation, o.checkLogins, o.checkKeepsRight} {
		if err := check(f.File, f.opts.By); err != nil {
			return err
		}
	}
	return nil
}

// checkDates warns of the versions that do not apply on the date on which a file takes effect. The
// district stays on its current version of such a procedure, so the file must suit that version too.
func (o *organisations) checkDates(f *checkedFile, procedures fileProcedures) error {
	on := f.opts.On
	if on == 0 {
		now, err := o.service.Now(o.ctx)
		if err != nil {
			return err
		}
		on = f.calendar.DateOf(now)
	}
	if on <= 0 { // a virtual clock has not started
		return nil
	}
	f.warnings = append(f.warnings, f.CheckValidOn(procedures.running, on)...)
	early, err := o.service.holdBackEarly(o.ctx, f.File, o.find(f.District), f.machines, on)
	if err != nil {
		return errmap.WrapFileError(cmp.Or(o.err, err))
	}
	if len(early) > 0 {
		err = f.Check(procedures.running, o.withNames, slices.Concat(procedures.older, procedures.awaited, early)...).Err()
	}
	return errmap.WrapFileError(cmp.Or(o.err, err))
}

// holdBackEarly keeps a district on its current version of a procedure if the file names a version that takes
// effect only after the date on. It changes f and machines to match, and returns the versions that must wait.
// current is nil for a new district.
func (svc *Service) holdBackEarly(
	ctx context.Context, f *organisation.File, current *organisation.View, machines map[string]catalogue.Published, on calendar.Date,
) (early []*procedure.Machine, err error) {
	if current == nil {
		return nil, nil
	}
	for i := range f.Procedures {
		p := &f.Procedures[i]
		m := machines[p.Name].Machine
		running := current.Version(p.Name)
		if on >= m.Legal.From || running == 0 || running == p.Version {
			continue
		}
		if machines[p.Name], err = svc.Node.Machines.Find(ctx, p.Name, running); err != nil {
			return nil, err
		}
		p.Version, early = running, append(early, m)
	}
	return early, nil
}

// loadRules returns the calendar and the indicator framework of a district file. If keeps is set and the district
// exists, it returns the calendar in force and a nil framework.
func (svc *Service) loadRules(
	f *organisation.File, local source.Lookup, adopted *calendar.Data, keeps bool,
) (cal *calendar.Calendar, kept keptOverrides, framework *finding.Framework, err error) {
	state := svc.Node.Registers.Cached(f.District)
	if keeps && state != nil {
		kept, err = overridesOf(state)
		return state.LatestCalendar(), kept, nil, err
	}
	if cal, kept, err = svc.loadCalendar(f, local, adopted); err != nil {
		return cal, kept, framework, err
	}
	framework, err = svc.Indicators(state, cal)
	return cal, kept, framework, err
}

// Indicators returns the framework that a district with a calendar is to have, or nil for any. state is nil for a new
// district. A district that has the standard framework cannot shed a part of it by moving its calendar abroad.
func (svc *Service) Indicators(state *register.State, cal *calendar.Calendar) (*finding.Framework, error) {
	switch {
	case svc.config.Indicators != nil:
		framework, err := svc.config.Indicators()
		if err != nil {
			return nil, errs.Invalid(err)
		}
		return framework, nil
	case cal.Zone().IsVietnam() || state != nil && state.LatestFramework() != nil && state.LatestFramework().Data().Name == "standard":
		return shipped.Framework("standard")
	}
	return shipped.Framework("general")
}

// checkIsCurrent returns ErrConflict if a register has changed since the position from which a file was made, or
// has already had a higher revision than the file.
func checkIsCurrent(f *organisation.File, position int64, s *register.State) error {
	if f.Revision != 0 && f.Revision < s.Revision {
		return errOlderFile(f.Revision, s.Revision)
	}
	return checkPosition(position, s.Changed, s.Position)
}

// errOlderFile returns the error for a file whose revision is lower than the one in force.
func errOlderFile(revision, inForce int) error {
	t := i18n.T("the file is revision %d, but the district has had revision %d", revision, inForce)
	return errs.New(errs.ErrConflict, "%s", t).WithHint("use the newer file, or give this one a higher revision")
}

// checkPosition returns ErrConflict if a register has changed since a position, or has not reached it. Position 0
// always passes. changed and last are the positions of the register's last change and of its last record.
func checkPosition(position, changed, last int64) error {
	if position == 0 || changed <= position && position <= last {
		return nil
	}
	return errs.New(errs.ErrConflict, "somebody else has changed the district in the meantime").
		WithHint("get the current file and make your change again")
}

// checkKeepsRight returns ErrInvalid if a valid file takes the administration of its district away from the file's
// own author. This way a district always keeps an administrator who is known to be able to sign in.
func (o *organisations) checkKeepsRight(file *organisation.File, by string) error {
	home, officer := o.author(file, by)
	if o.find(file.District) == nil || !o.administers(home, officer, file.District) {
		return errmap.Wrap(o.err)
	}
	after, err := (*organisation.Timeline)(nil).Preview(file)
	if err != nil {
		return errs.Invalid(err)
	}
	keeps := slices.ContainsFunc(file.Units, func(u organisation.Unit) bool {
		return slices.Contains(u.OfficersInRole(organisation.Administrator), officer)
	})
	if home != file.District {
		district, org, err := o.service.LineageOf(o.ctx, home)
		if err != nil {
			return err
		}
		keeps = keeps && slices.Contains(o.allContinued(file), home) || DelegatedPost(officer, district, org, register.Overseers(after)).IsAdministrator
	}
	if keeps {
		return nil
	}
	return errs.New(errs.ErrInvalid, "you cannot remove your own administrator role: make somebody else an administrator, and let them make this change")
}

// strandedCaseWarnings warns of open cases that nobody can continue once a file is recorded, because their
// procedure was dropped or their version has a role that nobody has any more. For a confidential procedure it does
// not reveal whether there are such cases, and warns only at the time when the role is lost.
func (o *organisations) strandedCaseWarnings(name string, file *organisation.File, older []*procedure.Machine) (source.Faults, error) {
	org, err := (*organisation.Timeline)(nil).Preview(file)
	if err != nil {
		return nil, errs.Invalid(err)
	}
	var faults source.Faults
	for _, m := range older {
		role := vacantRole(org, m)
		for _, log := range append([]string{file.District}, file.Continues...) {
			if role == "" {
				break
			}
			open, err := o.openCasesText(log, m)
			if err != nil {
				return nil, errmap.Wrap(err)
			}
			if open.IsZero() {
				continue
			}
			faults = append(faults, source.Fault{
				File: name, Line: 1, Col: 1, Fault: procedure.Fault{Code: "C04", Path: "procedures", Warning: true},
				Message: i18n.T("open cases of «%s» in «%s»: %v; nobody has role «%s» of version %d; bind the role to a unit where someone has it, until these cases have ended", m.Name, log, open, role, m.Version),
			})
		}
	}
	return faults, nil
}

// openCasesText says how many open cases a procedure version has in one district's log. It returns the
// zero text if there is nothing to warn of.
func (o *organisations) openCasesText(log string, m *procedure.Machine) (text i18n.Text, err error) {
	org := o.find(log)
	if org == nil {
		return text, o.err
	}
	if m.Confidential {
		if vacantRole(org, m) == "" && slices.Contains(o.service.Node.Registers.Cached(log).Timeline.Versions(m.Name), m.Version) {
			text = i18n.T("there may be some (confidential)")
		}
		return text, nil
	}
	open, err := o.service.config.Above.OpenCases(o.ctx, log, m.Name, time.Time{}, time.Time{})
	if n := len(slices.DeleteFunc(open, func(c *casefile.Case) bool { return c.District != log || c.Version != m.Version })); n > 0 {
		text = i18n.Verbatim(strconv.Itoa(n))
	}
	return text, err
}
