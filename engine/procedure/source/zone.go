package source

import (
	"time"
	_ "time/tzdata" // for machines without a zone database, such as Windows and empty containers

	"github.com/motcua/motcua/engine/calendar"
)

// zoneName is the IANA name of a time zone.
type zoneName struct{ *time.Location }

// UnmarshalText looks the zone up. This is the only place where the engine reads a zone database.
func (z *zoneName) UnmarshalText(b []byte) (err error) {
	// These names mean UTC or whatever the machine is set to. Replace them by one that LoadLocation refuses.
	name := string(b)
	if name == "" || name == "Local" || name == "localtime" {
		name = "?"
	}

	z.Location, err = time.LoadLocation(name)
	return err
}

// copyTo writes into data the zone's offsets during the calendar's validity. It returns false if one of them
// is not in whole minutes, as in some places before 1972.
func (z zoneName) copyTo(data *calendar.Data) bool {
	const margin = 2 // days; more than any offset
	var utc calendar.Zone
	at := utc.At(data.From-margin, 0).In(z.Location)
	end := utc.At(data.To+1+margin, 0)

	_, offsetSeconds := at.Zone()
	data.Zone = z.String()
	data.Offset = calendar.Offset(offsetSeconds / 60)

	for offsetSeconds%60 == 0 {
		_, nextChange := at.ZoneBounds()
		if nextChange.IsZero() || nextChange.After(end) { // it is zero if the zone never changes again
			return true
		}

		// Where a zone follows a yearly rule, ZoneBounds ends each year after 365 days. On the last day of a leap year
		// that bound does not lie ahead, so advance by at least an hour, or the loop would not end.
		at = calendar.Later(nextChange, at.Add(time.Hour))
		// A bound may change only the zone's abbreviation, or nothing. The calendar needs just the changes of offset.
		if _, seconds := at.Zone(); seconds != offsetSeconds {
			change := calendar.ClockChange{At: at.UTC(), Offset: calendar.Offset(seconds / 60)}
			data.Changes = append(data.Changes, change)
			offsetSeconds = seconds
		}
	}
	return false // the loop has met an offset with seconds
}
