package bench

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/store"
)

// tiny are the options of a quick benchmark.
var tiny = Options{Districts: []int{2}, Callers: []int{1, 4}, Time: 400 * time.Millisecond, Rounds: 3, Cases: 600, Pending: 200, Storm: 100}

func TestRunReportsThroughputOfEngineAndBareDatabaseForSQLiteAndPostgres(t *testing.T) {
	testenv.NeedFull(t)
	for _, name := range []string{"sqlite", "postgres"} {
		t.Run(name, func(t *testing.T) {
			o := tiny
			// the timer benchmark then summarises every transition that was made
			o.Stores, o.Time = []string{name}, 100*time.Millisecond
			o.Districts = []int{20}
			if name == "postgres" {
				o.URL = pgtest.Start(t)
			}
			last, all := 0, 0
			o.Progress = func(done, of int) { last, all = done, of }
			r, err := Run(t.Context(), o)
			if err != nil {
				t.Fatal(err)
			}
			if last != all || all == 0 {
				t.Errorf("%d of %d steps told", last, all)
			}
			if len(r.Rows) != 4 || len(r.Machine.Stores) != 1 {
				t.Fatalf("Run = %+v, want 4 rows and one store", r)
			}
			for i, row := range r.Rows {
				ceiling := i == 0
				if row.Store != name || row.Districts != 20 || row.Callers != []int{16, 1, 4, 16}[i] || (row.Contender == "ceiling") != ceiling {
					t.Errorf("row %d: %+v", i, row)
				}
				if row.PerSecond <= 0 || row.Lowest > row.PerSecond || row.Highest < row.PerSecond || row.P50 > row.P99 || row.P50 <= 0 {
					t.Errorf("row %d: %+v", i, row)
				}
				if ceiling && (row.Ratio != 1 || *row.Rows < 1.9 || *row.Rows > 2.2 || *row.Commits < 0.9) {
					t.Errorf("ceiling: %+v, %v rows", row, *row.Rows)
				}
				if (row.Contender == "in-tx") != (i == 3) || i == 3 && *row.Commits < 0.9 {
					t.Errorf("only InTx needs a transaction for each move: %+v", row)
				}
				if !ceiling && *row.Rows < 2 { // the case and the entry; the district once a batch
					t.Errorf("engine: %v rows", *row.Rows)
				}
				if (row.SummaryCPU == nil) != ceiling || (row.SummaryWAL == nil) != ceiling || (row.HOT != nil) != (name == "postgres" && !ceiling) {
					t.Errorf("row %d: %+v", i, row)
				}
				if row.WAL == nil || *row.WAL < 500 || row.CPU == nil || *row.CPU <= 0 {
					t.Errorf("row %d: %v WAL, %v CPU", i, row.WAL, row.CPU)
				}
			}
			if len(r.Timers) != 1 {
				t.Fatalf("timers: %+v", r.Timers)
			}
			timers := r.Timers[0]
			isMeasured := min(timers.Seconds, timers.EmptyBefore, timers.EmptyAfter, timers.Round) > 0
			if !isMeasured || (timers.EmptyHeld != nil) != (name == "postgres") {
				t.Errorf("timers: %+v", timers)
			}
			if name == "postgres" {
				if _, err := Run(t.Context(), o); !errors.Is(err, ErrInUse) {
					t.Errorf("a database with data: %v", err)
				}
			}
		})
	}
}

// The cloned cases of a storm are valid: each fires once, and they pass an audit.
func TestClonedBenchmarkCasesFireTheirTimerOnceAndPassAudit(t *testing.T) {
	p, err := openDatabase(t.Context(), "sqlite", tiny)
	if err != nil {
		t.Fatal(err)
	}
	defer p.close()
	if _, err := measureTimers(t.Context(), tiny, p, &progress{report: func(int, int) {}}); err != nil {
		t.Fatal(err)
	}
	s, err := p.open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	v, err := audit.Replay(t.Context(), s, audit.Options{})
	if err != nil || !v.OK || v.Cases != 320 || v.Entries != 320+120 {
		t.Errorf("audit: %+v, %v", v, err)
	}
}

func TestSeedCasesSucceedsAgainAfterSeedingFullSeriesOfCaseNumbers(t *testing.T) {
	db, err := openDatabase(t.Context(), "sqlite", tiny)
	if err != nil {
		t.Fatal(err)
	}
	defer db.close()
	eng, st, err := openEngine(t.Context(), db, func() time.Time { return noon })
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	districts, err := loadTimerDistricts(t.Context(), eng)
	if err != nil {
		t.Fatal(err)
	}

	for _, cases := range []int{store.MaxPerSeries, 1} {
		if err := seedCases(t.Context(), eng, st, districts[:1], "bench", cases); err != nil {
			t.Fatal(err)
		}
	}
}

// The seeded history consists of ended cases, and the load works on new ones.
func TestSeededHistoryHasOnlyEndedCases(t *testing.T) {
	o := tiny
	o.History = 2*entriesPerPastCase + 1
	p, err := openDatabase(t.Context(), "sqlite", o)
	if err != nil {
		t.Fatal(err)
	}
	defer p.close()
	c, err := newFixture(t.Context(), o, p, 1)
	if err != nil {
		t.Fatal(err)
	}
	s, err := p.open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	ended, err := s.List(t.Context(), store.Query{District: c.districts[0], Status: store.Ended, Limit: 10})
	if err != nil || len(ended) != 3 {
		t.Fatalf("%d cases are done, %v", len(ended), err)
	}
	for _, row := range ended {
		if row.Seq != entriesPerPastCase || row.Outcome != "done" {
			t.Errorf("%d entries, %s", row.Seq, row.Outcome)
		}
	}
}

func TestQuantileUsesNearestRank(t *testing.T) {
	var l sample
	for i := range 10 {
		l.latencies = append(l.latencies, time.Duration(10-i)*time.Millisecond)
	}
	for p, want := range map[int]float64{1: 1, 10: 1, 11: 2, 50: 5, 99: 10, 100: 10} {
		if got := l.quantile(p); got != want {
			t.Errorf("p%d is %v, want %v", p, got, want)
		}
	}
}

func TestRunLoadStopsAtFirstError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		wrong := errors.New("wrong")
		from := time.Now()
		_, err := runLoad(t.Context(), 4, time.Minute, time.Minute, func(int) error { return wrong })
		if !errors.Is(err, wrong) || time.Since(from) > 0 {
			t.Errorf("%v after %s", err, time.Since(from))
		}
	})
}
