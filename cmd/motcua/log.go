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

// logCmd is `motcua log`: event logs that other systems wrote.
func logCmd(a *app) *cobra.Command {
	return cli.Group("log", a.Say("Nhật ký của hệ thống khác: đo việc chuyển qua chuyển lại, đối chiếu với thủ tục", "Logs of other systems: measure how work goes round, check it against a procedure"),
		logAnalyseCmd(a), logCheckCmd(a))
}

// inFile names the file in which something is wrong.
func inFile(file string, err error) error {
	var t interface{ Text() i18n.Text }
	if errors.As(err, &t) {
		return cli.BadInput(file+": "+t.Text().VI, file+": "+t.Text().EN)
	}
	return cli.ReadError(file, err)
}

// logCalendar is the calendar named, else that of the mapping, which may be nil, else plain
// weekdays. It has the mapping's offset.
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
