package report_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// A case that is accepted at 09:00 on Monday 2 March is due at 09:00 on the 4th. If it is transferred at 11:00 instead,
// it is due at 11:00 on the 4th.
func TestOverviewCountsOnTimeCasesThatWerePostponedInTheDistrict(t *testing.T) {
	const transferred = "east accept 02T11:00 transfer accept "
	for story, want := range map[string]int{
		"west accept 03T09:00 grant":                             0,
		"west accept pause 03T09:00 go_on grant":                 0,
		"west accept pause 05T09:00 go_on grant":                 1,
		"west accept pause 05T09:00 go_on":                       0, // not resolved yet
		"west accept pause 05T09:00 go_on 12T09:00 grant":        0, // late
		"west accept pause 03T09:00 drop":                        0,
		"west accept pause 05T09:00 drop":                        1,
		transferred + "04T10:00 grant":                           0,
		transferred + "pause 05T09:00 go_on grant":               1,
		transferred + "pause 05T09:00 drop":                      1,
		"east accept pause 05T09:00 go_on transfer accept grant": 0,
	} {
		s := newBooths(t, 16)
		s.play(story)

		own := s.overview("west").Total().Postponed
		inProvince := s.overview("").Total().Postponed
		listed := len(s.FindCases("west", view.Query{Report: view.ReportFilter{PostponedIn: "2026-03"}}))
		if own != want || inProvince != want || listed != want {
			t.Errorf("%s: the ward counts %d, the province %d and the list %d, want %d", story, own, inProvince, listed, want)
		}
	}
}

func TestDeskThatIgnoresAnApplicationIsNotPraised(t *testing.T) {
	s := newBooths(t, 16)
	s.play(strings.Repeat("west accept grant ", 20) + "west")
	if doc := s.overview("west"); !slices.Equal(doc.Praised, []string{"desk"}) || len(doc.Attention) != 0 {
		t.Fatalf("at first, %q are praised and %d cases need attention", doc.Praised, len(doc.Attention))
	}

	for _, now := range []string{"03T10:00", "30T09:00"} { // acceptance was due at 09:00 on the 3rd
		s.play(now)
		doc := s.overview("west")
		if praised := slices.Concat(doc.Praised, s.overview("").Praised); len(praised) != 0 {
			t.Errorf("at %s, %q are praised", now, praised)
		}
		wantText(t, doc, "No case is overdue.", "Needs attention: Not yet accepted")
	}

	s.play("accept grant")
	if praised := s.overview("west").Praised; len(praised) != 0 {
		t.Errorf("after a last-minute acceptance, %q are praised", praised)
	}
}

func TestOverdueCasesDoNotHideAnOlderUnacceptedApplication(t *testing.T) {
	s := newBooths(t, 16)
	s.play("west " + strings.Repeat("west accept ", 6) + "10T09:00")
	if got := s.overview("west").Attention; len(got) != 5 || got[0].Status.Headline.EN != "Not yet accepted" {
		t.Errorf("these need attention: %+v", got)
	}
}

func TestAttentionListsThreeLoopsAndThenFiveOtherOverdueCases(t *testing.T) {
	c := overviewCity(t)
	ids := openMany(c, 10)
	back := engine.Command{Event: "back", Actor: "chi", Input: map[string]any{engine.KeyReason: "Check it"}}
	for _, id := range slices.Repeat(ids[6:], 2) {
		c.MustDo(id, "pass", "an", Monday)
		Must(t, ErrOf(c.Do(t.Context(), id, back)))
	}
	if doc := overviewIn(c, "ward", ""); len(doc.Attention) != 3 || doc.Total().Looping != 4 {
		t.Errorf("%d of %d loops are listed, want 3 of 4", len(doc.Attention), doc.Total().Looping)
	}

	Must(t, c.Advance(t.Context(), march(18, 9)))
	listed := map[string]bool{}
	for i, row := range overviewIn(c, "ward", "").Attention {
		if listed[row.ID] || (i < 3 && !row.Looping) {
			t.Errorf("row %d is repeated, or comes before a loop", i)
		}
		listed[row.ID] = true
	}
	if len(listed) != 8 {
		t.Errorf("%d cases are listed, want 8", len(listed))
	}
}

func TestAttentionNamesTheUnitThatLostMostTimeUnlessItHasTheCase(t *testing.T) {
	c, shelved := threeWeeks(t)
	expect := func(with, lostBy string) {
		t.Helper()
		doc, err := report.For(c.InDistrict("ward").InLanguage("en")).Overview(t.Context(), report.OverviewQuery{})
		Must(t, err)
		if row := doc.Attention[0]; row.With != with || row.MostTimeLostBy != lostBy {
			t.Errorf("the case is with %q, and %q lost most time; want %q and %q", row.With, row.MostTimeLostBy, with, lostBy)
		}
	}

	expect("binh", "")
	c.MustDo(shelved, "pass", "binh", march(18, 9))
	expect("Office", "Desk")
}

func TestWardAndDeskAreNotPraisedWhileACaseThatTheySentAwayIsInALoop(t *testing.T) {
	s := newBooths(t, 16)
	praised := func() []string { return slices.Concat(s.overview("").Praised, s.overview("west").Praised) }

	s.play(strings.Repeat("west accept grant ", 20) + "west transfer transfer")
	if got := praised(); len(got) != 0 {
		t.Errorf("during the loop, %q are praised", got)
	}
	s.play("accept grant")
	if got := praised(); !slices.Equal(got, []string{"west", "desk"}) {
		t.Errorf("after the result, %q are praised", got)
	}
}
