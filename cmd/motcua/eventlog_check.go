package main

import (
	"errors"
	"io"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/eventlog"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/procedures"
)

// logCheck is `motcua eventlog check`.
type logCheck struct {
	*app
	procedure, mapping, calendar, offset string
	failOn                               int // the most deviations that pass, or -1 for any number
}

func logCheckCmd(app *app) *cobra.Command {
	check := &logCheck{app: app, failOn: -1}
	cmd := &cobra.Command{
		Use:   "check FILE --procedure FILE|PROCEDURE",
		Short: app.Say("Check the cases of an XES log against a procedure and report deviations"),
		Long: app.Say(`Check whether the cases in another system's event log conform to a procedure. FILE is XES or XES.gz; - is
standard input. Each case is replayed at its recorded times, up to its last event.

An event counts as at most one deviation, and the check then continues from the state that the log
shows. Timed moves are reported as missed, but are not made. The rules by, not_by and needs are checked
only if the mapping file names an attribute for them.

The exit status is 1 if there are more deviations than --fail-on allows.`),
		Example: "  motcua eventlog check receipt.xes.gz --procedure environmental-permit-receipt",
		Args:    cobra.ExactArgs(1),
		RunE:    check.run,
	}

	flags := app.Flags(cmd)
	flags.Add(&check.procedure, "--procedure FILE|PROCEDURE", "Check against this built-in procedure or file")
	flags.Add(&check.mapping, "--mapping FILE", "Use this mapping file (default: NAME.mapping.yaml next to the procedure)")
	flags.Add(&check.calendar, "--calendar NAME|FILE", "Use this calendar instead of the mapping's")
	flags.Add(&check.offset, "--offset OFFSET", "Use this UTC offset, such as +01:00, instead of the mapping's")
	flags.Range(&check.failOn, 0, cli.Unlimited, "--fail-on N", "Exit with status 1 if there are more than N deviations")
	return cmd
}

func (l *logCheck) run(_ *cobra.Command, args []string) error {
	// Unlike a flag declared with Require, this also refuses --procedure "", which an unset shell variable gives.
	if l.procedure == "" {
		return cli.MissingFlag("--procedure")
	}
	parsed, err := readProcedure(l.procedure)
	if err != nil {
		return err
	}

	mapping, err := l.readMapping(parsed.machine)
	if err != nil {
		return err
	}
	if l.offset != "" {
		offset, ok := calendar.ParseOffset(l.offset)
		if !ok {
			return cli.BadInput("--offset must be a UTC offset like +01:00")
		}
		mapping.Offset = &offset
	}
	cal, err := mapping.LoadCalendar(l.calendar, loadCalendar)
	if err != nil {
		return err
	}

	var report eventlog.Conformance
	err = l.readLog(args[0], l.Say("Checking"), func(in io.Reader) (err error) {
		report, err = eventlog.CheckConformance(in, args[0], parsed.machine, *mapping, cal)
		if err == nil {
			return nil
		}
		if _, isUnreadable := errors.AsType[*eventlog.Error](err); isUnreadable {
			return err // readLog reports it as bad input
		}
		// Any other error is not known to be the log's fault. As an ExitError, readLog passes it on unchanged.
		return cli.Failed(err, "cannot check the log")
	})
	if err != nil {
		return err
	}

	if err := l.Print(report); err != nil {
		return err
	}
	if l.failOn >= 0 && report.Total() > l.failOn {
		return cli.ErrRejected
	}
	return nil
}

// readMapping reads the file of --mapping, or else the mapping next to the procedure's file, or else the shipped one.
func (l *logCheck) readMapping(machine *procedure.Machine) (*eventlog.Mapping, error) {
	file := l.mapping
	sibling := strings.TrimSuffix(l.procedure, filepath.Ext(l.procedure)) + ".mapping.yaml"
	// --procedure can also be the name of a built-in procedure, which has no file for a mapping to be next to.
	if file == "" && isFile(l.procedure) && isFile(sibling) {
		file = sibling
	}

	var text []byte
	var err error
	if file != "" {
		if text, err = cli.ReadFile(file); err != nil {
			return nil, err
		}
	} else {
		file = machine.Name + ".mapping.yaml"
		// Mapping fails only if none is shipped for this procedure.
		if text, err = procedures.Mapping(machine.Name); err != nil {
			return nil, cli.BadInput("procedure %q has no mapping; pass --mapping FILE", machine.Name)
		}
	}

	mapping, err := eventlog.ParseMapping(file, text)
	if err != nil {
		return nil, err
	}
	if err := mapping.Check(machine); err != nil {
		return nil, err
	}
	return mapping, nil
}
