package behaviour

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/procedures"
)

const quarterOfAnHour = 15 * time.Minute

// runOnceAt moves the store's clock, and has a node do its background work.
func runOnceAt(c *City, now time.Time) {
	c.T.Helper()
	Must(c.T, c.Store.Advance(c.T.Context(), now))
	Must(c.T, c.RunOnce(c.T.Context()))
}

// storedSummaries returns the summaries that the store has of a district.
func storedSummaries(c *City, district string) []store.Summary {
	c.T.Helper()
	rows, err := c.Store.Summaries(c.T.Context(), store.SummaryQuery{District: district, Limit: 100})
	Must(c.T, err)
	return rows
}

// A district's only work at night is the daily renewal of its open cases, whenever they were last changed.
func TestSchedulerVisitsIdleDistrictAtMostOncePerNight(t *testing.T) {
	for name, test := range map[string]struct {
		endsCases bool
		want      []time.Time
	}{
		"no open case":    {endsCases: true},
		"cases that wait": {want: []time.Time{march(3, 0)}},
	} {
		t.Run(name, func(t *testing.T) {
			s := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
			c := NewCity(t, s, nil)
			for hour := 13; hour < 16; hour++ {
				runOnceAt(c, march(2, hour))
				id := c.OpenNow()
				if test.endsCases {
					c.Act(id, "withdraw", "applicant")
				}
			}
			runOnceAt(c, march(2, 17))

			// A round that visits no district calls only Now, Districts, Items for the scheduled district files, and
			// ListDefinitions for changed fees.
			ofEveryRound := []string{"Now", "Districts", "Items", "ListDefinitions"}
			isOfAVisit := func(call string) bool { return !slices.Contains(ofEveryRound, call) }
			var visits []time.Time
			var calls []string
			for now := march(2, 17); now.Before(march(3, 7)); now = now.Add(quarterOfAnHour) {
				Must(t, s.Advance(t.Context(), now))
				s.Inject(storetest.Fault{})
				Must(t, c.RunOnce(t.Context()))
				if slices.ContainsFunc(s.Calls(), isOfAVisit) {
					visits = append(visits, now)
					calls = s.Calls()
				}
			}
			if !slices.EqualFunc(visits, test.want, time.Time.Equal) {
				t.Errorf("visits at %v, want %v; the last made the calls %q", visits, test.want, calls)
			}
		})
	}
}

// checkStoredFindings compares the ward's summaries with its cases, and returns how many findings those have.
func checkStoredFindings(c *City, now time.Time) (found int) {
	c.T.Helper()
	rows := storedSummaries(c, "ward")
	if cases := len(c.Rows("ward")); len(rows) != cases {
		c.T.Fatalf("at %v there are %d summaries of %d cases", now, len(rows), cases)
	}

	for _, row := range rows {
		detail := c.CaseOf("ward", row.Case.String())
		var fresh []string
		for _, finding := range detail.Findings {
			fresh = append(fresh, finding.Indicator)
		}
		slices.Sort(fresh)
		fresh = slices.Compact(fresh)
		if detail.Looping {
			fresh = append(fresh, "~")
		}

		stored := strings.Fields(strings.TrimSuffix(row.Found, "*")) // without the mark of an overdue case
		if row.Seq != detail.Seq || !slices.Equal(stored, fresh) {
			c.T.Fatalf("at %v %s has %q after entry %d, but its summary has %q after entry %d",
				now, detail.Number, fresh, detail.Seq, row.Found, row.Seq)
		}
		found += len(fresh)
	}
	return found
}

// One node takes the commands. Findings arise from the passing of time, and a correction of the calendar refutes some.
func TestStoredFindingsAreUpToDateWhenCheckedEvery15Minutes(t *testing.T) {
	for name, workerOf := range map[string]func(own, other *City, quarter int) *City{
		"one node":    func(own, _ *City, _ int) *City { return own },
		"new process": func(own, _ *City, _ int) *City { return AnotherNode(own.T, own.Store, nil) },
		"in turns":    func(own, other *City, quarter int) *City { return []*City{own, other}[quarter/7%2] },
	} {
		t.Run(name, func(t *testing.T) {
			if name != "in turns" {
				testenv.NeedFull(t)
			}
			t.Parallel()
			c := VirtualCity(t)
			other := AnotherNode(t, c.Store, nil)
			c.Open("")
			busy := c.Open("").Case

			found := 0
			for quarter := 1; quarter < 11*24*4; quarter++ {
				now := Monday.Add(time.Duration(quarter) * quarterOfAnHour)
				Must(t, c.Store.Advance(t.Context(), now))
				switch {
				case quarter < 30:
					c.Act(busy, []string{engine.Release, engine.Claim}[quarter%2], "an")
				case quarter == 30:
					c.Act(busy, "pass", "an")
				case quarter == 8*24*4:
					c.Load(Replaced(Ward, "units:", PowerCut))
					continue // a configuration record takes effect only after its timestamp
				case !testenv.Full() && quarter%4 != 0:
					continue // without MOTCUA_TEST_FULL, check only once an hour while the cases wait
				}

				Must(t, workerOf(c, other, quarter).RunOnce(t.Context()))
				found += checkStoredFindings(c, now)
			}
			if found == 0 {
				t.Error("no case had a finding")
			}
		})
	}
}

// endedCaseAndCorrection returns a city whose calendar was corrected after the summary of its only case, which has
// ended, was written. It also returns that summary.
func endedCaseAndCorrection(t *testing.T, s store.Store) (*City, store.Summary) {
	c := NewCity(t, s, nil)
	c.MustDo(c.Open("").Case, "withdraw", "applicant", march(3, 9))
	runOnceAt(c, march(5, 9))
	old := storedSummaries(c, "ward")[0]

	c.Load(Replaced(Ward, "units:", PowerCut))
	Must(t, s.Advance(t.Context(), march(5, 10)))
	return c, old
}

func TestCaseSummaryRebuildThatFailedIsCompletedByNextProcess(t *testing.T) {
	s := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
	c, old := endedCaseAndCorrection(t, s)
	s.Inject(storetest.Fault{Op: "Load", Call: 1})
	if err := c.RunOnce(t.Context()); !errors.Is(err, errs.ErrUnavailable) {
		t.Fatalf("the renewal did not fail: %v", err)
	}

	runOnceAt(AnotherNode(t, s, nil), march(5, 11))
	if storedSummaries(c, "ward")[0].Edition <= old.Edition {
		t.Error("the summary is still that of the first calendar")
	}
}

// A node that has not seen the correction yet writes its summary after this node's renewal.
func TestOutdatedSummaryWrittenByLaggingNodeIsRebuilt(t *testing.T) {
	c, old := endedCaseAndCorrection(t, memory.New(memory.Config{Virtual: true}))
	Must(t, c.RunOnce(t.Context()))
	Must(t, c.Store.Summarise(t.Context(), "ward", store.SummaryCursor, 0, 0, []store.Summary{old}))

	runOnceAt(c, march(5, 11))
	if storedSummaries(c, "ward")[0].Edition <= old.Edition {
		t.Error("the summary is still that of the first calendar")
	}
}

// withOpinionsFromMarch4 returns a configuration in which the procedure "opinion" takes effect on 4 March.
func withOpinionsFromMarch4(s store.Store) engine.Config {
	return engine.Config{
		Store:     s,
		Calendars: procedures.Calendar,
		Procedures: func(name string) ([]byte, error) {
			text, err := ProcedureFile(name)
			if name == "opinion" {
				text = []byte(Replaced(string(text), "[Luật]", fmt.Sprintf("[Luật], from: %q", "2026-03-04")))
			}
			return text, err
		},
		Language: "vi",
	}
}

// A deferred child can open only when a date arrives or a configuration record is added. Another node may have added
// that record.
func TestOpeningOfDeferredChildCaseIsRetriedOnlyAfterMidnightOrConfigChange(t *testing.T) {
	s := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
	config := withOpinionsFromMarch4(s)
	c := OpenCity(t, config)
	c.Load(Ward)
	c.Load(Police)
	c.Consult(march(2, 10))
	runOnceAt(c, march(2, 17))

	var tries []time.Time
	recordedAt := march(3, 3)
	for now := march(2, 18); now.Before(march(3, 7)); now = now.Add(quarterOfAnHour) {
		if now.Equal(recordedAt) {
			OpenCity(t, config).Load(Inspectorate)
		}
		Must(t, s.Advance(t.Context(), now))
		s.Inject(storetest.Fault{})
		Must(t, c.RunOnce(t.Context()))
		if slices.Contains(s.Calls(), "Journal") { // a try reads the request in the parent's journal
			tries = append(tries, now)
		}
	}

	want := []time.Time{march(3, 0), march(3, 0).Add(quarterOfAnHour), recordedAt}
	if !slices.EqualFunc(tries, want, time.Time.Equal) {
		t.Errorf("tries at %v, want %v", tries, want)
	}
}

// Only the node that deferred the child knows the date on which it can open. No record in the configuration log marks
// that date.
func TestDeferredChildCaseOpensOnItsStartDateEvenAfterEngineRestart(t *testing.T) {
	config := withOpinionsFromMarch4(memory.New(memory.Config{Virtual: true}))
	c := OpenCity(t, config)
	c.Load(Ward)
	c.Load(Police)
	_, child := c.Consult(march(2, 10))
	runOnceAt(c, march(3, 10))

	restarted := OpenCity(t, config)
	begins := march(4, 0)
	runOnceAt(restarted, begins.Add(-time.Minute))
	if early := c.Rows("police"); len(early) > 0 {
		t.Fatalf("the child was opened at %v", early[0].Opened)
	}

	runOnceAt(restarted, begins)
	if opened := c.Row("police", child).Opened; !opened.Equal(begins) {
		t.Errorf("the child was opened at %v, want %v", opened, begins)
	}
	if rows := storedSummaries(c, "police"); len(rows) != 1 {
		t.Errorf("the police have %d summaries", len(rows))
	}
	c.CheckAudit()
}
