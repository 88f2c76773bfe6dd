package replay_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// See [storedData.describe] for the notation of discrepancies.

// The case "house" awaits its requests in the step "measure". Summaries are updated in the background, so the
// statistics of that step may lag behind a request. Each row adds a wrong figure to the stored summary.
func TestRequestThatTheSummariesHaveNotReachedExcusesOnlyTheStatisticsOfTheWait(t *testing.T) {
	const wrong = "house/…: in case lists, the case's stored statistics do not match…"
	w := newVariedWard(t)
	for name, x := range map[string]struct {
		step      string // whose statistics differ
		isReached bool
		want      string
	}{
		"the wait":                         {"measure", false, ""},
		"the wait, with current summaries": {"measure", true, wrong},
		"the original due date":            {record.OriginalDueStep, false, wrong},
	} {
		s := w.stored(t)
		s.only = "house"
		if !x.isReached {
			s.summarised.Log = 0
		}
		summary := &s.cases["house"].Summary
		figures, err := summary.Figures.List()
		must(t, err)
		extra := store.Figure{Step: x.step, Party: "other", Amounts: store.Amounts{Count: 1}}
		summary.Figures = store.FiguresOf(append(figures, extra))

		v, err := s.audit()
		must(t, err)
		if got := s.describe(v); !matches(got, x.want) {
			t.Errorf("%s: the audit finds %q, want %q", name, got, x.want)
		}
	}
}

// The town's opinion is due on 12 March, and comes only on the 17th. The ward is slow too, so both share the delay.
func TestAuditPassesButListsStatisticsThatDependOnAnUnreadableOrChangedCaseOfAnotherDistrict(t *testing.T) {
	o := newOfficeThatAsksTown(t)
	o.play(fireTimers(march(9, 9)))
	o.answerInTown(march(17, 9), "agree")
	o.do(march(26, 10), "house", "an", "grant")
	o.play(fireTimers(march(26, 10)))

	wantListed := func(source replay.Source, want string) {
		t.Helper()
		v, err := replay.Audit(source, nil, replay.Config{})
		must(t, err)
		var got string
		for _, found := range v.Findings {
			if found.Check == auditview.CheckSummary && found.District == "ward" {
				got += found.Message.EN
			}
		}
		if !v.OK || !matches(got, want) {
			t.Errorf("the audit lists %q with the discrepancy %v, want %q and none", got, v.FirstDiscrepancy, want)
		}
	}
	wantListed(o.liveSource(), "")
	wantListed(unreadableRelatives{o.liveSource()}, "time breakdowns that could not be recomputed…: 1")

	o.play(load(march(27, 9), "an", townFile+`closures: [{date: "2026-03-10", title: Storm, basis: [Notice]}]`))
	wantListed(o.liveSource(), "cases whose recomputed time breakdown differs from the stored one…: 1")
}

// changedReplacement is a source in which the replacement of every voided case has the given status, and every summary
// is to be refreshed at the given time.
type changedReplacement struct {
	replay.Source
	status    finding.Replacement
	refreshAt time.Time
}

func (s changedReplacement) ReplacementOf(*configlog.State, *casefile.Case) (finding.Replacement, error) {
	return s.status, nil
}

func (s changedReplacement) Read(rows []store.Row) ([]replay.StoredCase, error) {
	cases, err := s.Source.Read(rows)
	for i := range cases {
		cases[i].Summary.RefreshAt = s.refreshAt
	}
	return cases, err
}

// The case was voided when it was late. Its summary leaves it out of the statistics, because its replacement counts.
func TestSummaryOfAVoidedCaseMayLagBehindOnlyAReplacementThatExistsAndOnlyUntilItsRefresh(t *testing.T) {
	o := newOfficeWithoutCases(t)
	o.open(march(9, 9), "voided")
	o.correct(march(18, 9), "voided", engine.Void)
	o.open(march(18, 10), "voided again", func(x *engine.Opening) { x.Follows = id("voided") })
	o.do(march(18, 11), "voided again", "an", "grant")
	o.play(fireTimers(march(18, 11)))

	for name, x := range map[string]struct {
		status    finding.Replacement
		refreshAt time.Time
		failedAt  auditview.Check
	}{
		"the replacement still counts":          {finding.ReplacementCounts, time.Time{}, ""},
		"it was dropped, and a refresh is due":  {finding.ReplacementDropped, march(19, 9), ""},
		"it was dropped, and no refresh is due": {finding.ReplacementDropped, time.Time{}, auditview.CheckSummary},
		"there is no replacement":               {finding.NotReplaced, march(19, 9), auditview.CheckSummary},
	} {
		v, err := replay.Audit(changedReplacement{o.liveSource(), x.status, x.refreshAt}, nil, replay.Config{})
		must(t, err)
		t.Run(name, func(t *testing.T) { expect(t, v, x.failedAt) })
	}
}
