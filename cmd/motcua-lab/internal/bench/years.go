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
	"github.com/motcua/motcua/engine/auth/signin"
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
func measureYears(ctx context.Context, opts Options, report *Report) (err error) {
	attachments, err := os.MkdirTemp("", "motcua-attachments-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(attachments)

	lengths := []int{daysInQuarter, opts.Years * daysInYear}
	steps := &progress{report: opts.Progress, total: lengths[0] + lengths[1]}
	var wards [2]ward
	for i, days := range lengths {
		w := &wards[i]
		w.db, err = openDatabase(ctx, "postgres", opts)
		if err != nil {
			return err
		}
		defer w.db.close()
		if err := w.fill(ctx, days, opts.Cases, steps); err != nil {
			return fmt.Errorf("filling: %w", err)
		}
	}

	for i := range wards {
		w := &wards[i]
		w.http = &http.Client{}
		// The two databases are unrelated, so each server gets a folder of attachments of its own.
		w.server, err = w.start(ctx, opts.Program, w.db.address(), fmt.Sprintf("%s/%d", attachments, i))
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, w.server.stop()) }()
	}

	version, err := wards[0].db.version(ctx)
	if err != nil {
		return err
	}
	report.Machine.Stores = []string{"postgres " + version}
	report.Years, err = compareHistories(ctx, &wards, opts.Rounds*pairsPerRound)
	return err
}

// compareHistories times typical requests on both wards, of which the first has the short history.
func compareHistories(ctx context.Context, wards *[2]ward, pairs int) (*YearsResult, error) {
	requests := []struct{ name, path string }{
		{"work list", "/"},
		{"case", "/cases/CASE"},
		{"search", "/cases?q=" + url.QueryEscape(applicantName(0))},
		{"week", "/city"},
		{"process map", "/procedures/bench"},
		{"findings", "/api/v1/reports/ward?from=2026-11-01&to=2026-11-30"},
		{"work log", "/api/v1/work-log?month=2026-12"}, // its 13 weeks must lie within the short history
	}

	result := new(YearsResult)
	for _, request := range requests {
		ratio, err := compareRequest(ctx, wards, request.path, pairs)
		if err != nil {
			return nil, err
		}
		ratio.Question = request.name
		result.Requests = append(result.Requests, ratio)
	}

	for i := range wards {
		wards[i].Peak = peakMemory(wards[i].server.Process.Pid)
	}
	result.Short = wards[0].History
	result.Long = wards[1].History
	return result, nil
}

// compareRequest requests a path from both wards, pairs times. CASE in the path stands for the ward's last case.
func compareRequest(ctx context.Context, wards *[2]ward, path string, pairs int) (YearsRatio, error) {
	var millis [2][]float64
	var ratios []float64
	for pair := range pairs {
		for n := range wards {
			i := (n + pair) % len(wards) // the order alternates from pair to pair
			w := &wards[i]
			began := time.Now()
			if err := w.send(ctx, w.token, http.MethodGet, strings.Replace(path, "CASE", w.lastCase, 1), ""); err != nil {
				return YearsRatio{}, err
			}
			millis[i] = append(millis[i], time.Since(began).Seconds()*1000)
		}
		ratios = append(ratios, millis[1][pair]/millis[0][pair])
	}

	short, long := millis[0], millis[1]
	return YearsRatio{
		Short:      median(short),
		Long:       median(long),
		Ratio:      median(ratios),
		FirstShort: short[0],
		FirstLong:  long[0],
	}, nil
}

// fill runs the ward for some days up to lastDay. Days and cases are counted backwards from there, so that histories of
// any length end alike.
func (w *ward) fill(ctx context.Context, days, casesPerYear int, steps *progress) error {
	st, err := w.db.open(ctx)
	if err != nil {
		return err
	}
	defer st.Close()
	eng, err := engine.Open(ctx, engine.Config{
		Store:      st,
		Calendars:  procedures.Calendar,
		Procedures: func(string) ([]byte, error) { return []byte(yearsProcedure), nil },
		Builtins:   engine.AllBuiltins(),
	})
	if err != nil {
		return err
	}

	// binh sends the measured requests, and is made an auditor so as to read the reports of the whole ward.
	addAuditor := strings.NewReplacer("[checker]}", "[checker, auditor]}", "roles: {", "roles: {auditor: [office], ")
	if err := loadDistrict(ctx, eng, "ward", addAuditor.Replace(districtFile)); err != nil {
		return err
	}

	agenda := map[int][]plannedTransition{} // by the number of days before lastDay
	for ago := days - 1; ago >= 0; ago-- {
		if err := w.runDay(ctx, eng, ago, casesPerYear, agenda); err != nil {
			return err
		}
		if ago%daysInQuarter == 0 { // autovacuum cannot keep up with a virtual clock
			if err := w.db.vacuum(ctx); err != nil {
				return err
			}
		}
		steps.step()
	}

	auth, err := signin.New(eng, signin.Config{})
	if err != nil {
		return err
	}
	w.token, err = newToken(ctx, auth, "ward", "binh")
	return err
}

// runDay does the work of the day that is ago days before lastDay: the planned moves, the new cases, and then the
// engine's background work.
func (w *ward) runDay(
	ctx context.Context, eng *engine.Engine, ago, casesPerYear int, agenda map[int][]plannedTransition,
) error {
	if err := eng.Advance(ctx, lastDay.AddDate(0, 0, -ago)); err != nil {
		return err
	}
	for _, transition := range agenda[ago] {
		if err := transition.of.do(ctx, direct(eng), transition.event, transition.officer); err != nil {
			return err
		}
	}

	firstCase := ago * casesPerYear / daysInYear
	endCase := (ago + 1) * casesPerYear / daysInYear
	for n := firstCase; n < endCase; n++ {
		if err := w.receive(ctx, eng, n, ago, agenda); err != nil {
			return err
		}
	}
	return eng.RunOnce(ctx)
}

type plannedTransition struct {
	of             *benchCase
	event, officer string
}

// receive opens the nth case and plans its moves. One case in five needs a supplement. One in twenty is granted only
// after twelve days, which is late unless holidays intervene. A move that is planned for after lastDay is never made,
// so the newest cases stay open.
func (w *ward) receive(ctx context.Context, eng *engine.Engine, n, ago int, agenda map[int][]plannedTransition) error {
	application := opening("bench")
	application.Input["name"] = applicantName(n)
	opened, err := eng.Operator().InDistrict("ward").OpenCase(ctx, application)
	if err != nil {
		return err
	}
	w.Cases++
	w.lastCase = opened.Number

	received := &benchCase{district: "ward", id: opened.Case}
	plan := func(daysLater int, event, officer string) {
		agenda[ago-daysLater] = append(agenda[ago-daysLater], plannedTransition{received, event, officer})
	}
	if needsSupplement := n%5 == 1; needsSupplement {
		plan(1, "ask", "binh")
		plan(2, "give", "an")
	}
	if isLate := n%20 == 2; isLate {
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
	p.Line("%s", p.Tr("Response times of a ward with %d cases and with %d cases. The ratio of the times should be at most %.1f.", y.Short.Cases, y.Long.Cases, yearsCeiling))
	table := tabwriter.NewWriter(p, 0, 0, 2, ' ', tabwriter.AlignRight)
	for _, r := range y.Requests {
		first := p.Tr("first request: %.0f and %.0f ms", r.FirstShort, r.FirstLong)
		fmt.Fprintf(table, "%s\t%.1f ms\t%.1f ms\t%.2f\t  %s\n", r.Question, r.Short, r.Long, r.Ratio, first)
	}
	table.Flush()
	if y.Short.Peak != nil && y.Long.Peak != nil {
		p.Line("%s", p.Tr("The servers' peak memory: %d and %d MB.", *y.Short.Peak>>20, *y.Long.Peak>>20))
	}
}
