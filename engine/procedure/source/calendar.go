package source

import (
	"errors"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

var wantOffset = i18n.T("the offset from UTC in quotes, such as \"+07:00\"").String()

var wantZone = i18n.T("the IANA name of a time zone, such as Europe/London").String()

// Calendar reads a calendar file. file is used only in error messages. The error is an *Error with
// the problems found. Dates and hours are checked against each other only if every key could be read. The keys are:
//
//	language: 1
//	calendar: vietnam                 # name
//	edition: "2026-09"                # of the data
//	title: Vietnamese | English
//	zone: Europe/London               # an IANA time zone; or else a fixed offset: "+07:00"
//	roll_forward: true                # a deadline on a closed date moves to the next open day
//	dates: dmy                        # how people write dates: dmy, mdy or ymd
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
//
// The zone's changes of offset are copied into the calendar, from the machine's zone database or
// else from Go's. roll_forward is Vietnamese law, so it is false by default in a named zone outside Viet Nam.
func Calendar(file string, b []byte) (*calendar.Calendar, error) {
	stated := calendarFile{Data: calendar.Data{Offset: noOffset}}
	r, _ := decodeFile(file, b, calendarKeys(&stated))
	// setLocalTime would take a zone or an offset that could not be read for a missing one.
	if len(r.diagnostics) == 0 {
		stated.setLocalTime(r)
	}
	if err := r.diagnostics.sorted().Err(); err != nil {
		return nil, err
	}

	cal, err := calendar.New(stated.Data)
	if err != nil {
		// An InputError explains itself in the reader's language. Any other error keeps the general message of C04.
		diag := r.addError("C04", "calendar")
		if refused, ok := errors.AsType[*calendar.InputError](err); ok {
			diag.Message = refused.Text()
		}
		return nil, r.diagnostics.Err()
	}
	return cal, nil
}

// CalendarWarnings returns the warnings about a calendar file. It returns none for a file of any other kind.
func CalendarWarnings(file string, b []byte) Diagnostics {
	const unstated = calendar.YearFirst + 1 // no valid order of dates
	stated := calendarFile{Data: calendar.Data{Dates: unstated}}
	r, _ := decodeFile(file, b, calendarKeys(&stated))
	if len(r.diagnostics) > 0 || stated.zone.Location == nil || stated.Dates != unstated {
		return nil
	}

	// By default the day comes first, which is right in Vietnam and may surprise elsewhere.
	zoneOnly := &calendar.Data{Zone: stated.zone.String()}
	if zoneOnly.LocalZone().IsVietnam() {
		return nil
	}

	diag := r.addError("C04", "zone")
	diag.Warning = true
	diag.Message = i18n.T("the calendar does not say how dates are written, so 7 April is 07/04; add «dates: dmy», «dates: mdy» or «dates: ymd»")
	return r.diagnostics
}

// calendarFile is a calendar as its file states it.
type calendarFile struct {
	calendar.Data
	zone        zoneName
	rollForward *bool
}

// noOffset marks an offset that the file does not state.
const noOffset = 24 * 60

// setLocalTime fills in the data that depends on the zone, or reports to r why it cannot.
func (d *calendarFile) setLocalTime(r *reader) {
	hasZone := d.zone.Location != nil
	hasOffset := d.Offset != noOffset
	if hasZone == hasOffset {
		r.addError("C04", "zone").Message = i18n.T("give either a time zone, such as zone: Europe/London, or a fixed offset, such as offset: \"+01:00\"")
		return
	}

	if hasZone {
		// A calendar counts offsets in minutes, but some zones had offsets with seconds before 1972.
		inWholeMinutes := d.zone.copyTo(&d.Data)
		if !inWholeMinutes {
			r.addError("C04", "from").Message = i18n.T("on this date, the time zone's offset from UTC was not a whole number of minutes; let the calendar begin later")
			return
		}
	}

	// Moving a deadline to the next open day is Vietnamese law, so it is the default except in a named zone outside
	// Viet Nam. A fixed offset names no country, and so gets that default.
	if d.rollForward != nil {
		d.NoRollForward = !*d.rollForward
	} else {
		d.NoRollForward = hasZone && !d.LocalZone().IsVietnam()
	}
}

// calendarKeys returns the top-level keys of a calendar file, which decode into d. Both zone and offset are optional
// here, because setLocalTime requires exactly one of them.
func calendarKeys(d *calendarFile) mapping {
	return mapping{
		required("language", language),
		required("calendar", word(&d.Name)),
		required("edition", str(&d.Edition)),
		required("title", text(&d.Title)),
		key("zone", textValue(&d.zone, wantZone)),
		key("roll_forward", decodeFunc(func(r *reader, n *node, path string) {
			// The pointer tells false from an absent key, whose default depends on the zone.
			d.rollForward = new(r.boolean(n, path))
		})),
		key("dates", textValue(&d.Dates, i18n.T("dmy, mdy or ymd").String())),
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
