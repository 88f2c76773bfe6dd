package configfiles

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
	"github.com/motcua/motcua/engine/internal/storage/kv"
)

const (
	// versionsMark separates the content hash from the procedure versions in the digest of a district file.
	versionsMark = "+"
	// calendarMark precedes the version of a calendar from Config.Calendars, at the end of the digest. Digests stored
	// by release 0.8.0 lack that part.
	calendarMark = "@"
	// unfinishedMark is appended to the stored digest while the file is being loaded, so that an interrupted load can
	// be detected.
	unfinishedMark = "?"
)

// ownDistrict is one district's configuration file from Config.Files, together with everything that is needed to load
// it when an engine opens.
type ownDistrict struct {
	districtconfig.ParsedFile
	pinned    source.DistrictFile // the parsed file, with missing procedure versions filled in from offered
	offered   map[string]int      // the highest version of each procedure in Config.Files and Config.Definitions
	alongside []string            // the ids of all districts in Config.Files, which may not be loaded yet

	eng *apicall.Engine
	// checkClock returns an error if the system clock is untrusted. It uses the real engine even if eng is a dry run.
	checkClock func(context.Context) error
	log        *slog.Logger
}

// revision returns the revision number that the district file declares, or 1 if it declares none.
func (own ownDistrict) revision() int { return max(own.pinned.Revision, 1) }

// calendarText returns the content of the calendar file that the district file refers to, or nil if that calendar is
// not in Config.Files.
func (own ownDistrict) calendarText() []byte {
	text, _ := own.Beside(own.pinned.Calendar) // the function that Set.load installs never fails
	return text
}

// sharedCalendar returns the calendar that the district file refers to, if it comes from Config.Calendars. Otherwise it
// returns nil, and leaves it to the load to report a missing calendar.
func (own ownDistrict) sharedCalendar() *calendar.Calendar {
	find := own.eng.Config.Calendars
	if find == nil || own.pinned.Calendar == "" || own.calendarText() != nil {
		return nil
	}
	cal, err := find(own.pinned.Calendar)
	if err != nil {
		return nil
	}
	return cal
}

// digest returns a fingerprint of the district's configuration, which is used to detect edits that were made without
// raising the file's revision number.
//
// The fingerprint is the SHA-256 of the district file and its calendar, followed by the versions of the listed
// procedures, as in "9f86...+1,3". A calendar from Config.Calendars has no file, so its version is appended instead.
// CRLF and LF line endings give the same result.
func (own ownDistrict) digest() string {
	text := sha256.Sum256(bytes.ReplaceAll(slices.Concat(own.Text, own.calendarText()), []byte("\r\n"), []byte("\n")))
	var versions []string
	for _, listed := range slices.Concat(own.pinned.Procedures, own.pinned.WardProcedures) {
		versions = append(versions, strconv.Itoa(listed.Version))
	}

	digest := hex.EncodeToString(text[:]) + versionsMark + strings.Join(versions, ",")
	if shared := own.sharedCalendar(); shared != nil {
		digest += calendarMark + shared.Version()
	}
	return digest
}

func (own ownDistrict) putDigest(ctx context.Context, digest string) error {
	name := strconv.Itoa(own.revision())
	return errmap.Wrap(kv.Revision.PutBytes(ctx, own.eng.Store, own.pinned.District, name, []byte(digest)))
}

// configLog reads the district's current configuration from the store. It returns an empty state if the district does
// not exist yet.
func (own ownDistrict) configLog(ctx context.Context) (*configlog.State, error) {
	state, err := own.eng.Node.ConfigLogs.Refresh(ctx, own.pinned.District)
	if errors.Is(err, directory.ErrNoDistrict) {
		return own.eng.Node.ConfigLogs.Empty(own.pinned.District), nil
	}
	return state, errmap.Wrap(err)
}

// start loads the district's configuration file when an engine opens, unless this revision of the file has already been
// loaded. It then checks which procedure versions new cases will get, and logs a warning if they are not the versions
// in the program's files.
func (own ownDistrict) start(ctx context.Context) error {
	before, err := own.configLog(ctx)
	if err != nil {
		return err
	}
	isDue, err := own.isDue(ctx, before)
	if err != nil {
		return err
	}
	if !isDue {
		return own.warnOfVersions(ctx, before)
	}

	loadErr := own.load(ctx, before.Position == 0)
	after, err := own.configLog(ctx)
	if err != nil {
		return errors.Join(loadErr, err)
	}
	// Another server may have loaded a newer revision in the meantime. This file is then out of date, so ignore a
	// failure to load it.
	if after.Revision > own.revision() {
		loadErr = nil
	}
	if loadErr != nil {
		return loadErr
	}
	return own.warnOfVersions(ctx, after)
}

// isClosed reports whether a district has been merged into another district, or relocated to another database.
func isClosed(state *configlog.State) bool {
	return state.Timeline.Latest().ContinuedBy() != "" || state.HasLeft()
}

// isDue reports whether the district's configuration file must be loaded when the engine opens. The file declares a
// revision number, which its author must raise with each edit. The file is due if the district is new, if the number
// has been raised, or if an earlier load was interrupted.
//
// It returns ErrInvalid if the file was edited without raising the number.
func (own ownDistrict) isDue(ctx context.Context, state *configlog.State) (bool, error) {
	revision := own.revision()
	if state.Position == 0 || revision > max(state.Revision, 1) {
		return true, nil
	}
	if revision < state.Revision || isClosed(state) {
		return false, nil
	}

	item, err := kv.Revision.Bytes(ctx, own.eng.Store, state.District, strconv.Itoa(revision))
	if err != nil {
		return false, errmap.Wrap(err)
	}
	stored, isUnfinished := strings.CutSuffix(string(item), unfinishedMark)
	withoutCalendar, _, _ := strings.Cut(own.digest(), calendarMark)

	// Detect an edit by comparing the file's fingerprint (digest) with the one stored when this revision was loaded.
	//
	// No comparison is possible if the district was loaded without a revision, such as from the command line.
	isFromStart := revision == state.Revision
	switch {
	case isFromStart && stored == own.digest():
		return isUnfinished, nil
	case isFromStart && stored == withoutCalendar:
		// Release 0.8.0 loaded this file, and did not record its calendar. If the district has the same calendar,
		// record it now. Otherwise only warn, so that the upgraded program still starts.
		if isUnfinished {
			return true, nil
		}
		if districtconfig.IsBasedOn(state, own.sharedCalendar()) {
			return false, own.putDigest(ctx, own.digest())
		}
	case isFromStart && stored != "":
		return false, errs.New(errs.ErrInvalid,
			"the district file %s, its calendar or the versions of its procedures have changed since revision %d was loaded; write “revision: %d” in the district file",
			own.Name, revision, revision+1)
	}

	// The file is not known to match the district. Nor is it known to differ, so only warn.
	own.log.WarnContext(ctx, "the district was not loaded from this file and calendar, and stays as it is; to load them, write “revision: "+
		strconv.Itoa(revision+1)+"”", "file", own.Name)
	return false, nil
}

// warnOfVersions logs a warning for each procedure whose new cases will not use the version in the program's
// configuration files. That happens, for example, if the version takes effect on a later date. It skips a district that
// has been merged into another, or relocated to another database.
func (own ownDistrict) warnOfVersions(ctx context.Context, state *configlog.State) error {
	if isClosed(state) {
		return nil
	}
	now, err := own.eng.Districts.Now(ctx)
	if err != nil {
		return err
	}
	now = calendar.Later(now, state.At)

	for _, listed := range own.pinned.Procedures {
		own.warnIfUnused(ctx, state, listed, state.VersionFor(state, listed.Name, now), now)
	}
	for _, listed := range own.pinned.WardProcedures {
		own.warnIfUnused(ctx, state, listed, state.CommonVersion(listed.Name, now), now)
	}
	return nil
}

// warnIfUnused logs a warning, with the reason, if new cases of a procedure will get an unexpected version. Pass the
// procedure's entry in the district file, and the version that new cases actually get. It warns if the entry names a
// different version, or if the program's procedure files include a newer one.
func (own ownDistrict) warnIfUnused(
	ctx context.Context, state *configlog.State, listed organisation.Procedure, running int, now time.Time,
) {
	log := func(version int, why string) {
		own.log.WarnContext(ctx, "new cases do not get this version: "+why,
			"file", own.Name, "procedure", listed.Name, "version", version, "running", running)
	}
	isScheduled := func(a configlog.Adoption) bool {
		return a.Version == listed.Version && a.From.After(now) && !a.HasEnded(now)
	}
	overrules := func(a configlog.Adoption) bool {
		isWithdrawal := a.Version == listed.Version && a.HasEnded(now)
		supersedes := a.Version == running && running > listed.Version
		return !a.IsOfFile && (isWithdrawal || supersedes)
	}

	switch adoptions := state.Adoptions(listed.Name); {
	case listed.Version == running && own.offered[listed.Name] > running:
		log(own.offered[listed.Name], "the district's file names another")
	case listed.Version == running:
		return
	case slices.ContainsFunc(adoptions, isScheduled):
		log(listed.Version, "it takes effect later")
	case slices.ContainsFunc(adoptions, overrules):
		log(listed.Version, "it was withdrawn or superseded by hand, which no file undoes")
	default:
		log(listed.Version, "to put it in force, write “revision: "+strconv.Itoa(max(state.Revision, 1)+1)+"”")
	}
}

// load writes the district file's content to the district's configuration log, and logs any warnings about the file. It
// also stores the file's digest, so that the next start can detect an edited file or an interrupted load. isNew means
// that the district does not exist yet.
func (own ownDistrict) load(ctx context.Context, isNew bool) error {
	// A district must not change while the system clock is suspect. Check here, because Districts.Load would carry on
	// with the last trusted time.
	if err := own.checkClock(ctx); err != nil {
		return err
	}
	options, err := own.options(ctx, isNew)
	if err != nil {
		return err
	}
	if err := own.putDigest(ctx, own.digest()+unfinishedMark); err != nil {
		return err
	}
	loaded, err := own.eng.Districts.Load(ctx, own.ParsedFile, options)
	if err != nil {
		return err
	}

	// If the file lists no officers, the program supplies them later with Engine.SetStaff, so warnings about staff are
	// premature. Keep only the warnings about the calendar and about skipped parts of the file (CauseKept).
	warnings := loaded.Warnings
	if len(own.pinned.People()) == 0 {
		warnings = slices.DeleteFunc(warnings, func(w source.Diagnostic) bool { return w.Cause != districtconfig.CauseKept })
		warnings = append(warnings, source.CalendarWarnings(own.pinned.Calendar+".yaml", own.calendarText())...)
	}
	for _, warning := range warnings {
		own.log.WarnContext(ctx, warning.In(i18n.EN))
	}
	return own.putDigest(ctx, own.digest())
}

// options returns the options for loading the district file when an engine opens. If the file lists no officers, the
// options preserve the district's current staff, which the program manages with Engine.SetStaff. isNew means that the
// district does not exist yet.
func (own ownDistrict) options(ctx context.Context, isNew bool) (options districtconfig.LoadOptions, err error) {
	options = districtconfig.LoadOptions{
		By:          configlog.CommandLine,
		IgnoresBase: true, // the file may have been exported long ago, so do not check that the export is current
		Alongside:   own.alongside,
		Offered:     own.offered,
		IsStart:     true,
		IsNew:       isNew,
	}

	current := new(organisation.File)
	if !isNew {
		current, options.Position, err = own.eng.Districts.CurrentFile(ctx, own.pinned.District)
		if err != nil {
			return districtconfig.LoadOptions{}, err
		}
	}

	options.Amend = func(file *source.DistrictFile) {
		file.Revision = own.revision() // record even the default of 1, so that an interrupted load can be resumed
		if len(own.pinned.People()) == 0 {
			// SetStaff may not have been called yet, so a role without officers must not fail the load.
			file.AllowsVacancies = true
			keepStaff(file.File, current)
		}
	}
	return options, nil
}

// keepStaff copies the officers, unit heads and absences from the district's current configuration into a new
// configuration file. It is used if the file lists no officers, so that loading the file does not remove the staff.
//
// It does not keep a unit that the file has dropped. The load then refuses the file unless it names a successor.
func keepStaff(file, current *organisation.File) {
	for _, unit := range current.Units {
		if listed := file.Unit(unit.ID); listed != nil {
			listed.Officers = unit.Officers
			listed.Head = unit.Head
		}
	}

	file.Leave = current.Leave
}
