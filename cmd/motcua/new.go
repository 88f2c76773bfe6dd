package main

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

var validName = regexp.MustCompile(`^[a-z][a-z0-9]*(-[a-z0-9]+)*$`)

// skeletonFunc generates the text of a starter file for a command such as `motcua procedure new`. The second result is
// the command to suggest afterwards, such as "procedure lint "; the caller appends the file's name.
type skeletonFunc func(name string) (text []byte, next string, err error)

// starterPlace is the country for which a starter file is written. It is inferred from a working calendar.
type starterPlace struct {
	calendar     *calendar.Calendar
	calendarName string // a built-in name, or a file
	isPlain      bool   // the file must be in English, and contain nothing specific to Viet Nam
}

// procedureNewCmd builds `motcua procedure new`, which writes a commented starter procedure that passes lint, and a
// scenario that tests it.
func procedureNewCmd(app *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "new NAME",
		Short: app.Tr("Create NAME.yaml with a starter procedure, and a scenario that tests it"),
		Args:  cobra.ExactArgs(1),
	}
	var chosen string
	app.addStarterCalendarFlag(cmd, &chosen)

	cmd.RunE = func(cmd *cobra.Command, args []string) error { return app.newProcedure(cmd.Context(), args[0], chosen) }
	return cmd
}

func (a *app) newProcedure(ctx context.Context, arg, calendarName string) error {
	name, err := starterName(arg)
	if err != nil {
		return err
	}
	place, err := a.starterPlace(calendarName)
	if err != nil {
		return err
	}

	file := name + ".yaml"
	text := procedures.Skeleton(name, a.Lang)
	if place.isPlain {
		text = procedures.PlainSkeleton(name)
	}
	if err := writeNew(file, text); err != nil {
		return err
	}
	written := map[string]string{"file": file}
	message := a.wroteStarter(file, "procedure lint ")

	if scenario := name + "." + scenarioSuffix; !pathExists(scenario) {
		script, err := a.starterScenario(ctx, name, place)
		if err != nil {
			return err
		}
		if err := writeNew(scenario, script); err != nil {
			return err
		}
		written["scenario"] = scenario
		message += a.wroteStarter(scenario, "procedure test ")
	}

	demo := "motcua serve --demo " + file
	if calendarName != "" {
		demo += " --calendar " + cli.ShellQuote(calendarName)
	}
	return a.PrintEither(written, message+a.Tr("to try it in a browser: %s", demo)+"\n")
}

// districtNewCmd builds `motcua district new`, which writes the configuration file for a small starter district. The
// district uses the procedures and the calendar in the current folder, or else built-in Vietnamese defaults.
//
// The built-in procedures do not suit other countries. To get an English file for another country, the user must first
// put a procedure in the folder.
func districtNewCmd(app *app) *cobra.Command {
	var chosen string
	cmd := app.newFileCommand(app.Tr("Create NAME.yaml with a starter district that uses the procedures and calendar in this folder"),
		func(name string) ([]byte, string, error) {
			place, err := app.starterPlace(chosen)
			if err != nil {
				return nil, "", err
			}

			calendar := place.calendar.Name()
			definitions := proceduresInFolder()
			if !place.isPlain {
				return procedures.DistrictSkeleton(name, app.Lang, calendar, definitions...), "district load ", nil
			}

			if len(definitions) == 0 {
				return nil, "", cli.BadInput("this folder has no procedure, and the built-in procedures are Vietnamese; create one with motcua procedure new NAME")
			}
			return procedures.PlainDistrictSkeleton(name, calendar, definitions...), "district load ", nil
		})
	cmd.Long = cmd.Short + ".\n" + app.Tr("The district is independent. For a province with two wards, see motcua district load --help.")

	app.addStarterCalendarFlag(cmd, &chosen)
	return cmd
}

// proceduresInFolder returns the procedures in the current folder that parse without errors.
func proceduresInFolder() (found []*procedure.Definition) {
	for _, file := range yamlFiles(".") {
		text, _ := cli.ReadFile(file) // an unreadable file is skipped below
		definition, _, diags := source.Parse(file, text)
		if diags.Err() == nil && definition.Name != "" {
			found = append(found, definition)
		}
	}
	return found
}

// starterPlace returns the country of the named calendar. If calendarName is empty, it uses a calendar in the current
// folder, or else Viet Nam's.
func (a *app) starterPlace(calendarName string) (starterPlace, error) {
	calendarName = cmp.Or(calendarName, calendarInFolder("."), "vietnam")
	cal, err := loadCalendar(calendarName)
	if err != nil {
		return starterPlace{}, err
	}
	isPlain := a.Lang.Known() != i18n.VI && !cal.Zone().IsVietnam()
	return starterPlace{calendar: cal, calendarName: calendarName, isPlain: isPlain}, nil
}

func (a *app) addStarterCalendarFlag(cmd *cobra.Command, chosen *string) {
	a.Flags(cmd).Add(chosen, "--calendar NAME|FILE", "Use this calendar, and the conventions of its country, such as england (default: the calendar in this folder, or vietnam)")
}

// calendarInFolder returns the path of a working calendar's file in folder, or "" if there is none. A calendar called
// NAME counts only if its file is NAME.yaml, because that is where a district's configuration looks for it.
func calendarInFolder(folder string) (found string) {
	for _, file := range yamlFiles(folder) {
		text, _ := cli.ReadFile(file) // an unreadable file is skipped below
		cal, err := source.Calendar(file, text)
		if err != nil {
			continue
		}
		if filepath.Base(file) == cal.Name()+".yaml" {
			found = file
		}
	}
	return found
}

// newFileCommand builds a "new NAME" subcommand, such as `motcua district new`, with the given one-line help. The
// subcommand generates a starter file with the given function, writes it as NAME.yaml, and suggests what to run next.
// It never overwrites a file.
func (a *app) newFileCommand(short string, skeleton skeletonFunc) *cobra.Command {
	return &cobra.Command{
		Use:   "new NAME",
		Short: short,
		Args:  cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			name, err := starterName(args[0])
			if err != nil {
				return err
			}

			text, next, err := skeleton(name)
			if err != nil {
				return err
			}
			file := name + ".yaml"
			if err := writeNew(file, text); err != nil {
				return err
			}

			return a.PrintEither(map[string]string{"file": file}, a.wroteStarter(file, next))
		},
	}
}

func starterName(arg string) (string, error) {
	name := strings.TrimSuffix(arg, ".yaml")
	// The name is also used inside the file, where a procedure's name is limited to 64 characters.
	if !validName.MatchString(name) || len(name) > 64 {
		return "", cli.BadInput("invalid name %q; use lower-case letters, digits and -, such as “certified-copy”", name)
	}
	return name, nil
}

// wroteStarter returns the line that announces file, and suggests running the command next on it.
func (a *app) wroteStarter(file, next string) string {
	return a.Tr("wrote ") + file + a.Tr("; next: motcua ") + next + file + "\n"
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
