package main

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/eventlog"
	"github.com/motcua/motcua/engine/i18n"
)

// logAnalyse holds the flags of `motcua eventlog analyse`. Flags that need no parsing are stored directly in the
// embedded AnalysisRequest.
type logAnalyse struct {
	*app
	eventlog.AnalysisRequest
	missing, order, calendar, indicators string
	mapFile, casesFile, findingsFile     string
}

func logAnalyseCmd(app *app) *cobra.Command {
	analyse := &logAnalyse{app: app, missing: "skip", order: "time", indicators: "logs"}
	analyse.Top = 10

	cmd := &cobra.Command{
		Use:   "analyse FILE",
		Short: app.Tr("Measure loops and waiting times in an event log"),
		Long: app.Tr("Measure how the cases in another system's event log move between units, and how long they wait. FILE " +
			"is\nXES, CSV, .xlsx or OCEL 2.0 (JSON), optionally compressed with gzip; - is standard input.\n\nEvents are " +
			"sorted by time. Ties keep their order in the file, or are reversed if the file lists the newest\n" +
			"event first. Consecutive events of one unit form a visit. A handover is a change of unit, a return\n" +
			"is a visit to a unit that held the case before, and ping-pong is the pattern A-B-A. These patterns " +
			"do not\nprove misconduct, because the procedure may require them.\n\nWithout --unit, units are read " +
			"from org:group if the log has that attribute. --findings runs motcua's own\ndetectors (ping-pong and " +
			"idle), and writes each finding with the events that prove it."),
		Example: "  motcua eventlog analyse receipt.xes.gz --unit org:group --unit org:resource --missing own\n" +
			"  motcua eventlog analyse cases.csv --case-column id --activity step --time-column at --unit office --cases out.csv",
		Args:    cobra.ExactArgs(1),
		PreRunE: analyse.completeRequest,
		RunE:    analyse.run,
	}

	flags := app.Flags(cmd)
	flags.Add(&analyse.UnitNames, "--unit KEY", "Read each event's unit from the attribute KEY, or with the rule named KEY in the mapping file (repeatable)")
	flags.Add(&analyse.ActorKey, "--actor KEY", "Also measure handovers between people, reading each person from this attribute")
	flags.Add(&analyse.calendar, "--calendar NAME|FILE", "Count working time by this calendar (default: the calendar in the mapping file, or weekdays)")
	flags.Add(&analyse.mapFile, "--map FILE", "Read further options from this mapping file")

	flags = flags.Under("Choose the output")
	// Both flags select one case, and differ only in how run prints it.
	flags.Add(&analyse.Only, "--case CASE", "Show only this case, visit by visit")
	flags.Add(&analyse.Only, "--thread CASE", "Draw the path of this case through the units as SVG")
	cmd.MarkFlagsMutuallyExclusive("thread", "case")
	flags.Range(&analyse.Top, 0, cli.Unlimited, "--top N", "Show N lines of each list in the text output")
	flags.Add(&analyse.casesFile, "--cases FILE", "Write a CSV file with one row for each case and each --unit")
	flags.Add(&analyse.findingsFile, "--findings FILE", "Write findings to FILE as JSON lines")
	flags.Add(&analyse.indicators, "--indicators NAME|FILE", "Detect the findings for --findings with this set of indicators")

	flags = flags.Under("Read the log")
	flags.Add(&analyse.ActivityKey, "--activity KEY", "Read activities from this attribute (default: concept:name)")
	flags.Add(&analyse.Repeats, "--lifecycle VALUE", "When counting repeated activities, count only events with this lifecycle:transition value")
	flags.Choice(&analyse.missing, "--missing skip|break|own", `Choose how to treat an event that has no unit: skip ignores the event, break splits the case's sequence of units at the event, and own treats "no unit" as a separate unit`)
	flags.Choice(&analyse.order, "--order file|time", "Order events as in the file, or by time")
	flags.Add(&analyse.CaseColumn, "--case-column COLUMN", "Read case ids from this CSV column (default: case:concept:name). For OCEL, name the object type that represents a case (default: case, or the log's only object type)")
	flags.Add(&analyse.TimeColumn, "--time-column COLUMN", "Read timestamps from this CSV column (default: time:timestamp). A timestamp without a UTC offset is read in the calendar's time zone")
	flags.Add(&analyse.StartColumn, "--start-column COLUMN", "Read each activity's start time from this CSV column; each row then gives two events, a start and a completion")
	flags.Add(analyse.parseTimeFormat, "--time-format FORMAT", "Parse CSV dates in this format, such as mm/dd/yyyy (default: detected, day before month)")
	return cmd
}

func (l *logAnalyse) parseTimeFormat(typed string) error {
	order, ok := eventlog.ParseDateOrder(typed)
	if ok {
		l.Dates = &order
	} else if typed != "" {
		return cli.BadInput("--time-format must contain day, month and year, such as dd/mm/yyyy")
	}
	return nil
}

// completeRequest finishes l.AnalysisRequest before an event log is analysed. It converts the flags that were stored as
// text, and loads the mapping file, the calendar and the detection rules that the flags name.
func (l *logAnalyse) completeRequest(cmd *cobra.Command, args []string) (err error) {
	if l.JSON && cmd.Flags().Changed("thread") {
		return cli.BadInput("--thread draws a picture and cannot be used with --json; use --case with --json instead")
	}

	l.File = args[0]
	l.FileOrder = l.order == "file"
	l.Missing = missingPolicies[l.missing]

	if l.mapFile != "" {
		text, err := cli.ReadFile(l.mapFile)
		if err != nil {
			return err
		}
		if l.Mapping, err = eventlog.ParseMapping(l.mapFile, text); err != nil {
			return err
		}
	}

	if l.Calendar, err = l.Mapping.LoadCalendar(l.calendar, loadCalendar); err != nil {
		return err
	}
	// The indicators are needed only for --findings.
	if l.findingsFile != "" {
		l.Indicators, err = loadIndicators(l.indicators)
	}
	return err
}

// missingPolicies maps the values of the flag --missing to their meanings. An imported event log may have events that
// do not say which unit did the work, and the flag chooses how to treat them.
var missingPolicies = map[string]eventlog.MissingPolicy{
	"skip":  eventlog.SkipMissing,
	"break": eventlog.BreakAtMissing,
	"own":   eventlog.MissingAsUnit,
}

func (l *logAnalyse) run(cmd *cobra.Command, _ []string) (err error) {
	var page eventlog.AnalysisPage
	if l.findingsFile == "" {
		page, err = l.analyse()
	} else { // write each finding as soon as it is found
		err = cli.WriteFile(l.findingsFile, func(w io.Writer) (err error) {
			lines := cli.NewJSONEncoder(w)
			l.Finding = func(f eventlog.Finding) error { return cli.WriteError(l.findingsFile, lines.Encode(f)) }
			page, err = l.analyse()
			return err
		})
	}
	if err != nil {
		return err
	}

	// Times that cannot be parsed do not stop the analysis. Warn about the first of them.
	if unreadable := page.Times.First; unreadable != nil {
		fmt.Fprintln(l.Err, l.File+": "+unreadable.Text().In(l.Lang))
	}
	for _, units := range page.Units {
		if units.Alike[0] != "" {
			fmt.Fprintln(l.Err, l.Tr("Warning: “%s” and “%s” are counted as two units. If they are one, correct the log, or join them under values in a mapping file.", units.Alike[0], units.Alike[1]))
		}
	}
	for _, sheet := range page.UnreadSheets {
		fmt.Fprintln(l.Err, l.Tr("Warning: the sheet %q was not read. If it has events too, put the rows of all sheets into one.", sheet))
	}
	for _, column := range page.UnusedTimes {
		fmt.Fprintln(l.Err, l.Tr("Warning: the column %q contains timestamps but was not used. If each row has a start time and an end time, name their columns with --start-column and --time-column.", column))
	}

	// --thread and --case set the same field, so check which flag was given.
	if !cmd.Flags().Changed("thread") {
		return l.Print(page)
	}
	svg, err := l.DrawThread(page, l.Lang)
	if err != nil {
		return err
	}
	_, err = fmt.Fprint(l.Out, render.StandaloneTimeline(svg))
	return err
}

// analyse reads and analyses the event log, and returns the report to print. If --cases was given, it also writes the
// figures of each case to that CSV file.
func (l *logAnalyse) analyse() (page eventlog.AnalysisPage, err error) {
	var table *eventlog.CaseTable
	if l.casesFile != "" {
		// The table buffers its rows in temporary files. Report their errors under the file name given with --cases.
		if table, err = eventlog.NewCaseTable(l.UnitRules()); err != nil {
			return eventlog.AnalysisPage{}, cli.WriteError(l.casesFile, err)
		}
		defer table.Close()
		l.Row = func(rule int, row eventlog.CaseRow) error {
			return cli.WriteError(l.casesFile, table.AddRow(rule, row))
		}
	}

	page, err = l.readLog()
	if err != nil {
		return eventlog.AnalysisPage{}, err
	}

	if table == nil { // --cases was not given
		return page, nil
	}
	// The --unit flag can be repeated, and each value produces its own rows. The rows arrive interleaved, but the file
	// groups them by value, so it can only be written at the end.
	err = cli.WriteFile(l.casesFile, func(w io.Writer) error {
		return cli.WriteError(l.casesFile, table.Write(w, page.Figures))
	})
	if err != nil {
		return eventlog.AnalysisPage{}, err
	}
	return page, nil
}

// readLog opens the event log and analyses it, showing a progress bar meanwhile.
func (l *logAnalyse) readLog() (eventlog.AnalysisPage, error) {
	in, size, err := l.OpenInput(l.File)
	if err != nil {
		return eventlog.AnalysisPage{}, err
	}
	defer in.Close()

	bar := l.ByteProgress(size, l.Tr("Reading the log"))
	defer bar.Done()
	page, err := l.Analyse(bar.Reader(in))
	if err != nil {
		return eventlog.AnalysisPage{}, l.withFileName(err)
	}
	return page, nil
}

// withFileName adds the event log's file name to an error from the analysis. It returns a [cli.ExitError] unchanged,
// because such an error already has its final message and exit status.
func (l *logAnalyse) withFileName(err error) error {
	if _, isFinal := errors.AsType[*cli.ExitError](err); isFinal {
		return err
	}
	// A translated error is already worded for the user, so only prefix it with the file's name.
	if translated, ok := errors.AsType[i18n.Error](err); ok {
		return cli.BadInput("%s: %v", l.File, translated.Text())
	}
	return cli.ReadError(l.File, err)
}
