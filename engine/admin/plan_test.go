package admin_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

// A file that is scheduled for Thursday is recorded within the first minute of that date, whichever engine runs. None
// of its records has an earlier time.
func TestRunAppliesScheduledDistrictFileInFirstMinuteOfItsDate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		c := NewCity(t, memory.New(memory.Config{}), nil)
		other := AnotherNode(t, c.Store, nil)
		stop := StartRun(t, other.Engine)
		time.Sleep(10 * time.Second) // the other has looked
		thursday := calendar.DateOf(Monday.AddDate(0, 0, 3).Date())
		later := strings.Replace(Ward, "binh: [desk]", "cam: [desk]", 1)
		l, err := c.TryLoad(later, admin.LoadOptions{On: thursday})
		if err != nil || Deref(l.On) != thursday || len(l.Planned) != 1 {
			t.Fatalf("loading for Thursday = %+v, %v; want one plan, on %v", l, err, thursday)
		}
		desk := func() string {
			d, err := c.District(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			return strings.Join(slices.Sorted(maps.Keys(d.Units[0].Officers)), " ")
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
		history, err := admin.For(c.Client).DistrictHistory(t.Context())
		if last := history.Changes[len(history.Changes)-1]; err != nil || last.At.Before(midnight) {
			t.Errorf("recorded at %v, before %v (%v)", last.At, midnight, err)
		}
		if d, err := c.District(t.Context()); err != nil || len(d.Planned) != 0 {
			t.Errorf("still kept for %v (%v)", d.Planned, err)
		}
		stop()
	})
}

// A scheduled file that can no longer be recorded blocks no command. It is reported until a better file is loaded.
func TestScheduledDistrictFileThatFailsToApplyIsReportedAndBlocksNoCommand(t *testing.T) {
	c := VirtualCity(t)
	c.Open("")
	tuesday := calendar.DateOf(Monday.AddDate(0, 0, 1).Date())
	withPhone := Replaced(Ward, "office: {title: Văn phòng | Office,", "office: {title: Văn phòng | Office, phone: '115',")
	if _, err := c.TryLoad(withPhone, admin.LoadOptions{On: tuesday, By: "an"}); err != nil {
		t.Fatal(err)
	}
	// Meanwhile the unit that the plan changes is dissolved.
	c.Load(strings.NewReplacer("  office: {", "  annex: {succeeds: [office], ", "[office]\n", "[annex]\n").Replace(Ward))
	wednesday := Monday.AddDate(0, 0, 2)
	if err := c.Advance(t.Context(), wednesday); err == nil || !strings.Contains(err.Error(), "annex") {
		t.Errorf("advance: %v", err)
	}
	o := PermitOpening("")
	o.At = wednesday
	if _, err := c.OpenCase(t.Context(), o); err != nil {
		t.Error(err)
	}
}
