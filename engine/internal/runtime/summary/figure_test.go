package summary_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/runtime/summary"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
	"github.com/motcua/motcua/procedures"
)

// march returns an hour of a day of March 2026 in Vietnam. The 2nd is a Monday.
func march(day, hour int) time.Time {
	return time.Date(2026, time.March, day, hour-7, 0, 0, 0, time.UTC)
}

// askingItself is a ward whose own office gives the opinions.
var askingItself = strings.NewReplacer(
	`police: ["police:hq"]`, "police: [office]\n  expert: [office]",
	"chi: [boss]", "chi: [boss, expert]",
	"  permit: {version: 1}", "  permit: {version: 1}\n  opinion: {version: 1}",
).Replace(Ward)

// newCity returns a city with the given ward and the police. An opinion can make a permit late, because silence does
// not end the opinion, and the permit's timer is not paused meanwhile.
func newCity(t *testing.T, s store.Store, ward string) *City {
	c := OpenCity(t, engine.Config{Store: s, Calendars: procedures.Calendar, Procedures: func(name string) ([]byte, error) {
		edits := strings.NewReplacer("Silence, after: expiry, ", "Silence, ", "paused_in: [ask], ", "")
		return []byte(edits.Replace(ProcedureTexts[name])), nil
	}})
	c.Load(ward)
	c.Load(Police)
	return c
}

func inMemory() store.Store { return memory.New(memory.Config{Virtual: true}) }

func runAt(c *City, now time.Time) {
	c.T.Helper()
	Must(c.T, c.Advance(c.T.Context(), now))
	Must(c.T, c.RunOnce(c.T.Context()))
}

// storedSummary returns the summary of a case of the ward.
func storedSummary(c *City, id string) store.Summary {
	c.T.Helper()
	stored, err := c.Store.Dependents(c.T.Context(), "ward", []uuid.UUID{uuid.MustParse(id)})
	Must(c.T, err)
	return stored[0].Summary
}

// wantRecount checks that the ward's stored totals equal a recount from its journals, and returns the recount.
func wantRecount(c *City, when string) store.Totals {
	c.T.Helper()
	ctx := c.T.Context()
	node := apicall.Unwrap(c.Engine).Node
	state, err := node.ConfigLogs.Refresh(ctx, "ward")
	Must(c.T, err)
	now, err := c.Now(ctx)
	Must(c.T, err)
	fresh, err := node.Summaries.Fresh(ctx, state, now)
	Must(c.T, err)

	want := store.Totals{}
	for i := range fresh {
		Must(c.T, want.AddSummary(1, &fresh[i]))
	}
	stored, err := c.Store.Totals(ctx, []string{"ward"}, store.MonthRange{First: "2026-01", Last: "2026-12"})
	Must(c.T, err)
	if diff := cmp.Diff(want, stored["ward"]); diff != "" {
		c.T.Errorf("%s, the stored totals differ from a recount:\n%s", when, diff)
	}
	return want
}

func TestStoredReportTotalsEqualRecountOfCasesAfterRandomCommands(t *testing.T) {
	for seed, ward := range []string{Ward, askingItself} {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			c := newCity(t, inMemory(), ward)
			now := Monday
			var totals store.Totals
			for round := range 4 {
				runAt(c, now)
				c.WorkAtRandom(uint64(10*seed+round), 40)
				c.CheckAudit() // while the summaries lag
				Must(t, c.RunOnce(t.Context()))
				c.CheckAudit()

				// No working time passes between a midnight and the renewal that falls due then.
				worked, err := c.Now(t.Context())
				Must(t, err)
				now = march(2+int(worked.Sub(march(2, 0)).Hours()/24)+6, 1)
				runAt(c, now)
				totals = wantRecount(c, fmt.Sprint("after round ", round))
			}

			if months := totals.Months(); len(months) < 2 {
				t.Errorf("the cases count only in %v", months)
			}
			wantRecount(c.MustBackUp(backup.Options{}), "in a backup")
		})
	}
}

// lateWithLateRequest returns an ended permit that was late both through its request and at its own desk.
func lateWithLateRequest(c *City, asked, expert string) (parent, child string) {
	c.T.Helper()
	parent, child = c.Consult(march(2, 10))
	_, err := c.InDistrict(asked).Do(c.T.Context(), child, engine.Command{Event: "agree", Actor: expert, At: march(11, 10)})
	Must(c.T, err)
	runAt(c, march(11, 10))

	c.MustDo(parent, "sign", "chi", march(25, 10))
	c.MustDo(parent, "give", "an", march(25, 11))
	runAt(c, march(25, 11))
	return parent, child
}

// excuse makes a head rule that all the time of a request is excused, because of a flood.
func excuse(c *City, district, id, head string) {
	c.T.Helper()
	values := map[string]any{"from": "2026-03-02T10:00", "to": "2026-03-11T10:00", engine.KeyReason: "Lũ"}
	ruling := engine.Command{Event: engine.Rule, Actor: head, At: march(26, 9), Input: values}
	Must(c.T, ErrOf(c.InDistrict(district).Do(c.T.Context(), id, ruling)))
}

func TestExcusingDelayInChildCaseUpdatesSummaryOfEndedParent(t *testing.T) {
	c := newCity(t, inMemory(), askingItself)
	lateWithLateRequest(c, "ward", "chi")
	permits := store.TotalKey{Month: "2026-03-09", Procedure: "permit"}
	if before := wantRecount(c, "before the ruling")[permits]; before.Count != 1 || before.Excused != 0 {
		t.Fatalf("before the ruling, the permits have %+v", before)
	}

	request := c.Rows("ward")[0].Children[0].ID
	excuse(c, "ward", request, "chi")
	c.CheckAudit() // the parent's summary is behind, although the parent has no new entry

	runAt(c, march(26, 9))
	if after := wantRecount(c, "after the ruling")[permits]; after.Excused == 0 {
		t.Errorf("after the ruling, the permits have %+v", after)
	}
}

func TestAuditCountsDelayBreakdownsItCannotRecomputeWithoutChildCasesDistrict(t *testing.T) {
	c := newCity(t, inMemory(), Ward)
	_, request := lateWithLateRequest(c, "police", "dung")
	excuse(c, "police", request, "dung")
	runAt(c, march(26, 9))
	wantRecount(c, "after a ruling in the other district")

	unrecomputed := func(s store.Store) (count int64) {
		t.Helper()
		verdict, err := audit.Replay(t.Context(), s, audit.Options{})
		Must(t, err)
		if !verdict.OK {
			t.Fatalf("audit.Replay says %q, want OK", verdict.Verdict.EN)
		}
		for _, found := range verdict.Findings {
			if found.Check == auditview.CheckSummary {
				count += found.Count
			}
		}
		return count
	}
	if n := unrecomputed(c.Store); n != 0 {
		t.Errorf("with both districts, %d accounts are not recomputed", n)
	}
	if n := unrecomputed(c.MustBackUp(backup.Options{District: "ward"}).Store); n != 1 {
		t.Errorf("without the police, %d accounts are not recomputed, want 1", n)
	}
}

func TestSingleDistrictAuditSkipsOnlyFiguresThatDependOnChildCaseElsewhere(t *testing.T) {
	c := newCity(t, inMemory(), Ward)
	parent, request := lateWithLateRequest(c, "police", "dung")
	excuse(c, "police", request, "dung")
	runAt(c, march(26, 9))
	honest := storedSummary(c, parent)
	alone := c.MustBackUp(backup.Options{District: "ward"})

	passes := func(s store.Store, row store.Summary) bool {
		t.Helper()
		Must(t, s.Summarise(t.Context(), "ward", "", 0, 0, []store.Summary{row}))
		verdict, err := audit.Replay(t.Context(), s, audit.Options{})
		Must(t, err)
		return verdict.OK
	}
	cleared := func(step string) store.Summary {
		figures, err := honest.Figures.List()
		Must(t, err)
		for i := range figures {
			if figures[i].Step == step {
				figures[i].Over = 0
				figures[i].Overrun = 0
			}
		}
		row := honest
		row.Figures = store.FiguresOf(figures)
		return row
	}
	withFindings := func(found, awaited string) store.Summary {
		row := honest
		row.Found = found
		row.AwaitsAnswerFrom = awaited
		return row
	}
	moved := honest
	moved.CountsIn = "2026-02"

	for _, test := range []struct {
		name        string
		row         store.Summary
		passesAlone bool
	}{
		{"the shares are changed", cleared(""), true},
		{"overdue is removed", withFindings("", ""), true},
		{"the excess of the ward's own step is removed", cleared("sign"), false},
		{"the case is moved to another month", moved, false},
		{"a loop is invented", withFindings(honest.Found+" ping-pong", honest.AwaitsAnswerFrom), false},
		{"an answer is awaited without a finding", withFindings("", "an"), false},
	} {
		if passes(c.Store, test.row) {
			t.Errorf("%s: the audit passes, although it has the request", test.name)
		}
		if got := passes(alone.Store, test.row); got != test.passesAlone {
			t.Errorf("%s: without the request, the audit passes: %t", test.name, got)
		}
	}

	// Simulate a summary of the ward that was renewed before the police's data came into this database.
	node := apicall.Unwrap(alone.Engine).Node
	state, err := node.ConfigLogs.Refresh(t.Context(), "ward")
	Must(t, err)
	fresh, err := node.Summaries.Fresh(t.Context(), state, march(26, 9))
	Must(t, err)
	if !passes(c.Store, fresh[0]) {
		t.Error("a summary that was written without the police fails the audit")
	}

	// The request's journal is there, so the verdict must not suggest that it is missing.
	verdict, err := audit.Replay(t.Context(), c.Store, audit.Options{})
	Must(t, err)
	saysRecomputed := func(f auditview.AuditFinding) bool {
		return strings.Contains(f.Message.EN, "recomputed time breakdown differs from the stored one")
	}
	if !slices.ContainsFunc(verdict.Findings, saysRecomputed) {
		t.Errorf("the verdict does not say that the account was recomputed: %+v", verdict.Findings)
	}
}

func TestSummaryBuiltWhileChildCasesDistrictIsDownIsScheduledForRebuild(t *testing.T) {
	s := storetest.NewFaulty(inMemory())
	c := newCity(t, s, Ward)
	parent, _ := lateWithLateRequest(c, "police", "dung")
	complete := storedSummary(c, parent)

	node := apicall.Unwrap(c.Engine).Node
	state, err := node.ConfigLogs.Refresh(t.Context(), "ward")
	Must(t, err)
	s.Inject(storetest.Fault{District: "police"})
	now := march(25, 12)
	fresh, err := node.Summaries.Fresh(t.Context(), state, now)
	Must(t, err)

	if got, want := fresh[0].RefreshAt, now.Add(summary.RenewalInterval); !got.Equal(want) {
		t.Errorf("without its request, the summary is renewed at %v, want %v", got, want)
	}
	if !complete.RefreshAt.IsZero() {
		t.Errorf("with its request, the summary of an ended case is renewed at %v", complete.RefreshAt)
	}
}

func TestDrillDownListsTheCasesCountedInFigure(t *testing.T) {
	c := newCity(t, inMemory(), Ward)
	punctual, slowDesk, slowBoss, forgotten := c.Open("").Case, c.Open("").Case, c.Open("").Case, c.Open("").Case
	slowInTime := c.Open("").Case
	c.MustDo(punctual, "pass", "an", march(2, 10))
	c.MustDo(slowBoss, "pass", "an", march(2, 10))
	c.MustDo(punctual, "sign", "chi", march(2, 11))
	c.MustDo(punctual, "give", "an", march(2, 14))
	c.MustDo(slowInTime, "pass", "an", march(5, 10))
	c.MustDo(slowInTime, "sign", "chi", march(5, 11))
	c.MustDo(slowDesk, "pass", "an", march(10, 10))
	c.MustDo(slowDesk, "sign", "chi", march(10, 11))
	c.MustDo(slowBoss, "sign", "chi", march(10, 11))

	// The forgotten case misses its due date on 9 March, and counts in March however long it stays open.
	Must(t, c.Advance(t.Context(), march(45, 10)))
	for _, when := range []string{"without summaries", "with summaries"} {
		for _, test := range []struct {
			query view.Query
			want  []string
		}{
			{view.Query{Report: view.ReportFilter{OverrunIn: "2026-03"}}, []string{slowDesk, slowBoss, forgotten}},
			{view.Query{Report: view.ReportFilter{OverrunIn: "2026-Q1", Charged: "desk"}}, []string{slowDesk, forgotten}},
			{view.Query{Report: view.ReportFilter{OverrunIn: "2026", Step: "sign"}}, []string{slowBoss}},
			{view.Query{Report: view.ReportFilter{OverrunIn: "2026-03", Step: "sign", Charged: "desk"}}, nil},
			{view.Query{Report: view.ReportFilter{OverrunIn: "2026-04"}}, nil},

			// One slow case was signed in time, in week 10. The others missed Monday 9 March, which begins week 11.
			{view.Query{Report: view.ReportFilter{OverrunIn: "2026-W10"}}, nil},
			{view.Query{Report: view.ReportFilter{OverrunIn: "2026-W11..2026-W14"}}, []string{slowDesk, slowBoss, forgotten}},
			{view.Query{Report: view.ReportFilter{OverrunIn: "2026-W11", Charged: "chi"}}, []string{slowBoss}},
			{view.Query{Report: view.ReportFilter{OnTimeIn: "2026-W10"}}, []string{punctual, slowInTime}},
			{view.Query{Report: view.ReportFilter{OnTimeIn: "2026-W11"}}, nil},
			{view.Query{Report: view.ReportFilter{MissedIn: "2026-W10"}}, nil},
			{view.Query{Report: view.ReportFilter{MissedIn: "2026-W11"}}, []string{slowDesk, slowBoss, forgotten}},
			{view.Query{Report: view.ReportFilter{MissedIn: "2026-04"}}, nil},
			{view.Query{Report: view.ReportFilter{Pending: true}}, []string{forgotten}},
			{view.Query{ResultOverdue: true}, []string{forgotten}},
			{view.Query{Report: view.ReportFilter{PendingAfter: "2026-03"}}, []string{forgotten}},
			{view.Query{Report: view.ReportFilter{PendingAfter: "2026-04"}}, []string{forgotten}}, // April is not over
		} {
			got := c.CaseIDs(test.query)
			if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(test.want))) {
				t.Errorf("%s, %+v lists %q, want %q", when, test.query, got, test.want)
			}
		}
		Must(t, c.RunOnce(t.Context()))
	}

	queries := []view.Query{
		{Report: view.ReportFilter{Step: "sign"}},
		{Report: view.ReportFilter{OverrunIn: "March"}},
		{Report: view.ReportFilter{OverrunIn: "2026", Charged: "nobody"}},
	}
	for _, query := range queries {
		if _, err := c.Cases(t.Context(), query); !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("%+v: %v, want ErrInvalid", query, err)
		}
	}
}

func TestConfidentialCaseIsExcludedFromReportTotalsAndDrillDownLists(t *testing.T) {
	c := CityWith(t, engine.Config{Store: inMemory()}, ConfidentialPermit)
	c.Open("")
	runAt(c, march(20, 10))

	if totals := wantRecount(c, "with a late case"); len(totals) > 0 {
		t.Errorf("the totals are %v", totals)
	}
	if all := c.CaseIDs(view.Query{}); len(all) != 1 {
		t.Errorf("the cases are %q", all)
	}

	// The operator has the rights of an auditor, and so gets the case by naming its procedure.
	queries := []view.Query{
		{Report: view.ReportFilter{OverrunIn: "2026"}},
		{Report: view.ReportFilter{MissedIn: "2026"}},
		{Report: view.ReportFilter{Pending: true}},
		{ResultOverdue: true},
	}
	for _, query := range queries {
		unnamed := c.CaseIDs(query)
		query.Procedure = "permit"
		if named := c.CaseIDs(query); len(unnamed) != 0 || len(named) != 1 {
			t.Errorf("%+v lists %q, and without its procedure %q", query, named, unnamed)
		}
	}
}

func TestLateCaseIsNotAttributedToUnitWithSameIDInAnotherDistrict(t *testing.T) {
	c := newCity(t, inMemory(), Replaced(Ward, "units:\n", "units:\n  hq: {title: Hall, officers: {hoa: [desk]}}\n"))
	lateWithLateRequest(c, "police", "dung")

	for unit, want := range map[string]int{"": 1, "hq": 0} {
		late, err := c.Cases(t.Context(), view.Query{Report: view.ReportFilter{MissedIn: "2026-03", Charged: unit}})
		Must(t, err)
		if len(late.Cases) != want {
			t.Errorf("%q has %d late cases, want %d", unit, len(late.Cases), want)
		}
	}
}
