package replay

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

func TestSummaryMustBeRightUntilItsRefreshIsDue(t *testing.T) {
	now := clockAt(10, 0)
	for name, x := range map[string]struct {
		refreshAt, validUntil time.Time
		isRenewedSoon         bool
	}{
		"never":           {time.Time{}, now, false},
		"an hour ago":     {clockAt(9, 0), clockAt(9, 0).Add(-calendar.Tick), true},
		"now":             {now, now.Add(-calendar.Tick), true},
		"in a day":        {clockAt(24+10, 0), now, true},
		"in over one day": {clockAt(24+10, 1), now, false},
	} {
		summary := &store.Summary{RefreshAt: x.refreshAt}
		if until, soon := validUntil(summary, now), isRenewedSoon(summary, now); !until.Equal(x.validUntil) ||
			soon != x.isRenewedSoon {
			t.Errorf("a summary that is refreshed %s is valid until %v, and renewed soon: %v; want %v and %v",
				name, until, soon, x.validUntil, x.isRenewedSoon)
		}
	}
}

// The configuration changes every hour from 08:00 (record 1) to 13:00. The case has entries at 09:00 and at 10:00.
func TestSummaryMayPrecedeOnlyTheChangesOfConfigurationThatHaveNotReachedIt(t *testing.T) {
	for name, x := range map[string]struct {
		seq, applied int64
		want         []int
	}{
		"all changes are applied":        {2, 6, []int{13}},
		"the change of 11:00 is applied": {2, 4, []int{13, 12}},
		"no change is applied":           {2, 0, []int{13, 10, 11, 12}},
		"the summary lacks an entry":     {1, 6, []int{13, 9, 10, 11, 12}},
	} {
		a, _ := handmadeAudit(t)
		a.records, a.summarised.ConfigLog = nil, x.applied
		for i := range 6 {
			a.records = append(a.records, configlog.Record{Position: int64(i) + 1, At: clockAt(8+i, 0)})
		}
		ca := handmadeCase(a, 1)
		ca.entries, ca.c.Seq = []journal.Entry{{At: clockAt(9, 0)}, {At: clockAt(10, 0)}}, 2

		var got []int
		for _, instant := range ca.summaryInstants(x.seq, clockAt(13, 0)) {
			got = append(got, instant.Hour())
		}
		if !slices.Equal(got, x.want) {
			t.Errorf("%s: the summary may be as of the hours %v, want %v", name, got, x.want)
		}
	}
}

// The case became overdue by its second entry, at 09:00, which the stored summary lacks. The district's last activity
// was at 10:00 on the next day.
func TestLatenessIsUncountedOnlyIfTheSummaryHasLackedItForOverADay(t *testing.T) {
	cutoff := clockAt(10, 0)
	resolved := func(at time.Time, isLate bool) func(*caseAudit) {
		return func(ca *caseAudit) { ca.summary = store.Summary{Resolved: at, ResolvedLate: isLate} }
	}
	for name, x := range map[string]struct {
		alter func(*caseAudit)
		want  bool
	}{
		"overdue for over a day":        {func(*caseAudit) {}, true},
		"overdue for a day":             {func(ca *caseAudit) { ca.summary.Late = cutoff }, false},
		"never overdue":                 {func(ca *caseAudit) { ca.summary.Late = time.Time{} }, false},
		"resolved late over a day ago":  {resolved(clockAt(9, 0), true), true},
		"resolved late a day ago":       {resolved(cutoff, true), false},
		"resolved in time":              {resolved(clockAt(9, 0), false), false},
		"the entry is a day old":        {func(ca *caseAudit) { ca.entries[1].At = cutoff }, false},
		"the summary shows it already":  {func(ca *caseAudit) { ca.stored.Summary.Late = clockAt(9, 0) }, false},
		"the case has just moved on":    {func(ca *caseAudit) { ca.stored.HasMovedOn = true }, false},
		"a summary of an older release": {func(ca *caseAudit) { ca.stored.Summary.Edition-- }, false},
		"no summary": {
			func(ca *caseAudit) { ca.stored.Summary, ca.isListed = store.Summary{}, false }, true,
		},
	} {
		a, _ := handmadeAudit(t)
		a.district.Last = clockAt(24+10, 0)
		ca := handmadeCase(a, 1)
		ca.entries, ca.c.Seq = []journal.Entry{{At: clockAt(8, 0)}, {At: clockAt(9, 0)}}, 2
		ca.stored.Summary, ca.isListed = store.Summary{Seq: 1, Edition: record.LowestSummaryEdition}, true
		ca.summary.Late = clockAt(9, 0)

		x.alter(ca)
		if got := ca.isLatenessUncounted(); got != x.want {
			t.Errorf("%s: the lateness is uncounted: %v, want %v", name, got, x.want)
		}
	}
}

// damagedTotals is a source whose totals are wrong for entry 3 of a case.
type damagedTotals struct{ Source }

func (damagedTotals) CheckDistrict(string) error {
	return &store.CorruptError{Case: record.ParseID("own"), Seq: 3, Why: i18n.Verbatim("a wrong total")}
}

func TestDamageToTheTotalsNamesItsCaseOnlyToAnAuditor(t *testing.T) {
	for hides, want := range map[bool]auditview.Discrepancy{false: {Case: handmadeID("own"), Seq: 3}, true: {}} {
		a, source := handmadeAudit(t)
		a.Source, source.hides = damagedTotals{source}, hides

		err := a.auditTotals()
		wantDiscrepancy(t, "wrong totals", err, auditview.CheckSummary, "a wrong total")
		if d, _ := errors.AsType[*auditview.Discrepancy](err); d != nil && (d.Case != want.Case || d.Seq != want.Seq) {
			t.Errorf("with HidesConfidential = %v, the discrepancy is in %q/%d, want %q/%d",
				hides, d.Case, d.Seq, want.Case, want.Seq)
		}
	}
}
