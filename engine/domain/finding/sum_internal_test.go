package finding

import (
	"fmt"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// The period begins on 9 March at 08:00.
func TestWorkCountsInPeriodFromItsFirstMoment(t *testing.T) {
	asks := func(at time.Time, n int) journal.Entry {
		return journal.Entry{At: at, ExtraDocuments: make([]journal.Document, n)}
	}
	s := searchIn(t, "", asks(march(6, 9), 1), asks(march(9, 8), 2), asks(march(10, 9), 0))
	s.Entries[2].Before.Assignee.Unit = "works"
	s.Case.District, s.Case.Wait = "d1", procedure.WaitsForApplicant

	for resolved, want := range map[time.Time]bool{{}: true, march(9, 8): true, march(9, 7): false} {
		sum := Sum{From: march(9, 8)}
		s.Resolved = resolved
		wantEqual(t, fmt.Sprint("belongs to the period if resolved at ", resolved), sum.addWork(s.History), want)
		wantEqual(t, "unlisted documents", sum.Units, []UnitWork{{District: "d1", Unit: "land", Items: 2}})
	}
}

func TestOutsideBodyIsLateOnlyInWaitsThatAreChargedToIt(t *testing.T) {
	tax := attribution.Party{Kind: attribution.OutsideParty, Agency: i18n.Verbatim("Tax office")}
	wait := []*attribution.Span{{Cause: attribution.Cause{Party: tax}, Time: time.Hour}}
	var sum Sum
	sum.addWait(tax, &attribution.Row{Spans: wait})
	sum.addWait(tax, &attribution.Row{Spans: wait, Charges: attribution.Charges{{Party: tax, Time: time.Hour}}})
	wantEqual(t, "waits", sum.Agencies, []AgencyWait{{Title: tax.Agency, Asked: 2, Late: 1, Waited: 2 * time.Hour}})
}

func TestApplicationThatAnotherDistrictCountsStillHasItsOriginalDueDateHere(t *testing.T) {
	sum := Sum{Procedures: []ProcedureTally{{}}}
	row := Row{Flow: Flow{IsNew: true}, originalDue: casefile.OriginalDueLate}
	sum.addRow(countedCase{History: observedCase(t), isSelected: true}, row)

	want := Tally{OriginalDues: OriginalDueCounts{Late: 1}}
	wantEqual(t, "the district", sum.Filed, want)
	wantEqual(t, "the procedure", sum.Procedures[0].Filed, want)
}
