package districtconfig

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
)

// Draft collects changes to the procedure versions and the calendar that a province or an independent district has
// adopted. Create a draft with [Service.NewDraft], edit it with Start, End and Bind, and save it with [Service.Commit].
type Draft struct {
	// StandardOwner is the configuration log of the province or independent district, without the draft's changes.
	StandardOwner *configlog.State
	// Now is when the draft began. Use it as a version's start or end time to mean "immediately"; Commit replaces it
	// with the time of the commit.
	Now time.Time

	by        string
	isOfFile  bool
	adoptions map[string][]configlog.Adoption // the new list of adoptions for each procedure that the draft changes
	bindings  []organisation.Fact
	filePlans []Plan // district files that are scheduled for StandardOwner
}

// NewDraft starts a set of changes to the procedure versions and the calendar of a province or an independent district.
// It takes that district's id and the author of the changes.
func (svc *Service) NewDraft(ctx context.Context, standardOwner, by string) (*Draft, error) {
	state, err := svc.Node.ConfigLogs.Refresh(ctx, standardOwner)
	if err != nil {
		return nil, errmap.NotFound(err, errmap.NoDistrict(standardOwner))
	}
	now, err := svc.Now(ctx)
	if err != nil {
		return nil, err
	}
	draft := &Draft{
		StandardOwner: state, Now: calendar.Later(now, state.At), by: by, adoptions: map[string][]configlog.Adoption{},
	}

	for _, log := range append(state.Timeline.Latest().Continues(), standardOwner) {
		plans, err := svc.Plans(ctx, log)
		if err != nil {
			return nil, err
		}
		draft.filePlans = append(draft.filePlans, plans...)
	}
	return draft, nil
}

// Adoptions returns a copy of a procedure's adoptions, including the draft's changes. If the district runs the
// procedure without a recorded adoption, the result includes an implicit adoption of the current version.
func (d *Draft) Adoptions(procedure string) []configlog.Adoption {
	if list, isTouched := d.adoptions[procedure]; isTouched {
		return slices.Clone(list)
	}
	return withRunningVersion(d.StandardOwner, procedure, d.by)
}

// withRunningVersion returns a copy of a procedure's adoptions from the given configuration log.
//
// A district can run a procedure that has no adoption, because none is recorded when a district file first lists the
// procedure. The result then includes a made-up adoption of the running version, in author's name.
func withRunningVersion(standardOwner *configlog.State, procedure, author string) []configlog.Adoption {
	list := slices.Clone(standardOwner.Adoptions(procedure))
	running := standardOwner.Timeline.Latest().Version(procedure)
	if running == 0 || standardOwner.HasAdoptionFor(standardOwner, procedure) {
		return list
	}
	first := configlog.Adoption{
		Version: running, From: VirtualEpoch, Districts: []string{standardOwner.District}, By: author, IsOfFile: true,
	}
	return append(list, first)
}

// Start puts a procedure version or a calendar in force in the draft. The given Adoption says which one, in which
// districts, and for what period. For a calendar, pass [configlog.BaseCalendar] as the procedure.
//
// If the same version is already scheduled for the same districts, the new period replaces the scheduled one. If the
// version is already in force there, only its end time changes.
func (d *Draft) Start(procedure string, next configlog.Adoption) {
	next.By = d.by
	isSame := func(a configlog.Adoption) bool {
		isSameEdition := a.Calendar == nil || CalendarEdition(*a.Calendar) == CalendarEdition(*next.Calendar)
		return a.Version == next.Version && isSameEdition && slices.Equal(a.Districts, next.Districts)
	}
	list := slices.DeleteFunc(d.Adoptions(procedure), func(a configlog.Adoption) bool {
		// Drop the earlier calendars once a new one is in force everywhere. They never apply again, and are too large
		// to repeat in every record.
		isReplaced := next.Calendar != nil && next.Districts == nil && !next.From.After(d.Now)
		if a.From.After(d.Now) {
			return isSame(a)
		}
		return isReplaced
	})

	i := slices.IndexFunc(list, func(a configlog.Adoption) bool { return isSame(a) && !a.HasEnded(next.From) })
	if i >= 0 && next.Calendar == nil {
		next.From = list[i].From
		next.By = list[i].By
		list[i] = next
	} else {
		list = append(list, next)
	}
	d.adoptions[procedure] = list
}

// Ending holds the arguments of [Draft.End], which withdraws procedure versions. It says which adoptions to end, and
// when.
type Ending struct {
	At time.Time
	// Matches reports whether an adoption should end.
	Matches func(configlog.Adoption) bool
	// Districts, if not nil, ends the adoptions only in these districts.
	Districts []string
	// IsFaulty means that the version is withdrawn because it is defective. No new case then gets it. Without IsFaulty,
	// an application that was received before At still gets the withdrawn version.
	IsFaulty bool
}

// End withdraws versions of a procedure in the draft. It ends each adoption that matches the given Ending, and returns
// those adoptions. Adoptions that have already ended are skipped.
//
// A province can adopt a version for all its wards at once. Such a version can only be withdrawn from all of them, so
// End returns ErrInvalid if end.Districts is set.
func (d *Draft) End(procedure string, end Ending) (ended []configlog.Adoption, err error) {
	isEnding := func(district string) bool { return end.Districts == nil || slices.Contains(end.Districts, district) }

	var list []configlog.Adoption
	for _, adoption := range d.Adoptions(procedure) {
		isElsewhere := adoption.Districts != nil && !slices.ContainsFunc(adoption.Districts, isEnding)
		if isElsewhere || adoption.HasEnded(d.Now) || !end.Matches(adoption) {
			list = append(list, adoption)
			continue
		}
		if adoption.Districts == nil && end.Districts != nil {
			return nil, errs.New(errs.ErrInvalid, "a version that was adopted for all wards can be withdrawn only from all wards at once").
				WithHint("do not select individual districts")
		}

		staying := adoption
		staying.Districts = slices.DeleteFunc(slices.Clone(adoption.Districts), isEnding)
		if len(staying.Districts) > 0 {
			list = append(list, staying)
			isStaying := func(district string) bool { return !isEnding(district) }
			adoption.Districts = slices.DeleteFunc(slices.Clone(adoption.Districts), isStaying)
		}

		adoption.Until = end.At
		adoption.EndedBy = d.by
		adoption.IsOfFile = d.isOfFile
		adoption.IsFaulty = end.IsFaulty
		list = append(list, adoption)
		ended = append(ended, adoption)
	}

	if ended != nil {
		d.adoptions[procedure] = list
	}
	return ended, nil
}

// Bind assigns procedure roles to units in the draft, so that a newly adopted procedure can run. If the draft is for a
// province, the assignments apply to all its wards. Roles that are already assigned are left unchanged. A second call
// replaces the assignments of the first.
//
// It returns ErrInvalid for an unknown unit, or for a built-in role such as administrator.
func (d *Draft) Bind(unitsByRole map[string][]string) error {
	file := d.StandardOwner.Timeline.Latest().File(d.StandardOwner.District, nil)
	before := file.Facts()
	roles := &file.Roles
	if file.Wards != nil {
		file.Wards = new(*file.Wards)
		roles = &file.Wards.Roles
	}

	for _, role := range slices.Sorted(maps.Keys(unitsByRole)) {
		if organisation.IsBuiltInRole(role) { // that would grant a right, which only a district file may do
			return errs.New(errs.ErrInvalid, "“%s” is not a role of a procedure", role)
		}
		if !slices.ContainsFunc(*roles, func(b organisation.Binding) bool { return b.Role == role }) {
			*roles = organisation.WithBinding(*roles, role, unitsByRole[role])
		}
	}
	for _, diag := range file.Check() {
		if !diag.Warning {
			return &errs.Error{Kind: errs.ErrInvalid, Message: diag.Text}
		}
	}

	d.bindings = organisation.Diff(before, file.Facts())
	return nil
}

// Preview returns the configuration log that would result from committing the draft, so that the draft's changes can be
// checked first. It writes nothing.
func (d *Draft) Preview() (*configlog.State, error) {
	records, err := d.records(d.StandardOwner, d.Now)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	after, err := d.StandardOwner.With(records)
	return after, errmap.Wrap(err)
}

// records returns the records that commit the draft to the given configuration log, with the given timestamp.
//
// In a draft, a version that starts or ends at d.Now does so "immediately". Such times are replaced with the timestamp.
func (d *Draft) records(standardOwner *configlog.State, now time.Time) ([]configlog.Record, error) {
	records, err := standardOwner.RecordsForFacts(d.bindings, d.by, now)
	if err != nil {
		return nil, err
	}

	for _, name := range slices.Sorted(maps.Keys(d.adoptions)) {
		list := d.Adoptions(name)
		if jsonOf(list) == jsonOf(standardOwner.Adoptions(name)) {
			continue
		}
		for i := range list {
			for _, instant := range []*time.Time{&list[i].From, &list[i].Until} {
				if instant.Equal(d.Now) {
					*instant = now
				}
			}
		}
		records = append(records, configlog.Evidence(configlog.AdoptionsKind, name, list))
	}
	return standardOwner.RecordsForEvidence(records, d.by, now)
}

// Commit saves a draft's changes in one transaction. They go to the configuration log of the district that chooses the
// procedure versions (draft.StandardOwner), such as a province. It returns ErrConflict if that district's configuration
// has changed since the draft began.
//
// The districts that use those versions are updated only when [Service.Reconcile] runs for them. The caller can run it,
// or leave that to the background job.
func (svc *Service) Commit(ctx context.Context, draft *Draft) error {
	defer svc.nextReconcile.Store(0) // make the background job check all districts on its next run

	before := draft.StandardOwner
	changes := func(state *configlog.State, now time.Time) ([]configlog.Record, error) {
		lastChange := max(state.Changed, state.MarkFor(state.District).Position)
		if err := checkPosition(before.Position, lastChange, state.Position); err != nil {
			return nil, err
		}
		return draft.records(state, now)
	}
	_, err := svc.AppendToConfigLog(ctx, before.District, changes)
	return err
}
