package bench

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/procedures"
)

// YearsResult compares `motcua serve` on two databases of one ward. The short history is one quarter. The long one has
// several years, and ends with the same quarter.
type YearsResult struct {
	Short    History      `json:"short"`
	Long     History      `json:"long"`
	Requests []YearsRatio `json:"requests"`
}

// History describes one side of a [YearsResult].
type History struct {
	Cases int `json:"cases"`
	// Peak is the server's peak memory in bytes, or null if the system does not report it.
	Peak *int64 `json:"peak_bytes"`
}

// YearsRatio is the median time of a request on both histories, in milliseconds. Ratio is the median of long by short,
// over pairs of requests. The first request of each kind is given apart, because no cache helps it.
type YearsRatio struct {
	Question   string  `json:"question"`
	Short      float64 `json:"short_ms"`
	Long       float64 `json:"long_ms"`
	Ratio      float64 `json:"ratio"`
	FirstShort float64 `json:"first_short_ms"`
	FirstLong  float64 `json:"first_long_ms"`
}

const (
	yearsCeiling  = 1.3
	pairsPerRound = 7
	daysInQuarter = 91
	daysInYear    = 365
)

// lastDay is the morning on which both histories end.
var lastDay = time.Date(2026, time.December, 30, 2, 0, 0, 0, time.UTC)

// yearsProcedure is procedureFile with an applicant, and with limits that a case can miss.
//
//i18n:keep sample
var yearsProcedure = strings.NewReplacer(
	"300 working days", "5 working days", "30 working days", "4 working days", "needs: [copies]", "needs: [name, copies]",
	"data: {", "data: {name: {type: string, personal: true, title: Họ tên | Name}, ",
).Replace(procedureFile)

// ward is one history, with its server.
type ward struct {
	History
	client
	db       database
	server   *serverProcess
	token    string
	lastCase string
}

// measureYears fills both databases, and sends each request to both servers in turn.
func measureYears(ctx context.Context, o Options, r *Report) (err error) {
	attachments, err := os.MkdirTemp("", "motcua-attachments-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(attachments)
	lengths := []int{daysInQuarter, o.Years * daysInYear}
	steps := &progress{report: o.Progress, total: lengths[0] + lengths[1]}
	var wards [2]ward
	for i, days := range lengths {
		w := &wards[i]
		w.db, err = openDatabase(ctx, "postgres", o)
		if err != nil {
			return err
		}
		defer w.db.close()
		if err := w.fill(ctx, days, o.Cases, steps); err != nil {
			return fmt.Errorf("filling: %w", err)
		}
	}
	for i := range wards {
		w := &wards[i]
		w.http = &http.Client{}
		w.server, err = w.start(ctx, o.Program, w.db.address(), fmt.Sprintf("%s/%d", attachments, i))
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, w.server.stop()) }()
	}
	version, err := wards[0].db.version(ctx)
	if err != nil {
		return err
	}
	r.Machine.Stores = []string{"postgres " + version}
	r.Years, err = compareHistories(ctx, &wards, o.Rounds*pairsPerRound)
	return err
}

func compareHistories(ctx context.Context, wards *[2]ward, pairs int) (*YearsResult, error) {
	result := new(YearsResult)
	for _, q := range []struct{ name, path string }{
		{"work list", "/"},
		{"case", "/cases/CASE"},
		{"search", "/cases?q=" + url.QueryEscape(applicantName(0))},
		{"overview", "/city"},
		{"findings", "/api/v1/reports/ward?from=2026-11-01&to=2026-11-30"},
		{"work log", "/api/v1/work-log?month=2026-11"},
	} {
		var times [2][]float64
		var ratios []float64
		for pair := range pairs {
			for turn := range wards {
				i := (turn + pair) % len(wards)
				w := &wards[i]
				began := time.Now()
				if err := w.send(ctx, w.token, http.MethodGet, strings.Replace(q.path, "CASE", w.lastCase, 1), ""); err != nil {
					return nil, err
				}
				times[i] = append(times[i], time.Since(began).Seconds()*1000)
			}
			ratios = append(ratios, times[1][pair]/times[0][pair])
		}
		result.Requests = append(result.Requests, YearsRatio{
			Question: q.name, Short: median(times[0]), Long: median(times[1]), Ratio: median(ratios), FirstShort: times[0][0], FirstLong: times[1][0],
		})
	}
	for i := range wards {
		wards[i].Peak = peakMemory(wards[i].server.Process.Pid)
	}
	result.Short = wards[0].History
	result.Long = wards[1].History
	return result, nil
}

// fill runs the ward for some days up to lastDay. Days and cases are counted backwards from there, so that histories of
// any length end alike.
func (w *ward) fill(ctx context.Context, days, casesPerYear int, steps *progress) error {
	s, err := w.db.open(ctx)
	if err != nil {
		return err
	}
	defer s.Close()
	e, err := engine.Open(ctx, engine.Config{
		Store: s, Calendars: procedures.Calendar, Procedures: func(string) ([]byte, error) { return []byte(yearsProcedure), nil },
	})
	if err != nil {
		return err
	}
	withAuditor := strings.NewReplacer("[checker]}", "[checker, auditor]}", "roles: {", "roles: {auditor: [office], ").Replace(districtFile)
	if err := loadDistrict(ctx, e, "ward", withAuditor); err != nil {
		return err
	}
	agenda := map[int][]plannedMove{} // by the number of days before lastDay
	for ago := days - 1; ago >= 0; ago-- {
		if err := e.Advance(ctx, lastDay.AddDate(0, 0, -ago)); err != nil {
			return err
		}
		for _, m := range agenda[ago] {
			if err := m.of.do(ctx, direct(e), m.event, m.officer); err != nil {
				return err
			}
		}
		for n := ago * casesPerYear / daysInYear; n < (ago+1)*casesPerYear/daysInYear; n++ {
			if err := w.receive(ctx, e, n, ago, agenda); err != nil {
				return err
			}
		}
		if err := e.RunOnce(ctx); err != nil {
			return err
		}
		if ago%daysInQuarter == 0 { // autovacuum cannot keep up with a virtual clock
			if err := w.db.vacuum(ctx); err != nil {
				return err
			}
		}
		steps.step()
	}
	auth, err := signin.New(e, signin.Config{})
	if err != nil {
		return err
	}
	w.token, err = newToken(ctx, auth, "ward", "binh")
	return err
}

type plannedMove struct {
	of             *benchCase
	event, officer string
}

// receive opens the nth case and plans its moves. One case in five needs a supplement, and one in twenty is late.
func (w *ward) receive(ctx context.Context, e *engine.Engine, n, ago int, agenda map[int][]plannedMove) error {
	application := opening("bench")
	application.Values["name"] = applicantName(n)
	opened, err := e.Operator().Within("ward").OpenCase(ctx, application)
	if err != nil {
		return err
	}
	w.Cases++
	w.lastCase = opened.Number
	k := &benchCase{district: "ward", id: opened.Case}
	plan := func(after int, event, officer string) {
		agenda[ago-after] = append(agenda[ago-after], plannedMove{k, event, officer})
	}
	if n%5 == 1 {
		plan(1, "ask", "binh")
		plan(2, "give", "an")
	}
	if n%20 == 2 {
		plan(12, "grant", "binh")
	} else {
		plan(3, "grant", "binh")
	}
	return nil
}

// applicantName returns the name in the nth case. A name recurs after 13 × 17 × 29 = 6,409 cases.
//
//i18n:keep sample
func applicantName(n int) string {
	pick := func(words string) string {
		all := strings.Fields(words)
		return all[n%len(all)]
	}
	return pick("Nguyễn Trần Lê Phạm Hoàng Phan Vũ Đặng Bùi Đỗ Hồ Ngô Dương") + " " +
		pick("Văn Thị Hữu Đức Minh Ngọc Quang Thanh Xuân Thu Kim Gia Bảo Công Đình Quốc Hồng") + " " +
		pick("An Bình Chi Dũng Giang Hà Hải Hạnh Hiếu Hoa Hùng Khánh Lan Linh Long Mai Nam Nga Oanh Phúc Quân Sơn Tâm Thảo Trang Tuấn Uyên Vinh Yến")
}

func printYears(p *render.Printer, y *YearsResult) {
	p.WriteString("\n")
	p.Line("%s", p.Say("One ward with %d and with %d cases. The ceiling of each ratio is %.1f.", y.Short.Cases, y.Long.Cases, yearsCeiling))
	table := tabwriter.NewWriter(p, 0, 0, 2, ' ', tabwriter.AlignRight)
	for _, r := range y.Requests {
		first := p.Say("at first %.0f and %.0f ms", r.FirstShort, r.FirstLong)
		fmt.Fprintf(table, "%s\t%.1f ms\t%.1f ms\t%.2f\t  %s\n", r.Question, r.Short, r.Long, r.Ratio, first)
	}
	table.Flush()
	if y.Short.Peak != nil && y.Long.Peak != nil {
		p.Line("%s", p.Say("The servers' peak memory: %d and %d MB.", *y.Short.Peak>>20, *y.Long.Peak>>20))
	}
}
