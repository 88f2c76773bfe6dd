package engine

import (
	"cmp"
	"context"
	"io/fs"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/internal/tenant"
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
func (c *Client) LoadDistrict(ctx context.Context, f File, o LoadOptions) (view.LoadResult, error) {
	return c.loadDistrict(ctx, f, tenant.LoadOptions{On: o.On, DryRun: o.DryRun, Position: o.Position, By: o.By, Alongside: o.Alongside})
}

func (c *Client) loadDistrict(ctx context.Context, f File, o tenant.LoadOptions) (view.LoadResult, error) {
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
	l, err := q.registry.Load(ctx, f, o)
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
	return c.Check(ctx, OpProcedurePublish, "", "") != nil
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
		if err := c.Check(ctx, OpDistrictLoad, client.district, ""); err != nil {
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
		return "", tenant.ImpersonationError()
	}
	for _, d := range append([]string{district}, file.Continues...) { // the district takes over all their cases
		if err := c.Check(ctx, OpDistrictLoad, d, ""); err != nil {
			return "", err
		}
	}
	return c.AuthorIn(ctx, district)
}

func (c *call) describeLoad(ctx context.Context, l *tenant.Loaded, on calendar.Date) (doc view.LoadedDistrict, err error) {
	lang := c.client.lang
	doc = view.LoadedDistrict{
		District: l.District, Title: c.registry.DistrictTitle(ctx, l.District).In(lang), Records: l.Records, Position: l.Position, Calendar: l.Calendar,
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
			District: r.District, Title: c.registry.DistrictTitle(ctx, r.District).In(lang), Records: r.Records, Position: r.Position,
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
	doc.Planned, err = c.registry.PlannedDates(ctx, l.District)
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
