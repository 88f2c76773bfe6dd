package districtconfig

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/kv"
)

// CurrentFile exports a district's current configuration as a district file, which can be edited and passed to
// [Service.Load]. It also returns the number of the configuration log's last record, for use as [LoadOptions].Position.
//
// Loading the unedited export must not change any procedure's version. So if a change of version is scheduled, or if an
// administrator chose the version with a command, the export gives version 0, meaning "keep as is".
//
// It returns ErrNotFound for an unknown district, and ErrConflict if an officer's stored name does not match the
// configuration log.
func (svc *Service) CurrentFile(ctx context.Context, district string) (*organisation.File, int64, error) {
	// ConfigLog may return a cached state, so refresh the cache first.
	orgs := &organisations{service: svc, ctx: ctx}
	orgs.find(district)
	if orgs.err != nil {
		return nil, 0, errmap.Wrap(orgs.err)
	}
	state, err := svc.ConfigLog(ctx, district)
	if err != nil {
		return nil, 0, err
	}

	svc.names.Delete(district) // bypass the cache, because another engine may have changed a name
	names, err := svc.DisplayNames(ctx, district)
	if err != nil {
		return nil, 0, err
	}

	kept, err := overridesOf(state)
	if err != nil {
		return nil, 0, err
	}
	file, err := svc.fileOf(ctx, state, names.Officers, kept)
	if err != nil {
		return nil, 0, err
	}
	if err := svc.checkNamesAreRecorded(ctx, state, file.People()); err != nil {
		return nil, 0, err
	}

	// The log uses the district's id as the title if the file gave none, so do not export that as a title.
	if state.Title.String() != district {
		file.Title = state.Title
	}
	file.Base = fileBase(file, state.Names())
	return file, state.Position, nil
}

// checkNamesAreRecorded detects officers' names and logins that were altered directly in the database. Names are stored
// outside the configuration log, which holds only their hashes. It returns ErrConflict if any of the given people has a
// stored name whose hash is not in the log.
//
// Without this check, the next administrator to edit the district would record the altered name as their own change. A
// match with any hash in the log is accepted, not just the latest, because a crash of release 0.9.0 or earlier
// could record a name without storing it.
func (svc *Service) checkNamesAreRecorded(
	ctx context.Context, state *configlog.State, people map[string]organisation.Person,
) error {
	items, err := kv.Name.Items(ctx, svc.Store, state.District)
	if err != nil {
		return errmap.Wrap(err)
	}

	for _, item := range items {
		officer := item.Name
		if _, isListed := people[officer]; !isListed { // former officers are not in the file
			continue
		}
		name, err := kv.Decode[configlog.Name](item)
		if err != nil {
			return errmap.Wrap(err)
		}
		commitment := name.Commitment()
		if commitment == state.Names()[officer] {
			continue
		}

		// Reading the whole log is slow, but a name rarely differs from its latest hash.
		records, err := svc.Node.ConfigLogs.Records(ctx, state.District, 0)
		if err != nil {
			return errmap.Wrap(err)
		}
		if !everCommitted(records, officer, commitment) {
			return errs.New(errs.ErrConflict, "the stored name of “%s” does not match the name recorded in the configuration log", officer).
				WithHint("load a district file that has the correct names, after removing its “base” line")
		}
	}
	return nil
}

// everCommitted reports whether a configuration log has ever recorded a particular name for an officer. The log holds
// only salted hashes of names, and the commitment parameter is the hash to look for.
func everCommitted(records []configlog.Record, officer, commitment string) bool {
	return slices.ContainsFunc(records, func(rec configlog.Record) bool {
		if rec.Kind != configlog.NamesKind && rec.Kind != configlog.LoginsKind {
			return false
		}
		var names configlog.Names
		if err := json.Unmarshal([]byte(rec.Body), &names); err != nil {
			return false
		}
		return names[officer] == commitment
	})
}

// fileOf converts the state of a configuration log to a district file. people supplies the officers' names. kept
// supplies the calendar's name, and the district's own office hours and days off. The caller must set the file's Title
// and Base.
func (svc *Service) fileOf(
	ctx context.Context, state *configlog.State, people map[string]organisation.Person, kept keptOverrides,
) (*organisation.File, error) {
	file := state.Timeline.Latest().File(state.District, people)
	file.Calendar = kept.Name
	file.Sessions = kept.Overrides.Sessions
	file.Closures = kept.Overrides.Closures
	file.Worked = kept.Overrides.Worked
	file.Announced = kept.Overrides.Announced

	for i, p := range file.Procedures {
		if !isSetByFile(state, p) {
			file.Procedures[i].Version = 0
		}
	}

	// The file must also describe the former units of merged districts, because loading it rewrites those districts'
	// configuration too. Some of those units are recorded only in the merged districts' logs.
	orgs := &organisations{service: svc, ctx: ctx}
	for _, continued := range file.Continues {
		if org := orgs.find(continued); org != nil { // a failed read gives nil, and is reported below
			addSucceeded(file, continued, org)
		}
	}
	if orgs.err != nil {
		return nil, errmap.Wrap(orgs.err)
	}
	return withoutStandard(file), nil
}

// isSetByFile reports whether an exported district file may state the version number of a running procedure. Loading
// the export must not change any version, so all of these must hold:
//
//   - A district file chose the version, rather than an administrator's command.
//   - The version has no scheduled end.
//   - No higher version is scheduled.
func isSetByFile(state *configlog.State, running organisation.Procedure) bool {
	return !slices.ContainsFunc(withRunningVersion(state, running.Name, ""), func(a configlog.Adoption) bool {
		if !a.Covers(state) || a.Version < running.Version {
			return false
		}
		if a.Version == running.Version {
			return !a.IsOfFile || !a.Until.IsZero()
		}
		return !a.HasEnded(state.At)
	})
}

// addSucceeded is used to export the file of a district that has absorbed another. It adds the absorbed district's
// former units to the file. continued and continuedOrg are that district's id and organisation.
//
// For example, suppose that unit "desk" replaced "counter" in the absorbed district "east". Unless the file already
// says so, "east:counter" is added to the Succeeds list of the file's unit "desk".
func addSucceeded(file *organisation.File, continued string, continuedOrg *organisation.View) {
	for _, theirs := range continuedOrg.Units() {
		for _, predecessor := range theirs.Succeeds {
			unit := file.Unit(theirs.ID)
			if unit != nil && !slices.Contains(unit.Succeeds, predecessor) {
				unit.Succeeds = append(unit.Succeeds, continued+":"+predecessor)
			}
		}
	}
}
