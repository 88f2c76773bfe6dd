package source

import (
	"time"
	_ "time/tzdata" // for machines without a zone database, such as Windows and empty containers

	"github.com/motcua/motcua/engine/calendar"
)

// zoneName is a time zone that is decoded from its IANA name, such as "Asia/Ho_Chi_Minh".
type zoneName struct{ *time.Location }

// UnmarshalText loads the time zone whose IANA name is b. This is the only place where the engine reads the time zone
// database.
func (z *zoneName) UnmarshalText(b []byte) (err error) {
	// Reject these names, which mean UTC or the machine's own zone, by substituting a name that LoadLocation refuses.
	name := string(b)
	if name == "" || name == "Local" || name == "localtime" {
		name = "?"
	}

	z.Location, err = time.LoadLocation(name)
	return err
}

// copyTo stores the zone's name and UTC offsets in the calendar data, so that the calendar needs no time zone database
// later. It covers the days from data.From to data.To, including changes such as daylight saving time. It returns false
// if an offset is not a whole number of minutes, as in some places before 1972.
func (z zoneName) copyTo(data *calendar.Data) bool {
	const margin = 2 // days; more than any UTC offset
	var utc calendar.Zone
	at := utc.At(data.From-margin, 0).In(z.Location)
	end := utc.At(data.To+1+margin, 0)

	_, offsetSeconds := at.Zone()
	data.Zone = z.String()
	data.Offset = calendar.Offset(offsetSeconds / 60)

	for offsetSeconds%60 == 0 {
		_, nextChange := at.ZoneBounds()
		if nextChange.IsZero() || nextChange.After(end) { // zero if the zone never changes again
			return true
		}

		// Advance by at least an hour, or the loop might never end. On the last day of a leap year, ZoneBounds can
		// return an end time that has already passed.
		at = calendar.Later(nextChange, at.Add(time.Hour))
		// Record only changes of offset. A bound may change just the zone's abbreviation, or nothing at all.
		if _, seconds := at.Zone(); seconds != offsetSeconds {
			change := calendar.ClockChange{At: at.UTC(), Offset: calendar.Offset(seconds / 60)}
			data.Changes = append(data.Changes, change)
			offsetSeconds = seconds
		}
	}
	return false // an offset is not a whole number of minutes
}
