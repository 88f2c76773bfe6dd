package render_test

import (
	"fmt"
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

func shareOf(kind view.PartyKind, title string, seconds int64) view.Share {
	return view.Share{Charge: view.Charge{Party: view.Party{Kind: kind, Title: title}, Seconds: seconds}}
}

// The 640 seconds of each unit are 10 min 40 s.
var landsShare, urbansShare = shareOf(view.PartyUnit, "Land", 640), shareOf(view.PartyUnit, "Urban", 640)

func TestTableOfChargesHasOneRoundedNumberForEachPartyAndListsNobodyLast(t *testing.T) {
	nobody := func(seconds int64) view.Share { return shareOf(view.PartyProcedure, "Nobody in particular", seconds) }
	for want, shares := range map[string][]view.Share{
		"Land 11 min;":                          {landsShare},
		"Land 11 min;Urban 11 min;":             {landsShare, urbansShare},
		"Land 21 min;Urban 11 min;":             {urbansShare, landsShare, landsShare}, // Land delayed a request too
		"Land 11 min;Nobody in particular 1 h;": {nobody(3600), landsShare},
		"Nobody in particular 0 h;":             {nobody(0)},
	} {
		breakdown := &view.TimeBreakdown{Shares: shares}
		for _, share := range shares {
			breakdown.LateSeconds += share.Seconds
		}

		var got string
		for _, line := range render.ShareLines(breakdown, i18n.EN) {
			got += fmt.Sprintf("%s %s;", line.Party, line.Hours)
		}
		if got != want {
			t.Errorf("the table is %q, want %q", got, want)
		}
	}
}

// Another step left 200 seconds unused. The note gives that as the cause if it is at least half of the time saved.
func TestNoteSaysWhyCaseIsLessLateThanItsCharges(t *testing.T) {
	const over = "Steps ran 11 min over their limits. "
	land, both := []view.Share{landsShare}, []view.Share{landsShare, urbansShare}
	quick := view.BreakdownRow{UsedSeconds: 400, AllowedSeconds: new(int64(600))}

	for _, c := range []struct {
		shares      []view.Share
		late, saved int64 // in seconds
		want        string
	}{
		{shares: land, late: 640},
		{shares: both, late: 1280}, // only rounding makes twice 11 min exceed 21 min
		{
			shares: land, late: 300, saved: 340,
			want: over + "Other steps did not use all their time, so the case is only 5 min late.",
		},
		{
			shares: land, late: 0, saved: 640,
			want: over + "The case has more time than these steps together, so the case has only just become late.",
		},
	} {
		breakdown := &view.TimeBreakdown{
			LateSeconds: c.late, SavedSeconds: c.saved, Shares: c.shares, Steps: []view.BreakdownRow{quick},
		}
		if got := render.ExcessNote(breakdown, i18n.EN); got != c.want {
			t.Errorf("late by %d s: the note is %q, want %q", c.late, got, c.want)
		}
	}
}
