package main

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/procedures"
)

// draft is the procedure that `motcua serve --demo FILE` runs, with the district that was generated for it.
type draft struct {
	machine  *procedure.Machine
	calendar *calendar.Calendar
	district source.File
}

// suggestDemo returns the error for a command that takes no argument, but may have been given a procedure to run.
func suggestDemo(arg string) error {
	file := "FILE"
	if isYAML(arg) {
		file = cli.ShellQuote(arg)
	}
	return cli.BadInput("unexpected argument %q; to try a procedure, run motcua serve --demo %s", arg, file)
}

func (s *serve) checkArguments(cmd *cobra.Command, args []string) error {
	if len(args) > 0 && !s.Demo {
		return suggestDemo(args[0])
	}
	return cobra.MaximumNArgs(1)(cmd, args)
}

// chooseDraft sets s.draft if args name a procedure.
func (s *serve) chooseDraft(args []string, hasDBFlag bool) (err error) {
	switch {
	case len(args) == 0 && s.calendar != "":
		return cli.BadInput("--calendar needs --demo FILE; other districts name their calendar in their district file")
	case len(args) == 0:
		return nil
	case hasDBFlag:
		return cli.BadInput("--demo FILE runs in memory and saves nothing, so omit --db; to put the procedure in force, use motcua catalogue adopt FILE")
	}

	s.Backups = "" // the environment may name the folder of a real server
	s.draft, err = readDraft(args[0], s.calendar)
	return err
}

// readDraft reads a procedure and a calendar, each given as a file or by a built-in name. calendarName may be empty.
func readDraft(file, calendarName string) (*draft, error) {
	parsed, err := readProcedure(file)
	if err != nil {
		return nil, err
	}
	machine := parsed.machine
	if slices.Equal(machine.Open.By, []string{procedure.ByParent}) {
		return nil, cli.BadInput("“%s” cannot run alone, because only a parent case can open it; run the procedure that lists it under opens", machine.Name)
	}

	folder := filepath.Dir(file)
	cal, err := loadCalendar(cmp.Or(calendarName, calendarInFolder(folder), calendarInFolder("."), "vietnam"))
	if err != nil {
		return nil, err
	}

	others := firstOf(lookupInFolder(folder), procedures.Load)
	district, err := enginetest.District(machine.Name, cal.Name(), func(name string) ([]byte, error) {
		if name == machine.Name { // the folder may hold other versions too
			return parsed.text, nil
		}
		return others(name)
	})
	if err != nil {
		return nil, err
	}
	return &draft{machine: machine, calendar: cal, district: district}, nil
}

// start returns the time at which the demo's clock starts: the next opening time from the beginning of today. If the
// procedure is not in force then, it uses the procedure's first or last working day.
func (d *draft) start(now time.Time) time.Time {
	cal := d.calendar
	legal := d.machine.Legal

	day := max(cal.DateOf(now), legal.From)
	if legal.To != 0 {
		day = min(day, cal.DateOf(cal.LastOpen(cal.Midnight(legal.To+1))))
	}
	return cal.NextOpen(cal.Midnight(day))
}

// openDraft opens an engine that runs s.draft. The store must be empty and have a virtual clock.
func (s *serve) openDraft(
	ctx context.Context, st store.Store, attachments store.Attachments, log *slog.Logger,
) (*engine.Engine, error) {
	eng, err := openEngine(ctx, engine.Config{
		Store:       st,
		SystemClock: s.Now,
		Attachments: attachments,
		Calendars:   func(string) (*calendar.Calendar, error) { return s.draft.calendar, nil },
		Language:    s.Lang,
		Log:         log,
		Plugins:     append(plugins(notification.Config{}, nil), &audit.Plugin{Release: thisRelease()}),
	})
	if err != nil {
		return nil, err
	}
	if err := eng.Advance(ctx, s.draft.start(s.Now())); err != nil {
		return nil, err
	}

	files := []source.File{s.draft.district}
	if _, err := admin.For(eng.Operator()).LoadDistricts(ctx, files, admin.LoadOptions{}); err != nil {
		return nil, err
	}
	return eng, s.describeDraft(ctx, eng.Operator())
}

// describeDraft says which calendar the demo uses, and which steps of the procedure or its children need a program.
func (s *serve) describeDraft(ctx context.Context, operator *engine.Client) error {
	fmt.Fprintln(s.Err, s.Tr("Trying “%s” with the calendar %s. Nothing is saved; press Ctrl-C to stop.",
		s.draft.machine.Title, s.draft.calendar.Name()))

	catalogue, err := operator.Procedures(ctx)
	if err != nil {
		return err
	}
	for _, listed := range catalogue.Procedures {
		published, err := operator.Procedure(ctx, listed.Procedure, listed.Version)
		if err != nil {
			return err
		}
		for _, note := range render.DemoNotes(published.Machine, s.Lang) {
			fmt.Fprintln(s.Err, note)
		}
	}
	return nil
}
