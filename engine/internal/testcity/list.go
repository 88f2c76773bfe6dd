//i18n:keep sample

package testcity

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
)

// OfficialLists returns the lists of external cases from Monday to Wednesday, 2 to 4 March 2026. Case 0001 goes to
// another unit and back, and becomes overdue. Case 0002 waits for documents, and is then missing from the last list.
// Case 0003 ends in time. Case 0004 is new on Wednesday, and its due date has a time of day. The codes have two forms,
// which both name the system H47.
func OfficialLists() []externallist.List {
	first := calendar.DateOf(2026, time.March, 2)
	at := func(day int, clock int) externallist.Moment {
		return externallist.Moment{Date: first + calendar.Date(day), Clock: clock}
	}
	row := func(code, unit, status string, due externallist.Moment) externallist.Case {
		return externallist.Case{
			Code:      code,
			Unit:      unit,
			Officer:   "Lan",
			Status:    status,
			Condition: externallist.ConditionOf(status, externallist.Moment{}),
			Due:       due,
			Received:  at(-3, 9*60),
		}
	}

	const work, supplement, done = "Đang xử lý", "Yêu cầu bổ sung", "Đã trả kết quả"
	return []externallist.List{
		{Day: first, File: "a/1.csv", Cases: []externallist.Case{
			row("000.00.19.H47-260227-0001", "Kinh tế", work, at(1, 0)),
			row("H47.2-260227-0002", "Một cửa", work, at(1, 0)),
			row("H47.2-260227-0003", "Một cửa", work, at(9, 0)),
		}},
		{Day: first + 1, File: "a/2.csv", Cases: []externallist.Case{
			row("000.00.19.H47-260227-0001", "Một cửa", work, at(1, 0)),
			row("H47.2-260227-0002", "Một cửa", supplement, at(1, 0)),
			row("H47.2-260227-0003", "Một cửa", done, at(9, 0)),
		}},
		{Day: first + 2, File: "a/3.csv", Cases: []externallist.Case{
			row("000.00.19.H47-260227-0001", "Kinh tế", work, at(1, 0)),
			row("H47.2-260227-0003", "Một cửa", done, at(9, 0)),
			row("H47.2-260303-0004", "Kinh tế", work, at(3, 10*60)),
		}},
	}
}

// ListedCodes are the codes of the external cases in [OfficialLists].
var ListedCodes = []string{"000.00.19.H47-260227-0001", "H47.2-260227-0002", "H47.2-260227-0003", "H47.2-260303-0004"}
