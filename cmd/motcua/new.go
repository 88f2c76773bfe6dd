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

// skeletonFunc returns the text of a new file, and the command to suggest next, to which the file's name is appended.
type skeletonFunc func(name string) (text []byte, next string, err error)

// starterFunc is a [skeletonFunc] for a file that depends on the country, which the name of a calendar tells. isPlain
// asks for a file in English that has nothing of Viet Nam.
type starterFunc func(name, calendar string, isPlain bool) (text []byte, next string, err error)

// procedureNewCmd writes a commented procedure that passes lint.
func procedureNewCmd(app *app) *cobra.Command {
	return app.newStarterVerb(app.Tr("Create NAME.yaml with a starter procedure"),
		func(name, _ string, isPlain bool) ([]byte, string, error) {
			if isPlain {
				return procedures.PlainSkeleton(name), "procedure lint ", nil
			}
			return procedures.Skeleton(name, app.Lang), "procedure lint ", nil
		})
}

// calendarNewCmd writes a calendar of two years with the holidays of Viet Nam, or of ten without any for another zone.
func calendarNewCmd(app *app) *cobra.Command {
	firstYear := wallClock().Year()
	var zone string
	skeleton := func(name string) ([]byte, string, error) {
		next := fmt.Sprintf("calendar show %d --calendar ", firstYear)
		// Naming the zone of Viet Nam is the same as naming none, so that the user still gets its holidays.
		if zone != "" && zone != "Asia/Ho_Chi_Minh" && zone != "Asia/Saigon" {
			// The rest of the file is a fixed template, so a failure is put down to the zone and the year.
			text, err := procedures.ZonedCalendarSkeleton(name, app.Lang, firstYear, zone)
			if err != nil {
				return nil, "", cli.BadInput("there is no time zone %q in %d; use an IANA name, such as Europe/London", zone, firstYear)
			}
			return text, next, nil
		}

		// This fails for a year that the national calendar lacks, and for which no holidays can be proposed.
		text, err := procedures.CalendarSkeleton(name, app.Lang, firstYear)
		if err != nil {
			return nil, "", cli.BadInput("there is no built-in list of holidays for %d and the following year", firstYear)
		}
		return text, next, nil
	}

	cmd := app.newFileCommand(app.Tr("Create NAME.yaml with a starter working calendar"), skeleton)
	app.Flags(cmd).Add(&firstYear, "--from YEAR", "Start with this year; the calendar covers two years, or ten with --zone")
	app.Flags(cmd).Add(&zone, "--zone ZONE", "Use this time zone, such as Europe/London, and leave out the holidays of Viet Nam")
	return cmd
}

// districtNewCmd writes a small district that uses the procedures and the calendar in the current folder. The calendar
// defaults to the national one, and the procedures to certified copies, except that a plain file needs its own.
func districtNewCmd(app *app) *cobra.Command {
	return app.newStarterVerb(app.Tr("Create NAME.yaml with a starter district that uses the procedures and calendar in this folder"),
		func(name, calendar string, isPlain bool) ([]byte, string, error) {
			definitions := proceduresInFolder()
			if !isPlain {
				return procedures.DistrictSkeleton(name, app.Lang, calendar, definitions...), "district load ", nil
			}

			if len(definitions) == 0 {
				return nil, "", cli.BadInput("this folder has no procedure, and the built-in procedures are Vietnamese; create one with motcua procedure new")
			}
			return procedures.PlainDistrictSkeleton(name, calendar, definitions...), "district load ", nil
		})
}

// proceduresInFolder returns the procedures in the current folder that parse without errors.
func proceduresInFolder() (found []*procedure.Definition) {
	for _, file := range yamlFiles(".") {
		text, _ := os.ReadFile(file) // an unreadable file is no procedure
		definition, _, diags := source.Parse(file, text)
		if diags.Err() == nil && definition.Name != "" {
			found = append(found, definition)
		}
	}
	return found
}

// newStarterVerb is newFileCommand for a file that depends on the country.
func (a *app) newStarterVerb(short string, starter starterFunc) *cobra.Command {
	var chosen string
	cmd := a.newFileCommand(short, func(name string) ([]byte, string, error) {
		cal, err := loadCalendar(cmp.Or(chosen, calendarInFolder(), "vietnam"))
		if err != nil {
			return nil, "", err
		}
		isPlain := a.Lang.Known() != i18n.VI && !cal.Zone().IsVietnam()
		return starter(name, cal.Name(), isPlain)
	})

	a.Flags(cmd).Add(&chosen, "--calendar NAME|FILE", "Use this calendar, and the conventions of its country, such as england (default: the calendar in this folder, or vietnam)")
	return cmd
}

// calendarInFolder returns the file of a calendar that a district file in the current folder can name, or "".
func calendarInFolder() (found string) {
	for _, file := range yamlFiles(".") {
		text, _ := os.ReadFile(file) // an unreadable file is no calendar
		cal, err := source.Calendar(file, text)
		if err != nil {
			continue
		}
		if file == cal.Name()+".yaml" {
			found = file
		}
	}
	return found
}

// newFileCommand builds the command `new` of a noun, which writes the file that skeleton returns.
func (a *app) newFileCommand(short string, skeleton skeletonFunc) *cobra.Command {
	return &cobra.Command{
		Use:   "new NAME",
		Short: short,
		Args:  cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			name := strings.TrimSuffix(args[0], ".yaml")
			// The name also goes into the file, where a procedure's name may have at most 64 characters.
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

			message := a.Tr("wrote ") + file + a.Tr("; next: motcua ") + next + file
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
	return cli.WriteError(file, errors.Join(err, f.Close()))
}
