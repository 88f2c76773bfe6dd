package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/public"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/adapters/webui"
	host "github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/procedures"
)

// TestMain lets the test binary stand in for `motcua serve`, because building that takes longer than all tests here.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "serve" {
		if err := serveFile(os.Args[1+slices.Index(os.Args, "--db")]); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(m.Run())
}

func serveFile(path string) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	s, err := sqlite.Open(ctx, sqlite.Config{Path: path})
	if err != nil {
		return err
	}
	defer s.Close()
	e, err := engine.Open(ctx, engine.Config{
		Store: s, Calendars: procedures.Calendar, Builtins: engine.AllBuiltins(), Language: "vi",
	})
	if err != nil {
		return err
	}
	who, err := signin.New(e, signin.Config{})
	if err != nil {
		return err
	}
	pages, err := webui.New(e, webui.Config{Access: who, Caller: httpapi.Caller})
	if err != nil {
		return err
	}
	publicPages, err := public.New(e, public.Config{Access: who})
	if err != nil {
		return err
	}
	handler, err := httpapi.New(e, httpapi.Config{Access: who, Pages: pages, Public: publicPages, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	if err := json.NewEncoder(os.Stdout).Encode(map[string]string{"url": "http://" + l.Addr().String()}); err != nil {
		return err
	}
	return (&host.Server{Engine: e, Handler: handler, Log: slog.New(slog.DiscardHandler)}).Run(ctx, l)
}

func TestMeasureServerReportsLatenciesAndTransitionRates(t *testing.T) {
	testenv.NeedFull(t)
	o := Options{Callers: []int{2}, Time: 20 * time.Millisecond, Cases: 512, City: 1200, Program: os.Args[0]}.withDefaults()
	p, err := openDatabase(t.Context(), "sqlite", o)
	if err != nil {
		t.Fatal(err)
	}
	defer p.close()
	s, err := measureServer(t.Context(), o, p, &progress{report: func(int, int) {}})
	if err != nil {
		t.Fatal(err)
	}
	if s.Summaries != 1712 || s.Cases != 512 || s.FirstAnswer <= 0 || *s.Peak <= 0 ||
		len(s.Latencies) != queryCount+9 || len(s.Transitions) != 1 || min(s.Transitions[0].Ratio, s.Transitions[0].Ceiling) <= 0 {
		t.Errorf("measureServer = %+v; want 1712 summaries, 512 cases, %d latencies, one row of moves and positive measurements", s, queryCount+9)
	}
	for _, a := range s.Latencies {
		if a.PerSecond <= 0 || a.P50 <= 0 || a.P99 < a.P50 {
			t.Errorf("latency = %+v, want a positive rate and 0 < P50 <= P99", a)
		}
	}
}

func TestMeasureCountryReportsTimeAndPeakMemoryPerRequest(t *testing.T) {
	o := Options{Wards: 3, Program: os.Args[0]}.withDefaults()
	p, err := openDatabase(t.Context(), "sqlite", o)
	if err != nil {
		t.Fatal(err)
	}
	defer p.close()
	c, err := measureCountry(t.Context(), o, p, &progress{report: func(int, int) {}})
	isUnmeasured := func(r FirstRequest) bool { return r.First <= 0 || *r.Peak <= 0 }
	if err != nil || len(c.Requests) != len(countryPaths) || slices.ContainsFunc(c.Requests, isUnmeasured) {
		t.Errorf("measureCountry = %+v, %v; want %d requests, each with a positive time and peak", c, err, len(countryPaths))
	}
}
