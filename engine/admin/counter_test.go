package admin_test

import (
	"fmt"
	"testing"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

// openUntil gives a district the same hours from Monday to Saturday, in one line.
func openUntil(hour int) edit {
	days, _ := calendar.ParseWeekdays("mon-sat")
	return func(f *organisation.File) {
		f.Sessions = []calendar.Sessions{{Days: days, Hours: []calendar.Session{{From: 8 * 60, To: hour * 60}}}}
	}
}

// wantCounterHours checks the hours of Saturday 7 March in the ward's calendar.
func wantCounterHours(c *City, want string) {
	c.T.Helper()
	cal, err := c.Calendar(c.T.Context(), "")
	Must(c.T, err)
	if got := fmt.Sprint(cal.CounterHours(inMarch(7))); got != want || cal.Hours(inMarch(7)) != nil {
		c.T.Errorf("Saturday has the counter hours %s and the working time %v; want %s and none", got, cal.Hours(inMarch(7)), want)
	}
}

func TestAdoptingNewCalendarEditionKeepsDistrictsCounterHours(t *testing.T) {
	c := VirtualCity(t)
	c.Load(editedFile(c, openUntil(12)))
	next := stormCalendar(t)
	data := next.Data()
	data.Name = "vietnam"
	next, err := calendar.New(data)
	Must(t, err)
	Must(t, ErrOf(admin.For(c.Client).Adopt(t.Context(), admin.Adoption{Calendar: next})))
	wantCounterHours(c, "[08:00-12:00]")
	c.CheckAudit()
}

// A calendar does not store how a file grouped its hours into lines. That difference must not be mistaken for a later
// change of the hours.
func TestScheduledDistrictFileAppliesItsCounterHoursUnlessTheyChangedSince(t *testing.T) {
	c := VirtualCity(t)
	c.Load(editedFile(c, openUntil(12)))
	Must(t, ErrOf(c.TryLoad(editedFile(c, openUntil(11)), admin.LoadOptions{On: inMarch(3)})))
	c.Load(editedFile(c, closing(3)))
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 1)))
	wantCounterHours(c, "[08:00-11:00]")

	Must(t, ErrOf(c.TryLoad(editedFile(c, closing(4)), admin.LoadOptions{On: inMarch(4)})))
	c.Load(editedFile(c, openUntil(10)))
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 2)))
	wantCounterHours(c, "[08:00-10:00]")
}
