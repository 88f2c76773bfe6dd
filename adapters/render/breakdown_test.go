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
		{300, []view.Share{land}, "Land 11 min;" +
			"These charges come to 11 min. Time to spare made up for 6 min, so the case is 5 min late."},
		{0, []view.Share{land}, "Land 11 min;" +
			"These charges come to 11 min. Time to spare made up for all of it."},
		{4240, []view.Share{nobody, land}, "Land 11 min;Nobody in particular 1 h;"},
		{1280, []view.Share{land, urban}, "Land 11 min;Urban 11 min;" +
			"These charges come to 22 min. Time to spare made up for 1 min, so the case is 21 min late."},
		{1920, []view.Share{urban, land, land}, "Land 21 min;Urban 11 min;"}, // Land also delayed a request
	} {
		var got string
		breakdown := &view.TimeBreakdown{LateSeconds: test.late, Shares: test.shares}
		for _, line := range render.ShareLines(breakdown, i18n.EN) {
			got += fmt.Sprintf("%s %s;", line.Party, line.Hours)
		}
		got += render.SpareTime(breakdown, i18n.EN)
		if got != test.want {
			t.Errorf("late by %d s: the table is %q, want %q", test.late, got, test.want)
		}
	}
}
