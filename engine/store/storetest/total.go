package storetest

import (
	"maps"
	"math/rand/v2"
	"testing"

	"github.com/motcua/motcua/engine/store"
)

// checkTotals writes random figures over each other, also in rows that are older than the stored ones. After each write,
// it compares the totals with the sums of the rows that must have been kept.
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
			// A write leaves out about two cases in three. Their stored figures must still count, and a month may stay
			// unchanged.
			if rnd.IntN(3) > 0 {
				continue
			}

			written := randomFigures(rnd, n)
			page = append(page, written.row)
			// A store keeps its row only if that has a greater Seq. An equal Seq is a recomputation, which replaces it.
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

// figuredMonths are the months in which checkTotals writes figures.
var figuredMonths = []string{"2026-03-23", "2026-03-30", "2026-04-01"}

// figuredCase is a summary, and the list from which its figures were made.
type figuredCase struct {
	row     store.Summary
	figures []store.Figure
}

// randomFigures returns the summary of case n with some figures, or with none.
//
//i18n:keep sample
func randomFigures(rnd *rand.Rand, n int) figuredCase {
	var figures []store.Figure
	for _, step := range []string{"", "check", "ký"} {
		// Each step is left out half of the time, so that a later write can take its figures out of the totals.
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
	// A store refuses a summary that has a month but no figures, or figures but no month.
	row.CountsIn = ""
	if len(figures) > 0 {
		row.CountsIn = oneOf(rnd, figuredMonths...)
	}
	return figuredCase{row: row, figures: figures}
}

// sumFigures computes what Totals must return for a month.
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

// monthTotals is what a store has of a district's month.
type monthTotals struct {
	totals   store.Totals
	revision int64
}

// monthTotalsOf reads each of figuredMonths alone.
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

// checkMalformedFigures checks that nothing is stored which a database could not take apart again.
func checkMalformedFigures(t testing.TB, s store.Store) {
	enrol(t, s, "d1")
	for _, figures := range []store.Figures{
		``, // although the row has a month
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
