package sim

import (
	"fmt"
	"net/http"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
)

// listedCase is a dossier of an official system. Its days are counted from the day before a run begins.
type listedCase struct {
	received, due, end int
	// status is what lists say after its end. Without one, they no longer have it.
	status string
}

// listedCases are all that the official system will ever have: timely and late results, of this month and the next,
// a withdrawal, a dossier that leaves the lists, and one that stays overdue.
var listedCases = []listedCase{
	{-3, -1, 0, "Đã trả kết quả"}, {-3, 0, -1, "Từ chối"}, {-2, 2, 2, "Đã xử lý xong"}, {-2, 1, 3, "Chờ trả kết quả"},
	{-1, 5, 1, "Rút hồ sơ"}, {-1, 1, 2, ""}, {-1, 0, 999, ""}, {2, 20, 18, "Đã trả kết quả"},
}

func listedDay(n int) calendar.Date {
	return calendar.DateOf(begin.Year(), begin.Month(), begin.Day()-1+n)
}

func listedCode(district string, i int) string {
	return fmt.Sprintf("H47.%d-%s-%04d", map[string]int{wardA: 1, wardB: 2}[district], begin.AddDate(0, 0, listedCases[i].received-1).Format("060102"), i+1)
}

func drawList(_ *world, d dice, s step) (step, bool) {
	return s.with("ward", d.maybe(2, wardA)), true
}

// loadList loads today's list of the official system, by default into ward B.
func (w *world) loadList(s step) {
	district := wardB
	if s.get("ward") != "" {
		district = wardA
	}
	today, _ := calendar.ParseDate(w.now.Format(time.DateOnly))
	list := externallist.List{Day: today, File: "list.csv", Cases: []externallist.Case{}}
	for i, d := range listedCases {
		row := externallist.Case{
			Code: listedCode(district, i), Procedure: fmt.Sprint("Procedure ", i%3), Field: fmt.Sprint("Field ", i%3/2), Unit: "Ủy ban", Status: "Đang xử lý",
			Received: externallist.Moment{Date: listedDay(d.received)}, Due: externallist.Moment{Date: listedDay(d.due)},
		}
		if listedDay(d.end) < today {
			row.Status, row.Ended.Date = d.status, listedDay(d.end)
		}
		if row.Status != "" && row.Received.Date < today {
			list.Cases = append(list.Cases, row)
		}
	}
	w.change(s, http.MethodPost, "/districts/"+district+"/lists", map[string]any{"lists": []externallist.List{list}})
}

// remindOfListed has the head of ward B remind the holder of the dossier that stays overdue.
func (w *world) remindOfListed(s step) {
	w.change(s.with("by", nameOf(wardB, "phuc")), http.MethodPost, "/cases/"+listedCode(wardB, 6)+"/commands", map[string]any{"event": engine.Remind})
}
