package main

import (
	"context"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// districtLoad is `motcua district load`.
type districtLoad struct {
	admin.LoadOptions
	at, on                string
	districts, procedures []engine.File
}

func districtLoadCmd(app *app) *cobra.Command {
	load := &districtLoad{}
	cmd := &cobra.Command{
		Use:   "load FILE|FOLDER|NAME...",
		Short: app.Say("Load district files, or a sample (") + strings.Join(procedures.Districts(), ", ") + ")",
		Example: `  motcua district load phuong-hoan-kiem
  motcua district load ward.yaml --on 2027-07-01`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := load.readFiles(withFoldersExpanded(args)); err != nil {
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

// readFiles reads all districts, and the procedures given with them, so that a missing file changes nothing.
func (l *districtLoad) readFiles(args []string) error {
	// A file may refer to a file in the folder of any argument, so beside reads lookups only when it is called.
	var folders []string
	var lookups []source.Lookup
	beside := func(name string) ([]byte, error) { return firstOf(lookups...)(name) }

	for _, arg := range args {
		read := procedures.District // a name that is no path stands for a shipped sample
		if isPath(arg) {
			read = cli.ReadFile
			if folder := filepath.Dir(arg); !slices.Contains(folders, folder) {
				folders = append(folders, folder)
				lookups = append(lookups, lookupInFolder(folder))
			}
		}
		text, err := read(arg)
		if err != nil {
			return err
		}

		file := engine.File{Name: arg, Text: text, Beside: beside}
		// Whatever is not clearly a procedure is taken for a district, so that the load reports what is wrong with it.
		if source.DeclaresProcedure(text) {
			l.procedures = append(l.procedures, file)
		} else {
			l.districts = append(l.districts, file)
			// The files may refer to each other. Alongside prevents the warning about a district not yet loaded.
			l.Alongside = append(l.Alongside, source.District(arg, text).District)
		}
	}
	return nil
}

// zoneOf returns the local time of the first district file whose calendar can be read, or else of the session. Faults
// are left to the load.
func (s *session) zoneOf(ctx context.Context, districts []engine.File) calendar.Zone {
	for _, file := range districts {
		parsed := source.District(file.Name, file.Text).File
		if parsed == nil {
			continue
		}
		if cal, err := calendarBeside(file, parsed.Calendar); err == nil {
			return cal.Zone()
		}
	}

	zone, _ := s.engine.Zone(ctx, s.home)
	return zone
}

// calendarBeside returns the calendar that a district file names: a file next to it, or else a shipped calendar.
func calendarBeside(district engine.File, name string) (*calendar.Calendar, error) {
	if district.Beside == nil {
		return procedures.Calendar(name)
	}

	if text, err := district.Beside(name); err == nil {
		if source.KindOf(text) == source.KindCalendar {
			return source.Calendar(name, text)
		}
	}
	return procedures.Calendar(name)
}

// run publishes the procedures, except in a dry run, and then loads the districts one by one. It stops at the first
// that fails.
func (l *districtLoad) run(ctx context.Context, sess *session) (err error) {
	if l.On, err = parseOptionalDate(l.on, sess.zoneOf(ctx, l.districts)); err != nil {
		return err
	}
	if err := sess.advanceTo(ctx, l.at, l.districts...); err != nil {
		return err
	}

	// A dry run must write nothing, so it does not publish the procedures. It finds them through File.Beside, which
	// searches the folders of the files that were named.
	if len(l.procedures) > 0 && !l.DryRun {
		if _, err := admin.For(sess.Client).Publish(ctx, l.procedures...); err != nil {
			return err
		}
	}

	doc := admin.LoadResult{Districts: []admin.LoadedDistrict{}}
	for _, file := range l.districts {
		options := l.LoadOptions
		// A shipped sample may name other samples, but is meant to be tried alone. Alongside prevents the warning that
		// those districts do not exist.
		if !isPath(file.Name) {
			options.Alongside = slices.Concat(options.Alongside, procedures.Districts())
		}
		result, err := admin.For(sess.Client).LoadDistrict(ctx, file, options)
		if err != nil {
			return err
		}

		loaded := &result.Districts[0]
		sess.warn(loaded.Warnings)
		// The text would repeat the warnings that were just printed. JSON keeps them for the program that reads it.
		if !sess.app.JSON {
			loaded.Warnings = nil
		}
		doc.Districts = append(doc.Districts, result.Districts...)
	}

	// IsEarly means that a file names a procedure which takes effect only later.
	if slices.ContainsFunc(doc.Districts, func(d admin.LoadedDistrict) bool { return d.IsEarly }) {
		defer sess.advise("To load a file for a later date, use --on DATE.")
	}
	return sess.app.Print(doc)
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
