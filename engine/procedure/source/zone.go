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
	name := string(b)
	if name == "" || name == "Local" || name == "localtime" { // these mean whatever the machine is set to
		name = "?"
	}
	z.Location, err = time.LoadLocation(name)
	return err
}

// copyTo writes into d the zone's offsets during d's validity. It returns false if one of them
// is not in whole minutes, as in some places before 1972.
func (z zoneName) copyTo(d *calendar.Data) bool {
	const margin = 2 // days; more than any offset
	var utc calendar.Zone
	at := utc.At(d.From-margin, 0).In(z.Location)
	end := utc.At(d.To+1+margin, 0)
	_, last := at.Zone()
	d.Zone, d.Offset = z.String(), calendar.Offset(last/60)
	for last%60 == 0 {
		_, next := at.ZoneBounds()
		if next.IsZero() || next.After(end) {
			return true
		}
		at = calendar.Later(next, at.Add(time.Hour)) // on the last day of a leap year the bound may not lie ahead
		if _, seconds := at.Zone(); seconds != last {
			d.Changes = append(d.Changes, calendar.ClockChange{At: at.UTC(), Offset: calendar.Offset(seconds / 60)})
			last = seconds
		}
	}
	return false
}
