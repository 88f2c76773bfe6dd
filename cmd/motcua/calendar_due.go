package main

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view"
)

type dueFlags struct {
	rule, start, cutoff, onSupplement, file string
	n                                       int64
	pauses                                  []string
	calendar                                *string
}

func calendarDueCmd(a *app) *cobra.Command {
	f := dueFlags{onSupplement: "resume"}
	cmd := &cobra.Command{
		Use:   "due",
		Short: a.Say("Tính hạn của một thời hạn, kèm chứng minh", "When a limit is due, with the proof"),
		Example: `  motcua calendar due --rule working_days --n 3 --start 2026-11-20T16:00
  motcua calendar due --rule same_day --cutoff 15:00 --start 2026-08-21T15:20
  motcua calendar due --rule working_days --n 7 --start 2026-08-18T10:00 --pause 2026-08-22T16:00..2026-08-26T09:00
  motcua calendar due --file - < questions.jsonl`,
		Args: cobra.NoArgs,
	}
	var rules []string
	for _, r := range calendar.Rules {
		rules = append(rules, r.Name)
	}
	fl := a.Flags(cmd)
	fl.Add(&f.rule, "--rule RULE", "cách tính: "+strings.Join(rules, ", "), "how to count: "+strings.Join(rules, ", "))
	fl.Add(&f.n, "--n N", "số lượng, từ 1; same_day không cần", "how many, at least 1; none for same_day")
	fl.Add(&f.start, "--start TIME", "thời điểm bắt đầu", "the instant of the start")
	fl.Add(&f.pauses, "--pause FROM..TO", "quãng dừng TỪ..ĐẾN, hoặc TỪ.. nếu chưa kết thúc; lặp lại được",
		"a pause FROM..TO, or FROM.. while still open; repeatable")
	fl.Add(&f.cutoff, "--cutoff HH:MM", "giờ chốt, như 15:00", "cut-off, such as 15:00")
	fl.Add(&f.onSupplement, "--on-supplement resume|restart", "sau khi dừng: resume (tính tiếp) hoặc restart (tính lại)", "after a pause: resume or restart")
	fl.Add(&f.file, "--file FILE", "đọc câu hỏi dạng dòng JSON từ TỆP, - là đầu vào chuẩn", "read questions as JSON lines from FILE, - for standard input")
	cli.Complete(cmd, "rule", rules...)
	cli.Complete(cmd, "on-supplement", "resume", "restart")
	f.calendar = calendarFlag(a, cmd)
	cmd.RunE = func(c *cobra.Command, _ []string) error {
		cal, err := a.findCalendar(c.Context(), *f.calendar)
		if err != nil {
			return err
		}
		if c.Flags().Changed("file") {
			for _, other := range []string{"rule", "n", "start", "pause", "cutoff", "on-supplement"} {
				if c.Flags().Changed(other) {
					return cli.BadInput("--file không đi với --%s", "--file does not go with --%s", other)
				}
			}
			return a.AnswerLines(f.file, func(line []byte) (any, error) {
				q, err := view.ParseDueQuestion(line)
				if err != nil {
					return nil, err
				}
				return q.Answer(cal)
			})
		}
		q, err := f.question(c.Flags().Changed)
		if err != nil {
			return err
		}
		return a.PrintResult(q.Answer(cal))
	}
	return cmd
}

// question builds the question from the flags. The function given reports whether a flag was set.
func (f *dueFlags) question(given func(string) bool) (view.DueQuestion, error) {
	q := view.DueQuestion{Rule: &f.rule, Start: &f.start, OnSupplement: &f.onSupplement}
	for _, need := range []string{"rule", "start"} {
		if !given(need) {
			return q, cli.MissingFlag("--" + need)
		}
	}
	if given("n") {
		q.N = &f.n
	}
	if given("cutoff") {
		q.Cutoff = &f.cutoff
	}
	for _, s := range f.pauses {
		switch from, to, found := strings.Cut(s, ".."); {
		case !found:
			return q, cli.BadInput("quãng dừng %q không đọc được; viết TỪ..ĐẾN hoặc TỪ..",
				"pause %q is not understood; write FROM..TO or FROM..", s)
		case to == "":
			q.Pauses = append(q.Pauses, []*string{&from, nil})
		default:
			q.Pauses = append(q.Pauses, []*string{&from, &to})
		}
	}
	return q, nil
}
