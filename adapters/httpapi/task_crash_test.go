package httpapi_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// workerEnv names the environment variable that holds the workerSpec of a worker's process.
const workerEnv = "MOTCUA_TEST_WORKER"

// crashLease is the length of all leases. It must outlast any stall of a live worker on a busy machine.
const crashLease = 20 * time.Second

// workerSpec tells a process how to work: as a Go handler on DB if Server is "", and otherwise over HTTP.
type workerSpec struct{ Name, Registry, DB, Server, Token string }

// registry is the outside system. It records which workers have called it for each case.
type registry struct {
	mu      sync.Mutex
	callers map[string][]string
}

func (r *registry) ServeHTTP(_ http.ResponseWriter, req *http.Request) {
	r.mu.Lock()
	r.callers[req.FormValue("case")] = append(r.callers[req.FormValue("case")], req.FormValue("worker"))
	r.mu.Unlock()
	time.Sleep(20 * time.Millisecond)
}

func (r *registry) count() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.callers)
}

// post sends a request, and decodes the response into doc unless that is nil.
func (s workerSpec) post(url, etag, body string, doc any) error {
	req, err := http.NewRequest(http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Authorization", "Bearer "+s.Token)
	req.Header.Set("Content-Type", "application/json")
	if etag != "" {
		req.Header.Set("If-Match", etag)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()

	text, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %d %s: %w", url, resp.StatusCode, text, err)
	}
	if doc == nil {
		return nil
	}
	return json.Unmarshal(text, doc)
}

func (s workerSpec) callRegistry(id string) error {
	return s.post(s.Registry+"?worker="+s.Name+"&case="+id, "", "", nil)
}

// workOverHTTP leases and completes tasks until a request fails.
func (s workerSpec) workOverHTTP() error {
	for {
		var doc view.TaskLeases
		body := fmt.Sprintf(`{"limit": 4, "seconds": %.0f}`, crashLease.Seconds())
		if err := s.post(s.Server+"/api/v1/tasks/registry/lease", "", body, &doc); err != nil {
			return err
		}
		if len(doc.Leases) == 0 {
			time.Sleep(100 * time.Millisecond)
		}

		var running errgroup.Group
		for _, lease := range doc.Leases {
			running.Go(func() error {
				if err := s.callRegistry(lease.Case.ID); err != nil {
					return err
				}
				return s.post(s.Server+"/api/v1/cases/"+lease.Case.ID+"/commands", lease.Case.ETag, `{"event": "found"}`, nil)
			})
		}
		if err := running.Wait(); err != nil {
			return err
		}
	}
}

// openOnPostgres opens an engine with its own connections to db.
func openOnPostgres(t *testing.T, db string) *engine.Engine {
	st, err := postgres.Open(t.Context(), postgres.Config{URL: db, Mode: postgres.Create})
	check(t, err)
	t.Cleanup(func() { st.Close() })
	unlimited := strings.Replace(lookup, "attempts: 2", "attempts: 100", 1)
	eng, err := engine.Open(t.Context(), engine.Config{
		Store: st, Calendars: procedures.Calendar, Procedures: func(string) ([]byte, error) { return []byte(unlimited), nil },
		Log:  slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError})),
		Poll: 100 * time.Millisecond, Lease: crashLease, MaxHandlers: map[string]int{"registry": 4},
	})
	check(t, err)
	return eng
}

// TestWorkerProcess is the main function of a worker's process, which runs until it is killed.
func TestWorkerProcess(t *testing.T) {
	var spec workerSpec
	if json.Unmarshal([]byte(os.Getenv(workerEnv)), &spec) != nil {
		t.Skip("this runs only as a process of another test")
	}
	if spec.Server != "" {
		t.Fatal(spec.workOverHTTP())
	}

	eng := openOnPostgres(t, spec.DB)
	check(t, eng.Work(t.Context(), "registry", func(_ context.Context, c view.CaseDetail) (engine.Command, error) {
		return engine.Command{Event: "found"}, spec.callRegistry(c.ID)
	}))
	check(t, eng.Run(t.Context()))
}

// startServer runs an engine on db until the test ends, and returns it with the URL of its API.
func startServer(t *testing.T, db string) (*fixture, string) {
	eng := openOnPostgres(t, db)
	people, err := signin.New(eng, signin.Config{})
	check(t, err)
	handler, err := httpapi.New(eng, httpapi.Config{Access: people, Log: slog.New(slog.DiscardHandler)})
	check(t, err)
	server := httptest.NewServer(handler)

	var running sync.WaitGroup
	running.Go(func() { _ = eng.Run(t.Context()) }) // it returns nil
	t.Cleanup(func() {
		server.Close()
		running.Wait()
	})
	return &fixture{Engine: eng, people: people, tokens: map[string]string{}}, server.URL
}

// startWorker starts a process for spec, and returns a function that kills it.
func startWorker(t *testing.T, spec workerSpec) (kill func()) {
	text, err := json.Marshal(spec)
	check(t, err)
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestWorkerProcess$")
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), workerEnv+"="+string(text)), os.Stderr, os.Stderr
	check(t, cmd.Start())
	kill = sync.OnceFunc(func() { _, _ = cmd.Process.Kill(), cmd.Wait() })
	t.Cleanup(kill)
	return kill
}

// Two servers, a Go worker and two HTTP workers share 1,000 tasks on PostgreSQL.
func TestWorkersShareTasksAndRepeatOnlyThoseOfKilledWorkers(t *testing.T) {
	for _, kills := range []int{0, 6} {
		t.Run(fmt.Sprint(kills, " kills"), func(t *testing.T) { shareTasks(t, pgtest.Start(t), 1000, kills) })
	}
}

func TestWorkersShareTasksOnCitus(t *testing.T) { shareTasks(t, pgtest.CitusDatabase(t), 300, 3) }

func shareTasks(t *testing.T, db string, tasks, kills int) {
	first, firstURL := startServer(t, db)
	_, secondURL := startServer(t, db)
	first.load(t, strings.Replace(lookupWard, "vietnam", "weekdays", 1))
	token := first.newService(t, "xa-w", robot).Secret
	outside := &registry{callers: map[string][]string{}}
	registryServer := httptest.NewServer(outside)
	t.Cleanup(registryServer.Close)

	kinds := []workerSpec{{Name: "go", DB: db}, {Name: "first", Server: firstURL}, {Name: "second", Server: secondURL}}
	names, stops := make([]string, len(kinds)), make([]func(), len(kinds))
	start := func(i, generation int) {
		spec := kinds[i]
		spec.Name, spec.Registry, spec.Token = fmt.Sprint(spec.Name, "-", generation), registryServer.URL, token
		names[i], stops[i] = spec.Name, startWorker(t, spec)
	}
	for i := range kinds {
		start(i, 0)
	}

	clerk := first.As(view.Identity{District: "xa-w", Officer: "an"})
	var opening errgroup.Group
	for range 8 {
		opening.Go(func() (err error) {
			for i := 0; i < (tasks+7)/8 && err == nil; i++ {
				_, err = clerk.OpenCase(t.Context(), engine.Opening{Procedure: "lookup"})
			}
			return err
		})
	}
	tasks = (tasks + 7) / 8 * 8

	deadline := time.Now().Add(8 * time.Minute)
	await := func(what string, isDone func() bool) {
		for !isDone() {
			if time.Now().After(deadline) {
				t.Fatalf("waiting for %s, after %d outside calls", what, outside.count())
			}
			time.Sleep(10 * time.Millisecond)
		}
	}
	var killed []string
	random := rand.New(rand.NewPCG(1, 2))
	for kill := 1; kill <= kills; kill++ {
		progress := (kill*tasks - random.IntN(tasks/2)) / (kills + 1)
		await("the next kill", func() bool { return outside.count() >= progress })
		i := random.IntN(len(kinds))
		stops[i]()
		killed = append(killed, names[i])
		start(i, kill)
	}
	check(t, opening.Wait())
	await("all cases to end", func() bool {
		time.Sleep(time.Second)
		open, err := clerk.Cases(t.Context(), view.Query{Open: true, Limit: 1})
		return err == nil && len(open.Cases) == 0
	})
	for _, stop := range stops {
		stop()
	}

	checkCalls(t, clerk, outside, tasks, killed)
}

// checkCalls checks that each task ended once, and that all of its calls but the last came from killed workers.
func checkCalls(t *testing.T, clerk *engine.Client, outside *registry, tasks int, killed []string) {
	outside.mu.Lock()
	defer outside.mu.Unlock()
	ended, calls, byKind := 0, 0, map[string]int{}
	for c, err := range clerk.AllCases(t.Context(), view.Query{}) {
		check(t, err)
		callers := outside.callers[c.ID]
		if c.State != "done" || c.Seq != 2 || len(callers) == 0 {
			t.Fatalf("%s is in %s after %d entries and the calls %v", c.Number, c.State, c.Seq, callers)
		}
		if slices.ContainsFunc(callers[:len(callers)-1], func(name string) bool { return !slices.Contains(killed, name) }) {
			t.Errorf("%s was called for by %v, but only %v were killed", c.Number, callers, killed)
		}
		kind, _, _ := strings.Cut(callers[len(callers)-1], "-")
		ended, calls, byKind[kind] = ended+1, calls+len(callers), byKind[kind]+1
	}
	if ended != tasks || len(byKind) != 3 {
		t.Errorf("%d of %d tasks ended, by the workers %v", ended, tasks, byKind)
	}
	t.Logf("%d tasks, %d outside calls, by %v; killed: %v", ended, calls, byKind, killed)
}
