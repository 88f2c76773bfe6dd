package behaviour

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// marchFigures are the applications that the ward received in March 2026, and the late ones among them.
type marchFigures struct{ received, late int }

// wantMarchFigures checks every response that has these figures, before and after the summaries catch up.
func wantMarchFigures(c *City, want marchFigures) {
	c.T.Helper()
	ctx, client := c.T.Context(), c.Client.InDistrict("ward")
	check := func(source string, received, late int) {
		c.T.Helper()
		if got := (marchFigures{received, late}); got != want {
			c.T.Errorf("%s: %+v, want %+v", source, got, want)
		}
	}
	for range 2 {
		doc, err := report.For(client).Report(ctx, report.ReportQuery{From: "2026-03-01", To: "2026-03-31"})
		Must(c.T, err)
		check("report", doc.Districts[0].Cases.New, doc.Districts[0].Cases.Missed)

		overview, err := report.For(client).Overview(ctx, report.OverviewQuery{Period: "2026-03", Rows: true})
		Must(c.T, err)
		check("overview", overview.Cases, overview.Total().Missed)

		late, err := client.Cases(ctx, view.Query{Report: view.ReportFilter{MissedIn: "2026-03"}})
		Must(c.T, err)
		check("rows and list", len(overview.Rows), len(late.Cases))

		verdict, err := audit.Replay(ctx, c.Store, audit.Options{})
		Must(c.T, err)
		if !verdict.OK {
			c.T.Fatalf("audit.Replay says %q, want OK", verdict.Verdict.EN)
		}
		for _, f := range verdict.Figures {
			if f.District == "ward" {
				check("audit", int(f.Cases), int(f.Due-f.OnTime))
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

func TestVoidedAndReenteredApplicationCountsOnceInMonthlyStatistics(t *testing.T) {
	c := licenceCity(t)
	id := newLicence(c)
	voidLicence(c, id, march(2, 10))
	wantMarchFigures(c, marchFigures{})
	replaceLicence(c, id, march(2, 11))
	wantMarchFigures(c, marchFigures{received: 1})

	listed, err := c.Cases(t.Context(), view.Query{Outcome: "cancelled"})
	Must(t, err)
	if len(listed.Cases) != 1 {
		t.Errorf("%d cancelled cases are listed, want the voided one", len(listed.Cases))
	}
}

func TestVoidedLateCaseCountsAsOneLateCaseBeforeAndAfterItIsReplaced(t *testing.T) {
	c := licenceCity(t)
	id := newLicence(c)
	voidLicence(c, id, march(10, 9))
	wantMarchFigures(c, marchFigures{received: 1, late: 1})
	id = replaceLicence(c, id, march(10, 9))
	wantMarchFigures(c, marchFigures{received: 1, late: 1})
	voidLicence(c, id, march(10, 9))
	wantMarchFigures(c, marchFigures{received: 1, late: 1})
}

func TestVoidRemovesCaseFromPreviousMonthsFigures(t *testing.T) {
	c := licenceCity(t)
	opened, err := c.OpenCase(t.Context(), openLicence(3, march(31, 9)))
	Must(t, err)
	wantMarchFigures(c, marchFigures{received: 1})
	voidLicence(c, opened.Case, march(31, 9).AddDate(0, 0, 1))
	wantMarchFigures(c, marchFigures{})
}

func TestReplacementKeepsTimeOfReceiptOfVoidedCase(t *testing.T) {
	c := licenceCity(t)
	opened, err := c.OpenCase(t.Context(), openLicence(3, march(31, 9)))
	Must(t, err)
	first, err := c.Slip(t.Context(), engine.SlipQuery{Kind: view.SlipReceipt, Case: opened.Case})
	Must(t, err)
	april := march(31, 10).AddDate(0, 0, 1)
	voidLicence(c, opened.Case, april)
	id := replaceLicence(c, opened.Case, april)
	wantMarchFigures(c, marchFigures{received: 1})
	for _, kind := range []view.SlipKind{view.SlipReceipt, view.SlipControl} {
		slip, err := c.Slip(t.Context(), engine.SlipQuery{Kind: kind, Case: id})
		Must(t, err)
		if slip.Received != first.Received {
			t.Errorf("%s: received %v, want %v", kind, slip.Received, first.Received)
		}
	}
}

// The closure moves the due date from 6 to 9 March. A size of 9 selects a limit that is four days longer.
func TestAuditListsReplacementCaseFinishedAfterOriginalDueDate(t *testing.T) {
	for _, x := range []struct {
		size, signed       int
		isClosed, isListed bool
	}{{9, 6, false, false}, {9, 10, false, true}, {3, 9, true, true}, {9, 10, true, true}} {
		c := licenceCity(t)
		o := openLicence(x.size, march(4, 9))
		o.Follows = newLicence(c)
		voidLicence(c, o.Follows, march(4, 9))
		opened, err := c.OpenCase(t.Context(), o)
		Must(t, err)
		if x.isClosed {
			c.Load(licenceWard("office", ", em: [boss]", []string{`{date: "2026-03-03", title: Bão | Storm}`}))
		}
		c.MustDo(opened.Case, "sign", "chi", march(x.signed, 9))

		if listed := listedUnder(c, auditview.CheckOriginalDue); slices.Contains(listed, opened.Number) != x.isListed {
			t.Errorf("%+v: the audit lists %q, and the replacement is %s", x, listed, opened.Number)
		}
	}
}
