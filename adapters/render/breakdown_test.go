package render_test

import (
	"fmt"
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

func TestTableOfChargesHasOneNumberForEachPartyAndAddsUpAsShown(t *testing.T) {
	share := func(kind view.PartyKind, title string, seconds int64) view.Share {
		return view.Share{Charge: view.Charge{Party: view.Party{Kind: kind, Title: title}, Seconds: seconds}}
	}
	land, urban := share(view.PartyUnit, "Land", 640), share(view.PartyUnit, "Urban", 640) // 10 min 40 s
	nobody := share(view.PartyProcedure, "Nobody in particular", 3600)

	for _, test := range []struct {
		late   int64
		shares []view.Share
		want   string
	}{
		{640, []view.Share{land}, "Land 11 min;"},
		{300, []view.Share{land}, "Land 11 min;Steps ran 11 min over their limits. " +
			"Other steps did not use all their time, so the case is only 5 min late."},
		{0, []view.Share{land}, "Land 11 min;Steps ran 11 min over their limits. " +
			"The case has more time than these steps together, so the case has only just become late."},
		{4240, []view.Share{nobody, land}, "Land 11 min;Nobody in particular 1 h;"},
		{0, []view.Share{share(view.PartyProcedure, "Nobody in particular", 0)}, "Nobody in particular 0 h;"},
		{1280, []view.Share{land, urban}, "Land 11 min;Urban 11 min;"},       // only rounding makes these exceed 21 min
		{1920, []view.Share{urban, land, land}, "Land 21 min;Urban 11 min;"}, // Land also delayed a request
	} {
		var got string
		quick := view.BreakdownRow{UsedSeconds: 400, AllowedSeconds: new(int64(600))}
		breakdown := &view.TimeBreakdown{LateSeconds: test.late, Shares: test.shares, Steps: []view.BreakdownRow{quick}}
		breakdown.SavedSeconds = -test.late
		for _, share := range test.shares {
			breakdown.SavedSeconds += share.Seconds
		}
		for _, line := range render.ShareLines(breakdown, i18n.EN) {
			got += fmt.Sprintf("%s %s;", line.Party, line.Hours)
		}
		got += render.ExcessNote(breakdown, i18n.EN)
		if got != test.want {
			t.Errorf("late by %d s: the table is %q, want %q", test.late, got, test.want)
		}
	}
}
