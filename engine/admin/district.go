package admin

import (
	"cmp"
	"context"
	"io/fs"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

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
func (c Client) LoadDistrict(ctx context.Context, f engine.File, o LoadOptions) (view.LoadResult, error) {
	return c.loadDistrict(ctx, f, tenant.LoadOptions{On: o.On, DryRun: o.DryRun, Position: o.Position, By: o.By, Alongside: o.Alongside})
}

func (c Client) loadDistrict(ctx context.Context, f engine.File, o tenant.LoadOptions) (view.LoadResult, error) {
	checkCtx, q, err := c.begin(ctx, core.Change) // loading itself must see every new record, so it uses no cache
	if err == nil {
		o.By, err = q.authorOf(checkCtx, &f, o.By)
	}
	if err != nil {
		return view.LoadResult{}, err
	}
	if o.IsAlone = q.isAlone(checkCtx); f.Beside != nil && o.IsAlone {
		f.Beside = onlyCalendars(f.Beside)
	}
	l, err := q.Load(ctx, f, o)
	if err == nil {
		l.Adjusted, err = q.WithoutHiddenMoves(ctx, l.Adjusted)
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
	return c.Check(ctx, engine.OpProcedurePublish, "", "") != nil
}

// onlyCalendars returns a lookup that finds the calendars of another, and nothing else.
func onlyCalendars(find engine.Lookup) engine.Lookup {
	return func(name string) ([]byte, error) {
		if text, err := find(name); err == nil && source.KindOf(text) == source.KindCalendar {
			return text, nil
		}
		return nil, fs.ErrNotExist
	}
}

// authorOf checks that the caller may load a file, and returns the author to record.
func (c *call) authorOf(ctx context.Context, f *engine.File, by string) (string, error) {
	if c.IsOperator && !c.IsConfined {
		return cmp.Or(by, register.CommandLine), nil
	}
	if c.IsConfined { // before the file is looked at, which costs more
		if err := c.Check(ctx, engine.OpDistrictLoad, c.Within, ""); err != nil {
			return "", err
		}
	}
	file := source.District(f.Name, f.Text)
	district := cmp.Or(file.District, c.Within, c.Who.District) // a faulty file may name none
	switch {
	case c.IsConfined && district != c.Within:
		return "", errs.New(errs.ErrInvalid, "tệp mô tả một địa phương khác", "the file describes another district")
	case c.IsOperator:
		return cmp.Or(by, register.CommandLine), nil
	case by != "" && by != c.Who.Officer:
		return "", tenant.ImpersonationError()
	}
	for _, d := range append([]string{district}, file.Continues...) { // the district takes over all their cases
		if err := c.Check(ctx, engine.OpDistrictLoad, d, ""); err != nil {
			return "", err
		}
	}
	return c.AuthorIn(ctx, district)
}

func (c *call) describeLoad(ctx context.Context, l *tenant.Loaded, on calendar.Date) (doc view.LoadedDistrict, err error) {
	lang := c.Lang
	doc = view.LoadedDistrict{
		District: l.District, Title: c.DistrictTitle(ctx, l.District).In(lang), Records: l.Records, Position: l.Position, Calendar: l.Calendar,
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
	if l.Foreseen != nil {
		l.Foreseen.Lang = lang
		c.Assume(l.Foreseen)
	}
	for _, r := range l.Continued {
		doc.Continued = append(doc.Continued, view.ContinuedDistrict{
			District: r.District, Title: c.DistrictTitle(ctx, r.District).In(lang), Records: r.Records, Position: r.Position,
		})
	}
	for _, r := range l.Adjusted {
		d, err := c.District(ctx, l.District)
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
	doc.Planned, err = c.PlannedDates(ctx, l.District)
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

// DistrictFile returns the client's district as a file, which changes nothing if it is loaded as it
// is. To change a district, edit this file and give it to [Client.LoadDistrict] with its position.
// The file has logins and addresses, so it needs the right to load one.
func (c Client) DistrictFile(ctx context.Context) (view.DistrictFile, error) {
	checkCtx, q, err := c.begin(ctx, core.Present)
	if err != nil {
		return view.DistrictFile{}, err
	}
	district, err := q.DistrictFor(checkCtx, engine.OpDistrictLoad)
	if err != nil {
		return view.DistrictFile{}, err
	}
	f, position, err := q.CurrentFile(ctx, district)
	if err != nil {
		return view.DistrictFile{}, err
	}
	for i := range f.Procedures {
		f.Procedures[i].Version = 0 // the one in force, whenever the file is loaded
	}
	doc := view.DistrictFile{District: district, Position: position, File: string(source.FormatDistrict(f))}
	for key := range q.Node.Districts.Cached(district).Timeline.Adoptions() {
		if key != organisation.BaseCalendar {
			doc.Adopted = append(doc.Adopted, key)
		}
	}
	return doc, nil
}

// DistrictHistory returns every change in the register of the client's district, in order, each
// with its author and the value that it replaced, and those that are planned.
func (c Client) DistrictHistory(ctx context.Context) (doc view.RegisterHistory, err error) {
	ctx, q, err := c.begin(ctx, core.RegisterQuery)
	if err != nil {
		return doc, err
	}
	name, err := q.DistrictFor(ctx, engine.OpDistrictHistory)
	if err != nil {
		return doc, err
	}
	d, err := q.District(ctx, name)
	if err != nil {
		return doc, err
	}
	runs, err := q.Procedures(ctx, d.Organisation())
	if err != nil {
		return doc, err
	}
	changes, err := q.RegisterChanges(ctx, name)
	if err != nil {
		return doc, err
	}
	if doc, err = q.History(ctx, d, changes, runs); err == nil && !q.IsRewound {
		doc.Plans, err = q.describePlans(ctx, d)
	}
	return doc, err
}

// ForgetOfficer erases the name and login of an officer in the whole ward of the client, including the
// district files that are scheduled for it. Their id stays in the journals, and the register records
// the erasure. It returns ErrNotFound if no name is stored.
func (c Client) ForgetOfficer(ctx context.Context, officer string) error {
	ctx, q, err := c.begin(ctx, core.Change)
	if err != nil {
		return err
	}
	district, err := q.OneDistrict(ctx) // an id identifies a person only within a ward
	if err == nil {
		err = q.Check(ctx, engine.OpDistrictErase, district, officer)
	}
	if err != nil {
		return err
	}
	by, err := q.AuthorIn(ctx, district)
	if err != nil {
		return err
	}
	return q.ForgetOfficer(ctx, district, officer, by)
}
