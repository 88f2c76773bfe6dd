package render_test

import (
	"fmt"
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

func TestTableOfChargesAddsUpAsShownWithOneLastBalancingLine(t *testing.T) {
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
		{300, []view.Share{land}, "Land 11 min;Time saved elsewhere −6 min;"},
		{4240, []view.Share{nobody, land}, "Land 11 min;Nobody in particular 1 h;"},
		{1280, []view.Share{land, urban}, "Land 11 min;Urban 11 min;Time saved elsewhere −1 min;"}, // 21 min
	} {
		var got string
		for _, line := range render.ShareLines(&view.TimeBreakdown{LateSeconds: test.late, Shares: test.shares}, i18n.EN) {
			got += fmt.Sprintf("%s %s;", line.Party, line.Hours)
		}
		if got != test.want {
			t.Errorf("late by %d s: the table is %q, want %q", test.late, got, test.want)
		}
	}
}
