package configfiles

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"log/slog"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// predecessorsFirst reorders districts so that each follows those among them that it continues. Districts that continue
// each other are all returned, for the load to refuse.
func predecessorsFirst(merged []ownDistrict) (ordered []ownDistrict) {
	waiting := map[string]ownDistrict{}
	for _, district := range merged {
		waiting[district.parsed.District] = district
	}

	var place func(id string)
	place = func(id string) {
		district, isWaiting := waiting[id]
		if !isWaiting { // it is not in the list, is placed already, or continues itself through a cycle
			return
		}
		delete(waiting, id)
		for _, predecessor := range district.parsed.Continues {
			place(predecessor)
		}
		ordered = append(ordered, district)
	}
	for _, district := range merged {
		place(district.parsed.District)
	}
	return ordered
}

// ownDistrict is a district file of Config.Files.
type ownDistrict struct {
	source.File
	parsed     source.DistrictFile
	procedures []catalogue.Published // of Config.Files and Config.Definitions
}

// newerVersions finds the procedures of the program that are newer than those that a district runs. follow has the
// highest version of each that the district should now run, because its file names none. unused has those that it
// cannot follow: the file does not leave the version open, one was adopted, or they have not taken effect. current is
// the district as the store has it.
func newerVersions(
	ctx context.Context, eng *core.Engine, own ownDistrict, current *organisation.File,
) (follow map[string]int, unused []catalogue.Published, err error) {
	state, err := eng.Districts.Register(ctx, own.parsed.District)
	if err != nil {
		return nil, nil, err
	}
	now, err := eng.Node.Clock.Trusted(ctx)
	if err != nil {
		return nil, nil, errmap.Wrap(err)
	}

	// A district that was merged into another, or has moved to another database, opens no cases here. And a
	// replica with an outdated file must not undo a change.
	org := state.Timeline.Latest()
	isClosed := org.ContinuedBy() != "" || state.HasLeft()
	isFileOutdated := max(own.parsed.Revision, 1) < state.Revision
	if isClosed || isFileOutdated {
		return nil, nil, nil
	}

	follow = map[string]int{}
	for _, published := range own.procedures {
		running := org.Version(published.Name) // 0 if the district does not run the procedure
		if running == 0 || published.Version <= running {
			continue
		}

		// Version 0 has two meanings. In the program's file, it leaves the version open. In current, it is how
		// CurrentFile marks a version that was adopted with package admin, a choice that the files must not override.
		hasNoVersion := func(p organisation.Procedure) bool { return p.Name == published.Name && p.Version == 0 }
		followsFiles := slices.ContainsFunc(own.parsed.Procedures, hasNoVersion)
		isAdopted := slices.ContainsFunc(current.Procedures, hasNoVersion)
		if followsFiles && !isAdopted && published.Legal.From <= state.LatestCalendar().DateOf(now) {
			follow[published.Name] = max(follow[published.Name], published.Version)
		} else {
			unused = append(unused, published)
		}
	}
	return follow, unused, nil
}

// setVersions puts versions into a district file.
func setVersions(f *organisation.File, versions map[string]int) {
	for i, p := range f.Procedures {
		f.Procedures[i].Version = cmp.Or(versions[p.Name], p.Version)
	}
}

// followOwnVersions has a district run the newer versions that it should follow. It warns of those that stay unused.
func followOwnVersions(ctx context.Context, eng *core.Engine, own ownDistrict, log *slog.Logger) error {
	current, position, err := eng.Districts.CurrentFile(ctx, own.parsed.District)
	if err != nil {
		return err
	}
	follow, unused, err := newerVersions(ctx, eng, own, current)
	if err != nil {
		return err
	}

	for _, published := range unused {
		log.WarnContext(ctx, "new cases do not get this version: the district's file names another, another was adopted, or it has not taken effect",
			"district", own.parsed.District, "procedure", published.Name, "version", published.Version)
	}
	if len(follow) == 0 {
		return nil
	}

	// Load would go on with the last trusted time, but a district must not change while the clock is untrusted. The
	// check comes this late so that a start with nothing to change does not fail.
	if err := eng.Districts.CheckClock(ctx); err != nil {
		return err
	}

	// The stored district is loaded again, and not the program's file, so that only the versions change. Without
	// KeepsRules, it would also get this program's calendar and indicators, which must wait for a higher revision.
	// The new version may have a role that nobody has yet, and AllowsVacancies keeps that from failing Open.
	// Position detects a change since the district was read, so the base that the file names is not needed.
	setVersions(current, follow)
	file := source.File{Name: source.Generated, Text: source.FormatDistrict(current)}
	_, err = eng.Districts.Load(ctx, file, districts.LoadOptions{
		By:          register.CommandLine,
		Position:    position,
		IgnoresBase: true,
		KeepsRules:  true,
		Amend:       func(f *source.DistrictFile) { f.AllowsVacancies = true },
	})
	return err
}

// loadOwnDistrict loads a district file if the store lacks the district or has a lower revision, or if it has the same
// revision and the load of this very file and calendar was interrupted. A file or a district without a revision is not
// lower than revision 1. alongside has the ids of all districts of Config.Files, which may not be loaded yet.
func loadOwnDistrict(
	ctx context.Context, eng *core.Engine, own ownDistrict, alongside []string, log *slog.Logger,
) error {
	district := own.parsed.District
	revision := max(own.parsed.Revision, 1)
	itemName := strconv.Itoa(revision)

	// The digest shows an edit of the file or its calendar, whatever their line endings. It is stored under the
	// revision, with a question mark until the load is complete.
	calendarText, _ := own.Beside(own.parsed.Calendar) // it never fails, and gives nil for a calendar outside the files
	sum := sha256.Sum256(bytes.ReplaceAll(slices.Concat(own.Text, calendarText), []byte("\r\n"), []byte("\n")))
	digest := hex.EncodeToString(sum[:])
	unfinished := digest + "?"
	putDigest := func(value string) error {
		return errmap.Wrap(kv.Revision.PutBytes(ctx, eng.Store, district, itemName, []byte(value)))
	}

	state, err := eng.Node.Registers.Refresh(ctx, district)
	if err != nil && !errors.Is(err, directory.ErrNoDistrict) {
		return errmap.Wrap(err)
	}
	isNew := errors.Is(err, directory.ErrNoDistrict)

	stored, err := kv.Revision.Bytes(ctx, eng.Store, district, itemName)
	if err != nil {
		return errmap.Wrap(err)
	}

	isNewer := isNew || revision > max(state.Revision, 1)
	if !isNewer {
		// Neither case deserves a warning: an old replica starts with an outdated file during an upgrade, and an
		// ordinary restart finds its own file loaded.
		isOutdated := revision < state.Revision
		isLoaded := string(stored) == digest
		if isOutdated || isLoaded {
			return nil
		}

		// The file's revision is no higher than the district's, so it is loaded only to finish an interrupted load.
		// The revisions differ here if the district has none. The interrupted load would have recorded one, so the
		// district came from another file, such as one from the command line, and must not be overwritten.
		wasInterrupted := string(stored) == unfinished && revision == state.Revision
		if !wasInterrupted {
			log.WarnContext(ctx, "the district was not loaded from this file and calendar, and stays as it is; to load them, write «revision: "+
				strconv.Itoa(revision+1)+"»", "file", own.Name)
			return nil
		}
	}

	options, err := ownOptions(ctx, eng, own, isNew)
	if err != nil {
		return err
	}
	options.Alongside = alongside

	if err := putDigest(unfinished); err != nil {
		return err
	}
	// Load would go on with the last trusted time, but a district must not change while the clock is untrusted.
	if err := eng.Districts.CheckClock(ctx); err != nil {
		return err
	}
	loaded, err := eng.Districts.Load(ctx, own.File, options)
	if err != nil {
		return err
	}

	// A file without officers leaves the staff to SetStaff, so warnings of vacant roles are premature. It gets only
	// the warnings about its calendar, and SetStaff will return the others.
	warnings := loaded.Warnings
	if len(own.parsed.People()) == 0 {
		warnings = source.CalendarWarnings(own.parsed.Calendar+".yaml", calendarText)
	}
	for _, warning := range warnings {
		log.WarnContext(ctx, warning.In(i18n.EN))
	}
	return putDigest(digest)
}

// ownOptions returns how a district file of Config.Files is loaded. A file that lists no officer leaves the staff to
// SetStaff of package admin.
func ownOptions(ctx context.Context, eng *core.Engine, own ownDistrict, isNew bool) (districts.LoadOptions, error) {
	var (
		current  = new(organisation.File)
		position int64
		follow   map[string]int
		err      error
	)
	if !isNew { // a new district has no staff to keep, and no running versions to replace
		current, position, err = eng.Districts.CurrentFile(ctx, own.parsed.District)
		if err != nil {
			return districts.LoadOptions{}, err
		}
		follow, _, err = newerVersions(ctx, eng, own, current)
		if err != nil {
			return districts.LoadOptions{}, err
		}
	}

	hasStaff := len(own.parsed.People()) > 0
	amend := func(file *source.DistrictFile) {
		setVersions(file.File, follow)
		// The default revision is recorded too, because loadOwnDistrict needs it to finish an interrupted load.
		file.Revision = max(file.Revision, 1)
		if !hasStaff {
			// SetStaff may not have named any officer yet, so a role that nobody has must not fail the load.
			file.AllowsVacancies = true
			keepStaff(file.File, current)
		}
	}

	// The file may have been exported from another database, so its revision orders it, and not the base it names.
	return districts.LoadOptions{By: register.CommandLine, Position: position, IgnoresBase: true, Amend: amend}, nil
}

// keepStaff adds to a file without officers what SetStaff may have put into the current one: officers,
// heads and leave, and the units and bindings that the file does not mention.
func keepStaff(file, current *organisation.File) {
	hasSuccessor := func(id string) bool {
		succeeds := func(unit organisation.Unit) bool { return slices.Contains(unit.Succeeds, id) }
		return slices.ContainsFunc(file.Units, succeeds)
	}
	for _, unit := range current.Units {
		if listed := file.Unit(unit.ID); listed != nil {
			listed.Officers = unit.Officers
			listed.Head = unit.Head
		} else if !hasSuccessor(unit.ID) { // a unit that the file replaces with another is not brought back
			file.Units = append(file.Units, unit)
		}
	}

	for _, binding := range current.Roles {
		hasSameRole := func(listed organisation.Binding) bool { return listed.Role == binding.Role }
		if !slices.ContainsFunc(file.Roles, hasSameRole) {
			file.Roles = append(file.Roles, binding)
		}
	}

	file.Leave = current.Leave
}
