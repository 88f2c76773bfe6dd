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

// YearsResult shows whether years of history slow `motcua serve` down. It compares two databases that each hold one
// district. Short has three months of cases. Long has several years of cases, and ends with the same three months.
type YearsResult struct {
	Short    History      `json:"short"`
	Long     History      `json:"long"`
	Requests []YearsRatio `json:"requests"`
}

// History describes one of the two databases that a [YearsResult] compares, and its server.
type History struct {
	Cases int `json:"cases"`
	// Peak is the server's peak memory in bytes, or null if the system does not report it.
	Peak *int64 `json:"peak_bytes"`
}

// YearsRatio compares the response time of one kind of request on a database with a short history and on one with a
// long history. Question names the request, and times are in milliseconds.
//
// Short and Long are the median times. Ratio is the median of long / short over pairs of requests. FirstShort and
// FirstLong are the times of the first request, which no cache helps.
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

// lastDay is the simulated time at which both generated histories end. It is 09:00 in Viet Nam.
var lastDay = time.Date(2026, time.December, 30, 2, 0, 0, 0, time.UTC)

// yearsProcedure is a variant of procedureFile for generating realistic history. It adds the applicant's name, and has
// time limits that are short enough to be missed.
//
//i18n:keep sample
var yearsProcedure = strings.NewReplacer(
	"300 working days", "5 working days", "30 working days", "4 working days", "needs: [copies]", "needs: [name, copies]",
	"data: {", "data: {name: {type: string, personal: true, title: Họ tên | Name}, ",
).Replace(procedureFile)

// ward is one side of the benchmark that compares a short history of cases with a long history. It holds a database
// with a single district (a ward), the server for that database, and an HTTP client.
type ward struct {
	History
	client
	db       database
	server   *serverProcess
	token    string
	lastCase string
}

// measureYears measures whether years of history slow the server down, and sets report.Years. It fills one PostgreSQL
// database with three months of cases, and another with opts.Years years. It then starts `motcua serve` on each, and
// sends both servers the same requests.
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
		// Give each server its own attachments folder, because the two databases are unrelated.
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

// compareHistories times typical requests on two running servers. wards[0] must be the server with the short history of
// cases, and wards[1] the server with the long history. The pairs parameter is how many times each request is sent to
// each server.
func compareHistories(ctx context.Context, wards *[2]ward, pairs int) (*YearsResult, error) {
	requests := []struct{ name, path string }{
		{"work list", "/"},
		{"case", "/cases/CASE"},
		{"search", "/cases?q=" + url.QueryEscape(applicantName(0))},
		{"week", "/city"},
		{"process map", "/procedures/bench"},
		{"findings", "/api/v1/reports/ward?from=2026-11-01&to=2026-11-30"},
		// This report reads 13 weeks of cases. Both histories must cover all those weeks, so that the two servers do
		// equal work.
		{"work log", "/api/v1/work-log?month=2026-12"},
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

// compareRequest sends the same GET request to two servers, and compares their response times. wards[0] has the short
// history of cases, and wards[1] the long history. The pairs parameter is the number of requests to each server. "CASE"
// in path is replaced with the number of that server's newest case.
func compareRequest(ctx context.Context, wards *[2]ward, path string, pairs int) (YearsRatio, error) {
	var millis [2][]float64
	var ratios []float64
	for pair := range pairs {
		for n := range wards {
			i := (n + pair) % len(wards) // alternate the order in each pair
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

// fill creates a district in w's database, and simulates the given number of days of casework. It also sets w.token to
// an API token for the measured requests.
//
// The simulation always ends on lastDay, and a given date gets the same new cases however many days are simulated. A
// short and a long history therefore end with identical cases, and can be compared.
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
		Language:   "vi",
	})
	if err != nil {
		return err
	}

	// The officer "binh" sends the measured requests, and needs the auditor role to read the reports of the whole
	// district.
	addAuditor := strings.NewReplacer("[checker]}", "[checker, auditor]}", "roles: {", "roles: {auditor: [office], ")
	if err := loadDistrict(ctx, eng, "ward", addAuditor.Replace(districtFile)); err != nil {
		return err
	}

	agenda := map[int][]plannedTransition{} // keyed by the number of days before lastDay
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

// runDay simulates one day of casework. It advances the clock, makes the transitions that are planned for the day,
// opens the day's new cases, and runs the engine's background work.
//
// Days count down to the end of the simulation: ago == 0 is the last day, and ago == 1 the day before. The transitions
// planned for the day are in agenda[ago]. runDay adds the new cases' future transitions to that map.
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

// receive opens the nth simulated case, and adds the case's future transitions to the agenda. The agenda is keyed by
// the days left in the simulation, so today is agenda[ago] and tomorrow is agenda[ago-1].
//
// In one case out of five, the office asks for more documents. One case out of twenty takes twelve days, which is late
// unless holidays intervene. A transition that falls after the end of the simulation is never made, so the newest cases
// stay open.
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

// applicantName returns a made-up Vietnamese name for the applicant of case n. The names repeat after 13 × 17 × 29 =
// 6,409 cases.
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
