package report_test

import (
	"encoding/json"
	"errors"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
)

// The cases of [quietWard].
const (
	endedInMarch = 30
	endedInMay   = 10
	uncollected  = 5
	pending      = 3
	stepLate     = 2
)

// quietWard returns a ward at 10:00 on Monday 18 May. The cases of May are from that day, except those whose step is
// late, which are from the Thursday before. No case has missed the applicant's due date.
func quietWard(t *testing.T) *City {
	c := overviewCity(t)
	work := func(cases int, steps ...[2]string) {
		for range cases {
			id := c.OpenNow()
			for _, step := range steps {
				c.Act(id, step[0], step[1])
			}
		}
	}
	pass, sign, give := [2]string{"pass", "an"}, [2]string{"sign", "chi"}, [2]string{"give", "an"}

	work(endedInMarch, pass, sign, give)
	may := Monday.AddDate(0, 0, 77)
	Must(t, c.Advance(t.Context(), may.AddDate(0, 0, -4)))
	work(stepLate)
	Must(t, c.Advance(t.Context(), may))
	work(endedInMay, pass, sign, give)
	work(uncollected, pass, sign)
	work(pending)
	Must(t, c.Advance(t.Context(), may.Add(time.Hour)))
	Must(t, c.RunOnce(t.Context()))
	return c
}

// describe returns the whole overview as text, including the parts that its JSON omits.
func describe(t *testing.T, client *engine.Client, query report.OverviewQuery) string {
	t.Helper()
	doc, err := report.For(client).Overview(t.Context(), query)
	Must(t, err)
	text, err := json.Marshal([]any{doc, doc.Bodies, doc.UnitTotals, doc.OtherWaits, doc.Families, doc.Rows})
	Must(t, err)
	return string(text)
}

func TestEightViewersOfAnOverviewLoadOnlyTheCasesThatItListsMoreThanOnce(t *testing.T) {
	c := quietWard(t)
	loadsOf := func(viewers int) int64 {
		counter := &loadCounter{Store: c.Store}
		node := AnotherNode(t, counter, nil)
		var all sync.WaitGroup
		for i := range viewers {
			all.Go(func() {
				viewer := node.AsOfficer("ward", []string{"an", "dung", "em"}[i%3])
				if _, err := report.For(viewer).Overview(t.Context(), report.OverviewQuery{Findings: true}); err != nil {
					t.Error(err)
				}
			})
		}
		all.Wait()
		return counter.read.Load()
	}

	one, eight := loadsOf(1), loadsOf(8)
	if want := one + 7*stepLate; eight != want || one < endedInMarch+endedInMay {
		t.Errorf("one viewer reads %d journals and records, and eight read %d, want %d", one, eight, want)
	}
}

func TestOverviewOfOnlyUnitsLoadsOnlyThePeriodsCasesAndThenNone(t *testing.T) {
	c := quietWard(t)
	counter := &loadCounter{Store: c.Store}
	an := AnotherNode(t, counter, nil).AsOfficer("ward", "an")
	units := func(client *engine.Client, query report.OverviewQuery) string {
		doc, err := report.For(client).Overview(t.Context(), query)
		Must(t, err)
		text, err := json.Marshal([]any{doc.Units, doc.UnitTotals})
		Must(t, err)
		return string(text)
	}

	want := units(c.AsOfficer("ward", "an"), report.OverviewQuery{})
	for _, wantLoads := range []int64{endedInMay + uncollected + pending + stepLate, 0} {
		got := units(an, report.OverviewQuery{OnlyUnits: true})
		if loads := counter.read.Swap(0); loads != wantLoads || got != want {
			t.Errorf("read %d journals and records, want %d\n got %s\nwant %s", loads, wantLoads, got, want)
		}
	}
}

func TestOnlyUnitsDoesNotChangeOverviewOfSeveralDistricts(t *testing.T) {
	all := quietWard(t).InDistrict("")
	got, want := describe(t, all, report.OverviewQuery{OnlyUnits: true}), describe(t, all, report.OverviewQuery{})
	if got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
}

func TestRowsHaveTheSectorOfTheLatestVersionThatNamesOne(t *testing.T) {
	c := overviewCity(t)
	for i, sector := range []string{"sector: Đất | Land", "sector: Nhà | Housing", ""} {
		version := strconv.Itoa(2 + i)
		text := Replaced(ProcedureTexts["permit"], "version: 1", "version: "+version+"\n"+sector)
		Must(t, ErrOf(admin.For(c.Client).Publish(t.Context(), source.File{Name: "permit.yaml", Text: []byte(text)})))
		c.Load(Replaced(StaffedWard, "{version: 1}", "{version: "+version+"}"))
		Must(t, c.Advance(t.Context(), Monday.Add(time.Duration(i+1)*time.Minute)))
		if id := c.OpenNow(); i == 0 {
			c.Act(id, "withdraw", "applicant")
		}
	}

	ward := report.For(c.InDistrict("ward").InLanguage(i18n.EN))
	doc, err := ward.Overview(t.Context(), report.OverviewQuery{Rows: true})
	Must(t, err)
	if len(doc.Rows) != 3 {
		t.Fatalf("the rows are %+v, want 3", doc.Rows)
	}
	for _, row := range doc.Rows {
		if row.Field != "Housing" {
			t.Errorf("case %s has the sector %q, want Housing", row.Number, row.Field)
		}
	}
}

func TestOverviewDoesNotDependOnWhoFilledTheCache(t *testing.T) {
	c := overviewCity(t)
	c.WorkAtRandom(1, 120)
	now, err := c.Now(t.Context())
	Must(t, err)
	Must(t, c.Advance(t.Context(), now.Add(time.Minute)))
	Must(t, c.RunOnce(t.Context()))

	query := report.OverviewQuery{Findings: true, Urgent: true}
	warm := AnotherNode(t, c.Store, nil)
	describe(t, warm.InDistrict("ward").InLanguage(i18n.VI), query)
	for _, officer := range []string{"an", "dung", "hoa", "em"} {
		want := describe(t, AnotherNode(t, c.Store, nil).AsOfficer("ward", officer).InLanguage(i18n.EN), query)
		if got := describe(t, warm.AsOfficer("ward", officer).InLanguage(i18n.EN), query); got != want {
			t.Errorf("%s:\n got %s\nwant %s", officer, got, want)
		}
	}
}

func TestRowsOfAnOverviewLoadEachCaseOnce(t *testing.T) {
	counter := &loadCounter{Store: quietWard(t).Store}
	an := AnotherNode(t, counter, nil).AsOfficer("ward", "an")
	query := report.OverviewQuery{Period: "2026", Rows: true, WithoutPraise: true}
	doc, err := report.For(an).Overview(t.Context(), query)
	Must(t, err)

	const all = endedInMarch + endedInMay + uncollected + pending + stepLate
	if loads := counter.read.Load(); len(doc.Rows) != all || loads != all {
		t.Errorf("read %d journals and records for %d rows, want %d of each", loads, len(doc.Rows), all)
	}
}

func TestOverviewOfThePastLoadsNoCaseThatHadEndedLongBefore(t *testing.T) {
	c := quietWard(t)
	september := Monday.AddDate(0, 6, 14)
	Must(t, c.Advance(t.Context(), september))
	c.Act(c.OpenNow(), "withdraw", "applicant")
	Must(t, c.Advance(t.Context(), september.AddDate(0, 0, 2)))
	Must(t, c.RunOnce(t.Context()))

	counter := &loadCounter{Store: c.Store}
	then := AnotherNode(t, counter, nil).AsOfficer("ward", "an").At(september.AddDate(0, 0, 1))
	doc, err := report.For(then).Overview(t.Context(), report.OverviewQuery{Findings: true})
	Must(t, err)
	done, loads := doc.Total().Done, counter.read.Load()
	if done != endedInMarch+endedInMay || loads > 3*(pending+stepLate)+5 {
		t.Errorf("counted %d cases as done, and read %d journals and records", done, loads)
	}
}

// disturb sends a few random commands that finish, reopen, annotate, void or replace the ward's cases and their
// requests.
func disturb(c *City, random *rand.Rand) {
	reason := map[string]any{engine.KeyReason: "Nhầm"}
	commands := map[string][]engine.Command{
		"ward": {
			{Event: "pass", Actor: "an"},
			{Event: "sign", Actor: "chi"},
			{Event: "give", Actor: "an"},
			{Event: "withdraw", Actor: "binh"},
			{Event: engine.Confirm, Actor: "an"},
			{Event: engine.Reopen, Actor: "binh", Input: reason},
			{Event: engine.Void, Actor: "binh", Input: reason},
			{Event: engine.AnswerFinding, Actor: "an", Input: reason},
		},
		"police": {{Event: "agree", Actor: "dung"}, {Event: engine.AnswerFinding, Actor: "dung", Input: reason}},
	}
	for _, district := range []string{"ward", "police"} {
		cases := c.Rows(district)
		for range 2 * len(cases) {
			id := cases[random.IntN(len(cases))].ID
			cmd := commands[district][random.IntN(len(commands[district]))]
			_, err := c.InDistrict(district).Do(c.T.Context(), id, cmd)
			if err != nil && !errors.Is(err, errs.ErrRefused) {
				c.T.Fatal(err)
			}
		}
	}

	for _, file := range c.Rows("ward") {
		if !file.Voided || random.IntN(3) > 0 {
			continue
		}
		opening := PermitOpening("")
		opening.At, opening.Actor, opening.Follows = time.Time{}, "binh", file.ID
		_, _ = c.OpenCase(c.T.Context(), opening) // fails if it is too late, or the case was replaced already
	}
}

// One engine watches while another works, so nothing tells the first that its cache is out of date. At the end, each
// overview is asked for again as of its time.
func TestOverviewIsTheSameFromTheCacheFromTheJournalsAndInHindsight(t *testing.T) {
	queries := []report.OverviewQuery{
		{Findings: true},
		{Findings: true, Period: "2026-W10"},
		{Findings: true, Period: "2026-W11", Rows: true},
	}
	for seed := range testenv.Choose[uint64](1, 2) {
		c := overviewCity(t)
		random := rand.New(rand.NewPCG(seed, 1))
		watcher := AnotherNode(t, c.Store, nil).InDistrict("ward")
		seen := map[time.Time]string{}

		for round := range uint64(16) {
			c.WorkAtRandom(100*seed+round, 10)
			disturb(c, random)
			if round == 9 { // moves the unit "office" out of the desk's branch
				c.Load(Replaced(StaffedWard, "parent: desk, ", ""))
			}
			now, err := c.Now(t.Context())
			Must(t, err)
			now = now.Add(time.Minute)
			Must(t, c.Advance(t.Context(), now))
			if round%3 != 0 {
				Must(t, c.RunOnce(t.Context()))
			}

			for _, query := range queries {
				want := describe(t, AnotherNode(t, c.Store, nil).InDistrict("ward"), query)
				if got := describe(t, watcher, query); got != want {
					t.Fatalf("seed %d, round %d, %+v:\n got %s\nwant %s", seed, round, query, got, want)
				}
			}
			if round%3 != 0 {
				seen[now] = describe(t, watcher, queries[0])
			}
		}

		if !slices.ContainsFunc(c.Rows("ward"), func(file *casefile.Case) bool { return file.Follows != "" }) {
			t.Errorf("seed %d replaces no case", seed)
		}
		for _, summaries := range []string{"stale", "current"} {
			for at, want := range seen {
				if got := describe(t, watcher.At(at), queries[0]); got != want {
					t.Errorf("seed %d, %s summaries, as of %v:\n got %s\nwant %s", seed, summaries, at, got, want)
				}
			}
			Must(t, c.RunOnce(t.Context()))
		}
	}
}
