package engine

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/indicators"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// registerUpdate is what a file added to the register of one district.
type registerUpdate struct {
	District string
	// Records is the number of new records, 0 if the file changed nothing. Position and At
	// belong to the register's last record.
	Records  int
	Position int64
	At       time.Time
}

// loaded is what loading a district file changed.
type loaded struct {
	registerUpdate
	// Continued are the updates of the districts that this one continues.
	Continued []registerUpdate
	// Calendar is the version of the calendar that is now in force.
	Calendar string
	// Adjusted are the open cases that got another holder or other dues.
	Adjusted []node.Adjustment
	// Warnings are the faults of the file that do not prevent loading it.
	Warnings source.Faults
	// Changes describes the differences, and foreseen is the district with them, without a language.
	// Both are set only if the file was not recorded.
	Changes  []i18n.Text
	foreseen *describe.District
}

// LoadOptions says how a district file is loaded.
type LoadOptions struct {
	// On is the date on which the file takes effect, or 0 for now. Register records cannot have
	// a future date, so the file is checked at once and stored, in place of one with the same name,
	// author and date. Run records it in the first minute of the date; without Run, the next command
	// does. Only what it changes today is changed then, so it undoes nothing that was done in between.
	// It is discarded if its author loses the right to load it before then.
	On calendar.Date
	// DryRun checks the file, and tells what it changes and which open cases it touches. Nothing is written.
	DryRun bool
	// Position, unless 0, is that of the [Client.DistrictFile] from which the file was made. If the
	// district has changed since, the error is ErrConflict.
	Position int64
	// By is the author whom the register names: someone who serves in the ward before the change,
	// or "district:officer" of another district. The first file of a ward may name any of its
	// officers. Only the operator may set it, and is otherwise recorded as the command line. Any
	// other client is the author.
	By string
	// Alongside are districts that need not exist yet. A binding to one of them gives no warning.
	Alongside []string
}

// loadOptions says how a district file is loaded.
type loadOptions struct {
	// On is the date for which the file is scheduled, or 0 to record it now.
	On calendar.Date
	// DryRun previews the changes, and writes nothing.
	DryRun bool
	// Position, unless 0, is the position of the register from which the file was made. If the district
	// has changed since, the error is ErrConflict.
	Position int64
	// By is the author: an officer's id or name, "district:officer", or [register.CommandLine].
	By string
	// Alongside are districts that need not exist yet. A binding to one of them gives no warning.
	Alongside []string
	// IsAlone says that the author does not administer all districts, and so cannot choose versions.
	IsAlone bool
	// KeepsRules keeps the calendar and the indicators in force, even if this engine has other editions.
	KeepsRules bool
	// Amend, if set, changes the parsed file before it is checked against the store.
	Amend func(*source.DistrictFile)

	isPlanned bool // the author was checked when the file was scheduled
}

// LoadDistrict records the differences between a district file and the district's register. The
// file must describe the whole district; the first one creates it. Procedures that the file names
// and the store lacks are published too. They are found with f.Beside, if the caller may publish,
// or else with Config.Procedures. A faulty file gives an ErrInvalid that carries all faults, as a
// *source.Error.
//
// The file need not name versions: a ward keeps the one that it runs, and takes up a new procedure in
// the version that most wards run, or else the highest. It never undoes a [Client.Adopt], and is an ErrInvalid
// if it would hold up one that is scheduled. A caller who may not publish can name no other version than these.
//
// The caller needs the right in the file's district, in every district that it continues, in every
// district whose auditors or administrators it changes, and in any whose units it relieves of those roles.
// A client that was confined to a
// district by [Client.Within] loads only that district's file. No file may take the administration
// of its district from its own author.
//
// A file with a lower revision than the district has had is an ErrConflict.
//
// A change takes effect no earlier than it is recorded, and reaches each open case that it
// concerns as one entry. If that is interrupted, Run or Settle completes it.
func (c *Client) LoadDistrict(ctx context.Context, f File, o LoadOptions) (view.LoadResult, error) {
	return c.loadDistrict(ctx, f, loadOptions{On: o.On, DryRun: o.DryRun, Position: o.Position, By: o.By, Alongside: o.Alongside})
}

func (c *Client) loadDistrict(ctx context.Context, f File, o loadOptions) (view.LoadResult, error) {
	checkCtx, q, err := c.beginChange(ctx) // loading itself must see every new record, so it uses no cache
	if err == nil {
		o.By, err = q.authorOf(checkCtx, &f, o.By)
	}
	if err != nil {
		return view.LoadResult{}, err
	}
	if o.IsAlone = q.isAlone(checkCtx); f.Beside != nil && o.IsAlone {
		f.Beside = onlyCalendars(f.Beside)
	}
	l, err := q.load(ctx, f, o)
	if err == nil {
		l.Adjusted, err = q.withoutHiddenMoves(ctx, l.Adjusted)
	}
	if err != nil {
		return view.LoadResult{}, err
	}
	doc, err := q.describeLoad(ctx, &l, o.On)
	doc.DryRun = o.DryRun
	return view.LoadResult{Districts: []view.LoadedDistrict{doc}}, err
}

// isAlone reports whether the caller lacks the right to publish, and so does not answer for all wards.
// That cannot be shown while a ward does not answer.
func (c *call) isAlone(ctx context.Context) bool {
	return c.check(ctx, OpProcedurePublish, "", "") != nil
}

// onlyCalendars returns a lookup that finds the calendars of another, and nothing else.
func onlyCalendars(find Lookup) Lookup {
	return func(name string) ([]byte, error) {
		if text, err := find(name); err == nil && source.KindOf(text) == source.KindCalendar {
			return text, nil
		}
		return nil, fs.ErrNotExist
	}
}

// authorOf checks that the caller may load a file, and returns the author to record.
func (c *call) authorOf(ctx context.Context, f *File, by string) (string, error) {
	client := c.client
	if client.isOperator && !client.isConfined {
		return cmp.Or(by, register.CommandLine), nil
	}
	if client.isConfined { // before the file is looked at, which costs more
		if err := c.check(ctx, OpDistrictLoad, client.district, ""); err != nil {
			return "", err
		}
	}
	file := source.District(f.Name, f.Text)
	district := cmp.Or(file.District, client.district, client.who.District) // a faulty file may name none
	switch {
	case client.isConfined && district != client.district:
		return "", errs.New(ErrInvalid, "tệp mô tả một địa phương khác", "the file describes another district")
	case client.isOperator:
		return cmp.Or(by, register.CommandLine), nil
	case by != "" && by != client.who.Officer:
		return "", errImpersonation()
	}
	for _, d := range append([]string{district}, file.Continues...) { // the district takes over all their cases
		if err := c.check(ctx, OpDistrictLoad, d, ""); err != nil {
			return "", err
		}
	}
	return c.authorIn(ctx, district)
}

// authorIn returns the caller as the register of a district names them.
func (c *call) authorIn(ctx context.Context, district string) (string, error) {
	who := c.client.who
	if c.client.isOperator {
		return register.CommandLine, nil
	}
	if p, err := c.post(ctx, district); err != nil || p.org != nil {
		return who.Officer, err
	}
	return who.District + ":" + who.Officer, nil // their plain id could name someone else there
}

// load checks a district file and then records, schedules or previews it, as the options say. It
// checks no right, except those that only the file's changes reveal. A faulty file gives an ErrInvalid
// that carries all faults, as a *source.Error.
func (e *Engine) load(ctx context.Context, file File, opts loadOptions) (l loaded, err error) {
	switch {
	case opts.On != 0:
		l, err = e.planFile(ctx, file, opts)
	case opts.DryRun:
		var f *checkedFile
		if f, err = e.checkFile(ctx, file, opts); err == nil {
			l, err = e.preview(ctx, f)
		}
	default:
		l, err = e.loadNow(ctx, file, opts)
	}
	l.Warnings = slices.DeleteFunc(l.Warnings, func(w source.Fault) bool { return slices.Contains(opts.Alongside, w.MissingDistrict()) })
	return l, err
}

// loadNow records a file, after the planned ones whose date has come.
func (e *Engine) loadNow(ctx context.Context, file File, opts loadOptions) (loaded, error) {
	now, err := e.Now(ctx)
	if err != nil {
		return loaded{}, err
	}
	e.tryApplyPlans(ctx, now)
	f, err := e.checkFile(ctx, file, opts)
	if err != nil {
		return loaded{}, err
	}
	l, err := e.record(ctx, f)
	if err == nil {
		err = e.reviewPlans(ctx, &l, now)
	}
	return l, err
}

func (c *call) describeLoad(ctx context.Context, l *loaded, on calendar.Date) (doc view.LoadedDistrict, err error) {
	lang := c.client.lang
	doc = view.LoadedDistrict{
		District: l.District, Title: c.districtTitle(ctx, l.District).In(lang), Records: l.Records, Position: l.Position, Calendar: l.Calendar,
		Reorganised: []view.ReorganisedCase{}, MovedDues: []view.RecomputedDue{}, Warnings: faultTexts(l.Warnings, lang),
		IsEarly: slices.ContainsFunc(l.Warnings, source.Fault.IsEarly),
	}
	if on != 0 {
		doc.On = &on
	}
	for _, change := range l.Changes {
		doc.Changes = append(doc.Changes, change.In(lang))
	}
	for _, w := range l.Warnings {
		doc.Cautions = append(doc.Cautions, w.Text().In(lang))
	}
	if l.foreseen != nil {
		l.foreseen.Lang, c.described[l.District] = lang, l.foreseen
	}
	for _, r := range l.Continued {
		doc.Continued = append(doc.Continued, view.ContinuedDistrict{
			District: r.District, Title: c.districtTitle(ctx, r.District).In(lang), Records: r.Records, Position: r.Position,
		})
	}
	for _, r := range l.Adjusted {
		d, err := c.district(ctx, l.District)
		if err != nil {
			return doc, err
		}
		if r.From != r.To {
			doc.Reorganised = append(doc.Reorganised, view.ReorganisedCase{Case: r.Case, Number: r.Number, From: d.Holder(r.From), To: d.Holder(r.To)})
		}
		if r.Leave != nil || r.IsVacant {
			doc.Unattended = append(doc.Unattended, d.Unattended(r.Case, r.Number, r.To, r.Due, r.Leave, r.Blocked))
		}
		for _, due := range r.Dues {
			doc.MovedDues = append(doc.MovedDues, d.RecomputedDue(r.Case, r.Number, due.Clock, due.Title, due.From, due.To))
		}
	}
	doc.Planned, err = c.plannedDates(ctx, l.District)
	return doc, err
}

// faultTexts returns one line for each fault. The result is never nil.
func faultTexts(faults source.Faults, lang i18n.Lang) []string {
	texts := make([]string, len(faults))
	for i, f := range faults {
		texts[i] = f.In(lang)
	}
	return texts
}

// checkedFile is a valid district file, with everything that it refers to.
type checkedFile struct {
	source.DistrictFile
	// opts has the id of the author in By.
	opts      loadOptions
	before    *organisation.View // the district as it was when the file was checked, or nil
	calendar  *calendar.Calendar
	overlay   keptOverlay
	framework *finding.Framework // nil keeps the one in force
	machines  map[string]node.Published
	// publish stores those of machines that the store lacks.
	publish  func(context.Context) error
	warnings source.Faults
}

// result returns the result of loading the file, as far as it is known from the check alone.
func (f *checkedFile) result() loaded {
	return loaded{registerUpdate: registerUpdate{District: f.District}, Calendar: f.calendar.Version(), Warnings: f.warnings}
}

// checkFile parses a district file and checks it against the store. It writes nothing.
func (e *Engine) checkFile(ctx context.Context, file File, opts loadOptions) (_ *checkedFile, err error) {
	f := &checkedFile{DistrictFile: source.District(file.Name, file.Text), opts: opts}
	if opts.Amend != nil {
		opts.Amend(&f.DistrictFile)
	}
	orgs := &organisations{engine: e, ctx: ctx}
	orgs.updateBindings(f.File)
	f.before = orgs.find(f.District)
	procedures, err := orgs.checkProcedures(f, file.Beside)
	if err != nil {
		return nil, err
	}
	if err := orgs.checkAuthor(f); err != nil {
		return nil, err
	}
	adopted, overruled := adoptedCalendar(f.DistrictFile, file.Beside)
	f.warnings = append(f.warnings, overruled...)
	if f.calendar, f.overlay, f.framework, err = e.loadRules(ctx, f.File, file.Beside, adopted, opts.KeepsRules); err != nil {
		return nil, err
	}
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
	// older are the versions that open cases may still have. awaited are those whose roles the file
	// fills before it runs them.
	older, awaited []*procedure.Machine
}

// checkProcedures chooses and compiles the versions that a file runs, and checks the file against them.
func (o *organisations) checkProcedures(f *checkedFile, beside Lookup) (found fileProcedures, err error) {
	overruled := o.chooseVersions(f.DistrictFile, beside, f.opts.IsAlone)
	if f.machines, f.publish, err = o.engine.compileProcedures(o.ctx, f.File, beside); err != nil {
		return found, publishError(err)
	}
	if found.older, err = o.olderVersions(f.File); err != nil {
		return found, wrap(err)
	}
	known := slices.Clone(found.older)
	for _, p := range f.machines {
		known = append(known, p.Machine)
	}
	if found.awaited, err = o.awaitedProcedures(f.File, known); err != nil {
		return found, wrap(err)
	}
	latest := o.engine.newLatestVersions(o.ctx)
	found.running = func(name string, version int) (*procedure.Machine, *procedure.Definition) {
		if version == 0 {
			return latest.find(name), nil
		}
		return f.machines[name].Machine, f.machines[name].Definition
	}
	f.warnings = append(f.Check(found.running, o.withNames, slices.Concat(found.older, found.awaited)...), overruled...)
	if err := errors.Join(latest.err, o.err); err != nil {
		return found, wrap(err)
	}
	return found, publishError(f.warnings.Err())
}

// checkAuthor replaces the name of a file's author with their id, and checks that the file changes
// nothing that is beyond them.
func (o *organisations) checkAuthor(f *checkedFile) (err error) {
	if typed := f.opts.By; typed != register.CommandLine && !f.opts.isPlanned && !o.maySign(f.File, typed) {
		if f.opts.By, err = o.engine.findOfficer(o.ctx, f.District, typed); err != nil || !o.serves(f.District, f.opts.By) {
			title := o.engine.districtTitle(o.ctx, f.District)
			return errs.New(ErrInvalid, "không có công chức «"+typed+"» ở "+title.VI, "no officer «"+typed+"» in "+title.EN)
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
		now, err := o.engine.Now(o.ctx)
		if err != nil {
			return err
		}
		on = f.calendar.DateOf(now)
	}
	if on <= 0 { // a virtual clock has not started
		return nil
	}
	f.warnings = append(f.warnings, f.CheckValidOn(procedures.running, on)...)
	early, err := o.engine.holdBackEarly(o.ctx, f.File, o.find(f.District), f.machines, on)
	if err == nil && len(early) > 0 {
		err = f.Check(procedures.running, o.withNames, slices.Concat(procedures.older, procedures.awaited, early)...).Err()
	}
	return publishError(cmp.Or(o.err, err))
}

// record publishes the procedures of a checked file, and records the file in the registers of its
// district and of the districts that it continues.
func (e *Engine) record(ctx context.Context, f *checkedFile) (l loaded, err error) {
	if err := f.publish(ctx); err != nil {
		return l, publishError(err)
	}
	l = f.result()
	if l.registerUpdate, err = e.recordFile(ctx, f.File, f.calendar, f.framework, f.opts.By, f.opts.Position); err != nil {
		return l, err
	}
	orgs := &organisations{engine: e, ctx: ctx}
	for _, name := range f.Continues { // if this is interrupted, the next load writes the rest
		before := orgs.find(name)
		if orgs.err != nil {
			return l, wrap(orgs.err)
		}
		update, err := e.recordFile(ctx, f.ForContinued(name, before), f.calendar, f.framework, f.opts.By, 0)
		if l.Continued = append(l.Continued, update); err != nil {
			return l, err
		}
	}
	if err := errors.Join(orgs.redirectOthers(f.File, f.opts.By), e.saveTitle(ctx, f.File), e.keepOverlay(ctx, f.District, f.overlay)); err != nil {
		return l, err
	}
	withdrawn, withdrawnErr := e.withdrawalWarnings(ctx, f.DistrictFile, f.before)
	unfit, err := e.scheduleWarnings(ctx, f.DistrictFile)
	if l.Warnings = slices.Concat(l.Warnings, withdrawn, unfit); withdrawnErr != nil || err != nil {
		return l, cmp.Or(withdrawnErr, err)
	}
	return l, e.correctOpenCases(ctx, &l)
}

// holdBackEarly keeps a district on the version that it runs wherever its file names one that takes
// effect only after the date on. It changes f and machines to match, and returns the versions
// that must wait. current is nil for a new district.
func (e *Engine) holdBackEarly(
	ctx context.Context, f *organisation.File, current *organisation.View, machines map[string]node.Published, on calendar.Date,
) (early []*procedure.Machine, err error) {
	if current == nil {
		return nil, nil
	}
	for i := range f.Procedures {
		p := &f.Procedures[i]
		m, running := machines[p.Name].Machine, current.Version(p.Name)
		if on >= m.Legal.From || running == 0 || running == p.Version {
			continue
		}
		if machines[p.Name], err = e.node.Machines.Find(ctx, p.Name, running); err != nil {
			return nil, err
		}
		p.Version, early = running, append(early, m)
	}
	return early, nil
}

// correctOpenCases applies the new records to the open cases of the ward.
func (e *Engine) correctOpenCases(ctx context.Context, l *loaded) error {
	now, err := e.Now(ctx)
	for _, r := range append([]registerUpdate{l.registerUpdate}, l.Continued...) {
		if err != nil {
			break
		}
		var moved []node.Adjustment
		moved, err = e.node.Correct(ctx, r.District, now)
		l.Adjusted = append(l.Adjusted, moved...)
	}
	return wrap(err)
}

// compileProcedures finds the procedure versions that a district file names: with local,
// with Config.Procedures, or in the store. It leaves missing ones to the checks of the
// file. Calling publish stores the new ones, once the file has passed those checks.
func (e *Engine) compileProcedures(
	ctx context.Context, f *organisation.File, local Lookup,
) (found map[string]node.Published, publish func(context.Context) error, err error) {
	found = map[string]node.Published{}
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
			files, found[p.Name] = append(files, file), node.Published{}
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
	if err != nil {
		return nil, nil, err
	}
	for _, published := range compiled {
		found[published.Name] = published
	}
	return found, publish, nil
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
		if _, isDuplicate := errors.AsType[*source.DuplicateError](err); isDuplicate {
			return File{}, err
		}
		if err != nil || b == nil {
			continue
		}
		f := File{Name: p.Name, Text: b}
		name, version := e.node.Machines.Declares(f)
		unreadable := (name == "" || name == p.Name && version == 0) && source.KindOf(b) == source.KindProcedure
		if name == p.Name && version == p.Version || unreadable { // its faults must not hide behind another file
			return f, nil
		}
	}
	return File{}, nil
}

// loadRules returns the calendar and the indicators of a district file. If it keeps them, they are the
// calendar in force and nil.
func (e *Engine) loadRules(
	ctx context.Context, f *organisation.File, local Lookup, adopted *calendar.Data, keeps bool,
) (cal *calendar.Calendar, kept keptOverlay, framework *finding.Framework, err error) {
	if state := e.node.Districts.Cached(f.District); keeps && state != nil {
		kept, err = e.overlayOf(ctx, state)
		return state.LatestCalendar(), kept, nil, err
	}
	if cal, kept, err = e.loadCalendar(ctx, f, local, adopted); err == nil {
		framework, err = e.loadIndicators(f, cal)
	}
	return cal, kept, framework, err
}

// loadCalendar returns the calendar of a district file, and what it is made of. The base is the adopted
// one, which may be nil; else the one beside the file; else one of that name that was beside an earlier
// file; else that of Config.Calendars.
func (e *Engine) loadCalendar(
	ctx context.Context, f *organisation.File, local Lookup, adopted *calendar.Data,
) (_ *calendar.Calendar, kept keptOverlay, err error) {
	if adopted != nil {
		return overlaid(adopted, f.Overlay())
	}
	if state := e.node.Districts.Cached(f.District); state != nil && state.LatestCalendar() != nil {
		if kept, err = e.overlayOf(ctx, state); err != nil {
			return nil, kept, err
		}
	}
	find, isOwn := e.config.Calendars, kept.Base != nil && kept.Name == f.Calendar
	if isOwn {
		find = func(string) (*calendar.Calendar, error) { return calendar.New(*kept.Base) }
	}
	if local != nil {
		if b, err := local(f.Calendar); err == nil && source.KindOf(b) == source.KindCalendar {
			find, isOwn = func(name string) (*calendar.Calendar, error) { return source.Calendar(name+".yaml", b) }, true
		}
	}
	if find == nil {
		return nil, kept, errs.New(ErrInvalid, "không có bộ lịch nào", "no calendars are configured").
			WithHint("đặt Config.Calendars", "set Config.Calendars")
	}
	base, err := find(f.Calendar)
	if err != nil {
		return nil, kept, errs.Invalid(err)
	}
	cal, err := base.Overlay(f.Overlay())
	if err != nil {
		return nil, kept, errs.Invalid(err)
	}
	if kept = (keptOverlay{Version: cal.Version(), Name: f.Calendar, Overlay: f.Overlay()}); isOwn {
		kept.Base = new(base.Data())
	}
	return cal, kept, nil
}

// loadIndicators returns the framework that a district file names, or the default for its calendar.
func (e *Engine) loadIndicators(f *organisation.File, cal *calendar.Calendar) (*finding.Framework, error) {
	framework, err := e.config.Indicators(f.Indicators)
	if standard, _ := indicators.Framework(""); f.Indicators == "" && framework == standard && !cal.Zone().IsVietnam() {
		framework, err = indicators.General()
	}
	if err != nil {
		return nil, errs.Invalid(err)
	}
	return framework, nil
}

// virtualEpoch is the instant of records made before a virtual clock has started, so that
// they are in force for everything that follows.
var virtualEpoch = time.Unix(0, 0).UTC()

// recordFile appends the differences between a file and its district's register. It stores the
// names that the file gives, and erases those that it no longer gives to officers it lists.
func (e *Engine) recordFile(
	ctx context.Context, f *organisation.File, cal *calendar.Calendar, framework *finding.Framework, by string, position int64,
) (registerUpdate, error) {
	return e.appendWithNames(ctx, f.District, f.People(), by, func(s *register.State, now time.Time) ([]register.Record, error) {
		if err := checkIsCurrent(f, position, s); err != nil {
			return nil, err
		}
		return s.RecordsForFile(f, cal, framework, by, now)
	})
}

// appendToRegister appends the records that changes builds from a district's current
// register. It calls changes again if someone else was faster.
func (e *Engine) appendToRegister(
	ctx context.Context, district string, changes func(*register.State, time.Time) ([]register.Record, error),
) (registerUpdate, error) {
	now, err := e.Now(ctx)
	if err != nil {
		return registerUpdate{District: district}, err
	}
	if now.IsZero() {
		now = virtualEpoch
	}
	return e.appendAt(ctx, district, now, changes)
}

// appendAt is appendToRegister at an instant, or as soon after it as the store allows.
func (e *Engine) appendAt(
	ctx context.Context, district string, now time.Time, changes func(*register.State, time.Time) ([]register.Record, error),
) (registerUpdate, error) {
	out := registerUpdate{District: district}
	for range 1 + node.Retries {
		state, err := e.registerToChange(ctx, district)
		if err != nil {
			return out, err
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
			return out, errors.Join(e.advancePast(ctx, next.ChangedAt), e.alertOfPowers(ctx, state, next, records[0].By))
		}
	}
	return out, errs.New(ErrConflict, "nhiều người cùng nạp «"+district+"»", "too many people are loading «"+district+"»").
		WithHint("thử lại", "try again")
}

// registerToChange reads a district's register afresh. That of a new district is empty.
func (e *Engine) registerToChange(ctx context.Context, district string) (*register.State, error) {
	state, err := e.node.Districts.Refresh(ctx, district)
	if errors.Is(err, node.ErrNoDistrict) {
		state, err = e.node.Districts.Empty(district), nil
		state.Virtual = e.virtual
	}
	return state, wrap(err)
}

// advancePast moves a virtual clock past a change, which counts only after its instant.
func (e *Engine) advancePast(ctx context.Context, at time.Time) error {
	if !e.virtual {
		return nil
	}
	return wrap(e.store.Advance(ctx, at.Add(calendar.Tick)))
}
