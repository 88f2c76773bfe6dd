package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/procedures"
)

var validName = regexp.MustCompile(`^[a-z][a-z0-9]*(-[a-z0-9]+)*$`)

// procedureNewCmd writes a commented procedure that passes lint.
func procedureNewCmd(a *app) *cobra.Command {
	return a.newStarterVerb(a.Say("Create NAME.yaml with a starter procedure"),
		func(name, _ string, isPlain bool) ([]byte, string, error) {
			if isPlain {
				return procedures.PlainSkeleton(name), "procedure lint ", nil
			}
			return procedures.Skeleton(name, a.Lang), "procedure lint ", nil
		})
}

// calendarNewCmd writes a calendar of two years with the holidays of Viet Nam, or of ten without any for another zone.
func calendarNewCmd(a *app) *cobra.Command {
	first, zone := wallClock().Year(), ""
	c := a.newFileCommand(a.Say("Create NAME.yaml with a starter working calendar"),
		func(name string) ([]byte, string, error) {
			text, err := procedures.CalendarSkeleton(name, a.Lang, first)
			if err != nil {
				err = cli.BadInput("the holidays of %d and the following year are not known", first)
			}
			if zone != "" && zone != "Asia/Ho_Chi_Minh" {
				if text, err = procedures.ZonedCalendarSkeleton(name, a.Lang, first, zone); err != nil {
					err = cli.BadInput("there is no time zone %q in %d; use an IANA name, such as Europe/London", zone, first)
				}
			}
			return text, fmt.Sprintf("calendar show %d --calendar ", first), err
		})
	a.Flags(c).Add(&first, "--from YEAR", "Start with this year; the calendar covers two years, or ten with --zone")
	a.Flags(c).Add(&zone, "--zone ZONE", "Use this time zone, such as Europe/London, and leave out the holidays of Viet Nam")
	return c
}

// districtNewCmd writes a small district that uses the procedures and the calendar in the current folder. Without them it
// uses certified copies and the national calendar.
func districtNewCmd(a *app) *cobra.Command {
	return a.newStarterVerb(a.Say("Create NAME.yaml with a starter district that uses the procedures and calendar in this folder"),
		func(name, calendar string, isPlain bool) ([]byte, string, error) {
			var runs []*procedure.Definition
			for _, file := range yamlFiles(".") {
				b, _ := os.ReadFile(file) // an unreadable file is no procedure
				if d, _, faults := source.Parse(file, b); faults.Err() == nil && d.Name != "" {
					runs = append(runs, d)
				}
			}
			switch {
			case !isPlain:
				return procedures.DistrictSkeleton(name, a.Lang, calendar, runs...), "district load ", nil
			case len(runs) == 0:
				return nil, "", cli.BadInput("this folder has no procedure, and the built-in procedures are Vietnamese; create one with motcua procedure new")
			}
			return procedures.PlainDistrictSkeleton(name, calendar, runs...), "district load ", nil
		})
}

// newStarterVerb is newFileCommand for a file that depends on the country. That is told by a calendar, whose name skeleton
// gets. isPlain asks for a starter in English that has nothing of Viet Nam.
func (a *app) newStarterVerb(short string, skeleton func(name, calendar string, isPlain bool) ([]byte, string, error)) *cobra.Command {
	var chosen string
	c := a.newFileCommand(short, func(name string) ([]byte, string, error) {
		cal, err := loadCalendar(cmp.Or(chosen, calendarInFolder(), "vietnam"))
		if err != nil {
			return nil, "", err
		}
		return skeleton(name, cal.Name(), a.Lang.Known() != i18n.VI && !cal.Zone().IsVietnam())
	})
	a.Flags(c).Add(&chosen, "--calendar NAME|FILE", "Write the file for the country of this calendar, such as england (default: the calendar in this folder, or vietnam)")
	return c
}

// calendarInFolder returns the file of a calendar that a district file in the current folder can name, or "".
func calendarInFolder() (found string) {
	for _, file := range yamlFiles(".") {
		b, _ := os.ReadFile(file) // an unreadable file is no calendar
		if c, err := source.Calendar(file, b); err == nil && c.Name()+".yaml" == file {
			found = file
		}
	}
	return found
}

// newFileCommand builds the command `new` of a noun. The function skeleton returns the file's text and the command to suggest
// next.
func (a *app) newFileCommand(short string, skeleton func(name string) (text []byte, next string, err error)) *cobra.Command {
	return &cobra.Command{
		Use:   "new NAME",
		Short: short,
		Args:  cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			name := strings.TrimSuffix(args[0], ".yaml")
			if !validName.MatchString(name) || len(name) > 64 {
				return cli.BadInput("invalid name %q; use lower-case letters, digits and -, such as «certified-copy»", name)
			}
			text, next, err := skeleton(name)
			if err != nil {
				return err
			}
			file := name + ".yaml"
			if err := writeNew(file, text); err != nil {
				return err
			}
			message := a.Say("wrote ") + file + a.Say("; next: motcua ") + next + file
			return a.PrintEither(map[string]string{"file": file}, message+"\n")
		},
	}
}

// writeNew writes a file, unless it exists.
func writeNew(file string, text []byte) error {
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return cli.BadInput("file %q already exists and was not overwritten", file)
	}
	if err != nil {
		return cli.WriteError(file, err)
	}
	_, err = f.Write(text)
	err = errors.Join(err, f.Close())
	return cli.WriteError(file, err)
}
