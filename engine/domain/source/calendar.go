package source

import (
	"errors"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

var wantOffset = i18n.T("the offset from UTC in quotes, such as \"+07:00\"").String()

var wantZone = i18n.T("the IANA name of a time zone, such as Europe/London").String()

// Calendar parses and validates a YAML file that defines office hours and holidays. The file name is used only in error
// messages. If the file is invalid, the error is an *[Error] that lists the problems. Dates and hours are checked
// against each other only if every key could be parsed. The keys are:
//
//	language: 1
//	calendar: vietnam                 # the calendar's name
//	edition: "2026-09"                # the version of the data
//	title: Vietnamese | English
//	zone: Europe/London               # an IANA time zone; or instead, offset: "+07:00"
//	roll_forward: true                # a deadline on a closed date moves to the next open day
//	dates: dmy                        # how people write dates: dmy, mdy or ymd
//	from: "2020-01-01"                # the first and last dates that the calendar covers
//	to: "2030-12-31"
//	sessions:                         # office hours; the first item that matches a date applies
//	  - {days: mon-fri, hours: ["08:00-12:00", "13:00-17:00"], season: "04-16..10-15"}
//	closures:                         # "to" closes a range of dates; "hours" closes only part of each day
//	  - {date: "2026-02-16", to: "2026-02-20", title: Tết | Lunar New Year, basis: [12729/VPCP-KGVX]}
//	worked:                           # a day of rest that is worked in exchange for another day
//	  - {date: "2026-08-22", for: "2026-08-31", title: Làm bù | Worked instead, basis: [3383/BNV-CVL]}
//	provisional: [2027]               # years whose days off are not decided yet
//	source: [where the data comes from]
//
// The time zone's offset changes are copied into the calendar from the system's zone database, or otherwise from Go's.
// The key roll_forward defaults to true, as Vietnamese law requires, unless the file names a time zone outside Viet
// Nam.
func Calendar(file string, b []byte) (*calendar.Calendar, error) {
	stated := calendarFile{Data: calendar.Data{Offset: noOffset}}
	r, _ := decodeFile(file, b, calendarKeys(&stated))
	// Skip setLocalTime after an error, because it would report an invalid zone or offset as missing.
	if len(r.diagnostics) == 0 {
		stated.setLocalTime(r)
	}
	if err := r.diagnostics.sorted().Err(); err != nil {
		return nil, err
	}

	cal, err := calendar.New(stated.Data)
	if err != nil {
		// An InputError has a translated explanation. Any other error keeps the generic message of code C04.
		diag := r.addError("C04", "calendar")
		if refused, ok := errors.AsType[*calendar.InputError](err); ok {
			diag.Message = refused.Text()
		}
		return nil, r.diagnostics.Err()
	}
	return cal, nil
}

// CalendarWarnings returns the warnings about a calendar file. It warns if the file names a time zone outside Viet Nam
// but does not specify a date format. It returns nil if the file has syntax errors or is not a calendar.
func CalendarWarnings(file string, b []byte) Diagnostics {
	const unstated = calendar.YearFirst + 1 // an invalid value, which remains if the key "dates" is absent
	stated := calendarFile{Data: calendar.Data{Dates: unstated}}
	r, _ := decodeFile(file, b, calendarKeys(&stated))
	if len(r.diagnostics) > 0 || stated.zone.Location == nil || stated.Dates != unstated {
		return nil
	}

	// The default format puts the day first, which is right in Viet Nam but may surprise people elsewhere.
	zoneOnly := &calendar.Data{Zone: stated.zone.String()}
	if zoneOnly.LocalZone().IsVietnam() {
		return nil
	}

	diag := r.addError("C04", "zone")
	diag.Warning = true
	diag.Message = i18n.T("the calendar does not say how dates are written, so 7 April is 07/04; add “dates: dmy”, “dates: mdy” or “dates: ymd”")
	return r.diagnostics
}

// calendarFile holds the keys of a calendar file as they were written. setLocalTime later uses the zone and rollForward
// fields to complete Data.
type calendarFile struct {
	calendar.Data
	zone        zoneName
	rollForward *bool
}

// noOffset is an impossible UTC offset, in minutes. It means that a calendar file has no key "offset".
const noOffset = 24 * 60

// setLocalTime completes d.Data after a calendar file has been decoded. It copies in the UTC offsets of the time zone,
// and decides whether a deadline on a closed day moves to the next open day. The file must give either a zone or a
// fixed offset, but not both. Errors are recorded in r.
func (d *calendarFile) setLocalTime(r *reader) {
	hasZone := d.zone.Location != nil
	hasOffset := d.Offset != noOffset
	if hasZone == hasOffset {
		r.addError("C04", "zone").Message = i18n.T("give either a time zone, such as zone: Europe/London, or a fixed offset, such as offset: \"+01:00\"")
		return
	}

	if hasZone {
		// A calendar stores offsets in whole minutes, but some zones had offsets with seconds before 1972.
		inWholeMinutes := d.zone.copyTo(&d.Data)
		if !inWholeMinutes {
			r.addError("C04", "from").Message = i18n.T("on the calendar's first date, the time zone's offset from UTC was not a whole number of minutes; set the key from to a later date")
			return
		}
	}

	// Vietnamese law moves a deadline to the next open day, so do that by default, unless the zone is outside Viet Nam.
	// A fixed offset does not identify a country, so it gets the Vietnamese default.
	if d.rollForward != nil {
		d.NoRollForward = !*d.rollForward
	} else {
		d.NoRollForward = hasZone && !d.LocalZone().IsVietnam()
	}
}

// calendarKeys returns a decoder that stores the top-level keys of a calendar file in d. The keys "zone" and "offset"
// are both optional here; setLocalTime later checks that exactly one is present.
func calendarKeys(d *calendarFile) mapping {
	return mapping{
		required("language", language),
		required("calendar", word(&d.Name)),
		required("edition", str(&d.Edition)),
		required("title", text(&d.Title)),
		key("zone", textValue(&d.zone, wantZone)),
		key("roll_forward", decodeFunc(func(r *reader, n *node, path string) {
			// Use a pointer to distinguish false from an absent key, whose default depends on the zone.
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
