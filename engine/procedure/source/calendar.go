package source

import "github.com/motcua/motcua/engine/calendar"

const wantOffset = "độ lệch với UTC trong ngoặc kép, như \"+07:00\" | the offset from UTC in quotes, such as \"+07:00\""

// Calendar reads a calendar file. file is used only to label faults. The error is an *Error
// with all faults. The keys are:
//
//	language: 1
//	calendar: vietnam                 # name
//	edition: "2026-09"                # of the data
//	title: Vietnamese | English
//	offset: "+07:00"                  # of local time; default +07:00
//	from: "2020-01-01"                # validity, both dates included
//	to: "2030-12-31"
//	sessions:                         # the first that matches a date applies
//	  - {days: mon-fri, hours: ["08:00-12:00", "13:00-17:00"], season: "04-16..10-15"}
//	closures:                         # to closes a range of dates; hours closes only part of each
//	  - {date: "2026-02-16", to: "2026-02-20", title: Tết | Lunar New Year, basis: [12729/VPCP-KGVX]}
//	worked:                           # a day of rest that is worked in exchange for another day
//	  - {date: "2026-08-22", for: "2026-08-31", title: Làm bù | Worked instead, basis: [3383/BNV-CVL]}
//	provisional: [2027]               # years whose days off are not decided yet
//	source: [where the data comes from]
func Calendar(file string, b []byte) (*calendar.Calendar, error) {
	d := calendar.Data{Offset: calendar.Vietnam}
	r, _ := decodeFile(file, b, calendarKeys(&d))
	if err := r.faults.sorted().Err(); err != nil {
		return nil, err
	}
	c, err := calendar.New(d)
	if err != nil {
		f := r.fault("C04", "calendar")
		if refused, ok := err.(*calendar.InputError); ok {
			f.Message = refused.Text()
		}
		return nil, r.faults.Err()
	}
	return c, nil
}

func calendarKeys(d *calendar.Data) mapping {
	return mapping{
		required("language", language),
		required("calendar", word(&d.Name)),
		required("edition", str(&d.Edition)),
		required("title", text(&d.Title)),
		key("offset", textValue(&d.Offset, wantOffset)),
		required("from", date(&d.From)),
		required("to", date(&d.To)),
		required("sessions", items(&d.Sessions, sessionKeys)),
		key("closures", with(&d.Closures, (*reader).closures)),
		key("worked", items(&d.Worked, workedDayKeys)),
		key("provisional", items(&d.Provisional, positiveInt[int])),
		key("source", strs(&d.Source)),
	}
}

func workedDayKeys(w *calendar.WorkedDay) mapping {
	return mapping{
		required("date", date(&w.Date)),
		required("for", date(&w.For)),
		required("title", text(&w.Title)),
		key("basis", strs(&w.Basis)),
	}
}
