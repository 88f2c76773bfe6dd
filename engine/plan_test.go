package engine_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/register"
)

// A file planned for Thursday is recorded within the first minute of that date,
// whichever engine runs, and no record has an earlier instant.
func TestRunRecordsAFileInTheFirstMinuteOfItsDate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(monday))
		c := newCity(t, memory.New(memory.Config{}), nil)
		other := reopen(t, c.store, nil)
		stop := running(t, other.Engine)
		time.Sleep(10 * time.Second) // the other has looked
		thursday := calendar.DateOf(monday.AddDate(0, 0, 3).Date())
		later := strings.Replace(ward, "binh: [desk]", "cam: [desk]", 1)
		l, err := c.Plan(t.Context(), thursday, register.CommandLine, "ward.yaml", []byte(later), nil)
		if err != nil || l.On != thursday || len(l.Planned) != 1 {
			t.Fatal(l, err)
		}
		desk := func() string {
			d, err := c.District(t.Context(), "ward")
			if err != nil {
				t.Fatal(err)
			}
			return strings.Join(d.Units[0].OfficersInRole("desk"), " ")
		}
		midnight := time.Date(2026, 3, 5, 0, 0, 0, 0, time.FixedZone("", 7*3600))
		time.Sleep(time.Until(midnight) - time.Microsecond)
		synctest.Wait()
		if got := desk(); got != "an binh" {
			t.Errorf("before its date: %s", got)
		}
		time.Sleep(time.Minute)
		synctest.Wait()
		if got := desk(); got != "an cam" {
			t.Errorf("a minute after midnight: %s", got)
		}
		changes, err := c.RegisterChanges(t.Context(), "ward")
		if last := changes[len(changes)-1]; err != nil || last.At.Before(midnight) {
			t.Errorf("recorded at %v, before %v (%v)", last.At, midnight, err)
		}
		if left, err := c.PlannedDates(t.Context(), "ward"); err != nil || len(left) != 0 {
			t.Errorf("still kept for %v (%v)", left, err)
		}
		stop()
	})
}

// A planned file that can no longer be recorded stops no command, and is reported until
// a better file is loaded.
func TestAPlanThatFailsStopsNobody(t *testing.T) {
	c := virtualCity(t)
	c.open("")
	tuesday := calendar.DateOf(monday.AddDate(0, 0, 1).Date())
	if _, err := c.Plan(t.Context(), tuesday, "an", "ward.yaml", []byte(ward), nil); err != nil {
		t.Fatal(err)
	}
	// Meanwhile a unit is created that the planned file neither lists nor gives a successor.
	more := strings.Replace(ward, "roles:\n", "  annex: {title: Chi nhánh | Annex, head: an, officers: {an: [desk]}}\nroles:\n", 1)
	if _, err := c.Load(t.Context(), "ward.yaml", []byte(more), nil); err != nil {
		t.Fatal(err)
	}
	wednesday := monday.AddDate(0, 0, 2)
	if err := c.Advance(t.Context(), wednesday); err == nil || !strings.Contains(err.Error(), "annex") {
		t.Errorf("advance: %v", err)
	}
	o := opening("")
	o.At = wednesday
	if _, err := c.OpenCase(t.Context(), o); err != nil {
		t.Error(err)
	}
}
