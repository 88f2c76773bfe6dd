package replay

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/service/indicatorsets"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// standardIndicatorsRecord returns the record that gives a district the standard indicators. Its Key is their version.
func standardIndicatorsRecord(t *testing.T) configlog.Record {
	t.Helper()
	set, err := indicatorsets.IndicatorSet("standard")
	if err != nil {
		t.Fatal(err)
	}
	return configlog.Record{
		At: marchHour(2, 8), By: "chi", Kind: configlog.IndicatorSetKind, Key: set.Version(), Body: set.JSON(),
	}
}

func TestCaseBelongsToThePeriodInWhichItWasReceived(t *testing.T) {
	for name, c := range map[string]struct {
		period   view.Period
		received time.Time
		want     bool
	}{
		"the day before":    {"2026-03", marchHour(0, 23), false},
		"the first day":     {"2026-03", marchHour(1, 0), true},
		"the last day":      {"2026-03", marchHour(31, 23), true},
		"the day after":     {"2026-03", marchHour(32, 0), false},
		"no period":         {"", marchHour(9, 9), true},
		"an invalid period": {"spring", marchHour(9, 9), true},
	} {
		ca := sketchCase(t)
		ca.verdict.Period, ca.c.Arrived = c.period, c.received
		if got := ca.isOfPeriod(); got != c.want {
			t.Errorf("%s: the case belongs to the period %q: %t, want %t", name, c.period, got, c.want)
		}
	}
}

func TestCaseThatIsNotVoidedCountsUnlessItReplacesALateOne(t *testing.T) {
	late := missLegalLimit(&casefile.Case{})
	for name, c := range map[string]struct {
		earlier              *casefile.Case
		replaces, isExcluded bool
	}{
		"it replaces a late case":             {late, true, true},
		"it replaces a punctual case":         {&casefile.Case{}, true, false},
		"it replaces another district's case": {nil, true, false},
		"it merely follows a late case":       {late, false, false},
	} {
		ca := sketchCase(t)
		ca.earlier, ca.history.Until = c.earlier, ca.c.Arrived
		if c.replaces {
			ca.c.Predecessor.ReceivedAt = marchHour(2, 9)
		}
		if got := ca.isExcludedByVoid(); got != c.isExcluded {
			t.Errorf("%s: the case is left out: %t, want %t", name, got, c.isExcluded)
		}
	}
}

// The ward and two districts that are not audited have passed the buck in the ward's case. The store has only the town.
func TestBuckPassingIsCountedAndListedForEachDistrictThatIsToBlame(t *testing.T) {
	ca, indicators := sketchCase(t), standardIndicatorsRecord(t)
	sketchConfigLog(t, ca, indicators)
	ca.Source = &handmadeSource{logs: map[string]*configlog.State{"town": {Title: i18n.Verbatim("The Town")}}}
	passed := func(indicator, unit string) finding.Finding {
		return finding.Finding{
			Indicator: indicator, IndicatorSet: indicators.Key,
			Passes: make([]finding.Pass, 1), Parties: []finding.Party{{Unit: unit}},
		}
	}
	ca.summary.Found = "overdue passed-on ping-pong"
	ca.found = []finding.Finding{
		{Indicator: "overdue"}, passed("ping-pong", "desk"), passed("ping-pong", "land"), passed("passed-on", "desk"),
		passed("ping-pong", "town:tax"), passed("passed-on", "village:police"),
	}
	ca.figures.Rows = []auditview.AuditRow{{List: auditview.ListLate, Case: "A-0002"}}
	ca.verdict.Figures = []auditview.AuditFigures{ca.figures}

	ca.noteOriginalDue()
	ca.countPassing()

	var got []string
	for _, figures := range ca.verdict.Figures {
		heading := fmt.Sprintf("%s: %d, audited: %t", figures.Title.EN, figures.BuckPassing, !figures.IsUnaudited)
		got = append(got, heading)
		for _, row := range figures.Rows {
			if row.List == auditview.ListBuckPassing {
				row.Case += fmt.Sprintf(" %s (%s)", row.What.EN, row.Who.EN)
			}
			got = append(got, row.Case)
		}
	}
	want := []string{
		"ward: 1, audited: true", "A-0001 Passed back and forth; Passed on, no work recorded (desk; land)", "A-0002",
		"The Town: 1, audited: false", "A-0001 Passed back and forth (another agency)",
		"village: 1, audited: false", "A-0001 Passed on, no work recorded (another agency)",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the districts and their rows are\n%q, want\n%q", got, want)
	}
}

func TestUnconfirmedCasesAreListedInOrderWithTheTimeThatTheyGainedIfAny(t *testing.T) {
	const message = "2 cases are on time according to the office's own record, " +
		"but nobody else has confirmed that record"
	for gain, want := range map[time.Duration]string{
		0:         message,
		time.Hour: message + "; working time added, or charged to another party: 1 h",
	} {
		a := sketchCase(t).audit
		a.unconfirmed, a.postponed = tally{count: 2, cases: []string{"B", "A"}}, gain
		a.reportOriginalDues()
		if got := a.verdict.Findings[0]; got.Message.EN != want || !slices.Equal(got.Cases, []string{"A", "B"}) {
			t.Errorf("the finding is %q for %q, want %q for A and B", got.Message.EN, got.Cases, want)
		}
	}
}

// An application that is entered on 9 March before the cut-off at 15:00 is due on the same day at 17:00.
func TestOpeningJustAfterTheCutOffIsReportedIfTheCaseNeededTheExtraDay(t *testing.T) {
	enteredAt := func(minute time.Duration) func(*caseAudit) {
		return func(ca *caseAudit) { ca.entries[0].At = marchHour(9, 15).Add(minute * time.Minute) }
	}
	timer := func(ca *caseAudit) *sla.Change { return &ca.entries[0].TimerChanges[0] }

	for name, c := range map[string]struct {
		alter func(*caseAudit)
		want  int
	}{
		"entered at 14:59":         {enteredAt(-1), 0},
		"entered at 15:00":         {enteredAt(0), 1},
		"entered at 15:29":         {enteredAt(29), 1},
		"entered at 15:30":         {enteredAt(30), 0},
		"entered by the applicant": {func(ca *caseAudit) { ca.entries[0].Actor = journal.Applicant }, 0},
		"finished at 17:00":        {func(ca *caseAudit) { ca.history.Resolved = marchHour(9, 17) }, 0},
		"late all the same":        {func(ca *caseAudit) { missLegalLimit(ca.c) }, 0},
		"a mere period":            {func(ca *caseAudit) { timer(ca).IsPeriod = true }, 0},
		"a timer that stops":       {func(ca *caseAudit) { timer(ca).Kind = sla.Stop }, 0},
		"no cut-off, and entered at midnight": {func(ca *caseAudit) {
			timer(ca).Limit.CutOff, ca.entries[0].At = 0, marchHour(9, 0)
		}, 0},
	} {
		limit := sla.Limit{Limit: calendar.Limit{Unit: calendar.SameDay, CutOff: 15 * 60}}
		ca := sketchCase(t, journal.Entry{
			Actor: "an", At: marchHour(9, 15), TimerChanges: []sla.Change{{Kind: sla.Start, Limit: limit}},
		})
		ca.history.Resolved = marchHour(10, 9)
		c.alter(ca)
		if got := len(ca.cutOffActs()); got != c.want {
			t.Errorf("%s: %d openings are reported, want %d", name, got, c.want)
		}
	}
}

func TestCorrectionIsExaminedIfTheRulesReadItsFieldOrItGaveMoreTime(t *testing.T) {
	for name, c := range map[string]struct {
		field                     string
		givesMoreTime, isExamined bool
	}{
		"a field that sets a limit": {"event_date", false, true},
		"a later due date":          {"address", true, true},
		"neither":                   {"address", false, false},
	} {
		ca := sketchCase(t, journal.Entry{}, journal.Entry{
			Kind: journal.Corrected, Correction: &journal.Correction{By: "binh"},
			Data: []journal.FieldValue{{Name: c.field}}, TimerChanges: []sla.Change{{Later: c.givesMoreTime}},
		})
		ca.m.Timers[0].Within.Limits[0].Limit.Until = "event_date"
		acts := ca.correctionActs()
		if !c.isExamined {
			wantActLines(t, name, acts)
			continue
		}

		wantActLines(t, name, acts, "correction by binh: corrected a value that decides the time limit")
		var assumptions decider.Assumptions
		acts[0].undo(&assumptions)
		if assumptions.Machine != ca.m || !slices.Equal(assumptions.Without, []int64{2}) {
			t.Errorf("%s: the undo assumes %+v, want the limits chosen again without entry 2", name, assumptions)
		}
	}
}

func TestCorrectionIsReportedOnlyIfItStoppedTheCaseFromCountingAsLate(t *testing.T) {
	corrected := func(kind journal.Kind, ready time.Time) journal.Entry {
		correction := &journal.Correction{By: "binh", Ready: ready}
		return journal.Entry{Kind: kind, Actor: "an", TakesBack: 1, Correction: correction}
	}
	voided, reopened := corrected(journal.Voided, time.Time{}), corrected(journal.Reopened, time.Time{})
	isLate := func(ca *caseAudit) { missLegalLimit(ca.c) }
	lateBefore := func(seq int) func(*caseAudit) {
		return func(ca *caseAudit) { missLegalLimit(ca.history.Entries[seq-1].Before) }
	}
	isOverdueBacklog := func(ca *caseAudit) {
		ca.c.Voided, ca.c.Fold.IsBacklog, ca.c.Opened = true, true, marchHour(20, 9)
		ca.c.Timers = []sla.Timer{{Name: "legal", FirstDue: marchHour(16, 17)}}
	}
	type facts = []func(*caseAudit)

	for name, c := range map[string]struct {
		entry journal.Entry // follows the entry that ended the case
		facts facts
		want  []string
	}{
		"a void of a late case": {voided, facts{isLate}, nil},
		"a void of an overdue paper case": {
			voided, facts{isOverdueBacklog}, []string{"correction by binh: " + textVoidedBacklog.EN},
		},
		"a reopening of a case that its ending made late": {
			reopened, facts{lateBefore(2)}, []string{"correction by an: " + textReopened.EN},
		},
		"a reopening of a case that is late again":     {reopened, facts{lateBefore(2), isLate}, nil},
		"a reopening of a case that was late before":   {reopened, facts{lateBefore(1), lateBefore(2)}, nil},
		"an earlier receipt without an earlier result": {corrected(journal.ReceivedEarlier, time.Time{}), nil, nil},
		"an earlier result that is late all the same": {
			corrected(journal.ReadyEarlier, marchHour(17, 9)), facts{isLate}, nil,
		},
	} {
		ca := sketchCase(t, journal.Entry{}, c.entry)
		for _, set := range c.facts {
			set(ca)
		}
		wantActLines(t, name, ca.uncountingActs(), c.want...)
	}
}
