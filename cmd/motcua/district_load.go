package main

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// districtLoad is `motcua district load`.
type districtLoad struct {
	admin.LoadOptions
	at, on, province              string
	districts, procedures, sheets []engine.File
}

func districtLoadCmd(app *app) *cobra.Command {
	load := &districtLoad{}
	cmd := &cobra.Command{
		Use:   "load FILE|FOLDER|NAME...",
		Short: app.Say("Load district files, a province's workbook, or a sample (") + strings.Join(procedures.Districts(), ", ") + ")",
		Example: `  motcua district load phuong-hoan-kiem
  motcua district load ward.yaml --on 2027-07-01`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := load.readFiles(withFoldersExpanded(args)); err != nil {
				return err
			}
			if err := load.checkSheets(); err != nil {
				return err
			}
			if load.DryRun && load.at != "" {
				return cli.BadInput("--dry-run does not move the clock; leave out --at")
			}
			return app.createOrUpdate(cmd.Context(), load.run)
		},
	}

	flags := app.Flags(cmd)
	flags.Add(&load.By, "--as OFFICER", "Record this officer as the author (default: the command line)")
	flags.Add(&load.on, "--on DATE", "Schedule the file to take effect on this date, such as 2026-07-01")
	flags.Add(&load.province, "--province ID", "Load the workbook into this province, if there are several")
	flags.Add(&load.DryRun, "--dry-run", "Show what the file would change and which open cases it affects, without recording it")
	flags.Add(&load.at, "--at TIME", "Record the change at this time (virtual clock only)")
	return cmd
}

// withFoldersExpanded replaces each folder among the arguments with its district files, if it has any.
func withFoldersExpanded(args []string) (files []string) {
	isOtherKind := func(path string) bool {
		text, err := cli.ReadFile(path)
		if err != nil {
			return false // the error is reported when the file is read again
		}
		return source.KindOf(text) != source.KindDistrict
	}

	for _, arg := range args {
		inside := slices.DeleteFunc(yamlFiles(arg), isOtherKind)
		if len(inside) == 0 {
			inside = []string{arg}
		}
		files = append(files, inside...)
	}
	return files
}

// readFiles reads all districts, and the procedures given with them, before any is loaded, so that a missing file
// changes nothing. Nothing in the result depends on the order of the arguments.
func (l *districtLoad) readFiles(args []string) error {
	args = slices.Compact(slices.Sorted(slices.Values(args)))
	lookups := lookupsBeside(args)

	districts := map[string]districtSource{}
	var unnamed []engine.File
	for _, arg := range args {
		read := procedures.District // a name that is no path stands for a shipped sample
		if isPath(arg) {
			read = cli.ReadFile
		}
		text, err := read(arg)
		if err != nil {
			return err
		}

		file := engine.File{Name: arg, Text: text, Beside: lookups[arg]}
		if isSpreadsheet(arg) {
			l.sheets = append(l.sheets, file)
			continue
		}
		if source.DeclaresProcedure(text) {
			l.procedures = append(l.procedures, file)
			continue
		}

		// Whatever is not clearly a procedure is taken for a district, so that the load reports what is wrong with it.
		parsed := source.District(arg, text).File
		if parsed.District == "" {
			unnamed = append(unnamed, file)
			continue
		}
		if other, isTwice := districts[parsed.District]; isTwice {
			return cli.BadInput("%s and %s both describe the district «%s»; name only one of them",
				other.file.Name, arg, parsed.District)
		}
		districts[parsed.District] = districtSource{file: file, parsed: parsed}
	}

	// The files may refer to each other. Alongside prevents the warning about a district not yet loaded.
	l.Alongside = slices.Sorted(maps.Keys(districts))
	// A file that names no district is bound to fail, and does so before any district has changed.
	l.districts = append(unnamed, inLoadOrder(districts)...)
	return nil
}

// lookupsBeside returns, by argument, how it finds the files to which it refers: in its own folder, and then in the
// folders of the other arguments.
func lookupsBeside(args []string) map[string]source.Lookup {
	var all []source.Lookup
	byFolder := map[string]source.Lookup{}
	for _, arg := range args {
		folder := filepath.Dir(arg)
		// An argument that is no path names a shipped sample. Files that share a folder share its lookup.
		if isPath(arg) && byFolder[folder] == nil {
			byFolder[folder] = lookupInFolder(folder)
			all = append(all, byFolder[folder])
		}
	}

	anywhere := firstOf(all...)
	lookups := map[string]source.Lookup{}
	for _, arg := range args {
		lookups[arg] = anywhere
		if isPath(arg) { // a shipped sample has no folder of its own
			lookups[arg] = firstOf(byFolder[filepath.Dir(arg)], anywhere)
		}
	}
	return lookups
}

// districtSource is a district file with what it says.
type districtSource struct {
	file   engine.File
	parsed *organisation.File
}

// inLoadOrder returns the files of districts, which are given by id, in the order in which they are loaded. A district
// follows its province and those that it continues, because it builds on their registers. Where that allows, it also
// follows those whose units it binds, so that its bindings are checked. The ids decide the rest.
func inLoadOrder(districts map[string]districtSource) (files []engine.File) {
	ids := slices.Sorted(maps.Keys(districts))
	ids = neededFirst(ids, func(id string) []string { return boundDistricts(districts[id].parsed) })
	ids = neededFirst(ids, func(id string) []string {
		return append([]string{districts[id].parsed.Province}, districts[id].parsed.Continues...)
	})

	for _, id := range ids {
		files = append(files, districts[id].file)
	}
	return files
}

// neededFirst reorders ids so that each follows those among them that it needs. Of ids that need each other, the one
// that is reached first comes last.
func neededFirst(ids []string, needs func(id string) []string) (ordered []string) {
	isWaiting := map[string]bool{}
	for _, id := range ids {
		isWaiting[id] = true
	}

	var place func(ids []string)
	place = func(ids []string) {
		for _, id := range ids {
			if isWaiting[id] {
				isWaiting[id] = false
				place(needs(id))
				ordered = append(ordered, id)
			}
		}
	}
	place(ids)
	return ordered
}

// boundDistricts returns the districts that a file names in its bindings. It may have duplicates.
func boundDistricts(file *organisation.File) (districts []string) {
	bindings := slices.Clone(file.Roles)
	for _, listed := range file.Procedures {
		bindings = append(bindings, listed.Roles...)
	}

	for _, binding := range bindings {
		for _, unit := range binding.Units {
			if district, _, isForeign := strings.Cut(unit, ":"); isForeign {
				districts = append(districts, district)
			}
		}
	}
	return districts
}

// zoneOf returns the local time of the first district file whose calendar can be read, or else of the session. Faults
// are left to the load.
func (s *session) zoneOf(ctx context.Context, districts []engine.File) calendar.Zone {
	for _, file := range districts {
		parsed := source.District(file.Name, file.Text)
		if cal, err := calendarBeside(file, parsed.Calendar); err == nil {
			return cal.Zone()
		}
	}

	zone, _ := s.engine.Zone(ctx, s.home)
	return zone
}

// calendarBeside returns the calendar that a district file names: a file next to it, or else a shipped calendar.
func calendarBeside(district engine.File, name string) (*calendar.Calendar, error) {
	if text, err := district.Beside(name); err == nil {
		if source.KindOf(text) == source.KindCalendar {
			return source.Calendar(name, text)
		}
	}
	return procedures.Calendar(name)
}

// run publishes the procedures, except in a dry run, and then loads the districts.
func (l *districtLoad) run(ctx context.Context, sess *session) (err error) {
	if l.On, err = parseOptionalDate(l.on, sess.zoneOf(ctx, l.districts)); err != nil {
		return err
	}
	if err := sess.advanceTo(ctx, l.at, l.districts...); err != nil {
		return err
	}

	if len(l.sheets) > 0 {
		return l.loadSheets(ctx, sess)
	}

	// A dry run must write nothing, so it does not publish the procedures. It finds them through File.Beside, which
	// searches the folders of the files that were named.
	if len(l.procedures) > 0 && !l.DryRun {
		if _, err := admin.For(sess.Client).Publish(ctx, l.procedures...); err != nil {
			return err
		}
	}

	doc, err := l.loadAll(ctx, sess)
	if err != nil {
		return err
	}

	// IsEarly means that a file names a procedure which takes effect only later.
	if slices.ContainsFunc(doc.Districts, func(d admin.LoadedDistrict) bool { return d.IsEarly }) {
		defer sess.advise("To load a file for a later date, use --on DATE.")
	}
	return sess.app.Print(doc)
}

// loadAll loads the districts one by one, and stops at the first that fails, without undoing the earlier ones. A file
// that only has unknown names is tried again after the others, because it may use the roles of a procedure that one of
// them publishes.
func (l *districtLoad) loadAll(ctx context.Context, sess *session) (admin.LoadResult, error) {
	doc := admin.LoadResult{Districts: []admin.LoadedDistrict{}}
	for waiting := l.districts; len(waiting) > 0; {
		var (
			putOff     []engine.File
			firstFault error
		)
		isPutOff := map[string]bool{} // by district

		for _, file := range waiting {
			parsed := source.District(file.Name, file.Text)

			// A district that continues one whose file was put off must wait too, because a district cannot load a file
			// once it has been continued.
			mustWait := slices.ContainsFunc(parsed.Continues, func(id string) bool { return isPutOff[id] })
			if !mustWait {
				loaded, err := l.loadOne(ctx, sess, file)
				if err == nil {
					doc.Districts = append(doc.Districts, loaded)
					continue
				}
				if !hasOnlyUnknownNames(err) {
					return admin.LoadResult{}, err
				}
				firstFault = cmp.Or(firstFault, err)
			}

			putOff = append(putOff, file)
			isPutOff[parsed.District] = true
		}

		// After a round that has loaded nothing, the next would find the same names unknown.
		if loadedNone := len(putOff) == len(waiting); loadedNone {
			return admin.LoadResult{}, firstFault
		}
		waiting = putOff
	}
	return doc, nil
}

// hasOnlyUnknownNames reports whether err refuses a file for nothing but undeclared names, the fault C03.
func hasOnlyUnknownNames(err error) bool {
	var refused *source.Error
	if !errors.As(err, &refused) {
		return false
	}
	isOtherError := func(f source.Fault) bool { return !f.Warning && f.Code != "C03" }
	return !slices.ContainsFunc(refused.Faults, isOtherError)
}

// loadOne loads a district file, and prints its warnings.
func (l *districtLoad) loadOne(ctx context.Context, sess *session, file engine.File) (admin.LoadedDistrict, error) {
	options := l.LoadOptions
	// A shipped sample may name other samples, but is meant to be tried alone. Alongside prevents the warning that
	// those districts do not exist.
	if !isPath(file.Name) {
		options.Alongside = slices.Concat(options.Alongside, procedures.Districts())
	}
	result, err := admin.For(sess.Client).LoadDistrict(ctx, file, options)
	if err != nil {
		return admin.LoadedDistrict{}, err
	}

	loaded := result.Districts[0]
	sess.warn(loaded.Warnings)
	// The text would repeat the warnings that were just printed. JSON keeps them for the program that reads it.
	if !sess.app.JSON {
		loaded.Warnings = nil
	}
	return loaded, nil
}

// advanceTo moves a virtual clock to the time that was typed, if any. That is read in the local time of the first
// district file whose calendar can be read, or else of the session.
func (s *session) advanceTo(ctx context.Context, typed string, districts ...engine.File) error {
	if typed == "" {
		return nil
	}

	zone := s.zoneOf(ctx, districts)
	at, err := view.ParseInstant(typed, zone)
	if err != nil {
		return err
	}

	// Advance does not move a clock back, so the user is warned of a time that has passed. Without a virtual clock
	// Advance fails anyway. The errors here are dropped, because they cost no more than the warning.
	if health, err := s.engine.Health(ctx); err == nil {
		if health.IsVirtual {
			now, _ := s.engine.Now(ctx)
			s.warnIfPast(at, now, zone)
		}
	}
	return s.engine.Advance(ctx, at)
}

// parseOptionalDate parses a date in the order of a zone. It returns 0 for "".
func parseOptionalDate(typed string, local calendar.Zone) (calendar.Date, error) {
	date, ok := local.ParseDate(typed)
	if !ok && typed != "" {
		return 0, cli.BadInput("invalid date %q; write it like 2026-12-01", typed)
	}
	return date, nil
}
