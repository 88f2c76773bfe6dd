package main

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
)

// todayCommand is `motcua today`, which shows the lists that a district exports from official systems as one page.
type todayCommand struct {
	listReader
	now, format string
}

func todayCmd(app *app) *cobra.Command {
	t := &todayCommand{listReader: listReader{app: app}, format: "text"}
	cmd := &cobra.Command{
		Use:   "today [FILE|FOLDER...]",
		Short: app.Say("Show the daily report for case lists exported from other systems"),
		Long: app.Say(`Show which cases are overdue, which are due and who holds them, using the lists that other systems
export (.xlsx, .xls or .csv). The command needs no database, and no data leaves this machine.

Keep each day's list in the same folder to also see which cases are new, have moved or have stalled.
Without arguments, the command shows a sample.`),
		//i18n:keep sample
		Example: `  motcua today danh-sach-2026-12-17.xlsx
  motcua today "Danh sách" --format html > today.html
  motcua today "Danh sách" --column "Hạn xử lý=due"`,
		RunE: t.run,
	}

	flags := app.Flags(cmd)
	flags.Add(&t.now, "--at TIME", "Show the lists as of this time (default: 08:00 on the day of the latest list)")
	flags.Choice(&t.format, "--format text|html|message", "Write text, a web page, or a message for a group chat")
	t.addFlags(flags)
	return cmd
}

// run prints the daily report of the named lists, or of a sample if there are none. With a page or a message on
// standard output, the explanation that --explain asks for goes to standard error.
func (t *todayCommand) run(cmd *cobra.Command, names []string) error {
	// JSON is not among the choices of --format, so any format that the user typed contradicts --json, even text.
	if t.JSON && cmd.Flags().Changed("format") {
		return cli.BadInput("--json cannot be used with --format")
	}

	t.isOutputReserved = t.format != "text"
	daily, err := t.readDailyReport(names, t.now)
	if err != nil {
		return err
	}
	// A person could take the sample for real data. The note is only for them, so it is left out with --json, which is
	// for programs. It is deferred so that a long report does not scroll it away.
	if len(names) == 0 && !t.JSON {
		defer fmt.Fprintln(t.Err, t.Say("This is sample data of an invented ward. To see your own lists, run motcua today FOLDER."))
	}

	switch t.format {
	case "html":
		return daily.WritePage(t.Out, t.Lang)
	case "message":
		_, err = io.WriteString(t.Out, daily.ChatMessage(t.Lang))
		return err
	}
	return t.Print(daily)
}
