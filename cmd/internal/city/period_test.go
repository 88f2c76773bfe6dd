package city_test

import (
	"context"
	"encoding/json"
	"iter"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// withoutCursors hides how far the logs are summarised, so that reports read them from position 1.
type withoutCursors struct {
	store.Store
	wholeReads atomic.Int64
}

func (s *withoutCursors) Districts(ctx context.Context, names ...string) ([]store.District, error) {
	heads, err := s.Store.Districts(ctx, names...)
	for i := range heads {
		heads[i].Summarised = 0
	}
	return heads, err
}

func (s *withoutCursors) Log(ctx context.Context, district string, after int64) iter.Seq2[store.Record, error] {
	if after == 0 {
		s.wholeReads.Add(1)
	}
	return s.Store.Log(ctx, district, after)
}

// Reading only the cases of a period changes no report, in a city with corrections, reopenings, migrations and mergers.
func TestReportFromCasesOfPeriodEqualsReportFromWholeLog(t *testing.T) {
	testenv.NeedFull(t)
	ctx := t.Context()
	st := memory.New(memory.Config{Virtual: true})
	indicatorSet, err := report.IndicatorSet("")
	must(t, err)
	files := slices.Concat(samples(t), []city.File{city.ScenarioDistrict()}, city.DisruptedDistricts(), city.HabitDistricts(indicatorSet, ""))
	town, err := city.New(ctx, city.Config{Store: st, Procedures: city.World, Seed: 21, Weeks: 7, Rate: 30}, files)
	must(t, err)
	_, err = town.Run(ctx)
	must(t, err)
	office := town.Engine.Operator().InDistrict("phuong-thu-1")
	enterLetterLate(t, office)
	migrateLetters(t, office)
	must(t, town.Engine.RunOnce(ctx))
	requireKinds(t, st, journal.Corrected, journal.Voided, journal.Reopened, journal.ReceivedEarlier, journal.Migrated)

	hidden := &withoutCursors{Store: st}
	whole, err := engine.Open(ctx, engine.Config{
		Store:      hidden,
		Procedures: city.World,
		Calendars:  procedures.Calendar,
		Builtins:   engine.AllBuiltins(),
		Language:   town.Engine.Language(),
	})
	must(t, err)
	compare := func(query report.ReportQuery) {
		got, err := report.For(town.Engine.Operator()).Report(ctx, query)
		must(t, err)
		hidden.wholeReads.Store(0)
		want, err := report.For(whole.Operator()).Report(ctx, query)
		must(t, err)
		if hidden.wholeReads.Load() <= int64(len(want.Districts)) {
			t.Fatal("the reference has not read the whole log of each district and of a predecessor")
		}
		compareAsJSON(t, query.From+" to "+query.To, got, want)
	}
	for _, query := range []report.ReportQuery{
		{From: "2026-11-01", To: "2026-11-29"},
		{From: "2026-12-01", To: "2026-12-08"},
		{From: "2026-12-14", To: "2026-12-18"},
		{From: "2026-12-28", To: "2027-01-05"},
		{From: "2027-01-01", To: "2027-01-07"},
		{From: "2027-01-11"},
	} {
		compare(query)
	}

	// Simulate a server that has been off for months, so that some due timers are not yet in any summary.
	must(t, st.Advance(ctx, town.End().AddDate(0, 3, 0)))
	compare(report.ReportQuery{From: "2027-01-01", To: "2027-01-31"})
	compare(report.ReportQuery{From: "2027-04-01"})
	checkNoFindingAfterTheEnd(t, town.Engine.Operator())
}

// enterLetterLate opens a letter that was received in an earlier period, which no simulated officer does.
func enterLetterLate(t *testing.T, office *engine.Client) {
	request, err := office.Upload(t.Context(), strings.NewReader("%PDF-1.4 request"))
	must(t, err)
	letter, err := office.OpenCase(t.Context(), engine.Opening{
		Procedure: "loose-letter",
		Command:   engine.Command{Actor: "binh", Input: map[string]any{"request": request.ID, "hard": "false"}},
	})
	must(t, err)

	stated := map[string]any{engine.KeyStated: "2026-12-29T09:00:00+07:00", engine.KeyReason: "It lay in a drawer"}
	for _, cmd := range []engine.Command{
		{Actor: "binh", Event: engine.ReceivedEarlier, Input: stated},
		{Actor: "an", Event: engine.Confirm},
	} {
		_, err = office.Do(t.Context(), letter.Number, cmd)
		must(t, err)
	}
}

// migrateLetters migrates the open letters to a version with a shorter time limit.
func migrateLetters(t *testing.T, office *engine.Client) {
	text, err := city.World("loose-letter")
	must(t, err)
	amended := strings.NewReplacer("version: 1", "version: 2", "- 4 working days", "- 3 working days").Replace(string(text))
	_, err = admin.For(office).Publish(t.Context(), source.File{Name: "loose-letter.yaml", Text: []byte(amended)})
	must(t, err)
	_, err = admin.For(office).Adopt(t.Context(), admin.Adoption{Procedure: "loose-letter", Version: 2})
	must(t, err)
	_, err = office.Migrate(t.Context(), engine.Migration{Procedure: "loose-letter", From: 1, To: 2, Reason: "A new rule"})
	must(t, err)
}

// checkNoFindingAfterTheEnd checks that time alone gives an ended case no finding. A report selects such a case by its last
// entry, so it would miss that finding.
func checkNoFindingAfterTheEnd(t *testing.T, client *engine.Client) {
	ended, err := client.Cases(t.Context(), view.Query{Ended: true})
	must(t, err)
	lastEntry := map[string]time.Time{}
	for _, c := range ended.Cases {
		lastEntry[c.ID] = c.At
	}
	doc, err := report.For(client).Report(t.Context(), report.ReportQuery{})
	must(t, err)
	for _, d := range doc.Districts {
		for _, f := range d.Findings {
			last, hasEnded := lastEntry[f.Case]
			if hasEnded && f.At.After(last) {
				t.Errorf("case %s ended on %v, but has the finding %s on %v", f.Case, last, f.Indicator, f.At)
			}
		}
	}
}

// requireKinds fails unless the logs have an entry of each kind.
func requireKinds(t *testing.T, st store.Store, kinds ...journal.Kind) {
	districts, err := st.Districts(t.Context())
	must(t, err)
	for _, d := range districts {
		for rec, err := range st.Log(t.Context(), d.Name, 0) {
			must(t, err)
			_, entry, err := journal.DecodeEntry(rec.Bytes)
			must(t, err)
			kinds = slices.DeleteFunc(kinds, func(k journal.Kind) bool { return k == entry.Kind })
		}
	}
	if len(kinds) > 0 {
		t.Errorf("the city has no entries of the kinds %v", kinds)
	}
}

// compareAsJSON reports the first line in which two responses differ.
func compareAsJSON(t *testing.T, what string, got, want any) {
	lines := func(doc any) []string {
		text, err := json.MarshalIndent(doc, "", " ")
		must(t, err)
		return strings.Split(string(text), "\n")
	}
	gotLines, wantLines := lines(got), lines(want)
	for i := range min(len(gotLines), len(wantLines)) { // only the last line is not indented, so neither is a prefix
		if gotLines[i] != wantLines[i] {
			t.Errorf("%s:\n%s\nbut the whole log gives\n%s", what, strings.Join(gotLines[max(0, i-15):i+1], "\n"), wantLines[i])
			return
		}
	}
}
