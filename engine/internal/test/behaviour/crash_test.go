package behaviour

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/internal/replay"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// These environment variables pass settings from the test to the process that it will kill.
const (
	crashRounds  = "MOTCUA_CRASH_ROUNDS"
	crashStore   = "MOTCUA_CRASH_STORE"
	crashDB      = "MOTCUA_CRASH_DB"
	crashStart   = "MOTCUA_CRASH_START"
	crashReform  = "MOTCUA_CRASH_REFORM"
	crashMigrate = "MOTCUA_CRASH_MIGRATE"
	crashOpen    = "MOTCUA_CRASH_OPEN"
)

func TestMain(m *testing.M) {
	if db := os.Getenv(crashDB); db != "" {
		work := load
		switch {
		case os.Getenv(crashReform) != "":
			work = reform
		case os.Getenv(crashOpen) != "":
			work = openMany
		case os.Getenv(crashReceipts) != "":
			work = subscriberNode
		case os.Getenv(crashMigrate) != "":
			work = migrateAll
		}
		if err := work(db); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// quick holds procedures whose limits run out during one round of the test. The engine's clock advances an hour in each
// real second.
var quick = map[string]string{
	"permit": strings.NewReplacer(
		"within: 5 working days", "within: 3 hours", ", warn_at: [1 working day after]", ", warn_at: [50%, 1 hour after]",
		"{legal: 3 working days}", "{legal: 1 hour}",
		"    duty: Kiểm tra | Check\n    within: 1 working day\n    transitions:\n",
		"    duty: Kiểm tra | Check\n    within: 1 hour\n    transitions:\n      late: {title: Chuyển ký | Passed on, after: expiry, to: sign}\n",
		"within: 3 working days", "within: 4 hours",
		"    duty: Ký | Sign\n    within: 1 working day\n", "    duty: Ký | Sign\n    within: 1 hour\n",
		"within: 5 days", "within: 2 hours",
	).Replace(ProcedureTexts["permit"]),
	"opinion": strings.Replace(ProcedureTexts["opinion"], "within: 2 working days", "within: 1 hour", 1),
}

// crashStores lists the stores on which the crash tests run. For each store, fresh creates an empty database, and open
// opens it.
var crashStores = map[string]struct {
	fresh func(t testing.TB) string
	open  func(ctx context.Context, db string, create bool) (store.Store, error)
}{
	"sqlite": {
		fresh: func(t testing.TB) string { return filepath.Join(t.TempDir(), "crash.db") },
		open: func(ctx context.Context, db string, create bool) (store.Store, error) {
			mode := sqlite.Existing
			if create {
				mode = sqlite.Create
			}
			return sqlite.Open(ctx, sqlite.Config{Path: db, Mode: mode})
		},
	},
	"postgres": {
		fresh: func(t testing.TB) string { return pgtest.Start(t) },
		open: func(ctx context.Context, db string, create bool) (store.Store, error) {
			mode := postgres.Existing
			if create {
				mode = postgres.Create
			}
			return postgres.Open(ctx, postgres.Config{URL: db, Mode: mode, Conns: 8})
		},
	},
}

const fastClock = 3600

// fastAudit scales the audit's tolerance to five real minutes, because a commit takes real time.
var fastAudit = replay.Config{ClockTolerance: 5 * time.Minute * fastClock}

// openFastEngine returns an engine whose clock shows Monday at the real time start, and runs fastClock times faster
// than real time. Its leases are short, so that the next process need not wait for those of the killed one.
func openFastEngine(ctx context.Context, kind, db string, create bool, start time.Time) (*engine.Engine, store.Store, error) {
	s, err := crashStores[kind].open(ctx, db, create)
	if err != nil {
		return nil, nil, err
	}
	e, err := engine.Open(ctx, engine.Config{
		Store: s, Calendars: procedures.Calendar, Poll: 20 * time.Millisecond, Skew: -1, Lease: 100 * time.Millisecond,
		Procedures:  func(name string) ([]byte, error) { return []byte(quick[name]), nil },
		SystemClock: func() time.Time { return Monday.Add(fastClock * time.Since(start)) },
		Builtins:    engine.AllBuiltins(),
		Language:    "vi",
	})
	return e, s, err
}

// load is the main function of the process that is killed. It runs the engine and callers that never pause, and prints
// each command once the engine has acknowledged it.
func load(db string) error {
	ctx := context.Background()
	nanos, err := strconv.ParseInt(os.Getenv(crashStart), 10, 64)
	if err != nil {
		return err
	}
	e, _, err := openFastEngine(ctx, os.Getenv(crashStore), db, false, time.Unix(0, nanos))
	if err != nil {
		return err
	}
	go func() { _ = e.Run(ctx) }() // it ends with the process
	var line sync.Mutex
	for range 6 {
		go func() {
			for {
				a, err := act(ctx, e)
				if err == nil {
					line.Lock()
					fmt.Printf("%s %s %s %d\n", a.Command, a.District, a.Case, a.Seq)
					line.Unlock()
				}
			}
		}()
	}
	select {}
}

// act sends a random command to a random case, or opens one.
func act(ctx context.Context, e *engine.Engine) (engine.Result, error) {
	id, err := e.NewID(ctx)
	if err != nil {
		return engine.Result{}, err
	}
	o := PermitOpening(id)
	o.At = time.Time{}
	// Some cases are voided at random. Each applicant is different, so that no opening resembles a voided case.
	o.Applicant = "applicant " + id
	o.Input["name"] = o.Applicant
	district := []string{"ward", "ward", "police"}[rand.IntN(3)]
	client := e.Operator().InDistrict(district)
	list, err := client.Cases(ctx, view.Query{Open: true})
	if err != nil {
		return engine.Result{}, err
	}
	open := list.Cases
	if district == "ward" && (len(open) < 4 || len(open) < 30 && rand.IntN(5) == 0) {
		return client.OpenCase(ctx, o)
	}
	if len(open) == 0 {
		return engine.Result{}, errors.New("nothing to do")
	}
	ref := open[rand.IntN(len(open))].ID
	may, err := client.Options(ctx, ref, engine.Command{})
	if err != nil || len(may.Options) == 0 {
		return engine.Result{}, errors.Join(errors.New("no move"), err)
	}
	next := may.Options[rand.IntN(len(may.Options))]
	cmd := engine.Command{ID: id, Event: next.Event, Actor: []string{"an", "chi", "dung"}[rand.IntN(3)]}
	if next.Event == engine.Assign {
		cmd.Input = map[string]any{engine.KeyOfficer: "an"}
	}
	if reason := next.Form.Field(engine.KeyReason); reason != nil && reason.Required {
		cmd = WithInput(cmd, engine.KeyReason, "vì vậy")
	}
	return client.Do(ctx, ref, cmd)
}

// usualRounds is how often a process is killed unless MOTCUA_CRASH_ROUNDS says more.
const usualRounds = 5

func roundsOf(t testing.TB) int {
	s := os.Getenv(crashRounds)
	if s == "" {
		return usualRounds
	}
	rounds, err := strconv.Atoi(s)
	if err != nil {
		t.Fatal(err)
	}
	return rounds
}

// A busy process is killed at a random moment, again and again. No acknowledged command
// is lost or duplicated, an audit finds nothing, and timers and child cases still
// happen.
func TestKill9(t *testing.T) {
	testenv.NeedFull(t)
	rounds := roundsOf(t)
	for _, kind := range []string{"sqlite", "postgres"} {
		t.Run(kind, func(t *testing.T) {
			var h *harness
			for round := range rounds {
				if round%5 == 0 { // an audit reads everything, so start afresh from time to time
					h = newHarness(t, kind)
				}
				h.round(time.Duration(50+rand.IntN(400)) * time.Millisecond)
			}
			t.Logf("%d rounds, %d acknowledged in the last database", rounds, len(h.acked))
		})
	}
}

type harness struct {
	t     *testing.T
	kind  string // of store
	db    string
	start time.Time
	acked map[uuid.UUID]string // "district case seq"
}

func newHarness(t *testing.T, kind string) *harness {
	h := &harness{t: t, kind: kind, db: crashStores[kind].fresh(t), start: time.Now(), acked: map[uuid.UUID]string{}}
	e, s, err := openFastEngine(t.Context(), kind, h.db, true, h.start)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	c := CityOf(t, e, s)
	c.Load(Ward)
	c.Load(Police)
	return h
}

// loadDeadline is how long a round waits for the load to acknowledge its first command.
const loadDeadline = time.Minute

// round starts the load process, kills it when lifetime has passed since its first acknowledged command, and checks the
// store.
func (h *harness) round(lifetime time.Duration) {
	h.t.Helper()
	ctx, cancel := context.WithTimeout(h.t.Context(), loadDeadline)
	defer cancel()
	cmd := exec.CommandContext(ctx, os.Args[0])
	cmd.Env = append(os.Environ(), crashStore+"="+h.kind, crashDB+"="+h.db, crashStart+"="+strconv.FormatInt(h.start.UnixNano(), 10))
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		h.t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		h.t.Fatal(err)
	}
	var kill *time.Timer
	n := 0
	for lines := bufio.NewScanner(out); lines.Scan(); n++ {
		if kill == nil { // the first acknowledged command starts the countdown
			kill = time.AfterFunc(lifetime, func() { _ = cmd.Process.Kill() })
		}
		var id, district, caseID string
		var seq int64
		if _, err := fmt.Sscan(lines.Text(), &id, &district, &caseID, &seq); err != nil {
			break // the last line, torn by the kill: not acknowledged
		}
		h.acked[uuid.MustParse(id)] = fmt.Sprint(district, " ", caseID, " ", seq)
	}
	err = cmd.Wait()
	if n == 0 && ctx.Err() != nil {
		h.t.Fatalf("waited %v for the load to acknowledge its first command", loadDeadline)
	}
	if err == nil || n == 0 {
		h.t.Fatalf("the load ended by itself: %v, %d acknowledged", err, n)
	}
	h.check()
}

func (h *harness) check() {
	h.t.Helper()
	ctx := h.t.Context()
	e, s, err := openFastEngine(ctx, h.kind, h.db, false, h.start)
	if err != nil {
		h.t.Fatal(err)
	}
	defer s.Close()
	c := CityOf(h.t, e, s)
	c.CheckAuditWith(fastAudit)
	for id, want := range h.acked {
		district, _, _ := strings.Cut(want, " ")
		rec, err := s.Command(ctx, district, id)
		if got := fmt.Sprint(district, " ", rec.Case, " ", rec.Seq); err != nil || got != want {
			h.t.Fatalf("acknowledged as %s: %s, %v", want, got, err)
		}
	}
	now, err := e.Now(ctx)
	if err != nil {
		h.t.Fatal(err)
	}
	if err := e.RunOnce(ctx); err != nil {
		h.t.Fatal(err)
	}
	for _, v := range c.Rows("ward") {
		if v.Ended() {
			continue
		}
		if v.State == "check" && v.StepTimer.Due.Before(now) {
			h.t.Fatalf("case %s: its timer of %s has not fired by %s", v.ID, v.StepTimer.Due, now)
		}
		for _, ch := range v.Children {
			if kid := c.Row(ch.District, ch.ID); kid.Ended() == ch.Open() {
				h.t.Fatalf("case %s, child %s: %q here, %q there", v.ID, ch.ID, ch.Outcome, kid.Outcome)
			}
		}
	}
	c.CheckAuditWith(fastAudit)
}
