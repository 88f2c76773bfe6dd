package replay

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/service/indicatorsets"
	"github.com/motcua/motcua/engine/view/auditview"
)

func TestFindingCountsEveryOccurrenceButNamesOnlyTheFirstCasesAndSortsTheirRows(t *testing.T) {
	a, _ := handmadeAudit(t)
	var found tally
	found.add(handmadeCase(a, 9), 0, 2)
	found.add(handmadeCase(a, 8), 3, 2)
	found.add(handmadeCase(a, 7), 1, 2)
	found.add(handmadeCase(a, 6), 1, 2)
	a.reportTally(auditview.CheckErasure, &found, textErased)

	got := a.verdict.Findings[0]
	if got.Count != 5 || !slices.Equal(got.Cases, []string{"W-0008", "W-0007"}) {
		t.Errorf("the finding counts %d in %q, want 5 in W-0008 and W-0007", got.Count, got.Cases)
	}
	if len(got.Rows) != 2 || got.Rows[0].Case != "W-0007" {
		t.Errorf("the rows are %+v, want W-0007 and then W-0008", got.Rows)
	}
}

func TestEntriesUnderAnOfficersNameWithoutASignInAreListed(t *testing.T) {
	a, _ := handmadeAudit(t)
	ca := handmadeCase(a, 1)
	ca.entries = []journal.Entry{
		{Actor: "an", Channel: journal.ChannelSignIn},
		{Actor: "an", Channel: journal.ChannelCommandLine},
		{Actor: "binh", Channel: journal.ChannelCommandLine},
		{Actor: "an", Channel: journal.ChannelService, Service: "portal"},
		{Actor: journal.Applicant, Channel: journal.ChannelService, Service: "portal"},
	}
	ca.noteFindings()
	a.reportCases()
	wantFindings(t, "five entries", a,
		"entries made from the command line, where anybody can act under any officer's name: 2 W-0001",
		"entries that the service “portal” made under officers' names, without their signing in: 1 W-0001")
}

func TestLateCaseThatTheTotalsLackIsListedOnlyIfTheyCountLaterWork(t *testing.T) {
	for hour, want := range map[int][]string{
		9:  nil,
		10: {"late cases that have been missing from the stored totals for more than a day: 1 W-0001"},
	} {
		a, _ := handmadeAudit(t)
		a.uncounted.add(handmadeCase(a, 1), 1, maxCases)
		a.uncountedSince, a.countedUntil = clockAt(9, 0), clockAt(hour, 0)
		a.reportCases()
		wantFindings(t, a.countedUntil.Format("counted until 15:04"), a, want...)
	}
}

// The epoch begins at 10:00, and keeps 100 entries.
func TestRestoreIsListedWithWhatTheCheckpointsShowOfItsLoss(t *testing.T) {
	const (
		origin   = "10:00, by “chi” (configuration log, record 2): "
		restored = "restored the database to position 100 of the district's log; work done since 09:00:00 may be lost"
		standby  = origin + "a standby database server took over: " + restored
		covered  = origin + restored + "; lost entries that a checkpoint covered: "
		unproved = "; surviving entries that can no longer be checked against their checkpoint: "
	)
	type kept = []checkpoint.Kept
	of := func(hour int, entries int64) checkpoint.Kept { return keptAt(clockAt(hour, 0), entries, 1) }

	for name, x := range map[string]struct {
		cause           configlog.Cause
		checkpoints     kept
		want            string
		gone, unchecked int64
	}{
		"no checkpoints":                {configlog.Restored, nil, origin + restored, 0, 0},
		"a promotion":                   {configlog.Promoted, nil, standby, 0, 0},
		"a failover":                    {configlog.FailedOver, nil, standby, 0, 0},
		"nothing checkpointed was lost": {configlog.Restored, kept{of(8, 80)}, covered + "0", 0, 0},
		"a checkpoint has all that survived": {
			configlog.Restored, kept{of(8, 100), of(9, 120)}, covered + "20", 20, 0,
		},
		"an earlier checkpoint has a part, and a later one proves nothing": {
			configlog.Restored, kept{of(6, 70), of(7, 60), of(8, 120), of(9, 110), of(11, 130)},
			covered + "20" + unproved + "30", 20, 30,
		},
	} {
		a, _ := handmadeAudit(t, epochAt(10, x.cause, 100))
		holdCheckpoints(a, x.checkpoints...)
		a.reportConfigLog()
		wantFindings(t, name, a, x.want)
		if a.cover.Gone != x.gone || a.cover.Unchecked != x.unchecked {
			t.Errorf("%s: %d entries are gone and %d unchecked, want %d and %d",
				name, a.cover.Gone, a.cover.Unchecked, x.gone, x.unchecked)
		}
	}
}

func TestRestoreIsListedWithTheLastCaseNumberThatSurvivedButARelocationIsNot(t *testing.T) {
	restore := func(s *configlog.State) ([]configlog.Record, error) {
		epoch := configlog.Epoch{ID: "a", Cause: configlog.Restored, Since: clockAt(9, 0), LastNumber: "W-0007"}
		return s.RecordsForEpoch(epoch, "chi", clockAt(10, 0))
	}
	a, _ := handmadeAudit(t, epochAt(5, configlog.Joined, 0), restore)
	a.reportConfigLog()
	wantFindings(t, "a relocation and a restore", a, "10:00, by “chi” (configuration log, record 3): restored the "+
		"database to position 0 of the district's log; work done since 09:00:00 may be lost; "+
		"the last case number that survived is W-0007")
}

// The general set is listed only in Viet Nam, or if it replaces the standard set. A district's own set always is.
func TestIndicatorSetIsListedIfItIsNotTheOneExpectedOfTheDistrict(t *testing.T) {
	sets := map[string]*finding.IndicatorSet{}
	for _, name := range []string{"standard", "general"} {
		set, err := indicatorsets.IndicatorSet(name)
		if err != nil {
			t.Fatal(err)
		}
		sets[name] = set
	}
	own := sets["general"].Data()
	own.Name = "own"
	set, diags := finding.NewIndicatorSet(own)
	if set == nil {
		t.Fatalf("the district's own set is invalid: %v", diags)
	}
	sets["own"] = set

	var abroad calendar.Zone
	vietnam := marchCalendar(t, nil).Zone()
	for name, x := range map[string]struct {
		zone   calendar.Zone
		sets   []string
		listed int
	}{
		"the standard set in Viet Nam":                   {vietnam, []string{"standard"}, 0},
		"the general set in Viet Nam":                    {vietnam, []string{"general"}, 1},
		"the general set abroad":                         {abroad, []string{"general"}, 0},
		"the general set abroad, after the standard one": {abroad, []string{"standard", "general"}, 1},
		"the district's own set abroad":                  {abroad, []string{"own"}, 1},
	} {
		var records []configlog.Record
		for _, set := range x.sets {
			records = append(records, configlog.Record{
				At: marchHour(2, 8), By: "chi", Kind: configlog.IndicatorSetKind,
				Key: sets[set].Version(), Body: sets[set].JSON(),
			})
		}
		a, source := handmadeAudit(t)
		sketchConfigLog(t, handmadeCase(a, 1), records...)
		source.sets, a.zone = sets, x.zone

		a.reportConfigLog()
		if got := a.verdict.Findings; len(got) != x.listed {
			t.Errorf("%s: the findings are %+v, want %d", name, got, x.listed)
		}
	}
}
