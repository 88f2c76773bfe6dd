package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/catalogue"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
	"github.com/motcua/motcua/engine/view"
)

// schedule answers which procedure versions a district runs, now and later. It pairs the district's configuration with
// that of the province or independent district which chooses its versions.
type schedule struct{ standardOwner, district *configlog.State }

func (s schedule) versionAt(procedure string, at time.Time) int {
	return s.standardOwner.VersionFor(s.district, procedure, at)
}

// scheduleChange holds a district's schedule without and with a configuration change. If the change merges the district
// into another, after is the successor's schedule.
type scheduleChange struct {
	before, after schedule
	now           time.Time
	// recordedAt is when after replaces before. It is zero, unless the change is a file that is loaded on a later date.
	recordedAt time.Time
}

// periods returns the periods of a [Forecast] for the named procedure, with only their dates and version numbers.
func (c scheduleChange) periods(procedure string) (periods []ForecastPeriod) {
	adoptions := slices.Concat(c.before.standardOwner.Adoptions(procedure), c.after.standardOwner.Adoptions(procedure))
	instants := append(districtconfig.LaterChanges(adoptions, c.now), c.now, calendar.Later(c.now, c.recordedAt))
	slices.SortFunc(instants, time.Time.Compare)

	for _, at := range instants {
		var next ForecastPeriod
		next.Otherwise.Version = c.before.versionAt(procedure, at)
		next.Terms.Version = c.after.versionAt(procedure, at)
		if at.Before(c.recordedAt) {
			next.Terms = next.Otherwise
		}

		if len(periods) > 0 {
			last := &periods[len(periods)-1]
			if last.Terms.Version == next.Terms.Version && last.Otherwise.Version == next.Otherwise.Version {
				continue
			}
			next.From = c.after.district.Zone().DateOf(at)
		}
		periods = append(periods, next)
	}
	return periods
}

// changedProcedures returns the names of the procedures whose version c changes on any date.
func (c scheduleChange) changedProcedures() (names []string) {
	candidates := slices.Concat(
		c.before.district.Timeline.Latest().Procedures(), c.before.standardOwner.Adopted(),
		c.after.district.Timeline.Latest().Procedures(), c.after.standardOwner.Adopted())
	slices.Sort(candidates)

	isChanged := func(p ForecastPeriod) bool { return p.Terms.Version != p.Otherwise.Version }
	for _, name := range slices.Compact(candidates) {
		if slices.ContainsFunc(c.periods(name), isChanged) {
			names = append(names, name)
		}
	}
	return names
}

// forecaster fills in Effect.Forecasts. Adoptions, withdrawals and district files all use it, so that they describe a
// change of version in the same way.
type forecaster struct {
	*effectBuilder
	changes []scheduleChange // one for each district to describe
	// machines has the procedure versions that are published once the change is made.
	machines *catalogue.Machines
}

// run adds the forecasts of the named procedures to the response.
func (f *forecaster) run(ctx context.Context, procedures []string) error {
	slices.SortFunc(f.changes, func(a, b scheduleChange) int {
		return cmp.Compare(a.before.district.District, b.before.district.District)
	})
	for _, name := range procedures {
		if err := f.add(ctx, name); err != nil {
			return err
		}
	}
	if f.doc.Forecasts == nil {
		return nil
	}

	var standardOwners []*configlog.State
	for _, change := range f.changes {
		standardOwners = districtconfig.AppendNew(standardOwners, change.before.standardOwner)
	}
	for _, standardOwner := range standardOwners {
		if err := f.noteScheduledFiles(ctx, standardOwner); err != nil {
			return err
		}
	}
	return nil
}

// add adds the forecasts of the named procedure to the response, one for each set of districts that change alike. It
// omits the districts that would not run the procedure on any date, with or without the change.
func (f *forecaster) add(ctx context.Context, procedure string) error {
	var forecasts []Forecast
	var members [][]scheduleChange // the districts of each forecast
	indexOf := map[string]int{}
	for _, change := range f.changes {
		periods := change.periods(procedure)
		if len(periods) == 1 && periods[0].Terms.Version == 0 && periods[0].Otherwise.Version == 0 {
			continue
		}

		key := ""
		for _, period := range periods {
			key += fmt.Sprintln(int(period.From), period.Terms.Version, period.Otherwise.Version)
		}
		district := change.before.district
		if _, isKnown := indexOf[key]; !isKnown {
			indexOf[key] = len(forecasts)
			forecasts = append(forecasts, Forecast{Procedure: procedure, Periods: periods, Zone: district.Zone()})
			members = append(members, nil)
		}
		i := indexOf[key]
		members[i] = append(members[i], change)
		forecasts[i].Districts = append(forecasts[i].Districts, district.District)
		forecasts[i].DistrictTitles = append(forecasts[i].DistrictTitles, district.Title.In(f.Lang))
	}

	known := map[int]Terms{0: {}}
	for i := range forecasts {
		if err := f.addTerms(ctx, &forecasts[i], known); err != nil {
			return err
		}
		forecasts[i].awaitLegalDate(members[i][0].now)
		if err := f.addPassedDates(ctx, &forecasts[i], members[i]); err != nil {
			return err
		}
	}
	f.doc.Forecasts = append(f.doc.Forecasts, forecasts...)
	return nil
}

// addTerms completes the terms in forecast from their version numbers, and sets its title. It caches the terms of each
// version in known.
func (f *forecaster) addTerms(ctx context.Context, forecast *Forecast, known map[int]Terms) error {
	for i := range forecast.Periods {
		for _, terms := range []*Terms{&forecast.Periods[i].Otherwise, &forecast.Periods[i].Terms} {
			if _, isKnown := known[terms.Version]; !isKnown {
				version, err := f.machines.Peek(ctx, forecast.Procedure, terms.Version)
				if err != nil {
					return errmap.Wrap(err)
				}
				known[terms.Version] = f.termsOf(view.NewProcedure(version.Machine, version.Definition))
			}

			*terms = known[terms.Version]
			if terms.Procedure != nil {
				forecast.Title = terms.Procedure.Title.In(f.Lang)
			}
		}
	}
	return nil
}

func (f *forecaster) termsOf(version view.Procedure) Terms {
	terms := Terms{Version: version.Version, Procedure: &version}
	if version.Fee != nil {
		terms.Fee = version.Fee.In(f.Lang)
	}
	for _, timer := range version.Timers {
		if !timer.IsPeriod {
			terms.Limits = append(terms.Limits, timer)
		}
	}
	return terms
}

// awaitLegalDate corrects the forecast of a procedure that a district file introduces before its legal date. Such a
// procedure is adopted at once, but no case can be opened until that date.
func (f *Forecast) awaitLegalDate(now time.Time) {
	first := &f.Periods[0]
	if first.Otherwise.Version != 0 || first.Terms.Version == 0 || len(f.Periods) > 1 {
		return
	}
	if legal := first.Terms.Procedure.Machine.Legal.From; legal > f.Zone.DateOf(now) {
		f.Periods = []ForecastPeriod{{}, {From: legal, Terms: first.Terms}}
	}
}

// addPassedDates marks the periods of forecast that start a version whose legal date has already passed, and counts the
// open cases that the given districts have received since that date.
//
// A version that has the same legal date as the running one is not marked. Its file was probably copied from that
// version, so the date says nothing about the cases received since.
func (f *forecaster) addPassedDates(ctx context.Context, forecast *Forecast, districts []scheduleChange) error {
	running := forecast.Periods[0].Otherwise
	if running.Procedure == nil { // no application has been received under another version
		return nil
	}

	today := forecast.Zone.DateOf(districts[0].now)
	highest := running.Version
	for i := range forecast.Periods {
		period := &forecast.Periods[i]
		if period.Terms.Version <= max(highest, period.Otherwise.Version) {
			continue
		}
		highest = period.Terms.Version

		legal := period.Terms.Procedure.Machine.Legal.From
		if legal == 0 || legal > today || legal == running.Procedure.Machine.Legal.From {
			continue
		}
		for _, change := range districts {
			if err := f.countReceivedSince(ctx, change.before.district, period, legal); err != nil {
				return err
			}
		}
		// On the legal date itself, the adoption is late only if an application came first.
		if legal < today || period.ReceivedSince != nil {
			period.PassedLegalDate = legal
		}
	}
	return nil
}

// countReceivedSince adds to period.ReceivedSince the open cases of district that were received on or after the given
// date, and have an earlier version than the period's.
func (f *forecaster) countReceivedSince(
	ctx context.Context, district *configlog.State, period *ForecastPeriod, since calendar.Date,
) error {
	name := period.Terms.Procedure.Procedure
	open, err := f.Districts.OpenSince(ctx, district.District, name, district.LatestCalendar().Midnight(since))
	// Like countOpenCases, do not refuse the change just because some cases cannot be read at the moment.
	if err != nil && !errors.Is(err, errs.ErrUnavailable) {
		return err
	}
	for version, count := range open {
		if version >= period.Terms.Version {
			continue
		}
		if period.ReceivedSince == nil {
			period.ReceivedSince = map[int]int{}
		}
		period.ReceivedSince[version] += count
	}
	return nil
}

// noteScheduledFiles warns of each district file that is scheduled for standardOwner and changes the entry of a
// forecast procedure. The forecasts cannot include such a file, because its effect is worked out only on its date.
func (f *forecaster) noteScheduledFiles(ctx context.Context, standardOwner *configlog.State) error {
	plans, err := f.Districts.Plans(ctx, standardOwner.District)
	if err != nil {
		return err
	}

	for _, plan := range plans {
		changed := plan.ChangedProcedures()
		for _, forecast := range f.doc.Forecasts {
			if slices.Contains(changed, forecast.Procedure) {
				f.note("a district file that is scheduled for %s also changes “%s”; the versions shown here do not include that change",
					standardOwner.Zone().FormatDate(plan.Date()), forecast.Title)
			}
		}
	}
	return nil
}

// forecast describes the versions of the procedures that x adopts or withdraws. It covers every district of the changed
// standards, so that a pilot can be compared with the other wards. The machines must include the request's files.
func (x *adopter) forecast(ctx context.Context, machines *catalogue.Machines) error {
	f := &forecaster{effectBuilder: x.effectBuilder, machines: machines}
	for _, std := range x.standards {
		for _, district := range std.followers {
			if x.IsConfined && !x.administers(ctx, district) {
				continue
			}
			f.changes = append(f.changes, scheduleChange{
				before: schedule{std.StandardOwner, district}, after: schedule{std.after, district}, now: std.Now,
			})
		}
	}

	var procedures []string
	for _, subj := range x.subjects {
		procedures = districtconfig.AppendNew(procedures, subj.Procedure)
	}
	return f.run(ctx, procedures)
}

// forecast describes the versions of the procedures that l's files change in existing districts. A district that the
// files merge into another is compared with its successor. Call forecast after addRehearsal, with the same simulation.
func (l *loader) forecast(ctx context.Context, rehearsed *districtconfig.Rehearsed) error {
	now, err := rehearsed.Stage.Now(ctx)
	if err != nil {
		return err
	}

	f := &forecaster{effectBuilder: l.effectBuilder, machines: rehearsed.Stage.Node.Machines}
	var procedures []string
	for _, effect := range l.described {
		for _, former := range l.formerDistricts(effect) {
			before := schedule{former, former} // a member can leave an unavailable province, so fall back on its copy
			if owner, err := l.effectIn(ctx, rehearsed, former.StandardOwner()); err == nil {
				before.standardOwner = owner.Before
			} else if !errors.Is(err, errs.ErrUnavailable) {
				return err
			}
			after, err := l.effectIn(ctx, rehearsed, effect.After.StandardOwner())
			if err != nil {
				return err
			}

			change := scheduleChange{before: before, after: schedule{after.After, effect.After}}
			change.now = calendar.Later(now, after.After.At)
			if l.opts.On != 0 {
				change.recordedAt = effect.After.LatestCalendar().Midnight(l.opts.On)
			}
			f.changes = append(f.changes, change)
			procedures = append(procedures, change.changedProcedures()...)
		}
	}
	slices.Sort(procedures)
	return f.run(ctx, slices.Compact(procedures))
}

// forecastWithout describes the versions that districts keep because plan is cancelled. That is the forecast of loading
// the plan's file, with the two sides of each period exchanged.
func (l *loader) forecastWithout(ctx context.Context, plan *districtconfig.Plan) error {
	rehearsed, err := l.Districts.RehearsePlan(ctx, plan)
	if err != nil {
		return err
	}
	if err := l.addRehearsal(ctx, rehearsed, l.opts.On); err != nil {
		return err
	}
	l.doc.Notes = nil // they warn of the consequences of loading the file
	if err := l.forecast(ctx, rehearsed); err != nil {
		return err
	}

	for _, forecast := range l.doc.Forecasts {
		for i, period := range forecast.Periods {
			forecast.Periods[i] = ForecastPeriod{From: period.From, Terms: period.Otherwise, Otherwise: period.Terms}
		}
	}
	return nil
}

// formerDistricts returns the districts whose applicants effect may give another version, as they are without the
// change. These are the district itself, unless it is new, and the districts that it absorbs.
//
// It omits a member whose versions cannot change, because its file must load even if the province is unavailable.
func (l *loader) formerDistricts(effect *districtconfig.Effect) []*configlog.State {
	absorbed := effect.Absorbed()
	if effect.Before.Position == 0 {
		return absorbed
	}
	owner := effect.After.StandardOwner()
	if absorbed == nil && owner == effect.Before.StandardOwner() && l.described[owner] == nil {
		return nil
	}
	return append(absorbed, effect.Before)
}

// effectIn is like [districtconfig.Rehearsed.EffectIn], but reuses the effects that the response describes.
func (l *loader) effectIn(
	ctx context.Context, rehearsed *districtconfig.Rehearsed, district string,
) (*districtconfig.Effect, error) {
	if effect := l.described[district]; effect != nil {
		return effect, nil
	}
	return rehearsed.EffectIn(ctx, district)
}
