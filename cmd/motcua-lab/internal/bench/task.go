package bench

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"text/tabwriter"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
)

// TaskResult says how fast one kind of worker works off a backlog of tasks that do nothing, engine.DefaultMaxHandlers
// at a time. The time runs from starting the workers until the last result is committed.
type TaskResult struct {
	Store string `json:"store"`
	// Worker is "go" for a handler of engine.Engine.Work, "http" for clients that lease tasks, "river" for empty jobs
	// of the queue River on the same database, or "river-chain" for jobs that each complete and insert their successor
	// in one transaction, as a workflow on River does.
	Worker string `json:"worker"`
	Tasks  int    `json:"tasks"`
	// PerSecond is the median over all rounds. Lowest and Highest give the range.
	PerSecond float64 `json:"per_second"`
	Lowest    float64 `json:"lowest"`
	Highest   float64 `json:"highest"`
	// CPU is the median processor time of one task in microseconds, with the database's. It is null for River.
	CPU *float64 `json:"cpu_us"`
}

// taskProcedure is a procedure whose cases consist of one task.
//
//i18n:keep sample
const taskProcedure = `language: 1
procedure: task
version: 1
title: Đo tốc độ | Bench
legal: {basis: [không có | none]}
roles: {desk: Một cửa | Desk, checker: Thẩm định | Checker}
data: {copies: {type: integer, title: Số bản | Copies}}
open: {title: Nộp | File, by: desk, needs: [copies], to: check}
states:
  check:
    owner: checker
    duty: Kiểm tra | Check
    task: check
    within: 30 days
    transitions: {grant: {title: Đồng ý | Grant, by: [program, checker], to: done}}
  done: {title: Xong | Done, outcome: done}
`

// httpWorkers is the number of clients that lease tasks. Each takes its share of engine.DefaultMaxHandlers.
const httpWorkers = 4

// measureTasks measures each kind of worker in turn, opts.Rounds times.
func measureTasks(ctx context.Context, opts Options, db database, steps *progress) ([]TaskResult, error) {
	workers := []string{"go", "http"}
	if opts.River != "" && db.name() == "postgres" {
		workers = append(workers, "river", "river-chain")
	}

	samples := map[string][]sample{}
	for round := range opts.Rounds {
		for _, worker := range workers {
			measured, err := runTasks(ctx, opts, db, worker, fmt.Sprint("tasks-", worker, "-", round))
			if err != nil {
				return nil, fmt.Errorf("%s: %w", worker, err)
			}
			samples[worker] = append(samples[worker], measured)
		}
		steps.step()
	}

	var results []TaskResult
	for _, worker := range workers {
		var rates []float64
		for _, round := range samples[worker] {
			rates = append(rates, round.rate())
		}
		result := TaskResult{Store: db.name(), Worker: worker, Tasks: opts.Tasks}
		result.PerSecond, result.Lowest, result.Highest = medianAndRange(rates)
		result.CPU = perAction(samples[worker], func(s sample) int64 { return s.cpu.Microseconds() })
		results = append(results, result)
	}
	return results, nil
}

// runTasks opens opts.Tasks cases in a new district, and measures how fast worker does their tasks. Like
// the other benchmarks, it counts the time to update the cases' summaries.
func runTasks(ctx context.Context, opts Options, db database, worker, district string) (sample, error) {
	if strings.HasPrefix(worker, "river") {
		return runRiver(ctx, opts, db, worker == "river-chain")
	}
	eng, st, err := openEngine(ctx, db, nil)
	if err != nil {
		return sample{}, err
	}
	defer st.Close()
	if err := openTasks(ctx, eng, district, opts.Tasks); err != nil {
		return sample{}, err
	}

	work := workInGo
	if worker == "http" {
		work = workOverHTTP
	}
	before := totalCPU(ctx, db)
	took, err := work(ctx, eng, district, opts.Tasks)
	if err != nil {
		return sample{}, err
	}
	rest, err := catchUp(ctx, eng)
	if err != nil {
		return sample{}, err
	}

	cpu := totalCPU(ctx, db) - before
	left, err := eng.Operator().InDistrict(district).Cases(ctx, view.Query{Open: true, Limit: 1, Total: true})
	if err != nil {
		return sample{}, err
	}
	if *left.Total > 0 {
		return sample{}, fmt.Errorf("%d tasks were not done", *left.Total)
	}
	return sample{measured: opts.Tasks, total: opts.Tasks, duration: took + rest, costs: costs{cpu: cpu}}, nil
}

// openTasks creates district with n cases that wait for the task.
func openTasks(ctx context.Context, eng *engine.Engine, district string, n int) error {
	_, err := admin.For(eng.Operator()).Publish(ctx, source.File{Name: "task.yaml", Text: []byte(taskProcedure)})
	if err != nil {
		return err
	}
	if err := loadDistrict(ctx, eng, district, strings.Replace(weekdaysDistrictFile, "{bench:", "{task:", 1)); err != nil {
		return err
	}

	err = inParallel(n, func(int) error {
		_, err := eng.Operator().InDistrict(district).OpenCase(ctx, opening("task"))
		return err
	})
	if err != nil {
		return err
	}
	return eng.RunOnce(ctx)
}

// workInGo runs eng with a handler until it has done n tasks, and returns how long that took.
func workInGo(ctx context.Context, eng *engine.Engine, _ string, n int) (time.Duration, error) {
	running, stop := context.WithCancel(ctx)
	defer stop()
	var calls atomic.Int64
	err := eng.Work(ctx, "check", func(context.Context, view.CaseDetail) (engine.Command, error) {
		if calls.Add(1) == int64(n) {
			stop() // Run still commits the results
		}
		return engine.Command{Event: "grant"}, nil
	})
	if err != nil {
		return 0, err
	}

	began := time.Now()
	err = eng.Run(running)
	return time.Since(began), err
}

// workOverHTTP serves the API of eng to httpWorkers clients until they have done n tasks, and returns how long that
// took. The clients and the server share this process.
func workOverHTTP(ctx context.Context, eng *engine.Engine, district string, n int) (time.Duration, error) {
	access, err := signin.New(eng, signin.Config{})
	if err != nil {
		return 0, err
	}
	service := view.Service{Name: "worker", Procedures: []string{"task"}, Tasks: []string{"check"}}
	token, err := access.Operator(i18n.EN).NewServiceToken(ctx, district, service, 24*time.Hour)
	if err != nil {
		return 0, err
	}
	handler, err := httpapi.New(eng, httpapi.Config{Access: access, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		return 0, err
	}
	server := httptest.NewServer(handler)
	defer server.Close()
	transport := &http.Transport{MaxIdleConnsPerHost: engine.DefaultMaxHandlers}
	defer transport.CloseIdleConnections()
	worker := &taskClient{url: server.URL + "/api/v1", token: token.Secret, http: &http.Client{Transport: transport}}

	running, stop := context.WithCancel(ctx)
	var background sync.WaitGroup
	defer background.Wait()
	defer stop()

	began := time.Now()
	background.Go(func() { _ = eng.Run(running) }) // it returns nil
	clients, ctx := errgroup.WithContext(ctx)
	for range httpWorkers {
		clients.Go(func() (err error) {
			for err == nil && worker.done.Load() < int64(n) {
				err = worker.leaseAndComplete(ctx)
			}
			return err
		})
	}
	err = clients.Wait()
	return time.Since(began), err
}

// taskClient is a worker that uses the HTTP API. It is safe for concurrent use.
type taskClient struct {
	url, token string
	http       *http.Client
	done       atomic.Int64
}

// leaseAndComplete leases some tasks, and completes them concurrently.
func (c *taskClient) leaseAndComplete(ctx context.Context) error {
	var doc struct {
		Leases []struct{ Case struct{ ID, ETag string } }
	}
	request := fmt.Sprintf(`{"limit": %d, "seconds": 60}`, engine.DefaultMaxHandlers/httpWorkers)
	if err := c.post(ctx, "/tasks/check/lease", "", request, &doc); err != nil {
		return err
	}
	if len(doc.Leases) == 0 {
		sleep(ctx, 10*time.Millisecond)
	}

	var running errgroup.Group
	for _, lease := range doc.Leases {
		running.Go(func() error {
			defer c.done.Add(1)
			return c.post(ctx, "/cases/"+lease.Case.ID+"/commands", lease.Case.ETag, `{"event": "grant"}`, &struct{}{})
		})
	}
	return running.Wait()
}

// post sends body to path, with etag as If-Match unless it is "", and decodes the response into doc.
func (c *taskClient) post(ctx context.Context, path, etag, body string, doc any) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.url+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Authorization", "Bearer "+c.token)
	if etag != "" {
		req.Header.Set("If-Match", etag)
	}

	resp, err := c.http.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		return err
	}
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("POST %s: %d %s", path, resp.StatusCode, text)
	}
	return json.Unmarshal(text, doc)
}

// runRiver runs the program opts.River on db, which prints the jobs per second.
func runRiver(ctx context.Context, opts Options, db database, isChain bool) (sample, error) {
	cmd := exec.CommandContext(ctx, opts.River,
		"-jobs", strconv.Itoa(opts.Tasks), "-workers", strconv.Itoa(engine.DefaultMaxHandlers),
		"-chain="+strconv.FormatBool(isChain))
	cmd.Env = append(os.Environ(), "DATABASE_URL="+db.address(), "GOGC="+cmp.Or(os.Getenv("GOGC"), strconv.Itoa(gcPercent)))
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return sample{}, err
	}
	rate, err := strconv.ParseFloat(strings.TrimSpace(string(out)), 64)
	took := time.Duration(float64(opts.Tasks) / rate * float64(time.Second))
	return sample{measured: opts.Tasks, total: opts.Tasks, duration: took}, err
}

// printTasks prints the results of the task benchmark as a table. It prints nothing if there are no results.
func printTasks(p *render.Printer, all []TaskResult) {
	if len(all) == 0 {
		return
	}
	p.Line("\n%s", p.Tr("Tasks per second, and CPU µs for each"))
	w := tabwriter.NewWriter(p, 0, 0, 2, ' ', tabwriter.AlignRight)
	for _, r := range all {
		fmt.Fprintf(w, "%s\t%s\t%.0f\t(%.0f–%.0f)\t%s\t\n",
			r.Store, r.Worker, r.PerSecond, r.Lowest, r.Highest, formatOptional(r.CPU, 0))
	}
	w.Flush()
}
