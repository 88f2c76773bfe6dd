package main

import (
	"cmp"
	"errors"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/eventlog"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// logCmd groups the verbs for event logs of other systems.
func logCmd(a *app) *cobra.Command {
	return cli.Group("log", a.Say("Nhật ký của hệ thống khác: đo việc chuyển qua chuyển lại, đối chiếu với thủ tục",
		"Logs of other systems: measure how work goes round, check it against a procedure"),
		logAnalyseCmd(a), logCheckCmd(a))
}

// logError adds the file's name to an error from reading a log.
func logError(file string, err error) error {
	if _, isFinal := errors.AsType[*cli.ExitError](err); isFinal {
		return err
	}
	if translated, ok := errors.AsType[i18n.Error](err); ok {
		return cli.BadInput("%s: %v", "%s: %v", file, translated.Text())
	}
	return cli.ReadError(file, err)
}

// logCalendar returns the named calendar, or else the mapping's, or else plain weekdays. It applies the mapping's
// offset. The mapping may be nil.
func logCalendar(name string, m *eventlog.Mapping) (*calendar.Calendar, error) {
	m = cmp.Or(m, &eventlog.Mapping{})
	cal, err := loadCalendar(cmp.Or(name, m.Calendar, "weekdays"))
	if err != nil || m.Offset == nil || *m.Offset == cal.Offset() {
		return cal, err
	}
	d := cal.Data()
	d.Offset = *m.Offset
	return calendar.New(d)
}
