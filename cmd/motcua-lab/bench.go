package main

import (
	"context"
	"errors"
	"os/exec"
	"strconv"
	"strings"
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
	return a.Print(&r)
}
