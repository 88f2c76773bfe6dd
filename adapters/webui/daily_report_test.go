package webui_test

import (
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/webui"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/procedures"
)

// today is a Thursday.
var today = calendar.DateOf(2027, time.January, 7)

// ward makes fifteen lists of n dossiers that go round between offices.
func ward(t testing.TB, n int) *externallist.DailyReport {
	t.Helper()
	var lists []externallist.List
	for d := today - 20; d <= today; d++ {
		if d.Weekday() == time.Saturday || d.Weekday() == time.Sunday {
			continue
		}
		l := externallist.List{Day: d, File: "a.csv", Place: "UBND XÃ ĐỒNG GIÓ"}
		for i := range n {
			x := externallist.Case{
				Code: fmt.Sprintf("H99.31-261201-%04d", i), Procedure: "Đăng ký khai sinh",
				Unit: fmt.Sprintf("Phòng %d", (i+int(d)/(1+i%9))%5), Status: []string{"Đang xử lý", "Chờ bổ sung", "Tạm dừng", "Đang xử lý"}[(i+int(d)/7)%4],
				Due: externallist.Moment{Date: today + calendar.Date(i%59) - 15},
			}
			if i%3 > 0 {
				x.Officer = fmt.Sprintf("Lê Thị %d", (i+int(d)/9)%40)
			}
			if i%50 == 1 { // two offices pass it back and forth
				x.Unit, x.Status = fmt.Sprintf("Phòng %d", d%2), "Đang xử lý"
			}
			x.Condition = externallist.ConditionOf(x.Status, x.Ended)
			l.Cases = append(l.Cases, x)
		}
		lists = append(lists, l)
	}
	return read(t, lists...)
}

func read(t testing.TB, lists ...externallist.List) *externallist.DailyReport {
	t.Helper()
	cal, err := procedures.Calendar("vietnam")
	if err != nil {
		t.Fatal(err)
	}
	m, err := externallist.Read(lists, cal, listIndicators(t), time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func BenchmarkDailyReport(b *testing.B) {
	m := ward(b, 8000)
	b.ReportAllocs()
	for b.Loop() {
		if err := webui.RenderDailyReport(io.Discard, m, i18n.VI); err != nil {
			b.Fatal(err)
		}
	}
}

func listIndicators(t testing.TB) *finding.Framework {
	t.Helper()
	framework, err := report.Framework("lists")
	if err != nil {
		t.Fatal(err)
	}
	return framework
}
