package main

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

// scenarioSuffix ends the name of every scenario file.
const scenarioSuffix = "scenario.txt"

// procedureTest implements `motcua procedure test`.
type procedureTest struct {
	*app
	update bool
}

func procedureTestCmd(app *app) *cobra.Command {
	test := &procedureTest{app: app}
	cmd := &cobra.Command{
		Use:   "test FOLDER|FILE...",
		Short: app.Tr("Run scenarios that check a procedure's due dates, refusals and loops"),
		Long: app.Tr(`Run scenarios in memory, and compare their results with the expected ones. In a folder and its
subfolders, every file whose name ends in scenario.txt is run. Keep a scenario beside its procedure.

A command is a line with a date, a time, a role and an event. It must be accepted, unless a refusal is
written below it. The lines show, loops, findings and charge examine the case. Expected results are
indented. motcua procedure new NAME writes an example.

The exit status is 1 if a result differs, and 2 if a scenario is missing, empty or cannot be run.`),
		Example: "  motcua procedure test .\n  motcua procedure test permit.scenario.txt --update",
		Args:    cobra.MinimumNArgs(1),
		RunE:    test.run,
	}

	app.Flags(cmd).Add(&test.update, "--update", "Write the actual results into the scenarios, but never add, change or remove a refusal")
	return cmd
}

func (t *procedureTest) run(cmd *cobra.Command, args []string) error {
	report := scenarioReport{Scenarios: []scenarioResult{}}
	for _, arg := range args {
		files, err := findScenarios(arg)
		if err != nil {
			report.add(scenarioResult{File: arg, err: err})
		}

		folder := arg
		if !isFolder(arg) {
			folder = filepath.Dir(arg)
		}
		// A folder of procedures may keep its scenarios in subfolders.
		shared := firstOf(lookupInFolderWith(readWithin(folder), folder), procedures.Load)
		for _, file := range files {
			report.add(t.check(cmd.Context(), folder, file, shared))
		}
	}

	for i, result := range report.Scenarios {
		if result.err != nil {
			t.PrintError(cli.BadInput("%v", i18n.ErrorText(result.err)))
			report.Scenarios[i].Error = i18n.ErrorText(result.err).In(t.Lang)
		}
	}
	if err := t.PrintEither(report, report.Text(t.Lang)); err != nil {
		return err
	}

	switch {
	case report.Errors > 0:
		return cli.ErrBadInput
	case report.Failed > 0:
		return cli.ErrRejected
	}
	return nil
}

// findScenarios returns the scenario files in a folder and its subfolders, or path itself if it is not a folder.
func findScenarios(path string) (files []string, err error) {
	if !isFolder(path) {
		if isYAML(path) {
			return nil, cli.BadInput("%q is not a scenario; name its folder, or a file whose name ends in scenario.txt", path)
		}
		return []string{path}, nil
	}

	err = fs.WalkDir(os.DirFS(path), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return cli.ReadError(filepath.Join(path, name), err)
		}
		isHidden := name != "." && strings.HasPrefix(entry.Name(), ".")
		switch {
		case isHidden && entry.IsDir():
			return fs.SkipDir
		case !isHidden && !entry.IsDir() && strings.HasSuffix(name, scenarioSuffix):
			files = append(files, filepath.Join(path, name))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if len(files) == 0 {
		return nil, cli.BadInput("the folder %q has no scenario; write one in a file such as permit.scenario.txt, or see --help", path)
	}
	return files, nil
}

// check runs one scenario, and touches no file outside the tested folder. Procedures that are not beside the scenario
// come from shared.
func (t *procedureTest) check(ctx context.Context, folder, file string, shared source.Lookup) scenarioResult {
	read := readWithin(folder)
	text, err := read(file) // this also keeps --update from writing through a link that leads out
	if err != nil {
		return scenarioResult{File: file, err: err}
	}
	diffs, updated, err := enginetest.Check(ctx, file, text, enginetest.Config{
		Folder:     folder,
		Procedures: firstOf(lookupInFolderWith(read, filepath.Dir(file)), shared),
		Calendars:  procedures.Calendar,
		Language:   t.Lang,
	})
	result := scenarioResult{File: file, Differences: diffs, err: err}
	if err != nil {
		return result
	}

	result.canUpdate = len(diffs) > 0 && updated != nil
	if t.update && result.canUpdate {
		result.err = cli.WriteFile(file, func(w io.Writer) error {
			_, err := w.Write(updated)
			return err
		})
		result.IsUpdated = result.err == nil
	}
	return result
}

// scenarioReport is the output of `motcua procedure test`. An updated scenario counts as passed.
type scenarioReport struct {
	Scenarios []scenarioResult `json:"scenarios"`
	Passed    int              `json:"passed"`
	Failed    int              `json:"failed"`
	Errors    int              `json:"errors"`
}

type scenarioResult struct {
	File        string                  `json:"file"`
	Differences []enginetest.Difference `json:"differences,omitempty"`
	IsUpdated   bool                    `json:"updated,omitempty"`
	Error       string                  `json:"error,omitempty"`

	err       error
	canUpdate bool
}

func (r *scenarioReport) add(result scenarioResult) {
	r.Scenarios = append(r.Scenarios, result)
	switch {
	case result.err != nil:
		r.Errors++
	case len(result.Differences) > 0 && !result.IsUpdated:
		r.Failed++
	default:
		r.Passed++
	}
}

// Text returns the differences and a verdict for each scenario. It leaves errors to the caller.
func (r *scenarioReport) Text(lang i18n.Lang) string {
	out := render.NewPrinter(lang)
	for _, result := range r.Scenarios {
		for _, diff := range result.Differences {
			printDifference(out, result.File, diff)
		}

		switch {
		case result.err != nil:
		case result.IsUpdated:
			out.Line("%s", out.Tr("updated %s", result.File))
		case len(result.Differences) == 0:
			out.Line("%s", out.Tr("ok %s", result.File))
		case result.canUpdate:
			out.Line("%s", out.Tr("FAIL %s (- expected, + actual). If the actual results are right, add --update.", result.File))
		default:
			out.Line("%s", out.Tr("FAIL %s (- expected, + actual). It stopped here; correct the command or its refusal by hand.", result.File))
		}
	}

	if len(r.Scenarios) > 1 {
		out.Line("\n%s", out.Tr("%d passed, %d failed, %d could not be run", r.Passed, r.Failed, r.Errors))
	}
	return out.String()
}

func printDifference(out *render.Printer, file string, diff enginetest.Difference) {
	out.Line("%s:%d: %s", file, diff.Line, diff.Text)
	for _, result := range diff.Expected {
		out.Line("  - %s", result)
	}
	for _, result := range diff.Actual {
		out.Line("  + %s", result)
	}
	for _, hint := range diff.Hints {
		out.Line("    %s", hint)
	}
}

// starterCommands is the scenario of a starter procedure, without the results that depend on the calendar.
const starterCommands = `calendar %[1]s

%[2]s %[3]s open %[4]s applicant_name="An" doc:application
show
%[2]s signer %[5]s
  refused not_yours
%[2]s officer %[5]s
show
`

// starterScenario returns a passing scenario for the named starter procedure, whose file must have been written.
func (a *app) starterScenario(ctx context.Context, name string, place starterPlace) ([]byte, error) {
	desk := "one-stop"
	submit := "submit doc:draft"
	if place.isPlain {
		desk = "desk"
		submit = "recommend"
	}

	// Start today, unless the calendar does not cover the time limits from there.
	cal := place.calendar
	day := cal.DateOf(a.Now())
	if !cal.Covers(day) || !cal.Covers(day+60) {
		day = cal.Data().From
	}
	at := cal.Local(cal.NextOpen(cal.Midnight(day))).Format("02/01/2006 15:04")

	calendarName, err := calendarForScenario(name, place.calendarName)
	if err != nil {
		return nil, err
	}
	if strings.Contains(calendarName, " ") {
		calendarName = `"` + calendarName + `"`
	}
	script := a.Tr(`# A test of %s. Run it with: motcua procedure test .
# A command is DATE TIME ROLE EVENT, with any inputs. Indented lines are the expected results.
# To check more, add a line show, loops or findings, and let --update write its results.`, name+".yaml") + "\n" +
		fmt.Sprintf(starterCommands, calendarName, at, desk, name, submit)

	config := enginetest.Config{Calendars: procedures.Calendar}
	_, updated, err := enginetest.Check(ctx, name+"."+scenarioSuffix, []byte(script), config)
	if err != nil {
		return nil, err
	}
	if updated == nil { // the calendar caused a refusal, which the first test will show to the user
		return []byte(script), nil
	}
	return updated, nil
}

// calendarForScenario returns the name by which the starter scenario of a procedure refers to a calendar. A scenario
// cannot read a file outside the current folder, so such a calendar is copied to PROCEDURE.calendar.yaml.
func calendarForScenario(procedure, calendarName string) (string, error) {
	if _, err := procedures.Calendar(calendarName); err == nil {
		return calendarName, nil
	}
	if _, err := readWithin(".")(calendarName); err == nil {
		return calendarName, nil
	}

	text, err := cli.ReadFile(calendarName)
	if err != nil {
		return "", err
	}
	copied := procedure + ".calendar.yaml"
	return copied, writeNew(copied, text)
}
