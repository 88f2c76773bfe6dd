package main

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/calendar"
)

// calendarDue holds the flags of `motcua calendar due`, which computes when a time limit ends. The calendar function
// loads the working calendar that --calendar selects.
type calendarDue struct {
	*app
	dueQuestion
	n        int64
	file     *string
	calendar func(context.Context) (*calendar.Calendar, error)
}

func calendarDueCmd(app *app) *cobra.Command {
	due := &calendarDue{app: app, dueQuestion: dueQuestion{OnSupplement: new("resume")}}
	cmd := &cobra.Command{
		Use:   "due",
		Short: app.Tr("Compute a deadline and show how it was counted"),
		Example: `  motcua calendar due --rule working_days --n 3 --start 2026-11-20T16:00
  motcua calendar due --rule same_day --cutoff 15:00 --start 2026-08-21T15:20
  motcua calendar due --rule working_days --n 7 --start 2026-08-18T10:00 --pause 2026-08-22T16:00..2026-08-26T09:00
  motcua calendar due --file - < questions.jsonl`,
		Args: cobra.NoArgs,
		RunE: due.run,
	}

	var rules []string
	for _, r := range calendar.Rules {
		rules = append(rules, r.Name)
	}

	flags := app.Flags(cmd)
	flags.Add(&due.Rule, "--rule RULE", "Count by this rule: %s", strings.Join(rules, ", "))
	flags.Add(&due.n, "--n N", "Count N days, hours or other units; not needed for same_day")
	flags.Add(&due.Start, "--start TIME", "Start counting at this time")
	flags.Add(due.parsePause, "--pause FROM..TO", "Pause the count from FROM to TO; omit TO if it is still paused (repeatable)")
	flags.Add(&due.Cutoff, "--cutoff HH:MM", "Set the daily cut-off time, such as 15:00; if --start is at or after the cut-off, counting begins on a later day")
	flags.Add(due.OnSupplement, "--on-supplement resume|restart", "After a pause, continue the count where it stopped (resume) or count from zero (restart)")
	flags.Add(&due.file, "--file FILE", "Read queries from FILE as JSON lines; - is standard input")

	cli.Complete(cmd, "rule", rules...)
	cli.Complete(cmd, "on-supplement", "resume", "restart")
	due.calendar = calendarFlag(app, cmd)
	return cmd
}

func (d *calendarDue) parsePause(typed string) error {
	switch from, to, ok := strings.Cut(typed, ".."); {
	case !ok:
		return cli.BadInput("invalid pause %q; expected FROM..TO or FROM..", typed)
	case to == "":
		d.Pauses = append(d.Pauses, []*string{&from, nil})
	default:
		d.Pauses = append(d.Pauses, []*string{&from, &to})
	}
	return nil
}

// run computes and prints the due date that the flags describe or, with --file, one due date for each line of the file.
// It checks for --rule and --start itself, because they are required only without --file.
func (d *calendarDue) run(cmd *cobra.Command, _ []string) error {
	cal, err := d.calendar(cmd.Context())
	if err != nil {
		return err
	}
	if d.file != nil {
		return d.answerFile(cmd, cal)
	}

	if d.Rule == nil {
		return cli.MissingFlag("--rule")
	}
	if d.Start == nil {
		return cli.MissingFlag("--start")
	}
	// Set N only if --n was given. Flags.Add can leave an omitted string flag nil, but not an omitted number.
	if cmd.Flags().Changed("n") {
		d.N = &d.n
	}
	return d.PrintResult(d.Answer(cal))
}

// answerFile implements `motcua calendar due --file`. Each line of the file is a JSON object that describes a time
// limit and its start. For each line, answerFile prints the due date as one line of JSON.
func (d *calendarDue) answerFile(cmd *cobra.Command, cal *calendar.Calendar) error {
	for _, other := range []string{"rule", "n", "start", "pause", "cutoff", "on-supplement"} {
		if cmd.Flags().Changed(other) {
			return cli.BadInput("--file cannot be used with --%s", other)
		}
	}

	return d.AnswerLines(*d.file, func(line []byte) (any, error) {
		question, err := parseDueQuestion(line)
		if err != nil {
			return nil, err
		}
		return question.Answer(cal)
	})
}
