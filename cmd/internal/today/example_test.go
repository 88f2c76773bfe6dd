package today_test

import (
	"encoding/json"
	"fmt"
	"log"
	"time"

	"github.com/motcua/motcua/cmd/internal/today"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/procedures"
)

// A case was due on Wednesday, and is still on Thursday's list.
func ExampleRead() {
	cal, err := procedures.Calendar("vietnam")
	if err != nil {
		log.Fatal(err)
	}
	framework, err := report.Framework("lists")
	if err != nil {
		log.Fatal(err)
	}

	wednesday := calendar.DateOf(2026, time.December, 16)
	thursday := today.List{
		Day:  wednesday + 1,
		File: "2026-12-17.csv",
		Cases: []today.Case{{
			Code:    "H99.31-261201-0049",
			Unit:    "Tổ Thẩm định",
			Officer: "Lương Thanh Khoa",
			Status:  "Đang xử lý",
			Due:     today.Moment{Date: wednesday, Clock: 17 * 60}, // 17:00
		}},
	}

	daily, err := today.Read([]today.List{thursday}, cal, framework, time.Time{})
	if err != nil {
		log.Fatal(err)
	}

	overdue, err := json.Marshal(daily.Overdue)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(daily.AsOf.Format(time.RFC3339), string(overdue))
	// Output:
	// 2026-12-17T08:00:00+07:00 [{"code":"H99.31-261201-0049","unit":"Tổ Thẩm định","officer":"Lương Thanh Khoa","due":"2026-12-16T17:00:00+07:00","days":1}]
}
