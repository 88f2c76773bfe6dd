package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// demo is `motcua demo` with its flags.
type demo struct {
	a                *app
	seed             uint64
	districts, weeks int
	keep             bool // --db was given
}

const (
	maxDistricts = 200
	maxWeeks     = 52
)

// demoRate is in how many of a hundred cases somebody misbehaves.
const demoRate = 25

func demoCmd(a *app) *cobra.Command {
	d := &demo{a: a}
	c := &cobra.Command{
		Use:   "demo",
		Short: a.Say("Một thành phố nhỏ, vài tuần làm việc mô phỏng", "A small city, some weeks of simulated work"),
		Long: a.Say(`Dựng một thành phố nhỏ trong cơ sở dữ liệu SQLite tạm, chạy các thủ tục thật qua vài tuần làm việc trên đồng hồ ảo,
rồi in: hồ sơ theo địa phương và trạng thái, hồ sơ quá hạn và ai đang xử lý, ba hồ sơ luân chuyển nhiều nhất.
Cùng một mã khởi tạo thì cùng một kết quả. Quá ba địa phương thì nhân bản các địa phương mẫu; ít hơn thì nơi còn lại chỉ trả lời.
Có --db (tệp, hoặc địa chỉ PostgreSQL, còn trống) thì giữ lại ở đó; MOTCUA_DB không được dùng. Tên người đều là bịa.`,
			`Builds a small city in a temporary SQLite database, runs the real procedures through some weeks of work on a virtual clock,
then prints cases by district and state, overdue ones with their holder, and the three most travelled cases.
The same seed gives the same text. More than three districts are copies of the samples; with fewer, the others only answer.
With --db (a file, or an address of PostgreSQL, still empty) it is kept there; MOTCUA_DB is not heeded. Names of people are invented.`),
		Example: "  motcua demo\n  motcua demo --seed 7 --db city.db\n  motcua demo --seed 7 --db postgres://motcua@localhost/city",
		Args:    cobra.NoArgs,
	}
	f := c.Flags()
	f.Uint64Var(&d.seed, "seed", 1, a.Say("mã khởi tạo: chọn câu chuyện", "chooses the story"))
	f.IntVar(&d.districts, "districts", 3, a.Say("số địa phương", "number of districts"))
	f.IntVar(&d.weeks, "weeks", 6, a.Say("số tuần làm việc", "weeks of work"))
	c.RunE = func(c *cobra.Command, _ []string) error {
		d.keep = c.Flags().Changed("db")
		if d.districts < 1 || d.districts > maxDistricts {
			return cli.BadInput("--districts phải từ 1 đến "+strconv.Itoa(maxDistricts), "--districts must be 1 to "+strconv.Itoa(maxDistricts))
		}
		if d.weeks < 1 || d.weeks > maxWeeks {
			return cli.BadInput("--weeks phải từ 1 đến "+strconv.Itoa(maxWeeks), "--weeks must be 1 to "+strconv.Itoa(maxWeeks))
		}
		ctx, stop := signal.NotifyContext(c.Context(), os.Interrupt)
		defer stop()
		err := d.run(ctx)
		if ctx.Err() != nil {
			return cli.Interrupted(ctx.Err())
		}
		return err
	}
	return c
}

// run makes the database, plays the story and prints what came of it.
func (d *demo) run(ctx context.Context) error {
	file := d.a.DB
	if !d.keep {
		folder, err := os.MkdirTemp("", "motcua-demo-")
		if err != nil {
			return cli.Failed("không tạo được thư mục tạm", "cannot make a temporary folder", err)
		}
		defer os.RemoveAll(folder)
		file = filepath.Join(folder, "city.db")
	}
	st, err := d.a.OpenEmptyStore(ctx, file)
	if err != nil {
		return err
	}
	defer st.Close()
	eng, err := city.NewEngine(ctx, st, nil, d.seed, procedures.Load)
	if err != nil {
		return cli.Failing(err)
	}
	tally, err := d.live(ctx, eng)
	if err != nil {
		return cli.Failing(err)
	}
	found, err := view.ShowCity(ctx, eng, d.a.Lang)
	if err != nil {
		return cli.Failing(err)
	}
	if err := d.a.Print(d.story(tally, found)); err != nil {
		return err
	}
	if !d.a.JSON {
		d.next(&found)
	}
	return nil
}

// live plays the story, with a bar on a terminal.
func (d *demo) live(ctx context.Context, eng *engine.Engine) (city.Stats, error) {
	files, err := city.SampleDistricts(d.districts)
	if err != nil {
		return city.Stats{}, err
	}
	scale, err := procedures.Framework("")
	if err != nil {
		return city.Stats{}, err
	}
	bar := d.a.Progress(int64(7*d.weeks), d.a.Say("Mô phỏng", "Simulating"))
	defer bar.Done()
	town, err := city.New(ctx, city.Config{
		Engine: eng, Procedures: procedures.Load, Seed: d.seed, From: city.Start, Weeks: d.weeks, Progress: bar.Set,
		Indicators: scale, Rate: demoRate,
	}, files)
	if err != nil {
		return city.Stats{}, err
	}
	return town.Run(ctx)
}

// story is what a demo tells: the city, and how it came about.
type story struct {
	Seed     uint64    `json:"seed"`
	Weeks    int       `json:"weeks"`
	From     time.Time `json:"from"`
	DB       *string   `json:"db"`       // null: it is gone
	Accepted int       `json:"accepted"` // commands
	Refused  int       `json:"refused"`
	Refusals []refusal `json:"refusals"` // the most frequent first
	view.City
	asked int // districts
}

type refusal struct {
	Code  string `json:"code"`
	Count int    `json:"count"`
}

func (d *demo) story(tally city.Stats, found view.City) story {
	s := story{Seed: d.seed, Weeks: d.weeks, From: city.Start, Accepted: tally.Accepted, Refusals: []refusal{}, City: found, asked: d.districts}
	for code, n := range tally.Refused {
		s.Refused += n
		s.Refusals = append(s.Refusals, refusal{string(code), n})
	}
	slices.SortFunc(s.Refusals, func(a, b refusal) int { return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Code, b.Code)) })
	if d.keep {
		db := cli.Redact(d.a.DB)
		s.DB = &db
	}
	return s
}

// Text tells how the city came about, then how its cases stand.
func (s story) Text(lang i18n.Lang) string {
	p := view.Printer{Lang: lang}
	day := func(t time.Time) string { return t.Add(7 * time.Hour).Format("02/01/2006") } // all districts keep Viet Nam's time
	p.Line(p.Say("Thành phố mẫu: %d địa phương, %d tuần, từ %s đến %s, mã khởi tạo %d.", "A sample city: %d districts, %d weeks, from %s to %s, seed %d."),
		s.asked, s.Weeks, day(s.From), day(s.Until), s.Seed)
	p.Line(p.Say("%d hồ sơ (%d hồ sơ thành phần), %d mục nhật ký; %d lệnh được nhận, %d bị từ chối.", "%d cases (%d of them children), %d journal entries; %d commands accepted, %d refused."),
		s.Cases, s.Children, s.Entries, s.Accepted, s.Refused)
	return p.String() + s.City.Text(lang)
}

// next says what to type next, beside the story: that is the same
// wherever it is kept.
func (d *demo) next(found *view.City) {
	a, place := d.a, " --db city.db"
	switch {
	case !d.keep:
		fmt.Fprintf(a.Err, "\n%s\n  motcua demo --seed %d%s\n", a.Say("Làm tiếp:", "What to type next:"), d.seed, place)
	case cli.IsPostgres(a.DB): // its password is not repeated
		place = ""
		fmt.Fprintf(a.Err, "\n%s\n", a.Say("Làm tiếp, với MOTCUA_DB là địa chỉ ấy:", "What to type next, with MOTCUA_DB set to that address:"))
	default:
		place = " --db " + shellWord(a.DB)
		fmt.Fprintf(a.Err, "\n%s\n", a.Say("Làm tiếp:", "What to type next:"))
	}
	fmt.Fprintf(a.Err, "  motcua case list --overdue%s\n", place)
	if len(found.Travelled) > 0 {
		fmt.Fprintf(a.Err, "  motcua case show %s%s\n", found.Travelled[0].Number, place)
	}
	fmt.Fprintf(a.Err, "  motcua audit replay%s\n", place)
}

// shellWord quotes a file's name where a shell needs it.
func shellWord(s string) string {
	if strings.ContainsFunc(s, func(c rune) bool {
		return !strings.ContainsRune("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./", c)
	}) {
		return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
	}
	return s
}
