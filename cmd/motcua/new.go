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

// skeletonFunc generates the text of a starter file for a command such as `motcua procedure new`. The second result is
// the command to suggest afterwards, such as "procedure lint "; the caller appends the file's name.
type skeletonFunc func(name string) (text []byte, next string, err error)

// starterFunc generates the text of a starter file whose content depends on the country. Its results are as for
// [skeletonFunc]. The second argument names the country's working calendar. If isPlain is true, the file must be in
// English and contain nothing specific to Viet Nam.
type starterFunc func(name, calendar string, isPlain bool) (text []byte, next string, err error)

// procedureNewCmd builds `motcua procedure new`, which writes a commented starter procedure that passes lint.
func procedureNewCmd(app *app) *cobra.Command {
	return app.newStarterCommand(app.Tr("Create NAME.yaml with a starter procedure"),
		func(name, _ string, isPlain bool) ([]byte, string, error) {
			if isPlain {
				return procedures.PlainSkeleton(name), "procedure lint ", nil
			}
			return procedures.Skeleton(name, app.Lang), "procedure lint ", nil
		})
}

// calendarNewCmd builds `motcua calendar new`, which writes a starter working calendar. By default the calendar covers
// two years, and has the holidays of Viet Nam. With another country's --zone, it covers ten years, and the user must
// fill in the holidays.
func calendarNewCmd(app *app) *cobra.Command {
	firstYear := wallClock().Year()
	var zone string
	skeleton := func(name string) ([]byte, string, error) {
		next := fmt.Sprintf("calendar show %d --calendar ", firstYear)
		// Treat Viet Nam's own zone as the default, so that the user still gets its holidays.
		if zone != "" && zone != "Asia/Ho_Chi_Minh" && zone != "Asia/Saigon" {
			// The rest of the file is a fixed template, so an error can only come from the zone or the year.
			text, err := procedures.ZonedCalendarSkeleton(name, app.Lang, firstYear, zone)
			if err != nil {
				return nil, "", cli.BadInput("cannot create a calendar for the time zone %q and the year %d; check the year, and use an IANA zone name, such as Europe/London", zone, firstYear)
			}
			return text, next, nil
		}

		// This fails if the national calendar does not cover a year, and that year's holidays cannot be predicted.
		text, err := procedures.CalendarSkeleton(name, app.Lang, firstYear)
		if err != nil {
			return nil, "", cli.BadInput("there is no built-in list of holidays for %d and the following year; choose another year with --from", firstYear)
		}
		return text, next, nil
	}

	cmd := app.newFileCommand(app.Tr("Create NAME.yaml with a starter working calendar"), skeleton)
	app.Flags(cmd).Add(&firstYear, "--from YEAR", "Start the calendar in this year; the calendar covers two years, or ten years if you give --zone")
	app.Flags(cmd).Add(&zone, "--zone ZONE", "Use this time zone, such as Europe/London, and leave out the holidays of Viet Nam")
	return cmd
}

// districtNewCmd builds `motcua district new`, which writes the configuration file for a small starter district. The
// district uses the procedures and the calendar in the current folder, or else built-in Vietnamese defaults.
//
// The built-in procedures do not suit other countries. To get an English file for another country, the user must first
// put a procedure in the folder.
func districtNewCmd(app *app) *cobra.Command {
	return app.newStarterCommand(app.Tr("Create NAME.yaml with a starter district that uses the procedures and calendar in this folder"),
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
		text, _ := os.ReadFile(file) // an unreadable file is skipped below
		definition, _, diags := source.Parse(file, text)
		if diags.Err() == nil && definition.Name != "" {
			found = append(found, definition)
		}
	}
	return found
}

// newStarterCommand builds a "new NAME" subcommand that writes a starter file, such as `motcua procedure new`. The
// first argument is the subcommand's one-line help.
//
// The file's content depends on the country, which is inferred from a working calendar. The subcommand uses the
// calendar named by --calendar, or else a calendar in the current folder, or else Viet Nam's. If neither the country
// nor the user's language is Vietnamese, it asks the starter function for a plain English file.
func (a *app) newStarterCommand(short string, starter starterFunc) *cobra.Command {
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

// calendarInFolder returns the name of a working calendar's file in the current folder, or "" if there is none. A
// calendar called NAME counts only if its file is NAME.yaml, because that is where a district's configuration looks for
// it.
func calendarInFolder() (found string) {
	for _, file := range yamlFiles(".") {
		text, _ := os.ReadFile(file) // an unreadable file is skipped below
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

// newFileCommand builds a "new NAME" subcommand, such as `motcua calendar new`, with the given one-line help. The
// subcommand generates a starter file with the given function, writes it as NAME.yaml, and suggests what to run next.
// It never overwrites a file.
func (a *app) newFileCommand(short string, skeleton skeletonFunc) *cobra.Command {
	return &cobra.Command{
		Use:   "new NAME",
		Short: short,
		Args:  cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			name := strings.TrimSuffix(args[0], ".yaml")
			// The name is also used inside the file, where a procedure's name is limited to 64 characters.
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

// writeNew creates a file with the given text. It returns an error if the file already exists.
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
