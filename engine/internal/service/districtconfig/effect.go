package districtconfig

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/overlay"
	"github.com/motcua/motcua/engine/internal/runtime/scheduler"
)

// Rehearsed is the result of a dry run, in which a configuration change was made only in memory. Its methods describe
// what the change would do.
type Rehearsed struct {
	// Live reads the districts without the change, and Stage reads them with the change.
	Live, Stage *Service
	// Written is the in-memory store behind Stage.
	Written *overlay.Rehearsal
	// OmitsVersions makes [Rehearsed.Lines] leave out the changes of procedure version, for a caller that describes
	// those itself.
	OmitsVersions bool
}

// Effect describes what a dry run of a configuration change did to one district, and to the districts merged into it.
type Effect struct {
	ConfigLogEffect
	// Continued holds the effect on each merged district's configuration log.
	Continued []ConfigLogEffect
	// Names holds the district's display names after the change.
	Names *presenter.Names
}

// Absorbed returns the districts that the previewed change would merge into this district. Each element is a district's
// configuration log before the merger. Districts that were merged earlier are omitted.
func (e *Effect) Absorbed() (lineages []*configlog.State) {
	for _, log := range e.Continued {
		if log.Before.Position > 0 && log.Before.Timeline.Latest().ContinuedBy() == "" {
			lineages = append(lineages, log.Before)
		}
	}
	return lineages
}

// ConfigLogEffect describes what a dry run of a configuration change did to one district's configuration log.
type ConfigLogEffect struct {
	// Before and After are the log without and with the change. Before is empty for a new district.
	Before, After *configlog.State

	records []configlog.Record // all records of After, or nil if the log did not change
}

// Added returns the number of records that the change appends to the log.
func (e *ConfigLogEffect) Added() int { return int(e.After.Position - e.Before.Position) }

// ChangedProcedures returns the sorted names of the procedures that the change adds, removes or switches to another
// version.
func (e *ConfigLogEffect) ChangedProcedures() []string {
	before := e.Before.Timeline.Latest()
	after := e.After.Timeline.Latest()
	names := slices.Concat(before.Procedures(), after.Procedures())
	names = slices.DeleteFunc(names, func(name string) bool { return before.Version(name) == after.Version(name) })
	slices.Sort(names)
	return slices.Compact(names)
}

// Lineages returns the sorted ids of the districts whose configuration the dry run changed. A district that was merged
// into another is reported under its successor's id.
func (r *Rehearsed) Lineages() (ids []string) {
	for _, log := range r.Written.Changed() {
		org := r.Stage.Node.ConfigLogs.Cached(log).Timeline.Latest()
		ids = append(ids, cmp.Or(org.ContinuedBy(), log))
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// EffectIn returns what the dry run did to a district and to the districts merged into it. If nothing changed there,
// the result has equal Before and After states.
func (r *Rehearsed) EffectIn(ctx context.Context, district string) (*Effect, error) {
	own, err := r.configLogEffect(ctx, district)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	names, err := r.Stage.DisplayNames(ctx, district)
	if err != nil {
		return nil, err
	}

	effect := &Effect{ConfigLogEffect: own, Names: names}
	for _, log := range own.After.Timeline.Latest().Continues() {
		continued, err := r.configLogEffect(ctx, log)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		effect.Continued = append(effect.Continued, continued)
	}
	return effect, nil
}

// configLogEffect shows how a dry run, r, changed the district with the given ID. It returns the district's
// configuration log before and after the run.
func (r *Rehearsed) configLogEffect(ctx context.Context, log string) (ConfigLogEffect, error) {
	configLogs := r.Stage.Node.ConfigLogs
	after, err := configLogs.Get(ctx, log)
	if err != nil {
		return ConfigLogEffect{}, err
	}
	added := len(r.Written.Added(log))
	if added == 0 {
		return ConfigLogEffect{Before: after, After: after}, nil
	}

	records, err := configLogs.Records(ctx, log, 0)
	if err != nil {
		return ConfigLogEffect{}, err
	}
	// Rebuild the earlier state from the records, because the live log may have grown since the dry run.
	before := configLogs.Empty(log)
	if stored := records[:len(records)-added]; len(stored) > 0 {
		before, err = before.With(stored)
	}
	return ConfigLogEffect{Before: before, After: after, records: records}, err
}

// Cases returns how the given change to a district's configuration would affect existing cases, for example by moving
// their due dates. It covers that district and any districts merged into it. The result includes confidential cases.
func (r *Rehearsed) Cases(ctx context.Context, effect *Effect) (all []scheduler.Adjustment, err error) {
	for _, log := range append([]ConfigLogEffect{effect.ConfigLogEffect}, effect.Continued...) {
		if log.Before.Position == 0 || log.Added() == 0 {
			continue
		}
		since := log.records[log.Before.Position].At
		adjusted, err := r.Stage.Node.Previewer.Preview(ctx, log.Before, log.After, since)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		all = append(all, adjusted...)
	}
	return all, nil
}

// Lines describes the effect of a dry run for the user, in the given language. The result has, in this order:
//
//   - the lines that the change would add to the district's history;
//   - a line for each officer whose name would change;
//   - a line for each officer who would be left without a post by a merger.
//
// It returns nil if the district's configuration log does not change.
func (r *Rehearsed) Lines(ctx context.Context, effect *Effect, lang i18n.Lang) ([]string, error) {
	if effect.Added() == 0 {
		return nil, nil
	}
	lines, err := r.historyLines(ctx, effect, lang)
	if err != nil {
		return nil, err
	}
	renamed, err := r.renamings(ctx, effect)
	if err != nil {
		return nil, err
	}
	lost, err := r.lostPosts(ctx, effect)
	if err != nil {
		return nil, err
	}

	for _, text := range slices.Concat(renamed, lost) {
		lines = append(lines, text.In(lang))
	}
	return lines, nil
}

// historyLines returns the lines that a previewed configuration change would add to the district's history, in the
// given language. It leaves out internal bookkeeping, and lines that only repeat another line.
func (r *Rehearsed) historyLines(ctx context.Context, effect *Effect, lang i18n.Lang) (lines []string, err error) {
	// Start from the procedures that run now, because the titles of removed procedures are needed too.
	runs, err := r.Live.Procedures(ctx, effect.Before.Timeline.Latest())
	if err != nil {
		return nil, err
	}
	changed := effect.ChangedProcedures()
	for _, name := range changed {
		if version := effect.After.Timeline.Latest().Version(name); version != 0 {
			summary, err := r.Stage.Node.Machines.Summary(ctx, name, version)
			if err != nil {
				return nil, errmap.Wrap(err)
			}
			runs = append(runs, summary)
		}
	}

	district := &presenter.District{Lang: lang, ConfigLog: effect.After, Names: effect.Names}
	district.TitleOf = func(other string) i18n.Text { return r.Stage.DistrictTitle(ctx, other) }
	history, err := r.Stage.config.Callbacks.History(ctx, district, configlog.Changes(effect.records), runs)
	if err != nil {
		return nil, err
	}
	for _, change := range history.Changes[effect.Before.Position:] {
		// Changing a procedure version or the calendar writes two records: the decision, and the switch itself. Show
		// only the switch. The decision's line includes the district's name, so identical changes would look different
		// in each district.
		isSaid := change.Kind == configlog.AdoptionsKind &&
			(change.Key == configlog.BaseCalendar || slices.Contains(changed, change.Key))
		isOmitted := r.OmitsVersions && slices.Contains(versionKinds, change.Kind)
		if !isSaid && !isOmitted && !slices.Contains(bookkeepingKinds, change.Kind) {
			lines = append(lines, change.Lines...)
		}
	}
	return lines, nil
}

// bookkeepingKinds lists the kinds of configuration record that a preview omits, because they only accompany another
// change.
var bookkeepingKinds = []string{configlog.NamesKind, configlog.LoginsKind, configlog.OverridesKind, configlog.CopyKind}

// versionKinds lists the kinds of configuration record that adopt, start or withdraw a procedure version.
var versionKinds = []string{configlog.AdoptionsKind, string(organisation.ProcedureFact), configlog.WithdrawalKind}

// renamings describes the dry run's changes to the district's title, and to officers' names, logins and e-mail
// addresses. A new district and newly added officers are not listed. The configuration log holds only hashes of
// officers' details, so renamings compares the stored values instead.
func (r *Rehearsed) renamings(ctx context.Context, effect *Effect) ([]i18n.Text, error) {
	if effect.Before.Position == 0 {
		return nil, nil
	}
	old, err := r.Live.DisplayNames(ctx, effect.Before.District)
	if err != nil {
		return nil, err
	}

	// Also include current staff who had no stored name before.
	officers := slices.Concat(slices.Collect(maps.Keys(old.Officers)), effect.Before.Timeline.Latest().People())
	slices.Sort(officers)
	return presenter.Renamed(old, effect.Names, slices.Compact(officers)), nil
}

// lostPosts returns a line for each officer who would have no post after a merger. Such an officer is on the staff of a
// district that is being merged, but not on the staff of the district that takes over.
func (r *Rehearsed) lostPosts(ctx context.Context, effect *Effect) (lines []i18n.Text, err error) {
	for _, continued := range effect.Continued {
		before := continued.Before.Timeline.Latest()
		if before.ContinuedBy() != "" { // merged earlier, so it already has its successor's staff
			continue
		}
		names, err := r.Live.DisplayNames(ctx, continued.Before.District)
		if err != nil {
			return nil, err
		}

		for _, officer := range before.People() {
			if before.IsServing(officer) && !effect.After.Timeline.Latest().IsServing(officer) {
				lines = append(lines, i18n.T("%s of %v has no post after the merger", names.Officer(officer), names.District))
			}
		}
	}
	return lines, nil
}
