package engine_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	. "github.com/motcua/motcua/engine/internal/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// marchFigures are the applications that the ward received in March 2026, and the late results among them.
type marchFigures struct{ received, late int }

// wantMarchFigures checks every response that has these figures, before and after the summaries catch up.
func wantMarchFigures(c *City, want marchFigures) {
	c.T.Helper()
	ctx, client := c.T.Context(), c.Client.Within("ward")
	check := func(source string, received, late int) {
		c.T.Helper()
		if got := (marchFigures{received, late}); got != want {
			c.T.Errorf("%s: %+v, want %+v", source, got, want)
		}
	}
	for range 2 {
		doc, err := report.For(client).Report(ctx, view.ReportQuery{From: "2026-03-01", To: "2026-03-31"})
		Must(c.T, err)
		check("report", doc.Districts[0].Cases.New, doc.Districts[0].Cases.Due.Late)

		overview, err := report.For(client).Overview(ctx, report.OverviewQuery{Period: "2026-03", Rows: true})
		Must(c.T, err)
		check("overview", overview.Cases, overview.Total().Late())

		late, err := client.Cases(ctx, engine.Query{Settled: "2026-03", Late: true})
		Must(c.T, err)
		check("rows and list", len(overview.Rows), len(late.Cases))

		verdict, err := audit.Store(ctx, c.Store, nil)
		Must(c.T, err)
		if !verdict.OK {
			c.T.Fatal(verdict.Verdict.EN)
		}
		for _, f := range verdict.Figures {
			if f.District == "ward" {
				check("audit", int(f.Cases), int(f.Settled-f.OnTime))
			}
		}
		Must(c.T, c.Engine.RunOnce(ctx))
	}
}

func voidLicence(c *City, id string, at time.Time) {
	expect(c, "", id, because(engine.Void, "binh", at))
	c.MustDo(id, engine.Confirm, "chi", at)
}

func replaceLicence(c *City, id string, at time.Time) string {
	o := openLicence(3, at)
	o.Follows = id
	opened, err := c.OpenCase(c.T.Context(), o)
	Must(c.T, err)
	return opened.Case
}

func TestAnApplicationThatIsEnteredAgainCountsOnce(t *testing.T) {
	c := licenceCity(t)
	id := newLicence(c)
	voidLicence(c, id, march(2, 10))
	wantMarchFigures(c, marchFigures{})
	replaceLicence(c, id, march(2, 11))
	wantMarchFigures(c, marchFigures{received: 1})

	listed, err := c.Cases(t.Context(), engine.Query{Outcome: "cancelled"})
	Must(t, err)
	if len(listed.Cases) != 1 {
		t.Errorf("%d cancelled cases are listed, want the voided one", len(listed.Cases))
	}
}

func TestALateVoidCountsUntilItIsReplaced(t *testing.T) {
	c := licenceCity(t)
	id := newLicence(c)
	voidLicence(c, id, march(10, 9))
	wantMarchFigures(c, marchFigures{received: 1, late: 1})
	id = replaceLicence(c, id, march(10, 9))
	wantMarchFigures(c, marchFigures{received: 1})
	voidLicence(c, id, march(10, 9))
	wantMarchFigures(c, marchFigures{received: 1, late: 1})
}

func TestAVoidCorrectsTheMonthBefore(t *testing.T) {
	c := licenceCity(t)
	opened, err := c.OpenCase(t.Context(), openLicence(3, march(31, 9)))
	Must(t, err)
	wantMarchFigures(c, marchFigures{received: 1})
	voidLicence(c, opened.Case, march(31, 9).AddDate(0, 0, 1))
	wantMarchFigures(c, marchFigures{})
}
