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

func districtLoadCmd(a *app) *cobra.Command {
	l := &districtLoad{}
	c := &cobra.Command{
		Use:   "load FILE|FOLDER|NAME...",
		Short: a.Say("Load district files, or a sample (") + strings.Join(procedures.Districts(), ", ") + ")",
		Example: `  motcua district load phuong-hoan-kiem
  motcua district load ward.yaml --on 2027-07-01`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if err := l.readFiles(withFoldersExpanded(args)); err != nil {
				return err
			}
			if l.DryRun && l.at != "" {
				return cli.BadInput("--dry-run does not move the clock; leave out --at")
			}
			return a.createOrUpdate(c.Context(), l.run)
		},
	}
	f := a.Flags(c)
	f.Add(&l.By, "--as OFFICER", "Record this officer as the author (default: the command line)")
	f.Add(&l.on, "--on DATE", "Schedule the file to take effect on this date, such as 2026-07-01")
	f.Add(&l.DryRun, "--dry-run", "Show what the file would change and which open cases it affects, without recording it")
	f.Add(&l.at, "--at TIME", "Record the change at this time (virtual clock only)")
	return c
}

// withFoldersExpanded replaces each folder among the arguments with its district files, if it has any.
func withFoldersExpanded(args []string) (files []string) {
	for _, arg := range args {
		inside := slices.DeleteFunc(yamlFiles(arg), func(path string) bool {
			b, err := cli.ReadFile(path)
			return err == nil && source.KindOf(b) != source.KindDistrict // an error is reported when it is read again
		})
		if len(inside) == 0 {
			inside = []string{arg}
		}
		files = append(files, inside...)
	}
	return files
}

// readFiles reads all districts, and the procedures given with them, so that a missing file changes nothing.
func (l *districtLoad) readFiles(args []string) error {
	var known []string // folders
	var folders []source.Lookup
	beside := func(name string) ([]byte, error) { return firstOf(folders...)(name) } // in the folders of all files
	for _, arg := range args {
		b, err := procedures.District(arg)
		if isPath(arg) {
			if dir := filepath.Dir(arg); !slices.Contains(known, dir) {
				known = append(known, dir)
				folders = append(folders, lookupInFolder(dir))
			}
			b, err = cli.ReadFile(arg)
		}
		if err != nil {
			return err
		}
		if file := (engine.File{Name: arg, Text: b, Beside: beside}); source.DeclaresProcedure(b) {
			l.procedures = append(l.procedures, file)
		} else {
			l.districts = append(l.districts, file)
			l.Alongside = append(l.Alongside, source.District(arg, b).District) // the files may refer to each other
		}
	}
	return nil
}

// zoneOf returns the local time of the first district file, or else of the session. Faults are left to the load.
func (s *session) zoneOf(ctx context.Context, districts []engine.File) calendar.Zone {
	for _, file := range districts {
		f := source.District(file.Name, file.Text).File
		if f == nil {
			continue
		}
		cal, err := procedures.Calendar(f.Calendar)
		if file.Beside != nil {
			if b, missing := file.Beside(f.Calendar); missing == nil && source.KindOf(b) == source.KindCalendar {
				cal, err = source.Calendar(f.Calendar, b)
			}
		}
		if err == nil {
			return cal.Zone()
		}
	}
	zone, _ := s.engine.Zone(ctx, s.home)
	return zone
}

func (l *districtLoad) run(ctx context.Context, s *session) (err error) {
	if l.On, err = parseOptionalDate(l.on, s.zoneOf(ctx, l.districts)); err != nil {
		return err
	}
	if err := s.advanceTo(ctx, l.at, l.districts...); err != nil {
		return err
	}
	if len(l.procedures) > 0 && !l.DryRun { // a dry run finds them beside the file
		if _, err := admin.For(s.Client).Publish(ctx, l.procedures...); err != nil {
			return err
		}
	}
	doc := admin.LoadResult{Districts: []admin.LoadedDistrict{}}
	for _, file := range l.districts {
		options := l.LoadOptions
		if !isPath(file.Name) { // a sample names other samples, and is meant to be tried alone
			options.Alongside = slices.Concat(options.Alongside, procedures.Districts())
		}
		result, err := admin.For(s.Client).LoadDistrict(ctx, file, options)
		if err != nil {
			return err
		}
		if s.warn(result.Districts[0].Warnings); !s.app.JSON {
			result.Districts[0].Warnings = nil // they are printed already
		}
		doc.Districts = append(doc.Districts, result.Districts...)
	}
	if slices.ContainsFunc(doc.Districts, func(d admin.LoadedDistrict) bool { return d.IsEarly }) {
		defer s.advise("To load a file for a later date, use --on DATE.")
	}
	return s.app.Print(doc)
}

// advanceTo moves a virtual clock to the time that was typed, if any.
func (s *session) advanceTo(ctx context.Context, typed string, districts ...engine.File) error {
	if typed == "" {
		return nil
	}
	zone := s.zoneOf(ctx, districts)
	at, err := view.ParseInstant(typed, zone)
	if err != nil {
		return err
	}
	if health, err := s.engine.Health(ctx); err == nil && health.IsVirtual {
		now, _ := s.engine.Now(ctx) // Advance reports a failure
		s.warnIfPast(at, now, zone)
	}
	return s.engine.Advance(ctx, at)
}
