package report_test

import (
	"testing"

	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/testcity"
	"github.com/motcua/motcua/engine/report"
)

// A report on March depends on cases that were opened and ended in May, whether or not they have summaries yet.
func TestLaterCasesCorrectAPastPeriod(t *testing.T) {
	ctx := t.Context()
	c := VirtualCity(t)
	voided := c.Open("").Case
	may := march(31+30+12, 9)
	Must(t, c.Advance(ctx, may))
	Must(t, c.RunOnce(ctx))
	expectReceived := func(when string, want int) {
		t.Helper()
		for range 2 {
			got := c.WardReport(report.ReportQuery{From: "2026-03-01", To: "2026-03-31"}).Cases.New
			if got != want {
				t.Errorf("%s, March has received %d cases, want %d", when, got, want)
			}
			Must(t, c.RunOnce(ctx))
		}
	}
	correct := func(id, event string, values map[string]string) {
		t.Helper()
		_, err := c.Do(ctx, id, engine.Command{Event: event, Actor: "binh", Values: values})
		Must(t, err)
		c.MustDo(id, engine.Confirm, "an", may)
	}
	open := func(follows string) string {
		t.Helper()
		opening := PermitOpening("")
		opening.At = may
		opening.Actor = "binh"
		opening.Follows = follows
		opened, err := c.OpenCase(ctx, opening)
		Must(t, err)
		return opened.Case
	}

	backdated := open("")
	correct(backdated, engine.ReceivedEarlier, map[string]string{engine.Reason: "Nhận bản giấy", engine.Stated: "2026-03-20T09:00"})
	c.MustDo(backdated, "withdraw", "applicant", may)
	expectReceived("after an earlier receipt", 2)

	correct(voided, engine.Void, map[string]string{engine.Reason: "Nhập nhầm"})
	expectReceived("after a late case is voided", 2)

	c.MustDo(open(voided), "withdraw", "applicant", may)
	expectReceived("after a case of May has replaced it", 2) // in its place, and with its receipt
}
