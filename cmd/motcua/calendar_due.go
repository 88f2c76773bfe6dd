package main

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/calendar"
)

// calendarDue is `motcua calendar due`.
type calendarDue struct {
	*app
	dueQuestion
	n        int64
	file     *string
	calendar func(context.Context) (*calendar.Calendar, error)
}

func calendarDueCmd(a *app) *cobra.Command {
	d := &calendarDue{app: a, dueQuestion: dueQuestion{OnSupplement: new("resume")}}
	cmd := &cobra.Command{
		Use:   "due",
		Short: a.Say("Compute a deadline and show how it was counted"),
		Example: `  motcua calendar due --rule working_days --n 3 --start 2026-11-20T16:00
  motcua calendar due --rule same_day --cutoff 15:00 --start 2026-08-21T15:20
  motcua calendar due --rule working_days --n 7 --start 2026-08-18T10:00 --pause 2026-08-22T16:00..2026-08-26T09:00
  motcua calendar due --file - < questions.jsonl`,
		Args: cobra.NoArgs,
		RunE: d.run,
	}
	var rules []string
	for _, r := range calendar.Rules {
		rules = append(rules, r.Name)
	}
	fl := a.Flags(cmd)
	fl.Add(&d.Rule, "--rule RULE", "Count by this rule: %s", strings.Join(rules, ", "))
	fl.Add(&d.n, "--n N", "Count N days, hours or other units; not needed for same_day")
	fl.Add(&d.Start, "--start TIME", "Start counting at this time")
	fl.Add(d.parsePause, "--pause FROM..TO", "Pause the count from FROM to TO; omit TO if it is still paused (repeatable)")
	fl.Add(&d.Cutoff, "--cutoff HH:MM", "Apply this cut-off time, such as 15:00")
	fl.Add(d.OnSupplement, "--on-supplement resume|restart", "Resume or restart the count after a pause")
	fl.Add(&d.file, "--file FILE", "Read queries from FILE as JSON lines; - is standard input")
	cli.Complete(cmd, "rule", rules...)
	cli.Complete(cmd, "on-supplement", "resume", "restart")
	d.calendar = calendarFlag(a, cmd)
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

func (d *calendarDue) run(c *cobra.Command, _ []string) error {
	cal, err := d.calendar(c.Context())
	switch {
	case err != nil:
		return err
	case d.file != nil:
		return d.answerFile(c, cal)
	case d.Rule == nil:
		return cli.MissingFlag("--rule")
	case d.Start == nil:
		return cli.MissingFlag("--start")
	case c.Flags().Changed("n"):
		d.N = &d.n
	}
	return d.PrintResult(d.Answer(cal))
}

func (d *calendarDue) answerFile(c *cobra.Command, cal *calendar.Calendar) error {
	for _, other := range []string{"rule", "n", "start", "pause", "cutoff", "on-supplement"} {
		if c.Flags().Changed(other) {
			return cli.BadInput("--file cannot be used with --%s", other)
		}
	}
	return d.AnswerLines(*d.file, func(line []byte) (any, error) {
		q, err := parseDueQuestion(line)
		if err != nil {
			return nil, err
		}
		return q.Answer(cal)
	})
}
