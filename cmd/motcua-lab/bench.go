package main

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/motcua-lab/internal/bench"
)

func benchCmd(a *cli.App) *cobra.Command {
	o := bench.Options{Time: time.Second, Rounds: 3, Cases: 9000, Program: "motcua", Pending: 1_000_000, Storm: 100_000, Events: 500_000}
	stores, districts, callers := "sqlite,postgres", "1,20,200", "1,16,64,256"
	var timers bool
	c := &cobra.Command{
		Use:   "bench",
		Short: a.Say("Đo tốc độ, bên cạnh giới hạn của chính kho lưu", "Measure speed, beside what the store itself allows"),
		Long: a.Say(`Đo cả động cơ (điều kiện, đồng hồ, chuỗi băm) trên SQLite và PostgreSQL, bên cạnh mức trần: cùng những dòng ấy, ghi bằng một câu lệnh
chuẩn bị sẵn, mỗi lần một giao dịch, 16 kết nối. Tỷ lệ luôn tính với mức trần của cùng vòng đo; giá trị giữa, kèm thấp nhất và cao nhất.
Không có --db thì tự dựng một máy chủ PostgreSQL tạm (cần cài sẵn) và một tệp SQLite tạm. Có --db postgres://… thì đo cơ sở dữ liệu ấy, phải trống.
Với --city thì chỉ đo motcua serve trên thành phố ấy, 4 người gọi, trừ khi có --districts, --callers, --events.`,
			`Measures the whole engine (guards, clocks, chain) on SQLite and PostgreSQL, beside the ceiling: the same rows, written by one prepared
statement, each a commit of its own, over 16 connections. A ratio is to the ceiling of the same round; the median, with lowest and highest.
Without --db it starts a throw-away PostgreSQL server (which must be installed) and makes a temporary SQLite file. With --db postgres://…
it measures that database, which must be empty.
With --city only motcua serve on that city is measured, by 4 callers, unless --districts, --callers or --events ask for more.`),
		Example: "  motcua-lab bench\n" +
			"  motcua-lab bench --store postgres --districts 20 --time 5s --json\n" +
			"  motcua-lab bench --store postgres --districts 20 --timers\n" +
			"  motcua-lab bench --store postgres --districts 20 --history 1000000\n" +
			"  motcua-lab bench --city 6000000 --steady 1m --program ./motcua",
		Args: cobra.NoArgs,
	}
	f := a.Flags(c)
	f.Add(&stores, "--store NAME,...", "đo trên: sqlite, postgres", "measure on: sqlite, postgres")
	f.Add(&districts, "--districts N,...", "trải việc lên bấy nhiêu địa phương", "spread the load over so many districts")
	f.Add(&callers, "--callers N,...", "bấy nhiêu người gọi cùng lúc", "so many callers at a time")
	f.Add(&o.Time, "--time DURATION", "mỗi bên đo bao lâu trong một vòng", "how long each contender runs in a round")
	f.Add(&o.Rounds, "--rounds N", "số vòng", "rounds")
	f.Add(&o.Cases, "--cases N", "số hồ sơ được chuyển", "cases that are moved")
	f.Add(&o.History, "--history N", "trước đó ghi bấy nhiêu mục nhật ký của hồ sơ đã xong", "write so many journal entries of closed cases first")
	f.Add(&o.City, "--city N", "đo motcua serve trên một thành phố 120 địa phương có bấy nhiêu hồ sơ cũ; 0: không đo",
		"measure motcua serve on a city of 120 districts with so many cases of the past; 0: not")
	f.Add(&o.Program, "--program FILE", "chương trình motcua để chạy (với --city)", "the motcua that is started (with --city)")
	f.Add(&o.Steady, "--steady DURATION", "rồi cho máy chủ ấy làm việc bấy lâu, theo dõi bộ nhớ (với --city)",
		"then keep that server at work for so long, and watch its memory (with --city)")
	f.Add(&timers, "--timers", "đo cả hạn giờ", "measure timers, too")
	f.Add(&o.Pending, "--pending N", "hồ sơ đang chờ hạn xa (với --timers)", "cases waiting for an instant far away (with --timers)")
	f.Add(&o.Storm, "--storm N", "hồ sơ đến hạn cùng lúc (với --timers)", "cases due at one instant (with --timers)")
	f.Add(&o.Events, "--events N", "đo việc đọc nhật ký ngoài dài bấy nhiêu sự kiện, và nhật ký của ta; 0: không đo",
		"measure the reading of a foreign log of so many events, and of our journals; 0: not")
	c.RunE = cli.Interruptible(func(c *cobra.Command, _ []string) error {
		var err error
		given := c.Flags().Changed
		if o.City > 0 && !given("callers") {
			callers = "4" // callers never pause, so four exceed the load of a city
		}
		if o.City > 0 && !given("events") {
			o.Events = 0
		}
		if o.City == 0 || given("districts") {
			if o.Districts, err = parseNumbers("--districts", districts, 1, 1000); err != nil {
				return err
			}
		}
		if o.Callers, err = parseNumbers("--callers", callers, 1, 4096); err != nil {
			return err
		}
		if o.Stores, err = parseStores(a, given("store"), given("db"), stores); err != nil {
			return err
		}
		if given("db") {
			o.URL = a.DB
		}
		if !timers {
			o.Pending = 0
		}
		if o.Time < 10*time.Millisecond || o.Rounds < 1 || o.Cases < 512 || o.History < 0 || o.Steady < 0 ||
			o.City != 0 && o.City < 120 || o.Events != 0 && o.Events < 1000 || timers && (o.Pending < 100 || o.Storm < 100) {
			return cli.BadInput("--time ít nhất 10ms, --rounds ít nhất 1, --cases ít nhất 512, --pending và --storm ít nhất 100, --events là 0 hoặc ít nhất 1000, --city là 0 hoặc ít nhất 120",
				"--time is at least 10ms, --rounds at least 1, --cases at least 512, --pending and --storm at least 100, --events 0 or at least 1000, --city 0 or at least 120")
		}
		if o.City > 0 { // fail now, not after minutes of filling the database
			if _, err := exec.LookPath(o.Program); err != nil {
				return cli.BadInput("không có chương trình %q để chạy; go build ./cmd/motcua, rồi --program ./motcua",
					"there is no program %q to start; go build ./cmd/motcua, then --program ./motcua", o.Program)
			}
		}
		return runBench(c.Context(), a, o)
	})
	return c
}

// parseNumbers parses the comma-separated numbers of a flag.
func parseNumbers(flag, list string, least, most int) (all []int, err error) {
	for word := range strings.SplitSeq(list, ",") {
		n, err := strconv.Atoi(strings.TrimSpace(word))
		if err != nil || n < least || n > most {
			return nil, cli.BadInput("%s cần các số từ %d đến %d, cách nhau dấu phẩy: %q",
				"%s needs numbers from %d to %d with commas between: %q", flag, least, most, list)
		}
		all = append(all, n)
	}
	return all, nil
}

// parseStores returns the stores to measure. The booleans tell whether --store and --db were given.
func parseStores(a *cli.App, hasStore, hasDB bool, list string) (all []string, err error) {
	if hasDB && !cli.IsPostgres(a.DB) {
		return nil, cli.BadInput("bench đo SQLite trong tệp tạm; --db chỉ nhận postgres://…",
			"bench measures SQLite in a temporary file; --db takes postgres://… only")
	}
	if hasDB && !hasStore {
		return []string{"postgres"}, nil
	}
	for word := range strings.SplitSeq(list, ",") {
		word = strings.TrimSpace(word)
		if word != "sqlite" && word != "postgres" {
			return nil, cli.BadInput("không có kho %q; dùng sqlite, postgres", "no store %q; use sqlite, postgres", word)
		}
		all = append(all, word)
	}
	return all, nil
}

func runBench(ctx context.Context, a *cli.App, o bench.Options) error {
	bar := a.Progress(-1, a.Say("Đo", "Measuring"))
	defer bar.Done()
	o.Progress = bar.Update
	r, err := bench.Run(ctx, o)
	bar.Done()
	switch {
	case errors.Is(err, bench.ErrInUse):
		return cli.NotEmptyError(a.DB)
	case errors.Is(err, bench.ErrNoPostgres):
		return cli.Failed(err, "chưa cài PostgreSQL trên máy này; cài đặt, hoặc dùng --db, hoặc --store sqlite",
			"PostgreSQL is not installed here; install it, or use --db, or --store sqlite")
	case err != nil:
		return cli.Failed(cli.RedactError(a.DB, err), "không đo được", "cannot measure")
	}
	if a.JSON {
		return a.PrintJSON(r)
	}
	return printBench(a, &r)
}

// printBench prints the report as tables, one row per contender.
func printBench(a *cli.App, r *bench.Report) error {
	var b strings.Builder
	m := &r.Machine
	fmt.Fprintf(&b, "%s, %d %s, %s, %s; %s\n", m.CPU, m.Cores, a.Say("lõi", "cores"), m.OS, m.Go, strings.Join(m.Stores, ", "))
	fmt.Fprintln(&b, a.Say("Mức trần = 1 là chính kho lưu ghi cùng những dòng ấy, 16 người gọi. Số trong ngoặc: thấp nhất đến cao nhất.",
		"The ceiling = 1 is the store itself writing the same rows, 16 callers. In brackets: lowest to highest."))
	heading := ""
	var w *tabwriter.Writer
	for i := range r.Rows {
		row := &r.Rows[i]
		if at := fmt.Sprintf(a.Say("%s, %d địa phương", "%s, %d districts"), row.Store, row.Districts); at != heading {
			if w != nil {
				w.Flush()
			}
			heading = at
			fmt.Fprintf(&b, "\n%s\n", heading)
			w = tabwriter.NewWriter(&b, 0, 0, 2, ' ', tabwriter.AlignRight)
			fmt.Fprintln(w, a.Say("\tngười gọi\ttỷ lệ\t\tmỗi giây\tgiao dịch\tdòng\tWAL byte\tCPU µs\tp50 ms\tp99 ms\t",
				"\tcallers\tratio\t\tper second\tcommits\trows\tWAL bytes\tCPU µs\tp50 ms\tp99 ms\t"))
		}
		name := map[string]string{
			"ceiling": a.Say("mức trần", "ceiling"), "engine": a.Say("động cơ", "engine"),
		}[row.Contender]
		fmt.Fprintf(w, "%s\t%d\t%.2f\t(%.2f–%.2f)\t%.0f\t%s\t%s\t%s\t%s\t%.1f\t%.1f\t\n",
			name, row.Callers, row.Ratio, row.RatioLowest, row.RatioHighest, row.PerSecond,
			formatOptional(row.Commits, 3), formatOptional(row.Rows, 2), formatOptional(row.WAL, 0), formatOptional(row.CPU, 0), row.P50, row.P99)
	}
	if w != nil {
		w.Flush()
	}
	for i := range r.Timers {
		t := &r.Timers[i]
		fmt.Fprintf(&b, a.Say("\n%s, hạn giờ: %d hồ sơ đang chờ, %d đến hạn cùng lúc nổ hết trong %.1f s (%.0f mỗi giây).\n",
			"\n%s, timers: %d cases pending; %d due at one instant fired in %.1f s (%.0f a second).\n"),
			t.Store, t.Pending, t.Storm, t.Seconds, t.PerSecond)
		fmt.Fprintf(&b, a.Say("Một lượt quét không có gì: %.2f ms trước, %.2f ms sau",
			"A sweep that finds nothing: %.2f ms before, %.2f ms after"), t.EmptyBefore, t.EmptyAfter)
		if t.EmptyHeld != nil {
			fmt.Fprintf(&b, a.Say(", %.2f ms khi có báo cáo cũ giữ ảnh chụp", ", %.2f ms while a report holds an old snapshot"), *t.EmptyHeld)
		}
		fmt.Fprintf(&b, a.Say("; cả một vòng của động cơ: %.2f ms.\n", "; a whole round of the engine: %.2f ms.\n"), t.Round)
	}
	for i := range r.Served {
		printServed(a, &b, &r.Served[i])
	}
	printReading(a, &b, r.Reading)
	_, err := a.Out.Write([]byte(b.String()))
	return err
}

// printServed prints the server's latencies, one row per query.
func printServed(a *cli.App, b *strings.Builder, s *bench.ServerResult) {
	fmt.Fprintf(b, a.Say("\n%s, motcua serve: %d địa phương, %d hồ sơ, trong đó %d chuyển được; trả lời lần đầu sau %.1f s",
		"\n%s, motcua serve: %d districts, %d cases, of which %d can be moved; first answer after %.1f s"),
		s.Store, s.Districts, s.Summaries, s.Cases, s.FirstAnswer)
	if s.Peak != nil {
		fmt.Fprintf(b, a.Say("; nhiều nhất %d MB bộ nhớ", "; %d MB of memory at most"), *s.Peak/1_000_000)
	}
	b.WriteString("\n")
	w := tabwriter.NewWriter(b, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, a.Say("\tqua\tngười gọi\tmỗi giây\tp50 ms\tp99 ms\t", "\tover\tcallers\tper second\tp50 ms\tp99 ms\t"))
	for _, x := range s.Latencies {
		fmt.Fprintf(w, "%s\t%s\t%d\t%.0f\t%.1f\t%.1f\t\n", x.Question, x.Over, x.Callers, x.PerSecond, x.P50, x.P99)
	}
	w.Flush()
	for _, m := range s.Memory {
		fmt.Fprintf(b, a.Say("sau %4.0f s, %d yêu cầu: heap %d MB, bộ nhớ %d MB\n", "after %4.0f s, %d requests: heap %d MB, resident %d MB\n"),
			m.Seconds, m.Requests, m.Heap/1_000_000, m.Resident/1_000_000)
	}
	if s.Behind != nil {
		fmt.Fprintf(b, a.Say("tổng quan tính đủ mọi hồ sơ %.0f s sau đó\n", "the overview told of all cases %.0f s later\n"), *s.Behind)
	}
}

func printReading(a *cli.App, b *strings.Builder, r *bench.ReadResult) {
	if r == nil {
		return
	}
	fmt.Fprintf(b, a.Say("\nĐọc nhật ký tìm dấu hiệu cần kiểm tra: %.0f mục mỗi giây (chỉ áp dụng vào hồ sơ: %.0f).\n",
		"\nJournals read for findings: %.0f entries a second (only applied to the case: %.0f).\n"), r.Folded, r.Applied)
	fmt.Fprintf(b, a.Say("Nhật ký XES nén, %d sự kiện, ra số liệu: %.2f s, gấp %.2f lần chỉ giải nén và tìm thẻ (%.2f s)",
		"A compressed XES log of %d events to figures: %.2f s, %.2f times what decompressing and finding tags takes (%.2f s)"),
		r.Events, r.Seconds, r.Ratio, r.Floor)
	if r.Peak != nil {
		fmt.Fprintf(b, a.Say("; nhiều nhất %d MB bộ nhớ", "; %d MB of memory at most"), *r.Peak/1_000_000)
	}
	b.WriteString(".\n")
}

// formatOptional formats a value that the store may not report.
func formatOptional(v *float64, digits int) string {
	if v == nil {
		return "·"
	}
	return fmt.Sprintf("%.*f", digits, *v)
}
