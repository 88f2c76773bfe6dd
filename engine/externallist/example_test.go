package externallist_test

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/procedures"
)

func ExampleRead() {
	cal, err := procedures.Calendar("vietnam")
	if err != nil {
		panic(err)
	}
	framework, err := report.Framework("lists")
	if err != nil {
		panic(err)
	}
	wednesday := externallist.Moment{Date: calendar.DateOf(2026, time.December, 16), Clock: 17 * 60}
	lists := []externallist.List{{Day: wednesday.Date + 1, File: "2026-12-17.csv", Cases: []externallist.Case{
		{Code: "H99.31-261201-0049", Unit: "Tổ Thẩm định", Officer: "Lương Thanh Khoa", Status: "Đang xử lý", Due: wednesday},
	}}}
	m, err := externallist.Read(lists, cal, framework, time.Time{})
	if err != nil {
		panic(err)
	}
	b, _ := json.Marshal(m.Overdue)
	fmt.Println(m.AsOf.Format(time.RFC3339), string(b))
	// Output:
	// 2026-12-17T08:00:00+07:00 [{"code":"H99.31-261201-0049","unit":"Tổ Thẩm định","officer":"Lương Thanh Khoa","due":"2026-12-16T17:00:00+07:00","days":1}]
}
