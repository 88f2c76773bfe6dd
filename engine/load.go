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

	isAlone    bool                             // the author does not administer all wards
	isPlanned  bool                             // the author was checked when the file was planned
	keepsRules bool                             // the calendar and indicators stay, even if this engine has other editions
	amend      func(*source.DistrictFile)       // if set, changes the file before it is checked against the store
	instead    func(l *loaded, by string) error // if set, is called for a valid file, which is then not recorded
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
	checkCtx, q, err := c.beginChange(ctx) // loading itself must see every new record, so it uses no cache
	if err == nil {
		o.By, err = q.authorOf(checkCtx, &f, o.By)
	}
	if err != nil {
		return view.LoadResult{}, err
	}
	if o.isAlone = q.isAlone(checkCtx); f.Beside != nil && o.isAlone {
		f.Beside = onlyCalendars(f.Beside)
	}
	var l loaded
	switch {
	case o.On != 0:
		l, err = q.planFile(ctx, o, &f)
	case o.DryRun:
		l, err = q.load(ctx, o, f.Name, f.Text, f.Beside)
	default:
		l, err = q.loadNow(ctx, o, &f)
	}
	if err == nil {
		l.Adjusted, err = q.withoutHiddenMoves(ctx, l.Adjusted)
	}
	if err != nil {
		return view.LoadResult{}, err
	}
	l.Warnings = slices.DeleteFunc(l.Warnings, func(w source.Fault) bool { return slices.Contains(o.Alongside, w.MissingDistrict()) })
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

// loadNow records a file, after the planned ones whose date has come.
func (e *Engine) loadNow(ctx context.Context, opts LoadOptions, f *File) (loaded, error) {
	now, err := e.Now(ctx)
	if err != nil {
		return loaded{}, err
	}
	e.tryApplyPlans(ctx, now)
	l, err := e.load(ctx, opts, f.Name, f.Text, f.Beside)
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

// load checks a district file, publishes its procedures, and records it in the registers
// of the district and of those that it continues.
func (e *Engine) load(ctx context.Context, opts LoadOptions, name string, file []byte, local Lookup) (loaded, error) {
	parsed := source.District(name, file)
	if opts.amend != nil {
		opts.amend(&parsed)
	}
	f := parsed.File
	orgs := &organisations{engine: e, ctx: ctx}
	orgs.updateBindings(f)
	before, overruled := orgs.find(f.District), orgs.chooseVersions(parsed, local, opts.isAlone)
	machines, publish, err := e.compileProcedures(ctx, f, local)
	if err != nil {
		return loaded{}, publishError(err)
	}
	latest := e.newLatestVersions(ctx)
	older, err := orgs.olderVersions(f)
	if err != nil {
		return loaded{}, wrap(err)
	}
	known := slices.Clone(older)
	for _, p := range machines {
		known = append(known, p.Machine)
	}
	awaited, err := orgs.awaitedProcedures(f, known)
	if err != nil {
		return loaded{}, wrap(err)
	}
	running := func(name string, version int) (*procedure.Machine, *procedure.Definition) {
		if version == 0 {
			return latest.find(name), nil
		}
		return machines[name].Machine, machines[name].Definition
	}
	faults := append(parsed.Check(running, orgs.withNames, slices.Concat(older, awaited)...), overruled...)
	if err := errors.Join(latest.err, orgs.err); err != nil {
		return loaded{}, wrap(err)
	}
	if err := faults.Err(); err != nil {
		return loaded{}, publishError(err)
	}
	if by := opts.By; by != register.CommandLine && !opts.isPlanned && !orgs.maySign(f, by) {
		if opts.By, err = e.Operator().Within(f.District).Resolve(ctx, NounOfficer, Scope{}, by); err != nil || !orgs.serves(f.District, opts.By) {
			title := e.districtTitle(ctx, f.District)
			return loaded{}, errs.New(ErrInvalid, "không có công chức «"+by+"» ở "+title.VI, "no officer «"+by+"» in "+title.EN)
		}
	}
	if err := orgs.checkDelegation(f, opts.By); err != nil {
		return loaded{}, err
	}
	if err := orgs.checkLogins(f, opts.By); err != nil {
		return loaded{}, err
	}
	if err := orgs.checkKeepsRight(f, opts.By); err != nil {
		return loaded{}, err
	}
	adopted, overruledCalendar := adoptedCalendar(parsed, local)
	faults = append(faults, overruledCalendar...)
	cal, kept, framework, err := e.loadRules(ctx, f, local, adopted, opts.keepsRules)
	if err != nil {
		return loaded{}, err
	}
	if opts.On == 0 {
		today, err := e.Now(ctx)
		if err != nil {
			return loaded{}, err
		}
		opts.On = cal.DateOf(today)
	}
	if opts.On > 0 { // otherwise a virtual clock has not started
		faults = append(faults, parsed.CheckValidOn(running, opts.On)...)
		early, err := e.holdBackEarly(ctx, f, orgs.find(f.District), machines, opts.On)
		if err == nil && len(early) > 0 { // the file must also suit the versions that stay
			err = parsed.Check(running, orgs.withNames, slices.Concat(older, awaited, early)...).Err()
		}
		if err = cmp.Or(orgs.err, err); err != nil {
			return loaded{}, publishError(err)
		}
	}
	f.Continues = orgs.allContinued(f)
	if err := orgs.checkKeepsSchedule(checkedFile{f, cal, framework, machines}, opts.By); err != nil {
		return loaded{}, err
	}
	if !opts.DryRun {
		if err := publish(ctx); err != nil {
			return loaded{}, publishError(err)
		}
	}
	out := loaded{registerUpdate: registerUpdate{District: f.District}, Calendar: cal.Version(), Warnings: faults}
	stranded, err := orgs.strandedCaseWarnings(name, f, older)
	if out.Warnings = append(out.Warnings, stranded...); err != nil {
		return out, err
	}
	if opts.DryRun || opts.instead != nil {
		if err = e.preview(ctx, &out, checkedFile{f, cal, framework, machines}, opts); err == nil && opts.instead != nil {
			err = opts.instead(&out, opts.By)
		}
		return out, err
	}
	if out.registerUpdate, err = e.recordFile(ctx, f, cal, framework, opts.By, opts.Position); err != nil {
		return out, err
	}
	for _, name := range f.Continues { // if this is interrupted, the next load writes the rest
		before := orgs.find(name)
		if orgs.err != nil {
			return out, wrap(orgs.err)
		}
		r, err := e.recordFile(ctx, f.ForContinued(name, before), cal, framework, opts.By, 0)
		if out.Continued = append(out.Continued, r); err != nil {
			return out, err
		}
	}
	if err := errors.Join(orgs.redirectOthers(f, opts.By), e.saveTitle(ctx, f), e.keepOverlay(ctx, f.District, kept)); err != nil {
		return out, err
	}
	withdrawn, withdrawnErr := e.withdrawalWarnings(ctx, parsed, before)
	unfit, err := e.scheduleWarnings(ctx, parsed)
	if out.Warnings = slices.Concat(out.Warnings, withdrawn, unfit); withdrawnErr != nil || err != nil {
		return out, cmp.Or(withdrawnErr, err)
	}
	return out, e.correctOpenCases(ctx, &out)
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
