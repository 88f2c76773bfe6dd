package main

import (
	"cmp"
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
	failOn                               int
}

func logCheckCmd(a *app) *cobra.Command {
	l := &logCheck{app: a, failOn: -1}
	cmd := &cobra.Command{
		Use:   "check FILE --procedure FILE|PROCEDURE",
		Short: a.Say("Check the cases of an XES log against a procedure and report deviations"),
		Long: a.Say(`Check whether the cases in another system's event log conform to a procedure. FILE is XES or XES.gz; - is
standard input. Each case is replayed at its recorded times, up to its last event.

An event counts as at most one deviation, and the check then continues from the state that the log
shows. Timed moves are reported as missed, but are not made. The rules by, not_by and needs are checked
only if the mapping file names an attribute for them.

The exit status is 1 if there are more deviations than --fail-on allows.`),
		Example: "  motcua eventlog check receipt.xes.gz --procedure environmental-permit-receipt",
		Args:    cobra.ExactArgs(1),
		RunE:    l.run,
	}
	fl := a.Flags(cmd)
	fl.Add(&l.procedure, "--procedure FILE|PROCEDURE", "Check against this built-in procedure or file")
	fl.Add(&l.mapping, "--mapping FILE", "Use this mapping file (default: NAME.mapping.yaml next to the procedure)")
	fl.Add(&l.calendar, "--calendar NAME|FILE", "Use this calendar instead of the mapping's")
	fl.Add(&l.offset, "--offset OFFSET", "Use this UTC offset, such as +01:00, instead of the mapping's")
	fl.Range(&l.failOn, 0, cli.Unlimited, "--fail-on N", "Exit with status 1 if there are more than N deviations")
	return cmd
}

func (l *logCheck) run(_ *cobra.Command, args []string) error {
	if l.procedure == "" {
		return cli.MissingFlag("--procedure")
	}
	r, err := readProcedure(l.procedure)
	if err != nil {
		return err
	}
	m, err := l.readMapping(r.machine)
	if err != nil {
		return err
	}
	if l.offset != "" {
		offset, ok := calendar.ParseOffset(l.offset)
		if !ok {
			return cli.BadInput("--offset must be a UTC offset like +01:00")
		}
		m.Offset = &offset
	}
	cal, err := m.LoadCalendar(l.calendar, loadCalendar)
	if err != nil {
		return err
	}
	var report eventlog.Conformance
	err = l.readLog(args[0], l.Say("Checking"), func(in io.Reader) (err error) {
		report, err = eventlog.CheckConformance(in, args[0], r.machine, *m, cal)
		if _, isUnreadable := errors.AsType[*eventlog.Error](err); err != nil && !isUnreadable {
			return cli.Failed(err, "cannot check the log")
		}
		return err
	})
	if err != nil {
		return err
	}
	if err := l.Print(report); err != nil || l.failOn < 0 || report.Total() <= l.failOn {
		return err
	}
	return cli.ErrRejected
}

// readMapping reads the file of --mapping, or else the mapping next to the procedure's file, or else the shipped one.
func (l *logCheck) readMapping(p *procedure.Machine) (*eventlog.Mapping, error) {
	name := l.mapping
	sibling := strings.TrimSuffix(l.procedure, filepath.Ext(l.procedure)) + ".mapping.yaml"
	if name == "" && isFile(l.procedure) && isFile(sibling) {
		name = sibling
	}
	var b []byte
	var err error
	if name != "" {
		if b, err = cli.ReadFile(name); err != nil {
			return nil, err
		}
	} else if b, err = procedures.Mapping(p.Name); err != nil {
		return nil, cli.BadInput("procedure %q has no mapping; pass --mapping FILE", p.Name)
	}
	m, err := eventlog.ParseMapping(cmp.Or(name, p.Name+".mapping.yaml"), b)
	if err != nil {
		return nil, err
	}
	return m, m.Check(p)
}
