package storetest

import (
	"maps"
	"math/rand/v2"
	"testing"

	"github.com/motcua/motcua/engine/store"
)

// checkTotals checks that a store keeps its summed statistics correct as case summaries are replaced. It writes
// summaries with random statistics, including outdated summaries that the store must ignore. After each write, Totals
// must match the expected sums. The change counter (revision) of a reporting period must increase exactly when its sums
// change.
func checkTotals(t testing.TB, s store.Store) {
	enrol(t, s, "d1", "d2")
	other := summary(1, 1)
	ok(t, s.Summarise(ctx, "d2", "", 0, 0, []store.Summary{other}))

	rnd := rand.New(rand.NewPCG(3, 4))
	kept := map[int]figuredCase{}
	for range 40 {
		before := monthTotalsOf(t, s, "d1")
		var page []store.Summary
		for n := range 8 {
			// Omit about two cases in three from each write. Their stored figures must still count, and some periods
			// stay unchanged.
			if rnd.IntN(3) > 0 {
				continue
			}

			written := randomFigures(rnd, n)
			page = append(page, written.row)
			// A store keeps its old row only if that row has a greater Seq. A recomputed row with an equal Seq replaces
			// it.
			if kept[n].row.Seq <= written.row.Seq {
				kept[n] = written
			}
		}
		ok(t, s.Summarise(ctx, "d1", "", 0, 0, page))

		for month, after := range monthTotalsOf(t, s, "d1") {
			same(t, "totals of "+month, after.totals, sumFigures(kept, month))

			hasChanged := !maps.Equal(after.totals, before[month].totals)
			same(t, "whether the revision of "+month+" has grown", after.revision > before[month].revision, hasChanged)
		}
	}

	all, err := s.Totals(ctx, []string{"d1", "d2", "nowhere"}, store.MonthRange{First: "2026-03-30", Last: "2026-04-01"})
	ok(t, err)
	want := sumFigures(kept, "2026-03-30")
	maps.Copy(want, sumFigures(kept, "2026-04-01"))
	same(t, "totals of two months", all["d1"], want)
	same(t, "totals of the other district", len(all["d2"]), 1)
	same(t, "totals of an unknown district", len(all["nowhere"]), 0)
}

// figuredMonths are the reporting periods (values of Summary.CountsIn) that checkTotals uses.
var figuredMonths = []string{"2026-03-23", "2026-03-30", "2026-04-01"}

// figuredCase is a sample case summary together with its report statistics in decoded form. Tests add up those
// statistics to get the totals that a store must return.
type figuredCase struct {
	row     store.Summary
	figures []store.Figure
}

// randomFigures returns a summary of the sample case id(n), with up to three lines of random report statistics.
//
//i18n:keep sample
func randomFigures(rnd *rand.Rand, n int) figuredCase {
	var figures []store.Figure
	for _, step := range []string{"", "check", "ký"} {
		// Omit each step half of the time, so that a later write can remove its figures from the totals.
		if rnd.IntN(2) == 0 {
			continue
		}
		amounts := store.Amounts{
			Count:   1,
			Over:    rnd.Int64N(3),
			Excused: rnd.Int64N(3),
			Refused: rnd.Int64N(2),
			Overrun: rnd.Int64N(3) << 32, // does not fit in 32 bits, unless it is 0
		}
		party := oneOf(rnd, "", "một-cửa", "an \"odd\"\t<one>\\")
		figures = append(figures, store.Figure{Step: step, Party: party, Amounts: amounts})
	}

	row := summary(n, rnd.Int64N(3)+1)
	row.Procedure = oneOf(rnd, "copy", "birth")
	row.Figures = store.FiguresOf(figures)
	// A store refuses a summary unless Figures and CountsIn are both set or both empty.
	row.CountsIn = ""
	if len(figures) > 0 {
		row.CountsIn = oneOf(rnd, figuredMonths...)
	}
	return figuredCase{row: row, figures: figures}
}

// sumFigures adds up the statistics of the given cases for one reporting period. The result is what
// [store.Summaries.Totals] must return. The month parameter names the period, as in Summary.CountsIn.
func sumFigures(cases map[int]figuredCase, month string) store.Totals {
	totals := store.Totals{}
	for _, c := range cases {
		if c.row.CountsIn != month {
			continue
		}
		for _, figure := range c.figures {
			key := store.TotalKey{Month: month, Procedure: c.row.Procedure, Step: figure.Step, Party: figure.Party}
			totals[key] = totals[key].Plus(1, figure.Amounts)
		}
	}
	return totals
}

// monthTotals holds what a store returns for one district and reporting period. The totals are the summed statistics of
// the cases. The revision is a counter that must increase whenever the totals change.
type monthTotals struct {
	totals   store.Totals
	revision int64
}

// monthTotalsOf reads a district's summed case statistics for each reporting period in figuredMonths, and returns them
// keyed by period. It also reads each period's revision, a counter that increases whenever the sums change.
func monthTotalsOf(t testing.TB, s store.Store, district string) map[string]monthTotals {
	t.Helper()
	all := map[string]monthTotals{}
	for _, month := range figuredMonths {
		only := store.MonthRange{First: month, Last: month}
		totals, err := s.Totals(ctx, []string{district}, only)
		ok(t, err)
		revisions, err := s.Revisions(ctx, []string{district}, only)
		ok(t, err)

		read := monthTotals{totals: totals[district]}
		if len(revisions) > 0 {
			read.revision = revisions[0].Number
			same(t, "revisions", revisions, []store.Revision{{District: district, Month: month, Number: read.revision}})
		}
		all[month] = read
	}
	return all
}

// checkMalformedFigures checks that a store refuses a case summary whose statistics (Summary.Figures) are not in the
// canonical JSON form. A database must be able to parse that JSON to update its totals.
func checkMalformedFigures(t testing.TB, s store.Store) {
	enrol(t, s, "d1")
	for _, figures := range []store.Figures{
		``, // invalid because the row names a reporting period
		`[]`,
		`{}`,
		`[["check","",1]]`,
		`[["check","",1.5,0,0,0,0]]`,
		`[["check","\u0000",1,0,0,0,0]]`,
		`[["sign","",1,0,0,0,0],["check","",1,0,0,0,0]]`,
	} {
		row := summary(1, 1)
		row.Figures = figures
		wantError(t, s.Summarise(ctx, "d1", "", 0, 0, []store.Summary{row}), store.ErrInvalid)
	}
}
