package admin

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// DistrictFile is a district in the form in which it is loaded.
type DistrictFile struct {
	District string `json:"district"` // the id of the district
	Base     string `json:"base"`     // names the state that was exported; the file has it too
	File     string `json:"file"`     // the district file, in YAML
	// Adopted names the procedures that were adopted or withdrawn, which no file can add or drop.
	Adopted []string `json:"adopted,omitempty"`
}

// LoadOptions tells [Client.LoadDistrict] how to load a file. The zero value records the file now.
type LoadOptions struct {
	// On is the date on which the file takes effect, or 0 for now. A register record cannot have a future date, so the
	// file is checked immediately and stored as a plan. It replaces a plan with the same file name, author and date.
	// Engine.Run records the plan in the first minute of that date; without Run, the next command does.
	//
	// The plan applies only the changes that the file would make today. A value that somebody changes in the meantime
	// stays, but what the file removes is removed. The plan does override the changes of a plan for an earlier date.
	// It is discarded if its author loses the right to load it before the date. The history records which of its
	// changes were skipped, or that it was discarded.
	On calendar.Date
	// DryRun checks the file, and reports its changes and the cases that they affect. Nothing is written.
	DryRun bool
	// By is the author that the register records: the id of an officer who serves in the district before the change, or
	// "district:officer" for an officer of another district. The first file of a district may name any of its own
	// officers. Only the operator may name an author, and is otherwise recorded as the command line. Any other caller
	// is always the author. The result omits the confidential cases that the author may not read.
	By string
	// Alongside are the ids of districts that need not exist yet. A binding to one of them gives no warning.
	Alongside []string
}

// LoadDistrict records the differences between a district file and the district's register. The file must describe the
// whole district, and the first file creates the district. A change takes effect no earlier than it is recorded, and
// adds one entry to each open case that it affects. If that is interrupted, [engine.Engine.Run] or
// [engine.Engine.RunOnce] completes it.
//
// A file from [Client.DistrictFile] names its base, the state from which it was exported. Only its differences from
// that state are applied, so it undoes nothing that was done since, not even an earlier load of the same file. A file
// without a base replaces the current state.
// The result warns of each scheduled file that conflicts with this change, or that can no longer be recorded.
//
// Procedures that the file names and the store lacks are published too. They are looked up with f.Beside, if the caller
// is a central administrator, and otherwise with Config.Procedures.
//
// The file need not name versions. A district keeps the version that it runs, and starts a new procedure in the
// highest. A file never undoes [Client.Adopt].
//
// A new district whose province has a standard becomes a member. Its file has no calendar and no procedures, and must
// not contradict the standard. A change to the province's file reaches all members.
//
// The caller needs [auth.OpDistrictLoad] in the file's district, in every district that it continues, and in every
// district whose auditors or administrators the file changes. They also need it in a district whose office code the
// file takes, or whose title within the province. No file may take the administration of its district away from its
// own author.
//
// To create a member of a province, or to change more of it than its units and leave, the author must administer the
// province. For any other district, only a central administrator can change the province or the classes. Only the
// operator gives the role of auditor or administrator to a unit of another district, or takes it away.
//
// LoadDistrict returns
//
//   - [engine.ErrInvalid] if the file has errors, all of which it carries as a [*source.Error];
//   - [engine.ErrInvalid] if the file would block a scheduled adoption, or if [engine.Client.Within] has confined the
//     client to another district;
//   - [engine.ErrConflict] if the file's revision is lower than one that the district has had, if it conflicts with a
//     change that was made after its base, or if its base is from another database or was lost by a restore.
func (c Client) LoadDistrict(ctx context.Context, f engine.File, o LoadOptions) (LoadResult, error) {
	return c.loadDistrict(ctx, f, districts.LoadOptions{On: o.On, DryRun: o.DryRun, By: o.By, Alongside: o.Alongside})
}

// DistrictFile returns the client's district as a file. To change a district, edit the file and pass it to
// [Client.LoadDistrict]. The file names its base, so loading it undoes nothing that was done since.
//
// The file contains logins and addresses, so the caller needs [auth.OpDistrictLoad].
func (c Client) DistrictFile(ctx context.Context) (DistrictFile, error) {
	checkCtx, call, err := c.begin(ctx, core.Present)
	if err != nil {
		return DistrictFile{}, err
	}
	district, err := call.Rights.DistrictFor(checkCtx, auth.OpDistrictLoad)
	if err != nil {
		return DistrictFile{}, err
	}

	file, _, err := call.Districts.CurrentFile(ctx, district)
	if err != nil {
		return DistrictFile{}, err
	}
	// 0 means the version in force when the file is loaded, so a copy that is kept does not ask for an old version.
	for i := range file.Procedures {
		file.Procedures[i].Version = 0
	}

	doc := DistrictFile{District: district, Base: file.Base, File: string(source.FormatDistrict(file))}
	state, err := call.Node.Registers.Get(ctx, district)
	if err != nil {
		return DistrictFile{}, errmap.Wrap(err)
	}
	doc.Adopted = slices.DeleteFunc(state.Adopted(), func(name string) bool { return !state.IsAdopted(name) })
	return doc, nil
}

// DistrictHistory returns every change in the register of the client's district, in order, each with its author and the
// value that it replaced. Unless the client asks about another time, the response also lists the district's plans.
//
// The caller needs [auth.OpDistrictHistory].
func (c Client) DistrictHistory(ctx context.Context) (view.RegisterHistory, error) {
	ctx, call, err := c.begin(ctx, core.RegisterQuery)
	if err != nil {
		return view.RegisterHistory{}, err
	}
	name, err := call.Rights.DistrictFor(ctx, auth.OpDistrictHistory)
	if err != nil {
		return view.RegisterHistory{}, err
	}

	district, err := call.District(ctx, name)
	if err != nil {
		return view.RegisterHistory{}, err
	}
	procedures, err := call.Districts.Procedures(ctx, district.Organisation())
	if err != nil {
		return view.RegisterHistory{}, err
	}
	changes, err := call.Districts.RegisterChanges(ctx, name)
	if err != nil {
		return view.RegisterHistory{}, err
	}

	doc, err := call.History(ctx, district, changes, procedures)
	if err != nil {
		return view.RegisterHistory{}, err
	}
	if call.IsRewound() { // the store keeps only the plans that are waiting now
		return doc, nil
	}
	doc.Plans, err = call.describePlans(ctx, district)
	if err != nil {
		return view.RegisterHistory{}, err
	}
	return doc, nil
}

// loadDistrict is [Client.LoadDistrict] with the further options that [Client.SetStaff] needs.
func (c Client) loadDistrict(ctx context.Context, file engine.File, opts districts.LoadOptions) (LoadResult, error) {
	// Only the checks use the cache of registers, because it may miss another engine's new record.
	checkCtx, call, err := c.begin(ctx, core.Change)
	if err != nil {
		return LoadResult{}, err
	}
	// If the operator names an author, confidential cases are hidden from the result as they are from that officer.
	call.Rights.ActAs(opts.By)
	opts.By, err = call.authorOf(checkCtx, &file, opts.By)
	if err != nil {
		return LoadResult{}, err
	}

	// A procedure beside the file would be published, which only a central administrator may do. For any other author,
	// only calendars are looked up there.
	opts.IsAlone = !call.isCentral(checkCtx)
	if opts.IsAlone && file.Beside != nil {
		file.Beside = onlyCalendars(file.Beside)
	}
	loaded, err := call.Districts.Load(ctx, file, opts)
	if err != nil {
		return LoadResult{}, err
	}

	// A recorded file reports how many confidential cases stop being late, whoever may read them. A dry run or a
	// scheduled file has changed no case yet, and is a preview. It counts only the cases that the caller may read, or
	// they could try one closure after another to find the others' due dates.
	confidential := countConfidentialLifts(loaded.Adjusted)
	loaded.Adjusted, err = call.Rights.WithoutHiddenMoves(ctx, loaded.Adjusted)
	if err != nil {
		return LoadResult{}, err
	}
	if isPreview := opts.DryRun || opts.On != 0; isPreview {
		confidential = countConfidentialLifts(loaded.Adjusted)
	}

	doc, err := call.describeLoad(ctx, &loaded, opts.On)
	if err != nil {
		return LoadResult{}, err
	}
	doc.DryRun = opts.DryRun
	doc.ConfidentialNoLongerLate = confidential
	return LoadResult{Districts: []LoadedDistrict{doc}}, nil
}

// countConfidentialLifts returns the number of confidential cases that meet a time limit which they had missed.
func countConfidentialLifts(adjusted []scheduler.Adjustment) int {
	cases := map[string]bool{}
	for _, a := range adjusted {
		if a.IsConfidential && len(a.Lifted) > 0 {
			cases[a.Case] = true
		}
	}
	return len(cases)
}

// onlyCalendars restricts a lookup to the files of calendars.
func onlyCalendars(find source.Lookup) source.Lookup {
	return func(name string) ([]byte, error) {
		text, err := find(name)
		if err != nil {
			return nil, fs.ErrNotExist
		}
		if source.KindOf(text) != source.KindCalendar {
			return nil, fs.ErrNotExist
		}
		return text, nil
	}
}

// authorOf checks that the caller may load a file, and returns the author to record.
func (c *call) authorOf(ctx context.Context, f *engine.File, by string) (string, error) {
	// The operator needs no right. If the client is confined to one district, the file must still describe that one.
	if c.IsOperator && !c.IsConfined {
		return cmp.Or(by, register.CommandLine), nil
	}
	if c.IsConfined { // before parsing the file, which costs more
		if err := c.Rights.Check(ctx, auth.OpDistrictLoad, c.Within, ""); err != nil {
			return "", err
		}
	}

	file := source.District(f.Name, f.Text)
	district := cmp.Or(file.District, c.Within, c.Who.District) // an invalid file may name none
	switch {
	case c.IsConfined && district != c.Within:
		return "", errs.New(errs.ErrInvalid, "the file describes another district")
	case c.IsOperator:
		return cmp.Or(by, register.CommandLine), nil
	case by != "" && by != c.Who.Officer:
		return "", errmap.ImpersonationError()
	}

	decider, err := c.deciderOf(ctx, district, file.Province)
	if err != nil {
		return "", err
	}
	// The right is needed in the predecessors too, because the district takes over all their cases.
	for _, d := range append([]string{decider}, file.Continues...) {
		if err := c.Rights.Check(ctx, auth.OpDistrictLoad, d, ""); err != nil {
			return "", err
		}
	}
	return c.Rights.AuthorIn(ctx, district)
}

// deciderOf returns the district whose administrators may load a file: the province for a new member, and otherwise
// the file's own district.
func (c *call) deciderOf(ctx context.Context, district, province string) (string, error) {
	if province == "" {
		return district, nil
	}
	if _, err := c.Districts.Register(ctx, district); !errors.Is(err, errs.ErrNotFound) {
		return district, err
	}

	keeper, err := c.Districts.Register(ctx, province)
	switch {
	case errors.Is(err, errs.ErrNotFound):
		return district, nil
	case err != nil:
		return "", err
	case keeper.Timeline.Latest().Wards() == nil:
		return district, nil
	}
	return province, nil
}

// describeLoad describes the result of loading a file that takes effect on the given date, or now for 0.
func (c *call) describeLoad(ctx context.Context, loaded *districts.Loaded, on calendar.Date) (LoadedDistrict, error) {
	lang := c.Lang
	doc := LoadedDistrict{
		District:    loaded.District,
		Title:       c.Districts.DistrictTitle(ctx, loaded.District).In(lang),
		Records:     loaded.Records,
		Position:    loaded.Position,
		Calendar:    loaded.Calendar,
		Reorganised: []ReorganisedCase{},
		MovedDues:   []RecomputedDue{},
		Warnings:    faultTexts(loaded.Warnings, lang),
		IsEarly:     slices.ContainsFunc(loaded.Warnings, source.Fault.IsEarly),
	}
	if on != 0 {
		doc.On = &on
		// A district that does not exist yet has no zone. The zone only decides how the date is shown, so the
		// error is dropped.
		doc.Zone, _ = c.Zone(ctx, loaded.District)
	}

	for _, change := range loaded.Changes {
		doc.Changes = append(doc.Changes, change.In(lang))
	}
	for _, warning := range loaded.Warnings {
		doc.Cautions = append(doc.Cautions, warning.Text())
	}
	for _, continued := range loaded.Continued {
		doc.Continued = append(doc.Continued, ContinuedDistrict{
			District: continued.District,
			Title:    c.Districts.DistrictTitle(ctx, continued.District).In(lang),
			Records:  continued.Records,
			Position: continued.Position,
		})
	}

	// Previewed is set for a dry run and for a scheduled file. Neither has changed the organisation yet, so the cases
	// must be described with the district as the file would leave it.
	if loaded.Previewed != nil {
		loaded.Previewed.Lang = lang
		c.Assume(loaded.Previewed)
	}
	// The district is read inside the loop, so that a file which affects no case does not need it.
	for i := range loaded.Adjusted {
		district, err := c.District(ctx, loaded.District)
		if err != nil {
			return LoadedDistrict{}, err
		}
		doc.addAdjustment(district, &loaded.Adjusted[i])
	}

	planned, err := c.Districts.PlannedDates(ctx, loaded.District)
	if err != nil {
		return LoadedDistrict{}, err
	}
	doc.Planned = planned
	return doc, nil
}

// addAdjustment lists a case under each effect that the file has on it.
func (doc *LoadedDistrict) addAdjustment(d *presenter.District, adj *scheduler.Adjustment) {
	if adj.From != adj.To {
		moved := ReorganisedCase{Case: adj.Case, Number: adj.Number, From: d.Holder(adj.From), To: d.Holder(adj.To)}
		doc.Reorganised = append(doc.Reorganised, moved)
	}
	// A case can keep its holder and still have nobody to work on it: the officer is on leave, or the post is vacant.
	if adj.Leave != nil || adj.IsVacant {
		doc.Unattended = append(doc.Unattended, describeUnattended(d, adj))
	}

	for _, due := range adj.Dues {
		doc.MovedDues = append(doc.MovedDues, describeRecomputedDue(d, adj, due))
	}
	// A confidential case gets here only if the caller may read it, so the lists above can name it. NoLongerLate leaves
	// it out all the same, because ConfidentialNoLongerLate has counted it already.
	if !adj.IsConfidential {
		for _, due := range adj.Lifted {
			doc.NoLongerLate = append(doc.NoLongerLate, describeRecomputedDue(d, adj, due))
		}
	}
}

// faultTexts returns one line for each error or warning of a file. The result is never nil.
func faultTexts(faults source.Faults, lang i18n.Lang) []string {
	texts := make([]string, len(faults))
	for i, f := range faults {
		texts[i] = f.In(lang)
	}
	return texts
}
